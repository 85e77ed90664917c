import { invariant } from '../base/invariant.ts'
import type { LogIndex } from '../types.ts'

/**
 * A sliding window of the appends that were sent to one peer and not yet acknowledged. It is a ring
 * buffer of (last index, bytes), limited in both messages and bytes. It grows on demand, since most
 * peers never fill it.
 */
export class Inflights {
  #start = 0
  #used = 0
  #usedBytes = 0
  readonly #size: number
  readonly #maxBytes: number
  #indexes: LogIndex[] = []
  #sizes: number[] = []

  /** A `maxBytes` of 0 disables the byte limit. */
  constructor(size: number, maxBytes: number) {
    this.#size = size
    this.#maxBytes = maxBytes
  }

  get count(): number {
    return this.#used
  }
  get bytes(): number {
    return this.#usedBytes
  }

  /**
   * Reports whether the window is full. The byte limit is soft: the message that crosses it is
   * still sent.
   */
  full(): boolean {
    return this.#used === this.#size || (this.#maxBytes !== 0 && this.#usedBytes >= this.#maxBytes)
  }

  /** Records an append whose last entry is `index`. Indexes must be added in increasing order. */
  add(index: LogIndex, bytes: number): void {
    invariant(!this.full(), 'no append is sent into a full window', index)
    let at = this.#start + this.#used
    if (at >= this.#size) at -= this.#size
    // Either this is slot 0 or the previous slot is in use, so the arrays grow one element at a
    // time and stay dense.
    this.#indexes[at] = index
    this.#sizes[at] = bytes
    this.#used++
    this.#usedBytes += bytes
  }

  /** Frees all appends whose last entry is at or below `to`. */
  freeTo(to: LogIndex): void {
    while (this.#used > 0 && (this.#indexes[this.#start] ?? 0) <= to) {
      this.#usedBytes -= this.#sizes[this.#start] ?? 0
      this.#used--
      if (++this.#start === this.#size) this.#start = 0
    }
    if (this.#used === 0) this.#start = 0 // keeps the arrays from growing unnecessarily
  }

  reset(): void {
    this.#start = 0
    this.#used = 0
    this.#usedBytes = 0
  }
}
