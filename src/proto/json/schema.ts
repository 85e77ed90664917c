/**
 * The messages of etcd.proto in the form that the JSON codec needs. Each is built from the
 * generated table on first use.
 */
import { ENUMS, MESSAGES, type MessageName } from '../generated/etcd-schema.ts'

export type { MessageName }

export const Kind = {
  bytes: 0,
  string: 1,
  bool: 2,
  int64: 3,
  uint64: 4,
  uint32: 5,
  enum: 6,
  message: 7,
} as const
export type Kind = (typeof Kind)[keyof typeof Kind]

export interface Field {
  /** The name as in etcd.proto, which answers use. */
  readonly name: string
  /** The name in lowerCamelCase, which requests may use as well. */
  readonly jsonName: string
  readonly number: number
  readonly kind: Kind
  /** The name of its type in a refusal. */
  readonly kindName: string
  readonly repeated: boolean
  readonly oneof: string | null
  /** The field's own bit within the message. */
  readonly bit: number
  /** The bits of all members of its oneof; 0 without one. */
  readonly oneofBits: number
  readonly enumNames: readonly string[]
  /** Its type, if that is a message. */
  readonly messageName: MessageName | null
  /** `,"name":` */
  readonly jsonKey: Uint8Array
  readonly asciiName: Uint8Array
  readonly asciiJsonName: Uint8Array
}

export interface Message {
  readonly name: MessageName
  readonly fields: readonly Field[]
  /** By field number; holes where a number is not used. */
  readonly byNumber: readonly (Field | undefined)[]
  /** By `hashName` of either name. */
  readonly byHash: ReadonlyMap<number, Field>
}

const ascii = new TextEncoder()

/** One step of the hash of a field's name. */
export function hashStep(hash: number, byte: number): number {
  return (Math.imul(hash, 31) + byte) | 0
}

function hashName(name: Uint8Array): number {
  let h = 0
  for (const b of name) h = hashStep(h, b)
  return h
}

/**
 * protoc's form of a field's name: each underscore goes, and the letter after it becomes a capital.
 */
function lowerCamel(name: string): string {
  return name.replace(/_(.?)/g, (_, c: string) => c.toUpperCase())
}

function isMessage(type: string): type is MessageName {
  return Object.hasOwn(MESSAGES, type)
}

function build(name: MessageName): Message {
  const declared = MESSAGES[name]
  const bitsOf = (oneof: string): number =>
    declared.reduce((bits, p, i) => (p.oneof === oneof ? bits | (1 << i) : bits), 0)
  const fields = declared.map(({ type, repeated = false, oneof = null, ...p }, i): Field => {
    const messageName = isMessage(type) ? type : null
    const kind =
      messageName !== null
        ? Kind.message
        : type in ENUMS
          ? Kind.enum
          : Kind[type as keyof typeof Kind]
    return {
      ...p,
      repeated,
      oneof,
      jsonName: lowerCamel(p.name),
      kind,
      kindName: kind === Kind.enum ? 'enum' : kind === Kind.message ? 'message' : type,
      bit: 1 << i,
      oneofBits: oneof === null ? 0 : bitsOf(oneof),
      enumNames: ENUMS[type] ?? [],
      messageName,
      jsonKey: ascii.encode(`,"${p.name}":`),
      asciiName: ascii.encode(p.name),
      asciiJsonName: ascii.encode(lowerCamel(p.name)),
    }
  })
  const byNumber: (Field | undefined)[] = []
  const byHash = new Map<number, Field>()
  for (const f of fields) {
    byNumber[f.number] = f
    for (const n of [f.asciiName, f.asciiJsonName]) {
      const other = byHash.get(hashName(n))
      if (other !== undefined && other !== f)
        throw new Error(`schema: two names of ${name} have one hash`)
      byHash.set(hashName(n), f)
    }
  }
  return { name, fields, byNumber, byHash }
}

const built = new Map<MessageName, Message>()

export function message(name: MessageName): Message {
  let m = built.get(name)
  if (m === undefined) {
    m = build(name)
    built.set(name, m)
  }
  return m
}
