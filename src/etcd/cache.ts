/** The `quorate_cache` extension of Range, with which a client fills or revalidates a cache. */
import { concat } from '../base/bytes.ts'
import type { RangeCopy } from '../mvcc/model/types.ts'
import { BYTES, ReverseWriter, WireReader } from '../proto/wire.ts'
import { clamp, decode } from './codec.ts'

/** The extension's field number in both RangeRequest and RangeResponse. */
const CACHE_FIELD = 100
export const CACHE_TAG = (CACHE_FIELD << 3) | BYTES

/** The copy of a range that a cache already has. All fields are 0 if it has none. */
export interface CachedCopy extends RangeCopy {
  readonly cluster: bigint
}

/** Returns the extension of a RangeRequest, or null if the request does not fill a cache. */
export function decodeCachedCopy(request: Uint8Array): CachedCopy | null {
  let message: Uint8Array | null = null
  for (const r = new WireReader(request); !r.done; ) {
    const tag = r.tag()
    if (tag === CACHE_TAG) message = r.bytes()
    else r.skip(tag & 7)
  }
  if (message === null) return null
  const { clusterId, revision, count } = decode('CachedCopy', message)
  return { cluster: clusterId, revision: clamp(revision), count: clamp(count) }
}

/** Appends the extension to an encoded RangeResponse. */
export function withCacheStatus(
  response: Uint8Array,
  status: { readonly lifetimeMs: number; readonly unchanged: boolean; readonly stale: boolean },
): Uint8Array {
  const w = new ReverseWriter(32)
  const mark = w.mark
  w.bool(3, status.stale)
  w.bool(2, status.unchanged)
  w.number(1, status.lifetimeMs)
  w.submessage(CACHE_FIELD, mark)
  return concat([response, w.view()])
}
