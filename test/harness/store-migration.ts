/**
 * A store migration for tests. It rewrites every history row, and marks each version in it with a
 * field that the store's readers skip.
 *
 * On virtual time, pass the migrations to `vi.stubGlobal('TEST_STORE_MIGRATIONS', ...)`. In a
 * bundle, define TEST_CLUSTER_FORMAT and pass this file to esbuild's `inject` option.
 */
import { concat } from '../../src/base/bytes.ts'
import type { StoreMigration } from '../../src/mvcc/index.ts'
import {
  BEFORE_ALL,
  nextRow,
  type RowKey,
  replaceRow,
} from '../../src/mvcc/tables/history-table.ts'
import { decodeRecords } from '../../src/mvcc/tables/record.ts'
import { blob, type Sql } from '../../src/ports.ts'
import { WireReader } from '../../src/proto/wire.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'

/** The tag of a mark, which is followed by the format in one byte. */
const MARK = 15 << 3

/** Splits an encoded version after its marks. They follow the revision, which must come first. */
function split(encoded: Uint8Array): { head: Uint8Array; marks: number[]; tail: Uint8Array } {
  const reader = new WireReader(encoded)
  reader.tag()
  reader.submessage()
  const start = reader.pos
  reader.tag()
  reader.int64Clamped()
  const marks: number[] = []
  let at = reader.pos
  for (; encoded[at] === MARK; at += 2) marks.push(encoded[at + 1] as number)
  return { head: encoded.subarray(start, at), marks, tail: encoded.subarray(at) }
}

function addMark(encoded: Uint8Array, format: number): Uint8Array {
  const { head, marks, tail } = split(encoded)
  if (marks.includes(format)) return encoded
  const length: number[] = []
  let rest = head.length + 2 + tail.length
  for (; rest >= 128; rest >>= 7) length.push((rest & 127) | 128)
  const prefix = Uint8Array.of(encoded[0] as number, ...length, rest)
  return concat([prefix, head, Uint8Array.of(MARK, format), tail])
}

/** Returns a migration to `format` that visits at most `maxRows` rows in a slice. */
export function markVersions(format: number, maxRows = Number.POSITIVE_INFINITY): StoreMigration {
  return {
    format,
    convert(sql, cursor, budget) {
      let at: RowKey =
        cursor.length === 0 ? BEFORE_ALL : JSON.parse(new TextDecoder().decode(cursor))
      for (let n = 0; n < maxRows && budget.rows > 0 && budget.bytes > 0; n++) {
        const row = nextRow(sql, at)
        if (row === null) return null
        at = row.key
        budget.rows--
        if (row.versions === null) continue
        const before = blob(row.versions)
        const versions = concat(decodeRecords(before).map((r) => addMark(r.encoded, format)))
        if (versions.length > before.length) replaceRow(sql, at, { ...row, versions })
        budget.bytes -= versions.length
      }
      return new TextEncoder().encode(JSON.stringify(at))
    },
  }
}

/**
 * Returns the distinct lists of marks among the versions up to revision `upTo`, such as '' and
 * '5,6'. Unlike a real release, an imitated one writes new versions in the old encoding.
 */
export function storedMarks(sql: Sql, upTo = Number.POSITIVE_INFINITY): string[] {
  const rows = [...sql.query('SELECT versions FROM history WHERE versions IS NOT NULL')]
  const records = rows.flatMap(([row]) => decodeRecords(blob(row))).filter((r) => r.rev <= upTo)
  return [...new Set(records.map(({ encoded }) => split(encoded).marks.join()))].sort()
}

/** The migrations of a bundle that injects this file. */
export const TEST_STORE_MIGRATIONS = [markVersions(CLUSTER_FORMAT, 4)]
