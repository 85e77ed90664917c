/** Tests voting, PreVote, CheckQuorum, the leader lease, leadership transfer and learners. */
import { describe, expect, test } from 'vitest'
import { Role } from '../../src/raft/index.ts'
import { parseMessage } from './encode.ts'
import { Group, type InitialState, id } from './group.ts'
import { LoneNode } from './lone-node.ts'

const isolateAll =
  (...ns: number[]) =>
  (group: Group) => {
    for (const n of ns) group.isolate(n)
  }

describe.each([
  [false, 'candidate', 1],
  [true, 'precandidate', 0],
])('elections, with PreVote %s', (preVote, undecided, undecidedTerm) => {
  test.each([
    [3, [], 'leader', 1],
    [3, [3], 'leader', 1],
    [3, [2, 3], undecided, undecidedTerm],
    [4, [2, 3], undecided, undecidedTerm],
    [5, [2, 3], 'leader', 1],
  ] as const)(
    'with %d voters and %j down, the node is a %s in term %d',
    (size, down, role, term) => {
      const group = Group.of(size, { preVote })
      isolateAll(...down)(group)
      group.elect(1)
      expect(group.states()[0]).toMatch(`${role} t${term} `)
    },
  )

  test('a candidate with a shorter log is rejected by a majority and becomes a follower', () => {
    const starts: InitialState[] = [{}, { log: [1] }, { log: [1] }, { log: [1, 1] }, {}]
    const group = Group.of(5, { preVote }, starts)
    group.elect(1)
    expect(group.states()[0]).toMatch('follower t1 ')
  })

  test('each node can be elected in turn', () => {
    const group = Group.of(3, { preVote })
    for (const n of [1, 2, 3]) {
      group.elect(n)
      expect(group.roles()).toEqual([1, 2, 3].map((i) => (i === n ? 'leader' : 'follower')))
    }
  })

  test('a leader may overwrite newer entries that were never committed', () => {
    // Nodes 1 and 2 have an entry from leader 1 in term 1. Node 3 was elected in term 2 by nodes 4
    // and 5, and wrote one entry that it never replicated.
    const starts: InitialState[] = [
      { log: [1] },
      { log: [1] },
      { log: [2] },
      { term: 2, vote: 3 },
      { term: 2, vote: 3 },
    ]
    const group = Group.of(5, { preVote }, starts)
    group.elect(1) // Fails, because a majority is already in term 2.
    expect(group.states()[0]).toBe('follower t2 @1')
    group.elect(1)
    expect(group.states()[0]).toBe('leader t3 @2')
    for (const n of [1, 2, 3, 4, 5]) expect(group.log(n)).toEqual(['1.1', '2.3'])
  })

  test('a single voter elects itself', () => {
    const group = Group.of(1, { preVote })
    group.elect(1)
    expect(group.states()).toEqual(['leader t1 @1'])
  })

  test('a node ignores its own vote if it is persisted after the election was lost', () => {
    const n = new LoneNode({}, { preVote })
    n.raft.campaign()
    const term = n.raft.status().term
    n.raft.step(parseMessage(`2>1 Heartbeat t${Math.max(term, 1)}`))
    n.flush()
    expect(n.state).toMatch('follower of 2')
    expect(n.raft.core.tracker.votes.size).toBe(0)
  })
})

test('dueling candidates: the one with the shorter log disrupts the leader but does not win', () => {
  const group = Group.of(3)
  group.cut(1, 3)
  group.elect(1)
  group.elect(3)
  expect(group.roles()).toEqual(['leader', 'follower', 'candidate'])
  group.heal()
  group.elect(3)
  expect(group.states()).toEqual(['follower t2 @1', 'follower t2 @1', 'follower t2 @0'])
})

