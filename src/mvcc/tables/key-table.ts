/**
 * The `key` table. Each row stores a key's newest version and the roots of its list of older
 * versions. With this layout, a put overwrites one small row, and a range at the current revision
 * reads one row per key.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob, firstRow } from '../../base/sql.ts'
import { leaseBytes, leaseColumn, leaseIdFromBytes } from '../../lease/index.ts'
import type { Sql, SqlValue } from '../../ports.ts'
import { NO_LEASE, type Revision, revision } from '../../types.ts'
import { INLINE_VALUE_BYTES } from '../model/limits.ts'
import { NO_OLDER, type OlderVersions } from '../model/older-versions.ts'
import type { Version } from '../model/version.ts'
import { DECIMAL_BYTES, decodeOlder, RecordWriter } from './record.ts'

export const KEY_TABLE = `CREATE TABLE IF NOT EXISTS key(
    key BLOB PRIMARY KEY, rev INTEGER NOT NULL, sub INTEGER NOT NULL, create_rev INTEGER NOT NULL,
    version INTEGER NOT NULL, lease BLOB, size INTEGER NOT NULL, value BLOB, older BLOB) WITHOUT ROWID`

/**
 * A key's newest version. If the value was not requested or is stored only in the history, `value`
 * is empty even though `size` is nonzero.
 */
export interface NewestVersion extends Version {
  /** The length of the value in bytes. */
  readonly size: number
  readonly older: OlderVersions
}

/**
 * Decodes the columns rev, sub, create_rev, version, lease, size and optionally value, starting at
 * index `from`.
 */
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
    value: value === null || value === undefined ? EMPTY : blob(value),
  }
}

const writer = new RecordWriter()

function encodeOlder(older: OlderVersions): Uint8Array | null {
  if (older.length === 0) return null
  writer.addOlder(older)
  return writer.take()
}

/** Returns the columns `rev` to `older` of a key's row, or null if there is none. */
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

/** Decodes the columns `rev` to `older` of a key's row. */
export function decodeKeyRow(key: Uint8Array, row: SqlValue[], from = 0): NewestVersion {
  const older = row[from + 7]
  return {
    ...decodeVersion(key, row, from),
    older: older === null || older === undefined ? NO_OLDER : decodeOlder(blob(older)),
  }
}

/** Reports whether the value is stored in the key's row. */
export function isInline({ version, size }: Pick<NewestVersion, 'version' | 'size'>): boolean {
  return version > 0 && size <= INLINE_VALUE_BYTES
}

/** Run the statement when its packed parameter reaches this size. The platform's limit is 2 MB. */
const BOUND_BYTES = 256 * 1024
/** ?1 has the concatenated keys. ?2 has one number per key that encodes its offset and length. */
const KEY_LENGTHS = 2 ** 21
const READ_MANY = `SELECT present.key, rev, sub, create_rev, version, lease, size, NULL, older
  FROM json_each(?2) AS requested CROSS JOIN key AS present
  WHERE present.key = substr(?1, requested.value / ${KEY_LENGTHS} + 1, requested.value % ${KEY_LENGTHS})`

/** Reads the rows of distinct keys. Keys without a row are omitted. */
export function readKeys(sql: Sql, keys: readonly Uint8Array[]): NewestVersion[] {
  const found: NewestVersion[] = []
  let positions: number[] = []
  const read = (): void => {
    for (const row of sql.query(READ_MANY, writer.take(), `[${positions}]`))
      found.push(decodeKeyRow(blob(row[0]), row, 1))
    positions = []
  }
  for (const key of keys) {
    positions.push(writer.length * KEY_LENGTHS + key.length)
    writer.copy(key)
    if (writer.length >= BOUND_BYTES) read()
  }
  if (positions.length > 0) read()
  return found
}

/**
 * `overwrite` is for keys whose stored create revision is still right. It does not set that column,
 * so SQLite leaves the live index alone.
 */
type WriteMode = 'replace' | 'overwrite'

function writeStatements(rows: string): Record<WriteMode, string> {
  const into = `INTO key(key, rev, sub, create_rev, version, lease, size, value, older) ${rows}`
  const changed = ['rev', 'sub', 'version', 'lease', 'size', 'value', 'older']
  const set = changed.map((column) => `${column} = excluded.${column}`).join(', ')
  return {
    replace: `INSERT OR REPLACE ${into}`,
    overwrite: `INSERT OR REPLACE ${into} ON CONFLICT(key) DO UPDATE SET ${set}`,
  }
}

