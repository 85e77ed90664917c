/**
 * Builders for key-value operations, exported as `op`. A method such as `q.put()` runs one
 * operation immediately, and a transaction runs several atomically.
 *
 * ```ts
 * import { op } from '@quorate/client'
 *
 * const isFree = op.compare('rooms/12', 'version', '==', 0)
 * await q.txn().if(isFree).then(op.put('rooms/12', 'ann')).commit()
 * ```
 */
import {
  BYTES,
  check,
  copyOf,
  DELETE,
  GET,
  GET_ALL,
  INT64,
  incrementParameters,
  integer,
  invalid,
  KEYS,
  oneOf,
  PUT,
  putSettings,
  REVISION,
  settings,
} from '../base/check.ts'
import { QuorateError } from '../base/errors.ts'
import { type Bytes, coversAll, type KeySpace, type Range, toBytes } from '../base/keys.ts'
import { withJSON } from '../base/stringify.ts'
import type { Input } from '../base/wire.ts'
import type {
  Compare,
  DeleteRangeResponse,
  IncrementRequest,
  IncrementResponse,
  KeyValue,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  SortTarget,
  TxnResponse,
} from '../generated/messages.ts'
import { type Entry, toEntry } from './entry.ts'
import type { LeaseFor } from './grant.ts'

/**
 * An operation to run in a transaction, created by a function such as `op.put`. `T` is the type of
 * its result.
 */
export interface Operation<T> {
  /** The operation's type in an etcd transaction request. */
  readonly kind: 'range' | 'put' | 'delete_range' | 'txn' | 'increment'
  request(space: KeySpace, leaseFor: LeaseFor): object
  result(space: KeySpace, response: never): T
}

/** A condition for a write or a transaction, created by `op.compare()` or `lock.guard()`. */
export type Condition = (space: KeySpace) => Input<Compare>

/**
 * The field of a key that `op.compare` tests. `'create'` and `'mod'` are the revisions at which the
 * key was created and last modified, and `'lease'` is its lease ID.
 */
export type CompareTarget = 'value' | 'version' | 'create' | 'mod' | 'lease'
/** A comparison operator for `op.compare`. */
export type CompareOperator = '==' | '!=' | '<' | '>'

/** A lease or a lease ID. */
export type LeaseLike = bigint | { readonly id: bigint }

/** Options for `put`. Without `ttl`, `keepTTL` or `lease`, the key becomes permanent. */
export interface PutOptions {
  /**
   * Deletes the key after this many seconds, unless it is overwritten first. The client grants a
   * fixed lease, which neither a keepalive nor a failover extends. Cannot be combined with `lease`.
   */
  readonly ttl?: number | undefined
  /**
   * Keeps the key's current expiry. `ttl` then applies only if the key is new or permanent. Without
   * `ttl`, the write fails with reason `keyNotFound` if the key does not exist, so that an expired
   * key does not come back forever. Cannot be combined with `lease`.
   */
  readonly keepTTL?: boolean | undefined
  /** Attaches the key to a lease. The key is deleted when the lease expires or is revoked. */
  readonly lease?: LeaseLike | undefined
  /** Returns the overwritten entry in the result's `previous` field. */
  readonly previous?: boolean | undefined
}

/** Options for `increment`. */
export interface IncrementOptions<Bound = number> {
  /** Rejects a decrease to below this. Default: the lowest safe integer, if `by` is a number. */
  readonly min?: Bound | undefined
  /** Rejects an increase to above this. Default: the highest safe integer, if `by` is a number. */
  readonly max?: Bound | undefined
  /** Deletes a new key after this many seconds. An existing key keeps its expiry, if any. */
  readonly ttl?: number | undefined
}

/** Options for `delete`. */
export interface DeleteOptions {
  /**
   * Allows deleting every key that the client can see. Without this option, a range that covers all
   * keys causes a TypeError.
   */
  readonly all?: boolean | undefined
  /** Returns the deleted entries in the result's `previous` field. */
  readonly previous?: boolean | undefined
}

/** Options for `get` and `count`. */
export interface GetOptions {
  /**
   * Reads as of this revision instead of the current one. Fails with code `OUT_OF_RANGE` if the
   * revision has been compacted or does not exist yet.
   */
  readonly revision?: bigint | undefined
}

/** Options for `getAll`. */
export interface GetAllOptions extends GetOptions {
  /** The maximum number of entries to return. Default: no limit. */
  readonly limit?: number | undefined
  /** Sets the result's `count` despite a `limit`. The cluster then reads the whole range. */
  readonly count?: boolean | undefined
  /** The field to sort by. Default: `'key'`. Any other field reads the whole range. */
  readonly sort?: 'key' | 'version' | 'create' | 'mod' | 'value' | undefined
  /** Sorts in descending order. */
  readonly descending?: boolean | undefined
  /** Returns entries with empty values. */
  readonly keysOnly?: boolean | undefined
}

export interface WriteResult {
  /** The cluster's revision after the write. */
  readonly revision: bigint
  /** With `settle: true`, the members that did not confirm the write. See `SettleResult`. */
  readonly unconfirmed?: readonly string[]
}

