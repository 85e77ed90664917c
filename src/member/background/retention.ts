/** Parses `--auto-compaction-mode` and `--auto-compaction-retention` as etcd does. */

/** How much history to keep, as an age or as a number of revisions. */
export type Retention =
  | { readonly mode: 'periodic'; readonly ms: number }
  | { readonly mode: 'revision'; readonly count: number }

/** An invalid retention setting. The message is meant for the operator. */
export class RetentionError extends Error {
  override name = 'RetentionError'
}

const HOUR_MS = 3_600_000
const UNITS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  // Go accepts both the micro sign and the Greek letter mu.
  '\u00b5s': 1e-3,
  '\u03bcs': 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: HOUR_MS,
}
/** The longest duration that etcd can represent: 2^63 nanoseconds. */
const MAX_DURATION_MS = 2 ** 63 / 1e6

/**
 * Returns the retention policy, or null if auto compaction is disabled. A missing or empty mode or
 * retention takes etcd's default, `periodic` or `0` respectively.
 *
 * @throws RetentionError
 */
export function parseRetention(
  mode: string | undefined,
  retention: string | undefined,
): Retention | null {
  const kind = mode || 'periodic'
  const text = retention || '0'
  if (kind !== 'periodic' && kind !== 'revision')
    throw new RetentionError(
      `auto compaction mode ${JSON.stringify(kind)} is invalid: expected "periodic" or "revision"`,
    )
  if (kind === 'revision') {
    const count = /^\+?\d+$/.test(text) ? Number(text) : Number.NaN
    if (!Number.isSafeInteger(count))
      throw new RetentionError(
        `auto compaction retention ${JSON.stringify(text)} is not a number of revisions`,
      )
    return count === 0 ? null : { mode: 'revision', count }
  }
  const ms = /^\+?\d+$/.test(text) ? Number(text) * HOUR_MS : durationMs(text)
  if (!(ms >= 0 && ms < MAX_DURATION_MS))
    throw new RetentionError(
      `auto compaction retention ${JSON.stringify(text)} is invalid: expected a number of hours or a duration such as "10m" or "1h30m"`,
    )
  return ms === 0 ? null : { mode: 'periodic', ms }
}

/**
 * Parses an etcd flag duration such as `10m` or `1h30m` into milliseconds. Returns 0 if the text is
 * missing or empty, and null if it is invalid or negative.
 */
export function parseDuration(text: string | undefined): number | null {
  if (!text || text === '0') return 0
  const ms = durationMs(text)
  return ms >= 0 && ms < MAX_DURATION_MS ? ms : null
}

/** Parses a Go duration, a sequence of numbers with units. Returns NaN if it is invalid. */
function durationMs(text: string): number {
  const parts = /^\+?((?:\d+\.?\d*|\.\d+)(?:ns|us|\u00b5s|\u03bcs|ms|s|m|h))+$/
  if (!parts.test(text)) return Number.NaN
  let ms = 0
  for (const [, number, unit] of text.matchAll(
    /(\d+\.?\d*|\.\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)/g,
  ))
    ms += Number(number) * (UNITS[unit ?? ''] ?? Number.NaN)
  return ms
}
