/**
 * Tells watchers what is applied, as etcd does. Synced watchers have heard all that the store
 * shows, and hear of each revision when it is applied. Unsynced watchers are behind, and share one
 * scan of history until they have, too. Stalled watchers have a client that takes nothing: they
 * wait, and cost no memory meanwhile.
 */
import { failInvariant } from '../../base/invariant.ts'
import {
  SLICE_BYTES,
  SLICE_ROWS,
  WATCH_BATCH_REVISIONS,
  WATCH_BUFFER_BYTES,
  WATCH_TURN_BYTES,
} from '../../limits.ts'
import { following, higher, lower, MAX_REVISION, type Revision, revision } from '../../types.ts'
import { byteString } from '../model/keys.ts'
import type { AppliedBatch, Event } from '../model/types.ts'
import type { History } from '../read/past-events.ts'
import type { Store } from '../store/store.ts'
import { HistoryHold } from './history-hold.ts'
import { WatchIndex } from './watch-index.ts'
import { WatchEvent, type Watcher, type WatchOutlet, type WatchResponse } from './watcher.ts'

/** One walk through history. All watchers that were unsynced when it began share it. */
interface Scan {
  readonly history: History
  /** The store's number of states then: another state has other rows. */
  readonly states: number
  readonly from: Revision
  /** The current revision when it began: its last revision. */
  readonly to: Revision
  /** How far it has come: revisions below this are told. */
  at: Revision
  /** Of the revisions from here on it has read nothing. */
  unread: Revision
  /** The watchers that take part. */
  readonly takers: WatchIndex<Watcher>
  /** How many events it has read that no watcher wanted. */
  unwanted: number
}

/** Responses that are being gathered. */
interface Gathered {
  /** Whom they are for; some may have none any more. */
  watchers: Watcher[]
  /** Bytes that they hold together. */
  bytes: number
}

/** Guards the watchers of one member, and how far each has come. It is called only inside turns. */
export class WatchHub {
  readonly #store: Store
  readonly #synced = new WatchIndex<Watcher>()
  readonly #unsynced = new Set<Watcher>()
  readonly #stalled = new Map<WatchOutlet, Set<Watcher>>()
  /** Synced watchers have heard of everything up to here. */
  #syncedRevision: Revision
  readonly #isReadable: () => boolean
  /** Of the revision that synced watchers are being told. */
  readonly #live: Gathered = { watchers: [], bytes: 0 }
  /** Of what the scan has read; between two slices of a revision that is not whole yet. */
  readonly #past: Gathered = { watchers: [], bytes: 0 }
  #scan: Scan | null = null
  #scans = 0
  #unwanted = 0
  /** Ends the subscription; null: no watcher is synced, so batches need not tell their changes. */
  #unsubscribe: (() => void) | null = null
  /**
   * How many events watchers were told in this life. An event counts once for each of its watchers.
   */
  told = 0
  /** A watcher wants revisions that are compacted. */
  #tooLate = false
  readonly #hold: HistoryHold

  /**
   * `isReadable`: the store has a state, and not an older one than was shown. Until then watchers
   * hear nothing. `now`: milliseconds, on the clock by which the store's pins end.
   */
  constructor(store: Store, isReadable = () => !store.restoring, now = () => 0) {
    this.#store = store
    this.#hold = new HistoryHold(store, now)
    this.#isReadable = isReadable
    this.#syncedRevision = isReadable() ? store.revision : revision(0)
  }

  /** The revision up to which every synced watcher has been told all. */
  get syncedRevision(): Revision {
    return this.#syncedRevision
  }

