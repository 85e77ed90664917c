// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { SAFE_MODE_CRASHES } from '../../../src/limits.ts'
import { StoreState } from '../../../src/mvcc/state/store-state.ts'
import { Store } from '../../../src/mvcc/store/store.ts'
import { SlicedWrite } from '../../../src/mvcc/write/batch.ts'
import { noCrashes } from '../../../src/ports.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { createBug, plantPutBug } from '../../harness/apply-bug.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import { InjectedThrow } from '../../harness/disk.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'

const { check, del, get, grant, manyPuts, put } = requests

function createCluster(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(options)
  onTestFinished(() => cluster.dispose())
  return cluster
}

const isSafe = (member: ClusterMember): boolean => member.engine?.safeMode.isActive ?? false

/** Keeps reading, as clients would, until the members are in safe mode. */
function untilSafe(cluster: Cluster, members = cluster.members): void {
  for (let i = 0; i < 100 && !members.every(isSafe); i++) {
    for (const member of cluster.members) member.send(get('a'))
    cluster.run(500)
  }
  expect(members.map(isSafe)).toEqual(members.map(() => true))
}

describe('a bug that all members have', () => {
  test.each([1, 2, 3, 4])(
    'stops them just before the entry, also within a batch (seed %i)',
    (seed) => {
      const cluster = createCluster({ seed, latencyMs: 'random' })
      const { m1 } = cluster
      m1.put('a')
      const bug = plantPutBug(cluster)
      const batch = ['b', 'c', 'poison', 'z'].map((key) =>
        put(key, 'v', { requestId: cluster.nextRequestId() }),
      )
      m1.node.call(batch, () => {})
      untilSafe(cluster)
      for (const member of cluster.members) {
        expect(member.keys('a', '\0')).toEqual(['a', 'b', 'c'])
        const index = Number(member.status().raftAppliedIndex) + 1
        const text = `cannot apply log entry ${index} (TypeError: planted bug)`
        expect(member.status().errors.join()).toContain(text)
        expect(member.metricsText()).toContain(`quorate_safe_mode_index ${index}\n`)
        const rejected = [put('d'), del('a'), get('a'), grant(1, 5), check('serializable_read')]
        for (const call of [...rejected, get('a', { serializable: true, minRevision: 99 })])
          expect(member.tryCall(call)).toMatchObject({
            reason: 'safeMode',
            message: expect.stringContaining(text),
          })
      }
      cluster.run(5000)
      expect(cluster.leaderOrNull).toBeNull()

      bug.members = []
      cluster.evict()
      for (const member of cluster.members) expect(member.get('z')).toBe('v')
      expect(m1.keys('a', '\0')).toEqual(['a', 'b', 'c', 'poison', 'z'])
    },
  )

  test('lets the cluster sleep without alarms, although a lease is due', () => {
    const cluster = createCluster()
    cluster.m1.grant(1, 100)
    const watch = cluster.m2.watch({ create_request: { key: btoa('a') } })
    plantPutBug(cluster)
    cluster.m1.send(put('poison'))
    untilSafe(cluster)
    cluster.sleep(120_000)
    const cost = () => [cluster.messages, cluster.alarmsSet, cluster.rowsWritten]
    const before = cost()
    cluster.sleep(3_600_000)
    expect(cost()).toEqual(before)
    expect(watch.closed).toBeTruthy()
  })

  test('stops them again without a leader after their isolates are replaced', () => {
    const cluster = createCluster()
    const { m1 } = cluster
    plantPutBug(cluster)
    m1.put('a')
    m1.send(put('poison'))
    untilSafe(cluster)
    cluster.run(100)
    m1.partition()
    m1.evict()
    m1.node.crashes = noCrashes()
    untilSafe(cluster, [m1])
    expect(m1.keys('a', '\0')).toEqual(['a'])
  })

  test('hides a sliced write that fails halfway, and completes it after the fix', () => {
    const cluster = createCluster()
    const { m1 } = cluster
    for (let i = 0; i < 60; i++) m1.call(manyPuts(100, (n) => `k${i}/${n}`))
    const bug = createBug(cluster.members)
    const { step } = SlicedWrite.prototype
    const spy = vi.spyOn(SlicedWrite.prototype, 'step')
    spy.mockImplementation(function (this: SlicedWrite, ...args) {
      const result = step.apply(this, args)
      if ((this.unfinished?.sub ?? 0) > 4000) bug.trigger()
      return result
    })
    onTestFinished(() => spy.mockRestore())
    m1.send(del('k', { rangeEnd: 'l' }))
    untilSafe(cluster)
    expect(m1.liveEngine.store.pendingJob).not.toBeNull()
    for (const member of cluster.members) expect(member.keys('k0', 'k1')).toHaveLength(100)
    cluster.sleep(120_000)

    bug.members = []
    cluster.evict()
    m1.put('a')
    expect(m1.keys('k', 'l')).toEqual([])
  })

  test('is traced to its entry if it only throws when that entry is flushed', () => {
    const cluster = createCluster({ alwaysAwake: true })
    const { m1 } = cluster
    const bad = m1.put('a') + 2
    const bug = createBug(cluster.members)
    const { flush } = StoreState.prototype
    const spy = vi.spyOn(StoreState.prototype, 'flush')
    spy.mockImplementation(function (this: StoreState) {
      if (this.revision >= bad && this.writtenIndex < this.appliedIndex) bug.trigger()
      flush.call(this)
    })
    onTestFinished(() => spy.mockRestore())
    for (const key of ['b', 'c', 'd']) m1.put(key)
    untilSafe(cluster)
    for (const member of cluster.members) expect(member.keys('a', '\0')).toEqual(['a', 'b'])
  })
})