const WRITE_ONE = writeStatements('VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)')

/** Lengths are encoded in ten bits. Rows with a longer key or value are written individually. */
const MAX_PART_BYTES = 1023
const LEASE_BYTES = 8
/**
 * The size of the header that precedes a row's key, and the size of the optional fields that
 * precede `older`.
 */
const HEADER_BYTES = 2 * DECIMAL_BYTES
const OPTIONAL_BYTES = 3 * DECIMAL_BYTES + LEASE_BYTES

const bytesAt = (at: string, length: string | number) => `substr(?1, ${at} + 1, ${length})`
const decimalAt = (at: string) => `CAST(${bytesAt(at, DECIMAL_BYTES)} AS INTEGER)`
/**
 * Writes many rows using only two parameters. Binding each value separately would cost 1 µs per
 * value, while SQLite writes a whole row in 1.5 µs. ?1 contains the rows encoded by `addRow`, and
 * ?2 contains the numbers that `addRow` returned. The LIMIT clauses make SQLite evaluate each
 * number once instead of at every use. Without a WHERE clause, ON CONFLICT would be ambiguous.
 */
const WRITE_MANY = writeStatements(`
  SELECT ${bytesAt(`at + ${HEADER_BYTES}`, 'keys')}, rev, ${decimalAt(`at + ${DECIMAL_BYTES}`)},
    iif(more, ${decimalAt('rest')}, rev), iif(more, ${decimalAt(`rest + ${DECIMAL_BYTES}`)}, 1),
    iif(more, nullif(${bytesAt(`rest + ${3 * DECIMAL_BYTES}`, LEASE_BYTES)}, zeroblob(${LEASE_BYTES})), NULL),
    iif(more, ${decimalAt(`rest + ${2 * DECIMAL_BYTES}`)}, inline),
    nullif(${bytesAt('rest - inline', 'inline')}, x''),
    iif(more, nullif(${bytesAt(`rest + ${OPTIONAL_BYTES}`, `more - ${OPTIONAL_BYTES}`)}, x''), NULL)
  FROM (SELECT at, keys, inline, more, at + ${HEADER_BYTES} + keys + inline AS rest,
      ${decimalAt('at')} AS rev
    FROM (SELECT value >> 32 AS at, (value >> 22) & 1023 AS keys, (value >> 12) & 1023 AS inline,
        value & 4095 AS more
      FROM (SELECT value FROM json_each(?2) LIMIT -1) LIMIT -1) LIMIT -1) WHERE true`)
const NO_LEASE_BYTES = leaseBytes(NO_LEASE)

/**
 * Appends a row to `writer` and returns one number that encodes its offset and lengths. The common
 * case, a new key without a lease, needs only the revision, the key and the value.
 */
function addRow(newest: NewestVersion): number {
  const { key, rev, sub, createRev, version, lease, size, older } = newest
  const value = isInline(newest) ? newest.value : EMPTY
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

/** Writes the rows of these keys. This is fastest if `newest` is sorted by key. */
export function writeNewest(
  sql: Sql,
  newest: readonly NewestVersion[],
  mode: WriteMode = 'replace',
): void {
  let rows: number[] = []
  const write = (): void => {
    if (rows.length > 0) sql.run(WRITE_MANY[mode], writer.take(), `[${rows}]`)
    rows = []
  }
  for (const version of newest) {
    const isLong =
      version.key.length > MAX_PART_BYTES || (version.size > MAX_PART_BYTES && isInline(version))
    if (isLong || writer.length >= BOUND_BYTES) write()
    if (isLong) writeOne(sql, version, mode)
    else rows.push(addRow(version))
  }
  write()
}

function writeOne(sql: Sql, newest: NewestVersion, mode: WriteMode): void {
  const { key, rev, sub, createRev, version, lease, size, value, older } = newest
  const inline = isInline(newest) ? value : null
  const numbers = [rev, sub, createRev, version]
  sql.run(WRITE_ONE[mode], key, ...numbers, leaseColumn(lease), size, inline, encodeOlder(older))
}

export function removeKey(sql: Sql, key: Uint8Array, rev: Revision, sub: number): void {
  sql.run('DELETE FROM key WHERE key = +? AND rev = +? AND sub = +?', key, rev, sub)
}
