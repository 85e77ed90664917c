/** Watchers and the events that they receive. */
import { type Revision, revision } from '../../types.ts'
import { byteString, spanOf } from '../model/keys.ts'
import type { EncodedEvent, Event, KeyValue, WatchSpec } from '../model/types.ts'
import type { Store } from '../store/store.ts'
import type { WatchSpan } from './watch-index.ts'

/** A response being built for one watcher. It stores events in their encoded form only. */
export interface WatchResponse {
  /**
   * `from` and `last` are the revisions of the first and last event. `revisions` counts the
   * revisions in the response.
   */
  readonly from: Revision
  readonly last: Revision
  readonly revisions: number
  readonly events: number
  /** The size of the buffered data. */
  readonly bytes: number
  /**
   * Adds the next event. Fails if the events of its revision exceed the size limit, or if there is
   * not enough memory.
   */
  add(event: WatchEvent): 'added' | 'tooLarge' | 'noMemory'
  /**
   * Releases the response's memory reservation. The hub calls this before it sends or drops the
   * response.
   */
  release(): void
  /** Returns the chunks of encoded events for each fragment. Call it once, after the last event. */
  finish(): readonly (readonly EncodedEvent['data'][])[]
}

/**
 * The destination for a watcher's responses. It is implemented by the client's `WatchStream`
 * (member/watch/stream.ts). Its methods must not throw.
 */
export interface WatchOutlet {
  /**
   * True if the outlet is applying backpressure. Its watchers stall, and catch up from the history
   * later.
   */
  readonly full: boolean
  /** Creates an empty response for the watcher. */
  respond(watcher: Watcher): WatchResponse
  /**
   * Queues a response, which contains complete revisions in order. `revision` goes into the header.
   */
  send(watcher: Watcher, response: WatchResponse, revision: Revision): void
  /** Called if one revision's events exceed the response size limit. The stream must end. */
  overflowed(watcher: Watcher): void
  /** Called after the watcher was removed because its next revision has been compacted. */
  compacted(watcher: Watcher, compactRevision: Revision): void
  /** Called when the watcher's state or position changes. See `WatchHub.nextOf`. */
  moved(watcher: Watcher): void
}

/** An event's encoded forms, keyed by encoding. */
type EncodedForms = Partial<Record<string, EncodedEvent>>

/**
 * An event being delivered. Each encoding is computed once and shared by all watchers that receive
 * the event.
 */
export class WatchEvent {
  readonly event: Event
  readonly #store: Store
  /** Previous values are not read from revisions below this. */
  readonly #compacted: Revision
  /**
   * The cached encodings, without and with prev_kv. Each is computed by the first watcher that
   * needs it.
   */
  readonly encoded: EncodedForms = {}
  readonly encodedWithPrevious: EncodedForms = {}

  constructor(store: Store, event: Event, compacted: Revision) {
    this.#store = store
    this.#compacted = compacted
    this.event = event
  }

  /** Whether this is a put that creates its key, and so has no previous value. */
  get creates(): boolean {
    const { kv } = this.event
    return !this.event.deleted && kv.createRevision === kv.modRevision
  }

  /**
   * Returns the previous value, or null if there was none or it has been compacted. Like etcd, it
   * reads at the preceding revision.
   */
  previous(): KeyValue | null {
    const { key, modRevision } = this.event.kv
    if (this.creates || modRevision - 1 < this.#compacted) return null
    return this.#store.before(key, modRevision, this.event.before)
  }
}

/**
 * The state of a watcher:
 * - `synced`: has received every event up to the store's revision.
 * - `unsynced`: is catching up from the history.
 * - `stalled`: is behind, and its client is not reading.
 * - `gone`: has not been added yet, or has been removed.
 */
export type WatcherState = 'synced' | 'unsynced' | 'stalled' | 'gone'

/** A watcher and its position in the history. Only the hub modifies it. */
export class Watcher {
  readonly spec: WatchSpec
  readonly outlet: WatchOutlet
  readonly span: WatchSpan
  /**
   * The lowest revision that the watcher may still receive. This can lag for a synced watcher,
   * which has received everything up to the hub's synced revision.
   */
  next = revision(0)
  state: WatcherState = 'gone'
  /**
   * True if the watcher was synced and only fell behind because too many events arrived at once. As
   * in etcd, compaction does not cancel such a watcher.
   */
  isHeld = false
  /** The pending response, if it has any events yet. */
  response: WatchResponse | null = null

  constructor(spec: WatchSpec, outlet: WatchOutlet) {
    this.spec = spec
    this.outlet = outlet
    const { start, end, single } = spanOf(spec.key, spec.rangeEnd)
    this.span = { start: byteString(start), end: end === null ? null : byteString(end), single }
  }

  accepts(event: Event): boolean {
    return event.deleted ? !this.spec.noDelete : !this.spec.noPut
  }
}
