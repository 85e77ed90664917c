/**
 * `/v3/lock/*`, as etcd's server carries them out: the holder of the first key below a lock's name
 * has the lock.
 */

import { Code, EtcdError } from '../../../errors.ts'
import {
  decodeLock,
  decodeUnlock,
  encodeHeaderOnlyResponse,
  encodeLockResponse,
} from '../../../etcd/concurrency.ts'
import type { Client } from './client.ts'
import { putting } from './requests.ts'
import { enter, keysBelow, placeOfLease, untilFirst } from './waiters.ts'

const EMPTY = new Uint8Array(0)

/**
 * Answers when the lock is held. `withClient` releases it if the response is not delivered.
 */
export async function lock(client: Client, message: Uint8Array): Promise<Uint8Array> {
  const { name, lease: given } = decodeLock(message)
  const lease = await client.lease(given)
  const keys = keysBelow(name)
  const key = placeOfLease(keys, lease)
  const { revision, first, header } = await enter(client, keys, putting(key, EMPTY, lease))
  if (first) return encodeLockResponse(header, key)
  const held = await untilFirst(client, keys, { key, revision })
  // The lease ended while the call waited, or somebody deleted the key.
  if (held.own === undefined) throw new EtcdError(Code.Unknown, 'mutex: session is expired')
  return encodeLockResponse(held.header, key)
}

export async function unlock(client: Client, message: Uint8Array): Promise<Uint8Array> {
  return encodeHeaderOnlyResponse(await client.delete(decodeUnlock(message)))
}
