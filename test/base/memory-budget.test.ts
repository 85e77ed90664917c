import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { UNVERIFIED_POOL } from '../../src/base/accounts.ts'
import { ABANDONED_MS, MemoryBudget, STALLED_MS } from '../../src/base/memory-budget.ts'
import type { Account, Memory, Reservation } from '../../src/ports.ts'
import fc from '../harness/fast-check.ts'

const KiB = 1024
const MiB = 1024 * KiB
const ann = { pool: 'a', name: 'ann' }
const bob = { pool: 'a', name: 'bob' }
const eve = { pool: 'b', name: 'eve' }

let budget: MemoryBudget
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout'] })
  budget = new MemoryBudget(80 * MiB, { now: Date.now, setTimer: (ms, fn) => setTimeout(fn, ms) })
})
afterEach(() => void vi.useRealTimers())

/** Opens reservations of `bytes` until one is rejected. */
function fill(account: Account, bytes: number, memory: Memory = budget): Reservation[] {
  const held: Reservation[] = []
  for (let next = memory.open(account); next.tryResize(bytes); next = memory.open(account))
    held.push(next)
  return held
}

function fits(account: Account, bytes: number): boolean {
  const reservation = budget.open(account)
  const result = reservation.tryResize(bytes)
  reservation.release()
  return result
}

describe('shares', () => {
  test('a lone caller can use 70%, and gets it back after releasing', () => {
    const held = fill(ann, MiB)
    expect(held).toHaveLength(56)
    for (const reservation of held) reservation.release()
    expect(budget.used).toBe(0)
    expect(fits(ann, 56 * MiB)).toBe(true)
  })

  test('a caller that is at its share with large reservations can still make small calls', () => {
    fill(ann, MiB)
    expect(fill(ann, 4 * KiB).length).toBeGreaterThan(1000)
  })

  test('an account that has used up its share can still renew leases and reach a member', () => {
    for (const bytes of [MiB, KiB]) fill(ann, bytes)
    expect(fits(ann, 8 * KiB)).toBe(false)
    expect(fits({ ...ann, priority: 'request' }, 16 * KiB)).toBe(true)
    expect(fill({ ...ann, priority: 'keepalive' }, 8 * KiB)).toHaveLength(320)
  })

  test('unverified callers share a small pool, in which one network leaves room for another', () => {
    const network = (accountName: string) => ({ pool: UNVERIFIED_POOL, name: accountName })
    for (const bytes of [MiB, KiB]) fill(network('a'), bytes)
    expect(fits(network('b'), 64 * KiB)).toBe(true)
    for (let i = 0; i < 1000; i++) fill(network(`n${i}`), KiB)
    expect(budget.used).toBeLessThanOrEqual(5 * MiB)
  })

  test('whatever one user and one network hold, in any order, others fit without evicting', () => {
    const accounts = fc.constantFrom<Account>(
      ann,
      { ...ann, priority: 'keepalive' },
      { ...ann, priority: 'request' },
      { pool: UNVERIFIED_POOL, name: 'attacker' },
    )
    const sizes = fc.constantFrom(16 * KiB, 64 * KiB, 65 * KiB, MiB, 20 * MiB)
    fc.assert(
      fc.property(fc.array(fc.tuple(accounts, sizes), { minLength: 4, maxLength: 12 }), (steps) => {
        const held = steps.flatMap(([account, bytes]) => fill(account, bytes))
        const results = [
          fits(bob, 2 * MiB),
          fits(eve, 2 * MiB),
          fits({ pool: UNVERIFIED_POOL, name: 'victim' }, 64 * KiB),
        ]
        for (const reservation of held) reservation.release()
        return results.every(Boolean)
      }),
      { numRuns: 50 },
    )
  })

  test('any number of accounts in one cluster leave memory for another cluster', {
    tags: 'slow',
  }, () => {
    for (let i = 0; i < 5000; i++) fill({ pool: 'a', name: `u${i}` }, 32 * KiB)
    expect(fits(eve, 512 * KiB)).toBe(true)
  })

  test('two busy callers converge to equal shares', () => {
    const [anns, bobs] = [fill(ann, MiB), fill(bob, MiB)]
    for (let round = 0; round < 100; round++) {
      anns.pop()?.release()
      anns.push(...fill(ann, MiB))
      bobs.push(...fill(bob, MiB))
    }
    expect(Math.abs(anns.length - bobs.length)).toBeLessThanOrEqual(4)
  })

  test('resize is unconditional, and shrinking succeeds even over budget', () => {
    const reservation = budget.open(ann)
    reservation.resize(100 * MiB)
    expect(fits(bob, 1)).toBe(false)
    expect(reservation.tryResize(90 * MiB)).toBe(true)
    expect(budget.used).toBe(90 * MiB)
  })
})

