/**
 * Authorization in the admin API. Without a root password, root of the default cluster administers
 * the deployment, and root of any other cluster administers that cluster.
 */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, LOCAL_ORIGIN, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

beforeEach(() => {
  for (const level of ['log', 'info', 'warn', 'error'] as const)
    vi.spyOn(console, level).mockImplementation(() => {})
})
afterEach(() => vi.restoreAllMocks())

type Headers = Record<string, string>

/** Enables auth. Returns the credentials of root and of a user without roles. */
async function enableAuth(
  d: Deployment,
  prefix: string,
): Promise<{ readonly root: Headers; readonly low: Headers }> {
  for (const name of ['root', 'low'])
    await d.ok(`${prefix}/v3/auth/user/add`, { name, password: 'opensesame' })
  await d.ok(`${prefix}/v3/auth/user/grant`, { user: 'root', role: 'root' })
  await d.ok(`${prefix}/v3/auth/enable`)
  const login = async (name: string): Promise<Headers> => ({
    authorization: String(
      (await d.ok(`${prefix}/v3/auth/authenticate`, { name, password: 'opensesame' })).token,
    ),
  })
  return { root: await login('root'), low: await login('low') }
}

/** Returns an open deployment with the default cluster and one other. */
async function openDeployment(env: object = {}, host = REMOTE_ORIGIN) {
  const d = new Deployment({ QUORATE_OPEN: 'true', ...env }, host)
  const name = uniqueName()
  await d.ok('/clusters/default')
  await d.ok(`/clusters/${name}`)
  const call = async (method: string, path: string, headers: Headers = {}): Promise<number> =>
    (await d.json(method, path, method === 'GET' ? undefined : {}, headers))[0]
  return { d, name, call }
}

/**
 * Returns the admin calls that only root of the default cluster may make, for new and existing
 * names.
 */
const deploymentCalls = (): [string, string][] => [
  ['GET', '/clusters'],
  ['POST', `/clusters/${uniqueName()}`],
  ['POST', `/clusters/${uniqueName()}/restore?from=x%2Fy.db`],
  ['POST', `/clusters/${uniqueName()}/restore`],
  ['GET', '/backups'],
  ['GET', '/clusters/default'],
  ['POST', '/clusters/default'],
  ['DELETE', '/clusters/default'],
]
const clusterCalls = (name: string): [string, string][] => [
  ['GET', `/clusters/${name}`],
  ['GET', `/clusters/${name}/backups`],
  ['DELETE', `/clusters/${name}`],
]

describe.each([
  ['an open deployment', REMOTE_ORIGIN],
  ['a local deployment', LOCAL_ORIGIN],
])('%s with auth enabled', (_, host) => {
  it('lets only root of the default cluster list, create, restore and delete clusters', {
    tags: 'slow',
  }, async () => {
    const { d, name, call } = await openDeployment({}, host)
    const { root, low } = await enableAuth(d, '')
    const unauthorized: [Headers, number][] = [
      [{}, 400],
      [{ authorization: 'abcdefghijklmnop.1' }, 401],
      [{ authorization: `Basic ${b64('root:opensesame')}` }, 401],
      [low, 403],
    ]
    for (const [headers, status] of unauthorized) {
      for (const [method, path] of [...deploymentCalls(), ...clusterCalls(name)]) {
        expect([method, path, await call(method, path, headers)]).toEqual([method, path, status])
      }
    }
    expect(await d.ok(`/clusters/${name}`, {}, root, 'GET')).toMatchObject({ state: 'ready' })
    expect(await call('GET', '/clusters', root)).toBe(200)
    expect(await call('POST', `/clusters/${uniqueName()}`, root)).toBe(200)
    expect(await call('DELETE', `/clusters/${name}`, root)).toBe(200)
  })

  it("lets only a cluster's root or the default cluster's root delete it", {
    tags: 'slow',
  }, async () => {
    const { d, name, call } = await openDeployment({}, host)
    const own = await enableAuth(d, `/clusters/${name}`)
    // Having auth disabled in the default cluster grants no rights in this cluster.
    for (const headers of [{}, { authorization: 'abcdefghijklmnop.1' }, own.low]) {
      for (const [method, path] of clusterCalls(name))
        expect(await call(method, path, headers)).toBeGreaterThanOrEqual(400)
    }
    expect(await call('GET', `/clusters/${name}`, own.root)).toBe(200)
    const defaultUsers = await enableAuth(d, '')
    expect(await call('DELETE', `/clusters/${name}`, defaultUsers.low)).toBe(401)
    // Root of a named cluster may not list all clusters.
    expect(await call('GET', '/clusters', own.root)).toBe(401)
    expect(await call('GET', `/clusters/${name}`, defaultUsers.root)).toBe(200)
    expect(await call('DELETE', `/clusters/${name}`, own.root)).toBe(200)
  })
})

