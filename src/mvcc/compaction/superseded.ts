import { blob } from '../../ports.ts'
import { following, preceding, type Revision, revision } from '../../types.ts'
import { VERSIONS_PER_ROW } from '../model/limits.ts'
import type { Place } from '../model/older.ts'
import { BEFORE_ALL, LAST_PART, nextRow, type RowKey } from '../tables/history-table.ts'
import { recordsOf, type StoredVersion } from '../tables/record.ts'
import type { Budget, Scanned } from '../tables/scan.ts'

/** Versions are remembered in runs of this many, each sorted once it is full: 512 KiB. */
const RUN = 65_536
/**
 * Bits of a version's number within its revision, beside the revision's own 40. Where one revision
 * changed more keys than that counts, the versions beyond stay for good.
 */
const SUB_BITS = 24n

const SUBS = (1n << SUB_BITS) - 1n
/** By how many times `makeSome` may exceed its budget to come to the end of a revision. */
const OVERRUN = 8

type Numbered = Pick<Place, 'rev' | 'sub'>

function numberOf({ rev, sub }: Numbered): bigint {
  return (BigInt(rev) << SUB_BITS) | BigInt(sub)
}

/**
 * Guards the set of versions up to revision `below` that a later version, up to `upTo`, took the
 * place of: no read from `upTo` on sees them. It is made from the rows of `history` that physical
 * compaction has not gone through, since there each version names the one before it. Whatever
 * compaction removes meanwhile, it removes the older first, so nothing that is left goes unnamed.
 */
export class Superseded {
  readonly #store: Scanned
  readonly #below: Revision
  #upTo: Revision
  #at: RowKey
  #ended = false
  readonly #full: BigUint64Array[] = []
  #run = new BigUint64Array(1024)
  #count = 0
  #size = 0
  /** The revision of the last version that was read. */
  #last = revision(0)

  /** `purged`: compaction has removed all that was superseded up to there. */
  constructor(store: Scanned, purged: Revision, upTo: Revision, below = upTo) {
    this.#store = store
    this.#below = below
    this.#upTo = upTo
    this.#at = purged <= 0 ? BEFORE_ALL : { rev: purged, part: LAST_PART }
    this.#ended = purged >= upTo || below < 1
  }

  /** How many versions there are in it. */
  get size(): number {
    return this.#size
  }

  /** The revision up to which the superseding versions count. */
  get upTo(): Revision {
    return this.#upTo
  }

  /** All versions up to this revision have been read; `upTo` once the set is whole. */
  get reached(): Revision {
    return this.#ended ? this.#upTo : this.#last
  }

  /**
   * Goes on to read. True: the set is whole. Once it has `most` versions, it ends at the end of a
   * revision, and `upTo` is lower.
   */
  make(budget: Budget, most = Number.POSITIVE_INFINITY): boolean {
    while (!this.#ended && budget.rows > 0) this.#readRow(budget, most)
    return this.#ended
  }

  /** The same in one go, but for a revision that is too large for that: then it is false. */
  makeSome(budget: Budget, most: number): boolean {
    const least = -OVERRUN * budget.rows
    while (!this.#ended && budget.rows > least)
      this.#readRow(budget, budget.rows > 0 ? most : this.#size)
    return this.#ended
  }

  /** The same up to revision `rev`, in one go. */
  makeUpTo(rev: Revision): void {
    const budget = { rows: Number.POSITIVE_INFINITY, bytes: 0 }
    while (!this.#ended && (rev >= this.#upTo || this.#last <= rev))
      this.#readRow(budget, Number.POSITIVE_INFINITY)
  }

  #readRow(budget: Budget, most: number): void {
    this.#store.flush()
    const row = nextRow(this.#store.sql, this.#at)
    budget.rows--
    if (row === null) this.#end(this.#upTo)
    else {
      this.#at = row.key
      if (row.versions !== null) this.#read(recordsOf(blob(row.versions)), budget, most)
    }
  }

  #end(upTo: Revision): void {
    this.#upTo = upTo
    this.#ended = true
    this.#seal()
  }

  #read(records: readonly StoredVersion[], budget: Budget, most: number): void {
    budget.rows -= records.length / VERSIONS_PER_ROW
    const first = records[0]
    if (first === undefined) return
    if (first.rev > this.#upTo) {
      this.#end(this.#upTo)
      return
    }
    // A revision may go on in the next row.
    if (this.#size >= most && this.#last > 0 && first.rev > this.#last) {
      this.#end(preceding(first.rev))
      return
    }
    for (const { rev, prev } of records) {
      if (rev > this.#upTo) break
      this.#last = rev
      if (prev !== null && prev.rev <= this.#below && prev.sub <= SUBS) this.#add(prev)
    }
  }

  /** The first of them that is not before (rev, sub); null: there is none. */
  next(rev: Revision, sub: number): { readonly rev: Revision; readonly sub: number } | null {
    const from = sub > SUBS ? numberOf({ rev: following(rev), sub: 0 }) : numberOf({ rev, sub })
    let first: bigint | null = null
    for (const run of this.#full) {
      const number = run[lowerBound(run, from)]
      if (number !== undefined && (first === null || number < first)) first = number
    }
    if (first === null) return null
    return { rev: revision(Number(first >> SUB_BITS)), sub: Number(first & SUBS) }
  }

  has(place: Numbered): boolean {
    if (this.#size === 0 || place.sub > SUBS) return false
    const number = numberOf(place)
    return this.#full.some((run) => run[lowerBound(run, number)] === number)
  }

  #add(place: Place): void {
    if (this.#count === this.#run.length) {
      const grown = new BigUint64Array(Math.min(RUN, this.#count * 4))
      grown.set(this.#run)
      this.#run = grown
    }
    this.#run[this.#count++] = numberOf(place)
    this.#size++
    if (this.#count === RUN) this.#seal()
  }

  #seal(): void {
    if (this.#count === 0) return
    this.#full.push(this.#run.subarray(0, this.#count).sort())
    this.#run = new BigUint64Array(1024)
    this.#count = 0
  }
}

/** The place of the first number that is not below `wanted`. */
function lowerBound(sorted: BigUint64Array, wanted: bigint): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as bigint) < wanted) low = middle + 1
    else high = middle
  }
  return low
}
