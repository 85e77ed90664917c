/**
 * The table `key`: each key's newest version, and the way to the older ones. So a put overwrites
 * one small row, and a range of present values reads one row a key.
 */
import { leaseBytes, leaseColumn, leaseIdFromBytes } from '../../lease/index.ts'
import { blob, firstRow, type Sql, type SqlValue } from '../../ports.ts'
import { NO_LEASE, type Revision, revision } from '../../types.ts'
import { INLINE_VALUE_BYTES } from '../model/limits.ts'
import { NO_OLDER, type OlderVersions } from '../model/older-versions.ts'
import type { Version } from '../model/version.ts'
import { DECIMAL_BYTES, olderOfRecord, RecordWriter } from './record.ts'

const NOTHING = new Uint8Array(0)

export const KEY_TABLE = `CREATE TABLE IF NOT EXISTS key(
    key BLOB PRIMARY KEY, rev INTEGER NOT NULL, sub INTEGER NOT NULL, create_rev INTEGER NOT NULL,
    version INTEGER NOT NULL, lease BLOB, size INTEGER NOT NULL, value BLOB, older BLOB) WITHOUT ROWID`

/**
 * A key's newest version. Its value may be missing (`value` empty though `size` is not 0): it was
 * not asked for, or it is in the history alone.
 */
export interface Newest extends Version {
  /** Bytes of the value. */
  readonly size: number
  readonly older: OlderVersions
}

/** Columns from `rev` on: rev, sub, create_rev, version, lease, size[, value]. */
function decodeVersion(
  key: Uint8Array,
  row: SqlValue[],
  from: number,
): Version & { readonly size: number } {
  const lease = row[from + 4]
  const value = row[from + 6]
  return {
    key,
    rev: revision(row[from] as number),
    sub: row[from + 1] as number,
    createRev: revision(row[from + 2] as number),
    version: row[from + 3] as number,
    lease: lease === null || lease === undefined ? NO_LEASE : leaseIdFromBytes(blob(lease)),
    size: row[from + 5] as number,
    value: value === null || value === undefined ? NOTHING : blob(value),
  }
}

const writer = new RecordWriter()

function encodeOlder(older: OlderVersions): Uint8Array | null {
  if (older.length === 0) return null
  writer.addOlder(older)
  return writer.take()
}

/** The row of a key, as columns from `rev` to `older`; null: there is none. */
export function readKey(sql: Sql, key: Uint8Array, withValue: boolean): SqlValue[] | null {
  return firstRow(
    withValue
      ? sql.query(
          'SELECT rev, sub, create_rev, version, lease, size, value, older FROM key WHERE key = +?',
          key,
        )
      : sql.query(
          'SELECT rev, sub, create_rev, version, lease, size, NULL, older FROM key WHERE key = +?',
          key,
        ),
  )
}

/** What the row of a key says, all of it: columns from `rev` to `older`. */
export function newestOf(key: Uint8Array, row: SqlValue[], from = 0): Newest {
  const older = row[from + 7]
  return {
    ...decodeVersion(key, row, from),
    older: older === null || older === undefined ? NO_OLDER : olderOfRecord(blob(older)),
  }
}

/** Whether the value lies in the key's row. */
export function isInline({ version, size }: Pick<Newest, 'version' | 'size'>): boolean {
  return version > 0 && size <= INLINE_VALUE_BYTES
}

/** A value that is bound takes no further key above this; the platform's have 2 MB at most. */
const BOUND_BYTES = 256 * 1024
/** ?1 has the keys; ?2 says where each begins and how long it is, in one number. */
const KEY_LENGTHS = 2 ** 21
const READ_MANY = `SELECT present.key, rev, sub, create_rev, version, lease, size, NULL, older
  FROM json_each(?2) AS asked CROSS JOIN key AS present
  WHERE present.key = substr(?1, asked.value / ${KEY_LENGTHS} + 1, asked.value % ${KEY_LENGTHS})`

/** What the rows of these keys say, which all differ. Keys without a row are left out. */
export function readKeys(sql: Sql, keys: readonly Uint8Array[]): Newest[] {
  const found: Newest[] = []
  let places: number[] = []
  const read = (): void => {
    for (const row of sql.query(READ_MANY, writer.take(), `[${places}]`))
      found.push(newestOf(blob(row[0]), row, 1))
    places = []
  }
  for (const key of keys) {
    places.push(writer.length * KEY_LENGTHS + key.length)
    writer.copy(key)
    if (writer.length >= BOUND_BYTES) read()
  }
  if (places.length > 0) read()
  return found
}

