import { type LogIndex, logIndex, REQUEST_ID_BYTES, revision } from '../../types.ts'
import type { RecentEntry } from './types.ts'

/** The offsets of the fields that follow a record's request ID. This layout is stored. */
const INDEX = 16
const REVISION = 24
const RESULT = 32
const WROTE = 36
const RECORD_BYTES = 37

const MIN_CAPACITY = 16

/**
 * The results of requests in log order, with a hash index by request ID. Records have the same
 * fixed layout in memory and on disk, so that loading them needs no decoding.
 */
export class RequestRecords {
  readonly #window: number
  #data = new Uint8Array(0)
  #view = new DataView(this.#data.buffer)
  #count = 0
  /** The newest record in each hash bucket, and each record's predecessor in it. -1 means none. */
  #newest = new Int32Array(0)
  #previous = new Int32Array(0)

  /** A record may be dropped once it is `window` entries old. `stored` comes from `after`. */
  constructor(window: number, stored: Uint8Array) {
    this.#window = window
    this.#rebuild(stored)
  }

  get bytes(): number {
    return this.#data.length + this.#newest.byteLength + this.#previous.byteLength
  }

  /** Returns the newest record with this ID. */
  find(id: Uint8Array): RecentEntry | null {
    const view = this.#view
    for (let n = this.#newest[this.#bucket(id, 0)] ?? -1; n >= 0; n = this.#previous[n] ?? -1) {
      const at = n * RECORD_BYTES
      let equal = 0
      while (equal < REQUEST_ID_BYTES && this.#data[at + equal] === id[equal]) equal++
      if (equal < REQUEST_ID_BYTES) continue
      return {
        index: this.#indexOf(n),
        revision: revision(view.getFloat64(at + REVISION)),
        wrote: view.getUint8(at + WROTE) === 1,
        result: view.getUint32(at + RESULT),
      }
    }
    return null
  }

  add(id: Uint8Array, entry: RecentEntry): void {
    if (id.length !== REQUEST_ID_BYTES) return
    if (this.#count === this.#previous.length) this.#rebuild(this.after(entry.index - this.#window))
    const at = this.#count * RECORD_BYTES
    this.#data.set(id, at)
    this.#view.setFloat64(at + INDEX, entry.index)
    this.#view.setFloat64(at + REVISION, entry.revision)
    this.#view.setUint32(at + RESULT, entry.result)
    this.#view.setUint8(at + WROTE, entry.wrote ? 1 : 0)
    this.#linkNext()
  }

  /** Returns a view of the records of the entries after `index`. */
  after(index: number): Uint8Array {
    let first = this.#count
    while (first > 0 && this.#indexOf(first - 1) > index) first--
    return this.#data.subarray(first * RECORD_BYTES, this.#count * RECORD_BYTES)
  }

  #indexOf(n: number): LogIndex {
    return logIndex(this.#view.getFloat64(n * RECORD_BYTES + INDEX))
  }

  /** Replaces the records, and leaves space for as many more. */
  #rebuild(records: Uint8Array): void {
    const count = records.length / RECORD_BYTES
    const capacity = Math.max(MIN_CAPACITY, 2 * count)
    this.#data = new Uint8Array(capacity * RECORD_BYTES)
    this.#data.set(records)
    this.#view = new DataView(this.#data.buffer)
    this.#newest = new Int32Array(capacity).fill(-1)
    this.#previous = new Int32Array(capacity)
    this.#count = 0
    while (this.#count < count) this.#linkNext()
  }

  #linkNext(): void {
    const bucket = this.#bucket(this.#data, this.#count * RECORD_BYTES)
    this.#previous[this.#count] = this.#newest[bucket] ?? -1
    this.#newest[bucket] = this.#count++
  }

  /** FNV-1a. IDs that are chosen to collide slow down only the lookups in their own bucket. */
  #bucket(bytes: Uint8Array, at: number): number {
    let hash = 0x811c9dc5 | 0
    for (let i = at; i < at + REQUEST_ID_BYTES; i++)
      hash = Math.imul(hash ^ (bytes[i] ?? 0), 0x01000193)
    return (hash >>> 2) % this.#newest.length
  }
}
