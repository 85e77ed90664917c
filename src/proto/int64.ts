/**
 * Converts 64-bit integers between protobufjs (Long or number) and Quorate's types (bigint for IDs,
 * number for values below 2^53).
 */
import type Long from 'long'
import protobuf from './protobuf.ts'

/** protobufjs's copy of the class. Importing it from `long` would bundle a second one. */
const LongClass = protobuf.util.Long as unknown as typeof Long

type Wire = Long | number

/** Converts a uint64 to a bigint. */
export function toU64(value: Wire | null | undefined): bigint {
  if (value === null || value === undefined) return 0n
  if (typeof value === 'number') return BigInt.asUintN(64, BigInt(value))
  return (BigInt(value.high >>> 0) << 32n) | BigInt(value.low >>> 0)
}

export function fromU64(value: bigint): Long {
  return toLong(value, true)
}

/** Converts a count, index, term or revision to a number, clamped to the safe integer range. */
export function toNumber(value: Wire | null | undefined): number {
  if (value === null || value === undefined) return 0
  const n =
    typeof value === 'number' ? value : value.high === 0 ? value.low >>> 0 : value.toNumber()
  return Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, n))
}

/** Converts an int64 to a bigint. */
export function toI64(value: Wire | null | undefined): bigint {
  return BigInt.asIntN(64, toU64(value))
}

export function fromI64(value: bigint): Long {
  return toLong(value, false)
}

function toLong(value: bigint, unsigned: boolean): Long {
  const low = Number(BigInt.asIntN(32, value))
  return new LongClass(low, Number(BigInt.asIntN(32, value >> 32n)), unsigned)
}