  /** How many watchers there are, and how many of them are behind. */
  get census(): { readonly all: number; readonly slow: number } {
    let slow = this.#unsynced.size
    for (const waiting of this.#stalled.values()) slow += waiting.size
    return { all: this.#synced.members.size + slow, slow }
  }

  /** Some watcher is behind. */
  get behind(): boolean {
    return this.#unsynced.size > 0 || this.#stalled.size > 0
  }

  /** Begins to watch, from spec.startRevision on. The store must be readable. */
  add(watcher: Watcher): void {
    if (this.#syncedRevision !== this.#store.revision)
      failInvariant('a watcher is added where no turn has settled yet')
    const start = watcher.spec.startRevision
    watcher.next = start > 0 ? revision(start) : following(this.#syncedRevision)
    if (watcher.next > this.#syncedRevision) this.#sync(watcher)
    else this.#unsync(watcher)
  }

  /**
   * Resumes a watch of an earlier life, in which the watcher was told of everything below `next`
   * that concerns it.
   */
  resume(watcher: Watcher, next: Revision): void {
    watcher.next = next
    this.followStore()
    if (next > this.#syncedRevision && this.#isReadable()) this.#sync(watcher)
    else this.#unsync(watcher)
  }

  remove(watcher: Watcher): void {
    this.#leave(watcher)
    watcher.state = 'gone'
  }

  /** The revision from which a watcher goes on; it was told everything it wants below that. */
  nextOf(watcher: Watcher): Revision {
    if (watcher.state === 'synced') return higher(watcher.next, following(this.#syncedRevision))
    const scan = this.#scan
    return scan?.takers.members.has(watcher) ? higher(watcher.next, scan.at) : watcher.next
  }

  /** Resumes the stalled watchers of an outlet that has capacity again. Returns their number. */
  drained(outlet: WatchOutlet): number {
    const waiting = [...(this.#stalled.get(outlet) ?? [])]
    for (const watcher of waiting) this.#unsync(watcher)
    return waiting.length
  }

  /** Whether watchers of this outlet wait for it to take more. */
  waitsFor(outlet: WatchOutlet): boolean {
    return this.#stalled.has(outlet)
  }

  /**
   * Does some slices for the watchers that are behind, of one scan at most, at the end of a turn.
   * True: some watcher is still behind.
   */
  run(slices: number): boolean {
    if (!this.#isReadable()) {
      this.#endScan()
      return false
    }
    this.followStore()
    this.#hold.settle(this.#unsynced)
    if (this.#tooLate) this.#cancelTooLate()
    for (let n = 0; n < slices && this.#unsynced.size > 0; n++) {
      this.#slice()
      // Watchers that came meanwhile share the next scan with later ones. The caller decides when
      // that scan begins.
      if (this.#scan === null) break
    }
    return this.#unsynced.size > 0
  }

  /**
   * Advances `syncedRevision` to the store's. They differ after a snapshot, after writes while no
   * watcher was subscribed, and when the store has just become readable.
   */
  followStore(): void {
    if (!this.#isReadable()) return
    const { revision } = this.#store
    if (revision === this.#syncedRevision) return
    this.#fallBehind()
    this.#syncedRevision = revision
  }

  /** A scan has begun and has not ended. */
  get scanning(): boolean {
    return this.#scan !== null
  }

  /** How many scans have ended. */
  get scans(): number {
    return this.#scans
  }

  /** How many events the last scan read that no watcher wanted. */
  get unwanted(): number {
    return this.#unwanted
  }

  // ---- groups of watchers ----

  #leave(watcher: Watcher): void {
    this.#drop(watcher)
    if (watcher.state === 'synced') {
      this.#synced.delete(watcher)
      if (this.#synced.members.size === 0) {
        this.#unsubscribe?.()
        this.#unsubscribe = null
      }
    } else if (watcher.state === 'unsynced') this.#unsynced.delete(watcher)
    else if (watcher.state === 'stalled') {
      const waiting = this.#stalled.get(watcher.outlet)
      waiting?.delete(watcher)
      if (waiting?.size === 0) this.#stalled.delete(watcher.outlet)
    }
    const scan = this.#scan
    if (scan?.takers.delete(watcher) && scan.takers.members.size === 0) this.#closeScan(scan)
  }

  #sync(watcher: Watcher): void {
    this.#leave(watcher)
    watcher.state = 'synced'
    this.#synced.add(watcher)
    this.#unsubscribe ??= this.#store.subscribe((batch) => this.#applied(batch))
    watcher.outlet.moved(watcher)
  }

  #unsync(watcher: Watcher): void {
    const wasSynced = watcher.state === 'synced'
    const isHeld = wasSynced || (watcher.state === 'unsynced' && watcher.isHeld)
    this.#leave(watcher)
    watcher.state = 'unsynced'
    watcher.isHeld = isHeld
    this.#unsynced.add(watcher)
    if (wasSynced) this.#hold.begin(this.#syncedRevision)
    this.#tooLate ||= this.#hold.isTooLate(watcher, watcher.next)
    this.#join(watcher)
    watcher.outlet.moved(watcher)
  }

  /** The client takes no more for now: the watcher goes on from `next` once the client does. */
  #stall(watcher: Watcher, next: Revision): void {
    this.#leave(watcher)
    watcher.state = 'stalled'
    watcher.next = next
    const waiting = this.#stalled.get(watcher.outlet)
    if (waiting === undefined) this.#stalled.set(watcher.outlet, new Set([watcher]))
    else waiting.add(watcher)
    watcher.outlet.moved(watcher)
  }

  /** All synced watchers go on from history. */
  #fallBehind(): void {
    const next = following(this.#syncedRevision)
    for (const watcher of [...this.#synced.members]) {
      watcher.next = higher(watcher.next, next)
      this.#unsync(watcher)
    }
  }

  // ---- synced watchers ----

  #applied(batch: AppliedBatch): void {
    if (batch.first !== this.#syncedRevision + 1 || batch.events === null) this.#fallBehind()
    else if (this.#synced.members.size > 0) this.#tellLive(batch.events)
    this.#syncedRevision = batch.last
  }

  /** Each revision is one response to each watcher of one of its keys. */
  #tellLive(events: readonly Event[]): void {
    for (let i = 0; i < events.length; ) {
      const revision = (events[i] as Event).kv.modRevision
      for (; events[i]?.kv.modRevision === revision; i++)
        this.#gather(this.#synced, events[i] as Event, this.#live)
      for (const watcher of this.#live.watchers.splice(0)) this.#tell(watcher, revision)
    }
  }

  // ---- responses ----

  /** Gives an event to the watchers of a group that want it. Returns whether there were any. */
  #gather(group: WatchIndex<Watcher>, event: Event, to: Gathered): boolean {
    const revision = event.kv.modRevision
    // Some may leave the group when they get it, which can't be while the group is visited.
    const wanting: Watcher[] = []
    group.visit(byteString(event.kv.key), (watcher) => {
      if (revision >= watcher.next && watcher.wants(event)) wanting.push(watcher)
    })
    if (wanting.length === 0) return false
    const told = new WatchEvent(this.#store, event, this.#hold.from)
    for (const watcher of wanting) this.#add(watcher, told, to)
    return true
  }

  /**
   * Adds an event to the response of a watcher. If there is no room for it, the watcher goes on
   * from history later: what is gathered at a time is about as much as one turn tells, or all that
   * one watcher is to get of a revision.
   */
  #add(watcher: Watcher, event: WatchEvent, to: Gathered): void {
    const { outlet } = watcher
    const { modRevision } = event.event.kv
    const before = watcher.response
    if (before !== null && modRevision !== before.last && isLarge(before))
      this.#tell(watcher, this.#store.revision)
    // It was not told, or its stream has ended.
    if (watcher.state === 'stalled' || watcher.state === 'gone') return
    let { response } = watcher
    if (response === null && outlet.full) {
      this.#stall(watcher, modRevision)
      return
    }
    if (to.bytes - (response?.bytes ?? 0) > WATCH_TURN_BYTES) {
      watcher.next = response?.from ?? modRevision
      this.#unsync(watcher)
      return
    }
    if (response === null) {
      response = outlet.respond(watcher)
      watcher.response = response
      to.watchers.push(watcher)
    }
    const { bytes } = response
    const result = response.add(event)
    if (result === 'added') to.bytes += response.bytes - bytes
    else if (result === 'noMemory') this.#stall(watcher, response.from)
    else outlet.overflowed(watcher)
  }

  /** Sends what is gathered for a watcher, if anything is. `revision` is the header's. */
  #tell(watcher: Watcher, revision: Revision): void {
    const { response, outlet } = watcher
    if (response === null) return
    if (outlet.full) this.#stall(watcher, response.from)
    else {
      this.#drop(watcher)
      this.told += response.events
      outlet.tell(watcher, response, revision)
    }
  }

  #drop(watcher: Watcher): void {
    const { response, state } = watcher
    if (response === null) return
    watcher.response = null
    response.release()
    const gathered = state === 'synced' ? this.#live : this.#past
    gathered.bytes -= response.bytes
  }

  // ---- watchers that are behind ----

  #join(watcher: Watcher): void {
    const scan = this.#scan
    if (scan === null || watcher.next < scan.unread) return
    scan.takers.add(watcher)
  }

  /**
   * Does one slice of the shared scan. At its end, watchers that have heard all become synced.
   */
  #slice(): void {
    const store = this.#store
    // History of which something is gone must not be read, however far the scan has come.
    const begun = this.#scan
    const isOver = (scan: Scan) => scan.from < this.#hold.from || scan.states !== store.states
    if (begun !== null && isOver(begun)) this.#endScan()
    const scan = this.#scan ?? this.#begin()
    if (scan === null) return
    const { events, next } = scan.history.step(SLICE_ROWS, SLICE_BYTES)
    const isFurther = next > scan.at
    // First: who has no room for an event goes on from a revision that this scan has read.
    scan.at = next
    scan.unread = following(next)
    let i = 0
    const gatherBelow = (end: Revision): void => {
      for (; i < events.length && (events[i] as Event).kv.modRevision < end; i++)
        if (!this.#gather(scan.takers, events[i] as Event, this.#past)) scan.unwanted++
    }
    gatherBelow(next)
    if (isFurther) this.#tellPast()
    gatherBelow(scan.unread)
    if (next > scan.to) this.#endScan()
  }

  /** All that is gathered is of whole revisions. */
  #tellPast(): void {
    for (const watcher of this.#past.watchers.splice(0)) {
      this.#tell(watcher, this.#store.revision)
      if (watcher.state === 'unsynced') watcher.outlet.moved(watcher)
    }
  }

  /** Cancels watchers that a compaction has overtaken, or that want what was compacted before. */
  #cancelTooLate(): void {
    const { compactRevision } = this.#store
    this.#tooLate = false
    for (const watcher of [...this.#unsynced]) {
      if (watcher.state !== 'unsynced' || !this.#hold.isTooLate(watcher, this.nextOf(watcher)))
        continue
      this.remove(watcher)
      watcher.outlet.compacted(watcher, compactRevision)
    }
  }

  /**
   * Makes synced the watchers that have heard all, and begins a scan from the lowest place; null:
   * no watcher is left.
   */
  #begin(): Scan | null {
    const store = this.#store
    this.#cancelTooLate()
    let from = MAX_REVISION
    for (const watcher of [...this.#unsynced]) {
      if (watcher.next > store.revision) this.#sync(watcher)
      else from = lower(from, watcher.next)
    }
    if (this.#unsynced.size === 0) return null
    const { states, revision: to } = store
    const scan: Scan = {
      history: store.history(from),
      states,
      from,
      to,
      at: from,
      unread: from,
      takers: new WatchIndex(),
      unwanted: 0,
    }
    this.#scan = scan
    for (const watcher of this.#unsynced) this.#join(watcher)
    return scan
  }

  /**
   * Watchers that take part go on from where the scan has come to, what is gathered of a revision
   * that is not whole left out. Those that have heard all become synced.
   */
  #endScan(): void {
    const scan = this.#scan
    if (scan === null) return
    this.#closeScan(scan)
    for (const watcher of scan.takers.members) {
      this.#drop(watcher)
      watcher.next = higher(watcher.next, scan.at)
      if (watcher.next > this.#syncedRevision && this.#isReadable()) this.#sync(watcher)
      else watcher.outlet.moved(watcher)
    }
  }
  #closeScan(scan: Scan): void {
    this.#scan = null
    this.#scans++
    this.#unwanted = scan.unwanted
    this.#past.watchers = []
  }
}

/** The next revision is for another response. */
function isLarge({ revisions, bytes }: WatchResponse): boolean {
  return revisions >= WATCH_BATCH_REVISIONS || bytes >= WATCH_BUFFER_BYTES
}
