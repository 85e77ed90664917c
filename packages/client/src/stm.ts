/** Transactions written as code: what one reads is as it was at one moment, or it runs again. */

import type { Caller, CallOptions } from './caller.ts'
import { BYTES, check, LEASE, settings } from './check.ts'
import { Entry } from './entry.ts'
import { QuorateError } from './errors.ts'
import type { KeyValue } from './generated/messages.ts'
import { type Bytes, type KeySpace, toBytes } from './keys.ts'
import { idOf, type PutOptions, revisionOf } from './operations.ts'
import { Range, Txn } from './rpc.ts'
import { pause, stopwatch } from './time.ts'

/** A key, and what it holds; undefined: nothing. */
interface State {
  readonly key: Uint8Array
  readonly kv: KeyValue | undefined
}

/** By key. */
type States = ReadonlyMap<string, State>

/** One run: it guards what was read, and what is to be written at the end. */
export class Draft {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #options: CallOptions
  /** What is known as of `#revision`, because the run before has read it. */
  readonly #known: States
  readonly #reads = new Map<string, State>()
  readonly #writes = new Map<string, State>()
  /** All is read as of this revision; 0n: nothing was read yet. */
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
   * Reads a key: what this run has written, or else what was there when it began to read.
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
   * Puts a key when the run is over.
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
   * Deletes a key when the run is over.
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

  /** Undefined: it is done. Else something has changed that was read: the next run. */
  async commit(): Promise<Draft | undefined> {
    // Reads alone are of one revision anyway.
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
    // No pause before the first one: others that begin together with it have to find it.
    if (this.#revision === 0n && this.#firstRead !== undefined) await this.#firstRead
    const reading = this.#caller.call(Range, { key, revision: this.#revision }, this.#options)
    this.#firstRead ??= reading.then((response) => {
      this.#revision ||= revisionOf(response)
    })
    await this.#firstRead
    return (await reading).kvs[0]
  }
}

/** Runs `work` until nothing that it has read has changed meanwhile. */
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
      // What it reads was compacted meanwhile.
      if (!(thrown instanceof QuorateError && thrown.code === 'OUT_OF_RANGE')) throw thrown
      next = new Draft(caller, space, options, new Map(), 0n)
    }
    if (age() >= (options.timeout ?? caller.timeout))
      throw new QuorateError('ABORTED', 'what is read changes all the time', { retryable: true })
    draft = next
    // Those who have met go on at different times.
    await pause(Math.random() * 20 * conflicts, options.signal)
  }
}
