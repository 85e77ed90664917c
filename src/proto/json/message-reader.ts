/** Parses a JSON message field by field and writes it as protobuf in the same pass. */
import { Scratch } from '../scratch.ts'
import { BYTES, VARINT } from '../wire.ts'
import { decodeBase64, STANDARD, URL_SAFE } from './base64.ts'
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  Cursor,
  Fault,
  lossy,
  MINUS,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from './cursor.ts'
import {
  base64Hint,
  isBinary,
  looksLikePlainText,
  plainTextHint,
  unknownEnumHint,
  unknownFieldHint,
} from './hints.ts'
import { INT_RANGE, parseInteger } from './number.ts'
import {
  type Field,
  hashStep,
  Kind,
  type MessageName,
  type MessageSchema,
  message,
} from './schema.ts'

/** The characters that Go's strings.TrimSpace removes at both ends. */
const SPACE_AROUND = /^[\t-\r \u0085\p{Z}]|[\t-\r \u0085\p{Z}]$/u
const encoder = new TextEncoder()

/** The output buffer. After reading a message, the caller must call `take` or `reset`. */
export const out = new Scratch()

function invalid(cursor: Cursor, field: Field, pos: number): Fault {
  if (cursor.hints && field.kind === Kind.bytes) cursor.hints.hint = base64Hint(field)
  return new Fault(
    pos,
    `invalid value for ${field.kindName} field ${field.jsonName}: ${cursor.token(pos)}`,
  )
}

/** Consumes a JSON object and writes its fields. */
export function readMessage(cursor: Cursor, type: MessageSchema): void {
  if (cursor.skipSpace() !== OPEN_BRACE)
    throw cursor.pos < cursor.json.length ? cursor.unexpected() : cursor.malformed()
  cursor.enter()
  let seen = 0
  let setFields = 0
  let c = cursor.skipSpace()
  if (c === CLOSE_BRACE) {
    cursor.leave()
    return
  }
  for (;;) {
    if (c !== QUOTE) throw cursor.malformed()
    const at = cursor.pos
    const field = readName(cursor, type)
    if (field === undefined && cursor.hints)
      cursor.hints.hint ??= unknownFieldHint(cursor.json.subarray(at + 1, cursor.pos - 1), type)
    if (cursor.skipSpace() !== COLON) throw cursor.malformed()
    cursor.pos++
    c = cursor.skipSpace()
    if (field === undefined) cursor.skip()
    else {
      if ((seen & field.bit) !== 0) throw new Fault(at, `duplicate field ${cursor.token(at)}`)
      seen |= field.bit
      if (c === 0x6e) cursor.literal('null')
      else if (field.repeated) readList(cursor, field)
      else {
        if ((setFields & field.oneofBits) !== 0) {
          const oneof = `etcdserverpb.${type.name}.${field.oneof}`
          throw new Fault(at, `error parsing ${cursor.token(at)}, oneof ${oneof} is already set`)
        }
        setFields |= field.bit
        readValue(cursor, field, c, field.oneofBits !== 0)
      }
    }
    c = cursor.skipSpace()
    if (c === CLOSE_BRACE) break
    if (c !== COMMA) throw cursor.malformed()
    cursor.pos++
    c = cursor.skipSpace()
  }
  cursor.leave()
}

/** Consumes a field name. Returns undefined if the message has no such field. */
function readName(cursor: Cursor, type: MessageSchema): Field | undefined {
  const { json } = cursor
  const from = cursor.pos + 1
  let p = from
  let hash = 0
  for (;;) {
    const c = json[p] as number
    if (c === QUOTE) break
    // Slow path: the name is truncated, or has escapes, control characters or non-ASCII characters.
    if (c === BACKSLASH || !(c >= 0x20 && c < 0x80)) {
      const name = cursor.string()
      return type.fields.find((f) => f.name === name || f.jsonName === name)
    }
    hash = hashStep(hash, c)
    p++
  }
  cursor.pos = p + 1
  const field = type.byHash.get(hash)
  if (field === undefined) return undefined
  const matches = (name: Uint8Array): boolean => {
    if (name.length !== p - from) return false
    for (let i = 0; i < name.length; i++) if (name[i] !== json[from + i]) return false
    return true
  }
  return matches(field.asciiName) || matches(field.asciiJsonName) ? field : undefined
}

function readList(cursor: Cursor, field: Field): void {
  if (cursor.skipSpace() !== OPEN_BRACKET)
    throw cursor.pos < cursor.json.length ? cursor.unexpected() : cursor.malformed()
  cursor.enter()
  let c = cursor.skipSpace()
  if (c === CLOSE_BRACKET) {
    cursor.leave()
    return
  }
  for (;;) {
    readValue(cursor, field, c, true)
    c = cursor.skipSpace()
    if (c === CLOSE_BRACKET) break
    if (c !== COMMA) throw cursor.malformed()
    cursor.pos++
    c = cursor.skipSpace()
  }
  cursor.leave()
}

/**
 * Reads one value of a field. `c` is its first byte. Zero values are omitted unless `keepZero` is
 * set.
 */