it('a retry by the root of a deleted cluster does not delete a new cluster of the same name', async () => {
  const { d, name, call } = await openDeployment()
  const { root } = await enableAuth(d, `/clusters/${name}`)
  const headers = { ...root, 'quorate-request-id': 'cd'.repeat(16) }
  expect(await call('DELETE', `/clusters/${name}`, headers)).toBe(200)
  expect(await call('DELETE', `/clusters/${name}`, headers)).toBe(404)
  await d.ok(`/clusters/${name}`)
  expect(await call('DELETE', `/clusters/${name}`, headers)).toBe(401)
  expect(await call('GET', `/clusters/${name}`)).toBe(200)
})

describe('idempotency keys in the admin API are scoped to the caller', () => {
  const ID = { 'quorate-request-id': 'ab'.repeat(16) }
  const ADMIN = { authorization: `Basic ${b64('root:admin password')}` }
  const login = async (d: Deployment): Promise<Headers> => ({
    authorization: String(
      (await d.ok('/v3/auth/authenticate', { name: 'root', password: 'opensesame' })).token,
    ),
  })
  const setUp = async () => {
    const { d, name, call } = await openDeployment({ QUORATE_ROOT_PASSWORD: 'admin password' })
    const { root } = await enableAuth(d, '')
    return {
      d,
      name,
      root,
      call: (method: string, headers: Headers) => call(method, `/clusters/${name}`, headers),
    }
  }

  it("applies each caller's deletion under the same key, including a recreated cluster's root", {
    tags: 'slow',
  }, async () => {
    const { d, name, root, call } = await setUp()
    for (const caller of [
      'its own root',
      'root',
      'the admin',
      'its own root, after it was recreated',
    ]) {
      const own = caller.startsWith('its own')
        ? (await enableAuth(d, `/clusters/${name}`)).root
        : null
      const headers = own ?? (caller === 'root' ? root : ADMIN)
      expect([caller, await call('DELETE', { ...headers, ...ID })]).toEqual([caller, 200])
      expect([caller, await call('GET', ADMIN)]).toEqual([caller, 404])
      expect([caller, await call('POST', ADMIN)]).toEqual([caller, 200])
    }
  })

  it("does not treat another caller's creation as a retry", async () => {
    const { name, root, d, call } = await setUp()
    await call('DELETE', ADMIN)
    const created = await d.ok(`/clusters/${name}`, {}, { ...root, ...ID })
    expect(await call('POST', { ...ADMIN, ...ID })).toBe(409)
    // The same user's request is a retry, even with a different token.
    expect(await d.ok(`/clusters/${name}`, {}, { ...(await login(d)), ...ID })).toEqual(created)
    // A retry of a rejected request is rejected again.
    await call('DELETE', ADMIN)
    expect(await call('POST', { ...ADMIN, ...ID })).toBe(409)
    expect(await call('POST', ADMIN)).toBe(200)
  })

  it.each(['root', 'the admin'])(
    'a retry by %s after a lost response returns the first result and spares the new cluster',
    { tags: 'slow' },
    async (caller) => {
      const { d, name, root, call } = await setUp()
      d.fault = ({ methods }) => (methods.includes(Method.CLUSTER_CHANGE) ? 'after' : null)
      expect(await call('DELETE', { ...(caller === 'root' ? root : ADMIN), ...ID })).toBe(503)
      d.fault = () => null
      expect(await call('POST', ADMIN)).toBe(200)
      const again = { ...(caller === 'root' ? await login(d) : ADMIN), ...ID }
      const retries = await Promise.all(
        [1, 2].map(() => d.json('DELETE', `/clusters/${name}`, {}, again)),
      )
      for (const result of retries) expect(result).toEqual([200, { name, state: 'deleted' }])
      expect(await call('GET', ADMIN)).toBe(200)
    },
  )
})