describe('a bug that one member has', () => {
  test('is found even if flushing the entries before it fills the database', () => {
    const cluster = createCluster()
    const { m1, m3 } = cluster
    m1.put('a')
    cluster.run(100)
    plantPutBug(cluster, [m3])
    const { flush } = Store.prototype
    const spy = vi.spyOn(Store.prototype, 'flush').mockImplementation(function (this: Store) {
      if (m3.node.running && m3.engine?.safeMode.isStepping !== false) {
        m3.disk.threw = true
        throw new InjectedThrow('database or disk is full: SQLITE_FULL')
      }
      flush.call(this)
    })
    onTestFinished(() => spy.mockRestore())
    m1.batch(['b', 'poison'].map((key) => put(key)))
    untilSafe(cluster, [m3])
    expect(m3.aborts.join()).toContain('SQLITE_FULL')
    expect(m3.liveEngine.safeMode.failure?.error).toBe('TypeError: planted bug')
  })

  test('moves leadership away for good, even from the preferred leader', () => {
    const cluster = createCluster({ config: { leaders: ['m1'] } })
    const { m1, m2 } = cluster
    plantPutBug(cluster, [m1])
    m2.send(put('poison'))
    untilSafe(cluster, [m1])
    cluster.run(3000)
    const { leader } = cluster
    const { term } = leader
    expect(leader).not.toBe(m1)
    for (let i = 0; i < 200; i++) {
      expect(cluster.timed(() => m2.put(`k${i}`))).toBeLessThan(500)
      cluster.run(500)
    }
    expect(cluster.leader.term).toBe(term)
    expect(m1.keys('k', 'l')).toEqual([])
    cluster.sleep()
    // Its acknowledgments still count toward the quorum.
    cluster.membersExcept(m1, leader)[0]?.kill()
    leader.put('last')
  })

  test('lets the cluster sleep after the member has fallen too far behind, and catches up', () => {
    const cluster = createCluster({ config: { log: { tailRows: 8 } } })
    const { m1, m3 } = cluster
    const bug = plantPutBug(cluster, [m3])
    m1.put('poison')
    untilSafe(cluster, [m3])
    for (let i = 0; i < 300; i++) m1.put(`k${i}`)
    expect(m3.liveEngine.safeMode.hasWithdrawn).toBe(true)
    cluster.until(() => cluster.asleep)
    expect(m3.has('poison')).toBe(false)

    bug.members = []
    m3.evict()
    m1.put('last')
    expect(m3.get('k299')).toBe('v')
  })

  test('withdraws after a snapshot offer only if it comes from the current leader', () => {
    const cluster = createCluster({ alwaysAwake: true })
    const { m1, m2, m3 } = cluster
    plantPutBug(cluster, [m3])
    m1.put('poison')
    untilSafe(cluster, [m3])
    cluster.until(() => m3.liveEngine.leader === m1.liveEngine.identity.id)
    const withdrawsAfterOffer = (from: ClusterMember): boolean => {
      const envelope = from.liveEngine.peers.envelope(m3.liveEngine.identity.id)
      const snapshot = { transfer: new Uint8Array(16) }
      const batch = quorate.member.PeerBatch.encode({ ...envelope, snapshot }).finish()
      m3.node.event('offer', (member) => member.peer(batch))
      cluster.run(10)
      return m3.liveEngine.safeMode.hasWithdrawn
    }
    expect(withdrawsAfterOffer(m2)).toBe(false)
    expect(withdrawsAfterOffer(m1)).toBe(true)
  })

  test('does not block an election if that member has the only complete log', () => {
    const cluster = createCluster({ alwaysAwake: true })
    const { m1, m2, m3 } = cluster
    plantPutBug(cluster, [m2])
    m1.put('poison')
    untilSafe(cluster, [m2])
    m3.partition()
    m1.put('acknowledged')
    m1.kill()
    m3.heal()
    cluster.until(() => m3.isLeader)
    expect(m3.get('acknowledged')).toBe('v')
  })
})

