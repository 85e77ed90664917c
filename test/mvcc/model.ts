/**
 * A naive model of etcd's store. It keeps every version in one list and scans the whole list for
 * every query. It follows etcd's code operation by operation, so that it is unlikely to share a bug
 * with the store under test.
 */
import type { EtcdError } from '../../src/errors/index.ts'
import { Result, resultToError } from '../../src/mvcc/index.ts'
import type {
  Compare,
  HistoryRequest,
  IncrementRequest,
  KeyValue,
  OpResponse,
  Origin,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  RevisionChanges,
  RollbackRequest,
  Stamp,
  TxnRequest,
  WriteRequest,
  WriteResponse,
} from '../../src/mvcc/model/types.ts'
import type { LeaseId, Revision } from '../../src/types.ts'
import { latin1Bytes, latin1Text } from '../harness/encoding.ts'

export interface ModelVersion extends KeyValue {
  readonly sub: number
  readonly deleted: boolean
}

export interface ModelResult {
  readonly error: EtcdError | null
  readonly revision: number
  readonly wrote: boolean
  readonly response: WriteResponse | null
}

const compare = (a: Uint8Array, b: Uint8Array) => Buffer.compare(a, b)
const EMPTY = new Uint8Array(0)

const NO_ORIGIN = { time: 0, user: '', message: '', cause: 0, restored: 0 }

class ModelError extends Error {
  readonly result: Result
  constructor(result: Result) {
    super()
    this.result = result
  }
}

export class Model {
  revision = 1
  compacted = -1
  /** All versions, ordered by (main, sub). */
  versions: ModelVersion[] = []
  leases = new Map<LeaseId, number>()
  origins = new Map<number, Origin>()
  /** The first ID to try for the current operation's lease. */
  private nextLease = 0n

  clone(): Model {
    const copy = new Model()
    copy.revision = this.revision
    copy.compacted = this.compacted
    copy.versions = [...this.versions]
    copy.leases = new Map(this.leases)
    copy.origins = new Map(this.origins)
    return copy
  }

  /**
   * Returns the live key-value pairs at a revision, in key order. For a revision in progress, this
   * includes the changes made so far.
   */
  liveAt(revision: number, key: Uint8Array, rangeEnd: Uint8Array): ModelVersion[] {
    const newest = new Map<string, ModelVersion>()
    for (const v of this.versions) {
      if (v.modRevision <= revision && covers(key, rangeEnd, v.key))
        newest.set(latin1Text(v.key), v)
    }
    return [...newest.values()].filter((v) => !v.deleted).sort((a, b) => compare(a.key, b.key))
  }

  leaseKeys(id: LeaseId): Uint8Array[] {
    return this.liveAt(this.revision, new Uint8Array([0]), new Uint8Array([0]))
      .filter((v) => v.lease === id)
      .map((v) => v.key)
  }

