/** The clock and the timeline of one app's week. Times are in milliseconds. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Cluster } from './deployment.ts'

/** How long an event may wait for one thing. It is generous, because the machine may be busy. */
const PATIENCE_MS = 300_000
const POLL_MS = 500

export interface Line {
  readonly at: number
  readonly text: string
}

export function formatLine({ at, text }: Line): string {
  return `${(at / 1000).toFixed(1).padStart(6)} s  ${text}`
}

/** An app that is deployed, and the rules for what its visitors see. */
export interface Scenario {
  readonly run: Run
  /** Resolves once every event has happened. */
  live(seed: bigint): Promise<unknown>
  violations(): Line[]
  /** Describes how much has been judged. */
  counts(): string[]
}

export class Run<D extends Cluster = Cluster> {
  readonly deployment: D
  /** Aborts when the week ends, also if it fails. */
  readonly signal: AbortSignal
  readonly timeline: Line[] = []
  readonly #isVerbose: boolean
  readonly #startedAt = performance.now()

  constructor(deployment: D, signal: AbortSignal, isVerbose: boolean) {
    this.#isVerbose = isVerbose
    this.deployment = deployment
    this.signal = signal
  }

  now(): number {
    return performance.now() - this.#startedAt
  }

  log(text: string): void {
    if (this.signal.aborted) return
    this.timeline.push({ at: this.now(), text })
    if (this.#isVerbose) console.log(formatLine({ at: this.now(), text }))
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.signal })
  }

  /** Repeats `attempt` until its result is truthy. */
  async until<T>(what: string, attempt: () => T | Promise<T>): Promise<NonNullable<T>> {
    for (const start = this.now(); this.now() - start < PATIENCE_MS; await this.sleep(POLL_MS)) {
      const result = await attempt()
      if (result) return result
    }
    throw new Error(`never happened: ${what}`)
  }
}