test('dueling pre-candidates: the one with the shorter log does not disrupt the leader', () => {
  const group = Group.of(3, { preVote: true })
  group.cut(1, 3)
  group.elect(1)
  group.elect(3)
  expect(group.roles()).toEqual(['leader', 'follower', 'follower'])
  group.heal()
  group.elect(3)
  expect(group.states()).toEqual(['leader t1 @1', 'follower t1 @1', 'follower t1 @0'])
})

test('a candidate concedes to the leader of its term', () => {
  const group = Group.of(3)
  group.isolate(1)
  group.elect(1)
  group.elect(3)
  group.heal()
  group.tick(3, 1)
  group.settle([])
  group.propose(3, 'x')
  expect(group.states()[0]).toBe('follower t1 @2')
  for (const n of [1, 2, 3]) expect(group.log(n)).toEqual(['1.1', '2.1=x'])
})

test('a message from an earlier leader is ignored', () => {
  const group = Group.of(3)
  for (const n of [1, 2, 1]) group.elect(n)
  group.raft(1).step(parseMessage('2>1 App t2 at 2.2 + 3.2=old'))
  group.propose(1, 'new')
  for (const n of [1, 2, 3]) expect(group.log(n)).toEqual(['1.1', '2.2', '3.3', '4.3=new'])
})

test('a pre-candidate that becomes a candidate does not count its pre-vote as a vote', () => {
  const n = new LoneNode({}, { preVote: true })
  n.raft.campaign()
  n.raft.step(parseMessage('2>1 PreVoteResp t1'))
  n.raft.step(parseMessage('3>1 PreVoteResp t1'))
  expect(n.raft.status().role).toBe(Role.Candidate) // Its own pre-vote is not durable yet.
  n.raft.step(parseMessage('2>1 VoteResp t1'))
  expect(n.raft.status().role).toBe(Role.Candidate)
  n.flush()
  expect(n.raft.status().role).toBe(Role.Leader)
})

test('a pre-candidate does not count a late vote as a pre-vote', () => {
  const n = new LoneNode({}, { preVote: true })
  n.raft.campaign({ force: true })
  n.flush()
  n.tick(10)
  expect(n.state).toBe('precandidate of 0 t1')
  n.receive('2>1 VoteResp t1')
  expect(n.state).toBe('precandidate of 0 t1')
})

test('granting a vote resets the election timer, but granting a pre-vote does not', () => {
  const n = new LoneNode({ term: 1 })
  n.tick(9)
  n.receive('2>1 Vote t1')
  expect(n.tick(9)).toEqual([])
  n.receive('2>1 PreVote t9')
  expect(n.tick(1)).toEqual(['1>2 Vote t2', '1>3 Vote t2'])
})

test('a deposed leader ignores the late acknowledgment of its own entries', () => {
  const n = new LoneNode()
  n.becomeSyncedLeader()
  n.raft.propose([new Uint8Array(1)])
  n.raft.step(parseMessage('2>1 Heartbeat t2'))
  n.flush()
  expect(n.state).toBe('follower of 2 t2')
  expect(n.commit).toBe(1)
})

