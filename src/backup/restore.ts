/**
 * Converts an etcd database into a new cluster's initial state, in the form of snapshot chunks that
 * a store can import (src/mvcc/snapshot/import.ts).
 */

import {
  type ApiKey,
  type AuthRow,
  encodeApiKeyRow,
  encodeAuthStateRow,
  encodeUserRow,
  ROOT,
} from '../auth/index.ts'
import { EMPTY, textOf } from '../base/bytes.ts'
import type { BucketEntry, Reader } from '../bbolt/index.ts'
import { MAX_ALARMS, MAX_API_KEYS } from '../limits.ts'
import {
  encodeEntries,
  encodeSnapshotHeader,
  HISTORY_ROW_BYTES,
  NO_LINKS,
  RecordWriter,
  Result,
  SNAPSHOT_FORMAT,
} from '../mvcc/index.ts'
import type { quorate as member } from '../proto/generated/member.js'
import { quorate } from '../proto/generated/storage.js'
import { authRevision, higher, logIndex, type Revision, revision } from '../types.ts'
import { API_KEY_PREFIX, CACHE_LIFETIME_KEY, uint64Bytes } from './buckets.ts'
import {
  checkRevision,
  checkVersion,
  type ParsedLease,
  parseAlarm,
  parseApiKeyRow,
  parseCacheLifetime,
  parseCompactRevision,
  parseDowngrade,
  parseLease,
  parseRole,
  parseUint64,
  parseUser,
  parseVersion,
  SnapshotError,
  type SnapshotVersion,
} from './parse.ts'

const wire = quorate.storage
/** The index of the single log entry that represents everything before the restore. */
const INDEX = logIndex(1)

export interface RestoreOptions {
  /** Overrides the cache lifetime in the file. */
  readonly cacheLifetimeMs?: number | null
  /**
   * If nonzero, the revision is increased by this amount and all earlier revisions are compacted.
   * Equivalent to etcdutl's --bump-revision with --mark-compacted.
   */
  readonly bump: number
  /** The newest supported storage version, such as "3.7.0". */
  readonly storageVersion: string
  /**
   * The current time in milliseconds since the epoch. Ordinary leases count down from this time.
   */
  readonly now: number
  readonly chunkRows: number
  readonly chunkBytes: number
}

export interface RestoredState {
  readonly revision: Revision
  /** −1 if the store has never been compacted. */
  readonly compacted: Revision
  /** An encoded SnapshotHeader. */
  readonly header: Uint8Array
  readonly flags: member.member.IFlags
  readonly apiKeys: readonly ApiKey[]
}

type Meta = ReadonlyMap<string, Uint8Array>

/** Reads the entries with the keys listed in `names` from a bucket. */
async function readEntries(
  reader: Reader,
  bucket: string,
  names: readonly string[],
): Promise<Meta> {
  const map = new Map<string, Uint8Array>()
  for await (const { key, value } of reader.entries(bucket)) {
    const name = textOf(key)
    if (names.includes(name)) map.set(name, value.slice())
  }
  return map
}

async function readApiKeys(reader: Reader): Promise<ApiKey[]> {
  const keys: ApiKey[] = []
  for await (const { key, value } of reader.entries('cluster')) {
    const name = textOf(key)
    if (!name.startsWith(API_KEY_PREFIX)) continue
    if (keys.length >= MAX_API_KEYS)
      throw new SnapshotError(`it has more than ${MAX_API_KEYS} API keys`)
    keys.push(parseApiKeyRow(name.slice(API_KEY_PREFIX.length), value))
  }
  return keys
}

