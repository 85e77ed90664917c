/**
 * Tests log replication: probing, flow control, size limits, snapshots, and how followers handle
 * appends.
 */
import { describe, expect, test } from 'vitest'
import { InvariantError } from '../../src/base/invariant.ts'
import { Role } from '../../src/raft/index.ts'
import { entriesOf, parseMessage, showEntry } from './encode.ts'
import { Group, id } from './group.ts'
import { LoneNode } from './lone-node.ts'

describe('fast backtracking: after one rejection, the leader probes the last index that can match', () => {
  // Columns: the leader's terms, the follower's terms, the follower's compacted index, the
  // rejection hint, and the next probe. The last two are written as index.term.
  test.each([
    [[1, 2, 2, 4, 4, 4, 4], [1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3], 0, '7.3', '3.2'],
    [[1, 2, 2, 3, 4, 4, 4, 5], [1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3], 0, '8.3', '4.3'],
    [[1, 1, 1, 1], [1, 2, 2, 4], 0, '1.1', '1.1'],
    [[1, 1, 1, 1, 1, 1], [1, 2, 2, 4], 0, '1.1', '1.1'],
    [[1, 1, 1, 1], [1, 2, 2, 4, 4, 4], 0, '1.1', '1.1'],
    [[1, 1, 1, 4, 5], [1, 1, 1, 4], 0, '4.4', '4.4'],
    [[2, 5, 5, 5, 5, 5, 5, 5, 5], [2, 4, 4, 4, 4, 4], 0, '6.4', '1.2'],
    [[2, 2, 2, 2, 2], [2, 4, 4, 4, 4, 4, 4, 4], 0, '1.2', '1.2'],
    [[1, 1, 3], [1, 1, 3, 3, 3], 5, '3.0', '2.1'],
  ])(
    'leader %j, follower %j (compacted to %d): hint %s, then %s',
    (leaderLog, followerLog, compacted, hint, next) => {
      const leaderNode = new LoneNode({ log: leaderLog, term: 5, commit: leaderLog.length })
      const follower = new LoneNode({ log: followerLog, term: 5 }, { id: id(2) })
      // Compacting past the commit index should never happen, but must be harmless if it does.
      if (compacted > 0) follower.storage.compact(compacted as never)
      const probe = leaderNode.becomeLeader().find((m) => m.startsWith('1>2 App')) ?? ''
      const last = leaderLog.length
      expect(probe).toMatch(`at ${last}.${leaderLog[last - 1]} `)
      const [rejection = ''] = follower.receive(probe)
      const [hintIndex, hintTerm] = hint.split('.')
      expect(rejection).toMatch(
        new RegExp(`^2>1 AppResp t6 at ${last}.${hintTerm} no, try ${hintIndex}$`),
      )
      expect(leaderNode.receive(rejection)[0]).toMatch(`1>2 App t6 at ${next} `)
    },
  )
})

describe('a follower with log 1.1 2.2', () => {
  test.each([
    ['at 2.3 commit 3', 2, 0, false],
    ['at 3.3 commit 3', 2, 0, false],
    ['at 1.1 commit 1', 2, 1, true],
    ['commit 1 + 1.2', 1, 1, true],
    ['at 2.2 commit 3 + 3.2 4.2', 4, 3, true],
    ['at 2.2 commit 4 + 3.2', 3, 3, true],
    ['at 1.1 commit 4 + 2.2', 2, 2, true],
    ['at 1.1 commit 3', 2, 1, true],
    ['at 2.2 commit 3', 2, 2, true],
    ['at 2.2 commit 4', 2, 2, true],
  ])(
    'handles an append "%s": last index %d, commit %d, accepted %s',
    (text, last, commit, accepted) => {
      const n = new LoneNode({ log: [1, 2] })
      const [response = ''] = n.receive(`2>1 App t3 ${text}`)
      expect([n.raft.core.log.lastIndex, n.commit, !response.includes(' no')]).toEqual([
        last,
        commit,
        accepted,
      ])
    },
  )

  test('lets a heartbeat advance the commit index but never lower it', () => {
    const n = new LoneNode({ log: [1, 2, 3], commit: 2 })
    expect(n.receive('2>1 Heartbeat t3 commit 3')).toEqual(['1>2 HeartbeatResp t3'])
    expect(n.commit).toBe(3)
    n.receive('2>1 Heartbeat t3 commit 1')
    expect(n.commit).toBe(3)
  })

  test('does not truncate later entries on a delayed append', () => {
    const n = new LoneNode({ term: 1 })
    n.receive('2>1 App t1 + 1.1 2.1 3.1')
    expect(n.receive('2>1 App t1 + 1.1')).toEqual(['1>2 AppResp t1 at 1.0'])
    expect(n.log().length).toBe(3)
  })

  test('responds with its commit index to an append below it', () => {
    const n = new LoneNode({ log: [1, 1, 1], commit: 3 })
    expect(n.receive('2>1 App t2 at 1.1 + 2.2')).toEqual(['1>2 AppResp t2 at 3.0'])
  })

  test.each([
    ['a gap', '2>1 App t3 at 2.2 + 4.3'],
    ['a decreasing term', '2>1 App t3 at 2.2 + 3.1'],
    ["a term newer than the leader's", '2>1 App t3 at 2.2 + 3.4'],
  ])('throws on an append with %s', (_, text) => {
    const n = new LoneNode({ log: [1, 2] })
    expect(() => n.receive(text)).toThrow(InvariantError)
  })

  test('throws on an append that conflicts with a committed entry', () => {
    const n = new LoneNode({ log: [1, 2], commit: 2 })
    expect(() =>
      n.raft.core.log.maybeAppend({ term: 1, index: 1 } as never, entriesOf([3], 2), 0 as never),
    ).toThrow('committed')
  })
})

