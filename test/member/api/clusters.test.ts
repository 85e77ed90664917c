// @module-tag slow
import { describe, expect, onTestFinished, test } from 'vitest'
import { WIPE_ATTEMPTS } from '../../../src/limits.ts'
import { clusterId } from '../../../src/types.ts'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { fixedId, Method, put } from '../../harness/requests.ts'
import {
  addCluster,
  addedMember,
  bootstrap,
  bootstrapCall,
  createChange,
  defaultMembers,
  deleteCluster,
  listChange,
  markReady,
  membersOf,
  readList,
  register,
  storedNames,
} from './clusters.ts'

const DELETED = '5 quorate: cluster "prod" was deleted'
const TOMBSTONE = ['member.departed']
const HOUR = 3_600_000

type Three = [ClusterMember, ClusterMember, ClusterMember]

describe('a named cluster', () => {
  test('has its own members, keys and ID, and is listed on every member of the default cluster', () => {
    const cluster = new Cluster()
    const a = addCluster(cluster, 'a')
    const b = addCluster(cluster, 'b', ['m1', 'm2', 'm3'])
    const [a1] = membersOf(cluster, a) as Three
    const [b1] = membersOf(cluster, b) as Three
    a1.put('k1')
    b1.put('k2')
    cluster.m1.put('k3')
    cluster.run(1000)
    for (const m of membersOf(cluster, a)) expect(m.keys('k', 'l')).toEqual(['k1'])
    for (const m of membersOf(cluster, b)) expect(m.keys('k', 'l')).toEqual(['k2'])
    for (const m of defaultMembers(cluster)) expect(m.keys('k', 'l')).toEqual(['k3'])
    for (const m of defaultMembers(cluster)) {
      const { clusters } = readList(cluster, '', m)
      expect(clusters.map((c) => [c.name, c.generation, c.ready])).toEqual([
        ['default', 0, true],
        ['a', 1, true],
        ['b', 2, true],
      ])
      expect(new Set(clusters.map((c) => c.id)).size).toBe(3)
      expect(clusters.every((c) => c.id !== 0n)).toBe(true)
    }
  })

  test('does not serve the cluster list', () => {
    const cluster = new Cluster()
    const [a1] = membersOf(cluster, addCluster(cluster, 'a')) as Three
    const result = callOutcome(() => a1.call({ method: Method.CLUSTER_LIST }))
    expect(result).toBe('9 quorate: only the default cluster stores the cluster list')
  })

  test('accepts a watch verified for this cluster, even after a sleep, and rejects those for others', () => {
    const cluster = new Cluster()
    const [m1] = membersOf(cluster, addCluster(cluster, 'prod')) as Three
    m1.call({ method: Method.AUTH_BOOTSTRAP, body: Buffer.from('$hash') })
    const create = { create_request: { key: 'aw==' } }
    const verifiedFor = (cluster: string) => ({ verified: { user: 'root', revision: 0, cluster } })
    const socket = m1.watchAs(verifiedFor('prod.1'), create)
    const foreign = ['', 'default', 'prod', 'prod.2'].map((cluster) =>
      m1.watchAs(verifiedFor(cluster), create),
    )
    cluster.run(20_000)
    for (const { received } of foreign) expect(received.join()).toContain('"canceled":true')
    expect(socket.received).toHaveLength(1)
    m1.evict()
    m1.sendOnWatch(socket, create)
    cluster.run(1000)
    expect(socket.received).toHaveLength(2)
    expect(socket.received.join()).not.toContain('canceled')
  })

  test('stays listed after all members are evicted', () => {
    const cluster = new Cluster()
    addCluster(cluster, 'a')
    for (const m of defaultMembers(cluster)) m.evict()
    expect(readList(cluster).clusters.map((c) => c.name)).toEqual(['default', 'a'])
  })

  test('is listed on a member that catches up from a snapshot', () => {
    const cluster = Cluster.alwaysAwake(3, { log: { tailRows: 4, tailBytes: 1, rowBytes: 256 } })
    onTestFinished(() => cluster.dispose())
    const { leader, follower: behind } = cluster
    behind.partition()
    leader.call(listChange(createChange('a', ['m1'])))
    for (let i = 0; i < 50; i++) leader.put(`k${i}`)
    expect(leader.liveEngine.log.firstIndex()).toBeGreaterThan(behind.liveEngine.log.lastIndex())
    behind.heal()
    cluster.run(5000)
    expect(behind.engine?.clusters.list).toEqual(leader.liveEngine.clusters.list)
    behind.evict()
    cluster.run(5000)
    expect(behind.engine?.clusters.list.clusters.map((c) => c.name)).toEqual(['a'])
  })

  test('costs nothing while idle: both clusters sleep and set no alarm', () => {
    const cluster = new Cluster()
    const [a1] = membersOf(cluster, addCluster(cluster, 'a')) as Three
    cluster.run(20_000)
    const before = [cluster.messages, cluster.alarmsSet, cluster.wakes]
    cluster.run(24 * HOUR)
    expect([cluster.messages, cluster.alarmsSet, cluster.wakes]).toEqual(before)
    // A call to one cluster does not wake the other.
    a1.put('k')
    cluster.run(20_000)
    expect(defaultMembers(cluster).every(({ node }) => node.timers === 0)).toBe(true)
    expect(cluster.wakes - (before[2] ?? 0)).toBe(3)
    // Neither does the cluster lookup that a newly started edge makes.
    readList(cluster, 'a', cluster.m2)
    expect(cluster.wakes - (before[2] ?? 0)).toBe(3)
  })
})

