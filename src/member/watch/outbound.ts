/** What one stream sends to its client. */
import { concat } from '../../base/bytes.ts'
import type { Encoded } from '../../etcd/watch.ts'
import type { ClientSocket } from '../../ports.ts'

/** Protobuf responses of one turn share a WebSocket message up to this size. */
const BATCH_BYTES = 64 * 1024

/**
 * Guards what waits for the turn's end, and how many sent bytes the client has not taken. Sizes are
 * in bytes.
 */
export class Outbound {
  readonly #socket: ClientSocket
  /** The client's edge says what was taken; otherwise the socket knows. */
  readonly #acks: boolean
  #queue: Encoded[] = []
  #queuedBytes = 0
  /** Bytes not taken when the turn began; null: not asked yet. */
  #bufferedBefore: number | null = null
  #sentBytes = 0
  #takenBytes = 0

  constructor(socket: ClientSocket, acks: boolean) {
    this.#socket = socket
    this.#acks = acks
  }

  /** Goes on where an earlier life left off. */
  resume(sentBytes: number, takenBytes: number): void {
    this.#sentBytes = sentBytes
    this.#takenBytes = takenBytes
  }

  /** Messages that leave at the end of this turn. */
  get queued(): number {
    return this.#queue.length
  }

  get queuedBytes(): number {
    return this.#queuedBytes
  }

  get sentBytes(): number {
    return this.#sentBytes
  }

  /** Bytes taken by the client, as far as it said so. */
  get takenBytes(): number {
    return this.#takenBytes
  }

  /** Bytes sent, and not taken by the client. */
  get buffered(): number {
    return this.#acks ? this.#sentBytes - this.#takenBytes : this.#socket.buffered
  }

  /** More than `limit` waits, together with what was not taken when the turn began. */
  exceeds(limit: number): boolean {
    this.#bufferedBefore ??= this.buffered
    return this.#bufferedBefore + this.#queuedBytes > limit
  }

  add(response: Encoded): void {
    this.#queue.push(response)
    this.#queuedBytes += response.length
  }

  /** Sends what waits, after the turn. */
  flush(): void {
    for (const message of batched(this.#queue)) this.#socket.send(message)
    this.#sentBytes += this.#queuedBytes
    this.#queue = []
    this.#queuedBytes = 0
    this.#bufferedBefore = null
  }

  /** The edge says how many bytes the client has taken in all. */
  acknowledge(total: number): void {
    if (total > this.#takenBytes) this.#takenBytes = Math.min(total, this.#sentBytes)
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
