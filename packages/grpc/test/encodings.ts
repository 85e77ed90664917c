/** Generates protobuf messages of etcd's API in valid but unusual encodings. */

import { type Field, Kind, type MessageName, message } from '../../../src/proto/json/schema.ts'
import { Prng } from '../../../test/harness/prng.ts'

const [VARINT, FIXED64, BYTES, START_GROUP, END_GROUP, FIXED32] = [0, 1, 2, 3, 4, 5]

/**
 * How unusual an encoding is. `once` writes each field at most once, `repeated` writes it any
 * number of times, and `wild` adds groups, wrong wire types and deep nesting. The milder levels get
 * past a server that rejects the others early.
 */
const LEVELS = ['once', 'repeated', 'wild'] as const
type Level = (typeof LEVELS)[number]

/** Cycles through the levels. */
export function levelFor(n: number): Level {
  return LEVELS[n % LEVELS.length] ?? 'once'
}

export class Encodings {
  readonly #prng: Prng

  constructor(seed: number) {
    this.#prng = new Prng(BigInt(seed), 'encodings')
  }

  /** Returns a pseudo-random integer from 0 to `limit - 1`. */
  below(limit: number): number {
    return this.#prng.int(limit)
  }

  /** Generates a message with padded varints, unknown fields and shuffled field order. */
  message(name: MessageName, level: Level, depth = 0): Buffer {
    const isTame = level !== 'wild'
    const parts: Buffer[] = []
    const oneofs = new Set<string>()
    for (const field of depth > 2 ? [] : message(name).fields) {
      const { oneof } = field
      if (level === 'once' && oneof !== null && oneofs.has(oneof)) continue
      for (let n = this.below(level === 'once' ? 2 : 3); n > 0; n--) {
        if (oneof !== null) oneofs.add(oneof)
        parts.push(this.#field(field, level, depth))
      }
    }
    for (let n = this.below(3); n > 0; n--) parts.push(this.#any(100 + this.below(2 ** 20), isTame))
    if (!isTame && name === 'TxnRequest' && this.below(4) === 0) parts.push(this.#deepTxn())
    const shuffled = parts.map((part) => [this.below(1000), part] as const)
    return Buffer.concat(shuffled.sort(([a], [b]) => a - b).map(([, part]) => part))
  }

  #field(
    { number: field, kind, repeated, messageName }: Field,
    level: Level,
    depth: number,
  ): Buffer {
    if (level === 'wild' && this.below(8) === 0) return this.#any(field, false)
    if (messageName !== null) return this.#bytes(field, this.message(messageName, level, depth + 1))
    if (kind === Kind.bytes || kind === Kind.string)
      return this.#bytes(field, Buffer.from(`fuzz/${this.below(3)}`))
    const value = this.#varint(this.#number(kind))
    return repeated && this.below(2) === 0
      ? this.#bytes(field, Buffer.concat([value, value]))
      : Buffer.concat([this.#tag(field, VARINT), value])
  }

  #number(kind: Kind): bigint {
    const isOdd = kind !== Kind.enum && this.below(4) === 0
    return isOdd ? ([-1n, 2n ** 32n, 2n ** 62n + 1n][this.below(3)] ?? 0n) : BigInt(this.below(2))
  }

  /** Generates a field with a random wire type. */
  #any(field: number, isTame: boolean): Buffer {
    const type = [VARINT, FIXED64, BYTES, FIXED32, START_GROUP][this.below(isTame ? 4 : 5)] ?? 0
    if (type === BYTES) return this.#bytes(field, Buffer.alloc(0))
    const tag = this.#tag(field, type)
    if (type === VARINT) return Buffer.concat([tag, this.#varint(this.#number(Kind.int64))])
    if (type !== START_GROUP)
      return Buffer.concat([tag, Buffer.alloc(type === FIXED64 ? 8 : 4, 0xff)])
    const depth = this.below(8) === 0 ? 3000 : 1
    const ends = Array(depth).fill(this.#tag(field, END_GROUP))
    return Buffer.concat([...Array(depth).fill(tag), this.#any(1, true), ...ends])
  }

  /** TxnRequest.success, nested 200 times. */
  #deepTxn(): Buffer {
    let txn: Buffer = Buffer.alloc(0)
    for (let i = 0; i < 200; i++) txn = this.#bytes(2, this.#bytes(4, txn))
    return txn
  }

  #bytes(field: number, content: Buffer): Buffer {
    return Buffer.concat([this.#tag(field, BYTES), this.#varint(BigInt(content.length)), content])
  }

  #tag(field: number, type: number): Buffer {
    return this.#varint(BigInt(field * 8 + type))
  }

  /** Encodes a varint. One in three is padded, to at most ten bytes. */
  #varint(value: bigint): Buffer {
    const minLength = this.below(3) === 0 ? 2 + this.below(9) : 1
    const groups: number[] = []
    for (let rest = BigInt.asUintN(64, value); rest > 0n || groups.length < minLength; rest >>= 7n)
      groups.push(Number(rest & 0x7fn))
    return Buffer.from(groups.map((group, i) => (i < groups.length - 1 ? group | 0x80 : group)))
  }
}
