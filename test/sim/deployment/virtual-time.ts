/** Virtual time for promise-based code: the edge, the bucket and their callers. */
import type { Loop } from '../../harness/loop.ts'

/**
 * Alternates between running simulated events and running promises. The two do not run at the same
 * time.
 */
export class VirtualTime {
  readonly loop: Loop
  private readonly realWork = new Set<Promise<unknown>>()
  private woken = false
  private failure: { readonly error: unknown } | null = null

  constructor(loop: Loop) {
    this.loop = loop
  }

  /** Signals that the current event has unblocked promise-based code. */
  wake(): void {
    this.woken = true
  }

  /** Milliseconds since the start of the run. */
  get now(): number {
    return this.loop.now
  }

  /** Starts a timer, and returns a function that cancels it. */
  after(ms: number, fn: () => void): () => void {
    const event = this.loop.after(ms, () => {
      this.wake()
      fn()
    })
    return () => this.loop.cancel(event)
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve))
  }

  /** Stops virtual time until work that takes real time, such as a hash, has finished. */
  during<T>(work: Promise<T>): Promise<T> {
    const tracked = work.finally(() => this.realWork.delete(tracked))
    this.realWork.add(tracked)
    return tracked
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

  /** Runs for `ms` milliseconds, or until about `events` events have run. */
  async runAtMost(ms: number, events: number): Promise<void> {
    const { loop } = this
    const until = loop.now + ms
    const lastStep = loop.steps + events
    while (loop.now < until && loop.steps < lastStep) await this.run(100)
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
      if (this.realWork.size > 0) {
        await Promise.allSettled(this.realWork)
        continue
      }
      if (this.failure !== null) throw this.failure.error
      if (done() || this.loop.now >= until) return
      this.woken = false
      this.loop.run(until, () => this.woken)
    }
  }
}
