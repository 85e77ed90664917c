/**
 * gRPC's codes as HTTP's, and the error within a stream that has begun. The edge uses them, and so
 * do a member's own sockets.
 */
import { Code, type EtcdError } from '../errors.ts'

const STATUS: Readonly<Record<Code, readonly [number, string]>> = {
  [Code.OK]: [200, 'OK'],
  [Code.Canceled]: [499, ''],
  [Code.Unknown]: [500, 'Internal Server Error'],
  [Code.InvalidArgument]: [400, 'Bad Request'],
  [Code.DeadlineExceeded]: [504, 'Gateway Timeout'],
  [Code.NotFound]: [404, 'Not Found'],
  [Code.AlreadyExists]: [409, 'Conflict'],
  [Code.PermissionDenied]: [403, 'Forbidden'],
  [Code.ResourceExhausted]: [429, 'Too Many Requests'],
  [Code.FailedPrecondition]: [400, 'Bad Request'],
  [Code.Aborted]: [409, 'Conflict'],
  [Code.OutOfRange]: [400, 'Bad Request'],
  [Code.Unimplemented]: [501, 'Not Implemented'],
  [Code.Internal]: [500, 'Internal Server Error'],
  [Code.Unavailable]: [503, 'Service Unavailable'],
  [Code.DataLoss]: [500, 'Internal Server Error'],
  [Code.Unauthenticated]: [401, 'Unauthorized'],
}

/** The HTTP status of an answer with this code. */
export function httpStatus(code: Code): number {
  return (STATUS[code] ?? STATUS[Code.Unknown])[0]
}

/** An error as gRPC writes it in Go, which etcd puts into the reason of a watch's end. */
export function grpcText(error: EtcdError): string {
  const name = Object.entries(Code).find(([, code]) => code === error.code)?.[0] ?? 'Unknown'
  return `rpc error: code = ${name} desc = ${error.message}`
}

/** Returns an error as a line of a stream: the fields of etcd 3.4 to 3.7, and the reason. */
export function streamError(error: EtcdError): string {
  const [http_code, http_status] = STATUS[error.code] ?? STATUS[Code.Unknown]
  const { code, message, reason } = error
  const fields = { grpc_code: code, http_code, message, http_status, code, reason }
  return `${JSON.stringify({ error: fields })}\n`
}

/** Close codes of WebSocket: policy violated, and try again later. */
const CLOSE_REFUSED = 1008
const CLOSE_LATER = 1013
/** A close reason holds 123 bytes, at up to three for a char. */
const MAX_REASON_CHARS = 40

/** The WebSocket close code for a stream that ends with `error`. */
export function closeCode(error: EtcdError): number {
  return error.code === Code.Unavailable ? CLOSE_LATER : CLOSE_REFUSED
}

/** The error's text, as much of it as a close can hold. */
export function closeReason(error: EtcdError): string {
  return error.message.slice(0, MAX_REASON_CHARS)
}
