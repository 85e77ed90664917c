import { describe, expect, it, vi } from 'vitest'
import { openStore, type WriteRequest } from '../../src/mvcc/index.ts'
import { CompareResult, CompareTarget, SortOrder, SortTarget } from '../../src/mvcc/model/types.ts'
import type { LeaseId, Revision } from '../../src/types.ts'
import { storedVersions } from '../harness/versions.ts'
import { finish, NOW, Replica } from './replica.ts'
import { compaction, del, grant, put, range, txn } from './requests.ts'

function entriesOf(requests: readonly WriteRequest[]) {
  return requests.map((request) => ({ request, id: 'ab'.repeat(16) as never }))
}

/** Rows written by applying these in batches of `size`. */
function rowsWritten(replica: Replica, requests: readonly WriteRequest[], size: number): number {
  const before = replica.sql.rowsWritten
  replica.applyAll(entriesOf(requests), size)
  return replica.sql.rowsWritten - before
}

function rowsRead(replica: Replica, fn: () => unknown): number {
  const before = replica.sql.rowsRead
  fn()
  return replica.sql.rowsRead - before
}

function statements(replica: Replica, fn: () => unknown): number {
  const before = replica.sql.statementsRun
  fn()
  return replica.sql.statementsRun - before
}

/** The row that says which format the tables have. */
const FORMAT_ROW = 1
const puts = (n: number, keys: number, more = {}) =>
  Array.from({ length: n }, (_, i) => put(`k/${i % keys}`, `${i}`, more))

// A loaded machine is slow, not wrong.
vi.setConfig({ testTimeout: 60_000 })

describe('rows written', () => {
  it('puts cost none until many are written together: a row a key, and few rows of history', () => {
    const replica = new Replica()
    expect(rowsWritten(replica, puts(100, 10), 1)).toBe(0)
    replica.sql.transaction(() => replica.store.flush())
    expect(replica.sql.rowsWritten).toBe(FORMAT_ROW + 10 + 1)
    // 100,000 bytes at the most in a row of history.
    expect(rowsWritten(new Replica(), puts(20_480, 1000), 64) / 20_480).toBeLessThan(0.6)
  })

  it('what leases hold is durable at once; only a change of lease costs a row', () => {
    const replica = new Replica()
    replica.apply(grant(5n))
    const leased = { lease: 5n as LeaseId }
    expect(rowsWritten(replica, [put('k', '1', leased)], 1)).toBe(3)
    expect(rowsWritten(replica, [put('k', '2', leased)], 1)).toBe(0)
    // The key's row and one of history, for both puts, and the lease's row for the key.
    expect(rowsWritten(replica, [put('k', '2')], 1)).toBe(3)
  })

  it('a grant costs its row and that of its entry', () => {
    // An index, which this count does not see, is billed as one more.
    expect(rowsWritten(new Replica(), [del('k'), txn([], []), grant(7n)], 3)).toBe(2)
  })

  it('a put costs under one over its life, compaction counted, however few come at a time', () => {
    for (const size of [1, 64]) {
      const replica = new Replica(100)
      const before = replica.sql.rowsWritten
      const n = 10_000
      for (let done = 0; done < n; done += 1000) {
        replica.applyAll(entriesOf(puts(1000, 500)), size)
        replica.apply(compaction(replica.store.revision))
        replica.compactAll(2000)
      }
      expect((replica.sql.rowsWritten - before) / n).toBeLessThan(0.6)
      expect(storedVersions(replica.sql).length).toBe(500)
      const [rows] = [...replica.sql.query('SELECT count(*) FROM history')]
      expect(rows?.[0]).toBeLessThan(12)
    }
  })

  it('batches without a revision do not pile up', () => {
    const replica = new Replica(50)
    replica.applyAll(
      Array.from({ length: 2000 }, () => ({ request: null, id: null })),
      1,
    )
    const [rows] = [...replica.sql.query('SELECT count(*) FROM history')]
    expect(rows?.[0]).toBeLessThan(50 + 2 * 64)
    replica.crash()
    expect(replica.store.appliedIndex).toBe(2000)
  })
})