describe.each(['Vote', 'PreVote'])('a %s', (kind) => {
  test.each(['follower', 'candidate', 'precandidate', 'leader'])(
    'with a newer term and a longer log is granted by a %s',
    (role) => {
      const n = new LoneNode({ term: 1 }, { preVote: role === 'precandidate' })
      if (role === 'follower') n.receive('3>1 Heartbeat t1')
      else if (role === 'leader') n.becomeLeader()
      else n.raft.campaign()
      n.flush()
      const before = n.raft.status()
      const next = before.term + 1
      expect(n.receive(`2>1 ${kind} t${next} at 42.${next}`)).toEqual([`1>2 ${kind}Resp t${next}`])
      const after = n.raft.status()
      if (kind === 'Vote') {
        expect([n.state, after.vote]).toEqual([`follower of 0 t${next}`, 2n])
      } else {
        expect([after.role, after.term, after.vote]).toEqual([
          before.role,
          before.term,
          before.vote,
        ])
      }
    },
  )

  // The voter's log is 1.2, 2.2.
  test.each([
    [0, [3]],
    [1, [3]],
    [2, [2, 3]],
    [3, [2, 3]],
  ])(
    'for a log that ends at index %d is granted only if its last term is one of %j',
    (index, granted) => {
      for (const logTerm of [0, 1, 2, 3]) {
        const term = Math.max(2, logTerm)
        const n = new LoneNode({ log: [2, 2], term })
        const rejection = granted.includes(logTerm) ? '' : ' no, try 0'
        expect(n.receive(`2>1 ${kind} t${term} at ${index}.${logTerm}`)).toEqual([
          `1>2 ${kind}Resp t${term}${rejection}`,
        ])
      }
    },
  )

  test.each([
    [2, true],
    [1, false],
  ])('from node 2, after a vote for node %d in the same term, is granted: %s', (vote, granted) => {
    const n = new LoneNode({ log: [2, 2], vote })
    expect(n.receive(`2>1 ${kind} t2 at 3.2`)).toEqual([
      `1>2 ${kind}Resp t2${granted ? '' : ' no, try 0'}`,
    ])
  })
})

test.each(['follower', 'candidate', 'precandidate', 'leader'])(
  'a %s steps down on a vote request or an append with a newer term',
  (role) => {
    const n = new LoneNode(
      { term: role === 'precandidate' ? 1 : 0 },
      { preVote: role === 'precandidate' },
    )
    if (role === 'leader') n.becomeLeader()
    else if (role !== 'follower') n.raft.campaign()
    n.flush()
    const length = role === 'leader' ? 1 : 0
    n.receive('2>1 Vote t3 at 9.2')
    expect([n.state, n.log().length]).toEqual(['follower of 0 t3', length])
    n.receive('2>1 App t3 at 9.2')
    expect([n.state, n.log().length]).toEqual(['follower of 2 t3', length])
  },
)

describe('PreVote (thesis §9.6)', () => {
  test('an election completes even if one node has an older term', () => {
    const group = Group.of(3, { preVote: true })
    group.isolate(3)
    group.elect(1)
    group.elect(3)
    group.elect(2)
    expect(group.states()).toEqual(['follower t2 @2', 'leader t2 @2', 'precandidate t0 @0'])
    group.heal()
    group.isolate(2)
    group.elect(3)
    group.elect(1)
    expect(group.roles()[0] === 'leader' || group.roles()[2] === 'leader').toBe(true)
  })

  test('the round after a split vote elects a leader', () => {
    const group = Group.of(3, { preVote: true })
    group.elect(1)
    group.isolate(1)
    group.raft(2).campaign()
    group.raft(3).campaign()
    group.settle([])
    expect(group.states().slice(1)).toEqual(['candidate t2 @1', 'candidate t2 @1'])
    group.elect(2)
    expect(group.states().slice(1)).toEqual(['leader t3 @2', 'follower t3 @2'])
  })

  test('a pre-candidate with a newer term and a shorter log rejoins after disrupting the leader once', () => {
    // Node 3 reached term 4 on its own, before PreVote was enabled.
    const group = Group.of(3, { preVote: true }, [
      { log: [2], term: 2 },
      { log: [2], term: 2 },
      { term: 4, vote: 3 },
    ])
    group.isolate(3)
    group.elect(1)
    group.heal()
    group.elect(3)
    group.elect(3)
    expect(group.states()).toEqual(['leader t3 @2', 'follower t3 @2', 'precandidate t4 @0'])
    group.tick(1, 1)
    group.settle([])
    expect(group.states()[0]).toBe('follower t4 @2')
    group.elect(1)
    expect(group.states()).toEqual(['leader t5 @3', 'follower t5 @3', 'follower t5 @3'])
  })

  test('if the leader fails, a remaining node is elected even if the other has a newer term', () => {
    const group = Group.of(3, { preVote: true }, [
      { log: [2], term: 2 },
      { log: [2], term: 2 },
      { term: 4, vote: 3 },
    ])
    group.isolate(1)
    group.elect(3)
    group.elect(2)
    group.elect(3)
    group.elect(2)
    expect(group.roles()[1]).toBe('leader')
  })
})

