/**
 * The queue of a lock or an election. Each waiter has a key under a common prefix, attached to its
 * lease, and the keys are ordered by create revision. A waiter watches only the key before its own,
 * so deleting a key wakes a single waiter.
 */

import type { DecodedKeyValue } from '../../../etcd/concurrency.ts'
import { rangeRequest } from '../../../mvcc/index.ts'
import {
  type PutRequest,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from '../../../mvcc/model/types.ts'
import type { LeaseId } from '../../../types.ts'
import type { Client } from './client.ts'
import { ifCreatedAt } from './requests.ts'

const encoder = new TextEncoder()
const EMPTY = new Uint8Array(0)
const SLASH = 0x2f

/** The key range of a queue. Its prefix is the queue's name followed by a slash. */
export interface Keys {
  readonly key: Uint8Array
  readonly rangeEnd: Uint8Array
}

export function keysBelow(name: Uint8Array): Keys {
  const key = new Uint8Array(name.length + 1)
  key.set(name)
  key[name.length] = SLASH
  const rangeEnd = key.slice()
  rangeEnd[name.length] = SLASH + 1
  return { key, rangeEnd }
}

/** Returns a lease's key in the queue. */
export function placeOfLease({ key }: Keys, lease: LeaseId): Uint8Array {
  const hex = encoder.encode(lease.toString(16))
  const place = new Uint8Array(key.length + hex.length)
  place.set(key)
  place.set(hex, key.length)
  return place
}

/** Returns the request that reads the first key in the queue. */
export function firstOf(keys: Keys): RangeRequest {
  return rangeRequest({
    ...keys,
    limit: 1,
    sortTarget: SortTarget.Create,
    sortOrder: SortOrder.Ascend,
  })
}

interface Entered {
  /** The create revision of the caller's key. */
  readonly revision: bigint
  /** Whether the caller is first in the queue. */
  readonly first: boolean
  /** The lease's key if it was already in the queue, or undefined if this call created it. */
  readonly stood: DecodedKeyValue | undefined
  readonly header: Uint8Array
}

/**
 * Joins the queue, or finds the lease's existing key. From then on, the key is deleted if the
 * caller disconnects, unless the lease was already first.
 */
export async function enter(client: Client, keys: Keys, put: PutRequest): Promise<Entered> {
  const { key } = put
  const head = firstOf(keys)
  const entered = await client.enter(
    key,
    ifCreatedAt(key, 0n, [put, head], [rangeRequest({ key }), head]),
  )
  const [own, holder] = entered.succeeded ? [undefined, entered.ranges[0]] : entered.ranges
  const stood = own?.kvs[0]
  const revision = stood?.createRevision ?? BigInt(entered.revision)
  const first = (holder?.kvs[0]?.createRevision ?? revision) === revision
  // A caller that was already first keeps its key if it disconnects now.
  client.stand(revision, stood === undefined || !first)
  return { revision, first, stood, header: entered.header }
}

/**
 * Waits until all keys in the queue that were created before `revision` are deleted, and returns
 * the caller's own key at that point. Both are read in one call, because its round trip delays the
 * handover to the next waiter.
 */
export async function untilFirst(
  client: Client,
  keys: Keys,
  { key, revision }: { readonly key: Uint8Array; readonly revision: bigint },
): Promise<{ readonly own: DecodedKeyValue | undefined; readonly header: Uint8Array }> {
  const before = rangeRequest({
    ...keys,
    limit: 1,
    sortTarget: SortTarget.Create,
    sortOrder: SortOrder.Descend,
    maxCreateRevision: Number(revision) - 1,
    keysOnly: true,
  })
  for (;;) {
    const { ranges, revision: now, header } = await client.ranges([before, rangeRequest({ key })])
    const [last] = ranges[0]?.kvs ?? []
    if (last === undefined) return { own: ranges[1]?.kvs[0], header }
    await untilDeleted(client, last.key, now)
  }
}

/** Resolves when the key is deleted or the watch ends. */
async function untilDeleted(client: Client, key: Uint8Array, from: number): Promise<void> {
  for await (const event of client.events(key, EMPTY, from)) if (event.isDelete) return
}
