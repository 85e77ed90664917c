import { describe, expect, it } from 'vitest'
import {
  BACKUP_START,
  type Backup,
  decodeSnapshotHeader,
  type Export,
  encodeSnapshotHeader,
  type WriteRequest,
} from '../../src/mvcc/index.ts'
import type { BackupPosition } from '../../src/mvcc/snapshot/backup.ts'
import { decodeRecords, recordToVersion } from '../../src/mvcc/tables/record.ts'
import { quorate } from '../../src/proto/generated/storage.js'
import type { LeaseId, LogIndex } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import {
  anyWriteOrRollback,
  compaction,
  del,
  grant,
  history,
  LEASES,
  put,
  range,
  revoke,
  txn,
} from './requests.ts'
import {
  allChanges,
  catchEtcdError,
  type Entry,
  finish,
  leaseKeys,
  NOW,
  requestIdOf,
  TestDb,
} from './test-db.ts'

const RUNS = rounds(30, 500)
const WINDOW = 6
const { storage } = quorate
const ID = new Uint8Array([1])

function numbered(requests: readonly WriteRequest[], from = 0): Entry[] {
  return requests.map((request, i) => ({
    request,
    id: requestIdOf(from + i + 1),
    stamp: { time: NOW + from + i, user: `user${i % 3}` },
  }))
}

interface Transfer {
  readonly sender: TestDb
  readonly state: Export
  readonly receiver: TestDb
  readonly rows: number
  readonly bytes: number
}

/** Transfers chunks until the import is complete. Calls `between` after each step but the last. */
function transfer(s: Transfer, between: (chunk: number) => void): void {
  const { sender, state, receiver } = s
  for (let n = 0; ; n++) {
    const importing = receiver.store.importing
    if (importing === null) return
    if (importing.clearing) receiver.sql.transaction(() => receiver.store.importSlice(s.rows))
    else {
      const chunk = state.chunk(importing.cursor, s.rows, s.bytes)
      if (receiver.sql.transaction(() => receiver.store.importChunk(chunk.data))) {
        expect(chunk.next).toBe(null)
        return
      }
    }
    between(n)
    expect(sender.store.appliedIndex).toBeGreaterThanOrEqual(state.header.index)
  }
}

/** Returns the total number of rows in the tables with the given suffix. */
function countRows({ sql }: TestDb, suffix: string): number {
  return ['key', 'history', 'lease', 'lease_key', 'lease_stage', 'auth', 'auth_stage']
    .map((table) => Number([...sql.query(`SELECT count(*) FROM ${table}${suffix}`)][0]?.[0]))
    .reduce((a, b) => a + b)
}

/** Returns all of a store's observable state, excluding the progress of physical compaction. */
function observableState(r: TestDb, ids: number): unknown {
  const { store } = r
  const states = []
  for (
    let revision = Math.max(1, store.compactRevision, store.revision - 30);
    revision <= store.revision;
    revision++
  ) {
    states.push(finish(store.read(range('\0', '\0', { revision }))).kvs)
  }
  const { hash, compactRevision } = finish(store.hashKV(0))
  return {
    index: store.appliedIndex,
    revision: store.revision,
    compactRevision,
    hash,
    states,
    changes: allChanges(store, history('\0', '\0')),
    leases: store.leases(null, 1000),
    leaseKeys: LEASES.map((id) => [...leaseKeys(store, id as LeaseId)]),
    recent: Array.from({ length: ids }, (_, i) => store.recent(requestIdOf(i + 1))),
  }
}

/** Returns the combined contents of a backup's chunks, independent of chunk boundaries. */
function readBackup(backup: Backup, rows: number, bytes: number): unknown {
  const all = { versions: [] as unknown[], leases: [] as unknown[], auth: [] as unknown[] }
  for (let at: BackupPosition | null = BACKUP_START; at !== null; ) {
    const { data, next } = backup.chunk(at, false, rows, bytes)
    const chunk = storage.BackupChunk.decode(data)
    for (const records of chunk.versions)
      all.versions.push(...decodeRecords(records).map(recordToVersion))
    all.leases.push(...chunk.leases)
    all.auth.push(...chunk.auth)
    at = next
  }
  return all
}

