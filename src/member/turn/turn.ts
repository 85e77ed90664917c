/**
 * A turn handles one event: it runs one synchronous transaction and then sends its output. If a
 * turn throws, its writes are rolled back and the member aborts, so that memory never gets ahead of
 * storage.
 */
import type { Sql } from '../../ports.ts'

/** The hooks that run during and after every turn. */
export interface TurnHost {
  /** Called at the end of the transaction to do the work that the event has unblocked. */
  finishTurn(): void
  /** Called if the turn throws. None of its writes are committed. */
  onFailed(error: unknown): void
  /** Called after the transaction, before anything is sent. */
  onTransactionDone(): void
  /** Called after the turn's replies have been sent, to send the rest of its output. */
  onFlushed(): void
}

/** Runs one turn at a time, and buffers replies until its transaction is done. */
export class Turn {
  readonly #sql: Pick<Sql, 'transaction'>
  readonly #host: TurnHost
  #running = false
  #replies: (() => void)[] = []

  constructor(sql: Pick<Sql, 'transaction'>, host: TurnHost) {
    this.#sql = sql
    this.#host = host
  }

  /** Runs one turn and sends its output. */
  run<T>(fn: () => T): T {
    const nested = this.#running
    const result = this.commit(fn)
    if (!nested) this.flush()
    return result
  }

  /**
   * Runs one turn, but holds its output until `flush`. A nested call, such as a synchronous
   * callback from the platform, joins the current turn.
   */
  commit<T>(fn: () => T): T {
    if (this.#running) return fn()
    this.#running = true
    let result: T
    try {
      result = this.#sql.transaction(() => {
        const value = fn()
        this.#host.finishTurn()
        return value
      })
    } catch (e) {
      this.#host.onFailed(e)
      throw e
    } finally {
      this.#running = false
    }
    this.#host.onTransactionDone()
    return result
  }

  /** Queues `send` to be called after the transaction. */
  reply(send: () => void): void {
    this.#replies.push(send)
  }

  flush(): void {
    const replies = this.#replies
    this.#replies = []
    for (const send of replies) send()
    this.#host.onFlushed()
  }
}
