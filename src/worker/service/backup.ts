/**
 * Exports a cluster's state in etcd's snapshot format: a bbolt database followed by its SHA-256.
 *
 * The member pins a revision and returns the rows in chunks. The rows are read twice, because the
 * file's first pages record its size. Only one page per tree level and one chunk of rows are in
 * memory at a time.
 */

import { type ClusterState, FillPass, putKeys, putSizes } from '../../backup/index.ts'
import { EMPTY } from '../../base/bytes.ts'
import { BBOLT_PAGE_BYTES, layout, Writer } from '../../bbolt/index.ts'
import { membershipFromWire } from '../../cluster/membership.ts'
import { EtcdError, type Reason } from '../../errors/index.ts'
import { BACKUP_MEMORY_BYTES, LONG_RESPONSE_MS, PAGE_HOLD_MS } from '../../limits.ts'
import { BACKUP_FORMAT } from '../../mvcc/index.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import { type LogIndex, logIndex, memberId, type Revision, revision, term } from '../../types.ts'
import { ETCD_CLUSTER_VERSION, ETCD_STORAGE_VERSION } from '../../version.ts'
import type { CallOptions } from '../context/context.ts'
import { type MemberClient, Method } from '../context/contract.ts'
import { holdMemory } from './hold-memory.ts'
import type { AccountBudget } from './long-response.ts'
import { buildCall, callMember, responseError } from './members.ts'
import { fetchNextPart } from './paging.ts'
import { Sha256 } from './sha256.ts'

export const SHA_BYTES = 32

/**
 * The size of the chunks in which a file is sent. Each chunk costs the platform as much time as
 * encoding a few hundred key versions.
 */
export const FILE_CHUNK_BYTES = 256 * 1024

/** Failover reports only the last member's error. After these, others may be in safe mode. */
const NO_HEALTHY_MEMBER: readonly Reason[] = [
  'safeMode',
  'timeout',
  'unavailable',
  'uninitialized',
  'stopped',
]

/** The timeout for probing a member's last log index, in milliseconds. */
const PROBE_TIMEOUT_MS = 2000

/**
 * A snapshot that a member has pinned for one minute. Reading it, however slowly, renews the pin.
 */
export interface PinnedSnapshot {
  readonly revision: Revision
  /** The log index of the snapshot's last entry. */
  readonly index: LogIndex
  readonly cluster: bigint
  /** Reads the snapshot's rows. It can be called more than once. */
  rows(sizes: boolean): AsyncGenerator<Uint8Array>
  readonly state: Omit<ClusterState, 'auth' | 'apiKeys'>
}

/** A snapshot whose layout has been computed and that is ready to be streamed. */
export interface BackupFile {
  readonly revision: Revision
  /** The size of the database in bytes, without its SHA-256. */
  readonly databaseBytes: number
  /**
   * Yields the database in chunks of `size` bytes (the last may be shorter), and then its SHA-256.
   * Throws an EtcdError if the member no longer has the state.
   */
  chunks(size: number): AsyncGenerator<Uint8Array>
}

/** Pins a snapshot and computes its layout. Throws if the member returns an error. */
export async function openBackup(
  client: MemberClient,
  options: CallOptions,
  budget: AccountBudget,
): Promise<BackupFile> {
  return planBackup(await pinSnapshot(client, options), budget)
}

/**
 * Pins the nearest member's state. If `linearizable` is set, the state includes every acknowledged
 * write, which costs a quorum round trip. Throws if the member returns an error.
 */
export async function pinSnapshot(
  client: MemberClient,
  options: CallOptions,
  linearizable = false,
): Promise<PinnedSnapshot> {
  const first = await callBackup(client, options, { linearizable }).catch((e: unknown) => {
    if (linearizable || !(e instanceof EtcdError) || !NO_HEALTHY_MEMBER.includes(e.reason)) throw e
    // A member in safe mode may be far behind the others, so it is the last resort.
    return callBackup(client, options, { allowSafeMode: true })
  })
  const wire = quorate.member.BackupState.decode(first.body)
  const membership = membershipFromWire(wire.membership ?? {})
  const index = logIndex(toNumber(wire.index))
  const state = {
    membership,
    voters: ids(wire.membership?.conf?.voters),
    learners: ids(wire.membership?.conf?.learners),
    alarms: (wire.flags?.alarms ?? []).map(({ member, type }) => ({
      member: memberId(toU64(member)),
      type: type ?? 0,
    })),
    downgrade: wire.flags?.downgrade ?? '',
    cacheLifetimeMs: toNumber(wire.flags?.lifetimeVersion) > 0 ? wire.flags?.cacheLifetimeMs : null,
    index,
    term: term(toNumber(wire.term)),
    compacted: revision(toNumber(wire.compacted)),
    clusterVersion: ETCD_CLUSTER_VERSION,
    storageVersion: ETCD_STORAGE_VERSION,
  }
  return {
    revision: revision(toNumber(wire.revision)),
    index,
    cluster: membership.cluster,
    rows: (sizes) => readRows(client, options, first.next, sizes),
    state,
  }
}

/** A member's last log index and its view of the voters. */
interface LogProbe {
  readonly index: LogIndex
  readonly cluster: bigint
  /** The names of all voters. */
  readonly voters: readonly string[]
}

