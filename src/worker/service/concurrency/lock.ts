/**
 * `/v3/lock/*`, implemented as in etcd. The owner of the oldest key under a lock's prefix holds the
 * lock.
 */

import { EMPTY } from '../../../base/bytes.ts'
import { Code, EtcdError } from '../../../errors/index.ts'
import { decode, encode } from '../../../etcd/codec.ts'
import { leaseId } from '../../../types.ts'
import type { ConcurrencyClient } from './client.ts'
import { putRequest } from './requests.ts'
import { joinQueue, queueKey, queueRange, waitUntilFirst } from './waiters.ts'

/**
 * Resolves when the lock is acquired. `withClient` releases it if the response is not delivered.
 */
export async function lock(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { name, lease: requestedLease } = decode('LockRequest', message)
  const lease = await client.lease(leaseId(requestedLease))
  const keys = queueRange(name)
  const key = queueKey(keys, lease)
  const { revision, first, header } = await joinQueue(client, keys, putRequest(key, EMPTY, lease))
  if (first) return encode('LockResponse', { header, key })
  const acquired = await waitUntilFirst(client, keys, { key, revision }, header)
  // The lease expired or the key was deleted while the call was waiting.
  if (acquired.own === undefined) throw new EtcdError(Code.Unknown, 'mutex: session is expired')
  return encode('LockResponse', { header: acquired.header, key })
}

export async function unlock(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { key } = decode('UnlockRequest', message)
  return encode('UnlockResponse', { header: await client.delete(key) })
}