  range(r: RangeRequest, current: number): RangeResponse {
    if (r.revision > current) throw new ModelError(Result.FutureRevision)
    const revision = r.revision <= 0 ? current : r.revision
    if (revision < this.compacted) throw new ModelError(Result.Compacted)
    const all = this.liveAt(revision, r.key, r.rangeEnd)
    if (r.countOnly) return { kind: 'range', kvs: [], more: false, count: all.length }
    const defaultOrder = r.sortOrder === 0 || (r.sortTarget === 0 && r.sortOrder === 1)
    const filters =
      r.minModRevision || r.maxModRevision || r.minCreateRevision || r.maxCreateRevision
    let limit = defaultOrder && !filters ? r.limit : 0
    if (limit > 0) limit++
    let kvs: KeyValue[] = (limit > 0 ? all.slice(0, limit) : all).map(toKeyValue)
    if (r.maxModRevision !== 0) kvs = kvs.filter((kv) => kv.modRevision <= r.maxModRevision)
    if (r.minModRevision !== 0) kvs = kvs.filter((kv) => kv.modRevision >= r.minModRevision)
    if (r.maxCreateRevision !== 0)
      kvs = kvs.filter((kv) => kv.createRevision <= r.maxCreateRevision)
    if (r.minCreateRevision !== 0)
      kvs = kvs.filter((kv) => kv.createRevision >= r.minCreateRevision)
    const order = r.sortTarget !== 0 && r.sortOrder === 0 ? 1 : r.sortOrder
    const comparator = [
      (a: KeyValue, b: KeyValue) => compare(a.key, b.key),
      (a: KeyValue, b: KeyValue) => a.version - b.version,
      (a: KeyValue, b: KeyValue) => a.createRevision - b.createRevision,
      (a: KeyValue, b: KeyValue) => a.modRevision - b.modRevision,
      (a: KeyValue, b: KeyValue) => compare(a.value, b.value),
    ][r.sortTarget]
    if (comparator !== undefined && order === 1) kvs.sort(comparator)
    if (comparator !== undefined && order === 2) kvs.sort((a, b) => comparator(b, a))
    const more = r.limit > 0 && kvs.length > r.limit
    if (more) kvs = kvs.slice(0, r.limit)
    const index = r.keysOnly && r.sortTarget !== 4
    if (r.keysOnly)
      kvs = kvs.map((kv) => ({ ...kv, value: EMPTY, lease: index ? (0n as LeaseId) : kv.lease }))
    return { kind: 'range', kvs, more, count: r.noCount ? -1 : all.length }
  }

  /** Runs a client read and returns its response or error. */
  read(r: RangeRequest): RangeResponse | EtcdError {
    try {
      return this.range(r, this.revision)
    } catch (e) {
      return toEtcdError(e)
    }
  }

  readTxn(txn: TxnRequest): WriteResponse | EtcdError {
    const { error, response } = this.clone().apply(txn)
    return error ?? (response as WriteResponse)
  }

  /** Returns all changes that a history request selects, without paging. */
  history(r: HistoryRequest): RevisionChanges[] {
    const atCompaction = this.liveAt(this.compacted, r.key, r.rangeEnd)
    const listed = this.versions.filter(
      (v) =>
        covers(r.key, r.rangeEnd, v.key) &&
        (r.maxRevision <= 0 || v.modRevision <= r.maxRevision) &&
        (v.modRevision > this.compacted || atCompaction.includes(v)),
    )
    return [...Map.groupBy(listed, (v) => v.modRevision)].reverse().map(([revision, versions]) => ({
      revision,
      ...(this.origins.get(revision) ?? NO_ORIGIN),
      truncated: false,
      events: versions.map((v) => {
        const [prev] =
          r.keysOnly || revision <= this.compacted ? [] : this.liveAt(revision - 1, v.key, EMPTY)
        const kv = { ...toKeyValue(v), ...(r.keysOnly && { value: EMPTY }) }
        return { kv, deleted: v.deleted, prevKv: prev === undefined ? null : toKeyValue(prev) }
      }),
    }))
  }

  apply(request: WriteRequest, stamp: Stamp | null = null): ModelResult {
    const changes: ModelVersion[] = []
    const leases = new Map(this.leases)
    try {
      const response = this.execute(request, changes)
      if (changes.length > 0) this.revision++
      if (changes.length > 0 && stamp !== null)
        this.origins.set(this.revision, originOf(request, stamp))
      return { error: null, revision: this.revision, wrote: changes.length > 0, response }
    } catch (e) {
      // Unlike the store, the model finds a failing increment only when it gets there.
      this.versions.length -= changes.length
      this.leases = leases
      return { error: toEtcdError(e), revision: this.revision, wrote: false, response: null }
    }
  }

