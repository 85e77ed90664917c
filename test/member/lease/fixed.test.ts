/** Fixed leases, and the correction of due times from a fast clock. All times are virtual. */
// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { LEASE_SWEEP_ROWS, MAX_EXPIRING } from '../../../src/limits.ts'
import { leaseId } from '../../../src/types.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { grant, grantFixed } from '../../harness/requests.ts'

const LEASE = 7
const TTL = 60
const DAY = 86_400

function newCluster(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster({ exact: true, latencyMs: 0, ...options })
  onTestFinished(() => cluster.dispose())
  return cluster
}

/** Grants the lease with a key. Returns a function that waits for its end and returns its age. */
function start(cluster: Cluster, at = cluster.leader, request = grantFixed): () => number {
  const { now } = cluster
  at.call(request(LEASE, TTL))
  const revision = at.put('key', 'v', { lease: LEASE })
  return () => {
    const isDeleted = ({ engine }: ClusterMember) =>
      engine !== null && engine.store.revision > revision && !engine.store.lease(leaseId(7n))
    cluster.until(() => cluster.members.some(isDeleted), 4 * TTL * 1000)
    return Math.floor((cluster.now - now + 1) / 1000)
  }
}

function grantMany(at: ClusterMember, request: typeof grant, count: number, ttl: number): void {
  for (let left = count; left > 0; left -= 250)
    at.batch(
      Array.from({ length: Math.min(left, 250) }, (_, i) => request(1000 * ttl + left - i, ttl)),
    )
}

/** Counts the lease rows that a member reads from now on. Fails if it corrects due times. */
function countLeaseRows({ disk }: ClusterMember): { rows: number } {
  const count = { rows: 0 }
  const [query, run] = [disk.query.bind(disk), disk.run.bind(disk)]
  disk.query = (text, ...values) => {
    if (!/FROM lease\b/.test(text)) return query(text, ...values)
    const before = disk.rows.read
    const rows = [...query(text, ...values)]
    count.rows += disk.rows.read - before
    return rows
  }
  disk.run = (text, ...values) => {
    expect(text).not.toMatch(/^UPDATE lease/)
    run(text, ...values)
  }
  return count
}

describe('a fixed lease', () => {
  test('reports its remaining time to keepalives, and 0 only once its keys are gone', () => {
    const cluster = newCluster()
    start(cluster)
    cluster.run(19_500)
    expect(cluster.follower.keepAlive(LEASE)).toBe(40)
    expect(cluster.follower.timeToLive(LEASE)).toMatchObject({ ttl: 40, granted: TTL })
    cluster.run(40_400)
    expect(cluster.follower.keepAlive(LEASE)).toBe(1)
    cluster.run(100)
    expect(cluster.follower.keepAlive(LEASE)).toBe(0)
    expect(cluster.follower.has('key')).toBe(false)
  })

  test.each([1, 3])('ends on time after many terms of %i members, unlike other leases', (size) => {
    const cluster = newCluster({ size })
    cluster.leader.grant(8, TTL)
    const age = start(cluster)
    for (let n = 0; n < 5; n++) {
      cluster.sleep()
      cluster.roundRobin(n).keepAlive(8)
      for (const member of cluster.members) member.crash()
      cluster.roundRobin(n).get('key')
    }
    cluster.evict()
    expect(age()).toBe(TTL)
    expect(cluster.hasLease(8)).toBe(true)
  })

  describe.each([3, 5])("if the leader's region is down, with %i distant members", (size) => {
    test.each([false, true])('ends within 5 s (evicted: %s)', (evicted) => {
      for (let seed = 1; seed <= 2; seed++) {
        const cluster = newCluster({ size, seed, latencyMs: 100 })
        const age = start(cluster)
        cluster.sleep()
        cluster.leader.kill()
        if (evicted) cluster.evict()
        expect(age() - TTL).toBeOneOf([1, 2, 3, 4])
      }
    })
  })

  test('follows the wall clock if the lease clock has fallen behind', () => {
    const cluster = newCluster()
    cluster.leader.grant(8, 10 * DAY)
    for (const { node } of cluster.members) node.jump(DAY * 1000)
    const age = start(cluster)
    cluster.sleep()
    cluster.evict()
    expect(age()).toBe(TTL)
  })

  test('does not wait for the ordinary leases that are due before it', () => {
    const cluster = newCluster({ size: 1 })
    grantMany(cluster.m1, grant, MAX_EXPIRING + 1, TTL - 1)
    const age = start(cluster)
    cluster.sleep()
    cluster.m1.kill(TTL * 1000)
    age()
    expect(cluster.m1.liveEngine.store.firstDue(null)).not.toBe(null)
  })

  test('keeps its deadline in a snapshot', () => {
    const cluster = newCluster()
    const age = start(cluster)
    cluster.sleep()
    const id = cluster.add('m4')
    cluster.sleep()
    cluster.leader.moveLeader(id)
    expect(cluster.m4.isLeader).toBe(true)
    expect(age()).toBe(TTL)
  })

  test('ends on time if the clocks are set back', () => {
    const cluster = newCluster()
    grantMany(cluster.leader, grantFixed, LEASE_SWEEP_ROWS, 40)
    cluster.run(30_000)
    const age = start(cluster)
    for (const { node } of cluster.members) node.jump(-20_000)
    expect(age()).toBe(TTL)
  })

  test('lets the cluster sleep during a CORRUPT alarm, and ends after it', () => {
    const cluster = newCluster()
    start(cluster)
    const { leader } = cluster
    leader.alarm(AlarmAction.Activate, AlarmType.Corrupt, leader.id)
    cluster.sleep(2 * TTL * 1000)
    expect([leader.keepAlive(LEASE), cluster.hasLease(LEASE)]).toEqual([0, true])
    leader.alarm(AlarmAction.Deactivate, AlarmType.Corrupt, leader.id)
    cluster.sleep()
    expect(cluster.hasLease(LEASE)).toBe(false)
  })
})

