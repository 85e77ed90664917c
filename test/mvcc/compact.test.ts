import { describe, expect, it, vi } from 'vitest'
import { MAX_HOLD_MS } from '../../src/limits.ts'
import {
  encodeEntries,
  NO_LINKS,
  RecordWriter,
  Result,
  SNAPSHOT_FORMAT,
  type WriteRequest,
} from '../../src/mvcc/index.ts'
import { quorate } from '../../src/proto/generated/storage.js'
import { logIndex, NO_LEASE, revision } from '../../src/types.ts'
import { liveBufferMiB } from '../harness/memory.ts'
import { storedVersions } from '../harness/versions.ts'
import { finish, NOW, Replica, requestIdOf } from './replica.ts'
import { compaction, del, put, range, txn } from './requests.ts'

function applyMany(replica: Replica, requests: WriteRequest[]): void {
  replica.applyAll(
    requests.map((request) => ({ request, id: null })),
    100,
  )
}

const versions = (replica: Replica) => storedVersions(replica.sql).length
const rows = (replica: Replica) =>
  Number([...replica.sql.query('SELECT count(*) FROM history')][0]?.[0])
const bytes = (replica: Replica) =>
  Number([...replica.sql.query('SELECT sum(length(versions)) FROM history')][0]?.[0])

// Allow extra time on a busy machine.
vi.setConfig({ testTimeout: 60_000 })

