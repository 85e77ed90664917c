/**
 * The sending side of a watch stream. It manages the queue, the send window and their memory.
 *
 * The window size is WATCH_BUFFER_BYTES plus the number of bytes that the reader has consumed
 * recently. As in TCP slow start, the window doubles with each round trip if the reader keeps up,
 * and stays small otherwise. It is also limited by the memory budget.
 */
import { concat } from '../../base/bytes.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import type { Encoded } from '../../etcd/watch.ts'
import { WATCH_BUFFER_BYTES, WATCH_STALL_MS } from '../../limits.ts'
import type { ClientSocket, Clock } from '../../ports.ts'
import type { Charge, WatchMemory } from './memory.ts'
import type { ResponseMemory } from './response.ts'
import type { StreamIdentity } from './stream-record.ts'

/**
 * Protobuf responses from the same turn are combined into WebSocket messages of up to this size.
 */
const BATCH_BYTES = 64 * 1024
/** Consumed bytes widen the window. This is the half-life of that increase. */
const HALF_LIFE_MS = 1000
/**
 * This much output is already included in WATCH_STREAM_BYTES, which guarantees that a drained
 * stream can respond.
 */
const PREPAID_BYTES = 512
/** An estimate of the response to a create, cancel or progress request. */
const RESPONSE_BYTES = 256
/** A response briefly exists twice: as its events, and as the message assembled from them. */
const GATHERED_COPIES = 2

export interface OutboundEnvironment {
  readonly clock: Pick<Clock, 'now'>
  readonly memory: WatchMemory
}

export class Outbound implements ResponseMemory {
  readonly #socket: ClientSocket
  /**
   * True if the edge acknowledges consumed bytes. If false, progress is measured from the socket's
   * buffer size.
   */
  readonly #acks: boolean
  readonly #env: OutboundEnvironment
  readonly #charge: Charge
  /** Responses that are sent after this turn. */
  #queue: Encoded[] = []
  #queuedBytes = 0
  /** The size of the responses that are still being gathered. */
  #gatheredBytes = 0
  /**
   * The size of the last response that was dropped for lack of memory. Reset to 0 once enough
   * memory is available.
   */
  #deniedBytes = 0
  #sentBytes = 0
  #acknowledgedBytes = 0
  /** The total bytes consumed as of `#progressAt`, which is when the reader last made progress. */
  #consumedBytes = 0
  #progressAt: number
  /** The extra window size earned by recent consumption, as of `#progressAt`. */
  #credit = 0
  #isEvicted = false

