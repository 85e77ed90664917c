/** The cost and the bounds of the history of changes. See also model.test.ts. */
import { expect, test } from 'vitest'
import { HISTORY_PAGE_EVENTS, PAGE_BYTES } from '../../src/limits.ts'
import type { Job, WriteRequest } from '../../src/mvcc/index.ts'
import { CHANGES_LINKED_KEYS } from '../../src/mvcc/model/limits.ts'
import { bytes } from '../harness/encoding.ts'
import { compaction, del, history, put, txn } from './requests.ts'
import { allChanges, finish, NOW, TestDb } from './test-db.ts'

const TIME = 1_800_000_000_000
const keyOf = (i: number) => `k${String(i).padStart(5, '0')}`
const puts = (count: number) =>
  txn(
    [],
    Array.from({ length: count }, (_, i) => put(keyOf(i), 'v')),
  )

function apply(db: TestDb, requests: readonly WriteRequest[], user: string | null = 'ann') {
  const stamp = user === null ? null : { time: TIME, user }
  db.applyAll(
    requests.map((request) => ({ id: null, request, stamp })),
    500,
    200,
  )
}

function sizeOf({ sql, store }: TestDb): { rows: number; bytes: number } {
  sql.transaction(() => store.flush())
  const [row] = [...sql.query('SELECT count(*), sum(length(versions)) FROM history')]
  return { rows: Number(row?.[0]), bytes: Number(row?.[1]) }
}

function countSlices(job: Job<unknown>): number {
  let slices = 1
  while (job.step(1000, 1_000_000) === null) slices++
  return slices
}

test('a time takes seven bytes per revision and no rows, and leaves the hash unchanged', () => {
  const [plain, stamped] = [new TestDb(), new TestDb()]
  const requests = [...Array.from({ length: 99 }, (_, i) => put(keyOf(i), 'v')), puts(50)]
  apply(plain, requests, null)
  apply(stamped, requests, '')
  const { rows, bytes } = sizeOf(plain)
  expect(sizeOf(stamped)).toEqual({ rows, bytes: bytes + 7 * requests.length })
  expect(finish(stamped.store.hashKV(0))).toEqual(finish(plain.store.hashKV(0)))
})

test('every key of a sliced delete has its origin, which is stored about once per row', () => {
  const db = new TestDb()
  apply(db, [puts(5000)])
  const before = sizeOf(db)
  const message = 'm'.repeat(1000)
  let turns = 0
  db.betweenTurns = () => ++turns % 2 === 0 && db.crash()
  apply(db, [{ ...del('k', 'l'), message: bytes(message) }], 'bob')
  expect(turns).toBeGreaterThan(4)
  for (let i = 0; i < 5000; i += 97)
    expect(allChanges(db.store, history(keyOf(i)))[0]).toMatchObject({ user: 'bob', message })
  expect(sizeOf(db).bytes - before.bytes).toBeLessThan(5000 * 50)
})

test('a value keeps its origin after compaction, until its last version is removed', () => {
  const db = new TestDb()
  const compact = () => {
    apply(db, [put('other', ''), compaction(db.store.revision + 1)], 'bob')
    db.compactAll()
  }
  const isStored = () =>
    [...db.sql.query('SELECT versions FROM history WHERE versions IS NOT NULL')].some(([row]) =>
      Buffer.from(row as Uint8Array).includes('the reason'),
    )
  apply(db, [{ ...puts(2), message: bytes('the reason') }, del(keyOf(0))])
  compact()
  expect(allChanges(db.store, history('k', 'l'))).toMatchObject([
    { revision: 2, time: TIME, user: 'ann', message: 'the reason', events: { length: 1 } },
  ])
  expect(isStored()).toBe(true)
  apply(db, [put(keyOf(1), 'new')])
  compact()
  expect(isStored()).toBe(false)
})

