/**
 * Runs before every test file. Seeds `Math.random` again for each test, so that jitter and random
 * choices are the same on every run and do not depend on the tests that ran before.
 */
import { beforeEach, expect } from 'vitest'
import { Prng } from './prng.ts'
import { SEED } from './seed.ts'

let prng = new Prng(BigInt(SEED), '')
Math.random = () => prng.u32() / 2 ** 32

beforeEach(({ task }) => {
  prng = new Prng(BigInt(SEED), task.fullName)
})

// `toEqual` compares bytes one by one through iterators, which is far slower. As in Vitest's own
// comparison, a Buffer does not equal a plain Uint8Array.
expect.addEqualityTesters([
  (a: unknown, b: unknown) =>
    a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
      ? Buffer.compare(a, b) === 0
      : undefined,
])
