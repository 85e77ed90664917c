import type { Caller, CallOptions } from './caller.ts'
import { BYTES, CALL_OPTIONS, check, LOCK_OPTIONS, optional, SIGNAL, settings } from './check.ts'
import type { Entry } from './entry.ts'
import type { Bytes, KeySpace } from './keys.ts'
import type { LockHandle, LockOptions } from './lock.ts'

/** A leader election, returned by `q.election`. At most one candidate is the leader at a time. */
export class Election {
  readonly #caller: Caller
  readonly #queue: KeySpace

  constructor(caller: Caller, queue: KeySpace) {
    this.#caller = caller
    this.#queue = queue
  }

  /**
   * Joins the election and resolves when this candidate becomes the leader. Other clients can read
   * `value`, which is typically the candidate's name or address. Release the handle to resign.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('http://10.0.0.7')
   * await nightly(lead)
   * ```
   */
  async campaign(value: Bytes = '', options: LockOptions = {}): Promise<LockHandle> {
    check('campaign', arguments, {
      value: arguments.length === 0 ? optional(BYTES) : BYTES,
      options: LOCK_OPTIONS,
    })
    const { acquire } = await import('./lazy.ts')
    return acquire(this.#caller, this.#queue, value, options, true) as Promise<LockHandle>
  }

  /**
   * Returns an entry that holds the current leader's value, or null if there is no leader.
   *
   * ```ts
   * const address = (await q.election('scheduler').leader())?.text()
   * ```
   */
  async leader(options?: CallOptions): Promise<Entry | null> {
    check('leader', arguments, { options: CALL_OPTIONS })
    const { readLeader } = await import('./lazy.ts')
    return (await readLeader(this.#caller, this.#queue, options)).leader
  }

  /**
   * Yields the current leader's entry, then yields again whenever the leader changes or proclaims a
   * new value. Yields null when there is no leader. Ends when `signal` is aborted or the client is
   * closed.
   *
   * ```ts
   * for await (const leader of q.election('scheduler').observe()) console.log(leader?.text())
   * ```
   */
  observe(options: Pick<CallOptions, 'signal'> = {}): AsyncGenerator<Entry | null> {
    check('observe', arguments, { options: settings({ signal: SIGNAL }) })
    return this.#observe(options.signal)
  }

  async *#observe(signal: AbortSignal | undefined): AsyncGenerator<Entry | null> {
    const { closeCount } = this.#caller
    const { observeLeader } = await import('./lazy.ts')
    // The client may have been closed while the code was loading.
    if (this.#caller.closeCount === closeCount)
      yield* observeLeader(this.#caller, this.#queue, signal)
  }
}