describe('a deleted cluster', () => {
  test('leaves a tombstone on each member, and a new cluster with its name uses new objects', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    for (const m of membersOf(cluster, old)) m.put('k')
    expect(deleteCluster(cluster, 'prod')).toEqual({ lastGeneration: 1, clusters: [], deleted: [] })
    const fresh = addCluster(cluster, 'prod')
    expect(fresh.generation).toBe(2)
    expect(fresh.id).not.toBe(old.id)
    cluster.run(2000)
    for (const m of membersOf(cluster, old)) {
      expect(storedNames(m)).toEqual(TOMBSTONE)
      expect(callOutcome(() => m.put('x'))).toBe(DELETED)
      expect(callOutcome(() => m.keys('k', 'l'))).toBe(DELETED)
      m.evict()
      expect(
        callOutcome(() => m.keys('k', 'l')),
        'after a sleep',
      ).toBe(DELETED)
    }
    expect(
      callOutcome(() => bootstrap(cluster, old)),
      'a delayed create call',
    ).toBe(DELETED)
    for (const m of membersOf(cluster, fresh)) expect(m.keys('k', 'l')).toEqual([])
  })

  test('leaves only tombstones, even if the members are evicted and never called again', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const members = membersOf(cluster, old)
    for (const m of members) m.put('k')
    const killed = new Set<ClusterMember>()
    cluster.afterEvent = (m) => {
      if (!members.includes(m) || killed.has(m) || !storedNames(m).includes('member.departed'))
        return
      killed.add(m)
      m.node.terminate('eviction')
    }
    deleteCluster(cluster, 'prod')
    expect(killed.size).toBe(3)
    cluster.run(120_000)
    expect(members.map((m) => storedNames(m))).toEqual([TOMBSTONE, TOMBSTONE, TOMBSTONE])
    expect(members.map(({ disk }) => disk.alarm)).toEqual([null, null, null])
  })

  test('fails pending calls and closes watches with a reason', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const [, second, third] = membersOf(cluster, old) as Three
    const socket = second.watch({ create_request: { key: 'aw==' } })
    cluster.run(1000)
    // This write stays pending because its member is partitioned.
    second.partition()
    third.partition()
    const waiting = second.send(put('k'))
    cluster.run(1000)
    second.heal(defaultMembers(cluster))
    deleteCluster(cluster, 'prod')
    const deleted = {
      code: 5,
      message: 'quorate: cluster "prod" was deleted',
      unknown: true,
    }
    expect(waiting.response).toMatchObject(deleted)
    expect(socket.received.at(-1)).toContain('cluster \\"prod\\" was deleted')
    expect(socket.closed).not.toBeNull()
  })

  test('also wipes added members that the list does not know about', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const nodes = membersOf(cluster, old)
    const id = cluster.add('m4', { at: nodes })
    cluster.run(10_000)
    const m4 = addedMember(cluster, old, 'm4', id)
    m4.put('k')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
    cluster.run(2000)
    for (const m of [...nodes, m4]) expect(storedNames(m)).toEqual(TOMBSTONE)
  })

  test('also wipes a member that was removed earlier', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const [removed, ...others] = membersOf(cluster, old) as Three
    cluster.remove(others[0].idOf('m1'), others)
    cluster.run(10_000)
    expect(callOutcome(() => removed.keys('k', 'l'))).toBe('14 etcdserver: server stopped')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
    expect(callOutcome(() => removed.keys('k', 'l'))).toBe(DELETED)
  })
})

