/**
 * `/v3/lock/*`, implemented as in etcd. The owner of the oldest key under a lock's prefix holds the
 * lock.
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
 * Resolves when the lock is acquired. `withClient` releases it if the response is not delivered.
 */
export async function lock(client: Client, message: Uint8Array): Promise<Uint8Array> {
  const { name, lease: given } = decodeLock(message)
  const lease = await client.lease(given)
  const keys = keysBelow(name)
  const key = placeOfLease(keys, lease)
  const { revision, first, header } = await enter(client, keys, putting(key, EMPTY, lease))
  if (first) return encodeLockResponse(header, key)
  const held = await untilFirst(client, keys, { key, revision })
  // The lease expired or the key was deleted while the call was waiting.
  if (held.own === undefined) throw new EtcdError(Code.Unknown, 'mutex: session is expired')
  return encodeLockResponse(held.header, key)
}

export async function unlock(client: Client, message: Uint8Array): Promise<Uint8Array> {
  return encodeHeaderOnlyResponse(await client.delete(decodeUnlock(message)))
}
