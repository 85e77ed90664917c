/** Distributes seeds across child processes. */
import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { Figures, type Told } from './figures.ts'

export const RUN = fileURLToPath(new URL('./run.ts', import.meta.url))
/**
 * Events create much short-lived garbage. A large young generation halves the cost of collecting
 * it.
 */
export const NODE_FLAGS = ['--max-semi-space-size=64']

export interface Division {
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
export async function runJobs(division: Division): Promise<Figures> {
  const { jobs, seeds, from, every, args, keepGoing } = division
  const figures = new Figures()
  const children = Array.from({ length: Math.min(jobs, seeds) }, (_, i) => {
    const own = [
      ...['--seeds', String(Math.ceil((seeds - i) / jobs))],
      ...['--from', String(from + BigInt(i * every)), '--every', String(every * jobs)],
    ]
    return fork(RUN, [...args, ...own, '--part'], { execArgv: NODE_FLAGS })
  })
  let over = false
  const ended = children.map(
    (child) =>
      new Promise<void>((resolve) => {
        let heard = false
        child.once('message', (told: Told) => {
          heard = true
          figures.join(told)
          if (told.sums.failed === 0 || keepGoing || over) return
          over = true
          for (const other of children) if (other !== child) other.kill()
        })
        child.once('exit', () => {
          if (!heard && !over) figures.lost()
          resolve()
        })
      }),
  )
  await Promise.all(ended)
  return figures
}
