/** Upgrades, rollbacks and finalization through the admin API, with real members. */
// @module-tag slow
import '../../harness/digest.ts'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { readFormat } from '../../../src/mvcc/tables/meta.ts'
import { CLUSTER_FORMAT, FIRST_RELEASE_BY_FORMAT, QUORATE_VERSION } from '../../../src/version.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { setStorageFormat } from '../../harness/stored-formats.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, uniqueName } from '../deployment.ts'
import type { Env } from '../fake.ts'

useCheapHashing()
useJumpingClock()

const OLD = CLUSTER_FORMAT
const NEW = CLUSTER_FORMAT + 1
const PASSWORD = 'the root password'
const OWNER = { authorization: `Basic ${b64(`root:${PASSWORD}`)}` }

let logged: unknown[]
beforeEach(() => {
  logged = []
  for (const level of ['log', 'info'] as const)
    vi.spyOn(console, level).mockImplementation((line) => void logged.push(line))
})
afterEach(() => vi.restoreAllMocks())

/** Returns a deployment that runs the old release, and a function that deploys another. */
function oldDeployment(env: Env = {}) {
  let code = { format: OLD, except: '' }
  const cluster = new Cluster({
    config: (name) => ({ maxFormat: name === code.except ? OLD : code.format }),
  })
  const d = new Deployment(env, LOCAL_ORIGIN, cluster)
  /** The member called `except` keeps the old release. */
  const deploy = (next: number, except = ''): void => {
    code = { format: next, except }
    for (const member of cluster.members) member.evict()
  }
  return { d, deploy }
}

const status = (d: Deployment, path = '') => d.ok(`${path}/upgrade`, {}, {}, 'GET')
const put = (d: Deployment, key: string, path = '') => d.ok(`${path}/v3/kv/put`, { key: b64(key) })

test('a deployment can be rolled back until it is finalized, and not afterward', async () => {
  const { d, deploy } = oldDeployment()
  expect(await status(d)).toMatchObject({
    state: 'finalized',
    oldest_release: FIRST_RELEASE_BY_FORMAT.get(OLD),
  })
  deploy(NEW)
  await put(d, 'k1')
  d.cluster.run(60_000)
  expect(await status(d)).toEqual({
    cluster: 'default',
    state: 'ready',
    format: OLD,
    target_format: NEW,
    rollback_possible: true,
    oldest_release: FIRST_RELEASE_BY_FORMAT.get(OLD),
    problems: [],
    members: ['m1', 'm2', 'm3'].map((name) => ({
      name,
      release: QUORATE_VERSION,
      max_format: NEW,
    })),
  })
  deploy(OLD)
  await put(d, 'k2')
  deploy(NEW)
  const finalized = { state: 'finalized', format: NEW, rollback_possible: false }
  expect(await d.ok('/upgrade/finalize')).toMatchObject(finalized)
  expect(await status(d)).toMatchObject(finalized)
  expect(await d.keys('')).toEqual(['k1', 'k2'])
  d.cluster.run(1000)
  deploy(OLD)
  expect(await d.errorMessage('/v3/kv/put', { key: b64('k3') })).toContain('deploy a newer version')
})

test('a member that alone has unreadable data can be removed and added again', async () => {
  const { d } = oldDeployment()
  const path = `/clusters/${uniqueName()}`
  await d.ok(path)
  d.cluster.run(60_000)
  const old = d.cluster.members.at(-1) ?? expect.unreachable()
  const ID = String(old.engine?.identity.id)
  setStorageFormat(old, 99)
  await put(d, 'k1', path)
  const { members } = await status(d, path)
  expect((members as Json[]).map((member) => 'error' in member)).toEqual([false, false, true])
  await d.ok(`${path}/v3/cluster/member/remove`, { ID })
  await d.ok(`${path}/v3/cluster/member/add`, { peerURLs: ['http://m3.apac:2380'] })
  d.cluster.run(20_000)
  expect(d.cluster.members.at(-1)?.engine?.store.revision).toBe(2)
})

test('clusters and members that are added before finalizing survive a rollback', async () => {
  const { d, deploy } = oldDeployment()
  await put(d, 'k1')
  deploy(NEW)
  const [created, restored] = [`/clusters/${uniqueName()}`, `/clusters/${uniqueName()}`]
  await d.ok(created)
  await put(d, 'k2', created)
  const body = await (await d.fetch(`${created}/snapshot`)).arrayBuffer()
  expect((await d.fetch(`${restored}/restore`, { method: 'POST', body })).status).toBe(200)
  await d.ok('/v3/cluster/member/add', { peerURLs: ['http://m4.weur:2380'], isLearner: true })
  d.cluster.run(20_000)
  expect((await status(d)).members).toHaveLength(4)
  // Once this store format is published, a newer release must keep it until it is finalized.
  expect(d.cluster.members.map(({ disk }) => readFormat(disk))).toEqual(Array(10).fill(4))
  deploy(OLD)
  for (const path of ['', created, restored]) {
    await put(d, 'k3', path)
    const { members } = await status(d, path)
    expect((members as Json[]).filter(({ error }) => error !== undefined)).toEqual([])
  }
  expect(await d.keys(restored)).toEqual(['k2', 'k3'])
})

