// @module-tag slow
import { describe, expect, it } from 'vitest'
import {
  decodeCursor,
  encodeCursor,
  type KeyValue,
  type RangeCursor,
  type RangeRequest,
  type WriteRequest,
} from '../../src/mvcc/index.ts'
import type { Revision } from '../../src/types.ts'
import { latin1Bytes as bytes } from '../harness/encoding.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { anyWrite, compaction, del, put, range, txn } from './requests.ts'
import { catchEtcdError, finish, NOW, TestDb } from './test-db.ts'

const N = 3000
const name = (i: number) => `k/${String(i).padStart(5, '0')}`

function filledDb(): TestDb {
  const db = new TestDb()
  db.applyAll(
    Array.from({ length: N }, (_, i) => ({ request: put(name(i), 'v'.repeat(20)), id: null })),
    500,
  )
  return db
}

function readPages(
  db: TestDb,
  request: RangeRequest,
  pageBytes: number,
  between: (n: number) => void = () => {},
) {
  const kvs: KeyValue[] = []
  let cursor: RangeCursor | null = null
  const pages = []
  for (let n = 0; ; n++) {
    const page = finish(db.store.read(request, cursor, pageBytes), 100, 2000)
    pages.push(page)
    kvs.push(...page.kvs)
    if (page.next === null) return { kvs, pages }
    cursor = decodeCursor(encodeCursor(page.next))
    between(n)
  }
}

describe('a paginated range', () => {
  it('reads at the revision of its first page, despite concurrent writes', () => {
    for (const limit of [0, 1, 7, 100, 2999, 3000, 5000]) {
      const db = filledDb()
      const request = range('k/', 'l', { limit })
      const whole = finish(db.store.read(request))
      const { kvs, pages } = readPages(db, request, 10_000, (n) => {
        db.apply(n % 2 ? put(name(n * 37), 'new') : del(name(n * 41)))
      })
      expect(kvs).toEqual(whole.kvs)
      for (const page of pages) {
        expect([page.count, page.more, page.headerRevision]).toEqual([
          whole.count,
          whole.more,
          whole.headerRevision,
        ])
      }
      expect(pages.length > 1).toBe(limit === 0 || limit >= 100)
    }
  })

  it('has no empty pages, except a first page that is too small for the first value', () => {
    const db = filledDb()
    const { pages } = readPages(db, range('k/', 'l'), 1)
    expect(pages.map((page) => page.kvs.length)).toEqual([0, ...Array(N).fill(1)])
    expect(pages[0]?.count).toBe(N)
  })

  it('completes despite compaction while pinned, although new reads at its revision fail', () => {
    const db = filledDb()
    const first = finish(db.store.read(range('k/', 'l'), null, 1000))
    const pin = db.store.pin(first.headerRevision, NOW + 10)
    db.apply(put(name(2000), 'new'))
    db.apply(compaction(db.store.revision))
    const compactSlice = () => db.sql.transaction(() => db.store.compactSlice(100_000, NOW))
    while (!compactSlice());
    expect(db.store.physicalDone(db.store.compactRevision)).toBe(false)
    const { headerRevision: revision } = first
    expect(catchEtcdError(() => db.store.read(range('k/', 'l', { revision })))).toMatchObject({
      code: 11,
    })
    const rest: KeyValue[] = []
    for (let { next } = first; next !== null; ) {
      const page = finish(db.store.read(range('k/', 'l'), next, 1000))
      rest.push(...page.kvs)
      next = page.next
    }
    expect([...first.kvs, ...rest]).toHaveLength(N)
    expect(rest.every((kv) => Buffer.from(kv.value).toString() === 'v'.repeat(20))).toBe(true)
    const job = db.store.read(range('k/', 'l'))
    expect(job.step(1, 1)).toBe(null)
    db.store.unpin(pin)
    while (!compactSlice());
    expect(db.store.physicalDone(db.store.compactRevision)).toBe(true)
    // Without the pin, the next page is rejected because some of its versions may be gone.
    expect(catchEtcdError(() => db.store.read(range('k/', 'l'), first.next, 1000))).toMatchObject({
      code: 11,
    })
    expect(finish(job).count).toBe(N)
  })

  it('fails after compaction if it has no pin or its pin has expired', () => {
    const db = filledDb()
    const job = db.store.read(range('k/', 'l', { revision: db.store.revision }))
    expect(job.step(10, 1000)).toBe(null)
    const pin = db.store.pin(job.pinRevision, NOW)
    db.apply(put(name(2500), 'new'))
    db.apply(compaction(db.store.revision))
    db.compactAll()
    expect(catchEtcdError(() => finish(job))).toMatchObject({ code: 11 })
    db.store.unpin(pin)
  })
})

