/**
 * The `history` table. It stores all versions in revision order, many per row, along with the log
 * entries that created them. Row boundaries are arbitrary and differ between members.
 */
import { EMPTY } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import { blob, firstRow } from '../../base/sql.ts'
import type { Sql, SqlValue } from '../../ports.ts'
import { type LogIndex, logIndex, MAX_REVISION, type Revision, revision } from '../../types.ts'
import { HISTORY_ROW_BYTES } from '../model/limits.ts'
import { findRecord, type StoredVersion } from './record.ts'

/**
 * Identifies a history row. `rev` is the revision of the row's last version, and `part` is the
 * row's position within that revision.
 */
export interface RowKey {
  readonly rev: Revision
  readonly part: number
}

/** Sorts before every row. */
export const BEFORE_ALL: RowKey = { rev: revision(0), part: 0 }

export interface HistoryRow {
  readonly key: RowKey
  /**
   * The sub revision of the last version, even if compaction has removed it. 0 if the row never had
   * versions.
   */
  readonly sub: number
  /** The last log index covered by this row and the rows before it. */
  readonly idx: LogIndex
  /** An encoded BatchEntries message, or null. */
  readonly entries: SqlValue
  /** The versions as encoded by `RecordWriter`, or null. */
  readonly versions: SqlValue
}

/** The contents of a new row. */
export interface RowContent {
  /** The sub revision of the last version, or 0 if there are no versions. */
  readonly sub: number
  readonly idx: LogIndex
  readonly entries: SqlValue
  readonly versions: Uint8Array | null
}

/*
 * The row ID holds the revision in its upper 47 bits and the part in its lower 16 bits.
 * `HistoryEnd` ensures that a revision does not run out of parts. IDs are computed in SQL, because
 * a JavaScript number would lose the low bits. We avoid a composite primary key because the rows
 * are larger than a page, and SQLite would have to read whole rows to compare keys.
 */
export const HISTORY_TABLE = `CREATE TABLE IF NOT EXISTS history(
    id INTEGER PRIMARY KEY, sub INTEGER NOT NULL, idx INTEGER NOT NULL, entries BLOB, versions BLOB)`
const PART_BITS = 16
/** The highest possible part of a revision. */
export const LAST_PART = 2 ** PART_BITS - 1
/** In a newly written row, every version except the last ends before this offset. */
const LINKS_BYTES = HISTORY_ROW_BYTES + 1024
/** The lowest IDs of revision ?1 and of the next revision. */
const FIRST = `(CAST(?1 AS INTEGER) << ${PART_BITS})`
const NEXT = `((CAST(?1 AS INTEGER) + 1) << ${PART_BITS})`
/** The ID of the row with revision ?1 and part ?2. */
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

/** Returns the row after `key`, or null. */
export function nextRow(sql: Sql, key: RowKey): HistoryRow | null {
  return nextRows(sql, key, 1)[0] ?? null
}

/**
 * Returns up to `count` rows after the given key. Batching is worthwhile because the overhead of a
 * query is about the same as reading one row of small versions.
 */
export function nextRows(sql: Sql, { rev, part }: RowKey, count: number): HistoryRow[] {
  const text = `SELECT ${COLUMNS} FROM history WHERE id > ${ID} ORDER BY id LIMIT +?3`
  return Array.from(sql.query(text, rev, part, count), rowOf)
}

/** Returns the row with this key, which must exist. */
export function rowAt(sql: Sql, { rev, part }: RowKey): HistoryRow {
  const rows = sql.query(`SELECT ${COLUMNS} FROM history WHERE id = ${ID}`, rev, part)
  return rowOf(firstRow(rows) ?? failInvariant('a history row is missing'))
}

/** Selects the first row whose versions reach revision ?1 and sub revision ?2. */
const FROM = `FROM history WHERE id >= ${FIRST} AND (id >= ${NEXT} OR sub >= +?2)
  AND versions IS NOT NULL ORDER BY id LIMIT 1`

/** Returns the first row whose last version is at or after (rev, sub). */
export function rowFrom(sql: Sql, rev: number, sub: number): HistoryRow | null {
  const row = firstRow(sql.query(`SELECT ${COLUMNS} ${FROM}`, rev, sub))
  return row === null ? null : rowOf(row)
}

/** Returns the last row with versions before `key`, or in the whole table if `key` is null. */
export function rowBefore(sql: Sql, key: RowKey | null): HistoryRow | null {
  const select = (where: string) =>
    `SELECT ${COLUMNS} FROM history WHERE ${where} versions IS NOT NULL ORDER BY id DESC LIMIT 1`
  const row = firstRow(
    key === null ? sql.query(select('')) : sql.query(select(`id < ${ID} AND`), key.rev, key.part),
  )
  return row === null ? null : rowOf(row)
}

/** Returns the version at (rev, sub), or null if it has been purged. */
export function storedVersion(sql: Sql, rev: number, sub: number): StoredVersion | null {
  return new HistoryReader(sql).find(rev, sub)
}

