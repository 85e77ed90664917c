import { describe, expect, test } from 'vitest'
import { SLEEP_ENTRIES } from '../../../src/limits.ts'
import { Sleep, type SleepParent } from '../../../src/member/sleep/sleep-protocol.ts'
import type { Clock } from '../../../src/ports.ts'
import { callOutcome, rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { get, put } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'

const SEED = 7

/** Returns a sleeping cluster with one key. */
function sleepingCluster(size: number, latencyMs = 10): Cluster {
  const cluster = new Cluster({ size, seed: SEED, latencyMs })
  cluster.m1.put('a')
  cluster.sleep()
  return cluster
}

for (const [size, latencyMs] of [
  [1, 10],
  [3, 10],
  [5, 10],
  [3, 150],
] as const) {
  test(`${size} idle members, ${latencyMs} ms apart, have no messages, timers or events for ten minutes`, () => {
    const cluster = sleepingCluster(size, latencyMs)
    const { messages, steps } = cluster
    cluster.run(600_000)
    expect(cluster.messages - messages).toBe(0)
    expect(cluster.steps - steps).toBe(0)
    expect(cluster.members.map(({ node }) => node.timers)).toEqual(new Array(size).fill(0))
  })
}

test('nine members around the world sleep despite the limit of five concurrent calls per object', () => {
  const cluster = new Cluster({ size: 9, latencyMs: 1 })
  const position = (object: string): number => Number(/m(\d)/.exec(object)?.[1])
  // One-way latency in milliseconds, up to 180 between m1 and m9.
  cluster.net.transitTime = (from, to) => 20 + 20 * Math.abs(position(from) - position(to))
  for (const name of ['m1', 'm5', 'm9']) {
    cluster.member(name).put('a')
    cluster.sleep(20_000)
  }
})

test('any sleeping member serves reads and writes, whether or not it was evicted', {
  tags: 'slow',
}, () => {
  for (const kept of [true, false]) {
    for (const name of ['m1', 'm2', 'm3']) {
      for (const call of [put('b'), get('a')]) {
        const cluster = sleepingCluster(3)
        if (!kept) cluster.evict()
        expect(cluster.timed(() => cluster.member(name).call(call))).toBeLessThan(200)
        cluster.sleep()
      }
    }
  }
})

describe('round trips until the first response', () => {
  const RTT = 2 * 100

  test.each<['leader' | 'follower', string, ICall, kept: number, lost: number]>([
    ['leader', 'put', put('b'), 1, 2],
    ['follower', 'put', put('b'), 1, 2],
    ['leader', 'read', get('a'), 1, 1],
    ['follower', 'read', get('a'), 1, 2],
  ])('the %s receives a %s', (role, _, call, kept, lost) => {
    const rounds = (evicted: boolean): number => {
      const cluster = sleepingCluster(3, RTT / 2)
      const member = cluster[role]
      if (evicted) cluster.evict()
      return Math.round(cluster.timed(() => member.call(call)) / RTT)
    }
    expect([rounds(false), rounds(true)]).toEqual([kept, lost])
  })
})

test('an incarnation that stops during a tick leaves no timer behind', () => {
  const timers: (() => void)[] = []
  const clock = { now: () => 0, setTimer: (_: number, fn: () => void) => timers.push(fn) }
  const owner = {
    isBusy: () => true,
    onWake: () => {},
    tick: () => {},
    ticksSinceLeader: 0,
    turn: (fn: () => void) => {
      fn()
      sleep.stop()
    },
  }
  const options = { tickMs: 100, sleepAfterTicks: 10 }
  const sleep = new Sleep(owner as unknown as SleepParent, clock as unknown as Clock, options)
  sleep.wake('write')
  timers.shift()?.()
  expect(timers).toEqual([])
})

test("a read that wakes the cluster writes only each member's new term", () => {
  const cluster = sleepingCluster(3)
  cluster.evict()
  const { rowsWritten } = cluster
  cluster.m2.get('a')
  cluster.sleep()
  expect(cluster.rowsWritten - rowsWritten).toBe(3)
})

test('a write that was lost with its leader does not reappear after a sleep', () => {
  const cluster = sleepingCluster(3)
  const { leader: old, followers } = cluster
  // The leader's write reaches no follower, and then the leader crashes too.
  for (const other of followers) other.kill()
  old.send(put('lost'))
  cluster.run(50)
  old.kill()
  for (const other of followers) other.start()
  expect(followers[0]?.get('lost')).toBe(null)
  cluster.sleep(60_000)
  cluster.leader.kill()
  cluster.evict()
  old.start()
  expect(old.get('lost')).toBe(null)
})

test('a follower that needs the leader notices immediately that it is gone', () => {
  for (const kept of [true, false]) {
    const cluster = sleepingCluster(3)
    const { leader, follower: other } = cluster
    if (!kept) cluster.evict()
    leader.kill()
    expect(cluster.timed(() => other.put('b'))).toBeLessThan(400)
    expect(cluster.leader.name).not.toBe(leader.name)
    // The remaining two sleep without it.
    cluster.sleep(60_000)
  }
})

test('a serializable read wakes no member', () => {
  for (const size of [1, 3, 5]) {
    const cluster = sleepingCluster(size)
    cluster.evict()
    const { messages } = cluster
    for (const m of cluster.members) expect(m.get('a', { serializable: true })).toBe('v')
    expect(cluster.messages).toBe(messages)
    expect(cluster.asleep).toBe(true)
  }
})

test('a few writes stay in the log across sleeps to save rows, and more are flushed to the tables', {
  tags: 'slow',
}, () => {
  const cluster = sleepingCluster(3)
  const rows: number[] = []
  for (let i = 0; i < 2 * SLEEP_ENTRIES; i++) {
    cluster.evict()
    const { rowsWritten } = cluster
    cluster.m2.put('b', `${i}`)
    cluster.sleep()
    rows.push(cluster.rowsWritten - rowsWritten)
  }
  // One term row and one log row per member, plus the leader's row for the commit index.
  const minRows = 3 + 3 + 1
  expect(Math.min(...rows)).toBe(minRows)
  const flushes = rows.filter((n) => n > minRows).length
  expect(flushes).toBeGreaterThan(1)
  expect(flushes).toBeLessThan(8)
  // Each member knows what is committed without asking the others.
  cluster.evict()
  const { messages } = cluster
  for (const m of cluster.members)
    expect(m.get('b', { serializable: true })).toBe(`${2 * SLEEP_ENTRIES - 1}`)
  expect(cluster.messages).toBe(messages)
})

test('an idle member without a quorum stops looking for a leader', () => {
  const cluster = new Cluster({ seed: SEED })
  cluster.m1.put('a')
  const isolated = cluster.follower
  for (const m of cluster.membersExcept(isolated)) m.kill()
  cluster.run(120_000)
  expect(isolated.node.timers).toBe(0)
  // Once the others are back, a write succeeds.
  for (const m of cluster.members) m.start()
  isolated.put('b')
})

test('a member that was partitioned when the others slept is caught up, and all sleep again', () => {
  for (const evicted of [false, true]) {
    const cluster = sleepingCluster(3)
    const absent = cluster.follower
    const watch = absent.watch({ create_request: { key: btoa('b') } })
    const others = cluster.membersExcept(absent)
    absent.partition()
    others[0]?.put('b', 'news')
    cluster.run(8000)
    expect(others.map(({ asleep }) => asleep)).toEqual([true, true])
    if (evicted) cluster.evict()
    absent.heal()
    cluster.run(30_000)
    expect(absent.get('b', { serializable: true })).toBe('news')
    expect(watch.received.at(-1)).toContain(btoa('news'))
    cluster.sleep()
    const { wakes } = cluster
    cluster.run(3_600_000)
    expect(cluster.wakes).toBe(wakes)
  }
})

test('an absent member is probed six times an hour, and the others sleep in between', {
  tags: 'slow',
}, () => {
  const cluster = sleepingCluster(3)
  const absent = cluster.follower
  absent.kill()
  cluster.membersExcept(absent)[0]?.put('b', 'news')
  cluster.run(3_600_000)
  const { wakes } = cluster
  for (const evicted of [false, true]) {
    if (evicted) cluster.evict()
    cluster.run(3_600_000)
  }
  expect(cluster.wakes - wakes).toBeGreaterThan(2 * 2 * 5 - 1)
  expect(cluster.wakes - wakes).toBeLessThan(2 * 2 * 6 + 1)
  absent.start()
  cluster.run(600_000)
  expect(absent.get('b', { serializable: true })).toBe('news')
})

test('an absent member is caught up even if the others were also partitioned from each other', () => {
  const cluster = sleepingCluster(3)
  const absent = cluster.follower
  const [writer, other] = cluster.membersExcept(absent)
  absent.partition()
  writer?.put('b', 'news')
  cluster.run(500)
  other?.partition()
  cluster.run(20_000)
  for (const member of cluster.members) member.heal()
  cluster.run(600_000)
  expect(absent.get('b', { serializable: true })).toBe('news')
})

test('an absent member is caught up even if the clock goes back during a probe', () => {
  const cluster = sleepingCluster(3)
  const absent = cluster.follower
  const others = cluster.membersExcept(absent)
  absent.partition()
  others[0]?.put('b', 'news')
  cluster.run(5000)
  const { wakes } = cluster
  cluster.loop.run(cluster.now + 20_000, () => cluster.wakes > wakes)
  for (const { node } of others) node.jump(-8000)
  cluster.run(10_000)
  absent.heal()
  cluster.run(600_000)
  expect(absent.get('b', { serializable: true })).toBe('news')
})

/** Reports whether the lease is on the member's disk, which also works while it sleeps. */
function hasLease({ disk }: ClusterMember): boolean {
  return [...disk.query('SELECT 1 FROM lease')].length > 0
}

test('a lease expires on time while the members sleep, evicted or not', () => {
  for (const evicted of [false, true]) {
    const cluster = sleepingCluster(3)
    cluster.disableLateAlarms()
    cluster.m2.grant(7, 30)
    const granted = cluster.now
    cluster.sleep()
    if (evicted) cluster.evict()
    const { wakes } = cluster
    cluster.loop.run(granted + 60_000, () => !hasLease(cluster.m1))
    const ms = cluster.now - granted
    expect(ms).toBeGreaterThanOrEqual(30_000)
    expect(ms).toBeLessThan(31_500)
    // The cluster wakes only once for the expiry.
    cluster.sleep(120_000)
    expect(cluster.wakes - wakes).toBeLessThanOrEqual(4)
  }
})

test('a lease that is renewed between sleeps keeps its full TTL each time', () => {
  for (const evicted of [false, true]) {
    const cluster = sleepingCluster(3)
    cluster.disableLateAlarms()
    cluster.m2.grant(7, 30)
    for (let i = 0; i < 6; i++) {
      cluster.sleep(20_000)
      if (evicted) cluster.evict()
      expect(cluster.roundRobin(i).keepAlive(7)).toBe(30)
    }
    const renewed = cluster.now
    cluster.loop.run(renewed + 60_000, () => !hasLease(cluster.m1))
    expect(cluster.now - renewed).toBeGreaterThanOrEqual(30_000 - 50)
    expect(cluster.now - renewed).toBeLessThan(31_500)
  }
})

test('a lease expires even if the leader is lost while the cluster sleeps', () => {
  for (const evicted of [false, true]) {
    const cluster = sleepingCluster(3)
    cluster.disableLateAlarms()
    cluster.m2.grant(7, 30)
    const granted = cluster.now
    cluster.run(5000)
    const { leader } = cluster
    if (evicted) cluster.evict()
    leader.kill()
    const others = cluster.membersExcept(leader)
    const expired = () => !others.some(hasLease)
    cluster.loop.run(granted + 200_000, expired)
    // At most one TTL late, plus the offset of the followers' alarms.
    expect(expired()).toBe(true)
    expect(cluster.now - granted).toBeLessThan(30_000 + 30_000 + 18_000)
    cluster.run(60_000)
    expect(others.every(({ node }) => node.timers === 0)).toBe(true)
  }
})

test('a pending call keeps the cluster awake until it completes', () => {
  const cluster = sleepingCluster(3)
  const waiting = cluster.follower.send(
    get('a', { serializable: true, minRevision: 3, timeoutMs: 4000 }),
  )
  cluster.run(3000)
  expect(waiting.response).toBeUndefined()
  expect(cluster.asleep).toBe(false)
  cluster.run(30_000)
  expect(waiting.response).toBeDefined()
  expect(cluster.asleep).toBe(true)
})

test('a call that requires a leader succeeds after a restart, and fails fast without a quorum', () => {
  const cluster = new Cluster({ seed: SEED })
  const { m1: isolated, m2, m3, members } = cluster
  isolated.put('a')
  // The members never slept, so none has recorded the last leader.
  for (const m of members) m.crash()
  for (const m of members) m.get('a', { requireLeader: true })
  for (const m of [m2, m3]) m.kill()
  cluster.run(5000)
  expect(callOutcome(() => isolated.get('a', { timeoutMs: 3000 }))).toMatch(/timed out/)
  const ms = cluster.timed(() => {
    expect(rejectionMessage(() => isolated.get('a', { requireLeader: true }))).toBe(
      'etcdserver: no leader',
    )
  })
  expect(ms).toBeLessThan(100)
})
