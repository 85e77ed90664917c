import { expect, it } from 'vitest'
import { openStore } from '../../src/mvcc/index.ts'
import { NodeSql } from '../harness/node-sql.ts'

it.each([
  [2, 'before the first release (store format 2): save a snapshot with the code that wrote it'],
  [4, '(store format 4, this version supports up to 3): deploy a newer version'],
])('rejects data in format %i with recovery advice, and leaves it unchanged', (format, message) => {
  const sql = new NodeSql()
  openStore(sql)
  sql.run("UPDATE mvcc_meta SET data = ? WHERE name = 'format'", new Uint8Array([8, format]))
  const before = sql.rowsWritten
  expect(() => openStore(sql)).toThrow(message)
  expect(sql.rowsWritten).toBe(before)
})
