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
  creation,
  defaultMembers,
  deleteCluster,
  listChange,
  making,
  markReady,
  membersOf,
  readList,
  register,
  storedNames,
} from './clusters.ts'

const DELETED = '5 quorate: cluster "prod" was deleted'
const GONE = ['member.departed']
const HOUR = 3_600_000

type Three = [ClusterMember, ClusterMember, ClusterMember]

describe('a cluster beside the default one', () => {
  test('has its own members, keys and id, and is on record at each member of the default cluster', () => {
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

  test('is not the place of the list', () => {
    const cluster = new Cluster()
    const [a1] = membersOf(cluster, addCluster(cluster, 'a')) as Three
    const said = callOutcome(() => a1.call({ method: Method.CLUSTER_LIST }))
    expect(said).toBe('9 quorate: the default cluster keeps the list of clusters')
  })

  test('a watch of who was verified for this very cluster goes on after a sleep; for another it never begins', () => {
    const cluster = new Cluster()
    const [m1] = membersOf(cluster, addCluster(cluster, 'prod')) as Three
    m1.call({ method: Method.AUTH_BOOTSTRAP, body: Buffer.from('$hash') })
    const create = { create_request: { key: 'aw==' } }
    const who = (cluster: string) => ({ verified: { user: 'root', revision: 0, cluster } })
    const socket = m1.watchAs(who('prod.1'), create)
    const foreign = ['', 'default', 'prod', 'prod.2'].map((cluster) =>
      m1.watchAs(who(cluster), create),
    )
    cluster.run(20_000)
    for (const { received: taken } of foreign) expect(taken.join()).toContain('"canceled":true')
    expect(socket.received).toHaveLength(1)
    m1.evict()
    m1.sendOnWatch(socket, create)
    cluster.run(1000)
    expect(socket.received).toHaveLength(2)
    expect(socket.received.join()).not.toContain('canceled')
  })

  test('the list outlives everybody’s memory', () => {
    const cluster = new Cluster()
    addCluster(cluster, 'a')
    for (const m of defaultMembers(cluster)) m.evict()
    expect(readList(cluster).clusters.map((c) => c.name)).toEqual(['default', 'a'])
  })

  test('the list comes with a snapshot', () => {
    const cluster = Cluster.alwaysAwake(3, { log: { tailRows: 4, tailBytes: 1, rowBytes: 256 } })
    onTestFinished(() => cluster.dispose())
    const { leader, follower: behind } = cluster
    behind.partition()
    leader.call(listChange(making('a', ['m1'])))
    for (let i = 0; i < 50; i++) leader.put(`k${i}`)
    expect(leader.liveReplica.log.firstIndex()).toBeGreaterThan(behind.liveReplica.log.lastIndex())
    behind.heal()
    cluster.run(5000)
    expect(behind.replica?.clusters.list).toEqual(leader.liveReplica.clusters.list)
    behind.evict()
    cluster.run(5000)
    expect(behind.replica?.clusters.list.clusters.map((c) => c.name)).toEqual(['a'])
  })

  test('costs nothing while nobody calls: default and the other sleep, no alarm is set', () => {
    const cluster = new Cluster()
    const [a1] = membersOf(cluster, addCluster(cluster, 'a')) as Three
    cluster.run(20_000)
    const before = [cluster.messages, cluster.alarmsSet, cluster.wakes]
    cluster.run(24 * HOUR)
    expect([cluster.messages, cluster.alarmsSet, cluster.wakes]).toEqual(before)
    // A call to the one wakes nobody of the other.
    a1.put('k')
    cluster.run(20_000)
    expect(defaultMembers(cluster).every(({ node }) => node.timers === 0)).toBe(true)
    expect(cluster.wakes - (before[2] ?? 0)).toBe(3)
    // Nor does the question where a cluster is, as an edge asks it that has just begun.
    readList(cluster, 'a', cluster.m2)
    expect(cluster.wakes - (before[2] ?? 0)).toBe(3)
  })
})

describe('a cluster that is deleted', () => {
  test('leaves a row at each member, which says so to callers; one of the same name has other objects', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    for (const m of membersOf(cluster, old)) m.put('k')
    expect(deleteCluster(cluster, 'prod')).toEqual({ lastGeneration: 1, clusters: [], deleted: [] })
    const fresh = addCluster(cluster, 'prod')
    expect(fresh.generation).toBe(2)
    expect(fresh.id).not.toBe(old.id)
    cluster.run(2000)
    for (const m of membersOf(cluster, old)) {
      expect(storedNames(m)).toEqual(GONE)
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
      'a create call that was held up',
    ).toBe(DELETED)
    for (const m of membersOf(cluster, fresh)) expect(m.keys('k', 'l')).toEqual([])
  })

  test('leaves nothing else, though members lose their memory first and nobody calls them', () => {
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
    expect(members.map((m) => storedNames(m))).toEqual([GONE, GONE, GONE])
    expect(members.map(({ disk }) => disk.alarm)).toEqual([null, null, null])
  })

  test('ends what waits, and watches with a reason', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const [, second, third] = membersOf(cluster, old) as Three
    const socket = second.watch({ create_request: { key: 'aw==' } })
    cluster.run(1000)
    // A write that waits, since its member is alone.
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
    expect(socket.received.at(-1)).toContain('prod was deleted')
    expect(socket.closed).not.toBeNull()
  })

  test('takes along the members that were added, whom only it knew', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const nodes = membersOf(cluster, old)
    const id = cluster.add('m4', { at: nodes })
    cluster.run(10_000)
    const m4 = addedMember(cluster, old, 'm4', id)
    m4.put('k')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
    cluster.run(2000)
    for (const m of [...nodes, m4]) expect(storedNames(m)).toEqual(GONE)
  })

  test('a member that was removed before is told as well', () => {
    const cluster = new Cluster()
    const old = addCluster(cluster, 'prod')
    const [gone, ...others] = membersOf(cluster, old) as Three
    cluster.remove(others[0].idOf('m1'), others)
    cluster.run(10_000)
    expect(callOutcome(() => gone.keys('k', 'l'))).toBe('14 etcdserver: server stopped')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
    expect(callOutcome(() => gone.keys('k', 'l'))).toBe(DELETED)
  })
})