describe('CheckQuorum (thesis §6.2)', () => {
  test('a leader stays in office while a quorum responds', () => {
    const n = new LoneNode({}, { checkQuorum: true })
    n.becomeLeader()
    for (let i = 0; i < 11; i++) {
      n.receive('2>1 HeartbeatResp t1')
      n.tick(1)
    }
    expect(n.state).toBe('leader of 1 t1')
  })

  test('a leader steps down if no quorum responds within an election timeout', () => {
    const n = new LoneNode({}, { checkQuorum: true })
    n.becomeLeader()
    n.tick(9)
    expect(n.raft.status().role).toBe(Role.Leader)
    n.tick(1)
    expect(n.raft.status().role).toBe(Role.Follower)
  })

  test('a vote is granted only after the leader lease expires', () => {
    const group = Group.of(3, { checkQuorum: true, random: () => 9 })
    group.elect(1)
    group.elect(3)
    expect(group.roles()[2]).toBe('candidate')
    group.tick(2, 10)
    group.elect(3)
    expect(group.roles()[2]).toBe('leader')
  })

  test('a forced campaign bypasses the leader lease and PreVote', () => {
    const group = Group.of(3, { checkQuorum: true, preVote: true })
    group.elect(1)
    group.raft(3).campaign({ force: true })
    group.settle([])
    expect(group.states()).toEqual(['follower t2 @2', 'follower t2 @2', 'leader t2 @2'])
  })

  test('a forced campaign is still rejected by nodes with a longer log', () => {
    const group = Group.of(3, { checkQuorum: true })
    group.isolate(3)
    group.elect(1)
    group.propose(1, 'x')
    group.heal()
    group.raft(3).campaign({ force: true })
    group.settle([])
    expect(group.roles()[2]).toBe('follower')
  })

  test('an isolated candidate with a newer term rejoins by making the leader adopt its term', () => {
    const group = Group.of(3, { checkQuorum: true })
    group.elect(1)
    group.isolate(3)
    group.elect(3)
    group.elect(3)
    expect(group.states()).toEqual(['leader t1 @1', 'follower t1 @1', 'candidate t3 @1'])
    group.heal()
    group.tick(1, 1)
    group.settle([])
    expect(group.states()[0]).toBe('follower t3 @1')
    group.tick(2, 10) // Node 2's leader lease expires.
    group.elect(3)
    expect(group.roles()[2]).toBe('leader')
  })

  test('a non-voter does not campaign, but follows the leader', () => {
    const group = Group.of(2, { checkQuorum: true }, [{}, { voters: [1] }])
    group.tick(2, 30)
    expect(group.roles()[1]).toBe('follower')
    group.elect(1)
    expect(group.raft(2).status().leader).toBe(1n)
  })

  test('a newly added node counts as recently active', () => {
    const n = new LoneNode({ voters: [1] }, { checkQuorum: true })
    n.becomeLeader()
    n.raft.core.electionElapsed = 9
    n.raft.applyConfChange({
      transition: 0,
      changes: [{ type: 0, id: id(2) }],
      context: new Uint8Array(0),
    })
    n.tick(1)
    expect(n.raft.status().role).toBe(Role.Leader)
    n.tick(9)
    n.receive('2>1 HeartbeatResp t1')
    n.tick(1)
    expect(n.raft.status().role).toBe(Role.Leader)
    n.tick(10)
    expect(n.raft.status().role).toBe(Role.Follower)
  })
})

