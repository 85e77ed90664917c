/** Runs before every test file, so that no test depends on the tests that ran before it. */
import { beforeEach, expect, vi } from 'vitest'
import { Prng } from './prng.ts'
import { SEED } from './seed.ts'

// Most unit test files share a process (vitest.config.ts).
vi.resetModules()
vi.useRealTimers()
vi.unstubAllGlobals()
vi.unstubAllEnvs()

// Give each test its own random sequence, so that jitter and random choices are the same on every
// run.
let prng = new Prng(BigInt(SEED), '')
Math.random = () => prng.u32() / 2 ** 32
beforeEach(({ task }) => {
  prng = new Prng(BigInt(SEED), task.fullName)
})

// Add a fast equality tester for byte arrays. By default, `toEqual` compares them byte by byte
// through iterators, which is far slower. As in Vitest's own comparison, a Buffer does not equal a
// plain Uint8Array. Testers accumulate across test files, so we add this tester only once.
const ADDED = Symbol.for('quorate.bytesTester')
if (!(ADDED in globalThis)) {
  Reflect.set(globalThis, ADDED, true)
  expect.addEqualityTesters([
    (a: unknown, b: unknown) =>
      a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
        ? Buffer.compare(a, b) === 0
        : undefined,
  ])
}
