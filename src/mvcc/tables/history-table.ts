/**
 * The table `history`: all versions in the order of their revisions, many in a row, and the log
 * entries that made them. A row may end anywhere; each member has its own.
 */
import { failInvariant } from '../../base/invariant.ts'
import { blob, firstRow, type Sql, type SqlValue } from '../../ports.ts'
import { type LogIndex, logIndex, MAX_REVISION, type Revision, revision } from '../../types.ts'
import { HISTORY_ROW_BYTES } from '../model/limits.ts'
import { findRecord, type StoredVersion } from './record.ts'

const NOTHING = new Uint8Array(0)

/** A row by its place: the revision of its last version, and its number among that one's rows. */
export interface RowKey {
  readonly rev: Revision
  readonly part: number
}

/** Sorts before every row. */
export const BEFORE_ALL: RowKey = { rev: revision(0), part: 0 }

export interface HistoryRow {
  readonly key: RowKey
  /**
   * Number of its last version within its revision, also where compaction has removed that; 0 where
   * there never were versions.
   */
  readonly sub: number
  /** The log index up to which entries are in the rows so far. */
  readonly idx: LogIndex
  /** Encoded BatchEntries; null: none. */
  readonly entries: SqlValue
  /** The versions, as RecordWriter makes them; null: none. */
  readonly versions: SqlValue
}

/** What a new row holds. */
export interface RowContent {
  /** Number of its last version within its revision; 0 where there are no versions. */
  readonly sub: number
  readonly idx: LogIndex
  readonly entries: SqlValue
  readonly versions: Uint8Array | null
}

/*
 * The id has the revision in its upper 47 bits and the row's part in the lower 16; HistoryEnd sees
 * to it that no revision needs more. Ids never leave SQL, where they are exact: a double loses the
 * lowest bits. A table with a primary key of several columns
 * would read whole rows to compare their keys, since these are larger than a page.
 */
export const HISTORY_TABLE = `CREATE TABLE IF NOT EXISTS history(
    id INTEGER PRIMARY KEY, sub INTEGER NOT NULL, idx INTEGER NOT NULL, entries BLOB, versions BLOB)`
const PART_BITS = 16
/** No row of its revision comes behind this part. */
export const LAST_PART = 2 ** PART_BITS - 1
/** All versions of a row but its last end before this, as rows are written. */
const LINKS_BYTES = HISTORY_ROW_BYTES + 1024
/** The lowest id of revision ?1, and of the next. */
const FIRST = `(CAST(?1 AS INTEGER) << ${PART_BITS})`
const NEXT = `((CAST(?1 AS INTEGER) + 1) << ${PART_BITS})`
/** The id of the row with revision ?1 and part ?2. */
const ID = `(${FIRST} | CAST(?2 AS INTEGER))`
const KEY = `id >> ${PART_BITS}, id & ${LAST_PART}`
const COLUMNS = `${KEY}, sub, idx, entries, versions`

function keyOf(row: SqlValue[]): RowKey {
  return { rev: revision(row[0] as number), part: row[1] as number }
}

function rowOf(row: SqlValue[]): HistoryRow {
  return {
    key: keyOf(row),
    sub: row[2] as number,
    idx: logIndex(row[3] as number),
    entries: row[4] ?? null,
    versions: row[5] ?? null,
  }
}

/** The next row after a place; null: there is none. */
export function nextRow(sql: Sql, place: RowKey): HistoryRow | null {
  return nextRows(sql, place, 1)[0] ?? null
}

/** Up to `count` rows after a place: a statement takes as long as a row of small versions. */
export function nextRows(sql: Sql, { rev, part }: RowKey, count: number): HistoryRow[] {
  const text = `SELECT ${COLUMNS} FROM history WHERE id > ${ID} ORDER BY id LIMIT +?3`
  return Array.from(sql.query(text, rev, part, count), rowOf)
}

/** The row at this place, which must be there. */
export function rowAt(sql: Sql, { rev, part }: RowKey): HistoryRow {
  const rows = sql.query(`SELECT ${COLUMNS} FROM history WHERE id = ${ID}`, rev, part)
  return rowOf(firstRow(rows) ?? failInvariant('a row of history is gone'))
}

/** Of the rows with versions, those that go as far as revision ?1 and number ?2, or further. */
const FROM = `FROM history WHERE id >= ${FIRST} AND (id >= ${NEXT} OR sub >= +?2)
  AND versions IS NOT NULL ORDER BY id LIMIT 1`

/** The first row whose versions go as far as (rev, sub) or further. */
export function rowFrom(sql: Sql, rev: number, sub: number): HistoryRow | null {
  const row = firstRow(sql.query(`SELECT ${COLUMNS} ${FROM}`, rev, sub))
  return row === null ? null : rowOf(row)
}

/** The version that one change made; null: compaction has removed it. */
export function storedVersion(sql: Sql, rev: number, sub: number): StoredVersion | null {
  return new HistoryReader(sql).find(rev, sub)
}

/**
 * Guards the row of history that was read last. Who asks for versions in the order of their places
 * has each row read once.
 */
