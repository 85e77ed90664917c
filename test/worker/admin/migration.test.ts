/** Store migrations across imitated releases, with the real edge and real members. */
import '../../harness/digest.ts'
import { expect, onTestFinished, test, vi } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import type { StoreMigration } from '../../../src/mvcc/index.ts'
import { readFormat } from '../../../src/mvcc/tables/meta.ts'
import { FIRST_STORE_FORMAT } from '../../../src/mvcc/tables/migrations.ts'
import { CLUSTER_FORMAT } from '../../../src/version.ts'
import { plantPutBug } from '../../harness/apply-bug.ts'
import { requireOk } from '../../harness/call-errors.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'
import { markVersions, storedMarks } from '../../harness/store-migration.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, uniqueName } from '../deployment.ts'

useJumpingClock()

const FIRST = CLUSTER_FORMAT + 1
const SECOND = CLUSTER_FORMAT + 2
const BOTH = `${FIRST},${SECOND}`
/** A value that fills a history row, so that a migration of one row per slice takes a while. */
const VALUE = 'v'.repeat(20_000)
const KEYS = 30

const twoReleases = () => [markVersions(FIRST, 1), markVersions(SECOND, 1)]

/** Returns a sleeping deployment with data, and a function that deploys an imitated release. */
function oldDeployment(config: Config = {}) {
  let maxFormat = CLUSTER_FORMAT
  const cluster = new Cluster({ config: () => ({ ...config, maxFormat }) })
  onTestFinished(() => cluster.dispose())
  const deploy = (migrations: readonly StoreMigration[]): void => {
    vi.stubGlobal('TEST_STORE_MIGRATIONS', migrations)
    maxFormat = migrations.at(-1)?.format ?? CLUSTER_FORMAT
    cluster.evict()
  }
  cluster.m1.grant(1, 1_000_000)
  cluster.m1.put('leased', 'v', { lease: 1 })
  for (let i = 0; i < KEYS; i++) cluster.m1.put(`k${i % 20}`, VALUE)
  cluster.m1.del('k0')
  cluster.run(11_000)
  for (const { liveReplica } of cluster.members) liveReplica.turn(() => liveReplica.store.flush())
  cluster.sleep()
  return { d: new Deployment({}, LOCAL_ORIGIN, cluster), cluster, deploy, revision: KEYS + 3 }
}

async function download(d: Deployment, path = ''): Promise<ArrayBuffer> {
  const response = await d.fetch(`${path}/snapshot`)
  expect(response.status).toBe(200)
  return response.arrayBuffer()
}

/** Restores a snapshot into a new cluster, and returns the cluster's path. */
async function restore(d: Deployment, body: ArrayBuffer): Promise<string> {
  const path = `/clusters/${uniqueName()}`
  expect((await d.fetch(`${path}/restore`, { method: 'POST', body })).status).toBe(200)
  return path
}

/** Returns a cluster's keys, the hash of its history and its leases. */
async function contentOf(d: Deployment, path = ''): Promise<unknown> {
  const { kvs } = await d.ok(`${path}/v3/kv/range`, { key: b64('\0'), range_end: b64('\0') })
  const { hash } = await d.ok(`${path}/v3/maintenance/hashkv`)
  const { leases } = await d.ok(`${path}/v3/lease/leases`)
  return { kvs, hash, leases }
}

const exported = async (d: Deployment) => contentOf(d, await restore(d, await download(d)))
const statuses = async (d: Deployment) => (await d.ok('/upgrade', {}, {}, 'GET')).members as Json[]
const isMigrated = ({ disk }: ClusterMember) => readFormat(disk).converted === SECOND
const hashOf = ({ liveReplica }: ClusterMember) => {
  let hash: number | undefined
  liveReplica.turn(() => {
    hash = liveReplica.store.hashKV(0).step(1e9, 1e9)?.hash
  })
  return hash ?? expect.unreachable()
}

/** Returns a migration that throws after it has converted a row, if `isBroken` returns true. */
function faulty(format: number, isBroken: () => boolean): StoreMigration {
  return {
    format,
    convert(sql, cursor, budget) {
      const next = markVersions(format, 1).convert(sql, cursor, budget)
      if (isBroken()) throw new TypeError('planted bug')
      return next
    },
  }
}

