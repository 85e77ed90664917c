/** Token bucket rate limiters for authentication attempts. */

import {
  AUTH_CHECK_MS,
  LOGIN_CREDIT_BURST,
  LOGIN_CREDIT_MS,
  LOGIN_DEBT_PER_CREDIT,
  MAX_KNOWN_NETWORKS,
  MAX_PENDING_LOGINS,
  MAX_RATE_LIMITED_CHARS,
  MAX_RATE_LIMITED_NAMES,
  SITE_RATE_FACTOR,
} from '../limits.ts'
import { prefixesOf, siteOf } from './network.ts'
import { TokenBucket } from './token-bucket.ts'

class Bucket extends TokenBucket {
  /** The number of attempts whose result is not known yet. */
  pending = 0
  /** When the most recent pending attempt started. */
  pendingAt = 0
}

/**
 * A rate limiter with one token bucket per name. Names are untrusted input, so both their number
 * and their total length are bounded.
 */
export class RateLimiter {
  readonly burst: number
  readonly #perSecond: number
  readonly #buckets = new Map<string, Bucket>()
  /** The total length of all names. */
  #chars = 0

  constructor(burst: number, perSecond: number) {
    this.burst = burst
    this.#perSecond = perSecond
  }

  /** The number of tracked names and their total length. */
  get usage(): { readonly names: number; readonly chars: number } {
    return { names: this.#buckets.size, chars: this.#chars }
  }

  /**
   * Takes one token, or returns false if the bucket is empty. `now` is in milliseconds. If
   * `isPending` is set, the caller must report the result with `refund` or `fail`.
   */
  take(name: string, now: number, isPending = false): boolean {
    const bucket = this.#refilled(name, now)
    if (!bucket.tryTake()) return false
    if (isPending) {
      bucket.pending = pendingIn(bucket, now) + 1
      bucket.pendingAt = now
    }
    return true
  }

  /** Reports whether the bucket is empty but a pending attempt may still be refunded. */
  isBusy(name: string, now: number): boolean {
    const bucket = this.#buckets.get(name)
    return bucket !== undefined && bucket.tokensAt(now) < 1 && pendingIn(bucket, now) > 0
  }

  /** Returns the tokens in a bucket, which are negative if it is in debt. */
  balance(name: string, now: number): number {
    return this.#buckets.has(name) ? this.#refilled(name, now).tokens : this.burst
  }

  /** Takes one token even if there is none. */
  charge(name: string, now: number): void {
    this.#refilled(name, now).take(1)
  }

  /** Marks a pending attempt as failed. Its token stays spent. */
  fail(name: string): void {
    const bucket = this.#buckets.get(name)
    if (bucket !== undefined) bucket.pending = Math.max(0, bucket.pending - 1)
  }

  /** Refunds the token of an attempt that succeeded. */
  refund(name: string): void {
    const bucket = this.#buckets.get(name)
    if (bucket === undefined) return
    bucket.refund(1)
    bucket.pending = Math.max(0, bucket.pending - 1)
  }

  #refilled(name: string, now: number): Bucket {
    return (this.#buckets.get(name) ?? this.#add(name, now)).refill(now)
  }

  #add(name: string, now: number): Bucket {
    while (
      this.#buckets.size >= MAX_RATE_LIMITED_NAMES ||
      (this.#buckets.size > 0 && this.#chars + name.length > MAX_RATE_LIMITED_CHARS)
    ) {
      this.#evict(now)
    }
    const bucket = new Bucket(this.burst, this.#perSecond, now)
    this.#buckets.set(name, bucket)
    this.#chars += name.length
    return bucket
  }

  /**
   * Evicts the fullest bucket, or the oldest one in a tie. A full bucket is equivalent to a missing
   * one, so an attacker cannot reset a drained bucket by flooding the limiter with other names.
   */
  #evict(now: number): void {
    let fullest = ''
    let maxTokens = Number.NEGATIVE_INFINITY
    for (const [name, bucket] of this.#buckets) {
      const tokens = bucket.tokensAt(now)
      if (tokens <= maxTokens) continue
      fullest = name
      maxTokens = tokens
      if (maxTokens >= this.burst) break
    }
    this.#buckets.delete(fullest)
    this.#chars -= fullest.length
  }
}

/**
 * Returns the number of pending attempts. They expire, because a result may never be reported, for
 * example if the platform cancels the request.
 */
function pendingIn({ pending, pendingAt }: Bucket, now: number): number {
  return now - pendingAt < AUTH_CHECK_MS ? pending : 0
}

/**
 * Limits the rate per network (see base/network.ts) and also per IPv6 /48, because one site can
 * send requests from tens of thousands of networks.
 */
export class NetworkRateLimiter {
  readonly #networks: RateLimiter
  readonly #sites: RateLimiter

  constructor(burst: number, perSecond: number) {
    this.#networks = new RateLimiter(burst, perSecond)
    this.#sites = siteLimiter(burst, perSecond)
  }

