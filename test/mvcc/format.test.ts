import { expect, it } from 'vitest'
import { openStore } from '../../src/mvcc/index.ts'
import { STORE_FORMAT, StoreFormatError } from '../../src/mvcc/tables/schema.ts'
import { NodeSql } from '../harness/node-sql.ts'

it('rejects data in a newer format, and leaves it unchanged', () => {
  const sql = new NodeSql()
  openStore(sql)
  sql.run(
    "UPDATE mvcc_meta SET data = ? WHERE name = 'format'",
    new Uint8Array([8, STORE_FORMAT + 1]),
  )
  const before = sql.rowsWritten
  expect(() => openStore(sql)).toThrow(StoreFormatError)
  expect(sql.rowsWritten).toBe(before)
})
