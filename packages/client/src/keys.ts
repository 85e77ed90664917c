/** Keys, ranges of them, and the part of the key space that a client sees. */

/** A key, or a value: text is sent as UTF-8. */
export type Bytes = string | Uint8Array

/**
 * Several keys: those that begin with `prefix`, or those from `from` up to `to`, which is not one
 * of them; without `to`, all from there on. `{ prefix: '' }` is every key the client can see.
 */
export type Range =
  | { readonly prefix: Bytes; readonly from?: never; readonly to?: never }
  | { readonly from: Bytes; readonly to?: Bytes; readonly prefix?: never }

const encoder = new TextEncoder()
/** It would leave out a first character that is a byte order mark. */
const decoder = new TextDecoder('utf-8', { fatal: false, ignoreBOM: true })

/** Those of another realm too: in jsdom not even what TextEncoder makes is a global Uint8Array. */
export function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]'
}

export function toBytes(text: Bytes): Uint8Array {
  if (typeof text === 'string') return encoder.encode(text)
  // What is not checked by types would be left out of the request.
  if (isBytes(text)) return text
  throw new TypeError('keys and values are text or a Uint8Array')
}

export function toText(bytes: Uint8Array): string {
  return decoder.decode(bytes)
}

/** The first key behind all that begin with `prefix`. Empty, to etcd a zero byte: there is none. */
export function endOf(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 255)
  if (last < 0) return new Uint8Array(1)
  // Not slice(): a Buffer's shares its memory with the caller's.
  const end = new Uint8Array(prefix.subarray(0, last + 1))
  end[last] = (end[last] ?? 0) + 1
  return end
}

function isRange(keys: Bytes | Range): keys is Range {
  return typeof keys === 'object' && !isBytes(keys)
}

/**
 * Whether a range amounts to all keys: it covers at least everything from `!` to `~`. That includes
 * the usual approximations, such as `{ from: '\0', to: '\xff' }`.
 */
export function coversAll(keys: Bytes | Range): boolean {
  if (!isRange(keys)) return false
  if (keys.from === undefined) return keys.prefix.length === 0
  const [first = 0] = toBytes(keys.from)
  // In etcd, an upper bound of a zero byte means that there is none.
  const [end = 0] = toBytes(keys.to ?? '\0')
  return first <= 0x21 && (end === 0 || end >= 0x7e)
}

/** Guards the prefix that all keys of a client have, and that it never sees. */
export class KeySpace {
  readonly #prefix: Uint8Array

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix
  }

  within(prefix: Bytes): KeySpace {
    return new KeySpace(this.key(prefix))
  }

  /** The key as the cluster knows it. */
  key(key: Bytes): Uint8Array {
    const [before, own] = [this.#prefix, toBytes(key)]
    if (before.length === 0) return own
    const whole = new Uint8Array(before.length + own.length)
    whole.set(before)
    whole.set(own, before.length)
    return whole
  }

  /** One key or several, as a request names them. */
  range(keys: Bytes | Range): { readonly key: Uint8Array; readonly range_end?: Uint8Array } {
    if (!isRange(keys)) return { key: this.key(keys) }
    const { from, to, prefix } = keys
    const key = this.key(from ?? prefix)
    const range_end =
      to === undefined ? endOf(from === undefined ? key : this.#prefix) : this.key(to)
    // To etcd an empty key is none; the first one of all is a zero byte.
    return { key: key.length === 0 ? new Uint8Array(1) : key, range_end }
  }

  /** The key as the client knows it. */
  own(key: Uint8Array): Uint8Array {
    return key.subarray(this.#prefix.length)
  }
}
