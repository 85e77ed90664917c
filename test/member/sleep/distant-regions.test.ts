// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'
import { get } from '../../harness/requests.ts'
import { seeds } from '../../harness/seed.ts'

/** Round-trip times in milliseconds from São Paulo to the other eight regions. */
const ROUND_TRIPS = [170, 120, 190, 210, 300, 300, 330, 280]

test('nine members around the world sleep after a write, whichever of them responds late', () => {
  for (const seed of seeds(5, 50)) {
    const cluster = new Cluster({ size: 9, seed, latencyMs: 100 })
    const { net, leader } = cluster
    const others = cluster
      .membersExcept(leader)
      .map(({ object }) => ({ object, at: net.prng.float() }))
    others.sort((a, b) => a.at - b.at)
    const roundTrips = new Map(others.map(({ object }, i) => [object, ROUND_TRIPS[i] ?? 0]))
    net.transitTime = (from, to) => {
      const ms = (roundTrips.get(from) ?? 0) + (roundTrips.get(to) ?? 0)
      return ms * (0.5 + 0.025 * net.prng.float()) + 0.3
    }
    cluster.run(5000)
    leader.put('a')
    cluster.sleep(20_000)
    cluster.dispose()
  }
})

/** Returns a sleeping cluster that m1 leads, in which one member has just become slow. */
function clusterWithSlow(name: string, roundTripMs: number): Cluster {
  const cluster = new Cluster({ exact: true })
  onTestFinished(() => cluster.dispose())
  cluster.m1.put('a')
  if (name === 'm4') cluster.add(name, { learner: true })
  cluster.sleep()
  const { object } = cluster.member(name)
  cluster.net.distance = (...ends) => (ends.includes(object) ? roundTripMs / 2 - 10 : 0)
  return cluster
}

test.each([
  ['voter', 650, 'm3'],
  ['voter', 750, 'm3'],
  ['voter', 1100, 'm3'],
  ['voter', 1900, 'm3'],
  ['voter', 2100, 'm3'],
  ['leader', 750, 'm1'],
  ['leader', 900, 'm1'],
  ['learner', 750, 'm4'],
  ['learner', 1900, 'm4'],
])('a %s that is %i ms away catches up and sleeps, without an election', (_, ms, name) => {
  const cluster = clusterWithSlow(name, ms)
  for (const evicted of [false, true]) {
    const { term } = cluster.m1
    if (evicted) cluster.evict()
    const revision = cluster.m1.put('a')
    cluster.sleep(40_000)
    const { messages } = cluster
    cluster.run(3_600_000)
    expect(cluster.messages).toBe(messages)
    expect(cluster.member(name).revision).toBe(revision)
    expect([cluster.leader.name, cluster.leader.term]).toEqual(['m1', evicted ? term + 1 : term])
  }
})

test('a slow voter that declines to sleep waits for the next heartbeat', () => {
  const cluster = clusterWithSlow('m3', 1900)
  const { m1, m2, m3 } = cluster
  m1.put('a')
  cluster.until(() => m2.asleep)
  m3.send(get('a', { serializable: true, minRevision: 99, timeoutMs: 2000 }))
  const leaders = new Set<bigint>()
  cluster.afterEvent = () => leaders.add(m3.liveEngine.leader)
  cluster.until(() => !m2.asleep)
  cluster.sleep(20_000)
  expect([...leaders]).toEqual([m1.id])
})
