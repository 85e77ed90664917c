/** The state that the events and the visitors of one week share. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Page, Version } from './app.ts'
import type { Command, Deployment } from './deployment.ts'
import { type Change, History, VISITORS } from './judge.ts'

/** How long an event may wait for one thing. It is generous, because the machine may be busy. */
const PATIENCE_MS = 300_000
const POLL_MS = 500
const MIN_JUDGED = 100

interface Line {
  readonly at: number
  readonly text: string
}

export function formatLine({ at, text }: Line): string {
  return `${(at / 1000).toFixed(1).padStart(6)} s  ${text}`
}

export class Week {
  readonly deployment: Deployment
  /** Aborts when the week ends, also if it fails. */
  readonly signal: AbortSignal
  readonly history = new History()
  readonly timeline: Line[] = []
  /** The values file in Git. */
  readonly file = { checkout: true, sale: true, discount: 30, currency: 'USD' }
  /** The version of the app that is deployed, and how many deploys have replaced its isolates. */
  app: { readonly version: Version; readonly deploys: number } = { version: 'v1', deploys: 0 }
  readonly #isVerbose: boolean
  readonly #startedAt = performance.now()

  constructor(deployment: Deployment, signal: AbortSignal, isVerbose: boolean) {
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

  /** Waits until every kind of visitor has had to see this position of the kill switch. */
  async untilJudged(checkout: boolean): Promise<void> {
    const start = this.now()
    await this.until(`healthy visits with checkout=${checkout}`, () => {
      const visitors = this.history.judged(checkout, start).map(({ visitor }) => visitor)
      return visitors.length >= MIN_JUDGED && new Set(visitors).size === VISITORS.length
    })
  }

  /** Records a change that is about to be made. Call the result once it has settled. */
  intend(page: Partial<Page>): () => void {
    const changes = Object.entries(page).map(([part, value]) => {
      const change: Change = { value, start: this.now(), settled: Number.POSITIVE_INFINITY }
      this.history.changes[part as keyof Page].push(change)
      return change
    })
    return () => {
      for (const change of changes) change.settled = this.now()
      this.log(`settled: ${JSON.stringify(page)}`)
    }
  }

  /** Runs the CLI, by default in the project of the deployed version. */
  async quorate(as: Command['as'], line: string, options: Partial<Command> = {}) {
    const command = { as, version: this.app.version, args: line.split(' '), ...options }
    this.log(`${as}$ quorate ${line}`)
    const { code, output } = await this.deployment.quorate(command)
    const error = code === 0 ? '' : output.slice(Math.max(0, output.indexOf('Error')))
    this.log(`${as}: exit ${code} from "${line}" ${error.replace(/\s+/g, ' ').slice(0, 200)}`)
    return { code, output }
  }

  /** Repeats a command until it succeeds, as a person or a CI job would during an outage. */
  async succeed(...args: Parameters<Week['quorate']>): Promise<void> {
    await this.until(`quorate ${args[1]}`, async () => (await this.quorate(...args)).code === 0)
  }
}
