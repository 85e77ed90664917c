import { afterEach, expect, test } from 'vitest'
import { STALLED_MS } from '../../../src/base/memory-budget.ts'
import { MEMBER_OVERHEAD_BYTES } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'

const MiB = 2 ** 20
const VALUE = 'x'.repeat(300_000)

let cluster: Cluster
afterEach(() => cluster.dispose())

function write(member: ClusterMember): void {
  for (let i = 0; i < 10; i++) member.put(`k${i}`, VALUE)
}

test('caches count against the budget and are evicted when a caller needs the memory', () => {
  cluster = Cluster.single()
  const { m1 } = cluster
  write(m1)
  cluster.run(3 * STALLED_MS)
  const { memory } = m1.instance
  expect(memory.used).toBeGreaterThan(10 * VALUE.length)
  const caller = memory.open({ pool: 'other', name: '' })
  const elsewhere = memory.open({ pool: 'third', name: '' })
  elsewhere.resize(10 * MiB)
  expect(caller.tryResize(55 * MiB)).toBe(true)
  elsewhere.release()
  expect(m1.liveEngine.log.cacheBytes).toBe(0)
  expect(memory.used - caller.bytes).toBeLessThan(2 * MEMBER_OVERHEAD_BYTES)
  caller.release()
  expect(m1.get('k0')).toBe(VALUE)
})

test('a follower and a leader whose budgets are full still replicate, without caches', {
  tags: 'slow',
}, () => {
  cluster = Cluster.alwaysAwake(1)
  const { leader } = cluster
  const [full, caller] = cluster.bothFollowers
  for (const { instance } of [leader, full])
    instance.memory.open({ pool: 'other', name: '' }).resize(instance.memory.limit)
  write(caller)
  cluster.run(1000)
  for (const member of [leader, full]) {
    expect(member.revision).toBe(caller.revision)
    expect(member.liveEngine.log.cacheBytes).toBeLessThan(VALUE.length)
  }
})
