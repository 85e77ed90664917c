/** The streams between members, and the calls that open them. */
// @module-tag slow
import { expect, test } from 'vitest'
import { STREAM_SILENCE_MS } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'

/** Returns a cluster in which neither end is notified when a stream breaks. */
function withSilentBreaks(seed = 3): Cluster {
  const cluster = Cluster.alwaysAwake(seed)
  cluster.m1.put('a')
  cluster.run(3000)
  expect(cluster.net.heldStreams).toBeGreaterThan(0)
  cluster.net.faultRates.silentBreak = 1
  return cluster
}

test.each([
  ['', 0],
  [', even if the clocks go back an hour', -3_600_000],
])('silently broken streams are abandoned after ten seconds%s', (_, ms) => {
  const cluster = withSilentBreaks()
  for (const stream of cluster.net.streams) stream.cut()
  cluster.run(1000)
  for (const { node } of cluster.members) node.jump(ms)
  cluster.run(STREAM_SILENCE_MS + 3000)
  for (const member of cluster.members)
    expect(cluster.timed(() => member.put('b'))).toBeLessThan(500)
})

test('a member that lost power unnoticed reconnects to the others when it returns', () => {
  const cluster = withSilentBreaks()
  const crashed = cluster.follower
  crashed.kill(4000)
  cluster.run(4000)
  // It does not know the leader yet.
  expect(cluster.timed(() => crashed.put('b'))).toBeLessThan(3000)
  expect(cluster.timed(() => crashed.put('b'))).toBeLessThan(500)
  expect(cluster.net.heldStreams).toBeGreaterThan(1)
})

test('members that became unreachable during sleep delay a write by less than a second', () => {
  for (let first = 0; first < 4; first++) {
    const cluster = new Cluster({ size: 7 })
    cluster.m1.put('a')
    cluster.sleep()
    const { leader } = cluster
    for (const member of cluster.membersExcept(leader).slice(first, first + 3)) member.partition()
    expect(cluster.timed(() => leader.put('b'))).toBeLessThan(1000)
    expect(cluster.timed(() => leader.put('b'))).toBeLessThan(100)
  }
})

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])(
  'a request that was lost in a partition does not depose the next leader (seed %i)',
  (seed) => {
    const cluster = new Cluster({ seed, alwaysAwake: true })
    const { m1, m2, m3 } = cluster
    m1.put('a')
    m3.kill()
    m1.partition()
    cluster.run(8000 + 50 * seed)
    m1.heal()
    cluster.until(() => cluster.leaderOrNull !== null)
    const { term } = cluster.leader
    cluster.run(5000)
    expect([m1.term, m2.term]).toEqual([term, term])
  },
)
