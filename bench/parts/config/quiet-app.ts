/** How long an app with little traffic waits for its configuration, and what that costs. */
import { costInDollars, mapUsage, type Usage } from '../../../src/base/billing.ts'
import { DEFAULT_CACHE_LIFETIME_MS } from '../../../src/limits.ts'
import { Prng } from '../../../test/harness/prng.ts'
import { FREE_PLAN } from '../../free-plan.ts'
import { atMost, type BenchmarkResult, count } from '../../report.ts'
import { quantile } from '../../stats.ts'
import { replay } from '../year/replay.ts'
import { DAY_MS, YEAR } from '../year/schedule.ts'
import { Deployment, QUIET_MS, type Read } from './platform/deployment.ts'
import { HIBERNATE_MS } from './platform/durable-object.ts'
import { type Place, ROUND_TRIPS, SITES } from './platform/geography.ts'
import { ISOLATE_IDLE_MS, type Machine, type Platform } from './platform/platform.ts'

const MONTH_MS = 730 * 3_600_000
/** The price of an HTTP request to a Worker, in dollars. */
const WORKER_REQUEST_PRICE = 0.3e-6
const SINGLE_OBJECT_REGION = 'enam'
export const NOT_WARM = { QUORATE_KEEP_WARM: 'off' }
/** Reads that are not measured, so that the members and isolates reach a steady state. */
const WARM_UP_READS = 30

type Distances = keyof typeof ROUND_TRIPS
type Subject = 'binding' | 'URL and API key' | 'binding, not warm' | 'one Durable Object'

interface Traffic {
  readonly perMonth: number
  readonly reads: number
}

const RARE: Traffic = { perMonth: 26_000, reads: 200 }
const QUIET: Traffic = { perMonth: 260_000, reads: 600 }
/** These show how much traffic fits the free plan. */
const BUSIER: readonly Traffic[] = [1e6, 2e6].map((perMonth) => ({ perMonth, reads: 1000 }))

type TimedRead = Pick<Read, 'ms' | 'isStale'>
/** Starts an app's isolate, and returns a function that reads in it. */
type StartApp = (machine: Machine) => () => Promise<TimedRead>

/** A model of the alternative: one object without replicas, behind a cache in each isolate. */
function singleObject({ time, roundTrip, coldStartMs }: Platform): StartApp {
  let readyAt = Number.NEGATIVE_INFINITY
  return ({ place }) => {
    let validUntil = 0
    return async () => {
      const { now } = time
      if (now < validUntil) return { ms: 0, isStale: false }
      readyAt = Math.max(readyAt, now + (now - readyAt < HIBERNATE_MS ? 0 : coldStartMs))
      validUntil = now + DEFAULT_CACHE_LIFETIME_MS
      return { ms: readyAt - now + roundTrip(place, SINGLE_OBJECT_REGION), isStale: false }
    }
  }
}

function appOf(deployment: Deployment, subject: Subject): StartApp {
  if (subject === 'one Durable Object') return singleObject(deployment.platform)
  return (machine) => {
    const config = deployment.startApp(machine, subject === 'URL and API key' ? 'url' : 'binding')()
    return () => deployment.read(config)
  }
}

/** Returns a function that serves one request. Each data center has at most one isolate. */
function frontOf({ time }: Platform, startApp: StartApp): (place: Place) => Promise<TimedRead> {
  const isolates = new Map<Place, { machine: Machine; read: ReturnType<StartApp>; at: number }>()
  return (place) => {
    const last = isolates.get(place)
    const machine = last?.machine ?? { place }
    const read = last && time.now - last.at <= ISOLATE_IDLE_MS ? last.read : startApp(machine)
    isolates.set(place, { machine, read, at: time.now })
    return read()
  }
}

function randomSite(prng: Prng): Place {
  let left = prng.float() * SITES.reduce((sum, _, i) => sum + 1 / (i + 1), 0)
  for (const [i, site] of SITES.entries()) {
    left -= 1 / (i + 1)
    if (left <= 0) return site
  }
  throw new Error('the weights do not add up')
}

/** Runs `work`, and returns its result with the usage per day and the list price per month. */
export async function metered<T>(platform: Platform, work: () => Promise<T>) {
  const { time, usage: before, httpRequests } = platform
  const startedAt = time.now
  const result = await work()
  const [ms, after] = [time.now - startedAt, platform.usage]
  const perDay = mapUsage((key) => ((after[key] - before[key]) * DAY_MS) / ms)
  const http = (WORKER_REQUEST_PRICE * (platform.httpRequests - httpRequests)) / ms
  return { result, perDay, dollars: (costInDollars(perDay) / DAY_MS + http) * MONTH_MS }
}

