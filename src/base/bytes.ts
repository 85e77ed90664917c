/** Helpers for comparing, concatenating and decoding byte arrays. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true, fatal: false })

export const EMPTY: Uint8Array = new Uint8Array(0)

/**
 * Decodes UTF-8 without stripping a byte order mark, so a name that starts with U+FEFF stays
 * distinct from the same name without it.
 */
export function textOf(bytes: Uint8Array): string {
  return utf8.decode(bytes)
}

/** Reports whether the bytes are valid UTF-8. Decoding replaces every invalid sequence. */
export function isUtf8(bytes: Uint8Array): boolean {
  return equalBytes(new TextEncoder().encode(textOf(bytes)), bytes)
}

/**
 * Compares lexicographically. The result is negative if a < b, zero if a = b, and positive if a >
 * b.
 */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const n = Math.min(a.length, b.length)
  for (let i = 0; i < n; i++) {
    const d = (a[i] as number) - (b[i] as number)
    if (d !== 0) return d
  }
  return a.length - b.length
}

/** Reports whether two arrays are equal. Not constant-time, so do not use it for secrets. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = a.length - 1; i >= 0; i--) if (a[i] !== b[i]) return false
  return true
}

/** Returns the smallest key that is greater than `key`. */
export function successor(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1)
  next.set(key)
  return next
}

/** Copies the chunks into one new array. */
export function concat(chunks: readonly Uint8Array[]): Uint8Array {
  let length = 0
  for (const chunk of chunks) length += chunk.length
  const result = new Uint8Array(length)
  let offset = 0
  for (const chunk of chunks) {
    result.set(chunk, offset)
    offset += chunk.length
  }
  return result
}
