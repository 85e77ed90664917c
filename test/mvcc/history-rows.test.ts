/**
 * Tests the history with very small rows, so that rows end in the middle of a revision and
 * compaction repeatedly merges and empties them. It also covers state that was sent to another
 * member.
 */
// @module-tag slow

import { expect, it, vi } from 'vitest'
import type { WriteRequest } from '../../src/mvcc/index.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { compaction, del, put, range, txn } from './requests.ts'
import { type Entry, finish, NOW, requestIdOf, TestDb } from './test-db.ts'

vi.mock('../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/mvcc/model/limits.ts')>()),
  HISTORY_ROW_BYTES: 150,
  // Forces reads of current values to use the history as well.
  INLINE_VALUE_BYTES: 0,
  BULK_DELETE_KEYS: 1,
}))
const RUNS = rounds(60, 1500)
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']

/** The changes in one revision. `size` is the length of the value, or 0 to delete the key. */
const change = fc.uniqueArray(
  fc.record({ key: fc.constantFrom(...KEYS), size: fc.constantFrom(0, 1, 1, 60, 160) }),
  { selector: ({ key }) => key, minLength: 1, maxLength: 4 },
)
const step = fc.record({
  change,
  flush: fc.boolean(),
  /** How many revisions to keep when compacting, or null to skip compaction. */
  compact: fc.constantFrom(null, null, 0, 0, 1, 3),
  /** The number of physical compaction slices to run. */
  slices: fc.constantFrom(0, 1, 3, 100),
  /**
   * If not null, a second store that is this many entries behind receives a snapshot and takes
   * over.
   */
  send: fc.constantFrom(...Array<null>(12).fill(null), 1, 4, Number.POSITIVE_INFINITY),
})

/** Brings a lagging store up to date with a snapshot. */
function send(sender: TestDb, receiver: TestDb): void {
  const { revision, appliedIndex } = receiver.store
  const state = sender.store.beginExport({ revision, index: appliedIndex }, NOW + 1)
  receiver.sql.transaction(() => receiver.store.beginImport(new Uint8Array([1]), state.header))
  for (let { importing } = receiver.store; importing !== null; { importing } = receiver.store) {
    const { clearing, cursor } = importing
    receiver.sql.transaction(() =>
      clearing
        ? receiver.store.importSlice(1000)
        : receiver.store.importChunk(state.chunk(cursor, 1000, 1_000_000).data),
    )
  }
  state.close()
}

/** Returns every key and value at `revision`, as text. */
function stateAt(db: TestDb, revision: number): string[] {
  const { kvs } = finish(db.store.read(range('\0', '\0', { revision })))
  return kvs.map((kv) => String([Buffer.from(kv.key), Buffer.from(kv.value)]))
}

it('keeps every readable version and never resurrects a compacted one', () => {
  fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 25, size: 'max' }), (steps) => {
      let [db, other] = [new TestDb(), new TestDb()]
      const log: Entry[] = []
      const catchUp = (r: TestDb, upTo = log.length) =>
        r.applyAll(log.slice(r.store.appliedIndex, Math.max(upTo, 0)), 3)
      const propose = (request: WriteRequest) => {
        log.push({ request, id: requestIdOf(log.length) })
        catchUp(db)
      }
      /** The expected state at each revision. */
      const states: string[][] = [[], []]
      const current = new Map<string, string>()
      for (const { change, flush, compact, slices, send: lag } of steps) {
        const value = `${db.store.revision}`
        for (const { key, size } of change)
          if (size === 0) current.delete(key)
          else current.set(key, value.padEnd(size, '.'))
        propose(
          txn(
            [],
            change.map(({ key, size }) =>
              size === 0 ? del(key) : put(key, value.padEnd(size, '.')),
            ),
          ),
        )
        states[db.store.revision] = [...current].map(String).sort()
        if (flush) db.sql.transaction(() => db.store.flush())
        const to = db.store.revision - (compact ?? Number.POSITIVE_INFINITY)
        if (to > db.store.compactRevision) propose(compaction(to))
        for (let n = 0; n < slices; n++) db.sql.transaction(() => db.store.compactSlice(2, NOW))
        if (lag !== null) {
          catchUp(other, log.length - lag)
          send(db, other)
          ;[db, other] = [other, db]
        }
        const { revision, compactRevision } = db.store
        for (let at = Math.max(1, compactRevision); at <= revision; at++)
          expect(stateAt(db, at), `at ${at}`).toEqual(states[at])
      }
      propose(compaction(db.store.revision))
      db.compactAll()
      const remaining = db.versions().filter(({ version }) => version > 0)
      expect(remaining).toHaveLength(current.size)
    }),
    { numRuns: RUNS },
  )
})
