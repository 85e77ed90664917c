/**
 * Recovery from quorum loss: the cluster restarts from one member's data and excludes all former
 * members.
 */
import { describe, expect, it } from 'vitest'
import { quorate } from '../../../src/proto/generated/member.js'
import { toU64 } from '../../../src/proto/int64.ts'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import {
  call,
  compact,
  linearizable,
  Method,
  memberAdd,
  memberRemove,
} from '../../harness/requests.ts'
import { SEED } from '../../harness/seed.ts'

function lose(c: Cluster, ...members: ClusterMember[]): void {
  for (const m of members) m.kill()
  c.run(4000)
}

function bringBack(c: Cluster, ...members: ClusterMember[]): void {
  for (const m of members) m.start()
  c.run(100)
}

/**
 * Forces a new cluster from this member's data. Returns the lost members and the new cluster ID.
 */
function recover(
  member: ClusterMember,
  force = false,
): { readonly lost: string[]; readonly cluster: bigint } {
  const { body } = member.call(
    call(Method.RECOVER, quorate.member.RecoverRequest, { force }, { timeoutMs: 7000 }),
  )
  const { lost, cluster } = quorate.member.Recovered.decode(body ?? new Uint8Array(0))
  return { lost, cluster: toU64(cluster) }
}

describe('recovery after two of three members are lost', () => {
  it('keeps all keys and leases, assigns a new cluster ID and accepts new members', () => {
    const c = new Cluster()
    const { m1, m2, m3 } = c
    for (const key of ['a', 'b']) m1.put(key)
    m1.grant(77, 600)
    c.run(1000)
    const before = m2.status().header
    lose(c, m1, m3)
    expect(callOutcome(() => m2.put('x'))).toMatch(/timed out/)
    const recovered = recover(m2)
    expect(recovered.lost.toSorted()).toEqual(['m1', 'm3'])
    expect(recovered.cluster).not.toBe(toU64(before?.clusterId))
    const after = m2.status().header
    expect(toU64(after?.clusterId)).toBe(recovered.cluster)
    expect(toU64(after?.memberId)).toBe(toU64(before?.memberId))
    expect(Number(after?.revision)).toBeGreaterThanOrEqual(Number(before?.revision))
    m2.put('c')
    for (const key of ['a', 'b', 'c']) expect(m2.has(key)).toBe(true)
    expect(m2.listMembers().map((m) => m.name)).toEqual(['m2'])
    expect(m2.timeToLive(77).ttl).toBeGreaterThan(500)
    for (const name of ['m1', 'm3']) {
      c.add(name, { at: [m2] })
      c.run(5000)
    }
    const names = m2.listMembers().map((m) => m.name)
    expect(names.toSorted()).toEqual(['m1', 'm2', 'm3'])
    // The new members are different objects from the lost ones.
    expect(c.m3.has('a')).toBe(true)
    m2.evict()
    c.m1.put('d')
  })

  it("uses the member's old state if it was receiving a full snapshot", () => {
    const c = new Cluster({ config: { log: { tailRows: 4 } } })
    const { leader, follower: other } = c
    const [, behind] = c.bothFollowers
    leader.put('old')
    c.run(1000)
    lose(c, behind)
    for (let i = 0; i < 40; i++) leader.put(`k${i}`)
    leader.call(compact(41))
    behind.start()
    c.until(() => behind.engine?.store.importing?.header.fromRevision === 0)
    lose(c, leader, other)
    expect(recover(behind).lost.toSorted()).toEqual([leader.name, other.name].toSorted())
    behind.put('new')
    expect(['old', 'k0', 'new'].map((key) => behind.has(key))).toEqual([true, false, true])
    // The partial snapshot is deleted.
    c.until(() => behind.engine?.store.hasTwoStates === false, 60_000)
    expect([...behind.disk.query('SELECT count(*) FROM history_spare')]).toEqual([[0]])
  })

  it('is idempotent, and is rejected while a quorum is alive unless forced', () => {
    const c = new Cluster()
    c.m1.put('a')
    expect(callOutcome(() => recover(c.m2))).toMatch(
      /^9 quorate: cannot recover: the cluster still has a quorum \(3 of 3 voters\)/,
    )
    lose(c, c.m1)
    expect(callOutcome(() => recover(c.m2))).toMatch(
      /^9 quorate: cannot recover: the cluster still has a quorum \(2 of 3 voters\)/,
    )
    const first = recover(c.m2, true)
    const second = recover(c.m2)
    expect(second.cluster).toBe(first.cluster)
  })

  it('stops the former members when they return, whichever side calls first', () => {
    for (const caller of ['the old ones', 'the new one']) {
      const c = new Cluster()
      c.m1.put('a')
      c.run(20_000)
      const [old1, survivor, old3] = [c.m1, c.m2, c.m3]
      lose(c, old1, old3)
      recover(survivor)
      survivor.put('mine')
      c.run(20_000)
      bringBack(c, old1, old3)
      // The two form a majority of the old configuration until they contact the third.
      if (caller === 'the old ones') old1.tryCall({ ...linearizable, timeoutMs: 3000 })
      else survivor.put('wake')
      c.run(5000)
      for (const old of [old1, old3])
        expect(
          callOutcome(() => old.put('theirs')),
          caller,
        ).toBe('14 etcdserver: server stopped')
      const addresses = old1.call({ method: Method.MEMBER_ADDRESSES })
      expect(
        quorate.member.MemberAddresses.decode(addresses.body ?? new Uint8Array(0)).members.map(
          (m) => m.name,
        ),
      ).toEqual(['m2'])
      expect(survivor.has('mine')).toBe(true)
      survivor.put('after')
      expect(survivor.listMembers()).toHaveLength(1)
    }
  })

  it('requires root if auth is enabled', () => {
    const c = new Cluster()
    c.m1.call({ method: Method.AUTH_BOOTSTRAP, body: Buffer.from('$hash') })
    c.run(1000)
    lose(c, c.m1, c.m3)
    const as = (credentials: object) => callOutcome(() => recover(c.m2.as(credentials)))
    expect(as({})).toBe('3 etcdserver: user name is empty')
    expect(as({ verified: { user: 'ann' } })).toBe('9 etcdserver: user name not found')
    expect(as({ verified: { user: 'root' } })).toBe('ok')
    // Auth stays enabled.
    expect(callOutcome(() => c.m2.put('x'))).toBe('3 etcdserver: user name is empty')
  })

  it('is rejected on a removed or uninitialized member', () => {
    const c = new Cluster()
    c.m1.put('a')
    const removed = c.follower
    c.remove(removed.id)
    c.run(2000)
    expect(callOutcome(() => recover(removed))).toBe('14 etcdserver: server stopped')
    removed.wipe()
    expect(callOutcome(() => recover(removed))).toMatch(/uninitialized member/)
  })
})

