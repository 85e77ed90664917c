/**
 * Describes etcd's messages for the JSON codec and for etcd/codec.ts. Each description is built
 * from the generated table on first use.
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
  /** The name in etcd.proto, which responses use. */
  readonly name: string
  /** The lowerCamelCase name, which requests may also use. `decode` and `encode` use only this. */
  readonly jsonName: string
  readonly number: number
  readonly kind: Kind
  /** The type name used in error messages. */
  readonly kindName: string
  readonly repeated: boolean
  readonly oneof: string | null
  /** A bit that is unique to this field within its message. */
  readonly bit: number
  /** A bit mask of all fields in this field's oneof, or 0 if the field is not part of a oneof. */
  readonly oneofBits: number
  readonly enumNames: readonly string[]
  /** The field's type, if it is a message. */
  readonly messageName: MessageName | null
  /** `,"name":` */
  readonly jsonKey: Uint8Array
  readonly asciiName: Uint8Array
  readonly asciiJsonName: Uint8Array
}

export interface MessageSchema {
  readonly name: MessageName
  readonly fields: readonly Field[]
  /** Indexed by field number, with holes for unused numbers. */
  readonly byNumber: readonly (Field | undefined)[]
  /** The fields, keyed by the `hashName` of both their proto name and their JSON name. */
  readonly byHash: ReadonlyMap<number, Field>
}

const ascii = new TextEncoder()

/** Adds one byte to the hash of a field name. */
export function hashStep(hash: number, byte: number): number {
  return (Math.imul(hash, 31) + byte) | 0
}

function hashName(name: Uint8Array): number {
  let h = 0
  for (const b of name) h = hashStep(h, b)
  return h
}

/** Converts a field name as protoc does: drops each underscore and capitalizes the next letter. */
function lowerCamel(name: string): string {
  return name.replace(/_(.?)/g, (_, c: string) => c.toUpperCase())
}

function isMessage(type: string): type is MessageName {
  return Object.hasOwn(MESSAGES, type)
}

function build(name: MessageName): MessageSchema {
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
        throw new Error(`schema: hash collision between field names of ${name}`)
      byHash.set(hashName(n), f)
    }
  }
  return { name, fields, byNumber, byHash }
}

const built = new Map<MessageName, MessageSchema>()

export function message(name: MessageName): MessageSchema {
  let m = built.get(name)
  if (m === undefined) {
    m = build(name)
    built.set(name, m)
  }
  return m
}
