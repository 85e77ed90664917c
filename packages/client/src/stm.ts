/** Software transactional memory: runs a function against one revision and retries on conflict. */

import type { Caller, CallOptions } from './caller.ts'
import { BYTES, check, LEASE, settings } from './check.ts'
import { Entry } from './entry.ts'
import { QuorateError } from './errors.ts'
import type { KeyValue } from './generated/messages.ts'
import { type Bytes, type KeySpace, toBytes } from './keys.ts'
import { idOf, type PutOptions, revisionOf } from './operations.ts'
import { Range, Txn } from './rpc.ts'
import { pause, stopwatch } from './time.ts'

/** A key and its value. `kv` is undefined if the key does not exist. */
interface State {
  readonly key: Uint8Array
  readonly kv: KeyValue | undefined
}

/** Indexed by the key's bytes, joined with commas. */
type States = ReadonlyMap<string, State>

/**
 * The `tx` argument of a `q.stm` callback. It tracks the reads of one attempt and buffers its
 * writes until the commit.
 */
export class Draft {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #options: CallOptions
  /** Keys as of `#revision`, prefetched by the previous attempt's failed commit. */
  readonly #known: States
  readonly #reads = new Map<string, State>()
  readonly #writes = new Map<string, State>()
  /** The revision for all reads, or 0n before the first read. */
  #revision: bigint
  #firstRead: Promise<void> | undefined

  constructor(
    caller: Caller,
    space: KeySpace,
    options: CallOptions,
    known: States,
    revision: bigint,
  ) {
    this.#caller = caller
    this.#space = space
    this.#options = options
    this.#known = known
    this.#revision = revision
  }

  /**
   * Returns the entry for `key`, or null if the key does not exist. Reads see this attempt's own
   * writes, and otherwise the revision of its first read.
   *
   * ```ts
   * await q.stm(async (tx) => (await tx.get('stock'))?.text())
   * ```
   */
  async get(key: Bytes): Promise<Entry | null> {
    check('get', arguments, { key: BYTES })
    const whole = this.#space.key(key)
    const name = whole.join()
    let state = this.#writes.get(name) ?? this.#reads.get(name)
    if (state === undefined) {
      state = this.#known.get(name) ?? { key: whole, kv: await this.#read(whole) }
      this.#reads.set(name, state)
    }
    return state.kv === undefined ? null : new Entry(this.#space, state.kv)
  }

  /**
   * Buffers a put, which is applied when the transaction commits.
   *
   * ```ts
   * await q.stm((tx) => tx.put('stock', '12'))
   * ```
   */
  put(key: Bytes, value: Bytes, options: Pick<PutOptions, 'lease'> = {}): void {
    check('put', arguments, { key: BYTES, value: BYTES, options: settings({ lease: LEASE }) })
    const { lease = 0n } = options
    const none = { create_revision: 0n, mod_revision: 0n, version: 0n }
    const kv = { ...none, key: this.#space.key(key), value: toBytes(value), lease: idOf(lease) }
    this.#writes.set(kv.key.join(), { key: kv.key, kv })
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
    const whole = this.#space.key(key)
    this.#writes.set(whole.join(), { key: whole, kv: undefined })
  }

  /** Returns undefined on success, or the context for the next attempt after a conflict. */
  async commit(): Promise<Draft | undefined> {
    // A read-only transaction needs no validation, because all reads were at one revision.
    if (this.#writes.size === 0) return undefined
    const reads = [...this.#reads]
    const request = {
      compare: reads.map(([, { key, kv }]) => ({
        key,
        target: 'MOD' as const,
        mod_revision: kv?.mod_revision ?? 0n,
      })),
      success: Array.from(this.#writes.values(), ({ key, kv }) =>
        kv === undefined
          ? { request_delete_range: { key } }
          : { request_put: { key, value: kv.value, lease: kv.lease } },
      ),
      failure: reads.map(([, { key }]) => ({ request_range: { key } })),
    }
    const response = await this.#caller.call(Txn, request, this.#options)
    if (response.succeeded) return undefined
    const known = reads.map(([name, { key }], i): [string, State] => [
      name,
      { key, kv: response.responses[i]?.response_range?.kvs[0] },
    ])
    const revision = revisionOf(response)
    return new Draft(this.#caller, this.#space, this.#options, new Map(known), revision)
  }

  async #read(key: Uint8Array): Promise<KeyValue | undefined> {
    // The first read must not await here, so that concurrent reads find `#firstRead` set.
    if (this.#revision === 0n && this.#firstRead !== undefined) await this.#firstRead
    const reading = this.#caller.call(Range, { key, revision: this.#revision }, this.#options)
    this.#firstRead ??= reading.then((response) => {
      this.#revision ||= revisionOf(response)
    })
    await this.#firstRead
    return (await reading).kvs[0]
  }
}

/** Runs `work` and commits its writes, retrying until there is no conflict or it times out. */
export async function stm<T>(
  caller: Caller,
  space: KeySpace,
  work: (draft: Draft) => T | Promise<T>,
  options: CallOptions,
): Promise<T> {
  const age = stopwatch()
  let draft = new Draft(caller, space, options, new Map(), 0n)
  for (let conflicts = 1; ; conflicts++) {
    let next: Draft | undefined
    try {
      const result = await work(draft)
      next = await draft.commit()
      if (next === undefined) return result
    } catch (thrown) {
      // Start over if the revision being read was compacted.
      if (!(thrown instanceof QuorateError && thrown.code === 'OUT_OF_RANGE')) throw thrown
      next = new Draft(caller, space, options, new Map(), 0n)
    }
    if (age() >= (options.timeout ?? caller.timeout))
      throw new QuorateError('ABORTED', 'stm: too many conflicts', { retryable: true })
    draft = next
    // Random backoff, so that conflicting transactions do not collide again.
    await pause(Math.random() * 20 * conflicts, options.signal)
  }
}
