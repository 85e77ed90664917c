/** The checks. Each step works on its own objects, and depends only on the first one. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { Collection, type KubeObject, metric, namesOf, revisionOf } from './api.ts'
import { type ControlPlane, EVENT_TTL_SECONDS, UNCACHED_RESOURCE } from './control-plane.ts'
import type { HttpsClient } from './https.ts'
import { until } from './until.ts'
import { isRunning } from './workspace.ts'
import { WriteLoad } from './write-load.ts'

export interface Step {
  /** Selects the step on the command line. */
  readonly name: string
  readonly description: string
  /** Throws if the check fails, and may return a measurement. `signal` aborts after the step. */
  run(plane: ControlPlane, signal: AbortSignal): Promise<unknown>
}

const CORE = '/api/v1/namespaces/default'
const LEASES = '/apis/coordination.k8s.io/v1/namespaces'
const CONSISTENT_READS = 'apiserver_watch_cache_consistent_read_total'

const podTemplate = (label: string) => ({
  metadata: { labels: { step: label } },
  spec: { containers: [{ name: 'app', image: 'never-pulled' }] },
})
const configMaps = (api: HttpsClient, label: string) =>
  new Collection(api, `${CORE}/configmaps`, label)
const secrets = (api: HttpsClient, label: string) => new Collection(api, `${CORE}/secrets`, label)
const uncached = (api: HttpsClient, label: string) =>
  new Collection(api, `${CORE}/${UNCACHED_RESOURCE}`, label, { template: podTemplate(label) })

