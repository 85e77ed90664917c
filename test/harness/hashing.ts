import { createHash, pbkdf2Sync } from 'node:crypto'
import { afterAll, beforeAll } from 'vitest'

const ITERATIONS_PER_ROUND = 100_000

/**
 * Computes the cheap PBKDF2 hash that the edge produces under `useCheapHashing`. It runs one round
 * for every 100,000 requested iterations.
 */
export function cheapPbkdf2(password: string | Uint8Array, salt: Uint8Array, iterations: number) {
  return pbkdf2Sync(password, salt, Math.ceil(iterations / ITERATIONS_PER_ROUND), 32, 'sha256')
}

/**
 * Makes password hashing cheap for the tests in the current file or `describe` block. A hash still
 * depends on the password and the salt. Hashes and digests also bypass the thread pool. This way,
 * concurrent logins run in a fixed order, and `useJumpingClock` cannot advance the clock in the
 * middle of a hash.
 */
export function useCheapHashing(): void {
  const { subtle } = crypto
  const importKey = subtle.importKey.bind(subtle) as (...args: unknown[]) => Promise<unknown>
  const replacements = {
    // The key of a PBKDF2 hash is the password itself.
    importKey: async (...args: unknown[]) => (args[2] === 'PBKDF2' ? args[1] : importKey(...args)),
    deriveBits: async (params: { salt: Uint8Array; iterations: number }, password: Uint8Array) =>
      new Uint8Array(cheapPbkdf2(password, params.salt, params.iterations)).buffer,
    digest: async (algorithm: string, data: Uint8Array) =>
      new Uint8Array(createHash(algorithm).update(data).digest()).buffer,
  }
  beforeAll(() => void Object.assign(subtle, replacements))
  afterAll(() => {
    for (const name of Object.keys(replacements)) Reflect.deleteProperty(subtle, name)
  })
}
