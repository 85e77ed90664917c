/**
 * The way of calls into one object. Calls that reach this isolate while one list of calls is out
 * travel in the next list: one object request serves many callers. The queues are module-level, so
 * requests wait for each other here. In Workers four things can go wrong with that:
 *
 * 1. A promise belongs to the request that made it. Settling a `Promise.withResolvers()` from
 *    another request has worked so far. In case it ever does not, the outcome is plain data too,
 *    and the waiter's own timer finds it.
 * 2. The platform kills a request that waits for nothing of its own ("code had hung"). So each
 *    waiter has a timer.
 * 3. The request that sends for all may be cut off. So it sends inside `waitUntil`, and for a
 *    bounded number of lists. A waiter whose list is late or whose sender is gone sends for itself.
 * 4. That could send a call twice. This class never does: a call whose list got no answer is given
 *    back as `lost`. The asker decides whether to send it again, with the same request id, marked
 *    as a second try.
 */
import {
  BATCH_REQUEST_BYTES,
  BATCH_RESPONSE_BYTES,
  CALL_OVERHEAD_BYTES,
  MAX_PAGE_BYTES,
  RESPONSE_COPIES,
} from '../../limits.ts'
import type { Memory, Owner, Reservation } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { SharedTimers } from '../context/shared-timers.ts'
import type { EdgeCounts } from './edge-counts.ts'
import { pause } from './pause.ts'

const { CallBatch, ResponseBatch, Method } = quorate.member

export type Call = quorate.member.ICall
export type CallResponse = quorate.member.ICallResponse

/** A list of calls holds no more than this. */
const LIST_CALLS = 512
/** How many lists one request sends for others before it hands over. */
const LISTS_PER_SENDER = 32
/**
 * A list that has been out for so many milliseconds no longer holds up the next list: some call in
 * it waits for something else.
 */
export const SLOW_MS = 100
/**
 * A waiter looks around by itself after {@link SLOW_MS}, then ever less often, but at least this
 * often.
 */
const LONGEST_TURN_MS = 500
/**
 * Callers whose answers came in one list ask again together. The first of them must not leave alone
 * and keep the others waiting for a whole round. So the next list waits until the expected number
 * of calls is there, as long as calls keep coming.
 */
const GATHER_CALLS = 2
/** After so many looks in a row without a new call, no more calls are expected. */
const GATHER_QUIET_LOOKS = 3
const GATHER_LOOK_MS = 1
/** The next list waits no longer than this, however many calls keep coming. */
const GATHER_MS = 20
/** At most so many lists of one queue are out together. */
export const LISTS_OUT = 4
/**
 * Milliseconds beyond a call's own timeout in which a member may still say that it took too long.
 */
export const GRACE_MS = 500
export type Outcome =
  | {
      readonly kind: 'answered'
      readonly response: CallResponse
      readonly leader: string
      readonly boot: bigint
      /** When its list left, milliseconds since the epoch. */
      readonly sentAt: number
      /** How new the member's knowledge of the members is. */
      readonly membersVersion: number
      /** The member said that it was at work on the call. */
      readonly worked?: boolean
    }
  /** It was sent and no answer came: it may have been done. */
  | { readonly kind: 'lost'; readonly worked?: boolean }
  /** It was not sent, and will not be. */
  | { readonly kind: 'unsent' }
  | { readonly kind: 'refused' }

/** The I/O that a request lends to the queue. Only the request that is sending may use its own. */
export interface Sender {
  readonly memory: Memory
  /** Who is charged for the call. */
  readonly owner: Owner
  /** Sends one batch of calls to the object and resolves with the bytes of the response. */
  post(body: Uint8Array<ArrayBuffer>): Promise<Uint8Array>
  waitUntil(promise: Promise<unknown>): void
  /** Milliseconds by which the member's clock is ahead of the edge's. Each response updates it. */
  clockOffset: number
  /** The counts that the edge sends beside the calls, at `now`; null: none. */
  counts?(now: number): EdgeCounts | null
  /** Aborted when the caller is gone. */
  readonly signal?: AbortSignal | undefined
  /** Wakes the waiters of a caller that has many calls. Absent: the platform's own timers do. */
  readonly timers?: SharedTimers | undefined
}

interface Waiter {
  readonly call: Call
  readonly bytes: number
  readonly reservation: Reservation
  /** When the list that it travels in must be given up, milliseconds since the epoch. */
  readonly expires: number
  state: 'queued' | 'out' | 'done'
  outcome: Outcome | undefined
  wake: () => void
}