describe('eviction', () => {
  test('evicts the longest stalled readers, only under pressure and only as many as needed', () => {
    const evicted: number[] = []
    const readers = [0, 1, 2].map((i) => budget.open(ann, () => evicted.push(i)))
    for (const reader of readers) reader.resize(18 * MiB)
    vi.advanceTimersByTime(1000)
    readers[0]?.touch()
    expect(fits(bob, 30 * MiB)).toBe(false)
    vi.advanceTimersByTime(STALLED_MS)
    readers[1]?.touch()
    expect(fits(bob, MiB)).toBe(true)
    expect(evicted).toEqual([])
    expect(fits(bob, 25 * MiB)).toBe(true)
    expect(evicted).toEqual([2])
    expect(fits(bob, 50 * MiB)).toBe(false)
    expect(evicted).toEqual([2, 0])
    expect(budget.used).toBe(18 * MiB)
  })

  /** Opens `count` connections of 1 MiB, regardless of the share. Returns how many are open. */
  function connect(account: Account, count: number): () => number {
    let open = count
    for (let i = 0; i < count; i++) budget.open(account, () => open--, true).resize(MiB)
    return () => open
  }

  test('a small account evicts as much as it needs from the largest one, even if active', () => {
    const [largest, other] = [connect(ann, 50), connect({ ...ann, name: 'cat' }, 20)]
    // The failed search of one account does not hold back the next.
    expect(fits(ann, MiB)).toBe(false)
    expect(fits(bob, 2 * MiB)).toBe(true)
    expect([largest(), other()]).toEqual([47, 20])
  })

  test('a large account evicts no active or idle connection', () => {
    const open = connect(ann, 70)
    vi.advanceTimersByTime(2 * STALLED_MS)
    expect(fits(bob, 10 * MiB)).toBe(false)
    expect(open()).toBe(70)
  })

  test('a large account cannot evict for its keepalives either', () => {
    budget.open(ann).resize(60 * MiB)
    const open = connect(bob, 9)
    expect(fits({ ...ann, priority: 'keepalive' }, 2 * MiB)).toBe(false)
    expect(open()).toBe(9)
  })

  test('a caller whose pool is full evicts nothing from other pools', () => {
    const open = connect(ann, 50)
    const stranger = { pool: UNVERIFIED_POOL, name: 'a' }
    fill(stranger, KiB)
    vi.advanceTimersByTime(1000)
    expect(fits(stranger, KiB)).toBe(false)
    expect(open()).toBe(50)
  })

  test("evict ends one account's connections, including its keepalives", () => {
    const accounts = [ann, { ...ann, priority: 'keepalive' as const }, bob, { ...ann, pool: 'b' }]
    const open = accounts.map((account) => connect(account, 1))
    budget.evict(ann)
    expect(open.map((count) => count())).toEqual([0, 0, 1, 1])
  })

  test('reclaims what a canceled request left behind, but not reservations that are still in use', () => {
    const [alive] = fill(ann, MiB)
    vi.advanceTimersByTime(ABANDONED_MS - 1000)
    expect(fits(ann, MiB)).toBe(false)
    alive?.touch()
    vi.advanceTimersByTime(1000)
    expect(fits(ann, MiB)).toBe(true)
    expect(budget.used).toBe(MiB)
  })

  test('an idle member keeps its reservations until its next incarnation starts', () => {
    const memory = budget.forMember('a.2/m1')
    expect(memory.cluster).toBe('a')
    budget.forMember('a.2/m2').open(bob).resize(KiB)
    fill(ann, MiB, memory)
    vi.advanceTimersByTime(10 * ABANDONED_MS)
    expect(fits(ann, MiB)).toBe(false)
    budget.forMember('a.2/m1')
    expect(budget.used).toBeLessThanOrEqual(KiB)
    expect(memory.limit).toBe(budget.limit)
  })

  test.each([
    ['for a caller', () => fits(ann, 55 * MiB)],
    ['for optional uses', () => budget.spare > 50 * MiB],
  ])(
    'reclaims what a garbage-collected member held: %s',
    { tags: 'slow' },
    async (_, isReclaimed) => {
      const startMember = (): void => {
        const memory = budget.forMember('a/m1')
        memory.open(ann, () => memory.open(ann)).resize(MiB)
        fill(ann, MiB, memory)
      }
      startMember()
      await new Promise(setImmediate)
      setFlagsFromString('--expose-gc')
      runInNewContext('gc')()
      vi.advanceTimersByTime(STALLED_MS)
      expect(isReclaimed()).toBe(true)
      expect(budget.used).toBe(0)
    },
  )
})

describe('waiting', () => {
  test('a busy caller cannot overtake a waiter that holds less', async () => {
    const held = fill(ann, MiB)
    const waiting = budget.open(bob).waitResize(20 * MiB, Date.now() + 1000)
    for (let i = 0; i < 20; i++) {
      held.pop()?.release()
      await vi.advanceTimersByTimeAsync(20)
      held.push(...fill(ann, MiB))
    }
    expect(await waiting).toBe(true)
  })

  test('a waiter of a full cluster does not block another cluster', async () => {
    fill(ann, MiB)
    fill(bob, MiB)
    const waiter = budget.open({ pool: 'a', name: 'cat' })
    const waiting = waiter.waitResize(3 * MiB, Date.now() + 1000)
    expect(fits(eve, 4 * MiB)).toBe(true)
    await vi.advanceTimersByTimeAsync(1000)
    expect(await waiting).toBe(false)
  })

  test('a waiter gives up when its caller disconnects', async () => {
    const held = fill(ann, MiB)
    const caller = new AbortController()
    const waiting = budget.open(ann).waitResize(MiB, Date.now() + 1000, caller.signal)
    caller.abort()
    for (const reservation of held) reservation.release()
    await vi.advanceTimersByTimeAsync(10)
    expect(await waiting).toBe(false)
    expect(budget.used).toBe(0)
  })

  test('a waiter whose request was canceled stops blocking others', () => {
    const held = fill(ann, MiB)
    void budget.open(bob).waitResize(20 * MiB, Date.now() + 60_000)
    vi.clearAllTimers()
    held.pop()?.release()
    expect(fits(ann, MiB)).toBe(false)
    vi.setSystemTime(Date.now() + 1000)
    expect(fits(ann, MiB)).toBe(true)
  })
})
