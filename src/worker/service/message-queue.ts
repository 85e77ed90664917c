/** Turns messages that arrive as events into a MessageStream. */

import { Errors, type EtcdError } from '../../errors/index.ts'
import { STREAM_BATCH_BYTES } from '../../limits.ts'
import type { Account, Memory, Reservation } from '../../ports.ts'
import type { RequestScope } from '../context/context.ts'
import { inOwnRequest } from './in-own-request.ts'
import type { MessageStream, StreamBatch } from './responses.ts'
import { MESSAGE_OVERHEAD_BYTES } from './responses.ts'

/**
 * A message queue with a single reader. Each message is charged to the memory budget from `push`
 * until the reader requests the following batch. This keeps a slow reader within its share.
 */
export class MessageQueue implements MessageStream {
  readonly #memory: Memory
  readonly #evict: () => void
  #reservation: Reservation
  #messages: Uint8Array[] = []
  #bytes = 0
  /** Set once no more messages will arrive. */
  #end: { readonly error: unknown } | null = null
  #wakeReader: (() => void) | null = null

  /** `onEvict` is called if the budget takes the queue's memory back. */
  constructor(
    { memory, account }: Pick<RequestScope, 'memory' | 'account'>,
    onEvict: (error: EtcdError) => void,
  ) {
    const notify = inOwnRequest(() => onEvict(Errors.tooManyRequests()))
    this.#evict = () => {
      this.abort(Errors.tooManyRequests())
      notify()
    }
    this.#memory = memory
    this.#reservation = memory.open(account, this.#evict)
  }

  /** Moves the queue to another account's share. */
  chargeTo(account: Account): void {
    this.#reservation.release()
    this.#reservation = this.#memory.open(account, this.#evict)
    if (!this.#reservation.tryResize(this.#bytes)) this.abort(Errors.tooManyRequests())
  }

  get isEmpty(): boolean {
    return this.#messages.length === 0
  }

  /**
   * Adds a message, which must not be a view of a larger buffer. If it does not fit in the budget,
   * the queue ends with a retryable error. Returns false if the queue has ended.
   */
  push(message: Uint8Array): boolean {
    if (this.#end !== null) return false
    const bytes = this.#bytes + message.length + MESSAGE_OVERHEAD_BYTES
    if (!this.#reservation.tryResize(bytes)) {
      this.end(Errors.tooManyRequests())
      return false
    }
    this.#bytes = bytes
    this.#messages.push(message)
    this.#wakeReader?.()
    return true
  }

  /** Ends the stream after the queued messages, with `error` if there is one. */
  end(error: unknown = null): void {
    this.#end ??= { error }
    this.#wakeReader?.()
  }

  /** Drops the queued messages and ends the stream with `error`. */
  abort(error: unknown): void {
    this.#messages = []
    this.#bytes = 0
    this.#reservation.release()
    this.#end = { error }
    this.#wakeReader?.()
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<StreamBatch> {
    for (;;) {
      while (this.isEmpty) {
        if (this.#end?.error) throw this.#end.error
        if (this.#end !== null) return
        await new Promise<void>((resolve) => {
          this.#wakeReader = resolve
        })
      }
      const { count, bytes } = this.#nextBatch()
      const batch = this.#messages.splice(0, count)
      yield batch
      batch.length = 0
      this.#bytes = Math.max(0, this.#bytes - bytes)
      this.#reservation.resize(this.#bytes)
      this.#reservation.touch()
    }
  }

  /**
   * Returns the size of the next batch. A batch is limited to STREAM_BATCH_BYTES, but always has at
   * least one message.
   */
  #nextBatch(): { readonly count: number; readonly bytes: number } {
    let count = 0
    let bytes = 0
    for (const { length } of this.#messages) {
      if (count > 0 && bytes + length > STREAM_BATCH_BYTES) break
      count++
      bytes += length + MESSAGE_OVERHEAD_BYTES
    }
    return { count, bytes }
  }
}
