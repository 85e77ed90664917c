/** Watches hold only the responses being sent in memory, however many keys one revision changes. */
import { describe, expect, it, vi } from 'vitest'
import { MAX_WATCH_MESSAGE_BYTES, SLICE_ROWS, WATCH_TURN_BYTES } from '../../../src/limits.ts'
import { GatheredResponse } from '../../../src/member/watch/response.ts'
import { WatchHub, type WatchSpec } from '../../../src/mvcc/index.ts'
import { VERSIONS_PER_ROW } from '../../../src/mvcc/model/limits.ts'
import { Watcher, type WatchOutlet } from '../../../src/mvcc/watch/watcher.ts'
import { latin1Bytes as bytes } from '../../harness/encoding.ts'
import { Replica } from '../../mvcc/replica.ts'
import { del, put } from '../../mvcc/requests.ts'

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
class Audience {
  readonly replica = new Replica()
  readonly hub: WatchHub
  readonly watchers: Watcher[] = []
  /** The number of events in each response, by watcher. */
  readonly heard = new Map<Watcher, number[]>()
  readonly overflowed: Watcher[] = []
  /** The peak number of bytes held for all watchers together. */
  most = 0

  constructor(keys = KEYS) {
    const entries = Array.from({ length: keys }, (_, i) => ({
      request: put(`k/${String(i).padStart(5, '0')}`, ''),
      id: null,
    }))
    this.replica.applyAll(entries, 100)
    this.hub = new WatchHub(this.replica.store)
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
      tell: (to, response) => {
        this.look(response.bytes)
        this.heard.set(to, [...(this.heard.get(to) ?? []), response.events])
      },
      overflowed: (to) => {
        this.look()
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

  look(more = 0): void {
    const held = this.watchers.reduce((sum, { response }) => sum + (response?.bytes ?? 0), more)
    this.most = Math.max(this.most, held)
  }

  /** Runs until all watchers have caught up. Returns the number of slices that this took. */
  catchUp(): number {
    for (let slices = 1; slices < 10_000; slices++) {
      if (!this.hub.run(1)) return slices
      this.look()
    }
    throw new Error('a watcher never caught up')
  }
}

describe('a revision that deletes very many keys', () => {
  it('is read from history in bounded steps', () => {
    const { replica } = new Audience()
    const { revision } = replica.apply(del('k/', 'k0'))
    const history = replica.store.history(revision)
    const steps: number[] = []
    for (let next = revision; next <= revision; ) {
      const some = history.step(SLICE_ROWS, 1e6)
      steps.push(some.events.length)
      next = some.next
    }
    expect(steps.reduce((sum, n) => sum + n)).toBe(KEYS)
    expect(Math.max(...steps)).toBe(SLICE_ROWS * VERSIONS_PER_ROW)
  })

  it('costs watchers of other keys nothing, and watchers of one key only one event', () => {
    const audience = new Audience()
    const other = audience.watch('other')
    const one = audience.watch('k/00007')
    audience.replica.apply(del('k/', 'k0'), 10)
    expect(audience.catchUp()).toBeGreaterThan(KEYS / (SLICE_ROWS * VERSIONS_PER_ROW))
    expect([audience.heard.get(other), audience.heard.get(one)]).toEqual([undefined, [1]])
    expect(audience.most).toBeLessThan(2 * EVENT_BYTES)
  })

  it.each([
    ['as it is applied', 1_000_000],
    ['from history', 10],
  ])('is delivered %s to a few watchers at a time, and in full to each', (_, rowBudget) => {
    const audience = new Audience(100)
    for (let i = 0; i < 50; i++) audience.watch('k/', 'k0')
    audience.replica.apply(del('k/', 'k0'), rowBudget)
    audience.catchUp()
    expect([...audience.heard.values()]).toEqual(Array.from({ length: 50 }, () => [100]))
    expect(audience.most).toBeGreaterThan(WATCH_TURN_BYTES)
    // The limit plus the one response that exceeded it.
    expect(audience.most).toBeLessThan(WATCH_TURN_BYTES + 200 * EVENT_BYTES)
  })

  it('ends a stream whose response would be too large, without reading the rest for it', () => {
    const audience = new Audience(2000)
    const all = audience.watch('k/', 'k0')
    const last = audience.watch('k/01999')
    audience.replica.apply(del('k/', 'k0'), 10)
    audience.catchUp()
    expect(audience.overflowed).toEqual([all])
    expect(audience.most).toBeGreaterThan(MAX_WATCH_MESSAGE_BYTES - 2 * EVENT_BYTES)
    expect(audience.most).toBeLessThanOrEqual(MAX_WATCH_MESSAGE_BYTES)
    expect(audience.heard).toEqual(new Map([[last, [1]]]))
  })

  it('is delivered in full to a watcher that is created during the scan', () => {
    const keys = 1.5 * SLICE_ROWS * VERSIONS_PER_ROW
    const audience = new Audience(keys)
    const { revision } = audience.replica.apply(del('k/', 'k0'))
    audience.hub.run(0)
    const first = audience.watch('k/', 'k0', revision)
    audience.hub.run(1)
    expect(first.response?.events).toBeGreaterThan(0)
    const second = audience.watch('k/', 'k0', revision)
    const later = audience.watch('k/', 'k0', revision + 1)
    audience.replica.apply(put('k/1', ''))
    audience.catchUp()
    expect([first, second, later].map((watcher) => audience.heard.get(watcher))).toEqual([
      [keys, 1],
      [keys + 1],
      [1],
    ])
  })
})
