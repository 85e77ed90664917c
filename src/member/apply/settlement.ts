/**
 * The replicated state that settled writes depend on: the cache lifetime, and the removed members
 * that may still serve reads. It is part of the cluster's flags. See docs/internals/settle.md.
 */
import { type MemberInfo, memberFromWire, memberToWire } from '../../cluster/membership.ts'
import { DEFAULT_CACHE_LIFETIME_MS } from '../../limits.ts'
import type { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { type MemberId, memberId } from '../../types.ts'
import type { SettlementRequest } from '../storage/log-entry.ts'

export interface Settlement {
  /** The number of times that the lifetime was set. */
  readonly lifetimeVersion: number
  /** The lifetime that readers get, in milliseconds. */
  readonly cacheLifetimeMs: number
  /** The lifetime that writers wait out. No copy that is still valid has a longer one. */
  readonly settleLifetimeMs: number
  /** The removed members that have not confirmed their removal. MAX_REMOVED_MEMBERS bounds it. */
  readonly unconfirmed: readonly MemberInfo[]
  /** Those of them that can no longer serve data as fresh. The leader still notifies them. */
  readonly expired: readonly MemberId[]
}

/** Returns the removed members that a settled write must account for. */
export function departingMembers({ unconfirmed, expired }: Settlement): readonly MemberInfo[] {
  return unconfirmed.filter(({ id }) => !expired.includes(id))
}

/** Returns the state after a request, which is `state` itself if the request has no effect. */
export function applySettlement(state: Settlement, request: SettlementRequest): Settlement {
  switch (request.kind) {
    case 'setCacheLifetime':
      return {
        ...state,
        lifetimeVersion: state.lifetimeVersion + 1,
        cacheLifetimeMs: request.lifetimeMs,
        settleLifetimeMs: Math.max(state.settleLifetimeMs, request.lifetimeMs),
      }
    case 'shortenSettleWait':
      // After a newer change, readers may hold copies that the edge has not waited out.
      if (request.lifetimeVersion !== state.lifetimeVersion) return state
      return { ...state, settleLifetimeMs: state.cacheLifetimeMs }
    case 'expireRemoval':
      if (!departingMembers(state).some(({ id }) => id === request.member)) return state
      return { ...state, expired: [...state.expired, request.member] }
    case 'confirmRemoval':
      if (!state.unconfirmed.some(({ id }) => id === request.member)) return state
      return {
        ...state,
        unconfirmed: state.unconfirmed.filter(({ id }) => id !== request.member),
        expired: state.expired.filter((id) => id !== request.member),
      }
  }
}

export function settlementToWire(state: Settlement): quorate.member.IFlags {
  const { lifetimeVersion, cacheLifetimeMs, settleLifetimeMs } = state
  return {
    lifetimeVersion,
    cacheLifetimeMs,
    settleLifetimeMs,
    unconfirmed: state.unconfirmed.map(memberToWire),
    expired: state.expired.map((id) => fromU64(id)),
  }
}

export function settlementFromWire(wire: quorate.member.IFlags): Settlement {
  const lifetimeVersion = toNumber(wire.lifetimeVersion)
  const orDefault = (ms: number | null | undefined): number =>
    lifetimeVersion === 0 ? DEFAULT_CACHE_LIFETIME_MS : (ms ?? 0)
  return {
    lifetimeVersion,
    cacheLifetimeMs: orDefault(wire.cacheLifetimeMs),
    settleLifetimeMs: orDefault(wire.settleLifetimeMs),
    unconfirmed: (wire.unconfirmed ?? []).map(memberFromWire),
    expired: (wire.expired ?? []).map((id) => memberId(toU64(id))),
  }
}
