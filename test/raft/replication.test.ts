/** Tests what a leader sends to its peers, and when (paper §5.3, thesis §10.2). */
import { describe, expect, test } from 'vitest'
import { Prng } from '../harness/prng.ts'
import { seeds } from '../harness/seed.ts'
import { id, parseChange } from './encode.ts'
import { logPairs, range } from './inputs.ts'
import { syncedLeader, TestNode } from './node.ts'

const PAIR = { voters: [1, 2] }
const sum = (sizes: readonly number[]) => sizes.reduce((a, b) => a + b, 0)

test('a new leader repairs any log, and never probes an entry that a rejection has ruled out', {
  tags: 'slow',
}, () => {
  for (const { leaderLog, followerLog, shared } of logPairs(4)) {
    const label = `${leaderLog} to ${followerLog}`
    const leader = new TestNode({ ...PAIR, log: leaderLog, term: 3 })
    const follower = new TestNode({ ...PAIR, log: followerLog }, { id: id(2) })
    let appends = leader.becomeLeader()
    while (appends.length > 0) appends = leader.receive(...follower.receive(...appends))

    const candidates = follower.sent
      .filter((m) => m.reject)
      .map((m) => leaderLog.slice(0, m.rejectHint).filter((term) => term <= m.logTerm).length)
    const probed = leader.sent.filter((m) => m.entries.length > 0).map((m) => m.index)
    expect(probed, label).toEqual([leaderLog.length, ...candidates])
    expect(follower.saved, label).toEqual(leader.log().slice(shared))
    expect(follower.applied, label).toEqual(leader.log())
  }
})

describe("while a leader does not know where a peer's log ends,", () => {
  /** Returns a leader in term 3, whose append after entry 4 is in flight. */
  function probing(): TestNode {
    const node = new TestNode({ ...PAIR, log: [2, 2, 2, 2] })
    node.becomeLeader()
    return node
  }

  test('each response from the peer earns one append', () => {
    const node = probing()
    expect(node.propose('a')).toEqual([])
    expect(node.receive('2>1 AppResp t3 at 4.2 no, try 3')).toEqual([
      '1>2 App t3 at 3.2 + 4.2 5.3 6.3=a',
    ])
    node.raft.reportUnreachable(id(2))
    expect(node.propose('b')).toEqual([])
    expect(node.receive('2>1 HeartbeatResp t3')).toEqual([
      '1>2 App t3 at 3.2 + 4.2 5.3 6.3=a 7.3=b',
    ])
    expect(node.progress(2)).toEqual({
      state: 'probe',
      match: 0,
      next: 4,
      paused: true,
      recentActive: true,
      isLearner: false,
      pendingSnapshot: 0,
      inflightCount: 0,
      inflightBytes: 0,
    })
  })

  test('only a rejection of the current probe counts, and it always moves the probe back', () => {
    for (const rejected of range(1, 5)) {
      for (const hint of range(0, rejected)) {
        const node = probing()
        const sent = node.receive(`2>1 AppResp t3 at ${rejected} no, try ${hint}`)
        expect([sent.length, node.progress(2)?.next], `${rejected}, ${hint}`).toEqual(
          rejected === 4 ? [1, Math.min(hint, 3) + 1] : [0, 5],
        )
      }
    }
  })

  test('the votes that elected it do not keep it in office', () => {
    const node = probing()
    node.tick(10)
    expect(node.state).toBe('follower of 0 t3')
  })

  test('an acknowledgment beyond its own log throws', () => {
    expect(() => probing().step('2>1 AppResp t3 at 6')).toThrow("within the leader's log")
  })
})

