/** Software transactional memory: runs a function against one revision and retries on conflict. */

import { BYTES, check, EXPIRY, invalid, putSettings } from '../base/check.ts'
import { QuorateError } from '../base/errors.ts'
import { type Bytes, KeySpace, toBytes } from '../base/keys.ts'
import { sleep, stopwatch } from '../base/time.ts'
import type { KeyValue } from '../generated/messages.ts'
import { Range, Txn } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import { type Entry, toEntry } from './entry.ts'
import { callWithTTLs, type LeaseFor } from './grant.ts'
import { idOf, type PutOptions, put, delete as remove, revisionOf } from './operations.ts'
import { requestsOf } from './transaction.ts'

type Expiry = Omit<PutOptions, 'previous'>

/** A key and its value. `kv` is undefined if the key does not exist. */
interface KeyState {
  readonly key: Uint8Array
  readonly kv: KeyValue | undefined
  /** The options of a buffered put. */
  readonly expiry?: Expiry
}

/** Indexed by the key's bytes, joined with commas. */
type KeyStates = ReadonlyMap<string, KeyState>

/**
 * The `tx` argument of a `q.stm` callback. It tracks the reads of one attempt and buffers its
 * writes until the commit.
 */
export class TransactionContext {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #options: CallOptions
  /** Keys as of `#revision`, prefetched by the previous attempt's failed commit. */
  readonly #prefetched: KeyStates
  readonly #reads = new Map<string, KeyState>()
  readonly #writes = new Map<string, KeyState>()
  /** The revision for all reads, or 0n before the first read. */
  #revision: bigint
  #firstRead: Promise<void> | undefined

  constructor(
    caller: Caller,
    space: KeySpace,
    options: CallOptions,
    prefetched: KeyStates,
    revision: bigint,
  ) {
    this.#caller = caller
    this.#space = space
    this.#options = options
    this.#prefetched = prefetched
    this.#revision = revision
  }

  /**
   * Returns the entry for `key`, or null if the key does not exist. If this attempt has written the
   * key, the read sees that write, but not yet its revision or the lease for its `ttl`. All other
   * keys are read at the same revision as the attempt's first read.
   *
   * ```ts
   * await q.stm(async (tx) => (await tx.get('stock'))?.text())
   * ```
   */
  async get(key: Bytes): Promise<Entry | null> {
    check('get', arguments, { key: BYTES })
    const fullKey = this.#space.key(key)
    const name = fullKey.join()
    let state = this.#writes.get(name) ?? this.#reads.get(name)
    if (state === undefined) {
      state = this.#prefetched.get(name) ?? { key: fullKey, kv: await this.#read(fullKey) }
      this.#reads.set(name, state)
    }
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
    const before = this.#writes.get(name) ?? this.#reads.get(name)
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

  /**
   * Commits the buffered writes. Returns undefined on success. On a conflict, returns the context
   * for the next attempt.
   */
  async commit(): Promise<TransactionContext | undefined> {
    // A read-only transaction needs no validation, because all reads were at one revision.
    if (this.#writes.size === 0) return undefined
    const reads = [...this.#reads]
    const writes = Array.from(this.#writes.values(), ({ key, kv, expiry }) =>
      kv === undefined ? remove(key) : put(key, kv.value, expiry),
    )
    const request = (leaseFor: LeaseFor) => ({
      compare: reads.map(([, { key, kv }]) => ({
        key,
        target: 'MOD' as const,
        mod_revision: kv?.mod_revision ?? 0n,
      })),
      // The keys already have the client's prefix.
      success: requestsOf(writes, new KeySpace(toBytes('')), leaseFor),
      failure: reads.map(([, { key }]) => ({ request_range: { key } })),
    })
    const response = await callWithTTLs(this.#caller, Txn, request, this.#options)
    if (response.succeeded) return undefined
    const prefetched = reads.map(([name, { key }], i): [string, KeyState] => [
      name,
      { key, kv: response.responses[i]?.response_range?.kvs[0] },
    ])
    const revision = revisionOf(response)
    return new TransactionContext(
      this.#caller,
      this.#space,
      this.#options,
      new Map(prefetched),
      revision,
    )
  }

  /** Returns the options for a put with `keepTTL`, given what this attempt knows about the key. */
  #keptExpiry(name: string, ttl: number | undefined): Expiry {
    const written = this.#writes.get(name)
    // The commit fails if a key has expired since it was read, so it needs no spare lease.
    if (!written) return { keepTTL: true, ttl: this.#reads.get(name)?.kv?.lease ? undefined : ttl }
    const { kv, expiry = {} } = written
    if (!kv && !ttl) invalid('put: keepTTL needs ttl, because the transaction has deleted the key')
    return kv?.lease || expiry.ttl ? expiry : { keepTTL: expiry.keepTTL, ttl }
  }

  async #read(key: Uint8Array): Promise<KeyValue | undefined> {
    // Later reads wait for the first read to choose the revision. The first read itself must not
    // await here, because it has to set `#firstRead` before any concurrent read starts.
    if (this.#revision === 0n && this.#firstRead !== undefined) await this.#firstRead
    const pending = this.#caller.call(Range, { key, revision: this.#revision }, this.#options)
    this.#firstRead ??= pending.then((response) => {
      this.#revision ||= revisionOf(response)
    })
    await this.#firstRead
    return (await pending).kvs[0]
  }
}

/** Runs `work` and commits its writes, retrying until there is no conflict or it times out. */
export async function stm<T>(
  caller: Caller,
  space: KeySpace,
  work: (tx: TransactionContext) => T | Promise<T>,
  options: CallOptions,
): Promise<T> {
  const age = stopwatch()
  let tx = new TransactionContext(caller, space, options, new Map(), 0n)
  for (let conflicts = 1; ; conflicts++) {
    let next: TransactionContext | undefined
    let isReading = true
    try {
      const result = await work(tx)
      isReading = false
      next = await tx.commit()
      if (next === undefined) return result
    } catch (thrown) {
      // Start over if the revision being read was compacted.
      if (!(isReading && thrown instanceof QuorateError && thrown.code === 'OUT_OF_RANGE'))
        throw thrown
      next = new TransactionContext(caller, space, options, new Map(), 0n)
    }
    if (age() >= (options.timeout ?? caller.timeout))
      throw new QuorateError('ABORTED', 'stm: too many conflicts', { retryable: true })
    tx = next
    // Random backoff, so that conflicting transactions do not collide again.
    await sleep(Math.random() * 20 * conflicts, options.signal)
  }
}
