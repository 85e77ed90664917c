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
import { compaction, del, put, range, txn } from './requests.ts'
import { finish, NOW, requestIdOf, TestDb } from './test-db.ts'

function applyMany(db: TestDb, requests: WriteRequest[]): void {
  db.applyAll(
    requests.map((request) => ({ request, id: null })),
    100,
  )
}

const versions = (db: TestDb) => storedVersions(db.sql).length
const rows = (db: TestDb) => Number([...db.sql.query('SELECT count(*) FROM history')][0]?.[0])
const bytes = (db: TestDb) =>
  Number([...db.sql.query('SELECT sum(length(versions)) FROM history')][0]?.[0])

// Allow extra time on a busy machine.
vi.setConfig({ testTimeout: 60_000 })

describe('physical compaction', () => {
  it('merges the rows of surviving versions, and shrinks them as those versions are removed', {
    tags: 'slow',
  }, () => {
    const db = new TestDb(10)
    const n = 6000
    const key = (i: number) => `key/${String(i).padStart(6, '0')}`
    applyMany(
      db,
      Array.from({ length: n }, (_, i) => put(key(i), 'v')),
    )
    const unmerged = bytes(db)
    db.apply(compaction(db.store.revision))
    db.compactAll()
    expect(versions(db)).toBe(n)
    expect(rows(db)).toBeLessThan(20)
    expect(bytes(db)).toBeLessThan(unmerged * 2)
    const merged = bytes(db)
    // Delete nine tenths of the keys over several rounds.
    for (let round = 1; round < 10; round++) {
      applyMany(
        db,
        Array.from({ length: n / 10 }, (_, i) => del(key(10 * i + round))),
      )
      const hash = finish(db.store.hashKV(0), 1e6).hash
      db.apply(compaction(db.store.revision))
      while (!db.sql.transaction(() => db.store.compactSlice(500, NOW))) db.crash()
      expect(hash).toBeGreaterThan(0)
      expect(db.store.physicalDone(db.store.compactRevision)).toBe(true)
    }
    const live = finish(db.store.read(range('key/', 'key0', { countOnly: true }))).count
    expect(live).toBe(n / 10)
    expect(bytes(db)).toBeLessThan(merged / 2)
    expect(rows(db)).toBeLessThan(40)
  })

  it('leaves the hash unchanged while it runs and afterward', { tags: 'slow' }, () => {
    const db = new TestDb(5)
    applyMany(
      db,
      Array.from({ length: 3000 }, (_, i) =>
        i % 7 ? put(`k/${i % 400}`, `${i}`) : del(`k/${(i * 3) % 400}`),
      ),
    )
    const at = db.store.revision - 500
    db.apply(compaction(at))
    const want = [0, at, at + 100].map((revision) => finish(db.store.hashKV(revision), 1e6))
    let slices = 0
    const job = db.store.hashKV(0)
    while (!db.sql.transaction(() => db.store.compactSlice(60, NOW))) {
      if (slices++ % 3 !== 0) continue
      expect([0, at, at + 100].map((revision) => finish(db.store.hashKV(revision), 1e6))).toEqual(
        want,
      )
      expect(job.step(1, 1e6)).toBe(null)
    }
    expect(slices).toBeGreaterThan(5)
    expect([0, at, at + 100].map((revision) => finish(db.store.hashKV(revision), 1e6))).toEqual(
      want,
    )
    // The same holds for a job that started before the compaction.
    expect(finish(job, 1e6)).toEqual(want[0])
  })

  it('terminates if an earlier incarnation removed only part of a revision', () => {
    const db = new TestDb(10)
    const keys = Array.from({ length: 30 }, (_, i) => `${i}`)
    const large = 'v'.repeat(5000) // Large enough that adjacent rows are not merged.
    for (const key of keys) {
      const puts = ['a', 'b', 'c'].map((name) => put(`${name}${key}`, large))
      db.apply(txn([], puts))
      db.sql.transaction(() => db.store.flush())
    }
    db.apply(compaction(db.store.revision))
    db.compactAll()
    for (const name of ['b', 'c'])
      applyMany(
        db,
        keys.map((key) => put(`${name}${key}`, '')),
      )
    db.apply(compaction(db.store.revision))
    const before = versions(db)
    const slice = (rows: number) => db.sql.transaction(() => db.store.compactSlice(rows, NOW))
    while (versions(db) > before - keys.length) expect(slice(4)).toBe(false)
    db.crash()
    let queries = 0
    const { query } = db.sql
    db.sql.query = (...args) => {
      if (++queries > 10_000) throw new Error('compaction did not terminate')
      return query.apply(db.sql, args)
    }
    while (!slice(4));
    expect(versions(db)).toBe(3 * keys.length)
  })

  it('waits for a pin until it expires', () => {
    const db = new TestDb()
    applyMany(db, [put('a', '1'), put('a', '2'), put('a', '3'), put('a', '4'), compaction(4)])
    db.store.pin(2 as never, NOW + 5)
    const slice = (now: number) => db.sql.transaction(() => db.store.compactSlice(100, now))
    while (!slice(NOW));
    expect([versions(db), db.store.physicalDone(2), db.store.physicalDone(4)]).toEqual([
      4,
      true,
      false,
    ])
    while (!slice(NOW + 5));
    expect([versions(db), db.store.physicalDone(4)]).toEqual([2, true])
  })

  it('ignores a pin that was set before the clock went backward', () => {
    const db = new TestDb()
    applyMany(db, [put('a', '1'), put('a', '2'), put('a', '3'), put('a', '4'), compaction(4)])
    db.store.pin(2 as never, NOW + MAX_HOLD_MS + 1)
    while (!db.sql.transaction(() => db.store.compactSlice(100, NOW)));
    expect([versions(db), db.store.physicalDone(4)]).toEqual([2, true])
  })

  it('finishes immediately if there is nothing to do', () => {
    const db = new TestDb()
    expect(db.store.compactSlice(1, NOW)).toBe(true)
    db.apply(compaction(0))
    expect(db.store.compactSlice(1, NOW)).toBe(true)
    expect(db.store.physicalDone(0)).toBe(true)
  })

  it("terminates if the previous pass removed a row's last version", () => {
    const db = new TestDb()
    const large = 'x'.repeat(15_000)
    const rows = [
      [txn([], [put('a', large), put('b', '1')])],
      [put('c', large), compaction(3)],
      // The row that overwrites b extends past the compacted revision.
      [put('b', '2'), put('c', large), compaction(4)],
      [put('d', '1'), compaction(6)],
    ]
    for (const requests of rows) {
      applyMany(db, requests)
      db.sql.transaction(() => db.store.flush())
      let slices = 0
      const slice = () => db.store.compactSlice(100, NOW)
      while (!db.sql.transaction(slice)) expect(++slices).toBeLessThan(100)
    }
    expect(versions(db)).toBe(4)
  })

  it('keeps the versions that follow a row into which an older revision was merged', () => {
    const db = new TestDb()
    const write = (...sizes: readonly (readonly [string, number])[]) => {
      const ops = sizes.map(([key, size]) => put(key, 'v'.repeat(size)))
      db.applyAll([{ request: txn([], ops), id: requestIdOf(db.store.revision) }], 1)
      db.sql.transaction(() => db.store.flush())
    }
    const overwrite = (key: string) => {
      write([key, 1])
      db.apply(compaction(db.store.revision))
      db.compactAll()
    }
    write(['a', 14_000], ['b', 1])
    write(['c', 5000])
    // This writes two rows. The first ends with d, and the second holds e.
    write(['d', 17_000], ['e', 17_000])
    overwrite('d') // c is merged into the row that held d.
    overwrite('c') // That row now holds only log entries.
    overwrite('a') // b is merged into it.
    expect(finish(db.store.read(range('e'))).kvs[0]?.value).toHaveLength(17_000)
  })

  it('works in bounded slices on a key with many versions', () => {
    const db = new TestDb(10)
    applyMany(
      db,
      Array.from({ length: 5000 }, (_, i) => put('hot', `${i}`)),
    )
    db.apply(compaction(db.store.revision))
    let peak = 0
    for (let done = false; !done; ) {
      const before = db.sql.rowsRead
      done = db.sql.transaction(() => db.store.compactSlice(200, NOW))
      peak = Math.max(peak, db.sql.rowsRead - before)
    }
    expect(versions(db)).toBe(1)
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
  const db = new TestDb()
  const { sql, store } = db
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
  db.apply(compaction(6))
  db.compactAll()
  const kvs = finish(store.read(range('a', 'c'))).kvs
  expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual([
    '6'.repeat(1000),
    '5'.repeat(1000),
  ])
})

it('does not keep removed large values in memory', { tags: 'slow' }, () => {
  const db = new TestDb()
  for (let i = 0; i < 40; i++) {
    db.apply({ ...put('k', ''), value: new Uint8Array(2 ** 20) })
    db.log.length = 0
  }
  db.apply(compaction(db.store.revision))
  const before = liveBufferMiB()
  let peak = 0
  const run = db.sql.run.bind(db.sql)
  db.sql.run = (text, ...bindings) => {
    peak = Math.max(peak, liveBufferMiB())
    run(text, ...bindings)
  }
  db.compactAll()
  expect(peak - before).toBeLessThan(16)
})
