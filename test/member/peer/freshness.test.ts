/** Whether a member serves a cache refresh as fresh. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  FRESH_MS,
  FRESHNESS_CHECK_MS,
  FRESHNESS_WAIT_MS,
  MAX_REFRESHES_PER_SECOND,
} from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { plantPutBug } from '../../harness/apply-bug.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { get, put } from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

const LATENCY_MS = 50
const range = { key: bytes('k'), rangeEnd: bytes('l'), serializable: true, quorateCache: {} }
const REFRESH = {
  method: quorate.member.Method.RANGE,
  body: etcd.RangeRequest.encode(range).finish(),
}

/** Returns a sleeping cluster that has one key. */
function createCluster(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster({ exact: true, latencyMs: LATENCY_MS, ...options })
  onTestFinished(() => cluster.dispose())
  cluster.m1.put('k1')
  cluster.sleep()
  return cluster
}

/** Returns the number of keys, whether they are stale, and how long the refresh took. */
function refresh(cluster: Cluster, member: ClusterMember) {
  const startedAt = cluster.now
  const { body, stale = false } = member.call(REFRESH)
  const { kvs, quorateCache } = etcd.RangeResponse.decode(body ?? new Uint8Array(0))
  expect(quorateCache?.stale).toBe(stale)
  return { keys: kvs.length, stale, ms: Math.round(cluster.now - startedAt) }
}

describe('in a healthy cluster', () => {
  test.each([3, 5])('a check takes one round trip and wakes none of %i members', (size) => {
    const cluster = createCluster({ size })
    const replica = cluster.addReplica('oc')
    cluster.sleep()
    const { wakes, rowsWritten } = cluster
    for (const member of [cluster.m1, cluster.m2, replica]) {
      cluster.evict()
      expect(refresh(cluster, member)).toEqual({ keys: 1, stale: false, ms: 2 * LATENCY_MS })
      expect(cluster.asleep).toBe(true)
    }
    expect([cluster.wakes, cluster.rowsWritten]).toEqual([wakes, rowsWritten])
  })

  test('a single voter needs no message', () => {
    const cluster = createCluster({ size: 1 })
    expect(refresh(cluster, cluster.m1)).toEqual({ keys: 1, stale: false, ms: 0 })
  })

  test('refreshes renew the check in the background, and nothing else does', () => {
    const cluster = createCluster()
    refresh(cluster, cluster.m2)
    const { messages } = cluster
    for (let second = 0; second < 65; second++) {
      cluster.run(1000)
      expect(refresh(cluster, cluster.m2)).toEqual({ keys: 1, stale: false, ms: 0 })
    }
    cluster.run(3_600_000)
    // Six checks, each with two requests and their responses.
    expect(cluster.messages - messages).toBe(6 * 4)
  })

  test('concurrent refreshes share a check', () => {
    const cluster = createCluster()
    const { messages } = cluster
    expect(cluster.m2.batch([REFRESH, REFRESH])).toMatchObject([{ stale: false }, { stale: false }])
    expect(cluster.messages - messages).toBe(4)
  })

  test('a refresh waits for voters that are slow to start', () => {
    const cluster = createCluster()
    cluster.evict()
    for (const { node } of [cluster.m1, cluster.m3]) node.coldStartMs = 0.6 * FRESHNESS_CHECK_MS
    expect(refresh(cluster, cluster.m2)).toEqual({
      keys: 1,
      stale: false,
      ms: 0.6 * FRESHNESS_CHECK_MS + 2 * LATENCY_MS,
    })
  })

  test('a voter that is down delays nothing', () => {
    const cluster = createCluster()
    cluster.m1.partition()
    expect(refresh(cluster, cluster.m2)).toEqual({ keys: 1, stale: false, ms: 2 * LATENCY_MS })
  })

  test('a voter with entries that were never committed delays nothing', () => {
    const cluster = createCluster()
    const { leader } = cluster
    const [a, b] = cluster.bothFollowers
    leader.partition()
    leader.send(put('k2'))
    cluster.run(30_000)
    leader.heal()
    b.evict()
    expect(refresh(cluster, a)).toEqual({ keys: 1, stale: false, ms: 2 * LATENCY_MS })
  })
})

