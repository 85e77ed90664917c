/** Parses the JSON responses of etcd's gateway, which contain either a result or an error. */
import { codeOf, QuorateError, serverError } from './errors.ts'

interface Rejection {
  readonly code?: number
  readonly grpc_code?: number
  readonly message?: string
  /** Set only in streams. A unary response uses the `quorate-reason` header. */
  readonly reason?: string
}

export interface CallResponse {
  /** Set only in streams. */
  readonly result?: unknown
  /** A string in a unary response, an object in a stream. */
  readonly error?: string | Rejection
}

/** Returns undefined if `text` is not JSON, such as an error page from a proxy. */
export function parse(text: string): CallResponse | undefined {
  try {
    return JSON.parse(text) as CallResponse
  } catch {
    return undefined
  }
}

/** Returns the gRPC error in a body, or undefined if it has none, such as a proxy's response. */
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
    const text = `unexpected HTTP ${status} response`
    return new QuorateError(isBusy ? 'UNAVAILABLE' : 'UNKNOWN', text)
  }
  const reason = rejection.reason ?? response?.headers.get('quorate-reason')
  return serverError(codeOf(rejection.grpc_code ?? rejection.code), rejection.message ?? '', reason)
}
