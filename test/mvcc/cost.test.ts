// @module-tag slow
import { describe, expect, it, vi } from 'vitest'
import { openStore, type WriteRequest } from '../../src/mvcc/index.ts'
import { CompareResult, CompareTarget, SortOrder, SortTarget } from '../../src/mvcc/model/types.ts'
import type { LeaseId, Revision } from '../../src/types.ts'
import { storedVersions } from '../harness/versions.ts'
import { compaction, del, grant, put, range, txn } from './requests.ts'
import { finish, NOW, requestIdOf, TestDb } from './test-db.ts'

function entriesOf(requests: readonly WriteRequest[]) {
  return requests.map((request) => ({ request, id: 'ab'.repeat(16) as never }))
}

/** Returns the rows written by applying the requests in batches of `size`. */
function rowsWritten(db: TestDb, requests: readonly WriteRequest[], size: number): number {
  const before = db.sql.rowsWritten
  db.applyAll(entriesOf(requests), size)
  return db.sql.rowsWritten - before
}

function rowsRead(db: TestDb, fn: () => unknown): number {
  const before = db.sql.rowsRead
  fn()
  return db.sql.rowsRead - before
}

function statements(db: TestDb, fn: () => unknown): number {
  const before = db.sql.statementsRun
  fn()
  return db.sql.statementsRun - before
}

/** The row that records the storage format. */
const FORMAT_ROW = 1
const puts = (n: number, keys: number, more = {}) =>
  Array.from({ length: n }, (_, i) => put(`k/${i % keys}`, `${i}`, more))

// Allow extra time on a busy machine.
vi.setConfig({ testTimeout: 60_000 })

describe('rows written', () => {
  it('puts write nothing until a flush, which writes one row per key and a few history rows', () => {
    const db = new TestDb()
    expect(rowsWritten(db, puts(100, 10), 1)).toBe(0)
    db.sql.transaction(() => db.store.flush())
    expect(db.sql.rowsWritten).toBe(FORMAT_ROW + 10 + 1)
    // A history row holds at most 100,000 bytes.
    expect(rowsWritten(new TestDb(), puts(20_480, 1000), 64) / 20_480).toBeLessThan(0.6)
  })

  it("a put is flushed immediately only if it changes the key's lease", () => {
    const db = new TestDb()
    db.apply(grant(5n))
    const leased = { lease: 5n as LeaseId }
    expect(rowsWritten(db, [put('k', '1', leased)], 1)).toBe(3)
    expect(rowsWritten(db, [put('k', '2', leased)], 1)).toBe(0)
    // The key's row, one history row for both puts, and the row that links the key to the lease.
    expect(rowsWritten(db, [put('k', '2')], 1)).toBe(3)
  })

  it('a grant writes one row for the lease and one for its entry', () => {
    // An index would be billed as one more row, which this count does not include.
    expect(rowsWritten(new TestDb(), [del('k'), txn([], []), grant(7n)], 3)).toBe(2)
  })

  it('a put costs less than one row in total, including compaction, at any batch size', () => {
    for (const size of [1, 64]) {
      const db = new TestDb(100)
      const before = db.sql.rowsWritten
      const n = 10_000
      for (let done = 0; done < n; done += 1000) {
        db.applyAll(entriesOf(puts(1000, 500)), size)
        db.apply(compaction(db.store.revision))
        db.compactAll(2000)
      }
      expect((db.sql.rowsWritten - before) / n).toBeLessThan(0.6)
      expect(storedVersions(db.sql).length).toBe(500)
      const [rows] = [...db.sql.query('SELECT count(*) FROM history')]
      expect(rows?.[0]).toBeLessThan(12)
    }
  })

  it('batches that create no revision do not accumulate', () => {
    const db = new TestDb(50)
    db.applyAll(
      Array.from({ length: 2000 }, () => ({ request: null, id: null })),
      1,
    )
    const [rows] = [...db.sql.query('SELECT count(*) FROM history')]
    expect(rows?.[0]).toBeLessThan(50 + 2 * 64)
    db.crash()
    expect(db.store.appliedIndex).toBe(2000)
  })
})

