/**
 * A key as a binary string, with one character per byte. Keys need not be text, and these strings
 * compare and slice the same way as the cluster's bytes.
 */
export type Raw = string

/** A half-open key range. A null `to` means that it has no upper bound. */
export interface Span {
  readonly from: Raw
  readonly to: Raw | null
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

export function toRaw(bytes: Uint8Array): Raw {
  let raw = ''
  for (const byte of bytes) raw += String.fromCharCode(byte)
  return raw
}

export function toBytes(raw: Raw): Uint8Array {
  return Uint8Array.from(raw, (character) => character.charCodeAt(0))
}

export function rawOf(text: string): Raw {
  return toRaw(new TextEncoder().encode(text))
}

/** Returns a key up to and including its last slash. */
export const folderOf = (key: Raw): Raw => key.slice(0, key.lastIndexOf('/') + 1)

/** Returns the first key after all keys with this prefix, or null if there is none. */
export function prefixEnd(prefix: Raw): Raw | null {
  let last = prefix.length - 1
  while (last >= 0 && prefix.charCodeAt(last) === 255) last--
  if (last < 0) return null
  return prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1)
}

/** Invisible characters: control codes and bidirectional formatting. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu
/** In keys, whitespace also counts as invisible, except for single spaces between words. */
const INVISIBLE_IN_KEY = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?! )\p{Zs}|^ | (?= |$)/gu

/**
 * Formats a key for display. Invisible characters are escaped, because they could make one key look
 * like another.
 */
export function formatKey(raw: Raw): string {
  return escapeInvisible(raw, INVISIBLE_IN_KEY)
}

const MAX_NAME_CHARS = 200

/** Formats a key or a part of one, and truncates it if it is very long. */
export function shortName(raw: Raw): string {
  const name = formatKey(raw) || '(empty name)'
  return name.length > MAX_NAME_CHARS ? `${name.slice(0, MAX_NAME_CHARS)}…` : name
}

/** Returns a value as text, or null if it is binary. */
export function decodeText(value: Uint8Array): string | null {
  try {
    const text = decoder.decode(value)
    return text.includes('\0') ? null : text
  } catch {
    return null
  }
}

function escapeInvisible(raw: Raw, invisible: RegExp): string {
  try {
    return decoder
      .decode(toBytes(raw))
      .replace(invisible, (char) => `\\u{${char.codePointAt(0)?.toString(16)}}`)
  } catch {
    return raw.replace(/[^\x20-\x7e]/g, (char) => `\\x${hex(char.charCodeAt(0))}`)
  }
}

/** Formats up to `maxBytes` of a value without splitting a character. */
export function previewValue(value: Uint8Array, maxBytes: number): string {
  let end = Math.min(maxBytes, value.length)
  // Back up over UTF-8 continuation bytes, of which there are at most three.
  for (let back = 0; back < 3 && end > 0 && ((value[end] ?? 0) & 0xc0) === 0x80; back++) end--
  return escapeInvisible(toRaw(value.subarray(0, end)), INVISIBLE)
}

const MAX_MESSAGE_BYTES = 1024

/** Returns one line of text, with invisible characters escaped. */
export function formatMessage(message: string): string {
  const line = message.replace(/[\t\n\r]+/g, ' ')
  return previewValue(new TextEncoder().encode(line), MAX_MESSAGE_BYTES)
}

export function hex(byte: number): string {
  return byte.toString(16).padStart(2, '0')
}

export function formatKeyCount(count: number): string {
  return `${count.toLocaleString('en')} ${count === 1 ? 'key' : 'keys'}`
}

export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`
  const units = ['KiB', 'MiB', 'GiB', 'TiB']
  let size = bytes / 1024
  let unit = 0
  for (; size >= 1024 && unit < units.length - 1; unit++) size /= 1024
  return `${size < 10 ? size.toFixed(1) : Math.round(size)} ${units[unit]}`
}
