// @module-tag slow
import { describe, expect, test } from 'vitest'
import {
  busiestMember,
  type LeaderCandidate,
  type LeaderPreference,
  Placement,
  type PlacementView,
  parseLeaderPreference,
  preferredMember,
  unknownNames,
} from '../../../src/member/leadership/placement.ts'
import { type MemberId, memberId } from '../../../src/types.ts'
import fc from '../../harness/fast-check.ts'
import { rounds } from '../../harness/seed.ts'

const MINUTE = 600
const ids = [1n, 2n, 3n].map(memberId)
const [m1, m2, m3] = ids as [MemberId, MemberId, MemberId]
const regions = ['wnam', 'weur', 'apac']

function group(ineligible: readonly MemberId[] = []): LeaderCandidate[] {
  return ids.map((id, i) => ({
    id,
    name: `m${i + 1}`,
    region: regions[i] ?? '',
    eligible: !ineligible.includes(id),
  }))
}

function view(self: MemberId, ineligible: readonly MemberId[] = [], calm = true): PlacementView {
  return { self, stable: calm, members: group(ineligible) }
}

test.each([
  [undefined, []],
  ['', []],
  [' m2 , weur,', ['m2', 'weur']],
  ['off', null],
  ['off,m1', ['off', 'm1']],
])('QUORATE_LEADERS %j means %j', (text, preference) => {
  expect(parseLeaderPreference(text)).toEqual(preference)
})

test.each([
  ['there are no writes', [0, 0, 0], null],
  ['there are too few writes', [0, 11, 0], null],
  ['one member receives all writes', [0, 12, 0], m2],
  ['one member receives 60% of the writes', [20, 60, 20], m2],
  ['one member receives just under 60% of the writes', [21, 59, 20], null],
  ['two members receive equally many writes', [0, 50, 50], null],
  ['all members receive equally many writes', [50, 50, 50], null],
  ['the leader receives most writes', [90, 10, 0], m1],
])('finds the busiest member when %s', (_, writes, expected) => {
  expect(busiestMember(new Map(writes.map((n, i) => [ids[i] ?? m1, n])))).toBe(expected)
})

test.each([
  ['the first entry', ['m2', 'm1'], m3, [], m2],
  ['the next entry if the first is ineligible', ['m2', 'm1'], m3, [m2], m1],
  ['no member if no entry is eligible', ['m2'], m3, [m2], null],
  ['no member if the leader is the first entry', ['m2', 'm1'], m2, [], null],
  ['no member if only later entries are eligible', ['m2', 'm1', 'm3'], m1, [m2], null],
  ['a member of the listed region', ['apac'], m1, [], m3],
  ['a region that follows an unknown member', ['m9', 'weur', 'm1'], m3, [], m2],
  ['no member if all names are unknown', ['m9', 'sam'], m3, [], null],
] as const)('a preference list selects %s', (_, list, self, ineligible, to) => {
  expect(preferredMember(list, view(self, ineligible))).toBe(to)
})

test('reports unknown names in the preference list', () => {
  expect(unknownNames(['m2', 'm9', 'weur', 'moon'], group())).toEqual(['m9', 'moon'])
  expect(unknownNames(null, group())).toEqual([])
})

test('a name that matches both a member and a region means the member', () => {
  const members: LeaderCandidate[] = [
    { id: m1, name: 'm1', region: 'wnam', eligible: true },
    { id: m2, name: 'm2', region: 'wnam', eligible: true },
    { id: m3, name: 'wnam', region: 'weur', eligible: true },
  ]
  expect(preferredMember(['wnam'], { self: m1, stable: true, members })).toBe(m3)
})

/**
 * Simulates `m1` as leader for `ticks` ticks. Returns the tick and target of each attempted
 * transfer.
 */
