/**
 * What an unauthenticated client can do to a deployment that requires authentication. Runs the real
 * edge and real members on virtual time.
 */
// @module-tag slow
import bcrypt from 'bcryptjs'
import { afterEach, beforeEach, describe, expect, it, test, vi } from 'vitest'
import {
  ABSENT_CLUSTER_MS,
  AUDIT_REJECTION_BURST,
  LOGIN_DEBT_PER_CREDIT,
  MAX_AUDIT_CHARS,
  MAX_BCRYPT_COST,
  MAX_HASH_CHARS,
  MAX_USER_NAME_BYTES,
  MIN_ROOT_PASSWORD_CHARS,
  NETWORK_TOKEN_BURST,
  SITE_RATE_FACTOR,
  USER_LOGIN_BURST,
} from '../../../src/limits.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { defaultMembers } from '../../member/api/clusters.ts'
import { Deployment, type Json, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()

const PASSWORD = 'the right one'
const ADMIN = { authorization: `Basic ${b64(`root:${PASSWORD}`)}` }
const JWT = {
  QUORATE_JWT_METHOD: 'HS256',
  QUORATE_JWT_KEY: 'a secret of at least thirty-two characters',
}
const KEY = { key: b64('k') }

let networks = 0
/**
 * Returns an address in a new network, because per-network counters last as long as the isolate.
 */
const network = (): string => `10.${(++networks >> 8) & 255}.${networks & 255}.1`
const from = (address: string, token?: string): Record<string, string> => ({
  'cf-connecting-ip': address,
  ...(token === undefined ? {} : { authorization: token }),
})
const letters = (): string =>
  String.fromCharCode(...Array.from({ length: 16 }, () => 97 + Math.floor(Math.random() * 26)))
/** Returns a well-formed token that no member has issued. */
const forgedToken = (index = 1): string => `${letters()}.${index}`

/**
 * Returns a deployment that requires authentication, with the default cluster, a second cluster and
 * a root token for the default cluster.
 */
async function protectedDeployment(extra: object = {}) {
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD, ...extra }, REMOTE_ORIGIN)
  const other = uniqueName()
  const knownAddress = network()
  for (const name of ['default', other])
    await d.ok(`/clusters/${name}`, {}, { ...ADMIN, ...from(knownAddress) })
  const login = async (prefix = '', name = 'root', password = PASSWORD, address = knownAddress) =>
    String((await d.ok(`${prefix}/v3/auth/authenticate`, { name, password }, from(address))).token)
  const root = await login()
  return { d, other, knownAddress, login, root }
}

const status = async (
  d: Deployment,
  path: string,
  body: object,
  headers: Record<string, string>,
): Promise<number> => (await d.json('POST', path, body, headers))[0]

let lines: string[] = []
let clock = Date.now()
beforeEach(() => {
  lines = []
  for (const level of ['log', 'info', 'warn', 'error'] as const) {
    vi.spyOn(console, level).mockImplementation((...args) => lines.push(args.join(' ')))
  }
  // Freeze the edge's clock so that the rate limiters do not refill during a test. Advance it
  // between tests to refill them completely.
  clock += 3_600_000
  const now = clock
  vi.spyOn(Date, 'now').mockImplementation(() => now)
})
afterEach(() => {
  vi.restoreAllMocks()
})

/** Returns the methods of all calls that the edge sent to members. */
const sentMethods = (d: Deployment): Method[] => d.sent.flatMap(({ methods }) => [...methods])