test('deleting a cluster that was recovered from one member also wipes its former members', () => {
  const cluster = new Cluster()
  const record = addCluster(cluster, 'prod')
  const nodes = membersOf(cluster, record)
  const [m1, m2, m3] = nodes as Three
  m1.put('k')
  cluster.run(5000)
  m2.partition()
  m3.partition()
  m1.call({ method: Method.RECOVER, timeoutMs: 30_000 })
  expect(m1.incarnation?.member).toBeDefined()
  expect(
    callOutcome(() => bootstrap(cluster, record)),
    'a delayed create call still refers to the same cluster',
  ).toBe('ok')
  for (const m of [m2, m3]) m.heal()
  // Keep m1's own removal notices from reaching them before the deletion does.
  for (const m of [m2, m3]) cluster.net.blocked.add(`${m1.object}>${m.object}`)
  const id = cluster.add('m4', { at: [m1] })
  cluster.run(10_000)
  const m4 = addedMember(cluster, record, 'm4', id)
  m4.put('k4')
  expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
  cluster.run(2000)
  for (const m of [...nodes, m4]) expect(storedNames(m)).toEqual(TOMBSTONE)
})

const DELAYS_MS = [0, 5, 10, 15, 20, 25, 30, 35, 40, 50, 60, 80, 100]

describe('cluster creation', () => {
  test('resumes after any step', () => {
    const cluster = new Cluster()
    const first = register(cluster, 'prod')
    expect(register(cluster, 'prod')).toEqual(first)
    bootstrap(cluster, first)
    expect(register(cluster, 'prod')).toEqual(first)
    bootstrap(cluster, first)
    markReady(cluster, first)
    markReady(cluster, first)
    expect(callOutcome(() => register(cluster, 'prod'))).toBe(
      '6 quorate: cluster prod already exists',
    )
    expect(callOutcome(() => register(cluster, 'prod', ['m1']))).toBe(
      '6 quorate: cluster prod already exists',
    )
  })

  test.each(DELAYS_MS)(
    'succeeds on retry if the first member crashes %i ms after the create call',
    (ms) => {
      const cluster = new Cluster()
      const record = register(cluster, 'prod')
      const [m1] = membersOf(cluster, record) as Three
      m1.send(bootstrapCall(record))
      cluster.run(ms)
      m1.crash()
      let result = callOutcome(() => bootstrap(cluster, record))
      for (let i = 0; i < 5 && result !== 'ok'; i++) {
        cluster.run(1000)
        result = callOutcome(() => bootstrap(cluster, record))
      }
      expect(result).toBe('ok')
      markReady(cluster, record)
      for (const m of membersOf(cluster, record)) m.put(`k-${m.object}`)
      cluster.run(2000)
      for (const m of membersOf(cluster, record)) expect(m.keys('k', 'l')).toHaveLength(3)
    },
  )

  test.each(DELAYS_MS)(
    "is recorded once if the default cluster's leader crashes %i ms after the request",
    (ms) => {
      const cluster = new Cluster()
      cluster.m1.put('k')
      const leader = cluster.leader
      const other = defaultMembers(cluster).find((m) => m !== leader) as ClusterMember
      const call = listChange(createChange('prod'), { requestId: fixedId(5), timeoutMs: 7000 })
      other.send(call)
      cluster.run(ms)
      leader.kill(600_000)
      other.call({ ...call, retry: true })
      const { clusters } = readList(cluster, 'prod', other)
      expect(clusters).toMatchObject([{ name: 'prod', generation: 1, ready: false }])
      expect(readList(cluster, '', other).lastGeneration).toBe(1)
    },
  )

  test('can be canceled halfway, and then never creates the members', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ clusters: [], deleted: [] })
    for (const m of membersOf(cluster, record)) expect(storedNames(m)).toEqual(TOMBSTONE)
    expect(callOutcome(() => bootstrap(cluster, record))).toBe(DELETED)
    expect(callOutcome(() => markReady(cluster, record))).toBe(
      '10 quorate: the cluster was deleted while it was being created',
    )
  })

  test('stores nothing until all members are reachable', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    const [m1, m2] = membersOf(cluster, record) as Three
    m2.partition()
    expect(callOutcome(() => bootstrap(cluster, record))).toContain(
      '14 quorate: initial member m2 is unreachable',
    )
    expect(storedNames(m1)).toEqual([])
    m2.heal()
    bootstrap(cluster, record)
  })

  test('does not take over an object that belongs to another cluster', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    const [m1] = membersOf(cluster, record) as Three
    bootstrap(cluster, { ...record, id: clusterId(record.id + 1n) })
    expect(callOutcome(() => bootstrap(cluster, record))).toBe(
      '9 quorate: the first initial member already belongs to another cluster',
    )
    // Deleting this cluster does not wipe that object either.
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [{ name: 'prod' }] })
    m1.put('k')
  })
})

