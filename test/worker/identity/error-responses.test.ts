/**
 * Error responses from a deployment that requires authentication. They must not let a remote client
 * flood the log, learn which clusters and members exist, or lock out other users.
 */
// @module-tag slow
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { NETWORK_TOKEN_BURST } from '../../../src/limits.ts'
import { newKey } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { BAD_TOKEN } from '../../harness/users.ts'
import { Deployment, REMOTE_ORIGIN } from '../deployment.ts'

const PASSWORD = 'the right one'

useCheapHashing()
// With the clock stopped, rate limits do not refill and deadlines do not pass at the edge.
vi.spyOn(Date, 'now').mockReturnValue(Date.now())
const edgeLog: string[] = []
for (const level of ['info', 'warn', 'error'] as const)
  vi.spyOn(console, level).mockImplementation((line) => edgeLog.push(String(line)))

const deployment = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN)
const memberLog = deployment.cluster.log
let calls = 0

/** Sends a POST. Each request comes from a new network, unless `extraHeaders` sets the address. */
async function send(path: string, body = '', extraHeaders: object = {}) {
  const headers = { 'cf-connecting-ip': `203.0.${++calls >> 8}.${calls & 255}`, ...extraHeaders }
  const response = await deployment.fetch(path, { method: 'POST', headers, body })
  return { status: response.status, text: await response.text(), headers: response.headers }
}

beforeAll(async () => {
  const admin = { authorization: `Basic ${b64(`root:${PASSWORD}`)}` }
  for (const name of ['default', 'prod'])
    expect((await send(`/clusters/${name}`, '', admin)).status).toBe(200)
})

const login = (name: string, password: string) => JSON.stringify({ name, password })
const BAD = { authorization: BAD_TOKEN }
const LONG = 'n'.repeat(1_000_000)
const INVALID = 'invalid auth token'
const FAILED = 'authentication failed, invalid user ID or password'

const REQUESTS: readonly (readonly [
  what: string,
  path: string,
  body: string,
  headers: object,
  status: number,
  message: string,
])[] = [
  ['a login with a 1 MB name', '/v3/auth/authenticate', login(LONG, 'x'), {}, 400, FAILED],
  [
    'a login with a 1 MB name at a specific member',
    '/members/m1/v3/auth/authenticate',
    login(LONG, 'x'),
    {},
    400,
    FAILED,
  ],
  ['a login with a 1 MB password', '/v3/auth/authenticate', login('root', LONG), {}, 400, FAILED],
  ['a login with an empty name', '/v3/auth/authenticate', login('', 'x'), {}, 400, FAILED],
  [
    'Basic auth with a 6 kB name',
    '/clusters/made',
    '',
    { authorization: `Basic ${btoa(`${'n'.repeat(6000)}:x`)}` },
    401,
    '',
  ],
  ...['', '/clusters/nope', '/members/m1', '/members/zz'].flatMap((prefix) =>
    (
      [
        ['kv/put', '{"key":"YQ=="}', 401, INVALID],
        ['auth/user/add', login(LONG, 'x'), 401, INVALID],
        ['auth/user/add', login('n', 'x'), 401, INVALID],
        ['auth/role/grant', JSON.stringify({ name: LONG, perm: { key: 'YQ==' } }), 401, INVALID],
        ['auth/user/grant', JSON.stringify({ user: LONG, role: LONG }), 401, INVALID],
        ['auth/user/grant', JSON.stringify({ user: 'n', role: LONG }), 401, INVALID],
        ['cluster/member/remove', '{"ID":"1"}', 401, INVALID],
        ['maintenance/snapshot', '{}', 401, INVALID],
      ] as const
    ).map(
      ([path, body, status, message]) =>
        [
          `${prefix} ${path} with ${body.length} bytes and a bad token`,
          `${prefix}/v3/${path}`,
          body,
          BAD,
          status,
          message,
        ] as const,
    ),
  ),
  ...['/clusters/made', '/clusters/default/restore?from=x', '/members/m1/recover'].map(
    (path) => [`${path}, bad token`, path, '', BAD, 401, ''] as const,
  ),
]

