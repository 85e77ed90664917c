/**
 * Codecs for session messages (session.proto). Each part of a client message is dispatched as soon
 * as it is parsed. As a result, parsing needs no more memory than the message's own size, even if
 * it is packed with calls.
 */
import { EMPTY } from '../base/bytes.ts'
import { BYTES, malformed, ReverseWriter, VARINT, WireReader } from './wire.ts'

/** The protocol version that this code implements. */
export const VERSION = 1

/** A call, as described in session.proto. Its bytes are copied, because it outlives the message. */
export interface SessionRequest {
  id: number
  method: number
  request: Uint8Array
  requestId: Uint8Array
  timeoutMs: number
  minRevision: number
  requireLeader: boolean
  login: number
  /** An encoded KeyValue, or empty if there is none. */
  resumeAfter: Uint8Array
  json: boolean
  ageMs: number
}

/** Receives the parts of a client message, in wire order. */
export interface ClientMessageReader {
  hello(version: number, window: number): void
  login(login: number, token: string, client: string): void
  call(call: SessionRequest): void
  request(call: number, request: Uint8Array, last: boolean): void
  acks(call: number, bytes: number): void
  cancel(call: number): void
  /** Whether to stop reading the rest of the message. */
  readonly isClosed: boolean
}

/** Reads a ClientMessage. Throws an EtcdError if it is malformed. */
export function readClientMessage(bytes: Uint8Array, parts: ClientMessageReader): void {
  const r = new WireReader(bytes)
  while (!r.done && !parts.isClosed) {
    const tag = r.tag()
    if (tag === ((3 << 3) | BYTES)) parts.call(readCall(r))
    else if (tag === ((1 << 3) | BYTES)) {
      const [version = 0, window = 0] = readNumbers(r, 2)
      parts.hello(version, window)
    } else if (tag === ((2 << 3) | BYTES)) readLogin(r, parts)
    else if (tag === ((4 << 3) | BYTES)) readRequest(r, parts)
    else if (tag === ((5 << 3) | BYTES)) {
      const [call = 0, ackedBytes = 0] = readNumbers(r, 2)
      parts.acks(call, ackedBytes)
    } else if (tag === ((6 << 3) | VARINT)) parts.cancel(r.uint32())
    else if (tag === ((6 << 3) | BYTES))
      for (const end = submessageEnd(r); r.pos < end; ) parts.cancel(r.uint32())
    else r.skip(tag & 7)
  }
}

/** Returns the end of the submessage at the current position. */
function submessageEnd(r: WireReader): number {
  return r.submessage()
}

/** Throws if a truncated field ran past the end of its submessage and into the next part. */
function checkEnd(r: WireReader, end: number): void {
  if (r.pos !== end) throw malformed()
}

function readCall(r: WireReader): SessionRequest {
  const call: SessionRequest = {
    id: 0,
    method: 0,
    request: EMPTY,
    requestId: EMPTY,
    timeoutMs: 0,
    minRevision: 0,
    requireLeader: false,
    login: 0,
    resumeAfter: EMPTY,
    json: false,
    ageMs: 0,
  }
  const end = submessageEnd(r)
  while (r.pos < end) {
    const tag = r.tag()
    switch (tag) {
      case (1 << 3) | VARINT:
        call.id = r.uint32()
        break
      case (2 << 3) | VARINT:
        call.method = r.int32()
        break
      case (3 << 3) | BYTES:
        call.request = r.bytes().slice()
        break
      case (4 << 3) | BYTES:
        call.requestId = r.bytes().slice()
        break
      case (5 << 3) | VARINT:
        call.timeoutMs = r.uint32()
        break
      case (6 << 3) | VARINT:
        call.minRevision = r.int64Clamped()
        break
      case (7 << 3) | VARINT:
        call.requireLeader = r.bool()
        break
      case (8 << 3) | VARINT:
        call.login = r.uint32()
        break
      case (9 << 3) | BYTES:
        call.resumeAfter = r.bytes().slice()
        break
      case (10 << 3) | VARINT:
        call.json = r.bool()
        break
      case (11 << 3) | VARINT:
        call.ageMs = r.uint32()
        break
      default:
        r.skip(tag & 7)
    }
  }
  checkEnd(r, end)
  return call
}

