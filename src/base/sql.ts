/** Functions for reading rows through the `Sql` port. */
import { LONG_KEY_BYTES, SLICE_BYTES } from '../limits.ts'
import type { Sql, SqlValue } from '../ports.ts'

/**
 * Converts a blob column to bytes. Durable Objects return ArrayBuffer, and node:sqlite Uint8Array.
 */
export function blob(value: SqlValue | undefined): Uint8Array {
  if (value instanceof Uint8Array) return value
  if (value instanceof ArrayBuffer) return new Uint8Array(value)
  throw new TypeError(`expected a blob, got ${typeof value}`)
}

/**
 * Returns the first row of a small result, or null. It consumes the whole result, because an
 * unfinished cursor stays open until it is garbage collected, and open cursors slow SQLite down.
 */
export function firstRow(rows: Iterable<SqlValue[]>): SqlValue[] | null {
  let first: SqlValue[] | null = null
  for (const row of rows) first ??= row
  return first
}

/**
 * Reports whether a table exists. `name` must be a constant, never user input. It is interpolated
 * rather than bound because mvcc/store/spare-tables.ts renames tables by rewriting statements.
 */
export function hasTable(sql: Sql, name: string): boolean {
  const query = `SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = '${name}'`
  return firstRow(sql.query(query)) !== null
}

/** The first column for {@link readKeyRows}: the key, or only its length if it is long. */
export const SHORT_KEY = `iif(length(key) > ${LONG_KEY_BYTES}, length(key), key)`

/** Rows whose first column is a key. Read it with {@link blob}. */
export interface KeyRows {
  readonly rows: readonly SqlValue[][]
  /** Whether these are the last rows. */
  readonly ended: boolean
}

/**
 * Reads up to `limit` rows from a statement whose first column is SHORT_KEY and whose last
 * parameter is the limit. A thousand long keys may not fit in memory, so if the keys exceed
 * SLICE_BYTES, fewer rows are returned, but always at least one.
 */
export function readKeyRows(
  sql: Sql,
  limit: number,
  text: string,
  ...bindings: SqlValue[]
): KeyRows {
  const rows = [...sql.query(text, ...bindings, limit)]
  if (!rows.some(([key]) => typeof key === 'number')) return { rows, ended: rows.length < limit }
  let bytes = 0
  const overflow = rows.findIndex(([key]) => {
    bytes += typeof key === 'number' ? key : blob(key).length
    return bytes > SLICE_BYTES
  })
  const fitting = overflow < 0 ? rows.length : Math.max(1, overflow)
  return {
    rows: [...sql.query(text.replace(SHORT_KEY, 'key'), ...bindings, fitting)],
    ended: false,
  }
}

/**
 * Returns how many rows to read after `key`, at most `limit`. A long key is likely to be followed
 * by more long keys, and SQLite must read each one in full to reach the rest of its row.
 */
export function rowLimitAfter(key: Uint8Array, limit: number): number {
  if (key.length <= LONG_KEY_BYTES) return limit
  return Math.max(1, Math.min(limit, Math.floor(SLICE_BYTES / key.length)))
}

/**
 * The number of key bytes that cost as much to read as one short row. SQLite reads a page at a
 * time.
 */
const KEY_BYTES_PER_ROW = 4096

/** Returns the cost of reading this key's row, as a number of short rows. */
export function rowCost(key: Uint8Array): number {
  return 1 + Math.floor(key.length / KEY_BYTES_PER_ROW)
}
