/**
 * Checks etcd's watch guarantees against random histories of puts, deletes, transactions,
 * compactions, sliced writes, slow and reconnecting clients, evictions and snapshots.
 */
// @module-tag slow

import { expect, it, vi } from 'vitest'
import type { RequestOp, WriteRequest } from '../../../src/mvcc/model/types.ts'
import fc from '../../harness/fast-check.ts'
import { rounds } from '../../harness/seed.ts'
import { del, put, txn } from '../../mvcc/requests.ts'
import { lastCompleteRevision, type WatchLog, type WatchParams, WatchRig } from './watch-rig.ts'

// Small, so that slices, batches, stalls and overflows happen within a short history.
vi.mock('../../../src/limits.ts', async (original: () => Promise<object>) => ({
  ...(await original()),
  SLICE_ROWS: 5,
  SLICE_BYTES: 4000,
  WATCH_SLICES_PER_TURN: 1,
  WATCH_BATCH_REVISIONS: 3,
  WATCH_BUFFER_BYTES: 1500,
  WATCH_TURN_BYTES: 3000,
  WATCH_FRAGMENT_BYTES: 300,
  WATCH_ROW_BYTES: 40,
  MAX_ATTACHMENT_BYTES: 160,
}))
vi.mock('../../../src/mvcc/model/limits.ts', async (original: () => Promise<object>) => ({
  ...(await original()),
  APPLIED_EVENTS: 8,
  HISTORY_ROW_BYTES: 100,
}))

const KEYS = ['a', 'a\0', 'aa', 'b', 'c', 'ÿ', '\0']

const key = fc.constantFrom(...KEYS)
const value = fc.constantFrom('', '1', 'x'.repeat(100))
const onePut = fc.tuple(key, value).map(([k, v]) => put(k, v))
const oneDelete = fc.tuple(key, fc.constantFrom('', '\0', 'c')).map(([k, end]) => del(k, end))
const severalOps = fc.uniqueArray(key, { minLength: 2, maxLength: 5 }).chain((keys) =>
  fc.tuple(
    ...keys.map((k) =>
      fc.oneof(
        value.map((v): RequestOp => put(k, v)),
        fc.constant<RequestOp>(del(k)),
      ),
    ),
  ),
)
const write: fc.Arbitrary<WriteRequest> = fc.oneof(
  { weight: 5, arbitrary: onePut },
  { weight: 2, arbitrary: oneDelete },
  { weight: 3, arbitrary: severalOps.map((ops) => txn([], ops)) },
)
const params = fc.record({
  key,
  rangeEnd: fc.constantFrom('', '', '\0', 'b', 'ÿ'),
  /** The start revision as a fraction of the current one. It may be in the future. */
  start: fc.option(fc.double({ min: 0, max: 1.2, noNaN: true }), { freq: 2 }),
  noPut: fc.integer({ min: 0, max: 7 }).map((n) => n === 0),
  noDelete: fc.integer({ min: 0, max: 7 }).map((n) => n === 0),
  prevKv: fc.boolean(),
  fragment: fc.boolean(),
})
const nth = fc.nat({ max: 50 })
const step = fc.oneof(
  {
    weight: 10,
    arbitrary: fc.record({
      do: fc.constant('write' as const),
      requests: fc.array(write, { minLength: 1, maxLength: 6 }),
      size: fc.integer({ min: 1, max: 6 }),
      rows: fc.constantFrom(1, 3, 1000),
    }),
  },
  { weight: 5, arbitrary: fc.record({ do: fc.constant('create' as const), client: nth, params }) },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant('cancel' as const), client: nth, watch: nth }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('progress' as const), client: nth }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('slow' as const), client: nth }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant('read' as const),
      client: nth,
      messages: fc.integer({ min: 1, max: 40 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('fast' as const), client: nth }) },
  { weight: 1, arbitrary: fc.constant({ do: 'open' as const }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('reconnect' as const), client: nth }) },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('compact' as const),
      share: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
  },
  { weight: 2, arbitrary: fc.constant({ do: 'purge' as const }) },
  { weight: 4, arbitrary: fc.constant({ do: 'tick' as const }) },
  { weight: 3, arbitrary: fc.constant({ do: 'evict' as const }) },
  { weight: 3, arbitrary: fc.constant({ do: 'squeeze' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'sleep' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'fall behind' as const }) },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('jump' as const),
      full: fc.boolean(),
      lose: fc.integer({ min: -4, max: 4 }),
      next: fc.array(onePut, { maxLength: 2 }),
    }),
  },
)
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never
const history = fc.array(step, { minLength: 30, maxLength: 120, size: 'max' })

