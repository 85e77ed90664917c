/** Runs before every test file, so that no test depends on the ones that ran before it. */
import { beforeEach, expect, vi } from 'vitest'
import { Prng } from './prng.ts'
import { SEED } from './seed.ts'

// Most unit test files share a process (vitest.config.ts).
vi.resetModules()
vi.useRealTimers()
vi.unstubAllGlobals()
vi.unstubAllEnvs()

// Each test gets its own sequence of jitter and random choices, the same on every run.
let prng = new Prng(BigInt(SEED), '')
Math.random = () => prng.u32() / 2 ** 32
beforeEach(({ task }) => {
  prng = new Prng(BigInt(SEED), task.fullName)
})

// `toEqual` compares bytes one by one through iterators, which is far slower. As in Vitest's own
// comparison, a Buffer does not equal a plain Uint8Array. Testers accumulate, so add it only once.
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