describe('a user name that is too long', () => {
  it('fails like a wrong password, with the same hashing work and no call to a member', async () => {
    const { d } = await protectedDeployment()
    const derive = vi.spyOn(crypto.subtle, 'deriveBits')
    const name = 'n'.repeat(MAX_USER_NAME_BYTES)
    const attemptLogin = async (name: string) => {
      d.sent.length = 0
      derive.mockClear()
      const response = await d.json(
        'POST',
        '/v3/auth/authenticate',
        { name, password: 'x' },
        from(network()),
      )
      return { response, memberCalls: sentMethods(d).length > 0, hashes: derive.mock.calls.length }
    }
    const wrong = [
      400,
      { code: 3, message: 'etcdserver: authentication failed, invalid user ID or password' },
    ]
    expect(await attemptLogin(name)).toMatchObject({
      response: wrong,
      memberCalls: true,
      hashes: 1,
    })
    expect(await attemptLogin(`${name}n`)).toMatchObject({
      response: wrong,
      memberCalls: false,
      hashes: 1,
    })
    expect(await attemptLogin('ü'.repeat(MAX_USER_NAME_BYTES / 2 + 1))).toMatchObject({
      response: wrong,
      memberCalls: false,
      hashes: 1,
    })
    expect(await attemptLogin('n'.repeat(1_900_000))).toMatchObject({
      response: wrong,
      memberCalls: false,
      // The body is not even read.
      hashes: 0,
    })
  })

  it('cannot be added', async () => {
    const { d, root, knownAddress } = await protectedDeployment()
    const add = (bytes: number) =>
      d.errorMessage(
        '/v3/auth/user/add',
        { name: 'n'.repeat(bytes), password: 'x' },
        from(knownAddress, root),
      )
    expect(await add(MAX_USER_NAME_BYTES)).toBe('')
    expect(await add(MAX_USER_NAME_BYTES + 1)).toBe(
      `quorate: the user name exceeds ${MAX_USER_NAME_BYTES} bytes`,
    )
  })

  it("still counts against the network's rate limit", async () => {
    const { d } = await protectedDeployment()
    const address = network()
    const statuses = new Set<number>()
    for (let i = 0; i < 121; i++) {
      statuses.add(
        await status(
          d,
          '/v3/auth/authenticate',
          { name: `${i}`.padStart(2000, 'n'), password: 'x' },
          from(address),
        ),
      )
    }
    expect([...statuses]).toEqual([400, 429])
  })
})

describe('password guessing against real members', () => {
  const MAX_GUESSES = USER_LOGIN_BURST + 3 * LOGIN_DEBT_PER_CREDIT
  /** Returns an address that shares no prefix with an earlier one. */
  const unrelated = (): string => `2001:${++networks}::1`

  it('does not lock a user out of a network that they have logged in from', async () => {
    const { d, login, knownAddress } = await protectedDeployment()
    const guess = () =>
      status(d, '/v3/auth/authenticate', { name: 'root', password: 'x' }, from(unrelated()))
    let attempts = 0
    while ((await guess()) !== 429) expect(++attempts).toBeLessThanOrEqual(MAX_GUESSES)
    // Call the members directly, bypassing this edge's rate limiter as other isolates would.
    const record = {
      method: Method.AUTH_RECORD,
      body: new TextEncoder().encode('root'),
      timeoutMs: 7000,
    }
    // Exhaust the member that the edge calls first at the end, so that its limiter has no time to
    // refill.
    for (const member of defaultMembers(d.cluster).toReversed()) {
      let rejections = 0
      while (member.tryCall({ ...record, network: unrelated() })?.code !== 8)
        expect(++rejections).toBeLessThan(2 * MAX_GUESSES)
    }
    await login('', 'root', PASSWORD, knownAddress)
    expect(
      await status(
        d,
        '/v3/auth/authenticate',
        { name: 'root', password: PASSWORD },
        from(unrelated()),
      ),
    ).toBe(429)
  })

  it.each([
    ['simple tokens', {}],
    ['JWT', JWT],
  ])('does not count successful logins, at the edge or the member: %s', async (_, extra) => {
    const { d, login, root, knownAddress } = await protectedDeployment(extra)
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'right' }, from(knownAddress, root))
    for (let i = 0; i < USER_LOGIN_BURST * 2; i++) await login('', name, 'right', network())
  })

  it('shares one limit across all ways of guessing the root password', async () => {
    const { d, other, knownAddress, login } = await protectedDeployment()
    const guesses = [
      () => status(d, '/v3/auth/authenticate', { name: 'root', password: 'x' }, from(unrelated())),
      () =>
        status(
          d,
          `/clusters/${other}/v3/auth/authenticate`,
          { name: 'root', password: 'x' },
          from(unrelated()),
        ),
      () =>
        status(
          d,
          `/clusters/${uniqueName()}/v3/auth/authenticate`,
          { name: 'root', password: 'x' },
          from(unrelated()),
        ),
      async () =>
        (
          await d.fetch('/metrics', {
            headers: { ...from(unrelated()), authorization: `Basic ${b64('root:x')}` },
          })
        ).status,
    ]
    let attempts = 0
    for (; attempts <= MAX_GUESSES; attempts++)
      if ((await guesses[attempts % guesses.length]?.()) === 429) break
    expect(attempts).toBeLessThanOrEqual(MAX_GUESSES)
    for (const guess of guesses) expect(await guess()).toBe(429)
    await login('', 'root', PASSWORD, knownAddress)
  })
})

