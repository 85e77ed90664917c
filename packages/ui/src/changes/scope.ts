import { formatKey, prefixEnd, type Raw, type Span, toBytes } from '../keys/raw.ts'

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

/** Reports whether the prefix is, in effect, the whole cluster. */
export function isEverything(keys: Scope): boolean {
  return 'prefix' in keys && (keys.prefix === '' || keys.prefix === '/')
}

/** Returns the only key, or the deepest folder that holds all keys, but no more than `within`. */
export function commonScope([first = '', ...rest]: readonly Raw[], within: Scope): Scope {
  if (rest.length === 0 || 'key' in within) return { key: first }
  let length = first.length
  for (const key of rest) {
    let same = 0
    while (same < length && key[same] === first[same]) same++
    length = same
  }
  const prefix = first.slice(0, first.slice(0, length).lastIndexOf('/') + 1)
  return prefix.length > within.prefix.length ? { prefix } : within
}

export function contains(outer: Span, { from, to }: Span): boolean {
  return outer.from <= from && (outer.to === null || (to !== null && to <= outer.to))
}

export function covers(spans: readonly Span[], keys: Scope): boolean {
  const inner = spanOfScope(keys)
  return spans.some((span) => contains(span, inner))
}

/**
 * Reports whether to offer a rollback. It needs both permissions for the whole range. Restoring all
 * keys would also affect every other app, so that is left to the CLI.
 */
export function mayRestore(
  { readable, writable }: Record<'readable' | 'writable', readonly Span[]>,
  keys: Scope,
): boolean {
  return !isEverything(keys) && covers(readable, keys) && covers(writable, keys)
}
