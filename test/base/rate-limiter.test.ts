import { describe, expect, it } from 'vitest'
import { LoginRateLimiter, NetworkRateLimiter, RateLimiter } from '../../src/base/rate-limiter.ts'
import {
  AUTH_CHECK_MS,
  MAX_KNOWN_NETWORKS,
  MAX_RATE_LIMITED_CHARS,
  MAX_RATE_LIMITED_NAMES,
  MAX_USER_NAME_BYTES,
  SITE_RATE_FACTOR,
} from '../../src/limits.ts'

const times = (n: number, take: () => boolean): number =>
  Array.from({ length: n }, take).filter((took) => took).length

describe('the rate limiter', () => {
  it('allows a burst and then refills at its rate, to the millisecond', () => {
    const tries = new RateLimiter(5, 2)
    expect(times(9, () => tries.take('a', 1000))).toBe(5)
    expect(tries.take('a', 1499)).toBe(false)
    expect(tries.take('a', 1500)).toBe(true)
    expect(tries.take('a', 1500)).toBe(false)
    expect(tries.take('b', 1500)).toBe(true)
    // Idle time never earns more than one burst.
    expect(times(99, () => tries.take('a', 1e12))).toBe(5)
  })

  it('does not refill when the clock goes backward', () => {
    const tries = new RateLimiter(1, 1)
    expect(tries.take('a', 10_000)).toBe(true)
    expect(tries.take('a', 0)).toBe(false)
    expect(tries.take('a', 999)).toBe(false)
    expect(tries.take('a', 1000)).toBe(true)
  })

  it('forgets the oldest name when it tracks too many', () => {
    const tries = new RateLimiter(1, 0)
    for (let i = 0; i < MAX_RATE_LIMITED_NAMES; i++) tries.take(`n${i}`, 0)
    expect(tries.take('n0', 0)).toBe(false)
    tries.take('one more', 0)
    expect(tries.take(`n${MAX_RATE_LIMITED_NAMES - 1}`, 0)).toBe(false)
    expect(tries.take('n0', 0)).toBe(true)
  })
})

describe('a flood of names', () => {
  const longest = (i: number): string => `${i}`.padStart(MAX_USER_NAME_BYTES, 'n')
  // Just over each limit, because every eviction scans all names.
  const SHORT_FLOOD = MAX_RATE_LIMITED_NAMES + 100
  const LONG_FLOOD = MAX_RATE_LIMITED_CHARS / MAX_USER_NAME_BYTES + 100

  it('stays within the limits on names and characters, however long the names are', () => {
    const tries = new RateLimiter(60, 2)
    for (let i = 0; i < LONG_FLOOD; i++) tries.take(longest(i), 0)
    expect(tries.usage.chars).toBeLessThanOrEqual(MAX_RATE_LIMITED_CHARS)
    expect(tries.usage.names).toBe(MAX_RATE_LIMITED_CHARS / MAX_USER_NAME_BYTES)
    for (let i = 0; i < SHORT_FLOOD; i++) tries.take(`n${i}`, 0)
    expect(tries.usage.names).toBe(MAX_RATE_LIMITED_NAMES)
    expect(tries.usage.chars).toBeLessThanOrEqual(MAX_RATE_LIMITED_CHARS)
  })

  it('does not reset an exhausted limit', () => {
    const tries = new RateLimiter(60, 2)
    expect(times(99, () => tries.take('root', 0))).toBe(60)
    for (let i = 0; i < SHORT_FLOOD; i++) tries.take(`n${i}`, 10)
    for (let i = 0; i < LONG_FLOOD; i++) tries.take(longest(i), 20)
    expect(tries.take('root', 30)).toBe(false)
  })

  it('from one authenticated user does not evict the known networks of others', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    g.recordSuccess('root', 'home')
    for (let i = 0; i < 3 * MAX_RATE_LIMITED_NAMES; i++)
      g.recordSuccess('bob', `2001:db8:0:${i}::/64`)
    g.take('root', 'elsewhere', 0)
    expect(g.take('root', 'elsewhere', 0)).toBe(false)
    expect(g.take('root', 'home', 0)).toBe(true)
  })

  it('keeps the MAX_KNOWN_NETWORKS most recent networks of a user', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    for (let i = 0; i <= MAX_KNOWN_NETWORKS; i++) g.recordSuccess('bob', `net${i}`)
    expect(g.take('bob', 'net0', 0)).toBe(true)
    expect(g.take('bob', 'net0', 0)).toBe(false)
    for (let i = 1; i <= MAX_KNOWN_NETWORKS; i++) expect(g.take('bob', `net${i}`, 0)).toBe(true)
  })
})

