/**
 * Runs before every test file. Seeds `Math.random` again for each test, so that jitter and random
 * choices are the same on every run and do not depend on the tests that ran before.
 */
import { beforeEach } from 'vitest'
import { Prng } from './prng.ts'
import { SEED } from './seed.ts'

let prng = new Prng(BigInt(SEED), '')
Math.random = () => prng.u32() / 2 ** 32

beforeEach(({ task }) => {
  prng = new Prng(BigInt(SEED), task.fullName)
})
