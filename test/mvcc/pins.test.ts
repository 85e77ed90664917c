/** Tests every kind of multi-step read while its data is overwritten, deleted and compacted. */
// @module-tag slow

import { describe, expect, it } from 'vitest'
import {
  BACKUP_START,
  decodeCursor,
  encodeCursor,
  type Job,
  type Pin,
  type RangeCursor,
  type RangeRequest,
} from '../../src/mvcc/index.ts'
import type { BackupPosition } from '../../src/mvcc/snapshot/backup.ts'
import { decodeRecords } from '../../src/mvcc/tables/record.ts'
import { quorate } from '../../src/proto/generated/storage.js'
import type { LogIndex, Revision } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { compaction, del, grant, put, range, revoke, txn } from './requests.ts'
import { catchEtcdError, NOW, TestDb } from './test-db.ts'

const RUNS = rounds(60, 100)
const HOLD_MS = 60_000
const KEYS = 40
const { storage } = quorate

/** A read in progress. */
interface ActiveRead {
  /** Runs one step and returns true if it was the last. Throws if the data has been removed. */
  step(rows: number, bytes: number): boolean
  /** Returns the result so far, independent of how it was split into steps. */
  result(): unknown
  /** Extends the pin, as an active reader does. */
  renew(until: number): void
  end(): void
}

type StartRead = (db: TestDb, now: () => number) => ActiveRead

/** Runs a job as a member does, with one pin that is renewed until the job ends. */
function job<T>(createJob: (db: TestDb) => Job<T>): StartRead {
  return (db, now) => {
    const { store } = db
    const running = createJob(db)
    const pin = store.pin(running.pinRevision, now() + HOLD_MS)
    let result: T | null = null
    return {
      step(rows, bytes) {
        result ??= running.step(rows, bytes)
        return result !== null
      },
      result: () => result,
      renew: (until) => store.renew(pin, until),
      end: () => store.unpin(pin),
    }
  }
}

/**
 * Reads pages as a member does. Only the cursor and a pin, which the edge renews, are kept between
 * pages.
 */
function pages(request: RangeRequest): StartRead {
  return (db, now) => {
    const { store } = db
    const kvs: unknown[] = []
    const heads = new Set<string>()
    let cursor: RangeCursor | null = null
    let page = store.read(request, null, 500)
    const pin: Pin = store.pin(page.pinRevision, now() + HOLD_MS)
    return {
      step(rows, bytes) {
        const read = page.step(rows, bytes)
        if (read === null) return false
        kvs.push(...read.kvs)
        heads.add(`${read.headerRevision} ${read.count} ${read.more}`)
        if (read.next === null) return true
        cursor = decodeCursor(encodeCursor(read.next))
        page = store.read(request, cursor, 500)
        return false
      },
      result: () => ({ kvs, heads: [...heads] }),
      renew: (until) => store.renew(pin, until),
      end: () => store.unpin(pin),
    }
  }
}

function backup(sizes: boolean): StartRead {
  return (db, now) => {
    const state = db.store.beginBackup(now() + HOLD_MS)
    let at: BackupPosition | null = BACKUP_START
    const all = {
      versions: [] as unknown[],
      sizes: [] as unknown[],
      leases: [] as unknown[],
      auth: [] as unknown[],
    }
    return {
      step(rows, bytes) {
        if (at === null) return true
        const { data, next } = state.chunk(at, sizes, rows, bytes)
        const chunk = storage.BackupChunk.decode(data)
        for (const records of chunk.versions) all.versions.push(...decodeRecords(records))
        all.sizes.push(...chunk.sizes)
        all.leases.push(...chunk.leases)
        all.auth.push(...chunk.auth)
        at = next
        return at === null
      },
      result: () => ({ header: state.header, ...all }),
      renew: (until) => state.renew(until),
      end: () => state.close(),
    }
  }
}

/**
 * Exports a snapshot for an empty member (`full`), or for one that is at the compacted revision.
 */
function snapshotExport(full: boolean): StartRead {
  return (db, now) => {
    const { store } = db
    const revision = Math.max(1, store.compactRevision) as Revision
    const state = store.beginExport(
      full ? null : { revision, index: 0 as LogIndex },
      now() + HOLD_MS,
    )
    let cursor: Uint8Array | null = new Uint8Array(0)
    const versions: unknown[] = []
    const leases = new Set<string>()
    return {
      step(rows, bytes) {
        if (cursor === null) return true
        const { data, next } = state.chunk(cursor, rows, bytes)
        const chunk = storage.SnapshotChunk.decode(data)
        for (const row of chunk.rows)
          versions.push(...decodeRecords(row.versions ?? new Uint8Array(0)))
        for (const lease of chunk.leases) leases.add(JSON.stringify(lease))
        cursor = next
        return cursor === null
      },
      result: () => ({ header: state.header, versions, leases: [...leases].sort() }),
      renew: (until) => state.renew(until),
      end: () => state.close(),
    }
  }
}

