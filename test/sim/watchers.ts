/**
 * Manages the watch clients in a simulation run. It chooses their watches, and checks that the
 * watches catch up and still receive events after the cluster has slept.
 */

import { violated } from '../harness/faults.ts'
import { Prng } from '../harness/prng.ts'
import type { ClientWorld } from './client.ts'
import { WatchClient, type WatchRecord, type WatchSpec } from './watcher.ts'

/** In virtual milliseconds. */
const SETTLE_TIMEOUT_MS = 30_000
const CATCH_UP_TIMEOUT_MS = 120_000
const POLL_MS = 300

/** A key that is watched but never written. */
const UNWRITTEN_KEY = 'nobody writes it'

/** The key that every stream watches at the end of a run. */
export const WOKEN_KEY = 'woken'

const WOKEN: WatchSpec = {
  key: WOKEN_KEY,
  end: '',
  noPut: false,
  noDelete: false,
  prevKv: true,
  fragment: false,
  progress: false,
}

const NO_EVENTS = { spec: { ...WOKEN, key: UNWRITTEN_KEY }, start: 0 }

export class Watchers {
  readonly records: WatchRecord[] = []
  private readonly world: ClientWorld
  private readonly clients: WatchClient[] = []
  private readonly prng: Prng
  /** Returns the highest revision that any client has observed. */
  private readonly maxRevision: () => number

  constructor(world: ClientWorld, seed: bigint, maxRevision: () => number) {
    this.world = world
    this.maxRevision = maxRevision
    this.prng = new Prng(seed, 'watching')
    const thinkMs = this.prng.pick([400, 1000, 3000])
    for (let id = this.prng.between(2, 4); id > 0; id--) {
      const prng = new Prng(seed, `watcher ${id}`)
      this.clients.push(
        new WatchClient(id, world, prng, {
          log: this.records,
          draw: () => this.draw(prng),
          thinkMs,
        }),
      )
    }
    if (this.prng.chance(0.5)) {
      const prng = new Prng(seed, 'quiet watcher')
      this.clients.push(
        new WatchClient(0, world, prng, {
          log: this.records,
          draw: () => NO_EVENTS,
          thinkMs: 30_000,
        }),
      )
    }
  }

  start(): void {
    for (const client of this.clients) client.start()
  }

  stop(): void {
    for (const client of this.clients) client.stop()
  }

  private draw(prng: Prng): { readonly spec: WatchSpec; readonly start: number } {
    const [key, end] = prng.pick([
      [`k${prng.int(4)}`, ''],
      ['b0003', ''],
      [UNWRITTEN_KEY, ''],
      ['k', 'l'],
      ['b', 'c'],
      ['b0002', 'b0009'],
      ['k1', '\0'],
      ['\0', '\0'],
    ] as const)
    const filtered = prng.chance(0.2)
    const noPut = filtered && prng.chance(0.5)
    const spec: WatchSpec = {
      key,
      end,
      noPut,
      noDelete: filtered && !noPut,
      prevKv: prng.chance(0.4),
      fragment: prng.chance(0.3),
      progress: prng.chance(0.2),
    }
    const roll = prng.float()
    const maxRevision = this.maxRevision()
    const start =
      roll < 0.5
        ? 0
        : roll < 0.9
          ? Math.max(1, maxRevision - prng.int(60))
          : maxRevision + prng.between(1, 5)
    return { spec, start }
  }

  /**
   * Adds a watch on WOKEN_KEY to every stream, and waits until no requests are pending. Call after
   * healing, with no client writes in progress. The revision can still advance in the meantime.
   */
  settle(currentRevision: () => number): void {
    const { loop } = this.world
    for (const client of this.clients) client.create([{ spec: WOKEN, start: 0 }])
    const settled = (): boolean => {
      for (const client of this.clients) client.cancelFuture(currentRevision())
      return this.clients.every((client) => client.settled)
    }
    this.until(SETTLE_TIMEOUT_MS, settled, () =>
      violated(`streams did not settle at ${loop.now}\n${this.describe()}`),
    )
  }

  /**
   * Creates one more watch on each stream that runs in a session. Returns a function that describes
   * a stream that has not responded or ended since then. The function returns null if there is no
   * such stream.
   */
  probeSessions(): () => string | null {
    let waiting = this.clients.filter((client) => client.isInSession)
    for (const client of waiting) client.create([NO_EVENTS])
    return () => {
      waiting = waiting.filter((client) => client.isInSession && !client.settled)
      return waiting[0]?.status ?? null
    }
  }

  /** Adds a watch to every stream that receives progress notifications but no events. */
  addQuiet(): void {
    for (const client of this.clients)
      client.create([{ spec: { ...NO_EVENTS.spec, progress: true }, start: 0 }])
    this.until(
      SETTLE_TIMEOUT_MS,
      () => this.clients.every((client) => client.settled),
      () => violated(`quiet watches were not created\n${this.describe()}`),
    )
  }

  /** Checks that every watch with progress notifications can soon resume after this compaction. */
  checkResumable(compacted: number): void {
    const canResume = ({ watches }: WatchClient): boolean =>
      [...watches].every(({ spec, upTo }) => !spec.progress || upTo + 1 >= compacted)
    this.until(
      SETTLE_TIMEOUT_MS,
      () => this.clients.every(canResume),
      () =>
        violated(`watches would resume below the compaction at ${compacted}\n${this.describe()}`),
    )
  }

  /** Checks that every watch reaches `revision` within a bounded time. */
  catchUp(revision: number): void {
    const behind = (): WatchClient[] =>
      this.clients.filter(
        (client) => !client.settled || [...client.watches].some((record) => record.upTo < revision),
      )
    const poll = (): boolean => {
      const lagging = behind()
      for (const client of lagging) client.requestProgress()
      return lagging.length === 0
    }
    this.until(CATCH_UP_TIMEOUT_MS, poll, () =>
      violated(`watches did not catch up to revision ${revision}\n${this.describe()}`),
    )
  }

  /**
   * Reports whether every stream has received a put or delete of WOKEN_KEY at or after `revision`.
   */
  allReceived(revision: number, deleted: boolean): boolean {
    return this.clients.every((client) =>
      [...client.watches].some((record) =>
        record.events.some(
          (e) => e.key === WOKEN_KEY && e.revision >= revision && (e.kv === null) === deleted,
        ),
      ),
    )
  }

  private until(ms: number, done: () => boolean, onTimeout: () => never): void {
    const { loop } = this.world
    const end = loop.now + ms
    while (!done()) {
      if (loop.now >= end) onTimeout()
      loop.run(loop.now + POLL_MS)
    }
  }

  describe(): string {
    return this.clients.map((client) => `  ${client.status}`).join('\n')
  }
}
