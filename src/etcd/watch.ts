/**
 * A watch on the wire: requests in, responses out as the JSON of etcd's gateway. A response is
 * joined from pieces that many watchers share: the header of a revision and its events are written
 * once.
 */
import { base64 } from '../base/base64.ts'
import type { Event, KeyValue, WatchSpec } from '../mvcc/model/types.ts'
import { writeJSON } from '../proto/json/write.ts'
import { BYTES, ReverseWriter, VARINT, WireReader } from '../proto/wire.ts'
import type { Revision } from '../types.ts'
import { type Header, writeHeader, writeKeyValue } from './responses.ts'

/** The id in news of a watch that could not be made, and in news of all watches of a stream. */
export const NO_WATCH_ID = -1n

/** The encoding of a watch socket's requests and responses, chosen when it is opened. */
export type WatchEncoding = 'json' | 'protobuf'

/** A client's request on a stream. */
export type WatchRequest =
  /** `spec.id` 0: the server picks one. */
  | { readonly kind: 'create'; readonly spec: WatchSpec }
  | { readonly kind: 'cancel'; readonly id: bigint }
  | { readonly kind: 'progress' }
  /** No request that is known: etcd skips it. */
  | { readonly kind: 'none' }

const EMPTY = new Uint8Array(0)
/** The smallest key: etcd watches it if no key is given. */
const FIRST_KEY = Uint8Array.of(0)
const NOPUT = 0
const NODELETE = 1
const decoder = new TextDecoder()

/** A WatchRequest; its bytes are copies, since a watch outlives its request. */
export function decodeWatchRequest(message: Uint8Array): WatchRequest {
  const r = new WireReader(message)
  let request: WatchRequest = { kind: 'none' }
  while (!r.done) {
    const tag = r.tag()
    if (tag === ((1 << 3) | BYTES))
      request = { kind: 'create', spec: readCreate(r, r.submessage()) }
    else if (tag === ((2 << 3) | BYTES))
      request = { kind: 'cancel', id: readCancel(r, r.submessage()) }
    else if (tag === ((3 << 3) | BYTES)) {
      r.pos = r.submessage()
      request = { kind: 'progress' }
    } else r.skip(tag & 7)
  }
  return request
}

/**
 * Converts a WatchRequest to the JSON that a member reads. It decodes the request first: protobuf
 * may repeat a field or set several members of a oneof, and JSON may not.
 */
export function watchRequestJSON(message: Uint8Array): string {
  const request = decodeWatchRequest(message)
  if (request.kind === 'none') return '{}'
  if (request.kind === 'progress') return '{"progress_request":{}}'
  if (request.kind === 'cancel') return `{"cancel_request":{"watch_id":"${request.id}"}}`
  const { spec } = request
  const filters = [...(spec.noPut ? ['NOPUT'] : []), ...(spec.noDelete ? ['NODELETE'] : [])]
  return JSON.stringify({
    create_request: {
      key: base64(spec.key),
      ...(spec.rangeEnd.length > 0 && { range_end: base64(spec.rangeEnd) }),
      ...(spec.startRevision !== 0 && { start_revision: String(spec.startRevision) }),
      ...(spec.progressNotify && { progress_notify: true }),
      ...(filters.length > 0 && { filters }),
      ...(spec.prevKv && { prev_kv: true }),
      ...(spec.id !== 0n && { watch_id: String(spec.id) }),
      ...(spec.fragment && { fragment: true }),
    },
  })
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

function readCreate(r: WireReader, end: number): WatchSpec {
  const spec: Mutable<WatchSpec> = {
    id: 0n,
    key: EMPTY,
    rangeEnd: EMPTY,
    startRevision: 0,
    noPut: false,
    noDelete: false,
    prevKv: false,
    fragment: false,
    progressNotify: false,
  }
  const filter = (type: number): void => {
    if (type === NOPUT) spec.noPut = true
    else if (type === NODELETE) spec.noDelete = true
  }
  while (r.pos < end) {
    const tag = r.tag()
    switch (tag) {
      case (1 << 3) | BYTES:
        spec.key = r.bytes().slice()
        break
      case (2 << 3) | BYTES:
        spec.rangeEnd = r.bytes().slice()
        break
      case (3 << 3) | VARINT:
        spec.startRevision = r.int64Clamped()
        break
      case (4 << 3) | VARINT:
        spec.progressNotify = r.bool()
        break
      case (5 << 3) | VARINT:
        filter(r.int32())
        break
      case (5 << 3) | BYTES:
        for (const last = r.submessage(); r.pos < last; ) filter(r.int32())
        break
      case (6 << 3) | VARINT:
        spec.prevKv = r.bool()
        break
      case (7 << 3) | VARINT:
        spec.id = r.int64()
        break
      case (8 << 3) | VARINT:
        spec.fragment = r.bool()
        break
      default:
        r.skip(tag & 7)
    }
  }
  if (spec.key.length === 0) spec.key = FIRST_KEY
  return spec
}

function readCancel(r: WireReader, end: number): bigint {
  let id = 0n
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | VARINT)) id = r.int64()
    else r.skip(tag & 7)
  }
  return id
}

/** An event of a response: its JSON, and how many bytes it takes in protobuf. */
export interface WatchPiece {
  readonly json: string
  readonly size: number
}

/** One event as an element of a response. */
export function showEvent(event: Event, previous: KeyValue | null): WatchPiece {
  const { kv } = event
  const w = new ReverseWriter(
    80 + kv.key.length + kv.value.length + (previous === null ? 0 : 80 + previous.value.length),
  )
  if (previous !== null) writeKeyValue(w, 3, previous)
  writeKeyValue(w, 2, kv)
  w.number(1, event.deleted ? 1 : 0)
  const wire = w.finish()
  return { json: decoder.decode(writeJSON('Event', wire)), size: field(wire.length) }
}

/** The header, which begins a response, in JSON. */
export function showHeader(header: Header): string {
  const w = new ReverseWriter(64)
  writeHeader(w, header)
  return decoder.decode(writeJSON('WatchResponse', w.finish())).slice(0, -1)
}

/** Bytes of a submessage of this length in a field with a one-byte tag. */
function field(length: number): number {
  return 1 + varint(length) + length
}

function varint(n: number): number {
  let size = 1
  for (let m = n; m >= 128; m = Math.floor(m / 128)) size++
  return size
}

/** The id in JSON, behind the header; an id of 0 is left out. */
export function showWatchId(id: bigint): string {
  return id === 0n ? '' : `,"watch_id":"${id}"`
}

/** The news of a response without events; none of it: there is nothing new. */
export interface WatchNews {
  readonly created?: boolean
  readonly canceled?: boolean
  readonly compactRevision?: Revision
  readonly cancelReason?: string
}

/** A response without events: the news of a watch, or its progress. */
export function watchNews(header: string, id: string, news: WatchNews): string {
  let rest = ''
  if (news.created) rest += ',"created":true'
  if (news.canceled) rest += ',"canceled":true'
  if (news.compactRevision) rest += `,"compact_revision":"${news.compactRevision}"`
  if (news.cancelReason) rest += `,"cancel_reason":${JSON.stringify(news.cancelReason)}`
  return `{"result":${header}${id}${rest}}}`
}

/** A response with events: their JSON, with commas between them. */
export function watchEvents(header: string, id: string, events: string, fragment: boolean): string {
  const more = fragment ? ',"fragment":true' : ''
  return `{"result":${header}${id}${more},"events":[${events}]}}`
}
