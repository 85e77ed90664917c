/**
 * The seed and the number of rounds for randomized tests. The seed is fixed, except in `npm run
 * test:long`.
 */

/** Whether this is `npm run test:long`. */
export const LONG = Boolean(process.env.QUORATE_TEST_LONG)

/** The seed of every randomized test. Set `QUORATE_TEST_SEED` to replay a long run. */
export const SEED = Number(process.env.QUORATE_TEST_SEED ?? 1)
if (!Number.isSafeInteger(SEED) || SEED < 0)
  throw new Error(
    `QUORATE_TEST_SEED is not a non-negative integer: ${process.env.QUORATE_TEST_SEED}`,
  )

/** `npm run test:extended` runs the randomized unit tests again, with more rounds. */
const FACTOR = Number(process.env.QUORATE_TEST_FACTOR ?? 1)
if (!Number.isSafeInteger(FACTOR) || FACTOR < 1)
  throw new Error(
    `QUORATE_TEST_FACTOR is not a positive integer: ${process.env.QUORATE_TEST_FACTOR}`,
  )

/**
 * Returns how many times a randomized test repeats: `short` in `npm test`, and `long` in a long
 * run.
 */
export function rounds(short: number, long: number): number {
  return LONG ? long : Math.min(short * FACTOR, long)
}

/**
 * Returns `rounds(short, long)` consecutive seeds starting at `SEED`, for a test that runs once per
 * seed.
 */
export function seeds(short: number, long: number): number[] {
  return Array.from({ length: rounds(short, long) }, (_, i) => SEED + i)
}