describe('leadership transfer (thesis §3.10)', () => {
  function group3(overrides = {}): Group {
    const group = Group.of(3, overrides)
    group.elect(1)
    return group
  }
  const transfer = (group: Group, from: number, to: number) => {
    group.raft(from).transferLeadership(id(to))
    group.settle([])
  }

  test('to an up-to-date node completes immediately and can be reversed', () => {
    const group = group3()
    transfer(group, 1, 2)
    expect(group.states()).toEqual(['follower t2 @2', 'leader t2 @2', 'follower t2 @2'])
    group.propose(2, 'x')
    transfer(group, 2, 1)
    expect(group.roles()).toEqual(['leader', 'follower', 'follower'])
  })

  test('is forwarded from a follower to the leader', () => {
    const group = group3()
    transfer(group, 2, 2)
    expect(group.roles()).toEqual(['follower', 'leader', 'follower'])
  })

  test('bypasses the leader lease', () => {
    const group = group3({ checkQuorum: true, preVote: true })
    transfer(group, 1, 2)
    expect(group.roles()).toEqual(['follower', 'leader', 'follower'])
  })

  test('brings a slow follower up to date first', () => {
    const group = group3()
    group.isolate(3)
    group.propose(1, 'x')
    group.heal()
    group.tick(1, 1)
    transfer(group, 1, 3)
    expect(group.roles()).toEqual(['follower', 'follower', 'leader'])
    expect(group.log(3)).toEqual(['1.1', '2.1=x', '3.2'])
  })

  test('waits for a snapshot', () => {
    const group = group3()
    group.isolate(3)
    group.propose(1, 'x')
    group.node(1).storage.compact(group.raft(1).status().applied)
    group.heal()
    group.tick(1, 1)
    transfer(group, 1, 3)
    expect(group.roles()).toEqual(['follower', 'follower', 'leader'])
  })

  test.each([
    ['itself', 1],
    ['an unknown node', 4],
  ])('to %s does nothing', (_, to) => {
    const group = group3()
    transfer(group, 1, to)
    expect(group.roles()).toEqual(['leader', 'follower', 'follower'])
    expect(group.propose(1, 'x')).toBe(null)
  })

  test('to a learner does nothing', () => {
    const group = Group.of(2, {}, [
      { voters: [1], learners: [2] },
      { voters: [1], learners: [2] },
    ])
    group.elect(1)
    transfer(group, 1, 2)
    expect(group.roles()).toEqual(['leader', 'follower'])
    expect(group.propose(1, 'x')).toBe(null)
  })

  test('drops proposals until it is aborted after an election timeout', () => {
    const group = group3()
    group.isolate(3)
    transfer(group, 1, 3)
    expect(group.raft(1).status().leadTransferee).toBe(3n)
    expect(group.propose(1, 'x')).toBe('proposal dropped')
    group.tick(1, 9)
    group.settle([])
    expect(group.raft(1).status().leadTransferee).toBe(3n)
    group.tick(1, 1)
    expect(group.raft(1).status().leadTransferee).toBe(0n)
    expect(group.propose(1, 'x')).toBe(null)
  })

  test('is aborted when the leader sees a newer term', () => {
    const group = group3()
    group.isolate(3)
    transfer(group, 1, 3)
    group.elect(2)
    expect(group.states().slice(0, 2)).toEqual(['follower t2 @2', 'leader t2 @2'])
    expect(group.raft(1).status().leadTransferee).toBe(0n)
  })

  test.each([
    ['removed', 1],
    ['demoted', 3],
  ] as const)('is aborted when its target is %s', (_, type) => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    n.raft.transferLeadership(id(3))
    expect(n.raft.status().leadTransferee).toBe(3n)
    n.raft.applyConfChange({
      transition: type === 3 ? 1 : 0,
      changes: [{ type, id: id(3) }],
      context: new Uint8Array(0),
    })
    if (type === 3)
      n.raft.applyConfChange({ transition: 0, changes: [], context: new Uint8Array(0) })
    expect(n.raft.status().leadTransferee).toBe(0n)
  })

  test('is replaced by a transfer to another node, but not restarted by one to the same node', () => {
    const group = group3()
    group.isolate(3)
    transfer(group, 1, 3)
    group.tick(1, 9)
    transfer(group, 1, 3)
    group.tick(1, 1)
    expect(group.raft(1).status().leadTransferee).toBe(0n)
    transfer(group, 1, 3)
    transfer(group, 1, 2)
    expect(group.roles()[1]).toBe('leader')
  })

  test('ignores a TimeoutNow sent to a non-member', () => {
    const n = new LoneNode({ voters: [2, 3, 4] })
    expect(n.receive('2>1 TimeoutNow t1', '2>1 VoteResp t1', '3>1 VoteResp t1')).toEqual([])
    expect(n.raft.status().role).toBe(Role.Follower)
  })
})

