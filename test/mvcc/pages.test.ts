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
import { catchEtcdError, finish, NOW, Replica } from './replica.ts'
import { anyWrite, compaction, del, put, range, txn } from './requests.ts'

const N = 3000
const name = (i: number) => `k/${String(i).padStart(5, '0')}`

function filledReplica(): Replica {
  const replica = new Replica()
  replica.applyAll(
    Array.from({ length: N }, (_, i) => ({ request: put(name(i), 'v'.repeat(20)), id: null })),
    500,
  )
  return replica
}

function readPages(
  replica: Replica,
  request: RangeRequest,
  pageBytes: number,
  between: (n: number) => void = () => {},
) {
  const kvs: KeyValue[] = []
  let cursor: RangeCursor | null = null
  const pages = []
  for (let n = 0; ; n++) {
    const page = finish(replica.store.read(request, cursor, pageBytes), 100, 2000)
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
      const replica = filledReplica()
      const request = range('k/', 'l', { limit })
      const whole = finish(replica.store.read(request))
      const { kvs, pages } = readPages(replica, request, 10_000, (n) => {
        replica.apply(n % 2 ? put(name(n * 37), 'new') : del(name(n * 41)))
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
    const replica = filledReplica()
    const { pages } = readPages(replica, range('k/', 'l'), 1)
    expect(pages.map((page) => page.kvs.length)).toEqual([0, ...Array(N).fill(1)])
    expect(pages[0]?.count).toBe(N)
  })

  it('completes despite compaction while pinned, although new reads at its revision fail', () => {
    const replica = filledReplica()
    const first = finish(replica.store.read(range('k/', 'l'), null, 1000))
    const pin = replica.store.pin(first.headerRevision, NOW + 10)
    replica.apply(put(name(2000), 'new'))
    replica.apply(compaction(replica.store.revision))
    const compactSlice = () =>
      replica.sql.transaction(() => replica.store.compactSlice(100_000, NOW))
    while (!compactSlice());
    expect(replica.store.physicalDone(replica.store.compactRevision)).toBe(false)
    const { headerRevision: revision } = first
    expect(catchEtcdError(() => replica.store.read(range('k/', 'l', { revision })))).toMatchObject({
      code: 11,
    })
    const rest: KeyValue[] = []
    for (let { next } = first; next !== null; ) {
      const page = finish(replica.store.read(range('k/', 'l'), next, 1000))
      rest.push(...page.kvs)
      next = page.next
    }
    expect([...first.kvs, ...rest]).toHaveLength(N)
    expect(rest.every((kv) => Buffer.from(kv.value).toString() === 'v'.repeat(20))).toBe(true)
    const job = replica.store.read(range('k/', 'l'))
    expect(job.step(1, 1)).toBe(null)
    replica.store.unpin(pin)
    while (!compactSlice());
    expect(replica.store.physicalDone(replica.store.compactRevision)).toBe(true)
    // Without the pin, the next page is rejected because some of its versions may be gone.
    expect(
      catchEtcdError(() => replica.store.read(range('k/', 'l'), first.next, 1000)),
    ).toMatchObject({
      code: 11,
    })
    expect(finish(job).count).toBe(N)
  })

  it('fails after compaction if it has no pin or its pin has expired', () => {
    const replica = filledReplica()
    const job = replica.store.read(range('k/', 'l', { revision: replica.store.revision }))
    expect(job.step(10, 1000)).toBe(null)
    const pin = replica.store.pin(job.pinRevision, NOW)
    replica.apply(put(name(2500), 'new'))
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    expect(catchEtcdError(() => finish(job))).toMatchObject({ code: 11 })
    replica.store.unpin(pin)
  })
})

