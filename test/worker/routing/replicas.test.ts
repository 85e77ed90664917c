/** How an isolate that does not know the membership routes around QUORATE_REPLICAS. */
// @module-tag slow
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { addedObjectName } from '../../../src/cluster/names.ts'
import { firstReplicaId, formatReplicas, replicaPeerURL } from '../../../src/cluster/replicas.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { Cluster } from '../../harness/cluster.ts'
import '../../harness/digest.ts'
import { b64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, LOCAL_ORIGIN, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useJumpingClock()

const SYDNEY = { latitude: '-33.9', longitude: '151.2' }
const KEY = { key: b64('k') }
const LOCAL_READ = { ...KEY, serializable: true }
const REPLICA = addedObjectName('default', '', 'replica-oc', firstReplicaId('oc'))
/** The voter in apac. */
const NEAREST_VOTER = 'default/m3'

afterEach(() => forgetLocation('default', null))

function deploy(env = {}, cluster = new Cluster(), host = LOCAL_ORIGIN): Deployment {
  const d = new Deployment({ QUORATE_REPLICAS: 'enam,oc', ...env }, host, cluster)
  d.cf = SYDNEY
  onTestFinished(() => cluster.dispose())
  return d
}

/** Sends a request that must succeed, and returns the objects that the edge called. */
async function route(d: Deployment, path: string, body: object): Promise<string[]> {
  d.sent.length = 0
  await d.ok(path, body)
  return d.sent.map(({ object }) => object)
}

const readRoute = (d: Deployment) => route(d, '/v3/kv/range', LOCAL_READ)

/** Opens a watch, and returns its first message. */
async function openWatch(d: Deployment, headers = {}): Promise<string> {
  const response = await d.post('/v3/watch', { create_request: KEY }, headers)
  const reader = response.body?.getReader()
  const first = await reader?.read()
  await reader?.cancel()
  return new TextDecoder().decode(first?.value)
}

test('local reads go to the nearest replica, and other calls to the nearest voter', async () => {
  const d = deploy()
  const replica = d.cluster.addReplica('oc')
  expect(await route(d, '/v3/kv/put', KEY)).toEqual([NEAREST_VOTER])
  expect(await route(d, '/v3/kv/range', KEY)).toEqual([NEAREST_VOTER])
  d.cluster.sleep()
  d.cluster.evict()
  const { wakes } = d.cluster
  expect(await readRoute(d)).toEqual([REPLICA])
  await d.ok('/v3/kv/range', KEY, { 'quorate-min-revision': '2' })
  expect(await openWatch(d)).toContain(`"member_id":"${replica.id}"`)
  expect(d.cluster.wakes).toBe(wakes)
  expect(d.cluster.members.filter(({ alive }) => alive)).toEqual([replica])
})

test('a watch with a token needs only the replica', async () => {
  const d = deploy()
  const replica = d.cluster.addReplica('oc')
  await d.ok('/v3/auth/user/add', { name: 'root', password: 'rootpw' })
  await d.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
  await d.ok('/v3/auth/enable')
  const authorization = await d.login('root', 'rootpw')
  d.cluster.sleep()
  d.sent.length = 0
  expect(await openWatch(d, { authorization })).toContain(`"member_id":"${replica.id}"`)
  expect(d.sent.map(({ object }) => object)).toEqual([REPLICA])
})

test('a replica that has not been added is tried once, and then avoided for a while', async () => {
  const d = deploy()
  expect(await readRoute(d)).toEqual([REPLICA, NEAREST_VOTER])
  expect(await readRoute(d)).toEqual([NEAREST_VOTER])
  vi.setSystemTime(Date.now() + 60_000)
  expect(await openWatch(d)).toContain('"created":true')
})

test('reads and watches fail over from a replica that is joining or was removed', async () => {
  const d = deploy()
  const { cluster } = d
  const expectFailover = async () => {
    expect(await readRoute(d)).toEqual([REPLICA, NEAREST_VOTER])
    expect(await openWatch(d)).toContain(`"member_id":"${cluster.m3.id}"`)
  }
  const replica = cluster.object(REPLICA)
  cluster.afterEvent = () => {
    if (replica.engine?.store.restoring) replica.partition()
  }
  await d.ok('/v3/cluster/member/add', { peerURLs: [replicaPeerURL('oc')], isLearner: true })
  cluster.until(() => replica.engine !== null)
  await expectFailover()
  cluster.afterEvent = () => {}
  replica.heal()
  cluster.remove(firstReplicaId('oc'))
  cluster.run(5000)
  await expectFailover()

  const second = cluster.addReplica('oc')
  const QUORATE_REPLICAS = formatReplicas([{ region: 'oc', id: second.id }])
  expect(await readRoute(deploy({ QUORATE_REPLICAS }, cluster))).toEqual([second.object])
})

test('invalid items are ignored, and named clusters do not use the setting', async () => {
  const d = deploy({ QUORATE_REPLICAS: 'moon,oc.xyz,,oc./m1,oc' })
  d.cluster.addReplica('oc')
  expect(await readRoute(d)).toEqual([REPLICA])
  const name = uniqueName()
  await d.ok(`/clusters/${name}`)
  const objects = await route(d, `/clusters/${name}/v3/kv/range`, LOCAL_READ)
  expect(objects).toEqual([expect.stringMatching(/\/m3$/)])
})

test('an unreachable replica does not hide that the cluster has not been created', async () => {
  const d = deploy({ QUORATE_OPEN: 'true' }, new Cluster({ created: false }), REMOTE_ORIGIN)
  d.unreachable.add(REPLICA)
  expect(await d.errorMessage('/v3/kv/range', LOCAL_READ)).toContain('has not been created')
  expect(await openWatch(d)).toContain('has not been created')
  await d.ok('/clusters/default')
  await d.ok('/v3/kv/range', LOCAL_READ)
})

test('a changed jurisdiction is still reported', async () => {
  const cluster = new Cluster({ created: false })
  const env = { QUORATE_OPEN: 'true', QUORATE_REGIONS: 'weur,eeur,weur', QUORATE_REPLICAS: 'eeur' }
  await deploy({ ...env, QUORATE_JURISDICTION: 'eu' }, cluster, REMOTE_ORIGIN).ok(
    '/clusters/default',
  )
  const response = await deploy(env, cluster, REMOTE_ORIGIN).post('/v3/kv/range', LOCAL_READ)
  expect(response.headers.get('quorate-reason')).toBe('jurisdictionChanged')
})

test('a restore retires the replicas, which can then be added again', async () => {
  const d = deploy()
  const old = d.cluster.addReplica('oc')
  const body = await (await d.fetch('/snapshot')).arrayBuffer()
  await d.ok('/v3/kv/put', KEY)
  expect((await d.fetch('/restore?replace=true', { method: 'POST', body })).status).toBe(200)
  expect(old.instance.rejection?.reason).toBe('clusterReplacing')
  forgetLocation('default', null)
  expect(await d.ok('/v3/kv/range', LOCAL_READ)).not.toHaveProperty('kvs')
  await d.ok('/v3/cluster/member/add', { peerURLs: [replicaPeerURL('oc')], isLearner: true })
  d.cluster.run(5000)
  vi.setSystemTime(Date.now() + 60_000)
  expect(await readRoute(d)).toEqual([REPLICA.replace('default', 'default.1')])
})

// This must be the last test, because it fills the isolate's cache of the default membership.
test('a replica can recover a cluster whose voters are all lost', async () => {
  const d = deploy()
  d.cluster.addReplica('oc')
  await d.ok('/v3/kv/put', KEY)
  await d.ok('/members/replica-oc/v3/maintenance/status')
  d.cluster.run(100)
  for (const voter of [d.cluster.m1, d.cluster.m2, d.cluster.m3]) voter.kill()
  await d.ok('/members/replica-oc/recover')
  expect(await d.ok('/members/replica-oc/v3/kv/range', KEY)).toHaveProperty('kvs')
})
