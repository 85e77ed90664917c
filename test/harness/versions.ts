/** What a member's disk holds of its keys, for tests that look past the API. */
import { equalBytes } from '../../src/base/bytes.ts'
import type { Version } from '../../src/mvcc/model/version.ts'
import { RecordWriter, recordsOf, versionOfRecord } from '../../src/mvcc/tables/record.ts'
import { blob, type Sql } from '../../src/ports.ts'

/** All versions in the history, in the order of their revisions. */
export function versionsOn(sql: Sql): Version[] {
  const versions: Version[] = []
  const rows = sql.query('SELECT versions FROM history WHERE versions IS NOT NULL ORDER BY id')
  for (const [row] of rows) versions.push(...recordsOf(blob(row)).map(versionOfRecord))
  return versions
}

/** Changes the newest value of a key on one disk, as no entry did. Returns how many it changed. */
export function rot(sql: Sql, key: Uint8Array, value: Uint8Array): number {
  const newest = versionsOn(sql).findLast((version) => equalBytes(version.key, key))
  if (newest === undefined) return 0
  const rows = sql.query('SELECT id, versions FROM history WHERE versions IS NOT NULL')
  for (const [id, row] of [...rows]) {
    const writer = new RecordWriter()
    const records = recordsOf(blob(row))
    const rotten = records.find((r) => r.rev === newest.rev && r.sub === newest.sub)
    if (rotten === undefined) continue
    for (const record of records)
      if (record === rotten) writer.add({ ...newest, value }, rotten)
      else writer.copy(record.whole)
    sql.run('UPDATE history SET versions = ? WHERE id = ?', writer.take(), id ?? null)
  }
  sql.run('UPDATE key SET value = ?, size = ? WHERE key = ?', value, value.length, key)
  return 1
}
