/** Members stay in memory for readers and store calls, while Raft sleeps. */
// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { parseWarmClusters } from '../../../src/cluster/warm-clusters.ts'
import { encode } from '../../../src/etcd/codec.ts'
import { KEEP_WARM_INTERVAL_MS, KEEP_WARM_MS } from '../../../src/limits.ts'
import { logIndex } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { call, get, Method, metrics } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'
import { etcd } from '../../proto/generated/etcd.js'

const range = { key: bytes('k'), rangeEnd: bytes('l'), quorateCache: {} }
const REFRESH = call(Method.RANGE, etcd.RangeRequest, { ...range, serializable: true })
const ALARMS_PER_HOUR = KEEP_WARM_MS / KEEP_WARM_INTERVAL_MS
/** Every other alarm starts a check, which is a request to each of the two peers. */
const REQUESTS_PER_HOUR = ALARMS_PER_HOUR

/** Returns a sleeping cluster with this value of `QUORATE_KEEP_WARM`. */
function createCluster(setting = ''): Cluster {
  const warmClusters = parseWarmClusters(setting) ?? expect.unreachable()
  const cluster = new Cluster({ exact: true, latencyMs: 50, config: { warmClusters } })
  onTestFinished(() => cluster.dispose())
  cluster.m1.call(call(Method.PUT, etcd.PutRequest, { key: bytes('k1'), quoratePassive: true }))
  cluster.sleep()
  return cluster
}

/** Returns what the cluster uses in the next `ms` milliseconds. */
function usage(cluster: Cluster, ms: number) {
  const total = () => ({
    alarms: cluster.members.reduce((sum, { node }) => sum + node.alarms, 0),
    requests: cluster.net.requests,
    rows: cluster.rowsWritten,
    wakes: cluster.wakes,
  })
  const before = total()
  cluster.run(ms)
  const { alarms, requests, rows, wakes } = total()
  return {
    alarms: alarms - before.alarms,
    requests: requests - before.requests,
    rows: rows - before.rows,
    wakes: wakes - before.wakes,
  }
}

const NOTHING = { alarms: 0, requests: 0, rows: 0, wakes: 0 }

function staysWarm(cluster: Cluster, member: ClusterMember, request: ICall = REFRESH): boolean {
  member.tryCall(request)
  cluster.run(60_000)
  return cluster.members.some(({ disk }) => disk.alarm !== null)
}

test('a member serves a refresh at once, at any time in the hour after the last one', () => {
  const cluster = createCluster()
  cluster.m2.call(REFRESH)
  for (const gapMs of [9900, 19_999, 20_000, 27_050, 600_000, KEEP_WARM_MS]) {
    cluster.run(gapMs)
    expect(cluster.m2.send(REFRESH).response, `${gapMs} ms`).toMatchObject({ stale: false })
  }
})

test('Raft stays asleep, and all activity ends an hour after the last refresh', () => {
  const cluster = createCluster()
  cluster.m2.call(REFRESH)
  const { alarmsSet } = cluster
  cluster.run(1)
  expect(usage(cluster, KEEP_WARM_MS)).toEqual({
    ...NOTHING,
    alarms: ALARMS_PER_HOUR,
    requests: REQUESTS_PER_HOUR,
  })
  expect(cluster.alarmsSet - alarmsSet).toBe(ALARMS_PER_HOUR)
  expect(usage(cluster, 24 * KEEP_WARM_MS)).toEqual(NOTHING)
  expect(staysWarm(cluster, cluster.m2)).toBe(true)
})

test('a refresh is served before the alarm is written, and later ones do not move it', () => {
  const cluster = createCluster()
  const { m2 } = cluster
  m2.call({ ...REFRESH, hedge: true })
  expect([m2.send(REFRESH).response?.stale, m2.disk.alarm]).toEqual([false, null])
  for (let i = 0; i < 8; i++) {
    cluster.run(1000)
    m2.call(REFRESH)
  }
  expect(m2.alarmsSet).toBe(1)
})

type NamedCall = [string, ICall]

function storeCalls(mark = {}): NamedCall[] {
  const key = bytes('k1')
  const read = (request: object) => call(Method.RANGE, etcd.RangeRequest, { ...request, ...mark })
  const success = [{ requestPut: { key } }]
  return [
    ['a put', call(Method.PUT, etcd.PutRequest, { key, ...mark })],
    ['a delete', call(Method.DELETE_RANGE, etcd.DeleteRangeRequest, { key, ...mark })],
    ['a transaction', call(Method.TXN, etcd.TxnRequest, { success, ...mark })],
    ['a linearizable get', read({ key })],
    ['a serializable get', read({ key, serializable: true })],
    ['a linearizable refresh', read(range)],
  ]
}

