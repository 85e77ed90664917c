/**
 * An in-memory model of etcd's key space with its full history. It is written from etcd's
 * documentation, independently of src/mvcc. Keys and values are latin1 byte strings.
 */
import { Errors } from '../../src/errors/index.ts'

export interface Kv {
  readonly key: string
  readonly value: string
  readonly create: number
  readonly mod: number
  readonly version: number
  readonly lease: string
}

export interface RangeOp {
  readonly kind: 'range'
  readonly key: string
  /** '' selects a single key, and '\0' selects all keys from `key` on. */
  readonly end: string
  readonly limit: number
  /** 0 selects the newest revision. */
  readonly revision: number
  readonly order: 'none' | 'ascend' | 'descend'
  readonly keysOnly: boolean
  readonly countOnly: boolean
  readonly noCount?: boolean
}
export interface PutOp {
  readonly kind: 'put'
  readonly key: string
  readonly value: string
  /** '0' means no lease. */
  readonly lease: string
  readonly prevKv: boolean
}
export interface DeleteOp {
  readonly kind: 'delete'
  readonly key: string
  readonly end: string
  readonly prevKv: boolean
}
/** The numbers are decimal strings, because they have 64 bits. */
export interface IncrementOp {
  readonly kind: 'increment'
  readonly key: string
  readonly by: string
  readonly min: string | null
  readonly max: string | null
  /** In seconds. 0 means no lease. */
  readonly ttl: number
}
export type Compare = {
  readonly key: string
  readonly result: 'equal' | 'greater' | 'less' | 'not equal'
} & (
  | { readonly target: 'value'; readonly operand: string }
  | { readonly target: 'version' | 'create' | 'mod'; readonly operand: number }
)
export interface TxnOp {
  readonly kind: 'txn'
  readonly compare: readonly Compare[]
  readonly success: readonly TxnStep[]
  readonly failure: readonly TxnStep[]
  readonly message?: string
}
export interface RollbackOp {
  readonly kind: 'rollback'
  readonly key: string
  readonly end: string
  readonly revision: number
}
export type KvOp = RangeOp | PutOp | DeleteOp | TxnOp
export type TxnStep = KvOp | IncrementOp
export type ModelOp =
  | KvOp
  | RollbackOp
  | { readonly kind: 'compact'; readonly revision: number; readonly physical: boolean }
  | { readonly kind: 'grant'; readonly id: string; readonly ttl: number }
  | { readonly kind: 'revoke'; readonly id: string }
  | { readonly kind: 'keepalive'; readonly id: string }

export type KvResponse =
  | {
      readonly kind: 'range'
      readonly kvs: readonly Kv[]
      readonly more: boolean
      readonly count: number
    }
  | { readonly kind: 'put'; readonly prev: Kv | null }
  | { readonly kind: 'delete'; readonly deleted: number; readonly prevs: readonly Kv[] }
  | { readonly kind: 'increment'; readonly value: string }
  | { readonly kind: 'txn'; readonly succeeded: boolean; readonly responses: readonly KvResponse[] }
export type ModelResponse =
  | KvResponse
  | { readonly kind: 'rollback'; readonly changed: boolean }
  | { readonly kind: 'compact' }
  | { readonly kind: 'grant'; readonly id: string }
  | { readonly kind: 'revoke' }
  | { readonly kind: 'keepalive'; readonly ttl: number }
  | { readonly kind: 'rejected'; readonly message: string }

interface Version {
  readonly main: number
  /** Null for a delete. */
  readonly kv: Kv | null
}

/** A change to one key. */
export interface Change {
  readonly revision: number
  readonly key: string
  /** Null for a delete. */
  readonly kv: Kv | null
}