describe('a partitioned member', () => {
  test('is fresh until FRESH_MS after it asked, and then stale', () => {
    const cluster = createCluster()
    const { m1, m3 } = cluster
    const askedAt = cluster.now
    refresh(cluster, m3)
    m3.partition()
    m1.put('k2')
    cluster.run(askedAt + FRESH_MS - 2 - cluster.now)
    expect(refresh(cluster, m3)).toEqual({ keys: 1, stale: false, ms: 0 })
    cluster.run(FRESHNESS_WAIT_MS + 2)
    expect(refresh(cluster, m3)).toEqual({ keys: 1, stale: true, ms: FRESHNESS_WAIT_MS })
    expect(m3.get('k2', { serializable: true })).toBeNull()
  })

  test('is stale once exactly FRESH_MS have passed', () => {
    const cluster = createCluster()
    const askedAt = cluster.now
    refresh(cluster, cluster.m3)
    cluster.m3.partition()
    cluster.run(askedAt + FRESH_MS - cluster.now)
    expect(refresh(cluster, cluster.m3).stale).toBe(true)
  })

  test('makes only the first refreshes wait, and retries at a limited rate', () => {
    const cluster = createCluster()
    const { m3 } = cluster
    m3.partition()
    const requests = vi.spyOn(m3.liveEngine.peers, 'request')
    const responses = vi.spyOn(m3.liveEngine.inbox, 'onResponse')
    expect(refresh(cluster, m3)).toEqual({ keys: 1, stale: true, ms: FRESHNESS_WAIT_MS })
    for (let ms = 0; ms < 10 * FRESHNESS_CHECK_MS; ms += 100) {
      cluster.run(100)
      expect(m3.send(REFRESH).response).toMatchObject({ stale: true })
    }
    expect(requests).toHaveBeenCalledTimes(2 * 23)
    expect(responses).not.toHaveBeenCalled()
    cluster.run(4 * LATENCY_MS)
    m3.heal()
    cluster.run(0.75 * FRESHNESS_CHECK_MS)
    expect(refresh(cluster, m3)).toEqual({ keys: 1, stale: false, ms: 2 * LATENCY_MS })
  })

  test('serves a waiting refresh as fresh if the partition ends, although its requests were lost', () => {
    const cluster = createCluster()
    const { m3 } = cluster
    m3.partition()
    const sent = m3.send(REFRESH)
    cluster.run(4 * LATENCY_MS)
    m3.heal()
    cluster.run(FRESHNESS_CHECK_MS / 2)
    expect(sent.response).toMatchObject({ stale: false })
  })

  test.each<[string, (member: ClusterMember) => void]>([
    ['a restart', (member) => member.evict()],
    ['its clock is set back', (member) => member.node.jump(-10)],
  ])('is stale after %s', (_, fault) => {
    const cluster = createCluster()
    const { m3 } = cluster
    refresh(cluster, m3)
    m3.partition()
    fault(m3)
    expect(refresh(cluster, m3).stale).toBe(true)
    m3.heal()
    cluster.run(FRESH_MS)
    expect(refresh(cluster, m3).stale).toBe(false)
  })

  test('is stale with half of the voters', () => {
    const cluster = createCluster({ size: 4 })
    const { m1, m2, m3, m4 } = cluster
    for (const member of [m1, m2]) member.partition([m3, m4])
    expect(refresh(cluster, m1).stale).toBe(true)
  })

  test('serves stale data after a restart with entries that may be committed', () => {
    const cluster = createCluster()
    const { leader } = cluster
    leader.partition()
    leader.send(put('k2'))
    leader.restart()
    expect(refresh(cluster, leader)).toMatchObject({ keys: 1, stale: true })
    expect(leader.liveEngine.isCurrent).toBe(false)
  })
})