describe('a root password', () => {
  it.each([1, MIN_ROOT_PASSWORD_CHARS - 1])('of %i characters is rejected', async (n) => {
    const d = new Deployment({ QUORATE_ROOT_PASSWORD: 'a'.repeat(n) }, REMOTE_ORIGIN)
    const [code, json] = await d.json(
      'POST',
      '/clusters/default',
      {},
      { authorization: `Basic ${b64(`root:${'a'.repeat(n)}`)}` },
    )
    expect([code, json.message]).toEqual([
      403,
      expect.stringContaining('QUORATE_ROOT_PASSWORD is shorter than 8 characters'),
    ])
    expect(d.sent).toEqual([])
  })

  it(`of ${MIN_ROOT_PASSWORD_CHARS} characters is accepted`, async () => {
    const password = 'a'.repeat(MIN_ROOT_PASSWORD_CHARS)
    const d = new Deployment({ QUORATE_ROOT_PASSWORD: password }, REMOTE_ORIGIN)
    await d.ok(
      '/clusters/default',
      {},
      { authorization: `Basic ${b64(`root:${password}`)}`, ...from(network()) },
    )
  })
})

describe('a JWT', () => {
  const calls: [string, object][] = [
    ['/v3/kv/range', KEY],
    ['/v3/kv/put', KEY],
    ['/v3/auth/status', {}],
    ['/v3/auth/user/list', {}],
    ['/v3/auth/user/get', { name: 'root' }],
    ['/v3/auth/user/add', { name: 'evil', password: 'x' }],
    ['/v3/auth/user/grant', { user: 'evil', role: 'root' }],
    ['/v3/auth/role/list', {}],
    ['/v3/maintenance/hashkv', {}],
    ['/v3/maintenance/status', {}],
    ['/v3/maintenance/snapshot', {}],
    ['/v3/maintenance/alarm', {}],
    ['/v3/cluster/member/list', {}],
    ['/v3/cluster/member/add', { peerURLs: ['http://x:1'] }],
    ['/v3/lease/grant', { TTL: 60 }],
    ['/v3/lease/keepalive', { ID: 1 }],
    ['/v3/lease/leases', {}],
    ['/v3/kv/compaction', { revision: 1 }],
    ['/v3/auth/disable', {}],
  ]
  const changes: [
    string,
    (ok: (path: string, body: object) => Promise<Json>) => Promise<unknown>,
  ][] = [
    [
      'its user’s password was changed',
      (ok) => ok('/v3/auth/user/changepw', { name: 'ann', password: 'new' }),
    ],
    [
      'its user was deleted and recreated',
      async (ok) => {
        await ok('/v3/auth/user/delete', { name: 'ann' })
        await ok('/v3/auth/user/add', { name: 'ann', password: 'old' })
        await ok('/v3/auth/user/grant', { user: 'ann', role: 'root' })
      },
    ],
    ['a role was revoked', (ok) => ok('/v3/auth/user/revoke', { name: 'ann', role: 'root' })],
    ['another user was added', (ok) => ok('/v3/auth/user/add', { name: 'bob', password: 'x' })],
  ]

  test.each(changes)('is rejected by every call after %s', async (_, change) => {
    const { d, login, knownAddress } = await protectedDeployment(JWT)
    const ok = async (path: string, body: object) =>
      d.ok(path, body, from(knownAddress, await login()))
    await ok('/v3/auth/user/add', { name: 'ann', password: 'old' })
    await ok('/v3/auth/user/grant', { user: 'ann', role: 'root' })
    const token = await login('', 'ann', 'old')
    await d.ok('/v3/auth/user/list', {}, from(knownAddress, token))
    await change(ok)
    for (const [path, body] of calls) {
      const [code, json] = await d.json('POST', path, body, from(knownAddress, token))
      const { message, code: grpc } = (json.error as Json)?.message ? (json.error as Json) : json
      expect([path, code, grpc, message]).toEqual([
        path,
        400,
        3,
        'etcdserver: revision of auth store is old',
      ])
    }
  })

  it('is rejected unless it carries the current auth revision', async () => {
    const { d, knownAddress } = await protectedDeployment(JWT)
    const { SignJWT } = await import('jose')
    const sign = (claims: object) =>
      new SignJWT({ username: 'root', ...claims })
        .setProtectedHeader({ alg: 'HS256' })
        .sign(new TextEncoder().encode(JWT.QUORATE_JWT_KEY))
    const statusWith = async (claims: object) =>
      (await d.json('POST', '/v3/kv/range', KEY, from(knownAddress, await sign(claims))))[0]
    const now = Number(
      (await d.ok('/v3/auth/status', {}, from(knownAddress, await sign({ revision: 2 }))))
        .authRevision,
    )
    expect(now).toBe(2)
    expect(await statusWith({ revision: now })).toBe(200)
    expect(await statusWith({ revision: now + 1 })).toBe(400)
    expect(await statusWith({ revision: now - 1 })).toBe(400)
    for (const revision of [0, -0, 0.5, now + 0.5, 2 ** 60, -1, '2', null])
      expect([revision, await statusWith({ revision })]).toEqual([revision, 401])
    expect(await statusWith({})).toBe(401)
  })
})

