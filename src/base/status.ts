/**
 * Maps gRPC errors to HTTP statuses, stream messages and WebSocket close codes. Shared by the edge
 * and by the sockets that members serve directly.
 */
import { Code, type EtcdError } from '../errors/index.ts'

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

/** Returns the HTTP status for a gRPC code. */
export function httpStatus(code: Code): number {
  return (STATUS[code] ?? STATUS[Code.Unknown])[0]
}

/** Formats an error the way grpc-go does. etcd uses this format for a watch's `cancel_reason`. */
export function grpcText(error: EtcdError): string {
  const name = Object.entries(Code).find(([, code]) => code === error.code)?.[0] ?? 'Unknown'
  return `rpc error: code = ${name} desc = ${error.message}`
}

/**
 * Formats an error as one line of a response stream. The line has the fields used by etcd 3.4 to
 * 3.7, plus `reason`.
 */
export function streamError(error: EtcdError): string {
  const [http_code, http_status] = STATUS[error.code] ?? STATUS[Code.Unknown]
  const { code, message, reason } = error
  const fields = { grpc_code: code, http_code, message, http_status, code, reason }
  return `${JSON.stringify({ error: fields })}\n`
}

/** The WebSocket close codes "Policy Violation" and "Try Again Later". */
const CLOSE_POLICY_VIOLATION = 1008
const CLOSE_TRY_AGAIN_LATER = 1013
/** A close reason is limited to 123 bytes, and a UTF-16 code unit takes up to three. */
const MAX_REASON_CHARS = 40

/** The WebSocket close code for a stream that ends with `error`. */
export function closeCode(error: EtcdError): number {
  return error.code === Code.Unavailable ? CLOSE_TRY_AGAIN_LATER : CLOSE_POLICY_VIOLATION
}

/** Returns the error message, truncated to fit in a close frame. */
export function closeReason(error: EtcdError): string {
  return error.message.slice(0, MAX_REASON_CHARS)
}
