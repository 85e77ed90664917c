/** Tracks a client's writes to the prefixes that it caches, so that it sees its own writes. */

import { compareBytes } from '../base/keys.ts'
import type { Caller, LastWrite } from '../transport/caller.ts'
import { operationsOf } from '../transport/requests.ts'

/**
 * The number of prefixes that one client tracks. If it caches more, a write can also invalidate the
 * cache of another prefix.
 */
const MAX_PREFIXES = 256

/** A key or a range, as in etcd's requests. */
interface Keys {
  readonly key: Uint8Array
  readonly range_end?: Uint8Array | undefined
}

interface Tracked {
  readonly keys: Keys
  last: LastWrite
}

/** The tracked prefixes of each client. They do not refer to the caches, which can be collected. */
const tracked = new WeakMap<Caller, Map<string, Tracked>>()

/** Returns a function that reports the client's latest write that may have changed `keys`. */
export function trackWrites(caller: Caller, keys: Keys): () => LastWrite {
  const prefixes = tracked.get(caller) ?? startTracking(caller)
  const name = `${keys.key} ${keys.range_end}`
  return () => {
    let prefix = prefixes.get(name)
    if (prefix === undefined) {
      const [oldest = ''] = prefixes.keys()
      if (prefixes.size >= MAX_PREFIXES) prefixes.delete(oldest)
      // Any earlier write may have changed these keys.
      prefix = { keys, last: caller.lastWrite }
      prefixes.set(name, prefix)
    }
    return prefix.last
  }
}

function startTracking(caller: Caller): Map<string, Tracked> {
  const prefixes = new Map<string, Tracked>()
  tracked.set(caller, prefixes)
  caller.onWrite = (request) => {
    const written = writtenKeys(request)
    const { id, revision, unknownId } = caller.lastWrite
    for (const prefix of prefixes.values())
      if (overlaps(written, prefix.keys))
        prefix.last = { id, revision, unknownId: unknownId === id ? id : prefix.last.unknownId }
  }
  return prefixes
}

function overlaps(written: readonly Keys[], other: Keys): boolean {
  return written.some((keys) => startsBeforeEnd(keys, other) && startsBeforeEnd(other, keys))
}

/** Returns the keys that a request may write. For a transaction, both branches count. */
function writtenKeys(request: object): Keys[] {
  const { key, range_end }: Partial<Keys> = request
  if (key !== undefined) return [{ key, range_end }]
  return operationsOf(request).flatMap((op) =>
    writtenKeys(op.request_put ?? op.request_delete_range ?? op.quorate_increment ?? {}),
  )
}

/** Reports whether the first key of `a` is at or before the last key of `b`. */
function startsBeforeEnd(a: Keys, { key, range_end: end }: Keys): boolean {
  if (!end?.length) return compareBytes(a.key, key) <= 0
  // In etcd, an upper bound of a single zero byte means no bound.
  return (end.length === 1 && end[0] === 0) || compareBytes(a.key, end) < 0
}
