/** How long writes are unavailable after a restart or the loss of a leader, to the millisecond. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { ELECTION_TICKS, TICK_MS, WAKE_TICKS } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { get } from '../../harness/requests.ts'

const ONE_WAY_MS = 10
const ROUND_TRIP_MS = 2 * ONE_WAY_MS
/** One round trip each for the pre-vote, the vote and the write. */
const ELECTION_AND_WRITE_MS = 3 * ROUND_TRIP_MS

/** Returns a cluster whose members have never slept. */
function running(size = 3): Cluster {
  const cluster = new Cluster({ size, exact: true, latencyMs: ONE_WAY_MS, alwaysAwake: true })
  onTestFinished(() => cluster.dispose())
  cluster.m1.put('a')
  cluster.run(1000)
  return cluster
}

function crashAll(cluster: Cluster): void {
  for (const member of cluster.members) member.crash()
}

/** Fixes the member's random choices: `draw(n)` returns a number below `n`. */
function fixDraws(member: ClusterMember, draw: (n: number) => number): void {
  member.node.prng.int = draw
}

describe('after all members restart', () => {
  test('a single member accepts a write at once', () => {
    const cluster = running(1)
    crashAll(cluster)
    expect(cluster.timed(() => cluster.m1.put('b'))).toBe(0)
  })

  test.each([
    { role: 'leader', roundTrips: 2 },
    { role: 'follower', roundTrips: 3 },
  ] as const)('a write at the former $role takes $roundTrips round trips', (expected) => {
    const cluster = running()
    const member = cluster[expected.role]
    crashAll(cluster)
    expect(cluster.timed(() => member.put('b'))).toBe(expected.roundTrips * ROUND_TRIP_MS)
  })

  test('a follower campaigns as soon as its pre-sleep leader refuses the connection', () => {
    const cluster = new Cluster({ exact: true, latencyMs: ONE_WAY_MS })
    onTestFinished(() => cluster.dispose())
    cluster.sleep()
    const { leader, follower } = cluster
    crashAll(cluster)
    leader.takeOffline()
    expect(cluster.timed(() => follower.put('b'))).toBe(ROUND_TRIP_MS + ELECTION_AND_WRITE_MS)
  })

  test.each([
    { wait: 'shortest', draw: () => 0, ticks: WAKE_TICKS + 1 },
    { wait: 'longest', draw: (n: number) => n - 1, ticks: 2 * WAKE_TICKS },
  ])('a follower gives a silent former leader $ticks ticks (the $wait wait)', ({ draw, ticks }) => {
    const cluster = running()
    const { leader, follower } = cluster
    crashAll(cluster)
    leader.partition()
    fixDraws(follower, draw)
    expect(cluster.timed(() => follower.put('b'))).toBe(ticks * TICK_MS + ELECTION_AND_WRITE_MS)
  })
})

describe.each([
  { fault: 'dies', lose: (leader: ClusterMember) => leader.kill() },
  { fault: 'is partitioned', lose: (leader: ClusterMember) => leader.partition() },
])('after an active leader $fault', ({ lose }) => {
  // The other follower draws the longest timeout. The first stays below it to avoid a split vote.
  test.each([
    { draw: () => 0, ticks: ELECTION_TICKS },
    { draw: (n: number) => n - 2, ticks: 2 * ELECTION_TICKS - 2 },
  ])('writes resume after an election timeout of $ticks ticks', ({ draw, ticks }) => {
    const cluster = running()
    const { leader } = cluster
    const [first, second] = cluster.bothFollowers
    fixDraws(first, draw)
    fixDraws(second, (n) => n - 1)
    // Both followers draw new timeouts and start their ticks now.
    crashAll(cluster)
    for (const follower of [first, second]) follower.send(get('a'))
    cluster.run(5 * TICK_MS)
    const lastTick = cluster.now
    // The last heartbeat arrives within this tick.
    cluster.run(TICK_MS / 2)
    expect(cluster.leader).toBe(leader)
    lose(leader)
    first.put('b')
    expect(cluster.leader).toBe(first)
    expect(cluster.now - lastTick).toBe(ticks * TICK_MS + ELECTION_AND_WRITE_MS)
  })
})