  private execute(request: WriteRequest, changes: ModelVersion[]): WriteResponse {
    switch (request.kind) {
      case 'put':
        this.checkPut(request)
        return this.run(request, changes) as WriteResponse
      case 'deleteRange':
        return this.run(request, changes) as WriteResponse
      case 'txn': {
        const path = this.path(request)
        this.nextLease = request.grants?.firstId ?? 0n
        this.check(request, [...path])
        const response = this.runTxn(request, [...path], changes)
        return { kind: 'txn', succeeded: response.succeeded, responses: response.responses }
      }
      case 'rollback': {
        const skipped = this.rollBack(request, changes)
        return { kind: 'rollback', changed: changes.length > 0, events: [], skipped }
      }
      case 'compaction':
        if (request.revision <= this.compacted) throw new ModelError(Result.Compacted)
        if (request.revision > this.revision) throw new ModelError(Result.FutureRevision)
        this.compacted = request.revision
        return { kind: 'compaction' }
      case 'leaseGrant':
        if (this.leases.has(request.id)) throw new ModelError(Result.LeaseExists)
        this.leases.set(request.id, request.ttl)
        return { kind: 'leaseGrant', id: request.id, ttl: request.ttl }
      case 'leaseRevoke':
        if (!this.leases.has(request.id)) throw new ModelError(Result.LeaseNotFound)
        for (const key of this.leaseKeys(request.id)) this.remove(key, changes)
        this.leases.delete(request.id)
        return { kind: 'leaseRevoke' }
      case 'auth':
        throw new Error('the model supports only keys and leases')
    }
  }

  /** Returns the skipped keys. */
  private rollBack(request: RollbackRequest, changes: ModelVersion[]): Uint8Array[] {
    const { key, rangeEnd, revision, ifUnchangedSince } = request
    if (revision > this.revision) throw new ModelError(Result.FutureRevision)
    if (revision < this.compacted) throw new ModelError(Result.Compacted)
    const all = [revision, this.revision].flatMap((at) => this.liveAt(at, key, rangeEnd))
    const keys = [...new Map(all.map((v) => [latin1Text(v.key), v.key])).values()].sort(compare)
    const pairs = keys.map((key) => {
      const [wanted, now] = [revision, this.revision].map((at) => this.liveAt(at, key, EMPTY)[0])
      return { key, wanted, now }
    })
    const differing = pairs.filter(
      ({ wanted, now }) =>
        !wanted || !now || now.lease !== wanted.lease || compare(now.value, wanted.value) !== 0,
    )
    const leased = differing.filter(({ wanted, now }) => wanted?.lease || now?.lease)
    const restored = differing.filter((pair) => !leased.includes(pair))
    for (const { key } of restored) {
      const isNewer = (v: ModelVersion) => v.modRevision > ifUnchangedSince && !compare(v.key, key)
      if (ifUnchangedSince !== 0 && this.kept().some(isNewer))
        throw new ModelError(Result.RollbackConflict)
    }
    for (const { key, wanted, now } of restored) {
      const flags = { prevKv: false, ignoreValue: false, ignoreLease: false }
      if (wanted === undefined) this.remove(key, changes)
      else this.put({ ...wanted, kind: 'put', ...flags }, now ?? null, changes)
    }
    return leased.map(({ key }) => key)
  }

  private path(txn: TxnRequest): boolean[] {
    const succeeded = txn.compare.every((c) => this.evaluate(c))
    const path = [succeeded]
    for (const op of succeeded ? txn.success : txn.failure)
      if (op.kind === 'txn') path.push(...this.path(op))
    return path
  }

  private evaluate(c: Compare): boolean {
    const kvs = this.liveAt(this.revision, c.key, c.rangeEnd)
    if (kvs.length === 0) return c.target === 3 ? false : evaluateCompare(c, null)
    return kvs.every((kv) => evaluateCompare(c, kv))
  }

