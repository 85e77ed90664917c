import { describe, expect, it } from 'vitest'
import { LoginRateLimiter, NetworkRateLimiter, RateLimiter } from '../../src/base/rate-limiter.ts'
import {
  AUTH_CHECK_MS,
  LOGIN_CREDIT_BURST,
  LOGIN_CREDIT_MS,
  LOGIN_DEBT_PER_CREDIT,
  MAX_KNOWN_NETWORKS,
  MAX_PENDING_LOGINS,
  MAX_RATE_LIMITED_CHARS,
  MAX_RATE_LIMITED_NAMES,
  MAX_USER_NAME_BYTES,
  SITE_RATE_FACTOR,
} from '../../src/limits.ts'

const times = (n: number, take: () => boolean): number =>
  Array.from({ length: n }, take).filter((allowed) => allowed).length

/** Uses up a user's attempts, including all that can be borrowed. Returns their number. */
function exhaust(limiter: LoginRateLimiter, name: string): number {
  let n = 0
  return times(999, () => guess(limiter, name, `2001:${n++}:0:0::/64`))
}

function guess(limiter: LoginRateLimiter, name: string, network: string, now = 0): boolean {
  const isAllowed = limiter.take(name, network, now)
  if (isAllowed) limiter.recordFailure(name, network)
  return isAllowed
}

describe('the rate limiter', () => {
  it('allows a burst and then refills at its rate, to the millisecond', () => {
    const limiter = new RateLimiter(5, 2)
    expect(times(9, () => limiter.take('a', 1000))).toBe(5)
    expect(limiter.take('a', 1499)).toBe(false)
    expect(limiter.take('a', 1500)).toBe(true)
    expect(limiter.take('a', 1500)).toBe(false)
    expect(limiter.take('b', 1500)).toBe(true)
    // However long the limiter is idle, it refills to at most one burst.
    expect(times(99, () => limiter.take('a', 1e12))).toBe(5)
  })

  it('does not refill when the clock goes backward', () => {
    const limiter = new RateLimiter(1, 1)
    expect(limiter.take('a', 10_000)).toBe(true)
    expect(limiter.take('a', 0)).toBe(false)
    expect(limiter.take('a', 999)).toBe(false)
    expect(limiter.take('a', 1000)).toBe(true)
  })

  it('forgets the oldest name when it tracks too many', () => {
    const limiter = new RateLimiter(1, 0)
    for (let i = 0; i < MAX_RATE_LIMITED_NAMES; i++) limiter.take(`n${i}`, 0)
    expect(limiter.take('n0', 0)).toBe(false)
    limiter.take('one more', 0)
    expect(limiter.take(`n${MAX_RATE_LIMITED_NAMES - 1}`, 0)).toBe(false)
    expect(limiter.take('n0', 0)).toBe(true)
  })
})

describe('a flood of names', () => {
  const longest = (i: number): string => `${i}`.padStart(MAX_USER_NAME_BYTES, 'n')
  // Exceed each limit only slightly, because every eviction scans all names.
  const SHORT_FLOOD = MAX_RATE_LIMITED_NAMES + 100
  const LONG_FLOOD = MAX_RATE_LIMITED_CHARS / MAX_USER_NAME_BYTES + 100

  it('stays within the limits on names and characters, however long the names are', {
    tags: 'slow',
  }, () => {
    const limiter = new RateLimiter(60, 2)
    for (let i = 0; i < LONG_FLOOD; i++) limiter.take(longest(i), 0)
    expect(limiter.usage.chars).toBeLessThanOrEqual(MAX_RATE_LIMITED_CHARS)
    expect(limiter.usage.names).toBe(MAX_RATE_LIMITED_CHARS / MAX_USER_NAME_BYTES)
    for (let i = 0; i < SHORT_FLOOD; i++) limiter.take(`n${i}`, 0)
    expect(limiter.usage.names).toBe(MAX_RATE_LIMITED_NAMES)
    expect(limiter.usage.chars).toBeLessThanOrEqual(MAX_RATE_LIMITED_CHARS)
  })

  it('does not reset an exhausted limit', { tags: 'slow' }, () => {
    const limiter = new RateLimiter(60, 2)
    expect(times(99, () => limiter.take('root', 0))).toBe(60)
    for (let i = 0; i < SHORT_FLOOD; i++) limiter.take(`n${i}`, 10)
    for (let i = 0; i < LONG_FLOOD; i++) limiter.take(longest(i), 20)
    expect(limiter.take('root', 30)).toBe(false)
  })

  it('from one authenticated user does not evict the known networks of others', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    g.recordSuccess('root', 'home')
    for (let i = 0; i < 3 * MAX_RATE_LIMITED_NAMES; i++)
      g.recordSuccess('bob', `2001:db8:0:${i}::/64`)
    exhaust(g, 'root')
    expect(g.take('root', 'elsewhere', 0)).toBe(false)
    expect(g.take('root', 'home', 0)).toBe(true)
  })

  it('keeps the MAX_KNOWN_NETWORKS most recent networks of a user', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    for (let i = 0; i <= MAX_KNOWN_NETWORKS; i++) g.recordSuccess('bob', `net${i}`)
    exhaust(g, 'bob')
    expect(g.take('bob', 'net0', 0)).toBe(false)
    for (let i = 1; i <= MAX_KNOWN_NETWORKS; i++) expect(g.take('bob', `net${i}`, 0)).toBe(true)
  })
})

