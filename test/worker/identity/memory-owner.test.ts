/** Which account a caller gets. test/integration/workerd/lockout.test.ts attacks the accounts. */
import { expect, test, vi } from 'vitest'
import { UNVERIFIED_POOL, userOwner } from '../../../src/base/accounts.ts'
import { RESERVATION_TOUCH_MS, TOKEN_TTL_MS } from '../../../src/limits.ts'
import { authRevision } from '../../../src/types.ts'
import { DEFAULT_OPTIONS } from '../../../src/worker/context/context.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { memoryOwner } from '../../../src/worker/context/memory-owner.ts'
import { certificateIdentity } from '../../../src/worker/identity/identity.ts'
import { admitCaller } from '../../../src/worker/service/accounts.ts'
import { RunningCall } from '../../../src/worker/service/running-call.ts'
import { Session } from '../../../src/worker/session/session.ts'
import { b64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { authDeployment, uniqueName, withToken } from '../deployment.ts'
import { FakeSocket } from '../fake.ts'
import { testContext } from '../scope.ts'

useJumpingClock()

const NETWORK = '192.0.2.1'
const UNVERIFIED = { pool: UNVERIFIED_POOL, principal: NETWORK }
const ROOT = userOwner('default', 'root')
const ownerOf = (credentials: Parameters<typeof memoryOwner>[1], cluster = 'default') =>
  memoryOwner(
    { target: { cluster, member: null }, network: NETWORK, authRequired: true },
    credentials,
  )

test("all of a user's tokens have one account, and only in their own cluster", async () => {
  const { d, root } = await authDeployment()
  const tokens = [root, await d.login('root', 'rootpw')]
  expect(tokens.map((token) => ownerOf({ token }))).toEqual([ROOT, ROOT])
  expect(ownerOf({ token: root }, 'other')).toEqual(UNVERIFIED)
})

test('a forged token is charged to its network', async () => {
  const { d } = await authDeployment()
  await d.errorMessage('/v3/kv/range', { key: b64('k') }, withToken('invented.1'))
  expect(ownerOf({ token: 'invented.1' })).toEqual(UNVERIFIED)
})

test("a token leaves its user's account unless a member keeps confirming it", async () => {
  const { d, root } = await authDeployment()
  const unused = await d.login('root', 'rootpw')
  vi.setSystemTime(Date.now() + TOKEN_TTL_MS / 2)
  await d.ok('/v3/kv/range', { key: b64('k') }, withToken(root))
  vi.setSystemTime(Date.now() + TOKEN_TTL_MS / 2)
  expect([root, unused].map((token) => ownerOf({ token }))).toEqual([ROOT, UNVERIFIED])
})

test('a JWT is charged to the cluster in its claims, whatever the URL says', () => {
  const verified = { user: 'a', revision: authRevision(1), cluster: 'b.7', by: 'jwt' as const }
  for (const cluster of ['b', 'default', 'invented'])
    expect(ownerOf({ verified }, cluster)).toEqual(userOwner('b', 'a'))
})

test('a certificate has an account only in a cluster that has its user', async () => {
  const { d } = await authDeployment()
  const scope = testContext(d.ports, { authRequired: true, network: NETWORK })
  const optionsOf = (user: string) => ({
    ...DEFAULT_OPTIONS,
    authRequired: true,
    verified: certificateIdentity(user),
  })
  expect(await admitCaller(scope, optionsOf('root'))).toEqual(ROOT)
  await expect(admitCaller(scope, optionsOf('nobody'))).rejects.toThrow('permission denied')
  expect([
    ownerOf(optionsOf('root')),
    ownerOf(optionsOf('root'), 'invented'),
    ownerOf(optionsOf('nobody')),
  ]).toEqual([ROOT, UNVERIFIED, UNVERIFIED])
})

test("an account's waiting calls neither delay nor share a batch with another's", async () => {
  const { d, root } = await authDeployment()
  await d.ok('/v3/auth/user/add', { name: 'slow', password: 'x' }, withToken(root))
  const slow = await d.login('slow', 'x')
  const released = Promise.withResolvers<void>()
  d.deliver = async (member, calls) => {
    if (calls.some(({ token }) => token === slow)) await released.promise
    return calls.map((call) => member.relay(call))
  }
  const read = (token: string) =>
    d.post('/v3/kv/range', { key: b64('k') }, { ...withToken(token), 'quorate-min-revision': '1' })
  const waiting = []
  for (let i = 0; i < 20; i++) {
    waiting.push(read(slow))
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  const startedAt = Date.now()
  expect((await read(root)).status).toBe(200)
  expect(Date.now() - startedAt).toBe(0)
  released.resolve()
  await Promise.all(waiting)
})

test('connections end if another isolate deletes their user, and not before', async () => {
  const { d, root } = await authDeployment()
  const name = uniqueName()
  await d.ok('/v3/auth/user/add', { name, password: 'x' }, withToken(root))
  // This context has a budget of its own, like another isolate.
  const context = testContext(d.ports, { env: d.env, owner: userOwner('default', name) })
  const socket = new FakeSocket()
  new Session(socket, context, DEFAULT_OPTIONS).start()
  const call = new RunningCall(context)
  const nextCheck = () => new Promise((resolve) => setTimeout(resolve, RESERVATION_TOUCH_MS + 1000))
  d.calls.length = 0
  await nextCheck()
  expect([socket.closed, call.signal.aborted]).toEqual([false, false])
  expect(d.calls.map(({ method }) => method)).toEqual([Method.AUTH_ADMIT])
  await d.ok('/v3/auth/user/delete', { name }, withToken(root))
  await nextCheck()
  expect([socket.closed, call.signal.aborted]).toEqual([true, true])
  expect(context.memory.used).toBe(0)
})

test('a watch needs no such checks, because its member ends it', async () => {
  const { d, root } = await authDeployment()
  const name = uniqueName()
  await d.ok('/v3/auth/user/add', { name, password: 'x' }, withToken(root))
  const create = { create_request: { key: b64('k') } }
  const watch = await d.post('/v3/watch', create, withToken(await d.login(name, 'x')))
  d.calls.length = 0
  await new Promise((resolve) => setTimeout(resolve, 3 * RESERVATION_TOUCH_MS))
  expect(d.calls).toEqual([])
  // This client bypasses the service layer, like a call through another isolate.
  await d.client({ cluster: 'default', member: null }).call({
    method: Method.USER_DELETE,
    body: Uint8Array.of(10, name.length, ...Buffer.from(name)),
    requestId: new Uint8Array(16).fill(1),
    token: root,
    timeoutMs: 1000,
    minRevision: 0,
  })
  expect(await watch.text()).toMatch(/\{"error":.*permission denied.*\}\n$/)
})