/** Reads the uint32 fields 1 to `maxField` of a submessage. */
function readNumbers(r: WireReader, maxField: number): number[] {
  const values: number[] = new Array(maxField).fill(0)
  const end = submessageEnd(r)
  while (r.pos < end) {
    const tag = r.tag()
    if ((tag & 7) === VARINT && tag >>> 3 <= maxField) values[(tag >>> 3) - 1] = r.uint32()
    else r.skip(tag & 7)
  }
  checkEnd(r, end)
  return values
}

function readLogin(r: WireReader, parts: ClientMessageReader): void {
  let login = 0
  let token = ''
  let client = ''
  const end = submessageEnd(r)
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | VARINT)) login = r.uint32()
    else if (tag === ((2 << 3) | BYTES)) token = r.string()
    else if (tag === ((3 << 3) | BYTES)) client = r.string()
    else r.skip(tag & 7)
  }
  checkEnd(r, end)
  parts.login(login, token, client)
}

function readRequest(r: WireReader, parts: ClientMessageReader): void {
  let call = 0
  let request = EMPTY
  let last = false
  const end = submessageEnd(r)
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | VARINT)) call = r.uint32()
    else if (tag === ((2 << 3) | BYTES)) request = r.bytes()
    else if (tag === ((3 << 3) | VARINT)) last = r.bool()
    else r.skip(tag & 7)
  }
  checkEnd(r, end)
  parts.request(call, request, last)
}

/** A part of a call's response, as described in session.proto. */
export interface SessionResponse {
  readonly call: number
  readonly message?: Uint8Array
  readonly partial?: boolean
  readonly more?: boolean
  readonly code?: number
  readonly text?: string
  readonly reason?: string
  readonly unknown?: boolean
  readonly timing?: string
  readonly hint?: string | null
  readonly retryAfterMs?: number
}

/** The approximate overhead of a response, excluding its message. */
const RESPONSE_BYTES = 16

/** Encodes a ServerMessage of responses. `bytes` is the total size of their messages. */
export function encodeResponses(responses: readonly SessionResponse[], bytes: number): Uint8Array {
  const w = new ReverseWriter(bytes + responses.length * RESPONSE_BYTES + RESPONSE_BYTES)
  for (let i = responses.length - 1; i >= 0; i--) {
    const response = responses[i] as SessionResponse
    const { mark } = w
    if (response.hint) w.string(11, response.hint)
    if (response.retryAfterMs !== undefined) w.number(10, response.retryAfterMs)
    if (response.reason !== undefined) w.string(9, response.reason)
    if (response.timing !== undefined) w.string(8, response.timing)
    if (response.code) {
      w.bool(7, response.unknown ?? false)
      w.string(6, response.text ?? '')
      w.number(5, response.code)
    }
    if (response.more) w.bool(4, true)
    if (response.partial) w.bool(3, true)
    w.bytes(2, response.message ?? EMPTY)
    w.number(1, response.call)
    w.submessage(2, mark)
  }
  return w.view()
}

export function encodeWelcome(
  version: number,
  maxCalls: number,
  maxMessageBytes: number,
): Uint8Array {
  const w = new ReverseWriter()
  w.number(3, maxMessageBytes)
  w.number(2, maxCalls)
  w.number(1, version)
  w.submessage(1, 0)
  return w.finish()
}

export function encodeDrain(reason: string, ms: number): Uint8Array {
  const w = new ReverseWriter()
  w.number(2, ms)
  w.string(1, reason)
  w.submessage(3, 0)
  return w.finish()
}
