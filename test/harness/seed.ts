/** The seed and the number of rounds for randomized tests. Only a long run picks a new seed. */

/** Whether this is `npm test -- long`. */
export const LONG = Boolean(process.env.QUORATE_TEST_LONG)

/** The seed of every randomized test. Set `QUORATE_TEST_SEED` to replay a long run. */
export const SEED = Number(process.env.QUORATE_TEST_SEED ?? 1)
if (!Number.isSafeInteger(SEED) || SEED < 0)
  throw new Error(
    `QUORATE_TEST_SEED is not a non-negative integer: ${process.env.QUORATE_TEST_SEED}`,
  )

/** `npm test -- release` runs five times as many rounds of the unit tests. */
const FACTOR = Number(process.env.QUORATE_TEST_FACTOR ?? 1)
if (!Number.isFinite(FACTOR) || FACTOR <= 0)
  throw new Error(
    `QUORATE_TEST_FACTOR is not a positive number: ${process.env.QUORATE_TEST_FACTOR}`,
  )

/**
 * Returns how many times a randomized test repeats: `short` times the suite's factor, or `long`
 * in a long run.
 */
export function rounds(short: number, long: number): number {
  return LONG ? long : Math.min(Math.ceil(short * FACTOR), long)
}

/**
 * Returns `rounds(short, long)` consecutive seeds starting at `SEED`, for a test that runs once per
 * seed.
 */
export function seeds(short: number, long: number): number[] {
  return Array.from({ length: rounds(short, long) }, (_, i) => SEED + i)
}
