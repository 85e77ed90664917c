/** What a follower asks for in one round trip to its leader (src/raft/one-round.ts). */
import { describe, expect, test } from 'vitest'
import { ConfChangeType, type Message, MessageType, singleChange } from '../../src/raft/index.ts'
import { logIndex } from '../../src/types.ts'
import { rounds } from '../harness/seed.ts'
import { explore } from './explore.ts'
import { Group, id, type Start } from './group.ts'

const ONE_ROUND = { oneRound: true }

/** The leader hears of nobody's entries. */
const unheard = (m: Message) => m.type === MessageType.AppResp

function commits(group: Group): number[] {
  return group.nodes.map(({ raft }) => raft.status().commit)
}

function read(group: Group, n: number, context: string): void {
  group.raft(n).readIndex(new TextEncoder().encode(context))
  group.settle([])
}

describe('writes', () => {
  test.each<[string, number, Start, number[]]>([
    ['of three, a follower and the leader are a quorum', 3, {}, [1, 2, 2]],
    ['of five they are not', 5, {}, [1, 1, 1, 1, 1]],
    ['a learner adds nothing', 4, { voters: [1, 2, 3], learners: [4] }, [1, 2, 2, 1]],
    ['a learner knows what the leader commits alone', 2, { voters: [1], learners: [2] }, [2, 2]],
  ])('%s', (_, nodes, start, expected) => {
    const group = Group.of(nodes, ONE_ROUND, Array(nodes).fill(start))
    group.elect(1)
    group.lose = unheard
    group.propose(1, 'x')
    expect(commits(group)).toEqual(expected)
  })

  test('of five a follower knows with the copies that the leader has heard of', () => {
    const group = Group.of(5, ONE_ROUND)
    group.elect(1)
    group.isolate(3)
    group.lose = (m) => m.to === id(3) || (unheard(m) && m.from !== id(2))
    group.propose(1, 'x')
    expect(commits(group)).toEqual([1, 1, 1, 1, 1])
    group.lose = (m) => m.from === id(3) || m.to === id(3) || unheard(m)
    group.propose(1, 'y')
    // 1 and 2 have x, 4 and 5 had it, too; nobody but 1 is known to have y.
    expect(commits(group)).toEqual([1, 1, 1, 2, 2])
  })

  test('an entry of an older term is committed by one of the present term alone', () => {
    // Figure 8 of the paper: 1 leads again, and has an entry of its first term.
    const behind = { log: [1], term: 3, commit: 1 }
    const group = Group.of(3, ONE_ROUND, [{ log: [1, 2], term: 3, commit: 1 }, behind, behind])
    group.lose = (m) =>
      unheard(m) || (m.type === MessageType.App && m.entries.some((e) => e.term === 4))
    group.elect(1)
    const app = group.raft(1).core.tracker.progress.get(id(2))
    expect([group.roles()[0], app?.match]).toEqual(['leader', 0])
    expect(commits(group)).toEqual([1, 1, 1])
  })

  test('the leader is the first to know that its members change, and of all that follows', () => {
    const group = Group.of(3, ONE_ROUND)
    group.elect(1)
    group.lose = unheard
    group.propose(1, 'x')
    expect(
      group.raft(1).proposeConfChange(singleChange(ConfChangeType.RemoveNode, id(3))),
    ).toBeNull()
    group.settle([])
    group.propose(1, 'y')
    expect(commits(group)).toEqual([1, 2, 2])
  })

  test('who knows is not told again', () => {
    const group = Group.of(3, ONE_ROUND)
    group.elect(1)
    const sent: Message[] = []
    group.lose = (m) => {
      sent.push(m)
      return false
    }
    group.propose(1, 'x')
    expect(sent.map((m) => m.type)).toEqual([
      MessageType.App,
      MessageType.App,
      MessageType.AppResp,
      MessageType.AppResp,
    ])
    expect(commits(group)).toEqual([2, 2, 2])
  })
})

describe('reads', () => {
  test('are at the last entry: a follower may have answered for it', () => {
    const group = Group.of(3, ONE_ROUND)
    group.elect(1)
    group.lose = unheard
    group.propose(1, 'x')
    read(group, 1, 'a')
    read(group, 3, 'b')
    expect(group.reads).toEqual(['1 a 2', '3 b 2'])
  })

  test('a follower of three needs no heartbeat for them, one of five does', () => {
    for (const [n, heartbeats] of [
      [3, 0],
      [5, 4],
    ] as const) {
      const group = Group.of(n, ONE_ROUND)
      group.elect(1)
      let count = 0
      group.lose = (m) => {
        if (m.type === MessageType.Heartbeat) count++
        return false
      }
      read(group, 2, 'r')
      expect([n, group.reads, count]).toEqual([n, ['2 r 1'], heartbeats])
    }
  })

  test('a leader that was deposed answers nobody, however few it takes for a quorum', () => {
    for (const n of [3, 5]) {
      const group = Group.of(n, ONE_ROUND)
      group.elect(1)
      // 1 hears from 2 alone, and 2 sends its question to 1 only after the others have voted.
      group.lose = (m) => m.to === id(1) || m.from === id(1)
      group.elect(3)
      group.propose(3, 'newer')
      group.lose = (m) => m.from !== id(1) && m.from !== id(2)
      group.raft(2).core.leader = id(1)
      read(group, 2, 'r')
      expect([n, group.reads]).toEqual([n, []])
    }
  })

  test('a joint configuration needs both halves', () => {
    const group = Group.of(4, ONE_ROUND)
    group.elect(1)
    const { tracker } = group.raft(1).core
    const conf = { ...tracker.conf, voters: [1, 2, 3].map(id), votersOutgoing: [1, 3, 4].map(id) }
    tracker.use(conf, tracker.progress)
    group.lose = (m) => m.type === MessageType.Heartbeat
    read(group, 2, 'half')
    read(group, 3, 'both')
    expect(group.reads).toEqual(['3 both 1'])
  })
})

describe('all that can happen, up to a bound', () => {
  const more = rounds(1, 50)

  test('three voters', () => {
    const { states, commitsAhead, reads } = explore(3, { states: 8000 * more })
    expect(states).toBe(8000 * more)
    expect(Math.min(commitsAhead, reads)).toBeGreaterThan(100)
  })

  test('five voters', () => {
    expect(explore(5, { states: 3000 * more }).states).toBe(3000 * more)
  })
})

test('a copy that is replaced before it is durable commits nothing', () => {
  const group = Group.of(3, ONE_ROUND)
  group.elect(1)
  const raft = group.raft(2)
  group.lose = () => true
  group.raft(1).propose([new TextEncoder().encode('x')])
  const [app] = group
    .raft(1)
    .ready()
    .messages.filter((m) => m.to === id(2))
  if (app === undefined) throw new Error('the leader sends its entry')
  raft.step(app)
  // Before the host has written it, somebody of a later term puts another entry in its place.
  raft.ready()
  const later = { ...app, from: id(3), term: (app.term + 1) as typeof app.term }
  raft.step({
    ...later,
    committable: undefined as never,
    entries: app.entries.map((e) => ({ ...e, term: later.term })),
  })
  raft.advance()
  expect(raft.status().commit).toBe(logIndex(1))
})
