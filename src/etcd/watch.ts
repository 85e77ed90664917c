import { concat, EMPTY } from '../base/bytes.ts'
import type { EncodedEvent, Event, KeyValue, WatchSpec } from '../mvcc/model/types.ts'
import { framePrefix } from '../proto/frames.ts'
import { writeJSON } from '../proto/json/write.ts'
import { BYTES, ReverseWriter, VARINT, WireReader } from '../proto/wire.ts'
import type { Revision } from '../types.ts'
import { type Header, writeHeader, writeKeyValue } from './responses.ts'

/**
 * The watch ID sent when a create request fails, or when a progress response applies to the whole
 * stream.
 */
export const NO_WATCH_ID = -1n

/**
 * How requests and responses are encoded on a watch socket. The encoding is chosen when the socket
 * is opened.
 */
export type WatchEncoding = 'json' | 'protobuf'

/**
 * An encoded message: a string for JSON, or bytes for protobuf. The JSON is pure ASCII, so `length`
 * gives the size in bytes either way.
 */
export type Encoded = string | Uint8Array

/** A client's request on a watch stream. */
export type WatchRequest =
  /** If `spec.id` is 0, the server assigns an ID. */
  | { readonly kind: 'create'; readonly spec: WatchSpec }
  | { readonly kind: 'cancel'; readonly id: bigint }
  | { readonly kind: 'progress' }
  /** An empty or unknown request, which etcd ignores. */
  | { readonly kind: 'none' }

/** The smallest possible key. etcd watches this key if the request does not specify one. */
const FIRST_KEY = Uint8Array.of(0)
const NOPUT = 0
const NODELETE = 1
/** The field number of a WatchResponse's events. */
const EVENTS_FIELD = 11
const decoder = new TextDecoder()

/** Decodes a WatchRequest. The keys are copied, because a watch outlives its request. */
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

/** The fields of a WatchResponse, apart from its header and events. */
export interface WatchFields {
  readonly id: bigint
  readonly created?: boolean
  readonly canceled?: boolean
  readonly compactRevision?: Revision
  readonly cancelReason?: string
  readonly fragment?: boolean
}

/** Decodes the fields of a WatchResponse that report the start or the end of a watch. */
export function decodeWatchStatus(message: Uint8Array): WatchFields {
  const status = { id: 0n, created: false, canceled: false }
  for (const r = new WireReader(message); !r.done; ) {
    const tag = r.tag()
    if (tag === ((2 << 3) | VARINT)) status.id = r.int64()
    else if (tag === ((3 << 3) | VARINT)) status.created = r.bool()
    else if (tag === ((4 << 3) | VARINT)) status.canceled = r.bool()
    else r.skip(tag & 7)
  }
  return status
}

/**
 * Splits a WatchResponse between its events, into parts of about `bytes` bytes. The first part also
 * has all other fields, because the events come last.
 */
export function* splitWatchResponse(message: Uint8Array, bytes: number): Generator<Uint8Array> {
  let start = 0
  for (const r = new WireReader(message); !r.done; ) {
    const tag = r.tag()
    r.skip(tag & 7)
    const isFull = tag >>> 3 === EVENTS_FIELD && r.pos - start >= bytes
    if (!isFull && !r.done) continue
    yield message.subarray(start, r.pos)
    start = r.pos
  }
}

/** Encodes an event as one element of a response's `events`. */
export function encodeEvent(
  encoding: WatchEncoding,
  { kv, deleted }: Event,
  previous: KeyValue | null,
): EncodedEvent {
  const w = new ReverseWriter(capacityFor(kv) + (previous === null ? 0 : capacityFor(previous)))
  if (previous !== null) writeKeyValue(w, 3, previous)
  writeKeyValue(w, 2, kv)
  w.number(1, deleted ? 1 : 0)
  const json = encoding === 'json' ? decoder.decode(writeJSON('Event', w.view())) : null
  w.submessage(EVENTS_FIELD, 0)
  return { data: json ?? w.view(), size: w.mark }
}

function capacityFor({ key, value }: KeyValue): number {
  return 64 + key.length + value.length
}

/**
 * Concatenates encoded events. The inputs may themselves be joined events, and must all use the
 * same encoding.
 */
export function joinEvents(events: readonly Encoded[]): Encoded {
  return typeof events[0] === 'string' ? events.join(',') : concat(events as Uint8Array[])
}

/** Encodes the start of a response, up to the end of its header. */
export function encodeWatchHeader(encoding: WatchEncoding, header: Header): Encoded {
  const w = new ReverseWriter(64)
  writeHeader(w, header)
  if (encoding === 'protobuf') return w.finish()
  return `{"result":${decoder.decode(writeJSON('WatchResponse', w.finish())).slice(0, -1)}`
}

/**
 * Encodes a watch response, using the same encoding as `header` and `events`. A protobuf response
 * includes its frame prefix.
 */
export function encodeWatchResponse(
  header: Encoded,
  fields: WatchFields,
  events: readonly Encoded[],
): Encoded {
  return typeof header === 'string'
    ? jsonResponse(header, fields, events as string[])
    : protobufResponse(header, fields, events as Uint8Array[])
}

function jsonResponse(header: string, fields: WatchFields, events: readonly string[]): string {
  let json = header
  if (fields.id !== 0n) json += `,"watch_id":"${fields.id}"`
  if (fields.created) json += ',"created":true'
  if (fields.canceled) json += ',"canceled":true'
  if (fields.compactRevision) json += `,"compact_revision":"${fields.compactRevision}"`
  if (fields.cancelReason) json += `,"cancel_reason":${JSON.stringify(fields.cancelReason)}`
  if (fields.fragment) json += ',"fragment":true'
  if (events.length > 0) json += `,"events":[${events.join(',')}]`
  return `${json}}}`
}

function protobufResponse(
  header: Uint8Array,
  fields: WatchFields,
  events: readonly Uint8Array[],
): Uint8Array {
  const w = new ReverseWriter(32)
  w.bool(7, fields.fragment ?? false)
  w.string(6, fields.cancelReason ?? '')
  w.number(5, fields.compactRevision ?? 0)
  w.bool(4, fields.canceled ?? false)
  w.bool(3, fields.created ?? false)
  w.bigint(2, fields.id)
  const length = events.reduce((sum, chunk) => sum + chunk.length, header.length + w.mark)
  return concat([framePrefix(length), header, w.finish(), ...events])
}
