/**
 * Fetches deferred responses. A member defers a response that is slow or larger than the edge has
 * agreed to accept (durable/call-server.ts). The edge reserves its size, then fetches it with NEXT.
 */
import { isOverloaded } from '../../base/platform-errors.ts'
import { Errors } from '../../errors/index.ts'
import {
  CALL_OVERHEAD_BYTES,
  RESPONSE_COPIES,
  RESPONSE_WAIT_MS,
  WORKING_POLL_MS,
} from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import {
  type BatchSender,
  type Call,
  GRACE_MS,
  LOST,
  OVERLOADED,
  type SendOutcome,
} from './call-batcher.ts'

const { ResponseBatch, CallBatch, Method } = quorate.member

/**
 * The timeout for polling a member that is working on a call, in milliseconds. The member can only
 * reply between turns (its synchronous processing steps).
 */
const WORKING_TIMEOUT_MS = WORKING_POLL_MS + 10_000

/**
 * Returns the final outcome of a call whose first outcome was deferred. As long as the member
 * reports that it is working on the call, `deadline` does not apply.
 */
export async function fetchDeferred(
  call: Call,
  first: Extract<SendOutcome, { kind: 'responded' }>,
  deadline: number,
  sender: BatchSender,
): Promise<SendOutcome> {
  const { signal } = sender
  const reservation = sender.memory.open(sender.account)
  // The request stays in memory, because it may have to be sent to another member.
  const requestBytes = CALL_OVERHEAD_BYTES + (call.body?.length ?? 0)
  reservation.resize(requestBytes)
  const release = (): void => reservation.release()
  signal?.addEventListener('abort', release, { once: true })
  let outcome = first
  let worked = false
  try {
    while (outcome.response.deferred) {
      const { next, working } = outcome.response
      const size = toNumber(outcome.response.size)
      worked ||= working === true || size > 0
      if (worked && signal?.aborted) return LOST
      reservation.touch()
      // The member holds one of the copies.
      const bytes = requestBytes + (RESPONSE_COPIES - 1) * size
      if (!(await reservation.waitResize(bytes, Date.now() + RESPONSE_WAIT_MS, signal))) {
        const unknown = (call.requestId?.length ?? 0) > 0
        return { ...outcome, response: { ...Errors.tooManyRequests().fields, unknown } }
      }
      const until = worked ? Date.now() + WORKING_TIMEOUT_MS : deadline + GRACE_MS
      const batch = await sendNext(next ?? null, size, until, sender)
      if (batch === 'overloaded') return OVERLOADED
      const response = batch?.responses[0]
      // The member has restarted and lost the call.
      if (!batch || !response || toU64(batch.boot) !== outcome.boot) return { kind: 'lost', worked }
      const membersVersion = toNumber(batch.membersVersion)
      outcome = { ...outcome, response, leader: batch.leader, membersVersion }
    }
    return { ...outcome, worked }
  } finally {
    signal?.removeEventListener('abort', release)
    release()
  }
}

/** Returns the member's reply to NEXT, or null if there is none by `until`. */
async function sendNext(
  next: Uint8Array | null,
  acceptBytes: number,
  until: number,
  sender: BatchSender,
): Promise<quorate.member.ResponseBatch | 'overloaded' | null> {
  const { promise: timeout, resolve } = Promise.withResolvers<null>()
  const timer = setTimeout(() => resolve(null), until - Date.now())
  try {
    const batch = CallBatch.encode({ calls: [{ method: Method.NEXT, body: next }], acceptBytes })
    const response = sender.post(batch.finish() as Uint8Array<ArrayBuffer>)
    const bytes = await Promise.race([response, timeout])
    return bytes === null ? null : ResponseBatch.decode(bytes)
  } catch (e) {
    return isOverloaded(e) ? 'overloaded' : null
  } finally {
    clearTimeout(timer)
  }
}
