/** The deployment's root password has the last word: `POST /rotation` and `POST /reset-root`. */
// @module-tag slow
import '../../harness/digest.ts'
import { expect, test, vi } from 'vitest'
import { replicaPeerURL } from '../../../src/cluster/replicas.ts'
import { encode } from '../../../src/etcd/codec.ts'
import { ROOT_LOGIN_AGE_MS } from '../../../src/limits.ts'
import { AS_ADMIN } from '../../../src/worker/context/context.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { buildCall } from '../../../src/worker/service/members.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const PASSWORD = 'the root password'
const OWNER = withToken(`Basic ${b64(`root:${PASSWORD}`)}`)
const INTRUDER = { name: 'root', password: 'of the intruder' }

async function setUp() {
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN)
  await d.ok('/clusters/default', {}, OWNER)
  return { d, root: withToken(await d.login('root', PASSWORD)) }
}

/** Sends an admin request, and holds back its last byte during `meanwhile` and for 30 s more. */
async function postSlowly(d: Deployment, path: string, body: Uint8Array, meanwhile: () => unknown) {
  const stream = new ReadableStream(
    {
      start: (controller) => controller.enqueue(body.subarray(0, -1)),
      async pull(controller) {
        await meanwhile()
        vi.setSystemTime(Date.now() + ROOT_LOGIN_AGE_MS + 1)
        controller.enqueue(body.subarray(-1))
        controller.close()
      },
    },
    { highWaterMark: 0 },
  )
  const headers = { ...OWNER, 'content-length': String(body.length) }
  return d.fetch(path, { method: 'POST', headers, body: stream, duplex: 'half' } as RequestInit)
}

async function snapshotOf(d: Deployment): Promise<Uint8Array> {
  return (await d.fetch('/snapshot', { headers: OWNER })).bytes()
}

test.each([
  ['/restore?replace=true', null],
  ['/clusters/restored-slowly/restore', null],
  ['/clusters/created-slowly', '{}'],
  ['/clusters/default', '{}'],
  ['/members/m1/recover', '{"force":true}'],
  ['/members/m1/restart', '{}'],
  ['/upgrade/finalize', '{}'],
])('a request to %s reaches no member after a rotation', async (path, text) => {
  const { d } = await setUp()
  const body = text === null ? await snapshotOf(d) : bytes(text)
  const response = await postSlowly(d, path, body, async () => {
    await d.ok('/rotation', {}, OWNER)
    d.sent.length = 0
  })
  expect(await response.text()).toContain('the root password was rotated')
  expect(d.sent.filter(({ object }) => !object.includes('_rotation_'))).toEqual([])
})

test.each([
  [['m1', 'm2'], 200],
  [['m1', 'm2', 'm3'], 503],
])('a later slow restore without the regions of %j gets %i', async (lost, status) => {
  const { d } = await setUp()
  await d.ok('/rotation', {}, OWNER)
  vi.setSystemTime(Date.now() + 1001)
  const path = `/clusters/${uniqueName()}/restore`
  const response = await postSlowly(d, path, await snapshotOf(d), () => {
    for (const name of lost) d.unreachable.add(`default/_rotation_${name}`)
  })
  expect(response.status).toBe(status)
  expect((await d.post('/rotation', {}, OWNER)).status).toBe(503)
})

test('a rotation ends a snapshot download', async () => {
  const { d } = await setUp()
  const response = await d.fetch('/snapshot', { headers: OWNER })
  await d.ok('/rotation', {}, OWNER)
  vi.setSystemTime(Date.now() + ROOT_LOGIN_AGE_MS + 1)
  await expect(response.bytes()).rejects.toThrow()
})

test('the root password logs in even if root has another one', async () => {
  const { d, root } = await setUp()
  await d.ok('/v3/auth/user/changepw', INTRUDER, root)
  expect(await d.errorMessage('/v3/auth/authenticate', { name: 'root', password: PASSWORD })).toBe(
    '',
  )
})

test('the root password gets no JWT for a missing cluster', async () => {
  const { d } = await setUp()
  Object.assign(d.env, { QUORATE_JWT_METHOD: 'HS256', QUORATE_JWT_KEY: 'k'.repeat(32) })
  const login = { name: 'root', password: PASSWORD }
  const response = await d.post('/clusters/missing/v3/auth/authenticate', login)
  expect(response.headers.get('quorate-reason')).toBe('authFailed')
})

