/** Parses the integers of ProtoJSON. */
import { Kind } from './schema.ts'

/** The minimum and maximum of each integer kind. */
export const INT_RANGE: Readonly<Partial<Record<Kind, readonly [bigint, bigint]>>> = {
  [Kind.int64]: [-(2n ** 63n), 2n ** 63n - 1n],
  [Kind.uint64]: [0n, 2n ** 64n - 1n],
  [Kind.uint32]: [0n, 2n ** 32n - 1n],
  [Kind.enum]: [-(2n ** 31n), 2n ** 31n - 1n],
}

/** A JSON number. As in etcd, any text may follow it, unless that could be part of a number. */
const NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?(?![-+.\w])/
/** The length of the largest 64-bit integer. etcd also rejects an exponent above this. */
const MAX_DIGITS = 20

/**
 * Parses the JSON number at the start of `text`, in any notation, such as `1.0`, `1e3` or `10e-1`.
 * Returns null if it is not an integer, or is too long.
 */
export function parseInteger(text: string): bigint | null {
  const [, sign, whole, fraction = '', exponent = 0] = NUMBER.exec(text) ?? []
  if (whole === undefined) return null
  const digits = whole + fraction
  const start = digits.search(/[1-9]/)
  if (start < 0) return 0n
  // The exponent moves the decimal point. Only zeros may follow its new position.
  const point = whole.length + Number(exponent)
  if (/[1-9]/.test(digits.slice(Math.max(0, point)))) return null
  if (Math.max(point - start, Number(exponent)) > MAX_DIGITS) return null
  return BigInt(sign + digits.padEnd(point, '0').slice(start, point))
}
