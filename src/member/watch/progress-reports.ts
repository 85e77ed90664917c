/** Periodic progress notifications for watches with `progress_notify`. */
import type { Clock, Random } from '../../ports.ts'
import type { WatchStream } from './stream.ts'

export interface ReportsEnvironment {
  readonly clock: Clock
  readonly random: Random
  /** The interval between progress notifications, in milliseconds. */
  readonly progressMs: number
  /** Schedules a call to `send`, even if the member is asleep. Null cancels it. */
  setDeadline(at: number | null): void
}

/** Tracks when the next notification is due across all streams. */
export class ProgressReports {
  readonly #env: ReportsEnvironment
  #deadline: number | null = null

  constructor(env: ReportsEnvironment) {
    this.#env = env
  }

  /**
   * Returns when the next notification is due for a stream that sends one now. As in etcd, up to
   * 10% jitter is added so that streams do not all send at once.
   */
  nextDue(): number {
    const { clock, random, progressMs } = this.#env
    return clock.now() + progressMs + random.int(Math.max(1, Math.floor(progressMs / 10)))
  }

  /**
   * Moves the deadline earlier if this stream is due first. If the stream closes before then, the
   * only cost is one extra check.
   */
  expect(stream: WatchStream): void {
    if (stream.progress.isRequested)
      this.#setDeadline(Math.min(this.#deadline ?? stream.progressAt, stream.progressAt))
  }

  /** Sends the notifications that are due. */
  send(streams: Iterable<WatchStream>, now: number): void {
    if (this.#deadline === null || now < this.#deadline) return
    let next: number | null = null
    for (const stream of streams) {
      if (!stream.progress.isRequested) continue
      if (stream.progressAt <= now) {
        stream.progressAt = this.nextDue()
        stream.report()
      }
      next = Math.min(next ?? stream.progressAt, stream.progressAt)
    }
    this.#setDeadline(next)
  }

  #setDeadline(at: number | null): void {
    if (at === this.#deadline) return
    this.#deadline = at
    this.#env.setDeadline(at)
  }
}
