/** Parses the JSON responses of etcd's gateway, which contain either a result or an error. */
import { codeOf, foreignResponseError, type QuorateError, serverError } from '../base/errors.ts'

interface GatewayError {
  readonly code?: number
  readonly grpc_code?: number
  readonly message?: string
  /**
   * Set only in stream responses. A unary response has the reason in its `quorate-reason` header.
   */
  readonly reason?: string
}

export interface GatewayResponse {
  /** Set only in streams. */
  readonly result?: unknown
  /** A string in a unary response, an object in a stream. */
  readonly error?: string | GatewayError
}

/** Returns undefined if `text` is not JSON, such as an error page from a proxy. */
export function parseBody(text: string): GatewayResponse | undefined {
  try {
    return JSON.parse(text) as GatewayResponse
  } catch {
    return undefined
  }
}

/**
 * Returns the gRPC error in a response body. Returns undefined if the body has no such error, for
 * example because it came from a proxy.
 */
export function findGatewayError(response: GatewayResponse | undefined): GatewayError | undefined {
  const error =
    typeof response?.error === 'object' ? response.error : (response as GatewayError | undefined)
  const code = error?.grpc_code ?? error?.code
  // Many proxies use the same fields, with an HTTP status or a name as the code.
  return typeof code === 'number' && code >= 1 && code <= 16 ? error : undefined
}

/**
 * Converts a response body to a QuorateError. If the body has no gRPC error, the error has the HTTP
 * status and the start of the body.
 */
export function errorFromBody(text: string, response?: Response): QuorateError {
  const error = findGatewayError(parseBody(text))
  if (error === undefined) return foreignResponseError(response?.status ?? 200, text)
  const reason = error.reason ?? response?.headers.get('quorate-reason')
  const retryAfter = 1000 * Number(response?.headers.get('retry-after'))
  const code = codeOf(error.grpc_code ?? error.code)
  return serverError(code, String(error.message ?? ''), reason, { retryAfter })
}