describe('committing by quorum and term', () => {
  test.each([
    [[1], [1], 1, 1],
    [[1], [1], 2, 0],
    [[2], [1, 2], 2, 2],
    [[1], [2], 2, 1],
    [[2, 1, 1], [1, 2], 1, 1],
    [[2, 1, 1], [1, 1], 2, 0],
    [[2, 1, 2], [1, 2], 2, 2],
    [[2, 1, 2], [1, 1], 2, 0],
    [[2, 1, 1, 1], [1, 2], 1, 1],
    [[2, 1, 1, 1], [1, 1], 2, 0],
    [[2, 1, 1, 2], [1, 2], 1, 1],
    [[2, 1, 1, 2], [1, 1], 2, 0],
    [[2, 1, 2, 2], [1, 2], 2, 2],
    [[2, 1, 2, 2], [1, 1], 2, 0],
  ])(
    'with match indexes %j and log terms %j, a leader in term %d commits %d',
    (matches, log, term, want) => {
      const n = new LoneNode({
        voters: matches.map((_, i) => i + 1),
        log,
        term: Math.max(term, log.at(-1) ?? 0),
      })
      matches.forEach((m, i) => {
        n.progress(i + 1).match = m as never
      })
      const { log: raftLog, tracker } = n.raft.core
      raftLog.maybeCommit(tracker.committed(), term as never)
      expect(raftLog.committed).toBe(want)
    },
  )

  test("a deposed leader's entries are not committed until the new leader commits its own entry", () => {
    const group = Group.of(5)
    group.elect(1)
    for (const n of [3, 4, 5]) group.cut(1, n)
    group.propose(1, 'a')
    group.propose(1, 'b')
    expect(group.raft(1).status().commit).toBe(1)
    group.heal()
    group.drop = (m) => m.type === 3
    group.elect(2)
    expect(group.raft(2).status().commit).toBe(1)
    group.heal()
    group.tick(2, 1)
    group.settle([])
    group.propose(2, 'c')
    expect(group.raft(2).status().commit).toBe(5)
  })

  test("the new leader's no-op is enough to commit earlier entries", () => {
    const group = Group.of(5)
    group.elect(1)
    for (const n of [3, 4, 5]) group.cut(1, n)
    group.propose(1, 'a')
    group.heal()
    group.elect(2)
    expect(group.raft(2).status().commit).toBe(3)
  })
})

