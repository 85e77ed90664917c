import { expect, test } from 'vitest'
import type { RangeRequest } from '../../src/mvcc/index.ts'
import { del, put, range, txn } from './requests.ts'
import { finish, TestDb } from './test-db.ts'

const DELETES = 640

/** Returns a store that has written `k` at revision 2, and deleted many later keys at 4. */
function afterDeletes(value = ''): TestDb {
  const db = new TestDb()
  const puts = Array.from({ length: DELETES }, (_, i) => put(`k${i}`, ''))
  for (const request of [put('k', value), txn([], puts), del('k0', 'l')]) db.apply(request)
  return db
}

function costOf({ store }: TestDb, request: RangeRequest): number {
  const job = store.read(request)
  finish(job)
  return job.cost
}

test.each([
  ['searches', range('a', 'b', { revision: 3 }), DELETES / 32],
  ['searches for a count', range('a', 'b', { revision: 3, countOnly: true }), DELETES / 32],
  ['sorts', range('k0', 'l', { revision: 3, limit: 1, noCount: true }), DELETES / 2],
])('a read pays for the recent deletes that it %s', (_, request, rows) => {
  expect(costOf(afterDeletes(), request)).toBeGreaterThan(rows)
})

test('a large value does not keep the pages of absent keys small', () => {
  const job = afterDeletes('v'.repeat(100_000)).store.read(range('k', 'l', { revision: 2 }))
  expect(job.step(20 * DELETES, 150_000)?.kvs).toHaveLength(1)
})

test('a range with long bounds sees unflushed and recently deleted keys', () => {
  const db = new TestDb()
  const key = 'é'.repeat(3000)
  const read = () => finish(db.store.read(range(key, `${key}a`, { revision: 2 }))).kvs
  db.apply(put(key, ''))
  expect(read()).toHaveLength(1)
  db.apply(del(key))
  expect(read()).toHaveLength(1)
})