describe('cluster deletion', () => {
  test.each([0, 1, 2, 5, 10, 20, 40, 80, 160])(
    'completes if the leader crashes %i ms after it starts',
    (ms) => {
      const cluster = new Cluster()
      const record = addCluster(cluster, 'prod')
      const [, m2] = membersOf(cluster, record) as Three
      m2.put('k')
      const leader = cluster.leader
      const other = defaultMembers(cluster).find((m) => m !== leader) as ClusterMember
      const deletion = other.send(listChange({ kind: 'remove', name: 'prod' }, { timeoutMs: 7000 }))
      cluster.run(15 + ms)
      leader.kill(600_000)
      cluster.run(60_000)
      const { clusters } = readList(cluster, 'prod', other)
      if (deletion.response === undefined || clusters.length > 0)
        callOutcome(() => deleteCluster(cluster, 'prod'))
      cluster.run(2000)
      expect(readList(cluster, 'prod')).toMatchObject({ clusters: [], deleted: [] })
      for (const m of membersOf(cluster, record)) expect(storedNames(m)).toEqual(TOMBSTONE)
    },
  )

  test('wipes unreachable members once they return, and lets the cluster sleep meanwhile', () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [, m2, m3] = membersOf(cluster, record) as Three
    m2.partition()
    m3.partition()
    expect(deleteCluster(cluster, 'prod')).toMatchObject({
      clusters: [],
      deleted: [{ name: 'prod', attempts: 1 }],
    })
    const fresh = addCluster(cluster, 'prod')
    cluster.run(30_000)
    expect(
      defaultMembers(cluster).every(({ node }) => node.timers === 0),
      'asleep between two rounds',
    ).toBe(true)
    for (const m of [m2, m3]) m.heal()
    expect(storedNames(m2).length).toBeGreaterThan(1)
    cluster.run(10 * 60_000)
    for (const m of [m2, m3]) expect(storedNames(m)).toEqual(TOMBSTONE)
    expect(readList(cluster, 'prod')).toMatchObject({ deleted: [] })
    for (const m of membersOf(cluster, fresh)) expect(m.keys('k', 'l')).toEqual([])
  })

  test('continues after all members are evicted and the leader is lost', () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [, m2] = membersOf(cluster, record) as Three
    m2.partition()
    deleteCluster(cluster, 'prod')
    const leader = cluster.leader
    cluster.run(20_000)
    for (const m of defaultMembers(cluster)) m.evict()
    leader.kill(24 * HOUR)
    m2.heal()
    cluster.run(HOUR)
    expect(storedNames(m2)).toEqual(TOMBSTONE)
  })

  test(`stops after ${WIPE_ATTEMPTS} failed rounds, and resumes when it is requested again`, () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [, m2] = membersOf(cluster, record) as Three
    m2.partition()
    deleteCluster(cluster, 'prod')
    cluster.run(4 * 24 * HOUR)
    expect(readList(cluster, 'prod', cluster.m1).deleted).toMatchObject([
      { attempts: WIPE_ATTEMPTS },
    ])
    cluster.run(60_000)
    const before = [cluster.messages, cluster.alarmsSet, cluster.wakes]
    cluster.run(30 * 24 * HOUR)
    expect([cluster.messages, cluster.alarmsSet, cluster.wakes]).toEqual(before)
    m2.heal()
    cluster.run(24 * HOUR)
    expect(storedNames(m2).length).toBeGreaterThan(1)
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
    expect(storedNames(m2)).toEqual(TOMBSTONE)
  })

  test('reaches a missed member through its peers when a lease wakes it', () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [m1, m2] = membersOf(cluster, record) as Three
    m1.grant(0, 600)
    cluster.run(20_000)
    // Only the members of its own cluster can reach m2.
    m2.partition(defaultMembers(cluster))
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [{ name: 'prod' }] })
    expect(storedNames(m2).length).toBeGreaterThan(1)
    cluster.run(20 * 60_000)
    expect(storedNames(m2)).toEqual(TOMBSTONE)
  })
})