/**
 * Looks up versions and caches the last row read. If lookups are in revision order, each row is
 * read only once.
 */
export class HistoryReader {
  readonly #sql: Sql
  readonly #query: string
  #row: Uint8Array = EMPTY
  /** The full length of the cached row. `#rev` and `#sub` identify its last version. */
  #length = 0
  #rev = -1
  #sub = 0
  /** The offset of the last version found. */
  #at = 0

  /**
   * Set `linksOnly` if the values are not needed. When a row ends in a large value, the reader then
   * loads only the start of the row. This keeps it cheap to follow many links.
   */
  constructor(sql: Sql, linksOnly = false) {
    this.#sql = sql
    const versions = linksOnly ? `substr(versions, 1, ${LINKS_BYTES})` : 'versions'
    this.#query = `SELECT id >> ${PART_BITS}, sub, length(versions), ${versions} ${FROM}`
  }

  /** Returns the version at (rev, sub) as a view of its row, or null if it has been purged. */
  find(rev: number, sub: number): StoredVersion | null {
    if (rev > this.#rev || (rev === this.#rev && sub > this.#sub)) this.#read(rev, sub)
    const record = findRecord(this.#row, rev, sub, this.#length, this.#at)
    if (record !== null) this.#at = record.encoded.byteOffset - this.#row.byteOffset
    else if (this.#length > this.#row.length) return storedVersion(this.#sql, rev, sub)
    return record
  }

  #read(rev: number, sub: number): void {
    const row = firstRow(this.#sql.query(this.#query, rev, sub))
    this.#rev = row === null ? Number.POSITIVE_INFINITY : (row[0] as number)
    this.#sub = row === null ? 0 : (row[1] as number)
    this.#length = row === null ? 0 : (row[2] as number)
    this.#row = row === null ? EMPTY : blob(row[3])
    this.#at = 0
  }
}

/** Returns the key and log index of the newest row at or before revision `rev`. */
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

/** Inserts a row, which must not exist yet. */
export function insertRow(sql: Sql, { rev, part }: RowKey, row: RowContent): void {
  sql.run(
    `INSERT INTO history(id, sub, idx, entries, versions) VALUES (${ID}, ?3, ?4, ?5, ?6)`,
    rev,
    part,
    row.sub,
    row.idx,
    row.entries,
    row.versions,
  )
}

/** Appends versions to a row. `sub` is the sub revision of the last one. */
export function extendRow(sql: Sql, key: RowKey, sub: number, versions: Uint8Array): void {
  // `||` returns TEXT with the same bytes, so cast it back.
  sql.run(
    `UPDATE history SET sub = ?3, versions = CAST(versions || ?4 AS BLOB) WHERE id = ${ID}`,
    key.rev,
    key.part,
    sub,
    versions,
  )
}

/** Overwrites a row. */
export function replaceRow(sql: Sql, { rev, part }: RowKey, row: RowContent): void {
  sql.run(
    `INSERT OR REPLACE INTO history(id, sub, idx, entries, versions) VALUES (${ID}, ?3, ?4, ?5, ?6)`,
    rev,
    part,
    row.sub,
    row.idx,
    row.entries,
    row.versions,
  )
}

export function removeRow(sql: Sql, { rev, part }: RowKey): void {
  sql.run(`DELETE FROM history WHERE id = ${ID}`, rev, part)
}

/** Deletes the newest revision's entry-only rows, up to log index `upTo`. */
export function trimEntries(sql: Sql, rev: Revision, upTo: number): void {
  // A condition on `idx` alone would read all the rows that remain.
  const firstKept = `SELECT id FROM history WHERE id >= ${FIRST} AND idx > +?2 ORDER BY id LIMIT 1`
  const expired = `id >= ${FIRST} AND id < (${firstKept})`
  sql.run(`DELETE FROM history WHERE ${expired} AND versions IS NULL`, rev, upTo)
}

/**
 * Deletes the rows at the end of a revision that contain no versions, and returns them in order.
 * Rows that end at or before log index `upTo` are deleted but not returned.
 */
export function takeEntryRows(sql: Sql, rev: Revision, upTo: number): HistoryRow[] {
  const trailing = `id < ${NEXT} AND id > (SELECT coalesce(max(id), ${FIRST} - 1) FROM history
    WHERE id >= ${FIRST} AND id < ${NEXT} AND versions IS NOT NULL)`
  const text = `SELECT ${COLUMNS} FROM history WHERE ${trailing} AND idx > +?2 ORDER BY id`
  const rows = Array.from(sql.query(text, rev, upTo), rowOf)
  sql.run(`DELETE FROM history WHERE ${trailing}`, rev)
  return rows
}

/** Deletes up to `count` rows, oldest first. Returns true if none remain. */
export function removeRows(sql: Sql, count: number): boolean {
  sql.run('DELETE FROM history WHERE id IN (SELECT id FROM history ORDER BY id LIMIT +?)', count)
  return newestRow(sql, MAX_REVISION) === null
}
