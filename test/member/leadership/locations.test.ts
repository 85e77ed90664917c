import { expect, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'

function clusterIn(...colos: readonly (string | null)[]): Cluster {
  const cluster = new Cluster({ seed: 5 })
  cluster.evict()
  cluster.members.forEach(({ node }, i) => {
    node.colo = colos[i] ?? null
  })
  // Keep the cluster awake long enough for all lookups to finish.
  for (let n = 0; n < 5; n++) {
    cluster.m1.put('a')
    cluster.run(500)
  }
  return cluster
}

/** Returns the leader's metric lines for one family. */
function metric({ leader }: Cluster, family: string): string[] {
  return leader
    .metricsText()
    .split('\n')
    .filter((line) => line.startsWith(family))
}

const warnings = (cluster: Cluster) =>
  cluster.log.filter((line) => line.includes('voters share a data center'))

test('the leader reports the data center of every member', () => {
  const cluster = clusterIn('AMS', 'SJC', 'NRT')
  expect(metric(cluster, 'quorate_member_colo')).toEqual(
    [
      'quorate_member_colo{member="m1",colo="AMS"} 1',
      'quorate_member_colo{member="m2",colo="SJC"} 1',
      'quorate_member_colo{member="m3",colo="NRT"} 1',
    ].sort((a, b) => sortPosition(cluster, a) - sortPosition(cluster, b)),
  )
  expect(metric(cluster, 'quorate_voters_sharing_colo')).toEqual(['quorate_voters_sharing_colo 0'])
  expect(warnings(cluster)).toEqual([])
})

/** Returns the sort position of a line. Members are listed in order of ID. */
function sortPosition(cluster: Cluster, line: string): number {
  const ids = cluster.members.map((m) => m.id)
  const index = Number(/member="m(\d)"/.exec(line)?.[1]) - 1
  return ids.toSorted((a, b) => (a < b ? -1 : 1)).indexOf(ids[index] ?? 0n)
}

test('two voters in one data center are counted and logged once', () => {
  const cluster = clusterIn('AMS', 'SJC', 'AMS')
  expect(metric(cluster, 'quorate_voters_sharing_colo')).toEqual(['quorate_voters_sharing_colo 2'])
  const logged = warnings(cluster).filter(
    (line) => line.includes('log warn') && line.includes(cluster.leader.object),
  )
  expect(logged.length).toBe(1)
  expect(logged[0]).toContain('AMS: ')
})

test('a failed, hanging or invalid lookup reports no location and does not affect writes', () => {
  const cluster = clusterIn(null, '', 'x"} 1\nfaked')
  expect(metric(cluster, 'quorate_member_colo')).toEqual([])
  cluster.m2.put('a')
})

test('the location is looked up once per incarnation and keeps no member awake', () => {
  const cluster = clusterIn('AMS', 'SJC', 'NRT')
  const lookups = cluster.locationLookups
  expect(lookups).toBe(3)
  cluster.run(20_000)
  const { steps } = cluster
  cluster.run(600_000)
  expect(cluster.steps).toBe(steps)
  cluster.m1.put('a')
  cluster.run(20_000)
  expect(cluster.locationLookups).toBe(3)
  cluster.evict()
  cluster.run(600_000)
  expect(cluster.locationLookups).toBe(3)
})
