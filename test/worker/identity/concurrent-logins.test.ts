/** Bursts of valid credentials wait for each other; bursts of guesses are still limited. */
// @module-tag slow
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import {
  AUTH_WAIT_MS,
  MAX_AUTH_WAITERS,
  NETWORK_LOGIN_BURST,
  NETWORK_TOKEN_BURST,
  USER_LOGIN_BURST,
} from '../../../src/limits.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { whenNotBusy } from '../../../src/worker/identity/auth-queue.ts'
import { callWithNewToken } from '../../../src/worker/identity/token-rate-limit.ts'
import { authRecord } from '../../harness/auth-cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { authDeployment, Deployment, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'

// Fake timers take quadratic time in the number of waiters.
vi.mock('../../../src/limits.ts', async (original) => ({
  ...(await original<object>()),
  MAX_AUTH_WAITERS: 200,
}))

useCheapHashing()
useJumpingClock()

beforeEach(() => {
  // Freeze the clocks of the edge and m1 so that the rate limiters do not refill.
  vi.spyOn(Date, 'now').mockReturnValue(Date.now())
  vi.spyOn(console, 'info').mockImplementation(() => {})
})
afterEach(() => {
  vi.restoreAllMocks()
})

/** Makes `count` concurrent calls and returns how often each result occurred. */
async function tally(count: number, call: (i: number) => Promise<number>) {
  const results: Record<number, number> = {}
  for (const result of await Promise.all(Array.from({ length: count }, (_, i) => call(i))))
    results[result] = (results[result] ?? 0) + 1
  return results
}

async function withUser() {
  const { d, root } = await authDeployment({ QUORATE_OPEN: 'true' }, REMOTE_ORIGIN)
  const name = uniqueName()
  await d.ok('/v3/auth/user/add', { name, password: 'right' }, withToken(root))
  const { m1 } = d.cluster
  m1.node.clockFrozen = m1.node.now()
  const login = async (password: string, address: string) => {
    const headers = { 'cf-connecting-ip': address }
    return (await d.post('/v3/auth/authenticate', { name, password }, headers)).status
  }
  return { d, m1, name, login }
}

test('concurrent logins with the right password all succeed', async () => {
  const { login } = await withUser()
  const count = NETWORK_LOGIN_BURST + 30
  expect(await tally(count, () => login('right', '192.0.2.1'))).toEqual({ 200: count })
})

test('concurrent guesses get no more attempts than sequential ones', async () => {
  const { m1, name, login } = await withUser()
  const statuses = await tally(USER_LOGIN_BURST + 30, (i) => login(`guess${i}`, '192.0.2.2'))
  expect(statuses).toEqual({ 400: USER_LOGIN_BURST, 429: 30 })
  // The member knows that these logins failed, so it rejects other isolates without a wait.
  const reasons = Array.from({ length: USER_LOGIN_BURST }, () => m1.relay(authRecord(name))?.reason)
  expect(reasons).toContain('tooManyAttempts')
})

test('a login waits at the member for the logins of other isolates', async () => {
  const network = '192.0.2.3'
  let records = 0
  const { d, m1, name, login } = await withUser()
  d.intercept = ({ method }, route) => {
    if (method === Method.AUTH_RECORD && ++records === 3)
      m1.relay({ method: Method.AUTH_RIGHT, body: new TextEncoder().encode(name), network })
    return route()
  }
  const pending = Array.from({ length: USER_LOGIN_BURST }, () => ({ ...authRecord(name), network }))
  m1.node.call(pending, () => {})
  expect(await login('right', network)).toBe(200)
  expect(records).toBe(3)
})

test('concurrent calls with the admin password all succeed', async () => {
  const env = { QUORATE_ROOT_PASSWORD: 'the right one' }
  const d = Deployment.single(env, REMOTE_ORIGIN)
  const headers = { authorization: `Basic ${b64('root:the right one')}` }
  const count = USER_LOGIN_BURST + 30
  const call = async () => (await d.fetch('/metrics', { headers })).status
  expect(await tally(count, call)).toEqual({ 200: count })
})

test('concurrent first calls with valid tokens all succeed', async () => {
  const count = NETWORK_TOKEN_BURST + 30
  const call = async (i: number) =>
    (await callWithNewToken('c', `token${i}`, { network: '192.0.2.4' }, async () => ({}))).code ??
    Code.OK
  expect(await tally(count, call)).toEqual({ [Code.OK]: count })
})

test('the queue is bounded in length and time, and its errors are retryable', async () => {
  vi.restoreAllMocks()
  vi.setTimerTickMode('manual')
  const codes: Code[] = []
  for (let i = 0; i <= MAX_AUTH_WAITERS; i++)
    whenNotBusy(() => 'busy').catch(({ code }) => codes.push(code))
  await vi.advanceTimersByTimeAsync(1)
  expect(codes).toEqual([Code.Unavailable])
  vi.setSystemTime(Date.now() + AUTH_WAIT_MS)
  await vi.runAllTimersAsync()
  expect(codes).toEqual(new Array(MAX_AUTH_WAITERS + 1).fill(Code.Unavailable))
})
