/** Watches hold only the responses being sent in memory, however many keys one revision changes. */
// @module-tag slow
import { describe, expect, it, vi } from 'vitest'
import { MAX_WATCH_MESSAGE_BYTES, SLICE_ROWS, WATCH_TURN_BYTES } from '../../../src/limits.ts'
import { GatheredResponse } from '../../../src/member/watch/response.ts'
import { WatchHub, type WatchSpec } from '../../../src/mvcc/index.ts'
import { VERSIONS_PER_ROW } from '../../../src/mvcc/model/limits.ts'
import { Watcher, type WatchOutlet } from '../../../src/mvcc/watch/watcher.ts'
import { latin1Bytes as bytes } from '../../harness/encoding.ts'
import { del, put } from '../../mvcc/requests.ts'
import { TestDb } from '../../mvcc/test-db.ts'

// Small limits, so that a few hundred keys exceed them.
vi.mock('../../../src/limits.ts', async (original: () => Promise<object>) => ({
  ...(await original()),
  SLICE_ROWS: 10,
  WATCH_TURN_BYTES: 20_000,
  MAX_WATCH_MESSAGE_BYTES: 50_000,
}))

const KEYS = 500
/** The minimum size of a delete event in JSON. */
const EVENT_BYTES = 60

/** A store with `KEYS` keys, its watchers, and a record of what they receive. */
class WatchFixture {
  readonly db = new TestDb()
  readonly hub: WatchHub
  readonly watchers: Watcher[] = []
  /** The number of events in each response, by watcher. */
  readonly eventCounts = new Map<Watcher, number[]>()
  readonly overflowed: Watcher[] = []
  /** The peak number of bytes held for all watchers together. */
  peakBytes = 0

  constructor(keys = KEYS) {
    const entries = Array.from({ length: keys }, (_, i) => ({
      request: put(`k/${String(i).padStart(5, '0')}`, ''),
      id: null,
    }))
    this.db.applyAll(entries, 100)
    this.hub = new WatchHub(this.db.store)
  }

  watch(key: string, rangeEnd = '', startRevision = 0): Watcher {
    const spec: WatchSpec = {
      ...{ id: BigInt(this.watchers.length), key: bytes(key), rangeEnd: bytes(rangeEnd) },
      ...{ startRevision, noPut: false, noDelete: false, prevKv: false, fragment: false },
      progressNotify: false,
    }
    const outlet: WatchOutlet = {
      full: false,
      respond: () =>
        new GatheredResponse(spec, 'json', MAX_WATCH_MESSAGE_BYTES, {
          grow: () => true,
          shrink: () => {},
        }),
      send: (to, response) => {
        this.samplePeak(response.bytes)
        this.eventCounts.set(to, [...(this.eventCounts.get(to) ?? []), response.events])
      },
      overflowed: (to) => {
        this.samplePeak()
        this.overflowed.push(to)
        this.hub.remove(to)
      },
      compacted: () => {},
      moved: () => {},
    }
    const watcher = new Watcher(spec, outlet)
    this.watchers.push(watcher)
    this.hub.add(watcher)
    return watcher
  }

  samplePeak(more = 0): void {
    const held = this.watchers.reduce((sum, { response }) => sum + (response?.bytes ?? 0), more)
    this.peakBytes = Math.max(this.peakBytes, held)
  }

  /** Runs until all watchers have caught up. Returns the number of slices that this took. */
  catchUp(): number {
    for (let slices = 1; slices < 10_000; slices++) {
      if (!this.hub.run(1)) return slices
      this.samplePeak()
    }
    throw new Error('a watcher never caught up')
  }
}

describe('a revision that deletes very many keys', () => {
  it('is read from history in bounded steps', () => {
    const { db } = new WatchFixture()
    const { revision } = db.apply(del('k/', 'k0'))
    const history = db.store.history(revision)
    const steps: number[] = []
    for (let next = revision; next <= revision; ) {
      const slice = history.step(SLICE_ROWS, 1e6)
      steps.push(slice.events.length)
      next = slice.next
    }
    expect(steps.reduce((sum, n) => sum + n)).toBe(KEYS)
    expect(Math.max(...steps)).toBe(SLICE_ROWS * VERSIONS_PER_ROW)
  })

  it('costs watchers of other keys nothing, and watchers of one key only one event', () => {
    const fixture = new WatchFixture()
    const other = fixture.watch('other')
    const one = fixture.watch('k/00007')
    fixture.db.apply(del('k/', 'k0'), 10)
    expect(fixture.catchUp()).toBeGreaterThan(KEYS / (SLICE_ROWS * VERSIONS_PER_ROW))
    expect([fixture.eventCounts.get(other), fixture.eventCounts.get(one)]).toEqual([undefined, [1]])
    expect(fixture.peakBytes).toBeLessThan(2 * EVENT_BYTES)
  })

  it.each([
    ['as it is applied', 1_000_000],
    ['from history', 10],
  ])('is delivered %s to a few watchers at a time, and in full to each', (_, rowBudget) => {
    const fixture = new WatchFixture(100)
    for (let i = 0; i < 50; i++) fixture.watch('k/', 'k0')
    fixture.db.apply(del('k/', 'k0'), rowBudget)
    fixture.catchUp()
    expect([...fixture.eventCounts.values()]).toEqual(Array.from({ length: 50 }, () => [100]))
    expect(fixture.peakBytes).toBeGreaterThan(WATCH_TURN_BYTES)
    // The limit plus the one response that exceeded it.
    expect(fixture.peakBytes).toBeLessThan(WATCH_TURN_BYTES + 200 * EVENT_BYTES)
  })

  it('ends a stream whose response would be too large, without reading the rest for it', () => {
    const fixture = new WatchFixture(2000)
    const all = fixture.watch('k/', 'k0')
    const last = fixture.watch('k/01999')
    fixture.db.apply(del('k/', 'k0'), 10)
    fixture.catchUp()
    expect(fixture.overflowed).toEqual([all])
    expect(fixture.peakBytes).toBeGreaterThan(MAX_WATCH_MESSAGE_BYTES - 2 * EVENT_BYTES)
    expect(fixture.peakBytes).toBeLessThanOrEqual(MAX_WATCH_MESSAGE_BYTES)
    expect(fixture.eventCounts).toEqual(new Map([[last, [1]]]))
  })

  it('is delivered in full to a watcher that is created during the scan', () => {
    const keys = 1.5 * SLICE_ROWS * VERSIONS_PER_ROW
    const fixture = new WatchFixture(keys)
    const { revision } = fixture.db.apply(del('k/', 'k0'))
    fixture.hub.run(0)
    const first = fixture.watch('k/', 'k0', revision)
    fixture.hub.run(1)
    expect(first.response?.events).toBeGreaterThan(0)
    const second = fixture.watch('k/', 'k0', revision)
    const later = fixture.watch('k/', 'k0', revision + 1)
    fixture.db.apply(put('k/1', ''))
    fixture.catchUp()
    expect([first, second, later].map((watcher) => fixture.eventCounts.get(watcher))).toEqual([
      [keys, 1],
      [keys + 1],
      [1],
    ])
  })
})