/** Writes without the edge's checks, to build a state that a restored snapshot can have. */
async function write(d: Deployment, method: Method, body: Uint8Array = bytes('')): Promise<void> {
  const client = d.client({ cluster: 'default', member: null })
  expect((await client.call(buildCall(method, body, true, AS_ADMIN))).message).toBeFalsy()
}

async function deleteRoot(d: Deployment): Promise<void> {
  await write(d, Method.AUTH_DISABLE)
  await write(d, Method.USER_DELETE, encode('AuthUserDeleteRequest', { name: 'root' }))
}

const TAKEOVERS: Record<string, (d: Deployment, root: Record<string, string>) => Promise<unknown>> =
  {
    'an empty hash': (d, root) => d.ok('/v3/auth/user/changepw', { name: 'root' }, root),
    'auth disabled': (d, root) => d.ok('/v3/auth/disable', {}, root),
    'no root user': deleteRoot,
    async 'a root user without a password'(d) {
      await deleteRoot(d)
      const user = { name: 'root', options: { noPassword: true } }
      await write(d, Method.USER_ADD, encode('AuthUserAddRequest', user))
      await write(
        d,
        Method.USER_GRANT_ROLE,
        encode('AuthUserGrantRoleRequest', { user: 'root', role: 'root' }),
      )
      await write(d, Method.AUTH_ENABLE)
    },
    async alarms(d, root) {
      for (const alarm of ['NOSPACE', 'CORRUPT'])
        await d.ok('/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm }, root)
    },
  }

test.each(Object.entries(TAKEOVERS))(
  'a reset takes back a cluster with %s',
  async (_, takeOver) => {
    const { d, root } = await setUp()
    await d.ok('/v3/auth/user/add', { name: 'ann', password: 'secret' }, root)
    await d.ok('/v3/auth/user/changepw', INTRUDER, root)
    const intruder = withToken(await d.login('root', INTRUDER.password))
    await takeOver(d, intruder)
    await d.ok('/reset-root', {}, OWNER)
    expect(d.cluster.members.map(({ aborts }) => aborts.length)).toEqual([1, 1, 1])
    expect((await d.post('/v3/auth/user/list', {}, intruder)).status).toBe(401)
    expect((await d.post('/v3/auth/authenticate', INTRUDER)).status).toBe(400)
    const owner = withToken(await d.login('root', PASSWORD))
    expect((await d.ok('/v3/auth/user/list', {}, owner)).users).toEqual(['ann', 'root'])
  },
)

test('a reset fails if a member is unreachable, and restarts the others', async () => {
  const { d } = await setUp()
  d.unreachable.add('default/m2')
  expect(await d.errorMessage('/reset-root', {}, OWNER)).toContain('failed to restart m2')
  expect(d.cluster.members.map(({ aborts }) => aborts.length)).toEqual([1, 0, 1])
})

test("a reset fails if a pending write changes root's password again", async () => {
  const { d } = await setUp()
  const change = encode('AuthUserChangePasswordRequest', { name: 'root', hashedPassword: b64('x') })
  d.intercept = async ({ method }, route) => {
    const response = await route()
    if (method === Method.USER_CHANGE_PASSWORD) await write(d, method, change)
    return response
  }
  expect(await d.errorMessage('/reset-root', {}, OWNER)).toContain('changed during the reset')
})

test('a reset fails while a read replica still accepts the old tokens', async () => {
  const { d } = await setUp()
  const path = `/clusters/${uniqueName()}`
  await d.ok(path, {}, OWNER)
  const { token } = await d.ok(`${path}/v3/auth/authenticate`, { name: 'root', password: PASSWORD })
  const replica = { peerURLs: [replicaPeerURL('oc')], isLearner: true }
  await d.ok(`${path}/v3/cluster/member/add`, replica, withToken(String(token)))
  d.cluster.run(1000)
  d.cluster.members.find(({ object }) => object.includes('replica-oc'))?.partition()
  expect(await d.errorMessage(`${path}/reset-root`, {}, OWNER)).toContain('restart replica-oc')
})

test('a reset leaves an open cluster open', async () => {
  const d = Deployment.single({ QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_OPEN: 'true' })
  expect(await d.ok('/reset-root', {}, OWNER)).toEqual({ cluster: 'default', auth_revision: null })
  expect(await d.keys('')).toEqual([])
})
