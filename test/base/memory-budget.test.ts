import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ABANDONED_MS, MemoryBudget, STALLED_MS } from '../../src/base/memory-budget.ts'
import type { Memory, Owner, Reservation } from '../../src/ports.ts'

const KiB = 1024
const MiB = 1024 * KiB
const ann = { cluster: 'a', principal: 'ann' }
const bob = { cluster: 'a', principal: 'bob' }
const eve = { cluster: 'b', principal: 'eve' }

let budget: MemoryBudget
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout'] })
  budget = new MemoryBudget(80 * MiB, { now: Date.now, setTimer: (ms, fn) => setTimeout(fn, ms) })
})
afterEach(() => void vi.useRealTimers())

/** Opens reservations of `bytes` until one is rejected. */
function fill(owner: Owner, bytes: number, memory: Memory = budget): Reservation[] {
  const held: Reservation[] = []
  for (let next = memory.open(owner); next.tryResize(bytes); next = memory.open(owner))
    held.push(next)
  return held
}

function fits(owner: Owner, bytes: number): boolean {
  const reservation = budget.open(owner)
  const result = reservation.tryResize(bytes)
  reservation.release()
  return result
}

describe('shares', () => {
  test('a lone caller can use four fifths, and gets them back after releasing', () => {
    const held = fill(ann, MiB)
    expect(held).toHaveLength(64)
    for (const reservation of held) reservation.release()
    expect(budget.used).toBe(0)
    expect(fits(ann, 64 * MiB)).toBe(true)
  })

  test('a caller that is at its share with large reservations can still make small calls', () => {
    fill(ann, MiB)
    expect(fill(ann, 4 * KiB).length).toBeGreaterThan(1000)
  })

  test('many users of one cluster leave memory for a new user and for another cluster', () => {
    for (let i = 0; i < 20; i++)
      for (const bytes of [MiB, 64 * KiB, KiB]) fill({ cluster: 'a', principal: `u${i}` }, bytes)
    expect(fits(bob, 16 * KiB)).toBe(true)
    expect(fits(eve, 2 * MiB)).toBe(true)
  })

  test('any number of principals in one cluster leave memory for another cluster', () => {
    for (let i = 0; i < 5000; i++) fill({ cluster: 'a', principal: `u${i}` }, 32 * KiB)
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
    for (const reader of readers) reader.resize(20 * MiB)
    vi.advanceTimersByTime(1000)
    readers[0]?.touch()
    expect(fits(bob, 30 * MiB)).toBe(false)
    vi.advanceTimersByTime(STALLED_MS)
    readers[1]?.touch()
    expect(fits(bob, MiB)).toBe(true)
    expect(evicted).toEqual([])
    expect(fits(bob, 30 * MiB)).toBe(true)
    expect(evicted).toEqual([2])
    expect(fits(bob, 60 * MiB)).toBe(false)
    expect(evicted).toEqual([2, 0])
    expect(budget.used).toBe(20 * MiB)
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
    expect(memory.cluster).toBe('a/members')
    budget.forMember('a.2/m2').open(bob).resize(KiB)
    fill(ann, MiB, memory)
    vi.advanceTimersByTime(10 * ABANDONED_MS)
    expect(fits(ann, MiB)).toBe(false)
    budget.forMember('a.2/m1')
    expect(budget.used).toBeLessThanOrEqual(KiB)
    expect(memory.limit).toBe(budget.limit)
  })

  test.each([
    ['for a caller', () => fits(ann, 60 * MiB)],
    ['for optional uses', () => budget.spare > 50 * MiB],
  ])('reclaims what a garbage-collected member held: %s', async (_, isReclaimed) => {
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
  })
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
    const waiter = budget.open({ cluster: 'a', principal: 'cat' })
    const waiting = waiter.waitResize(MiB, Date.now() + 1000)
    expect(fits(eve, 2 * MiB)).toBe(true)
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
