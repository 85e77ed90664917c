/** The limits of a rollback, and rollbacks that take several turns. See also model.test.ts. */
import { expect, test } from 'vitest'
import { MAX_ROLLBACK_BYTES, MAX_ROLLBACK_KEYS } from '../../src/limits.ts'
import { leaseId, logIndex } from '../../src/types.ts'
import { del, grant, put, range, revoke, rollback, txn } from './requests.ts'
import { finish, TestDb } from './test-db.ts'

const puts = (count: number, value: string) =>
  txn(
    [],
    Array.from({ length: count }, (_, i) => put(`k${String(i).padStart(5, '0')}`, value)),
  )
const contents = ({ store }: TestDb, revision = 0) =>
  finish(store.read(range('k', 'l', { revision }))).kvs.map(({ key, value }) =>
    Buffer.concat([key, value]).toString(),
  )

test('restores the maximum number of keys in one revision, despite crashes between slices', {
  tags: 'slow',
}, () => {
  const db = new TestDb()
  const { revision } = db.apply(puts(MAX_ROLLBACK_KEYS - 1, 'old'))
  db.apply(del('k05', 'l'))
  db.apply(puts(100, 'new'))
  db.apply(puts(5000, 'new'))
  db.apply(put('kz', 'created'))
  const before = contents(db)
  let crashes = 0
  db.betweenTurns = () => {
    if (db.store.pendingJob === null || crashes === 2) return
    crashes++
    db.crash()
    expect(contents(db)).toEqual(before)
  }
  // After a crash, the rollback's own writes must not count as a conflict.
  const outcome = db.apply({ ...rollback('k', 'l', revision), ifUnchangedSince: revision + 4 })
  expect(crashes).toBe(2)
  expect(outcome).toMatchObject({ error: null, revision: revision + 5 })
  expect(contents(db)).toEqual(contents(db, revision))
  expect(db.versions().filter(({ rev }) => rev === outcome.revision)).toHaveLength(
    MAX_ROLLBACK_KEYS,
  )
})

test('rejects one key too many, even if it was deleted again, and ignores unchanged keys', {
  tags: 'slow',
}, () => {
  const db = new TestDb()
  const { revision } = db.apply(puts(MAX_ROLLBACK_KEYS + 1, 'v'))
  db.apply(put('k00000', 'changed'))
  expect(db.apply(rollback('k', 'l', revision))).toMatchObject({ error: null, wrote: true })
  db.apply(del('k', 'k1'))
  const { error, wrote } = db.apply(rollback('k', 'l', 1))
  expect([error?.reason, wrote]).toEqual(['rollbackTooLarge', false])
})

test.each([
  [0, undefined],
  [1, 'rollbackTooLarge'],
])('%d bytes over the size limit gives the error %s', { tags: 'slow' }, (extra, reason) => {
  const db = new TestDb()
  db.apply(put('k1', 'x'.repeat(MAX_ROLLBACK_BYTES / 2 - 2)))
  const { revision } = db.apply(put('k2', 'x'.repeat(MAX_ROLLBACK_BYTES / 2 - 2 + extra)))
  db.apply(del('k', 'l'))
  expect(db.apply(rollback('k', 'l', revision)).error?.reason).toBe(reason)
  expect(contents(db)).toHaveLength(reason === undefined ? 2 : 0)
})

test.each([
  ['an update', [put('k1', 'later')], 'rollbackConflict'],
  ['a new key', [put('k3', 'later')], 'rollbackConflict'],
  ['a delete', [del('k2')], 'rollbackConflict'],
  ['a write outside the range', [put('l', 'later')], undefined],
  ['a key that was created and deleted', [put('k3', 'later'), del('k3')], undefined],
])('after %s, a conditional rollback never undoes it', (_, writes, reason) => {
  const db = new TestDb()
  const { revision } = db.apply(txn([], [put('k1', 'old'), put('k2', 'old')]))
  const ifUnchangedSince = db.apply(put('k1', 'new')).revision
  for (const write of writes) db.apply(write)
  const before = contents(db)
  const { error } = db.apply({ ...rollback('k', 'l', revision), ifUnchangedSince })
  expect(error?.reason).toBe(reason)
  expect(contents(db)).toEqual(reason === undefined ? ['k1old', 'k2old'] : before)
})

const held = (value: string) => put('k1', value, { lease: leaseId(1n) })

test.each([
  ['was created with a lease', [], [held('new')], ['k1new']],
  ['was overwritten with a lease', [put('k1', 'old')], [held('new')], ['k1new']],
  ['changed under the same lease', [held('old')], [held('new')], ['k1new']],
  ['was released', [held('old')], [del('k1')], []],
  ['expired', [held('old')], [revoke(1n)], []],
  ['no longer has its lease', [held('old')], [put('k1', 'new')], ['k1new']],
])('skips a key that %s, without a conflict, and restores the rest', (_, earlier, later, left) => {
  const db = new TestDb()
  for (const write of [grant(1n), ...earlier]) db.apply(write)
  const { revision } = db.apply(put('k2', 'old'))
  const ifUnchangedSince = db.apply(put('k2', 'new')).revision
  for (const write of later) db.apply(write)
  const request = { ...rollback('k', 'l', revision), ifUnchangedSince }
  const outcome = db.apply(request)
  expect(contents(db)).toEqual([...left, 'k2old'])
  const { response } = finish(db.store.response(request, outcome))
  expect(response).toMatchObject({ changed: true, skipped: [held('').key] })
})

test('a long rollback stays invisible until it may be published', () => {
  const db = new TestDb()
  const { store, sql } = db
  db.apply(puts(2000, 'v'))
  const step = (mayPublish: boolean) =>
    sql.transaction(() => {
      const batch = store.beginBatch()
      const result = batch.write(logIndex(2), null, rollback('k', 'l', 1), 1_000_000, mayPublish)
      batch.finish()
      return result
    })
  expect(step(false)).toEqual({ done: false, held: true })
  expect(contents(db)).toHaveLength(2000)
  expect(step(true).done).toBe(true)
  expect(contents(db)).toEqual([])
})
