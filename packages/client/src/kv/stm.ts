/** Software transactional memory: runs a function against one revision and retries on conflict. */

import { BYTES, check, EXPIRY, invalid, putSettings } from '../base/check.ts'
import { QuorateError } from '../base/errors.ts'
import { type Bytes, KeySpace, toBytes } from '../base/keys.ts'
import { sleep, stopwatch } from '../base/time.ts'
import { Txn } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import { type Entry, toEntry } from './entry.ts'
import { callWithTTLs, type LeaseFor } from './grant.ts'
import { idOf, type PutOptions, put, delete as remove } from './operations.ts'
import { type KeyState, ReadSet } from './read-set.ts'
import { requestsOf } from './transaction.ts'

type Expiry = Omit<PutOptions, 'previous'>

interface Write extends KeyState {
  /** The options of a buffered put. */
  readonly expiry?: Expiry
}

/**
 * The `tx` argument of a `q.stm` callback. It tracks the reads of one attempt and buffers its
 * writes until the commit.
 */
export class TransactionContext {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #options: CallOptions
  readonly #reads: ReadSet
  /** Indexed like the reads. */
  readonly #writes = new Map<string, Write>()

  constructor(caller: Caller, space: KeySpace, options: CallOptions, reads: ReadSet) {
    this.#caller = caller
    this.#space = space
    this.#options = options
    this.#reads = reads
  }

  /**
   * Returns the entry for `key`, or null if the key does not exist. If this attempt has written the
   * key, the read sees that write, but not yet its revision or the lease for its `ttl`. All other
   * keys are read at the same revision as the attempt's first read, which may be out of date.
   *
   * ```ts
   * await q.stm(async (tx) => (await tx.get('stock'))?.text())
   * ```
   */
  async get(key: Bytes): Promise<Entry | null> {
    check('get', arguments, { key: BYTES })
    const fullKey = this.#space.key(key)
    const state = this.#writes.get(fullKey.join()) ?? (await this.#reads.get(fullKey))
    return state.kv === undefined ? null : toEntry(this.#space, state.kv)
  }

  /**
   * Buffers a put, which is applied when the transaction commits. A `ttl` counts from the commit.
   * To update a key that expires, pass `keepTTL`. Otherwise it becomes permanent.
   *
   * ```ts
   * await q.stm((tx) => tx.put('stock', '12'))
   * ```
   */
  put(key: Bytes, value: Bytes, options: Omit<PutOptions, 'previous'> = {}): void {
    check('put', arguments, { key: BYTES, value: BYTES, options: putSettings(EXPIRY) })
    const fullKey = this.#space.key(key)
    const name = fullKey.join()
    const before = this.#writes.get(name) ?? this.#reads.keys.get(name)
    const expiry = options.keepTTL ? this.#keptExpiry(name, options.ttl) : { ...options }
    const lease = idOf((options.keepTTL ? before?.kv : options)?.lease ?? 0n)
    const unsetFields = { create_revision: 0n, mod_revision: 0n, version: 0n }
    const kv = { ...unsetFields, key: fullKey, value: toBytes(value), lease }
    this.#writes.set(name, { key: fullKey, kv, expiry })
  }

  /**
   * Buffers a delete, which is applied when the transaction commits.
   *
   * ```ts
   * await q.stm((tx) => tx.delete('stock'))
   * ```
   */
  delete(key: Bytes): void {
    check('delete', arguments, { key: BYTES })
    const fullKey = this.#space.key(key)
    this.#writes.set(fullKey.join(), { key: fullKey, kv: undefined })
  }

  /** Commits the buffered writes, if any. Returns false if the reads were out of date. */
  async commit(): Promise<boolean> {
    if (this.#reads.isLost) return false
    if (this.#writes.size === 0) return this.#reads.validate()
    const writes = Array.from(this.#writes.values(), ({ key, kv, expiry }) =>
      kv === undefined ? remove(key) : put(key, kv.value, expiry),
    )
    const request = (leaseFor: LeaseFor) => ({
      compare: this.#reads.unchanged(),
      // The keys already have the client's prefix.
      success: requestsOf(writes, new KeySpace(toBytes('')), leaseFor),
    })
    const response = await callWithTTLs(this.#caller, Txn, request, this.#options)
    this.#reads.confirm(response)
    return response.succeeded
  }

  /** Returns the options for a put with `keepTTL`, given what this attempt knows about the key. */
  #keptExpiry(name: string, ttl: number | undefined): Expiry {
    const written = this.#writes.get(name)
    // The commit fails if a key has expired since it was read, so it needs no spare lease.
    if (!written)
      return { keepTTL: true, ttl: this.#reads.keys.get(name)?.kv?.lease ? undefined : ttl }
    const { kv, expiry = {} } = written
    if (!kv && !ttl) invalid('put: keepTTL needs ttl, because the transaction has deleted the key')
    return kv?.lease || expiry.ttl ? expiry : { keepTTL: expiry.keepTTL, ttl }
  }
}

/** Reports whether an error says nothing about the data, or makes another attempt unsafe. */
function isOutage(thrown: unknown): boolean {
  return thrown instanceof QuorateError && (thrown.retryable || thrown.outcome !== 'not done')
}

/** Runs `work` and commits its writes, retrying until there is no conflict or it times out. */
export async function stm<T>(
  caller: Caller,
  space: KeySpace,
  work: (tx: TransactionContext) => T | Promise<T>,
  options: CallOptions,
): Promise<T> {
  const age = stopwatch()
  let reads: ReadSet | undefined
  for (let conflicts = 0; ; conflicts++) {
    reads = new ReadSet(caller, options, reads)
    const tx = new TransactionContext(caller, space, options, reads)
    let isCommitting = false
    try {
      const result = await work(tx)
      isCommitting = true
      if (await tx.commit()) return result
    } catch (thrown) {
      if ((isCommitting || reads.hasFailed) && isOutage(thrown)) throw thrown
      // Old data can make the function throw, or write something that the cluster rejects.
      if (await reads.validate()) throw thrown
    }
    if (age() >= (options.timeout ?? caller.timeout))
      throw new QuorateError('ABORTED', 'stm: too many conflicts', { retryable: true })
    // Random backoff, so that conflicting transactions do not collide again.
    await sleep(Math.random() * 20 * conflicts, options.signal)
  }
}
