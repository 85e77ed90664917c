/** Collects the events of one watch response. */
import { type Encoded, encodeEvent, joinEvents, type WatchEncoding } from '../../etcd/watch.ts'
import { WATCH_FRAGMENT_BYTES } from '../../limits.ts'
import type { EncodedEvent, WatchEvent, WatchResponse, WatchSpec } from '../../mvcc/index.ts'
import { type Revision, revision } from '../../types.ts'

/** Small events are joined into chunks of this size, because each object has a memory overhead. */
const CHUNK_BYTES = 64 * 1024
/** Upper bound on the protobuf size of a response without its events. */
const ENVELOPE_BYTES = 64

/** Accounts for the memory of the responses that a stream is gathering. */
export interface ResponseMemory {
  /**
   * Reserves `bytes` more, bringing the response to a total of `responseBytes`. Returns false if
   * that exceeds the budget.
   */
  grow(bytes: number, responseBytes: number): boolean
  shrink(bytes: number): void
}

/** A response under construction. It keeps only the encoded form of each event. */
export class GatheredResponse implements WatchResponse {
  from = revision(0)
  last = revision(0)
  revisions = 0
  events = 0
  bytes = 0
  readonly #spec: WatchSpec
  readonly #encoding: WatchEncoding
  readonly #revisionLimit: number
  readonly #memory: ResponseMemory
  /** The value of `bytes` at the start of the last revision. */
  #bytesBefore = 0
  /** The chunks of each complete fragment. */
  readonly #fragments: Encoded[][] = []
  /** The chunks of the current fragment, followed by `#unjoined` single events. */
  #chunks: Encoded[] = []
  #unjoined = 0
  #unjoinedBytes = 0
  /** The protobuf size of the current fragment's events. */
  #size = 0

  constructor(
    spec: WatchSpec,
    encoding: WatchEncoding,
    revisionLimit: number,
    memory: ResponseMemory,
  ) {
    this.#revisionLimit = revisionLimit
    this.#memory = memory
    this.#spec = spec
    this.#encoding = encoding
  }

  add(event: WatchEvent): 'added' | 'tooLarge' | 'noMemory' {
    const { fragment } = this.#spec
    const { data, size } = this.#encode(event)
    const { modRevision } = event.event.kv
    if (modRevision !== this.last) this.#startRevision(modRevision)
    const bytes = this.bytes + data.length + 1
    if (bytes - this.#bytesBefore > this.#revisionLimit) return 'tooLarge'
    if (!this.#memory.grow(bytes - this.bytes, bytes)) return 'noMemory'
    this.bytes = bytes
    this.events++
    // As in etcd, an event that exceeds the fragment size gets a fragment of its own.
    const isFull = ENVELOPE_BYTES + this.#size + size >= WATCH_FRAGMENT_BYTES
    if (fragment && this.#size > 0 && isFull) this.#endFragment()
    this.#size += size
    this.#append(data)
    return 'added'
  }

  release(): void {
    this.#memory.shrink(this.bytes)
  }

  finish(): readonly (readonly Encoded[])[] {
    return [...this.#fragments, this.#chunks]
  }

  /** Encodes an event once for all watchers that need it in the same form. */
  #encode(event: WatchEvent): EncodedEvent {
    const encoding = this.#encoding
    const withPrevious = this.#spec.prevKv && !event.creates
    const cache = withPrevious ? event.encodedWithPrevious : event.encoded
    cache[encoding] ??= encodeEvent(encoding, event.event, withPrevious ? event.previous() : null)
    return cache[encoding]
  }

  #startRevision(modRevision: Revision): void {
    if (this.revisions++ === 0) this.from = modRevision
    this.last = modRevision
    this.#bytesBefore = this.bytes
  }

  #append(data: Encoded): void {
    this.#chunks.push(data)
    this.#unjoined++
    this.#unjoinedBytes += data.length
    if (this.#unjoinedBytes < CHUNK_BYTES) return
    if (this.#unjoined > 1) this.#chunks.push(joinEvents(this.#chunks.splice(-this.#unjoined)))
    this.#unjoined = 0
    this.#unjoinedBytes = 0
  }

  #endFragment(): void {
    this.#fragments.push(this.#chunks)
    this.#chunks = []
    this.#unjoined = 0
    this.#unjoinedBytes = 0
    this.#size = 0
  }
}