function simulateLeader(
  preference: LeaderPreference,
  ticks: number,
  writes: (tick: number) => readonly number[],
  viewAt: (tick: number) => PlacementView = () => view(m1),
): [number, MemberId][] {
  const placement = new Placement(preference)
  const moves: [number, MemberId][] = []
  placement.reset(0)
  for (let tick = 1; tick <= ticks; tick++) {
    writes(tick).forEach((n, i) => {
      placement.onWrites(ids[i] ?? m1, n)
    })
    const to = placement.tick(tick, () => viewAt(tick))
    if (to !== null) moves.push([tick, to])
  }
  return moves
}

const toM2 = () => [0, 1, 0]
const none = () => [0, 0, 0]

describe('leadership follows the writes', () => {
  test('after the same member was the busiest for five minutes in a row', () => {
    expect(simulateLeader([], 5 * MINUTE, toM2)).toEqual([[5 * MINUTE, m2]])
    expect(simulateLeader([], 5 * MINUTE - 1, toM2)).toEqual([])
  })

  test('but not a burst, however large', () => {
    expect(
      simulateLeader([], 20 * MINUTE, (tick) => (tick < MINUTE ? [0, 1_000_000, 0] : [1, 0, 0])),
    ).toEqual([])
  })

  test('but not if two members alternate every minute', () => {
    expect(
      simulateLeader([], 60 * MINUTE, (tick) =>
        Math.floor((tick - 1) / MINUTE) % 2 === 0 ? [0, 1, 0] : [0, 0, 1],
      ),
    ).toEqual([])
  })

  test('only once the target is eligible', () => {
    expect(
      simulateLeader([], 7 * MINUTE, toM2, (tick) => view(m1, tick < 6 * MINUTE ? [m2] : [])),
    ).toEqual([[6 * MINUTE, m2]])
  })

  test('only once no other operation is in progress', () => {
    expect(
      simulateLeader([], 7 * MINUTE, toM2, (tick) => view(m1, [], tick >= 6 * MINUTE)),
    ).toEqual([[6 * MINUTE, m2]])
  })

  test('unless placement is turned off', () => {
    expect(simulateLeader(null, 60 * MINUTE, toM2)).toEqual([])
  })

  test('and retries a failed transfer with exponential backoff', () => {
    const at = simulateLeader([], 200 * MINUTE, toM2).map(([tick]) => tick / MINUTE)
    expect(at).toEqual([5, 15, 35, 75, 155])
  })

  test('and resets the backoff after a long time without a transfer', () => {
    const quiet = (tick: number) =>
      tick > 6 * MINUTE && tick < 100 * MINUTE ? [1, 0, 0] : [0, 1, 0]
    const at = simulateLeader([], 112 * MINUTE, quiet).map(([tick]) => tick / MINUTE)
    expect(at[0]).toBe(5)
    expect(at[1]).toBeLessThanOrEqual(106)
  })
})

describe('leadership follows the preference list', () => {
  test('after 30 seconds, without any writes', () => {
    expect(simulateLeader(['m2'], 300, none)).toEqual([[300, m2]])
  })

  test('regardless of the traffic', () => {
    expect(simulateLeader(['m1'], 60 * MINUTE, toM2)).toEqual([])
  })
})

test('waking resets the counters, so a cluster that only wakes briefly never moves its leader', () => {
  for (const preference of [[], ['m2']]) {
    const placement = new Placement(preference)
    for (let tick = 1; tick < 100 * MINUTE; tick++) {
      if (tick % 20 === 0) placement.reset(tick) // awake for two seconds each time
      placement.onWrites(m2, 5)
      expect(placement.tick(tick, () => view(m1))).toBeNull()
    }
  }
})

/**
 * Simulates three members for an hour and counts the transfers that each one starts. A transfer
 * succeeds at once, unless `elects` picks another leader.
 */
