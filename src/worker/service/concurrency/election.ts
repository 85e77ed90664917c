/**
 * `/v3/election/*`, implemented as in etcd. The owner of the oldest key under an election's prefix
 * is the leader.
 */

import { EMPTY, equalBytes } from '../../../base/bytes.ts'
import { Code, EtcdError } from '../../../errors/index.ts'
import { decode, encode, type Messages } from '../../../etcd/codec.ts'
import { type LeaseId, leaseId } from '../../../types.ts'
import type { MessageStream } from '../responses.ts'
import { onlyRequest } from '../responses.ts'
import type { RunningCall } from '../running-call.ts'
import { ConcurrencyClient, type Header, type KeyValue } from './client.ts'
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

function requireLeaderKey(leader: Messages['LeaderKey'] | undefined): Messages['LeaderKey'] {
  if (leader === undefined) throw new EtcdError(Code.Unknown, '"leader" field must be provided')
  return leader
}

/** Writes a leader's new value and returns the response header. */
async function putLeaderValue(
  client: ConcurrencyClient,
  key: Uint8Array,
  rev: bigint,
  value: Uint8Array,
  lease: LeaseId,
): Promise<Header> {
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
  const { name, lease: requestedLease, value } = decode('CampaignRequest', message)
  const lease = await client.lease(leaseId(requestedLease))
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
  if (!first) await waitUntilFirst(client, keys, { key, revision: rev }, header)
  return encode('CampaignResponse', { header, leader: { name, key, rev, lease } })
}

export async function proclaim(
  client: ConcurrencyClient,
  message: Uint8Array,
): Promise<Uint8Array> {
  const { leader, value } = decode('ProclaimRequest', message)
  const { key, rev, lease } = requireLeaderKey(leader)
  const header = await putLeaderValue(client, key, rev, value, await client.lease(leaseId(lease)))
  return encode('ProclaimResponse', { header })
}

export async function resign(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { key, rev } = requireLeaderKey(decode('ResignRequest', message).leader)
  const { header } = await client.txn(ifCreatedAt(key, rev, [deleteRequest(key)]))
  return encode('ResignResponse', { header })
}

export async function leader(client: ConcurrencyClient, message: Uint8Array): Promise<Uint8Array> {
  const { name } = decode('LeaderRequest', message)
  const { header, kvs } = await client.range(firstKeyRequest(queueRange(name)))
  const [first] = kvs
  if (first === undefined) throw new EtcdError(Code.Unknown, 'election: no leader')
  return encode('LeaderResponse', { header, kv: first })
}

/**
 * The Observe RPC: streams each leader and what it proclaims, in order. It starts with the current
 * leader, or after `options.resumeAfter` unless that revision has been compacted.
 */
export async function* observe(requests: MessageStream, call: RunningCall): MessageStream {
  const client = new ConcurrencyClient(call)
  const keys = queueRange(decode('LeaderRequest', await onlyRequest(requests, call)).name)
  const { resumeAfter = EMPTY } = call.context.options
  let sent = decode('KeyValue', resumeAfter)
  yield []
  // `from` is the start revision for watching the leader's key, or 0 if the leader is unknown.
  for (let from = resumeAfter.length > 0 ? Number(sent.modRevision) + 1 : 0; ; from = 0) {
    if (from === 0) {
      const { header, kv } = await findLeader(client, keys)
      from = Number(header?.revision ?? 0) + 1
      // After a compaction, the search may find the leader that was already sent.
      if (kv.modRevision !== sent.modRevision || !equalBytes(kv.key, sent.key))
        yield [encode('LeaderResponse', { header, kv })]
      sent = kv
    }
    for await (const { header, isDelete, kv } of client.events(sent.key, EMPTY, from)) {
      if (isDelete) break
      sent = kv
      yield [encode('LeaderResponse', { header, kv })]
    }
  }
}

/** Returns the leader's key as of the header's revision. Waits for a candidate if there is none. */
async function findLeader(
  client: ConcurrencyClient,
  keys: QueueRange,
): Promise<{ readonly header: Header; readonly kv: KeyValue }> {
  for (;;) {
    const { header, kvs } = await client.range(firstKeyRequest(keys))
    if (kvs[0] !== undefined) return { header, kv: kvs[0] }
    const events = client.events(keys.key, keys.rangeEnd, Number(header?.revision ?? 0))
    for await (const { header, isDelete, kv } of events)
      if (!isDelete) return { header: header && { ...header, revision: kv.modRevision }, kv }
  }
}