test('a snapshot keeps the origin of a revision whose first version it omits', () => {
  const [sender, { sql, store }] = [new TestDb(), new TestDb()]
  apply(sender, [puts(2), put(keyOf(0), 'new'), compaction(3)])
  const state = sender.store.beginExport(null, NOW + 1)
  sql.transaction(() => {
    store.beginImport(Uint8Array.of(1), state.header)
    while (!store.importSlice(1000));
    while (store.importing !== null)
      store.importChunk(state.chunk(store.importing.cursor, 1000, 100_000).data)
  })
  expect(allChanges(store, history(keyOf(1)))).toMatchObject([{ revision: 2, user: 'ann' }])
})

test('old values can be read if an origin follows a large value', () => {
  const db = new TestDb()
  apply(
    db,
    Array.from({ length: 20 }, (_, i) => put('k', String(i % 10).repeat(40_000))),
  )
  for (let maxRevision = 2; maxRevision <= 21; maxRevision++) {
    const [changes] = finish(
      db.store.changes(history('k', '', { maxRevision, limit: 1 })),
    ).revisions
    expect(changes).toMatchObject({ revision: maxRevision, user: 'ann' })
  }
})

test('a quiet range takes one slice however busy the other keys are', { tags: 'slow' }, () => {
  const db = new TestDb()
  const noise = Array.from({ length: 20_000 }, (_, i) => put(`noise${i % 100}`, 'v'))
  apply(db, [put('k1', 'a'), ...noise, put('k1', 'b'), ...noise])
  expect(allChanges(db.store, history('k', 'l'))).toHaveLength(2)
  expect(countSlices(db.store.changes(history('k', 'l')))).toBe(1)
})

test('a page of a large range ends after a bounded scan, and the next ones continue it', {
  tags: 'slow',
}, () => {
  const db = new TestDb()
  const noise = Array.from({ length: 200 }, () => put('noise', 'x'.repeat(100_000)))
  apply(db, [puts(CHANGES_LINKED_KEYS + 1), put('kz', 'v'), ...noise])
  const page = finish(db.store.changes(history('k', 'l')))
  expect(page.revisions).toEqual([])
  expect(page.next).toBeGreaterThan(3)
  expect(allChanges(db.store, history('k', 'l')).map((r) => r.revision)).toEqual([3, 2])
})

test('a scan misses nothing while compaction merges rows between its slices', {
  tags: 'slow',
}, () => {
  const db = new TestDb()
  const { sql, store } = db
  const filler = put('filler', 'x'.repeat(10_000))
  const kept = Array.from({ length: 90 }, (_, i) => [put(`kz${i}`, 'v'), filler]).flat()
  apply(db, [puts(CHANGES_LINKED_KEYS + 1), ...kept])
  apply(db, [compaction(store.revision)])
  const request = history('k', 'l', { limit: 90 })
  const expected = finish(store.changes(request))
  const job = store.changes(request)
  let page = job.step(5, 1_000_000)
  for (; page === null; page = job.step(5, 1_000_000))
    // Start once the scan has found some of the revisions.
    if (job.bytes > 2000) while (!sql.transaction(() => store.compactSlice(1000, NOW)));
  expect(store.physicalDone(store.compactRevision)).toBe(true)
  expect(page.revisions).toHaveLength(90)
  expect(page).toEqual(expected)
})

test.each([
  [HISTORY_PAGE_EVENTS, false],
  [HISTORY_PAGE_EVENTS + 1, true],
])('a revision with %d events gets its own page (truncated: %s)', (count, truncated) => {
  const db = new TestDb()
  apply(db, [put('ka', ''), puts(count), put('kb', '')])
  const revisions = allChanges(db.store, history('k', 'l'))
  expect(revisions.map((r) => [r.revision, r.events.length, r.truncated])).toEqual([
    [4, 1, false],
    [3, HISTORY_PAGE_EVENTS, truncated],
    [2, 1, false],
  ])
})

test('a page ends when it reaches the page size', () => {
  const db = new TestDb()
  apply(
    db,
    Array.from({ length: 5 }, () => put('k', 'x'.repeat(PAGE_BYTES / 4))),
  )
  const { revisions, next } = finish(db.store.changes(history('k')))
  expect([revisions.map((r) => r.revision), next]).toEqual([[6, 5], 4])
})
