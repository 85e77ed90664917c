/**
 * Charges watches to the isolate's memory budget. Each account (a user or client network) has a
 * share of that budget. Watches hold memory for a long time, so they must leave part of the share
 * free for the account's reads and writes.
 */
import { ANONYMOUS_POOL, userOfAccount } from '../../base/accounts.ts'
import {
  MAX_WATCH_MESSAGE_BYTES,
  WATCH_BUDGET_DIVISOR,
  WATCH_UNRESTRICTED_BYTES,
} from '../../limits.ts'
import type { Account, MemberMemory, Reservation } from '../../ports.ts'

/**
 * How many bytes must stay free for each byte that an account's watches hold. The margin for
 * output is lower, so that existing watches still receive events when the account can no longer
 * create new ones.
 */
const MARGIN = { state: 3 / 4, output: 1 / 3 }

/** The watch memory of one member. */
export class WatchMemory {
  /**
   * The maximum size of a stream's send window, and of the events that one revision produces for
   * one watch.
   */
  readonly largest: number
  readonly #memory: MemberMemory
  /** The bytes that each account's watches hold in this member. */
  readonly #held = new Map<string, number>()

  constructor(memory: MemberMemory) {
    this.#memory = memory
    this.largest = Math.floor(memory.limit / WATCH_BUDGET_DIVISOR)
  }

  /**
   * Returns the maximum size of the events that one revision may produce for one watch, in bytes.
   */
  revisionLimit(fragment: boolean): number {
    return fragment ? this.largest : Math.min(this.largest, MAX_WATCH_MESSAGE_BYTES)
  }

  /** Opens an empty charge. See `Memory.open` for the rules that `onEvict` must follow. */
  open(accountName: string, kind: keyof typeof MARGIN, onEvict?: () => void): Charge {
    return new Charge(this.#memory, this.#held, accountName, MARGIN[kind], onEvict)
  }
}

/** A memory reservation that can grow only if the required margin remains free. */
export class Charge {
  bytes = 0
  readonly #memory: MemberMemory
  readonly #held: Map<string, number>
  readonly #account: Account
  readonly #margin: number
  readonly #reservation: Reservation

  constructor(
    memory: MemberMemory,
    held: Map<string, number>,
    accountName: string,
    margin: number,
    onEvict?: () => void,
  ) {
    this.#memory = memory
    this.#held = held
    const pool = userOfAccount(accountName) === null ? ANONYMOUS_POOL : memory.cluster
    this.#account = { pool, name: accountName }
    this.#margin = margin
    this.#reservation = memory.open(
      this.#account,
      onEvict &&
        (() => {
          this.set(0)
          onEvict()
        }),
    )
  }

  /** Sets the size if the budget allows it. Shrinking always succeeds. */
  trySet(bytes: number): boolean {
    const added = bytes - this.bytes
    if (added > 0) {
      const held = (this.#held.get(this.#account.name) ?? 0) + added
      const free = Math.ceil(this.#margin * Math.max(0, held - WATCH_UNRESTRICTED_BYTES))
      const probe = this.#memory.open(this.#account)
      if (!probe.tryResize(added + free)) return false
      probe.release()
    }
    this.set(bytes)
    return true
  }

  /** Sets the size unconditionally, for bytes that are in memory already. */
  set(bytes: number): void {
    if (bytes === this.bytes) return
    const { name: accountName } = this.#account
    const held = (this.#held.get(accountName) ?? 0) + bytes - this.bytes
    if (held > 0) this.#held.set(accountName, held)
    else this.#held.delete(accountName)
    this.bytes = bytes
    this.#reservation.resize(bytes)
  }

  /** Records that the reader made progress, which postpones eviction. */
  touch(): void {
    this.#reservation.touch()
  }
}