describe('statements run and rows read', () => {
  it('HashKV does not scan deleted keys', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(2000, 2000)), 64)
    db.apply(put('z', 'left'))
    db.apply(del('k/', 'k0'))
    // The tombstones remain until the next compaction.
    db.apply(compaction(db.store.revision))
    db.compactAll()
    expect(rowsRead(db, () => finish(db.store.hashKV(0), 512))).toBeLessThan(100)
  })

  it('a put runs at most one query and defers its write', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(10, 10)), 10)
    expect(statements(db, () => db.applyAll(entriesOf([put('new', '1')]), 1))).toBe(1)
    // Recently written keys are cached.
    expect(statements(db, () => db.applyAll(entriesOf(puts(10, 10)), 10))).toBe(0)
  })

  it('the response to a put without prev_kv reads nothing', () => {
    const db = new TestDb()
    const outcome = db.apply(put('a', '1'))
    expect(statements(db, () => finish(db.store.response(put('a', '1'), outcome)))).toBe(0)
  })

  it('opening the store reads a constant number of rows', () => {
    const counts = [10, 3000].map((n) => {
      const db = new TestDb()
      db.applyAll(entriesOf(puts(n, n)), 7)
      db.sql.transaction(() => db.store.flush())
      return rowsRead(db, () => db.crash())
    })
    expect(counts[1]).toBe(counts[0])
    expect(counts[1]).toBeLessThan(8)
  })

  it('counting all keys reads no rows, even after a restart or a snapshot import', () => {
    const db = new TestDb()
    const all = range('\0', '\0', { countOnly: true })
    const expectStoredCount = (target: TestDb, count: number) => {
      target.sql.transaction(() => target.store.flush())
      expect(rowsRead(target, () => expect(finish(target.store.read(all)).count).toBe(count))).toBe(
        0,
      )
    }
    db.applyAll(entriesOf(puts(3000, 3000)), 100)
    expectStoredCount(db, 3000)
    db.crash()
    expectStoredCount(db, 3000)
    db.applyAll(entriesOf([del('k/1'), del('k/2', 'k/3'), txn([], [put('new', '1')])]), 1)
    const remaining = finish(db.store.read(range('k/', 'l', { countOnly: true }))).count + 1
    expectStoredCount(db, remaining)
    db.apply(compaction(db.store.revision))
    db.compactAll()
    db.crash()
    expectStoredCount(db, remaining)
    const other = new TestDb()
    other.sql.transaction(() => {
      const sent = db.store.beginExport(null, NOW + 1)
      other.store.beginImport(new Uint8Array(16), sent.header)
      while (!other.store.importSlice(1000)) {}
      for (let at: Uint8Array | null = new Uint8Array(0); at !== null; ) {
        const { data, next } = sent.chunk(at, 100, 10_000)
        other.store.importChunk(data)
        at = next
      }
    })
    expectStoredCount(other, remaining)
  })

  it('a range at the latest revision does not read old versions', () => {
    const once = new TestDb()
    once.applyAll(entriesOf(puts(50, 50)), 50)
    const often = new TestDb()
    often.applyAll(entriesOf(puts(10_000, 50)), 500)
    for (const request of [
      range('k/', 'l'),
      range('k/', 'l', { keysOnly: true }),
      range('k/', 'l', { limit: 10 }),
    ]) {
      const few = rowsRead(once, () => finish(once.store.read(request)))
      const many = rowsRead(often, () => finish(often.store.read(request)))
      expect([few < 110, many < 12 * 50 + 64]).toEqual([true, true])
    }
    const key = range('k/7')
    expect(rowsRead(often, () => finish(often.store.read(key)))).toBeLessThanOrEqual(2)
  })

  it('concurrent counts of the same range share one scan', () => {
    const filled = () => {
      const db = new TestDb()
      db.applyAll(entriesOf(puts(5000, 5000)), 500)
      return db
    }
    const count = (db: TestDb) => db.store.read(range('k/', 'l', { countOnly: true }))
    const all = (jobs: ReturnType<typeof count>[]) => () => {
      let remaining = jobs
      while (remaining.length > 0)
        remaining = remaining.filter((job) => job.step(100, 1000)?.count !== 5000)
    }
    const [first, second] = [filled(), filled()]
    const one = statements(first, all([count(first)]))
    const many = Array.from({ length: 20 }, () => count(second))
    expect(one).toBeGreaterThan(10)
    expect(statements(second, all(many))).toBe(one)
  })

  it('the cost of a historical range depends on its keys, not on later writes', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(50, 50)), 50)
    const old = range('k/', 'l', { revision: db.store.revision })
    db.applyAll(entriesOf(puts(10_000, 50)), 500)
    expect(rowsRead(db, () => finish(db.store.read(old)))).toBeLessThan(50 * 12)
    const { kvs, count } = finish(db.store.read(old))
    expect([kvs.length, count]).toEqual([50, 50])
    expect(kvs.every((kv) => kv.version === 1)).toBe(true)
  })

  it('a historical range reads each history row once', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(2000, 1000)), 500)
    const old = range('k/', 'l', { revision: 1001 })
    expect(finish(db.store.read(old)).kvs.length).toBe(1000)
    const nextRevision = range('k/', 'l', { revision: 1002 })
    expect(rowsRead(db, () => finish(db.store.read(nextRevision)))).toBeLessThan(1000 + 100)
  })

  it('a transaction looks up all the keys it puts in one query', () => {
    const db = new TestDb()
    const all = txn(
      [],
      Array.from({ length: 100 }, (_, i) => put(`k/${i}`, '1')),
    )
    db.store.recent(requestIdOf(0)) // Loads the deduplication window.
    expect(statements(db, () => db.applyAll(entriesOf([all]), 1))).toBe(1)
  })

  it('a range no longer reads deleted keys once they are compacted', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(2000, 2000)), 500)
    db.apply(del('k/', 'l'))
    db.apply(put('k/x', '1'))
    expect(finish(db.store.read(range('k/', 'l'))).count).toBe(1)
    db.apply(compaction(db.store.revision))
    db.compactAll()
    expect(rowsRead(db, () => finish(db.store.read(range('k/', 'l'))))).toBeLessThan(5)
  })

  it('a range skips many invisible keys in a few statements', () => {
    const db = new TestDb()
    const few = { ...range('k/', 'l'), limit: 1 }
    const first = (more = {}) => {
      const response = finish(db.store.read({ ...few, ...more }))
      return response.kvs.map(({ key }) => Buffer.from(key).toString())
    }
    db.apply(put('k/z', '1'))
    const before = db.store.revision
    db.applyAll(entriesOf(puts(20_000, 20_000)), 500)
    // The other keys were created after this revision.
    expect(statements(db, () => expect(first({ revision: before })).toEqual(['k/z']))).toBeLessThan(
      50,
    )
    const full = db.store.revision
    db.apply(del('k/', 'k/z'))
    // The other keys were deleted in the revision being read.
    expect(statements(db, () => expect(first()).toEqual(['k/z']))).toBeLessThan(50)
    db.apply(put('k/zz', '1'))
    const last = { sortOrder: SortOrder.Descend, sortTarget: SortTarget.Key }
    expect(first(last)).toEqual(['k/zz'])
    db.apply(del('k/zz'))
    db.apply(put('k', '1'))
    expect(statements(db, () => expect(first()).toEqual(['k/z']))).toBeLessThan(50)
    const backwards = { ...last, key: Buffer.from('k'), rangeEnd: Buffer.from('k/z') }
    expect(statements(db, () => expect(first(backwards)).toEqual(['k']))).toBeLessThan(50)
    expect(first({ revision: full })).toEqual(['k/0'])
  })

  it('a lease revocation deletes keys in pages, and a later delete skips them', () => {
    const db = new TestDb()
    db.apply(grant(5n))
    db.applyAll(entriesOf(puts(20_000, 20_000, { lease: 5n as LeaseId })), 500)
    db.apply(put('k/z', '1'))
    const revoke = { kind: 'leaseRevoke', id: 5n as LeaseId } as const
    expect(statements(db, () => db.apply(revoke))).toBeLessThan(1000)
    expect(finish(db.store.read(range('k/', 'l'))).count).toBe(1)
    expect([...db.sql.query('SELECT * FROM lease_key')]).toEqual([])
    const deletion = () => expect(db.apply(del('k/', 'l')).ops).toEqual([{ sub: 0, changed: 1 }])
    expect(statements(db, deletion)).toBeLessThan(50)
  })

  it('a compare over many keys reads them in pages', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(5000, 5000)), 500)
    db.sql.transaction(() => db.store.flush())
    const all = {
      key: Buffer.from('k/'),
      rangeEnd: Buffer.from('k0'),
      target: CompareTarget.Value,
      result: CompareResult.NotEqual,
      operand: Buffer.from('x'),
    }
    const compare = () => expect(db.apply(txn([all], []), 512).branches).toEqual([true])
    expect(statements(db, compare)).toBeLessThan(20)
  })

  it('reading one revision of history does not read the others', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(5000, 100)), 10)
    const from = db.store.revision as Revision
    expect(rowsRead(db, () => finish(db.store.history(from)))).toBeLessThan(20)
  })

  it('the applied index and the data commit atomically, so a failed batch loses both', () => {
    const db = new TestDb()
    db.applyAll(entriesOf(puts(10, 10)), 10)
    db.sql.transaction(() => db.store.flush())
    const { revision, appliedIndex } = db.store
    expect(() =>
      db.sql.transaction(() => {
        const batch = db.store.beginBatch()
        batch.write((appliedIndex + 1) as never, null, put('k/1', 'lost'), 100)
        batch.finish()
        throw new Error('power')
      }),
    ).toThrow('power')
    const reopened = openStore(db.sql)
    expect([reopened.revision, reopened.appliedIndex]).toEqual([revision, appliedIndex])
  })
})
