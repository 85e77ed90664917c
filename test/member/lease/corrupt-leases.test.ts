/**
 * While the CORRUPT alarm is active, expired leases are kept, as in etcd, and cost nothing. They
 * are revoked once the alarm is disarmed.
 */
// @module-tag slow
import { afterEach, describe, expect, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'

const HOUR = 3_600_000
const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

const AWAKE = { sleepAfterTicks: Number.POSITIVE_INFINITY }
/** Builds a CORRUPT alarm call for an arbitrary member ID. */
const corrupt = (action: number) => requests.alarm(action, AlarmType.Corrupt, 3n)

function createCluster(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(7, { sleepAfterTicks: 10, ...config })
  cluster.disableLateAlarms()
  clusters.push(cluster)
  return cluster
}

/** Grants `count` ten-second leases with one key each, raises CORRUPT and waits for `waitMs`. */
function expireUnderAlarm(cluster: Cluster, count = 1, waitMs = HOUR): void {
  for (let id = 1; id <= count; id++) {
    cluster.m1.grant(id, 10)
    cluster.m1.put(`k${id}`, 'v', { lease: id })
  }
  cluster.m2.call(corrupt(AlarmAction.Activate))
  cluster.run(waitMs)
}

const indexes = (cluster: Cluster) => cluster.members.map((n) => n.engine?.log.lastIndex() ?? 0)

describe('while CORRUPT is active', () => {
  test.each([1, 300])('%d expired leases keep their keys, and the cluster sleeps', (count) => {
    const cluster = createCluster()
    expireUnderAlarm(cluster, count)
    expect(cluster.asleep).toBe(true)
    for (const id of [1, count]) expect(cluster.hasLease(id)).toBe(true)
    expect(cluster.m2.timeToLive(count)).toMatchObject({ keys: [`k${count}`] })
  })

  test('expired leases cause no proposals, alarms or row writes, asleep or awake', () => {
    for (const [sleepAfterTicks, waitMs] of [
      [10, HOUR],
      [Number.POSITIVE_INFINITY, HOUR / 20],
    ] as const) {
      const cluster = createCluster({ sleepAfterTicks })
      expireUnderAlarm(cluster, 5, waitMs)
      const before = [indexes(cluster), cluster.rowsWritten, cluster.alarmsSet]
      cluster.runWithRequests(waitMs)
      expect([indexes(cluster), cluster.rowsWritten, cluster.alarmsSet]).toEqual(before)
    }
  })

  test('expired leases do not keep waking evicted members', () => {
    const cluster = createCluster()
    expireUnderAlarm(cluster, 5)
    cluster.evict()
    cluster.run(HOUR)
    expect(cluster.asleep).toBe(true)
    const { steps } = cluster
    cluster.run(100 * HOUR)
    expect(cluster.steps).toBe(steps)
  })

  test('every keepalive of an expired lease promptly returns a TTL of 0', () => {
    const cluster = createCluster(AWAKE)
    expireUnderAlarm(cluster, 1, 60_000)
    for (let n = 0; n < 50; n++) {
      const ms = cluster.timed(() => expect(cluster.roundRobin(n).keepAlive(1)).toBe(0))
      expect(ms).toBeLessThan(1000)
    }
    expect(cluster.hasLease(1)).toBe(true)
  })

  test('a lease that has not expired can be kept alive', () => {
    const cluster = createCluster(AWAKE)
    cluster.m1.grant(1, 10)
    cluster.m2.call(corrupt(AlarmAction.Activate))
    for (let n = 0; n < 5; n++) {
      cluster.run(6000)
      expect(cluster.m3.keepAlive(1)).toBe(10)
    }
  })
})

describe('once CORRUPT is disarmed', () => {
  const cases: readonly (readonly [string, (cluster: Cluster) => void])[] = [
    ['', () => {}],
    [' after all members were evicted', (cluster) => cluster.evict()],
    [' after a leader change', (cluster) => cluster.leader.evict()],
  ]
  test.each(cases)('expired leases are revoked%s', (_, meanwhile) => {
    const cluster = createCluster()
    expireUnderAlarm(cluster, 5)
    meanwhile(cluster)
    cluster.m2.call(corrupt(AlarmAction.Deactivate))
    // A new leader cannot know about keepalives, so it waits a full TTL.
    cluster.until(() => [1, 2, 3, 4, 5].every((id) => !cluster.hasLease(id)), 20_000)
    cluster.run(20_000)
    expect(cluster.asleep).toBe(true)
  })

  test('expired leases are revoked even if the leader is lost and the others are evicted right away', () => {
    const cluster = createCluster()
    expireUnderAlarm(cluster)
    const { leader } = cluster
    const applied = (n: ClusterMember) => n.engine?.flags.alarms.length === 0
    leader.send(corrupt(AlarmAction.Deactivate))
    cluster.until(() => cluster.followers.every(applied))
    const others = cluster.membersExcept(leader)
    cluster.evict()
    leader.takeOffline()
    cluster.until(() => !cluster.hasLease(1, others), 120_000)
  })

  test('a revoke that was in flight when the alarm was raised is retried', () => {
    const cluster = createCluster(AWAKE)
    cluster.m1.grant(1, 10)
    cluster.m1.put('a', 'v', { lease: 1 })
    const { leader } = cluster
    const engine = leader.liveEngine
    // Get both entries into the log before either is applied.
    const remainingMs = () => (engine.leases.nextDue() ?? 0) - leader.node.now()
    while (remainingMs() > 300) cluster.run(10)
    leader.partition()
    leader.send(corrupt(AlarmAction.Activate))
    cluster.until(() => engine.leases.busy === true, 1000)
    cluster.run(150) // the next tick proposes the revoke
    expect(engine.flags.alarms).toEqual([])
    leader.heal()
    cluster.until(() => engine.flags.has(AlarmType.Corrupt) === true)
    cluster.run(20_000)
    expect(cluster.leaderOrNull?.engine).toBe(engine)
    expect(engine.leases.busy).toBe(false)
    expect(cluster.hasLease(1)).toBe(true)
    cluster.m2.call(corrupt(AlarmAction.Deactivate))
    cluster.until(() => !cluster.hasLease(1), 3000)
  })
})
