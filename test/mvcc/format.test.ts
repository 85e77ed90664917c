import { expect, it } from 'vitest'
import { openStore } from '../../src/mvcc/index.ts'
import { NodeSql } from '../harness/node-sql.ts'

it.each([
  [2, 'an older version (store format 2): take a snapshot with that version'],
  [4, 'a newer version (store format 4): run that version'],
])('rejects data in format %i with recovery advice, and leaves it unchanged', (format, message) => {
  const sql = new NodeSql()
  openStore(sql)
  sql.run("UPDATE mvcc_meta SET data = ? WHERE name = 'format'", new Uint8Array([8, format]))
  const before = sql.rowsWritten
  expect(() => openStore(sql)).toThrow(message)
  expect(sql.rowsWritten).toBe(before)
})