/** Reads a file's revisions, flags and API keys. Throws SnapshotError or FormatError. */
export async function readRestoredState(
  reader: Reader,
  options: RestoreOptions,
): Promise<RestoredState> {
  if (!reader.buckets.includes('key') || !reader.buckets.includes('meta'))
    throw new SnapshotError('the key or meta bucket is missing')
  const meta = await readEntries(reader, 'meta', [
    'storageVersion',
    'scheduledCompactRev',
    'finishedCompactRev',
  ])
  checkVersion(meta.get('storageVersion'), options.storageVersion)
  const [scheduled, finished] = [
    parseCompactRevision(meta.get('scheduledCompactRev')),
    parseCompactRevision(meta.get('finishedCompactRev')),
  ]
  const compactedInFile = higher(scheduled, finished)
  const newest = await reader.last('key')
  const main = newest === null ? 1 : parseVersion(newest).main
  // If the latest change was a delete, compaction may have removed it from the file. In that case,
  // fall back to the compaction revision, as etcd does.
  const newestRevision = checkRevision(Math.max(1, main, compactedInFile) + options.bump)
  const compacted = options.bump > 0 ? newestRevision : compactedInFile
  const alarms: member.member.IAlarm[] = []
  for await (const entry of reader.entries('alarm')) {
    if (alarms.length >= MAX_ALARMS)
      throw new SnapshotError(`it has more than ${MAX_ALARMS} alarms`)
    alarms.push(parseAlarm(entry))
  }
  const cluster = await readEntries(reader, 'cluster', ['downgrade', CACHE_LIFETIME_KEY])
  const ms = options.cacheLifetimeMs ?? parseCacheLifetime(cluster.get(CACHE_LIFETIME_KEY))
  const purged = compacted === finished
  const header = encodeSnapshotHeader({
    index: INDEX,
    revision: newestRevision,
    compactRevision: compacted,
    fromRevision: revision(0),
    fromIndex: logIndex(0),
    unpurged: !purged,
    withKeys: false,
  })
  return {
    revision: newestRevision,
    compacted,
    header,
    apiKeys: await readApiKeys(reader),
    flags: {
      alarms,
      downgrade: parseDowngrade(cluster.get('downgrade')),
      ...(ms !== null && { lifetimeVersion: 1, cacheLifetimeMs: ms, settleLifetimeMs: ms }),
    },
  }
}

/**
 * Yields the restored state as a sequence of chunks. The last chunk makes the state visible and is
 * sent with the call that creates the cluster.
 */
export async function* restoreChunks(
  reader: Reader,
  state: RestoredState,
  options: RestoreOptions,
): AsyncGenerator<{ readonly data: Uint8Array; readonly last: boolean }> {
  const chunks = new ChunkBuilder(state, options)
  let previous: SnapshotVersion | null = null
  for await (const page of reader.pages('key')) {
    for (const entry of page) {
      const version = parseVersion(entry)
      // Reject duplicate or out-of-order versions. Otherwise, two changes could end up with the
      // same revision and sub revision.
      const isDuplicate = version.main === previous?.main && version.sub === previous.sub
      if (isDuplicate || version.main > state.revision)
        throw new SnapshotError(
          `revision ${version.main}, sub revision ${version.sub} is duplicated or out of order`,
        )
      previous = version
      chunks.addVersion(version)
      if (chunks.full) yield { data: chunks.encode(false), last: false }
    }
  }
  chunks.endKeys()
  for await (const entry of reader.entries('lease')) {
    chunks.addLease(parseLease(entry))
    if (chunks.full) yield { data: chunks.encode(false), last: false }
  }
  let hasRoot = false
  const missingUsers = new Set(state.apiKeys.map(({ user }) => user))
  const parseUserRow = (entry: BucketEntry): AuthRow => {
    const user = parseUser(entry, INDEX)
    if (user.name === ROOT) hasRoot = user.roles.includes(ROOT)
    missingUsers.delete(user.name)
    return encodeUserRow(user)
  }
  for (const [bucket, parseRow] of [
    ['authUsers', parseUserRow],
    ['authRoles', parseRole],
  ] as const) {
    for await (const entry of reader.entries(bucket)) {
      chunks.addAuthRow(parseRow(entry))
      if (chunks.full) yield { data: chunks.encode(false), last: false }
    }
  }
  // Such a key would come alive when someone adds a user with that name.
  if (missingUsers.size > 0) throw new SnapshotError('the user of an API key does not exist')
  for (const key of state.apiKeys) {
    chunks.addAuthRow(encodeApiKeyRow(key))
    if (chunks.full) yield { data: chunks.encode(false), last: false }
  }
  const auth = await readEntries(reader, 'auth', ['authEnabled', 'authRevision'])
  const enabled = auth.get('authEnabled')?.[0] === 1
  // No sequence of calls leads to this state, and the deployment's owner could not repair it.
  if (enabled && !hasRoot)
    throw new SnapshotError('auth is enabled, but there is no root user with the root role')
  chunks.addAuthRow(
    encodeAuthStateRow({
      enabled,
      revision: authRevision(checkRevision(Math.max(1, parseUint64(auth.get('authRevision'))))),
      enabledAt: enabled ? INDEX : logIndex(0),
    }),
  )
  yield { data: chunks.encode(false), last: false }
  yield { data: chunks.encode(true), last: true }
}

