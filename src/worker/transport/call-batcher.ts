/**
 * Batches calls to one Durable Object, so that a single object request serves many callers. Batches
 * are pipelined and paced (base/pacer.ts), so a call waits for only a fraction of a round trip.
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
import { UNVERIFIED_POOL } from '../../base/accounts.ts'
import { Pacer } from '../../base/pacer.ts'
import { isOverloaded } from '../../base/platform-errors.ts'
import {
  BATCH_REQUEST_BYTES,
  BATCH_RESPONSE_BYTES,
  CALL_OVERHEAD_BYTES,
  MAX_PAGE_BYTES,
  RESPONSE_COPIES,
} from '../../limits.ts'
import type { Account, Memory, Reservation } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { SharedTimers } from '../context/shared-timers.ts'
import type { EdgeCounts } from './edge-counts.ts'
import { pause } from './pause.ts'

const { CallBatch, ResponseBatch, Method } = quorate.member

export type Call = quorate.member.ICall
export type CallResponse = quorate.member.ICallResponse

/** The maximum number of calls in a batch. */
const MAX_BATCH_CALLS = 512
/** How many batches one request sends before it hands over to another. */
const BATCHES_PER_SENDER = 32
/** A waiter first polls after this many milliseconds, and then backs off to `MAX_POLL_MS`. */
const POLL_MS = 100
const MAX_POLL_MS = 500
/**
 * The minimum number of expected calls that makes a batch wait for more. Callers that get their
 * responses in the same batch tend to send their next calls together. If the first call were sent
 * alone, the rest would wait a whole round trip. Instead, the batch waits for as long as calls keep
 * arriving.
 */
const GATHER_CALLS = 2
/** Gathering stops after this many consecutive polls without a new call. */
const GATHER_IDLE_POLLS = 3
const GATHER_POLL_MS = 1
/** The longest time that a batch waits for more calls, in milliseconds. */
const GATHER_MS = 20
/** The maximum number of batches in flight per queue. */
export const MAX_BATCHES_IN_FLIGHT = 6
/**
 * The same limit for a session, which sends all of its batches from one request. The platform
 * allows a request six connections. If a member hangs, keepalives and failover need the other two.
 */
export const MAX_SESSION_BATCHES_IN_FLIGHT = 4
/**
 * Each call in flight lengthens the interval between batches by this many milliseconds. Thousands
 * of calls per second are limited by the member's CPU rather than by distance, and smaller batches
 * would only add to its work.
 */
const INTERVAL_PER_CALL_MS = 0.5
/** How long to wait past a call's timeout for the member's own timeout error, in milliseconds. */
export const GRACE_MS = 500
export type SendOutcome =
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
  /** The platform reported that the member is overloaded. The call may have been applied. */
  | { readonly kind: 'overloaded' }
  /** The call was not sent and never will be. */
  | { readonly kind: 'unsent' }
  | { readonly kind: 'rejected' }

/**
 * Performs I/O in the context of one request. The batcher only uses it while that request is the
 * sender.
 */
export interface BatchSender {
  readonly memory: Memory
  /** The account that is charged for the call's memory. */
  readonly account: Account
  /** Sends one batch of calls to the object and resolves with the bytes of the response. */
  post(body: Uint8Array<ArrayBuffer>): Promise<Uint8Array>
  waitUntil(promise: Promise<unknown>): void
  /**
   * How far the member's clock is ahead of the edge's clock, in milliseconds. Updated on every
   * response.
   */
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
  outcome: SendOutcome | undefined
  wake: () => void
}

interface InFlightBatch {
  readonly waiters: readonly Waiter[]
  readonly sentAt: number
  readonly expires: number
  /** The memory for the responses. */
  readonly reservation: Reservation
}

export const LOST: SendOutcome = { kind: 'lost' }
export const OVERLOADED: SendOutcome = { kind: 'overloaded' }

/** One account's queue of calls to one object, shared by all requests in an isolate. */
export class CallBatcher {
  #queue: Waiter[] = []
  readonly #inFlight = new Set<InFlightBatch>()
  readonly #pacer = new Pacer()
  /** The number of calls expected in the next batch, and the deadline for gathering them. */
  #expected = 1
  #gatherUntil = 0
  /** Whether a batch will be sent as soon as the current event has queued all of its calls. */
  #isSendScheduled = false

