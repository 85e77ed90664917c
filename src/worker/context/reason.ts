/** Errors in a member's response. */
import { Code, EtcdError, parseReason, type Reason } from '../../errors/index.ts'
import type { CallResponse } from './contract.ts'

/** Returns the reason of a member's error, or null if the response has none. */
export function reasonOf({ reason }: CallResponse): Reason | null {
  return parseReason(reason)
}

/** Returns the error that a member's response carries. */
export function errorFromResponse(response: CallResponse): EtcdError {
  return new EtcdError(
    (response.code ?? Code.Unknown) as Code,
    response.message ?? '',
    reasonOf(response),
    response.retryAfterMs ?? 0,
  )
}