/** The result of `put`. It also has `revision`, the revision of the write. */
export interface PutResult extends WriteResult {
  /** The overwritten entry. Null if the key is new or the `previous` option was not set. */
  readonly previous: Entry | null
}

/** The result of `delete`. It also has `revision`, the cluster's revision after the write. */
export interface DeleteResult extends WriteResult {
  /** The number of keys deleted. */
  readonly deleted: number
  /** The deleted entries. Empty unless the `previous` option was set. */
  readonly previous: readonly Entry[]
}

/** An array of entries, with metadata about the read. */
export interface Entries extends ReadonlyArray<Entry> {
  /**
   * The cluster's revision at the time of the read. Watch from `revision + 1n` to receive every
   * later change.
   */
  readonly revision: bigint
  /** Whether the range has more keys after these. */
  readonly more: boolean
  /**
   * The total number of keys in the range. Undefined for a page of `list`, and for a read that has
   * a `limit` but not `count: true`.
   */
  readonly count: number | undefined
}

export const revisionOf = ({ header }: { readonly header?: ResponseHeader }): bigint =>
  header?.revision ?? 0n

export function idOf(lease: LeaseLike): bigint {
  return typeof lease === 'bigint' ? lease : lease.id
}

function entryOf(space: KeySpace, kv: KeyValue | undefined): Entry | null {
  return kv === undefined ? null : toEntry(space, kv)
}

export function entriesOf(space: KeySpace, response: RangeResponse, count?: number): Entries {
  const entries = response.kvs.map((kv) => toEntry(space, kv))
  return Object.assign(entries, { revision: revisionOf(response), more: response.more, count })
}

/**
 * Returns an operation that creates or overwrites a key. Its result is a `PutResult`.
 *
 * ```ts
 * await q.txn().then(op.put('a', '1'), op.put('b', '2', { ttl: 600 })).commit()
 * ```
 */
export function put(key: Bytes, value: Bytes, options: PutOptions = {}): Operation<PutResult> {
  check('put', arguments, { key: BYTES, value: BYTES, options: putSettings(PUT) })
  const { lease = 0n, ttl, keepTTL, previous = false } = options
  if (keepTTL && ttl) {
    const [keep, start] = [
      put(key, value, { keepTTL, previous }),
      put(key, value, { ttl, previous }),
    ]
    return {
      kind: 'txn',
      request: (space, leaseFor) => ({
        compare: [compare(key, 'lease', '!=', 0)(space)],
        success: [{ request_put: keep.request(space, leaseFor) }],
        failure: [{ request_put: start.request(space, leaseFor) }],
      }),
      result: (space, { responses }: TxnResponse) =>
        keep.result(space, responses[0]?.response_put as never),
    }
  }
  return {
    kind: 'put',
    request: (space, leaseFor) => ({
      key: space.key(key),
      value: toBytes(value),
      lease: ttl ? leaseFor(ttl) : idOf(lease),
      prev_kv: previous,
      ...(keepTTL && { ignore_lease: true }),
    }),
    result: (space, response: PutResponse) =>
      withJSON({
        revision: revisionOf(response),
        previous: entryOf(space, response.prev_kv),
      }),
  }
}

/**
 * Returns an operation like `q.increment`. Its result is the new value. If it fails, the whole
 * transaction rejects and changes nothing.
 *
 * ```ts
 * await q.txn().then(op.increment('stock', -1, { min: 0 }), op.put('orders/7', 'ann')).commit()
 * ```
 */
export function increment(key: Bytes, by?: number, options?: IncrementOptions): Operation<number>
export function increment(
  key: Bytes,
  by: bigint,
  options?: IncrementOptions<number | bigint>,
): Operation<bigint>
export function increment(
  key: Bytes,
  by: number | bigint = 1,
  options: IncrementOptions<number | bigint> = {},
): Operation<number | bigint> {
  check('increment', arguments, incrementParameters(by))
  // The cluster must reject a result that a number would round. Afterward, it has already counted.
  const limit = typeof by === 'number' ? Number.MAX_SAFE_INTEGER : undefined
  const { min = limit && -limit, max = limit, ttl = 0 } = options
  if (min !== undefined && max !== undefined && min > max)
    invalid(`increment: min ${min} is greater than max ${max}`)
  return {
    kind: 'increment',
    request: (space): Input<IncrementRequest> => ({
      key: space.key(key),
      by: BigInt(by),
      min: min === undefined ? min : BigInt(min),
      max: max === undefined ? max : BigInt(max),
      ttl: BigInt(ttl),
    }),
    result(_, { value }: IncrementResponse) {
      if (typeof by === 'bigint') return value
      if (Number.isSafeInteger(Number(value))) return Number(value)
      // The counter was already beyond a bound, which does not stop it from moving back.
      const text = `the counter is now ${value}, which a number cannot hold. Increment by a bigint`
      throw new QuorateError('OUT_OF_RANGE', text, { outcome: 'done' })
    },
  }
}