interface List {
  readonly waiters: readonly Waiter[]
  readonly sentAt: number
  readonly expires: number
  /** The memory for the responses. */
  readonly reservation: Reservation
}

export const LOST: Outcome = { kind: 'lost' }

/** Guards the calls on their way to one object. All requests of an isolate share it. */
export class CallBatcher {
  #queue: Waiter[] = []
  readonly #out = new Set<List>()
  /** How many calls the next list is expected to have, and until when it waits for them. */
  #expected = 1
  #gatherUntil = 0
  /** A list is to leave once all that the present event calls is here. */
  #isLeaving = false

  /** No call is waiting, out or expected. */
  get idle(): boolean {
    return this.#queue.length === 0 && this.#out.size === 0 && this.#gatherUntil === 0
  }

  /**
   * Sends `call` with the next list, and waits at most until `deadline` (milliseconds since the
   * epoch).
   */
  async send(call: Call, deadline: number, sender: Sender): Promise<Outcome> {
    const bytes = (call.body?.length ?? 0) + (call.token?.length ?? 0) + 64
    const reservation = sender.memory.open(sender.owner)
    // The request is copied into its batch.
    if (!reservation.tryResize(CALL_OVERHEAD_BYTES + 2 * bytes)) return { kind: 'refused' }
    const waiter: Waiter = {
      call,
      bytes,
      reservation,
      expires: deadline + GRACE_MS,
      state: 'queued',
      outcome: undefined,
      wake: ignore,
    }
    this.#queue.push(waiter)
    const gone = (): void => this.#drop(waiter)
    let signal: AbortSignal | undefined
    try {
      for (let timeoutMs = SLOW_MS; ; timeoutMs = Math.min(timeoutMs * 2, LONGEST_TURN_MS)) {
        // A listener costs as much as a timer, and nearly every call is answered in its first turn.
        // But callers who leave must not fill the queue.
        if (signal === undefined && (timeoutMs > SLOW_MS || this.#queue.length > LIST_CALLS)) {
          signal = sender.signal
          signal?.addEventListener('abort', gone, { once: true })
          if (signal?.aborted) gone()
        }
        const outcome = await this.#turn(waiter, timeoutMs, deadline, sender)
        if (outcome !== null) return outcome
      }
    } finally {
      signal?.removeEventListener('abort', gone)
      gone()
    }
  }

  /**
   * Sends if it is time to, and waits until the waiter is woken or its own timer runs out,
   * whichever is first. Null: it waits on.
   */
  async #turn(
    waiter: Waiter,
    timeoutMs: number,
    deadline: number,
    sender: Sender,
  ): Promise<Outcome | null> {
    if (this.#maySend()) sender.waitUntil(this.#sendLists(sender))
    const { promise, resolve } = Promise.withResolvers<void>()
    const { timers } = sender
    waiter.wake = resolve
    if (timers === undefined) {
      const timer = setTimeout(resolve, timeoutMs)
      await promise
      clearTimeout(timer)
    } else {
      timers.set(resolve, timeoutMs)
      await promise
      timers.clear(resolve)
    }
    waiter.wake = ignore
    if (waiter.outcome) return waiter.outcome
    const now = Date.now()
    if (waiter.state === 'queued' && now >= deadline) return { kind: 'unsent' }
    return now >= waiter.expires ? LOST : null
  }

  #maySend(): boolean {
    if (this.#queue.length === 0 || this.#isLeaving) return false
    const now = Date.now()
    if (this.#out.size === 0)
      return this.#queue.length >= this.#expected || now >= this.#gatherUntil
    let newest = 0
    for (const list of this.#out) {
      if (now < list.expires) newest = Math.max(newest, list.sentAt)
      else this.#end(list, () => LOST) // its sender is gone, and every caller in it has given up
    }
    return this.#out.size === 0 || (this.#out.size < LISTS_OUT && now - newest >= SLOW_MS)
  }

  async #sendLists(sender: Sender): Promise<void> {
    if (sender.timers !== undefined) {
      // The calls of one message all come here, one after the other, before this goes on.
      this.#isLeaving = true
      await null
      this.#isLeaving = false
    }
    for (let i = 0; i < LISTS_PER_SENDER && this.#queue.length > 0; i++) {
      await this.#sendOne(sender)
      await this.#gather()
      if (this.#out.size > 0) return // they were all there, and one of them sent
    }
    // The first waiter goes on. If it is gone, the timer of any other does.
    if (this.#maySend()) this.#queue[0]?.wake()
  }

  /** Waits until the callers that were answered together have asked again, or no more come. */
  async #gather(): Promise<void> {
    if (this.#expected < GATHER_CALLS) return
    this.#gatherUntil = Date.now() + GATHER_MS
    for (let quiet = 0; quiet < GATHER_QUIET_LOOKS && Date.now() < this.#gatherUntil; ) {
      const before = this.#queue.length
      if (before >= this.#expected) break
      await pause(GATHER_LOOK_MS)
      if (this.#out.size > 0) break
      quiet = this.#queue.length === before ? quiet + 1 : 0
    }
    this.#gatherUntil = 0
  }

  async #sendOne(sender: Sender): Promise<void> {
    const waiters = this.#take()
    const list: List = {
      waiters,
      sentAt: Date.now(),
      expires: Math.max(...waiters.map((waiter) => waiter.expires)),
      reservation: sender.memory.open(sender.owner),
    }
    this.#out.add(list)
    for (const waiter of waiters) waiter.state = 'out'
    try {
      const told = sender.counts?.(list.sentAt)
      const { clockOffset } = sender
      const calls = waiters.map(({ call }) => withSendTime(call, list.sentAt, clockOffset))
      const acceptBytes = reserveResponses(calls, list.reservation, sender.memory)
      const body = CallBatch.encode({ calls, acceptBytes, ...told }).finish()
      const { responses, leader, boot, membersVersion, now } = ResponseBatch.decode(
        await sender.post(body as Uint8Array<ArrayBuffer>),
      )
      // The response's travel time lowers the estimate. Writes then look older, which is safe.
      if (toNumber(now) > 0) sender.clockOffset = toNumber(now) - Date.now()
      const incarnation = toU64(boot)
      this.#end(list, (i) => {
        const response = responses[i]
        return response
          ? {
              kind: 'answered',
              response,
              leader,
              boot: incarnation,
              sentAt: list.sentAt,
              membersVersion: toNumber(membersVersion),
            }
          : LOST
      })
    } catch {
      this.#end(list, () => LOST)
    }
    this.#expected = waiters.length + this.#queue.length
  }

  #end(list: List, outcome: (i: number) => Outcome): void {
    this.#out.delete(list)
    list.reservation.release()
    list.waiters.forEach((waiter, i) => {
      if (waiter.state === 'done') return
      release(waiter)
      waiter.outcome = outcome(i)
      waiter.wake()
    })
  }

  #take(): Waiter[] {
    let bytes = 0
    let n = 0
    for (const waiter of this.#queue) {
      if (n > 0 && (n >= LIST_CALLS || bytes + waiter.bytes > BATCH_REQUEST_BYTES)) break
      bytes += waiter.bytes
      n++
    }
    if (n === this.#queue.length) {
      const all = this.#queue
      this.#queue = []
      return all
    }
    return this.#queue.splice(0, n)
  }