describe('an invalid token', () => {
  const malformed = [
    'x',
    'nonsense',
    'a.b.c',
    `${letters()}.0`,
    `${letters()}.`,
    `${letters()}.12345678901234567`,
    `${letters()}x.1`,
    'made.7',
  ]

  it('is rejected without calling a member if it is malformed', async () => {
    const { d } = await protectedDeployment()
    d.sent.length = 0
    const address = network()
    for (const token of malformed)
      expect(await status(d, '/v3/kv/range', KEY, from(address, token))).toBe(401)
    expect(d.sent).toEqual([])
  })

  it.each([
    ['/v3/kv/range', KEY],
    ['/v3/kv/put', KEY],
    ['/v3/auth/user/list', {}],
    ['/v3/lease/keepalive', { ID: 1 }],
    ['/v3/cluster/member/list', {}],
  ])(
    'wakes no member, writes no row and needs no quorum, whatever its index: %s',
    async (path, body) => {
      const { d, other } = await protectedDeployment()
      const awake = () =>
        d.cluster.members.filter(({ node }) => node.timers > 0).map(({ object }) => object)
      d.cluster.run(30_000)
      expect(awake()).toEqual([])
      const rows = () => d.cluster.members.map(({ disk }) => disk.rows.written)
      const before = rows()
      for (const index of [1, 100, 9_007_199_254_740_991]) {
        for (const prefix of [
          '',
          `/clusters/${other}`,
          `/clusters/${uniqueName()}`,
          '/members/m2',
          '/members/zz',
        ]) {
          expect(
            await status(d, `${prefix}${path}`, body, from(network(), forgedToken(index))),
          ).toBe(401)
        }
      }
      expect(awake()).toEqual([])
      expect(rows()).toEqual(before)
    },
  )

  it('is rate limited per network, without affecting valid tokens or other networks', async () => {
    const { d, root, knownAddress } = await protectedDeployment()
    await d.ok('/v3/kv/put', KEY, from(knownAddress, root))
    const attempts = async (address: () => string, n: number) => {
      const statuses: number[] = []
      for (let i = 0; i < n; i++) {
        statuses.push(await status(d, '/v3/kv/put', KEY, from(address(), forgedToken(i + 1))))
        // A valid token keeps working before and after the limit is reached.
        if (i % 10 === 0) await d.ok('/v3/kv/put', KEY, from(knownAddress, root))
      }
      return statuses
    }
    expect(await attempts(() => knownAddress, NETWORK_TOKEN_BURST + 1)).toEqual([
      ...new Array(NETWORK_TOKEN_BURST).fill(401),
      429,
    ])
    await d.ok('/v3/kv/put', KEY, from(knownAddress, root))
    d.sent.length = 0
    for (let i = 0; i < 10; i++)
      expect(await status(d, '/v3/kv/put', KEY, from(knownAddress, forgedToken()))).toBe(429)
    expect(d.sent).toEqual([])
    expect(await attempts(network, 1)).toEqual([401])
  })

  it('is rate limited per IPv6 site, across its networks', async () => {
    const { d } = await protectedDeployment()
    let n = 0
    const address = () => `2001:db8:77:${(++n).toString(16)}::1`
    const limit = NETWORK_TOKEN_BURST * SITE_RATE_FACTOR
    for (let i = 0; i < limit; i++)
      expect(await status(d, '/v3/kv/put', KEY, from(address(), forgedToken()))).toBe(401)
    expect(await status(d, '/v3/kv/put', KEY, from(address(), forgedToken()))).toBe(429)
    expect(await status(d, '/v3/kv/put', KEY, from('2001:db8:78:1::1', forgedToken()))).toBe(401)
  })

  it('triggers no password hashing', async () => {
    const { d } = await protectedDeployment()
    const derive = vi.spyOn(crypto.subtle, 'deriveBits')
    for (const token of [forgedToken(), 'nonsense']) {
      for (const path of ['/v3/auth/user/add', '/v3/auth/user/changepw']) {
        expect(await status(d, path, { name: 'x', password: 'y' }, from(network(), token))).toBe(
          401,
        )
      }
    }
    expect(derive).not.toHaveBeenCalled()
  })

  it('triggers no hashing, and neither does a user who may not set passwords', async () => {
    const { d, login, root, knownAddress } = await protectedDeployment()
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'right' }, from(knownAddress, root))
    const token = await login('', name, 'right')
    const derive = vi.spyOn(crypto.subtle, 'deriveBits')
    expect(
      await status(d, '/v3/auth/user/add', { name: 'x', password: 'y' }, from(knownAddress, token)),
    ).toBe(403)
    expect(derive).not.toHaveBeenCalled()
    await d.ok('/v3/auth/user/add', { name: 'x', password: 'y' }, from(knownAddress, root))
    expect(derive).toHaveBeenCalledTimes(1)
  })

  it('cannot flood the log', async () => {
    const { d, login, knownAddress } = await protectedDeployment()
    const address = network()
    lines = []
    for (let i = 0; i < NETWORK_TOKEN_BURST; i++) {
      await status(
        d,
        '/v3/auth/role/grant',
        { name: 'r'.repeat(i === 0 ? 1_000_000 : 2 * MAX_AUDIT_CHARS), perm: KEY },
        from(address, forgedToken()),
      )
    }
    const audits = () => lines.filter((line) => line.includes('"audit"'))
    expect(audits()).toHaveLength(AUDIT_REJECTION_BURST)
    for (const line of audits()) {
      for (const text of Object.values(JSON.parse(line) as object))
        expect(String(text).length).toBeLessThanOrEqual(MAX_AUDIT_CHARS)
    }
    // Successful changes are always logged, along with the number of suppressed lines.
    const token = await login()
    await d.ok('/v3/auth/role/add', { name: 'r' }, from(knownAddress, token))
    expect(JSON.parse(audits().at(AUDIT_REJECTION_BURST) ?? '')).toMatchObject({
      change: 'authenticate',
      code: 'OK',
      suppressed: NETWORK_TOKEN_BURST - AUDIT_REJECTION_BURST,
    })
    expect(JSON.parse(audits().at(-1) ?? '')).not.toHaveProperty('suppressed')
  })
})

