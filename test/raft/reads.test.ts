/** Tests linearizable reads that do not append a log entry (thesis §6.4). */
import { describe, expect, test } from 'vitest'
import { type Message, MessageType, ReadOnlyOption } from '../../src/raft/index.ts'
import { bytes } from '../harness/encoding.ts'
import { parseMessage } from './encode.ts'
import { Group, id } from './group.ts'
import { LoneNode } from './lone-node.ts'

function read(group: Group, n: number, context: string): void {
  group.raft(n).readIndex(bytes(context))
  group.settle([])
}

describe.each([
  ['Safe', { readOnly: ReadOnlyOption.Safe }],
  ['LeaseBased', { readOnly: ReadOnlyOption.LeaseBased, checkQuorum: true }],
])('%s', (_, overrides) => {
  test('the leader and followers read at the commit index', () => {
    const group = Group.of(3, overrides)
    group.elect(1)
    for (const [i, n] of [1, 2, 3, 1, 2, 3].entries()) {
      for (let k = 0; k < 10; k++) group.propose(1, '')
      read(group, n, `ctx${i}`)
      expect(group.reads.at(-1)).toBe(`${n} ctx${i} ${11 + 10 * i}`)
    }
  })

  test('learners read at the commit index', () => {
    const start = { voters: [1], learners: [2] }
    const group = Group.of(2, overrides, [start, start])
    group.elect(1)
    for (const [i, n] of [1, 2, 1, 2].entries()) {
      for (let k = 0; k < 10; k++) group.propose(1, '')
      read(group, n, `ctx${i}`)
      expect(group.reads.at(-1)).toBe(`${n} ctx${i} ${11 + 10 * i}`)
    }
  })
})

test('a new leader confirms reads only after committing an entry in its own term', () => {
  const starts = [
    { log: [1, 1], commit: 1 },
    { log: [1, 1], commit: 2 },
    { log: [1, 1], commit: 2 },
  ]
  const group = Group.of(3, {}, starts)
  group.drop = (m) => m.type === MessageType.App
  group.elect(1)
  read(group, 1, 'ctx')
  expect(group.reads).toEqual([])
  group.heal()
  group.tick(1, 1)
  group.settle([])
  group.propose(1, 'x')
  expect(group.reads).toEqual(['1 ctx 3'])
  read(group, 1, 'again')
  expect(group.reads).toEqual(['1 ctx 3', '1 again 4'])
})

test('a single voter also confirms reads only after committing an entry in its own term', () => {
  // Its last write was acknowledged, but the commit index was not persisted.
  const n = new LoneNode({ voters: [1], log: [1, 1], commit: 1 })
  n.raft.campaign()
  while (n.raft.status().leader !== id(1)) {
    n.raft.ready()
    n.raft.advance()
  }
  n.raft.readIndex(bytes('r'))
  n.flush()
  expect(n.reads).toEqual(['r 3'])
})

test('a removed leader does not confirm reads without the one remaining voter', () => {
  const n = new LoneNode({ voters: [1, 2] })
  n.becomeSyncedLeader()
  n.raft.applyConfChange({
    transition: 0,
    changes: [{ type: 1, id: id(1) }],
    context: new Uint8Array(0),
  })
  n.raft.readIndex(bytes('r'))
  const heartbeat = n.drain().find((m) => m.type === MessageType.Heartbeat)
  expect(n.reads).toEqual([])
  n.raft.step(parseMessage('2>1 HeartbeatResp t1', heartbeat?.context))
  n.flush()
  expect(n.reads).toEqual(['r 1'])
})

test('pending reads are confirmed when the leader becomes the only voter', () => {
  const n = new LoneNode({ voters: [1, 2] })
  n.becomeSyncedLeader()
  n.raft.readIndex(bytes('r'))
  n.flush()
  expect(n.reads).toEqual([])
  n.raft.applyConfChange({
    transition: 0,
    changes: [{ type: 1, id: id(2) }],
    context: new Uint8Array(0),
  })
  n.flush()
  expect(n.reads).toEqual(['r 1'])
})

test('a read is rejected immediately if there is no leader', () => {
  const n = new LoneNode()
  expect(n.raft.readIndex(bytes('r'))).toBe('proposal dropped')
  n.raft.campaign()
  expect(n.raft.readIndex(bytes('r'))).toBe('proposal dropped')
})

test('a heartbeat round confirms all earlier reads and no later ones', () => {
  const n = new LoneNode()
  n.becomeSyncedLeader()
  const rounds: (Message | undefined)[] = []
  for (const r of ['a', 'b', 'c']) {
    n.raft.readIndex(bytes(r))
    rounds.push(n.drain().find((m) => m.to === id(2)))
  }
  n.raft.step(parseMessage('2>1 HeartbeatResp t1', rounds[1]?.context))
  n.flush()
  expect(n.reads).toEqual(['a 1', 'b 1'])
  n.raft.step(parseMessage('2>1 HeartbeatResp t1', rounds[2]?.context))
  n.flush()
  expect(n.reads).toEqual(['a 1', 'b 1', 'c 1'])
  // No reads remain pending.
  expect(n.raft.core.readOnly.nonce()).toBe(null)
})