/**
 * Returns an operation that reads a key. Its result is an `Entry`, or null if the key does not
 * exist.
 *
 * ```ts
 * const [a, b] = (await q.txn().then(op.get('a'), op.get('b')).commit()).results
 * ```
 */
export function get(key: Bytes, options: GetOptions = {}): Operation<Entry | null> {
  check('get', arguments, { key: BYTES, options: settings(GET) })
  const { revision = 0n } = options
  return {
    kind: 'range',
    request: (space) => ({ ...space.range(key), revision }),
    result: (space, { kvs: [kv] }: RangeResponse) => entryOf(space, kv),
  }
}

/**
 * Returns an operation that reads a range of keys. Its result is an `Entries` array.
 *
 * ```ts
 * await q.txn().then(op.getAll({ prefix: 'flags/' }, { limit: 10 })).commit()
 * ```
 */
export function getAll(keys: Bytes | Range, options: GetAllOptions = {}): Operation<Entries> {
  check('getAll', arguments, { keys: KEYS, options: settings(GET_ALL) })
  const { revision = 0n, limit = 0, sort, descending = false, keysOnly = false } = options
  const isCounted = limit > 0 && options.count === true
  return {
    kind: 'range',
    request: (space): Input<RangeRequest> => ({
      ...space.range(keys),
      revision,
      limit: BigInt(limit),
      sort_target: (sort?.toUpperCase() ?? 'KEY') as SortTarget,
      sort_order: descending ? 'DESCEND' : sort === undefined ? 'NONE' : 'ASCEND',
      keys_only: keysOnly,
      quorate_no_count: !isCounted,
    }),
    result(space, response: RangeResponse) {
      if (limit === 0) return entriesOf(space, response, response.kvs.length)
      return entriesOf(space, response, isCounted ? Number(response.count) : undefined)
    },
  }
}

/**
 * Returns an operation that counts the keys in a range. Its result is a number.
 *
 * ```ts
 * await q.txn().then(op.count({ prefix: 'rooms/' })).commit()
 * ```
 */
export function count(keys: Bytes | Range, options: GetOptions = {}): Operation<number> {
  check('count', arguments, { keys: KEYS, options: settings(GET) })
  const { revision = 0n } = options
  return {
    kind: 'range',
    request: (space) => ({ ...space.range(keys), revision, count_only: true }),
    result: (_, response: RangeResponse) => Number(response.count),
  }
}

/**
 * Returns an operation that deletes a key or a range. Its result is a `DeleteResult`. Throws a
 * `TypeError` if the range covers all keys and the `all` option is not set.
 *
 * ```ts
 * await q.txn().then(op.delete('a'), op.delete({ prefix: 'tmp/' })).commit()
 * ```
 */
function remove(keys: Bytes | Range, options: DeleteOptions = {}): Operation<DeleteResult> {
  check('delete', arguments, { keys: KEYS, options: settings(DELETE) })
  const { previous = false, all = false } = options
  const range = copyOf(keys)
  // `all` is passed separately from `keys`, so that untrusted input in `keys` cannot set it.
  if (!all && coversAll(range))
    invalid('delete: this range covers all keys. To delete them, pass the option { all: true }')
  return {
    kind: 'delete_range',
    request: (space) => ({ ...space.range(range), prev_kv: previous }),
    result: (space, response: DeleteRangeResponse) =>
      withJSON({
        revision: revisionOf(response),
        deleted: Number(response.deleted),
        previous: response.prev_kvs.map((kv) => toEntry(space, kv)),
      }),
  }
}

export { remove as delete }

const RESULTS = { '==': 'EQUAL', '!=': 'NOT_EQUAL', '<': 'LESS', '>': 'GREATER' } as const
const FIELDS = {
  value: 'value',
  version: 'version',
  create: 'create_revision',
  mod: 'mod_revision',
  lease: 'lease',
} as const

/**
 * Returns a condition that compares a field of `key` with `operand`. Pass a string or `Uint8Array`
 * for the target `'value'`, and a number or bigint for the other targets.
 *
 * If the key does not exist, its numeric fields are 0 and every comparison of its value is false.
 * For example, `op.compare('a', 'version', '==', 0)` is true if `a` does not exist.
 *
 * ```ts
 * await q.put('limits', next, { if: op.compare('limits', 'mod', '==', old.revision) })
 * ```
 */
export function compare(
  key: Bytes,
  target: CompareTarget,
  operator: CompareOperator,
  operand: Bytes | bigint | number,
): Condition {
  const numberRule =
    typeof operand === 'number' ? integer(0) : target === 'lease' ? INT64 : REVISION
  check('compare', arguments, {
    key: BYTES,
    target: oneOf(...Object.keys(FIELDS)),
    operator: oneOf(...Object.keys(RESULTS)),
    value: target === 'value' ? BYTES : numberRule,
  })
  const value =
    typeof operand === 'bigint' || typeof operand === 'number' ? BigInt(operand) : toBytes(operand)
  return (space) => ({
    key: space.key(key),
    target: target.toUpperCase() as Uppercase<CompareTarget>,
    result: RESULTS[operator],
    [FIELDS[target]]: value,
  })
}
