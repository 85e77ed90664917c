/**
 * Bulk access to the `key` table. Reads aggregate many rows into one result row, and writes pack
 * many rows into two parameters. This reduces the platform's overhead, which is about 3 µs per
 * returned row and 1 µs per bound value. By comparison, SQLite itself reads a row in 0.5 µs and
 * writes a row in 2 µs.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob, firstRow } from '../../base/sql.ts'
import type { Sql, SqlValue } from '../../ports.ts'
import { NO_LEASE, revision } from '../../types.ts'
import { NO_OLDER } from '../model/older-versions.ts'
import { type NewestVersion, writeNewest } from './key-table.ts'
import { type KeySource, perSource } from './live-index.ts'
import { decodeOlder, maxOlderBytes, RecordWriter } from './record.ts'

/** The fields from a key's newest version that are needed to write its next version. */
export type KeyState = Pick<NewestVersion, 'key' | 'rev' | 'sub' | 'version' | 'lease' | 'older'>

/**
 * The maximum key length for bulk access. Longer keys are read and written row by row, because a
 * whole page is passed as a single value and the platform limits values to 2 MB.
 */
const MAX_BULK_KEY_BYTES = 512
/**
 * The maximum number of rows in a page that includes inline values. It keeps the page within the
 * platform's value size limit.
 */
export const MAX_FULL_PAGE_ROWS = 2048

const bytesOf = (column: string) => `CAST(group_concat(${column}, '') AS BLOB)`
const lengthsOf = (column: string) => `group_concat(coalesce(length(${column}), 0))`

/** All aggregates see the rows in the subquery's order, so the columns line up. */
function select(from: string, columns = '', more = ''): string {
  return `SELECT ${lengthsOf('key')}, group_concat(rev), group_concat(sub),
    group_concat(version), ${lengthsOf('older')},
    ${bytesOf(`substr(key, 1, ${MAX_BULK_KEY_BYTES})`)}, ${bytesOf('older')}, count(lease)${more}
    FROM (SELECT key, rev, sub, version, lease, older${columns} ${from} ORDER BY key LIMIT +?)`
}
const BOUNDED = perSource((from) => select(`${from} key >= +? AND key < +?`))
const UNBOUNDED = perSource((from) => select(`${from} key >= +?`))
const ALL_COLUMNS = select(
  'FROM key WHERE key > +?',
  ', create_rev, size, value',
  `, group_concat(create_rev), group_concat(size), ${lengthsOf('value')}, ${bytesOf('value')}`,
)

function numbers(column: SqlValue | undefined): number[] {
  return JSON.parse(`[${column ?? ''}]`) as number[]
}

function bytes(column: SqlValue | undefined): Uint8Array {
  return column === null || column === undefined ? EMPTY : blob(column)
}

/**
 * Reads a page of keys from `start` on. Returns null if any key is too long for bulk reading or has
 * a lease.
 */
export function readPage(
  sql: Sql,
  source: KeySource,
  start: Uint8Array,
  end: Uint8Array | null,
  limit: number,
): KeyState[] | null {
  return decodePage(
    firstRow(
      end === null
        ? sql.query(UNBOUNDED[source], start, limit)
        : sql.query(BOUNDED[source], start, end, limit),
    ) ?? [],
  )
}

/**
 * Like `readPage`, but reads all columns and starts after `from`. `limit` must not exceed
 * `MAX_FULL_PAGE_ROWS`.
 */
export function readFullPage(sql: Sql, from: Uint8Array, limit: number): NewestVersion[] | null {
  const row = firstRow(sql.query(ALL_COLUMNS, from, limit)) ?? []
  const created = numbers(row[8])
  const sizes = numbers(row[9])
  const lengths = numbers(row[10])
  const values = bytes(row[11])
  let end = 0
  return (
    decodePage(row)?.map((state, i) => {
      const value = values.subarray(end, end + (lengths[i] as number))
      end += value.length
      return {
        ...state,
        createRev: revision(created[i] as number),
        size: sizes[i] as number,
        value,
      }
    }) ?? null
  )
}

function decodePage(row: SqlValue[]): KeyState[] | null {
  const lengths = numbers(row[0])
  const revs = numbers(row[1])
  const subs = numbers(row[2])
  const versions = numbers(row[3])
  const olderLengths = numbers(row[4])
  const keys = bytes(row[5])
  const older = bytes(row[6])
  if (row[7] !== 0 || lengths.some((length) => length > MAX_BULK_KEY_BYTES)) return null
  const page: KeyState[] = []
  let keysEnd = 0
  let olderEnd = 0
  for (let i = 0; i < lengths.length; i++) {
    const length = lengths[i] as number
    const olderLength = olderLengths[i] as number
    keysEnd += length
    olderEnd += olderLength
    page.push({
      key: keys.subarray(keysEnd - length, keysEnd),
      rev: revision(revs[i] as number),
      sub: subs[i] as number,
      version: versions[i] as number,
      lease: NO_LEASE,
      older:
        olderLength === 0
          ? NO_OLDER
          : decodeOlder(older.subarray(olderEnd - olderLength, olderEnd)),
    })
  }
  return page
}

const writer = new RecordWriter()
/**
 * ?1 has a slot of ?5 bytes per row: the key, its encoded older versions, and padding. ?4 has one
 * number per row that encodes both lengths.
 */
const LENGTHS = 2 ** 12
const KEY_LENGTH = `(value / ${LENGTHS})`
const WRITE = `INSERT OR REPLACE INTO key(key, rev, sub, create_rev, version, lease, size, value, older)
  SELECT substr(?1, key * ?5 + 1, ${KEY_LENGTH}), ?2, ?3 + key, 0, 0, NULL, 0, NULL,
    nullif(substr(?1, key * ?5 + ${KEY_LENGTH} + 1, value % ${LENGTHS}), x'')
  FROM json_each(?4)`

/** Writes the key rows for tombstones with consecutive sub revisions. */
export function writeDeleted(sql: Sql, deleted: readonly NewestVersion[]): void {
  const [first] = deleted
  if (first === undefined) return
  if (deleted.some(({ key }) => key.length > MAX_BULK_KEY_BYTES)) {
    writeNewest(sql, deleted)
    return
  }
  const slotBytes = Math.max(...deleted.map(({ key, older }) => key.length + maxOlderBytes(older)))
  const lengths = deleted.map(({ key, older }, i) => {
    writer.length = i * slotBytes
    writer.copy(key)
    writer.addOlder(older)
    return key.length * LENGTHS + writer.length - i * slotBytes - key.length
  })
  sql.run(WRITE, writer.take(), first.rev, first.sub, `[${lengths}]`, slotBytes)
}
