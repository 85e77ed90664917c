/**
 * `/v3/election/*`, implemented as in etcd. The owner of the oldest key under an election's prefix
 * is the leader.
 */

import { EMPTY, equalBytes } from '../../../base/bytes.ts'
import { Code, EtcdError } from '../../../errors.ts'
import type { DecodedKeyValue } from '../../../etcd/concurrency.ts'
import {
  decodeCampaign,
  decodeKeyValue,
  decodeLeader,
  decodeProclaim,
  encodeCampaignResponse,
  encodeHeaderOnlyResponse,
  encodeLeaderResponse,
  headerWithRevision,
  type LeaderKey,
} from '../../../etcd/concurrency.ts'
import type { LeaseId } from '../../../types.ts'
import type { MessageStream } from '../responses.ts'
import { onlyRequest } from '../responses.ts'
import type { RunningCall } from '../running-call.ts'
import { ConcurrencyClient } from './client.ts'
import { deleteRequest, ifCreatedAt, putRequest } from './requests.ts'
import {
  firstKeyRequest,
  joinQueue,
  type QueueRange,
  queueKey,
  queueRange,
  waitUntilFirst,
} from './waiters.ts'

function notLeader(): EtcdError {
  return new EtcdError(Code.Unknown, 'election: not leader')
}

function requireLeaderKey(leader: LeaderKey | null): LeaderKey {
  if (leader === null) throw new EtcdError(Code.Unknown, '"leader" field must be provided')
  return leader
}

/** Writes a leader's new value and returns the response header. */
async function putLeaderValue(
  client: ConcurrencyClient,
  key: Uint8Array,
  rev: bigint,
  value: Uint8Array,
  lease: LeaseId,
): Promise<Uint8Array> {
  const { succeeded, header } = await client.txn(
    ifCreatedAt(key, rev, [putRequest(key, value, lease)]),
  )
  if (!succeeded) throw notLeader()
  return header
}

/**
 * Resolves when the caller is the leader. `withClient` resigns if the response is not delivered.
 */
export async function campaign(
  client: ConcurrencyClient,
  message: Uint8Array,
): Promise<Uint8Array> {
  const { name, lease: requestedLease, value } = decodeCampaign(message)
  const lease = await client.lease(requestedLease)
  const keys = queueRange(name)
  const key = queueKey(keys, lease)
  const {
    revision: rev,
    first,
    existing,
    header,
  } = await joinQueue(client, keys, putRequest(key, value, lease))
  // The lease is already in the queue, possibly with a different value.
  if (existing !== undefined && !equalBytes(existing.value, value))
    await putLeaderValue(client, key, rev, value, lease)
  if (!first) await waitUntilFirst(client, keys, { key, revision: rev })
  return encodeCampaignResponse(header, { name, key, rev, lease })
}

export async function proclaim(
  client: ConcurrencyClient,
  message: Uint8Array,
): Promise<Uint8Array> {
  const { leader, value } = decodeProclaim(message)
  const { key, rev, lease } = requireLeaderKey(leader)
  return encodeHeaderOnlyResponse(
    await putLeaderValue(client, key, rev, value, await client.lease(lease)),
  )
}

export async function resign(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { key, rev } = requireLeaderKey(decodeProclaim(message).leader)
  const { header } = await client.txn(ifCreatedAt(key, rev, [deleteRequest(key)]))
  return encodeHeaderOnlyResponse(header)
}

export async function leader(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { header, kvs } = await client.range(firstKeyRequest(queueRange(decodeLeader(message))))
  const [first] = kvs
  if (first === undefined) throw new EtcdError(Code.Unknown, 'election: no leader')
  return encodeLeaderResponse(header, first)
}

/**
 * The Observe RPC: streams each leader and what it proclaims, in order. It starts with the current
 * leader, or after `options.resumeAfter` unless that revision has been compacted.
 */
export async function* observe(requests: MessageStream, call: RunningCall): MessageStream {
  const client = new ConcurrencyClient(call)
  const keys = queueRange(decodeLeader(await onlyRequest(requests, call)))
  const { resumeAfter = EMPTY } = call.context.options
  let sent = decodeKeyValue(resumeAfter)
  yield []
  // `from` is the start revision for watching the leader's key, or 0 if the leader is unknown.
  for (let from = resumeAfter.length > 0 ? Number(sent.modRevision) + 1 : 0; ; from = 0) {
    if (from === 0) {
      const found = await findLeader(client, keys)
      const { header, kv } = found
      from = found.revision + 1
      // After a compaction, the search may find the leader that was already sent.
      if (kv.modRevision !== sent.modRevision || !equalBytes(kv.key, sent.key))
        yield [encodeLeaderResponse(header, kv)]
      sent = kv
    }
    for await (const { header, isDelete, kv } of client.events(sent.key, EMPTY, from)) {
      if (isDelete) break
      sent = kv
      yield [encodeLeaderResponse(header, kv)]
    }
  }
}

/** Returns the leader's key as of `revision`. If the queue is empty, it waits for a candidate. */
async function findLeader(
  client: ConcurrencyClient,
  keys: QueueRange,
): Promise<{
  readonly header: Uint8Array
  readonly kv: DecodedKeyValue
  readonly revision: number
}> {
  for (;;) {
    const { header, kvs, revision } = await client.range(firstKeyRequest(keys))
    if (kvs[0] !== undefined) return { header, kv: kvs[0], revision }
    for await (const { header, isDelete, kv } of client.events(keys.key, keys.rangeEnd, revision)) {
      if (isDelete) continue
      return {
        header: headerWithRevision(header, kv.modRevision),
        kv,
        revision: Number(kv.modRevision),
      }
    }
  }
}
