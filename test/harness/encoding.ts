/** Conversions between text, bytes and base64. Text is UTF-8 unless the name says Latin-1. */

/** Encodes text or bytes as base64, as etcd's JSON API expects for keys and values. */
export function b64(data: string | Uint8Array): string {
  return Buffer.from(data).toString('base64')
}

/** Decodes a base64 field to text. A missing field is empty, as in etcd's JSON. */
export function unb64(encoded: string | undefined): string {
  return Buffer.from(encoded ?? '', 'base64').toString()
}

/** Encodes text as UTF-8. Bytes are returned unchanged. */
export function bytes(data: string | Uint8Array): Uint8Array {
  return typeof data === 'string' ? new TextEncoder().encode(data) : data
}

export function text(data: Uint8Array | null | undefined): string {
  return new TextDecoder().decode(data ?? undefined)
}

/** One byte per character, for keys such as `'\xff'`. */
export function latin1Bytes(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'latin1'))
}

/** One character per byte. */
export function latin1Text(data: Uint8Array): string {
  return Buffer.from(data).toString('latin1')
}
