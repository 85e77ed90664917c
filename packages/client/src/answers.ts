/** What etcd's gateway answers, before it is a message: JSON with a result or an error in it. */
import { codeOf, QuorateError, serverError } from './errors.ts'

interface Refusal {
  readonly code?: number
  readonly grpc_code?: number
  readonly message?: string
  /** In a stream. Otherwise it is in the header `quorate-reason`. */
  readonly reason?: string
}

export interface Answer {
  /** Of a stream. */
  readonly result?: unknown
  /** A text in the answer to a call, an object in a stream. */
  readonly error?: string | Refusal
}

/** Undefined: it is not from the cluster, but from something before it. */
export function parse(text: string): Answer | undefined {
  try {
    return JSON.parse(text) as Answer
  } catch {
    return undefined
  }
}

/** What a cluster says against a call; undefined: that was another server, or a proxy. */
export function refusalIn(answer: Answer | undefined): Refusal | undefined {
  const refusal = typeof answer?.error === 'object' ? answer.error : (answer as Refusal | undefined)
  return (refusal?.grpc_code ?? refusal?.code) === undefined ? undefined : refusal
}

/** Returns the error in a body. If the body has none, the HTTP status determines the error. */
export function errorOf(answer: Answer | undefined, response?: Response): QuorateError {
  const status = response?.status ?? 500
  const refusal = refusalIn(answer)
  if (refusal === undefined) {
    const isBusy = status === 429 || status >= 500
    const text = `there was no answer of a cluster, but HTTP ${status}`
    return new QuorateError(isBusy ? 'UNAVAILABLE' : 'UNKNOWN', text)
  }
  const reason = refusal.reason ?? response?.headers.get('quorate-reason')
  return serverError(codeOf(refusal.grpc_code ?? refusal.code), refusal.message ?? '', reason)
}
