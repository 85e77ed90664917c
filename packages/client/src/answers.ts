/** What etcd's gateway answers, before it is a message: JSON with a result or an error in it. */
import { codeOf, QuorateError, serverError } from './errors.ts'

interface Rejection {
  readonly code?: number
  readonly grpc_code?: number
  readonly message?: string
  /** In a stream. Otherwise it is in the header `quorate-reason`. */
  readonly reason?: string
}

export interface CallResponse {
  /** Of a stream. */
  readonly result?: unknown
  /** A text in the answer to a call, an object in a stream. */
  readonly error?: string | Rejection
}

/** Undefined: it is not from the cluster, but from something before it. */
export function parse(text: string): CallResponse | undefined {
  try {
    return JSON.parse(text) as CallResponse
  } catch {
    return undefined
  }
}

/** What a cluster says against a call; undefined: that was another server, or a proxy. */
export function rejectionIn(response: CallResponse | undefined): Rejection | undefined {
  const rejection =
    typeof response?.error === 'object' ? response.error : (response as Rejection | undefined)
  return (rejection?.grpc_code ?? rejection?.code) === undefined ? undefined : rejection
}

/** Returns the error in a body. If the body has none, the HTTP status determines the error. */
export function errorOf(answer: CallResponse | undefined, response?: Response): QuorateError {
  const status = response?.status ?? 500
  const rejection = rejectionIn(answer)
  if (rejection === undefined) {
    const isBusy = status === 429 || status >= 500
    const text = `there was no answer of a cluster, but HTTP ${status}`
    return new QuorateError(isBusy ? 'UNAVAILABLE' : 'UNKNOWN', text)
  }
  const reason = rejection.reason ?? response?.headers.get('quorate-reason')
  return serverError(codeOf(rejection.grpc_code ?? rejection.code), rejection.message ?? '', reason)
}