describe('the per-network rate limiter', () => {
  it('also limits each IPv6 /48 as a whole', () => {
    const limiter = new NetworkRateLimiter(5, 0)
    let n = 0
    expect(times(99, () => limiter.take('2001:db8:1:1::/64', 0))).toBe(5)
    expect(times(999, () => limiter.take(`2001:db8:1:${(2 + n++).toString(16)}::/64`, 0))).toBe(
      5 * SITE_RATE_FACTOR - 5,
    )
    expect(limiter.take('2001:db8:2:1::/64', 0)).toBe(true)
    // IPv4 addresses and a zone's Workers do not belong to a site (an IPv6 /48). A refund applies
    // to both the network and its site.
    expect(times(99, () => limiter.take('192.0.2.1', 0))).toBe(5)
    expect(times(999, () => limiter.take(`2a06:98c0:3600:0::/64 ${n++}.example`, 0))).toBe(999)
    limiter.refund('2001:db8:1:1::/64')
    expect(times(9, () => limiter.take('2001:db8:1:1::/64', 0))).toBe(1)
  })

  it('does not charge a site for attempts that its network rejected', () => {
    const limiter = new NetworkRateLimiter(1, 0)
    expect(times(99, () => limiter.take('2001:db8:1:1::/64', 0))).toBe(1)
    expect(times(99, () => limiter.take('2001:db8:1:2::/64', 0))).toBe(1)
  })
})

describe('login attempts', () => {
  const loginLimiter = () => new LoginRateLimiter({ perName: [3, 1], perCaller: [10, 1] })

  it('are limited per user across networks, and per network across users', () => {
    const g = loginLimiter()
    let n = 0
    expect(exhaust(g, 'root')).toBe(3 + 3 * LOGIN_DEBT_PER_CREDIT)
    expect(times(99, () => g.take(`user${n++}`, 'one net', 0))).toBe(10)
    expect(times(99, () => g.take(`user${n++}`, null, 0))).toBe(99)
  })

  it('from one network do not lock the user out of another', () => {
    const g = loginLimiter()
    for (let now = 0; now <= 5000; now += 1000)
      for (let i = 0; i < (now === 0 ? 3 : 1); i++)
        if (g.take('root', 'attacker', now)) g.recordFailure('root', 'attacker')
    expect(g.take('root', null, 5000)).toBe(true)
  })

  it('are free if they succeed', () => {
    const g = loginLimiter()
    for (let i = 0; i < 99; i++) {
      expect(g.take('root', 'home', 0)).toBe(true)
      g.recordSuccess('root', 'home')
    }
    expect(times(9, () => g.take('root', null, 0))).toBe(3)
  })

  it('from a network where the user has logged in before are counted separately', () => {
    const g = new LoginRateLimiter({ perName: [3, 1], perCaller: null })
    g.take('root', 'home', 0)
    g.recordSuccess('root', 'home')
    expect(times(9, () => g.take('root', 'elsewhere', 0))).toBe(3)
    expect(times(9, () => g.take('root', 'home', 0))).toBe(3)
    // The network counts as known only for the user who logged in from it.
    expect(times(9, () => g.take('other', 'home', 0))).toBe(3)
  })

  it('from one unknown network leave attempts for others, even without a network limit', () => {
    const g = new LoginRateLimiter({ perName: [2, 2], perCaller: null })
    for (let now = 0; now <= 10_000; now += 100) g.take('root', 'attacker', now)
    expect(g.take('root', null, 10_000)).toBe(true)
  })

  it('without a network do not make any network known', () => {
    const g = loginLimiter()
    g.take('root', null, 0)
    g.recordSuccess('root', null)
    expect(times(9, () => g.take('root', 'elsewhere', 0))).toBe(3)
    expect(g.take('root', null, 0)).toBe(false)
  })

  it('forget the oldest known network when too many are tracked', () => {
    const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
    for (let i = 0; i <= MAX_RATE_LIMITED_NAMES; i++) g.recordSuccess(`user${i}`, 'home')
    for (const name of ['user0', 'user1']) exhaust(g, name)
    expect(g.take('user0', 'home', 0)).toBe(false)
    expect(g.take('user1', 'home', 0)).toBe(true)
  })
})