test.each<NamedCall>([
  ['a hedge', { ...REFRESH, hedge: true }],
  ['a refresh without permission', { ...REFRESH, authRequired: true }],
  ...storeCalls({ quoratePassive: true }).map(([name, c]): NamedCall => [`${name} by a tool`, c]),
  ...storeCalls().map(([name, c]): NamedCall => [`${name}, denied,`, { ...c, authRequired: true }]),
  [
    'a transaction without keys',
    call(Method.TXN, etcd.TxnRequest, { success: [{ requestTxn: {} }] }),
  ],
  ['a keepalive', call(Method.LEASE_KEEP_ALIVE, etcd.LeaseKeepAliveRequest, { ID: 7 })],
  ["etcdctl's health check", get('health')],
  ['a scrape', metrics],
])('%s does not keep a member warm', (_, request) => {
  const cluster = createCluster()
  expect(staysWarm(cluster, cluster.m2, request)).toBe(false)
})

test.each([
  ['', true, false],
  ['off', false, false],
  ['shop+replicas', false, false],
  ['shop, default+replicas', true, true],
])('with the setting "%s", a voter is warm: %s, and a replica: %s', (setting, ...expected) => {
  const cluster = createCluster(setting)
  const replica = cluster.addReplica('oc')
  cluster.sleep()
  const members = [cluster.m2, replica]
  for (const member of members) staysWarm(cluster, member)
  expect(members.map(({ disk }) => disk.alarm !== null)).toEqual(expected)
})

test.each(['Off', 'off,default', '+replicas', 'default+voters'])('"%s" is invalid', (setting) => {
  expect(parseWarmClusters(setting)).toBeNull()
})

test('a restart ends it after one more alarm', () => {
  const cluster = createCluster()
  staysWarm(cluster, cluster.m2)
  cluster.m2.evict()
  expect(usage(cluster, KEEP_WARM_MS)).toMatchObject({ alarms: 1, requests: 0, wakes: 0 })
})

test('a member whose database is full sets no alarm', () => {
  const cluster = createCluster()
  vi.spyOn(cluster.m2.liveEngine.quota, 'isFull', 'get').mockReturnValue(true)
  expect(staysWarm(cluster, cluster.m2)).toBe(false)
})

describe('store calls', () => {
  const LOCAL_GET = get('k1', { serializable: true })
  /** The leader's alarms, and its pings of both followers. */
  const WARM = { ...NOTHING, alarms: 10, requests: 20 }

  function tenIntervals(cluster: Cluster) {
    cluster.run(60_000)
    return usage(cluster, 10 * KEEP_WARM_INTERVAL_MS)
  }

  describe.each(['m1', 'm2'] as const)('at %s', (name) => {
    test.each(storeCalls())('%s keeps the voters warm', (_, request) => {
      const cluster = createCluster()
      cluster[name].call(request)
      expect(tenIntervals(cluster)).toEqual(WARM)
    })
  })

  test.each([
    ['', WARM],
    ['default+replicas', { ...WARM, requests: 30 }],
    ['off', NOTHING],
    ['shop', NOTHING],
  ])('a get at a replica of an evicted cluster, with the setting "%s"', (setting, expected) => {
    const cluster = createCluster(setting)
    const replica = cluster.addReplica('oc')
    cluster.sleep()
    cluster.evict()
    replica.call(LOCAL_GET)
    expect(tenIntervals(cluster)).toEqual(expected)
  })

  test('all activity ends an hour after the last one, even if other calls wake the cluster', () => {
    const cluster = createCluster()
    cluster.m2.put('k1')
    cluster.run(KEEP_WARM_MS / 2)
    cluster.m3.call(LOCAL_GET)
    cluster.run(KEEP_WARM_MS - 180_000)
    // The leader learns of the last call again.
    cluster.leader.evict()
    cluster.m2.call(get('health'))
    expect(tenIntervals(cluster)).toEqual(WARM)
    expect(tenIntervals(cluster)).toEqual(NOTHING)
    expect(usage(cluster, 24 * KEEP_WARM_MS)).toEqual(NOTHING)
  })

  test('an increment keeps the voters warm even if its counter is at its bound', () => {
    const cluster = createCluster()
    const success = [{ quorateIncrement: { key: bytes('stock'), by: -1, min: 0 } }]
    const body = encode('TxnRequest', { success })
    const request = { ...call(Method.TXN, etcd.TxnRequest, {}), body }
    expect(cluster.m2.tryCall(request)).toMatchObject({ reason: 'counterOutOfBounds' })
    expect(tenIntervals(cluster)).toEqual(WARM)
  })

  test.each([24, -24])('each counts for an hour, even if a clock is off by %i hours', (hours) => {
    const cluster = createCluster()
    cluster.m2.node.jump(hours * 3_600_000)
    for (const member of [cluster.m2, cluster.m3]) {
      member.put('k1')
      expect(tenIntervals(cluster)).toEqual(WARM)
      cluster.run(KEEP_WARM_MS)
      expect(tenIntervals(cluster)).toEqual(NOTHING)
    }
  })

  test('a sleeping follower reports many gets with one request', () => {
    const cluster = createCluster()
    const { requests } = cluster.net
    for (let i = 0; i < 4; i++) {
      cluster.m2.call(LOCAL_GET)
      cluster.run(2000)
    }
    expect(cluster.net.requests - requests).toBe(1)
  })

  test('a busy cluster sets no alarm', () => {
    const cluster = createCluster()
    for (let i = 0; i < 30; i++) {
      cluster.m1.put('k1')
      cluster.run(500)
    }
    expect(cluster.alarmsSet).toBe(0)
  })

  test.each([
    [['m1'], WARM],
    [['m2'], { ...WARM, alarms: 20 }],
    [['m1', 'm2', 'm3'], { ...WARM, alarms: 30, requests: 30 }],
  ] as const)('with readers at %j, the leader sends no needless ping', (names, expected) => {
    const cluster = createCluster()
    cluster.m1.put('k1')
    for (const name of names) cluster[name].call(REFRESH)
    expect(tenIntervals(cluster)).toEqual(expected)
  })
})

