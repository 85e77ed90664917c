import { PIN_MS } from '../../limits.ts'
import { lower, MAX_REVISION, preceding, type Revision } from '../../types.ts'
import type { Pin } from '../state/store-state.ts'
import type { Store } from '../store/store.ts'
import type { Watcher } from './watcher.ts'

/**
 * Guards the history that watchers have yet to hear who were synced, and are behind only since
 * there was too much to tell at once. A compaction does not end them, as it would not in etcd: what
 * they miss stays on the disk until they have it.
 */
export class HistoryHold {
  readonly #store: Store
  readonly #now: () => number
  #pin: Pin | null = null

  /** `now`: milliseconds, on the clock by which the store's pins end. */
  constructor(store: Store, now: () => number) {
    this.#store = store
    this.#now = now
  }

  /** Keeps what comes after `heard`, if nothing earlier is kept. */
  begin(heard: Revision): void {
    this.#pin ??= this.#store.pin(heard, this.#now() + PIN_MS)
  }

  /** To be called in each turn: keeps no more than these watchers still need. */
  settle(behind: Iterable<Watcher>): void {
    if (this.#pin === null) return
    let next = MAX_REVISION
    for (const watcher of behind) if (watcher.isHeld) next = lower(next, watcher.next)
    this.#store.unpin(this.#pin)
    this.#pin = null
    if (next < MAX_REVISION) this.begin(preceding(next))
  }

  /** History below this must not be read. */
  get from(): Revision {
    return this.#pin === null ? this.#store.compactRevision : this.#store.floor
  }

  /** Whether history has not all from `next` on that this watcher is to hear. */
  isTooLate(watcher: Watcher, next: Revision): boolean {
    const { floor, compactRevision } = this.#store
    return next < compactRevision && !(watcher.isHeld && next > floor)
  }
}
