/** The delays that a member names when it sheds cache refreshes. */
// @module-tag slow
import { expect, test } from 'vitest'
import { MAX_REFRESH_DELAY_MS, MAX_REFRESHES_PER_SECOND } from '../../../src/limits.ts'
import { RefreshLimit } from '../../../src/member/api/refresh-limit.ts'

/** Returns a function that sends refreshes at the given rates, and lists each user's delays. */
function member() {
  let now = 0
  const limit = new RefreshLimit({ now: () => now })
  return (seconds: number, rates: Record<string, number>) => {
    const delays: Record<string, number[]> = {}
    for (const end = now + 1000 * seconds; now < end; now += 10)
      for (const [user, rate] of Object.entries(rates))
        for (let i = 0; i < rate / 100; i++) {
          const error = limit.admit(user)
          if (error !== null)
            delays[user] = [...(delays[user]?.slice(-1) ?? []), error.retryAfterMs]
        }
    return delays
  }
}

test('a user below the limit is served', () => {
  expect(member()(60, { app: 700 })).toEqual({})
})

test('users that exceed the limit only together wait for a second', () => {
  expect(member()(60, { a: 700, b: 700 })).toEqual({ a: [1000, 1000], b: [1000, 1000] })
})

test('a flood gets the longest delay, and another user is served', () => {
  const delays = [MAX_REFRESH_DELAY_MS, MAX_REFRESH_DELAY_MS]
  expect(member()(30, { flood: 5000, app: 300 })).toEqual({ flood: delays })
})

test('a user whose own flood has ended gets short delays at once', () => {
  const send = member()
  send(30, { app: 5000 })
  send(1, { app: 100 })
  expect(send(30, { app: 700, other: 700 }).app).toEqual([1000, 1000])
})

test('the readers of a burst return at a third of the limit, and are told to share', () => {
  const limit = new RefreshLimit({ now: () => 0 })
  const errors = Array.from({ length: 2 * MAX_REFRESHES_PER_SECOND }, () => limit.admit('app'))
  const shed = errors.filter((error) => error !== null)
  expect(shed.map(({ retryAfterMs }) => retryAfterMs)).toEqual(
    Array.from({ length: MAX_REFRESHES_PER_SECOND }, (_, i) => 1004 + 4 * i),
  )
  expect(shed[0]?.message).toContain('`shared`')
})

test('all readers of a flood get a slot, even if they arrive in batches', () => {
  let now = 0
  const limit = new RefreshLimit({ now: () => now })
  const served = () => Array.from({ length: 200 }, () => limit.admit('app')).filter((e) => !e)
  for (; now < 2000; now += 100) served()
  expect(served()).toHaveLength(0)
})
