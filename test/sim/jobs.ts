/** Distributes seeds across child processes. */
import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { RunStats, type StatsReport } from './stats.ts'

export const RUN = fileURLToPath(new URL('./run.ts', import.meta.url))
/**
 * Events create a lot of short-lived garbage. A large young generation halves the cost of
 * collecting it.
 */
export const NODE_FLAGS = ['--max-semi-space-size=64']

export interface JobOptions {
  readonly jobs: number
  readonly seeds: number
  readonly from: bigint
  readonly every: number
  /** The remaining command-line arguments, passed on unchanged. */
  readonly args: readonly string[]
  /** Whether the other processes continue after one has failed. */
  readonly keepGoing: boolean
}

/** Runs every `jobs`-th seed in each process. The processes print their own failures. */
export async function runJobs(options: JobOptions): Promise<RunStats> {
  const { jobs, seeds, from, every, args, keepGoing } = options
  const stats = new RunStats()
  const children = Array.from({ length: Math.min(jobs, seeds) }, (_, i) => {
    const seedArgs = [
      ...['--seeds', String(Math.ceil((seeds - i) / jobs))],
      ...['--from', String(from + BigInt(i * every)), '--every', String(every * jobs)],
    ]
    return fork(RUN, [...args, ...seedArgs, '--part'], { execArgv: NODE_FLAGS })
  })
  let aborted = false
  const ended = children.map(
    (child) =>
      new Promise<void>((resolve) => {
        let reported = false
        child.once('message', (report: StatsReport) => {
          reported = true
          stats.merge(report)
          if (report.sums.failed === 0 || keepGoing || aborted) return
          aborted = true
          for (const other of children) if (other !== child) other.kill()
        })
        child.once('exit', () => {
          if (!reported && !aborted) stats.addCrash()
          resolve()
        })
      }),
  )
  await Promise.all(ended)
  return stats
}
