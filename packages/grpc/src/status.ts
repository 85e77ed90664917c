import { STATUS_CODES } from 'node:http'

/** gRPC's status codes that this server gives itself; the others come from the cluster. */
export const Code = {
  OK: 0,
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

/** HTTP's for each of gRPC's 17, as grpc-gateway has them. */
const HTTP_STATUS = [
  200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401,
] as const

export function httpStatus(code: number): number {
  return HTTP_STATUS[code] ?? 500
}

/** How a call ends, if not well: gRPC's code and the words for it. */
export interface Status {
  readonly code: number
  readonly text: string
}

export const OK: Status = { code: Code.OK, text: '' }
export const LATE: Status = { code: Code.DeadlineExceeded, text: 'context deadline exceeded' }

/** The status of an interrupted stream. Clients open a new stream after it. */
export const STOPPED: Status = { code: Code.Unavailable, text: 'etcdserver: server stopped' }

/** An expected failure of a call, with the status that its client receives. */
export class StatusError extends Error {
  readonly status: Status

  constructor(status: Status) {
    super(status.text)
    this.status = status
  }
}

/** The line that ends a JSON stream with an error, as etcd's gateway writes it. */
export function streamError({ code, text }: Status): string {
  const status = httpStatus(code)
  const [grpc_code, http_code, http_status] = [code, status, STATUS_CODES[status] ?? '']
  return `${JSON.stringify({ error: { grpc_code, http_code, message: text, http_status, code } })}\n`
}

/** An HTTP/2 header takes printable ASCII: all else of a text is percent-encoded, as UTF-8. */
export function encodeText(text: string): string {
  if (/^[\x20-\x24\x26-\x7e]*$/.test(text)) return text
  return Array.from(Buffer.from(text), (byte) =>
    byte >= 0x20 && byte <= 0x7e && byte !== 0x25
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}