describe('pending attempts', () => {
  const full = (): LoginRateLimiter => {
    const loginLimiter = new LoginRateLimiter({ perName: [3, 0], perCaller: [9, 0] })
    expect(times(4, () => loginLimiter.take('ann', 'net', 0))).toBe(3)
    return loginLimiter
  }

  it('keep the limiter busy until they fail or time out', () => {
    const loginLimiter = full()
    expect(loginLimiter.isBusy('ann', 'net', AUTH_CHECK_MS - 1)).toBe(true)
    expect(loginLimiter.isBusy('ann', 'net', AUTH_CHECK_MS)).toBe(false)
    for (let i = 0; i < 3; i++) loginLimiter.recordFailure('ann', 'net')
    expect([loginLimiter.isBusy('ann', 'net', 0), loginLimiter.take('ann', 'net', 0)]).toEqual([
      false,
      false,
    ])
  })

  it('are all refunded, even though the first success makes their network known', () => {
    const loginLimiter = full()
    for (let i = 0; i < 3; i++) loginLimiter.recordSuccess('ann', 'net')
    expect(times(4, () => loginLimiter.take('ann', null, 0))).toBe(3)
  })
})

describe('borrowed attempts', () => {
  const emptied = (perSecond = 0): LoginRateLimiter => {
    const g = new LoginRateLimiter({ perName: [60, perSecond], perCaller: null })
    times(60, () => guess(g, 'root', 'attacker'))
    return g
  }

  it.each([
    [19, true],
    [20, false],
  ])('after the worst burst from %i large prefixes, one is left: %s', (prefixes, isLeft) => {
    const g = emptied()
    for (let i = 0; i < 999; i++) guess(g, 'root', `2001:db8:${i}:0::/64`)
    for (let i = 0; i < 999; i++) guess(g, 'root', `10.${i % prefixes}.0.1`)
    expect(g.take('root', '192.0.2.1', 0)).toBe(isLeft)
  })

  it('do not raise the sustained rate', () => {
    const g = emptied(2)
    let n = 0
    expect(times(801, () => guess(g, 'root', `2001:${n}:0:0::/64`, 125 * n++))).toBe(180 + 200)
  })

  it('are regained with time, and not by logging in as another user', () => {
    const g = emptied()
    expect(times(9, () => guess(g, 'root', 'net'))).toBe(LOGIN_CREDIT_BURST)
    g.take('bob', 'net', 0)
    g.recordSuccess('bob', 'net')
    expect(guess(g, 'root', 'net', LOGIN_CREDIT_MS - 1)).toBe(false)
    expect(times(9, () => guess(g, 'root', 'net', LOGIN_CREDIT_MS + 1))).toBe(1)
  })

  it('are regained after the clock has gone backward', () => {
    const g = emptied()
    times(9, () => guess(g, 'root', 'net', 9 * LOGIN_CREDIT_MS))
    expect([0, 2 * LOGIN_CREDIT_MS].map((now) => guess(g, 'root', 'net', now))).toEqual([
      false,
      true,
    ])
  })

  it('make their own network wait, but not a network that has guessed', () => {
    const g = emptied()
    times(9, () => guess(g, 'root', 'net'))
    times(9, () => g.take('root', 'home', 0))
    expect(['home', 'net'].map((network) => g.isBusy('root', network, 0))).toEqual([true, false])
  })

  it('can be evicted from a table in which every bucket is in debt', () => {
    const limiter = new RateLimiter(0, 0)
    for (const letter of 'abc') limiter.charge(letter.repeat(MAX_RATE_LIMITED_CHARS / 2), 0)
    expect(limiter.usage.names).toBe(2)
  })
})

it('rejects a guess without a wait if failures emptied the bucket', () => {
  const g = new LoginRateLimiter({ perName: [60, 0], perCaller: null })
  times(59, () => guess(g, 'root', 'net'))
  g.take('root', 'net', 0)
  expect(g.isBusy('root', 'net', 0)).toBe(false)
})

it('counts the oldest attempt beyond MAX_PENDING_LOGINS as failed', () => {
  const g = new LoginRateLimiter({ perName: [1, 0], perCaller: null })
  for (let i = 0; i <= MAX_PENDING_LOGINS; i++) g.take(`user${i}`, null, 0)
  const names = ['user0', 'user1']
  for (const name of names) g.cancel(name, null)
  expect(names.map((name) => g.take(name, null, 0))).toEqual([false, true])
})
