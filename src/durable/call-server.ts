/**
 * Serves batches of calls from the edge. Many clients share a batch, so a slow or large response
 * must not hold up the others. Such a response is deferred: the batch carries `{next, size}`
 * instead, and the edge fetches the response with NEXT after reserving memory for it.
 *
 * While a deferred call is running, NEXT returns every few seconds as a heartbeat. Work whose
 * duration depends on the data therefore needs no timeout, and the edge still detects a failed
 * member. If the polls stop, the member drops the work.
 */
import { errorFields } from '../errors/index.ts'
import {
  BATCH_LINGER_MS,
  CALL_OVERHEAD_BYTES,
  SMALL_RESPONSE_BYTES,
  UNCLAIMED_RESPONSE_MS,
  WORKING_POLL_MS,
} from '../limits.ts'
import { type Member, responseSize } from '../member/index.ts'
import type { Account, Clock, Memory, Reservation } from '../ports.ts'
import { quorate } from '../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../proto/int64.ts'
import { Writer } from '../proto/protobuf.ts'

const { ResponseBatch, CallBatch, Continuation, Method } = quorate.member
type CallResponse = quorate.member.ICallResponse
type Call = quorate.member.ICall
type Timer = ReturnType<typeof setTimeout>

/** A response up to this size is covered by its call's reservation, and is never deferred. */
const TINY_BYTES = CALL_OVERHEAD_BYTES / 2
/** A batch above this size is streamed in chunks of this size. */
const CHUNK_BYTES = 1024 * 1024
/** Estimates of the encoded size of a batch and of a response, excluding `responseSize`. */
const [BATCH_FRAMING_BYTES, RESPONSE_FRAMING_BYTES] = [256, 64]

/** The state of one call, until its response has been sent. */
class Slot {
  response: CallResponse | null = null
  account: Account | null = null
  reservation: Reservation | null = null
  working = false
  /** Identifies the call once it has been deferred. */
  ticket = 0n
  /** When the edge was last told to poll for the response. */
  deferredAt = Number.POSITIVE_INFINITY
  /**
   * Wakes the NEXT call that is polling for this response. A later poll replaces an earlier one.
   */
  wake: (() => void) | null = null
  expiry: Timer | null = null
}

/** Handles call batches for one incarnation of a member. */
export class CallServer {
  readonly #member: Member
  readonly #memory: Memory
  readonly #clock: Pick<Clock, 'now'>
  readonly #deferred = new Map<bigint, Slot>()
  /** Starts at a random number, so that tickets from an earlier incarnation never match. */
  #lastTicket = new DataView(crypto.getRandomValues(new Uint8Array(8)).buffer).getBigUint64(0) >> 1n

  /** `clock` is the member's clock, which tests can skew from the system clock. */
  constructor(member: Member, clock: Pick<Clock, 'now'> = Date) {
    this.#member = member
    this.#memory = member.memory
    this.#clock = clock
  }

  /** Handles an encoded CallBatch and returns the encoded ResponseBatch. */
  async handleBatch(body: Uint8Array): Promise<Response> {
    const { calls, counts, limited, acceptBytes } = CallBatch.decode(body)
    if (counts.length > 0 || limited > 0) this.#member.onEdgeCounts(counts, limited)
    const ticket = polledTicket(calls)
    const pending =
      ticket === 0n
        ? this.#run(withOwnBuffers(calls, body.length))
        : this.#poll(ticket).then((slot) => [slot])
    // An `await` here would keep the batch and its rejected calls in memory, outside the budget.
    return pending.then((slots) => this.#respond(slots, toNumber(acceptBytes)))
  }

  /** Encodes the responses that are ready and fit into `acceptBytes`, and defers the others. */
  #respond(slots: readonly Slot[], acceptBytes: number): Response {
    let left = acceptBytes
    let largest: Slot | undefined
    let largestBytes = 0
    const responses = slots.map((slot) => {
      const { response } = slot
      const size = response === null ? 0 : responseSize(response)
      if (response === null || size > Math.max(left, TINY_BYTES)) return this.#defer(slot, size)
      if (size > TINY_BYTES) left -= size
      if (size > largestBytes) [largest, largestBytes] = [slot, size]
      this.#discard(slot)
      return response
    })
    const bytes = encodeBatch({
      responses,
      leader: this.#member.leaderName,
      boot: fromU64(this.#member.boot),
      membersVersion: this.#member.membersVersion,
      now: this.#clock.now(),
    })
    const account = bytes.length > CHUNK_BYTES ? largest?.account : null
    return new Response(account ? streamResponse(bytes, this.#memory, account) : bytes)
  }

  /**
   * Runs the calls. Resolves when all of them have a response, or earlier if waiting for the slow
   * calls would delay the finished responses.
   */
  #run(calls: readonly Call[]): Promise<Slot[]> {
    const { promise, resolve } = Promise.withResolvers<Slot[]>()
    const slots = calls.map(() => new Slot())
    let waiting = calls.length
    let isSent = false
    let linger: Timer | null = null
    const send = (): void => {
      isSent = true
      if (linger !== null) clearTimeout(linger)
      resolve(slots)
    }
    const sendSoon = (): void => {
      if (!isSent) linger ??= setTimeout(send, BATCH_LINGER_MS)
    }
    if (waiting === 0) send()
    else
      this.#member.calls(
        calls,
        (i, response, account) => {
          this.#onResponse(slots[i] as Slot, response, account)
          if (--waiting === 0) send()
          else sendSoon()
        },
        (i) => {
          const slot = slots[i] as Slot
          onWorking(slot)
          send()
          return slot.wake !== null || this.#clock.now() - slot.deferredAt < UNCLAIMED_RESPONSE_MS
        },
        // The member rejects a queued call before it times out, so the edge does not need to try
        // another member.
        (i) => {
          onWorking(slots[i] as Slot)
          if (slots.length > 1) sendSoon()
        },
      )
    return promise
  }

  #onResponse(slot: Slot, response: CallResponse, account: Account): void {
    slot.response = response
    slot.account = account
    if (slot.ticket !== 0n || responseSize(response) > TINY_BYTES) this.#charge(slot)
    if (slot.wake !== null) slot.wake()
    else if (slot.ticket !== 0n) this.#expireLater(slot)
  }

