/** Parses integers as protojson does. */
import { Kind } from './schema.ts'

/** The minimum and maximum of each integer kind. */
export const INT_RANGE: Readonly<Partial<Record<Kind, readonly [bigint, bigint]>>> = {
  [Kind.int64]: [-(2n ** 63n), 2n ** 63n - 1n],
  [Kind.uint64]: [0n, 2n ** 64n - 1n],
  [Kind.uint32]: [0n, 2n ** 32n - 1n],
  [Kind.enum]: [-(2n ** 31n), 2n ** 31n - 1n],
}

/**
 * Parses the JSON number at the start of `text`. Returns null if it is not an integer. Forms such
 * as `1.0`, `1e3` and `10e-1` count as integers. As in Go's parser, trailing text is ignored unless
 * it could be part of the number.
 */
export function parseInteger(text: string): bigint | null {
  const m = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?(?![-+._0-9A-Za-z])/.exec(text)
  if (m === null) return null
  const whole = m[2] === '0' ? '' : (m[2] ?? '')
  const fraction = trimTrailingZeros(m[3] ?? '')
  if (whole === '' && fraction === '') return 0n
  const exponent = Number(m[4] ?? 0)
  if (Math.abs(exponent) > 0x7fffffff) return null
  let digits: string
  if (exponent >= 0) {
    if (fraction.length > exponent || whole.length + exponent > 20) return null
    digits = whole + fraction + '0'.repeat(exponent - fraction.length)
  } else {
    const point = whole.length + exponent
    if (fraction !== '' || point < 0 || point > 20 || /[^0]/.test(whole.slice(point))) return null
    digits = whole.slice(0, point)
  }
  const value = BigInt(digits)
  return m[1] === '-' ? -value : value
}

/** Removes trailing zeros. A regular expression would backtrack on a long run of zeros. */
function trimTrailingZeros(digits: string): string {
  let end = digits.length
  while (digits[end - 1] === '0') end--
  return digits.slice(0, end)
}
