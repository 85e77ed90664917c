/**
 * Tests elections after a sleep, in which the leader may defer the first entry of its term and the
 * votes confirm pending reads.
 */
import { describe, expect, test } from 'vitest'
import { type Message, MessageType, Role } from '../../src/raft/index.ts'
import { bytes } from '../harness/encoding.ts'
import { seeds } from '../harness/seed.ts'
import { id } from './encode.ts'
import { Group } from './group.ts'
import type { InitialState } from './node.ts'
import { WakeFuzzer, ZERO_COVERAGE } from './wake-fuzzer.ts'

/** Every entry is committed, and every member knows that. */
const ASLEEP: InitialState = { log: [1], term: 1, commit: 1 }
const DEFERRED = { oneRound: true, mayDeferFirstEntry: () => true }

describe('the first entry of a term', () => {
  test('is deferred until the first proposal and sent in the same append', () => {
    const group = new Group(3, DEFERRED, [ASLEEP, ASLEEP, ASLEEP])
    group.elect(1)
    expect([group.node(1).state, group.log(1)]).toEqual(['leader of 1 t2', ['1.1']])
    const appends: number[] = []
    group.drop = (m) => {
      if (m.entries.length > 0) appends.push(m.entries.length)
      return false
    }
    group.propose(1, 'x')
    expect(appends).toEqual([2, 2])
    expect(group.log(3)).toEqual(['1.1', '2.2', '3.2=x'])
    expect(group.raft(3).status().commit).toBe(3)
  })

  test('is written immediately if the leader cannot tell that its whole log is committed', () => {
    const unsure = { ...ASLEEP, commit: 0 }
    const group = new Group(3, DEFERRED, [unsure, ASLEEP, ASLEEP])
    group.elect(1)
    expect(group.log(2)).toEqual(['1.1', '2.2'])
  })

  test('is written by settleTerm(), unless every voter voted for the leader', () => {
    for (const all of [true, false]) {
      const group = new Group(3, DEFERRED, [ASLEEP, ASLEEP, ASLEEP])
      if (!all) group.isolate(3)
      group.elect(1)
      expect(group.raft(1).settleTerm()).toBe(all)
      group.settle()
      expect(group.log(2)).toEqual(all ? ['1.1'] : ['1.1', '2.2'])
    }
  })

  test("prevents a former leader's uncommitted entry from reappearing", () => {
    for (const settled of [true, false]) {
      const formerLeader = { ...ASLEEP, log: [1, 1] }
      const group = new Group(3, DEFERRED, [ASLEEP, ASLEEP, formerLeader])
      group.isolate(3)
      group.elect(1)
      if (settled) group.raft(1).settleTerm()
      group.settle()
      group.heal()
      group.isolate(1)
      for (let n = 0; n < 3 && group.raft(3).role !== Role.Leader; n++) group.elect(3)
      expect(group.raft(3).role === Role.Leader).toBe(!settled)
      expect(group.log(2)[1]).toBe(settled ? '2.2' : '2.1')
    }
  })
})

describe('a read', () => {
  test('that was pending when the election started is confirmed by it, with no extra round', () => {
    const group = new Group(5, { ...DEFERRED, onCampaign: () => bytes('waits') })
    group.drop = (m: Message) => m.type === MessageType.Heartbeat
    group.elect(1)
    expect(group.reads).toEqual(['1 waits 0'])
  })

  test('is not confirmed by an election that started before it', () => {
    let elections = 0
    const group = new Group(3, { ...DEFERRED, onCampaign: () => bytes(`${++elections}`) })
    group.drop = () => true
    group.elect(1)
    expect(group.raft(1).readIndex(bytes('late'))).toBe('proposal dropped')
    group.heal()
    group.elect(1)
    expect(group.reads).toEqual(['1 2 0'])
  })

  test('that is sent right after a vote is served by the newly elected leader', () => {
    const group = new Group(3, DEFERRED, [ASLEEP, ASLEEP, ASLEEP])
    group.isolate(3)
    group.raft(1).campaign({ force: true })
    group.collect()
    for (const m of group.messages.splice(0)) if (m.to === id(2)) group.raft(2).step(m)
    group.collect()
    expect(group.raft(2).readIndex(bytes('next'))).toBeNull()
    group.drop = (m) => m.to === id(3) || m.type === MessageType.Heartbeat
    group.settle()
    expect(group.reads).toEqual(['2 next 1'])
  })
})

test('random faults after a sleep cause no stale reads and no broken promises', {
  tags: 'slow',
}, () => {
  const coverage = { ...ZERO_COVERAGE }
  for (const seed of seeds(1500, 50_000))
    new WakeFuzzer(seed, seed % 4 === 0 ? 5 : 3, coverage).run(60)
  for (const [name, times] of Object.entries(coverage)) expect(times, name).toBeGreaterThan(10)
})
