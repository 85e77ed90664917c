/** Sign-in with Cloudflare Access. permissions/matrix.test.ts covers every call and transport. */
// @module-tag slow
import '../../harness/digest.ts'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { emailUser } from '../../../src/base/users.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { NETWORK_TOKEN_BURST } from '../../../src/limits.ts'
import { callViaBinding } from '../../../src/worker/binding/binding.ts'
import { accessUser } from '../../../src/worker/identity/cloudflare-access.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { BAD_TOKEN } from '../../harness/users.ts'
import {
  AUDIENCE,
  Deployment,
  REMOTE_ORIGIN,
  signedIn,
  uniqueName,
  withToken,
} from '../deployment.ts'
import { stubRuntime } from './permissions/matrix-transports.ts'

useCheapHashing()
beforeAll(stubRuntime)

const PASSWORD = 'the password'
const OWNER = withToken(`Basic ${b64(`root:${PASSWORD}`)}`)
const ENV = { QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_ACCESS_AUD: AUDIENCE }
const PUT = { key: b64('k') }

/** Returns a deployment whose requests come from a person with the root role. */
async function setUp(env: object = ENV) {
  const d = Deployment.single(env, REMOTE_ORIGIN)
  await d.ok('/clusters/default', {}, OWNER)
  const root = withToken(await d.login('root', PASSWORD))
  const email = `${uniqueName()}@example.com`
  await d.ok('/v3/auth/user/add', { name: email, options: { no_password: true } }, root)
  await d.ok('/v3/auth/user/grant', { user: email, role: 'root' }, root)
  d.access = signedIn(email)
  return { d, root, email }
}

const reasonOf = async (response: Promise<Response>) =>
  (await response).headers.get('quorate-reason')

test('the history and the audit log name the person', async () => {
  const { d, email } = await setUp()
  await d.ok('/v3/kv/put', PUT)
  expect(JSON.stringify(await d.ok(RPCS.History.paths[0], PUT))).toContain(`"user":"${email}"`)
  await d.ok('/v3/auth/role/add', { name: 'new' })
  const { changes } = await d.ok('/events', {}, {}, 'GET')
  expect(changes).toContainEqual(expect.objectContaining({ user: email, proof: 'access' }))
})

test.each([undefined, ''])('is off if the audience is %j', async (QUORATE_ACCESS_AUD) => {
  const { d, email } = await setUp({ ...ENV, QUORATE_ACCESS_AUD })
  for (const aud of [AUDIENCE, '', undefined]) {
    d.access = { ...signedIn(email), aud: aud as string }
    expect(await reasonOf(d.post('/v3/kv/put', PUT))).toBe('userEmpty')
  }
})

test('QUORATE_OPEN does not silently bypass it', async () => {
  const d = Deployment.single({ ...ENV, QUORATE_OPEN: 'true' }, REMOTE_ORIGIN)
  expect(await d.errorMessage('/v3/kv/put', PUT)).toMatch('would bypass QUORATE_ACCESS_AUD')
})

test("ignores Access's headers, which a client can forge", async () => {
  const { d, email } = await setUp()
  d.access = undefined
  const headers = { 'cf-access-authenticated-user-email': email, 'quorate-access-user': email }
  expect(await reasonOf(d.post('/v3/kv/put', PUT, headers))).toBe('userEmpty')
})

test.each([
  { origin: 'https://evil.example' },
  { origin: 'null' },
  { origin: 'https://sibling.example.workers.dev', 'sec-fetch-site': 'same-site' },
  { origin: REMOTE_ORIGIN.replace('https', 'http') },
  { origin: `${REMOTE_ORIGIN}:8443` },
  { 'sec-fetch-site': 'cross-site' },
  { 'sec-fetch-site': 'same-site' },
])('a request with %j is anonymous', async (headers) => {
  const { d, email } = await setUp()
  expect(await reasonOf(d.post('/v3/kv/put', PUT, headers))).toBe('userEmpty')
  expect(await reasonOf(d.fetch('/snapshot', { headers }))).toBe('userEmpty')
  const upgrade = { headers: { ...headers, upgrade: 'websocket' } }
  for (const path of ['session', 'watch', 'lease/keepalive'])
    expect(await reasonOf(d.fetch(`/v3/${path}`, upgrade)), path).toBe('userEmpty')
  const name = async (init = {}) =>
    (await d.fetch('/version', init)).headers.get('quorate-access-user')
  expect([await name({ headers }), await name()]).toEqual([null, email])
})

test('a token replaces the person, even if it is invalid, but a cookie does not', async () => {
  const { d } = await setUp()
  expect(await reasonOf(d.post('/v3/kv/put', PUT, withToken(BAD_TOKEN)))).toBe('invalidAuthToken')
  const headers = { upgrade: 'websocket', cookie: `token=${BAD_TOKEN}` }
  const { webSocket } = await d.fetch('/v3/session', { headers })
  expect(webSocket).toBeTruthy()
  webSocket?.close()
})

