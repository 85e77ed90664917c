/** Direct access to the key versions on a member's disk, for tests that bypass the API. */
import { equalBytes } from '../../src/base/bytes.ts'
import { blob } from '../../src/base/sql.ts'
import type { Version } from '../../src/mvcc/model/version.ts'
import { decodeRecords, RecordWriter, recordToVersion } from '../../src/mvcc/tables/record.ts'
import type { Sql } from '../../src/ports.ts'

/** Returns all versions in the history, in revision order. */
export function storedVersions(sql: Sql): Version[] {
  const versions: Version[] = []
  const rows = sql.query('SELECT versions FROM history WHERE versions IS NOT NULL ORDER BY id')
  for (const [row] of rows) versions.push(...decodeRecords(blob(row)).map(recordToVersion))
  return versions
}

/**
 * Overwrites the latest value of a key on one disk, bypassing the log. Returns the number of keys
 * changed (0 or 1).
 */
export function corruptValue(sql: Sql, key: Uint8Array, value: Uint8Array): number {
  const newest = storedVersions(sql).findLast((version) => equalBytes(version.key, key))
  if (newest === undefined) return 0
  const rows = sql.query('SELECT id, versions FROM history WHERE versions IS NOT NULL')
  for (const [id, row] of [...rows]) {
    const writer = new RecordWriter()
    const records = decodeRecords(blob(row))
    const target = records.find((r) => r.rev === newest.rev && r.sub === newest.sub)
    if (target === undefined) continue
    for (const record of records)
      if (record === target) writer.add({ ...newest, value }, target)
      else writer.copy(record.encoded)
    sql.run('UPDATE history SET versions = ? WHERE id = ?', writer.take(), id ?? null)
  }
  sql.run('UPDATE key SET value = ?, size = ? WHERE key = ?', value, value.length, key)
  return 1
}