const all = (overrides: Partial<RangeRequest> = {}): RangeRequest => range('k', 'l', overrides)
const READS: Readonly<Record<string, StartRead>> = {
  'a paginated range': pages(all()),
  'a paginated keys-only range': pages(all({ keysOnly: true })),
  'a paginated range with a limit': pages(all({ limit: 30 })),
  'a sorted range': job(({ store }) => store.read(all({ sortOrder: 2, sortTarget: 4 }))),
  'a filtered range': job(({ store }) => store.read(all({ minModRevision: 3 }))),
  'a descending range with a limit': job(({ store }) =>
    store.read(all({ sortOrder: 2, limit: 20 })),
  ),
  'a count': job(({ store }) => store.read(all({ countOnly: true }))),
  'a transaction of ranges': job(({ store }) =>
    store.readTxn(txn([], [all(), all({ sortOrder: 2 }), range('k01')])),
  ),
  HashKV: job(({ store }) => store.hashKV(0)),
  'a backup': backup(false),
  "a backup's sizes": backup(true),
  'a snapshot for an empty member': snapshotExport(true),
  'a snapshot for a lagging member': snapshotExport(false),
}

const key = (n: number): string => `k${String(n % KEYS).padStart(2, '0')}`

/** An action that happens while the read is in progress. */
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ do: fc.constant('put' as const), n: fc.nat(KEYS) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('delete' as const), n: fc.nat(KEYS) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('compact' as const), n: fc.nat(4) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant('purge' as const),
      n: fc.integer({ min: 1, max: 200 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('wait' as const), n: fc.nat(HOLD_MS - 1) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('lease' as const), n: fc.nat(3) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant('step' as const),
      n: fc.integer({ min: 1, max: 12 }),
    }),
  },
)

function filledDb(): TestDb {
  const db = new TestDb(8)
  for (let i = 0; i < 2 * KEYS; i++) db.apply(put(key(i * 7), `value ${i} ${'.'.repeat(i % 50)}`))
  for (const id of [1n, 2n, 3n]) db.apply(grant(id))
  db.apply(del('k10', 'k13'))
  db.apply(compaction(20))
  return db
}

describe('a multi-step read', () => {
  it.each(Object.keys(READS))(
    '%s returns the state at its start, despite concurrent writes, deletes and compaction',
    (name) => {
      const kind = READS[name] as StartRead
      fc.assert(
        fc.property(fc.array(step, { minLength: 20, maxLength: 60, size: 'max' }), (steps) => {
          const db = filledDb()
          const { store, sql } = db
          let now = NOW
          const whole = kind(db, () => now)
          while (!whole.step(1000, 1_000_000));
          whole.end()
          const running = kind(db, () => now)
          let done = false
          for (const { do: action, n } of steps) {
            if (action === 'put') db.apply(put(key(n), `new ${now}`))
            else if (action === 'delete') db.apply(n % 3 ? del(key(n)) : del(key(n), key(n + 5)))
            else if (action === 'compact') {
              const revision = store.revision - n
              if (revision > store.compactRevision) db.apply(compaction(revision))
            } else if (action === 'purge') sql.transaction(() => store.compactSlice(n, now))
            else if (action === 'lease')
              db.apply(n % 2 ? revoke(BigInt(n)) : grant(BigInt(10 + n + now)))
            else if (action === 'wait') {
              now += n
              running.renew(now + HOLD_MS)
            } else if (!done) done = running.step(n, n * 40)
          }
          while (!done) done = running.step(5, 300)
          expect(running.result()).toEqual(whole.result())
          running.end()
          // Once the read ends, nothing may block compaction.
          db.apply(put('z', ''))
          db.apply(compaction(store.revision))
          for (let i = 0; i < 10_000 && !store.physicalDone(store.compactRevision); i++) {
            sql.transaction(() => store.compactSlice(100, now))
          }
          expect(store.physicalDone(store.compactRevision)).toBe(true)
        }),
        { numRuns: Math.ceil(RUNS / 4) },
      )
    },
  )

  it('a history replay returns every event or fails as compacted, and never skips any', () => {
    let whole = 0
    let rejected = 0
    fc.assert(
      fc.property(
        fc.array(step, { minLength: 20, maxLength: 60, size: 'max' }),
        fc.integer({ min: 20, max: 40 }),
        (steps, from) => {
          const db = filledDb()
          const { store, sql } = db
          const events = (): { read: () => boolean; got: string[] } => {
            const history = store.history(from as Revision)
            const last = store.revision
            const got: string[] = []
            const read = (): boolean => {
              const part = history.step(3, 200)
              for (const e of part.events)
                got.push(`${e.kv.modRevision} ${Buffer.from(e.kv.key).toString()} ${e.kv.version}`)
              return part.next > last
            }
            return { read, got }
          }
          const want = events()
          while (!want.read());
          const running = events()
          let done = false
          const ended = catchEtcdError(() => {
            for (const { do: action, n } of steps) {
              if (action === 'put') db.apply(put(key(n), 'new'))
              else if (action === 'delete') db.apply(del(key(n), key(n + 2)))
              else if (action === 'compact' && store.revision - n > store.compactRevision)
                db.apply(compaction(store.revision - n))
              else if (action === 'purge') sql.transaction(() => store.compactSlice(n, NOW))
              else if (action === 'step' && !done) done = running.read()
            }
            while (!done) done = running.read()
            return null
          })
          if (ended === null) {
            expect(running.got).toEqual(want.got)
            whole++
          } else {
            expect(ended).toMatchObject({ code: 11 })
            expect(running.got).toEqual(want.got.slice(0, running.got.length))
            rejected++
          }
        },
      ),
      // Fewer runs may not reach both outcomes.
      { numRuns: Math.max(RUNS, 60) },
    )
    expect(Math.min(whole, rejected)).toBeGreaterThan(0)
  })
})
