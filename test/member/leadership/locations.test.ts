import { expect, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'

function cluster(...colos: readonly (string | null)[]): Cluster {
  const made = new Cluster({ seed: 5 })
  made.evict()
  made.members.forEach(({ node }, i) => {
    node.colo = colos[i] ?? null
  })
  // Keep the cluster awake long enough for all lookups to finish.
  for (let n = 0; n < 5; n++) {
    made.m1.put('a')
    made.run(500)
  }
  return made
}

/** Returns the leader's metric lines for one family. */
function metric({ leader }: Cluster, family: string): string[] {
  return leader
    .metricsText()
    .split('\n')
    .filter((line) => line.startsWith(family))
}

const warnings = (of: Cluster) =>
  of.log.filter((line) => line.includes('voters share a data centre'))

test('the leader reports the data center of every member', () => {
  const made = cluster('AMS', 'SJC', 'NRT')
  expect(metric(made, 'quorate_member_colo')).toEqual(
    [
      'quorate_member_colo{member="m1",colo="AMS"} 1',
      'quorate_member_colo{member="m2",colo="SJC"} 1',
      'quorate_member_colo{member="m3",colo="NRT"} 1',
    ].sort((a, b) => order(made, a) - order(made, b)),
  )
  expect(metric(made, 'quorate_voters_sharing_colo')).toEqual(['quorate_voters_sharing_colo 0'])
  expect(warnings(made)).toEqual([])
})

/** Returns the sort position of a line. Members are listed in order of ID. */
function order(of: Cluster, line: string): number {
  const ids = of.members.map((m) => m.id)
  const place = Number(/member="m(\d)"/.exec(line)?.[1]) - 1
  return ids.toSorted((a, b) => (a < b ? -1 : 1)).indexOf(ids[place] ?? 0n)
}

test('two voters in one data center are counted and logged once', () => {
  const made = cluster('AMS', 'SJC', 'AMS')
  expect(metric(made, 'quorate_voters_sharing_colo')).toEqual(['quorate_voters_sharing_colo 2'])
  const told = warnings(made).filter(
    (line) => line.includes('log warn') && line.includes(made.leader.object),
  )
  expect(told.length).toBe(1)
  expect(told[0]).toContain('AMS: ')
})

test('a failed, hanging or invalid lookup reports no location and does not affect writes', () => {
  const made = cluster(null, '', 'x"} 1\nfaked')
  expect(metric(made, 'quorate_member_colo')).toEqual([])
  made.m2.put('a')
})

test('the location is looked up once per incarnation and keeps no member awake', () => {
  const made = cluster('AMS', 'SJC', 'NRT')
  const asked = made.locationLookups
  expect(asked).toBe(3)
  made.run(20_000)
  const { steps } = made
  made.run(600_000)
  expect(made.steps).toBe(steps)
  made.m1.put('a')
  made.run(20_000)
  expect(made.locationLookups).toBe(3)
  made.evict()
  made.run(600_000)
  expect(made.locationLookups).toBe(3)
})