describe('with a failed peer', () => {
  test('a dead voter adds no checks, and the member stays fresh', () => {
    const cluster = createCluster()
    cluster.m3.kill()
    cluster.m2.call(REFRESH)
    cluster.run(1)
    expect(usage(cluster, KEEP_WARM_MS)).toEqual({
      ...NOTHING,
      alarms: ALARMS_PER_HOUR,
      requests: REQUESTS_PER_HOUR,
    })
    expect(cluster.m2.send(REFRESH).response).toMatchObject({ stale: false })
  })

  test('without a quorum, checks stop until the next refresh', () => {
    const cluster = createCluster()
    const { m2 } = cluster
    m2.call(REFRESH)
    m2.partition()
    expect(usage(cluster, 600_000)).toMatchObject({ requests: 2, wakes: 0 })
    m2.heal()
    expect(m2.call(REFRESH).stale).toBe(false)
    cluster.run(600_000)
    expect(m2.send(REFRESH).response).toMatchObject({ stale: false })
  })

  test('a voter whose log stays ahead is not woken', () => {
    const cluster = createCluster()
    cluster.m2.call(REFRESH)
    cluster.run(1000)
    vi.spyOn(cluster.m3.liveEngine.log, 'lastIndex').mockReturnValue(logIndex(1000))
    expect(usage(cluster, 600_000).wakes).toBe(0)
    expect(cluster.m2.send(REFRESH).response).toMatchObject({ stale: false })
  })
})

describe('with a lease', () => {
  const TTL_MS = 600_000

  function createWarmCluster(): Cluster {
    const cluster = createCluster()
    cluster.m1.grant(7, TTL_MS / 1000)
    for (const member of cluster.members) member.call(REFRESH)
    cluster.sleep()
    return cluster
  }

  test('the alarms neither wake the cluster nor change when the lease expires', () => {
    const cluster = createWarmCluster()
    expect(usage(cluster, TTL_MS - 11_000)).toMatchObject({ rows: 0, wakes: 0 })
    expect(cluster.hasLease(7)).toBe(true)
    cluster.run(2000)
    expect(cluster.members.map((member) => member.hasLease(7))).toEqual([false, false, false])
  })

  test('a follower that restarts still checks for a leader when the lease is due', () => {
    const cluster = createWarmCluster()
    const { leader, followers } = cluster
    leader.kill()
    for (const follower of followers) follower.evict()
    expect(usage(cluster, TTL_MS - 11_000).wakes).toBe(0)
    cluster.run(2 * TTL_MS)
    expect(followers.map((member) => member.hasLease(7))).toEqual([false, false])
  })
})
