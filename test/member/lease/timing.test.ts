/**
 * When a lease expires, to the millisecond. Messages take no time here, so every delay comes from a
 * member's own timers.
 */
// @module-tag slow
import { describe, expect, onTestFinished, test } from 'vitest'
import { LEASE_SLACK_MS, LEASE_SLEEP_SLACK_MS, TICK_MS } from '../../../src/limits.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'

const LEASE = 7
const TTL = 30
const TTL_MS = TTL * 1000
/** The revision at which the lease's key is deleted. */
const DELETED_AT = 3

function newCluster(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster({ exact: true, latencyMs: 0, ...options })
  onTestFinished(() => cluster.dispose())
  return cluster
}

/** Grants the lease and attaches a key to it. Returns the time of the grant. */
function grant(cluster: Cluster, at: ClusterMember = cluster.leader): number {
  const { now } = cluster
  at.grant(LEASE, TTL)
  at.put('key', 'v', { lease: LEASE })
  return now
}

/** Runs until a member deletes the lease's key. Returns the milliseconds since `start`. */
function expiry(cluster: Cluster, start: number): number {
  const deleted = () => cluster.members.some((m) => m.engine?.store.revision === DELETED_AT)
  cluster.until(deleted, 4 * TTL_MS)
  // Streams keep their order by delivering messages 0.01 ms apart.
  return Math.round(cluster.now - start)
}

/** Returns the milliseconds until the next tick, for a grant `offsetMs` after a tick. */
const untilTick = (offsetMs: number): number => (TICK_MS - offsetMs) % TICK_MS

describe.each([0, 1, TICK_MS - 1])('in an awake cluster, %i ms after a tick', (offsetMs) => {
  test('a lease expires at the first tick after its TTL has elapsed', () => {
    const cluster = newCluster({ alwaysAwake: true })
    cluster.run(TICK_MS + offsetMs)
    const granted = grant(cluster, cluster.follower)
    expect(expiry(cluster, granted)).toBe(TTL_MS + untilTick(offsetMs))
  })

  test('a keepalive in the last millisecond restarts the full TTL', () => {
    const cluster = newCluster({ alwaysAwake: true })
    cluster.run(TICK_MS + offsetMs + 1)
    grant(cluster)
    cluster.run(TTL_MS - 1)
    const renewed = cluster.now
    expect(cluster.follower.keepAlive(LEASE)).toBe(TTL)
    expect(expiry(cluster, renewed)).toBe(TTL_MS + untilTick(offsetMs))
  })
})

describe.each([1, 3])('in a cluster of %i', (size) => {
  test('a lease expires at its TTL while the members sleep', () => {
    const cluster = newCluster({ size })
    const granted = grant(cluster)
    cluster.sleep()
    expect(expiry(cluster, granted)).toBe(TTL_MS)
  })

  test('a lease expires LEASE_REST_SLACK_MS after its TTL if the members were evicted', () => {
    const cluster = newCluster({ size })
    const granted = grant(cluster)
    cluster.sleep()
    cluster.evict()
    expect(expiry(cluster, granted)).toBe(TTL_MS + LEASE_SLEEP_SLACK_MS)
  })

  test.each([false, true])(
    'a keepalive between two sleeps counts in full (evicted: %s)',
    (evicted) => {
      const cluster = newCluster({ size })
      grant(cluster)
      cluster.sleep()
      if (evicted) cluster.evict()
      const renewed = cluster.now
      expect(cluster.m1.keepAlive(LEASE)).toBe(TTL)
      cluster.sleep()
      if (evicted) cluster.evict()
      expect(expiry(cluster, renewed)).toBe(TTL_MS)
    },
  )

  test('a lease gets a full TTL from the restart after all members crash', () => {
    const cluster = newCluster({ size, alwaysAwake: true })
    grant(cluster)
    cluster.run(TTL_MS - 1)
    for (const member of cluster.members) member.crash()
    const restarted = cluster.now
    expect(cluster.m1.get('key')).toBe('v')
    expect(expiry(cluster, restarted)).toBe(TTL_MS)
  })
})

test('a lease gets a full TTL from the election of a new leader', () => {
  const cluster = newCluster({ alwaysAwake: true })
  grant(cluster)
  cluster.run(TTL_MS / 2)
  cluster.leader.kill()
  cluster.until(() => cluster.leaderOrNull !== null)
  expect(expiry(cluster, cluster.now)).toBe(TTL_MS)
})

test("if the leader dies while asleep, a follower's alarm starts an election and one more TTL", () => {
  const cluster = newCluster()
  const granted = grant(cluster)
  cluster.sleep()
  const { leader, followers } = cluster
  const rank = 1 + Math.min(...followers.map(({ liveEngine }) => liveEngine.voterIndex))
  leader.kill()
  cluster.evict()
  expect(expiry(cluster, granted)).toBe(TTL_MS + rank * LEASE_SLACK_MS + TTL_MS)
})
