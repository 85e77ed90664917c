import { EMPTY, successor } from '../../base/bytes.ts'
import {
  blob,
  type KeyRows,
  readKeyRows,
  rowCost,
  rowLimitAfter,
  SHORT_KEY,
} from '../../base/sql.ts'
import type { Sql, SqlValue } from '../../ports.ts'
import type { Span } from '../model/keys.ts'
import { SCAN_FIRST_ROWS, SCAN_PAGE_ROWS } from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import type { Version } from '../model/version.ts'
import { type KeyState, readPage } from './key-pages.ts'
import { decodeKeyRow, isInline, type NewestVersion } from './key-table.ts'
import { type KeySource, perSource } from './live-index.ts'
import type { KeyPage, LiveKeys } from './live-keys.ts'
import { isVisibleAt, type ReadPoint, type Versions } from './versions.ts'

const VERSION = `${SHORT_KEY}, rev, sub, create_rev, version, lease, size`
/** Older versions are needed only for keys that have changed since the read point. */
const OLDER = 'CASE WHEN rev >= ? THEN older END'
const COLUMNS = {
  value: `${VERSION}, value, ${OLDER}`,
  meta: `${VERSION}, NULL, ${OLDER}`,
  newest: `${VERSION}, NULL, older`,
} as const

type Mode = 'value' | 'meta'

/** Two variants of a statement: one for bounded spans and one for unbounded spans. */
interface SpanStatements {
  readonly bounded: string
  readonly unbounded: string
}

/** Builds the statements for one scan direction, with and without values. */
function statements(order: string) {
  const both = (select: (where: string) => string): SpanStatements => ({
    bounded: select('key >= +? AND key < +?'),
    unbounded: select('key >= +?'),
  })
  const select = (mode: keyof typeof COLUMNS, from: string) => (where: string) =>
    `SELECT ${COLUMNS[mode]} ${from} ${where} ORDER BY key ${order} LIMIT +?`
  return {
    value: perSource((from) => both(select('value', from))),
    meta: perSource((from) => both(select('meta', from))),
    newest: perSource((from) => both(select('newest', from))),
  }
}

const FORWARD = statements('ASC')
const BACKWARD = statements('DESC')

/**
 * A page of keys, along with the part of the span that is left to scan. `remainder` is null at the
 * end.
 */
interface Page {
  readonly page: readonly NewestVersion[]
  readonly remainder: Span | null
}

/** The remaining budget of a slice. The code that does the work decrements it. */
export interface Budget {
  /** May be fractional or negative. Use `rowLimit` to size a query. */
  rows: number
  bytes: number
}

/** Converts what is left of a budget to a query's LIMIT, which must be a positive integer. */
export function rowLimit(rows: number, max: number): number {
  return Math.max(1, Math.ceil(Math.min(rows, max)))
}

/** The parts of the store that a scan needs. It must flush before it reads the tables. */
export interface ScanSource {
  readonly sql: Sql
  readonly versions: Versions
  readonly live: LiveKeys
  flush(): void
  flushSpan(span: Span): void
}

/**
 * Iterates over the live keys in a span at a read point, in ascending or descending order. The cost
 * is proportional to the number of keys visited. If a key changed after the read point, resolving
 * it takes a few extra history reads.
 */
export class Scan {
  /** The remainder of the span, or null at the end. */
  #rest: Span | null
  readonly #store: ScanSource
  readonly #at: ReadPoint
  readonly #mode: Mode
  readonly #backward: boolean
  /** The row limit of the next query. */
  #page = SCAN_FIRST_ROWS
  /** The number of keys visited since the last live one. */
  #deadRows = 0
  /** The size of the last value read, used to estimate how many values fit in the budget. */
  #size = 0
  readonly #largest: number
  /** Whether the scan has stopped before a value larger than `largest`. */
  hitLargeValue = false

  /**
   * An ascending scan stops when it reaches a key whose newest value is larger than `largest`
   * bytes. That value is not read.
   */
  constructor(
    store: ScanSource,
    span: Span,
    at: ReadPoint,
    mode: Mode,
    { backward = false, largest = Number.POSITIVE_INFINITY } = {},
  ) {
    this.#store = store
    this.#rest = span
    this.#at = at
    this.#mode = mode
    this.#backward = backward
    this.#largest = largest
  }