/** Returns the combined contents of an export's chunks, independent of chunk boundaries. */
function readExport(state: Export, rows: number, bytes: number): unknown {
  const all = { versions: [] as unknown[], leases: [] as string[] }
  for (let cursor: Uint8Array | null = new Uint8Array(0); cursor !== null; ) {
    const { data, next } = state.chunk(cursor, rows, bytes)
    const chunk = storage.SnapshotChunk.decode(data)
    for (const { versions } of chunk.rows)
      all.versions.push(...decodeRecords(versions ?? new Uint8Array(0)).map(recordToVersion))
    // Ignore the order, because leases revoked during the export come last.
    all.leases.push(...chunk.leases.map((lease) => JSON.stringify(lease)))
    all.leases.sort()
    cursor = next
  }
  return all
}

const plan = fc.record({
  first: fc.array(anyWriteOrRollback, { minLength: 3, maxLength: 40, size: 'max' }),
  shared: fc.integer({ min: 0, max: 100 }),
  after: fc.array(anyWriteOrRollback, { minLength: 10, maxLength: 30, size: 'max' }),
  full: fc.boolean(),
  compactBefore: fc.boolean(),
  rows: fc.constantFrom(1, 3, 1000),
  bytes: fc.constantFrom(1, 200, 100_000),
  groups: fc.constantFrom(1, 2, 7),
  crash: fc.array(fc.boolean(), { minLength: 10, maxLength: 10 }),
})

