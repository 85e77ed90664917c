// @module-tag slow
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import {
  LOGIN_DEBT_PER_CREDIT,
  MAX_WRONG_PASSWORDS,
  NETWORK_HASH_BURST,
  NETWORK_LOGIN_BURST,
  USER_LOGIN_BURST,
} from '../../../src/limits.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { rememberWrong, wasWrong } from '../../../src/worker/identity/wrong-passwords.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { authDeployment, Deployment, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'
import type { Env } from '../fake.ts'

useCheapHashing()

/** The guesses at one user that an attacker with any number of addresses gets at once. */
const MAX_GUESSES = USER_LOGIN_BURST + 3 * LOGIN_DEBT_PER_CREDIT

afterEach(() => {
  vi.restoreAllMocks()
})

it('remembers only the latest MAX_WRONG_PASSWORDS wrong passwords', () => {
  for (let i = 0; i <= MAX_WRONG_PASSWORDS; i++) rememberWrong(`wrong${i}`)
  expect([0, 1, MAX_WRONG_PASSWORDS].map((i) => wasWrong(`wrong${i}`))).toEqual([false, true, true])
})

describe('password guessing', () => {
  /** Returns a remote deployment, which trusts client addresses. */
  const remoteDeployment = () => authDeployment({ QUORATE_OPEN: 'true' }, REMOTE_ORIGIN)
  const from = (address: string, extraHeaders: Record<string, string> = {}) => ({
    'cf-connecting-ip': address,
    ...extraHeaders,
  })
  const attemptLogins = async (
    d: Deployment,
    times: number,
    body: (i: number) => object,
    headers: (i: number) => Record<string, string>,
  ) => {
    const statuses: number[] = []
    for (let i = 0; i < times; i++) {
      statuses.push((await d.post('/v3/auth/authenticate', body(i), headers(i))).status)
    }
    return statuses
  }
  let now = Date.now()
  beforeEach(() => {
    // The rate limiters refill between tests, but not during one.
    now += 3_600_000
    vi.spyOn(Date, 'now').mockImplementation(() => now)
    // Sending thousands of audit lines to the reporter is slow.
    vi.spyOn(console, 'info').mockImplementation(() => {})
  })

  it('limits failed logins per user across addresses, without affecting other users', async () => {
    const { d, root } = await remoteDeployment()
    const [name, other] = [uniqueName(), uniqueName()]
    await d.ok('/v3/auth/user/add', { name, password: 'right' }, withToken(root))
    await d.ok('/v3/auth/user/add', { name: other, password: 'right' }, withToken(root))
    for (let i = 0; i < USER_LOGIN_BURST + 5; i++) await d.login(name, 'right')
    const wrong = (i: number) => ({ name, password: `guess${i}` })
    const statuses = await attemptLogins(d, MAX_GUESSES + 1, wrong, (i) => from(`10.${i}.0.1`))
    expect(statuses).toEqual([...new Array(MAX_GUESSES).fill(400), 429])
    await d.login(other, 'right')
  })

  it('does not lock a user out of a network that they have logged in from', async () => {
    const { d, root } = await remoteDeployment()
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'right' }, withToken(root))
    const login = (address: string) =>
      attemptLogins(
        d,
        1,
        () => ({ name, password: 'right' }),
        () => from(address),
      )
    expect(await login('2001:db8:1:2::3')).toEqual([200])
    await attemptLogins(
      d,
      MAX_GUESSES + 1,
      (i) => ({ name, password: `guess${i}` }),
      (i) => from(`10.${i}.0.1`),
    )
    expect(await login('198.51.100.9')).toEqual([429])
    expect(await login('2001:db8:1:2:ffff::9')).toEqual([200])
    // Guesses from that network have their own limit of the same size.
    const statuses = await attemptLogins(
      d,
      USER_LOGIN_BURST + 1,
      (i) => ({ name, password: `other guess${i}` }),
      () => from('2001:db8:1:2::3'),
    )
    expect(statuses).toEqual([...new Array(USER_LOGIN_BURST).fill(400), 429])
  })

  it('does not count repeats of the same wrong password as guesses', async () => {
    const { d, root } = await remoteDeployment()
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'old' }, withToken(root))
    await d.ok('/v3/auth/user/changepw', { name, password: 'new' }, withToken(root))
    const login = (times: number, password: string, address: string) =>
      attemptLogins(
        d,
        times,
        () => ({ name, password }),
        () => from(address),
      )
    const times = USER_LOGIN_BURST + 5
    expect(await login(times, 'old', '192.0.2.77')).toEqual(new Array(times).fill(400))
    expect(await login(1, 'new', '192.0.2.78')).toEqual([200])
    // A password that was wrong earlier may have become correct.
    await d.ok('/v3/auth/user/changepw', { name, password: 'old' }, withToken(root))
    expect(await login(1, 'old', '192.0.2.77')).toEqual([200])
  })

  it.each([
    ['the user lookup', Method.AUTH_RECORD],
    ['token creation', Method.AUTHENTICATE],
  ])('does not count logins that fail for lack of a leader during %s', async (_, method) => {
    const name = uniqueName()
    let hasLeader = true
    const { d, root } = await remoteDeployment()
    d.intercept = (call, route) => {
      if (hasLeader || call.method !== method) return route()
      // A real member refunds its own count of the attempt when it receives the token request.
      d.cluster.m1.relay({ method: Method.AUTH_RIGHT, body: bytes(name), network: '192.0.2.99' })
      return Promise.reject(Errors.noLeader())
    }
    await d.ok('/v3/auth/user/add', { name, password: 'right' }, withToken(root))
    const login = (times: number) =>
      attemptLogins(
        d,
        times,
        () => ({ name, password: 'right' }),
        () => from('192.0.2.99'),
      )
    hasLeader = false
    const times = NETWORK_LOGIN_BURST + 1
    expect(await login(times)).toEqual(new Array(times).fill(503))
    hasLeader = true
    expect(await login(1)).toEqual([200])
  })

  it.each([
    ['an address', (): string => '192.0.2.7', '192.0.2.8', {}],
    ['an IPv6 network', (i: number): string => `2001:db8:0:7:${i}::${i}`, '2001:db8:0:8::1', {}],
    [
      'the Workers of one zone',
      (): string => '2a06:98c0:3600::103',
      '2a06:98c0:3600::103',
      { 'cf-worker': 'evil.example' },
    ],
  ])(
    'limits %s across all users, without calling a member or affecting its neighbors',
    async (_, address, neighbor, extraHeaders) => {
      const { d } = await remoteDeployment()
      const unknown = () => ({ name: uniqueName(), password: 'x' })
      const statuses = await attemptLogins(d, NETWORK_LOGIN_BURST + 1, unknown, (i) =>
        from(address(i), extraHeaders),
      )
      expect(statuses).toEqual([...new Array(NETWORK_LOGIN_BURST).fill(400), 429])
      const before = d.calls.length
      const last = await d.post('/v3/auth/authenticate', unknown(), from(address(1), extraHeaders))
      expect(await last.json()).toMatchObject({
        code: 8,
        message: expect.stringContaining('too many authentication attempts'),
      })
      expect(d.calls.length).toBe(before)
      expect(
        await attemptLogins(d, 1, unknown, () => from(neighbor, { 'cf-worker': 'good.example' })),
      ).toEqual([400])
    },
  )

  it('ignores client addresses on loopback, where they can be forged', async () => {
    const { d, root } = await authDeployment({ QUORATE_OPEN: 'true' })
    await attemptLogins(
      d,
      1,
      () => ({ name: uniqueName(), password: 'x' }),
      () => from('192.0.2.9'),
    )
    expect(d.calls.at(-1)?.network).toBeUndefined()
    d.calls.length = 0
    await d.post('/v3/auth/role/add', { name: 'r' }, { ...withToken(root), ...from('192.0.2.9') })
    expect(d.calls[0]?.network).toBeUndefined()
    await d.ok('/v3/auth/role/delete', { role: 'r' }, withToken(root))
  })

  it('limits guesses at the admin password, but does not lock the admin out of a known network', async () => {
    const env: Env = { QUORATE_ROOT_PASSWORD: 'the right one' }
    const d = Deployment.single(env, REMOTE_ORIGIN)
    const metricsStatus = async (password: string, address: string, origin?: string) => {
      const headers = {
        authorization: `Basic ${b64(`root:${password}`)}`,
        ...from(address),
        ...(origin ? { origin } : {}),
      }
      return (await d.fetch('/metrics', { headers })).status
    }
    expect(await metricsStatus('the right one', '203.0.113.1')).toBe(200)
    let attempts = 0
    for (let status = 401; status === 401 && attempts <= MAX_GUESSES; attempts++)
      status = await metricsStatus('x', `10.${attempts}.0.1`)
    expect(attempts).toBe(MAX_GUESSES + 1)
    expect(await metricsStatus('the right one', '203.0.113.2')).toBe(429)
    expect(await metricsStatus('the right one', '203.0.113.1')).toBe(200)
    // Browsers attach Basic credentials automatically, so they do not count in a cross-origin
    // request.
    expect(await metricsStatus('the right one', '203.0.113.1', 'https://evil.example')).toBe(401)
    expect(await metricsStatus('the right one', '203.0.113.1', REMOTE_ORIGIN)).toBe(200)
    expect(
      await metricsStatus('the right one', '203.0.113.1', REMOTE_ORIGIN.replace('https:', 'http:')),
    ).toBe(401)
  })

  it('ignores Basic credentials that a browser attaches to a request from another site', async () => {
    const env: Env = { QUORATE_ROOT_PASSWORD: 'the right one' }
    const d = Deployment.single(env, REMOTE_ORIGIN)
    const metricsStatus = async (site: string | null, path = '/metrics') => {
      // The previous test made this a known network.
      const known = from('203.0.113.1')
      const headers = {
        authorization: `Basic ${b64('root:the right one')}`,
        ...known,
        ...(site === null ? {} : { 'sec-fetch-site': site }),
      }
      return (await d.fetch(path, { headers })).status
    }
    for (const site of ['cross-site', 'same-site', 'whatever'])
      expect([site, await metricsStatus(site)]).toEqual([site, 401])
    for (const site of [null, 'none', 'same-origin'])
      expect([site, await metricsStatus(site)]).toEqual([site, 200])
  })

  it('limits password hashing per network', async () => {
    const d = Deployment.single({ QUORATE_OPEN: 'true' }, REMOTE_ORIGIN)
    const statuses = []
    for (let i = 0; i < NETWORK_HASH_BURST + 1; i++) {
      const headers = { 'cf-connecting-ip': '192.0.2.8' }
      statuses.push(
        (await d.post('/v3/auth/user/add', { name: `u${i}`, password: 'x' }, headers)).status,
      )
    }
    expect(statuses).toEqual([...new Array(NETWORK_HASH_BURST).fill(200), 429])
  })
})