  private check(txn: TxnRequest, path: boolean[]): void {
    for (const op of path.shift() ? txn.success : txn.failure) {
      if (op.kind === 'txn') this.check(op, path)
      else if (op.kind === 'put') this.checkPut(op)
      else if (op.kind === 'range' && op.revision !== 0) {
        if (op.revision > this.revision) throw new ModelError(Result.FutureRevision)
        if (op.revision < this.compacted) throw new ModelError(Result.Compacted)
      }
    }
  }

  private checkPut(op: PutRequest): void {
    if (op.lease !== 0n && !this.leases.has(op.lease)) throw new ModelError(Result.LeaseNotFound)
    if (!op.ignoreValue && !op.ignoreLease) return
    if (this.liveAt(this.revision, op.key, EMPTY).length === 0)
      throw new ModelError(Result.KeyNotFound)
  }

  private runTxn(txn: TxnRequest, path: boolean[], changes: ModelVersion[]) {
    const succeeded = path.shift() as boolean
    const responses: OpResponse[] = []
    for (const op of succeeded ? txn.success : txn.failure) {
      if (op.kind === 'txn')
        responses.push({ ...this.runTxn(op, path, changes), headerRevision: null })
      else {
        const before = changes.length
        const response = this.run(op, changes) as OpResponse
        this.nextLease++
        const touched = op.kind === 'range' ? before > 0 : changes.length > 0
        responses.push({
          ...response,
          headerRevision: (touched ? this.revision + 1 : this.revision) as Revision,
        })
      }
    }
    return { kind: 'txn' as const, succeeded, responses }
  }

  private run(op: RequestOp, changes: ModelVersion[]): unknown {
    const seen = changes.length > 0 ? this.revision + 1 : this.revision
    if (op.kind === 'range') return this.range(op, seen)
    if (op.kind === 'put') {
      const [prev] = this.liveAt(seen, op.key, EMPTY)
      this.put(op, prev ?? null, changes)
      return { kind: 'put', prevKv: op.prevKv && prev ? toKeyValue(prev) : null }
    }
    if (op.kind === 'increment')
      return this.increment(op, this.liveAt(seen, op.key, EMPTY)[0] ?? null, changes)
    if (op.kind !== 'deleteRange') throw new Error('expected a put, range or deleteRange')
    const kvs = this.liveAt(seen, op.key, op.rangeEnd)
    for (const kv of kvs) this.remove(kv.key, changes)
    return {
      kind: 'deleteRange',
      deleted: kvs.length,
      prevKvs: op.prevKv ? kvs.map(toKeyValue) : [],
    }
  }

  private increment(op: IncrementRequest, prev: ModelVersion | null, changes: ModelVersion[]) {
    const text = prev ? latin1Text(prev.value) : '0'
    if (!/^-?\d+$/.test(text)) throw new ModelError(Result.NotAnInteger)
    const value = BigInt(text) + op.by
    const isLow = op.min !== undefined && op.by < 0 && value < op.min
    const isHigh = op.max !== undefined && op.by > 0 && value > op.max
    if (isLow || isHigh) throw new ModelError(Result.CounterOutOfBounds)
    if (value >= 2n ** 63n || value < -(2n ** 63n)) throw new ModelError(Result.CounterOverflow)
    let lease = prev?.lease ?? (0n as LeaseId)
    if (prev === null && op.ttl > 0) {
      for (lease = this.nextLease as LeaseId; this.leases.has(lease); ) lease++
      this.leases.set(lease, op.ttl)
    }
    const flags = { prevKv: false, ignoreValue: false, ignoreLease: false }
    this.put({ ...op, kind: 'put', value: latin1Bytes(`${value}`), lease, ...flags }, prev, changes)
    return { kind: 'increment', value }
  }

  private put(op: PutRequest, prev: ModelVersion | null, changes: ModelVersion[]): void {
    const main = (this.revision + 1) as Revision
    this.push(
      {
        key: op.key,
        createRevision: prev?.createRevision ?? main,
        modRevision: main,
        version: (prev?.version ?? 0) + 1,
        value: op.ignoreValue ? (prev?.value ?? EMPTY) : op.value,
        lease: op.ignoreLease ? (prev?.lease ?? (0n as LeaseId)) : op.lease,
        sub: changes.length,
        deleted: false,
      },
      changes,
    )
  }