/** Runs the steps, then continues until every client has received all its events. */
function play(steps: readonly Step[]): WatchRig {
  const rig = new WatchRig()
  rig.open()
  rig.open()
  let behind = false
  for (const s of steps) {
    const client = 'client' in s ? rig.clients[s.client % rig.clients.length] : undefined
    if (s.do === 'write') rig.commit(s.requests, !behind, s.size, s.rows)
    else if (s.do === 'compact') rig.compact(s.share, !behind)
    else if (s.do === 'purge') rig.turn(() => rig.main.store.compactSlice(4, rig.now))
    else if (s.do === 'tick') rig.tick()
    else if (s.do === 'evict') rig.evict()
    else if (s.do === 'squeeze') rig.exhaustMemory()
    else if (s.do === 'sleep') rig.watches.beforeSleep()
    else if (s.do === 'open' && rig.clients.length < 4) rig.open()
    else if (s.do === 'fall behind') behind = true
    else if (s.do === 'jump') {
      rig.installSnapshot(s.full, s.lose, s.next)
      behind = false
    } else if (client !== undefined) {
      if (s.do === 'create') {
        const { revision } = rig.main.store
        const start =
          s.params.start === null ? 0 : Math.max(1, Math.ceil(revision * s.params.start))
        rig.create(client, {
          ...s.params,
          start,
          rangeEnd:
            s.params.rangeEnd > s.params.key || s.params.rangeEnd === '\0' ? s.params.rangeEnd : '',
        })
      } else if (s.do === 'cancel') {
        const ids = [...client.open.keys()]
        const id = ids[s.watch % ids.length]
        // Read buffered responses first: they would otherwise arrive for a canceled watch.
        client.socket.read()
        client.read(rig.logs)
        if (id !== undefined && client.open.has(id)) rig.cancel(client, id)
      } else if (s.do === 'progress') rig.sendRequest(client, { progress_request: {} })
      else if (s.do === 'slow') client.socket.autoRead = false
      else if (s.do === 'read') client.socket.read(s.messages)
      else if (s.do === 'fast') {
        client.socket.read()
        client.socket.autoRead = true
      } else if (s.do === 'reconnect') rig.reconnect(client)
      client.read(rig.logs)
    }
  }
  rig.quiesce()
  for (const client of rig.clients) expect(client.errors).toEqual([])
  return rig
}

const eventsOf = (log: WatchLog) => log.responses.flatMap((r) => r.events)

/** Each must hold for every watch of every history. */
const GUARANTEES: Record<string, (log: WatchLog, rig: WatchRig) => void> = {
  'ordered: events arrive in revision order': (log) => {
    const revisions = eventsOf(log).map((e) => e.revision)
    expect(revisions).toEqual([...revisions].sort((a, b) => a - b))
    for (const r of log.responses)
      expect(r.header).toBeGreaterThanOrEqual(r.events.at(-1)?.revision ?? 0)
  },

  'unique: no event arrives twice': (log) => {
    const seen = eventsOf(log).map((e) => e.json)
    expect(new Set(seen).size).toBe(seen.length)
  },

  'reliable: a watch receives every event until it ends': (log, rig) => {
    const all = rig.expected(log.params, log.from, rig.truth.store.revision)
    const received = eventsOf(log)
    expect(received.map((e) => e.json)).toEqual(all.slice(0, received.length).map((e) => e.json))
    if (!log.ended && log.compacted === null) expect(received.length).toBe(all.length)
  },

  'atomic: all events of a revision arrive in one response or in consecutive fragments': (
    log,
    rig,
  ) => {
    let last = 0
    let within = false
    for (const r of log.responses) {
      const first = r.events[0]?.revision
      if (first === undefined) continue
      if (within) expect(first).toBeGreaterThanOrEqual(last)
      else expect(first).toBeGreaterThan(last)
      last = r.events.at(-1)?.revision ?? last
      within = r.fragment
      expect(log.params.fragment || !r.fragment).toBe(true)
      if (r.fragment) continue
      const received = eventsOf(log).filter((e) => e.revision === last)
      expect(received.length).toBe(rig.expected(log.params, last, last).length)
    }
  },

  'resumable: a watch that resumes after its last revision misses and repeats nothing': (
    log,
    rig,
  ) => {
    if (log.resumes === null) return
    const chain: WatchLog[] = []
    for (let l: WatchLog | null = log; l !== null; l = l.resumes) chain.unshift(l)
    const first = chain[0] as WatchLog
    const received = chain.flatMap((l) => {
      // A client discards the events of a revision that it received only in part.
      const lastComplete = l === log ? Number.POSITIVE_INFINITY : lastCompleteRevision(l)
      return eventsOf(l).filter((e) => e.revision <= lastComplete)
    })
    const all = rig.expected(log.params, first.from, rig.truth.store.revision)
    expect(received.map((e) => e.json)).toEqual(all.slice(0, received.length).map((e) => e.json))
    if (!log.ended && log.compacted === null) expect(received.length).toBe(all.length)
  },

  'bookmarkable: all events up to a progress notification arrive before it, and later ones after it':
    (log, rig) => {
      let received = 0
      let bookmark = 0
      for (const r of log.responses) {
        if (r.events.length > 0) {
          expect(r.events[0]?.revision).toBeGreaterThan(bookmark)
          received += r.events.length
          continue
        }
        expect(r.header).toBeGreaterThanOrEqual(bookmark)
        bookmark = r.header
        expect(received).toBe(rig.expected(log.params, log.from, bookmark).length)
      }
    },

  'a watch is canceled as compacted only if it started too early or was behind': (log, rig) => {
    if (log.compacted === null) return
    const tooLate = log.params.start > 0 && log.params.start < log.compactedBefore
    expect(tooLate || rig.overtakingCompactions.has(log.compacted)).toBe(true)
  },

  'prev_kv is sent if it was requested and is not compacted': (log, rig) => {
    const { compactRevision, revision } = rig.main.store
    const all: readonly (WatchParams | { previous: string | null })[] = rig.expected(
      log.params,
      log.from,
      revision,
    )
    eventsOf(log).forEach((e, i) => {
      const { previous } = all[i] as { previous: string | null }
      if (!log.params.prevKv) expect(e.previous).toBeNull()
      else if (e.previous !== null || e.revision > compactRevision)
        expect(e.previous).toBe(previous)
    })
  },
}

it('watches keep all guarantees in random histories', () => {
  fc.assert(
    fc.property(history, (steps) => {
      const rig = play(steps)
      for (const [guarantee, check] of Object.entries(GUARANTEES)) {
        try {
          for (const log of rig.logs) check(log, rig)
        } catch (cause) {
          throw new Error(`violated: ${guarantee}`, { cause })
        }
      }
    }),
    { numRuns: rounds(30, 480) },
  )
})
