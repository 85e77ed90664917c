/** Adding, promoting, updating and removing members, also during writes and crashes. */
import { describe, expect, it } from 'vitest'
import { MAX_MEMBER_CHANGES, MAX_MEMBERS, MEMBER_CHANGE_BYTES } from '../../../src/limits.ts'
import { callOutcome, requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { Prng } from '../../harness/prng.ts'
import { memberAdd, memberUpdate } from '../../harness/requests.ts'
import { LONG, SEED, seeds } from '../../harness/seed.ts'
import { describeCrashPoints } from './crash-points.ts'
import { runMembershipScenario } from './random-scenario.ts'

const machine = {
  name: 'one',
  clientURLs: [],
  peerURLs: {},
  tickMs: 100,
  maxTxnOps: 128,
  steadyMs: 0,
  sleeps: true,
}

describe('adding a member', () => {
  it('starts a voter that receives the state and then votes', () => {
    const c = new Cluster()
    c.m1.put('a')
    const id = c.add('m4', { at: [c.m2] })
    expect(c.m1.listMembers().find((m) => m.id === id)).toEqual({ id, name: '', learner: false })
    c.run(3000)
    expect(c.m3.listMembers().find((m) => m.id === id)).toEqual({ id, name: 'm4', learner: false })
    expect(c.m4.has('a')).toBe(true)
    // With one of four members down and the leader evicted, an election needs the new member's
    // vote.
    c.leader.evict()
    c.m3.kill()
    c.run(5000)
    c.m4.put('b')
    expect(c.m4.inspection?.vote).not.toBe(0n)
  })

  it('works while the leader is rejecting reads as overloaded', { tags: 'slow' }, () => {
    const c = new Cluster()
    c.m1.put('a')
    c.m1.exhaustAnonymousShare()
    const { incarnationCount } = c.m1.node
    const id = c.add('m4', { at: [c.m1] })
    c.run(3000)
    expect(c.m1.node.incarnationCount).toBe(incarnationCount)
    expect(c.m2.listMembers().find((m) => m.id === id)?.name).toBe('m4')
  })

  it('does not restart a self-hosted member that publishes its attributes while the change queue is full', () => {
    const c = new Cluster({ config: (name) => (name === 'm1' ? { machine } : {}) })
    const { incarnationCount } = c.m1.node
    c.m2.partition()
    c.m3.partition()
    for (let n = 0; n < MAX_MEMBER_CHANGES; n++) c.m1.send(memberAdd(`http://x${n}.weur:2380`))
    c.run(5000)
    expect(c.m1.node.incarnationCount).toBe(incarnationCount)
  })

  it.each([
    ['connected for 6 s', 6000, 'ok'],
    ['just connected', 0, '14 etcdserver: unhealthy cluster'],
  ])('on a new leader counts connection time from before its election: %s', (_, ms, expected) => {
    const steady = { ...machine, steadyMs: 5000, sleeps: false }
    const c = new Cluster({ config: (name) => ({ machine: { ...steady, name } }) })
    c.run(ms)
    const { leader, follower } = c
    leader.moveLeader(leader.idOf(follower.name))
    expect(callOutcome(() => follower.call(memberAdd('http://m4.weur:2380')))).toBe(expected)
  })

  it('rejects a second learner, a duplicate name and an invalid URL', () => {
    const c = new Cluster()
    c.add('m4', { learner: true })
    expect(callOutcome(() => c.add('m5', { learner: true }))).toBe(
      '9 etcdserver: too many learner members in cluster',
    )
    expect(callOutcome(() => c.add('m4'))).toBe('9 etcdserver: Peer URLs already exists')
    expect(callOutcome(() => c.add('m1'))).toBe('9 etcdserver: Peer URLs already exists')
    expect(callOutcome(() => requireOk(c.callWithFailover(memberAdd('m6'))))).toBe(
      '3 etcdserver: given member URLs are invalid',
    )
  })

  it('rejects peer URLs that would not fit in the membership row', () => {
    const c = new Cluster()
    c.m1.put('a')
    const urlOf = (length: number) => `http://${'a'.repeat(length)}:2380`
    const update = (length: number) =>
      callOutcome(() => requireOk(c.callWithFailover(memberUpdate(c.m1.id, urlOf(length)))))
    expect(update(MEMBER_CHANGE_BYTES)).toBe('3 etcdserver: request is too large')
    expect(update(1000)).toBe('ok')
  })

  it('allows at most MAX_MEMBERS members, including learners', () => {
    const c = new Cluster({ size: MAX_MEMBERS })
    c.m1.put('a')
    for (const learner of [false, true])
      expect(callOutcome(() => c.add('more', { learner }))).toBe(
        '9 quorate: a cluster can have at most 9 members: remove one first',
      )
    c.remove(c.follower.id)
    expect(callOutcome(() => c.add('more'))).toBe('ok')
  })

  it('rejects a voter while too many added members have not started', () => {
    const c = new Cluster()
    c.net.spawn = null
    c.add('m4')
    c.add('m5')
    expect(callOutcome(() => c.add('m6'))).toBe(
      '2 etcdserver: re-configuration failed due to not enough started members',
    )
  })

  it('is rejected while one of three members is down', { tags: 'slow' }, () => {
    const c = new Cluster()
    c.m1.put('a')
    c.follower.kill()
    c.run(5000)
    const at = c.members.filter((m) => m.up).slice(0, 1)
    expect(callOutcome(() => c.add('m4', { at }))).toBe('14 etcdserver: unhealthy cluster')
    expect(callOutcome(() => c.remove(c.m1.id, at))).toMatch(/unhealthy/)
  })

  it('promotes a learner through any member once it has caught up', () => {
    const c = new Cluster()
    c.m1.put('a')
    const { followers } = c
    const id = c.add('m4', { learner: true, at: followers })
    expect(callOutcome(() => c.promote(id, followers))).toBe(
      '9 etcdserver: can only promote a learner member which is in sync with leader',
    )
    c.run(3000)
    c.promote(id, followers)
    expect(callOutcome(() => c.promote(id, followers))).toBe(
      '9 etcdserver: can only promote a learner member',
    )
    expect(callOutcome(() => c.promote(77n))).toBe('5 etcdserver: member not found')
    expect(c.m4.listMembers()).toHaveLength(4)
  })
})

describe('removing a member', () => {
  it('wipes a removed leader, and the others continue without it', () => {
    const c = new Cluster()
    c.m1.put('a')
    const removed = c.leader
    c.remove(removed.id, [removed])
    c.run(2000)
    expect(callOutcome(() => removed.put('x'))).toBe('14 etcdserver: server stopped')
    const [first, second] = c.membersExcept(removed) as [ClusterMember, ClusterMember]
    first.put('b')
    expect(second.listMembers()).toHaveLength(2)
    const tables = [
      ...removed.disk.query("SELECT name FROM sqlite_master WHERE type = 'table'"),
    ].map(String)
    expect(tables).toEqual(['member'])
    expect([...removed.disk.query('SELECT name FROM member')].map(String)).toEqual(['departed'])
    removed.evict()
    expect(callOutcome(() => removed.put('x'))).toBe('14 etcdserver: server stopped')
  })

  it('shrinks from two members to one, even though only the departing leader knows of the commit', () => {
    const c = new Cluster({ size: 2 })
    c.m1.put('a')
    const removed = c.leader
    const survivor = c.follower
    c.remove(removed.id, [removed])
    c.run(3000)
    survivor.put('b')
    expect(survivor.listMembers()).toHaveLength(1)
  })

  it('notifies a member that was offline when it returns', () => {
    const c = new Cluster()
    c.m1.put('a')
    const removed = c.follower
    const { id } = removed
    removed.kill(20_000)
    c.run(4000)
    c.remove(id)
    c.run(30_000)
    expect(callOutcome(() => removed.put('x'))).toMatch(/server stopped|timed out/)
    expect(callOutcome(() => removed.put('x'))).toBe('14 etcdserver: server stopped')
  })

  it('does not delay later changes if many removed members are unreachable', () => {
    const c = new Cluster({ size: 9 })
    c.m1.put('a')
    const removed = c.membersExcept(c.leader).slice(0, 6)
    for (const member of removed) {
      const { id } = member
      member.partition()
      c.remove(id, c.membersExcept(...removed))
      c.run(500)
    }
    // The leader keeps retrying its removal notices during this time.
    c.run(10_000)
    expect(
      c.timed(() => {
        c.add('m10')
        c.until(() => callOutcome(() => c.member('m10').has('a')) === 'ok')
      }),
    ).toBeLessThan(2000)
  })

  it('rejects the last member and an unknown ID', () => {
    const c = new Cluster({ size: 1 })
    const id = c.leader.id
    expect(callOutcome(() => c.remove(id))).toBe(
      '2 etcdserver: re-configuration failed due to not enough started members',
    )
    expect(callOutcome(() => c.remove(12345n))).toBe('5 etcdserver: member not found')
  })
})

describe('growing from three members to five and shrinking to one', () => {
  it.each(seeds(2, 10))('works with sleeps in between, seed %s', { tags: 'slow' }, (seed) => {
    const c = new Cluster({ seed })
    const at = (): ClusterMember =>
      c.members.find((m) => m.inspection?.uninitialized === false) ?? c.m1
    let keys = 0
    const write = (): void => {
      const key = `k${++keys}`
      at().put(key)
    }
    for (const name of ['m4', 'm5']) {
      write()
      c.run(60_000)
      expect(c.members.filter(({ node }) => node.timers > 0)).toEqual([])
      c.add(name)
      c.run(10_000)
      expect(
        at()
          .listMembers()
          .map((m) => m.name),
      ).toContain(name)
    }
    for (const name of ['m1', 'm4', 'm2', 'm3']) {
      write()
      c.run(60_000)
      const survivor = c.m5
      const id = survivor.idOf(name)
      expect(id).not.toBe(0n)
      c.remove(id, [survivor])
      c.run(5000)
      survivor.put(`after ${name}`)
    }
    expect(c.m5.listMembers().map((m) => m.name)).toEqual(['m5'])
    for (let i = 1; i <= keys; i++) expect(c.m5.has(`k${i}`)).toBe(true)
  })
})

describe('an added member that is wiped', () => {
  it.each([0, 15, 30, 45, 60, 75, 90, 120, 150])(
    '%s ms after it was added is either introduced again or never votes',
    { tags: 'slow' },
    (ms) => {
      const c = new Cluster({ seed: SEED + ms + 6 })
      c.m1.put('a')
      const id = c.add('m4')
      c.run(ms)
      const started = c.m1.listMembers().find((m) => m.id === id)?.name === 'm4'
      if (c.members.length === 4) c.m4.wipe()
      c.run(8000)
      c.m1.put('b')
      c.run(1000)
      const { inspection: state } = c.m4
      if (started) expect(state?.uninitialized ?? true).toBe(true)
      else if (state?.uninitialized === false) expect(c.m4.has('b')).toBe(true)
    },
  )

  it('stays uninitialized once it has been recorded as started', () => {
    const c = new Cluster()
    c.m1.put('a')
    c.add('m4')
    c.run(5000)
    c.m4.wipe()
    c.m1.put('b')
    c.run(20_000)
    expect(callOutcome(() => c.m4.put('c'))).toMatch(/uninitialized member/)
  })
})

describe('an initial member that was offline during bootstrap', () => {
  it('is introduced to the current membership and receives the matching state', () => {
    const c = new Cluster({ created: false })
    const { m1, m2, m3 } = c
    c.afterEvent = (member) => {
      if (member === m1 && m1.inspection?.uninitialized === false && m3.up) m3.kill()
    }
    c.create()
    c.afterEvent = () => {}
    m1.put('a')
    requireOk(c.callWithFailover(memberUpdate(m1.idOf('m2'), 'http://m2.apac:2380'), [m1]))
    expect(m1.inspection?.membership.version).toBeGreaterThan(0)
    c.afterEvent = ({ object, inspection: state }) => {
      if (state === null || state.uninitialized !== false || state.restoring) return
      expect(state.membership.version, object).toBeLessThanOrEqual(state.applied)
    }
    m3.start()
    m1.put('b')
    c.run(5000)
    m3.put('c')
    expect(m3.has('a')).toBe(true)
    expect(m3.inspection?.membership).toEqual(m1.inspection?.membership)
    // Its vote counts.
    m2.kill()
    m1.evict()
    c.run(3000)
    m3.put('d')
  })
})

describe('crash points', { tags: 'slow' }, () => describeCrashPoints(LONG ? 1 : 6))

describe('random membership changes with faults', () => {
  // test/integration/large/membership.test.ts runs many more seeds.
  it.each(seeds(8, 8).map(BigInt))(
    'keep one leader per term, all acknowledged writes and a consistent membership, seed %s',
    { tags: 'slow' },
    (seed) => {
      runMembershipScenario(new Prng(seed, 'size').pick([1, 2, 3, 3, 5]), seed)
    },
  )
})
