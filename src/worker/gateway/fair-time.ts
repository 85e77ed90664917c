/**
 * Shares the edge's time among accounts while it converts streams to JSON. A member encodes an
 * event once for all of its watchers, but the edge converts it again for each stream. So the
 * member's slices do not bound this work.
 */
import { accountKey } from '../../base/accounts.ts'
import { JSON_SLICE_BYTES, MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'
import type { Account } from '../../ports.ts'
import { MESSAGE_OVERHEAD_BYTES } from '../service/responses.ts'
import { pause } from '../transport/pause.ts'

/** A conversion that makes no progress for this many milliseconds loses its place in the queue. */
const ABANDONED_MS = 1000

/** A conversion that yields the size of each slice of its input before it converts that slice. */
export type Conversion<T> = Generator<number, T, void>

/** The conversions of one account. They run one at a time. */
class ConversionQueue {
  /** The function that starts each conversion, in order of arrival. The first one is running. */
  readonly #starts = new Set<() => void>()
  /** The bytes converted since the last pause. */
  #bytes = 0
  #progressAt = 0

  get isEmpty(): boolean {
    return this.#starts.size === 0
  }

  async run<T>(conversion: Conversion<T>, signal: AbortSignal): Promise<T> {
    const { promise: started, resolve: start } = Promise.withResolvers<void>()
    const mustWait = !this.isEmpty
    this.#starts.add(start)
    try {
      if (mustWait) await this.#wait(started, start, signal)
      for (;;) {
        signal.throwIfAborted()
        const slice = conversion.next()
        if (slice.done) return slice.value
        this.#progressAt = Date.now()
        if (this.#bytes >= JSON_SLICE_BYTES) {
          await pause(0, signal)
          this.#bytes = 0
        }
        this.#bytes += slice.value + MESSAGE_OVERHEAD_BYTES
      }
    } finally {
      this.#remove(start)
    }
  }

  async #wait(started: Promise<void>, start: () => void, signal: AbortSignal): Promise<void> {
    // If the platform cancels a request, its conversion is left behind.
    const timer = setInterval(() => {
      const [first] = this.#starts
      if (first && Math.abs(Date.now() - this.#progressAt) >= ABANDONED_MS) this.#remove(first)
    }, ABANDONED_MS)
    signal.addEventListener('abort', start)
    await started
    signal.removeEventListener('abort', start)
    clearInterval(timer)
  }

  #remove(start: () => void): void {
    this.#starts.delete(start)
    this.#progressAt = Date.now()
    const [next] = this.#starts
    next?.()
  }
}

const queues = new Map<string, ConversionQueue>()

/**
 * Runs a conversion after the account's earlier ones. Other requests run whenever the account has
 * converted JSON_SLICE_BYTES. Rejects with the signal's reason once the signal is aborted.
 */
export function convertFairly<T>(
  conversion: Conversion<T>,
  account: Account,
  signal: AbortSignal,
): Promise<T> {
  // Keepalives do not wait for their own account's watches.
  const key = `${account.priority ?? ''} ${accountKey(account)}`
  let queue = queues.get(key)
  if (queue === undefined) {
    if (queues.size >= MAX_ROUTING_CACHE_ENTRIES)
      for (const [other, { isEmpty }] of queues) if (isEmpty) queues.delete(other)
    queue = new ConversionQueue()
    queues.set(key, queue)
  }
  return queue.run(conversion, signal)
}
