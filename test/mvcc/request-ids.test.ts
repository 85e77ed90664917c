// @module-tag slow
import { describe, expect, it, vi } from 'vitest'
import { Result, type WriteRequest } from '../../src/mvcc/index.ts'
import { type LogIndex, logIndex } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { anyWrite, compaction, put } from './requests.ts'
import { type Entry, finish, NOW, requestIdOf, TestDb } from './test-db.ts'

const WINDOW = 8

// Allow extra time on a busy machine.
vi.setConfig({ testTimeout: 60_000 })

describe('the request window', () => {
  it('is the same on every member, regardless of batching, slicing, compaction and crashes', () => {
    const entry = fc.record({ request: fc.option(anyWrite, { freq: 5 }), hasId: fc.boolean() })
    const member = fc.record({
      size: fc.integer({ min: 1, max: 9 }),
      budget: fc.constantFrom(1, 3, 1000),
      crash: fc.boolean(),
      queries: fc.boolean(),
      compacts: fc.boolean(),
    })
    fc.assert(
      fc.property(
        fc.array(entry, { minLength: 15, maxLength: 40, size: 'max' }),
        fc.array(member, { minLength: 2, maxLength: 3 }),
        (drawn, members) => {
          const entries: Entry[] = drawn.map(({ request, hasId }, i) => ({
            request,
            id: hasId ? requestIdOf(i + 1) : null,
          }))
          const views = members.map(({ size, budget, crash, queries, compacts }) => {
            const db = new TestDb(WINDOW)
            const view: unknown[] = []
            for (let from = 0; from < entries.length; from += 10) {
              if (queries) db.store.recent(requestIdOf(1))
              db.applyAll(entries.slice(from, from + 10), size, budget)
              if (compacts) db.compactAll(3)
              if (crash) db.crash()
              view.push(entries.map((_, i) => db.store.recent(requestIdOf(i + 1))))
            }
            return view
          })
          for (const view of views) expect(view).toEqual(views[0])
          const last = views[0]?.at(-1) as unknown[]
          entries.forEach((e, i) => {
            expect(last[i] !== null).toBe(e.id !== null && i >= entries.length - WINDOW)
          })
        },
      ),
      { numRuns: rounds(60, 600) },
    )
  })

  it('reports the index after which it can deduplicate every request', () => {
    const db = new TestDb(WINDOW)
    for (let i = 1; i <= 20; i++) db.apply(put('k', `${i}`), 100, requestIdOf(i))
    const { store } = db
    for (let since = 0; since < 20; since++) {
      const after = store.recent(requestIdOf(since + 1)) !== null
      expect(store.canDeduplicate(logIndex(since))).toBe(after)
    }
  })

  it('survives compaction of the revisions that its entries wrote', () => {
    const db = new TestDb(WINDOW)
    for (let i = 1; i <= 30; i++) db.apply(put(`k${i % 3}`, `${i}`), 100, requestIdOf(i))
    db.apply(compaction(db.store.revision))
    db.compactAll(3)
    db.crash()
    const known = Array.from(
      { length: 30 },
      (_, i) => db.store.recent(requestIdOf(i + 1))?.revision ?? null,
    )
    expect(known).toEqual(Array.from({ length: 30 }, (_, i) => (i < 31 - WINDOW ? null : i + 2)))
    expect([...db.sql.query('SELECT count(*) FROM history')][0]?.[0]).toBeLessThan(WINDOW + 4)
  })

  it('records the result of each entry', () => {
    const db = new TestDb()
    const ids = [1, 2, 3, 4].map(requestIdOf)
    db.applyAll([{ request: put('a', '1'), id: ids[0] ?? null }], 1)
    db.applyAll([{ request: put('b', '1', { lease: 9n as never }), id: ids[1] ?? null }], 1)
    db.applyAll([{ request: put('a', '2'), id: ids[2] ?? null }], 1)
    db.sql.transaction(() => {
      const batch = db.store.beginBatch()
      batch.skip(4 as LogIndex, ids[3] ?? null, Result.CallerDefined + 5)
      // Entries in the open batch are visible too.
      expect(db.store.recent(ids[3] as never)).toEqual({
        index: 4,
        revision: 3,
        wrote: false,
        result: 1005,
      })
      batch.finish()
    })
    for (const source of ['in memory', 'from disk']) {
      if (source === 'from disk') db.crash()
      expect(ids.map((id) => db.store.recent(id))).toEqual([
        { index: 1, revision: 2, wrote: true, result: Result.Ok },
        { index: 2, revision: 2, wrote: false, result: Result.LeaseNotFound },
        { index: 3, revision: 3, wrote: true, result: Result.Ok },
        { index: 4, revision: 3, wrote: false, result: 1005 },
      ])
    }
  })

  it('gives a retry the original response, or only its header after compaction', () => {
    const db = new TestDb()
    const entries: [WriteRequest, unknown][] = [
      [put('a', '1', { prevKv: true }), { kind: 'put', prevKv: null }],
      [
        put('a', '2', { prevKv: true }),
        expect.objectContaining({ prevKv: expect.objectContaining({ version: 1 }) }),
      ],
      [
        { kind: 'deleteRange', key: Buffer.from('a'), rangeEnd: Buffer.from('b'), prevKv: true },
        expect.objectContaining({ deleted: 1 }),
      ],
    ]
    entries.forEach(([request], i) => {
      db.apply(request, 100, requestIdOf(i + 1))
    })
    for (let i = 0; i < 20; i++) db.apply(put('a', `later ${i}`))
    const replay = () =>
      entries.map(([request], i) => {
        const recent = db.store.recent(requestIdOf(i + 1))
        if (recent === null) throw new Error('forgotten')
        const { outcome } = finish(db.store.recover(request, recent))
        return outcome && finish(db.store.response(request, outcome))
      })
    expect(replay()).toEqual(entries.map(([, response], i) => ({ revision: i + 2, response })))
    db.apply(compaction(db.store.revision))
    db.compactAll()
    expect(replay()).toEqual([
      { revision: 2, response: null },
      { revision: 3, response: null },
      null,
    ])
  })

  it('builds a late response from the state its entry saw, or reports that it was compacted', () => {
    const db = new TestDb()
    db.apply(put('a', '1'))
    const request = put('a', '2', { prevKv: true })
    const outcome = db.apply(request)
    db.apply(put('a', '3'))
    const job = db.store.response(request, outcome)
    const pin = db.store.pin(job.pinRevision, NOW + 1)
    db.apply(compaction(4))
    db.compactAll()
    expect(finish(job).response).toMatchObject({
      prevKv: { value: new Uint8Array(Buffer.from('1')) },
    })
    db.store.unpin(pin)
    db.compactAll()
    expect(finish(db.store.response(request, outcome))).toEqual({
      revision: 3,
      response: null,
    })
  })
})
