/** Call statuses, and their encoding in gRPC and JSON. */
import { STATUS_CODES } from 'node:http'

/** The gRPC status codes that the proxy generates. The cluster may return any other. */
export const Code = {
  OK: 0,
  Canceled: 1,
  Unknown: 2,
  InvalidArgument: 3,
  DeadlineExceeded: 4,
  NotFound: 5,
  ResourceExhausted: 8,
  Unimplemented: 12,
  Internal: 13,
  Unavailable: 14,
  Unauthenticated: 16,
} as const

/** The HTTP status for each gRPC code, as in grpc-gateway. */
const HTTP_STATUS = [
  200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401,
] as const

export function httpStatus(code: number): number {
  return HTTP_STATUS[code] ?? 500
}

export interface Status {
  readonly code: number
  readonly text: string
  /** The machine-readable name of the error (src/errors/). Code must not match on `text`. */
  readonly reason?: string
  /** A write may have been applied despite the error. */
  readonly isOutcomeUnknown?: boolean
  /** How long to wait before a retry, if a member has named a delay. */
  readonly retryAfterMs?: number
}

export const OK: Status = { code: Code.OK, text: '' }

/** The status for an interrupted stream. Clients react to it by opening a new stream. */
export const STOPPED: Status = {
  code: Code.Unavailable,
  text: 'etcdserver: server stopped',
  reason: 'stopped',
}

/**
 * Returns the status of a failed write of which an earlier attempt may have been applied. The error
 * describes only the last attempt. etcd's clients judge by its code, so they would report the write
 * as rejected, or resend it as a new one after a token error.
 */
export function afterUnknownAttempt(status: Status): Status {
  if (status.reason === 'writeResponseTooLarge') return status
  const isAmbiguous = status.code === Code.Unavailable || status.code === Code.DeadlineExceeded
  return { ...(isAmbiguous ? status : STOPPED), isOutcomeUnknown: true }
}

/** An expected failure of a call, with the status that its client receives. */
export class StatusError extends Error {
  readonly status: Status

  constructor(status: Status) {
    super(status.text)
    this.status = status
  }
}

/**
 * Creates the error used when the connection to the cluster fails, or when a response came from
 * something other than the cluster.
 */
export function unreachable(cause: unknown): StatusError {
  const detail = cause instanceof Error ? cause.message : cause
  const text = `quorate: cannot reach the cluster: ${detail}`
  return new StatusError({ code: Code.Unavailable, text, reason: 'unreachable' })
}

/** Whether the error with this reason sheds load. The proxy never retries it. */
export function isLoadShedding(reason: string | null | undefined): boolean {
  return reason === 'overloaded' || reason === 'writeRateLimited'
}

/** Whether the cluster rejected the caller's token as missing, invalid or outdated. */
export function isTokenError(error: unknown): error is StatusError {
  if (!(error instanceof StatusError)) return false
  const { code, reason } = error.status
  return code === Code.Unauthenticated || reason === 'userEmpty' || reason === 'authOldRevision'
}

/**
 * Parses a JSON error from the cluster, in either the unary or the stream format. Returns null for
 * any other text.
 */
export function parseError(json: string, reasonHeader?: unknown): StatusError | null {
  try {
    const body = JSON.parse(json)
    const { code, message, reason = reasonHeader } = body.error?.code ? body.error : body
    if (!Number.isInteger(code) || code <= Code.OK || code > Code.Unauthenticated) return null
    return new StatusError({ code, text: `${message}`, ...(reason && { reason: `${reason}` }) })
  } catch {
    return null
  }
}

/** The line that ends a JSON stream with an error, as etcd's gateway writes it. */
export function streamError({ code, text, reason }: Status): string {
  const status = httpStatus(code)
  const [grpc_code, http_code, http_status] = [code, status, STATUS_CODES[status] ?? '']
  const error = { grpc_code, http_code, message: text, http_status, code, reason }
  return `${JSON.stringify({ error })}\n`
}

/** Percent-encodes everything but printable ASCII, as the trailer `grpc-message` requires. */
export function encodeText(text: string): string {
  if (/^[\x20-\x24\x26-\x7e]*$/.test(text)) return text
  return Array.from(Buffer.from(text), (byte) =>
    byte >= 0x20 && byte <= 0x7e && byte !== 0x25
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}
