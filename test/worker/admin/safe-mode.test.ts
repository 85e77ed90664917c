/** The edge in front of members in safe mode, and the runbook in docs/guides/operations.md. */
// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import '../../harness/digest.ts'
import { plantPutBug } from '../../harness/apply-bug.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { get, put } from '../../harness/requests.ts'
import { Deployment, LOCAL_ORIGIN, uniqueName, withToken } from '../deployment.ts'

const PASSWORD = 'a long enough root password'
const ADMIN = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }

function deploy(env = {}): Deployment {
  const d = new Deployment(env, LOCAL_ORIGIN, new Cluster())
  onTestFinished(() => d.cluster.dispose())
  return d
}

function poison({ cluster }: Deployment, members: ClusterMember[], token = '') {
  const bug = plantPutBug(cluster, members)
  cluster.m1.send(put('poison', 'v', { token }))
  for (let i = 0; i < 40; i++) {
    for (const member of members) member.send(get('a', { token }))
    cluster.run(500)
  }
  return bug
}

/** Downloads a snapshot, restores it into a new cluster, and returns that cluster's URL path. */
async function restore(
  from: Deployment,
  path: string,
  headers: Record<string, string>,
  to: Deployment,
) {
  const snapshot = await from.fetch(path, { headers })
  expect(snapshot.status).toBe(200)
  const prefix = `/clusters/${uniqueName()}`
  const body = await snapshot.arrayBuffer()
  const restored = await to.fetch(`${prefix}/restore`, { method: 'POST', headers, body })
  expect(restored.status, await restored.text()).toBe(200)
  return prefix
}

test('the runbook: save a snapshot, restore it elsewhere, deploy the fix', async () => {
  const d = deploy()
  for (const key of ['k1', 'k2']) await d.ok('/v3/kv/put', { key: b64(key) })
  const bug = poison(d, [...d.cluster.members])

  for (const path of ['/health', '/livez', '/readyz']) {
    const response = await d.fetch(path)
    expect(response.status).toBe(503)
    expect(await response.text()).toContain('safe mode')
  }
  const range = { key: b64('k1') }
  expect(await d.errorMessage('/v3/kv/range', range)).toContain('planted bug')
  expect(await d.ok('/v3/kv/range', { ...range, serializable: true })).toMatchObject({ count: '1' })

  const other = deploy()
  for (const path of ['/snapshot', '/members/m2/snapshot'])
    expect(await other.keys(await restore(d, path, {}, other))).toEqual(['k1', 'k2'])

  bug.members = []
  d.cluster.evict()
  await d.ok('/v3/kv/put', { key: b64('k3') })
  expect(await d.keys('')).toEqual(['k1', 'k2', 'k3'])
  expect(await d.ok('/v3/kv/range', { key: b64('poison') })).toMatchObject({ count: '1' })
  expect((await d.fetch('/livez')).status).toBe(200)
})

test('the upgrade status is available in safe mode, and finalizing is blocked', async () => {
  const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
  await d.ok('/clusters/default', {}, ADMIN)
  poison(d, [...d.cluster.members], await d.login('root', PASSWORD))
  const { format } = await d.ok('/upgrade', {}, ADMIN, 'GET')
  const error = await d.errorMessage('/upgrade/finalize', { format: Number(format) + 1 }, ADMIN)
  expect(error).toContain('member m1 is in safe mode')
})

test('a member in safe mode does not reveal itself to a caller with a forged token', async () => {
  const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
  await d.ok('/clusters/default', {}, ADMIN)
  poison(d, [...d.cluster.members], await d.login('root', PASSWORD))
  const forged = withToken('AAAAAAAAAAAAAAAA.1')
  expect(await d.errorMessage('/v3/kv/put', { key: b64('k') }, forged)).toBe(
    'etcdserver: invalid auth token',
  )
})

test('with auth, a snapshot needs a valid token or the root password', async () => {
  const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
  await d.ok('/clusters/default', {}, ADMIN)
  const token = await d.login('root', PASSWORD)
  await d.ok('/v3/kv/put', { key: b64('k1') }, withToken(token))
  poison(d, [...d.cluster.members], token)

  const status = async (headers = {}) => (await d.fetch('/snapshot', { headers })).status
  expect(await status(withToken(token))).toBe(200)
  const login = await d.errorMessage('/v3/auth/authenticate', { name: 'root', password: PASSWORD })
  expect(login).toContain('safe mode')
  expect(login).not.toContain('planted bug')

  d.cluster.run(3_600_000)
  // The token has expired here, but a healthy member might have renewed it.
  expect(await status(withToken(token))).toBe(503)
  expect(await status()).toBe(400)
  expect(await status({ authorization: `Basic ${btoa('root:wrong')}` })).toBe(401)
  const other = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
  await other.ok('/clusters/default', {}, ADMIN)
  const prefix = await restore(d, '/snapshot', ADMIN, other)
  const login2 = await other.ok(`${prefix}/v3/auth/authenticate`, {
    name: 'root',
    password: PASSWORD,
  })
  expect(await other.keys(prefix, withToken(String(login2.token)))).toEqual(['k1'])
})

test('the edge fails over past one member in safe mode, also for snapshots', async () => {
  const d = deploy()
  poison(d, [d.cluster.m1])
  await d.ok('/v3/kv/put', { key: b64('k1') })
  expect(d.sent.some(({ object }) => object === 'default/m1')).toBe(true)
  expect(await d.keys('')).toEqual(['k1'])
  expect((await d.fetch('/livez')).status).toBe(200)
  expect((await d.fetch('/members/m1/livez')).status).toBe(503)
  expect(await d.keys(await restore(d, '/snapshot', {}, d))).toEqual(['k1'])
})
