/**
 * A cluster's state as etcd's own snapshot: a bbolt database and its SHA-256. The member pins a
 * revision and pages out the rows. The rows are read twice, since the file's first pages tell its
 * size. Only one page for each level and one piece of rows are in memory.
 */

import { type ClusterState, FillPass, putKeys, putSizes } from '../../backup/index.ts'
import { layout, PAGE_BYTES, Writer } from '../../bbolt/index.ts'
import { membershipFromWire } from '../../cluster/membership.ts'
import { EtcdError } from '../../errors.ts'
import { BACKUP_MEMORY_BYTES, LONG_RESPONSE_MS, PAGE_HOLD_MS } from '../../limits.ts'
import { BACKUP_FORMAT } from '../../mvcc/index.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import { type LogIndex, logIndex, memberId, type Revision, revision, term } from '../../types.ts'
import { ETCD_CLUSTER_VERSION, ETCD_STORAGE_VERSION } from '../../version.ts'
import type { CallOptions } from '../context/context.ts'
import { type MemberClient, Method } from '../context/contract.ts'
import { holdMemory } from './hold-memory.ts'
import type { Account } from './long-answer.ts'
import { callMember, callOf, errorOf } from './members.ts'
import { askForRest } from './paging.ts'
import { Sha256 } from './sha256.ts'

const NOTHING = new Uint8Array(0)

export const SHA_BYTES = 32

/**
 * Bytes of a file that leave at a time: the platform takes as long for each as it takes to lay out
 * some hundred versions.
 */
export const FILE_CHUNK_BYTES = 256 * 1024

/** Milliseconds until a member that is asked how far its log goes counts as one that can't say. */
const LOOK_TIMEOUT_MS = 2000

/**
 * A snapshot whose state a member holds for a minute, and longer as long as it is read, however
 * slowly.
 */
export interface Begun {
  readonly revision: Revision
  /** Log index of the snapshot's last entry. */
  readonly index: LogIndex
  readonly cluster: bigint
  /** The snapshot's rows. They may be read more than once. */
  rows(sizes: boolean): AsyncGenerator<Uint8Array>
  readonly state: Omit<ClusterState, 'auth'>
}

/** A snapshot that is about to be read. */
export interface Backup {
  readonly revision: Revision
  /** Bytes of the database, without its SHA-256. */
  readonly databaseBytes: number
  /**
   * The database's bytes in pieces of `size` (the last may be shorter), then its SHA-256 as one
   * piece. Throws an EtcdError where the member no longer has the state.
   */
  chunks(size: number): AsyncGenerator<Uint8Array>
}

/** Throws the member's refusal. */
export async function openBackup(
  client: MemberClient,
  options: CallOptions,
  account: Account,
): Promise<Backup> {
  return layOut(await beginBackup(client, options), account)
}

/**
 * Pins the state that the nearest member has, or after a quorum round (`linearizable`) one with all
 * that any caller was told of before. Throws the member's refusal.
 */
export async function beginBackup(
  client: MemberClient,
  options: CallOptions,
  linearizable = false,
): Promise<Begun> {
  const begin = await call(client, options, { linearizable })
  const wire = quorate.member.BackupState.decode(begin.body)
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
    rows: (sizes) => rows(client, options, begin.next, sizes),
    state,
  }
}

/** How far a member's log goes, and who votes, as far as it knows. */
interface Look {
  readonly index: LogIndex
  readonly cluster: bigint
  /** The names of all voters. */
  readonly voters: readonly string[]
}

async function look(client: MemberClient, options: CallOptions, since: LogIndex): Promise<Look> {
  const asked = { probe: true, since }
  const { body } = await call(client, { ...options, timeoutMs: LOOK_TIMEOUT_MS }, asked)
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
  await call(client, options, { probe: true, since: Number.MAX_SAFE_INTEGER })
}

/**
 * Whether a cluster has done nothing since the entry `index`: the logs of most voters end there.
 * False where that can't be found out. Wakes nobody.
 */
