/** Runs jobs on apps, and checks their results. */
import { randomUUID } from 'node:crypto'
import { cpuSeconds } from '../../../test/harness/process-stats.ts'
import type { Options } from '../../options.ts'
import { quantile } from '../../stats.ts'
import { type App, ETCD, REGIONS, type Region } from './apps.ts'
import { EDGES, type Operation } from './protocol.ts'
import type { Job } from './workloads.ts'

/** The operations that add 1 to their key. */
const COUNTING: readonly Operation[] = ['updateOne', 'updateTwo', 'increment', 'updateUnderLock']

/** The measurements of one job on one app, from one region. */
export interface Sample {
  readonly job: string
  readonly app: string
  readonly region: Region
  readonly ms: number[]
  calls: number
  failed: number
  cpuMs: number
}

/** The samples and correctness failures of one step. */
export class Measurements {
  readonly samples: Sample[] = []
  readonly failures: string[] = []
  readonly #options: Options
  readonly #log: (text: string) => void

  constructor(options: Options, log: (text: string) => void) {
    this.#options = options
    this.#log = log
  }

  async run(jobs: readonly Job[], apps: readonly App[], regions: readonly Region[] = REGIONS) {
    for (const job of jobs) {
      this.#log(`distance: ${job.name}, from ${regions.join(', ')}`)
      const able = apps.filter((app) => app.supports(job.operation))
      const runOn = async (app: App) => {
        for (const group of job.isGlobal ? [regions] : regions.map((region) => [region])) {
          const failed = await this.#measure(job, app, group)
          // The other regions are farther from the leader, and would wait for the same timeout.
          if (failed > 0 && mayFail(job, app)) return
        }
      }
      if (job.isHeavy) for (const app of able) await runOn(app)
      else await Promise.all(able.map(runOn))
    }
  }

  /** Runs a job from `regions` at once, on a new key. Returns the number of failed calls. */
  async #measure(job: Job, app: App, regions: readonly Region[]): Promise<number> {
    const { seconds } = this.#options
    const key = randomUUID()
    // The cluster may have slept during another app's turn. This also sets the key to 1.
    await Promise.all(regions.flatMap((region) => EDGES.map(() => app.call(region, 'put', key))))
    const empty = { job: job.name, app: app.name, calls: 0, failed: 0, cpuMs: 0 }
    const samples = regions.map((region): Sample => ({ ...empty, region, ms: [] }))
    const results: number[] = []
    const errors: unknown[] = []
    const runRound = async (sample: Sample, seconds: number) => {
      const call = async () => {
        sample.calls++
        try {
          results.push(await app.call(sample.region, job.operation, key))
        } catch (error) {
          sample.failed++
          errors.push(error)
        }
      }
      sample.ms.push(...(await job.run({ app, key, seconds, call })))
    }
    // A short round, which is checked but not timed, opens the connections and compiles the code.
    if (job.isHeavy && !mayFail(job, app))
      await Promise.all(samples.map((sample) => runRound({ ...sample, ms: [] }, seconds / 2)))
    const pids = app.pids()
    const cpuBefore = cpuSeconds(pids)
    for (let i = 0; i < (job.rounds ?? this.#options.rounds); i++) {
      await Promise.all(samples.map((sample) => runRound(sample, seconds)))
      if (errors.length > 0) break
    }
    const cpuMs = ((cpuSeconds(pids) - cpuBefore) * 1000) / samples.length
    this.samples.push(...samples.map((sample) => ({ ...sample, cpuMs })))

    const fail = (text: string) =>
      this.failures.push(`${job.name}, ${app.name}, from ${regions.join(', ')}: ${text}`)
    if (errors.length > 0 && !mayFail(job, app))
      fail(`${errors.length} calls failed. The first: ${errors[0]}`)
    if (COUNTING.includes(job.operation)) {
      const added = (await app.call(REGIONS[0], 'get', key)) - 1
      // A failed call may have been applied.
      if (!(added >= results.length && added <= results.length + errors.length))
        fail(`${results.length} successful calls added ${added}`)
      if (new Set(results).size < results.length) fail('two calls returned the same sum')
    } else if (results.some((result) => result !== 1)) fail('a call returned a wrong value')
    if (await app.restoreLeader?.()) fail('the leader moved, so these times are not comparable')
    return errors.length
  }
}

/** etcd has no counters, and `stm` gives up under contention. The tables report how often. */
function mayFail(job: Job, app: App): boolean {
  return app.name === ETCD && job.operation === 'increment'
}

export function findSample(samples: readonly Sample[], job: Job, app: string, region: Region) {
  return samples.find((s) => s.job === job.name && s.app === app && s.region === region)
}

/** Returns a quantile in milliseconds: NaN without a sample, and Infinity if any call failed. */
export function latency(sample: Sample | undefined, q = 0.5): number {
  if (sample?.failed) return Number.POSITIVE_INFINITY
  return quantile(Float64Array.from(sample?.ms ?? []).sort(), q)
}
