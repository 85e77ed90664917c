/**
 * An etcd key can be as large as a request, and a member has only 128 MB of memory. Each step must
 * therefore read fewer keys when the keys or values are large.
 */
// @module-tag slow
import { expect, it, vi } from 'vitest'
import { SLICE_BYTES, SLICE_ROWS } from '../../src/limits.ts'
import type {
  Job,
  RangeCursor,
  RangePage,
  RangeRequest,
  WriteRequest,
} from '../../src/mvcc/index.ts'
import { CompareResult, CompareTarget } from '../../src/mvcc/model/types.ts'
import type { SqlValue } from '../../src/ports.ts'
import type { LeaseId } from '../../src/types.ts'
import { latin1Bytes as bytes } from '../harness/encoding.ts'
import { del, grant, put, range, revoke, txn } from './requests.ts'
import { leaseKeys, NOW, TestDb } from './test-db.ts'

// A sixteenth of the real sizes. Keys and values are sized by SLICE_BYTES, so they shrink too.
vi.mock('../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/limits.ts')>()),
  SLICE_BYTES: 64 * 1024,
}))
vi.mock('../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/mvcc/model/limits.ts')>()),
  UNWRITTEN_BYTES: 64 * 1024,
}))

const LENGTH = SLICE_BYTES / 2
/** Scale down a read's row budget too, because a long key counts as many rows. */
const STEP_ROWS = Math.ceil(SLICE_ROWS / 16)
const LONG_KEYS = 40
/** The maximum number of bytes that one step may read. */
const MAX_STEP_BYTES = 10 * SLICE_BYTES
const LEASE = 7n as LeaseId
const name = (i: number) => `${String(i).padStart(3, '0')}${i < 10 ? '' : 'k'.repeat(LENGTH)}`

/**
 * Returns a store with ten short keys followed by long ones. `read` tracks the bytes read in the
 * current turn and the maximum over all turns.
 */
function filledDb(): {
  readonly db: TestDb
  readonly read: { now: number; max: number }
} {
  const db = new TestDb()
  db.apply(grant(LEASE))
  for (let i = 0; i < LONG_KEYS + 10; i++) db.apply(put(name(i), 'v', { lease: LEASE }))
  db.sql.transaction(() => db.store.flush())
  const read = { now: 0, max: 0 }
  const query = db.sql.query.bind(db.sql)
  db.sql.query = function* (text: string, ...bindings: SqlValue[]) {
    for (const row of query(text, ...bindings)) {
      for (const value of row) if (value instanceof Uint8Array) read.now += value.length
      yield row
    }
  }
  db.betweenTurns = () => {
    read.max = Math.max(read.max, read.now)
    read.now = 0
  }
  return { db, read }
}

/** Runs a job in steps, as a member does, and counts each step as one turn. */
function runInSteps<T>(db: TestDb, job: Job<T>): T {
  for (;;) {
    const result = job.step(STEP_ROWS, SLICE_BYTES)
    db.betweenTurns()
    if (result !== null) return result
  }
}

const allKeys = { key: bytes('\0'), rangeEnd: bytes('\0') }
/** Range deletes that each match one key. */
const deletions = Array.from({ length: LONG_KEYS }, (_, i) =>
  del(name(i + 10).slice(0, 4), `${name(i + 10).slice(0, 3)}l`),
)

const writes: [string, readonly WriteRequest[]][] = [
  ['a delete of all keys', [del('\0', '\0')]],
  ['many small deletes', deletions],
  ['a transaction of many small deletes', [txn([], deletions)]],
  ['a lease revocation', [revoke(LEASE)]],
  [
    'a compare over all keys',
    [
      txn(
        [{ ...allKeys, target: CompareTarget.Version, result: CompareResult.Equal, operand: 1n }],
        [del('\0', '\0')],
      ),
    ],
  ],
]
it.each(writes)('%s reads only a few long keys per turn', (_, requests) => {
  const { db, read } = filledDb()
  db.applyAll(
    requests.map((request) => ({ request, id: null })),
    1000,
  )
  expect(read.max).toBeLessThan(MAX_STEP_BYTES)
  const remaining = range('010', '\0', { countOnly: true })
  expect(runInSteps(db, db.store.read(remaining)).count).toBe(0)
})

const ranges: [string, Partial<RangeRequest>][] = [
  ['paginated', {}],
  ['keys-only', { keysOnly: true }],
  ['count-only', { countOnly: true }],
  ['fully filtered', { maxCreateRevision: 1 }],
]
it.each(ranges)(
  'a %s range reads only a few long keys per step, at current and old revisions',
  (_, overrides) => {
    const { db, read } = filledDb()
    const { revision } = db.store
    const responses = [false, true].map((past) => {
      if (past) db.apply(del('\0', '\0'))
      read.max = 0
      const found: number[] = []
      const request = range('\0', '\0', { ...overrides, revision: past ? revision : 0 })
      let cursor: RangeCursor | null = null
      do {
        const page: RangePage = runInSteps(db, db.store.read(request, cursor, SLICE_BYTES))
        found.push(page.count, ...page.kvs.map(({ key }) => key.length))
        cursor = page.next
      } while (cursor !== null)
      expect(read.max).toBeLessThan(MAX_STEP_BYTES)
      return found
    })
    expect(responses[0]).toEqual(responses[1])
  },
)

it('a snapshot transfers all long keys, a few per chunk', () => {
  const { db, read } = filledDb()
  const other = new TestDb()
  const sent = db.store.beginExport(null, NOW + 1)
  // Keys that change after the export starts must be sent with their old values.
  for (let i = 0; i < 10; i++) db.apply({ ...put(name(i), ''), value: new Uint8Array(LENGTH) })
  db.apply(del(name(12)))
  for (let i = 0; i < 10; i++) db.apply(put(name(i), 'small'))
  read.max = 0
  other.sql.transaction(() => {
    other.store.beginImport(new Uint8Array(16), sent.header)
    while (!other.store.importSlice(1000)) {}
    for (let at: Uint8Array | null = new Uint8Array(0); at !== null; ) {
      const { data, next } = sent.chunk(at, 512, SLICE_BYTES)
      db.betweenTurns()
      other.store.importChunk(data)
      at = next
    }
  })
  expect(read.max).toBeLessThan(MAX_STEP_BYTES)
  const all = range('\0', '\0', { keysOnly: true })
  const { kvs } = runInSteps(other, other.store.read(all))
  expect(kvs.map(({ key }) => key.length)).toEqual(
    Array.from({ length: LONG_KEYS + 10 }, (_, i) => name(i).length),
  )
  expect([...leaseKeys(other.store, LEASE)].length).toBe(LONG_KEYS + 10)
})

it('ignore_value puts copy only a few large values per turn', () => {
  const db = new TestDb()
  const value = new Uint8Array(LENGTH)
  for (let i = 0; i < 10; i++) db.apply({ ...put(`k/${i}`, ''), value })
  const rewrites = Array.from({ length: 10 }, (_, i) => put(`k/${i}`, '', { ignoreValue: true }))
  for (const requests of [rewrites, [txn([], rewrites)]]) {
    let turns = 0
    db.betweenTurns = () => turns++
    const entries = requests.map((request) => ({ request, id: null }))
    const outcomes = db.applyAll(entries, 1000)
    expect(outcomes.flatMap((outcome) => outcome?.ops ?? []).length).toBe(10)
    expect(turns).toBeGreaterThan(3)
  }
  const [kv] = runInSteps(db, db.store.read(range('k/7'))).kvs
  expect([kv?.version, kv?.value.length]).toEqual([3, LENGTH])
})
