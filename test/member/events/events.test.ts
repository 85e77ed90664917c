import { afterEach, describe, expect, test } from 'vitest'
import { MAX_CHANGE_EVENTS } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { toNumber } from '../../../src/proto/int64.ts'
import { addUser, createAuthCluster } from '../../harness/auth-cluster.ts'
import { rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { type CallMetadata, compact, Method } from '../../harness/requests.ts'

const { Events, LeaderEvent } = quorate.member
const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

function createCluster(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(3, config)
  clusters.push(cluster)
  return cluster
}

const events = (member: ClusterMember, credentials: CallMetadata = {}) =>
  Events.decode(member.call({ method: Method.EVENTS, ...credentials }).body ?? new Uint8Array(0))

/** Returns the member's leadership events, oldest first. */
const leaders = (member: ClusterMember) =>
  events(member).leaders.map(({ cause, member: other, term }) =>
    [LeaderEvent.Cause[cause ?? 0], other, toNumber(term)].join(' ').replace('  ', ' '),
  )

const changes = (member: ClusterMember) => events(member).changes.map(({ change }) => change)

describe('leadership events', () => {
  test('a new cluster has none', () => {
    const { members } = createCluster()
    for (const member of members) expect(leaders(member)).toEqual([])
  })

  test('a new leader records which member handed over or went silent', () => {
    const cluster = createCluster()
    const { leader: first, follower: second } = cluster
    first.moveLeader(second.id)
    expect(leaders(second)).toEqual([`HANDOVER ${first.name} ${second.term}`])
    second.kill(60_000)
    cluster.until(() => cluster.leaderOrNull !== null && cluster.leader.name !== second.name)
    const third = cluster.leader
    const expected = `TIMEOUT ${second.name} ${third.term}`
    expect(leaders(third).at(-1)).toBe(expected)
    third.evict()
    expect(leaders(third).at(-1)).toBe(expected)
  })

  test('a partitioned leader records that it lost its quorum', () => {
    const cluster = createCluster()
    const { leader } = cluster
    const { term } = leader
    leader.partition()
    cluster.until(() => !leader.isLeader)
    expect(leaders(leader)).toEqual([`NO_MAJORITY ${term}`])
  })

  test('sleeping and waking records no event', () => {
    const cluster = createCluster({ sleepAfterTicks: 10 })
    cluster.m1.put('a')
    cluster.until(() => cluster.asleep)
    cluster.evict()
    cluster.m2.put('a')
    for (const member of cluster.members) expect(events(member).version).toBe(0)
  })
})

describe('an audited change', () => {
  const change = (name: string) => ({ audited: true, change: `{"change":"${name}"}` })

  test('is recorded with user and time by the member that received it, unless it is rejected', () => {
    const { cluster, root, ann } = createAuthCluster()
    clusters.push(cluster)
    const { m1, now: before } = cluster
    m1.call({ ...addUser('bob', root), ...change('user_add') })
    const deniedCall = () => m1.call({ ...addUser('eve', ann), ...change('denied') })
    expect(rejectionMessage(deniedCall)).toBe('etcdserver: permission denied')
    const all = events(m1, root).changes
    expect(all).toMatchObject([{ user: 'root', change: '{"change":"user_add"}' }])
    expect(toNumber(all[0]?.time)).toBeGreaterThanOrEqual(before)
  })

  test('is also recorded if it recovers the cluster', () => {
    const { m1, m2, m3 } = createCluster()
    for (const member of [m2, m3]) member.kill()
    m1.call({ method: Method.RECOVER, timeoutMs: 7000, ...change('recover') })
    expect(changes(m1)).toEqual(['{"change":"recover"}'])
  })

  test('is visible only to root', () => {
    const { cluster, ann } = createAuthCluster()
    clusters.push(cluster)
    const denied = 'etcdserver: permission denied'
    expect(rejectionMessage(() => events(cluster.m1, ann))).toBe(denied)
    expect(rejectionMessage(() => events(cluster.m1))).toMatch(/user name is empty/)
  })

  test(`is kept among the last ${MAX_CHANGE_EVENTS}, with only the latest compaction`, () => {
    const { m1 } = createCluster()
    const names = Array.from({ length: MAX_CHANGE_EVENTS }, (_, i) => `user${i}`)
    m1.call({ ...addUser('first'), ...change('first') })
    for (const name of names.slice(1)) m1.call({ ...addUser(name), ...change(name) })
    expect(changes(m1)).toHaveLength(MAX_CHANGE_EVENTS)
    for (let i = 0; i < 3; i++) {
      const revision = m1.put('a')
      m1.call({ ...compact(revision), ...change(`compact ${i}`) })
    }
    const kept = changes(m1)
    expect(kept).toHaveLength(MAX_CHANGE_EVENTS)
    expect(kept[0]).toContain('user1')
    expect(kept.filter((entry) => entry?.includes('compact'))).toEqual(['{"change":"compact 2"}'])
  })
})