export const COMPACTED = 'etcdserver: mvcc: required revision has been compacted'
export const FUTURE = 'etcdserver: mvcc: required revision is a future revision'
const NO_LEASE = 'etcdserver: requested lease not found'
const LEASE_EXISTS = 'etcdserver: lease already exists'
export const OUT_OF_BOUNDS = Errors.counterOutOfBounds().message
export const OVERFLOW = Errors.counterOverflow().message
export const NOT_AN_INTEGER = Errors.notAnInteger().message
export const COUNTER_ERRORS = [OUT_OF_BOUNDS, OVERFLOW, NOT_AN_INTEGER]
/** Errors that reveal the store's state. Any other definite error only means "not applied". */
export const STATE_ERRORS = [COMPACTED, FUTURE, NO_LEASE, LEASE_EXISTS, ...COUNTER_ERRORS]

/** Grants with these TTLs ask for a fixed lease. */
export const FIXED_TTLS: readonly number[] = [4, 9, 45]

export const isLeased = (kv: Kv | null): boolean => kv !== null && kv.lease !== '0'

export function isWrite(op: ModelOp | TxnStep): boolean {
  if (op.kind === 'range' || op.kind === 'keepalive') return false
  if (op.kind === 'txn') return op.success.some(isWrite) || op.failure.some(isWrite)
  return true
}

/** Lists the increments in all branches of a request. */
export function incrementsOf(op: ModelOp | TxnStep): IncrementOp[] {
  if (op.kind === 'txn') return [...op.success, ...op.failure].flatMap(incrementsOf)
  return op.kind === 'increment' ? [op] : []
}

const isInt64 = (n: bigint): boolean => BigInt.asIntN(64, n) === n

function incrementError({ by, min, max }: IncrementOp, value: string): string | null {
  if (!/^(0|-?[1-9]\d*)$/.test(value) || !isInt64(BigInt(value))) return NOT_AN_INTEGER
  const sum = BigInt(value) + BigInt(by)
  const isBelow = BigInt(by) < 0n && min !== null && sum < BigInt(min)
  const isAbove = BigInt(by) > 0n && max !== null && sum > BigInt(max)
  if (isBelow || isAbove) return OUT_OF_BOUNDS
  return isInt64(sum) ? null : OVERFLOW
}

/** Stores the history of every key. Compaction only moves a bound and deletes nothing. */
export class Model {
  revision = 1
  compacted = -1
  readonly changes: Change[] = []
  /** The revisions of all compactions. */
  readonly compactions = new Set<number>()
  private readonly history = new Map<string, Version[]>()
  private keys: string[] = []
  /** The granted TTL in seconds, by lease ID. */
  readonly leases = new Map<string, number>()
  /** The leases that increments granted, including those that have ended. */
  readonly counterLeases: { id: string; ttl: number; revision: number }[] = []
  /** The ID for each operation of the current write, in case it grants a lease. */
  private leaseIds = new Map<TxnStep, string>()

  /**
   * Applies a logged request and returns the response that etcd would give. If an increment grants a
   * lease, its ID is `firstLease` plus the number of operations that ran before it.
   */
  apply(op: ModelOp, firstLease: bigint): ModelResponse {
    switch (op.kind) {
      case 'compact':
        if (op.revision <= this.compacted) return { kind: 'rejected', message: COMPACTED }
        if (op.revision > this.revision) return { kind: 'rejected', message: FUTURE }
        this.compacted = op.revision
        this.compactions.add(op.revision)
        return { kind: 'compact' }
      case 'grant':
        if (this.leases.has(op.id)) return { kind: 'rejected', message: LEASE_EXISTS }
        this.leases.set(op.id, op.ttl)
        return { kind: 'grant', id: op.id }
      case 'revoke':
        return this.revoke(op.id)
      case 'rollback':
        return this.rollBack(op)
      case 'keepalive':
        throw new Error('keepalives are not logged')
      default:
        return this.write(op, firstLease)
    }
  }

