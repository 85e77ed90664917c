import { afterEach, expect, it, vi } from 'vitest'
import type { RangeRequest } from '../../src/mvcc/index.ts'
import { SortOrder } from '../../src/mvcc/model/types.ts'
import { findLiveIndex } from '../../src/mvcc/tables/live-index.ts'
import { LiveKeys } from '../../src/mvcc/tables/live-keys.ts'
import { compaction, del, put, range, txn } from './requests.ts'
import { finish, NOW, TestDb } from './test-db.ts'

afterEach(() => vi.restoreAllMocks())

const key = (n: number): string => `k${1000 + n}`
const READS: Partial<RangeRequest>[] = [
  { countOnly: true },
  { limit: 50 },
  { limit: 50, sortOrder: SortOrder.Descend },
]

it('reads at any distance give the same results with and without the index', {
  tags: 'slow',
}, () => {
  const [actual, expected] = [true, false].map((usesIndex) => {
    if (!usesIndex) vi.spyOn(LiveKeys.prototype, 'sourceAt').mockReturnValue('all')
    const db = new TestDb()
    const results: unknown[] = []
    const readBack = (oldest: number): void => {
      for (let revision: number = db.store.revision; revision >= oldest; revision--)
        for (const options of READS)
          results.push(finish(db.store.read(range('k', 'l', { ...options, revision })), 100))
    }
    // This deletes more keys than the store remembers, and creates some of them again.
    for (let round = 0; round < 8; round++) {
      const puts = Array.from({ length: 400 }, (_, i) => put(key(3 * i + 7 * round), `${round}`))
      db.apply(txn([], puts))
      db.apply(del(key(20 + 9 * round), key(1190)), 50)
    }
    readBack(1)
    db.crash()
    readBack(15)
    db.apply(compaction(4))
    db.compactAll()
    db.apply(del(key(5), key(40)))
    readBack(4)
    return JSON.stringify(results, (_, v) => (typeof v === 'bigint' ? `${v}` : v))
  })
  expect(actual).toBe(expected)
})

it('every full snapshot has the index', () => {
  const [sender, { store, sql }] = [new TestDb(), new TestDb()]
  for (const count of [1, 2, 3]) {
    sender.apply(put(key(count), 'v'))
    const snapshot = sender.store.beginExport(null, NOW)
    store.beginImport(Uint8Array.of(count), snapshot.header)
    while (store.importing !== null)
      if (store.importSlice(100))
        store.importChunk(snapshot.chunk(store.importing.cursor, 100, 10_000).data)
    expect(findLiveIndex(sql)).toBe(count === 2 ? 'key_live_a' : 'key_live_b')
    expect(finish(store.read(range('k', 'l'))).kvs).toHaveLength(count)
  }
})