test('a cluster that began anew from one member is deleted with those it left behind', () => {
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
    'a create call that was held up: it is the same cluster still',
  ).toBe('ok')
  for (const m of [m2, m3]) m.heal()
  // Its own word, that they are none of it any more, must not reach them first.
  for (const m of [m2, m3]) cluster.net.blocked.add(`${m1.object}>${m.object}`)
  const id = cluster.add('m4', { at: [m1] })
  cluster.run(10_000)
  const m4 = addedMember(cluster, record, 'm4', id)
  m4.put('k4')
  expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [] })
  cluster.run(2000)
  for (const m of [...nodes, m4]) expect(storedNames(m)).toEqual(GONE)
})

const MOMENTS = [0, 5, 10, 15, 20, 25, 30, 35, 40, 50, 60, 80, 100]

describe('interrupted', () => {
  test('a creation goes on where it stopped, whatever was done', () => {
    const cluster = new Cluster()
    const first = register(cluster, 'prod')
    expect(register(cluster, 'prod')).toEqual(first)
    bootstrap(cluster, first)
    expect(register(cluster, 'prod')).toEqual(first)
    bootstrap(cluster, first)
    markReady(cluster, first)
    markReady(cluster, first)
    expect(callOutcome(() => register(cluster, 'prod'))).toBe('6 quorate: cluster prod exists')
    expect(callOutcome(() => register(cluster, 'prod', ['m1']))).toBe(
      '6 quorate: cluster prod exists',
    )
  })

  test.each(MOMENTS)(
    'a creation whose first founder dies %i ms after it was told is asked for again, and ends well',
    (ms) => {
      const cluster = new Cluster()
      const record = register(cluster, 'prod')
      const [m1] = membersOf(cluster, record) as Three
      m1.send(creation(record))
      cluster.run(ms)
      m1.crash()
      let said = callOutcome(() => bootstrap(cluster, record))
      for (let i = 0; i < 5 && said !== 'ok'; i++) {
        cluster.run(1000)
        said = callOutcome(() => bootstrap(cluster, record))
      }
      expect(said).toBe('ok')
      markReady(cluster, record)
      for (const m of membersOf(cluster, record)) m.put(`k-${m.object}`)
      cluster.run(2000)
      for (const m of membersOf(cluster, record)) expect(m.keys('k', 'l')).toHaveLength(3)
    },
  )

  test.each(MOMENTS)(
    'a creation goes on record once, though the default cluster’s leader dies %i ms after it was asked',
    (ms) => {
      const cluster = new Cluster()
      cluster.m1.put('k')
      const head = cluster.leader
      const other = defaultMembers(cluster).find((m) => m !== head) as ClusterMember
      const call = listChange(making('prod'), { requestId: fixedId(5), timeoutMs: 7000 })
      other.send(call)
      cluster.run(ms)
      head.kill(600_000)
      other.call({ ...call, retry: true })
      const { clusters } = readList(cluster, 'prod', other)
      expect(clusters).toMatchObject([{ name: 'prod', generation: 1, ready: false }])
      expect(readList(cluster, '', other).lastGeneration).toBe(1)
    },
  )

  test('a creation that stopped can be taken back, and its members are never created', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ clusters: [], deleted: [] })
    for (const m of membersOf(cluster, record)) expect(storedNames(m)).toEqual(GONE)
    expect(callOutcome(() => bootstrap(cluster, record))).toBe(DELETED)
    expect(callOutcome(() => markReady(cluster, record))).toBe(
      '10 quorate: the cluster was deleted while it was being made',
    )
  })

  test('a creation whose members cannot all be reached makes nothing until they can', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    const [m1, m2] = membersOf(cluster, record) as Three
    m2.partition()
    expect(callOutcome(() => bootstrap(cluster, record))).toContain(
      "14 quorate: founder m2 can't be reached",
    )
    expect(storedNames(m1)).toEqual([])
    m2.heal()
    bootstrap(cluster, record)
  })

  test('an object that is of another cluster is not made into one of this', () => {
    const cluster = new Cluster()
    const record = register(cluster, 'prod')
    const [m1] = membersOf(cluster, record) as Three
    bootstrap(cluster, { ...record, id: clusterId(record.id + 1n) })
    expect(callOutcome(() => bootstrap(cluster, record))).toBe(
      '9 quorate: the first founder belongs to another cluster',
    )
    // Nor is it wiped in the name of this one.
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [{ name: 'prod' }] })
    m1.put('k')
  })
})

