/** Read replicas: how they are added, what they serve, and what they must not cost. */
// @module-tag slow
import { describe, expect, it, onTestFinished } from 'vitest'
import { firstReplicaId, replicaPeerURL } from '../../../src/cluster/replicas.ts'
import { MAX_PEER_BYTES, MAX_PROBE_INTERVAL_MS } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { toU64 } from '../../../src/proto/int64.ts'
import { callOutcome, requireOk } from '../../harness/call-errors.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

const REGIONS = ['oc', 'enam', 'eeur', 'apac-ne', 'apac-se', 'sam']
const DAY_MS = 86_400_000
const TOO_MANY = '9 etcdserver: too many learner members in cluster'
const CATCHING_UP = '14 quorate: this member is still catching up with the leader: retry later'
const machine = {
  ...{ name: 'one', clientURLs: [], peerURLs: {} },
  ...{ tickMs: 100, maxTxnOps: 128, steadyMs: 0, sleeps: true },
}

/** Returns a cluster of three voters, led by m1, and `count` replicas that have started. */
function withReplicas(count: number, options: ClusterOptions = {}) {
  const c = new Cluster(options)
  onTestFinished(() => c.dispose())
  c.disableLateAlarms()
  c.m1.put('a')
  const replicas = REGIONS.slice(0, count).map((region) => c.addReplica(region))
  c.run(1000)
  return { c, replicas, replica: replicas[0] as ClusterMember }
}

describe('adding a replica', () => {
  it('uses a predictable object only for the first replica in a region', () => {
    const { c, replica } = withReplicas(1)
    // Deployed configurations depend on this name.
    expect(replica.object).toBe('default/replica-oc.c06cfae4c13f9d00')
    c.remove(firstReplicaId('oc'))
    c.m1.put('b')
    const second = c.addReplica('oc')
    expect(second.object).not.toBe(replica.object)
    expect(second.has('b')).toBe(true)
    expect(callOutcome(() => replica.has('a'))).toBe('14 etcdserver: server stopped')
  })

  it('reports the same ID to a retry that arrives after the replica was removed', () => {
    const { c } = withReplicas(0)
    const add = (request: number, retry: boolean) => {
      const metadata = { requestId: requests.fixedId(request), retry }
      const { body } = c.m1.call(requests.memberAdd(replicaPeerURL('oc'), true, metadata))
      return toU64(etcd.MemberAddResponse.decode(body ?? new Uint8Array(0)).member?.ID)
    }
    // The first replica in a region gets the predictable ID, and the second does not.
    for (const request of [1, 2]) {
      const id = add(request, false)
      c.remove(id)
      expect(add(request, true)).toBe(id)
    }
    expect(c.m1.listMembers()).toHaveLength(3)
  })

  it('avoids the predictable object after a recovery, which may have lost the record of its use', () => {
    const { c } = withReplicas(0)
    c.m1.kill()
    c.m2.kill()
    const { Method, RecoverRequest } = quorate.member
    c.m3.call(requests.call(Method.RECOVER, RecoverRequest, { force: true }))
    requireOk(c.callWithFailover(requests.memberAdd(replicaPeerURL('oc'), true)))
    const ids = c.m3.listMembers().map(({ id }) => id)
    expect(ids).toHaveLength(2)
    expect(ids).not.toContain(firstReplicaId('oc'))
  })

  it('leaves room for one ordinary learner, and counts toward the limit on members', () => {
    const { c } = withReplicas(5)
    c.add('m4', { learner: true })
    expect(callOutcome(() => c.addReplica('sam'))).toContain('at most 9 members')
    c.remove(firstReplicaId('oc'))
    expect(callOutcome(() => c.add('m5', { learner: true }))).toBe(TOO_MANY)
    expect(callOutcome(() => c.addReplica('enam'))).toBe('9 etcdserver: member ID already exist')
  })
})

