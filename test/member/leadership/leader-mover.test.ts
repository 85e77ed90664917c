// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import { PLACEMENT_MINUTE_TICKS, TICK_MS } from '../../../src/limits.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { del, manyPuts } from '../../harness/requests.ts'

vi.mock('../../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../../src/limits.ts')>()),
  // A quarter of the real period. placement.test.ts tests the policy with the real one.
  PLACEMENT_MINUTE_TICKS: 150,
  // Small slices, so that a delete of a few thousand keys takes many turns.
  APPLY_SLICE_ROWS: 32,
}))

const MINUTE = 60_000
/** The period over which the leader counts each member's writes, in milliseconds. */
const PERIOD = PLACEMENT_MINUTE_TICKS * TICK_MS
const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

/** One-way latencies in milliseconds. m1 is far from the other two. */
const LATENCY_MS: Readonly<Record<string, number>> = { 'm1 m2': 70, 'm1 m3': 80, 'm2 m3': 10 }

function createCluster(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(5, config)
  clusters.push(cluster)
  const name = (object: string) => object.split('/')[1]
  cluster.net.transitTime = (from, to) => LATENCY_MS[[name(from), name(to)].sort().join(' ')] ?? 0
  for (const { node } of cluster.members) node.diskMs = 0.1
  return cluster
}

/** Returns the latency of one put. */
function timePut(cluster: Cluster, member: ClusterMember): number {
  return cluster.timed(() => member.put('k'))
}

/** Makes sequential puts for `ms` and returns their latencies. */
function traffic(cluster: Cluster, member: ClusterMember, ms: number): number[] {
  const latencies: number[] = []
  for (const end = cluster.now + ms; cluster.now < end; ) {
    latencies.push(timePut(cluster, member))
    cluster.run(300)
  }
  return latencies
}

const mean = (times: readonly number[]) => times.reduce((a, b) => a + b, 0) / times.length
const moves = (cluster: Cluster) =>
  cluster.members.reduce((n, m) => n + (m.engine?.leaderMover.moves ?? 0), 0)

test('leadership moves to the member that receives the writes, which lowers their latency', () => {
  const cluster = createCluster()
  expect(cluster.leader.name).toBe('m1')
  const before = traffic(cluster, cluster.m2, 5 * PERIOD - 2500)
  expect(cluster.leader.name).toBe('m1')
  cluster.run(0)
  traffic(cluster, cluster.m2, PERIOD / 2)
  expect(cluster.leader.name).toBe('m2')
  const after = traffic(cluster, cluster.m2, PERIOD)
  // Before: a 140 ms round trip to the leader. After: a 20 ms round trip between m2 and m3.
  expect(mean(before)).toBeGreaterThan(135)
  expect(mean(after)).toBeLessThan(30)
  expect(moves(cluster)).toBe(1)
})

test('a put that is pending during a transfer is applied once, within an election timeout', () => {
  const cluster = createCluster({ leaders: ['m2'] })
  let slowest = 0
  for (let n = 0; n < 200; n++) slowest = Math.max(slowest, timePut(cluster, cluster.m3))
  expect(cluster.leader.name).toBe('m2')
  expect(slowest).toBeLessThan(1000)
  cluster.run(1000)
  expect(cluster.leader.liveEngine.store.revision).toBe(201)
})

test('leadership stays put if two members receive equally many writes', () => {
  const cluster = createCluster()
  for (const end = cluster.now + 12 * PERIOD; cluster.now < end; ) {
    timePut(cluster, cluster.m2)
    timePut(cluster, cluster.m3)
    cluster.run(200)
  }
  expect(moves(cluster)).toBe(0)
  expect(cluster.leader.name).toBe('m1')
})

test('a preference list moves leadership without any writes once the cluster has been awake for a while', () => {
  const cluster = createCluster({ leaders: ['m9', 'm3'] })
  cluster.run(29_000)
  expect(cluster.leader.name).toBe('m1')
  cluster.run(5_000)
  expect(cluster.leader.name).toBe('m3')
  cluster.run(10 * MINUTE)
  expect(moves(cluster)).toBe(1)
})

test('leadership moves to a partitioned member only after it returns', () => {
  const cluster = createCluster({ leaders: ['m2'] })
  cluster.m2.partition()
  traffic(cluster, cluster.m3, 2 * MINUTE)
  expect(moves(cluster)).toBe(0)
  cluster.m2.heal()
  cluster.run(15_000)
  expect(cluster.leader.name).toBe('m2')
})

test('leadership moves to a learner only after its promotion', () => {
  const cluster = new Cluster({ config: { leaders: ['m4'] } })
  const id = cluster.add('m4', { learner: true })
  const busy = (): void => {
    for (let i = 0; i < 80; i++) {
      cluster.m1.put('k')
      cluster.run(500)
    }
  }
  busy()
  expect(cluster.leader.name).not.toBe('m4')
  cluster.promote(id)
  busy()
  expect(cluster.leader.name).toBe('m4')
})

test('leadership does not move during a very large delete', () => {
  const cluster = createCluster({ leaders: ['m2'] })
  const { m1 } = cluster
  for (let n = 0; n < 20; n++) m1.call(manyPuts(128, (i) => `k${n}.${i}`))
  const leader = cluster.leader.liveEngine
  cluster.until(() => leader.ticks >= 299)
  expect(moves(cluster)).toBe(0)
  m1.node.serviceTimeMs = 90
  const call = m1.send(del('k', { rangeEnd: 'l', timeoutMs: 30_000 }))
  cluster.until(() => leader.store.pendingJob !== null)
  let movesDuringDelete = 0
  cluster.until(() => {
    if (leader.store.pendingJob !== null) movesDuringDelete = moves(cluster)
    return call.response !== undefined
  })
  expect(leader.ticks, 'the 30 s delay ended during the delete').toBeGreaterThan(303)
  expect(movesDuringDelete).toBe(0)
  m1.node.serviceTimeMs = 0.05
  cluster.run(5000)
  expect(cluster.leader.name).toBe('m2')
})

test.each([[[]], [['m2']]])(
  'leadership does not move in a cluster that only wakes for occasional writes (preference: %j)',
  (leaders) => {
    const cluster = createCluster({ leaders, sleepAfterTicks: 10 })
    const { term } = cluster.leader
    for (let n = 0; n < 50; n++) {
      for (let m = 0; m < 5; m++) timePut(cluster, cluster.m2)
      cluster.run(20_000)
      expect(cluster.members.map(({ node }) => node.timers)).toEqual([0, 0, 0])
    }
    expect(moves(cluster)).toBe(0)
    expect(cluster.leader.term).toBe(term)
  },
)

test('the cluster sleeps after a transfer and does no further work', () => {
  const cluster = createCluster({ leaders: ['m2'], sleepAfterTicks: 10 })
  traffic(cluster, cluster.m3, 40_000)
  expect(cluster.leader.name).toBe('m2')
  cluster.run(10_000)
  const { steps } = cluster
  cluster.run(60 * MINUTE)
  expect(cluster.steps).toBe(steps)
  // The two members without callers each needed one alarm to stay in memory.
  expect(cluster.alarmsSet).toBe(2)
})
