/** Keys are byte strings, compared bytewise. */
import { compareBytes, successor } from '../../base/bytes.ts'
import { hexOf } from '../../base/hex.ts'
import type { RequestId } from '../../types.ts'
import { requestId } from '../../types.ts'

/**
 * How many bytes to pass to `String.fromCharCode` at once. This is limited because each byte is a
 * separate argument.
 */
const CHARS = 4096

/**
 * Converts bytes to a string with one character per byte. The result works as a Map key and sorts
 * like the bytes.
 */
export function byteString(bytes: Uint8Array): string {
  // Spread syntax would use an iterator and be ten times slower.
  const text = (part: Uint8Array) => String.fromCharCode.apply(null, part as unknown as number[])
  if (bytes.length <= CHARS) return text(bytes)
  let s = ''
  for (let i = 0; i < bytes.length; i += CHARS) s += text(bytes.subarray(i, i + CHARS))
  return s
}

/** The inverse of {@link byteString}. */
export function fromByteString(name: string): Uint8Array {
  const bytes = new Uint8Array(name.length)
  for (let i = 0; i < name.length; i++) bytes[i] = name.charCodeAt(i)
  return bytes
}

export function requestIdOf(bytes: Uint8Array): RequestId {
  return requestId(hexOf(bytes))
}

/**
 * The keys in [start, end). A null `end` means unbounded. If `single` is true, the span contains
 * only the key `start`.
 */
export interface Span {
  readonly start: Uint8Array
  readonly end: Uint8Array | null
  readonly single: boolean
}

/**
 * Converts etcd's key and range_end to a span (etcd server/etcdserver/txn/delete.go, mkGteRange).
 */
export function spanOf(key: Uint8Array, rangeEnd: Uint8Array): Span {
  if (rangeEnd.length === 0) return { start: key, end: successor(key), single: true }
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return { start: key, end: null, single: false }
  return { start: key, end: rangeEnd, single: false }
}

export function inSpan(key: Uint8Array, span: Span): boolean {
  return (
    compareBytes(key, span.start) >= 0 && (span.end === null || compareBytes(key, span.end) < 0)
  )
}

/** Like `inSpan`, but for many results of `byteString`. Strings compare much faster than bytes. */
export function spanTest(span: Span): (name: string) => boolean {
  const start = byteString(span.start)
  const end = span.end && byteString(span.end)
  return (name) => name >= start && (end === null || name < end)
}

/** Returns the total length of a span's bounds. */
export function spanBytes({ start, end }: Span): number {
  return start.length + (end?.length ?? 0)
}

/** Reports whether a span covers all keys. The empty key does not exist. */
export function coversAllKeys({ start, end }: Span): boolean {
  return end === null && (start.length === 0 || (start.length === 1 && start[0] === 0))
}
