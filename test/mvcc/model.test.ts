// @module-tag slow
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it, vi } from 'vitest'
import type {
  ApplyOutcome,
  RangeRequest,
  RollbackRequest,
  WriteRequest,
} from '../../src/mvcc/index.ts'
import type { LeaseId, Revision } from '../../src/types.ts'
import { latin1Bytes } from '../harness/encoding.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { storedVersions } from '../harness/versions.ts'
import { hashOf } from './hash.ts'
import { Model, toKeyValue } from './model.ts'
import {
  anyCounterTxn,
  anyHistory,
  anyRange,
  anyReadTxn,
  anyWriteOrRollback,
  compaction,
  grant,
  history,
  LEASES,
  range,
} from './requests.ts'
import {
  allChanges,
  catchEtcdError,
  errorShape,
  finish,
  leaseKeys,
  NOW,
  requestIdOf,
  TestDb,
} from './test-db.ts'

vi.mock('../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/mvcc/model/limits.ts')>()),
  // Exercises both the bulk and the per-key delete paths.
  BULK_DELETE_KEYS: 2,
  // Exercises both ways of listing changes, and pages that end early.
  CHANGES_LINKED_KEYS: 3,
  CHANGES_SCANNED_ROWS: 2,
  // Spreads revisions over several rows.
  HISTORY_ROW_BYTES: 200,
}))
vi.mock('../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/limits.ts')>()),
  // Makes some keys count as long, so that a few of them fill a slice.
  LONG_KEY_BYTES: 2,
  SLICE_BYTES: 50,
}))
const RUNS = rounds(75, 750)

const steps = fc.array(
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        do: fc.constant('write' as const),
        request: fc.oneof({ weight: 4, arbitrary: anyWriteOrRollback }, anyCounterTxn),
        /** Null for a revision without an origin, as in a backup from etcd. */
        user: fc.constantFrom(null, '', 'ann', 'bob'),
        message: fc.constantFrom('', 'why'),
        budget: fc.constantFrom(1, 2, 2.3, 5, 1000),
        /**
         * Whether to crash after each turn. The list is finite because a crash restarts the
         * compares.
         */
        crashes: fc.array(fc.boolean(), { maxLength: 6 }),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        do: fc.constant('read' as const),
        request: anyRange,
        rows: fc.constantFrom(1, 3, 1000),
        bytes: fc.constantFrom(1, 300, 1_000_000),
        noCount: fc.boolean(),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        do: fc.constant('history' as const),
        request: anyHistory,
        rows: fc.constantFrom(1, 1000),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        do: fc.constant('txn' as const),
        request: anyReadTxn,
        rows: fc.constantFrom(1, 1000),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        do: fc.constant('compact' as const),
        rows: fc.constantFrom(1, 4, 1000),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        do: fc.constant('hash' as const),
        revision: fc.integer({ min: -1, max: 100 }),
        rows: fc.constantFrom(1, 1000),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        do: fc.constant('refresh' as const),
        request: anyRange,
        age: fc.nat(6),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('crash' as const) }) },
  ),
  { minLength: 10, maxLength: 60, size: 'max' },
)

