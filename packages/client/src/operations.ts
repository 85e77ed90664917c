/**
 * What is done to keys, as values: `q.put(…)` carries one out at once, a transaction several
 * together.
 *
 * ```ts
 * import { op } from '@quorate/client'
 * await q.if('rooms/12', 'version', '==', 0).then(op.put('rooms/12', 'ann')).commit()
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
  integer,
  invalid,
  KEYS,
  oneOf,
  PUT,
  REVISION,
  settings,
} from './check.ts'
import { Entry } from './entry.ts'
import type {
  Compare,
  DeleteRangeResponse,
  KeyValue,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  SortTarget,
} from './generated/messages.ts'
import { type Bytes, coversAll, type KeySpace, type Range, toBytes } from './keys.ts'
import type { Input } from './wire.ts'

/** One operation on keys, not carried out yet. */
export interface Operation<T> {
  /** Its name in a transaction. */
  readonly kind: 'range' | 'put' | 'delete_range' | 'txn'
  request(space: KeySpace): object
  result(space: KeySpace, response: never): T
}

/** What must be true of a key for a write to be done: see `compare`. */
export type Condition = (space: KeySpace) => Input<Compare>

export type Column = 'value' | 'version' | 'create' | 'mod' | 'lease'
export type Operator = '==' | '!=' | '<' | '>'

/** A lease, or its id. */
export type LeaseLike = bigint | { readonly id: bigint }

export interface PutOptions {
  /** The key ends with this lease. */
  readonly lease?: LeaseLike | undefined
  /** Answer with what was there before. */
  readonly previous?: boolean | undefined
}

export interface DeleteOptions {
  /** Allows a range that covers every key the client can see. Without it, that is a TypeError. */
  readonly all?: boolean | undefined
  /** Answer with what was there before. */
  readonly previous?: boolean | undefined
}

export interface GetOptions {
  /** As it was at this revision. */
  readonly revision?: bigint | undefined
}

export interface GetAllOptions extends GetOptions {
  /** So many keys at most. */
  readonly limit?: number | undefined
  /** By what they are sorted; by key, if this is left out. */
  readonly sort?: 'key' | 'version' | 'create' | 'mod' | 'value' | undefined
  /** The last one first. */
  readonly descending?: boolean | undefined
  /** Without values. */
  readonly keysOnly?: boolean | undefined
}

export interface Written {
  /** The revision at which it is done. */
  readonly revision: bigint
}

export interface PutResult extends Written {
  /** What was there before, if that was asked for; null: nothing. */
  readonly previous: Entry | null
}

export interface DeleteResult extends Written {
  /** How many keys were there. */
  readonly deleted: number
  /** What was there before, if that was asked for. */
  readonly previous: readonly Entry[]
}

/** Entries, and what is true of them together. */
export interface Entries extends ReadonlyArray<Entry> {
  /** The cluster's revision when they were read: a watch from the next one on misses nothing. */
  readonly revision: bigint
  /** How many keys there are, those beyond the limit too. */
  readonly count: number
}

export const revisionOf = ({ header }: { readonly header?: ResponseHeader }): bigint =>
  header?.revision ?? 0n

export function idOf(lease: LeaseLike): bigint {
  return typeof lease === 'bigint' ? lease : lease.id
}

function entryOf(space: KeySpace, kv: KeyValue | undefined): Entry | null {
  return kv === undefined ? null : new Entry(space, kv)
}

export function entriesOf(space: KeySpace, response: RangeResponse): Entries {
  const entries = response.kvs.map((kv) => new Entry(space, kv))
  return Object.assign(entries, { revision: revisionOf(response), count: Number(response.count) })
}

/**
 * Puts a key.
 *
 * ```ts
 * await q.txn().then(op.put('a', '1'), op.put('b', '2')).commit()
 * ```
 */
export function put(key: Bytes, value: Bytes, options: PutOptions = {}): Operation<PutResult> {
  check('put', arguments, { key: BYTES, value: BYTES, options: settings(PUT) })
  const { lease = 0n, previous = false } = options
  return {
    kind: 'put',
    request: (space) => ({
      key: space.key(key),
      value: toBytes(value),
      lease: idOf(lease),
      prev_kv: previous,
    }),
    result: (space, response: PutResponse) => ({
      revision: revisionOf(response),
      previous: entryOf(space, response.prev_kv),
    }),
  }
}

/**
 * Reads a key.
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
 * Reads several keys.
 *
 * ```ts
 * await q.txn().then(op.getAll({ prefix: 'flags/' }, { limit: 10 })).commit()
 * ```
 */
export function getAll(keys: Bytes | Range, options: GetAllOptions = {}): Operation<Entries> {
  check('getAll', arguments, { keys: KEYS, options: settings(GET_ALL) })
  const { revision = 0n, limit = 0, sort, descending = false, keysOnly = false } = options
  return {
    kind: 'range',
    request: (space): Input<RangeRequest> => ({
      ...space.range(keys),
      revision,
      limit: BigInt(limit),
      sort_target: (sort?.toUpperCase() ?? 'KEY') as SortTarget,
      sort_order: descending ? 'DESCEND' : sort === undefined ? 'NONE' : 'ASCEND',
      keys_only: keysOnly,
    }),
    result: entriesOf,
  }
}

/**
 * Counts keys.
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
 * Deletes one key, or several.
 *
 * ```ts
 * await q.txn().then(op.delete('a'), op.delete({ prefix: 'tmp/' })).commit()
 * ```
 */
function remove(keys: Bytes | Range, options: DeleteOptions = {}): Operation<DeleteResult> {
  check('delete', arguments, { keys: KEYS, options: settings(DELETE) })
  const { previous = false, all = false } = options
  const range = copyOf(keys)
  // The option is a separate argument, so that untrusted input in `keys` cannot supply it.
  if (!all && coversAll(range))
    invalid('delete: this range covers all keys. To delete them, pass the option { all: true }')
  return {
    kind: 'delete_range',
    request: (space) => ({ ...space.range(range), prev_kv: previous }),
    result: (space, response: DeleteRangeResponse) => ({
      revision: revisionOf(response),
      deleted: Number(response.deleted),
      previous: response.prev_kvs.map((kv) => new Entry(space, kv)),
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
 * A condition. All columns but the value of a key that is not there are 0:
 * `compare('a', 'version', '==', 0)` is true where there is no `a`.
 *
 * ```ts
 * await q.put('limits', next, { if: op.compare('limits', 'mod', '==', old.revision) })
 * ```
 */
export function compare(
  key: Bytes,
  column: Column,
  operator: Operator,
  to: Bytes | bigint | number,
): Condition {
  const number = typeof to === 'number' ? integer(0) : column === 'lease' ? INT64 : REVISION
  check('compare', arguments, {
    key: BYTES,
    column: oneOf(...Object.keys(FIELDS)),
    operator: oneOf(...Object.keys(RESULTS)),
    value: column === 'value' ? BYTES : number,
  })
  const value = typeof to === 'bigint' || typeof to === 'number' ? BigInt(to) : toBytes(to)
  return (space) => ({
    key: space.key(key),
    target: column.toUpperCase() as Uppercase<Column>,
    result: RESULTS[operator],
    [FIELDS[column]]: value,
  })
}
