/** Checks when a read may be stale. The figures are those of the promise, not of the client. */
import { violated } from '../../harness/faults.ts'
import type { Loop } from '../../harness/loop.ts'

/** A refresh that takes longer than this counts as failed, in milliseconds. */
const SLOW_MS = 3000
/** How long a failed refresh or an outage excuses stale reads, in milliseconds. */
export const EXCUSE_MS = 10_000

/** The refreshes of one reader, as seen from outside its client. */
export class RefreshLog {
  private readonly loop: Loop
  private readonly running = new Set<{ readonly startedAt: number }>()
  private failedAt = Number.NEGATIVE_INFINITY

  constructor(loop: Loop) {
    this.loop = loop
  }

  /** Call this when a refresh starts. */
  async record(succeeded: Promise<boolean>): Promise<void> {
    const refresh = { startedAt: this.loop.now }
    this.running.add(refresh)
    if (!(await succeeded) || this.isSlow(refresh)) this.failedAt = this.loop.now
    this.running.delete(refresh)
  }

  /** Reports whether a refresh has failed or been slow at any time since `time`. */
  hasFailedSince(time: number): boolean {
    return this.failedAt >= time || [...this.running].some((refresh) => this.isSlow(refresh))
  }

  private isSlow({ startedAt }: { readonly startedAt: number }): boolean {
    return this.loop.now - startedAt > SLOW_MS
  }
}

export class StaleReads {
  /** Since when a majority has been healthy and reachable. Infinity during an outage. */
  healthySince = Number.NEGATIVE_INFINITY

  /** Reports whether a read that started at `startedAt`, and ends now, has to be fresh. */
  mustBeFresh(startedAt: number): boolean {
    return startedAt >= this.healthySince + EXCUSE_MS
  }

  /** Checks a read that has just returned stale values or failed. */
  check(reader: string, startedAt: number, refreshes: RefreshLog, error: unknown): void {
    const read = `${reader} got no fresh values at ${Math.round(startedAt)} ms`
    if (!refreshes.hasFailedSince(startedAt - EXCUSE_MS))
      violated(`${read}, although none of its recent refreshes had failed: ${error}`)
    if (this.mustBeFresh(startedAt))
      violated(`${read}, with a healthy majority since ${Math.round(this.healthySince)}: ${error}`)
  }
}
