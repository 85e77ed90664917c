// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { RESERVE_ROW_BYTES } from '../../../src/limits.ts'
import { requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { alarm, put } from '../../harness/requests.ts'

const { Get, Deactivate } = AlarmAction

function createCluster(maxBytes: number, size = 3): Cluster {
  const cluster = new Cluster({ size })
  onTestFinished(() => cluster.dispose())
  for (const { disk } of cluster.members) disk.maxBytes = maxBytes
  return cluster
}

/** Writes until the cluster reports `noSpace`. Returns the acknowledged keys. */
function fill(cluster: Cluster, valueBytes: number, at = cluster.members): string[] {
  const keys: string[] = []
  for (let i = 0; i < 5000; i++) {
    const response = cluster.callWithFailover(put(`k${i}`, new Uint8Array(valueBytes)), at)
    if (response?.reason === 'noSpace') {
      cluster.run(5000)
      return keys
    }
    if (response !== null && !response.code) keys.push(`k${i}`)
  }
  throw new Error('the database did not fill up')
}

function disarm(cluster: Cluster): void {
  for (const active of cluster.m1.alarm(Get, AlarmType.None)) {
    const member = BigInt(active.split(':')[0] ?? '')
    requireOk(cluster.callWithFailover(alarm(Deactivate, AlarmType.NoSpace, member)))
  }
}

const reserved = (m: ClusterMember): number => m.disk.size - Number(m.status().dbSize)

test.each([
  [4e6, 50_000, 3],
  [6.5e6, 4000, 3],
  [12e6, 1_000_000, 3],
  [4e6, 50_000, 1],
])('a limit of %i bytes acts like NOSPACE (%i-byte values, %i members)', (max, bytes, size) => {
  const cluster = createCluster(max, size)
  const { m1 } = cluster
  m1.grant(1, 3600)
  m1.put('leased', 'v', { lease: 1 })
  const keys = fill(cluster, bytes)
  expect(cluster.members.flatMap((m) => m.aborts).join()).toContain('SQLITE_FULL')
  expect(m1.alarm(Get, AlarmType.NoSpace)).not.toEqual([])

  // Rejected writes must not use up the released space.
  for (let i = 0; i < 60; i++)
    expect(cluster.roundRobin(i).tryCall(put('x', new Uint8Array(200_000)))?.reason).toBe('noSpace')
  for (const member of cluster.members) {
    expect(member.get('leased')).toBe('v')
    for (const key of keys.slice(-3)) expect(member.get(key)).toHaveLength(bytes)
  }
  cluster.sleep(60_000)
  cluster.evict()
  m1.revoke(1)
  expect(m1.del('k', { rangeEnd: 'l' })).toBeGreaterThanOrEqual(keys.length)
  m1.compact(m1.revision, { physical: true })
  cluster.run(30_000)
  disarm(cluster)
  m1.put('after')
  cluster.run(1000)
  expect(m1.alarm(Get, AlarmType.None)).toEqual([])
  for (const member of cluster.members) expect(reserved(member)).toBeGreaterThan(0)
})

test('the alarm returns if it is disarmed before there is space for the reserve', () => {
  const cluster = createCluster(4e6)
  const { m1 } = cluster
  const keys = fill(cluster, 50_000)
  for (const { disk } of cluster.members) disk.maxBytes = 3e6
  for (const member of cluster.members) member.tryCall(put('x'))
  cluster.run(5000)
  disarm(cluster)
  cluster.run(10_000)
  expect(m1.alarm(Get, AlarmType.NoSpace)).not.toEqual([])
  expect(m1.del('k', { rangeEnd: 'l' })).toBeGreaterThanOrEqual(keys.length)
})

test('a member that aborted too often to raise the alarm accepts writes after a disarm', () => {
  const cluster = createCluster(4e6, 1)
  const { m1 } = cluster
  fill(cluster, 50_000)
  Object.assign(m1.node.crashes ?? {}, { full: 10 })
  expect(m1.liveEngine.quota.isFull).toBe(true)
  m1.disk.maxBytes = 1e9
  disarm(cluster)
  m1.put('after')
  expect(m1.alarm(Get, AlarmType.None)).toEqual([])
})

test('a follower that fills up raises the alarm although it receives no calls', () => {
  const cluster = createCluster(1e9)
  const { m1, m3 } = cluster
  m3.disk.maxBytes = 3e6
  const last = fill(cluster, 50_000, [m1]).at(-1) ?? ''
  expect(m1.alarm(Get, AlarmType.NoSpace)).toEqual([`${m3.id}:${AlarmType.NoSpace}`])
  expect(m3.get(last)).toHaveLength(50_000)
})

test('a small cluster reserves nothing, and the reserve does not count against the quota', () => {
  const cluster = new Cluster({ config: { quotaBytes: 3e6 } })
  onTestFinished(() => cluster.dispose())
  const { m1 } = cluster
  for (let i = 0; i < 100; i++) m1.put(`small${i}`)
  expect(reserved(m1)).toBe(0)
  fill(cluster, 50_000)
  expect(Number(m1.status().dbSize)).toBeGreaterThan(3e6 - 100_000)
  expect(reserved(m1)).toBeGreaterThan(3e6 - 3 * RESERVE_ROW_BYTES)
})
