/**
 * `POST /clusters/<name>/restore`: creates a cluster from an etcd or Quorate snapshot.
 *
 * The edge first verifies the whole file. It then walks the file's tree and sends the contents to
 * the first initial member in chunks. That member stays uninitialized until the last chunk
 * bootstraps the cluster, so an interrupted restore leaves only data that the next attempt deletes.
 * The other steps are the same as for any new cluster (cluster-provisioning.ts), unless the restore
 * replaces the default cluster (replace-default.ts).
 */
import {
  type RestoreOptions,
  readRestoredState,
  restoreChunks,
  SnapshotError,
} from '../../backup/index.ts'
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { FormatError, type ReadAt, Reader, SIGNATURE_BYTES } from '../../bbolt/index.ts'
import type { ClusterRecord } from '../../cluster/list.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError, invalidArgument } from '../../errors/index.ts'
import {
  RESTORE_BLOCK_BYTES,
  RESTORE_CHUNK_BYTES,
  RESTORE_CHUNK_ROWS,
  RESTORE_MAX_BYTES,
  RESTORE_MEMORY_BYTES,
} from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber } from '../../proto/int64.ts'
import { ETCD_STORAGE_VERSION } from '../../version.ts'
import { Method } from '../context/contract.ts'
import { withBodyTimeout } from '../http/body.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import { parseQuery } from '../http/target.ts'
import { listApiKeys } from '../service/api-keys.ts'
import { holdMemory } from '../service/hold-memory.ts'
import { bodyOrThrow, edgeCall } from '../service/members.ts'
import { pause } from '../transport/pause.ts'
import { authorizeAdmin } from './authorize.ts'
import { type Bucket, type BucketEnv, backupBucket, checkBackupKey } from './bucket.ts'
import { resolvePlacement, specFromQuery, warningsToJSON } from './cluster-json.ts'
import { type ClustersEnv, provisionCluster } from './cluster-provisioning.ts'
import { type ProgressReporter, withProgress } from './progress.ts'
import { authorizeReplacement, replaceDefault } from './replace-default.ts'
import { cachedBlockReader, checkSnapshotHeader, checkUpload, peekBody } from './source.ts'

type Step = quorate.member.IRestoreStep

/** The timeout for one step on the initial member, in milliseconds. */
const STEP_TIMEOUT_MS = 20_000

/** The state that a restored cluster starts with. */
interface InitialState {
  readonly revision: number
  readonly compacted: number
  /** The SHA-256 of the database that it was restored from. Empty if unknown. */
  readonly sum: Uint8Array
  /** An encoded RestoredLeases. */
  readonly leases: Uint8Array
}

/**
 * A single restore attempt. Its steps are tagged with a random ID and sent to the first initial
 * member.
 */
class Restore<E> {
  readonly #id = crypto.getRandomValues(new Uint8Array(16))
  readonly #context: RequestContext<E>
  readonly #record: ClusterRecord

  constructor(context: RequestContext<E>, record: ClusterRecord) {
    this.#context = context
    this.#record = record
  }

