/** 4 MiB: of a million keys, one in 300 is looked up in vain; of ten million, one in five. */
const FILTER_BITS = 25

/** Guards which keys have come so far: a Bloom filter. */
export class CameBefore {
  readonly #words = new Uint32Array(2 ** (FILTER_BITS - 5))

  /** Notes a key by its hash. False: it comes for the first time. */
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
