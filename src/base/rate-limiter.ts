/** Token bucket rate limiters for authentication attempts. */

import {
  AUTH_CHECK_MS,
  MAX_KNOWN_NETWORKS,
  MAX_RATE_LIMITED_CHARS,
  MAX_RATE_LIMITED_NAMES,
  SITE_RATE_FACTOR,
} from '../limits.ts'
import { siteOf } from './network.ts'

interface Bucket {
  tokens: number
  updatedAt: number
  /** The number of attempts whose result is not known yet. */
  pending: number
  /** When the most recent pending attempt started. */
  pendingAt: number
}

/**
 * A rate limiter with one token bucket per name. Names are untrusted input, so both their number
 * and their total length are bounded.
 */
export class RateLimiter {
  readonly #burst: number
  readonly #perSecond: number
  readonly #buckets = new Map<string, Bucket>()
  /** The total length of all names. */
  #chars = 0

  constructor(burst: number, perSecond: number) {
    this.#burst = burst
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
    const bucket = this.#buckets.get(name) ?? this.#add(name, now)
    bucket.tokens = this.#tokensIn(bucket, now)
    bucket.updatedAt = now
    if (bucket.tokens < 1) return false
    bucket.tokens--
    if (isPending) {
      bucket.pending = pendingIn(bucket, now) + 1
      bucket.pendingAt = now
    }
    return true
  }

  /** Reports whether the bucket is empty but a pending attempt may still be refunded. */
  isBusy(name: string, now: number): boolean {
    const bucket = this.#buckets.get(name)
    return bucket !== undefined && this.#tokensIn(bucket, now) < 1 && pendingIn(bucket, now) > 0
  }

  hasPending(name: string): boolean {
    return (this.#buckets.get(name)?.pending ?? 0) > 0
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
    bucket.tokens = Math.min(this.#burst, bucket.tokens + 1)
    bucket.pending = Math.max(0, bucket.pending - 1)
  }

  #tokensIn({ tokens, updatedAt }: Bucket, now: number): number {
    return Math.min(this.#burst, tokens + (Math.max(0, now - updatedAt) / 1000) * this.#perSecond)
  }

  #add(name: string, now: number): Bucket {
    while (
      this.#buckets.size >= MAX_RATE_LIMITED_NAMES ||
      (this.#buckets.size > 0 && this.#chars + name.length > MAX_RATE_LIMITED_CHARS)
    ) {
      this.#evict(now)
    }
    const bucket = { tokens: this.#burst, updatedAt: now, pending: 0, pendingAt: now }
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
    let maxTokens = -1
    for (const [name, bucket] of this.#buckets) {
      const tokens = this.#tokensIn(bucket, now)
      if (tokens <= maxTokens) continue
      fullest = name
      maxTokens = tokens
      if (maxTokens >= this.#burst) break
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
    this.#sites = new RateLimiter(burst * SITE_RATE_FACTOR, perSecond * SITE_RATE_FACTOR)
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

/**
 * The burst size and refill rate per user name and per network. `perName` also applies to each pair
 * of a user and a known network.
 */
export interface LoginRateLimits {
  readonly perName: readonly [burst: number, perSecond: number]
  readonly perCaller: readonly [burst: number, perSecond: number] | null
}

/**
 * Limits password attempts by user name and by network. Once a user has logged in from a network,
 * that pair gets its own bucket, so an attacker elsewhere cannot lock the user out of it.
 */
export class LoginRateLimiter {
  readonly #names: RateLimiter
  readonly #callers: NetworkRateLimiter | null
  readonly #known = new KnownNetworks()
  readonly #knownPairs: RateLimiter
  /**
   * Limits how many of a user's attempts a single unknown network can use up. These buckets refill
   * at half the user's rate, so one network cannot keep the user from logging in everywhere else.
   */
  readonly #shares: RateLimiter

  constructor({ perName, perCaller }: LoginRateLimits) {
    this.#names = new RateLimiter(...perName)
    this.#knownPairs = new RateLimiter(...perName)
    this.#callers = perCaller === null ? null : new NetworkRateLimiter(...perCaller)
    this.#shares = new RateLimiter(perName[0], perName[1] / 2)
  }

  /**
   * Starts an attempt, or returns false if it exceeds a limit. `name` is null if there is no such
   * user, and `network` is null if it is unknown. `now` is in milliseconds. The attempt is pending
   * until `recordSuccess`, `recordFailure`, `refundUser` or `cancel` is called.
   */
  take(name: string | null, network: string | null, now: number): boolean {
    if (network !== null && this.#callers?.take(network, now, true) === false) return false
    if (name === null) return true
    const [limiter, key] = this.#limiterFor(name, network)
    const shares = this.#shareLimiter(name, network)
    if (shares?.take(pairKey(name, network), now, true) !== false) {
      if (limiter.take(key, now, true)) return true
      shares?.refund(pairKey(name, network))
    }
    this.recordFailure(null, network)
    return false
  }

  /** Whether `take` would fail now, but may succeed once pending attempts have their results. */
  isBusy(name: string | null, network: string | null, now: number): boolean {
    if (network !== null && this.#callers?.isBusy(network, now)) return true
    if (name === null) return false
    const [limiter, key] = this.#limiterFor(name, network)
    if (this.#shareLimiter(name, network)?.isBusy(pairKey(name, network), now)) return true
    return limiter.isBusy(key, now)
  }

  #shareLimiter(name: string, network: string | null): RateLimiter | null {
    return network === null || this.#known.has(name, network) ? null : this.#shares
  }

  #limiterFor(name: string, network: string | null): readonly [RateLimiter, string] {
    return this.#known.has(name, network)
      ? [this.#knownPairs, pairKey(name, network)]
      : [this.#names, name]
  }

  /**
   * Returns the limiter that was charged for a pending attempt. It can differ from `#limiterFor` if
   * the network has become known since the attempt started.
   */
  #chargedLimiter(name: string, network: string | null): readonly [RateLimiter, string] {
    const key = pairKey(name, network)
    return this.#knownPairs.hasPending(key) ? [this.#knownPairs, key] : [this.#names, name]
  }

  /** Records a wrong password. The attempt counts against all limits. */
  recordFailure(name: string | null, network: string | null): void {
    if (network !== null) this.#callers?.fail(network)
    if (name === null) return
    const [limiter, key] = this.#chargedLimiter(name, network)
    limiter.fail(key)
    this.#shares.fail(pairKey(name, network))
  }

  /** Refunds the user's token because no password was guessed. The network is still charged. */
  refundUser(name: string, network: string | null): void {
    this.#refundToken(name, network)
    this.recordFailure(null, network)
  }

  #refundToken(name: string, network: string | null): void {
    const [limiter, key] = this.#chargedLimiter(name, network)
    limiter.refund(key)
    if (limiter === this.#names) this.#shares.refund(pairKey(name, network))
  }

  /** Refunds both the user's and the network's token because no password was checked. */
  cancel(name: string, network: string | null): void {
    this.#refundToken(name, network)
    if (network !== null) this.#callers?.refund(network)
  }

  /**
   * Records a correct password: refunds the attempt and marks the network as known for this user.
   */
  recordSuccess(name: string, network: string | null): void {
    this.cancel(name, network)
    if (network !== null) this.#known.add(name, network)
  }
}

function pairKey(name: string, network: string | null): string {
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

  has(name: string, network: string | null): boolean {
    return network !== null && (this.#networks.get(name)?.has(network) ?? false)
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
