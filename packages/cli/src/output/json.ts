/** Serializes JSON byte for byte like Go, and therefore like etcdctl. */
import type { Message } from '@quorate/client/rpc'

/** Go escapes these characters so that JSON can be embedded in HTML and scripts. */
const ESCAPED = /[<>&\u2028\u2029]/g
const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`

/** Encodes bytes as base64 and bigints as numbers. Omits undefined properties. */
export function jsonOf(value: unknown): string {
  if (typeof value === 'bigint') return value.toString()
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(',')}]`
  if (typeof value !== 'object' || value === null)
    return JSON.stringify(value).replace(ESCAPED, escaped)
  const entries = Object.entries(value).filter(([, one]) => one !== undefined)
  return `{${entries.map(([name, one]) => `${jsonOf(name)}:${jsonOf(one)}`).join(',')}}`
}

/**
 * Converts an etcd message to the shape of its Go struct: zero values are omitted, and enums become
 * numbers.
 */
export function structOf<T extends object>(message: Message<T>, value: T): Record<string, unknown> {
  const struct: Record<string, unknown> = {}
  for (const [name, [, type, kind]] of Object.entries<Message<T>[keyof T]>(message)) {
    const one = value[name as keyof T] as unknown
    const plain = (inner: unknown): unknown =>
      typeof type === 'function'
        ? structOf(type() as Message<object>, inner as object)
        : typeof type === 'object'
          ? type.indexOf(inner as string)
          : inner
    if (kind === 'list') {
      const list = one as readonly unknown[]
      if (list.length > 0) struct[name] = list.map(plain)
    } else if (one !== undefined && !isZero(plain(one))) struct[name] = plain(one)
  }
  return struct
}

function isZero(value: unknown): boolean {
  if (value instanceof Uint8Array) return value.length === 0
  return value === 0n || value === 0 || value === false || value === ''
}