  /** Whether no call is queued, in flight or expected. */
  get idle(): boolean {
    return this.#queue.length === 0 && this.#inFlight.size === 0 && this.#gatherUntil === 0
  }

  /** Sends `call` in the next batch and waits until `deadline`, in milliseconds since the epoch. */
  async send(call: Call, deadline: number, sender: BatchSender): Promise<SendOutcome> {
    const bytes = (call.body?.length ?? 0) + (call.token?.length ?? 0) + 64
    const reservation = sender.memory.open(sender.account)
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
    const abandon = (): void => this.#drop(waiter)
    let signal: AbortSignal | undefined
    try {
      for (let timeoutMs = POLL_MS; ; timeoutMs = Math.min(timeoutMs * 2, MAX_POLL_MS)) {
        // An abort listener costs as much as a timer, and most calls finish before the first poll.
        // Only add the listener if the call is slow, or if the queue is long and must not fill up
        // with calls from disconnected clients.
        if (signal === undefined && (timeoutMs > POLL_MS || this.#queue.length > MAX_BATCH_CALLS)) {
          signal = sender.signal
          signal?.addEventListener('abort', abandon, { once: true })
          if (signal?.aborted) abandon()
        }
        const outcome = await this.#poll(waiter, timeoutMs, deadline, sender)
        if (outcome !== null) return outcome
      }
    } finally {
      signal?.removeEventListener('abort', abandon)
      abandon()
    }
  }

  /**
   * Sends a batch if one is due, and waits until the waiter is woken or its timer fires. Returns
   * null if the call is still pending.
   */
  async #poll(
    waiter: Waiter,
    timeoutMs: number,
    deadline: number,
    sender: BatchSender,
  ): Promise<SendOutcome | null> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const { timers } = sender
    waiter.wake = resolve
    const delayMs = this.#delayMs(sender)
    if (delayMs === 0) sender.waitUntil(this.#sendBatches(sender))
    // The first waiter sends the next batch when it is due. Shared timers are too coarse for that.
    const isNextSender = this.#queue[0] === waiter && delayMs > 0 && delayMs < timeoutMs
    if (timers === undefined || isNextSender) {
      const timer = setTimeout(resolve, isNextSender ? delayMs : timeoutMs)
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

  /** Returns the milliseconds until the next batch is due, or infinity if that is not known yet. */
  #delayMs({ timers }: BatchSender): number {
    if (this.#queue.length === 0 || this.#isSendScheduled) return Number.POSITIVE_INFINITY
    const now = Date.now()
    if (this.#inFlight.size === 0 && this.#queue.length < this.#expected && now < this.#gatherUntil)
      return Number.POSITIVE_INFINITY
    let calls = 0
    for (const batch of this.#inFlight) {
      if (now < batch.expires) calls += batch.waiters.length
      else this.#end(batch, () => LOST) // all of its callers have timed out
    }
    const window = timers === undefined ? MAX_BATCHES_IN_FLIGHT : MAX_SESSION_BATCHES_IN_FLIGHT
    return this.#pacer.delayMs(now, this.#inFlight.size, window, calls * INTERVAL_PER_CALL_MS)
  }

  /** Hands over to the first waiter. If it is gone, another takes over when its timer fires. */
  #wakeNextSender(): void {
    this.#queue[0]?.wake()
  }

  async #sendBatches(sender: BatchSender): Promise<void> {
    if (sender.timers !== undefined) {
      // Yield, so that all calls of the current session message join the batch.
      this.#isSendScheduled = true
      await null
      this.#isSendScheduled = false
    }
    for (let i = 0; i < BATCHES_PER_SENDER && this.#delayMs(sender) === 0; i++) {
      await this.#sendBatch(sender)
      if (this.#inFlight.size === 0) await this.#gather()
    }
    this.#wakeNextSender()
  }

  /**
   * Waits until the callers of the last batch have sent their next calls, or calls stop arriving.
   */
  async #gather(): Promise<void> {
    if (this.#expected < GATHER_CALLS) return
    this.#gatherUntil = Date.now() + GATHER_MS
    for (let idlePolls = 0; idlePolls < GATHER_IDLE_POLLS && Date.now() < this.#gatherUntil; ) {
      const before = this.#queue.length
      if (before >= this.#expected) break
      await pause(GATHER_POLL_MS)
      if (this.#inFlight.size > 0) break
      idlePolls = this.#queue.length === before ? idlePolls + 1 : 0
    }
    this.#gatherUntil = 0
  }

  async #sendBatch(sender: BatchSender): Promise<void> {
    const waiters = this.#dequeueBatch()
    const batch: InFlightBatch = {
      waiters,
      sentAt: Date.now(),
      expires: Math.max(...waiters.map((waiter) => waiter.expires)),
      reservation: sender.memory.open(sender.account),
    }
    this.#inFlight.add(batch)
    this.#pacer.onSent(batch.sentAt)
    for (const waiter of waiters) waiter.state = 'inFlight'
    this.#wakeNextSender()
    try {
      const counts = sender.counts?.(batch.sentAt)
      const calls = waiters.map(({ call }) => stamp(call, batch.sentAt, sender))
      const acceptBytes = reserveResponses(calls, batch.reservation, sender, this.#inFlight.size)
      const body = CallBatch.encode({ calls, acceptBytes, ...counts }).finish()
      const { responses, leader, boot, membersVersion, now } = ResponseBatch.decode(
        await sender.post(body as Uint8Array<ArrayBuffer>),
      )
      // Network latency makes this an underestimate. That is safe, because it only makes writes
      // look older.
      if (toNumber(now) > 0) sender.clockOffset = toNumber(now) - Date.now()
      this.#pacer.onRoundTrip(Date.now() - batch.sentAt)
      const incarnation = toU64(boot)
      this.#end(batch, (i) => {
        const response = responses[i]
        return response
          ? {
              kind: 'responded',
              response,
              leader,
              boot: incarnation,
              sentAt: batch.sentAt,
              membersVersion: toNumber(membersVersion),
            }
          : LOST
      })
    } catch (e) {
      this.#end(batch, () => (isOverloaded(e) ? OVERLOADED : LOST))
    }
    this.#expected = waiters.length + this.#queue.length
  }

  #end(batch: InFlightBatch, outcome: (i: number) => SendOutcome): void {
    this.#inFlight.delete(batch)
    batch.reservation.release()
    batch.waiters.forEach((waiter, i) => {
      if (waiter.state === 'done') return
      release(waiter)
      waiter.outcome = outcome(i)
      waiter.wake()
    })
  }

  #dequeueBatch(): Waiter[] {
    let bytes = 0
    let n = 0
    for (const waiter of this.#queue) {
      if (n > 0 && (n >= MAX_BATCH_CALLS || bytes + waiter.bytes > BATCH_REQUEST_BYTES)) break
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
    this.#wakeNextSender()
    release(waiter)
    waiter.outcome = { kind: 'unsent' }
    wake()
  }
}

/**
 * Adds the account to a call. A write also gets its send time on the member's clock, so that the
 * member can tell how long it was delayed. A retry keeps the time from when its age was measured.
 */
function stamp(call: Call, now: number, { account, clockOffset }: BatchSender): Call {
  const stamped = { ...call, accountPool: account.pool, accountName: account.name }
  if (call.requestId?.length) stamped.sentAt = (toNumber(call.sentAt) || now) + clockOffset
  return stamped
}

/**
 * Releases a waiter's memory. This cannot be left to the waiter's own request, which may be
 * canceled at any await.
 */
function release(waiter: Waiter): void {
  waiter.state = 'done'
  waiter.reservation.release()
}

/**
 * Reserves memory for a batch's responses, and returns how many bytes the member may send without
 * deferring. The response sizes are not known yet, so only a fraction of the spare memory is
 * reserved, and less for each further batch in flight. Spare memory drops to zero before any caller
 * uses up its share.
 */
function reserveResponses(
  calls: readonly Call[],
  reservation: Reservation,
  { memory, account }: BatchSender,
  batchesInFlight: number,
): number {
  // The reader of a paged response has already reserved the next page (service/long-response.ts).
  if (calls[0]?.method === Method.NEXT) return MAX_PAGE_BYTES
  // Responses to unverified callers are tiny, and their pool has no memory to spare.
  if (account.pool === UNVERIFIED_POOL) return 0
  const bytes = Math.floor(Math.min(BATCH_RESPONSE_BYTES, memory.spare / 16) / batchesInFlight)
  reservation.resize((RESPONSE_COPIES - 1) * bytes)
  return bytes
}

function ignore(): void {}