describe('a pipeline of appends', () => {
  /** Returns a leader whose peer has acknowledged entry 2. Entries 3 and 4 fill the window. */
  function pipelining(): TestNode {
    const node = syncedLeader({ ...PAIR, log: [1] }, { maxInflightAppends: 2 })
    expect(node.propose('a')).toEqual(['1>2 App t2 at 2.2 commit 2 + 3.2=a'])
    expect(node.propose('b')).toEqual(['1>2 App t2 at 3.2 commit 2 + 4.2=b'])
    expect(node.propose('c')).toEqual([])
    return node
  }
  const RESENT = ['1>2 App t2 at 2.2 commit 2 + 3.2=a 4.2=b 5.2=c']

  test('recovers from the loss of a whole window', () => {
    const node = pipelining()
    expect(node.receive('2>1 HeartbeatResp t2')).toEqual(['1>2 App t2 at 4.2 commit 2'])
    expect(node.progress(2)).toMatchObject({ paused: true, inflightCount: 2 })
    expect(node.receive('2>1 AppResp t2 at 4.2 no, try 2')).toEqual(RESENT)
    expect(node.progress(2)).toMatchObject({ state: 'probe', inflightCount: 0, inflightBytes: 0 })
    expect(node.receive('2>1 AppResp t2 at 5')).toEqual(['1>2 App t2 at 5.2 commit 5'])
    expect(node.receive('2>1 HeartbeatResp t2')).toEqual([])
  })

  test('restarts at the first rejection, and sends nothing more for the appends behind it', () => {
    const node = pipelining()
    expect(node.receive('2>1 AppResp t2 at 3.2 no, try 2')).toEqual(RESENT)
    expect(node.receive('2>1 AppResp t2 at 4.2 no, try 2')).toEqual([])
  })

  test('is not disturbed by late responses about acknowledged entries', () => {
    const node = pipelining()
    const before = node.progress(2)
    for (const late of ['at 1', 'at 2', 'at 1 no', 'at 2.1 no, try 1']) {
      expect(node.receive(`2>1 AppResp t2 ${late}`), late).toEqual([])
      expect(node.progress(2), late).toEqual(before)
    }
  })

  test('resumes after the acknowledged entries if the connection breaks', () => {
    const node = pipelining()
    node.raft.reportUnreachable(id(2))
    expect(node.progress(2)).toMatchObject({ state: 'probe', next: 3, paused: false })
    expect(node.receive('2>1 AppResp t2 at 1')).toEqual([])
    expect(node.receive('2>1 AppResp t2 at 2 no')).toEqual(RESENT)
    expect(node.receive('2>1 AppResp t2 at 2')).toEqual(RESENT)
    expect(node.progress(2)).toMatchObject({ state: 'replicate', next: 6 })
  })

  test('is not delayed by the empty probe that checks an idle connection', () => {
    const node = syncedLeader(PAIR)
    node.raft.reportUnreachable(id(2))
    expect(node.receive('2>1 HeartbeatResp t1')).toEqual(['1>2 App t1 at 1.1 commit 1'])
    expect(node.propose('a')).toEqual(['1>2 App t1 at 1.1 commit 1 + 2.1=a'])
  })

  test('carries as much as the limits on messages and bytes allow, and no more', () => {
    for (const seed of seeds(40, 5000)) {
      const random = new Prng(BigInt(seed), 'window')
      const maxAppendBytes = random.between(2, 6)
      const maxInflightBytes = random.between(maxAppendBytes, 16)
      const maxInflightAppends = random.between(1, 5)
      const node = syncedLeader(PAIR, { maxAppendBytes, maxInflightBytes, maxInflightAppends })
      // The model holds the sizes of the unsent entries, and of those in each append in flight.
      const unsent: number[] = []
      const window: number[][] = []
      let match = 1
      const isFull = () =>
        window.length === maxInflightAppends || sum(window.flat()) >= maxInflightBytes

      for (const step of range(1, 40)) {
        if (random.chance(0.7)) {
          const size = random.between(1, 4)
          unsent.push(size)
          node.propose('x'.repeat(size))
        } else {
          match += window.splice(0, random.int(4)).flat().length
          node.receive(`2>1 AppResp t1 at ${match}`)
        }
        while (unsent.length > 0 && !isFull()) {
          const fitting = unsent.filter((_, i) => sum(unsent.slice(0, i + 1)) <= maxAppendBytes)
          window.push(unsent.splice(0, Math.max(1, fitting.length)))
        }
        expect(node.progress(2), `seed ${seed}, step ${step}`).toMatchObject({
          match,
          next: match + window.flat().length + 1,
          inflightCount: window.length,
          inflightBytes: sum(window.flat()),
          paused: isFull(),
        })
      }
    }
  })
})

