// @module-tag slow
import { afterEach, describe, expect, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { compareHashes } from '../../../src/member/background/hash-verdict.ts'
import { parseDuration } from '../../../src/member/background/retention.ts'
import { type MemberId, memberId } from '../../../src/types.ts'
import { rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { manyPuts } from '../../harness/requests.ts'
import { corruptValue } from '../../harness/versions.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

const AWAKE = { sleepAfterTicks: Number.POSITIVE_INFINITY }

function createCluster(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(3, { corruptCheckMs: HOUR, sleepAfterTicks: 10, ...config })
  cluster.disableLateAlarms()
  clusters.push(cluster)
  return cluster
}

const ids = [1n, 2n, 3n, 4n, 5n].map(memberId)

test.each([
  ['all agree', [7, 7, 7], [], true],
  ['one does not respond and the others agree', [7, 7, null], [], false],
  ['one differs', [7, 7, 8], [3n], true],
  ['the leader differs', [8, 7, 7], [1n], true],
  ['one differs and one does not respond, leaving no majority', [7, 8, null], [0n], false],
  ['all differ', [7, 8, 9], [0n], true],
  ['two of five differ in different ways', [7, 7, 7, 8, 9], [4n, 5n], true],
  ['two of five differ in the same way', [7, 8, 7, 8, 7], [2n, 4n], true],
  ['three of five agree and one does not respond', [7, 7, 7, 8, null], [4n], false],
  ['five are split two against two', [7, 7, 8, 8, null], [0n], false],
  ['only the leader responds', [7, null, null], [], false],
] as const)('compares hashes when %s', (_, hashes, corrupt, complete) => {
  const verdict = compareHashes(new Map(hashes.map((hash, i) => [ids[i] as MemberId, hash])))
  expect(verdict).toEqual({ corrupt, complete })
})

test.each([
  [undefined, 0],
  ['', 0],
  ['0', 0],
  ['0s', 0],
  ['1h30m', 5_400_000],
  ['1.5s', 1500],
  ['5', null],
  ['-1h', null],
  ['soon', null],
])('parses the duration %j as %j ms', (text, ms) => {
  expect(parseDuration(text)).toBe(ms)
})

/** Changes one byte on one member's disk, bypassing the log. */
function corruptKey(cluster: Cluster, member: ClusterMember, key: string): void {
  cluster.run(11_000)
  const { node, disk } = member
  let changed = 0
  node.event('rot', () => {
    changed = disk.transaction(() => {
      member.engine?.store.flush() // the latest write may only be in the log
      return corruptValue(disk, Buffer.from(key), Buffer.from('w'))
    })
  })
  cluster.run(100)
  expect(changed).toBe(1)
}

/** Returns each member's view of the alarms. */
const alarms = (cluster: Cluster) => cluster.members.map((m) => m.inspection?.alarms ?? ['gone'])
const completedChecks = (cluster: Cluster) =>
  cluster.members.reduce((n, node) => n + (node.engine?.corruption.completedChecks ?? 0), 0)
const onAllMembers = (alarm: string) => [[alarm], [alarm], [alarm]]

describe('silent corruption', () => {
  test.each([
    ['a follower that stays in memory', 'm2', false],
    ['a follower that is evicted', 'm3', true],
    ['a leader that stays in memory', 'm1', false],
    ['a leader that is evicted', 'm1', true],
  ])(
    'of %s is detected an hour after a write, and the cluster goes back to sleep',
    (_, name, evicted) => {
      const cluster = createCluster()
      cluster.m1.put('a')
      cluster.m1.put('b')
      const victim = cluster.member(name)
      corruptKey(cluster, victim, 'a')
      cluster.run(20_000)
      expect(cluster.asleep).toBe(true)
      const { id } = victim
      if (evicted) cluster.evict()
      cluster.run(HOUR - 60_000)
      expect(cluster.asleep).toBe(true)
      cluster.run(90_000)
      expect(alarms(cluster)).toEqual(onAllMembers(`${id}:${AlarmType.Corrupt}`))
      expect(cluster.asleep).toBe(true)
      expect(rejectionMessage(() => cluster.m3.put('x'))).toBe('etcdserver: corrupt cluster')
    },
  )

  test('is checked for once after a write, and raises no alarm in a healthy cluster', () => {
    const cluster = createCluster()
    cluster.m1.put('a')
    cluster.run(2 * HOUR)
    expect(completedChecks(cluster)).toBe(1)
    expect(alarms(cluster)).toEqual([[], [], []])
    const { steps } = cluster
    cluster.run(100 * HOUR)
    expect(cluster.steps).toBe(steps)
    cluster.m1.put('b')
    cluster.run(2 * HOUR)
    expect(completedChecks(cluster)).toBe(2)
  })

  test('is checked for at most once per interval, at the cost of a few rows', () => {
    const cluster = createCluster({ ...AWAKE, corruptCheckMs: 60_000 })
    const plain = createCluster({ ...AWAKE, corruptCheckMs: 0 })
    const written = [cluster, plain].map((c) => {
      for (let n = 0; n < 300; n++) {
        c.m1.put(`k${n % 10}`)
        c.run(1000)
      }
      c.run(70_000)
      return c.rowsWritten + c.alarmsSet
    })
    expect(completedChecks(cluster)).toBeGreaterThanOrEqual(5)
    expect(completedChecks(cluster)).toBeLessThanOrEqual(6)
    // Four rows on one member, plus the early flush that a check causes on each member.
    expect((written[0] ?? 0) - (written[1] ?? 0)).toBeLessThanOrEqual(8 * completedChecks(cluster))
  })

  test('is blamed on the whole cluster if the only two reachable members disagree', () => {
    const cluster = createCluster({ ...AWAKE, corruptCheckMs: MINUTE })
    cluster.m1.put('a')
    corruptKey(cluster, cluster.m2, 'a')
    cluster.m3.partition()
    cluster.run(2 * MINUTE)
    expect(alarms(cluster).slice(0, 2)).toEqual([['0:2'], ['0:2']])
  })

  test('is reported again after the alarm is disarmed and a write follows', () => {
    const cluster = createCluster()
    cluster.m1.put('a')
    corruptKey(cluster, cluster.m2, 'a')
    const { id } = cluster.m2
    cluster.run(HOUR + 60_000)
    cluster.m1.alarm(AlarmAction.Deactivate, AlarmType.Corrupt, id)
    cluster.run(2 * HOUR)
    expect(alarms(cluster)).toEqual([[], [], []])
    cluster.m1.put('b')
    cluster.run(HOUR + 60_000)
    expect(alarms(cluster)).toEqual(onAllMembers(`${id}:2`))
  })

  test('is detected by the new leader after a leader change', () => {
    const cluster = createCluster({ ...AWAKE, corruptCheckMs: MINUTE })
    cluster.m1.put('a')
    corruptKey(cluster, cluster.m2, 'a')
    const { id } = cluster.m2
    cluster.run(MINUTE / 2)
    cluster.m1.partition()
    cluster.run(MINUTE)
    cluster.m1.heal()
    cluster.m3.put('b')
    cluster.run(2 * MINUTE)
    expect(alarms(cluster)).toEqual(onAllMembers(`${id}:2`))
  })
})

test('a check runs in slices between writes and compactions without a false alarm', () => {
  const cluster = createCluster({ ...AWAKE, corruptCheckMs: 5000 })
  for (let n = 0; n < 40; n++) cluster.m1.call(manyPuts(100, (i) => `k${n}.${i}`))
  for (let n = 0; n < 200; n++) {
    cluster.roundRobin(n).put('x')
    cluster.run(77)
    if (n % 10 === 9) cluster.m1.compact((cluster.m1.inspection?.revision ?? 0) - 5)
  }
  expect(completedChecks(cluster)).toBeGreaterThanOrEqual(2)
  expect(alarms(cluster)).toEqual([[], [], []])
})

test('a check reads many versions per row on each member', () => {
  const cluster = createCluster({ ...AWAKE, corruptCheckMs: 60_000 })
  for (let n = 0; n < 40; n++) cluster.m1.call(manyPuts(100, (i) => `k${n}.${i}`))
  cluster.run(1000)
  const before = cluster.members.map((node) => node.disk.rows.read)
  cluster.run(120_000)
  expect(completedChecks(cluster)).toBe(1)
  cluster.members.forEach((node, i) => {
    const read = node.disk.rows.read - (before[i] ?? 0)
    expect(read).toBeGreaterThan(3)
    expect(read).toBeLessThan(60)
  })
})

test('a cluster without a quorum gives up the check and sleeps', () => {
  const cluster = createCluster()
  cluster.m1.put('a')
  cluster.run(20_000)
  cluster.evict()
  for (const member of [cluster.m2, cluster.m3]) member.takeOffline()
  cluster.run(2 * HOUR)
  expect(cluster.m1.node.timers).toBe(0)
  const { steps } = cluster
  cluster.run(100 * HOUR)
  expect(cluster.steps - steps).toBe(0)
})
