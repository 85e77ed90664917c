/** Tests changes of one member at a time (thesis chapter 4), and their encoding in the log. */
import { describe, expect, test } from 'vitest'
import {
  ConfChangeType,
  decodeConfChange,
  encodeConfChange,
  singleChange,
} from '../../src/raft/index.ts'
import { logIndex, memberId, term } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { confOf, id, parseChange } from './encode.ts'
import { Group } from './group.ts'
import { range, sequences } from './inputs.ts'
import { syncedLeader, TestNode } from './node.ts'

test('a change sets the role of one member in any configuration, unless no voter would remain', () => {
  const members = [1, 2, 10]
  const effects = { AddNode: 'voter', AddLearner: 'learner', RemoveNode: 'none', UpdateNode: null }
  const listsOf = (roles: string[]) => ({
    voters: members.filter((_, i) => roles[i] === 'voter'),
    learners: members.filter((_, i) => roles[i] === 'learner'),
  })
  for (const before of sequences(['voter', 'learner', 'none'], members.length)) {
    if (!before.includes('voter')) continue
    for (const [type, effect] of Object.entries(effects)) {
      // The host cancels a change by setting its ID to 0.
      for (const member of [0, ...members]) {
        const label = `${type}(${member}) in ${before}`
        const after = before.map((role, i) => (members[i] === member ? (effect ?? role) : role))
        const isValid = after.includes('voter')
        const { voters, learners } = listsOf(isValid ? after : before)
        const node = new TestNode(listsOf(before))
        const apply = () => node.raft.applyConfChange(parseChange(`${type}(${member})`))
        if (isValid) expect(apply(), label).toEqual(confOf(voters, learners))
        else expect(apply, label).toThrow('removed all voters')
        expect([node.raft.status().conf, node.flush()], label).toEqual([
          confOf(voters, learners),
          [],
        ])
        node.campaign({ force: true })
        expect(node.raft.status().term, label).toBe(voters.includes(1) ? 1 : 0)
      }
    }
  }
})

test('a group keeps its log while every member is replaced', () => {
  const group = new Group(4, {}, Array(4).fill({ voters: [1, 2] }))
  const change = (leader: number, ...changes: string[]) => {
    for (const next of changes) {
      group.node(leader).proposeChange(next)
      group.run(1)
    }
  }
  group.elect(1)
  group.propose(1, 'before')
  change(1, 'AddLearner(3)', 'AddNode(3)', 'RemoveNode(2)', 'RemoveNode(1)')
  group.run(10)
  change(3, 'AddLearner(4)', 'AddNode(4)')
  group.propose(3, 'after')
  expect(group.raft(4).status().conf).toEqual(confOf([3, 4]))
  expect(group.node(4).applied.filter((entry) => entry.includes('='))).toEqual([
    '2.1=before',
    '10.2=after',
  ])
})

describe('a leader', () => {
  test('turns a change into a no-op until it has applied every entry that may be a change', () => {
    for (const inherited of [true, false]) {
      for (const applied of range(1, 5)) {
        // Entry 3 is either the last inherited entry or the leader's own change.
        const node = new TestNode({ log: inherited ? [1, 1, 1] : [1], commit: 1 })
        node.becomeLeader()
        if (!inherited) node.proposeChange('AddLearner(4)')
        node.propose('a', 'b')
        node.receive(`2>1 AppResp t2 at ${applied}`)
        const isPending = applied < (inherited ? 4 : 3)
        expect([node.raft.confChangePending, node.raft.status().confChangePending]).toEqual([
          isPending,
          isPending,
        ])
        const next = `${node.storage.lastIndex() + 1}.2`
        node.proposeChange('AddLearner(5)')
        expect(node.log().at(-1)).toBe(isPending ? next : `${next}~AddLearner(5)`)
      }
    }
  })

  test('probes a new member at once, and presumes that it is alive', () => {
    const node = syncedLeader({ log: [1, 1] })
    expect(node.applyChange('AddNode(4)')).toEqual(['1>4 App t2 at 2.1 commit 3 + 3.2'])
    expect(node.progress(4)).toMatchObject({
      state: 'probe',
      match: 0,
      recentActive: true,
      isLearner: false,
    })
  })

  test("remembers a peer's progress when its role changes, but not when it is removed", () => {
    const node = syncedLeader()
    node.propose('a')
    const before = node.progress(3)
    for (const type of ['AddLearner', 'AddLearner', 'AddNode', 'UpdateNode']) {
      expect(node.applyChange(`${type}(3)`)).toEqual([])
      expect(node.progress(3)).toEqual({ ...before, isLearner: type === 'AddLearner' })
    }
    node.applyChange('RemoveNode(3)')
    expect(node.tick()).toEqual(['1>2 Heartbeat t1 commit 1'])
    node.applyChange('AddLearner(3)')
    expect(node.progress(3)).toMatchObject({ match: 0, isLearner: true })
  })

  test('forgets the progress of a learner that lost its log, but never that of a voter', () => {
    const node = syncedLeader({ learners: [4] })
    for (const peer of [3, 4, 8]) node.raft.reportUninitialized(id(peer))
    expect(node.progress(3)).toMatchObject({ state: 'replicate', match: 1 })
    expect(node.progress(4)).toMatchObject({ state: 'probe', match: 0, next: 2, isLearner: true })
  })

  test('commits and starts waiting reads when a demotion turns half of the voters into a majority', () => {
    const node = new TestNode({ voters: [1, 2, 3, 4] })
    node.becomeLeader()
    node.read('r')
    expect(node.receive('2>1 AppResp t1 at 1')).toEqual([])
    expect(node.applyChange('AddLearner(4)')).toEqual([
      '1>2 Heartbeat t1 commit 1',
      '1>3 Heartbeat t1',
      '1>2 App t1 at 1.1 commit 1',
    ])
  })

  test.each(['RemoveNode(1)', 'AddLearner(1)'])(
    'announces the commit of %s, then retires',
    (change) => {
      const node = syncedLeader({ voters: [1, 2] })
      node.proposeChange(change)
      expect(node.receive('2>1 AppResp t1 at 2')).toEqual(['1>2 App t1 at 2.1 commit 2'])
      expect(node.state).toBe('follower of 0 t1')
      expect(node.tick(30)).toEqual([])
    },
  )
})