export class HistoryReader {
  readonly #sql: Sql
  readonly #query: string
  #row: Uint8Array = NOTHING
  /** Bytes of the whole row, and its last version. */
  #length = 0
  #rev = -1
  #sub = 0
  /** Where the version begins that was found last. */
  #at = 0

  /**
   * `linksAlone`: only where the versions lead to is asked. Of a row that ends in a large value the
   * beginning is read then: who goes back many versions would else take them all into memory.
   */
  constructor(sql: Sql, linksAlone = false) {
    this.#sql = sql
    const versions = linksAlone ? `substr(versions, 1, ${LINKS_BYTES})` : 'versions'
    this.#query = `SELECT id >> ${PART_BITS}, sub, length(versions), ${versions} ${FROM}`
  }

  /** The version that one change made, in the row's own bytes; null: compaction has removed it. */
  find(rev: number, sub: number): StoredVersion | null {
    if (rev > this.#rev || (rev === this.#rev && sub > this.#sub)) this.#read(rev, sub)
    const record = findRecord(this.#row, rev, sub, this.#length, this.#at)
    if (record !== null) this.#at = record.whole.byteOffset - this.#row.byteOffset
    else if (this.#length > this.#row.length) return storedVersion(this.#sql, rev, sub)
    return record
  }

  #read(rev: number, sub: number): void {
    const row = firstRow(this.#sql.query(this.#query, rev, sub))
    this.#rev = row === null ? Number.POSITIVE_INFINITY : (row[0] as number)
    this.#sub = row === null ? 0 : (row[1] as number)
    this.#length = row === null ? 0 : (row[2] as number)
    this.#row = row === null ? NOTHING : blob(row[3])
    this.#at = 0
  }
}

/** The newest row with a revision of at most `rev`, and the log index at it. */
export function newestRow(
  sql: Sql,
  rev: Revision,
): { readonly key: RowKey; readonly idx: LogIndex } | null {
  const bounded = rev < MAX_REVISION
  const row = firstRow(
    bounded
      ? sql.query(
          `SELECT ${KEY}, idx FROM history WHERE id < ${NEXT} ORDER BY id DESC LIMIT 1`,
          rev,
        )
      : sql.query(`SELECT ${KEY}, idx FROM history ORDER BY id DESC LIMIT 1`),
  )
  return row === null ? null : { key: keyOf(row), idx: logIndex(row[2] as number) }
}

/** Adds a row where none is. */
export function insertRow(sql: Sql, { rev, part }: RowKey, row: RowContent): void {
  sql.run(
    `INSERT INTO history(id, sub, idx, entries, versions) VALUES (${ID}, ?3, ?4, ?5, ?6)`,
    ...[rev, part, row.sub, row.idx, row.entries, row.versions],
  )
}

/** Adds versions to those of a row. `sub`: the number of the last of them. */
export function extendRow(sql: Sql, key: RowKey, sub: number, versions: Uint8Array): void {
  // What `||` makes is text, of the same bytes.
  sql.run(
    `UPDATE history SET sub = ?3, versions = CAST(versions || ?4 AS BLOB) WHERE id = ${ID}`,
    ...[key.rev, key.part, sub, versions],
  )
}

/** Puts a row where one was. */
export function replaceRow(sql: Sql, { rev, part }: RowKey, row: RowContent): void {
  sql.run(
    `INSERT OR REPLACE INTO history(id, sub, idx, entries, versions) VALUES (${ID}, ?3, ?4, ?5, ?6)`,
    ...[rev, part, row.sub, row.idx, row.entries, row.versions],
  )
}

export function removeRow(sql: Sql, { rev, part }: RowKey): void {
  sql.run(`DELETE FROM history WHERE id = ${ID}`, rev, part)
}

/** Removes rows of the newest revision that have entries alone, up to a log index. */
export function trimEntries(sql: Sql, rev: Revision, upTo: number): void {
  sql.run(`DELETE FROM history WHERE id >= ${FIRST} AND idx <= +?2 AND versions IS NULL`, rev, upTo)
}

/**
 * Removes the rows of a revision that are behind its last versions, and returns them in their
 * order, but for those that go no further than the log index `upTo`.
 */
export function takeEntryRows(sql: Sql, rev: Revision, upTo: number): HistoryRow[] {
  const behind = `id < ${NEXT} AND id > (SELECT coalesce(max(id), ${FIRST} - 1) FROM history
    WHERE id >= ${FIRST} AND id < ${NEXT} AND versions IS NOT NULL)`
  const text = `SELECT ${COLUMNS} FROM history WHERE ${behind} AND idx > +?2 ORDER BY id`
  const rows = Array.from(sql.query(text, rev, upTo), rowOf)
  sql.run(`DELETE FROM history WHERE ${behind}`, rev)
  return rows
}

/** Removes up to `count` rows, the oldest first. True: none is left. */
export function removeRows(sql: Sql, count: number): boolean {
  sql.run('DELETE FROM history WHERE id IN (SELECT id FROM history ORDER BY id LIMIT +?)', count)
  return newestRow(sql, MAX_REVISION) === null
}
