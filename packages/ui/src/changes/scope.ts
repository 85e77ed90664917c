import { formatKey, prefixEnd, type Raw, toBytes } from '../keys/raw.ts'
import type { Span } from '../session.ts'

/** One key, or all keys with a prefix. */
export type Scope = { readonly key: Raw } | { readonly prefix: Raw }

export function spanOfScope(keys: Scope): Span {
  return 'key' in keys
    ? { from: keys.key, to: `${keys.key}\0` }
    : { from: keys.prefix, to: prefixEnd(keys.prefix) }
}

export function toClientKeys(keys: Scope) {
  return 'key' in keys ? toBytes(keys.key) : { prefix: toBytes(keys.prefix) }
}

const MAX_KEY_CHARS = 200

/** Formats a key, and omits the middle of a very long one. */
export function shortKey(key: Raw): string {
  const text = formatKey(key)
  const half = MAX_KEY_CHARS / 2
  return text.length > MAX_KEY_CHARS ? `${text.slice(0, half)}…${text.slice(-half)}` : text
}

export function describeScope(keys: Scope): string {
  if ('key' in keys) return shortKey(keys.key)
  return keys.prefix === '' ? 'all keys' : `all keys under ${shortKey(keys.prefix)}`
}