describe('flow control', () => {
  test('a peer in probe state gets only one append until it responds', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.becomeLeader()
    expect(n.propose('a')).toEqual([])
    expect(n.propose('b')).toEqual([])
    expect(n.tick(1)).toEqual(['1>2 Heartbeat t1'])
    expect(n.receive('2>1 HeartbeatResp t1')).toEqual(['1>2 App t1 + 1.1 2.1=a 3.1=b'])
    expect(n.progress(2).paused).toBe(true)
  })

  test('appends to a peer in replicate state are pipelined', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.becomeSyncedLeader()
    for (let i = 2; i < 12; i++)
      expect(n.propose('x')).toEqual([`1>2 App t1 at ${i - 1}.1 commit 1 + ${i}.1=x`])
    expect(n.progress(2).next).toBe(12)
  })

  test('a full window pauses appends, and each new acknowledgment frees one slot', () => {
    const n = new LoneNode({ voters: [1, 2] }, { maxInflightAppends: 4 })
    n.becomeSyncedLeader()
    for (let i = 0; i < 4; i++) expect(n.propose('x').length).toBe(1)
    for (let acked = 2; acked < 8; acked++) {
      expect(n.progress(2).isPaused()).toBe(true)
      expect(n.receive(`2>1 AppResp t1 at ${acked}.0`)).toEqual([
        `1>2 App t1 at ${acked + 3}.1 commit ${acked}`,
      ]) // Sends only the new commit index.
      expect(n.propose('x').length).toBe(1)
      expect(n.progress(2).isPaused()).toBe(true)
      // Duplicate acknowledgments free nothing.
      for (let old = 1; old <= acked; old++) n.receive(`2>1 AppResp t1 at ${old}.0`)
      expect([n.progress(2).match, n.progress(2).isPaused()]).toEqual([acked, true])
    }
    expect(n.propose('y')).toEqual([])
  })

  test('a heartbeat response lets one empty append through a full window', () => {
    const n = new LoneNode({ voters: [1, 2] }, { maxInflightAppends: 4 })
    n.becomeSyncedLeader()
    for (let i = 0; i < 4; i++) n.propose('x')
    for (let i = 0; i < 3; i++) {
      expect(n.receive('2>1 HeartbeatResp t1')).toEqual(['1>2 App t1 at 5.1 commit 1'])
      expect(n.propose('y')).toEqual([])
    }
  })

  test('appends are limited by bytes, and the window by both messages and bytes', () => {
    const n = new LoneNode(
      { voters: [1, 2] },
      { maxInflightAppends: 3, maxAppendBytes: 2048, maxInflightBytes: 9000 },
    )
    n.becomeLeader()
    const [small, large] = ['a'.repeat(1000), 'b'.repeat(5000)]
    n.progress(2).becomeProbe()
    const first = []
    for (let i = 0; i < 22; i++) first.push(...n.propose(i >= 10 && i < 16 ? large : small))
    expect(first.length).toBe(1) // Only the probe, with the no-op and one proposal.
    let at = 2
    const ack = (...counts: number[]) => {
      n.raft.step(parseMessage(`2>1 AppResp t1 at ${at}.0`))
      const sent = n.drain().filter((m) => m.entries.length > 0)
      expect(sent.map((m) => m.entries.length)).toEqual(counts)
      at = sent.at(-1)?.entries.at(-1)?.index ?? at
    }
    ack(2, 2, 2)
    ack(2, 1, 1)
    ack(1, 1)
    ack(1, 1)
    ack(1, 2, 2)
    ack(2)
  })

  test.each([
    ['3.0 no, try 3', 0, 3, 0, ''],
    ['2.0 no, try 2', 0, 2, 1, '1.1'],
    ['2.0', 2, 4, 3, '2.1'],
    ['0.0', 0, 4, 1, '0.0'],
  ])(
    'a new leader with 1.1, 2.1 and its no-op handles AppResp at %s',
    (text, match, next, count, at) => {
      const n = new LoneNode({ log: [1, 1], term: 0 })
      n.becomeLeader()
      const out = n.receive(`2>1 AppResp t${n.raft.status().term} at ${text}`)
      expect([n.progress(2).match, n.progress(2).next]).toEqual([match, next])
      if (at === '') expect(out).toEqual([])
      else if (at === '0.0') expect(out[0]).toMatch(/App t\d \+ 1\.1/)
      else expect(out[0]).toMatch(`at ${at} `)
      expect(out.length > 0).toBe(count > 0)
    },
  )

  test('an unreachable peer in replicate state is probed from its match index', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.becomeSyncedLeader()
    n.propose('x')
    n.raft.reportUnreachable(id(2))
    expect([n.progress(2).state, n.progress(2).next]).toEqual(['probe', 2])
  })

  test('a reordered append is rejected and the log is repaired', () => {
    const group = Group.of(2)
    group.elect(1)
    const late: typeof group.messages = []
    group.drop = (m) => m.type === 3 && m.entries.length > 0 && late.push(m) > 0
    group.propose(1, 'a')
    group.propose(1, 'b')
    group.heal()
    group.messages.push(...late.reverse())
    group.settle([])
    expect(group.log(2)).toEqual(['1.1', '2.1=a', '3.1=b'])
    expect(group.raft(2).status().commit).toBe(3)
  })
})

