/** Counts for each user in a fixed amount of memory, and their totals for each group. */

/** A value for the user whose counters start at `at`, or NaN if the user has none. */
export type Measure = (counters: Uint32Array, at: number) => number

/** The values of one measure in one group. Each user contributes one. */
export interface Sample {
  users: number
  sum: number
  squares: number
  max: number
}

export interface Samples {
  readonly trial: Sample
  readonly control: Sample
}

/** A row starts with the user's hash and group. The counters follow. */
const KEY_WORDS = 2
/** The numbers in `Samples`. */
const TOTALS = 8

/**
 * A table of the most recently added users. When it is full, the oldest is folded into totals. A
 * bitmap remembers every user, so that a folded one is never counted again. It also turns away
 * some new users, but at random and from both groups alike.
 */
export class UserTable<Name extends string> {
  readonly rows: Uint32Array
  readonly #names: readonly Name[]
  readonly #measures: readonly Measure[]
  readonly #width: number
  readonly #capacity: number
  /** The `Samples` of the folded users for each measure, and then the number of users added. */
  readonly #totals: Float64Array
  readonly #seen: Uint8Array

  /** `memory` has all the state. Its offset and length must be multiples of 8. */
  constructor(memory: Uint8Array, counters: number, measures: Readonly<Record<Name, Measure>>) {
    const { buffer, byteOffset, byteLength } = memory
    this.#names = Object.keys(measures) as Name[]
    this.#measures = Object.values(measures)
    this.#width = KEY_WORDS + counters
    this.#totals = new Float64Array(buffer, byteOffset, TOTALS * this.#measures.length + 1)
    // Two thirds are for the rows, and the rest is for the bitmap.
    this.#capacity = Math.floor(((2 / 3) * byteLength) / (4 * this.#width))
    const rowsAt = byteOffset + this.#totals.byteLength
    this.rows = new Uint32Array(buffer, rowsAt, this.#capacity * this.#width)
    this.#seen = memory.subarray(this.#totals.byteLength + this.rows.byteLength)
  }

  /** Returns where a user's counters start in `rows`, or -1 if the user no longer counts. */
  find(user: number, isTrial: boolean): number {
    const { rows } = this
    const group = isTrial ? 1 : 0
    const added = this.#added
    const bit = (Math.imul(user, 0x9e3779b1) >>> 8) % (8 * this.#seen.length)
    const byte = this.#seen[bit >>> 3] ?? 0
    const next = (added % this.#capacity) * this.#width
    if (byte & (1 << (bit & 7))) {
      // Newest first, because a request usually ends soon after it starts.
      for (let left = Math.min(added, this.#capacity), at = next; left > 0; left--) {
        at = (at === 0 ? rows.length : at) - this.#width
        if (rows[at] === user && rows[at + 1] === group) return at + KEY_WORDS
      }
      if (added > this.#capacity) return -1
    }
    if (added >= this.#capacity) this.#fold(next, this.#totals)
    this.#seen[bit >>> 3] = byte | (1 << (bit & 7))
    this.#totals[this.#totals.length - 1] = added + 1
    rows[next] = user
    rows[next + 1] = group
    for (let i = KEY_WORDS; i < this.#width; i++) rows[next + i] = 0
    return next + KEY_WORDS
  }

  /** Returns the samples of each measure, over all users. */
  samples(): Record<Name, Samples> {
    const totals = this.#totals.slice()
    const end = Math.min(this.#added, this.#capacity) * this.#width
    for (let at = 0; at < end; at += this.#width) this.#fold(at, totals)
    const sample = (at: number): Sample => ({
      users: totals[at] ?? 0,
      sum: totals[at + 1] ?? 0,
      squares: totals[at + 2] ?? 0,
      max: totals[at + 3] ?? 0,
    })
    const samples = {} as Record<Name, Samples>
    for (const [i, name] of this.#names.entries())
      samples[name] = { control: sample(TOTALS * i), trial: sample(TOTALS * i + TOTALS / 2) }
    return samples
  }

  get #added(): number {
    return this.#totals[this.#totals.length - 1] ?? 0
  }

  /** Adds the user whose row starts at `at` to `totals`. */
  #fold(at: number, totals: Float64Array): void {
    let totalsAt = this.rows[at + 1] ? TOTALS / 2 : 0
    for (const measure of this.#measures) {
      include(totals, totalsAt, measure(this.rows, at + KEY_WORDS))
      totalsAt += TOTALS
    }
  }
}

/** Adds a value to the `Sample` that starts at `at`. */
function include(totals: Float64Array, at: number, value: number): void {
  if (Number.isNaN(value)) return
  totals[at] = (totals[at] ?? 0) + 1
  if (value === 0) return
  totals[at + 1] = (totals[at + 1] ?? 0) + value
  totals[at + 2] = (totals[at + 2] ?? 0) + value * value
  if (value > (totals[at + 3] ?? 0)) totals[at + 3] = value
}
