/** Types and helpers for responding to calls. */
import { EtcdError } from '../../errors/index.ts'
import type { quorate } from '../../proto/generated/member.js'

export type CallResponse = quorate.member.ICallResponse
export interface Reply {
  /** Sends the response. Called once. */
  (response: CallResponse): void
  /**
   * Reports that the call is running but slow, which suspends its timeout. May be called
   * repeatedly. Returns whether the caller is still waiting.
   */
  working?: () => boolean
  /**
   * Reports that the call is queued behind large responses. Its timeout still applies, but the
   * other calls in its batch should not wait for it.
   */
  queued?: () => void
}

/** Returns the size of a response's variable-length fields. */
export function responseSize({ body, next }: CallResponse): number {
  return (body?.length ?? 0) + (next?.length ?? 0)
}

export function errorResponse(error: EtcdError): CallResponse {
  return error.fields
}

/** Runs `fn`. If it throws an EtcdError, sends that error as the response. */
export function replyOnError(reply: Reply, fn: () => void): void {
  try {
    fn()
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    reply(errorResponse(e))
  }
}
