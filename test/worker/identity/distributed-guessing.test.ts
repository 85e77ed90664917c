/** Guesses from many addresses are bounded, and do not block a login from a new address. */
// @module-tag slow
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import { TOTAL_LOGIN_BURST, USER_LOGIN_BURST } from '../../../src/limits.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { authDeployment, Deployment, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'

useCheapHashing()

let now = Date.now()
beforeEach(() => {
  // The edge's limiter refills between tests, but not during one.
  now += 3_600_000
  vi.spyOn(Date, 'now').mockReturnValue(now)
  vi.spyOn(console, 'info').mockImplementation(() => {})
})
afterEach(() => {
  vi.restoreAllMocks()
})

async function withUser() {
  const { d, root } = await authDeployment({ QUORATE_OPEN: 'true' }, REMOTE_ORIGIN)
  const user = uniqueName()
  await d.ok('/v3/auth/user/add', { name: user, password: 'right' }, withToken(root))
  const { node } = d.cluster.m1
  node.clockFrozen = node.now()
  const login = async (password: string, address: string, name = user) => {
    const headers = { 'cf-connecting-ip': address }
    return (await d.post('/v3/auth/authenticate', { name, password }, headers)).status
  }
  return { d, login }
}

/** Returns how many guesses are checked before the first 429, up to 500. */
async function countGuesses(guess: (i: number) => Promise<number>): Promise<number> {
  let count = 0
  while (count < 500 && (await guess(count)) !== 429) count++
  return count
}

test.each([
  ['eight /64s', (i: number) => `2001:db8:0:${i % 8}::1`, '2001:db8:0:9::1', 24],
  ['many /64s of one site', (i: number) => `2001:db8:0:${i}::1`, '2001:db8:1::1', 60],
  ['many sites', (i: number) => `2001:db8:${i}::1`, '192.0.2.1', 120],
  ['many IPv4 addresses', (i: number) => `10.${i % 10}.${i >> 1}.1`, '10.99.0.1', 120],
])('guesses from %s do not block a login', async (_, attacker, victim, borrowed) => {
  const { login } = await withUser()
  const guesses = await countGuesses((i) => login(`guess${i}`, attacker(i)))
  expect(await login('right', victim)).toBe(200)
  expect(guesses).toBe(USER_LOGIN_BURST + borrowed)
})

test('guesses at many names cost a bounded number of hashes, and do not block a login', async () => {
  const { login } = await withUser()
  const guesses = await countGuesses((i) => login('guess', `2001:db8:${i}::1`, `name${i}`))
  expect(guesses).toBe(TOTAL_LOGIN_BURST + 120)
  expect(await login('right', '192.0.2.1')).toBe(200)
})

test('retries that a member rejects cost no credits', async () => {
  const { d, login } = await withUser()
  await countGuesses((i) => login(`guess${i}`, '10.0.0.1'))
  d.intercept = async () => Errors.tooManyAttempts().fields
  for (let i = 0; i < 5; i++) expect(await login('right', '192.0.2.1')).toBe(429)
  d.intercept = (_, route) => route()
  expect(await login('right', '192.0.2.1')).toBe(200)
})

test('guesses do not block concurrent calls to the admin API', async () => {
  const d = Deployment.single({ QUORATE_ROOT_PASSWORD: 'the right one' }, REMOTE_ORIGIN)
  const call = async (password: string, address: string) => {
    const authorization = `Basic ${b64(`root:${password}`)}`
    const headers = { authorization, 'cf-connecting-ip': address }
    return (await d.fetch('/metrics', { headers })).status
  }
  await countGuesses((i) => call('guess', `2001:db8:${i}::1`))
  const calls = Array.from({ length: 8 }, () => call('the right one', '192.0.2.1'))
  expect(await Promise.all(calls)).toEqual(new Array(8).fill(200))
})