describe('limits on unapplied entries', () => {
  const payload = 'testdata'
  const full = 1024

  test('proposals over the limit are dropped until entries are applied', () => {
    const n = new LoneNode({}, { maxUncommittedBytes: full * payload.length })
    n.becomeSyncedLeader()
    for (let i = 0; i < full; i++) expect(n.propose(payload)).not.toContain('!proposal dropped')
    expect(n.propose(payload)).toEqual(['!proposal dropped'])
    n.receive(`2>1 AppResp t1 at ${full + 1}.0`)
    expect(n.raft.core.uncommittedBytes).toBe(0)
    // A proposal that exceeds the limit is accepted if nothing else is pending.
    expect(n.propose(...Array.from({ length: 2 * full }, () => payload))).not.toContain(
      '!proposal dropped',
    )
    expect(n.propose(payload)).toEqual(['!proposal dropped'])
    expect(n.propose('')).not.toContain('!proposal dropped') // An empty proposal always fits.
    n.receive(`2>1 AppResp t1 at ${3 * full + 2}.0`)
    expect(n.raft.core.uncommittedBytes).toBe(0)
  })

  test('a new term resets the count', () => {
    const n = new LoneNode({}, { maxUncommittedBytes: 10 })
    n.becomeSyncedLeader()
    n.propose('1234567890')
    n.receive('2>1 Heartbeat t2')
    n.becomeLeader()
    expect(n.raft.core.uncommittedBytes).toBe(0)
  })

  test('the entries of one proposal are appended atomically', () => {
    const n = new LoneNode({}, { maxUncommittedBytes: 10 })
    n.becomeSyncedLeader()
    n.propose('12345')
    const last = n.raft.core.log.lastIndex
    expect(n.propose('123', '456')).toEqual(['!proposal dropped'])
    expect(n.raft.core.log.lastIndex).toBe(last)
  })

  test('a Ready returns committed entries up to its limit, but always at least one', () => {
    const n = new LoneNode({ voters: [1] }, { maxCommittedBytesPerReady: 10 })
    n.becomeLeader()
    n.raft.propose(['12345', '12345', '1', '1234567890123'].map((s) => new TextEncoder().encode(s)))
    const pages: string[][] = []
    while (n.raft.hasReady()) {
      const rd = n.raft.ready()
      n.storage.append(rd.entries)
      if (rd.committedEntries.length > 0) pages.push(rd.committedEntries.map(showEntry))
      n.raft.advance()
    }
    expect(pages).toEqual([['2.1=12345', '3.1=12345'], ['4.1=1'], ['5.1=1234567890123']])
  })
})