  /** Returns the response to a range request at revision `at`. */
  range(op: RangeOp, at: number): KvResponse {
    const kvs: Kv[] = []
    for (const key of this.span(op.key, op.end)) {
      const kv = this.get(key, at)
      if (kv !== null) kvs.push(kv)
    }
    const count = kvs.length
    if (op.countOnly) return { kind: 'range', kvs: [], more: false, count }
    if (op.order === 'descend') kvs.reverse()
    const more = op.limit > 0 && kvs.length > op.limit
    // etcd 3.7 serves keys_only from its index, which does not store leases.
    const cut = more ? kvs.slice(0, op.limit) : kvs
    return {
      kind: 'range',
      kvs: op.keysOnly ? cut.map((kv) => ({ ...kv, value: '', lease: '0' })) : cut,
      more,
      count: op.noCount ? -1 : count,
    }
  }

  /**
   * Evaluates a read-only txn at revision `at`, as if it were the txn that created that revision.
   */
  readTxn(op: TxnOp, at: number): KvResponse {
    return this.execute(op, at - 1, this.branches(op, at)).response
  }

  get(key: string, at: number): Kv | null {
    const versions = this.history.get(key)
    if (versions === undefined) return null
    let lo = 0
    let hi = versions.length
    while (lo < hi) {
      const mid = (lo + hi) >> 1
      if ((versions[mid] as Version).main <= at) lo = mid + 1
      else hi = mid
    }
    return lo === 0 ? null : (versions[lo - 1] as Version).kv
  }

  private revoke(id: string): ModelResponse {
    if (!this.leases.delete(id)) return { kind: 'rejected', message: NO_LEASE }
    const attached = this.keys.filter((key) => this.get(key, this.revision)?.lease === id)
    if (attached.length > 0) {
      this.revision++
      for (const key of attached) this.record(key, null)
    }
    return { kind: 'revoke' }
  }

  private rollBack(op: RollbackOp): ModelResponse {
    if (op.revision > this.revision) return { kind: 'rejected', message: FUTURE }
    if (op.revision < this.compacted) return { kind: 'rejected', message: COMPACTED }
    const steps: KvOp[] = []
    for (const key of this.span(op.key, op.end)) {
      const [wanted, now] = [this.get(key, op.revision), this.get(key, this.revision)]
      if (wanted?.value === now?.value || isLeased(wanted) || isLeased(now)) continue
      if (wanted === null) steps.push({ kind: 'delete', key, end: '', prevKv: false })
      else steps.push({ kind: 'put', key, value: wanted.value, lease: wanted.lease, prevKv: false })
    }
    this.write({ kind: 'txn', compare: [], success: steps, failure: [] })
    return { kind: 'rollback', changed: steps.length > 0 }
  }

  private write(op: KvOp, firstLease = 0n): ModelResponse {
    const before = this.revision
    const branches = op.kind === 'txn' ? this.branches(op, before) : new Map<TxnOp, boolean>()
    const flatten = (o: TxnStep): TxnStep[] =>
      o.kind === 'txn' ? (branches.get(o) ? o.success : o.failure).flatMap(flatten) : [o]
    const steps = flatten(op)
    this.leaseIds = new Map(steps.map((step, i) => [step, String(firstLease + BigInt(i))]))
    const message = this.errorOf(steps)
    if (message !== null) return { kind: 'rejected', message }
    const { response, wrote } = this.execute(op, before, branches)
    if (wrote) this.revision = before + 1
    return response
  }

  /** Returns the error that rejects a write with these operations, or null. */
  private errorOf(steps: readonly TxnStep[]): string | null {
    if (steps.some((o) => o.kind === 'put' && o.lease !== '0' && !this.leases.has(o.lease)))
      return NO_LEASE
    for (const op of steps) {
      if (op.kind !== 'increment') continue
      const kv = this.get(op.key, this.revision)
      const error = incrementError(op, kv?.value ?? '0')
      if (error !== null) return error
    }
    return null
  }

  private grantCounterLease(op: IncrementOp, revision: number): string {
    const [id, ttl] = [this.leaseIds.get(op) ?? '', op.ttl]
    this.leases.set(id, ttl)
    this.counterLeases.push({ id, ttl, revision })
    return id
  }