describe('work', () => {
  it('HashKV does not go through the keys that are deleted', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(2000, 2000)), 64)
    replica.apply(put('z', 'left'))
    replica.apply(del('k/', 'k0'))
    // The tombstones stay until the next compaction.
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    expect(rowsRead(replica, () => finish(replica.store.hashKV(0), 512))).toBeLessThan(100)
  })

  it('a put asks at most one question, and writes nothing yet', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(10, 10)), 10)
    expect(statements(replica, () => replica.applyAll(entriesOf([put('new', '1')]), 1))).toBe(1)
    // What was written lately is known without asking.
    expect(statements(replica, () => replica.applyAll(entriesOf(puts(10, 10)), 10))).toBe(0)
  })

  it('the answer to a put without prev_kv reads nothing', () => {
    const replica = new Replica()
    const outcome = replica.apply(put('a', '1'))
    expect(statements(replica, () => finish(replica.store.response(put('a', '1'), outcome)))).toBe(
      0,
    )
  })

  it('opening reads the same few rows, however much there is', () => {
    const counts = [10, 3000].map((n) => {
      const replica = new Replica()
      replica.applyAll(entriesOf(puts(n, n)), 7)
      replica.sql.transaction(() => replica.store.flush())
      return rowsRead(replica, () => replica.crash())
    })
    expect(counts[1]).toBe(counts[0])
    expect(counts[1]).toBeLessThan(8)
  })

  it('how many keys there are is known, not counted, in every life and to who got a snapshot', () => {
    const replica = new Replica()
    const all = range('\0', '\0', { countOnly: true })
    const known = (of: Replica, count: number) => {
      of.sql.transaction(() => of.store.flush())
      expect(rowsRead(of, () => expect(finish(of.store.read(all)).count).toBe(count))).toBe(0)
    }
    replica.applyAll(entriesOf(puts(3000, 3000)), 100)
    known(replica, 3000)
    replica.crash()
    known(replica, 3000)
    replica.applyAll(entriesOf([del('k/1'), del('k/2', 'k/3'), txn([], [put('new', '1')])]), 1)
    const left = finish(replica.store.read(range('k/', 'l', { countOnly: true }))).count + 1
    known(replica, left)
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    replica.crash()
    known(replica, left)
    const other = new Replica()
    other.sql.transaction(() => {
      const sent = replica.store.beginExport(null, NOW + 1)
      other.store.beginImport(new Uint8Array(16), sent.header)
      while (!other.store.importSlice(1000)) {}
      for (let at: Uint8Array | null = new Uint8Array(0); at !== null; ) {
        const { data, next } = sent.chunk(at, 100, 10_000)
        other.store.importChunk(data)
        at = next
      }
    })
    known(other, left)
  })

  it('a range of latest values costs by its keys, not by their old versions', () => {
    const once = new Replica()
    once.applyAll(entriesOf(puts(50, 50)), 50)
    const often = new Replica()
    often.applyAll(entriesOf(puts(10_000, 50)), 500)
    for (const ask of [
      range('k/', 'l'),
      range('k/', 'l', { keysOnly: true }),
      range('k/', 'l', { limit: 10 }),
    ]) {
      const few = rowsRead(once, () => finish(once.store.read(ask)))
      const many = rowsRead(often, () => finish(often.store.read(ask)))
      expect([few < 110, many < 12 * 50 + 64]).toEqual([true, true])
    }
    const key = range('k/7')
    expect(rowsRead(often, () => finish(often.store.read(key)))).toBeLessThanOrEqual(2)
  })

  it('readers that want the same count at once make it once', () => {
    const filled = () => {
      const replica = new Replica()
      replica.applyAll(entriesOf(puts(5000, 5000)), 500)
      return replica
    }
    const count = (replica: Replica) => replica.store.read(range('k/', 'l', { countOnly: true }))
    const all = (jobs: ReturnType<typeof count>[]) => () => {
      let left = jobs
      while (left.length > 0) left = left.filter((job) => job.step(100, 1000)?.count !== 5000)
    }
    const [first, second] = [filled(), filled()]
    const one = statements(first, all([count(first)]))
    const many = Array.from({ length: 20 }, () => count(second))
    expect(one).toBeGreaterThan(10)
    expect(statements(second, all(many))).toBe(one)
  })

  it('a range at an old revision costs by its keys, not by what came later', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(50, 50)), 50)
    const old = range('k/', 'l', { revision: replica.store.revision })
    replica.applyAll(entriesOf(puts(10_000, 50)), 500)
    expect(rowsRead(replica, () => finish(replica.store.read(old)))).toBeLessThan(50 * 12)
    const { kvs, count } = finish(replica.store.read(old))
    expect([kvs.length, count]).toEqual([50, 50])
    expect(kvs.every((kv) => kv.version === 1)).toBe(true)
  })

  it('what lies together in the history is read once for a range at an old revision', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(2000, 1000)), 500)
    const old = range('k/', 'l', { revision: 1001 })
    expect(finish(replica.store.read(old)).kvs.length).toBe(1000)
    const some = range('k/', 'l', { revision: 1002 })
    expect(rowsRead(replica, () => finish(replica.store.read(some)))).toBeLessThan(1000 + 100)
  })

  it('a transaction asks once for all the keys that it puts', () => {
    const replica = new Replica()
    const all = txn(
      [],
      Array.from({ length: 100 }, (_, i) => put(`k/${i}`, '1')),
    )
    expect(statements(replica, () => replica.applyAll(entriesOf([all]), 1))).toBe(1)
  })

  it('keys deleted long ago cost a range little once they are compacted, and nothing but their tombstones before', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(2000, 2000)), 500)
    replica.apply(del('k/', 'l'))
    replica.apply(put('k/x', '1'))
    expect(finish(replica.store.read(range('k/', 'l'))).count).toBe(1)
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    expect(rowsRead(replica, () => finish(replica.store.read(range('k/', 'l'))))).toBeLessThan(5)
  })

  it('the first key behind very many that a state does not see costs few statements', () => {
    const replica = new Replica()
    const few = { ...range('k/', 'l'), limit: 1 }
    const first = (more = {}) => {
      const response = finish(replica.store.read({ ...few, ...more }))
      return response.kvs.map(({ key }) => Buffer.from(key).toString())
    }
    replica.apply(put('k/z', '1'))
    const before = replica.store.revision
    replica.applyAll(entriesOf(puts(20_000, 20_000)), 500)
    // The other keys are younger than the state.
    expect(
      statements(replica, () => expect(first({ revision: before })).toEqual(['k/z'])),
    ).toBeLessThan(50)
    const full = replica.store.revision
    replica.apply(del('k/', 'k/z'))
    // They are deleted by the very revision that is read.
    expect(statements(replica, () => expect(first()).toEqual(['k/z']))).toBeLessThan(50)
    replica.apply(put('k/zz', '1'))
    const last = { sortOrder: SortOrder.Descend, sortTarget: SortTarget.Key }
    expect(first(last)).toEqual(['k/zz'])
    replica.apply(del('k/zz'))
    replica.apply(put('k', '1'))
    expect(statements(replica, () => expect(first()).toEqual(['k/z']))).toBeLessThan(50)
    const backwards = { ...last, key: Buffer.from('k'), rangeEnd: Buffer.from('k/z') }
    expect(statements(replica, () => expect(first(backwards)).toEqual(['k']))).toBeLessThan(50)
    expect(first({ revision: full })).toEqual(['k/0'])
  })

  it('a deletion goes past what is deleted already, and a lease gives up its keys, page by page', () => {
    const replica = new Replica()
    replica.apply(grant(5n))
    replica.applyAll(entriesOf(puts(20_000, 20_000, { lease: 5n as LeaseId })), 500)
    replica.apply(put('k/z', '1'))
    const revoke = { kind: 'leaseRevoke', id: 5n as LeaseId } as const
    expect(statements(replica, () => replica.apply(revoke))).toBeLessThan(1000)
    expect(finish(replica.store.read(range('k/', 'l'))).count).toBe(1)
    expect([...replica.sql.query('SELECT * FROM lease_key')]).toEqual([])
    const deletion = () =>
      expect(replica.apply(del('k/', 'l')).ops).toEqual([{ sub: 0, changed: 1 }])
    expect(statements(replica, deletion)).toBeLessThan(50)
  })

  it('a compare of very many keys asks for a page of them at a time', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(5000, 5000)), 500)
    replica.sql.transaction(() => replica.store.flush())
    const all = {
      key: Buffer.from('k/'),
      rangeEnd: Buffer.from('k0'),
      target: CompareTarget.Value,
      result: CompareResult.NotEqual,
      operand: Buffer.from('x'),
    }
    const compare = () => expect(replica.apply(txn([all], []), 512).branches).toEqual([true])
    expect(statements(replica, compare)).toBeLessThan(20)
  })

  it('history of one revision does not read the rest', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(5000, 100)), 10)
    const from = replica.store.revision as Revision
    expect(rowsRead(replica, () => finish(replica.store.history(from)))).toBeLessThan(20)
  })

  it('the applied index and the data are one commit: a batch that is lost is lost whole', () => {
    const replica = new Replica()
    replica.applyAll(entriesOf(puts(10, 10)), 10)
    replica.sql.transaction(() => replica.store.flush())
    const { revision, appliedIndex } = replica.store
    expect(() =>
      replica.sql.transaction(() => {
        const batch = replica.store.beginBatch()
        batch.write((appliedIndex + 1) as never, null, put('k/1', 'lost'), 100)
        batch.finish()
        throw new Error('power')
      }),
    ).toThrow('power')
    const again = openStore(replica.sql)
    expect([again.revision, again.appliedIndex]).toEqual([revision, appliedIndex])
  })
})