  /**
   * The waiter's request waits no longer. A call that is out stays counted until its list is back.
   */
  #drop(waiter: Waiter): void {
    const { wake } = waiter
    waiter.wake = ignore
    if (waiter.state !== 'queued') return
    this.#queue.splice(this.#queue.indexOf(waiter), 1)
    release(waiter)
    waiter.outcome = { kind: 'unsent' }
    wake()
  }
}

/**
 * Stamps a write with its send time on the member's clock, so that the member can tell how long it
 * was delayed. A retry keeps the time at which its age was measured.
 */
function withSendTime(call: Call, now: number, clockOffset: number): Call {
  if (!call.requestId?.length) return call
  return { ...call, sentAt: (toNumber(call.sentAt) || now) + clockOffset }
}

/**
 * Uncounts the waiter. Its own request never does this alone, since it may be cut off at any await.
 */
function release(waiter: Waiter): void {
  waiter.state = 'done'
  waiter.reservation.release()
}

/**
 * Reserves memory for the responses of a batch, and returns how many bytes the member may send
 * without deferring. The sizes are not known yet, so this takes only a part of what is spare: it
 * shrinks to nothing before any caller reaches its share.
 */
function reserveResponses(
  calls: readonly Call[],
  reservation: Reservation,
  memory: Memory,
): number {
  // The reader of a paged response has reserved the next page itself (service/long-answer.ts).
  if (calls[0]?.method === Method.NEXT) return MAX_PAGE_BYTES
  const bytes = Math.min(BATCH_RESPONSE_BYTES, Math.floor(memory.spare / 16))
  reservation.resize((RESPONSE_COPIES - 1) * bytes)
  return bytes
}

function ignore(): void {}