function simulateHour(
  preference: LeaderPreference,
  writes: (tick: number) => readonly number[],
  ineligible: (tick: number) => readonly MemberId[],
  elects: (tick: number) => MemberId | null,
): Map<MemberId, number> {
  const placements = new Map(ids.map((id) => [id, new Placement(preference)]))
  const moves = new Map<MemberId, number>()
  let leader = m1
  placements.get(leader)?.reset(0)
  for (let tick = 1; tick <= 60 * MINUTE; tick++) {
    const placement = placements.get(leader)
    writes(tick).forEach((n, i) => {
      placement?.onWrites(ids[i] ?? m1, n)
    })
    let next = placement?.tick(tick, () => view(leader, ineligible(tick))) ?? null
    if (next !== null) moves.set(leader, (moves.get(leader) ?? 0) + 1)
    next = elects(tick) ?? next
    if (next === null || next === leader) continue
    leader = next
    placements.get(leader)?.reset(tick)
  }
  return moves
}

const sum = (moves: Map<MemberId, number>) => [...moves.values()].reduce((a, b) => a + b, 0)

describe('flapping protection', () => {
  test('transfers become rarer if the traffic always arrives at a follower', () => {
    // The worst case: whichever member leads, all writes arrive at the other one.
    let leader = 0
    const placements = ids.map(() => new Placement([]))
    const moves: number[] = []
    placements[0]?.reset(0)
    for (let tick = 1; tick <= 600 * MINUTE; tick++) {
      const other = (leader + 1) % 2
      placements[leader]?.onWrites(ids[other] ?? m1, 1)
      const to = placements[leader]?.tick(tick, () => view(ids[leader] ?? m1)) ?? null
      if (to === null) continue
      moves.push(tick / MINUTE)
      leader = other
      placements[leader]?.reset(tick)
    }
    expect(moves.filter((at) => at <= 60).length).toBeLessThanOrEqual(6)
    expect(moves.length).toBeLessThanOrEqual(12)
  })

  test('writes cause at most 12 transfers per hour under any traffic and outages', () => {
    const minutes = fc.array(fc.tuple(fc.nat(30), fc.nat(30), fc.nat(30)), {
      minLength: 60,
      maxLength: 60,
    })
    const outages = fc.array(fc.subarray(ids), { minLength: 60, maxLength: 60 })
    const elections = fc.array(fc.option(fc.constantFrom(...ids), { nil: null, freq: 3 }), {
      minLength: 60,
      maxLength: 60,
    })
    fc.assert(
      fc.property(minutes, outages, elections, (traffic, out, elected) => {
        const at = (tick: number) => Math.min(59, Math.floor((tick - 1) / MINUTE))
        const moves = simulateHour(
          [],
          (tick) => (tick % 20 === 0 ? (traffic[at(tick)] ?? []) : []),
          (tick) => out[at(tick)] ?? [],
          (tick) => (tick % MINUTE === 1 ? (elected[at(tick)] ?? null) : null),
        )
        expect(sum(moves)).toBeLessThanOrEqual(12)
      }),
      { numRuns: rounds(30, 300) },
    )
  })

  test('each member transfers at most 14 times per hour to a preferred leader that keeps losing leadership', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1200 }),
        fc.constantFrom(m1, m3),
        (tenureTicks, successor) => {
          let movedAt = -1
          const moves = simulateHour(
            ['m2'],
            none,
            () => [],
            (tick) => {
              if (movedAt < 0 && tick > 300) movedAt = tick
              if (movedAt >= 0 && (tick - movedAt) % tenureTicks === 0) return successor
              return null
            },
          )
          for (const n of moves.values()) expect(n).toBeLessThanOrEqual(14)
        },
      ),
      { numRuns: rounds(30, 300) },
    )
  })

  test('random noise does not move leadership between two equally busy members', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(8), { minLength: 120, maxLength: 120 }), (noise) => {
        const moves = simulateHour(
          [],
          (tick) =>
            tick % 60 === 0
              ? [50 + (noise[tick % 120] ?? 0), 50 + (noise[(tick + 7) % 120] ?? 0), 0]
              : [],
          () => [],
          () => null,
        )
        expect(sum(moves)).toBe(0)
      }),
      { numRuns: rounds(10, 100) },
    )
  })
})