describe('the store against a naive model of etcd', () => {
  it('matches on writes, responses, reads, history, compaction and hashes, for any slicing and crashes', () => {
    fc.assert(
      fc.property(steps, (list) => {
        const model = new Model()
        const db = new TestDb(4)
        let index = 0
        for (const id of [...LEASES, ...model.leases.keys()]) {
          if (index === 2) break
          model.apply(grant(id))
          db.apply(grant(id), 10, requestIdOf(++index))
        }
        for (const raw of list) {
          const { store } = db
          const step = resolveRevisions(raw, model.revision)
          if (step.do === 'crash') db.crash()
          else if (step.do === 'compact')
            db.sql.transaction(() => store.compactSlice(step.rows, NOW))
          else if (step.do === 'refresh') checkRefresh(model, db, step.request, step.age)
          else if (step.do === 'read') {
            const request = { ...step.request, noCount: step.noCount }
            const got = catchEtcdError(() => finish(store.read(request), step.rows, step.bytes))
            const want = errorShape(model.read(request))
            if ('kind' in got) {
              const { headerRevision, next, ...response } = got
              expect(response).toEqual(want)
              expect(headerRevision).toBe(model.revision)
              expect(next).toBe(null)
            } else expect(got).toEqual(want)
          } else if (step.do === 'history')
            expect(allChanges(store, step.request, step.rows)).toEqual(model.history(step.request))
          else if (step.do === 'txn') {
            const got = catchEtcdError(() => finish(store.readTxn(step.request), step.rows))
            expect('response' in got ? got.response : got).toEqual(
              errorShape(model.readTxn(step.request)),
            )
          } else if (step.do === 'hash') {
            const got = catchEtcdError(() => finish(store.hashKV(step.revision), step.rows))
            if ('hash' in got) {
              const at = step.revision === 0 ? model.revision : step.revision
              expect(got).toEqual({
                hash: hashOf(model.hashed(at)),
                compactRevision: model.compacted,
                hashRevision: at,
                headerRevision: model.revision,
              })
            } else
              expect(step.revision < model.compacted || step.revision > model.revision).toBe(true)
          } else {
            const crashes = [...step.crashes]
            db.betweenTurns = () => {
              if (crashes.shift()) db.crash()
            }
            const before = model.clone()
            if (step.request.kind === 'rollback') checkDryRun(model, db, step.request, step.budget)
            const id = requestIdOf(++index)
            const stamp = step.user === null ? null : { time: NOW + index, user: step.user }
            const request = withMessage(step.request, step.message)
            const want = model.apply(request, stamp)
            const outcome = db.applyAll([{ id, request, stamp }], 1, step.budget)[0] as ApplyOutcome
            db.betweenTurns = () => {}
            expect(errorShape(outcome.error)).toEqual(errorShape(want.error))
            expect(outcome.revision).toBe(want.revision)
            expect(outcome.wrote).toBe(want.wrote)
            const recent = db.store.recent(requestIdOf(index))
            if (recent === null)
              throw new Error('the entry just applied is not in the request window')
            const recovered = finish(db.store.recover(step.request, recent), step.budget).outcome
            if (want.error === null) {
              const built = finish(db.store.response(step.request, outcome), step.budget, 200)
              if (built.response !== null)
                expect(built).toEqual({ revision: want.revision, response: want.response })
              else expect(before.revision).toBeLessThan(model.compacted)
              if (recovered !== null) {
                const rebuilt = finish(db.store.response(step.request, recovered), step.budget)
                if (built.response !== null) expect(rebuilt).toEqual(built)
              } else expect(before.revision).toBeLessThan(model.compacted)
            } else expect(errorShape(recovered?.error)).toEqual(errorShape(want.error))
          }
          expect(db.store.revision).toBe(model.revision)
          expect(db.store.compactRevision).toBe(model.compacted)
          expect(db.store.appliedIndex).toBe(index)
          expect(db.store.pendingJob).toBe(null)
        }
        compareFullState(model, db)
        // Compacting everything leaves only parts of many revisions.
        model.apply(compaction(model.revision))
        db.apply(compaction(model.revision))
        compareFullState(model, db)
      }),
      { numRuns: RUNS },
    )
  })
})

type Step = typeof steps extends fc.Arbitrary<(infer S)[]> ? S : never

/**
 * Converts a step's generated revision, a percentage of the history so far, to an absolute
 * revision. It can land just past the latest one.
 */
function resolveRevisions(step: Step, revision: number): Step {
  const at = (percent: number) =>
    percent <= 0 ? percent : Math.ceil((percent / 100) * (revision + 1))
  if (step.do === 'hash') return { ...step, revision: at(step.revision) }
  if (step.do === 'read')
    return { ...step, request: { ...step.request, revision: at(step.request.revision) } }
  if (step.do === 'history')
    return { ...step, request: { ...step.request, maxRevision: at(step.request.maxRevision) } }
  if (step.do !== 'write' || !('revision' in step.request)) return step
  const request = { ...step.request, revision: at(step.request.revision) }
  if (request.kind !== 'rollback') return { ...step, request }
  return { ...step, request: { ...request, ifUnchangedSince: at(request.ifUnchangedSince) } }
}