  constructor(
    socket: ClientSocket,
    { acks, accountName }: StreamIdentity,
    env: OutboundEnvironment,
  ) {
    this.#socket = socket
    this.#acks = acks
    this.#env = env
    this.#progressAt = env.clock.now()
    this.#charge = env.memory.open(accountName, 'output', () => {
      this.#isEvicted = true
    })
  }

  /** Restores the totals after a restart. */
  resume(sentBytes: number, acknowledgedBytes: number): void {
    this.#sentBytes = sentBytes
    this.#acknowledgedBytes = acknowledgedBytes
    this.#consumedBytes = sentBytes - this.buffered
  }

  get sentBytes(): number {
    return this.#sentBytes
  }

  get acknowledgedBytes(): number {
    return this.#acknowledgedBytes
  }

  /** Bytes that were sent and that the reader has not consumed. */
  get buffered(): number {
    return this.#acks ? this.#sentBytes - this.#acknowledgedBytes : this.#socket.buffered
  }

  /** Records the edge's total of consumed bytes. */
  acknowledge(total: number): void {
    if (total > this.#acknowledgedBytes) this.#acknowledgedBytes = Math.min(total, this.#sentBytes)
  }

  // ---- the window ----

  /** Whether unconsumed and queued bytes exceed this fraction of the window. */
  exceedsWindow(fraction: number): boolean {
    const bytes = this.buffered + this.#queuedBytes
    if (bytes <= fraction * WATCH_BUFFER_BYTES) return false
    const window = WATCH_BUFFER_BYTES + this.#creditAt(this.observe())
    return bytes > fraction * Math.min(window, this.#env.memory.largest)
  }

  /** Whether the response to one more request fits the window and the budget. */
  canRespond(): boolean {
    return !this.exceedsWindow(1) && this.#tryCharge(RESPONSE_BYTES)
  }

  /**
   * Whether stalled watchers should resume. They wait until half the window is free, because
   * resuming sooner could cost one history scan per event.
   */
  canResume(): boolean {
    if (this.exceedsWindow(0.5) || !this.#tryCharge(GATHERED_COPIES * this.#deniedBytes))
      return false
    this.stopWaitingForMemory()
    return true
  }

  stopWaitingForMemory(): void {
    this.#deniedBytes = 0
  }

  /** Returns an error if the stream has made no progress for too long, or null otherwise. */
  stallError(): EtcdError | null {
    const idleMs = this.observe() - this.#progressAt
    if (this.buffered === 0) return idleMs >= WATCH_STALL_MS ? Errors.tooManyRequests() : null
    return this.#isEvicted || idleMs >= WATCH_STALL_MS ? Errors.watchStalled() : null
  }

  /** Accounts for what the reader has consumed since the last call. Returns the current time. */
  observe(): number {
    const now = this.#env.clock.now()
    const { buffered } = this
    const consumed = Math.max(0, this.#sentBytes - buffered - this.#consumedBytes)
    // A drained stream counts as making progress, unless it is waiting for memory.
    if (consumed === 0 && (buffered > 0 || this.#deniedBytes > 0)) return now
    this.#consumedBytes += consumed
    this.#credit = this.#creditAt(now) + consumed
    this.#progressAt = now
    this.#isEvicted = false
    this.#charge.set(this.#bytesToCharge(0))
    this.#charge.touch()
    return now
  }

  #creditAt(now: number): number {
    return this.#credit * 0.5 ** (Math.max(0, now - this.#progressAt) / HALF_LIFE_MS)
  }

  // ---- memory ----

  grow(bytes: number, responseBytes: number): boolean {
    if (this.#tryCharge(GATHERED_COPIES * bytes)) {
      this.#gatheredBytes += bytes
      return true
    }
    this.observe()
    this.#deniedBytes = responseBytes
    return false
  }

  shrink(bytes: number): void {
    this.#gatheredBytes -= bytes
    // If a response was dropped for lack of memory, release its memory immediately so that a
    // competing stream can finish its response.
    if (this.#deniedBytes > 0) this.#charge.set(this.#bytesToCharge(0))
  }

  #bytesToCharge(extra: number): number {
    const bytes = this.buffered + this.#queuedBytes + GATHERED_COPIES * this.#gatheredBytes
    return Math.max(0, bytes + extra - PREPAID_BYTES)
  }

  #tryCharge(extra: number): boolean {
    const bytes = this.#bytesToCharge(extra)
    const charge = this.#charge
    // Reserve a little extra to avoid resizing the reservation for every small event.
    return bytes <= charge.bytes || charge.trySet(Math.ceil(bytes * 1.125)) || charge.trySet(bytes)
  }

  /** Releases the memory of a stream that has ended. */
  close(): void {
    this.#charge.set(0)
  }

  // ---- sending ----

  add(response: Encoded): void {
    this.#queue.push(response)
    this.#queuedBytes += response.length
  }

  /** Sends the queue, after the turn. Returns the number of responses and their bytes. */
  flush(): { readonly responses: number; readonly bytes: number } {
    const sent = { responses: this.#queue.length, bytes: this.#queuedBytes }
    // The stall timeout starts with the first byte that the reader leaves unconsumed.
    this.observe()
    for (const message of batched(this.#queue)) this.#socket.send(message)
    this.#sentBytes += this.#queuedBytes
    this.#queue = []
    this.#queuedBytes = 0
    this.#charge.set(this.#bytesToCharge(0))
    return sent
  }
}

/** Yields the WebSocket messages that carry these responses. Text is never batched. */
function* batched(responses: readonly Encoded[]): Generator<Encoded> {
  for (let i = 0; i < responses.length; ) {
    const first = responses[i++] as Encoded
    const batch = typeof first === 'string' ? [] : [first]
    for (let bytes = first.length; batch.length > 0; i++) {
      const next = responses[i]
      if (typeof next !== 'object' || bytes + next.length > BATCH_BYTES) break
      batch.push(next)
      bytes += next.length
    }
    yield batch.length > 1 ? concat(batch) : first
  }
}