describe('a snapshot', () => {
  it("reproduces the sender's state while the sender keeps writing and the receiver crashes", {
    tags: 'slow',
  }, () => {
    let incremental = 0
    fc.assert(
      fc.property(plan, (p) => {
        const requests: WriteRequest[] = [
          grant(LEASES[0] as bigint),
          grant(LEASES[2] as bigint),
          ...p.first,
        ]
        const sender = new TestDb(WINDOW)
        const receiver = new TestDb(WINDOW)
        const reference = new TestDb(WINDOW)
        const entries = numbered(requests)
        const shared = p.full && p.shared < 30 ? 0 : Math.floor((p.shared / 100) * entries.length)
        sender.applyAll(entries, p.groups)
        receiver.applyAll(entries.slice(0, shared), 3)
        reference.applyAll(entries, 1)
        if (p.compactBefore) sender.compactAll(2)
        const from = p.full
          ? null
          : { revision: receiver.store.revision, index: receiver.store.appliedIndex }
        const state = sender.store.beginExport(from, NOW + 1)
        if (state.header.fromRevision > 0) incremental++
        const header = decodeSnapshotHeader(encodeSnapshotHeader(state.header))
        const before = receiver.store.revision
        receiver.sql.transaction(() => receiver.store.beginImport(ID, header))
        const later = numbered(p.after, entries.length)
        let applied = 0
        transfer({ sender, state, receiver, rows: p.rows, bytes: p.bytes }, (n) => {
          if (p.crash[n % 10]) receiver.crash()
          expect(receiver.store.restoring).toBe(false)
          expect(receiver.store.revision).toBe(before)
          expect(receiver.store.isWritable).toBe(header.fromRevision === 0)
          if (!receiver.store.isWritable) expect(() => receiver.store.beginBatch()).toThrow()
          const entry = later[applied]
          if (entry !== undefined) {
            sender.applyAll([entry], 1)
            applied++
          }
          sender.sql.transaction(() => sender.store.compactSlice(2, NOW))
        })
        state.close()
        receiver.crash()
        const all = entries.length + later.length
        expect(observableState(receiver, entries.length)).toEqual(
          observableState(reference, entries.length),
        )
        // Both stores must stay identical as they apply the rest of the log.
        for (const r of [receiver, reference]) r.applyAll(later, 4)
        sender.applyAll(later.slice(applied), 1)
        expect(observableState(receiver, all)).toEqual(observableState(reference, all))
        for (const r of [receiver, reference, sender]) r.compactAll(5)
        const rows = (r: TestDb) => r.versions()
        expect(rows(receiver)).toEqual(rows(reference))
        expect(rows(receiver)).toEqual(rows(sender))
        expect(observableState(receiver, all)).toEqual(observableState(sender, all))
      }),
      { numRuns: RUNS },
    )
    expect(incremental).toBeGreaterThan(RUNS / 5)
  })

  it("preserves the receiver's open exports if incremental, and fails them if full", {
    tags: 'slow',
  }, () => {
    let kept = 0
    let ended = 0
    fc.assert(
      fc.property(plan, (p) => {
        const entries = numbered([
          grant(LEASES[0] as bigint),
          grant(LEASES[2] as bigint),
          ...p.first,
        ])
        const later = numbered(
          [...p.after, revoke(LEASES[0] as bigint), grant(LEASES[0] as bigint)],
          entries.length,
        )
        const sender = new TestDb(WINDOW)
        const receiver = new TestDb(WINDOW)
        for (const r of [sender, receiver]) r.applyAll(entries, p.groups)
        const backup = receiver.store.beginBackup(NOW + 1)
        const state = receiver.store.beginExport(null, NOW + 1)
        const before = [readBackup(backup, p.rows, p.bytes), readExport(state, p.rows, p.bytes)]
        sender.applyAll(later, 3)
        const from = { revision: receiver.store.revision, index: receiver.store.appliedIndex }
        const sent = sender.store.beginExport(p.full ? null : from, NOW + 1)
        receiver.sql.transaction(() => receiver.store.beginImport(ID, sent.header))
        transfer({ sender, state: sent, receiver, rows: p.rows, bytes: p.bytes }, () => {})
        const after = () => [
          readBackup(backup, p.rows, p.bytes),
          readExport(state, p.rows, p.bytes),
        ]
        if (sent.header.fromRevision === 0) {
          expect(catchEtcdError(after)).toMatchObject({ code: 11 })
          ended++
        } else {
          expect(after()).toEqual(before)
          kept++
        }
      }),
      { numRuns: RUNS },
    )
    expect(Math.min(kept, ended)).toBeGreaterThan(RUNS / 20)
  })

  it('keeps the old state usable until the last chunk of a full import, despite crashes', {
    tags: 'slow',
  }, () => {
    let used = 0
    fc.assert(
      fc.property(plan, (p) => {
        const entries = numbered([
          grant(LEASES[0] as bigint),
          grant(LEASES[2] as bigint),
          ...p.first,
          ...p.after,
        ])
        const sender = new TestDb(WINDOW)
        const receiver = new TestDb(WINDOW)
        const reference = new TestDb(WINDOW)
        sender.applyAll(entries, p.groups)
        let applied = Math.floor((p.shared / 200) * entries.length)
        for (const r of [receiver, reference]) r.applyAll(entries.slice(0, applied), 3)
        const state = sender.store.beginExport(null, NOW + 1)
        receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
        transfer({ sender, state, receiver, rows: p.rows, bytes: p.bytes }, (n) => {
          if (p.crash[n % 10]) receiver.crash()
          if (n % 3 === 0 && applied < entries.length - 1) {
            const next = entries.slice(applied, ++applied)
            for (const r of [receiver, reference]) r.applyAll(next, 1)
            used++
          }
          if (n % 4 === 0) for (const r of [receiver, reference]) r.compactAll(p.rows)
          expect(observableState(receiver, entries.length)).toEqual(
            observableState(reference, entries.length),
          )
        })
        reference.applyAll(entries.slice(applied), 2)
        for (const crashes of [false, true]) {
          if (crashes) receiver.crash()
          expect(observableState(receiver, entries.length)).toEqual(
            observableState(reference, entries.length),
          )
        }
        while (!receiver.sql.transaction(() => receiver.store.removeSlice(p.rows))) receiver.crash()
        expect(receiver.store.hasTwoStates).toBe(false)
        expect(countRows(receiver, '_spare')).toBe(0)
        expect(observableState(receiver, entries.length)).toEqual(
          observableState(sender, entries.length),
        )
      }),
      { numRuns: RUNS / 2 },
    )
    expect(used).toBeGreaterThan(RUNS)
  })

  it('imports correctly from an older sender that does not send key rows', () => {
    const entries = numbered([
      grant(LEASES[0] as bigint),
      ...Array.from({ length: 60 }, (_, i) =>
        i % 7 === 3
          ? del(`k${i % 9}`)
          : put(`k${i % 9}`, `${i}`, i % 5 ? {} : { lease: LEASES[0] as LeaseId }),
      ),
      compaction(20),
    ])
    const sender = new TestDb(WINDOW)
    const receiver = new TestDb(WINDOW)
    sender.applyAll(entries, 5)
    const state = sender.store.beginExport(null, NOW + 1)
    const header = { ...state.header, withKeys: false }
    receiver.sql.transaction(() => receiver.store.beginImport(ID, header))
    for (let n = 0; receiver.store.importing !== null; n++) {
      const { cursor, clearing } = receiver.store.importing
      const { data } = state.chunk(cursor, 2, 100)
      const chunk = storage.SnapshotChunk.decode(data)
      const before = storage.SnapshotChunk.encode({
        ...chunk,
        keys: null,
        rows: chunk.rows.map((row) => ({ ...row, sub: 0 })),
      }).finish()
      receiver.sql.transaction(() =>
        clearing ? receiver.store.importSlice(9) : receiver.store.importChunk(before),
      )
      // After a crash, the receiver no longer knows which keys arrived and must look them all up.
      if (n % 5 === 4) receiver.crash()
    }
    expect(observableState(receiver, entries.length)).toEqual(
      observableState(sender, entries.length),
    )
  })

  it('replaces the old state in place if there is no space for both', () => {
    const value = 'v'.repeat(2000)
    const entries = numbered(Array.from({ length: 60 }, (_, i) => put(`k${i % 40}`, value + i)))
    const sender = new TestDb(WINDOW)
    const receiver = new TestDb(WINDOW, { twoStatesBytes: 1 })
    sender.applyAll(entries, 5)
    receiver.applyAll(entries.slice(0, 30), 5)
    const state = sender.store.beginExport(null, NOW + 1)
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    expect(receiver.store.revision).toBe(31)
    let restoringSteps = 0
    transfer({ sender, state, receiver, rows: 1, bytes: 1 }, () => {
      receiver.crash()
      const { store } = receiver
      if (!store.restoring) return
      restoringSteps++
      expect(catchEtcdError(() => store.read(range('a')))).toMatchObject({ code: 14 })
      expect(() => receiver.sql.transaction(() => store.abortImport(1))).toThrow(
        'no previous state',
      )
    })
    expect(restoringSteps).toBeGreaterThan(3)
    const hash = ({ store }: TestDb) => finish(store.hashKV(0)).hash
    expect(hash(receiver)).toBe(hash(sender))
    expect(countRows(receiver, '_spare')).toBe(0)
  })

  it("is full if the receiver's revision was compacted, and removes all old data", () => {
    const sender = new TestDb()
    const receiver = new TestDb()
    const entries = numbered([
      put('a', '1'),
      put('b', '1'),
      grant(5n),
      put('c', '1', { lease: 5n as LeaseId }),
      put('a', '2'),
      compaction(5),
    ])
    sender.applyAll(entries, 1)
    receiver.applyAll(numbered([put('a', '1'), put('old', '1')]), 1)
    const state = sender.store.beginExport(
      { revision: receiver.store.revision, index: receiver.store.appliedIndex },
      NOW + 1,
    )
    expect(state.header).toMatchObject({ fromRevision: 0, fromIndex: 0 })
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    transfer({ sender, state, receiver, rows: 1, bytes: 1 }, () => receiver.crash())
    expect(
      finish(receiver.store.read(range('\0', '\0'))).kvs.map((kv) =>
        Buffer.from(kv.key).toString(),
      ),
    ).toEqual(['a', 'b', 'c'])
    expect(receiver.store.physicalDone(5)).toBe(true)
    expect(observableState(receiver, 6)).toEqual(observableState(sender, 6))
  })

  it('is read only once for two members that fetch it in lockstep, even across compacted data', () => {
    const sender = new TestDb()
    const keys = Array.from({ length: 300 }, (_, i) => `k/${i}`)
    for (const value of ['1', '2'])
      sender.applyAll(numbered(keys.map((key) => put(key, value.repeat(500)))), 50)
    sender.apply(compaction(sender.store.revision))
    const [first, second] = [1, 2].map(() => sender.store.beginExport(null, NOW + 1)) as [
      Export,
      Export,
    ]
    let read = 0
    let cursor: Uint8Array | null = new Uint8Array(0)
    for (; cursor !== null && read < 1000; read++) {
      const chunk = first.chunk(cursor, 5, 1000)
      const statements = sender.sql.statementsRun
      // A chunk that does not advance the cursor only skipped compacted data, which each export
      // must do itself.
      if (chunk.next === null || Buffer.compare(chunk.next, cursor) !== 0) {
        expect(second.chunk(cursor, 5, 1000)).toBe(chunk)
        expect(sender.sql.statementsRun).toBe(statements)
      }
      cursor = chunk.next
    }
    expect(cursor).toBe(null)
  })

  it("omits compacted versions that are still on the sender's disk", () => {
    const sender = new TestDb()
    const receiver = new TestDb()
    sender.applyAll(
      numbered([
        put('a', '1'),
        del('a'),
        put('b', '1'),
        put('b', '2'),
        put('c', '1'),
        del('c'),
        compaction(7),
      ]),
      1,
    )
    const state = sender.store.beginExport(null, NOW + 1)
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    transfer({ sender, state, receiver, rows: 2, bytes: 100 }, () => {})
    state.close()
    const rows = (r: TestDb) => r.versions()
    expect([rows(sender).length, rows(receiver).length]).toEqual([6, 2])
    sender.compactAll()
    expect(rows(receiver)).toEqual(rows(sender))
  })
})

