/**
 * Reports the progress of one stream's watches: on request, periodically, and after a compaction.
 *
 * A watch with `progress_notify` is stale if its client would resume it below the compacted
 * revision. Without a notification, a reconnect would cancel it although it has missed nothing.
 */
import { NO_WATCH_ID } from '../../etcd/watch.ts'
import type { Watcher, WatchHub } from '../../mvcc/index.ts'

interface Reported {
  /** The revision at which the client would resume the watch. */
  next: number
  /** Whether the watch has had no events since the last periodic report. */
  isQuiet: boolean
}

export class StreamProgress {
  readonly #hub: WatchHub
  readonly #notify: (id: bigint) => void
  /** The watchers with progress_notify. */
  readonly #reported = new Map<Watcher, Reported>()
  /**
   * A superset of the watchers that are not synced. Synced watchers are removed when a progress
   * request is handled.
   */
  readonly #maybeBehind = new Set<Watcher>()
  readonly #stale = new Set<Watcher>()
  /** The stale watchers that are synced. The others must receive their events first. */
  readonly #due = new Set<Watcher>()
  #compactRevision = 0

  /** `notify` must queue a response without events, at the hub's synced revision. */
  constructor(hub: WatchHub, notify: (id: bigint) => void) {
    this.#hub = hub
    this.#notify = notify
  }

  /** Whether any watch has requested progress notifications. */
  get isRequested(): boolean {
    return this.#reported.size > 0
  }

  /** Whether `reportStale` has something to send. */
  get isDue(): boolean {
    return this.#due.size > 0
  }

  /** A lower bound for the revisions at which the client would resume. It survives a restart. */
  get resumeFloor(): number {
    return this.#stale.size === 0 ? this.#compactRevision : 0
  }

  /** Adds a watcher that the client would resume at revision `next`. */
  add(watcher: Watcher, next: number): void {
    if (watcher.spec.progressNotify) this.#reported.set(watcher, { next, isQuiet: true })
    this.onMoved(watcher)
  }

  delete(watcher: Watcher): void {
    for (const group of [this.#reported, this.#maybeBehind, this.#stale, this.#due])
      group.delete(watcher)
  }

  onMoved(watcher: Watcher): void {
    this.#maybeBehind.add(watcher)
    this.#classify(watcher)
  }

  /** Records that the watcher was sent events, the last of them at revision `last`. */
  onEvents(watcher: Watcher, last: number): void {
    const reported = this.#reported.get(watcher)
    if (reported === undefined) return
    reported.next = last + 1
    reported.isQuiet = false
    this.#classify(watcher)
  }

  onCompaction(compactRevision: number): void {
    if (compactRevision <= this.#compactRevision) return
    this.#compactRevision = compactRevision
    for (const watcher of this.#reported.keys()) this.#classify(watcher)
  }

  /** Responds to a progress request, but only if all watches have started and are synced. */
  respond(): void {
    for (const watcher of this.#maybeBehind) {
      if (!this.#isSynced(watcher)) return
      this.#maybeBehind.delete(watcher)
    }
    this.#notify(NO_WATCH_ID)
  }

  /** Sends a notification to each watch that had no event since the last call. */
  reportQuiet(): void {
    for (const [watcher, reported] of this.#reported) {
      if (reported.isQuiet && this.#isSynced(watcher)) this.#report(watcher)
      reported.isQuiet = true
    }
  }

  /** Sends a notification to one stale watch. */
  reportStale(): void {
    const [watcher] = this.#due
    if (watcher !== undefined) this.#report(watcher)
  }

  #report(watcher: Watcher): void {
    const reported = this.#reported.get(watcher) as Reported
    reported.next = this.#hub.syncedRevision + 1
    this.#classify(watcher)
    this.#notify(watcher.spec.id)
  }

  #classify(watcher: Watcher): void {
    const reported = this.#reported.get(watcher)
    if (reported === undefined) return
    const isStale = watcher.state !== 'gone' && reported.next < this.#compactRevision
    if (isStale) this.#stale.add(watcher)
    else this.#stale.delete(watcher)
    if (isStale && watcher.state === 'synced') this.#due.add(watcher)
    else this.#due.delete(watcher)
  }

  #isSynced(watcher: Watcher): boolean {
    return watcher.state === 'synced' && this.#hub.syncedRevision >= watcher.spec.startRevision
  }
}
