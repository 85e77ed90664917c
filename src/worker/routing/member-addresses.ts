/**
 * Caches each cluster's membership. The edge starts with the initial members and fetches the
 * current list from them. Every response batch includes the member's membership version, and the
 * isolate fetches the list again if its own version is older. Removed members still serve their
 * list, so the edge can find the current members even after every initial member has been removed.
 */
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { remember } from './remember.ts'

/** A member and the name of its Durable Object. */
export interface MemberAddress {
  readonly name: string
  readonly object: string
  readonly region: string
  /** A learner does not vote, and serves only serializable reads and watches. */
  readonly learner: boolean
  /** Whether the member is new and may not have caught up. It only gets calls addressed to it. */
  readonly joining: boolean
}

interface CachedMembership {
  readonly version: number
  readonly addresses: readonly MemberAddress[]
}

/** Keyed by `ClusterLocation.key`, so that a recreated cluster does not inherit old members. */
const cache = new Map<string, CachedMembership>()

/** Returns the cached membership, or null if no member has reported it yet. */
export function knownMembers(key: string): readonly MemberAddress[] | null {
  return cache.get(key)?.addresses ?? null
}

/** Returns the version of the cached membership, or 0 if there is none. */
export function knownVersion(key: string): number {
  return cache.get(key)?.version ?? 0
}

/** Caches a member's membership list if it is newer. Returns whether it was. */
export function learnMembers(key: string, body: Uint8Array): boolean {
  const { version, members } = quorate.member.MemberAddresses.decode(body)
  const received = toNumber(version)
  if (received <= knownVersion(key) || members.length === 0) return false
  const addresses = members.map((m) => ({
    name: m.name ?? '',
    object: m.object ?? '',
    region: m.region ?? '',
    learner: m.learner ?? false,
    joining: m.joining ?? false,
  }))
  remember(cache, key, { version: received, addresses })
  return true
}

/**
 * Returns the members whose errors describe the state of the cluster: the voters, or all of
 * `addresses` if there are none. A configured replica can be uninitialized in a healthy cluster.
 */
export function decisiveMembers(addresses: readonly MemberAddress[]): readonly MemberAddress[] {
  const voters = addresses.filter(({ learner }) => !learner)
  return voters.length > 0 ? voters : addresses
}

/**
 * Returns the members that may serve a call: the one called `name` if given, or else all voters.
 * Learners are included for calls that need no quorum (`isLocal`).
 */
export function eligibleMembers(
  addresses: readonly MemberAddress[],
  name: string | null,
  isLocal: boolean,
): readonly MemberAddress[] {
  if (name !== null) return addresses.filter((address) => address.name === name)
  return addresses.filter((address) => !address.joining && (isLocal || !address.learner))
}