describe('counting keys', () => {
  const rowsRead = (replica: Replica, fn: () => unknown) => {
    const before = replica.sql.rowsRead
    const statements = replica.sql.statementsRun
    fn()
    return replica.sql.rowsRead - before + replica.sql.statementsRun - statements
  }

  it('scans once while a client pages through a large range, with or without a revision', () => {
    const replica = filledReplica()
    const first = finish(replica.store.read(range('k/', 'l', { limit: 100 })))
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
      const cost = rowsRead(replica, () => {
        last = finish(replica.store.read(request))
      })
      expect(last.count).toBe(remaining)
      expect(cost).toBeLessThan(160)
    }
    expect(remaining).toBe(100)
  })

  it('keeps a cached count up to date through puts and deletes', () => {
    const replica = filledReplica()
    const request = range('k/', 'l', { countOnly: true })
    finish(replica.store.read(request))
    let count = N
    for (let i = 0; i < 50; i++) {
      const write: WriteRequest =
        i % 3 ? put(name(i * 100), 'v') : del(name(i * 7), name(i * 7 + 2))
      const before = finish(replica.store.read(range('k/', 'l', { keysOnly: true }))).kvs.length
      replica.apply(write)
      const after = finish(replica.store.read(range('k/', 'l', { keysOnly: true }))).kvs.length
      count += after - before
      let got = 0
      expect(
        rowsRead(replica, () => {
          got = finish(replica.store.read(request)).count
        }),
      ).toBe(0)
      expect(got).toBe(count)
    }
  })

  it('counts at its own revision across turns, and caches the result with later changes', () => {
    const replica = filledReplica()
    const request = range('k/', 'l', { countOnly: true })
    const job = replica.store.read(request)
    expect(job.step(10, 1000)).toBe(null)
    replica.apply(put('k/!', 'first'))
    replica.apply(put('k/z', 'last'))
    replica.apply(del(name(5)))
    expect(job.step(10, 1000)).toBe(null)
    replica.apply(del(name(2990), name(2995)))
    expect(finish(job, 100).count).toBe(N)
    expect(
      rowsRead(replica, () =>
        expect(finish(replica.store.read(request)).count).toBe(N + 2 - 1 - 5),
      ),
    ).toBe(0)
  })

  it('uses the last change if a revision changes a key more than once', () => {
    const replica = new Replica()
    const twice = txn([], [txn([], [put('k', '1')]), txn([], [del('k')])])
    const thrice = txn([], [del('a', '\0'), put('k', '2')])
    const counts = [put('k', '0'), twice, put('k', '0'), thrice, twice].map((request) => {
      replica.apply(request)
      return finish(replica.store.read(range('a', '\0', { countOnly: true }))).count
    })
    expect(counts).toEqual([1, 0, 1, 1, 0])
    expect(
      [2, 3, 4, 5, 6].map(
        (revision) =>
          finish(replica.store.read(range('a', '\0', { countOnly: true, revision }))).count,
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
        const replica = new Replica()
        // Add enough keys for counts to be cached.
        replica.applyAll(
          Array.from({ length: 300 }, (_, i) => ({
            request: put(`a${String.fromCharCode(40 + (i % 80))}${i}`, ''),
            id: null,
          })),
          300,
        )
        const counts = new Map<number, number>()
        const next = () => random.next().value ?? 0
        for (const write of list) {
          replica.apply(write)
          const { store } = replica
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
    const replica = filledReplica()
    finish(replica.store.read(range('k/', 'l', { countOnly: true })))
    for (const limit of [1, 5, 50]) {
      const request = range('k/', 'l', { sortOrder: 2, limit })
      const before = replica.sql.rowsRead
      const got = finish(replica.store.read(request), 7)
      expect(replica.sql.rowsRead - before).toBeLessThan(3 * limit)
      expect(got.kvs.map((kv) => Buffer.from(kv.key).toString())).toEqual(
        Array.from({ length: limit }, (_, i) => name(N - 1 - i)),
      )
      expect([got.count, got.more]).toEqual([N, true])
    }
  })
})

describe('a range that must load all its keys', () => {
  it('reports its size, so that the member can reject a response that does not fit in memory', () => {
    const replica = new Replica()
    const big = 'x'.repeat(1_400_000)
    replica.applyAll(
      Array.from({ length: 26 }, (_, i) => ({ request: put(`b/${i}`, big), id: null })),
      1,
    )
    const read = (more: object) =>
      catchEtcdError(() => finish(replica.store.read(range('b/', 'c', more)), 10, 1_000_000))
    for (const more of [{ sortOrder: 2, sortTarget: 3 }, {}] as object[]) {
      const job = replica.store.read(range('b/', 'c', more))
      finish(job, 10, 1_000_000)
      expect(job.bytes).toBeGreaterThan(26 * big.length)
    }
    const sorted = read({ sortOrder: 2, sortTarget: 3, limit: 2 })
    expect('kvs' in sorted && sorted.kvs.map((kv) => kv.key)).toEqual([
      bytes('b/25'),
      bytes('b/24'),
    ])
    expect(readPages(replica, range('b/', 'c'), 3_000_000).kvs).toHaveLength(26)
  })
})