describe('an unauthenticated client cannot learn', () => {
  /**
   * Returns everything that the client can observe of a response, and the number of calls to
   * members.
   */
  async function observe(
    d: Deployment,
    method: string,
    path: string,
    body: object | null,
    token?: string,
  ) {
    d.sent.length = 0
    const headers = from(network(), token)
    const response = await d.fetch(path, {
      method,
      headers,
      ...(body === null ? {} : { body: JSON.stringify(body) }),
    })
    const visible = [...response.headers].filter(([name]) => name !== 'quorate-trace-id')
    const normalized = visible.map(([name, value]) => [
      name,
      value.replace(/trace;desc=[0-9a-f]{32}/, 'trace'),
    ])
    return {
      status: response.status,
      headers: normalized,
      body: await response.text(),
      memberCalls: sentMethods(d).length,
    }
  }
  const calls: [string, string, object | null, string | undefined][] = [
    ['POST', '/v3/kv/range', KEY, undefined],
    ['POST', '/v3/kv/range', KEY, forgedToken(1)],
    ['POST', '/v3/kv/put', KEY, forgedToken(2 ** 50)],
    ['POST', '/v3/auth/status', {}, forgedToken()],
    ['POST', '/v3/auth/user/add', { name: 'x', password: 'y' }, forgedToken()],
    ['POST', '/v3/lease/keepalive', { ID: 1 }, forgedToken()],
    ['POST', '/v3/lock/lock', { name: b64('l') }, forgedToken()],
    ['POST', '/v3/watch', { create_request: KEY }, forgedToken()],
    ['POST', '/v3/maintenance/snapshot', {}, forgedToken()],
    ['POST', '/v3/auth/authenticate', { name: 'root', password: 'x' }, undefined],
    ['POST', '/v3/auth/authenticate', { name: 'nobody', password: 'x' }, undefined],
    ['GET', '/livez', null, undefined],
    ['GET', '/readyz', null, undefined],
    ['GET', '/health', null, undefined],
    ['GET', '/metrics', null, undefined],
  ]

  test.each(calls)('which clusters exist from %s %s %j', async (method, path, body, token) => {
    const { d, other } = await protectedDeployment()
    const name = uniqueName()
    // The first lookup makes more calls than later ones.
    await observe(d, 'POST', `/clusters/${name}/v3/kv/range`, KEY, forgedToken())
    expect(await observe(d, method, `/clusters/${name}${path}`, body, token)).toEqual(
      await observe(d, method, `/clusters/${other}${path}`, body, token),
    )
  })

  test.each(calls)('which members exist from %s %s %j', async (method, path, body, token) => {
    const { d } = await protectedDeployment()
    expect(await observe(d, method, `/members/zz${path}`, body, token)).toEqual(
      await observe(d, method, `/members/m1${path}`, body, token),
    )
  })

  test('which users exist, from the error or from the hashing work', async () => {
    const { d, root, knownAddress } = await protectedDeployment()
    const names = { hashed: uniqueName(), bare: uniqueName(), missing: uniqueName() }
    await d.ok(
      '/v3/auth/user/add',
      { name: names.hashed, password: 'right' },
      from(knownAddress, root),
    )
    await d.ok(
      '/v3/auth/user/add',
      { name: names.bare, options: { no_password: true } },
      from(knownAddress, root),
    )
    const derive = vi.spyOn(crypto.subtle, 'deriveBits')
    const compare = vi.spyOn(bcrypt, 'compare')
    const probeUser = async (name: string) => {
      derive.mockClear()
      compare.mockClear()
      const response = await observe(d, 'POST', '/v3/auth/authenticate', {
        name,
        password: 'wrong',
      })
      return {
        response,
        pbkdf2: derive.mock.calls.length,
        bcrypt: compare.mock.calls.map(([, hash]) => hash.slice(0, 7)),
      }
    }
    const probeAll = async () => [
      await probeUser(names.hashed),
      await probeUser(names.bare),
      await probeUser(names.missing),
      await probeUser(''),
    ]
    const [pbkdf2User, ...others] = await probeAll()
    expect(pbkdf2User).toMatchObject({ pbkdf2: 1, bcrypt: [] })
    for (const other of others) expect(other).toEqual(pbkdf2User)
    // Give all users bcrypt hashes, as after a migration from etcd.
    for (const name of ['root', names.hashed]) {
      const hashedPassword = b64(await bcrypt.hash(name === 'root' ? PASSWORD : 'right', 5))
      await d.ok(
        '/v3/auth/user/changepw',
        { name, hashedPassword },
        from(
          knownAddress,
          await d
            .ok('/v3/auth/authenticate', { name: 'root', password: PASSWORD }, from(knownAddress))
            .then((json) => String(json.token)),
        ),
      )
    }
    const [bcryptUser, ...rest] = await probeAll()
    expect(bcryptUser).toMatchObject({ pbkdf2: 0, bcrypt: ['$2b$05$'] })
    for (const other of rest) expect(other).toEqual(bcryptUser)
  })

  test('anything from Server-Timing, which has durations only for authenticated calls', async () => {
    const { d, root, knownAddress, other } = await protectedDeployment()
    for (const path of [
      '/v3/kv/put',
      `/clusters/${other}/v3/kv/put`,
      '/clusters/none/v3/kv/put',
      '/members/zz/v3/kv/put',
    ]) {
      const response = await d.fetch(path, {
        method: 'POST',
        body: JSON.stringify(KEY),
        headers: from(network(), forgedToken()),
      })
      expect(response.headers.get('server-timing')).toMatch(/^trace;desc=[0-9a-f]{32}$/)
    }
    const response = await d.fetch('/v3/kv/put', {
      method: 'POST',
      body: JSON.stringify(KEY),
      headers: from(knownAddress, root),
    })
    expect([response.status, response.headers.get('server-timing')]).toEqual([
      200,
      expect.stringMatching(/member;dur=\d+;desc=m[123]/),
    ])
  })

  test('that a member is missing, but an authenticated client can', async () => {
    const { d, root, knownAddress, login, other } = await protectedDeployment()
    const response = await d.json('POST', '/members/zz/v3/kv/put', KEY, from(knownAddress, root))
    expect(response).toEqual([
      404,
      expect.objectContaining({ message: 'etcdserver: member not found' }),
    ])
    const right = { name: 'root', password: PASSWORD }
    expect(await status(d, '/members/zz/v3/auth/authenticate', right, from(knownAddress))).toBe(404)
    expect(
      await status(
        d,
        `/clusters/${other}/members/zz/v3/kv/put`,
        KEY,
        from(knownAddress, await login(`/clusters/${other}`)),
      ),
    ).toBe(404)
  })
})

