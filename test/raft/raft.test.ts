/**
 * Tests the public API: config validation, incoming messages, Ready and advance, restarts, and
 * configuration changes applied by the host.
 */
import { describe, expect, test } from 'vitest'
import { InvariantError } from '../../src/base/invariant.ts'
import { LEAVE_JOINT } from '../../src/raft/confchange.ts'
import {
  ConfChangeType,
  MessageType,
  Raft,
  ReadOnlyOption,
  Role,
  singleChange,
} from '../../src/raft/index.ts'
import { logIndex } from '../../src/types.ts'
import { bytes } from '../harness/encoding.ts'
import { multiChange } from './conf-changes.ts'
import { parseChanges, parseMessage, showConf, showEntry } from './encode.ts'
import { config, Group, id, showReady, storageOf } from './group.ts'
import { LoneNode } from './lone-node.ts'

describe('a config is rejected', () => {
  test.each([
    ['without an ID', { id: id(0) }],
    ['without heartbeats', { heartbeatTicks: 0 }],
    ['with an election timeout equal to the heartbeat interval', { electionTicks: 1 }],
    ['with an empty window', { maxInflightAppends: 0 }],
    ['with a window smaller than an append', { maxAppendBytes: 100, maxInflightBytes: 99 }],
    ['with a short boot nonce', { bootNonce: new Uint8Array(7) }],
    ['with lease-based reads but no CheckQuorum', { readOnly: ReadOnlyOption.LeaseBased }],
  ])('%s', (_, overrides) => {
    expect(
      () => new Raft(config({ id: id(1), storage: storageOf({ voters: [1] }), ...overrides })),
    ).toThrow('raft config')
  })

  test.each([
    ['a commit index beyond the log', { log: [1], commit: 2 }, 0],
    ['a term older than the log', { log: [3], term: 2 }, 0],
    ['an applied index beyond the commit index', { log: [1, 1], commit: 1 }, 2],
  ])('a stored state with %s throws', (_, start, applied) => {
    const create = () =>
      new Raft(
        config({
          id: id(1),
          storage: storageOf({ voters: [1], ...start }),
          applied: logIndex(applied),
        }),
      )
    expect(create).toThrow(InvariantError)
  })
})

describe('messages', () => {
  test('of local types are rejected from the network', () => {
    const n = new LoneNode()
    for (const type of [
      'Hup',
      'Beat',
      'Unreachable',
      'SnapStatus',
      'CheckQuorum',
      'ForgetLeader',
    ]) {
      expect(n.raft.step(parseMessage(`2>1 ${type} t0`)), type).toBe('step local message')
    }
  })

  test('that are responses are rejected from unknown nodes', () => {
    const n = new LoneNode()
    for (const type of ['AppResp', 'VoteResp', 'PreVoteResp', 'HeartbeatResp', 'ReadIndexResp']) {
      expect(n.raft.step(parseMessage(`9>1 ${type} t1`)), type).toBe('step peer not found')
    }
    expect(n.raft.status().term).toBe(0)
    // A request from an unknown node gets a response, because it may come from a newly added voter.
    expect(n.receive('9>1 Vote t1')).toEqual(['1>9 VoteResp t1'])
  })

  test('from a second leader in the same term throw', () => {
    const n = new LoneNode()
    n.becomeLeader()
    for (const type of ['App', 'Heartbeat', 'Snap'])
      expect(() => n.raft.step(parseMessage(`2>1 ${type} t1`))).toThrow('one leader per term')
  })

  test("that acknowledge an index beyond the leader's log throw", () => {
    const n = new LoneNode()
    n.becomeLeader()
    expect(() => n.receive('2>1 AppResp t1 at 99.0')).toThrow(
      "match index is within the leader's log",
    )
  })
})

describe('proposals', () => {
  test('are forwarded from a follower to the leader in one message', () => {
    const group = Group.of(3)
    group.elect(1)
    group.raft(2).propose([bytes('a'), bytes('b')])
    expect(group.ready(2)).toEqual({ ready: 2, send: ['2>1 Prop t0 + 0.0=a 0.0=b'] })
    group.settle([])
    for (const n of [1, 2, 3]) expect(group.log(n)).toEqual(['1.1', '2.1=a', '3.1=b'])
  })

  test('are dropped without a leader, by a candidate, and if forwarding is disabled', () => {
    const n = new LoneNode()
    expect(n.propose('x')).toEqual(['!proposal dropped'])
    n.raft.campaign()
    expect(n.propose('x')).toEqual(['!proposal dropped'])
    const f = new LoneNode({}, { disableProposalForwarding: true })
    f.receive('2>1 Heartbeat t1')
    expect(f.propose('x')).toEqual(['!proposal dropped'])
    expect(f.raft.proposeConfChange(LEAVE_JOINT)).toBe('proposal dropped')
  })

  test('must not be empty', () => {
    const n = new LoneNode({ voters: [1] })
    n.becomeLeader()
    expect(() => n.raft.propose([])).toThrow('has entries')
  })
})