it('every version stays reachable after a snapshot of a row whose end was compacted', () => {
  const sender = new TestDb()
  const receiver = new TestDb()
  const puts = (...keys: [string, number][]) =>
    txn(
      [],
      keys.map(([key, size]) => put(key, 'v'.repeat(size))),
    )
  sender.applyAll(
    numbered([
      puts(['c', 1], ['d', 1], ['e', 1]),
      // The first of these keys ends a history row, and the second starts the next.
      puts(['a', 20_000], ['b', 2000]),
    ]),
    2,
  )
  sender.applyAll(numbered([put('a', '2'), compaction(4)], 2), 2)
  const state = sender.store.beginExport(null, NOW + 1)
  receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
  transfer({ sender, state, receiver, rows: 1000, bytes: 1_000_000 }, () => {})
  state.close()
  expect(observableState(receiver, 4)).toEqual(observableState(sender, 4))
  for (const r of [sender, receiver]) {
    r.applyAll(numbered([del('b'), compaction(5)], 4), 1)
    r.compactAll()
  }
  expect(receiver.versions()).toEqual(sender.versions())
})

describe('an interrupted or invalid snapshot', () => {
  it('leaves the store and its leases unchanged if it is aborted', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(plan, fc.integer({ min: 0, max: 8 }), (p, chunks) => {
        const entries = numbered([
          grant(LEASES[0] as bigint),
          grant(LEASES[2] as bigint),
          ...p.first.filter((r) => r.kind !== 'compaction'),
        ])
        const sender = new TestDb(WINDOW)
        const receiver = new TestDb(WINDOW)
        const shared = Math.floor((p.shared / 100) * entries.length)
        sender.applyAll(entries, p.groups)
        receiver.applyAll(entries.slice(0, shared), 3)
        const before = observableState(receiver, entries.length)
        const rows = () =>
          [
            // Exclude the skip links to older versions, which may differ.
            'SELECT key, rev, sub, create_rev, version, lease, size, value FROM key',
            'SELECT * FROM history',
            'SELECT * FROM lease',
            'SELECT * FROM lease_key',
            'SELECT * FROM lease_stage',
          ].map((query) => [...receiver.sql.query(query)])
        const disk = rows()
        const exportState = sender.store.beginExport(
          { revision: receiver.store.revision, index: receiver.store.appliedIndex },
          NOW + 1,
        )
        expect(exportState.header.fromRevision).toBe(receiver.store.revision)
        receiver.sql.transaction(() => receiver.store.beginImport(ID, exportState.header))
        while (!receiver.sql.transaction(() => receiver.store.importSlice(p.rows)));
        for (let n = 0; n < chunks; n++) {
          const chunk = exportState.chunk(
            receiver.store.importing?.cursor ?? new Uint8Array(0),
            2,
            p.bytes,
          )
          if (chunk.next === null) break
          receiver.sql.transaction(() => receiver.store.importChunk(chunk.data))
        }
        while (!receiver.sql.transaction(() => receiver.store.abortImport(p.rows))) receiver.crash()
        expect(receiver.store.importing).toBe(null)
        expect(rows()).toEqual(disk)
        expect(observableState(receiver, entries.length)).toEqual(before)
        receiver.applyAll(entries.slice(shared), 2)
        exportState.close()
        expect(observableState(receiver, entries.length)).toEqual(
          observableState(sender, entries.length),
        )
      }),
      { numRuns: RUNS },
    )
  })

  it('undoes the grants of a half-applied entry, which then grants the same leases', () => {
    const counter = { kind: 'increment', by: 1n, ttl: 60 } as const
    const ops = [1, 2].map((byte) => ({ ...counter, key: Uint8Array.of(byte) }))
    const request = { ...txn([], ops), grants: { firstId: 6n as LeaseId, time: 0 } }
    const entries = numbered([put('a', '1'), request])
    const [sender, receiver] = [new TestDb(), new TestDb()]
    sender.applyAll(entries, 1)
    receiver.applyAll(entries.slice(0, 1), 1)
    const { store, sql } = receiver
    while (store.pendingJob === null)
      sql.transaction(() => {
        const batch = store.beginBatch()
        batch.write(sender.store.appliedIndex, null, request, 1)
        batch.finish()
      })
    const from = { revision: store.revision, index: store.appliedIndex }
    sql.transaction(() => store.beginImport(ID, sender.store.beginExport(from, NOW + 1).header))
    while (!sql.transaction(() => store.abortImport(1)));
    receiver.applyAll(entries.slice(1), 1)
    expect(observableState(receiver, 2)).toEqual(observableState(sender, 2))
  })

  it('is replaced by a snapshot from another sender', () => {
    const entries = numbered([
      grant(7n),
      ...Array.from({ length: 30 }, (_, i) =>
        put(`k${i % 7}`, `${i}`, i % 3 ? {} : { lease: 7n as LeaseId }),
      ),
    ])
    const sender = new TestDb()
    const other = new TestDb()
    const receiver = new TestDb()
    sender.applyAll(entries, 5)
    other.applyAll(entries.slice(0, 20), 2)
    receiver.applyAll(entries.slice(0, 9), 3)
    const from = { revision: receiver.store.revision, index: receiver.store.appliedIndex }
    const first = sender.store.beginExport(from, NOW + 1)
    receiver.sql.transaction(() => receiver.store.beginImport(ID, first.header))
    while (!receiver.sql.transaction(() => receiver.store.importSlice(10)));
    for (let n = 0; n < 3; n++) {
      const chunk = first.chunk(receiver.store.importing?.cursor ?? new Uint8Array(0), 2, 100)
      receiver.sql.transaction(() => receiver.store.importChunk(chunk.data))
    }
    // The second sender has less data than the receiver has already imported.
    const second = other.store.beginExport(from, NOW + 1)
    receiver.sql.transaction(() => receiver.store.beginImport(new Uint8Array([2]), second.header))
    transfer({ sender: other, state: second, receiver, rows: 4, bytes: 1000 }, () => {})
    expect(observableState(receiver, 31)).toEqual(observableState(other, 31))
    receiver.applyAll(entries.slice(20), 1)
    expect(observableState(receiver, 31)).toEqual(observableState(sender, 31))
  })

  it('rejects chunks that are out of order or duplicated', () => {
    const sender = new TestDb()
    sender.applyAll(numbered(Array.from({ length: 40 }, (_, i) => put(`k${i}`, 'v'))), 4)
    const receiver = new TestDb()
    const state = sender.store.beginExport(null, NOW + 1)
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    while (!receiver.sql.transaction(() => receiver.store.importSlice(10)));
    const one = state.chunk(new Uint8Array(0), 10, 1000)
    if (one.next === null) throw new Error('too few chunks')
    const two = state.chunk(one.next, 10, 1000)
    const importChunk = (data: Uint8Array) =>
      receiver.sql.transaction(() => receiver.store.importChunk(data))
    expect(() => importChunk(two.data)).toThrow('does not match the requested cursor')
    importChunk(one.data)
    expect(() => importChunk(one.data)).toThrow('does not match the requested cursor')
    receiver.crash()
    expect(() => importChunk(one.data)).toThrow('does not match the requested cursor')
    importChunk(two.data)
  })

  it('is rejected if it starts from a different state', () => {
    const sender = new TestDb()
    const receiver = new TestDb()
    sender.applyAll(numbered(Array.from({ length: 9 }, (_, i) => put(`k${i}`, 'v'))), 4)
    receiver.applyAll(numbered([put('k0', 'v')]), 1)
    const from = { revision: receiver.store.revision, index: receiver.store.appliedIndex }
    const state = sender.store.beginExport(from, NOW + 1)
    receiver.applyAll(numbered([put('k1', 'v')], 1), 1)
    expect(() =>
      receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header)),
    ).toThrow('starts from')
  })

  it('sends no more chunks once it has expired', () => {
    const sender = new TestDb()
    sender.applyAll(numbered([put('a', '1'), put('a', '2'), compaction(2)]), 1)
    const state = sender.store.beginExport(null, NOW)
    sender.compactAll()
    expect(catchEtcdError(() => state.chunk(new Uint8Array(0), 10, 10))).toMatchObject({ code: 11 })
  })
})