describe('a follower', () => {
  test('campaigns with at most one unapplied change, and infers that all but the last are committed', () => {
    for (const isChange of sequences([false, true], 3)) {
      for (const heldByHost of [0, 1, 2]) {
        const node = new TestNode(
          {},
          { unappliedConfChanges: () => heldByHost, maxCommittedBytesPerReady: 1 },
        )
        const entries = isChange.map((is, i) => `${i + 2}.1${is ? '~UpdateNode(2)' : '=x'}`)
        node.receive(`2>1 App t1 commit 1 + 1.1~UpdateNode(3) ${entries.join(' ')}`)
        node.campaign()
        const changes = range(2, 4).filter((_, i) => isChange[i])
        expect([node.state, node.commit], `${entries} and ${heldByHost}`).toEqual([
          changes.length + heldByHost <= 1 ? 'precandidate of 0 t1' : 'follower of 2 t1',
          changes.at(-2) ?? 1,
        ])
      }
    }
  })

  test('counts the changes that its host holds even if it has handed over its whole log', () => {
    const requests = (held: number) =>
      new TestNode({}, { unappliedConfChanges: () => held }).campaign()
    expect([requests(1).length, requests(2).length]).toEqual([2, 0])
  })

  test('believes a removed member about a commit only if it has the same entry', () => {
    const node = new TestNode({ log: [1, 2, 2] })
    node.raft.learnCommit(logIndex(2), term(2))
    node.raft.learnCommit(logIndex(3), term(3))
    node.raft.learnCommit(logIndex(4), term(2))
    expect(node.commit).toBe(2)
  })

  test('adopts a configuration that its host restores', () => {
    const node = new TestNode()
    node.raft.restoreConf(confOf([1, 5], [2]))
    expect(node.campaign()).toEqual(['1>5 PreVote t1'])
  })
})

describe('an encoded change', () => {
  const ENCODED = Uint8Array.of(1, 0, 1, 0, 3, 2, 1, 0, 0, 0, 0, 0, 0)

  test('has a stable encoding', () => {
    expect(encodeConfChange(parseChange('AddLearner(258)'))).toEqual(ENCODED)
  })

  test('round-trips', () => {
    const types = fc.constantFrom(...Object.values(ConfChangeType))
    const ids = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map(memberId)
    fc.assert(
      fc.property(types, ids, fc.uint8Array({ maxLength: 40 }), (type, member, context) => {
        const change = singleChange(type, member, context)
        expect(decodeConfChange(encodeConfChange(change))).toEqual(change)
      }),
    )
  })

  test('is rejected if it is truncated', () => {
    for (const length of range(1, ENCODED.length - 1))
      expect(() => decodeConfChange(ENCODED.slice(0, length))).toThrow('truncated')
  })

  test.each([
    [0, 'version'],
    [1, 'unknown'],
    [4, 'unknown'],
  ])('is rejected if byte %d is invalid', (at, error) => {
    expect(() => decodeConfChange(ENCODED.with(at, 9))).toThrow(error)
  })
})
