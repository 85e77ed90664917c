/** The streams between members, and the calls that open them. */
import { expect, test } from 'vitest'
import { STREAM_SILENCE_MS } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'

/** Neither end of a stream that breaks hears of it. */
function untold(seed = 3): Cluster {
  const cluster = Cluster.alwaysAwake(seed)
  cluster.m1.put('a')
  cluster.run(3000)
  expect(cluster.net.heldStreams).toBeGreaterThan(0)
  cluster.net.faultRates.silentBreak = 1
  return cluster
}

test.each([
  ['', 0],
  [', though clocks are put back by an hour', -3_600_000],
])('wires that are dead, and nobody was told, are given up after ten seconds%s', (_, ms) => {
  const cluster = untold()
  for (const stream of cluster.net.streams) stream.cut()
  cluster.run(1000)
  for (const { node } of cluster.members) node.jump(ms)
  cluster.run(STREAM_SILENCE_MS + 3000)
  for (const member of cluster.members)
    expect(cluster.timed(() => member.put('b'))).toBeLessThan(500)
})

test('a member that lost its power, and nobody was told, hears of the others once it is back', () => {
  const cluster = untold()
  const gone = cluster.follower
  gone.kill(4000)
  cluster.run(4000)
  // It knows no leader yet.
  expect(cluster.timed(() => gone.put('b'))).toBeLessThan(3000)
  expect(cluster.timed(() => gone.put('b'))).toBeLessThan(500)
  expect(cluster.net.heldStreams).toBeGreaterThan(1)
})

test('who hangs since the last sleep holds up a write for a second at most', () => {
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
