/**
 * The queue of a lock or an election. Each waiter has a key under a common prefix, attached to its
 * lease, and the keys are ordered by create revision. A waiter watches only the key before its own,
 * so deleting a key wakes a single waiter.
 */

import { EMPTY } from '../../../base/bytes.ts'
import { rangeRequest } from '../../../mvcc/index.ts'
import {
  type PutRequest,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from '../../../mvcc/model/types.ts'
import type { LeaseId } from '../../../types.ts'
import type { ConcurrencyClient, Header, KeyValue } from './client.ts'
import { ifCreatedAt } from './requests.ts'

const encoder = new TextEncoder()
const SLASH = 0x2f

/** The key range of a queue. Its prefix is the queue's name followed by a slash. */
export interface QueueRange {
  readonly key: Uint8Array
  readonly rangeEnd: Uint8Array
}

export function queueRange(name: Uint8Array): QueueRange {
  const key = new Uint8Array(name.length + 1)
  key.set(name)
  key[name.length] = SLASH
  const rangeEnd = key.slice()
  rangeEnd[name.length] = SLASH + 1
  return { key, rangeEnd }
}

/** Returns a lease's key in the queue. */
export function queueKey({ key }: QueueRange, lease: LeaseId): Uint8Array {
  const hex = encoder.encode(lease.toString(16))
  const result = new Uint8Array(key.length + hex.length)
  result.set(key)
  result.set(hex, key.length)
  return result
}

/** Returns the request that reads the first key in the queue. */
export function firstKeyRequest(keys: QueueRange): RangeRequest {
  return rangeRequest({
    ...keys,
    limit: 1,
    sortTarget: SortTarget.Create,
    sortOrder: SortOrder.Ascend,
  })
}

interface JoinResult {
  /** The create revision of the caller's key. */
  readonly revision: bigint
  /** Whether the caller is first in the queue. */
  readonly first: boolean
  /** The lease's key if it was already in the queue, or undefined if this call created it. */
  readonly existing: KeyValue | undefined
  readonly header: Header
}

/**
 * Joins the queue, or finds the lease's existing key. From then on, the key is deleted if the
 * caller disconnects, unless the lease was already first.
 */
export async function joinQueue(
  client: ConcurrencyClient,
  keys: QueueRange,
  put: PutRequest,
): Promise<JoinResult> {
  const { key } = put
  const head = firstKeyRequest(keys)
  const result = await client.join(
    key,
    ifCreatedAt(key, 0n, [put, head], [rangeRequest({ key }), head]),
  )
  const [own, holder] = result.succeeded ? [undefined, result.ranges[0]] : result.ranges
  const existing = own?.kvs[0]
  const revision = existing?.createRevision ?? result.revision
  const first = (holder?.kvs[0]?.createRevision ?? revision) === revision
  // A caller that was already first keeps its key if it disconnects now.
  client.onJoined(revision, existing === undefined || !first)
  return { revision, first, existing, header: result.header }
}

/**
 * Waits until every key in the queue that was created before `revision` has been deleted, and then
 * returns the caller's own key. The preceding key and the caller's key are read in a single call,
 * because each round trip delays the handover to the next waiter. That call needs no quorum, since
 * no earlier key can appear after the join, whose response header is `joined`.
 */
export async function waitUntilFirst(
  client: ConcurrencyClient,
  keys: QueueRange,
  { key, revision }: { readonly key: Uint8Array; readonly revision: bigint },
  joined: Header,
): Promise<{ readonly own: KeyValue | undefined; readonly header: Header }> {
  const before = rangeRequest({
    ...keys,
    limit: 1,
    sortTarget: SortTarget.Create,
    sortOrder: SortOrder.Descend,
    maxCreateRevision: Number(revision) - 1,
    keysOnly: true,
  })
  const reads = [before, rangeRequest({ key })]
  for (let seen = joined?.revision ?? 0n; ; ) {
    const { ranges, revision: now, header } = await client.ranges(reads, seen)
    const [last] = ranges[0]?.kvs ?? []
    if (last === undefined) return { own: ranges[1]?.kvs[0], header }
    seen = await waitUntilDeleted(client, last.key, Number(now))
  }
}

/** Resolves to the revision at which the key is deleted, or to 0 if the watch ends first. */
async function waitUntilDeleted(
  client: ConcurrencyClient,
  key: Uint8Array,
  from: number,
): Promise<bigint> {
  for await (const event of client.events(key, EMPTY, from))
    if (event.isDelete) return event.kv.modRevision
  return 0n
}
