/** Canonical digests of decoded requests. They depend on the content, not on its encoding. */
import { sha256 } from '@noble/hashes/sha2.js'

/** A value to hash. Objects are excluded, so that no digest depends on property names. */
export type Content = null | boolean | number | bigint | string | Uint8Array | readonly Content[]

/** Longer byte arrays are hashed separately, to avoid copying them into the buffer. */
const MAX_PLAIN_BYTES = 1024
const INITIAL_BYTES = 16 * 1024

/** The type tag that precedes each value and makes the encoding unambiguous. */
const Kind = {
  Nothing: 0,
  False: 1,
  True: 2,
  Number: 3,
  BigInt: 4,
  Text: 5,
  /** A string with characters above U+00FF, encoded as two bytes each. */
  WideText: 6,
  Bytes: 7,
  LongBytes: 8,
  List: 9,
  End: 10,
} as const

/** Serializes values into a reusable buffer and hashes them. */
class ContentHasher {
  #bytes = new Uint8Array(INITIAL_BYTES)
  #view = new DataView(this.#bytes.buffer)
  #length = 0

  digest(value: Content): Uint8Array {
    this.#length = 0
    this.#add(value)
    const digest = sha256(this.#bytes.subarray(0, this.#length))
    if (this.#bytes.length > INITIAL_BYTES) this.#resize(INITIAL_BYTES)
    return digest
  }

  #add(value: Content): void {
    switch (typeof value) {
      case 'string':
        this.#addText(value)
        return
      case 'number':
        this.#writeKind(Kind.Number)
        this.#view.setFloat64(this.#length, value)
        this.#length += 8
        return
      case 'boolean':
        this.#writeKind(value ? Kind.True : Kind.False)
        return
      case 'bigint':
        this.#writeKind(Kind.BigInt)
        this.#addText(String(value))
        return
      case 'object':
        if (value === null) this.#writeKind(Kind.Nothing)
        else if (value instanceof Uint8Array) this.#addBytes(value)
        else this.#addList(value)
    }
  }

  #addList(values: readonly Content[]): void {
    this.#writeKind(Kind.List)
    for (const value of values) this.#add(value)
    this.#writeKind(Kind.End)
  }

  #addBytes(value: Uint8Array): void {
    const long = value.length > MAX_PLAIN_BYTES
    const bytes = long ? sha256(value) : value
    this.#writeHeader(long ? Kind.LongBytes : Kind.Bytes, bytes.length, bytes.length)
    this.#bytes.set(bytes, this.#length)
    this.#length += bytes.length
  }

  #addText(text: string): void {
    this.#writeHeader(Kind.Text, text.length, 2 * text.length)
    const from = this.#length
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      if (code > 0xff) {
        this.#length = from
        this.#widenText(text)
        return
      }
      this.#bytes[this.#length++] = code
    }
  }

  /** Rewrites the current string with two bytes per character. The space is already reserved. */
  #widenText(text: string): void {
    this.#bytes[this.#length - 5] = Kind.WideText
    for (let i = 0; i < text.length; i++) {
      this.#view.setUint16(this.#length, text.charCodeAt(i))
      this.#length += 2
    }
  }

  /** Writes a tag and a length, and reserves `payloadBytes` after them. */
  #writeHeader(kind: number, length: number, payloadBytes: number): void {
    this.#reserve(5 + payloadBytes)
    this.#bytes[this.#length] = kind
    this.#view.setUint32(this.#length + 1, length)
    this.#length += 5
  }

  #writeKind(kind: number): void {
    this.#reserve(9)
    this.#bytes[this.#length++] = kind
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes > this.#bytes.length)
      this.#resize(Math.max(2 * this.#bytes.length, this.#length + bytes))
  }

  #resize(size: number): void {
    const bytes = new Uint8Array(size)
    bytes.set(this.#bytes.subarray(0, Math.min(this.#length, size)))
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer)
  }
}

const hasher = new ContentHasher()

/** Returns the SHA-256 digest of `value`, which is the same on every member. */
export function contentDigest(value: Content): Uint8Array {
  return hasher.digest(value)
}