  /** The key at which an ascending scan resumes, or null at the end. */
  get from(): Uint8Array | null {
    return this.#rest?.start ?? null
  }

  /**
   * Passes live versions to `emit` until the span ends, the row budget runs out or `emit` returns
   * false. Even if `emit` returns false, the scan resumes after that version. `expected` is an
   * estimate of how many keys the caller needs. Returns true at the end of the span.
   */
  run(budget: Budget, expected: number, emit: (version: Version) => boolean): boolean {
    if (this.#rest?.single === true) return this.#runSingle(this.#rest.start, budget, emit)
    let left = expected
    while (this.#rest !== null && budget.rows > 0) {
      const shouldContinue = this.#runPage(this.#rest, budget, left, (version) => {
        left--
        return emit(version)
      })
      if (!shouldContinue) return false
    }
    return this.#rest === null
  }

  #runSingle(key: Uint8Array, budget: Budget, emit: (version: Version) => boolean): boolean {
    this.#rest = null
    budget.rows--
    const version = this.#store.versions.at(key, this.#at, this.#mode === 'value', budget)
    if (version !== null && version.version > 0) emit(version)
    return true
  }

  /** Returns false if the scan was stopped by `emit` or by a large value. */
  #runPage(
    rest: Span,
    budget: Budget,
    expected: number,
    emit: (version: Version) => boolean,
  ): boolean {
    const { live } = this.#store
    const source = live.sourceAt(this.#at, budget)
    const useful = Math.max(Math.ceil(expected * 1.25), this.#deadRows)
    const maxRows = rowLimit(budget.rows, Math.min(this.#page, useful))
    const rowsThatFit = Math.ceil((2 * Math.max(0, budget.bytes)) / (this.#size + 1))
    const from = (this.#backward ? rest.end : rest.start) ?? EMPTY
    const limit = rowLimitAfter(from, Math.min(maxRows, Math.max(1, rowsThatFit, this.#deadRows)))
    this.#page = Math.min(SCAN_PAGE_ROWS, this.#page * 4)
    const { page, remainder } = this.#read(source, rest, limit, budget)
    const large = this.#mode === 'meta' ? -1 : page.findIndex(({ size }) => size > this.#largest)
    const keys = large < 0 ? page : page.slice(0, large)
    const versions = this.#resolveVersions(keys, budget)
    for (const newest of keys) {
      budget.rows -= rowCost(newest.key)
      this.#deadRows++
      const version = versions(newest)
      if (version === null) continue
      this.#deadRows = 0
      this.#size = version.value.length
      if (emit(version)) continue
      this.#rest = this.#restAfter(rest, newest.key)
      return false
    }
    const before = page[large]
    if (before !== undefined) {
      this.#rest = { ...rest, start: before.key }
      this.hitLargeValue = true
      return false
    }
    this.#rest = remainder
    return true
  }

  /**
   * Returns a function that resolves a key to its version at the read point, or to null if the key
   * was absent or deleted. The function must be called once per key, in the order of `keys`.
   * Versions that have to be read from the history are prefetched in one batch, up to the byte
   * budget.
   */
  #resolveVersions(
    keys: readonly NewestVersion[],
    budget: Budget,
  ): (newest: NewestVersion) => Version | null {
    const { versions } = this.#store
    const isInRow = (newest: NewestVersion): boolean =>
      isVisibleAt(newest.rev, newest.sub, this.#at) &&
      (newest.version === 0 || this.#mode === 'meta' || isInline(newest))
    const others = keys.filter((newest) => !isInRow(newest))
    const refs = others.length === 0 ? [] : versions.refsAt(others, this.#at, budget)
    const stored = refs.filter((ref) => ref?.deleted === false) as VersionRef[]
    const read = stored.length === 0 ? null : versions.readMany(stored, budget.bytes)
    budget.rows -= stored.length
    let next = 0
    return (newest) => {
      if (isInRow(newest)) return newest.version === 0 ? null : newest
      const ref = refs[next++] as VersionRef | null
      return ref === null || ref.deleted ? null : (read?.get(ref) ?? versions.get(ref.rev, ref.sub))
    }
  }

  #restAfter(rest: Span, key: Uint8Array): Span {
    return this.#backward ? { ...rest, end: key } : { ...rest, start: successor(key) }
  }

  #read(source: KeySource, rest: Span, limit: number, budget: Budget): Page {
    this.#store.flushSpan(rest)
    const { sql, live } = this.#store
    const { main } = this.#at
    const text = (this.#backward ? BACKWARD : FORWARD)[this.#mode][source]
    const page = decodePage(readKeyRows(sql, limit, ...bindSpan(text, [main], rest)))
    if (source !== 'all') {
      const merged = live.addDeleted(page, rest, this.#at, limit, budget, this.#backward)
      return this.#toPage(rest, merged)
    }
    live.onTombstonesRead(countTombstones(page))
    return this.#toPage(rest, page)
  }

  #toPage(rest: Span, { keys: page, ended }: KeyPage<NewestVersion>): Page {
    const last = page.at(-1)
    return { page, remainder: ended || last === undefined ? null : this.#restAfter(rest, last.key) }
  }
}

/**
 * Picks the statement variant for a span and builds its parameter list. The span's bounds are
 * placed after the `before` parameters.
 */
function bindSpan(
  { bounded, unbounded }: SpanStatements,
  before: readonly SqlValue[],
  { start, end }: Pick<Span, 'start' | 'end'>,
): [text: string, ...values: SqlValue[]] {
  return end === null ? [unbounded, ...before, start] : [bounded, ...before, start, end]
}

function decodePage({ rows, ended }: KeyRows): KeyPage<NewestVersion> {
  return { keys: rows.map((row) => decodeKeyRow(blob(row[0]), row, 1)), ended }
}

function countTombstones({ keys }: KeyPage<KeyState>): number {
  return keys.filter(({ version }) => version === 0).length
}

/**
 * Iterates over the current keys of a span, and returns the state needed to write each key's next
 * version.
 */
export class NewestScan {
  #from: Uint8Array | null
  readonly #store: ScanSource
  readonly #span: Span
  readonly #since: ReadPoint | null

  /** The scan may omit the keys that were deleted before `since`. */
  constructor(store: ScanSource, span: Span, since: ReadPoint | null = null) {
    this.#since = since
    this.#store = store
    this.#span = span
    this.#from = span.start
  }

  /**
   * Returns up to `limit` keys, which may be deleted. Returns fewer at the end or if the keys are
   * long. If they cannot be read in bulk, `budget` is charged one row for each.
   */
  next(limit: number, budget = { rows: 0 }): readonly KeyState[] {
    const from = this.#from
    if (from === null) return []
    this.#store.flushSpan(this.#span)
    const { keys, ended } = this.#read(
      { ...this.#span, start: from },
      rowLimitAfter(from, limit),
      budget,
    )
    const last = keys.at(-1)
    this.#from = last === undefined || ended ? null : successor(last.key)
    return keys
  }

  #read(rest: Span, limit: number, budget: { rows: number }): KeyPage<KeyState> {
    const { live } = this.#store
    const since = this.#since
    if (since === null) return this.#query('all', rest, limit, budget)
    const source = live.sourceAt(since, budget)
    const page = this.#query(source, rest, limit, budget)
    if (source !== 'all') return live.addDeleted(page, rest, since, limit, budget)
    live.onTombstonesRead(countTombstones(page))
    return page
  }

  #query(
    source: KeySource,
    rest: Span,
    limit: number,
    budget: { rows: number },
  ): KeyPage<KeyState> {
    const { sql } = this.#store
    const keys = readPage(sql, source, rest.start, rest.end, limit)
    if (keys !== null) return { keys, ended: keys.length < limit }
    const found = readKeyRows(sql, limit, ...bindSpan(FORWARD.newest[source], [], rest))
    budget.rows -= found.rows.length
    return decodePage(found)
  }

  get ended(): boolean {
    return this.#from === null
  }
}
