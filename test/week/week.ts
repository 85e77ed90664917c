/** The state that the events and the visitors of one week share. */
import type { Page, Version } from './app.ts'
import type { Command, Deployment } from './deployment.ts'
import { type Change, History, VISITORS } from './judge.ts'
import { Run } from './run.ts'

const MIN_JUDGED = 100

export class Week extends Run<Deployment> {
  readonly history = new History()
  /** The values file in Git. */
  readonly file = { checkout: true, sale: true, discount: 30, currency: 'USD' }
  /** The version of the app that is deployed, and how many deploys have replaced its isolates. */
  app: { readonly version: Version; readonly deploys: number } = { version: 'v1', deploys: 0 }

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
