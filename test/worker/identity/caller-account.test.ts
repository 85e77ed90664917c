/** Which account a caller gets. test/integration/workerd/lockout.test.ts attacks the accounts. */
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { quorate } from '../../../packages/grpc/src/generated/session.js'
import { UNVERIFIED_POOL, userAccount } from '../../../src/base/accounts.ts'
import { Errors } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { RESERVATION_TOUCH_MS, TOKEN_TTL_MS } from '../../../src/limits.ts'
import { authRevision } from '../../../src/types.ts'
import { callerAccount } from '../../../src/worker/context/caller-account.ts'
import { DEFAULT_OPTIONS } from '../../../src/worker/context/context.ts'
import { Method } from '../../../src/worker/context/contract.ts'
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
const UNVERIFIED = { pool: UNVERIFIED_POOL, name: NETWORK }
const ROOT = userAccount('default', 'root')
const accountOf = (credentials: Parameters<typeof callerAccount>[1], cluster = 'default') =>
  callerAccount(
    { target: { cluster, member: null }, network: NETWORK, authRequired: true },
    credentials,
  )

test("all of a user's tokens have one account, and only in their own cluster", async () => {
  const { d, root } = await authDeployment()
  const tokens = [root, await d.login('root', 'rootpw')]
  expect(tokens.map((token) => accountOf({ token }))).toEqual([ROOT, ROOT])
  expect(accountOf({ token: root }, 'other')).toEqual(UNVERIFIED)
})

test('a forged token is charged to its network', async () => {
  const { d } = await authDeployment()
  await d.errorMessage('/v3/kv/range', { key: b64('k') }, withToken('invented.1'))
  expect(accountOf({ token: 'invented.1' })).toEqual(UNVERIFIED)
})

test("a token leaves its user's account unless a member keeps confirming it", async () => {
  const { d, root } = await authDeployment()
  const unused = await d.login('root', 'rootpw')
  vi.setSystemTime(Date.now() + TOKEN_TTL_MS / 2)
  await d.ok('/v3/kv/range', { key: b64('k') }, withToken(root))
  vi.setSystemTime(Date.now() + TOKEN_TTL_MS / 2)
  expect([root, unused].map((token) => accountOf({ token }))).toEqual([ROOT, UNVERIFIED])
})

test('a JWT is charged to the cluster in its claims, whatever the URL says', () => {
  const verified = { user: 'a', revision: authRevision(1), cluster: 'b.7', by: 'jwt' as const }
  for (const cluster of ['b', 'default', 'invented'])
    expect(accountOf({ verified }, cluster)).toEqual(userAccount('b', 'a'))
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
    accountOf(optionsOf('root')),
    accountOf(optionsOf('root'), 'invented'),
    accountOf(optionsOf('nobody')),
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

const nextCheck = () => new Promise((resolve) => setTimeout(resolve, RESERVATION_TOUCH_MS + 1000))

/** Opens a new user's session with a memory budget of its own, as if in another isolate. */
async function sessionElsewhere() {
  const { d, root } = await authDeployment()
  const name = uniqueName()
  await d.ok('/v3/auth/user/add', { name, password: 'x' }, withToken(root))
  const context = testContext(d.ports, { env: d.env, account: userAccount('default', name) })
  const socket = new FakeSocket()
  const session = new Session(socket, context, DEFAULT_OPTIONS)
  session.start()
  const deleteUser = () => d.ok('/v3/auth/user/delete', { name }, withToken(root))
  const send = (message: quorate.session.ClientMessage.$Properties) =>
    session.onMessage(quorate.session.ClientMessage.encode(message).finish())
  return { d, root, context, socket, send, deleteUser }
}

test('connections end if another isolate deletes their user, and not before', async () => {
  const { d, context, socket, deleteUser } = await sessionElsewhere()
  const call = new RunningCall(context)
  d.calls.length = 0
  await nextCheck()
  expect([socket.closed, call.signal.aborted]).toEqual([false, false])
  expect(new Set(d.calls.map(({ method }) => method))).toEqual(new Set([Method.AUTH_ADMIT]))
  await deleteUser()
  await nextCheck()
  expect([socket.closed, call.signal.aborted]).toEqual([true, true])
  expect(context.memory.used).toBe(0)
})

test('a deleted user cannot keep its session by filling its account', async () => {
  const { context, socket, deleteUser } = await sessionElsewhere()
  await deleteUser()
  while (context.memory.open(context.account).tryResize(1024));
  await nextCheck()
  expect(socket.closed).toBe(true)
})

test('a deleted user cannot keep its session by replacing its watches', async () => {
  const { socket, send, deleteUser } = await sessionElsewhere()
  send({ calls: [{ id: 1, method: RPCS.Watch.id }] })
  await deleteUser()
  send({ cancels: [1] })
  await new Promise((resolve) => setTimeout(resolve, RESERVATION_TOUCH_MS / 2))
  send({ calls: [{ id: 2, method: RPCS.Watch.id }] })
  await new Promise((resolve) => setTimeout(resolve, RESERVATION_TOUCH_MS / 2 + 1000))
  expect(socket.closed).toBe(true)
})

test('a session stays open if auth is disabled', async () => {
  const { d, root, socket } = await sessionElsewhere()
  await d.ok('/v3/auth/disable', {}, withToken(root))
  await nextCheck()
  expect(socket.closed).toBe(false)
})

test('a session stays open if only a lagging member lacks its user', async () => {
  const { d, socket } = await sessionElsewhere()
  d.deliver = async (member, calls) =>
    calls.map((call) =>
      call.method === Method.AUTH_ADMIT ? Errors.permissionDenied().fields : member.relay(call),
    )
  await nextCheck()
  expect(socket.closed).toBe(false)
})

test("a login in another user's session is charged to its own account", async () => {
  const { d, root, send } = await sessionElsewhere()
  const names: unknown[] = []
  d.deliver = async (member, calls) => {
    for (const call of calls) if (call.method === Method.RANGE) names.push(call.accountName)
    return calls.map((call) => member.relay(call))
  }
  send({
    logins: [{ login: 1, token: root }],
    calls: [{ id: 1, login: 1, method: RPCS.Range.id, request: Uint8Array.of(10, 1, 107) }],
  })
  await expect.poll(() => names).toEqual([ROOT.name])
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