function readValue(cursor: Cursor, field: Field, c: number, keepZero: boolean): void {
  if (field.kind === Kind.bytes) readBytes(cursor, field, c, keepZero)
  else if (field.kind === Kind.message) {
    out.varint(field.number * 8 + BYTES)
    const opened = out.open()
    readMessage(cursor, message(field.messageName as MessageName))
    out.close(opened)
  } else if (field.kind === Kind.bool) readBool(cursor, field, c, keepZero)
  else if (field.kind === Kind.string) readString(cursor, field, c, keepZero)
  else if (field.kind === Kind.enum && c === QUOTE) {
    const number = field.enumNames.indexOf(cursor.string())
    // An unknown enum name is treated as an absent field.
    if (number < 0 && cursor.hints) cursor.hints.hint ??= unknownEnumHint(field)
    if (number > 0 || (number === 0 && keepZero)) writeInteger(field, number)
  } else readInteger(cursor, field, c, keepZero)
}

function readBool(cursor: Cursor, field: Field, c: number, keepZero: boolean): void {
  if (c === 0x74) cursor.literal('true')
  else if (c === 0x66) cursor.literal('false')
  else throw invalid(cursor, field, cursor.pos)
  if (c === 0x74 || keepZero) writeInteger(field, c === 0x74 ? 1 : 0)
}

function readString(cursor: Cursor, field: Field, c: number, keepZero: boolean): void {
  if (c !== QUOTE) throw invalid(cursor, field, cursor.pos)
  const bytes = encoder.encode(cursor.string())
  if (bytes.length === 0 && !keepZero) return
  out.varint(field.number * 8 + BYTES)
  out.varint(bytes.length)
  out.copy(bytes)
}

/** Writes a field whose value is a safe integer. */
function writeInteger(field: Field, n: number): void {
  out.varint(field.number * 8 + VARINT)
  if (n >= 0) out.varint(n)
  else out.varint64(BigInt.asUintN(64, BigInt(n)))
}

function readInteger(cursor: Cursor, field: Field, c: number, keepZero: boolean): void {
  const { json } = cursor
  const at = cursor.pos
  // Fast path: up to 15 plain digits, quoted or not.
  let p = c === QUOTE ? at + 1 : at
  const negative = json[p] === MINUS
  if (negative) p++
  const first = p
  let n = 0
  for (; p < first + 15; p++) {
    const d = (json[p] as number) - 0x30
    if (!(d >= 0 && d <= 9)) break
    n = n * 10 + d
  }
  const after = json[p]
  const simple = p > first && (json[first] !== 0x30 || p === first + 1)
  const ends =
    c === QUOTE
      ? after === QUOTE
      : after === COMMA || after === CLOSE_BRACE || after === CLOSE_BRACKET
  if (
    simple &&
    ends &&
    field.kind !== Kind.enum &&
    field.kind !== Kind.uint32 &&
    !(negative && field.kind === Kind.uint64)
  ) {
    cursor.pos = c === QUOTE ? p + 1 : p
    if (n !== 0 || keepZero) writeInteger(field, negative ? -n : n)
    return
  }
  let text: string
  if (c === QUOTE) {
    text = cursor.string()
    if (field.kind === Kind.enum || SPACE_AROUND.test(text)) throw invalid(cursor, field, at)
  } else if (c === MINUS || (c >= 0x30 && c <= 0x39)) {
    cursor.pos = cursor.numberEnd()
    text = lossy.decode(json.subarray(at, cursor.pos))
  } else throw invalid(cursor, field, at)
  const value = parseInteger(text)
  const [low, high] = INT_RANGE[field.kind] as readonly [bigint, bigint]
  if (value === null || value < low || value > high) throw invalid(cursor, field, at)
  if (value === 0n && !keepZero) return
  out.varint(field.number * 8 + VARINT)
  out.varint64(BigInt.asUintN(64, value))
}

function readBytes(cursor: Cursor, field: Field, c: number, keepZero: boolean): void {
  if (c !== QUOTE) throw invalid(cursor, field, cursor.pos)
  const from = cursor.pos
  const before = out.pos
  out.varint(field.number * 8 + BYTES)
  const opened = out.open()
  if (
    !decodeBase64(cursor, out, from + 1, STANDARD, opened) &&
    !decodeBase64(cursor, out, from + 1, URL_SAFE, opened)
  ) {
    // The string contains escapes or is not valid base64.
    let text = cursor.string()
    const padded = text.length % 4 === 0
    const table = /[-_]/.test(text) ? URL_SAFE : STANDARD
    text = text.replace(/[\r\n]/g, '')
    const plain = encoder.encode(`${text}"`)
    const inner = new Cursor(plain, 0)
    const unpadded = !text.includes('=')
    if ((padded ? text.length % 4 !== 0 : !unpadded) || !decodeBase64(inner, out, 0, table, opened))
      throw invalid(cursor, field, from)
  }
  if (
    cursor.hints?.hint === null &&
    looksLikePlainText(cursor.json, from + 1) &&
    isBinary(out.buf, opened + 1, out.pos)
  )
    cursor.hints.hint = plainTextHint(field)
  if (out.pos === opened + 1 && !keepZero) out.pos = before
  else out.close(opened)
}
