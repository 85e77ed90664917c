/**
 * Batches calls to one Durable Object. Calls that arrive while a batch is in flight go in the next
 * one, so a single object request serves many callers.
 *
 * The queues are shared by all requests in an isolate, which raises four problems in Workers:
 *
 * 1. A promise belongs to the request that created it. Resolving one from another request has
 *    worked so far. In case it stops working, the outcome is also stored as plain data, which the
 *    waiter finds when its own timer fires.
 * 2. The platform kills a request that has no pending I/O of its own ("code had hung"), so each
 *    waiter has a timer.
 * 3. The request that sends a batch may be canceled. It therefore sends inside `waitUntil`, and
 *    only a limited number of batches. If a batch is slow or its sender is gone, a queued waiter
 *    takes over.
 * 4. Taking over could send a call twice. The batcher never resends: a call whose batch got no
 *    response is reported as `lost`. The caller decides whether to retry it with the same request
 *    ID.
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

/** The maximum number of calls in a batch. */
const LIST_CALLS = 512
/** How many batches one request sends before it hands over to another. */
const LISTS_PER_SENDER = 32
/**
 * After this many milliseconds, a batch in flight no longer blocks the next one, because one of its
 * calls is evidently waiting for something.
 */
export const SLOW_MS = 100
/** A waiter first polls after {@link SLOW_MS}, and then backs off up to this interval. */
const LONGEST_TURN_MS = 500
/**
 * Callers that get their responses in one batch tend to send their next calls together. If the
 * first of them were sent alone, the others would wait a whole round trip. So if at least this many
 * calls are expected, the next batch waits for them as long as calls keep arriving.
 */
const GATHER_CALLS = 2
/** Gathering stops after this many consecutive polls without a new call. */
const GATHER_QUIET_LOOKS = 3
const GATHER_LOOK_MS = 1
/** The longest time that a batch waits for more calls, in milliseconds. */
const GATHER_MS = 20
/** The maximum number of batches in flight per queue. */
export const LISTS_OUT = 4
/** How long to wait past a call's timeout for the member's own timeout error, in milliseconds. */
export const GRACE_MS = 500
export type Outcome =
  | {
      readonly kind: 'responded'
      readonly response: CallResponse
      readonly leader: string
      readonly boot: bigint
      /** When the batch was sent, in milliseconds since the epoch. */
      readonly sentAt: number
      /** The version of the member's membership list. */
      readonly membersVersion: number
      /** Whether the member reported that it was working on the call. */
      readonly worked?: boolean
    }
  /** The call was sent but got no response, so it may have been applied. */
  | { readonly kind: 'lost'; readonly worked?: boolean }
  /** The call was not sent and never will be. */
  | { readonly kind: 'unsent' }
  | { readonly kind: 'rejected' }

/** A request's I/O, which the batcher uses only while that request is the sender. */
export interface Sender {
  readonly memory: Memory
  /** The owner that is charged for the call's memory. */
  readonly owner: Owner
  /** Sends one batch of calls to the object and resolves with the bytes of the response. */
  post(body: Uint8Array<ArrayBuffer>): Promise<Uint8Array>
  waitUntil(promise: Promise<unknown>): void
  /** Milliseconds by which the member's clock is ahead of the edge's. Each response updates it. */
  clockOffset: number
  /** Returns the edge's metric counts to send with a batch at time `now`, or null. */
  counts?(now: number): EdgeCounts | null
  /** Aborted when the caller disconnects. */
  readonly signal?: AbortSignal | undefined
  /** Shared timers for a caller with many calls. If absent, each waiter uses a platform timer. */
  readonly timers?: SharedTimers | undefined
}

interface Waiter {
  readonly call: Call
  readonly bytes: number
  readonly reservation: Reservation
  /** When to give up on this call's batch, in milliseconds since the epoch. */
  readonly expires: number
  state: 'queued' | 'inFlight' | 'done'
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

/** The queue of calls to one object, shared by all requests in an isolate. */
export class CallBatcher {
  #queue: Waiter[] = []
  readonly #out = new Set<List>()
  /** The number of calls expected in the next batch, and until when it waits for them. */
  #expected = 1
  #gatherUntil = 0
  /** Whether a batch will be sent as soon as the current event has queued all of its calls. */
  #isLeaving = false

  /** Whether no call is queued, in flight or expected. */
  get idle(): boolean {
    return this.#queue.length === 0 && this.#out.size === 0 && this.#gatherUntil === 0
  }

  /** Sends `call` in the next batch and waits until `deadline`, in milliseconds since the epoch. */
  async send(call: Call, deadline: number, sender: Sender): Promise<Outcome> {
    const bytes = (call.body?.length ?? 0) + (call.token?.length ?? 0) + 64
    const reservation = sender.memory.open(sender.owner)
    // The request is copied into its batch.
    if (!reservation.tryResize(CALL_OVERHEAD_BYTES + 2 * bytes)) return { kind: 'rejected' }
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
        // An abort listener costs as much as a timer, and most calls finish before the first poll.
        // Add one only for slow calls or a long queue, which disconnected callers must not fill.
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
   * Sends a batch if one is due, and waits until the waiter is woken or its timer fires. Returns
   * null if the call is still pending.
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
      else this.#end(list, () => LOST) // all of its callers have timed out
    }
    return this.#out.size === 0 || (this.#out.size < LISTS_OUT && now - newest >= SLOW_MS)
  }

  async #sendLists(sender: Sender): Promise<void> {
    if (sender.timers !== undefined) {
      // Yield, so that all calls of the current session message join the batch.
      this.#isLeaving = true
      await null
      this.#isLeaving = false
    }
    for (let i = 0; i < LISTS_PER_SENDER && this.#queue.length > 0; i++) {
      await this.#sendOne(sender)
      await this.#gather()
      if (this.#out.size > 0) return // another request has taken over
    }
    // Hand over to the first waiter. If it is gone, another takes over when its timer fires.
    if (this.#maySend()) this.#queue[0]?.wake()
  }

  /**
   * Waits until the callers of the last batch have sent their next calls, or calls stop arriving.
   */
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
    for (const waiter of waiters) waiter.state = 'inFlight'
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
              kind: 'responded',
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

  /** Abandons a waiter. A call in flight stays charged to the budget until its batch returns. */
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
 * Releases a waiter's memory. Its own request cannot be relied on, as it may be canceled at any
 * await.
 */
function release(waiter: Waiter): void {
  waiter.state = 'done'
  waiter.reservation.release()
}

/**
 * Reserves memory for the responses of a batch, and returns how many bytes the member may send
 * without deferring. The sizes are not known yet, so this takes only a fraction of the spare
 * memory, which drops to zero before any caller reaches its share.
 */
function reserveResponses(
  calls: readonly Call[],
  reservation: Reservation,
  memory: Memory,
): number {
  // The reader of a paged response has already reserved the next page (service/long-response.ts).
  if (calls[0]?.method === Method.NEXT) return MAX_PAGE_BYTES
  const bytes = Math.min(BATCH_RESPONSE_BYTES, Math.floor(memory.spare / 16))
  reservation.resize((RESPONSE_COPIES - 1) * bytes)
  return bytes
}

function ignore(): void {}
