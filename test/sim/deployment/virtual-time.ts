/** Virtual time for promise-based code: the edge, the bucket and their callers. */
import type { Loop } from '../../harness/loop.ts'

/**
 * Alternates between running simulated events and running promises. The two do not run at the same
 * time.
 */
export class VirtualTime {
  readonly loop: Loop
  private woken = false
  private failure: { readonly error: unknown } | null = null

  constructor(loop: Loop) {
    this.loop = loop
  }

  /** Signals that the current event has unblocked promise-based code. */
  wake(): void {
    this.woken = true
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.loop.after(ms, () => {
        this.wake()
        resolve()
      })
    })
  }

  /** Runs a task in the background. If it throws, the run fails. */
  spawn(task: () => Promise<void>): void {
    task().catch((error: unknown) => {
      this.failure ??= { error }
    })
  }

  /** Runs a check inside the edge. A violation fails the run without throwing into the edge. */
  verify(check: () => void): void {
    try {
      check()
    } catch (error) {
      this.failure ??= { error }
    }
  }

  /**
   * Runs for `ms` milliseconds, or until `done` returns true. `done` is called whenever all
   * promises are idle.
   */
  async run(ms: number, done: () => boolean = () => false): Promise<void> {
    const until = this.loop.now + ms
    for (;;) {
      // Drain the microtask queue.
      await new Promise(setImmediate)
      if (this.failure !== null) throw this.failure.error
      if (done() || this.loop.now >= until) return
      this.woken = false
      this.loop.run(until, () => this.woken)
    }
  }
}