function withMessage(request: WriteRequest, message: string): WriteRequest {
  const accepts = ['put', 'deleteRange', 'txn', 'rollback'].includes(request.kind)
  return accepts && message !== ''
    ? Object.assign({ message: latin1Bytes(message) }, request)
    : request
}

/** Checks that a copy from `age` revisions ago is reported as unchanged exactly if it is. */
function checkRefresh(model: Model, db: TestDb, { key, rangeEnd }: RangeRequest, age: number) {
  const revision = Math.max(1, model.revision - age)
  const old = model.liveAt(revision, key, rangeEnd)
  const copy = { revision, count: old.length }
  const page = finish(db.store.read(range('', '', { key, rangeEnd }), null, undefined, copy), 1)
  const isSame = isDeepStrictEqual(old, model.liveAt(model.revision, key, rangeEnd))
  expect(page.unchanged ?? false).toBe(isSame)
}

/** Checks that a dry run lists the changes that the model's rollback makes, or fails like it. */
function checkDryRun(
  model: Model,
  { store }: TestDb,
  request: RollbackRequest,
  rows: number,
): void {
  const after = model.clone()
  const { error, wrote, response } = after.apply(request)
  const got = catchEtcdError(() => finish(store.dryRun(request), rows).response)
  const unwritten = { createRevision: 0, modRevision: 0, version: 0 }
  const events = (wrote ? (after.history(history('\0', '\0'))[0]?.events ?? []) : []).map(
    (event) => ({ ...event, kv: { ...event.kv, ...unwritten } }),
  )
  expect(got).toEqual(errorShape(error) ?? { ...response, events })
}

/**
 * Compares the full state: every readable revision, the leases, and the rows that remain after
 * compaction.
 */
function compareFullState(model: Model, db: TestDb): void {
  const { store, sql } = db
  for (let revision = Math.max(1, model.compacted); revision <= model.revision; revision++) {
    const all = range('\0', '\0', { revision })
    const { kvs, count } = finish(store.read(all))
    expect({ kvs, count }).toEqual({
      kvs: model.liveAt(revision, all.key, all.rangeEnd).map(toKeyValue),
      count: kvs.length,
    })
  }
  expect(new Map(store.leases(null, 1000).map((l) => [l.id, l.ttl]))).toEqual(model.leases)
  for (const id of LEASES)
    expect([...leaseKeys(store, id as LeaseId)]).toEqual(model.leaseKeys(id as LeaseId))
  const hash = finish(store.hashKV(0)).hash
  db.compactAll(3)
  expect(finish(store.hashKV(0)).hash).toBe(hash)
  expect(hash).toBe(hashOf(model.hashed(model.revision)))
  const rows = storedVersions(sql).map(({ key, rev, sub }) => [key, rev, sub])
  expect(rows).toEqual(model.kept().map((v) => [v.key, v.modRevision, v.sub]))
  for (const request of [history('\0', '\0'), history('a', 'a\0\0')])
    expect(allChanges(store, request)).toEqual(model.history(request))
  expect(store.physicalDone(model.compacted)).toBe(true)
  const from = Math.max(1, model.compacted) as Revision
  const events = []
  const past = store.history(from)
  for (let next = from; next <= model.revision; ) {
    const batch = past.step(3, 1_000_000)
    events.push(...batch.events)
    next = batch.next
  }
  expect(events.map((e) => [e.kv.key, e.kv.modRevision, e.sub, e.deleted, e.kv.value])).toEqual(
    model
      .kept()
      .filter((v) => v.modRevision >= from)
      .map((v) => [v.key, v.modRevision, v.sub, v.deleted, v.value]),
  )
}