test('a cluster that slept through two releases is exported at every stage', async () => {
  const { d, cluster, deploy } = oldDeployment()
  const members = [...cluster.members]
  const content = await contentOf(d)
  cluster.sleep()
  deploy([markVersions(FIRST, 1)])
  deploy(twoReleases())
  expect(await exported(d)).toEqual(content)
  cluster.run(60_000)
  for (const { disk } of cluster.members) {
    expect(readFormat(disk).version).toBe(FIRST_STORE_FORMAT)
    expect(storedMarks(disk)).toEqual([''])
  }

  await d.ok('/upgrade/finalize')
  cluster.run(100)
  expect((await statuses(d)).map(({ migrating }) => migrating)).toEqual([true, true, true])
  // Let a few slices run between the chunks of the export.
  d.intercept = (_, route) => {
    cluster.run(25)
    return route()
  }
  const during = await download(d)
  expect(members.some(isMigrated)).toBe(false)
  expect(await contentOf(d, await restore(d, during))).toEqual(content)

  cluster.sleep(30_000)
  for (const { disk } of members) expect(storedMarks(disk)).toEqual([BOTH])
  expect((await statuses(d)).filter((member) => 'migrating' in member)).toEqual([])
  expect(await exported(d)).toEqual(content)
  expect(await contentOf(d)).toEqual(content)
  cluster.sleep(30_000)
  const { steps, rowsWritten } = cluster
  cluster.run(60_000)
  expect([cluster.steps, cluster.rowsWritten]).toEqual([steps, rowsWritten])
})

test('a rollback works before finalizing, and afterward leaves the data intact', async () => {
  const { d, cluster, deploy } = oldDeployment()
  deploy(twoReleases())
  cluster.m1.put('new')
  cluster.run(60_000)
  deploy([])
  cluster.m1.put('old')
  const content = await contentOf(d)
  deploy(twoReleases())
  await d.ok('/upgrade/finalize')
  cluster.run(100)
  deploy([])
  const response = await d.post('/v3/kv/range', { key: b64('old') })
  expect(response.status).toBe(503)
  expect(await response.text()).toMatch(/store format \d+, .*: deploy a newer version/)
  deploy(twoReleases())
  expect(await contentOf(d)).toEqual(content)
})

test('a member that restarts after every slice finishes the migration', async () => {
  const { d, cluster, deploy } = oldDeployment()
  deploy(twoReleases())
  await d.ok('/upgrade/finalize')
  const { follower, leader } = cluster
  const progress = () => JSON.stringify(readFormat(follower.disk))
  let restarts = 0
  for (; !isMigrated(follower) && restarts < 4 * KEYS; restarts++) {
    const before = progress()
    cluster.until(() => progress() !== before)
    cluster.run(2)
    follower.restart()
  }
  expect(restarts).toBeGreaterThan(KEYS)
  expect(storedMarks(follower.disk)).toEqual([BOTH])
  cluster.run(100)
  expect(hashOf(follower)).toBe(hashOf(leader))
})

test('writes and compaction during a migration match those on an unmigrated member', async () => {
  const { d, cluster, deploy, revision } = oldDeployment()
  const { m1, m2, m3 } = cluster
  const first = markVersions(FIRST, 1)
  const convert: StoreMigration['convert'] = (...args) =>
    m3.node.running ? expect.unreachable() : first.convert(...args)
  deploy([{ format: FIRST, convert }, markVersions(SECOND, 1)])
  await d.ok('/upgrade/finalize')
  let writes = 0
  for (; !isMigrated(m1) || !isMigrated(m2); writes++) {
    cluster.roundRobin(writes).put(`k${writes % 25}`, `v${writes}`)
    if (writes === 2) m1.compact(revision - 5, { physical: true })
    if (writes === 3) m1.call(requests.manyPuts(1500, (i) => `long${i}`))
    cluster.run(30)
    expect([hashOf(m1), hashOf(m2)]).toEqual([hashOf(m3), hashOf(m3)])
    expect(writes).toBeLessThan(100)
  }
  expect(writes).toBeGreaterThan(4)
  expect(cluster.members.map(({ disk }) => storedMarks(disk, revision))).toEqual([
    [BOTH],
    [BOTH],
    [''],
  ])
})

