/** Serializes JSON byte for byte like Go, and therefore like etcdctl. */
import type { Message } from '@quorate/client/rpc'

/** Go escapes these characters so that JSON can be embedded in HTML and scripts. */
const ESCAPED = /[<>&\u2028\u2029]/g
const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`

/** Encodes bytes as base64 and bigints as numbers. Omits undefined properties. */
export function toGoJson(value: unknown): string {
  if (typeof value === 'bigint') return value.toString()
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`
  if (Array.isArray(value)) return `[${value.map(toGoJson).join(',')}]`
  if (typeof value !== 'object' || value === null)
    return JSON.stringify(value).replace(ESCAPED, escaped)
  const entries = Object.entries(value).filter(([, field]) => field !== undefined)
  return `{${entries.map(([name, field]) => `${toGoJson(name)}:${toGoJson(field)}`).join(',')}}`
}

/**
 * Converts an etcd message to the shape of its Go struct: zero values are omitted, and enums become
 * numbers.
 */
export function toGoStruct<T extends object>(
  message: Message<T>,
  value: T,
): Record<string, unknown> {
  const struct: Record<string, unknown> = {}
  for (const [name, [, type, kind]] of Object.entries<Message<T>[keyof T]>(message)) {
    const field = value[name as keyof T] as unknown
    const plain = (inner: unknown): unknown =>
      typeof type === 'function'
        ? toGoStruct(type() as Message<object>, inner as object)
        : typeof type === 'object'
          ? type.indexOf(inner as string)
          : inner
    if (kind === 'list') {
      const list = field as readonly unknown[]
      if (list.length > 0) struct[name] = list.map(plain)
    } else if (field !== undefined && !isZero(plain(field))) struct[name] = plain(field)
  }
  return struct
}

function isZero(value: unknown): boolean {
  if (value instanceof Uint8Array) return value.length === 0
  return value === 0n || value === 0 || value === false || value === ''
}
