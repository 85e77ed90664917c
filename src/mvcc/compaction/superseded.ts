import { blob } from '../../base/sql.ts'
import { following, preceding, type Revision, revision } from '../../types.ts'
import { VERSIONS_PER_ROW } from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import { BEFORE_ALL, LAST_PART, nextRow, type RowKey } from '../tables/history-table.ts'
import { decodeRecords, type StoredVersion } from '../tables/record.ts'
import type { Budget, ScanSource } from '../tables/scan.ts'

/** Versions are stored in runs of this size (512 KiB). A run is sorted when it is full. */
const RUN_LENGTH = 65_536
/**
 * The number of bits for the sub revision in a packed reference. The other 40 bits hold the
 * revision. If a revision changes more keys than these bits can count, the excess versions are
 * never removed.
 */
const SUB_BITS = 24n

const MAX_SUB = (1n << SUB_BITS) - 1n
/** `buildBounded` may exceed its budget by up to this factor in order to finish a revision. */
const OVERRUN = 8

type RevisionAndSub = Pick<VersionRef, 'rev' | 'sub'>

function packRef({ rev, sub }: RevisionAndSub): bigint {
  return (BigInt(rev) << SUB_BITS) | BigInt(sub)
}

/**
 * A set of superseded versions. It contains every version at or before revision `below` that was
 * replaced at or before revision `upTo`. These versions are invisible to reads at `upTo` or later.
 *
 * The set is built by scanning the unpurged `history` rows, where each version links to its
 * predecessor. This is safe while compaction is running. Compaction removes older versions first,
 * so any superseded version that still exists is still linked from its successor.
 */
export class Superseded {
  readonly #store: ScanSource
  readonly #below: Revision
  #upTo: Revision
  #at: RowKey
  #ended = false
  readonly #sealed: BigUint64Array[] = []
  #run = new BigUint64Array(1024)
  #count = 0
  #size = 0
  /** The revision of the last version read. */
  #last = revision(0)

  /** `purged` is the revision up to which superseded versions have already been removed. */
  constructor(store: ScanSource, purged: Revision, upTo: Revision, below = upTo) {
    this.#store = store
    this.#below = below
    this.#upTo = upTo
    this.#at = purged <= 0 ? BEFORE_ALL : { rev: purged, part: LAST_PART }
    this.#ended = purged >= upTo || below < 1
  }

  /** The number of versions in the set. */
  get size(): number {
    return this.#size
  }

  /** The last revision whose changes are taken into account. */
  get upTo(): Revision {
    return this.#upTo
  }

  /** The last revision read so far. Equals `upTo` once the set is complete. */
  get reached(): Revision {
    return this.#ended ? this.#upTo : this.#last
  }

  /**
   * Continues building the set and returns true when it is complete. After collecting `maxVersions`
   * versions, it stops at the next revision boundary and lowers `upTo`.
   */
  build(budget: Budget, maxVersions = Number.POSITIVE_INFINITY): boolean {
    while (!this.#ended && budget.rows > 0) this.#readRow(budget, maxVersions)
    return this.#ended
  }

  /**
   * Like `build`, but tries to finish in a single call by lowering `upTo` when the budget runs out.
   * Returns false only if one revision is too large to read in a single call.
   */
  buildBounded(budget: Budget, maxVersions: number): boolean {
    const minBudget = -OVERRUN * budget.rows
    while (!this.#ended && budget.rows > minBudget)
      this.#readRow(budget, budget.rows > 0 ? maxVersions : this.#size)
    return this.#ended
  }

  /** Builds the set up to revision `rev` in one call, without a budget. */
  buildUpTo(rev: Revision): void {
    const budget = { rows: Number.POSITIVE_INFINITY, bytes: 0 }
    while (!this.#ended && (rev >= this.#upTo || this.#last <= rev))
      this.#readRow(budget, Number.POSITIVE_INFINITY)
  }

  #readRow(budget: Budget, maxVersions: number): void {
    this.#store.flush()
    const row = nextRow(this.#store.sql, this.#at)
    budget.rows--
    if (row === null) this.#end(this.#upTo)
    else {
      this.#at = row.key
      if (row.versions !== null) this.#read(decodeRecords(blob(row.versions)), budget, maxVersions)
    }
  }

  #end(upTo: Revision): void {
    this.#upTo = upTo
    this.#ended = true
    this.#seal()
  }

  #read(records: readonly StoredVersion[], budget: Budget, maxVersions: number): void {
    budget.rows -= records.length / VERSIONS_PER_ROW
    const first = records[0]
    if (first === undefined) return
    if (first.rev > this.#upTo) {
      this.#end(this.#upTo)
      return
    }
    // Stop only at a revision boundary, because a revision may span several rows.
    if (this.#size >= maxVersions && this.#last > 0 && first.rev > this.#last) {
      this.#end(preceding(first.rev))
      return
    }
    for (const { rev, prev } of records) {
      if (rev > this.#upTo) break
      this.#last = rev
      if (prev !== null && prev.rev <= this.#below && prev.sub <= MAX_SUB) this.#add(prev)
    }
  }

  /** Returns the first version in the set at or after (rev, sub), or null. */
  next(rev: Revision, sub: number): { readonly rev: Revision; readonly sub: number } | null {
    const from = sub > MAX_SUB ? packRef({ rev: following(rev), sub: 0 }) : packRef({ rev, sub })
    let first: bigint | null = null
    for (const run of this.#sealed) {
      const number = run[lowerBound(run, from)]
      if (number !== undefined && (first === null || number < first)) first = number
    }
    if (first === null) return null
    return { rev: revision(Number(first >> SUB_BITS)), sub: Number(first & MAX_SUB) }
  }

  has(ref: RevisionAndSub): boolean {
    if (this.#size === 0 || ref.sub > MAX_SUB) return false
    const number = packRef(ref)
    return this.#sealed.some((run) => run[lowerBound(run, number)] === number)
  }

  #add(ref: VersionRef): void {
    if (this.#count === this.#run.length) {
      const grown = new BigUint64Array(Math.min(RUN_LENGTH, this.#count * 4))
      grown.set(this.#run)
      this.#run = grown
    }
    this.#run[this.#count++] = packRef(ref)
    this.#size++
    if (this.#count === RUN_LENGTH) this.#seal()
  }

  #seal(): void {
    if (this.#count === 0) return
    this.#sealed.push(this.#run.subarray(0, this.#count).sort())
    this.#run = new BigUint64Array(1024)
    this.#count = 0
  }
}

/** Returns the index of the first number that is at least `target`. */
function lowerBound(sorted: BigUint64Array, target: bigint): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as bigint) < target) low = middle + 1
    else high = middle
  }
  return low
}