describe('errors and log lines stay short', () => {
  test.each(REQUESTS)('%s', async (_, path, body, headers, status, message) => {
    edgeLog.length = 0
    memberLog.length = 0
    const response = await send(path, body, headers)
    expect(response.status, response.text.slice(0, 300)).toBe(status)
    expect(response.text).toContain(message)
    expect(response.text.length).toBeLessThan(1000)
    for (const line of [...edgeLog, ...memberLog]) expect(line.length).toBeLessThan(4000)
  })
})

describe('errors do not reveal whether a cluster or member exists', () => {
  const shape = ({ status, text, headers }: Awaited<ReturnType<typeof send>>) => {
    const timing = (headers.get('server-timing') ?? '').replace(/[0-9a-f]{32}/g, 'a trace')
    return { status, text, timing, names: [...headers.keys()].sort() }
  }
  test.each([
    ['v3/kv/range', '{"key":"YQ=="}'],
    ['v3/kv/txn', '{}'],
    ['v3/auth/user/list', '{}'],
    ['v3/watch', '{}'],
    ['v3/watch', ''],
    ['v3/lease/keepalive', '{"ID":1}'],
    ['v3/lock/lock', '{"name":"YQ==","lease":1}'],
    ['v3/lock/unlock', '{"key":"YQ=="}'],
    ['v3/election/campaign', '{"name":"YQ==","lease":1}'],
    ['v3/election/leader', '{"name":"YQ=="}'],
    ['v3/maintenance/snapshot', '{}'],
    ['snapshot', ''],
    ['recover', ''],
  ])('%s %s', async (path, body) => {
    for (const [existing, missing] of [
      ['/clusters/default', '/clusters/nope'],
      ['/members/m1', '/members/zz'],
      ['/clusters/default/members/m2', '/clusters/nope/members/m2'],
    ]) {
      const response = shape(await send(`${existing}/${path}`, body, BAD))
      expect(response).toEqual(shape(await send(`${missing}/${path}`, body, BAD)))
      expect(response.status).toBeGreaterThanOrEqual(400)
    }
  })

  test.each([
    { 'quorate-min-revision': '1' },
    { 'quorate-min-revision': '1000000' },
    { 'grpc-timeout': '20m' },
    { 'grpc-metadata-hasleader': 'true' },
    { 'quorate-request-id': newKey() },
    { authorization: 'abcdefghijklmnop.7' },
  ])('a login with %j', async (headers) => {
    const [existing, missing] = await Promise.all(
      ['prod', 'nope'].map(async (name) => {
        const path = `/clusters/${name}/v3/auth/authenticate`
        const { status, text } = await send(path, login('nobody', 'x'), headers)
        return { status, text }
      }),
    )
    expect(existing).toEqual(missing)
  })
})

test('permission errors do not rate limit an authenticated user', async () => {
  const authenticate = async (name: string, password: string) => {
    const { text } = await send('/v3/auth/authenticate', login(name, password))
    return { authorization: (JSON.parse(text) as { token: string }).token }
  }
  const added = await send(
    '/v3/auth/user/add',
    login('low', 'l'),
    await authenticate('root', PASSWORD),
  )
  expect(added.status).toBe(200)
  const headers = { ...(await authenticate('low', 'l')), 'cf-connecting-ip': '198.51.100.77' }
  for (let i = 0; i < NETWORK_TOKEN_BURST + 10; i++)
    expect((await send('/v3/kv/put', '{"key":"eA=="}', headers)).status).toBe(403)
  expect((await send('/v3/lease/grant', '{"TTL":60}', headers)).status).toBe(200)
})

test('concurrent guesses from other networks do not lock a user out of a known network', async () => {
  const home = { 'cf-connecting-ip': '198.51.100.7' }
  const right = () => send('/members/m1/v3/auth/authenticate', login('root', PASSWORD), home)
  expect((await right()).status).toBe(200)
  const guesses = await Promise.all(
    Array.from({ length: 140 }, () =>
      send('/members/m1/v3/auth/authenticate', login('root', 'wrong')),
    ),
  )
  expect(guesses.some(({ status }) => status === 429)).toBe(true)
  expect((await right()).status).toBe(200)
})