  /** Evaluates all comparisons, including nested ones, against the state before the transaction. */
  private branches(op: TxnOp, at: number): Map<TxnOp, boolean> {
    const outcomes = new Map<TxnOp, boolean>()
    const walk = (txn: TxnOp) => {
      const ok = txn.compare.every((c) => this.holds(c, at))
      outcomes.set(txn, ok)
      for (const o of ok ? txn.success : txn.failure) if (o.kind === 'txn') walk(o)
    }
    walk(op)
    return outcomes
  }

  private holds(c: Compare, at: number): boolean {
    const kv = this.get(c.key, at)
    let order: number
    if (c.target === 'value') {
      if (kv === null) return false
      order = kv.value < c.operand ? -1 : kv.value > c.operand ? 1 : 0
    } else {
      const actual =
        kv === null
          ? 0
          : c.target === 'version'
            ? kv.version
            : c.target === 'create'
              ? kv.create
              : kv.mod
      order = actual - c.operand
    }
    if (c.result === 'equal') return order === 0
    if (c.result === 'not equal') return order !== 0
    return c.result === 'greater' ? order > 0 : order < 0
  }

  private execute(
    op: TxnStep,
    before: number,
    branches: Map<TxnOp, boolean>,
  ): { response: KvResponse; wrote: boolean } {
    const main = before + 1
    switch (op.kind) {
      case 'range':
        return { response: this.range(op, op.revision > 0 ? op.revision : main), wrote: false }
      case 'put': {
        const prev = this.get(op.key, main)
        this.recordAt(main, op.key, {
          key: op.key,
          value: op.value,
          create: prev?.create ?? main,
          mod: main,
          version: (prev?.version ?? 0) + 1,
          lease: op.lease,
        })
        return { response: { kind: 'put', prev: op.prevKv ? prev : null }, wrote: true }
      }
      case 'increment': {
        const prev = this.get(op.key, main)
        const value = String(BigInt(prev?.value ?? 0) + BigInt(op.by))
        const lease = prev?.lease ?? (op.ttl > 0 ? this.grantCounterLease(op, main) : '0')
        this.execute({ kind: 'put', key: op.key, value, lease, prevKv: false }, before, branches)
        return { response: { kind: 'increment', value }, wrote: true }
      }
      case 'delete': {
        const prevs: Kv[] = []
        for (const key of this.span(op.key, op.end)) {
          const kv = this.get(key, main)
          if (kv === null) continue
          prevs.push(kv)
        }
        for (const kv of prevs) this.recordAt(main, kv.key, null)
        return {
          response: { kind: 'delete', deleted: prevs.length, prevs: op.prevKv ? prevs : [] },
          wrote: prevs.length > 0,
        }
      }
      case 'txn': {
        const succeeded = branches.get(op) ?? false
        let wrote = false
        const responses = (succeeded ? op.success : op.failure).map((o) => {
          const done = this.execute(o, before, branches)
          wrote ||= done.wrote
          return done.response
        })
        return { response: { kind: 'txn', succeeded, responses }, wrote }
      }
    }
  }

  private record(key: string, kv: Kv | null): void {
    this.recordAt(this.revision, key, kv)
  }

  private recordAt(main: number, key: string, kv: Kv | null): void {
    this.changes.push({ revision: main, key, kv })
    const versions = this.history.get(key)
    if (versions !== undefined) {
      versions.push({ main, kv })
      return
    }
    this.history.set(key, [{ main, kv }])
    const at = this.lowerBound(key)
    this.keys.splice(at, 0, key)
  }

  private lowerBound(key: string): number {
    let lo = 0
    let hi = this.keys.length
    while (lo < hi) {
      const mid = (lo + hi) >> 1
      if ((this.keys[mid] as string) < key) lo = mid + 1
      else hi = mid
    }
    return lo
  }

  private span(key: string, end: string): string[] {
    if (end === '') return this.history.has(key) ? [key] : []
    const from = this.lowerBound(key)
    const to = end === '\0' ? this.keys.length : this.lowerBound(end)
    return from < to ? this.keys.slice(from, to) : []
  }
}
