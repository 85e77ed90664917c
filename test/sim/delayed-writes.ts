import type { FaultCounts } from '../harness/faults.ts'
import type { Loop } from '../harness/loop.ts'
import type { Prng } from '../harness/prng.ts'

const CHANCE = 0.03
/**
 * The maximum delay in milliseconds. It is long enough for a retry to be applied and then drop out
 * of a small deduplication window.
 */
const LONGEST_DELAY = 20_000

/** Delays some writes between the edge and a member, so that their retries overtake them. */
export class DelayedWrites {
  private readonly loop: Loop
  private readonly prng: Prng
  private readonly faults: FaultCounts
  private readonly waiting = new Set<() => void>()
  private active = false

  constructor(loop: Loop, prng: Prng, faults: FaultCounts) {
    this.loop = loop
    this.prng = prng
    this.faults = faults
  }

  start(): void {
    this.active = true
  }

  /** Delivers the delayed writes and stops delaying new ones. */
  stop(): void {
    this.active = false
    for (const deliver of this.waiting) deliver()
    this.waiting.clear()
  }

  /** Calls `deliver` now or after a delay. */
  pass(deliver: () => void): void {
    if (!this.active || !this.prng.chance(CHANCE)) {
      deliver()
      return
    }
    this.faults.hit('write delayed in transit')
    this.waiting.add(deliver)
    this.loop.after(this.prng.float() * LONGEST_DELAY, () => {
      if (this.waiting.delete(deliver)) deliver()
    })
  }
}