describe('Ready and advance', () => {
  test('must alternate', () => {
    const n = new LoneNode()
    expect(() => n.raft.advance()).toThrow('follows ready')
    n.raft.ready()
    expect(() => n.raft.ready()).toThrow('one Ready at a time')
    n.raft.advance()
  })

  test('there is no Ready if nothing has changed', () => {
    const n = new LoneNode({ log: [1], commit: 1 }, { applied: logIndex(1) })
    expect(n.raft.hasReady()).toBe(false)
  })

  test('a single voter persists, commits and applies a proposal in one turn', () => {
    const n = new LoneNode({ voters: [1] })
    n.becomeLeader()
    n.raft.propose([bytes('x')])
    const seen: object[] = []
    while (n.raft.hasReady()) {
      const rd = n.raft.ready()
      n.storage.append(rd.entries)
      seen.push(showReady(1, rd))
      n.raft.advance()
    }
    expect(seen).toEqual([
      { ready: 1, sync: true, save: ['2.1=x'] },
      { ready: 1, hard: 't1 vote 1 commit 2', apply: ['2.1=x'] },
    ])
  })

  test('a leader counts its own entries toward a commit only once they are durable', () => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    n.raft.propose([bytes('x')])
    const rd = n.raft.ready()
    n.raft.step(parseMessage('2>1 AppResp t1 at 2.0')) // Arrives before the local write completes.
    expect(n.commit).toBe(1)
    n.storage.append(rd.entries)
    n.raft.advance()
    expect(n.commit).toBe(2)
  })

  test('messages received between ready and advance are not lost', () => {
    const n = new LoneNode({ term: 1 })
    n.raft.step(parseMessage('2>1 App t1 + 1.1=a 2.1=b'))
    const rd = n.raft.ready()
    n.raft.step(parseMessage('3>1 App t2 at 1.1 commit 2 + 2.2=c'))
    n.storage.append(rd.entries)
    n.raft.advance()
    const next = n.raft.ready()
    expect(next.entries.map(showEntry)).toEqual(['2.2=c'])
    expect(next.committedEntries.map(showEntry)).toEqual(['1.1=a', '2.2=c'])
  })

  test('a restarted node resumes without applying any entry twice', () => {
    const n = new LoneNode({ log: [1, 1, 1], commit: 2, vote: 2 }, { applied: logIndex(1) })
    expect(n.state).toBe('follower of 0 t1')
    n.flush()
    expect(n.applied).toEqual(['2.1'])
    expect(n.receive('3>1 Vote t1 at 3.1')).toEqual(['1>3 VoteResp t1 no, try 0'])
  })

  test('committed entries in storage are returned in pages after a restart', () => {
    const n = new LoneNode(
      { log: Array.from({ length: 9 }, () => 1), commit: 9 },
      { maxCommittedBytesPerReady: 1 },
    )
    n.flush()
    expect(n.applied.length).toBe(9)
  })

  test('mustSync is set for a new term, vote or entry, but not for a new commit index', () => {
    const n = new LoneNode({ term: 1 })
    n.raft.step(parseMessage('2>1 Vote t1')) // Changes the vote but not the term.
    expect(n.raft.ready().mustSync).toBe(true)
    n.raft.advance()
    n.raft.step(parseMessage('2>1 App t1 + 1.1'))
    const rd = n.raft.ready()
    expect(rd.mustSync).toBe(true)
    n.storage.append(rd.entries)
    n.raft.advance()
    n.raft.step(parseMessage('2>1 Heartbeat t1 commit 1'))
    expect(n.raft.ready().mustSync).toBe(false)
  })

  test('acknowledgments and votes come last, so a host can send the other messages before it writes', () => {
    const n = new LoneNode()
    n.receive('2>1 Heartbeat t1')
    n.raft.step(parseMessage('2>1 App t1 + 1.1'))
    n.raft.propose([bytes('x')])
    const types = n.raft.ready().messages.map((m) => m.type)
    expect(types).toEqual([MessageType.Prop, MessageType.AppResp])
  })
})

describe('status', () => {
  test('reports progress only on a leader, in ascending ID order', () => {
    const n = new LoneNode({ voters: [1, 3, 2], learners: [4] })
    expect(n.raft.status().progress.size).toBe(0)
    n.becomeLeader()
    const s = n.raft.status()
    expect([...s.progress.keys()]).toEqual([1n, 2n, 3n, 4n])
    expect(s.progress.get(id(4))).toMatchObject({ isLearner: true, state: 'probe', match: 0 })
    expect(showConf(s.conf)).toBe('v1,2,3 l4')
    expect([s.id, s.term, s.vote, s.leader, s.role]).toEqual([1n, 1, 1n, 1n, Role.Leader])
  })
})