describe('recovery', () => {
  it.each(Array.from({ length: 40 }, (_, i) => i + 1))(
    'discards a membership change that is still in the log (event %s)',
    { tags: 'slow' },
    (events) => {
      const c = new Cluster({ seed: SEED + events - 1 })
      c.m1.put('a')
      const survivor = c.follower
      const others = c.membersExcept(survivor)
      let remaining = events
      c.afterEvent = () => {
        if (--remaining !== 0) return
        c.loop.after(0, () => {
          for (const m of c.membersExcept(survivor)) m.kill()
        })
      }
      const { leader } = c
      leader.send(memberAdd('http://m4.weur:2380', events % 2 === 0, { timeoutMs: 3000 }))
      if (events % 3 === 0) leader.send({ ...memberRemove(survivor.id), timeoutMs: 3000 })
      c.run(8000)
      c.afterEvent = () => {}
      const added = c.membersExcept(survivor, ...others)
      lose(c, ...others, ...added)
      // The surviving member was itself removed.
      if (callOutcome(() => survivor.put('x')) === '14 etcdserver: server stopped') return
      recover(survivor)
      survivor.crash()
      survivor.put('b')
      expect(survivor.listMembers()).toHaveLength(1)
      // All former members return, including the added one. None of them may rejoin.
      bringBack(c, ...others, ...added)
      c.run(10_000)
      survivor.put('c')
      expect(survivor.listMembers()).toHaveLength(1)
      c.add('m5', { at: [survivor] })
      c.run(5000)
      for (const key of ['a', 'b', 'c']) expect(c.m5.has(key), key).toBe(true)
    },
  )

  it.each(Array.from({ length: 20 }, (_, i) => i + 1))(
    'is atomic if the member crashes partway (event %s)',
    { tags: 'slow' },
    (events) => {
      const c = new Cluster({ seed: SEED + events - 1 })
      c.m1.put('a')
      c.run(500)
      lose(c, c.m1, c.m3)
      let remaining = events
      c.afterEvent = () => {
        if (--remaining === 0) c.loop.after(0, () => c.m2.crash())
      }
      callOutcome(() => recover(c.m2))
      c.afterEvent = () => {}
      recover(c.m2)
      c.m2.put('b')
      for (const key of ['a', 'b']) expect(c.m2.has(key)).toBe(true)
      expect(c.m2.listMembers()).toHaveLength(1)
    },
  )
})

it.each(['m2', 'm3', 'm4', 'm5'] as const)(
  'the survivor notifies %s before it sleeps, although calls to the others time out',
  (name) => {
    const c = new Cluster({ size: 5 })
    c.m1.put('a')
    c.run(30_000)
    for (const member of c.members.slice(1)) member.partition()
    recover(c.m1, true)
    c[name].heal()
    c.run(60_000)
    expect(c.m1.asleep).toBe(true)
    expect(callOutcome(() => c[name].has('a'))).toBe('14 etcdserver: server stopped')
  },
)