  async #step(step: Step): Promise<Uint8Array> {
    if (this.#context.request.signal.aborted) throw new EtcdError(Code.Canceled, 'context canceled')
    const body = quorate.member.RestoreStep.encode({ ...step, id: this.#id }).finish()
    const initialMember = this.#context.ports.initialMember(this.#record, this.#context)
    const call = { ...edgeCall(Method.RESTORE, body), timeoutMs: STEP_TIMEOUT_MS }
    return bodyOrThrow(await initialMember.call(call))
  }

  /**
   * Repeats a step until it is done. Steps that delete data only delete a limited amount per call.
   */
  async #repeatStep(step: Step): Promise<quorate.member.RestoreProgress> {
    for (;;) {
      const progress = quorate.member.RestoreProgress.decode(await this.#step(step))
      if (!progress.more) return progress
    }
  }

  /**
   * Starts the restore. Returns the cluster's initial state if an earlier attempt created it, or
   * null.
   */
  async start(): Promise<InitialState | null> {
    const { created, revision, compacted, sum, leases } = await this.#repeatStep({
      start: true,
      cluster: fromU64(this.#record.id),
    })
    return created
      ? { revision: toNumber(revision), compacted: toNumber(compacted), sum, leases }
      : null
  }

  /** Creates the cluster. If it exists, initializes the members that are still uninitialized. */
  async createCluster(restored?: quorate.member.IRestored): Promise<Uint8Array> {
    return bodyOrThrow(await this.#context.ports.create(this.#record, this.#context, restored))
  }

  write(number: number, block: Uint8Array): Promise<Uint8Array> {
    return this.#step({ write: number, data: block })
  }

  read(number: number): Promise<Uint8Array> {
    return this.#step({ read: number })
  }

  /** Imports the file's contents and creates the cluster. */
  async import(
    { read, size, sum }: SnapshotFile,
    options: RestoreOptions,
    { report }: RestoreRequest,
  ): Promise<InitialState> {
    let restored = 0
    const reader = await Reader.open(read, size)
    const state = await readRestoredState(reader, options)
    await this.#repeatStep({ header: state.header })
    for await (const { data, last } of restoreChunks(reader, state, options)) {
      if (!last) {
        await this.#step({ chunk: data })
        restored += data.length
        report({ restored: String(restored), size: String(size) })
        // Yield to other requests, which would starve if the edge and the members share a thread.
        await pause(0)
        continue
      }
      await this.#repeatStep({ drop: true })
      const leases = await this.createCluster({
        id: this.#id,
        chunk: data,
        flags: state.flags,
        sum,
      })
      return { revision: state.revision, compacted: state.compacted, sum, leases }
    }
    throw new Error('the snapshot ended without a last chunk')
  }
}

/** Serves a restore. Throws an EtcdError if the file is not a snapshot or a member rejects it. */
export async function restore<E extends BucketEnv & ClustersEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { cluster } = context.target
  const query = parseQuery(context.request.url)
  const replace = query.get('replace') === 'true'
  const force = query.get('force') === 'true'
  const admin = await (replace && cluster === DEFAULT_CLUSTER
    ? authorizeReplacement(context)
    : authorizeAdmin('POST /restore', context))
  if (admin instanceof Response) return admin
  // The snapshot could bring its own users.
  if (admin.proof === 'api key') throw Errors.apiKeyForbidden()
  if (replace && cluster !== DEFAULT_CLUSTER)
    throw invalidArgument('only the default cluster can be replaced. Delete a named cluster first')
  if (force && !replace) throw invalidArgument('force=true requires replace=true')
  if (replace && callOptions(context.headers).requestId !== null)
    throw invalidArgument(
      'replace=true does not support Quorate-Request-Id, because every attempt erases the data again',
    )
  const bump = parseBump(query)
  const skipHashCheck = query.get('skip-hash-check') === 'true'
  const from = query.get('from')
  // Validate first, so that an invalid request leaves no entry in the list of clusters.
  const spec = specFromQuery(query)
  resolvePlacement(spec, context.env)
  const source =
    from === null
      ? { upload: await openUpload(context.request, skipHashCheck) }
      : await findBackup(backupBucket(context.env), checkBackupKey(from))
  const work = async (report: ProgressReporter): Promise<Response> => {
    const create = async (pending: ClusterRecord, cacheLifetimeMs: number | null = null) => {
      const request = { source, bump, skipHashCheck, report, cacheLifetimeMs }
      const budget = { memory: context.memory, account: { pool: cluster, name: 'restore' } }
      const release = await holdMemory(budget, RESTORE_MEMORY_BYTES)
      return importSnapshot(new Restore(context, pending), cluster, request).finally(release)
    }
    const extraParams = JSON.stringify([from, bump, skipHashCheck])
    const replaced = replace ? await replaceDefault(context, { admin, spec, force, create }) : null
    const { record, created } =
      replaced ??
      (await provisionCluster(context, {
        method: Method.RESTORE,
        admin,
        spec,
        extraParams,
        create,
      }))
    const { revision, compacted, leases } =
      created ?? (await earlierResult(new Restore(context, record), source, record))
    const { apiKeys, warnings } = await restoredApiKeys(context)
    return jsonResponse({
      cluster,
      revision: String(revision),
      compact_revision: String(compacted),
      ...(apiKeys.length > 0 && { api_keys: apiKeys }),
      ...warningsToJSON(record, context.isLoopback, [
        ...(replaced?.warnings ?? []),
        ...leaseWarnings(leases),
        ...warnings,
      ]),
    })
  }
  return query.get('progress') === 'true' ? withProgress(work) : work(() => {})
}

function leaseWarnings(leases: Uint8Array): string[] {
  const { overdueKeys } = quorate.member.RestoredLeases.decode(leases)
  return overdueKeys > 0
    ? [`${overdueKeys} of the backup's keys will expire now, because the TTL has passed`]
    : []
}

/** Lists the new cluster's API keys. The restore has succeeded, so a failure is only a warning. */
async function restoredApiKeys(context: RequestContext) {
  try {
    const apiKeys = (await listApiKeys(context)).map(({ name, user }) => ({ name, user }))
    return { apiKeys, warnings: [] }
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    const warning = `failed to list the restored API keys (${e.message}). Run "quorate api-key list"`
    return { apiKeys: [], warnings: [warning] }
  }
}

type Source =
  | { readonly upload: AsyncIterable<Uint8Array>; readonly bucket?: undefined }
  | { readonly bucket: Bucket; readonly key: string }

/**
 * Returns the cluster's initial state when an earlier attempt of this request has already completed
 * the restore. Throws an EtcdError if a different file was uploaded, because the request is then
 * not a retry.
 */
async function earlierResult<E>(
  attempt: Restore<E>,
  source: Source,
  { name }: ClusterRecord,
): Promise<Omit<InitialState, 'sum'>> {
  const before = (await attempt.start()) ?? { revision: 0, compacted: 0, sum: EMPTY, leases: EMPTY }
  // For a backup in the bucket, the idempotency key already covers which object was used.
  if ('upload' in source && !(await isSameSnapshot(source, before)))
    throw new EtcdError(
      Code.AlreadyExists,
      `quorate: cluster ${name} already exists`,
      'clusterExists',
    )
  return before
}

/** Reports whether a cluster was restored from this file. Returns true if its hash is unknown. */
async function isSameSnapshot(source: Source, { sum }: InitialState): Promise<boolean> {
  if (sum.length === 0) return true
  const { bucket } = source
  const file = bucket === undefined ? source.upload : await readBackup(bucket, source.key)
  const bytes = bucket === undefined ? RESTORE_MAX_BYTES : Number.MAX_SAFE_INTEGER
  const checks = await checkUpload(file, { maxBytes: bytes, skipHashCheck: true }, async () => {})
  return equalBytes(checks.sum, sum)
}

/** The parameters of a restore. */
interface RestoreRequest {
  readonly cacheLifetimeMs: number | null
  readonly source: Source
  readonly bump: number
  readonly skipHashCheck: boolean
  /** Receives the number of bytes that the initial member has imported. */
  readonly report: ProgressReporter
}

/**
 * Sends the snapshot to the initial member of cluster `name`, unless an earlier attempt did. Throws
 * an EtcdError if that attempt used a different snapshot.
 */
async function importSnapshot<E>(
  attempt: Restore<E>,
  name: string,
  request: RestoreRequest,
): Promise<InitialState> {
  const { source, bump, skipHashCheck, cacheLifetimeMs } = request
  const options = {
    bump,
    cacheLifetimeMs,
    storageVersion: ETCD_STORAGE_VERSION,
    now: Date.now(),
    chunkRows: RESTORE_CHUNK_ROWS,
    chunkBytes: RESTORE_CHUNK_BYTES,
  }
  const before = await attempt.start()
  if (before !== null) {
    if (!(await isSameSnapshot(source, before))) {
      const problem = `cluster ${name} is being restored from a different snapshot`
      throw new EtcdError(
        Code.AlreadyExists,
        `quorate: ${problem}. Delete the cluster, or retry with that snapshot`,
      )
    }
    await attempt.createCluster()
    return before
  }
  const file =
    'upload' in source
      ? await storeUpload(source.upload, attempt, skipHashCheck)
      : await verifyBackup(source.bucket, source.key, skipHashCheck)
  try {
    return await attempt.import(file, options, request)
  } catch (e) {
    if (e instanceof FormatError || e instanceof SnapshotError) throw invalidArgument(e.message)
    throw e
  }
}

/** A file that can be read at any offset. */
interface SnapshotFile {
  readonly size: number
  /** The SHA-256 of the database in the file. */
  readonly sum: Uint8Array
  readonly read: ReadAt
}

/** Returns the request body. Throws an EtcdError if it does not start like a snapshot. */
async function openUpload(
  { body, headers }: Request,
  skipHashCheck: boolean,
): Promise<AsyncIterable<Uint8Array>> {
  if (body === null) throw invalidArgument('the request body must contain the snapshot')
  const { head, all, cancel } = await withBodyTimeout(peekBody(body, SIGNATURE_BYTES))
  const declared = headers.get('content-length')
  try {
    checkSnapshotHeader(head, declared === null ? null : Number(declared), skipHashCheck)
  } catch (e) {
    cancel()
    throw e
  }
  return all
}

/** Looks up a backup in the bucket. Throws an EtcdError if it does not start like a snapshot. */
async function findBackup(
  bucket: Bucket,
  key: string,
): Promise<{ readonly bucket: Bucket; readonly key: string }> {
  const head = await bucket.read(key, 0, SIGNATURE_BYTES)
  if (head.length === 0) throw backupNotFound(key)
  checkSnapshotHeader(head, null, true)
  return { bucket, key }
}

async function readBackup(bucket: Bucket, key: string): Promise<AsyncIterable<Uint8Array>> {
  const file = await bucket.open(key)
  if (file === null) throw backupNotFound(key)
  return file
}

function backupNotFound(key: string): EtcdError {
  return new EtcdError(Code.NotFound, `quorate: backup ${key} does not exist`)
}

async function storeUpload<E>(
  file: AsyncIterable<Uint8Array>,
  attempt: Restore<E>,
  skipHashCheck: boolean,
): Promise<SnapshotFile> {
  const checks = await checkUpload(
    file,
    { maxBytes: RESTORE_MAX_BYTES, skipHashCheck },
    async (number, block) => {
      await attempt.write(number, block)
    },
  )
  return { ...checks, read: cachedBlockReader((number) => attempt.read(number)) }
}

/**
 * Opens a backup in place. It is read once in full to verify its hash, and then by random access.
 */
async function verifyBackup(
  bucket: Bucket,
  key: string,
  skipHashCheck: boolean,
): Promise<SnapshotFile> {
  const checks = await checkUpload(
    await readBackup(bucket, key),
    { maxBytes: Number.MAX_SAFE_INTEGER, skipHashCheck },
    async () => {},
  )
  return {
    ...checks,
    read: cachedBlockReader((number) =>
      bucket.read(key, number * RESTORE_BLOCK_BYTES, RESTORE_BLOCK_BYTES),
    ),
  }
}

/** Parses `bump-revision`. As in etcdutl, it must be used together with `mark-compacted`. */
function parseBump(query: URLSearchParams): number {
  const text = query.get('bump-revision') ?? '0'
  const bump = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
  if (!Number.isSafeInteger(bump))
    throw invalidArgument('bump-revision must be a non-negative integer')
  if (bump > 0 !== (query.get('mark-compacted') === 'true')) {
    throw invalidArgument('bump-revision and mark-compacted=true must be used together')
  }
  return bump
}
