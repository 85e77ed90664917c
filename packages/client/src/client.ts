import {
  BOOLEAN,
  BYTES,
  CALL,
  CALL_OPTIONS,
  COMMIT,
  check,
  copyOf,
  DELETE,
  FUNCTION,
  GET,
  GET_ALL,
  incrementParameters,
  integer,
  invalid,
  is,
  KEYS,
  message,
  oneOf,
  optional,
  PUT,
  putSettings,
  RANGE,
  REVISION,
  SIGNAL,
  settings,
} from './base/check.ts'
import { QuorateError } from './base/errors.ts'
import type { Bytes, KeySpace, Range } from './base/keys.ts'
import type { Fields, Input, Rpc } from './base/wire.ts'
import { CACHED_OPTIONS, PrefixCache } from './cache/cached.ts'
import { Mirror, type MirrorOptions } from './cache/mirror.ts'
import { type SettleOptions, type SettleResult, settle, settleWrite } from './cache/settle.ts'
import type { CachedOptions } from './cache/snapshot.ts'
import { CONFIG_PARAMETERS, Config, type ConfigOptions } from './config/config.ts'
import type { ConfigDefinition } from './config/types.ts'
import { Election } from './coordination/election.ts'
import { grantLease, type Lease } from './coordination/lease.ts'
import { acquire, LOCK_OPTIONS, type LockHandle, type LockOptions } from './coordination/lock.ts'
import { Compact, DeleteRange, Put, Range as RangeCall, Txn } from './generated/rpcs.ts'
import { GetQuery } from './kv/entry.ts'
import { callWithTTLs, type LeaseFor } from './kv/grant.ts'
import {
  HISTORY_OPTIONS,
  type HistoryOptions,
  type HistoryPage,
  history,
  ROLLBACK_OPTIONS,
  type RollbackOptions,
  type RollbackResult,
  rollback,
} from './kv/history.ts'
import { KeyIterator, type ListOptions } from './kv/list.ts'
import { readNearby } from './kv/nearby.ts'
import * as op from './kv/operations.ts'
import { stm, type TransactionContext } from './kv/stm.ts'
import { CONDITIONS, type CommitOptions, type RunOperation, Transaction } from './kv/transaction.ts'
import { startWatch, type Watcher, type WatchOptions } from './kv/watch.ts'
import type { Caller, CallOptions, ReadOptions } from './transport/caller.ts'
import type { Listener, Stream } from './transport/transport.ts'

/** Options for writes. */
export interface WriteOptions extends CommitOptions {
  /**
   * A condition from `op.compare()` or `lock.guard()`, or a non-empty array of them. If any is
   * false, the write is not applied and the call rejects with reason `conditionFailed`.
   */
  readonly if?: op.Condition | readonly op.Condition[] | undefined
}

/** The operations that can be sent without a transaction. */
const RPCS = { range: RangeCall, put: Put, delete_range: DeleteRange, txn: Txn } as const

const READ = {
  ...CALL,
  consistency: oneOf('linearizable', 'sequential', 'serializable'),
  minRevision: REVISION,
}
const WRITE = { ...COMMIT, if: CONDITIONS }
const GET_OPTIONS = settings({ ...GET, ...READ })
const GET_ALL_OPTIONS = settings({ ...GET_ALL, ...READ })
const LIST_OPTIONS = settings({ ...GET, pageSize: integer(1), keysOnly: BOOLEAN, ...READ })
const PUT_OPTIONS = putSettings({ ...PUT, ...WRITE })
const DELETE_OPTIONS = settings({ ...DELETE, ...WRITE })
const WATCH_OPTIONS = settings({
  signal: SIGNAL,
  startRevision: REVISION,
  only: oneOf('put', 'delete'),
  previous: BOOLEAN,
})
const LISTENER = is(
  'an object with onMessage and onEnd',
  (value) => typeof value?.onMessage === 'function' && typeof value.onEnd === 'function',
)
const RPC = is('an RPC from @quorate/client/rpc', (rpc) => rpc?.path && rpc.request)

