/**
 * A client's WatchRequest. The port decodes it once and sends the cluster its canonical encoding,
 * so the two cannot disagree about which watches a stream has.
 */
import { Writer } from 'protobufjs/minimal.js'
import { Fields, forEachField, forEachPacked } from './wire.ts'

/** Fields of WatchRequest. */
const [CREATE, CANCEL, PROGRESS] = [1, 2, 3]
/** Fields of WatchCreateRequest. */
const [KEY, RANGE_END, START_REVISION, PROGRESS_NOTIFY, FILTERS, PREV_KV, WATCH_ID, FRAGMENT] = [
  1, 2, 3, 4, 5, 6, 7, 8,
]
/** NOPUT and NODELETE. etcd ignores other filters. */
const KNOWN_FILTERS: readonly number[] = [0, 1]

export interface CreateRequest {
  readonly kind: 'create'
  readonly id: bigint
  readonly startRevision: bigint
  /** The other fields, encoded. */
  readonly options: Uint8Array
}

export type WatchRequest =
  | CreateRequest
  | { readonly kind: 'cancel'; readonly id: bigint }
  | { readonly kind: 'progress' | 'empty' }

/** Throws a StatusError if the message is malformed. */
export function decodeWatchRequest(message: Uint8Array): WatchRequest {
  // Of a oneof the last member counts, and its consecutive occurrences are merged.
  let member = 0
  let merged = Writer.create()
  forEachField(message, (field, value) => {
    if (field > PROGRESS || typeof value === 'bigint') return
    // Each occurrence must be valid by itself.
    forEachField(value, () => {})
    if (field !== member) merged = Writer.create()
    member = field
    if (value.length > 0) merged.raw(value)
  })
  const body = merged.finish()
  if (member === CREATE) return decodeCreate(body)
  if (member === CANCEL) return { kind: 'cancel', id: new Fields(body).number(1) }
  return { kind: member === PROGRESS ? 'progress' : 'empty' }
}

function decodeCreate(message: Uint8Array): CreateRequest {
  const fields = new Fields(message)
  const writer = Writer.create()
  for (const field of [KEY, RANGE_END]) {
    const bytes = fields.bytes(field)
    if (bytes?.length) writer.uint32((field << 3) | 2).bytes(bytes)
  }
  for (const field of [PROGRESS_NOTIFY, PREV_KV, FRAGMENT])
    if (fields.number(field) !== 0n) writer.uint32(field << 3).bool(true)
  for (const filter of filtersIn(message)) writer.uint32(FILTERS << 3).int32(filter)
  const [id, startRevision] = [fields.number(WATCH_ID), fields.number(START_REVISION)]
  return { kind: 'create', id, startRevision, options: writer.finish() }
}

function filtersIn(create: Uint8Array): ReadonlySet<number> {
  const filters = new Set<number>()
  const add = (value: bigint): void => {
    const filter = Number(BigInt.asIntN(32, value))
    if (KNOWN_FILTERS.includes(filter)) filters.add(filter)
  }
  forEachField(create, (field, value) => {
    if (field !== FILTERS) return
    if (typeof value === 'bigint') add(value)
    else forEachPacked(value, add)
  })
  return filters
}

export function encodeWatchRequest(request: WatchRequest): Uint8Array {
  const writer = Writer.create()
  const begin = (field: number) => writer.uint32((field << 3) | 2).fork()
  const int64 = (field: number, value: bigint): void => {
    if (value !== 0n) writer.uint32(field << 3).int64(String(value))
  }
  if (request.kind === 'empty') return writer.finish()
  if (request.kind === 'create') {
    begin(CREATE).raw(request.options)
    int64(START_REVISION, request.startRevision)
    int64(WATCH_ID, request.id)
  } else if (request.kind === 'cancel') {
    begin(CANCEL)
    int64(1, request.id)
  } else begin(PROGRESS)
  return writer.ldelim().finish()
}