describe('snapshots', () => {
  const meta = (voters = '1,2') => `11.11 v${voters}`
  /**
   * Returns a leader in term 12 whose log starts after a snapshot at index 11, which peer 2 needs.
   */
  function leader(): LoneNode {
    const n = new LoneNode({ voters: [1, 2] })
    n.receive(`2>1 Snap t11 snapshot ${meta()}`)
    n.becomeLeader()
    return n
  }

  test('a peer whose next entries are compacted is sent a snapshot, and appends pause', () => {
    const n = leader()
    n.receive('2>1 HeartbeatResp t12')
    expect(n.receive('2>1 AppResp t12 at 11.0 no, try 0')).toEqual([
      '1>2 Snap t12 snapshot 11.11 v1,2',
    ])
    expect(n.progress(2).pendingSnapshot).toBe(11)
    expect(n.propose('x')).toEqual([])
    expect(n.receive('2>1 HeartbeatResp t12')).toEqual([])
  })

  test('no snapshot is sent if the peer is inactive or the snapshot is unavailable', () => {
    const n = leader()
    n.progress(2).next = 5 as never
    n.progress(2).paused = false
    n.progress(2).recentActive = false
    expect(n.propose('x')).toEqual([])
    expect(n.progress(2).state).toBe('probe')
    n.storage.setSnapshot('unavailable')
    expect(n.receive('2>1 HeartbeatResp t12')).toEqual([])
    expect(n.progress(2).state).toBe('probe')
  })

  test.each([
    ['failed', false, 1],
    ['arrived', true, 12],
  ])('after the snapshot has %s, probing resumes once the peer responds', (_, ok, next) => {
    const n = leader()
    n.progress(2).becomeSnapshot(11 as never)
    n.raft.reportSnapshot(id(2), ok)
    expect([n.progress(2).pendingSnapshot, n.progress(2).next, n.progress(2).paused]).toEqual([
      0,
      next,
      true,
    ])
  })

  test('an acknowledgment within the log ends the snapshot state, and appends resume', () => {
    const n = leader()
    n.progress(2).becomeSnapshot(11 as never)
    expect(n.receive('2>1 AppResp t12 at 11.0')).toEqual(['1>2 App t12 at 11.11 commit 11 + 12.12'])
    expect([n.progress(2).state, n.progress(2).next, n.progress(2).inflights.count]).toEqual([
      'replicate',
      13,
      1,
    ])
  })

  test('a follower restores a snapshot, including its configuration', () => {
    const n = new LoneNode({ voters: [1, 2] })
    expect(n.receive('2>1 Snap t11 snapshot 11.11 v1,2,3')).toEqual(['1>2 AppResp t11 at 11.0'])
    expect([
      n.commit,
      n.raft.status().applied,
      n.raft.core.log.lastIndex,
      n.raft.core.log.lastTerm,
    ]).toEqual([11, 11, 11, 11])
    expect(n.raft.status().conf.voters).toEqual([1n, 2n, 3n])
    // A duplicate snapshot is only acknowledged.
    expect(n.receive('2>1 Snap t11 snapshot 11.11 v1,2,3')).toEqual(['1>2 AppResp t11 at 11.0'])
    expect(n.receive('2>1 App t11 at 11.11 commit 12 + 12.11=x')).toEqual([
      '1>2 AppResp t11 at 12.0',
    ])
    expect(n.applied).toEqual(['12.11=x'])
  })

  test('a follower does not campaign while a snapshot is pending', () => {
    const n = new LoneNode({ voters: [1, 2] })
    n.raft.step(parseMessage(`2>1 Snap t11 snapshot ${meta()}`))
    for (let i = 0; i < 30; i++) n.raft.tick()
    expect(n.raft.status().role).toBe(Role.Follower)
  })

  test('a snapshot at a committed index is ignored, and one within the log advances the commit index', () => {
    const n = new LoneNode({ voters: [1, 2], log: [1, 1, 1], commit: 1 })
    expect(n.receive('2>1 Snap t1 snapshot 1.1 v1,2')).toEqual(['1>2 AppResp t1 at 1.0'])
    expect(n.receive('2>1 Snap t1 snapshot 2.1 v1,2')).toEqual(['1>2 AppResp t1 at 2.0'])
    expect([n.commit, n.log().length]).toEqual([2, 3])
  })

  test('a snapshot whose configuration excludes this node is ignored', () => {
    const n = new LoneNode({ voters: [1, 2] })
    expect(n.receive('2>1 Snap t1 snapshot 11.1 v2,3')).toEqual(['1>2 AppResp t1'])
  })

  test.each([
    ['a voter that became a learner', [1, 2, 3], [], { learners: [1] }, true],
    ['a learner that became a voter', [2, 3], [1], { voters: [1, 2, 3] }, false],
    ['an outgoing voter', [1, 2], [], { votersOutgoing: [1, 2, 3] }, false],
  ])('a snapshot is accepted by %s', (_, voters, learners, conf, learner) => {
    const n = new LoneNode({ voters, learners })
    const base = {
      voters: [2, 3],
      votersOutgoing: [],
      learners: [],
      learnersNext: [],
      autoLeave: false,
    }
    const ids = Object.fromEntries(
      Object.entries({ ...base, ...conf }).map(([k, v]) => [k, Array.isArray(v) ? v.map(id) : v]),
    )
    const m = parseMessage('2>1 Snap t11 snapshot 11.11 v1')
    n.raft.step({ ...m, snapshot: { ...m.snapshot, conf: ids } as never })
    n.flush()
    expect(n.commit).toBe(11)
    expect(n.raft.core.isLearner).toBe(learner)
  })

  test('a follower that was offline during log compaction catches up with a snapshot', () => {
    const group = Group.of(3)
    group.elect(1)
    group.isolate(3)
    for (let i = 0; i < 100; i++) group.propose(1, 'x')
    group.node(1).storage.compact(group.raft(1).status().applied)
    group.heal()
    group.tick(1, 1)
    group.settle([])
    group.propose(1, 'y')
    expect(group.states()[2]).toBe('follower t1 @102')
    expect(group.raft(3).status().commit).toBe(102)
  })
})