describe('the commit index', () => {
  test('is sent to each peer once, as soon as its window has space', () => {
    const node = syncedLeader({ learners: [4] }, { maxInflightAppends: 2 })
    node.propose('a')
    node.propose('b')
    expect(node.receive('4>1 AppResp t1 at 2')).toEqual([])
    expect(node.receive('2>1 AppResp t1 at 3')).toEqual(
      [2, 4].map((n) => `1>${n} App t1 at 3.1 commit 3`),
    )
    expect(node.receive('3>1 AppResp t1 at 2')).toEqual(['1>3 App t1 at 3.1 commit 3'])
    expect(node.receive('3>1 AppResp t1 at 3', '4>1 AppResp t1 at 3')).toEqual([])
  })

  test('is in every periodic heartbeat, up to the entry that the peer has acknowledged', () => {
    const node = syncedLeader({ learners: [4] }, { heartbeatTicks: 3 })
    node.propose('a', 'b')
    node.receive('3>1 AppResp t1 at 2', '4>1 AppResp t1 at 3')
    const beat = [
      '1>2 Heartbeat t1 commit 1',
      '1>3 Heartbeat t1 commit 2',
      '1>4 Heartbeat t1 commit 2',
    ]
    expect(range(1, 6).map(() => node.tick())).toEqual([[], [], beat, [], [], beat])
  })
})

describe('the budget for unapplied proposals', () => {
  test('admits a whole batch if it fits, is empty or is the only one', () => {
    for (const seed of seeds(20, 2000)) {
      const random = new Prng(BigInt(seed), 'budget')
      const node = syncedLeader(PAIR, { maxUncommittedBytes: 6 })
      const pending: number[] = []
      let applied = 1
      for (const step of range(1, 30)) {
        const sizes = range(0, random.int(2)).map(() => random.int(5))
        const isAdmitted =
          sum([...pending, ...sizes]) <= 6 || sum(sizes) === 0 || sum(pending) === 0
        if (isAdmitted) pending.push(...sizes)
        const error = node.raft.propose(sizes.map((size) => new Uint8Array(size)))
        applied += pending.splice(0, random.int(2)).length
        node.receive(`2>1 AppResp t1 at ${applied}`)
        expect([error, node.storage.lastIndex()], `seed ${seed}, step ${step}`).toEqual([
          isAdmitted ? null : 'proposal dropped',
          applied + pending.length,
        ])
      }
    }
  })

  test('leaves no membership change pending if it drops one', () => {
    const node = syncedLeader(PAIR, { maxUncommittedBytes: 3 })
    node.propose('old')
    expect(node.raft.proposeConfChange(parseChange('AddNode(3)'))).toBe('proposal dropped')
    expect(node.raft.confChangePending).toBe(false)
  })

  test.each(['becomeLeader', 'becomeSyncedLeader'] as const)(
    'ignores earlier terms (%s)',
    (elect) => {
      const node = syncedLeader(PAIR, { maxUncommittedBytes: 3 })
      node.propose('old')
      node.raft.stepDown()
      node[elect]()
      for (const data of 'abcd') node.propose(data)
      expect(node.log()).toEqual(['1.1', '2.1=old', '3.2', '4.2=a', '5.2=b', '6.2=c'])
    },
  )
})