describe('counting keys', () => {
  const rowsRead = (db: TestDb, fn: () => unknown) => {
    const before = db.sql.rowsRead
    const statements = db.sql.statementsRun
    fn()
    return db.sql.rowsRead - before + db.sql.statementsRun - statements
  }

  it('scans once while a client pages through a large range, with or without a revision', () => {
    const db = filledDb()
    const first = finish(db.store.read(range('k/', 'l', { limit: 100 })))
    expect([first.count, first.more]).toEqual([N, true])
    let last = first
    let remaining = N
    while (last.more) {
      remaining -= 100
      const key = Buffer.from(last.kvs[99]?.key ?? []).toString()
      const request = range(`${key}\0`, 'l', {
        limit: 100,
        revision: remaining % 200 ? first.headerRevision : 0,
      })
      // The limit is a fifth of the cost of counting the remaining keys.
      const cost = rowsRead(db, () => {
        last = finish(db.store.read(request))
      })
      expect(last.count).toBe(remaining)
      expect(cost).toBeLessThan(160)
    }
    expect(remaining).toBe(100)
  })

  it('keeps a cached count up to date through puts and deletes', () => {
    const db = filledDb()
    const request = range('k/', 'l', { countOnly: true })
    finish(db.store.read(request))
    let count = N
    for (let i = 0; i < 50; i++) {
      const write: WriteRequest =
        i % 3 ? put(name(i * 100), 'v') : del(name(i * 7), name(i * 7 + 2))
      const before = finish(db.store.read(range('k/', 'l', { keysOnly: true }))).kvs.length
      db.apply(write)
      const after = finish(db.store.read(range('k/', 'l', { keysOnly: true }))).kvs.length
      count += after - before
      let got = 0
      expect(
        rowsRead(db, () => {
          got = finish(db.store.read(request)).count
        }),
      ).toBe(0)
      expect(got).toBe(count)
    }
  })

  it('counts at its own revision across turns, and caches the result with later changes', () => {
    const db = filledDb()
    const request = range('k/', 'l', { countOnly: true })
    const job = db.store.read(request)
    expect(job.step(10, 1000)).toBe(null)
    db.apply(put('k/!', 'first'))
    db.apply(put('k/z', 'last'))
    db.apply(del(name(5)))
    expect(job.step(10, 1000)).toBe(null)
    db.apply(del(name(2990), name(2995)))
    expect(finish(job, 100).count).toBe(N)
    expect(
      rowsRead(db, () => expect(finish(db.store.read(request)).count).toBe(N + 2 - 1 - 5)),
    ).toBe(0)
  })

  it('uses the last change if a revision changes a key more than once', () => {
    const db = new TestDb()
    const twice = txn([], [txn([], [put('k', '1')]), txn([], [del('k')])])
    const thrice = txn([], [del('a', '\0'), put('k', '2')])
    const counts = [put('k', '0'), twice, put('k', '0'), thrice, twice].map((request) => {
      db.apply(request)
      return finish(db.store.read(range('a', '\0', { countOnly: true }))).count
    })
    expect(counts).toEqual([1, 0, 1, 1, 0])
    expect(
      [2, 3, 4, 5, 6].map(
        (revision) => finish(db.store.read(range('a', '\0', { countOnly: true, revision }))).count,
      ),
    ).toEqual(counts)
  })

  it('is correct at every revision of any history, queried in any order', () => {
    const writes = fc.array(
      anyWrite.filter((r) => r.kind !== 'compaction'),
      { minLength: 5, maxLength: 30, size: 'max' },
    )
    fc.assert(
      fc.property(writes, fc.infiniteStream(fc.nat(1000)), (list, random) => {
        const db = new TestDb()
        // Add enough keys for counts to be cached.
        db.applyAll(
          Array.from({ length: 300 }, (_, i) => ({
            request: put(`a${String.fromCharCode(40 + (i % 80))}${i}`, ''),
            id: null,
          })),
          300,
        )
        const counts = new Map<number, number>()
        const next = () => random.next().value ?? 0
        for (const write of list) {
          db.apply(write)
          const { store } = db
          const actualCount = finish(store.read(range('a', 'b', { keysOnly: true, sortOrder: 2 })))
            .kvs.length
          counts.set(store.revision, actualCount)
          if (next() % 2)
            expect(finish(store.read(range('a', 'b', { countOnly: true })), 40).count).toBe(
              actualCount,
            )
          const at = [...counts.keys()][next() % counts.size] as Revision
          expect(finish(store.read(range('a', 'b', { limit: 3, revision: at })), 40).count).toBe(
            counts.get(at),
          )
        }
      }),
      { numRuns: rounds(15, 90) },
    )
  })
})

describe('a descending range with a limit', () => {
  it('reads only the last keys', () => {
    const db = filledDb()
    finish(db.store.read(range('k/', 'l', { countOnly: true })))
    for (const limit of [1, 5, 50]) {
      const request = range('k/', 'l', { sortOrder: 2, limit })
      const before = db.sql.rowsRead
      const got = finish(db.store.read(request), 7)
      expect(db.sql.rowsRead - before).toBeLessThan(3 * limit)
      expect(got.kvs.map((kv) => Buffer.from(kv.key).toString())).toEqual(
        Array.from({ length: limit }, (_, i) => name(N - 1 - i)),
      )
      expect([got.count, got.more]).toEqual([N, true])
    }
  })
})

describe('a range that must load all its keys', () => {
  it('reports its size, so that the member can reject a response that does not fit in memory', () => {
    const db = new TestDb()
    const big = 'x'.repeat(1_400_000)
    db.applyAll(
      Array.from({ length: 26 }, (_, i) => ({ request: put(`b/${i}`, big), id: null })),
      1,
    )
    const read = (more: object) =>
      catchEtcdError(() => finish(db.store.read(range('b/', 'c', more)), 10, 1_000_000))
    for (const more of [{ sortOrder: 2, sortTarget: 3 }, {}] as object[]) {
      const job = db.store.read(range('b/', 'c', more))
      finish(job, 10, 1_000_000)
      expect(job.bytes).toBeGreaterThan(26 * big.length)
    }
    const sorted = read({ sortOrder: 2, sortTarget: 3, limit: 2 })
    expect('kvs' in sorted && sorted.kvs.map((kv) => kv.key)).toEqual([
      bytes('b/25'),
      bytes('b/24'),
    ])
    expect(readPages(db, range('b/', 'c'), 3_000_000).kvs).toHaveLength(26)
  })
})