it('every client is an admin of an open deployment while auth is disabled', async () => {
  const { name, call } = await openDeployment()
  expect(await call('GET', '/clusters')).toBe(200)
  expect(await call('GET', `/clusters/${name}`)).toBe(200)
  expect(await call('DELETE', `/clusters/${name}`)).toBe(200)
})

it('can delete a cluster that cannot authorize the call because it is uninitialized', {
  tags: 'slow',
}, async () => {
  const { d, name, call } = await openDeployment()
  const created = uniqueName()
  d.fault = ({ methods }) => (methods.includes(15) ? 'before' : null)
  d.unreachable.add(`${created}/m1`)
  await d.json('POST', `/clusters/${created}`, {})
  d.fault = () => null
  d.unreachable.clear()
  expect(await call('DELETE', `/clusters/${created}`)).toBe(200)
  expect(await call('DELETE', `/clusters/${name}`)).toBe(200)
  expect(await call('DELETE', `/clusters/${name}`)).toBeLessThan(405)
})

it('the root password also works in an open deployment', async () => {
  const { d, name, call } = await openDeployment({ QUORATE_ROOT_PASSWORD: 'admin password' })
  await enableAuth(d, '')
  expect(await call('DELETE', `/clusters/${name}`)).toBe(400)
  expect(
    await call('DELETE', `/clusters/${name}`, {
      authorization: `Basic ${b64('root:admin password')}`,
    }),
  ).toBe(200)
})

describe('a loopback host with a root password set', () => {
  const env = { QUORATE_ROOT_PASSWORD: 'admin password' }
  const admin = { authorization: `Basic ${b64('root:admin password')}` }

  it('requires authentication', async () => {
    const d = new Deployment(env, LOCAL_ORIGIN)
    expect(await d.errorMessage('/v3/kv/put', { key: b64('k') })).toBe(
      'etcdserver: user name is empty',
    )
    for (const path of ['/clusters', '/metrics', '/health', '/readyz', '/backups']) {
      expect([path, (await d.json('GET', path))[0]]).toEqual([path, 401])
    }
  })

  it("checks root's token for the dashboard's polls without a quorum", async () => {
    const d = new Deployment(env, LOCAL_ORIGIN)
    await d.json('POST', '/clusters/default', {}, admin)
    const headers = { authorization: await d.login('root', 'admin password') }
    const status = async (path: string) => (await d.fetch(path, { headers })).status
    d.cluster.sleep()
    const { messages } = d.cluster
    expect(await status('/members/m1/metrics')).toBe(200)
    expect(d.cluster.messages).toBe(messages)
    for (const member of [d.cluster.m2, d.cluster.m3]) {
      member.kill()
      d.unreachable.add(member.object)
    }
    expect(await status('/upgrade')).toBe(200)
    // An outage is not a reason to ask for the root password.
    expect(await status('/members/m2/metrics')).toBe(503)
  })

  it('rejects proxied requests unless they carry credentials', async () => {
    const d = new Deployment(env, LOCAL_ORIGIN)
    const proxied = { 'x-forwarded-for': '203.0.113.5', 'cf-connecting-ip': '203.0.113.5' }
    expect((await d.json('POST', '/clusters/default', {}, proxied))[0]).toBe(401)
    expect((await d.json('POST', '/clusters/default', {}, { ...proxied, ...admin }))[0]).toBe(200)
    expect((await d.json('DELETE', '/clusters/prod', {}, proxied))[0]).toBe(401)
    const { token } = await d.ok(
      '/v3/auth/authenticate',
      { name: 'root', password: 'admin password' },
      proxied,
    )
    expect(await d.keys('', { authorization: String(token), ...proxied })).toEqual([])
  })
})