describe('--max-learners', () => {
  function addLearner(c: Cluster, at: ClusterMember, name: string): string {
    return callOutcome(() => c.add(name, { learner: true, at: [at] }))
  }

  it('of the member that receives the request decides on all members', () => {
    const limited = { machine: { ...machine, maxLearners: 2 } }
    const { c } = withReplicas(0, { config: (name) => (name === 'm2' ? limited : {}) })
    expect(addLearner(c, c.m2, 'l1')).toBe('ok')
    expect(addLearner(c, c.m1, 'l2')).toBe(TOO_MANY)
    expect(addLearner(c, c.m2, 'l2')).toBe('ok')
    expect(addLearner(c, c.m2, 'l3')).toBe(TOO_MANY)
    for (const member of [c.m1, c.m2, c.m3]) expect(member.listMembers()).toHaveLength(5)
  })

  it('can be 0', () => {
    const config = (name: string) =>
      name === 'm2' ? { machine: { ...machine, maxLearners: 0 } } : {}
    const { c } = withReplicas(0, { config })
    expect(['l1', 'l2'].map((name) => addLearner(c, c.m2, name))).toEqual([TOO_MANY, TOO_MANY])
  })
})

describe('a replica', () => {
  it('serves reads and watches after an eviction without waking anyone', () => {
    const { c, replica } = withReplicas(5)
    c.m2.put('b')
    c.sleep()
    c.evict()
    const before = [c.messages, c.wakes, c.rowsWritten]
    expect(replica.has('b')).toBe(true)
    const socket = replica.watch({ create_request: { key: btoa('c') } })
    c.run(DAY_MS)
    expect([c.messages, c.wakes, c.rowsWritten]).toEqual(before)
    c.m3.put('c')
    c.run(100)
    expect(JSON.stringify(socket.received)).toContain(btoa('c'))
  })

  /** Crashes all members just after a write that the replica has served. */
  function crashedAfterWrite() {
    const { c, replica } = withReplicas(1)
    c.m1.put('b')
    c.run(100)
    expect(replica.has('b')).toBe(true)
    for (const member of c.members) member.crash()
    return { c, replica }
  }

  it('rejects reads and watches after a crash, and becomes current without a write', () => {
    const { c, replica } = crashedAfterWrite()
    replica.restart()
    c.run(5)
    expect(replica.instance.watchRejection?.reason).toBe('catchingUp')
    c.until(() => replica.liveEngine.isCurrent, 2000)
    expect(replica.instance.watchRejection).toBeNull()
    expect(replica.has('b')).toBe(true)
    c.sleep()
  })

  it('that cannot become current sleeps, and tries again at the next read', () => {
    const { c, replica } = crashedAfterWrite()
    replica.partition()
    expect(callOutcome(() => replica.has('b'))).toBe(CATCHING_UP)
    c.sleep(DAY_MS)
    replica.heal()
    expect(callOutcome(() => replica.has('b'))).toBe(CATCHING_UP)
    c.run(2000)
    expect(replica.has('b')).toBe(true)
  })

  it('asks the edge to fail over if it has not seen a token yet', () => {
    const { replica } = withReplicas(1)
    expect(callOutcome(() => replica.as({ token: 'secret.999' }).has('a'))).toBe(CATCHING_UP)
  })

  it('receives no messages for linearizable reads', () => {
    const { c, replica } = withReplicas(1, { alwaysAwake: true, latencyMs: 1 })
    const recipients: string[] = []
    c.net.tap = { onSend: (_, to) => recipients.push(to) }
    const ms = c.timed(() => {
      for (let i = 0; i < 200; i++) c.leader.get('a')
    })
    // One periodic heartbeat per tick.
    expect(recipients.filter((to) => to === replica.object).length).toBeLessThanOrEqual(
      ms / 100 + 1,
    )
  })

  it('is never made the leader', () => {
    const { c } = withReplicas(1, { alwaysAwake: true, config: { leaders: ['oc', 'replica-oc'] } })
    const { term } = c.leader
    c.run(120_000)
    expect([c.leader.name, c.leader.term]).toEqual(['m1', term])
    expect(c.m1.liveEngine.leaderMover.moves).toBe(0)
  })
})