describe('physical compaction', () => {
  it('merges the rows of surviving versions, and shrinks them as those versions are removed', () => {
    const replica = new Replica(10)
    const n = 6000
    const key = (i: number) => `key/${String(i).padStart(6, '0')}`
    applyMany(
      replica,
      Array.from({ length: n }, (_, i) => put(key(i), 'v')),
    )
    const unmerged = bytes(replica)
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    expect(versions(replica)).toBe(n)
    expect(rows(replica)).toBeLessThan(20)
    expect(bytes(replica)).toBeLessThan(unmerged * 2)
    const merged = bytes(replica)
    // Delete nine tenths of the keys over several rounds.
    for (let round = 1; round < 10; round++) {
      applyMany(
        replica,
        Array.from({ length: n / 10 }, (_, i) => del(key(10 * i + round))),
      )
      const hash = finish(replica.store.hashKV(0), 1e6).hash
      replica.apply(compaction(replica.store.revision))
      while (!replica.sql.transaction(() => replica.store.compactSlice(500, NOW))) replica.crash()
      expect(hash).toBeGreaterThan(0)
      expect(replica.store.physicalDone(replica.store.compactRevision)).toBe(true)
    }
    const live = finish(replica.store.read(range('key/', 'key0', { countOnly: true }))).count
    expect(live).toBe(n / 10)
    expect(bytes(replica)).toBeLessThan(merged / 2)
    expect(rows(replica)).toBeLessThan(40)
  })

  it('leaves the hash unchanged while it runs and afterward', () => {
    const replica = new Replica(5)
    applyMany(
      replica,
      Array.from({ length: 3000 }, (_, i) =>
        i % 7 ? put(`k/${i % 400}`, `${i}`) : del(`k/${(i * 3) % 400}`),
      ),
    )
    const at = replica.store.revision - 500
    replica.apply(compaction(at))
    const want = [0, at, at + 100].map((revision) => finish(replica.store.hashKV(revision), 1e6))
    let slices = 0
    const job = replica.store.hashKV(0)
    while (!replica.sql.transaction(() => replica.store.compactSlice(60, NOW))) {
      if (slices++ % 3 !== 0) continue
      expect(
        [0, at, at + 100].map((revision) => finish(replica.store.hashKV(revision), 1e6)),
      ).toEqual(want)
      expect(job.step(1, 1e6)).toBe(null)
    }
    expect(slices).toBeGreaterThan(5)
    expect(
      [0, at, at + 100].map((revision) => finish(replica.store.hashKV(revision), 1e6)),
    ).toEqual(want)
    // The same holds for a job that started before the compaction.
    expect(finish(job, 1e6)).toEqual(want[0])
  })

  it('terminates if an earlier incarnation removed only part of a revision', () => {
    const replica = new Replica(10)
    const keys = Array.from({ length: 30 }, (_, i) => `${i}`)
    const large = 'v'.repeat(5000) // Large enough that adjacent rows are not merged.
    for (const key of keys) {
      const puts = ['a', 'b', 'c'].map((name) => put(`${name}${key}`, large))
      replica.apply(txn([], puts))
      replica.sql.transaction(() => replica.store.flush())
    }
    replica.apply(compaction(replica.store.revision))
    replica.compactAll()
    for (const name of ['b', 'c'])
      applyMany(
        replica,
        keys.map((key) => put(`${name}${key}`, '')),
      )
    replica.apply(compaction(replica.store.revision))
    const before = versions(replica)
    const slice = (rows: number) =>
      replica.sql.transaction(() => replica.store.compactSlice(rows, NOW))
    while (versions(replica) > before - keys.length) expect(slice(4)).toBe(false)
    replica.crash()
    let queries = 0
    const { query } = replica.sql
    replica.sql.query = (...args) => {
      if (++queries > 10_000) throw new Error('compaction did not terminate')
      return query.apply(replica.sql, args)
    }
    while (!slice(4));
    expect(versions(replica)).toBe(3 * keys.length)
  })

  it('waits for a pin until it expires', () => {
    const replica = new Replica()
    applyMany(replica, [put('a', '1'), put('a', '2'), put('a', '3'), put('a', '4'), compaction(4)])
    replica.store.pin(2 as never, NOW + 5)
    const slice = (now: number) =>
      replica.sql.transaction(() => replica.store.compactSlice(100, now))
    while (!slice(NOW));
    expect([
      versions(replica),
      replica.store.physicalDone(2),
      replica.store.physicalDone(4),
    ]).toEqual([4, true, false])
    while (!slice(NOW + 5));
    expect([versions(replica), replica.store.physicalDone(4)]).toEqual([2, true])
  })

  it('ignores a pin that was set before the clock went backward', () => {
    const replica = new Replica()
    applyMany(replica, [put('a', '1'), put('a', '2'), put('a', '3'), put('a', '4'), compaction(4)])
    replica.store.pin(2 as never, NOW + MAX_HOLD_MS + 1)
    while (!replica.sql.transaction(() => replica.store.compactSlice(100, NOW)));
    expect([versions(replica), replica.store.physicalDone(4)]).toEqual([2, true])
  })

  it('finishes immediately if there is nothing to do', () => {
    const replica = new Replica()
    expect(replica.store.compactSlice(1, NOW)).toBe(true)
    replica.apply(compaction(0))
    expect(replica.store.compactSlice(1, NOW)).toBe(true)
    expect(replica.store.physicalDone(0)).toBe(true)
  })

  it("terminates if the previous pass removed a row's last version", () => {
    const replica = new Replica()
    const large = 'x'.repeat(15_000)
    const rows = [
      [txn([], [put('a', large), put('b', '1')])],
      [put('c', large), compaction(3)],
      // The row that overwrites b extends past the compacted revision.
      [put('b', '2'), put('c', large), compaction(4)],
      [put('d', '1'), compaction(6)],
    ]
    for (const requests of rows) {
      applyMany(replica, requests)
      replica.sql.transaction(() => replica.store.flush())
      let slices = 0
      const slice = () => replica.store.compactSlice(100, NOW)
      while (!replica.sql.transaction(slice)) expect(++slices).toBeLessThan(100)
    }
    expect(versions(replica)).toBe(4)
  })

  it('keeps the versions that follow a row into which an older revision was merged', () => {
    const replica = new Replica()
    const write = (...sizes: readonly (readonly [string, number])[]) => {
      const ops = sizes.map(([key, size]) => put(key, 'v'.repeat(size)))
      replica.applyAll([{ request: txn([], ops), id: requestIdOf(replica.store.revision) }], 1)
      replica.sql.transaction(() => replica.store.flush())
    }
    const overwrite = (key: string) => {
      write([key, 1])
      replica.apply(compaction(replica.store.revision))
      replica.compactAll()
    }
    write(['a', 14_000], ['b', 1])
    write(['c', 5000])
    // This writes two rows. The first ends with d, and the second holds e.
    write(['d', 17_000], ['e', 17_000])
    overwrite('d') // c is merged into the row that held d.
    overwrite('c') // That row now holds only log entries.
    overwrite('a') // b is merged into it.
    expect(finish(replica.store.read(range('e'))).kvs[0]?.value).toHaveLength(17_000)
  })

  it('works in bounded slices on a key with many versions', () => {
    const replica = new Replica(10)
    applyMany(
      replica,
      Array.from({ length: 5000 }, (_, i) => put('hot', `${i}`)),
    )
    replica.apply(compaction(replica.store.revision))
    let peak = 0
    for (let done = false; !done; ) {
      const before = replica.sql.rowsRead
      done = replica.sql.transaction(() => replica.store.compactSlice(200, NOW))
      peak = Math.max(peak, replica.sql.rowsRead - before)
    }
    expect(versions(replica)).toBe(1)
    expect(peak).toBeLessThan(1000)
  })
})

