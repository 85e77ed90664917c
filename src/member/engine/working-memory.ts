/**
 * Charges a member's own memory to the budget. This covers its caches and the buffers that Raft
 * needs to make progress.
 */
import { MEMBERS_ACCOUNT } from '../../base/accounts.ts'
import { MEMBER_OVERHEAD_BYTES } from '../../limits.ts'
import type { Memory, Reservation } from '../../ports.ts'
import type { Part } from '../turn/part.ts'

interface Cache {
  readonly cacheBytes: number
  clearCache(): void
}

interface Holder {
  /**
   * The number of bytes that cannot be freed on demand. Each holder enforces its own fixed limit.
   */
  readonly heldBytes: number
}

/**
 * Sizes are rounded up to a multiple of this, so that most turns do not need to resize a
 * reservation.
 */
const STEP_BYTES = 64 * 1024

export class WorkingMemory implements Part {
  readonly #memory: Memory
  readonly #caches: readonly Cache[]
  readonly #holders: readonly Holder[]
  readonly #cached: Reservation
  readonly #held: Reservation

  constructor(memory: Memory, caches: readonly Cache[], holders: readonly Holder[]) {
    this.#memory = memory
    this.#caches = caches
    this.#holders = holders
    this.#cached = memory.open(MEMBERS_ACCOUNT, () => this.#clearCaches())
    this.#held = memory.open(MEMBERS_ACCOUNT)
  }

  flush(): void {
    let held = MEMBER_OVERHEAD_BYTES
    for (const holder of this.#holders) held += holder.heldBytes
    // Resize unconditionally, so that clients cannot stall replication by exhausting the budget.
    this.#held.resize(roundUp(held))

    let cached = 0
    for (const cache of this.#caches) cached += cache.cacheBytes
    const growth = roundUp(cached) - this.#cached.bytes
    // Caches grow only into the first half of the budget, so they never displace a caller.
    const { used, limit } = this.#memory
    if (growth <= 0 || cached <= STEP_BYTES || used + growth <= limit / 2)
      this.#cached.resize(roundUp(cached))
    else this.#clearCaches()
  }

  stop(): void {
    this.#held.release()
    this.#cached.release()
  }

  #clearCaches(): void {
    for (const cache of this.#caches) cache.clearCache()
    this.#cached.release()
  }
}

function roundUp(bytes: number): number {
  return Math.ceil(bytes / STEP_BYTES) * STEP_BYTES
}