export async function isUnchanged(
  clientOf: (member: string | null) => MemberClient,
  options: CallOptions,
  { index, cluster }: Pick<Look, 'index' | 'cluster'>,
): Promise<boolean> {
  const ends = (one: Look): boolean => one.index === index && one.cluster === cluster
  try {
    const first = await look(clientOf(null), options, index)
    if (!ends(first)) return false
    const all = first.voters.map((name) =>
      look(clientOf(name), options, index).then(ends, () => false),
    )
    const same = (await Promise.all(all)).filter((one) => one).length
    return same > first.voters.length / 2
  } catch (e) {
    if (e instanceof EtcdError) return false
    throw e
  }
}

/** The first pass: it finds the size of everything. */
export async function layOut(begun: Begun, account: Account): Promise<Backup> {
  async function* pass(sizes: boolean): AsyncGenerator<Uint8Array> {
    const release = await holdMemory(account, BACKUP_MEMORY_BYTES)
    try {
      yield* begun.rows(sizes)
    } finally {
      release()
    }
  }

  const layingOut = layout()
  const sizes = new FillPass(layingOut, putSizes)
  for await (const chunk of pass(true)) sizes.add(chunk)
  sizes.end(begun.state)
  const plan = layingOut.finish()

  async function* database(size: number): AsyncGenerator<Uint8Array> {
    const writer = new Writer(plan, size)
    const filling = new FillPass(writer.database, putKeys)
    for await (const chunk of pass(false)) {
      filling.add(chunk)
      yield* writer.drain()
    }
    filling.end(begun.state)
    writer.finish()
    yield* writer.drain()
  }

  return {
    revision: begun.revision,
    databaseBytes: plan.pages * PAGE_BYTES,
    chunks: (size) => withSum(database(size)),
  }
}

function ids(list: quorate.member.IConfState['voters']): bigint[] {
  return (list ?? []).map(toU64)
}

/** The pieces, then their SHA-256. */
async function* withSum(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const sha = new Sha256()
  for await (const chunk of chunks) {
    await sha.update(chunk)
    yield chunk
  }
  yield await sha.digest()
}

/**
 * The pieces of rows from a cursor on. While one is being taken, the next is on its way, and the
 * member hears that the rest will be asked for.
 */
async function* rows(
  client: MemberClient,
  options: CallOptions,
  from: Uint8Array,
  sizes: boolean,
): AsyncGenerator<Uint8Array> {
  const ask = (cursor: Uint8Array): Promise<Chunk> => call(client, options, { cursor, sizes })
  let chunk = await ask(from)
  while (chunk.next.length > 0) {
    const cursor = chunk.next
    let rest = cursor
    // A failure counts only if the piece can't be had when its turn comes.
    const coming = ask(cursor).then(
      (next) => {
        rest = next.next
        return next
      },
      () => null,
    )
    const until = Date.now() + LONG_RESPONSE_MS
    const hold = (): void => {
      // If that fails, the next piece says so.
      if (rest.length > 0 && Date.now() < until)
        call(client, options, { cursor: rest, sizes, hold: true }).catch(() => {})
    }
    const holding = setInterval(hold, PAGE_HOLD_MS)
    try {
      yield chunk.body
    } finally {
      clearInterval(holding)
    }
    chunk = (await coming) ?? (await ask(cursor))
  }
  yield chunk.body
}

/** What a member answers, and the cursor of what comes after it; empty: nothing does. */
interface Chunk {
  readonly body: Uint8Array
  readonly next: Uint8Array
}

async function call(
  client: MemberClient,
  options: CallOptions,
  request: quorate.member.IBackupRequest,
): Promise<Chunk> {
  const body = quorate.member.BackupRequest.encode({ format: BACKUP_FORMAT, ...request }).finish()
  const response =
    !request.cursor || request.hold
      ? await callMember(client, callOf(Method.SNAPSHOT, body, false, options), false)
      : await askForRest(client, Method.SNAPSHOT, body, options, () => true)
  const error = errorOf(response)
  if (error !== null) throw error
  return { body: response.body ?? NOTHING, next: response.next ?? NOTHING }
}