  private remove(key: Uint8Array, changes: ModelVersion[]): void {
    this.push(
      {
        key,
        createRevision: 0 as Revision,
        modRevision: (this.revision + 1) as Revision,
        version: 0,
        value: EMPTY,
        lease: 0n as LeaseId,
        sub: changes.length,
        deleted: true,
      },
      changes,
    )
  }

  private push(v: ModelVersion, changes: ModelVersion[]): void {
    this.versions.push(v)
    changes.push(v)
  }

  /**
   * Returns the versions that remain on disk after physical compaction: each key's newest version
   * up to the compacted revision, and all later versions.
   */
  kept(): ModelVersion[] {
    const newestCompacted = new Map<string, ModelVersion>()
    for (const v of this.versions)
      if (v.modRevision <= this.compacted) newestCompacted.set(latin1Text(v.key), v)
    return this.versions.filter((v) => {
      if (v.modRevision > this.compacted) return true
      const later = newestCompacted.get(latin1Text(v.key)) !== v
      return !later && !(v.deleted && v.modRevision < this.compacted)
    })
  }

  /** Returns the versions that etcd hashes for a revision. See server/storage/mvcc/hash.go. */
  hashed(revision: number): ModelVersion[] {
    const anyKept = this.liveAt(revision, new Uint8Array([0]), new Uint8Array([0])).length > 0
    return this.kept().filter((v) => {
      if (v.modRevision > revision) return false
      if (v.modRevision > this.compacted) return true
      // A compacted version counts only if it is still live, unless no key is live at all.
      const live = this.liveAt(revision, v.key, EMPTY)[0]
      return anyKept ? live === v : !v.deleted
    })
  }
}

export function toKeyValue(v: ModelVersion): KeyValue {
  const { key, createRevision, modRevision, version, value, lease } = v
  return { key, createRevision, modRevision, version, value, lease }
}

function originOf(request: WriteRequest, stamp: Stamp): Origin {
  const message = 'message' in request ? latin1Text(request.message ?? EMPTY) : ''
  if (request.kind === 'rollback')
    return { ...stamp, message, cause: 3, restored: request.revision }
  return { ...stamp, message, cause: request.kind === 'leaseRevoke' ? 1 : 0, restored: 0 }
}

function toEtcdError(e: unknown): EtcdError {
  if (!(e instanceof ModelError)) throw e
  return resultToError(e.result) as EtcdError
}

function covers(key: Uint8Array, rangeEnd: Uint8Array, k: Uint8Array): boolean {
  if (rangeEnd.length === 0) return compare(k, key) === 0
  if (compare(k, key) < 0) return false
  return (rangeEnd.length === 1 && rangeEnd[0] === 0) || compare(k, rangeEnd) < 0
}

function evaluateCompare(c: Compare, kv: ModelVersion | null): boolean {
  const number = typeof c.operand === 'bigint' ? c.operand : 0n
  const against = (n: bigint) => (n < number ? -1 : n > number ? 1 : 0)
  let order = 0
  if (c.target === 0) order = against(BigInt(kv?.version ?? 0))
  if (c.target === 1) order = against(BigInt(kv?.createRevision ?? 0))
  if (c.target === 2) order = against(BigInt(kv?.modRevision ?? 0))
  if (c.target === 3)
    order = compare(kv?.value ?? EMPTY, c.operand instanceof Uint8Array ? c.operand : EMPTY)
  if (c.target === 4) order = against(kv?.lease ?? 0n)
  if (c.result === 0) return order === 0
  if (c.result === 1) return order > 0
  if (c.result === 2) return order < 0
  if (c.result === 3) return order !== 0
  return true
}