const WRITE =
  'INSERT OR REPLACE INTO key(key, rev, sub, create_rev, version, lease, size, value, older)'
const WRITE_ONE = `${WRITE} VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`

/** Ten bits say how long a key or value is: rows with a longer one are written one by one. */
const LONGEST_PART = 1023
const LEASE_BYTES = 8
/** Bytes in front of a row's key, and of what only some rows have in front of `older`. */
const PLACE_BYTES = 2 * DECIMAL_BYTES
const MORE_BYTES = 3 * DECIMAL_BYTES + LEASE_BYTES

const bytesAt = (at: string, length: string | number) => `substr(?1, ${at} + 1, ${length})`
const decimalAt = (at: string) => `CAST(${bytesAt(at, DECIMAL_BYTES)} AS INTEGER)`
/**
 * Writes many rows from two values. To bind one costs the platform 1 µs, SQLite itself writes a row
 * in 1.5. ?1 has the rows, each as `addRow` makes it; ?2 has what that answers. The limits have
 * each number read once, not wherever it is used.
 */
const WRITE_MANY = `${WRITE}
  SELECT ${bytesAt(`at + ${PLACE_BYTES}`, 'keys')}, rev, ${decimalAt(`at + ${DECIMAL_BYTES}`)},
    iif(more, ${decimalAt('rest')}, rev), iif(more, ${decimalAt(`rest + ${DECIMAL_BYTES}`)}, 1),
    iif(more, nullif(${bytesAt(`rest + ${3 * DECIMAL_BYTES}`, LEASE_BYTES)}, zeroblob(${LEASE_BYTES})), NULL),
    iif(more, ${decimalAt(`rest + ${2 * DECIMAL_BYTES}`)}, inline),
    nullif(${bytesAt('rest - inline', 'inline')}, x''),
    iif(more, nullif(${bytesAt(`rest + ${MORE_BYTES}`, `more - ${MORE_BYTES}`)}, x''), NULL)
  FROM (SELECT at, keys, inline, more, at + ${PLACE_BYTES} + keys + inline AS rest,
      ${decimalAt('at')} AS rev
    FROM (SELECT value >> 32 AS at, (value >> 22) & 1023 AS keys, (value >> 12) & 1023 AS inline,
        value & 4095 AS more
      FROM (SELECT value FROM json_each(?2) LIMIT -1) LIMIT -1) LIMIT -1)`
const NO_LEASE_BYTES = leaseBytes(NO_LEASE)

/**
 * Adds a row to `writer`. Where it begins, and how long its parts are, in one number. A key that
 * has appeared without a lease, as most do, needs no more than its place, itself and the value.
 */
function addRow(newest: Newest): number {
  const { key, rev, sub, createRev, version, lease, size, older } = newest
  const value = isInline(newest) ? newest.value : NOTHING
  const at = writer.length
  writer.decimals(rev, sub)
  writer.copy(key)
  writer.copy(value)
  const rest = writer.length
  const isNew = version === 1 && createRev === rev && older.length === 0
  if (!isNew || lease !== NO_LEASE || value.length < size) {
    writer.decimals(createRev, version, size)
    writer.copy(lease === NO_LEASE ? NO_LEASE_BYTES : leaseBytes(lease))
    writer.addOlder(older)
  }
  return ((at * 1024 + key.length) * 1024 + value.length) * 4096 + writer.length - rest
}

/** Writes the rows of these keys; `newest` in the order of the keys costs least. */
export function writeNewest(sql: Sql, newest: readonly Newest[]): void {
  let rows: number[] = []
  const write = (): void => {
    if (rows.length > 0) sql.run(WRITE_MANY, writer.take(), `[${rows}]`)
    rows = []
  }
  for (const one of newest) {
    const isLong = one.key.length > LONGEST_PART || (one.size > LONGEST_PART && isInline(one))
    if (isLong || writer.length >= BOUND_BYTES) write()
    if (isLong) writeOne(sql, one)
    else rows.push(addRow(one))
  }
  write()
}

function writeOne(sql: Sql, newest: Newest): void {
  const { key, rev, sub, createRev, version, lease, size, value, older } = newest
  const inline = isInline(newest) ? value : null
  const numbers = [rev, sub, createRev, version]
  sql.run(WRITE_ONE, key, ...numbers, leaseColumn(lease), size, inline, encodeOlder(older))
}

export function removeKey(sql: Sql, key: Uint8Array, rev: Revision, sub: number): void {
  sql.run('DELETE FROM key WHERE key = +? AND rev = +? AND sub = +?', key, rev, sub)
}