/**
 * A client for a Quorate or etcd cluster, returned by `connect`. Keys are relative to the client's
 * `prefix`, if it has one. A failed call rejects with a `QuorateError`, and an invalid argument
 * causes a `TypeError`.
 */
export class Client {
  readonly #caller: Caller
  readonly #space: KeySpace

  constructor(caller: Caller, space: KeySpace) {
    this.#caller = caller
    this.#space = space
  }

  /** The latest revision that this client has seen in a response. 0n before the first call. */
  get revision(): bigint {
    return this.#caller.revision
  }

  /**
   * Reads a key. Resolves to its `Entry`, or to null if the key does not exist. Chain `.text()` or
   * `.json()` to get only the value.
   *
   * ```ts
   * const flag = await q.get('flags/dark') // null, or { value, text(), json(), revision, ... }
   * const limits = await q.get('limits').json<Limits>()
   * ```
   */
  get(key: Bytes, options: op.GetOptions & ReadOptions = {}): GetQuery {
    return new GetQuery((resolve) => {
      check('get', arguments, { key: BYTES, options: GET_OPTIONS })
      resolve(this.#read(op.get(key, { revision: options.revision }), options))
    })
  }

  /**
   * Reads a range of keys in one call. Resolves to an array of entries, sorted by key by default.
   * For a large range, use `list`.
   *
   * ```ts
   * for (const flag of await q.getAll({ prefix: 'flags/' })) console.log(flag.key, flag.text())
   * ```
   */
  getAll(keys: Range, options: op.GetAllOptions & ReadOptions = {}): Promise<op.Entries> {
    if (arguments.length < 1) invalid('getAll: missing range. Use getAll({ prefix })')
    return asPromise(() => {
      check('getAll', arguments, { keys: RANGE, options: GET_ALL_OPTIONS })
      const { signal, timeout, consistency, minRevision, ...rangeOptions } = options
      return this.#read(op.getAll(keys, rangeOptions), options)
    })
  }

  /**
   * Iterates over a range of any size in key order, fetching one page per call. All pages are read
   * at the same revision. If that revision is compacted before the last page is read, the iterator
   * throws a `QuorateError` with code `OUT_OF_RANGE`.
   *
   * ```ts
   * for await (const user of q.list({ prefix: 'users/' })) await visit(user.json())
   * for await (const page of q.list({ prefix: 'users/' }, { pageSize: 100 }).pages())
   *   console.log(page.length)
   * ```
   */
  list(keys: Range, options: ListOptions = {}): KeyIterator {
    check('list', arguments, { keys: RANGE, options: LIST_OPTIONS })
    return new KeyIterator(this.#caller, this.#space, copyOf(keys), options)
  }

  /**
   * Returns the number of keys in a range.
   *
   * ```ts
   * const rooms = await q.count({ prefix: 'rooms/' })
   * ```
   */
  async count(keys: Range, options: op.GetOptions & ReadOptions = {}): Promise<number> {
    check('count', arguments, { keys: RANGE, options: GET_OPTIONS })
    return this.#read(op.count(keys, { revision: options.revision }), options)
  }

  /**
   * Creates or overwrites a key. Resolves to `{ revision, previous }`. The value must be a string
   * or a `Uint8Array`, so serialize objects with `JSON.stringify`.
   *
   * ```ts
   * const { revision } = await q.put('flags/dark', 'true')
   * await q.put('invites/42', 'pending', { ttl: 3600 }) // expires after an hour
   * await q.put('invites/42', 'opened', { keepTTL: true }) // still expires at that time
   * ```
   */
  put(key: Bytes, value: Bytes, options: op.PutOptions & WriteOptions = {}): Promise<op.PutResult> {
    if (arguments.length < 2) invalid('put: missing value. Use put(key, value)')
    return asPromise(() => {
      check('put', arguments, { key: BYTES, value: BYTES, options: PUT_OPTIONS })
      const { lease, ttl, keepTTL, previous } = options
      const operation = op.put(key, value, { lease, ttl, keepTTL, previous })
      return this.#settling(options, () => this.#write(operation, options))
    })
  }

  /**
   * Adds `by` (default: 1) to a decimal 64-bit integer, and resolves to the new value, which has
   * the type of `by`. A missing key counts as 0. Concurrent increments never conflict. Rejects with
   * reason `counterOutOfBounds`, `counterOverflow` or `notAnInteger`. etcd does not support it.
   *
   * ```ts
   * const left = await q.increment('stock', -1, { min: 0 })
   * ```
   */
  increment(key: Bytes, by?: number, options?: op.IncrementOptions & WriteOptions): Promise<number>
  increment(
    key: Bytes,
    by: bigint,
    options?: op.IncrementOptions<number | bigint> & WriteOptions,
  ): Promise<bigint>
  async increment(
    key: Bytes,
    by?: number | bigint,
    options: op.IncrementOptions<number | bigint> & WriteOptions = {},
  ): Promise<number | bigint> {
    check('increment', arguments, incrementParameters(by, WRITE))
    const { min, max, ttl } = options
    const result = await this.#write(op.increment(key, by as bigint, { min, max, ttl }), options)
    const { cluster, revision } = this.#caller
    if (options.settle) await settle(this.#caller, revision, options, { cluster, result })
    return result
  }

  /**
   * Deletes a key or a range. Resolves to `{ revision, deleted, previous }`, where `deleted` is the
   * number of keys removed. Deleting a key that does not exist is not an error.
   *
   * An object is treated as a range, so check that a key from untrusted input is a string. A range
   * that covers all keys requires the `all` option.
   *
   * ```ts
   * const { deleted } = await q.delete('flags/dark')
   * await q.delete({ prefix: 'tmp/' })
   * await q.delete({ prefix: '' }, { all: true })
   * ```
   */
  delete(
    keys: Bytes | Range,
    options: op.DeleteOptions & WriteOptions = {},
  ): Promise<op.DeleteResult> {
    if (arguments.length < 1) invalid('delete: missing key. Use delete(key) or delete({ prefix })')
    return asPromise(() => {
      check('delete', arguments, { keys: KEYS, options: DELETE_OPTIONS })
      const { previous, all } = options
      const operation = op.delete(keys, { previous, all })
      return this.#settling(options, () => this.#write(operation, options))
    })
  }

  /**
   * Starts building a transaction, which applies several operations atomically at one revision.
   * Nothing is sent until you call `commit()`.
   *
   * ```ts
   * await q.txn().then(op.put('a', '1'), op.delete('b')).commit()
   * ```
   */
  txn(): Transaction {
    check('txn', arguments, {})
    const run: RunOperation = (operation, options = {}) =>
      this.#settling(options, () => this.#run(operation, options))
    return new Transaction(run, [], [], [])
  }

  /**
   * Waits until every cached read that starts afterward, in any process, sees `revision` or a later
   * one, unless its reader is in an outage. Use it after a `SettleError`, or to settle several
   * writes at once.
   *
   * This takes the cluster's cache lifetime plus about 2 seconds, and 27 seconds more if a member
   * is missing. `timeout` only limits the wait for the cluster's first response. Use `signal` to
   * end the whole wait. Rejects with a `SettleError`.
   *
   * ```ts
   * await q.put('flags/a', 'true')
   * const { revision } = await q.put('flags/b', 'true')
   * await q.settle(revision)
   * ```
   */
  async settle(revision: bigint, options: SettleOptions = {}): Promise<SettleResult> {
    check('settle', arguments, {
      revision: REVISION,
      options: settings({ ...CALL, onProgress: FUNCTION }),
    })
    return settle(this.#caller, revision, options)
  }

  /**
   * Watches a key or a range for changes. Resolves when the watch is active: it then delivers every
   * later change, by any client, once and in order. After a lost connection or a member failure, it
   * resumes by itself. Rejects if it cannot start within the client's `timeout`. See `Watcher` for
   * the errors that end a watch.
   *
   * ```ts
   * for await (const { key, entry } of await q.watch({ prefix: 'flags/' })) {
   *   if (entry === null) flags.delete(key)
   *   else flags.set(key, entry.text())
   * }
   * ```
   */
  watch(keys: Bytes | Range, options: WatchOptions = {}): Promise<Watcher> {
    check('watch', arguments, { keys: KEYS, options: WATCH_OPTIONS })
    const starting = startWatch(this.#caller, this.#space, keys, options)
    const onMissingAwait = (): never => {
      starting.then(
        (watcher) => watcher.close(),
        () => {},
      )
      return invalid('watch: missing await. Use for await (const change of await q.watch(key))')
    }
    return Object.assign(starting, { [Symbol.asyncIterator]: onMissingAwait })
  }

  /**
   * Loads all keys under a prefix into memory and keeps them up to date with a watch. Resolves when
   * the initial load is complete. Reads from the mirror are synchronous, and typically lag the
   * cluster by milliseconds.
   *
   * ```ts
   * const flags = await q.mirror('flags/')
   * flags.get('flags/dark')?.text()
   * ```
   */
  async mirror(prefix: Bytes, options: MirrorOptions = {}): Promise<Mirror> {
    check('mirror', arguments, {
      prefix: BYTES,
      options: settings({ signal: SIGNAL, onChange: FUNCTION }),
    })
    const mirror = new Mirror(this.#caller, this.#space, prefix, options)
    await mirror.start()
    return mirror
  }

  /**
   * Grants a lease with a time to live of `ttl` seconds (default: 30), and renews it in the
   * background until it is revoked. Keys attached to the lease are deleted when it is revoked, or
   * when it expires because the client has stopped renewing it.
   *
   * ```ts
   * await using lease = await q.lease(10)
   * await q.put(`servers/${host}`, url, { lease })
   * ```
   */
  async lease(ttl?: number, options?: CallOptions): Promise<Lease> {
    check('lease', arguments, { ttl: optional(integer(1)), options: CALL_OPTIONS })
    return grantLease(this.#caller, ttl, options)
  }

  /**
   * Creates an in-memory cache for a prefix that is read often, such as feature flags. Reads are
   * served from memory, and refresh the cache from the nearest member in the background. Unlike
   * `mirror`, it does not keep a watch open.
   *
   * ```ts
   * const flags = q.cached('flags/')
   * if ((await flags.get('flags/dark').text()) === 'true') render()
   * ```
   */
  cached(prefix: Bytes, options: CachedOptions = {}): PrefixCache {
    check('cached', arguments, { prefix: BYTES, options: CACHED_OPTIONS })
    return new PrefixCache(this.#caller, this.#space, prefix, options)
  }

  /**
   * Creates a typed configuration that is read from memory. This call does no I/O, so make it once,
   * at module scope.
   *
   * ```ts
   * import { defineConfig } from '@quorate/client'
   * import * as z from 'zod'
   *
   * const fields = { checkout: z.boolean() }
   * const config = q.config(defineConfig('app/', { fields, fallback: { checkout: false } }))
   * const { checkout } = await config.get()
   * ```
   */
  config<Input, Output>(
    definition: ConfigDefinition<Input, Output>,
    options: ConfigOptions = {},
  ): Config<Input, Output> {
    check('config', arguments, CONFIG_PARAMETERS)
    const keys = this.namespace(definition.prefix)
    return new Config({ definition, keys, space: keys.#space, caller: this.#caller }, options)
  }

  /**
   * Acquires a distributed lock, waiting until it is available. Waiters acquire the lock in the
   * order they requested it. Rejects with code `DEADLINE_EXCEEDED` if `timeout` passes first, and
   * with reason `lockNameInUse` if a key under `name/` that is not a waiter would block the lock.
   *
   * A holder can lose the lock if its lease expires, so make writes conditional on `lock.guard()`.
   *
   * ```ts
   * await using lock = await q.lock('report')
   * await q.put('report', await write(lock.lost), { if: lock.guard() })
   * ```
   */
  async lock(name: Bytes, options: LockOptions = {}): Promise<LockHandle> {
    check('lock', arguments, { name: BYTES, options: LOCK_OPTIONS })
    return acquire(this.#caller, this.#space.within(name), '', options, true) as Promise<LockHandle>
  }

  /**
   * Acquires a lock without waiting. Resolves to null if the lock is already held.
   *
   * ```ts
   * await using lock = await q.tryLock('nightly')
   * if (lock !== null) await nightly(lock)
   * ```
   */
  async tryLock(name: Bytes, options: LockOptions = {}): Promise<LockHandle | null> {
    check('tryLock', arguments, { name: BYTES, options: LOCK_OPTIONS })
    return acquire(this.#caller, this.#space.within(name), '', options, false)
  }

  /**
   * Returns the leader election with this name. Use it to campaign or to find the current leader.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('me')
   * ```
   */
  election(name: Bytes): Election {
    check('election', arguments, { name: BYTES })
    return new Election(this.#caller, this.#space.within(name))
  }

  /**
   * Runs `work` as an optimistic transaction (software transactional memory) and resolves to its
   * result. Writes are buffered, then committed atomically if none of the keys that `work` read
   * have changed. On a conflict `work` runs again, so it should have no other side effects.
   *
   * `work` reads from the nearest member, so it may see old data. Its result or error reaches you
   * only if its reads were current, even if it writes nothing.
   *
   * Rejects with code `ABORTED` if conflicts continue until `timeout`.
   *
   * ```ts
   * await q.stm(async (tx) => {
   *   const owner = await tx.get('rooms/12')
   *   if (owner) tx.put('rooms/14', owner.value)
   * })
   * ```
   */
  async stm<T>(
    work: (tx: TransactionContext) => T | Promise<T>,
    options: CallOptions = {},
  ): Promise<T> {
    check('stm', arguments, { work: FUNCTION, options: CALL_OPTIONS })
    return stm(this.#caller, this.#space, work, options)
  }

  /**
   * Lists the changes to a key or a range, newest first, with the time, user and message of each
   * revision. Resolves to one page. etcd does not support this call.
   *
   * ```ts
   * const { revisions } = await q.history({ prefix: 'flags/' }, { limit: 10 })
   * for (const { user, message, changes } of revisions) console.log(user, message, changes.length)
   * ```
   */
  async history(keys: Bytes | Range, options: HistoryOptions = {}): Promise<HistoryPage> {
    check('history', arguments, { keys: KEYS, options: HISTORY_OPTIONS })
    return history(this.#caller, this.#space, keys, options)
  }

  /**
   * Restores a key or a range to its content at `revision`, atomically and as one new revision.
   * Keys that were created since then are deleted. Keys that have a lease, or had one then, are
   * skipped. If the call is rejected, no key is changed. etcd does not support this call.
   *
   * ```ts
   * const { revision } = await q.put('flags/dark', 'true')
   * await q.rollback({ prefix: 'flags/' }, revision - 1n, { message: 'broke the checkout' })
   * ```
   */
  async rollback(
    keys: Bytes | Range,
    revision: bigint,
    options: RollbackOptions = {},
  ): Promise<RollbackResult> {
    check('rollback', arguments, { keys: KEYS, revision: REVISION, options: ROLLBACK_OPTIONS })
    const run = () => rollback(this.#caller, this.#space, keys, revision, options)
    return options.dryRun ? run() : this.#settling(options, run)
  }

  /**
   * Discards the history before `revision`, for all keys in the cluster. Current values are kept.
   * Reads and watches at earlier revisions then fail with code `OUT_OF_RANGE`. If `physical` is
   * true, the call waits until the old versions are removed from storage.
   *
   * ```ts
   * await q.compact(q.revision)
   * ```
   */
  async compact(
    revision: bigint,
    options: CallOptions & { readonly physical?: boolean | undefined } = {},
  ): Promise<void> {
    check('compact', arguments, {
      revision: REVISION,
      options: settings({ physical: BOOLEAN, ...CALL }),
    })
    const { physical = false } = options
    await this.#caller.call(Compact, { revision, physical }, options)
  }

  /**
   * Returns a client that adds `prefix` to every key that it sends, and strips it from every key
   * that it returns. Both clients share their connections, so closing one closes the other.
   *
   * ```ts
   * const flags = q.namespace('flags/')
   * await flags.put('dark', 'true') // writes the key flags/dark
   * ```
   */
  namespace(prefix: Bytes): Client {
    check('namespace', arguments, { prefix: BYTES })
    return new Client(this.#caller, this.#space.within(prefix))
  }

  /**
   * Calls an etcd RPC directly, for operations that have no method of their own. Messages use
   * etcd's field names, with `Uint8Array` for bytes and `bigint` for 64-bit integers. The client's
   * prefix is not applied.
   *
   * ```ts
   * import { MemberList } from '@quorate/client/rpc'
   *
   * const { members } = await q.call(MemberList, {})
   * ```
   */
  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    options?: CallOptions,
  ): Promise<Response> {
    const fields = message(rpc?.request as Fields)
    check('call', arguments, { rpc: RPC, request: fields, options: CALL_OPTIONS })
    return this.#caller.call(rpc, request, options)
  }

  /**
   * Opens a streaming etcd RPC directly, such as a snapshot. The stream is not retried, and ends
   * when its connection does.
   */
  async open<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    signal: AbortSignal,
    listener: Listener<Response>,
  ): Promise<Stream<Request>> {
    const fields = message(rpc?.request as Fields)
    check('open', arguments, { rpc: RPC, request: fields, signal: SIGNAL, listener: LISTENER })
    const { send, close } = await this.#caller.open(rpc, request, signal, listener)
    const checked = (next: Input<Request>): void => {
      fields(next, 'send: request')
      send?.(next)
    }
    return { send: send && checked, close }
  }

  /**
   * Closes the client's watches and mirrors, and stops renewing its leases, so any locks
   * that it holds are lost. You do not need to close a client that uses none of these.
   *
   * ```ts
   * q.close()
   * ```
   */
  close(): void {
    this.#caller.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  async #run<T>(operation: op.Operation<T>, options?: CommitOptions): Promise<T> {
    const rpc: Rpc<never, never> = RPCS[operation.kind as keyof typeof RPCS] as never
    const request = (leaseFor: LeaseFor) => ({
      ...operation.request(this.#space, leaseFor),
      ...(options?.message && { quorate_message: options.message }),
    })
    const response = await callWithTTLs(this.#caller, rpc, request as never, options)
    return operation.result(this.#space, response)
  }

  async #read<T>(operation: op.Operation<T>, options: ReadOptions): Promise<T> {
    const { consistency, signal, timeout } = options
    const { minRevision = consistency === 'sequential' ? this.revision : undefined } = options
    const mayBeStale = minRevision !== undefined || consistency === 'serializable'
    if (consistency === 'linearizable' || !mayBeStale) return this.#run(operation, options)
    const caller = this.#caller
    const range = operation.request(this.#space, () => 0n)
    const request = (serializable: boolean) => ({ ...range, serializable })
    const floor = { cluster: caller.cluster, revision: minRevision ?? 0n }
    // Wait for as long as possible, because the caller may know that there is no quorum.
    const context = { signal, timeout, patienceMs: Number.POSITIVE_INFINITY }
    const response = minRevision
      ? (await readNearby(caller, RangeCall, request, floor, context)).response
      : await caller.call(RangeCall, request(true), context)
    return operation.result(this.#space, response as never)
  }

  /** Runs `write`, and then settles it if the options ask for that. */
  #settling<T>(options: CommitOptions, write: () => Promise<T>): Promise<T> {
    return options.settle ? settleWrite(this.#caller, write, options) : write()
  }

  async #write<T>(operation: op.Operation<T>, options: WriteOptions): Promise<T> {
    if (!options.if && operation.kind in RPCS) return this.#run(operation, options)
    const txn = this.txn().then(operation)
    const { succeeded, results } = await this.#run(options.if ? txn.if(options.if) : txn, options)
    if (succeeded) return results[0]
    throw new QuorateError('FAILED_PRECONDITION', "the write's condition is false", {
      reason: 'conditionFailed',
    })
  }
}

/**
 * Turns an exception into a rejected promise, for methods that throw at once only if an argument is
 * missing. If they were `async`, a chained call as in the `etcd3` package, `q.put(k).value(v)`,
 * would hide the error in a rejection that the caller cannot handle.
 */
async function asPromise<T>(run: () => Promise<T>): Promise<T> {
  return run()
}