async function probeLog(
  client: MemberClient,
  options: CallOptions,
  since: LogIndex,
): Promise<LogProbe> {
  const request = { probe: true, since }
  const { body } = await callBackup(client, { ...options, timeoutMs: PROBE_TIMEOUT_MS }, request)
  const { index, membership } = quorate.member.BackupState.decode(body)
  const { cluster, members } = membershipFromWire(membership ?? {})
  const voters = ids(membership?.conf?.voters)
  return {
    index: logIndex(toNumber(index)),
    cluster,
    voters: members.filter(({ id }) => voters.includes(id)).map(({ name }) => name),
  }
}

/** Throws the member's error unless the caller may take a snapshot. Does not wake the cluster. */
export async function checkMayBackUp(client: MemberClient, options: CallOptions): Promise<void> {
  await callBackup(client, options, { probe: true, since: Number.MAX_SAFE_INTEGER })
}

/**
 * Reports whether the logs of a majority of voters end at `index`, which means that the cluster has
 * not changed. Returns false if that cannot be determined. Does not wake the cluster.
 */
export async function isUnchanged(
  clientFor: (member: string | null) => MemberClient,
  options: CallOptions,
  { index, cluster }: Pick<LogProbe, 'index' | 'cluster'>,
): Promise<boolean> {
  const endsAtIndex = (result: LogProbe): boolean =>
    result.index === index && result.cluster === cluster
  try {
    const first = await probeLog(clientFor(null), options, index)
    if (!endsAtIndex(first)) return false
    const all = first.voters.map((name) =>
      probeLog(clientFor(name), options, index).then(endsAtIndex, () => false),
    )
    const same = (await Promise.all(all)).filter((result) => result).length
    return same > first.voters.length / 2
  } catch (e) {
    if (e instanceof EtcdError) return false
    throw e
  }
}

/** Runs the first pass over the rows, which computes the layout of the file. */
export async function planBackup(
  snapshot: PinnedSnapshot,
  budget: AccountBudget,
): Promise<BackupFile> {
  async function* pass(sizes: boolean): AsyncGenerator<Uint8Array> {
    const release = await holdMemory(budget, BACKUP_MEMORY_BYTES, BACKUP_MEMORY_BYTES)
    try {
      yield* snapshot.rows(sizes)
    } finally {
      release()
    }
  }

  const planner = layout()
  const sizes = new FillPass(planner, putSizes)
  for await (const chunk of pass(true)) sizes.add(chunk)
  sizes.end(snapshot.state)
  const plan = planner.finish()

  async function* database(size: number): AsyncGenerator<Uint8Array> {
    const writer = new Writer(plan, size)
    const filling = new FillPass(writer.database, putKeys)
    for await (const chunk of pass(false)) {
      filling.add(chunk)
      yield* writer.drain()
    }
    filling.end(snapshot.state)
    writer.finish()
    yield* writer.drain()
  }

  return {
    revision: snapshot.revision,
    databaseBytes: plan.pages * BBOLT_PAGE_BYTES,
    chunks: (size) => withHash(database(size)),
  }
}

function ids(list: quorate.member.IConfState['voters']): bigint[] {
  return (list ?? []).map(toU64)
}

/** Yields the chunks, followed by their SHA-256. */
async function* withHash(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const sha = new Sha256()
  for await (const chunk of chunks) {
    await sha.update(chunk)
    yield chunk
  }
  yield await sha.digest()
}

/**
 * Yields chunks of rows, starting at a cursor. While the consumer handles one chunk, this
 * prefetches the next and keeps renewing the member's pin.
 */
async function* readRows(
  client: MemberClient,
  options: CallOptions,
  from: Uint8Array,
  sizes: boolean,
): AsyncGenerator<Uint8Array> {
  const fetchChunk = (cursor: Uint8Array): Promise<Chunk> =>
    callBackup(client, options, { cursor, sizes })
  let chunk = await fetchChunk(from)
  while (chunk.next.length > 0) {
    const cursor = chunk.next
    let rest = cursor
    // If the prefetch fails, the chunk is fetched again when it is needed.
    const prefetched = fetchChunk(cursor).then(
      (next) => {
        rest = next.next
        return next
      },
      () => null,
    )
    const until = Date.now() + LONG_RESPONSE_MS
    const hold = (): void => {
      // If the renewal fails, fetching the next chunk reports the error.
      if (rest.length > 0 && Date.now() < until)
        callBackup(client, options, { cursor: rest, sizes, hold: true }).catch(() => {})
    }
    const renewal = setInterval(hold, PAGE_HOLD_MS)
    try {
      yield chunk.body
    } finally {
      clearInterval(renewal)
    }
    chunk = (await prefetched) ?? (await fetchChunk(cursor))
  }
  yield chunk.body
}

/** A member's response and the cursor of the next one, which is empty at the end. */
interface Chunk {
  readonly body: Uint8Array
  readonly next: Uint8Array
}

async function callBackup(
  client: MemberClient,
  options: CallOptions,
  request: quorate.member.IBackupRequest,
): Promise<Chunk> {
  const body = quorate.member.BackupRequest.encode({ format: BACKUP_FORMAT, ...request }).finish()
  const response =
    !request.cursor || request.hold
      ? await callMember(client, buildCall(Method.SNAPSHOT, body, false, options), false)
      : await fetchNextPart(client, Method.SNAPSHOT, body, options, () => true)
  const error = responseError(response)
  if (error !== null) throw error
  return { body: response.body ?? EMPTY, next: response.next ?? EMPTY }
}