describe('a missing cluster', () => {
  it('is looked up without a quorum round, and the miss is cached briefly', async () => {
    const { d } = await protectedDeployment()
    const name = uniqueName()
    d.sent.length = 0
    await status(d, `/clusters/${name}/v3/kv/put`, KEY, from(network(), forgedToken()))
    expect(sentMethods(d).filter((method) => method === Method.CLUSTER_FIND)).toHaveLength(3)
    expect(sentMethods(d)).not.toContain(Method.CLUSTER_LIST)
    d.sent.length = 0
    await status(d, `/clusters/${name}/v3/kv/put`, KEY, from(network(), forgedToken()))
    expect(sentMethods(d)).not.toContain(Method.CLUSTER_FIND)
    const later = Date.now() + ABSENT_CLUSTER_MS
    vi.mocked(Date.now).mockImplementation(() => later)
    d.sent.length = 0
    await status(d, `/clusters/${name}/v3/kv/put`, KEY, from(network(), forgedToken()))
    expect(sentMethods(d)).toContain(Method.CLUSTER_FIND)
  })

  it('is reachable as soon as it is created', async () => {
    const { d, knownAddress } = await protectedDeployment()
    const name = uniqueName()
    await status(d, `/clusters/${name}/v3/kv/put`, KEY, from(network(), forgedToken()))
    await d.ok(`/clusters/${name}`, {}, { ...ADMIN, ...from(knownAddress) })
    const { token } = await d.ok(
      `/clusters/${name}/v3/auth/authenticate`,
      { name: 'root', password: PASSWORD },
      from(knownAddress),
    )
    await d.ok(`/clusters/${name}/v3/kv/put`, KEY, from(knownAddress, String(token)))
  })
})