test('members and clusters that are added after finalizing are migrated', async () => {
  const { d, cluster, deploy, revision } = oldDeployment({ log: { tailRows: 4, tailBytes: 1 } })
  const { follower } = cluster
  deploy(twoReleases())
  const backup = await download(d)
  await d.ok('/upgrade/finalize')
  follower.kill()
  cluster.add('m4', { learner: true })
  for (let i = 0; i < 20; i++) requireOk(cluster.callWithFailover(requests.put('k', VALUE)))
  follower.start()
  await d.ok(`/clusters/${uniqueName()}`)
  await restore(d, backup)
  cluster.sleep(60_000)
  expect(cluster.members.map(isMigrated)).toEqual(Array(10).fill(true))
  for (const { disk } of [follower, cluster.m4, ...cluster.members.slice(-3)])
    expect(storedMarks(disk, revision)).toEqual([BOTH])
})

test('a migration that throws is reported, harms nothing, and resumes with a fix', async () => {
  const { d, cluster, deploy } = oldDeployment()
  const members = [...cluster.members]
  const content = await contentOf(d)
  let attempts = 0
  deploy([faulty(FIRST, () => ++attempts > 0), markVersions(SECOND, 1)])
  await d.ok('/upgrade/finalize')
  cluster.sleep(30_000)
  expect(attempts).toBe(3)
  expect(cluster.log.filter((line) => line.includes('store migration failed'))).toHaveLength(3)
  cluster.evict()
  const failed = { migrating: true, migration_error: 'TypeError: planted bug' }
  expect(await statuses(d)).toMatchObject([failed, failed, failed])
  expect(cluster.m1.metricsText()).toContain('quorate_store_migration_failed 1\n')
  expect(await exported(d)).toEqual(content)
  expect(members.flatMap((member) => member.aborts)).toEqual([])

  deploy(twoReleases())
  expect(await contentOf(d)).toEqual(content)
  cluster.m1.put('wake')
  cluster.until(() => members.every(isMigrated))
  expect(cluster.m1.metricsText()).toContain('quorate_store_migration_failed 0\n')
})

test('a migration that fills the database pauses until NOSPACE is disarmed', async () => {
  const { d, cluster, deploy } = oldDeployment()
  const { m1, m2 } = cluster
  let isFull = true
  const first = markVersions(FIRST, 1)
  const convert: StoreMigration['convert'] = (sql, ...rest) => {
    if (!isFull || !m2.node.running) return first.convert(sql, ...rest)
    m2.disk.maxBytes = 0
    try {
      return first.convert(sql, ...rest)
    } finally {
      m2.disk.maxBytes = null
    }
  }
  deploy([{ format: FIRST, convert }, markVersions(SECOND, 1)])
  await d.ok('/upgrade/finalize')
  cluster.sleep(60_000)
  expect(m2.aborts).toEqual([expect.stringContaining('SQLITE_FULL')])
  expect(m1.alarm(AlarmAction.Get, AlarmType.NoSpace)).toHaveLength(1)
  expect(m2.get('k1')).toBe(VALUE)
  expect((await statuses(d))[1]).toMatchObject({ migrating: true })
  isFull = false
  m1.alarm(AlarmAction.Deactivate, AlarmType.NoSpace, m2.id)
  cluster.sleep(60_000)
  for (const { disk } of cluster.members) expect(storedMarks(disk)).toEqual([BOTH])
})

test('a member in safe mode does not migrate', async () => {
  const { d, cluster, deploy } = oldDeployment()
  const { follower, leader } = cluster
  let slices = 0
  // This migration never ends, so it is still running when the member enters safe mode.
  const convert = () => new TextEncoder().encode(follower.node.running ? `${++slices}` : '')
  deploy([{ format: FIRST, convert }])
  await d.ok('/upgrade/finalize')
  cluster.until(() => slices > 0)
  plantPutBug(cluster, [follower])
  leader.put('poison')
  cluster.until(() => follower.replica?.safeMode.isActive === true)
  const before = slices
  cluster.sleep(60_000)
  expect(slices).toBe(before)
})