describe('rounds of a deletion', () => {
  test.each([0, 1, 2, 5, 10, 20, 40, 80, 160])(
    'a deletion whose leader dies %i ms later ends all the same',
    (ms) => {
      const cluster = new Cluster()
      const record = addCluster(cluster, 'prod')
      const [, m2] = membersOf(cluster, record) as Three
      m2.put('k')
      const head = cluster.leader
      const other = defaultMembers(cluster).find((m) => m !== head) as ClusterMember
      const deletion = other.send(listChange({ kind: 'remove', name: 'prod' }, { timeoutMs: 7000 }))
      cluster.run(15 + ms)
      head.kill(600_000)
      cluster.run(60_000)
      const { clusters } = readList(cluster, 'prod', other)
      if (deletion.response === undefined || clusters.length > 0)
        callOutcome(() => deleteCluster(cluster, 'prod'))
      cluster.run(2000)
      expect(readList(cluster, 'prod')).toMatchObject({ clusters: [], deleted: [] })
      for (const m of membersOf(cluster, record)) expect(storedNames(m)).toEqual(GONE)
    },
  )

  test('a deletion that reaches nobody but one: the others learn of it when they can be reached, and nobody is kept awake meanwhile', () => {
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
    for (const m of [m2, m3]) expect(storedNames(m)).toEqual(GONE)
    expect(readList(cluster, 'prod')).toMatchObject({ deleted: [] })
    for (const m of membersOf(cluster, fresh)) expect(m.keys('k', 'l')).toEqual([])
  })

  test('the rounds outlive the memory of all, and the leader', () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [, m2] = membersOf(cluster, record) as Three
    m2.partition()
    deleteCluster(cluster, 'prod')
    const head = cluster.leader
    cluster.run(20_000)
    for (const m of defaultMembers(cluster)) m.evict()
    head.kill(24 * HOUR)
    m2.heal()
    cluster.run(HOUR)
    expect(storedNames(m2)).toEqual(GONE)
  })

  test(`after ${WIPE_ATTEMPTS} rounds in vain nothing is armed any more, and who asks again gets one more`, () => {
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
    expect(storedNames(m2)).toEqual(GONE)
  })

  test('a member that nobody told, and that a lease wakes, hears of it from the others', () => {
    const cluster = new Cluster()
    const record = addCluster(cluster, 'prod')
    const [m1, m2] = membersOf(cluster, record) as Three
    m1.grant(0, 600)
    cluster.run(20_000)
    // The default cluster can't reach it, its own can.
    m2.partition(defaultMembers(cluster))
    expect(deleteCluster(cluster, 'prod')).toMatchObject({ deleted: [{ name: 'prod' }] })
    expect(storedNames(m2).length).toBeGreaterThan(1)
    cluster.run(20 * 60_000)
    expect(storedNames(m2)).toEqual(GONE)
  })
})