describe('a member that returns', () => {
  test('to a sleeping cluster catches up before it responds', { tags: 'slow' }, () => {
    const cluster = createCluster()
    const replica = cluster.addReplica('oc')
    replica.kill()
    cluster.m1.put('k2')
    cluster.run(4 * 86_400_000)
    cluster.evict()
    replica.start()
    expect(refresh(cluster, replica)).toMatchObject({ keys: 2, stale: false })
    cluster.sleep()
  })

  test('after its removal is never fresh, and learns of the removal', () => {
    const cluster = createCluster()
    const { m1, m3 } = cluster
    m3.partition()
    cluster.remove(m3.id, [m1])
    m1.put('k2')
    cluster.sleep(60_000)
    m3.heal()
    expect(m3.tryCall(REFRESH)).toMatchObject({ reason: 'stopped' })
  })

  test('asks again if the voters have changed in the meantime', () => {
    const cluster = createCluster()
    const replica = cluster.addReplica('oc')
    replica.partition()
    cluster.remove(cluster.m3.id, [cluster.m1])
    cluster.sleep(60_000)
    replica.heal()
    const requests = vi.spyOn(replica.liveEngine.peers, 'request')
    expect(refresh(cluster, replica).stale).toBe(false)
    expect(requests).toHaveBeenCalledTimes(3 + 2)
  })
})

test.each<[string, (member: ClusterMember) => void]>([
  ['has lost its storage', (member) => member.wipe()],
  [
    'is being restored',
    ({ liveEngine }) => vi.spyOn(liveEngine.store, 'restoring', 'get').mockReturnValue(true),
  ],
  [
    'has not joined',
    ({ liveEngine }) => vi.spyOn(liveEngine.joining, 'started', 'get').mockReturnValue(false),
  ],
])('a voter that %s does not count', (_, fault) => {
  const cluster = createCluster()
  cluster.m1.partition()
  fault(cluster.m2)
  expect(refresh(cluster, cluster.m3).stale).toBe(true)
})

test('a voter that has not joined does not count itself', () => {
  const cluster = createCluster()
  cluster.m1.partition()
  vi.spyOn(cluster.m3.liveEngine.joining, 'started', 'get').mockReturnValue(false)
  expect(refresh(cluster, cluster.m3).stale).toBe(true)
})

test('a member in safe mode serves stale data at once, and stays asleep', () => {
  const cluster = createCluster({ exact: false })
  const { m1 } = cluster
  plantPutBug(cluster)
  m1.send(put('poison'))
  for (let i = 0; i < 100 && !m1.engine?.safeMode.isActive; i++) {
    for (const member of cluster.members) member.send(get('k1'))
    cluster.run(500)
  }
  cluster.until(() => cluster.asleep)
  const { keys, stale, ms } = refresh(cluster, m1)
  expect([keys, stale, ms < FRESHNESS_WAIT_MS, cluster.asleep]).toEqual([1, true, true, true])
})

test('a flood of refreshes is shed, while other users and other calls are served', () => {
  const { m1 } = createCluster({ size: 1 })
  const flood = () => m1.tryCall({ ...REFRESH, accountName: 'flood' })?.reason
  const reasons = Array.from({ length: MAX_REFRESHES_PER_SECOND + 1 }, flood)
  expect(reasons.indexOf('tooManyRequests')).toBe(MAX_REFRESHES_PER_SECOND)
  expect(m1.tryCall({ ...REFRESH, accountName: 'flood' })?.retryAfterMs).toBe(1008)
  m1.call({ ...REFRESH, accountName: 'other' })
  m1.put('k2')
  expect(m1.get('k2', { serializable: true })).toBe('v')
})
