/**
 * Whatever one caller holds open, in any order, others can log in, read, write and renew leases,
 * and root can delete that caller. The attacker is generated from the route and RPC tables.
 */
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { MIN_MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { seeds } from '../../harness/seed.ts'

const ENTRY = fileURLToPath(new URL('lockout.worker.ts', import.meta.url))
const PASSWORD = { QUORATE_ROOT_PASSWORD: 'a long root password' }
const ACCESS = { ...PASSWORD, QUORATE_ACCESS_AUD: 'audience' }
const JWT = { QUORATE_JWT_METHOD: 'HS256', QUORATE_JWT_KEY: 'k'.repeat(32) }

interface Outcome {
  /** The first call by another caller that failed. */
  readonly error?: string
  /** The largest fraction of the budget that was in use. */
  readonly peak: number
  /** The attacker's open WebSockets before and after its user was deleted. */
  readonly socketsBefore: number
  readonly socketsAfter: number
}

async function attack(vars: Record<string, string>, query: string): Promise<Outcome> {
  const all = { ...vars, QUORATE_MEMORY_BUDGET_BYTES: String(MIN_MEMORY_BUDGET_BYTES) }
  const EDGE = { type: 'worker', worker: 'quorate', exportName: 'Edge' }
  const BINDING = {
    ...EDGE,
    exportName: 'QuorateBinding',
    props: { user: 'evil', prefix: 'evil/' },
  }
  const miniflare = new Miniflare({
    handleStructuredLogs: () => {},
    workers: [workerWithMembers('quorate', ENTRY, all, { EDGE, BINDING })],
  } as ConstructorParameters<typeof Miniflare>[0])
  onTestFinished(() => miniflare.dispose())
  const response = await miniflare.dispatchFetch(`http://localhost/?${query}`)
  const outcome = (await response.json()) as Outcome
  expect(outcome.error).toBeUndefined()
  return outcome
}

const each = test.each(seeds(1, 10))

for (const [tokens, vars, query] of [
  ['simple tokens', PASSWORD, 'user'],
  ['an API key', PASSWORD, 'user&keys'],
  ['a binding', PASSWORD, 'user&binding'],
  ['JWTs', { ...PASSWORD, ...JWT }, 'user'],
  ['an Access identity', ACCESS, 'user'],
] as const)
  each(
    `a user with ${tokens} locks out no other, and ends when deleted (seed %i)`,
    async (seed) => {
      const { peak, socketsBefore, socketsAfter } = await attack(vars, `${query}&seed=${seed}`)
      expect(peak).toBeGreaterThan(0.7)
      expect(socketsBefore).toBeGreaterThan(0)
      expect(socketsAfter).toBe(0)
    },
  )

each('a caller without credentials holds almost nothing (seed %i)', async (seed) => {
  expect((await attack(PASSWORD, `seed=${seed}`)).peak).toBeLessThan(0.1)
})

each('Access identities without a user hold almost nothing (seed %i)', async (seed) => {
  expect((await attack(ACCESS, `seed=${seed}`)).peak).toBeLessThan(0.1)
})

each('in an open deployment, one network locks out no other (seed %i)', async (seed) => {
  expect((await attack({ QUORATE_OPEN: 'true' }, `seed=${seed}`)).peak).toBeGreaterThan(0.7)
})