test('a new cluster starts in the new format once the default cluster is finalized', async () => {
  const { d, deploy } = oldDeployment()
  deploy(NEW)
  await d.ok('/upgrade/finalize')
  const path = `/clusters/${uniqueName()}`
  await d.ok(path)
  expect(await status(d, path)).toMatchObject({ state: 'finalized', format: NEW })
})

test('finalizing names every member that is unreachable or runs older code', async () => {
  const { d, deploy } = oldDeployment()
  deploy(NEW, 'm2')
  d.unreachable.add('default/m3')
  const response = await d.post('/upgrade/finalize')
  expect(response.headers.get('quorate-reason')).toBe('upgradeIncomplete')
  expect(await response.text()).toMatch(/member m2 runs release .*; member m3 is unreachable/)
  expect(await status(d)).toMatchObject({ state: 'blocked', format: OLD, rollback_possible: true })
})

test('finalizing checks a new member that the first member to respond has not heard of', async () => {
  const { d, deploy } = oldDeployment()
  deploy(NEW, 'm4')
  const path = `/clusters/${uniqueName()}`
  await d.ok(path)
  await d.ok(`${path}/v3/cluster/member/add`, { peerURLs: ['http://m4.weur:2380'] })
  const stale = await d.client({ cluster: 'default', member: null }).call({
    method: Method.FORMAT_STATUS,
    body: new Uint8Array(0),
    timeoutMs: 5000,
    minRevision: 0,
  })
  d.cluster.run(20_000)
  // The default cluster has the member list that the named cluster had before the change.
  d.intercept = async ({ method }, route) => {
    if (method !== Method.FORMAT_STATUS) return route()
    d.intercept = (_, route) => route()
    return stale
  }
  expect(await d.errorMessage(`${path}/upgrade/finalize`)).toContain('member m4 runs release')
})

test('finalizing is idempotent and audited', async () => {
  const { d, deploy } = oldDeployment()
  deploy(NEW)
  const first = await d.ok('/upgrade/finalize', { format: NEW })
  expect(JSON.stringify(logged)).toContain('raise_format')
  const { changes } = await d.ok('/events', {}, {}, 'GET')
  expect(changes).toMatchObject([{ change: 'raise_format', format: String(NEW) }])
  expect(await d.ok('/upgrade/finalize')).toEqual(first)
  expect(d.calls.filter(({ method }) => method === Method.RAISE_FORMAT)).toHaveLength(1)
})

test('finalizing goes no further than the format that the caller confirmed', async () => {
  const { d, deploy } = oldDeployment()
  deploy(NEW + 1)
  expect(await d.ok('/upgrade/finalize', { format: NEW })).toMatchObject({
    format: NEW,
    state: 'ready',
  })
  expect(await d.errorMessage('/upgrade/finalize', { format: NEW + 2 })).toContain('member m1')
  for (const body of [{ format: '6' }, { format: 0 }, { format: 2 ** 32 }, { force: true }, []])
    expect(await d.errorMessage('/upgrade/finalize', body)).toContain('the body must be')
  expect(await status(d)).toMatchObject({ format: NEW })
})

test("only the deployment's owner can finalize", async () => {
  const { d, deploy } = oldDeployment({ QUORATE_ROOT_PASSWORD: PASSWORD })
  const path = `/clusters/${uniqueName()}`
  for (const cluster of ['/clusters/default', path]) await d.ok(cluster, {}, OWNER)
  deploy(NEW)
  const { token } = await d.ok(`${path}/v3/auth/authenticate`, { name: 'root', password: PASSWORD })
  for (const headers of [{}, { authorization: String(token) }])
    expect((await d.post(`${path}/upgrade/finalize`, {}, headers)).status).toBe(401)
  expect(await d.ok(`${path}/upgrade/finalize`, {}, OWNER)).toMatchObject({ format: NEW })
})

test('the status does not wake a cluster', async () => {
  const { d } = oldDeployment({ QUORATE_ROOT_PASSWORD: PASSWORD })
  d.cluster.sleep()
  const { messages } = d.cluster
  await d.ok('/upgrade', {}, OWNER, 'GET')
  d.cluster.run(5000)
  expect(d.cluster.messages).toBe(messages)
})

test('the current format names its first release', () => {
  expect(FIRST_RELEASE_BY_FORMAT.has(CLUSTER_FORMAT)).toBe(true)
})