  /** Takes over the memory that the member has just released for this response. */
  #charge(slot: Slot): void {
    if (slot.response === null || slot.account === null) return
    // Eviction can run in another request context, so it must not touch the expiry timer, which
    // belongs to this object's context.
    slot.reservation = this.#memory.open(slot.account, () => {
      slot.response = LOST
    })
    slot.reservation.resize(CALL_OVERHEAD_BYTES + responseSize(slot.response))
  }

  /** Returns the placeholder for a response that is not ready (`size` 0) or does not fit. */
  #defer(slot: Slot, size: number): CallResponse {
    if (slot.ticket === 0n) {
      slot.ticket = ++this.#lastTicket
      this.#deferred.set(slot.ticket, slot)
    }
    slot.deferredAt = this.#clock.now()
    if (slot.response !== null) this.#expireLater(slot)
    const next = Continuation.encode({ ticket: fromU64(slot.ticket) }).finish()
    return { deferred: true, next, size, working: slot.working }
  }

  #expireLater(slot: Slot): void {
    if (slot.expiry !== null) clearTimeout(slot.expiry)
    slot.expiry = setTimeout(() => this.#discard(slot), UNCLAIMED_RESPONSE_MS)
  }

  #discard(slot: Slot): void {
    slot.response = null
    slot.reservation?.release()
    if (slot.ticket !== 0n) this.#deferred.delete(slot.ticket)
    if (slot.expiry !== null) clearTimeout(slot.expiry)
  }

  /** Resolves when a deferred call has a response, or when a heartbeat is due. */
  async #poll(ticket: bigint): Promise<Slot> {
    const slot = this.#deferred.get(ticket)
    if (slot === undefined) return Object.assign(new Slot(), { response: LOST })
    if (slot.response !== null) return slot
    const { promise, resolve } = Promise.withResolvers<void>()
    slot.wake?.()
    slot.wake = resolve
    // A timer prevents hibernation, which costs money, so set one only while the call is running.
    const timer = slot.working ? setTimeout(resolve, WORKING_POLL_MS) : null
    await promise
    if (timer !== null) clearTimeout(timer)
    if (slot.wake === resolve) slot.wake = null
    return slot
  }
}

/**
 * The error returned if a deferred response was evicted, has expired, or belongs to an earlier
 * incarnation.
 */
const LOST: CallResponse = { ...errorFields('timeout'), unknown: true }

function onWorking(slot: Slot): void {
  if (slot.working) return
  slot.working = true
  slot.wake?.()
}

/**
 * Returns the ticket that a batch polls for, or 0. The member itself handles NEXT for range
 * cursors.
 */
function polledTicket(calls: readonly Call[]): bigint {
  const [call] = calls
  if (calls.length !== 1 || call?.method !== Method.NEXT || !call.body) return 0n
  try {
    return toU64(Continuation.decode(call.body).ticket)
  } catch {
    return 0n
  }
}

/**
 * Copies each call's data out of a large batch. Decoded fields are views into the batch's buffer,
 * so a small pending call would otherwise keep the whole batch in memory while being charged only
 * for its own size.
 */
function withOwnBuffers(calls: readonly Call[], batchBytes: number): readonly Call[] {
  if (calls.length === 1 || batchBytes <= SMALL_RESPONSE_BYTES) return calls
  for (const call of calls) {
    if (call.body?.length) call.body = new Uint8Array(call.body)
    if (call.requestId?.length) call.requestId = new Uint8Array(call.requestId)
  }
  return calls
}

/**
 * Encodes a batch in a buffer that is allocated once. Left to grow its own buffer, the writer would
 * copy a large response twice more, and allocate four times its size.
 */
function encodeBatch(batch: quorate.member.IResponseBatch): Uint8Array<ArrayBuffer> {
  let capacity = BATCH_FRAMING_BYTES
  for (const response of batch.responses ?? [])
    capacity += responseSize(response) + RESPONSE_FRAMING_BYTES
  const buf = Writer.alloc(capacity)
  const writer = Object.assign(Writer.create(), { buf })
  ResponseBatch.encode(batch, writer)
  // If the buffer had to grow after all, half of it may be unused, so return a copy.
  const isShared = writer.buf === buf
  return writer.finish(isShared) as Uint8Array<ArrayBuffer>
}

/**
 * Streams `bytes` to the edge. They are charged to `account` until the edge has read them all, or
 * until it stalls and they are evicted.
 */
function streamResponse(
  bytes: Uint8Array,
  memory: Memory,
  account: Account,
): ReadableStream<Uint8Array> {
  let rest: Uint8Array | null = bytes
  const drop = (): void => {
    rest = null
    reservation.release()
  }
  const reservation = memory.open(account, drop)
  reservation.resize(bytes.length)
  const pull = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
    if (rest === null) throw new Error('the response was evicted: the edge stopped reading it')
    reservation.touch()
    controller.enqueue(rest.subarray(0, CHUNK_BYTES))
    rest = rest.subarray(CHUNK_BYTES)
    if (rest.length > 0) return
    drop()
    controller.close()
  }
  return new ReadableStream({ pull, cancel: drop }, { highWaterMark: 0 })
}