  /** See `RateLimiter.take`. */
  take(network: string, now: number, isPending = false): boolean {
    const site = siteOf(network)
    if (site !== null && !this.#sites.take(site, now, isPending)) return false
    if (this.#networks.take(network, now, isPending)) return true
    if (site !== null) this.#sites.refund(site)
    return false
  }

  /** See `RateLimiter.refund`. */
  refund(network: string): void {
    const site = siteOf(network)
    if (site !== null) this.#sites.refund(site)
    this.#networks.refund(network)
  }

  /** See `RateLimiter.isBusy`. */
  isBusy(network: string, now: number): boolean {
    const site = siteOf(network)
    return this.#networks.isBusy(network, now) || (site !== null && this.#sites.isBusy(site, now))
  }

  /** See `RateLimiter.fail`. */
  fail(network: string): void {
    const site = siteOf(network)
    if (site !== null) this.#sites.fail(site)
    this.#networks.fail(network)
  }
}

type Rate = readonly [burst: number, perSecond: number]

export interface LoginRateLimits {
  /** Applies to each user, and separately to each pair of a user and a known network. */
  readonly perName: Rate
  readonly perCaller: Rate | null
  /** Applies to all users together, to bound the time that is spent hashing wrong passwords. */
  readonly total?: Rate
}

/** One bucket that a login attempt is charged to. */
interface Charge {
  readonly limiter: RateLimiter
  readonly key: string
}

interface PendingLogin {
  readonly pair: string
  readonly startedAt: number
  readonly charges: readonly Charge[]
}

/**
 * Limits password attempts by user name, by network and in total.
 *
 * As in `FairRateLimit`, a quiet caller may borrow from a shared bucket that others have emptied,
 * so the sustained rate does not grow with the number of callers. Addresses are cheap, so the right
 * to borrow comes from credits, which each prefix of the address earns slowly. The more of its
 * prefixes have a credit, the deeper a caller may borrow. An attacker with many networks in few
 * prefixes therefore cannot reach the tokens that are left for callers elsewhere.
 *
 * Once a user has logged in from a network, that pair has its own bucket, and shares none.
 */
export class LoginRateLimiter {
  readonly #names: RateLimiter
  readonly #total: RateLimiter | null
  readonly #networks: RateLimiter | null
  readonly #sites: RateLimiter | null
  readonly #known = new KnownNetworks()
  readonly #knownPairs: RateLimiter
  /** Half of the user's rate, so that one network cannot block even a caller without credits. */
  readonly #unknownPairs: RateLimiter
  /** One table per prefix size, so that a flood of small prefixes cannot evict the large ones. */
  readonly #credits = { small: creditLimiter(), medium: creditLimiter(), large: creditLimiter() }
  /** Oldest first. A result refunds only what its attempt was charged. */
  readonly #pending: PendingLogin[] = []

  constructor({ perName, perCaller, total }: LoginRateLimits) {
    this.#names = new RateLimiter(...perName)
    this.#total = total ? new RateLimiter(...total) : null
    this.#networks = perCaller && new RateLimiter(...perCaller)
    this.#sites = perCaller && siteLimiter(...perCaller)
    this.#knownPairs = new RateLimiter(...perName)
    this.#unknownPairs = new RateLimiter(perName[0], perName[1] / 2)
  }

  /**
   * Starts an attempt, or returns false and charges nothing if it exceeds a limit. `name` is null
   * if there is no such user, and `network` is null if it is unknown. `now` is in milliseconds. The
   * attempt is pending until `recordSuccess`, `recordFailure`, `refundUser` or `cancel` is called.
   */
  take(name: string | null, network: string | null, now: number): boolean {
    const charges = this.#plan(name, network, ({ limiter, key }) => limiter.balance(key, now))
    if (charges === null) return false
    for (const { limiter, key } of charges) limiter.charge(key, now)
    if (charges.length > 0)
      this.#pending.push({ pair: pairKey(name, network), startedAt: now, charges })
    if (this.#pending.length > MAX_PENDING_LOGINS) this.#pending.shift()
    return true
  }

  /**
   * Whether `take` would fail now, but may succeed once pending attempts have their results. A
   * bucket that was emptied mostly by failures is not busy. During an attack, it always has a
   * pending attempt, and waiting guesses would fill the queues that correct logins need.
   */
  isBusy(name: string | null, network: string | null, now: number): boolean {
    const balance = ({ limiter, key }: Charge): number => limiter.balance(key, now)
    const expected = (charge: Charge): number => {
      const refunded = balance(charge) + this.#countPending(charge, now)
      return refunded >= charge.limiter.burst / 2 ? refunded : balance(charge)
    }
    return (
      this.#plan(name, network, balance) === null && this.#plan(name, network, expected) !== null
    )
  }

  /** Records a wrong password. The attempt counts against all limits. */
  recordFailure(name: string | null, network: string | null): void {
    this.#settle(name, network)
  }

  /** Refunds an attempt that guessed no password. The network and its site are still charged. */
  refundUser(name: string, network: string | null): void {
    for (const { limiter, key } of this.#settle(name, network))
      if (limiter !== this.#networks && limiter !== this.#sites) limiter.refund(key)
  }

  /** Refunds the whole attempt because no password was checked. */
  cancel(name: string, network: string | null): void {
    for (const { limiter, key } of this.#settle(name, network)) limiter.refund(key)
  }

  /**
   * Records a correct password: refunds the attempt and marks the network as known for this user.
   */
  recordSuccess(name: string, network: string | null): void {
    this.cancel(name, network)
    if (network !== null) this.#known.add(name, network)
  }

  /** Returns the buckets to charge for an attempt, or null if their balances do not allow it. */
  #plan(
    name: string | null,
    network: string | null,
    balance: (charge: Charge) => number,
  ): Charge[] | null {
    const hasToken = (charge: Charge): boolean => balance(charge) >= 1
    const { own, shared } = this.#bucketsOf(name, network)
    if (!own.every(hasToken)) return null
    const credits = shared.every(hasToken) ? [] : this.#creditsOf(network, hasToken)
    const maxDebt = credits.length * LOGIN_DEBT_PER_CREDIT
    if (shared.some((charge) => balance(charge) + maxDebt < 1)) return null
    return [...own, ...shared, ...credits]
  }

  #bucketsOf(name: string | null, network: string | null): { own: Charge[]; shared: Charge[] } {
    const user = chargeTo(this.#names, name)
    if (network === null) return { own: [], shared: user }
    const caller = [...chargeTo(this.#networks, network), ...chargeTo(this.#sites, siteOf(network))]
    const pair = name === null ? null : pairKey(name, network)
    if (name !== null && this.#known.has(name, network))
      return { own: [...caller, ...chargeTo(this.#knownPairs, pair)], shared: [] }
    return {
      own: [...caller, ...chargeTo(this.#unknownPairs, pair)],
      shared: [...user, ...chargeTo(this.#total, '')],
    }
  }

  /** A prefix's credit counts only if the smaller prefixes have one too. */
  #creditsOf(network: string | null, hasToken: (charge: Charge) => boolean): Charge[] {
    if (network === null) return []
    const { medium, large } = prefixesOf(network)
    const credits = [
      { limiter: this.#credits.small, key: network },
      { limiter: this.#credits.medium, key: medium },
      { limiter: this.#credits.large, key: large },
    ]
    const missing = credits.findIndex((credit) => !hasToken(credit))
    return missing < 0 ? credits : credits.slice(0, missing)
  }

  #countPending({ limiter, key }: Charge, now: number): number {
    return this.#pending.filter(
      ({ startedAt, charges }) =>
        now - startedAt < AUTH_CHECK_MS &&
        charges.some((charge) => charge.limiter === limiter && charge.key === key),
    ).length
  }

  /** Ends the latest pending attempt of a user from a network, and returns its charges. */
  #settle(name: string | null, network: string | null): readonly Charge[] {
    const pair = pairKey(name, network)
    const index = this.#pending.findLastIndex((login) => login.pair === pair)
    return index < 0 ? [] : this.#pending.splice(index, 1).flatMap(({ charges }) => charges)
  }
}

function chargeTo(limiter: RateLimiter | null, key: string | null): Charge[] {
  return limiter === null || key === null ? [] : [{ limiter, key }]
}

function creditLimiter(): RateLimiter {
  return new RateLimiter(LOGIN_CREDIT_BURST, 1000 / LOGIN_CREDIT_MS)
}

function siteLimiter(burst: number, perSecond: number): RateLimiter {
  return new RateLimiter(burst * SITE_RATE_FACTOR, perSecond * SITE_RATE_FACTOR)
}

function pairKey(name: string | null, network: string | null): string {
  return `${network}\n${name}`
}

/**
 * The networks that each user most recently logged in from. The limit is per user, so a user with
 * many networks cannot evict the entries of other users.
 */
class KnownNetworks {
  /** Keyed by user name, least recent login first. */
  readonly #networks = new Map<string, Set<string>>()
  #chars = 0

  has(name: string, network: string): boolean {
    return this.#networks.get(name)?.has(network) ?? false
  }

  add(name: string, network: string): void {
    const networks = this.#networks.get(name) ?? new Set()
    this.#remove(name)
    networks.delete(network)
    networks.add(network)
    if (networks.size > MAX_KNOWN_NETWORKS) networks.delete(first(networks) ?? '')
    this.#networks.set(name, networks)
    this.#chars += countChars(name, networks)
    while (
      this.#networks.size > MAX_RATE_LIMITED_NAMES ||
      (this.#networks.size > 1 && this.#chars > MAX_RATE_LIMITED_CHARS)
    ) {
      this.#remove(first(this.#networks.keys()) ?? '')
    }
  }

  #remove(name: string): void {
    const networks = this.#networks.get(name)
    if (networks === undefined) return
    this.#networks.delete(name)
    this.#chars -= countChars(name, networks)
  }
}

function countChars(name: string, networks: ReadonlySet<string>): number {
  let chars = name.length
  for (const network of networks) chars += network.length
  return chars
}

function first<T>(items: Iterable<T>): T | undefined {
  for (const item of items) return item
  return undefined
}
