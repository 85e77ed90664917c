/** `POST /members/<member>/restart`, with real members. */
import '../../harness/digest.ts'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { callViaBinding } from '../../../src/worker/binding/binding.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { authDeployment, Deployment, type Json, uniqueName, withToken } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const PASSWORD = 'the root password'
const basic = (password: string) => ({ authorization: `Basic ${b64(`root:${password}`)}` })
const OWNER = basic(PASSWORD)

let logged: string[]
beforeEach(() => {
  logged = []
  for (const level of ['log', 'info'] as const)
    vi.spyOn(console, level).mockImplementation((line) => void logged.push(String(line)))
})
afterEach(() => vi.restoreAllMocks())

const restartsOf = (d: Deployment) => d.cluster.members.map(({ aborts }) => aborts.length)
const wasSent = (d: Deployment) => d.sent.some(({ methods }) => methods.includes(Method.RESTART))

test('restarts only the named member, which keeps its data', async () => {
  const d = new Deployment()
  await d.ok('/v3/kv/put', { key: b64('k') })
  expect(await d.ok('/members/m2/restart')).toEqual({ cluster: 'default', member: 'm2' })
  expect(restartsOf(d)).toEqual([0, 1, 0])
  expect(await d.keys('/members/m2')).toEqual(['k'])
})

test('restarts the member once, even if the edge has to resend the call', async () => {
  const d = new Deployment()
  await d.ok('/v3/kv/put', { key: b64('k') })
  let batches = 0
  // The third batch is the first one that reaches the new incarnation.
  d.fault = ({ methods }) => (methods.includes(Method.RESTART) && ++batches === 3 ? 'after' : null)
  await d.ok('/members/m1/restart')
  expect([batches, restartsOf(d)]).toEqual([4, [1, 0, 0]])
})

test('rejects a request without a member, for an unknown member, or with a body', async () => {
  const d = new Deployment()
  await d.ok('/v3/kv/put', { key: b64('k') })
  expect((await d.post('/restart')).status).toBe(404)
  expect((await d.post('/members/m9/restart')).status).toBe(404)
  expect((await d.post('/members/m1/restart', { all: true })).status).toBe(400)
  expect((await d.fetch('/members/m1/restart')).ok).toBe(false)
  expect(restartsOf(d)).toEqual([0, 0, 0])
})

test("requires the root password, which a cluster's root user does not replace", async () => {
  const d = Deployment.single({ QUORATE_ROOT_PASSWORD: PASSWORD })
  const path = `/clusters/${uniqueName()}`
  await d.ok('/clusters/default', {}, OWNER)
  await d.ok(path, {}, OWNER)
  const { token } = await d.ok(`${path}/v3/auth/authenticate`, { name: 'root', password: PASSWORD })
  const tenant = withToken(String(token))
  const crossOrigin = { ...OWNER, origin: 'https://attacker.example' }
  for (const headers of [{}, tenant, basic('wrong password'), crossOrigin])
    expect([401, 403]).toContain((await d.post(`${path}/members/m1/restart`, {}, headers)).status)
  expect(wasSent(d)).toBe(false)

  await d.ok(`${path}/members/m1/restart`, {}, OWNER)
  const record = { change: 'restart', name: 'm1', proof: 'root password' }
  const audits = logged.filter((line) => line.includes('"restart"')).map((l) => JSON.parse(l))
  expect(audits).toMatchObject([{ event: 'audit', code: 'OK', ...record }])
  const events = await d.ok(`${path}/members/m1/events`, {}, tenant, 'GET')
  expect((events.changes as Json[]).filter(({ change }) => change === 'restart')).toHaveLength(1)
})

test("without a root password, requires the default cluster's root", async () => {
  const { d, root } = await authDeployment()
  const path = `/clusters/${uniqueName()}`
  await d.ok(path, {}, withToken(root))
  await d.ok(`${path}/v3/auth/user/add`, { name: 'root', password: 'tenant' })
  await d.ok(`${path}/v3/auth/user/grant`, { user: 'root', role: 'root' })
  await d.ok(`${path}/v3/auth/enable`)
  const { token } = await d.ok(`${path}/v3/auth/authenticate`, { name: 'root', password: 'tenant' })
  for (const headers of [{}, withToken(String(token))])
    expect([400, 401]).toContain((await d.post(`${path}/members/m1/restart`, {}, headers)).status)
  expect(wasSent(d)).toBe(false)
  await d.ok(`${path}/members/m1/restart`, {}, withToken(root))
})

test('neither a binding nor a session can restart a member', async () => {
  // Both can only name an RPC.
  expect(Object.values(RPCS).map(({ member }) => member)).not.toContain(Method.RESTART)
  const client = vi.fn()
  const binding = { ports: { client }, env: {}, ctx: {}, props: { user: 'root' } } as never
  const response = await callViaBinding(binding, Method.RESTART, new Uint8Array(0))
  expect(response).toMatchObject({ code: Code.Unimplemented })
  expect(client).not.toHaveBeenCalled()
})