describe('the per-network rate limiter', () => {
  it('also limits each IPv6 /48 as a whole', () => {
    const tries = new NetworkRateLimiter(5, 0)
    let n = 0
    expect(times(99, () => tries.take('2001:db8:1:1::/64', 0))).toBe(5)
    expect(times(999, () => tries.take(`2001:db8:1:${(2 + n++).toString(16)}::/64`, 0))).toBe(
      5 * SITE_RATE_FACTOR - 5,
    )
    expect(tries.take('2001:db8:2:1::/64', 0)).toBe(true)
    // IPv4 addresses and the Workers of a zone have no site. A refund applies to network and site.
    expect(times(99, () => tries.take('192.0.2.1', 0))).toBe(5)
    expect(times(999, () => tries.take(`2a06:98c0:3600:0::/64 ${n++}.example`, 0))).toBe(999)
    tries.refund('2001:db8:1:1::/64')
    expect(times(9, () => tries.take('2001:db8:1:1::/64', 0))).toBe(1)
  })

  it('does not charge a site for attempts that its network rejected', () => {
    const tries = new NetworkRateLimiter(1, 0)
    expect(times(99, () => tries.take('2001:db8:1:1::/64', 0))).toBe(1)
    expect(times(99, () => tries.take('2001:db8:1:2::/64', 0))).toBe(1)
  })
})

describe('login attempts', () => {
  const guesses = () => new LoginRateLimiter({ perName: [3, 1], perCaller: [10, 1] })

  it('are limited per user across networks, and per network across users', () => {
    const g = guesses()
    let n = 0
    expect(times(9, () => g.take('root', `net${n++}`, 0))).toBe(3)
    expect(times(99, () => g.take(`user${n++}`, 'one net', 0))).toBe(10)
    expect(times(99, () => g.take(`user${n++}`, null, 0))).toBe(99)
  })

  it('from one network do not lock the user out of another', () => {
    const g = guesses()
    for (let now = 0; now <= 5000; now += 1000)
      for (let i = 0; i < (now === 0 ? 3 : 1); i++)
        if (g.take('root', 'attacker', now)) g.recordFailure('root', 'attacker')
    expect(g.take('root', 'new', 5000)).toBe(true)
  })

  it('are free if they succeed', () => {
    const g = guesses()
    for (let i = 0; i < 99; i++) {
      expect(g.take('root', 'home', 0)).toBe(true)
      g.recordSuccess('root', 'home')
    }
    expect(times(9, () => g.take('root', 'elsewhere', 0))).toBe(3)
  })

  it('from a network where the user has logged in before are counted separately', () => {
    const g = new LoginRateLimiter({ perName: [3, 1], perCaller: null })
    g.take('root', 'home', 0)
    g.recordSuccess('root', 'home')
    expect(times(9, () => g.take('root', 'elsewhere', 0))).toBe(3)
    expect(times(9, () => g.take('root', 'home', 0))).toBe(3)
    // The network is only known for that one user.
    expect(times(9, () => g.take('other', 'home', 0))).toBe(3)
  })

  it('without a network do not make any network known', () => {
    const g = guesses()
    g.take('root', null, 0)
    g.recordSuccess('root', null)
    expect(times(9, () => g.take('root', 'elsewhere', 0))).toBe(3)
    expect(g.take('root', null, 0)).toBe(false)
  })

  it('forget the oldest known network when too many are tracked', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    for (let i = 0; i <= MAX_RATE_LIMITED_NAMES; i++) g.recordSuccess(`user${i}`, 'home')
    for (const name of ['user0', 'user1']) expect(g.take(name, 'elsewhere', 0)).toBe(true)
    expect(g.take('user0', 'home', 0)).toBe(false)
    expect(g.take('user1', 'home', 0)).toBe(true)
  })
})

describe('pending attempts', () => {
  const full = (): LoginRateLimiter => {
    const guesses = new LoginRateLimiter({ perName: [3, 0], perCaller: [9, 0] })
    expect(times(4, () => guesses.take('ann', 'net', 0))).toBe(3)
    return guesses
  }

  it('keep the limiter busy until they fail or time out', () => {
    const guesses = full()
    expect(guesses.isBusy('ann', 'net', AUTH_CHECK_MS - 1)).toBe(true)
    expect(guesses.isBusy('ann', 'net', AUTH_CHECK_MS)).toBe(false)
    for (let i = 0; i < 3; i++) guesses.recordFailure('ann', 'net')
    expect([guesses.isBusy('ann', 'net', 0), guesses.take('ann', 'net', 0)]).toEqual([false, false])
  })

  it('are all refunded, even though the first success makes their network known', () => {
    const guesses = full()
    for (let i = 0; i < 3; i++) guesses.recordSuccess('ann', 'net')
    expect(times(4, () => guesses.take('ann', 'other', 0))).toBe(3)
  })
})
