import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { PAGE_TURN_MS, PAGES_AT_ONCE } from '../../../src/limits.ts'
import { inTurn } from '../../../src/worker/transport/page-turns.ts'

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

/** Pages of answers, in the order in which their making began; each ends when it is told to. */
function maker() {
  const begun: string[] = []
  const ends = new Map<string, () => void>()
  const ask = (caller: string, name: string, answer = 0): void =>
    void inTurn(caller, answer, () => {
      begun.push(name)
      return new Promise<void>((resolve) => ends.set(name, resolve))
    })
  const end = async (name: string): Promise<void> => {
    ends.get(name)?.()
    await vi.advanceTimersByTimeAsync(0)
  }
  return { begun, ask, end }
}

test('few pages are made at once, and callers take turns, each its oldest answer first', async () => {
  const { begun, ask, end } = maker()
  const first = Array.from({ length: PAGES_AT_ONCE }, (_, i) => `first ${i}`)
  for (const name of first) ask('many', name)
  for (const age of [3, 1, 2]) ask('many', `many ${age}`, age)
  ask('few', 'few')
  await vi.advanceTimersByTimeAsync(PAGE_TURN_MS / 2)
  expect(begun).toEqual(first)
  for (const name of first) await end(name)
  expect(begun.slice(PAGES_AT_ONCE)).toEqual(['few', 'many 1', 'many 2', 'many 3'])
  for (const name of begun) await end(name)
})

test('a page that takes long, or whose request was cut off, holds up nobody for long', async () => {
  const { begun, ask, end } = maker()
  for (let i = 0; i < PAGES_AT_ONCE; i++) ask('slow', `slow ${i}`)
  ask('next', 'next')
  await vi.advanceTimersByTimeAsync(PAGE_TURN_MS - 100)
  expect(begun).not.toContain('next')
  await vi.advanceTimersByTimeAsync(200)
  expect(begun).toContain('next')
  for (const name of begun) await end(name)
})
