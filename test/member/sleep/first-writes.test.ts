// @module-tag slow
import { expect, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'
import { seeds } from '../../harness/seed.ts'

const RTT = 200
const SEEDS = seeds(6, 30)

/** Returns a cluster that has slept and been evicted. */
function evictedCluster(size: number, seed: number): Cluster {
  const cluster = new Cluster({ size, seed, latencyMs: RTT / 2 })
  cluster.m1.put('a')
  cluster.sleep()
  cluster.evict()
  return cluster
}

test('the first write at a follower of five evicted members takes three round trips', () => {
  const ms = SEEDS.map((seed) => {
    const cluster = evictedCluster(5, seed)
    return cluster.timed(() => cluster.m2.put('b'))
  })
  expect(Math.round(ms.reduce((sum, n) => sum + n, 0) / ms.length / RTT)).toBe(3)
})

test('the first write to seven evicted members does not wait for three that hang', () => {
  for (const seed of SEEDS) {
    const cluster = evictedCluster(7, seed)
    for (const name of ['m2', 'm3', 'm4']) cluster.member(name).partition()
    expect(cluster.timed(() => cluster.member('m7').put('b'))).toBeLessThan(2000)
  }
})