describe('learners', () => {
  test('never campaign, even if forced', () => {
    const n = new LoneNode({ voters: [2], learners: [1] })
    n.tick(30)
    n.raft.campaign()
    n.raft.campaign({ force: true })
    expect(n.receive('2>1 TimeoutNow t1')).toEqual([])
    expect(n.raft.status().role).toBe(Role.Follower)
  })

  test('respond to vote requests', () => {
    const n = new LoneNode({ voters: [2], learners: [1] })
    expect(n.receive('2>1 Vote t2 at 11.1')).toEqual(['1>2 VoteResp t2'])
  })

  test('receive the log but do not count toward a commit', () => {
    const n = new LoneNode({ voters: [1, 3], learners: [2] })
    n.becomeLeader()
    n.receive('2>1 AppResp t1 at 1.0')
    expect(n.commit).toBe(0)
    n.receive('3>1 AppResp t1 at 1.0')
    expect(n.commit).toBe(1)
  })

  test('can campaign and lead once promoted', () => {
    const start = { voters: [1], learners: [2] }
    const group = Group.of(2, {}, [start, start])
    group.elect(1)
    for (const n of [1, 2])
      group.raft(n).applyConfChange({
        transition: 0,
        changes: [{ type: 0, id: id(2) }],
        context: new Uint8Array(0),
      })
    group.elect(2)
    expect(group.roles()).toEqual(['follower', 'leader'])
  })
})

test('a node that has a leader does not vote for another node in the same term', () => {
  const n = new LoneNode()
  n.receive('2>1 Heartbeat t1')
  expect(n.receive('3>1 Vote t1')).toEqual(['1>3 VoteResp t1 no, try 0'])
})

test('a node with one unapplied configuration change campaigns, because the quorums overlap', () => {
  const n = new LoneNode()
  n.raft.step(parseMessage('2>1 App t1 commit 1 + 1.1~r2'))
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Candidate)
})

test('a node with two unapplied configuration changes infers that the first is committed, and applies it before campaigning', () => {
  const n = new LoneNode()
  n.raft.step(parseMessage('2>1 App t1 commit 0 + 1.1~r2 2.1~r3'))
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Follower)
  expect(n.raft.core.log.committed).toBe(1)
  n.flush()
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Candidate)
})

test('unapplied configuration changes held by the host also prevent a campaign', () => {
  let held = 2
  const n = new LoneNode({}, { unappliedConfChanges: () => held })
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Follower)
  held = 1
  n.raft.step(parseMessage('2>1 App t1 commit 0 + 1.1~r2'))
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Follower)
  held = 0
  n.raft.campaign()
  expect(n.raft.status().role).toBe(Role.Candidate)
})

test('forgetLeader lets a follower grant pre-votes during the leader lease', () => {
  const n = new LoneNode({}, { checkQuorum: true })
  n.receive('2>1 Heartbeat t1')
  expect(n.receive('3>1 PreVote t2')).toEqual([])
  n.raft.forgetLeader()
  expect(n.receive('3>1 PreVote t2')).toEqual(['1>3 PreVoteResp t2'])
  expect(n.state).toBe('follower of 0 t1')
})
