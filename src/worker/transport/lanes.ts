/** Which calls travel together. */
import { quorate } from '../../proto/generated/member.js'
import { BYTES, VARINT, WireReader } from '../../proto/wire.ts'
import type { Call } from './call-batcher.ts'

const { Method } = quorate.member
const NOTHING = new Uint8Array(0)

/** Calls that travel together. */
export type Lane = 'quorum' | 'ranges' | 'local' | 'localRanges' | 'slow'

/**
 * Calls that may take long travel apart from the others, because a list comes back only when its
 * last answer is there. A member answers `local` calls alone, so they must not wait for a quorum
 * that isn't there. `slow` calls wait by nature. Answers to `ranges` of many keys may be large, and
 * wait for each other; so do those to `localRanges`.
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
    case Method.MEMBER_ADDRESSES:
    case Method.CLUSTER_FIND:
      return 'local'
    case Method.RANGE:
      return laneOfRange(body ?? NOTHING)
    case Method.COMPACT:
    case Method.HASH_KV:
    case Method.SNAPSHOT:
    case Method.RESTORE:
    case Method.CHECK:
    case Method.CREATE:
    case Method.RECOVER:
      return 'slow'
    default:
      return 'quorum'
  }
}

/** The lane of a valid RangeRequest, by its fields `range_end` and `serializable`. */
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

/** Whether a member answers the call by itself, even if it is a learner. */
export function servedAlone(call: Call): boolean {
  if (
    call.method === Method.NEXT ||
    call.method === Method.HOLD ||
    call.method === Method.CLUSTER_FIND
  )
    return true
  return call.method === Method.RANGE && ['local', 'localRanges'].includes(laneOf(call))
}