describe.each([
  ['an ordinary', grant],
  ['a fixed', grantFixed],
])('%s lease', (_, request) => {
  /** Its other leases sort before a due time that is a day too late, and so hide it. */
  function crowdedCluster(): Cluster {
    const cluster = newCluster()
    grantMany(cluster.leader, request, 2 * LEASE_SWEEP_ROWS, DAY + 30)
    return cluster
  }

  test('from a fast proposer ends on time under the next leader', () => {
    const cluster = crowdedCluster()
    const [fast, next] = cluster.bothFollowers
    fast.node.jump(DAY * 1000)
    const age = start(cluster, fast, request)
    cluster.leader.moveLeader(next.id)
    expect(age()).toBe(TTL)
  })

  test('from a fast proposer is corrected without a scan, also in a batch', () => {
    const cluster = newCluster()
    const [fast, other] = cluster.bothFollowers
    fast.node.jump(30_000)
    const run = vi.spyOn(other.disk, 'run')
    other.partition()
    grantMany(fast, request, 3, TTL)
    other.heal()
    cluster.sleep()
    const updates = run.mock.calls.filter(([text]) => text.startsWith('UPDATE lease'))
    expect(updates.map(([text]) => text.includes('WHERE id ='))).toEqual([true, true, true])
  })

  test('ends on time if all clocks were fast until a restart', () => {
    const cluster = crowdedCluster()
    for (const { node } of cluster.members) node.jump(DAY * 1000)
    const age = start(cluster, cluster.leader, request)
    cluster.evict()
    for (const { node } of cluster.members) node.jump(-DAY * 1000)
    cluster.m1.get('key')
    expect(age()).toBe(TTL)
  })

  test('costs a wake and a new leader nothing until it is due', () => {
    const rowsRead = (count: number): number[] => {
      const cluster = newCluster()
      cluster.sleep(2 * DAY * 1000)
      grantMany(cluster.leader, request, count, DAY)
      cluster.sleep(3_600_000)
      cluster.evict()
      const counts = cluster.members.map(countLeaseRows)
      cluster.m1.put('key', 'v')
      cluster.leader.moveLeader(cluster.follower.id)
      cluster.sleep()
      return counts.map(({ rows }) => rows)
    }
    const rows = rowsRead(300)
    expect(rows).toEqual(rowsRead(20))
    expect(Math.max(...rows)).toBeLessThan(50)
  })
})
