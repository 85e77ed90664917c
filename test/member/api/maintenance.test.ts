// @module-tag slow
import { afterEach, describe, expect, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { MAX_ALARMS } from '../../../src/limits.ts'
import { callOutcome, rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import {
  check,
  compact,
  defragment,
  del,
  deleteOp,
  fixedId,
  grant,
  Method,
  put,
  putOp,
  revoke,
} from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

const NO_SPACE = 'etcdserver: mvcc: database space exceeded'
const CORRUPT = 'etcdserver: corrupt cluster'
const { Get, Activate, Deactivate } = AlarmAction
const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

function createCluster(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(11, config)
  clusters.push(cluster)
  return cluster
}

/** Returns a member's alarms as `member:type`, or none if it is not running. */
const alarmsAt = (m: ClusterMember): readonly string[] => m.inspection?.alarms ?? []

describe('alarms', () => {
  test("a new cluster accepts a small put under the quota of etcd's TestAlarm", () => {
    const { m1 } = createCluster({ quotaBytes: 13 * 4096 })
    m1.put('small', new Uint8Array(64))
    expect(rejectionMessage(() => m1.put('page', new Uint8Array(4096)))).toBe(NO_SPACE)
  })

  test('large writes over the quota wait for the alarm as long as the memory budget allows', () => {
    const cluster = createCluster({ quotaBytes: 300_000 })
    const { m1, m2, m3 } = cluster
    for (const member of [m2, m3]) member.partition()
    const large = Array.from({ length: 100 }, () => m1.send(put('a', new Uint8Array(2 ** 20))))
    cluster.run(100)
    const rejected = large.filter(({ response }) => response !== undefined)
    // Each is charged twice its size, and one user's requests get 62 MiB.
    expect(rejected).toHaveLength(100 - 30)
    for (const { response } of rejected) expect(response?.reason).toBe('tooManyRequests')
    for (const member of [m2, m3]) member.heal()
    cluster.run(5000)
    expect(large.filter(({ response }) => response?.message === NO_SPACE)).toHaveLength(30)
  })

  test("one member's quota blocks writes on all members until its alarm is disarmed by ID", () => {
    const cluster = createCluster({ quotaBytes: 300_000 })
    const { m2, members } = cluster
    const { id } = m2
    let i = 0
    for (; i < 1000; i++)
      if (callOutcome(() => m2.put(`k${i}`, new Uint8Array(2000))) === `8 ${NO_SPACE}`) break
    expect(i).toBeGreaterThan(20)
    expect(i).toBeLessThan(150)
    cluster.run(500)
    expect(members.map(alarmsAt)).toEqual([[`${id}:1`], [`${id}:1`], [`${id}:1`]])
    for (const m of members) {
      expect(rejectionMessage(() => m.put('x'))).toBe(NO_SPACE)
      expect(rejectionMessage(() => m.grant(5, 5))).toBe(NO_SPACE)
      expect(rejectionMessage(() => m.txn([], { failure: [putOp('x')] }))).toBe(NO_SPACE)
    }
    m2.txn([deleteOp('k0')])
    m2.del('k1')
    expect(m2.alarm(Deactivate, AlarmType.NoSpace)).toEqual([])
    // By now, every member that received a write while over quota has raised its own alarm.
    const ids = members.map((m) => m.id).sort((a, b) => (a < b ? -1 : 1))
    expect(m2.alarm(Get, AlarmType.NoSpace)).toEqual(ids.map((member) => `${member}:1`))
    expect(m2.alarm(Get, AlarmType.Corrupt)).toEqual([])
    // The members are still over quota, so the next write raises the alarm again.
    for (const member of ids)
      expect(m2.alarm(Deactivate, AlarmType.NoSpace, member)).toEqual([`${member}:1`])
    expect(alarmsAt(m2)).toEqual([])
    expect(rejectionMessage(() => m2.put('x'))).toBe(NO_SPACE)
    expect(alarmsAt(m2)).toEqual([`${id}:1`])
  })

  test('a write rejected at apply stays rejected on retry, and all members agree', () => {
    const cluster = createCluster()
    const { m1, members } = cluster
    m1.alarm(Activate, AlarmType.NoSpace, 7n)
    const write = () => m1.put('x', 'v', { requestId: fixedId(9), timeoutMs: 5000 })
    expect(rejectionMessage(write)).toBe(NO_SPACE)
    m1.alarm(Deactivate, AlarmType.NoSpace, 7n)
    expect(rejectionMessage(write), 'the retry gets the original result').toBe(NO_SPACE)
    m1.put('x')
    cluster.run(500)
    expect(new Set(members.map((m) => m.inspection?.revision))).toEqual(new Set([2]))
  })

  test('rejects more alarms than fit in one row', () => {
    const { m1 } = createCluster()
    for (let i = 1; i <= MAX_ALARMS; i++) m1.alarm(Activate, AlarmType.Corrupt, BigInt(i))
    expect(callOutcome(() => m1.alarm(Activate, AlarmType.Corrupt, 7777n))).toBe(
      '2 etcdserver: too many requests',
    )
    m1.alarm(Deactivate, AlarmType.Corrupt, 1n)
    m1.alarm(Activate, AlarmType.Corrupt, 7777n)
  })

  test('an alarm survives the eviction of all members and is included in snapshots', () => {
    const cluster = createCluster({ log: { tailRows: 4, tailBytes: 1, rowBytes: 256 } })
    const { m1, m3 } = cluster
    m1.alarm(Activate, AlarmType.NoSpace, 1n)
    cluster.evict()
    expect(m1.alarm(Get, 0)).toEqual(['1:1'])
    m3.partition()
    const survivor = cluster.membersExcept(m3, cluster.leaderOrNull)[0] ?? m1
    survivor.alarm(Deactivate, AlarmType.NoSpace, 1n)
    survivor.alarm(Activate, AlarmType.NoSpace, 2n)
    for (let i = 0; i < 200; i++) survivor.del(`k${i}`)
    expect(survivor.liveEngine.log.firstIndex(), 'the log no longer has the alarm').toBeGreaterThan(
      50,
    )
    expect(alarmsAt(m3)).toEqual(['1:1'])
    m3.heal()
    cluster.until(() => alarmsAt(m3)[0] === '2:1', 30_000)
    m3.evict()
    cluster.run(3000)
    m3.get('k')
    expect(alarmsAt(m3)).toEqual(['2:1'])
  })

  test('a corrupt cluster serves reads but does not write keys or grant, revoke or expire leases', () => {
    const cluster = createCluster()
    const { m3 } = cluster
    m3.grant(5, 5)
    m3.put('a', 'v', { lease: 5 })
    m3.alarm(Activate, AlarmType.Corrupt, 3n)
    for (const write of [put('b'), del('a'), compact(2), grant(6, 5), revoke(5)]) {
      expect(
        rejectionMessage(() => m3.call(write)),
        `method ${write.method}`,
      ).toBe(CORRUPT)
    }
    expect(m3.get('a')).toBe('v')
    expect(rejectionMessage(() => m3.call(check('data_corruption')))).toBe(
      'alarm activated: CORRUPT',
    )
    expect(rejectionMessage(() => m3.call(check('alarms')))).toBe('CORRUPT')
    cluster.run(20_000)
    expect(cluster.hasLease(5)).toBe(true)
    expect(m3.timeToLive(5)).toMatchObject({ keys: ['a'] })
  })
})

describe('MoveLeader', () => {
  test('transfers leadership to the target and responds when the transfer is done', () => {
    const cluster = createCluster()
    const { leader, follower: target } = cluster
    expect(rejectionMessage(() => target.moveLeader(target.id))).toBe('etcdserver: not leader')
    expect(rejectionMessage(() => leader.moveLeader(99n))).toBe('etcdserver: bad leader transferee')
    leader.moveLeader(leader.id)
    leader.moveLeader(target.id)
    expect(cluster.leader).toBe(target)
  })

  test('times out if the target is partitioned, and writes continue', () => {
    const cluster = createCluster()
    const { leader, follower: target } = cluster
    target.partition()
    const timedOut = 'etcdserver: request timed out, leader transfer took too long'
    expect(rejectionMessage(() => leader.moveLeader(target.id, { timeoutMs: 3000 }))).toBe(timedOut)
    cluster.run(3000)
    leader.put('a')
  })

  test.each([true, false])('works in a sleeping cluster (evicted: %s)', (evicted) => {
    const cluster = createCluster({ sleepAfterTicks: 10 })
    cluster.m1.put('a')
    const { leader, follower: target } = cluster
    const { id } = target
    cluster.until(() => cluster.members.every((m) => m.engine?.asleep ?? false))
    if (evicted) cluster.evict()
    leader.moveLeader(id)
    expect(cluster.leader).toBe(target)
    cluster.until(() => cluster.members.every((m) => m.engine?.asleep ?? false))
  })
})

test('a downgrade can be validated and canceled, but not enabled', () => {
  const { m1 } = createCluster()
  const downgrade = (action: number, version: string): unknown =>
    m1.call({
      method: Method.DOWNGRADE,
      body: etcd.DowngradeRequest.encode({ action, version }).finish(),
    })
  downgrade(0, '3.6')
  expect(rejectionMessage(() => downgrade(0, '3.5.0'))).toBe(
    'etcdserver: invalid downgrade target version',
  )
  expect(rejectionMessage(() => downgrade(0, '3'))).toBe(
    'etcdserver: wrong downgrade target version format',
  )
  expect(rejectionMessage(() => downgrade(5, '3.6'))).toBe('etcdserver: unknown method')
  expect(rejectionMessage(() => downgrade(1, '3.6.4'))).toContain('is not supported')
  expect(m1.status().downgradeInfo).not.toMatchObject({ enabled: true })
  // A snapshot from etcd can contain a downgrade in progress.
  const { flags } = m1.liveEngine
  m1.node.event('restore', () =>
    m1.disk.transaction(() => flags.restore({ ...flags.toWire(), downgrade: '3.6.0' })),
  )
  expect(m1.status().downgradeInfo).toMatchObject({ enabled: true, targetVersion: '3.6.0' })
  expect(rejectionMessage(() => downgrade(0, '3.6'))).toBe(
    'etcdserver: cluster has a downgrade job in progress',
  )
  downgrade(2, '')
  expect(m1.status().downgradeInfo).not.toMatchObject({ enabled: true })
})

test('defragment responds once the compacted revisions are deleted from disk', () => {
  const { m1 } = createCluster()
  for (let i = 0; i < 30; i++) m1.put('a')
  m1.compact(30)
  const { store } = m1.liveEngine
  expect(store.physicalDone(30)).toBe(false)
  m1.call(defragment)
  expect(store.physicalDone(30)).toBe(true)
})

test('the hash is the same on all members', () => {
  const cluster = createCluster()
  for (let i = 0; i < 5; i++) cluster.roundRobin(i).put(`k${i}`)
  cluster.run(500)
  const hashes = cluster.members.map((m) => {
    const { body } = m.call({ method: Method.HASH })
    return etcd.HashResponse.decode(body ?? new Uint8Array(0)).hash
  })
  expect(new Set(hashes).size).toBe(1)
  expect(hashes[0]).toBeGreaterThan(0)
})