test('the next heartbeat retries a lost round', () => {
  const n = new LoneNode()
  n.becomeSyncedLeader()
  n.raft.readIndex(bytes('a'))
  n.drain()
  n.raft.tick()
  const beat = n.drain().find((m) => m.to === id(3))
  n.raft.step(parseMessage('3>1 HeartbeatResp t1', beat?.context))
  n.flush()
  expect(n.reads).toEqual(['a 1'])
})

test("a retried request and late heartbeat responses do not confirm a deposed leader's read", () => {
  // Reproduces etcd #20418. Node 1 leads, node 2 requests read A, and the heartbeat responses for A
  // are delayed. Node 2 is then elected and commits more entries. Node 1, now isolated, gets read B
  // from its own host, followed by the retry of A and the delayed responses.
  const group = Group.of(3)
  group.elect(1)
  const late: Message[] = []
  group.drop = (m) => m.type === MessageType.HeartbeatResp && late.push(m) > 0
  const request = { ...parseMessage('2>1 ReadIndex t0'), context: bytes('A') }
  group.messages.push(request)
  group.settle([])
  group.heal()
  group.tick(1, 1)
  group.settle([])
  expect(group.reads).toEqual(['2 A 1'])
  group.isolate(1)
  group.elect(2)
  group.propose(2, 'x')
  group.raft(1).readIndex(bytes('B'))
  group.settle([])
  group.messages.push(request, ...late)
  group.settle([])
  expect(group.reads).toEqual(['2 A 1'])
  group.heal()
  group.tick(1, 1)
  group.tick(2, 1)
  group.settle([])
  expect(group.reads.filter((r) => r.includes(' B '))).toEqual([])
})

describe('nonces', () => {
  const nonceOf = (n: LoneNode) => {
    n.raft.readIndex(bytes('x'))
    return n.drain().find((m) => m.type === MessageType.Heartbeat)?.context ?? new Uint8Array(0)
  }

  test('do not repeat across terms within one incarnation', () => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    const first = nonceOf(n)
    n.receive('2>1 Heartbeat t2')
    n.becomeSyncedLeader()
    expect(n.raft.status().term).toBe(3)
    const second = nonceOf(n)
    expect(second).not.toEqual(first)
    n.raft.step(parseMessage('2>1 HeartbeatResp t3', first))
    n.flush()
    expect(n.reads).toEqual([])
    n.raft.step(parseMessage('2>1 HeartbeatResp t3', second))
    n.flush()
    expect(n.reads).toEqual(['x 2'])
  })

  test('from another incarnation confirm nothing, even with the same term and counter', () => {
    const boot = (b: number) => {
      const n = new LoneNode({}, { bootNonce: new Uint8Array(8).fill(b) })
      n.becomeSyncedLeader()
      return n
    }
    const [old, now] = [boot(1), boot(2)]
    const stale = nonceOf(old)
    const fresh = nonceOf(now)
    now.raft.step(parseMessage('2>1 HeartbeatResp t1', stale))
    now.raft.step(parseMessage('3>1 HeartbeatResp t1', bytes('nonsense')))
    now.flush()
    expect(now.reads).toEqual([])
    now.raft.step(parseMessage('2>1 HeartbeatResp t1', fresh))
    now.flush()
    expect(now.reads).toEqual(['x 1'])
  })

  test('that were never issued throw', () => {
    const n = new LoneNode()
    n.becomeSyncedLeader()
    const nonce = nonceOf(n).slice()
    new DataView(nonce.buffer).setFloat64(8, 99, true)
    expect(() => n.raft.step(parseMessage('2>1 HeartbeatResp t1', nonce))).toThrow(
      'before it is requested',
    )
  })
})

test('a leader that steps down discards its pending reads', () => {
  const n = new LoneNode()
  n.becomeSyncedLeader()
  n.raft.readIndex(bytes('a'))
  n.flush()
  n.receive('2>1 Heartbeat t2')
  n.becomeSyncedLeader()
  expect(n.raft.core.readOnly.nonce()).toBe(null)
  expect(n.reads).toEqual([])
})

test('a leader deposed before its first commit also discards its pending reads', () => {
  const n = new LoneNode()
  n.becomeLeader()
  n.raft.readIndex(bytes('a'))
  n.receive('2>1 Heartbeat t2')
  n.becomeSyncedLeader()
  n.tick(1)
  expect(n.raft.core.pendingReads).toEqual([])
  expect(n.raft.core.readOnly.nonce()).toBe(null)
})

test('a joint configuration needs a quorum of both halves to confirm a read', () => {
  const n = new LoneNode({ voters: [1, 2, 3] })
  n.becomeSyncedLeader()
  const changes = [4, 5].map((i) => ({ type: 0 as const, id: id(i) }))
  const removals = [2, 3].map((i) => ({ type: 1 as const, id: id(i) }))
  n.raft.applyConfChange({
    transition: 2,
    changes: [...changes, ...removals],
    context: new Uint8Array(0),
  })
  n.flush()
  n.raft.readIndex(bytes('a'))
  const nonce = n.drain().find((m) => m.type === MessageType.Heartbeat)?.context
  n.raft.step(parseMessage('2>1 HeartbeatResp t1', nonce))
  n.flush()
  expect(n.reads).toEqual([])
  n.raft.step(parseMessage('4>1 HeartbeatResp t1', nonce))
  n.flush()
  expect(n.reads).toEqual(['a 1'])
})