it('keeps live versions when a removed version has a sub-revision of 2^24', () => {
  // Making 2^24 changes would take too long, so import the version in a snapshot.
  const writer = new RecordWriter()
  const add = (key: string, rev: number, sub: number, created = rev, version = 1) => {
    const [at, createRev] = [revision(rev), revision(created)]
    // Too large to be stored inline in the key's row.
    const [k, value] = [Buffer.from(key), Buffer.from(`${rev}`.repeat(1000))]
    writer.add({ key: k, rev: at, sub, createRev, version, lease: NO_LEASE, value }, NO_LINKS)
  }
  add('a', 4, 2 ** 24)
  add('b', 5, 0)
  add('a', 6, 0, 4, 2)
  const replica = new Replica()
  const { sql, store } = replica
  const all = { index: logIndex(1), revision: revision(6), compactRevision: revision(-1) }
  const none = {
    fromRevision: revision(0),
    fromIndex: logIndex(0),
    unpurged: false,
    withKeys: false,
  }
  sql.transaction(() => store.beginImport(Uint8Array.of(1), { ...all, ...none }))
  while (!sql.transaction(() => store.importSlice(100))) {}
  const entry = {
    index: logIndex(1),
    requestId: new Uint8Array(0),
    result: Result.Ok,
    wrote: false,
  }
  const entries = encodeEntries(revision(6), [entry])
  const rows = [
    { rev: 6, idx: 1, versions: writer.take() },
    { rev: 6, idx: 1, entries },
  ]
  const data = quorate.storage.SnapshotChunk.encode({ format: SNAPSHOT_FORMAT, rows }).finish()
  expect(sql.transaction(() => store.importChunk(data))).toBe(true)
  replica.apply(compaction(6))
  replica.compactAll()
  const kvs = finish(store.read(range('a', 'c'))).kvs
  expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual([
    '6'.repeat(1000),
    '5'.repeat(1000),
  ])
})

it('does not keep removed large values in memory', () => {
  const replica = new Replica()
  for (let i = 0; i < 40; i++) {
    replica.apply({ ...put('k', ''), value: new Uint8Array(2 ** 20) })
    replica.log.length = 0
  }
  replica.apply(compaction(replica.store.revision))
  const before = liveBufferMiB()
  let peak = 0
  const run = replica.sql.run.bind(replica.sql)
  replica.sql.run = (text, ...bindings) => {
    peak = Math.max(peak, liveBufferMiB())
    run(text, ...bindings)
  }
  replica.compactAll()
  expect(peak - before).toBeLessThan(16)
})