describe('write latency', () => {
  const VOTER_MS = 40
  type Fault = 'near' | 'far' | 'slow' | 'dead' | 'hanging'

  /**
   * Returns the latency of writes in each situation, in milliseconds: the maximum if timing is
   * `exact`, and otherwise the mean, with random service times.
   */
  function measure(faults: readonly Fault[], exact: boolean): Record<string, number> {
    const { c, replicas } = withReplicas(faults.length, { latencyMs: VOTER_MS, exact })
    const delays = new Map<string, number>()
    for (const [i, replica] of replicas.entries()) {
      if (faults[i] === 'far') delays.set(replica.object, 160)
      if (faults[i] === 'slow') delays.set(replica.object, 700)
      if (faults[i] === 'dead') replica.kill()
      if (faults[i] === 'hanging') replica.partition()
    }
    c.net.transitTime = (from, to) => delays.get(from) ?? delays.get(to) ?? VOTER_MS
    const situations: Record<string, () => void> = {
      busy: () => c.m3.put('k'),
      'just asleep': () => c.until(() => [c.m1, c.m2, c.m3].every((m) => m.liveEngine.asleep)),
      evicted: () => {
        c.run(20_000)
        c.evict()
      },
    }
    const result: Record<string, number> = {}
    for (const [name, prepare] of Object.entries(situations))
      for (const member of [c.m1, c.m2]) {
        const times = Array.from({ length: name === 'busy' ? 40 : 4 }, () => {
          prepare()
          return c.timed(() => member.put('k'))
        })
        const mean = times.reduce((a, b) => a + b) / times.length
        result[`${name}, ${member.name}`] = exact ? Math.max(...times) : mean
      }
    return result
  }

  it.each<[Fault[]]>([
    [['near', 'near', 'near', 'far', 'far']],
    [['near', 'far', 'slow', 'dead', 'hanging']],
    [['hanging', 'hanging', 'hanging', 'hanging', 'hanging', 'hanging']],
  ])('is at most 1.05 times that of three voters with replicas that are %j', (faults) => {
    for (const exact of [true, false]) {
      const [alone, actual] = [measure([], exact), measure(faults, exact)]
      for (const [name, ms] of Object.entries(alone))
        expect(actual[name], name).toBeLessThanOrEqual(1.05 * ms)
      // A follower still needs only one round trip.
      expect(actual['busy, m2']).toBeLessThan(2.2 * VOTER_MS)
    }
  })
})

describe('lost replicas', () => {
  it('do not keep a healthy one from receiving writes', () => {
    const { c, replicas, replica } = withReplicas(6)
    for (const other of replicas.slice(1)) other.partition()
    for (const key of ['b', 'c', 'd']) {
      c.run(20_000)
      c.m1.put(key)
      c.until(() => replica.has(key), 5000)
    }
  })

  it("use a bounded part of the leader's memory and log, and catch up later", () => {
    const { c, replicas } = withReplicas(6, { latencyMs: 1 })
    c.sleep()
    for (const replica of replicas) replica.partition()
    let held = 0
    for (let i = 0; i < 20; i++) {
      c.m1.put('big', new Uint8Array(1_000_000))
      held = Math.max(held, c.m1.liveEngine.peers.heldBytes)
    }
    expect(held).toBeLessThanOrEqual(MAX_PEER_BYTES)
    c.m1.put('last')
    c.run(20_000)
    const [replica] = replicas as [ClusterMember]
    const firstIndex = c.m1.liveEngine.log.firstIndex()
    expect(firstIndex).toBeGreaterThan(replica.liveEngine.log.lastIndex() + 1)
    replica.heal()
    c.until(() => replica.revision === c.m1.revision)
  })

  it('are probed for three days, after which the cluster costs nothing', () => {
    const { c, replica } = withReplicas(1)
    replica.kill()
    const before = c.wakes
    c.m1.put('b')
    c.sleep(4 * DAY_MS)
    expect(c.wakes - before).toBeLessThanOrEqual(3 * 16)
    const idle = [c.messages, c.alarmsSet, c.rowsWritten]
    c.run(30 * DAY_MS)
    expect([c.messages, c.alarmsSet, c.rowsWritten]).toEqual(idle)
    // The next wake starts the probes again.
    c.m1.put('c')
    c.run(8000)
    replica.start()
    c.run(30_000)
    expect(replica.has('c')).toBe(true)
  })

  it.each(['replica-enam', 'm3'])('do not delay the probes of %s', (name) => {
    const { c, replica } = withReplicas(2)
    replica.kill()
    c.m1.put('b')
    c.run(20 * MAX_PROBE_INTERVAL_MS)
    const other = c.member(name)
    other.kill(8000)
    c.m1.put('c')
    c.run(30_000)
    expect(other.has('c')).toBe(true)
  })

  it('do not keep the cluster awake if they respond slowly', () => {
    const { c, replica } = withReplicas(1)
    c.net.transitTime = (from, to) => ([from, to].includes(replica.object) ? 400 : 10)
    c.m1.put('b')
    c.sleep(20_000)
    const { wakes } = c
    c.run(DAY_MS)
    expect(c.wakes).toBe(wakes)
    expect(replica.has('b')).toBe(true)
  })
})
