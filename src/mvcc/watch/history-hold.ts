import { PIN_MS } from '../../limits.ts'
import { lower, MAX_REVISION, preceding, type Revision } from '../../types.ts'
import type { Pin } from '../state/store-state.ts'
import type { Store } from '../store/store.ts'
import type { Watcher } from './watcher.ts'

/**
 * Pins the history needed by watchers that were synced and fell behind only because too many events
 * arrived at once. As in etcd, a compaction does not cancel them. The events that they missed stay
 * on disk until they catch up.
 */
export class HistoryHold {
  readonly #store: Store
  readonly #now: () => number
  #pin: Pin | null = null

  /** `now` returns milliseconds on the clock that expires the store's pins. */
  constructor(store: Store, now: () => number) {
    this.#store = store
    this.#now = now
  }

  /** Retains the history after `delivered`, unless an earlier revision is already pinned. */
  begin(delivered: Revision): void {
    this.#pin ??= this.#store.pin(delivered, this.#now() + PIN_MS)
  }

  /** Advances the pin to what these watchers still need. Call it in every turn. */
  settle(unsynced: Iterable<Watcher>): void {
    if (this.#pin === null) return
    let next = MAX_REVISION
    for (const watcher of unsynced) if (watcher.isHeld) next = lower(next, watcher.next)
    this.#store.unpin(this.#pin)
    this.#pin = null
    if (next < MAX_REVISION) this.begin(preceding(next))
  }

  /** The lowest revision that may be read. */
  get from(): Revision {
    return this.#pin === null ? this.#store.compactRevision : this.#store.floor
  }

  /** Reports whether the history that this watcher needs from `next` on has been compacted. */
  isCompacted(watcher: Watcher, next: Revision): boolean {
    const { floor, compactRevision } = this.#store
    return next < compactRevision && !(watcher.isHeld && next > floor)
  }
}
