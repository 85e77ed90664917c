/** A watcher, and the events that it is told. */
import { type Revision, revision } from '../../types.ts'
import { byteString, spanOf } from '../model/keys.ts'
import type { EncodedEvent, Event, KeyValue, WatchSpec } from '../model/types.ts'
import type { Store } from '../store/store.ts'
import type { WatchSpan } from './watch-index.ts'

/**
 * A response to one watcher, while its events are gathered. It holds what is to be sent of them,
 * and not the events.
 */
export interface WatchResponse {
  /** The revisions of its first and of its last event, and how many revisions it has. */
  readonly from: Revision
  readonly last: Revision
  readonly revisions: number
  readonly events: number
  /** Bytes that it holds. */
  readonly bytes: number
  /** Adds the next event, unless its revision exceeds the size limit or memory is short. */
  add(event: WatchEvent): 'added' | 'tooLarge' | 'noMemory'
  /** Releases its memory reservation. The hub calls this before it sends or drops the response. */
  release(): void
  /** Returns the chunks of encoded events for each fragment. Call it once, after the last event. */
  finish(): readonly (readonly EncodedEvent['data'][])[]
}

/**
 * The target of a watcher's responses: one client's `WatchStream` (member/watch/stream.ts). None of
 * these functions may throw.
 */
export interface WatchOutlet {
  /** It takes no more for now. What a watcher is not told now it is told later, from history. */
  readonly full: boolean
  /** A response to the watcher, without events yet. */
  respond(watcher: Watcher): WatchResponse
  /** Queues a response: whole revisions, in order. `revision` is the header's. */
  tell(watcher: Watcher, response: WatchResponse, revision: Revision): void
  /** One revision has more for the watcher than a response may hold: the stream must end. */
  overflowed(watcher: Watcher): void
  /** The watcher wanted revisions that are compacted, and is no longer a watcher. */
  compacted(watcher: Watcher, compactRevision: Revision): void
  /** The watcher's state or place has changed: see WatchHub.nextOf. */
  moved(watcher: Watcher): void
}

/** An event's encoded forms, by the name of the encoding. */
type EncodedForms = Partial<Record<string, EncodedEvent>>

/** One change on its way to its watchers, which share its encoded forms. */
export class WatchEvent {
  readonly event: Event
  readonly #store: Store
  /** Of the revisions below this, what was before them is not told. */
  readonly #compacted: Revision
  /** Filled in by the first watcher that needs a form: without and with prev_kv. */
  readonly encoded: EncodedForms = {}
  readonly encodedWithPrevious: EncodedForms = {}

  constructor(store: Store, event: Event, compacted: Revision) {
    this.#store = store
    this.#compacted = compacted
    this.event = event
  }

  /** The put creates its key, so there is no value before it. */
  get creates(): boolean {
    const { kv } = this.event
    return !this.event.deleted && kv.createRevision === kv.modRevision
  }

  /**
   * The value before; null: there was none, or it is compacted away (etcd reads it at the revision
   * before).
   */
  previous(): KeyValue | null {
    const { key, modRevision } = this.event.kv
    if (this.creates || modRevision - 1 < this.#compacted) return null
    return this.#store.before(key, modRevision, this.event.before)
  }
}

/**
 * synced: it has heard all that the store shows. unsynced: it has not. stalled: nor that, and its
 * client takes nothing.
 * gone: not a watcher, or no longer one.
 */
export type WatcherState = 'synced' | 'unsynced' | 'stalled' | 'gone'

/** Guards one watcher's place in history. Only the hub changes it. */
export class Watcher {
  readonly spec: WatchSpec
  readonly outlet: WatchOutlet
  readonly span: WatchSpan
  /**
   * The watcher is not told of revisions below this. A synced watcher has also seen all up to the
   * hub's synced revision.
   */
  next = revision(0)
  state: WatcherState = 'gone'
  /**
   * It was synced, and is behind only since there was too much to tell at once. A compaction does
   * not end it, as it would not in etcd.
   */
  isHeld = false
  /** Its next response, if there are events for it already. */
  response: WatchResponse | null = null

  constructor(spec: WatchSpec, outlet: WatchOutlet) {
    this.spec = spec
    this.outlet = outlet
    const { start, end, single } = spanOf(spec.key, spec.rangeEnd)
    this.span = { start: byteString(start), end: end === null ? null : byteString(end), single }
  }

  wants(event: Event): boolean {
    return event.deleted ? !this.spec.noDelete : !this.spec.noPut
  }
}