/** Builds snapshot chunks and the history rows in them. */
class ChunkBuilder {
  readonly #state: RestoredState
  readonly #options: RestoreOptions
  #number = 0n
  #rows: quorate.storage.SnapshotRow.$Properties[] = []
  #leases: quorate.storage.SnapshotLease.$Properties[] = []
  #auth: AuthRow[] = []
  #count = 0
  #bytes = 0
  readonly #writer = new RecordWriter()
  /** The revision of the last version added. */
  #last: Revision | null = null

  constructor(state: RestoredState, options: RestoreOptions) {
    this.#state = state
    this.#options = options
  }

  get full(): boolean {
    return this.#count >= this.#options.chunkRows || this.#bytes >= this.#options.chunkBytes
  }

  addVersion(v: SnapshotVersion): void {
    // Skip the marker left by an earlier revision bump. It has no key and could therefore never be
    // removed.
    if (v.key.length === 0) return
    // Leave the links empty. The store fills them in when it imports the chunk.
    this.#writer.add({ ...v, rev: v.main }, NO_LINKS)
    this.#last = v.main
    this.#count++
    this.#bytes += v.key.length + v.value.length + 40
    if (this.#writer.length >= HISTORY_ROW_BYTES || this.full) this.#endRow()
  }

  #endRow(): void {
    if (this.#last === null) return
    this.#rows.push({ rev: this.#last, idx: INDEX, versions: this.#writer.take() })
    this.#last = null
  }

  /**
   * Ends the history by appending a final row, which records the applied index and contains no
   * versions.
   */
  endKeys(): void {
    this.#endRow()
    const { revision } = this.#state
    const applied = { index: INDEX, requestId: EMPTY, result: Result.Ok, wrote: false }
    const entries = encodeEntries(revision, [applied])
    this.#rows.push({ rev: revision, idx: INDEX, entries })
  }

  addLease({ id, ttl, remaining, deadline }: ParsedLease): void {
    const latest = this.#options.now + remaining * 1000
    this.#leases.push({
      id: uint64Bytes(BigInt.asUintN(64, id)),
      ttl,
      index: INDEX,
      // No deadline in the file can make a lease outlive its TTL.
      ...(deadline > 0 ? { due: Math.min(deadline, latest), fixed: true } : { due: latest }),
    })
    this.#count++
    this.#bytes += 24
  }

  addAuthRow(row: AuthRow): void {
    this.#auth.push(row)
    this.#count++
    this.#bytes += row.key.length + row.data.length + 8
  }

  encode(last: boolean): Uint8Array {
    const cursor = this.#number === 0n ? EMPTY : uint64Bytes(this.#number)
    this.#number++
    const data = wire.SnapshotChunk.encode({
      format: SNAPSHOT_FORMAT,
      cursor,
      next: last ? EMPTY : uint64Bytes(this.#number),
      rows: this.#rows,
      leases: this.#leases,
      auth: this.#auth.map((row) => ({ ...row })),
    }).finish()
    this.#rows = []
    this.#leases = []
    this.#auth = []
    this.#count = 0
    this.#bytes = 0
    return data
  }
}