describe('configuration changes', () => {
  test('a second change becomes a no-op while the first is unapplied', () => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    n.raft.proposeConfChange(singleChange(ConfChangeType.AddNode, id(4)))
    n.raft.proposeConfChange(singleChange(ConfChangeType.AddNode, id(5)))
    n.flush()
    expect(n.log()).toEqual(['1.1', '2.1~v4', '3.1'])
  })

  test('a new leader accepts a change only after applying the entries it inherited', () => {
    const n = new LoneNode({ log: [1, 1] })
    n.becomeLeader()
    n.raft.proposeConfChange(singleChange(ConfChangeType.AddNode, id(4)))
    n.flush()
    expect(n.log().at(-1)).toBe('4.2')
    n.receive('2>1 AppResp t2 at 4.0')
    n.raft.proposeConfChange(singleChange(ConfChangeType.AddNode, id(4)))
    n.flush()
    expect(n.log().at(-1)).toBe('5.2~v4')
  })

  test('leaving is valid only in a joint configuration, where no other change is valid', () => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    n.raft.proposeConfChange(LEAVE_JOINT)
    n.flush()
    expect(n.log().at(-1)).toBe('2.1')
    n.receive('2>1 AppResp t1 at 2.0')
    expect(showConf(n.raft.applyConfChange(multiChange(parseChanges('v4,r3'), 2)))).toBe(
      'v1,2,4 o1,2,3',
    )
    n.raft.proposeConfChange(singleChange(ConfChangeType.AddNode, id(5)))
    n.flush()
    expect(n.log().at(-1)).toBe('3.1')
    expect(() => n.raft.applyConfChange(singleChange(ConfChangeType.AddNode, id(5)))).toThrow(
      'rejected',
    )
    expect(showConf(n.raft.applyConfChange(LEAVE_JOINT))).toBe('v1,2,4')
  })

  test('removing a voter can commit pending entries', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.becomeSyncedLeader()
    n.raft.proposeConfChange(singleChange(ConfChangeType.RemoveNode, id(2)))
    n.propose('hello')
    n.receive('2>1 AppResp t1 at 2.0')
    expect(n.applied).toEqual(['1.1', '2.1~r2'])
    n.raft.applyConfChange(singleChange(ConfChangeType.RemoveNode, id(2)))
    n.flush()
    expect(n.applied.at(-1)).toBe('3.1=hello')
  })

  test.each([
    [true, 'follower of 0 t1'],
    [false, 'leader of 1 t1'],
  ])(
    'a removed leader with stepDownOnRemoval %s is %s and drops proposals',
    (stepDownOnRemoval, state) => {
      const n = new LoneNode({}, { stepDownOnRemoval })
      n.becomeSyncedLeader()
      n.raft.applyConfChange(singleChange(ConfChangeType.RemoveNode, id(1)))
      expect(n.state).toBe(state)
      expect(n.propose('x')).toEqual(['!proposal dropped'])
    },
  )

  test('leaving a joint configuration is proposed only once', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.becomeSyncedLeader()
    n.raft.proposeConfChange(multiChange(parseChanges('v3,v4')))
    n.propose('x')
    n.raft.step(parseMessage('2>1 AppResp t1 at 2.0'))
    while (n.raft.hasReady()) {
      const rd = n.raft.ready()
      n.storage.append(rd.entries)
      for (const e of rd.committedEntries)
        if (e.type === 1) n.raft.applyConfChange(multiChange(parseChanges('v3,v4')))
      n.raft.advance()
    }
    expect(n.log().slice(3)).toEqual(['4.1~'])
    n.receive('2>1 AppResp t1 at 3.0', '3>1 AppResp t1 at 3.0') // Applies x.
    expect(n.commit).toBe(3)
    expect(n.log().slice(3)).toEqual(['4.1~'])
  })

  test('a joint configuration is left automatically, although a transfer can delay that', () => {
    const n = new LoneNode({ voters: [1] })
    n.becomeLeader()
    n.raft.proposeConfChange(multiChange(parseChanges('v2,v3')))
    while (n.raft.hasReady()) {
      const rd = n.raft.ready()
      n.storage.append(rd.entries)
      for (const e of rd.committedEntries)
        if (e.type === 1) n.raft.applyConfChange(multiChange(parseChanges('v2,v3')))
      if (rd.committedEntries.some((e) => e.type === 1)) n.raft.transferLeadership(id(2))
      n.raft.advance()
    }
    expect(n.log()).toEqual(['1.1', '2.1~v2,v3'])
    n.raft.core.leadTransferee = id(0)
    n.receive('2>1 AppResp t1 at 2.0')
    n.propose('x')
    n.receive('2>1 AppResp t1 at 3.0')
    expect(n.log().at(-1)).toBe('4.1~')
  })
})
