/**
 * Measures how long an app's everyday jobs take from each region. Messages are delayed according to
 * the distances between the regions.
 */
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { regionsForHome } from '../../../packages/cli/src/deploy/geography.ts'
import { findEtcd } from '../../../test/etcd/find.ts'
import type { DistanceStep, Options } from '../../options.ts'
import { atMost, type BenchmarkResult } from '../../report.ts'
import {
  type App,
  QUORATE,
  REGIONS,
  startOnEtcd,
  startOnQuorate,
  startOnSingleObject,
} from './apps.ts'
import { findSample, latency, Measurements, type Sample } from './measure.ts'
import { chart, type Ratio, tables } from './tables.ts'
import * as jobs from './workloads.ts'

const [HOME] = REGIONS
const FIVE_VOTERS = ['weur', 'eeur', 'enam', 'wnam', 'apac']
/** Keeps the calls to different idle clusters apart, because they share the CPU. */
const STAGGER_MS = 3000

interface Step {
  readonly measurements: Measurements
  readonly options: Options
  /** Warms up an app, and stops it at the end of the step. */
  readonly use: (app: App) => Promise<App>
}

const STEPS: Record<DistanceStep, (step: Step) => Promise<Ratio[]>> = {
  jobs: everydayJobs,
  idle: idleCalls,
  load: callsUnderLoad,
}

export async function distance(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const samples: Sample[] = []
  const ratios: Ratio[] = []
  const failures: string[] = []
  for (const name of options.steps) {
    const measurements = new Measurements(options, log)
    const apps: App[] = []
    const use = (app: App) => {
      apps.push(app)
      return warmUp(app)
    }
    try {
      ratios.push(...(await STEPS[name]({ measurements, options, use })))
    } finally {
      await Promise.all(apps.map((app) => app.stop()))
    }
    samples.push(...measurements.samples)
    failures.push(...measurements.failures)
  }
  if (options.chart !== null && options.steps.includes('load'))
    writeFileSync(options.chart, chart(samples))
  return {
    name: 'distance',
    tables: tables(samples, ratios),
    // Every region must meet a target.
    verdicts: ratios.map(({ what, values, wanted }) => atMost(what, Math.max(...values), wanted)),
    data: { samples, ratios },
    failures,
  }
}

/** Keeps compilation and each isolate's first call out of the times that others are divided by. */
async function warmUp(app: App): Promise<App> {
  await app.restoreLeader?.()
  const operations = (['put', 'get', 'putByHttp'] as const).filter(app.supports)
  for (const operation of operations) {
    const calls = Array.from({ length: 15 }, () => REGIONS).flat()
    await Promise.all(calls.map((region) => app.call(region, operation, 'warm')))
  }
  return app
}

/** Starts the app on Quorate, which is first in the result, and on its alternatives. */
async function startCompared({ use }: Step): Promise<App[]> {
  const etcd = findEtcd()
  return [
    await use(await startOnQuorate(QUORATE)),
    ...(etcd === null ? [] : [await use(await startOnEtcd(etcd.binary))]),
    await use(await startOnSingleObject()),
  ]
}

/** Divides the time of `job` on `app` by the time of `base` on Quorate, for each region. */
function ratio(step: Step, job: jobs.Job, wanted: number, base = jobs.PUT, app = QUORATE): Ratio {
  const { samples } = step.measurements
  const values = REGIONS.map(
    (region) =>
      latency(findSample(samples, job, app, region), job.quantile) /
      latency(findSample(samples, base, QUORATE, region)),
  )
  return {
    what: `${job.name} ÷ ${base.name.replace(/^./, (c) => c.toLowerCase())}`,
    values,
    wanted,
  }
}

async function everydayJobs(step: Step): Promise<Ratio[]> {
  const { measurements, options, use } = step
  const apps = await startCompared(step)
  // Another app's CPU time must not add to the put that the targets are multiples of.
  await measurements.run([jobs.PUT, jobs.PUT_BY_HTTP], apps.slice(0, 1))
  await measurements.run([jobs.PUT], apps.slice(1))
  await measurements.run([jobs.GET, jobs.SERIALIZABLE_GET, jobs.STM_ONE, jobs.STM_TWO], apps)
  await measurements.run([jobs.EXCLUSION, jobs.LOCK], apps)
  await measurements.run([jobs.INCREMENT_BURST, jobs.INCREMENT_RATE], apps)

  const home = await use(await startOnQuorate(`\`--home ${HOME}\``, regionsForHome(HOME)))
  const five = options.long ? [await use(await startOnQuorate('Five voters', FIVE_VOTERS))] : []
  await measurements.run([jobs.PUT, jobs.GET], [home, ...five])
  const atHome = ratio(step, jobs.PUT, 0.6, jobs.PUT, home.name)
  return [
    ratio(step, jobs.PUT, 1.1, jobs.PUT_BY_HTTP),
    ratio(step, jobs.STM_ONE, 1.25),
    ratio(step, jobs.STM_TWO, 1.45),
    ratio(step, jobs.LOCK, 1.4),
    ratio(step, jobs.INCREMENT_BURST, 4),
    ratio(step, jobs.INCREMENT_RATE, 1.5),
    { ...atHome, what: `Put with ${home.name} ÷ put`, values: atHome.values.slice(0, 1) },
  ]
}

/** Each region has its own clusters, so that all can wait at once without waking each other. */
async function idleCalls(step: Step): Promise<Ratio[]> {
  const idle = [jobs.PUTS.idle, jobs.GETS.idle]
  const deployments = []
  for (const region of REGIONS) {
    const apps = await startCompared(step)
    await step.measurements.run([jobs.PUT], apps.slice(0, 1), [region])
    deployments.push({ region, apps })
  }
  // Starting the later clusters can starve an earlier one into an election.
  for (const app of deployments.flatMap(({ apps }) => apps)) await app.restoreLeader?.()
  await Promise.all(
    deployments.map(async ({ region, apps }, i) => {
      await sleep(i * STAGGER_MS)
      await step.measurements.run(idle, apps, [region])
    }),
  )
  return idle.map((job) => ratio(step, job, 1.15))
}

async function callsUnderLoad(step: Step): Promise<Ratio[]> {
  const apps = await startCompared(step)
  const calls = [jobs.PUTS, jobs.GETS]
  const loads = calls.flatMap(({ alone, four, slow, fast }) => [alone, four, slow, fast])
  await step.measurements.run([...loads, jobs.WATCH], apps)
  await step.measurements.run([jobs.PUTS.evicted, jobs.GETS.evicted], apps.slice(0, 1))
  return calls.flatMap(({ alone, four, slow, fast }) => [
    ratio(step, four, 1.1, alone),
    ratio(step, slow, 1.25, alone),
    ratio(step, fast, 1.25, alone),
  ])
}
