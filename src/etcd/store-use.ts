/** Decides which calls show that an app uses the store, and therefore keep the voters warm. */
import { EMPTY, equalBytes } from '../base/bytes.ts'
import type { RequestOp } from '../mvcc/model/types.ts'
import { quorate } from '../proto/generated/member.js'
import { VARINT, WireReader } from '../proto/wire.ts'
import { decodeCachedCopy } from './cache.ts'
import { decodeRange, decodeTxn } from './convert.ts'

const { Method } = quorate.member

/** `quorate_passive` has this tag in all four requests. */
const PASSIVE_TAG = (111 << 3) | VARINT
/** The key that `etcdctl endpoint health` reads. */
const HEALTH_KEY = new TextEncoder().encode('health')

/**
 * Reports whether a valid call reads or writes keys for an app. A serializable cache refresh does
 * not count, because it keeps only its own member warm.
 */
export function isStoreUse({ method, body, hedge }: quorate.member.ICall): boolean {
  const request = body ?? EMPTY
  if (hedge) return false
  if (method === Method.PUT || method === Method.DELETE_RANGE) return !isPassive(request)
  if (method === Method.TXN) return !isPassive(request) && namesKey(decodeTxn(request))
  if (method !== Method.RANGE || isPassive(request)) return false
  const { key, rangeEnd, serializable } = decodeRange(request)
  if (rangeEnd.length === 0 && equalBytes(key, HEALTH_KEY)) return false
  return !serializable || decodeCachedCopy(request) === null
}

/** A transaction that names no key needs no permission, so it succeeds for any caller. */
function namesKey(op: RequestOp): boolean {
  if (op.kind !== 'txn') return op.kind !== 'empty'
  return op.compare.length > 0 || op.success.some(namesKey) || op.failure.some(namesKey)
}

function isPassive(request: Uint8Array): boolean {
  let passive = false
  for (const r = new WireReader(request); !r.done; ) {
    const tag = r.tag()
    if (tag === PASSIVE_TAG) passive = r.bool()
    else r.skip(tag & 7)
  }
  return passive
}