const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${prefix}-${i}`).sort()

/** Calls `task` for each item, with at most `concurrency` calls in flight. */
async function inParallel<T>(
  items: readonly T[],
  concurrency: number,
  task: (item: T) => Promise<unknown>,
): Promise<void> {
  // A generator is closed when a loop over it throws, so one failure stops all of the loops.
  const queue = (function* () {
    yield* items
  })()
  await Promise.all(
    Array.from({ length: concurrency }, async () => {
      for (const item of queue) await task(item)
    }),
  )
}

async function boot({ api, members, startApiServer }: ControlPlane) {
  await startApiServer()
  for (const path of ['/livez/etcd', '/readyz/etcd', '/readyz/etcd-readiness'])
    await api.text('GET', path)
  for (const { probeUrl } of members)
    for (const path of ['/livez', '/readyz'])
      assert.equal((await fetch(probeUrl + path)).status, 200, probeUrl + path)
  assert.ok((await metric(api, 'apiserver_storage_size_bytes')) > 0, 'the store reports no size')
}

async function crud({ api }: ControlPlane, signal: AbortSignal) {
  for (const collection of [configMaps(api, 'crud'), uncached(api, 'crud')]) {
    const watch = await collection.watch(signal)
    await collection.create('crud')
    assert.equal(await api.status('POST', collection.path, collection.build('crud')), 409)
    const created = await collection.get('crud')
    const metadata = { ...created.metadata, annotations: { changed: 'true' } }
    assert.ok(await collection.update({ ...created, metadata }), 'the update was rejected')
    assert.ok(!(await collection.update(created)), 'a stale update was accepted')
    await collection.delete('crud')
    assert.equal(await api.status('GET', `${collection.path}/crud`), 404)
    const types = (await watch.received(3)).map(({ type }) => type)
    assert.deepEqual(types, ['ADDED', 'MODIFIED', 'DELETED'])
  }
}

async function conflicts({ api }: ControlPlane) {
  const maps = configMaps(api, 'conflicts')
  await maps.create('counter', { data: { count: '0' } })
  let retries = 0
  await inParallel(numbered('increment', 40), 4, async () => {
    for (; ; retries++) {
      const counter = await maps.get('counter')
      const count = String(Number(counter.data?.count) + 1)
      if (await maps.update({ ...counter, data: { count } })) return
    }
  })
  assert.equal((await maps.get('counter')).data?.count, '40')
  assert.ok(retries > 0, 'the writers never conflicted')
  return `${retries} conflicts`
}

async function smallWrites({ api }: ControlPlane, signal: AbortSignal) {
  const maps = configMaps(api, 'writes')
  const watch = await maps.watch(signal)
  const names = numbered('writes', 1000)
  const value = () => randomBytes(1000).toString('hex')
  await inParallel(names, 16, (name) => maps.create(name, { data: { value: value() } }))
  const events = await watch.received(names.length)
  assert.deepEqual(namesOf(events.map(({ object }) => object)), names)
}

async function pages({ api }: ControlPlane) {
  const sources = [
    [configMaps(api, 'pages'), 'apiserver_cache_list_total', '"configmaps"'],
    [uncached(api, 'pages'), 'apiserver_storage_list_total', `"${UNCACHED_RESOURCE}"`],
  ] as const
  for (const [collection, counter, resource] of sources) {
    const names = numbered('pages', 50)
    await inParallel(names, 8, (name) => collection.create(name))
    const listsBefore = await metric(api, counter, resource)
    let page = await collection.list({ limit: '10' })
    const objects = [...page.items]
    // The remaining pages must not reflect these changes.
    await collection.delete('pages-9')
    await collection.create('pages-late')
    while (page.metadata.continue) {
      page = await collection.list({ limit: '10', continue: page.metadata.continue })
      objects.push(...page.items)
    }
    assert.deepEqual(namesOf(objects), names)
    const lists = (await metric(api, counter, resource)) - listsBefore
    assert.ok(lists >= 5, `${counter} counted ${lists} of 5 pages`)
  }
}

/** Runs `lists`, and checks that the watch cache served `count` consistent lists of secrets. */
async function expectCachedLists(api: HttpsClient, count: number, lists: () => Promise<unknown>) {
  const served = () =>
    metric(api, CONSISTENT_READS, '"secrets"', 'fallback="false"', 'success="true"')
  const before = await served()
  await lists()
  const cached = (await served()) - before
  assert.ok(cached >= count, `the watch cache served ${cached} of ${count} consistent lists`)
}

/** No secret changes, so their cache can reach the current revision only by progress requests. */
async function consistentLists({ api }: ControlPlane) {
  const names = numbered('lists', 50)
  await expectCachedLists(api, names.length, async () => {
    for (const name of names) {
      const written = revisionOf(await configMaps(api, 'lists').create(name))
      const listed = revisionOf(await secrets(api, 'lists').list())
      assert.ok(listed >= written, `a list at revision ${listed} followed a write at ${written}`)
    }
  })
}

/**
 * A list at version 0 returns the cache as it is, without a progress request. The API server sends
 * such a request by itself at most once a minute, which is too rare for three advances before the
 * timeout. They require the store's periodic notifications.
 */
async function progress({ api }: ControlPlane) {
  const idle = new Collection(api, '/apis/node.k8s.io/v1/runtimeclasses', 'progress')
  let advances = 0
  const write = async () =>
    revisionOf(await configMaps(api, 'progress').create(`progress-${advances}`))
  let written = await write()
  await until('three progress notifications', async () => {
    if (revisionOf(await idle.list({ resourceVersion: '0' })) < written) return false
    advances++
    written = await write()
    return advances === 3
  })
}

async function expiry({ api }: ControlPlane, signal: AbortSignal) {
  const involvedObject = { kind: 'Pod', namespace: 'default', name: 'app' }
  const events = new Collection(api, `${CORE}/events`, 'ttl', { involvedObject })
  const watch = await events.watch(signal)
  const names = numbered('ttl', 100)
  const start = performance.now()
  const firstDeletion = until('the first event to expire', () =>
    watch.events.some(({ type }) => type === 'DELETED'),
  ).then(() => (performance.now() - start) / 1000)
  const [seconds] = await Promise.all([
    firstDeletion,
    inParallel(names, 8, (name) => events.create(name)),
  ])
  assert.ok(seconds >= EVENT_TTL_SECONDS, `an event expired after ${seconds} s`)
  const deleted = (await watch.received(2 * names.length)).filter(({ type }) => type === 'DELETED')
  assert.deepEqual(namesOf(deleted.map(({ object }) => object)), names)
  assert.deepEqual((await events.list()).items, [])
}

async function compaction({ api }: ControlPlane) {
  const collection = uncached(api, 'compaction')
  const { resourceVersion } = (await collection.create('compaction')).metadata
  await collection.delete('compaction')
  const exact = { resourceVersion, resourceVersionMatch: 'Exact' }
  assert.deepEqual(namesOf((await collection.list(exact)).items), ['compaction'])
  const path = `${collection.path}?${new URLSearchParams(exact)}`
  await until('410 Gone', async () => (await api.status('GET', path)) === 410)
  const watch = `${collection.path}?watch=true&resourceVersion=${Number(resourceVersion) - 1}`
  assert.equal(JSON.parse(await api.text('GET', watch)).object.code, 410)
}

async function leases({ api }: ControlPlane) {
  const collection = new Collection(api, `${LEASES}/default/leases`, 'leases')
  await collection.create('node', { spec: { holderIdentity: 'node' } })
  for (let second = 1; second <= 100; second++) {
    const lease = await collection.get('node')
    const renewal = (at: number) => new Date(at * 1000).toISOString().replace('Z', '000Z')
    if (second > 1) assert.equal(lease.spec?.renewTime, renewal(second - 1))
    const spec = { ...lease.spec, renewTime: renewal(second) }
    assert.ok(await collection.update({ ...lease, spec }), 'a renewal was rejected')
  }
}

async function largeWrites({ api }: ControlPlane, signal: AbortSignal) {
  const large = secrets(api, 'large')
  const watch = await large.watch(signal)
  const names = numbered('large', 64)
  const writers = 8
  const data = { value: randomBytes(700_000).toString('base64') }
  await inParallel(names, writers, (name) => large.create(name, { data }))
  const backlog = names.length - watch.events.length
  await expectCachedLists(api, 1, () => secrets(api, 'none').list())
  // Each writer may have one event in transit, and the watch may be one round of writes behind.
  assert.ok(backlog <= 2 * writers, `the watch was ${backlog} events behind the last write`)
  const events = await watch.received(names.length)
  assert.deepEqual(namesOf(events.map(({ object }) => object)), names)
  return `${backlog} events behind at the last write`
}

/** Returns the identity of the leading controller manager, or undefined if there never was one. */
async function leaseHolder(api: HttpsClient): Promise<unknown> {
  const { items } = JSON.parse(await api.text('GET', `${LEASES}/kube-system/leases`))
  const isLock = ({ metadata }: KubeObject) => metadata.name === 'kube-controller-manager'
  return items.find(isLock)?.spec.holderIdentity
}

/** Returns the running controller manager. Starts one if no earlier step did. */
async function controllerManager(plane: ControlPlane) {
  const manager = plane.controllerManagers.at(-1) ?? plane.startControllerManager()
  await until('a controller manager to be elected', () => leaseHolder(plane.api))
  return manager
}

async function election(plane: ControlPlane) {
  const first = await controllerManager(plane)
  const holder = await leaseHolder(plane.api)
  const standby = plane.startControllerManager()
  await until('the standby to campaign', () => /attempting to acquire/i.test(standby.output()))
  assert.equal(await leaseHolder(plane.api), holder)
  first.child.kill('SIGKILL')
  await until('the standby to take over', async () => (await leaseHolder(plane.api)) !== holder)
}

async function garbageCollection(plane: ControlPlane) {
  await controllerManager(plane)
  const apps = '/apis/apps/v1/namespaces/default'
  const deployments = new Collection(plane.api, `${apps}/deployments`, 'gc')
  const count = async (path: string) =>
    (await new Collection(plane.api, path, 'gc').list()).items.length
  const selector = { matchLabels: { step: 'gc' } }
  await deployments.create('app', { spec: { replicas: 50, selector, template: podTemplate('gc') } })
  await until('50 pods', async () => (await count(`${CORE}/pods`)) === 50)
  await deployments.delete('app')
  for (const path of [`${apps}/replicasets`, `${CORE}/pods`])
    await until(`${path} to be collected`, async () => (await count(path)) === 0)
}

async function failover(plane: ControlPlane, signal: AbortSignal) {
  const { api, members } = plane
  const manager = await controllerManager(plane)
  const load = await WriteLoad.start(
    [configMaps(api, 'failover'), uncached(api, 'failover')],
    signal,
  )
  await load.acknowledged(50)
  const isLeader = await Promise.all(members.map((member) => member.isLeader()))
  const leader = members[isLeader.indexOf(true)]
  assert.ok(leader, 'the store has no leader')
  leader.kill()
  await load.acknowledged(50)
  const summary = await load.stopAndVerify()

  await leader.start()
  await until('the members to have the same data', async () => {
    const hashes = await Promise.all(members.map((member) => member.hash()))
    return hashes.every((hash) => hash !== undefined && hash === hashes[0])
  })
  await api.text('GET', '/readyz')
  assert.ok(isRunning(manager), 'the controller manager lost its lease')
  return summary
}

const step = (name: string, description: string, run: Step['run']): Step => ({
  name,
  description,
  run,
})

export const BOOT = step('boot', 'The API server starts and passes health checks', boot)

export const STEPS: readonly Step[] = [
  BOOT,
  step('crud', 'Create, update and delete, seen by a watch', crud),
  step('conflicts', '4 writers increment one counter', conflicts),
  step('writes', '1,000 config maps of 2 kB, 16 writers', smallWrites),
  step('pages', 'Paged lists from the cache and from the store', pages),
  step('lists', '50 consistent lists from the watch cache', consistentLists),
  step('progress', 'An idle watch cache advances', progress),
  step('ttl', '100 events expire', expiry),
  step('compaction', 'A compacted revision returns 410', compaction),
  step('leases', '100 renewals of a Lease', leases),
  step('large', 'A watch keeps up with 64 secrets of 700 kB', largeWrites),
  step('election', 'A standby controller manager takes over', election),
  step('gc', '50 pods are created and garbage collected', garbageCollection),
  step('failover', "The store's leader is killed and rejoins", failover),
]
