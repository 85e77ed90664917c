/** Codecs for the Settlement service, which is an extension to etcd's API. */

import { Code, EtcdError } from '../errors.ts'
import { MAX_CACHE_LIFETIME_MS } from '../limits.ts'
import { ReverseWriter, VARINT, WireReader } from '../proto/wire.ts'
import { type MemberId, memberId } from '../types.ts'
import { Fields } from './fields.ts'
import { type Header, writeHeader } from './responses.ts'

export interface SettleRequest {
  readonly revision: number
  /** The expected cluster ID, or 0 for any. */
  readonly cluster: bigint
  /** 0 for the default. */
  readonly timeoutMs: number
  readonly allowsPartial: boolean
}

export interface SettleMember {
  readonly id: MemberId
  readonly name: string
  readonly region: string
  readonly reached: boolean
  readonly removed: boolean
}

export interface SettleResponse {
  readonly header: Header
  readonly members: readonly SettleMember[]
  readonly waitMs: number
  /** Why the goal is not reached, or null if every member has reached it. */
  readonly problem: string | null
}

export interface CacheLifetime {
  readonly lifetimeMs: number
  readonly waitMs: number
  readonly version: number
}

/** Throws an EtcdError if the revision is invalid. */
export function decodeSettle(message: Uint8Array): SettleRequest {
  const fields = new Fields(message)
  const revision = Number(fields.bigint(1))
  if (revision < 1 || !Number.isSafeInteger(revision))
    throw new EtcdError(
      Code.InvalidArgument,
      `quorate: cannot settle revision ${fields.bigint(1)}: pass the revision of a write`,
    )
  return {
    revision,
    cluster: fields.uint64(2),
    timeoutMs: Number(fields.uint64(3)),
    allowsPartial: fields.bigint(4) !== 0n,
  }
}

export function encodeSettleResponse(response: SettleResponse): Uint8Array {
  const { header, members, waitMs, problem } = response
  const w = new ReverseWriter(512)
  w.string(5, problem ?? '')
  for (const member of members.toReversed()) {
    const mark = w.mark
    w.bool(5, member.removed)
    w.bool(4, member.reached)
    w.string(3, member.region)
    w.string(2, member.name)
    w.bigint(1, member.id)
    w.submessage(4, mark)
  }
  if (problem === null) w.number(3, waitMs)
  w.bool(2, problem === null)
  writeHeader(w, header)
  return w.finish()
}

/** Returns the lifetime in milliseconds. Throws an EtcdError if it is missing or too long. */
export function decodeSetCacheLifetime(message: Uint8Array): number {
  let lifetimeMs = Number.POSITIVE_INFINITY
  for (const r = new WireReader(message); !r.done; ) {
    const tag = r.tag()
    if (tag === ((1 << 3) | VARINT)) lifetimeMs = Number(r.uint64())
    else r.skip(tag & 7)
  }
  if (lifetimeMs <= MAX_CACHE_LIFETIME_MS) return lifetimeMs
  throw new EtcdError(
    Code.InvalidArgument,
    `quorate: the cache lifetime (lifetime_ms) must be from 0 to ${MAX_CACHE_LIFETIME_MS} ms`,
  )
}

export function encodeCacheLifetimeResponse(h: Header, lifetime: CacheLifetime): Uint8Array {
  const w = new ReverseWriter()
  w.number(4, lifetime.version)
  w.number(3, lifetime.waitMs)
  w.number(2, lifetime.lifetimeMs)
  writeHeader(w, h)
  return w.finish()
}

export function decodeCacheLifetimeResponse(
  message: Uint8Array,
): CacheLifetime & { readonly cluster: bigint } {
  const fields = new Fields(message)
  return {
    cluster: new Fields(fields.bytes(1)).uint64(1),
    lifetimeMs: fields.int32(2),
    waitMs: fields.int32(3),
    version: Number(fields.uint64(4)),
  }
}

export function encodeMemberForget(id: MemberId): Uint8Array {
  const w = new ReverseWriter(16)
  w.bigint(1, id)
  return w.finish()
}

export function decodeMemberForget(message: Uint8Array): MemberId {
  return memberId(new Fields(message).uint64(1))
}

export function encodeMemberForgetResponse(h: Header): Uint8Array {
  const w = new ReverseWriter()
  writeHeader(w, h)
  return w.finish()
}

/**
 * Returns how long to wait until every copy with this lifetime has expired, in milliseconds. The
 * reader's clock may run 2% slow and the writer's 2% fast, which requires a factor of 1.02 / 0.98.
 * Each of the two clocks can also hide up to a millisecond by rounding.
 */
export function settleWaitMs(lifetimeMs: number): number {
  return lifetimeMs === 0 ? 0 : Math.ceil((lifetimeMs * 102) / 98) + 2
}
