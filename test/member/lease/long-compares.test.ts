/** Keepalives while committed entries wait behind a transaction that compares many keys. */
// @module-tag slow
import { afterEach, describe, expect, it, vi } from 'vitest'
import { decode, encode } from '../../../src/etcd/codec.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { call, grant, Method, manyPuts, putOp, revoke } from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

// Small slices, so that a comparison of a few thousand keys takes many turns. The backlog holds
// the data of only a few entries.
vi.mock('../../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../../src/limits.ts')>()),
  APPLY_SLICE_ROWS: 32,
  APPLY_BACKLOG_BYTES: 150,
}))

const LATENCY_MS = 2
const SLOW_TURN_MS = 5
const COMPARE = {
  key: Buffer.from('k'),
  rangeEnd: Buffer.from('l'),
  target: etcd.Compare.CompareTarget.VERSION,
  result: etcd.Compare.CompareResult.GREATER,
  version: 0,
}

let cluster: Cluster
afterEach(() => cluster.dispose())

/** Starts a cluster with lease 7, in which `slow` needs about a second per comparison. */
function start(slow: 'leader' | 'follower'): ClusterMember {
  cluster = new Cluster({ alwaysAwake: true, latencyMs: LATENCY_MS })
  for (let k = 0; k < 30; k++) cluster.leader.call(manyPuts(100, (i) => `k${k}-${i}`))
  cluster.leader.grant(7, 60)
  cluster.run(100)
  cluster[slow].node.serviceTimeMs = SLOW_TURN_MS
  return cluster[slow]
}

/** Returns once `member`, which must be a fast one, has applied a long comparison. */
function compareOn(member: ClusterMember): void {
  member.call(call(Method.TXN, etcd.TxnRequest, { compare: [COMPARE], success: [putOp('c')] }))
}

describe('a keepalive behind a long comparison', () => {
  it.each(['leader', 'follower'] as const)('does not wait for the %s to apply it', (role) => {
    const slow = start(role)
    compareOn(role === 'leader' ? cluster.follower : cluster.leader)
    expect(cluster.timed(() => expect(slow.keepAlive(7)).toBe(60))).toBeLessThan(50)
    expect(slow.liveEngine.applyLag).toBeGreaterThan(0)
  })

  it('does not wait for other leases, or for a grant that will fail', () => {
    const leader = start('leader')
    const { follower } = cluster
    compareOn(follower)
    follower.grant(8, 60)
    follower.revoke(8)
    expect(follower.tryCall(grant(7, 5))?.code).toBeTruthy()
    expect(leader.keepAlive(7)).toBe(60)
    expect(leader.liveEngine.applyLag).toBe(4)
  })

  // After three comparisons, the backlog no longer holds the data of the following entries.
  describe.each([1, 3])('with %i queued', (comparisons) => {
    function startBehind(): readonly [ClusterMember, ClusterMember] {
      const leader = start('leader')
      for (let i = 0; i < comparisons; i++) compareOn(cluster.follower)
      return [leader, cluster.follower]
    }

    it('waits for a revocation that a follower has acknowledged', () => {
      const [leader, follower] = startBehind()
      follower.revoke(7)
      expect(leader.hasLease(7)).toBe(true)
      expect(follower.keepAlive(7)).toBe(0)
    })

    it('waits for a grant that a follower has acknowledged', () => {
      const [leader, follower] = startBehind()
      follower.grant(8, 30)
      expect(leader.hasLease(8)).toBe(false)
      expect(follower.keepAlive(8)).toBe(30)
    })

    it('waits for an increment only if it may have granted the lease', () => {
      const [leader, follower] = startBehind()
      follower.txn([{ quorateIncrement: { key: Buffer.from('n'), by: 1, ttl: 30 } }])
      expect(follower.keepAlive(7)).toBe(60)
      expect(leader.liveEngine.applyLag).toBeGreaterThan(0)
      const [lease] = follower.liveEngine.store.dueFixedLeases(Number.POSITIVE_INFINITY, 1)
      const request = encode('LeaseKeepAliveRequest', { ID: lease?.id })
      const { body } = follower.call({ method: Method.LEASE_KEEP_ALIVE, body: request })
      expect(decode('LeaseKeepAliveResponse', body as Uint8Array).TTL).toBeGreaterThan(0n)
    })
  })

  it('waits for a new grant of the same ID after the revocation is applied', () => {
    start('leader')
    const { follower } = cluster
    compareOn(follower)
    follower.revoke(7)
    compareOn(follower)
    follower.grant(7, 30)
    expect(follower.keepAlive(7)).toBe(30)
  })

  it('still makes a time-to-live request wait', () => {
    const leader = start('leader')
    compareOn(cluster.follower)
    leader.timeToLive(7)
    expect(leader.liveEngine.applyLag).toBe(0)
  })
})

describe('a keepalive with one-round commits', () => {
  it('waits for an acknowledged revocation that the leader does not know is committed', () => {
    cluster = new Cluster({ alwaysAwake: true, config: { oneRound: true } })
    const { leader } = cluster
    const [informed, behind] = cluster.bothFollowers
    leader.grant(7, 60)
    cluster.run(100)
    behind.partition()
    // After it has confirmed the leader, this member needs more round trips to catch up.
    for (let i = 0; i < 3; i++) leader.put('missed', 'v'.repeat(900_000))
    cluster.run(10_000)
    const revocation = informed.send(revoke(7))
    cluster.until(() => leader.liveEngine.log.lastIndex() > leader.liveEngine.commit)
    cluster.net.blocked.add(`${informed.object}>${leader.object}`)
    cluster.until(() => revocation.response !== undefined)
    behind.heal([leader])
    expect(leader.liveEngine.commit).toBeLessThan(informed.liveEngine.commit)
    expect(leader.keepAlive(7)).toBe(0)
  })
})
