/**
 * The filter has 2^25 bits (4 MiB). The false positive rate is 1 in 300 for a million keys, and 1
 * in 5 for ten million.
 */
const FILTER_BITS = 25

/** A Bloom filter of the keys seen so far. */
export class KeyFilter {
  readonly #words = new Uint32Array(2 ** (FILTER_BITS - 5))

  /** Adds a key by its hash. Returns false if the key is definitely new. */
  add(hash: number): boolean {
    const first = this.#set(hash >>> (32 - FILTER_BITS))
    const second = this.#set(Math.imul(hash, 0x9e3779b1) >>> (32 - FILTER_BITS))
    return first && second
  }

  #set(bit: number): boolean {
    const word = this.#words[bit >>> 5] ?? 0
    const mask = 1 << (bit & 31)
    this.#words[bit >>> 5] = word | mask
    return (word & mask) !== 0
  }
}