test('a person without a user cannot tell which clusters and members exist', async () => {
  const { d } = await setUp()
  const [name, closed] = [uniqueName(), uniqueName()]
  for (const cluster of [name, closed]) await d.ok(`/clusters/${cluster}`, {}, OWNER)
  const login = { name: 'root', password: PASSWORD }
  const { token } = await d.ok(`/clusters/${closed}/v3/auth/authenticate`, login)
  await d.ok(`/clusters/${closed}/v3/auth/disable`, {}, withToken(String(token)))
  d.access = signedIn('unknown@example.com')
  for (const cluster of ['default', name, closed, 'missing'])
    for (const member of ['', '/members/m1', '/members/missing']) {
      const base = `/clusters/${cluster}${member}`
      expect(await reasonOf(d.post(`${base}/v3/kv/put`, PUT)), base).toBe('userEmpty')
      expect(await reasonOf(d.fetch(`${base}/metrics`)), base).toBe('ownerRequired')
    }
})

test('the limit on looking up clusters does not reveal which ones exist', async () => {
  const { d } = await setUp()
  const name = uniqueName()
  await d.ok(`/clusters/${name}`, {}, OWNER)
  d.access = signedIn('unknown@example.com')
  const from = { 'cf-connecting-ip': '198.51.100.77' }
  const put = (cluster: string) => reasonOf(d.post(`/clusters/${cluster}/v3/kv/put`, PUT, from))
  const reasons = new Set()
  for (let i = 0; i < 2 * NETWORK_TOKEN_BURST; i++) reasons.add(await put(uniqueName()))
  expect([...reasons]).toEqual([await put(name)])
})

test('a person without a user cannot wake the cluster', async () => {
  const d = new Deployment(ENV, REMOTE_ORIGIN)
  await d.ok('/clusters/default', {}, OWNER)
  d.cluster.run(600_000)
  expect(d.cluster.asleep).toBe(true)
  d.access = signedIn('unknown@example.com')
  for (const headers of [{}, { 'grpc-metadata-hasleader': 'true', 'quorate-min-revision': '9' }])
    for (const path of ['kv/put', 'kv/range', 'lease/grant', 'watch']) {
      expect(await reasonOf(d.post(`/v3/${path}`, PUT, headers))).toBe('userEmpty')
      expect(d.cluster.asleep, path).toBe(true)
    }
})

test('deleting the user ends its access at once', async () => {
  const { d, root, email } = await setUp()
  await d.ok('/v3/lease/grant', { TTL: 60 })
  await d.ok('/v3/auth/user/delete', { name: email }, root)
  expect(await reasonOf(d.post('/v3/lease/grant', { TTL: 60 }))).toBe('permissionDenied')
})

test("root's password works while Access fails", async () => {
  const { d } = await setUp()
  d.access = { aud: AUDIENCE, getIdentity: () => Promise.reject(new Error('down')) }
  expect(await reasonOf(d.post('/v3/kv/put', PUT))).toBe('userEmpty')
  await d.ok('/version', {}, {}, 'GET')
  await d.ok('/v3/kv/put', PUT, withToken(await d.login('root', PASSWORD)))
  await d.ok('/clusters', {}, OWNER, 'GET')
})

test('does not wait for Access forever', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const user = accessUser({ aud: AUDIENCE, getIdentity: () => new Promise(() => {}) }, ENV)
  await vi.advanceTimersByTimeAsync(3000)
  expect(await user).toBeNull()
})

test('only an ASCII email address names a user', () => {
  expect(emailUser("Ann.O'Neil+ops@Mail.Example.com")).toBe("ann.o'neil+ops@mail.example.com")
  const others = ['root', 'app', 'app@shop', '', '@a.com', 'a@b@c.com', 'a@b.com\n', ' a@b.com']
  // U+212A is the Kelvin sign, whose lowercase form is "k".
  const tricks = ['\u212Aim@a.com', 'a@\u212A.com', `${'a'.repeat(65)}@a.com`, ['a@b.com'], null]
  expect([...others, ...tricks].filter((name) => emailUser(name) !== null)).toEqual([])
})

test("a binding cannot have a person's name", async () => {
  const { d, email } = await setUp()
  const call = (env: object) =>
    callViaBinding(
      { ports: d.ports, env, props: { user: email }, ctx: { waitUntil: () => {} } },
      RPCS.Status.id,
      new Uint8Array(0),
    )
  expect(await call(ENV)).toMatchObject({ text: expect.stringContaining('reserved') })
  expect(await call({ QUORATE_ROOT_PASSWORD: PASSWORD })).not.toHaveProperty('reason')
})

test("a script's request gets no password prompt", async () => {
  const { d } = await setUp()
  const challenge = async (headers = {}) =>
    (await d.fetch('/health', { headers })).headers.get('www-authenticate')
  expect(await challenge()).toMatch(/^Basic /)
  expect(await challenge({ 'x-requested-with': 'XMLHttpRequest' })).not.toMatch(/^Basic /)
})