describe('a snapshot with concurrent writes', () => {
  it('contains the original leases, even if they are revoked and granted during the transfer', () => {
    const sender = new TestDb()
    const receiver = new TestDb()
    const entries = numbered([
      grant(5n),
      grant(6n),
      put('k', 'v', { lease: 6n as LeaseId }),
      put('l', 'v'),
    ])
    sender.applyAll(entries, 1)
    const state = sender.store.beginExport(null, NOW + 1)
    const later = numbered([revoke(5n), revoke(6n), grant(5n, 99), grant(8n)], 4)
    sender.applyAll(later, 1)
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    transfer({ sender, state, receiver, rows: 10, bytes: 1000 }, () => {})
    expect(receiver.store.leases(null, 9).map((l) => [l.id, l.ttl])).toEqual([
      [5n, 60],
      [6n, 60],
    ])
    expect([...leaseKeys(receiver.store, 6n as LeaseId)]).toEqual(
      [Buffer.from('k')].map((b) => new Uint8Array(b)),
    )
    receiver.applyAll(later, 4)
    expect(observableState(receiver, 8)).toEqual(observableState(sender, 8))
  })

  it('still contains a lease whose long revocation is not yet visible', { tags: 'slow' }, () => {
    const keys = Array.from({ length: 1100 }, (_, i) =>
      put(`k/${i}`, 'v', { lease: 5n as LeaseId }),
    )
    const entries = numbered([grant(5n), ...keys])
    const sender = new TestDb()
    sender.applyAll(entries, 400)
    const index = (sender.store.appliedIndex + 1) as LogIndex
    const turn = (mayShow: boolean) =>
      sender.sql.transaction(() => {
        const batch = sender.store.beginBatch()
        const step = batch.write(index, null, revoke(5n), 500, mayShow)
        batch.finish()
        return step
      })
    for (let step = turn(false); step.done || !step.held; step = turn(false));
    const state = sender.store.beginExport(null, NOW + 1)
    const receiver = new TestDb()
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    transfer({ sender, state, receiver, rows: 500, bytes: 10_000 }, () => {})
    expect(receiver.store.appliedIndex).toBe(index - 1)
    expect(receiver.store.lease(5n as LeaseId)).not.toBe(null)
    expect([...leaseKeys(receiver.store, 5n as LeaseId)]).toHaveLength(1100)
    expect(turn(true).done).toBe(true)
    receiver.apply(revoke(5n))
    expect(finish(receiver.store.hashKV(0))).toEqual(finish(sender.store.hashKV(0)))
    expect(receiver.store.leases(null, 10)).toEqual([])
  })

  it("rolls back the receiver's partially applied write", () => {
    const entries = numbered([
      grant(5n),
      ...Array.from({ length: 50 }, (_, i) => put(`k/${i}`, 'v', { lease: 5n as LeaseId })),
    ])
    const receiver = new TestDb()
    receiver.applyAll(entries, 10)
    const sender = new TestDb()
    sender.applyAll([...entries, ...numbered([del('k/', 'l'), put('a', '1')], 51)], 10)
    const index = (receiver.store.appliedIndex + 1) as LogIndex
    receiver.sql.transaction(() => {
      const batch = receiver.store.beginBatch()
      expect(batch.write(index, null, del('k/', 'l'), 10).done).toBe(false)
      batch.finish()
    })
    expect(receiver.store.pendingJob).not.toBe(null)
    const state = sender.store.beginExport(
      { revision: receiver.store.revision, index: receiver.store.appliedIndex },
      NOW + 1,
    )
    receiver.sql.transaction(() => receiver.store.beginImport(ID, state.header))
    expect(receiver.store.pendingJob).toBe(null)
    transfer({ sender, state, receiver, rows: 7, bytes: 500 }, () => receiver.crash())
    expect(observableState(receiver, 53)).toEqual(observableState(sender, 53))
  })
})