describe('safe mode is not entered', () => {
  function expectRecovery(cluster: Cluster, aborts: number): void {
    const { m1, m3 } = cluster
    m1.put('poison')
    cluster.run(10_000)
    expect(m3.aborts).toHaveLength(aborts)
    expect(m3.get('poison')).toBe('v')
  }

  test('if the exception stops before the limit', () => {
    const cluster = createCluster()
    plantPutBug(cluster, [cluster.m3]).remaining = SAFE_MODE_CRASHES - 1
    expectRecovery(cluster, SAFE_MODE_CRASHES - 1)
  })

  test.each([
    new Error('disk I/O error: SQLITE_IOERR'),
    Object.assign(new Error('storage operation failed'), { retryable: true }),
  ])('after platform errors: %s', (error) => {
    const cluster = createCluster()
    Object.assign(plantPutBug(cluster, [cluster.m3]), { remaining: 6, error })
    expectRecovery(cluster, 6)
  })

  test('after exceptions outside apply', () => {
    const cluster = createCluster()
    const { m1, m3 } = cluster
    m1.put('a')
    for (let i = 0; i < 6; i++) {
      m3.get('a')
      m3.disk.throwIn = 1
      expect(m3.tryCall(requests.status)).toBeNull()
    }
    expectRecovery(cluster, 6)
  })

  test('if another entry takes the index of one that was rolled back', () => {
    const cluster = createCluster({ size: 1, alwaysAwake: true })
    const { m1 } = cluster
    m1.put('a')
    // The next election's entry comes first.
    const index = Number(m1.status().raftIndex) + 2
    const apply = { index, checksum: 1, count: SAFE_MODE_CRASHES, error: 'Error' }
    m1.evict()
    m1.node.crashes = { ...noCrashes(), hasAborted: true, apply }
    for (const key of ['b', 'c']) m1.put(key)
    expect(m1.node.crashes.apply).toBeNull()
  })
})