describe('a password hash', () => {
  it("is rejected if it is too long to fit in a row with the user's roles", async () => {
    const { d, root, knownAddress } = await protectedDeployment()
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'x' }, from(knownAddress, root))
    const hashedPassword = 'aaaa'.repeat(MAX_HASH_CHARS / 4 + 1)
    expect(
      await d.errorMessage(
        '/v3/auth/user/changepw',
        { name, hashedPassword },
        from(knownAddress, root),
      ),
    ).toBe(`quorate: the password hash exceeds ${MAX_HASH_CHARS} characters`)
  })
})

describe('a bcrypt hash', () => {
  const hash = (cost: number) => b64(`$2a$${String(cost).padStart(2, '0')}$${'a'.repeat(53)}`)

  it('is accepted only up to MAX_BCRYPT_COST', async () => {
    const { d, root, knownAddress, login } = await protectedDeployment()
    const name = uniqueName()
    await d.ok('/v3/auth/user/add', { name, password: 'x' }, from(knownAddress, root))
    const change = async (cost: number) =>
      d.errorMessage(
        '/v3/auth/user/changepw',
        { name, hashedPassword: hash(cost) },
        from(knownAddress, await login()),
      )
    expect(await change(MAX_BCRYPT_COST)).toBe('')
    for (const cost of [MAX_BCRYPT_COST + 1, 14, 31]) {
      expect(await change(cost)).toBe(
        `quorate: bcrypt cost ${cost} is too slow to verify. The maximum is ${MAX_BCRYPT_COST}`,
      )
    }
  })
})
