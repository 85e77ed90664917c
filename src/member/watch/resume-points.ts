/**
 * Tracks where the client would resume each of a stream's watches with `progress_notify`. A watch
 * is stale if that revision has been compacted. It then needs a progress notification, or it would
 * be canceled after a reconnect even though it has missed nothing.
 */
import type { Watcher } from '../../mvcc/index.ts'

export class ResumePoints {
  readonly #points = new Map<Watcher, number>()
  readonly #stale = new Set<Watcher>()
  /** The stale watchers that are synced. The others must receive their events first. */
  readonly #due = new Set<Watcher>()
  #compactRevision = 0

  /** The watchers that need a notification now. */
  get due(): ReadonlySet<Watcher> {
    return this.#due
  }

  /** A lower bound for all resume points. Only this number survives a restart. */
  get floor(): number {
    return this.#stale.size === 0 ? this.#compactRevision : 0
  }

  /** Records that the client would resume the watch at revision `next`. */
  set(watcher: Watcher, next: number): void {
    if (!watcher.spec.progressNotify) return
    this.#points.set(watcher, next)
    this.update(watcher)
  }

  /** Call this whenever a watcher's state changes. */
  update(watcher: Watcher): void {
    const next = this.#points.get(watcher)
    if (next === undefined) return
    if (watcher.state === 'gone') this.#points.delete(watcher)
    const isStale = watcher.state !== 'gone' && next < this.#compactRevision
    if (isStale) this.#stale.add(watcher)
    else this.#stale.delete(watcher)
    if (isStale && watcher.state === 'synced') this.#due.add(watcher)
    else this.#due.delete(watcher)
  }

  /** Marks the watches that would resume below `compactRevision` as stale. */
  compact(compactRevision: number): void {
    if (compactRevision <= this.#compactRevision) return
    this.#compactRevision = compactRevision
    for (const watcher of this.#points.keys()) this.update(watcher)
  }
}