/** Sends requests at random times. Every subject gets the same ones. */
function measure(subject: Subject, { perMonth, reads }: Traffic, distances: Distances) {
  const vars = subject === 'binding, not warm' ? NOT_WARM : {}
  return Deployment.run({ roundTrip: ROUND_TRIPS[distances], vars }, async (deployment) => {
    const { platform } = deployment
    // Two days of another app's writes fill the window of request IDs, which each start may read.
    await replay(platform, DAY_MS, 3 * DAY_MS, YEAR)
    await deployment.write()
    await platform.time.sleep(QUIET_MS)
    const prng = new Prng(1n, 'traffic')
    const serve = frontOf(platform, appOf(deployment, subject))
    const gapMs = MONTH_MS / perMonth
    const send = async (total: number): Promise<TimedRead[]> => {
      // The gaps are scaled so that their mean is exact, because the usage depends on it.
      const gaps = Array.from({ length: total }, () => prng.exponential(1))
      const scale = (gapMs * total) / gaps.reduce((sum, gap) => sum + gap)
      const started: Promise<TimedRead>[] = []
      for (const gap of gaps) {
        started.push(serve(randomSite(prng)))
        await platform.time.sleep(gap * scale)
      }
      return Promise.all(started)
    }
    await send(Math.max(WARM_UP_READS, Math.ceil(ISOLATE_IDLE_MS / gapMs)))
    const { result, ...cost } = await metered(platform, () => send(reads))
    const times = result.map(({ ms }) => ms).sort((a, b) => a - b)
    const mean = times.reduce((sum, ms) => sum + ms) / reads
    const [p50, p90] = [quantile(times, 0.5), quantile(times, 0.9)]
    const stale = result.filter(({ isStale }) => isStale).length
    return { subject, perMonth, distances, mean, p50, p90, stale, ...cost }
  })
}

/** Returns the usage of a deployment for staging, which one monitor reads once per minute. */
function staging(distances: Distances) {
  return Deployment.run({ roundTrip: ROUND_TRIPS[distances], vars: NOT_WARM }, (deployment) => {
    const { platform } = deployment
    const serve = frontOf(platform, appOf(deployment, 'binding'))
    return metered(platform, async () => {
      for (let minute = 0; minute < 60; minute++)
        await Promise.all([serve(SITES[0] as Place), platform.time.sleep(60_000)])
    })
  })
}

/** Returns how much of the scarcest of the free plan's daily limits is used, in percent. */
function freePlanShare(...deployments: readonly Usage[]): number {
  const share = (key: keyof Usage) =>
    deployments.reduce((sum, perDay) => sum + (100 * perDay[key]) / FREE_PLAN[key], 0)
  return Math.max(...Object.values(mapUsage(share)))
}

const whole = (value: number) => count(Math.round(value))

export async function quietApp(distances: Distances): Promise<BenchmarkResult> {
  const rows: Awaited<ReturnType<typeof measure>>[] = []
  const add = async (subject: Subject, traffic: Traffic) => {
    const row = await measure(subject, traffic, distances)
    rows.push(row)
    return row
  }
  const rare = await add('binding', RARE)
  for (const subject of ['binding, not warm', 'one Durable Object'] as const)
    await add(subject, RARE)
  const quiet = await add('binding', QUIET)
  const byUrl = await add('URL and API key', QUIET)
  for (const subject of ['binding, not warm', 'one Durable Object'] as const)
    await add(subject, QUIET)
  for (const traffic of distances === 'measured' ? BUSIER : [])
    for (const subject of ['binding', 'binding, not warm'] as const) await add(subject, traffic)
  const { perDay: stagingPerDay } = await staging(distances)
  const verdicts = [
    atMost('260,000 requests a month: mean wait (ms)', quiet.mean, 60),
    atMost('260,000 requests a month: p90 (ms)', quiet.p90, 160),
    atMost('26,000 requests a month: mean wait (ms)', rare.mean, 130),
    atMost('26,000 requests a month: p90 (ms)', rare.p90, 200),
    atMost('mean wait by URL ÷ by binding', byUrl.mean / quiet.mean, 1.2),
    atMost('260,000 requests a month: dollars', quiet.dollars, 2),
    atMost(
      'the same with staging: % of the free plan',
      freePlanShare(quiet.perDay, stagingPerDay),
      100,
    ),
  ]
  return {
    name: `quiet app, ${distances} distances`,
    tables: [
      {
        title: `An app's wait for its configuration in ms, with ${distances} distances (virtual time)`,
        head: [
          '',
          'per month',
          'mean',
          'p50',
          'p90',
          '$ per month',
          'requests/day',
          '% of free plan',
        ],
        rows: rows.map(({ subject, perMonth, mean, p50, p90, dollars, perDay }) => [
          subject,
          ...[perMonth, mean, p50, p90].map(whole),
          ...(subject === 'one Durable Object'
            ? ['', '', '']
            : [dollars.toFixed(2), whole(perDay.requests), whole(freePlanShare(perDay))]),
        ]),
        notes: [
          `Staging, read once per minute, adds ${whole(stagingPerDay.requests)} requests per day.`,
        ],
      },
    ],
    verdicts: distances === 'estimated' ? verdicts : [],
    data: { rows, stagingPerDay },
    failures: rows
      .filter(({ stale }) => stale > 0)
      .map(
        ({ subject, stale }) => `config: ${stale} stale reads from a healthy cluster (${subject})`,
      ),
  }
}
