/** Lease expiry in an evicted cluster: which members wake up, when, and at what cost. */
// @module-tag slow
import { expect, test } from 'vitest'
import { loadLeaseSleepMarker } from '../../../src/member/storage/member-table.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { status } from '../../harness/requests.ts'

/** Lets the cluster fall asleep and evicts all members. */
function sleepAndEvict(cluster: Cluster): void {
  cluster.sleep()
  cluster.evict()
}

function newCluster(size = 3): Cluster {
  const cluster = new Cluster({ size, seed: 5 })
  cluster.disableLateAlarms()
  return cluster
}

/** Returns the number of short leases on m1, or NaN if it is not running. */
const leasesOnM1 = ({ m1 }: Cluster): number => m1.inspection?.shortLeases ?? Number.NaN

/** Returns the total number of alarms delivered. */
const alarms = ({ members }: Cluster): number =>
  members.reduce((sum, { node }) => sum + node.alarms, 0)

test('a lease that expires during sleep costs each member only a few alarms', () => {
  const cluster = newCluster()
  cluster.m1.grant(7, 30)
  sleepAndEvict(cluster)
  const { alarmsSet } = cluster
  const before = alarms(cluster)
  cluster.run(60_000)
  for (const m of cluster.members) expect(m.inspection?.shortLeases).toBe(0)
  expect(cluster.alarmsSet - alarmsSet).toBeLessThanOrEqual(6)
  // An alarm may fire twice.
  expect(alarms(cluster) - before).toBeLessThanOrEqual(8)
})

test("a keepalive between sleeps resets each member's alarm, and no alarm fires", () => {
  const cluster = newCluster()
  cluster.m1.grant(7, 900)
  for (let n = 0; n < 12; n++) {
    sleepAndEvict(cluster)
    const { alarmsSet, wakes } = cluster
    cluster.run(290_000)
    expect(cluster.alarmsSet).toBe(alarmsSet)
    expect(cluster.wakes).toBe(wakes)
    cluster.roundRobin(n).keepAlive(7)
    cluster.run(10_000)
    expect(cluster.alarmsSet - alarmsSet).toBeLessThanOrEqual(4)
  }
})

test('the member with the latest alarm still expires a lease after an eviction', () => {
  const cluster = newCluster()
  cluster.m1.grant(7, 30)
  const end = cluster.now + 30_000
  sleepAndEvict(cluster)
  const byAlarm = [...cluster.members].sort((a, b) => (a.disk.alarm ?? 0) - (b.disk.alarm ?? 0))
  const [first, second, last] = byAlarm as [ClusterMember, ClusterMember, ClusterMember]
  first.kill()
  // Drop the second member's alarm, which would otherwise fire before the last one's.
  second.disk.setAlarm(null)
  second.node.scheduleAlarm()
  const ended = (): boolean => last.inspection?.shortLeases === 0
  cluster.loop.run(end + 120_000, ended)
  expect(ended()).toBe(true)
  // Its 12 s alarm offset, an election, and a full TTL because it cannot know about keepalives.
  expect(cluster.now - end).toBeLessThan(12_000 + 3000 + 30_000)
})

test.each([
  [1, 'forwards', 3_600_000],
  [1, 'backwards', -3_600_000],
  [3, 'forwards', 3_600_000],
  [3, 'backwards', -3_600_000],
])(
  "with %i members, a lease expires on time if the leader's clock jumped an hour %s before an eviction",
  (members, _, jump) => {
    const cluster = newCluster(members)
    const { m1: leader } = cluster
    leader.node.jump(jump)
    cluster.m1.grant(7, 40)
    const end = cluster.now + 40_000
    sleepAndEvict(cluster)
    // Restarting a member in the meantime does not wake the cluster.
    leader.send(status)
    const { wakes } = cluster
    cluster.loop.run(end - 1500)
    expect(cluster.wakes).toBe(wakes)
    cluster.loop.run(end + 3000, () => leasesOnM1(cluster) === 0)
    expect(leasesOnM1(cluster)).toBe(0)
  },
)

test.each([1, 3])(
  'with %i members, a lease expires at most one TTL late if clocks go back an hour before an eviction',
  (members) => {
    const cluster = newCluster(members)
    cluster.m1.grant(7, 40)
    const end = cluster.now + 40_000
    for (const { node } of cluster.members) node.jump(-3_600_000)
    cluster.run(500)
    cluster.evict()
    cluster.loop.run(end - 1500)
    expect(cluster.members.map((n) => n.alive)).toEqual(cluster.members.map(() => false))
    cluster.loop.run(end + 3000 + 40_000, () => leasesOnM1(cluster) === 0)
    expect(leasesOnM1(cluster)).toBe(0)
  },
)

test.each([
  [3, 'a watch with progress notifications', {}],
  [1, 'a compaction that is due in an hour', { retention: { mode: 'periodic', ms: 3_600_000 } }],
] as const)(
  'with %i members, a lease expires if all are evicted while awake and then set an alarm for %s',
  (size, _, config) => {
    const cluster = new Cluster({ size, seed: 5, config })
    cluster.disableLateAlarms()
    cluster.m1.put('x')
    cluster.m1.grant(7, 30)
    const granted = cluster.now
    cluster.evict()
    for (const m of cluster.members)
      m.watch({ create_request: { key: btoa('lock'), progress_notify: true } })
    cluster.loop.run(granted + 70_000, () => leasesOnM1(cluster) === 0)
    expect(leasesOnM1(cluster)).toBe(0)
  },
)

test("a lease does not expire early if the leader's clock jumps forward between two sleeps", () => {
  const cluster = newCluster(3)
  cluster.m1.grant(7, 600)
  cluster.sleep()
  cluster.m1.put('a')
  cluster.leader.node.jump(3_600_000)
  cluster.sleep()
  cluster.m1.put('a')
  cluster.run(3000)
  expect(cluster.m1.timeToLive(7).ttl).toBeGreaterThan(500)
})

test("a lease does not expire late if the leader's clock goes back between two sleeps", () => {
  const cluster = newCluster(3)
  cluster.m1.grant(7, 60)
  const end = cluster.now + 60_000
  cluster.sleep()
  cluster.m1.put('a')
  cluster.leader.node.jump(-3_600_000)
  cluster.loop.run(end - 1500)
  expect(cluster.hasLease(7)).toBe(true)
  cluster.loop.run(end + 3000)
  expect(cluster.hasLease(7)).toBe(false)
})

test.each([1, 3])(
  "with %i members, a lease does not expire early if the leader's clock jumps just before it sleeps",
  (size) => {
    const sleepsAfter = (cluster: Cluster): number => {
      cluster.m1.grant(7, 600)
      return cluster.until(() => cluster.m1.asleep)
    }
    const awakeMs = sleepsAfter(newCluster(size))
    for (const before of [5, 150]) {
      const cluster = newCluster(size)
      cluster.m1.grant(7, 600)
      cluster.run(awakeMs - before)
      expect(cluster.m1.asleep).toBe(false)
      cluster.m1.node.jump(3_600_000)
      cluster.sleep()
      expect(cluster.m1.timeToLive(7).ttl).toBeGreaterThan(500)
    }
  },
)

test('a revoked lease leaves no sleep marker, and no alarm is set for it again', () => {
  const cluster = newCluster()
  cluster.m1.grant(7, 30)
  cluster.m1.revoke(7)
  cluster.sleep()
  expect(loadLeaseSleepMarker(cluster.leader.disk)).toBeNull()
  const { alarmsSet, wakes } = cluster
  cluster.run(60_000)
  expect(cluster).toMatchObject({ alarmsSet, wakes })
})
