/** Assigns calls to lanes. */
import { quorate } from '../../proto/generated/member.js'
import { BYTES, VARINT, WireReader } from '../../proto/wire.ts'
import type { Call } from './call-batcher.ts'

const { Method } = quorate.member
const EMPTY = new Uint8Array(0)

/** Only calls in the same lane share a batch. */
export type Lane = 'quorum' | 'ranges' | 'local' | 'localRanges' | 'slow' | 'keepalives' | 'settle'

/**
 * Returns a call's lane. A batch returns only when its slowest call does, so potentially slow calls
 * are kept apart:
 *
 * - `local` calls need no quorum, and must not wait for one that is unavailable.
 * - `slow` calls take long by nature.
 * - `ranges` and `localRanges` read many keys. Their responses may be large and have to queue.
 * - `settle` polls wait for a member to catch up.
 * - `keepalives` must not queue behind a flood of other calls, or leases would expire.
 */
export function laneOf({ method, body, minRevision }: Call): Lane {
  if (minRevision !== undefined && minRevision !== null && Number(minRevision) > 0) return 'slow'
  switch (method) {
    case Method.NEXT:
      return 'localRanges'
    case Method.HOLD:
    case Method.METRICS:
    case Method.EVENTS:
    case Method.STATUS:
    case Method.FORMAT_STATUS:
    case Method.MEMBER_ADDRESSES:
    case Method.CLUSTER_FIND:
    case Method.REPLACE:
    case Method.SETTLE:
      return 'local'
    // The check for root needs a quorum, unlike the check of any user's credentials.
    case Method.AUTH_ADMIT:
      return body?.length ? 'quorum' : 'local'
    case Method.SETTLE_POLL:
      return 'settle'
    case Method.LEASE_KEEP_ALIVE:
    case Method.LEASE_KEEP_ALIVES:
      return 'keepalives'
    case Method.RANGE:
      return laneOfRange(body ?? EMPTY)
    case Method.HISTORY:
    case Method.ROLLBACK:
      return 'ranges'
    case Method.COMPACT:
    case Method.HASH_KV:
    case Method.SNAPSHOT:
    case Method.RESTORE:
    case Method.CHECK:
    case Method.CREATE:
    case Method.RECOVER:
    case Method.RESTART:
      return 'slow'
    default:
      return 'quorum'
  }
}

/** Returns the lane of a valid RangeRequest, based on `range_end` and `serializable`. */
function laneOfRange(body: Uint8Array): Lane {
  let isRange = false
  let isLocal = false
  for (const reader = new WireReader(body); !reader.done; ) {
    const tag = reader.tag()
    if (tag === ((2 << 3) | BYTES)) isRange = reader.bytes().length > 0
    else if (tag === ((7 << 3) | VARINT)) isLocal = reader.bool()
    else reader.skip(tag & 7)
  }
  if (isLocal) return isRange ? 'localRanges' : 'local'
  return isRange ? 'ranges' : 'quorum'
}

/** Reports whether the calls in `lane` normally wait for other members. */
export function needsQuorum(lane: Lane): boolean {
  return lane === 'quorum' || lane === 'ranges' || lane === 'keepalives'
}

/** Reports whether any member, including a learner, can serve the call locally. */
export function isServedLocally(call: Call): boolean {
  if (
    call.method === Method.NEXT ||
    call.method === Method.HOLD ||
    call.method === Method.CLUSTER_FIND
  )
    return true
  // A range is in the slow lane if it has a minimum revision, which replaces the ReadIndex round.
  const isRead = call.method === Method.RANGE || call.method === Method.AUTH_ADMIT
  return isRead && !needsQuorum(laneOf(call))
}
