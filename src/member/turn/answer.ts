/** The answers that callers get, and how they get them. */
import { EtcdError } from '../../errors.ts'
import type { quorate } from '../../proto/generated/member.js'

export type CallResponse = quorate.member.ICallResponse
export interface Reply {
  /** Called once. */
  (response: CallResponse): void
  /**
   * Says that the request is under way and takes long: from then on its time does not count. May be
   * called again and again.
   */
  working?: () => void
  /**
   * Says that the request waits for others' large answers. Its time counts, but nobody who asked
   * beside it should wait with it.
   */
  queued?: () => void
}

/** The bytes of a response that depend on the data. */
export function sizeOf({ body, next }: CallResponse): number {
  return (body?.length ?? 0) + (next?.length ?? 0)
}

export function rejection(error: EtcdError): CallResponse {
  return error.fields
}

/** Runs `fn`; if it throws an EtcdError, that refusal is the answer. */
export function refusing(reply: Reply, fn: () => void): void {
  try {
    fn()
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    reply(rejection(e))
  }
}
