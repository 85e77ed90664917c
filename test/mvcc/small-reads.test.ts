import { describe, expect, test } from 'vitest'
import type { RangeRequest } from '../../src/mvcc/index.ts'
import { type RangeCopy, SortOrder } from '../../src/mvcc/model/types.ts'
import { compaction, del, grant, history, put, range, txn } from './requests.ts'
import { finish, TestDb } from './test-db.ts'

const KEYS = 600
/** Far fewer rows than a scan of the keys reads. */
const FEW = 50

function filledDb(): TestDb {
  const db = new TestDb()
  const entries = Array.from({ length: KEYS }, (_, i) => ({ request: put(`k${i}`, ''), id: null }))
  db.applyAll(entries, KEYS)
  db.store.flush()
  return db
}

function withinRows<T>({ sql }: TestDb, rows: number, read: () => T): T {
  const before = sql.rowsRead
  const result = read()
  expect(sql.rowsRead - before).toBeLessThanOrEqual(rows)
  return result
}

describe('a range without a count', () => {
  test.each<[string, Partial<RangeRequest>]>([
    ['ascending', {}],
    ['descending', { sortOrder: SortOrder.Descend }],
    ['filtered', { minModRevision: 3 }],
    ['filtered and descending', { minModRevision: 3, sortOrder: SortOrder.Descend }],
  ])('reads about its limit: %s', (_, options) => {
    const db = filledDb()
    const request = range('k', 'l', { ...options, limit: 10, noCount: true })
    const expected = { kvs: { length: 10 }, more: true, count: -1 }
    const page = withinRows(db, FEW, () => finish(db.store.read(request, null, 10_000)))
    expect(page).toMatchObject({ ...expected, next: null })
    const write = txn([], [put('a', ''), request, del('k5')])
    const outcome = db.apply(write)
    db.store.flush()
    const { response } = withinRows(db, FEW, () => finish(db.store.response(write, outcome)))
    expect(response).toMatchObject({ responses: [{}, expected, {}] })
  })

  test.each([0, KEYS - 1, KEYS, KEYS + 1])('has the same pages with a limit of %i', (limit) => {
    const { store } = filledDb()
    const request = range('k', 'l', { limit, noCount: true })
    const first = finish(store.read(request, null, 10_000), 7)
    const kvs = [...first.kvs]
    for (let page = first; page.next !== null; kvs.push(...page.kvs))
      page = finish(store.read(request, page.next, 10_000), 7)
    const whole = finish(store.read(range('k', 'l', { limit })))
    expect([kvs, first.more]).toEqual([whole.kvs, whole.more])
  })
})

describe('a refresh', () => {
  const copy: RangeCopy = { revision: KEYS + 1, count: KEYS }
  const refresh = (db: TestDb) => db.store.read(range('k', 'l'), null, undefined, copy)
  const compact = (db: TestDb, revision: number = db.store.revision) => {
    db.apply(compaction(revision))
    db.compactAll()
  }

  test.each<[string, (db: TestDb) => unknown]>([
    ['an unrelated write', () => {}],
    ['a restart', (db) => [db.store.flush(), db.crash()]],
    ['a compaction up to the copy', (db) => compact(db, copy.revision)],
    ['a later compaction and one other refresh', (db) => [compact(db), finish(refresh(db))]],
  ])('does not scan after %s', (_, step) => {
    const db = filledDb()
    db.apply(put('a', ''))
    step(db)
    expect(withinRows(db, 5, () => finish(refresh(db))).unchanged).toBe(true)
  })

  test('scans a small range instead of a long history', () => {
    const db = filledDb()
    db.apply(put('a', ''))
    for (let id = 1n; id < 2 * FEW; id++) db.apply(grant(id))
    const job = db.store.read(range('k0', 'k1'), null, undefined, { ...copy, count: 1 })
    expect(withinRows(db, FEW, () => finish(job)).unchanged).toBe(true)
  })

  test('notices a delete that is compacted while it reads the history', () => {
    const db = filledDb()
    for (const request of [put('a', ''), del('k5'), put('a', '')]) {
      db.apply(request)
      db.store.flush()
    }
    const job = refresh(db)
    expect(job.step(1, 1)).toBeNull()
    compact(db)
    expect(finish(job).kvs).toHaveLength(KEYS - 1)
  })
})

test('reads of a range do not flush the writes to other keys', () => {
  const db = filledDb()
  const { store, sql } = db
  const before = sql.rowsWritten
  db.apply(put('a', ''))
  for (const options of [
    { countOnly: true },
    {},
    { limit: 1, sortOrder: 1, sortTarget: 2 },
  ] as const)
    finish(store.read(range('k', 'l', options)))
  finish(store.read(range('k', 'l'), null, undefined, { revision: KEYS + 1, count: KEYS }))
  expect(sql.rowsWritten).toBe(before)
})

test('the latest changes to the whole store do not visit its keys', () => {
  const db = filledDb()
  const job = db.store.changes(history('\0', '\0', { limit: 20 }))
  expect(withinRows(db, 3, () => finish(job)).revisions).toHaveLength(20)
})
