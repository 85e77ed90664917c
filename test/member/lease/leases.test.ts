import { afterEach, describe, expect, it } from 'vitest'
import { rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import { decodeKeepAliveTtl, decodeTimeToLive, type PendingResponse } from '../../harness/member.ts'
import { Prng } from '../../harness/prng.ts'
import {
  grant,
  Keepalives,
  keepAlive,
  keepAlives,
  Method,
  revoke,
  status,
  timeToLive,
} from '../../harness/requests.ts'
import { seeds } from '../../harness/seed.ts'

let cluster: Cluster
afterEach(() => cluster.dispose())

/** The delay that a tick, a replication round and a slow disk may add, in milliseconds. */
const SLACK_MS = 600

/** Persists the lease deadlines, as the leader does before it sleeps. */
function persistDeadlines(): void {
  const { node, liveEngine: awake } = cluster.leader
  node.event('rest', () => {
    node.disk.transaction(() => {
      while (awake.leases.beforeSleep() === false);
    })
  })
}

describe('a lease', () => {
  it('expires no earlier than its TTL, and deletes all its keys in one revision', () => {
    cluster = Cluster.alwaysAwake(1)
    const f = cluster.follower
    const from = cluster.now
    f.grant(7, 5)
    for (const key of ['a', 'b', 'c']) f.put(key, 'v', { lease: 7 })
    const before = f.timeToLive(7)
    expect(before).toMatchObject({ ttl: 4, granted: 5, keys: ['a', 'b', 'c'] })
    cluster.until(() => !cluster.hasLease(7))
    expect(cluster.now - from).toBeGreaterThanOrEqual(5000)
    expect(cluster.now - from).toBeLessThan(5000 + SLACK_MS)
    expect(f.timeToLive(7)).toEqual({
      ttl: -1,
      granted: 0,
      keys: [],
      revision: before.revision + 1,
    })
  })

  it('can be kept alive through any member without writing a row', () => {
    cluster = Cluster.alwaysAwake(2)
    cluster.m1.grant(7, 5)
    cluster.run(2000)
    const issued = cluster.members.map((n) => n.disk.issued)
    const entries = cluster.leader.engine?.log.lastIndex()
    for (let i = 0; i < 12; i++) {
      for (const node of cluster.members) expect(node.keepAlive(7)).toBe(5)
      cluster.run(200)
      if (i === 10) cluster.run(1500)
    }
    expect(cluster.leader.engine?.log.lastIndex()).toBe(entries)
    // Each member only resets its alarm when the original deadline passes. Keepalives write
    // nothing.
    for (const [i, n] of cluster.members.entries())
      expect(n.disk.issued - (issued[i] ?? 0)).toBeLessThanOrEqual(4)
    const last = cluster.now
    expect(cluster.m3.keepAlive(7)).toBe(5)
    cluster.until(() => !cluster.hasLease(7))
    expect(cluster.now - last).toBeGreaterThanOrEqual(5000)
    expect(cluster.now - last).toBeLessThan(5000 + 2 * SLACK_MS)
    for (const node of cluster.members) expect(node.keepAlive(7)).toBe(0)
  })

  it('can be kept alive in a batch, with responses in order and each keepalive counted', () => {
    cluster = Cluster.alwaysAwake(4)
    const f = cluster.follower
    for (const id of [7, 8]) f.grant(id, 5)
    const keepAliveCounts = () => {
      const counts = f.engine?.counters.calls.get(Method.LEASE_KEEP_ALIVE)
      return [counts?.calls, counts?.codes.get(0)]
    }
    f.keepAlive(7)
    cluster.run(3000)
    const { body } = f.call(keepAlives([8, 9, 7]))
    const responses = Keepalives.decode(body ?? new Uint8Array(0)).messages
    expect(responses.map((response) => decodeKeepAliveTtl({ body: response }))).toEqual([5, 0, 5])
    expect(keepAliveCounts()).toEqual([4, 4])
    cluster.run(3000)
    expect([7, 8].map((id) => cluster.hasLease(id))).toEqual([true, true])
    expect(f.call(keepAlives([])).code ?? 0).toBe(0)
  })

  it('can be kept alive while the leader is rejecting reads as overloaded', () => {
    cluster = Cluster.alwaysAwake(4)
    cluster.m1.grant(7, 5)
    cluster.leader.exhaustAnonymousShare()
    expect(rejectionMessage(() => cluster.leader.get('a'))).toContain('too many requests')
    expect(cluster.follower.keepAlive(7)).toBe(5)
    expect(cluster.leader.keepAlive(7)).toBe(5)
  })

  it('reports a TTL of 0 once its revoke has been proposed', () => {
    cluster = Cluster.alwaysAwake(3)
    const { leader } = cluster
    const [a, b] = cluster.bothFollowers
    leader.grant(7, 2)
    cluster.run(1500)
    // High latency leaves time to send keepalives while the revoke is in flight.
    cluster.net.latencyMs = 300
    cluster.until(() => (leader.engine?.leases.busy ?? false) || !cluster.hasLease(7), 5000)
    const calls = [a, b, leader].map((m) => m.send(keepAlive(7)))
    expect(leader.hasLease(7)).toBe(true)
    cluster.until(() => calls.every(({ response }) => response !== undefined))
    expect(leader.hasLease(7)).toBe(false)
    expect(calls.map(({ response }) => decodeKeepAliveTtl(response))).toEqual([0, 0, 0])
  })

  it('gets a new TTL if it is revoked and granted again with the same ID', () => {
    cluster = Cluster.alwaysAwake(4)
    const { leader } = cluster
    leader.grant(7, 3)
    cluster.run(2000)
    leader.revoke(7)
    const from = cluster.now
    leader.grant(7, 4)
    cluster.until(() => !cluster.hasLease(7))
    expect(cluster.now - from).toBeGreaterThanOrEqual(4000)
    expect(cluster.now - from).toBeLessThan(4000 + SLACK_MS)
  })

  it('is not reported with the keys of a later lease that reuses its ID', () => {
    cluster = new Cluster({ size: 1, alwaysAwake: true })
    const { m1 } = cluster
    m1.grant(7, 600)
    const release = m1.fillMemory()
    const pending = m1.send(timeToLive(7))
    cluster.run(100)
    m1.revoke(7)
    m1.grant(7, 30)
    m1.put('later', 'v', { lease: 7 })
    release()
    cluster.until(() => pending.response !== undefined)
    expect(decodeTimeToLive(pending.response)).not.toMatchObject({ granted: 600, keys: ['later'] })
  })

  it('is not reported with only some of its keys if the response had to wait for memory', () => {
    cluster = new Cluster({ size: 1, alwaysAwake: true })
    const { m1 } = cluster
    m1.grant(7, 600)
    const leased = (key: string) => ({ requestPut: { key: bytes(key), lease: 7 } })
    for (let k = 0; k < 30; k++) m1.txn(Array.from({ length: 100 }, (_, i) => leased(`k${k}-${i}`)))
    cluster.run(1000)
    const release = m1.fillMemory()
    const pending = m1.send(timeToLive(7))
    cluster.run(100)
    m1.send(revoke(7))
    cluster.until(() => m1.liveEngine.store.pendingJob !== null)
    release()
    cluster.until(() => pending.response !== undefined)
    expect([0, 3000]).toContain(decodeTimeToLive(pending.response).keys.length)
  })

  it('does not delete keys that were since put with another lease or with none', () => {
    cluster = Cluster.alwaysAwake(5)
    const { leader } = cluster
    leader.grant(7, 3)
    leader.grant(8, 60)
    for (const key of ['stays', 'moves', 'goes']) leader.put(key, 'v', { lease: 7 })
    leader.put('stays')
    leader.put('moves', 'v', { lease: 8 })
    cluster.until(() => !cluster.hasLease(7))
    expect(leader.timeToLive(8).keys).toEqual(['moves'])
    const live = ['stays', 'moves', 'goes'].filter((key) => leader.has(key))
    expect(live).toEqual(['stays', 'moves'])
  })
})

describe('after a leader change, a lease', () => {
  it.each([
    ['is partitioned', 'partition'],
    ['crashes', 'crash'],
  ] as const)(
    'whose leader %s expires at most one TTL late and never early',
    { tags: 'slow' },
    (_, fault) => {
      for (const [i, seed] of seeds(4, 20).entries()) {
        cluster?.dispose()
        cluster = Cluster.alwaysAwake(seed)
        const old = cluster.leader
        old.grant(7, 6)
        cluster.run(3000 + (i % 4) * 100)
        expect(cluster.follower.keepAlive(7)).toBe(6)
        const renewed = cluster.now
        cluster.run(1000)
        if (fault === 'partition') old.partition()
        else old.kill(60_000)
        const others = cluster.membersExcept(old)
        cluster.until(() => !cluster.hasLease(7, others))
        expect(cluster.now - renewed).toBeGreaterThanOrEqual(6000)
        // An election of up to about two seconds, then one TTL.
        expect(cluster.now - renewed).toBeLessThan(1000 + 4000 + 6000 + SLACK_MS)
      }
    },
  )

  it('cannot be kept alive by the deposed leader', () => {
    cluster = Cluster.alwaysAwake(20)
    const old = cluster.leader
    old.grant(7, 3)
    cluster.run(500)
    old.partition()
    // Send keepalives while the old leader still believes that it leads, and until it steps down.
    const pending = [0, 100, 300, 900].map((ms) => {
      cluster.run(ms)
      return old.send(keepAlive(7, { timeoutMs: 30_000 }))
    })
    const others = cluster.membersExcept(old)
    cluster.until(() => !cluster.hasLease(7, others), 30_000)
    expect(old.hasLease(7)).toBe(true)
    expect(pending.map((c) => c.response)).toEqual([undefined, undefined, undefined, undefined])
    expect(rejectionMessage(() => old.keepAlive(7, { timeoutMs: 1000 }))).toBe(
      'etcdserver: request timed out',
    )
    expect(old.hasLease(7)).toBe(true)
    old.heal()
    cluster.until(() => pending.every((c) => c.response !== undefined), 30_000)
    expect(pending.map((c) => decodeKeepAliveTtl(c.response))).toEqual([0, 0, 0, 0])
  })

  it('is not revoked by an uncommitted entry of the deposed leader', () => {
    cluster = Cluster.alwaysAwake(22)
    const old = cluster.leader
    old.grant(7, 6)
    cluster.run(5600)
    old.partition()
    const others = cluster.membersExcept(old)
    cluster.until(() => (old.engine?.writes.size ?? 0) > 0, 2000)
    cluster.until(() => others.some((n) => n === cluster.leaderOrNull), 10_000)
    expect(cluster.leader.keepAlive(7)).toBe(6)
    const renewed = cluster.now
    old.heal()
    cluster.until(() => !cluster.hasLease(7))
    expect(cluster.now - renewed).toBeGreaterThanOrEqual(6000)
  })

  it('has its pending keepalives served by the new leader', () => {
    cluster = Cluster.alwaysAwake(21)
    const old = cluster.leader
    const a = cluster.follower
    a.grant(7, 60)
    old.partition()
    const pending = a.send(keepAlive(7, { timeoutMs: 20_000 }))
    cluster.until(() => pending.response !== undefined, 20_000)
    expect(pending.response?.code ?? 0).toBe(0)
    expect(a.keepAlive(7)).toBe(60)
  })
})

describe('with unreliable clocks, a lease', () => {
  it.each([
    ['forwards', 3_600_000],
    ['backwards', -3_600_000],
  ])(
    "expires within a second of its deadline if the leader's clock jumps an hour %s",
    (_, jump) => {
      cluster = Cluster.alwaysAwake(30)
      const { leader } = cluster
      leader.grant(7, 10)
      const from = cluster.now
      cluster.run(4000)
      leader.node.clockOffset += jump
      cluster.until(() => !cluster.hasLease(7))
      expect(cluster.now - from).toBeGreaterThanOrEqual(10_000 - 1000)
      expect(cluster.now - from).toBeLessThan(10_000 + 1000 + SLACK_MS)
    },
  )

  it("expires on time if the granting member's clock is days behind or ahead", () => {
    cluster = Cluster.alwaysAwake(31)
    const [a, b] = cluster.bothFollowers
    a.node.clockOffset = -3 * 86_400_000
    b.node.clockOffset = 3 * 86_400_000
    const from = cluster.now
    a.grant(7, 4)
    b.grant(8, 4)
    cluster.until(() => !cluster.hasLease(7) && !cluster.hasLease(8))
    expect(cluster.now - from).toBeGreaterThanOrEqual(4000)
    expect(cluster.now - from).toBeLessThan(4000 + 2 * SLACK_MS)
  })
})

describe('after a leader change with skewed clocks', () => {
  it('a lease granted by a member whose clock was days ahead expires at most one TTL late', () => {
    cluster = Cluster.alwaysAwake(32)
    const old = cluster.leader
    const a = cluster.follower
    a.node.clockOffset = 3 * 86_400_000
    a.grant(7, 4)
    const from = cluster.now
    a.node.clockOffset = 0
    old.kill()
    cluster.until(() => !cluster.hasLease(7))
    expect(cluster.now - from).toBeLessThan(4000 + 4000 + SLACK_MS)
  })
})

describe('in a sleeping cluster, a lease', () => {
  it("keeps its remaining time across the leader's sleep", { tags: 'slow' }, () => {
    for (const seed of seeds(2, 20)) {
      cluster?.dispose()
      cluster = Cluster.alwaysAwake(seed)
      const { leader } = cluster
      leader.grant(7, 30)
      cluster.run(10_000)
      expect(leader.keepAlive(7)).toBe(30)
      const renewed = cluster.now
      cluster.run(5000)
      persistDeadlines()
      cluster.run(20)
      cluster.evict()
      cluster.run(8000)
      // A call wakes the same leader, which resumes the remaining TTL.
      expect(leader.timeToLive(7).ttl).toBeLessThanOrEqual(17 + 1)
      cluster.until(() => !cluster.hasLease(7))
      expect(cluster.now - renewed).toBeGreaterThanOrEqual(30_000)
      expect(cluster.now - renewed).toBeLessThan(30_000 + 1000 + SLACK_MS)
    }
  })

  it('expires on the alarm without any calls', () => {
    for (const seed of seeds(2, 20)) {
      cluster?.dispose()
      cluster = Cluster.alwaysAwake(seed)
      const { leader } = cluster
      leader.grant(7, 20)
      cluster.run(3000)
      persistDeadlines()
      cluster.run(20)
      cluster.evict()
      cluster.run(10_000)
      expect(cluster.members.map((n) => n.alive)).toEqual([false, false, false])
      cluster.until(() => cluster.members.every((n) => n.alive) && !cluster.hasLease(7), 60_000)
      expect(cluster.now).toBeLessThan(60_000)
    }
  })

  it('expires even if its leader never returns', () => {
    cluster = Cluster.alwaysAwake(60)
    const old = cluster.leader
    old.grant(7, 20)
    cluster.run(1000)
    old.takeOffline()
    cluster.evict()
    const others = cluster.membersExcept(old)
    cluster.run(15_000)
    expect(others.map((n) => n.alive)).toEqual([false, false])
    cluster.until(() => others.every((n) => n.alive) && !cluster.hasLease(7, others), 120_000)
  })

  it('does not expire at a deadline persisted before its last renewal', () => {
    cluster = Cluster.alwaysAwake(61)
    const { leader } = cluster
    leader.grant(7, 10)
    cluster.run(4000)
    persistDeadlines()
    cluster.run(2000)
    expect(leader.keepAlive(7)).toBe(10)
    const renewed = cluster.now
    cluster.run(500)
    cluster.evict()
    cluster.run(1000)
    leader.send(status)
    cluster.until(
      () =>
        cluster.members.some((n) => n.alive) &&
        cluster.leaderOrNull !== null &&
        !cluster.hasLease(7),
      60_000,
    )
    expect(cluster.now - renewed).toBeGreaterThanOrEqual(10_000)
  })

  it('does not expire at a persisted deadline if another member has led since', () => {
    cluster = Cluster.alwaysAwake(62)
    const old = cluster.leader
    old.grant(7, 15)
    cluster.run(1000)
    persistDeadlines()
    cluster.run(20)
    old.takeOffline(6000)
    old.evict()
    cluster.until(() => cluster.leaderOrNull !== null, 20_000)
    expect(cluster.leader.keepAlive(7)).toBe(15)
    const renewed = cluster.now
    cluster.run(8000)
    // The member that persisted the deadline becomes leader again.
    const { leader } = cluster
    cluster.until(() => old.alive)
    leader.kill(60_000)
    cluster.until(
      () => cluster.leaderOrNull !== null && !cluster.hasLease(7, cluster.membersExcept(leader)),
    )
    expect(cluster.now - renewed).toBeGreaterThanOrEqual(15_000)
  })
})

describe('with members killed at arbitrary times', () => {
  it('a member that wakes without a quorum sets its alarm again, with backoff', {
    tags: 'slow',
  }, () => {
    cluster = Cluster.alwaysAwake(90)
    const { leader } = cluster
    leader.grant(7, 3)
    for (const other of cluster.followers) other.kill()
    leader.evict()
    for (let n = 0; n < 8; n++) {
      expect(leader.disk.alarm).not.toBe(null)
      cluster.until(() => leader.alive, 700_000)
      cluster.run(50)
      leader.node.terminate(n % 2 === 0 ? 'eviction' : 'crash')
    }
    // If it stays awake for long, it checks less and less often.
    cluster.until(() => leader.alive, 700_000)
    cluster.runWithRequests(1_200_000)
    const before = leader.alarmsSet
    cluster.runWithRequests(3_600_000)
    expect(leader.alarmsSet - before).toBeLessThan(12)
    expect(leader.disk.alarm).not.toBe(null)
  })

  it('every member sets its alarm again, and leases expire without any calls', {
    tags: 'slow',
  }, () => {
    for (const seed of seeds(15, 100)) {
      const prng = new Prng(BigInt(seed), 'deaths')
      cluster?.dispose()
      cluster = Cluster.alwaysAwake(seed)
      cluster.leader.grant(7, 4)
      const from = cluster.now
      // Kill some or all members around the expiry, while they wake, elect, revoke and apply.
      for (let n = 0; n < 6; n++) {
        cluster.run(prng.between(40, 1940))
        const causes = ['crash', 'eviction', 'abort'] as const
        for (const { node } of cluster.members)
          if (prng.chance(2 / 3)) node.terminate(prng.pick(causes))
      }
      cluster.until(
        () =>
          cluster.members.every((n) => n.alive || n.disk.alarm === null) && !cluster.hasLease(7),
        60_000,
      )
      expect(cluster.now - from).toBeGreaterThanOrEqual(4000)
    }
  })
})

describe('many leases', () => {
  it('that are due together all expire, at most a thousand at a time', { tags: 'slow' }, () => {
    cluster = Cluster.alwaysAwake(70)
    const { leader } = cluster
    const calls: PendingResponse[] = []
    for (let id = 1; id <= 5000; id++) calls.push(leader.send(grant(id, 4)))
    cluster.until(() => calls.every(({ response }) => response !== undefined))
    expect(calls.every(({ response }) => response !== null && !response?.code)).toBe(true)
    const from = cluster.now
    let peak = 0
    cluster.until(() => {
      const { leases, store, writes } = cluster.leader.liveEngine
      peak = Math.max(peak, writes.size)
      return leases.trackedCount === 0 && store.firstDue(null) === null
    })
    expect(peak).toBeLessThanOrEqual(1000)
    expect(peak).toBeGreaterThan(100)
    expect(cluster.now - from).toBeLessThan(4000 + 3000)
  })

  it("expire on time without exceeding the leader's memory limit", { tags: 'slow' }, () => {
    cluster = Cluster.alwaysAwake(71, { maxRenewed: 20 })
    const { leader } = cluster
    for (let id = 1; id <= 100; id++) leader.grant(id, 20 + (id % 10))
    const from = cluster.now
    for (let id = 1; id <= 100; id++) expect(leader.keepAlive(id)).toBe(20 + (id % 10))
    const to = cluster.now
    const ended = new Map<number, number>()
    let applied = 0
    cluster.until(() => {
      const { leases, store } = leader.liveEngine
      expect(leases.trackedCount).toBeLessThanOrEqual(20)
      // A lease ends only when an entry is applied.
      if (store.appliedIndex > applied)
        for (let id = 1; id <= 100; id++)
          if (!ended.has(id) && !leader.hasLease(id)) ended.set(id, cluster.now)
      applied = store.appliedIndex
      return ended.size === 100
    })
    for (const [id, at] of ended) {
      expect(at - from).toBeGreaterThanOrEqual((20 + (id % 10)) * 1000)
      expect(at - to).toBeLessThan((20 + (id % 10)) * 1000 + SLACK_MS)
    }
  })
})
