/**
 * The queue of a lock or an election: keys below a name, each with its waiter's lease, in the order
 * of their create revisions. Each waiter watches only the key before its own, so a key that goes
 * wakes one waiter.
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

/** All keys of a queue: they begin with its name and a slash. */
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

/** The key of a lease's place in the queue. */
export function placeOfLease({ key }: Keys, lease: LeaseId): Uint8Array {
  const hex = encoder.encode(lease.toString(16))
  const place = new Uint8Array(key.length + hex.length)
  place.set(key)
  place.set(hex, key.length)
  return place
}

/** The read of the first key in the queue. */
export function firstOf(keys: Keys): RangeRequest {
  return rangeRequest({
    ...keys,
    limit: 1,
    sortTarget: SortTarget.Create,
    sortOrder: SortOrder.Ascend,
  })
}

interface Entered {
  /** Create revision of the place's key. */
  readonly revision: bigint
  /** Nobody is before the place. */
  readonly first: boolean
  /** The key that the same lease had there already; undefined: this call has taken the place. */
  readonly stood: DecodedKeyValue | undefined
  readonly header: Uint8Array
}

/**
 * Takes a place, or finds that the lease has it already. From then on the place is given up if the
 * caller leaves, unless the lease was first before this call.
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
  // A caller that had the first place before this call keeps it if it leaves now.
  client.stand(revision, stood === undefined || !first)
  return { revision, first, stood, header: entered.header }
}

/**
 * Resolves when every key of the queue that was created before `revision` is gone, with what there
 * was of the place's own `key` then. One call asks both: the round trip that it takes is what the
 * next in the queue waits for.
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

/** Resolves when the key is deleted, or when the watch ends without that. */
async function untilDeleted(client: Client, key: Uint8Array, from: number): Promise<void> {
  for await (const event of client.events(key, EMPTY, from)) if (event.isDelete) return
}
