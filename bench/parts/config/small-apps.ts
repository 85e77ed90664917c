/** Which small apps fit the free plan, and how long their calls take after a pause. */
import type { Binding, Client } from '../../../packages/client/src/index.ts'
import { GB, type Usage } from '../../../src/base/billing.ts'
import { COMPACTION_REVISION_SLACK } from '../../../src/limits.ts'
import { FREE_PLAN } from '../../free-plan.ts'
import { atMost, type BenchmarkResult, count, type Verdict } from '../../report.ts'
import { runCronJob } from '../year/app.ts'
import { replay } from '../year/replay.ts'
import { DAY_MS, YEAR } from '../year/schedule.ts'
import { VOTERS } from './app.ts'
import { Deployment, ORIGIN, startClient, USER } from './platform/deployment.ts'
import { centerOf } from './platform/geography.ts'
import { type Platform, ROOT_PASSWORD } from './platform/platform.ts'
import { metered, NOT_WARM } from './quiet-app.ts'

/** The runs between two automatic compactions. Each writes three revisions. */
const CRON_RUNS_PER_BATCH = Math.ceil((YEAR.retention * COMPACTION_REVISION_SLACK) / 3)
/** A smaller batch is faster to measure, and slightly overstates the cost. */
const RUNS = 60

interface SmallApp {
  readonly name: string
  readonly runsPerDay: number
  readonly logsIn?: boolean
  run(q: Client, time: Platform['time']): Promise<unknown>
}

/** The calls of the cron job in docs/guides/locks.md. */
async function writeReport(q: Client): Promise<void> {
  const lock = await q.tryLock('report-lock')
  if (lock === null) throw new Error('the lock was not free')
  await q.put('report', `written by run ${lock.fence}`, { if: lock.guard() })
  await lock.release()
}

/** The cluster sleeps while the lock is held. */
async function holdLock(q: Client, time: Platform['time']): Promise<void> {
  const lock = await q.lock('report-lock')
  await time.sleep(5000)
  await lock.release()
}

const visit = (q: Client) => q.get('page').then(() => q.put('page', 'seen'))

const LOCK: SmallApp = { name: 'A lock per minute', runsPerDay: 1440, run: runCronJob }
const CRON: SmallApp = { name: 'A lock and a put per minute', runsPerDay: 1440, run: writeReport }
const APPS: readonly SmallApp[] = [
  { name: 'One put per minute', runsPerDay: 1440, run: (q) => q.put('page', 'seen') },
  LOCK,
  { name: 'The same, held for 5 s', runsPerDay: 1440, run: holdLock },
  CRON,
  { ...CRON, name: 'The same, with a login', logsIn: true },
  { name: '4,000 visits with a get and a put', runsPerDay: 4000, run: visit },
]

/** Starts a client in a new isolate, on a machine whose edge isolate is new too. */
function connectFrom(
  platform: Platform,
  region: string,
  { logsIn = false, user = USER } = {},
): Client {
  const machine = { place: centerOf(region, region.toUpperCase()) }
  const { connect } = startClient(platform.hostOf(machine))
  return logsIn
    ? connect({ url: ORIGIN, username: 'root', password: ROOT_PASSWORD })
    : connect(platform.binding(machine, { user, cluster: 'default' }) as Binding)
}

/**
 * Returns the daily usage of a cluster that compacts as many revisions as it writes. A million
 * revisions take too long to write, so the measured runs compact recent history once.
 * The runs take turns among the voters' regions.
 */
function usageOf(app: SmallApp, runs: number, vars = {}): Promise<Usage> {
  return Deployment.run({ vars }, async ({ platform }) => {
    await replay(platform, DAY_MS, 3 * DAY_MS, YEAR)
    const root = connectFrom(platform, VOTERS[0] as string, { user: 'root' })
    const compact = async () =>
      root.compact((await root.txn().commit()).revision, { physical: true })
    const repeat = async (times: number): Promise<void> => {
      for (let n = 0; n < times; n++) {
        const pause = platform.time.sleep(DAY_MS / app.runsPerDay)
        await app.run(
          connectFrom(platform, VOTERS[n % VOTERS.length] as string, app),
          platform.time,
        )
        // A member that has just restarted deletes the rows during a later run.
        if (n === times - 3) await compact()
        await pause
      }
    }
    // By then, the first login's token has expired.
    await repeat(9)
    return (await metered(platform, () => repeat(runs))).perDay
  })
}

/** Compares the largest cron jobs that fit the free plan with each of its daily limits. */
export async function judgeCron(runs = RUNS): Promise<Verdict[]> {
  const usages = {
    'a lock per minute, warm': await usageOf(LOCK, runs),
    'a lock and a put per minute, not warm': await usageOf(CRON, runs, NOT_WARM),
  }
  return Object.entries(usages).flatMap(([name, perDay]) =>
    (Object.keys(FREE_PLAN) as (keyof Usage)[]).map((key) =>
      atMost(`${name}: ${key} per day`, perDay[key], FREE_PLAN[key]),
    ),
  )
}

/** Compares calls after 15 idle seconds with a busy cluster's put from the same region. */
export function judgePauses(): Promise<Verdict[]> {
  return Deployment.run({}, async ({ platform }) => {
    const { time } = platform
    const timed = async (pauseMs: number, call: () => Promise<unknown>): Promise<number> => {
      await time.sleep(pauseMs)
      const startedAt = time.now
      await call()
      return time.now - startedAt
    }
    const verdicts: Verdict[] = []
    for (const region of VOTERS) {
      const q = connectFrom(platform, region)
      const calls = { put: () => q.put('page', 'seen'), get: async () => q.get('page') }
      for (let n = 0; n < 10; n++) await calls.put()
      const busyMs = await timed(0, calls.put)
      for (const [name, call] of Object.entries(calls)) {
        const ratio = (await timed(15_000, call)) / busyMs
        verdicts.push(atMost(`${name} from ${region} after 15 s ÷ busy put`, ratio, 1.15))
      }
    }
    return verdicts
  })
}

export async function freePlan(): Promise<BenchmarkResult> {
  const rows: string[][] = []
  for (const app of APPS)
    for (const [isWarm, vars] of Object.entries({ yes: {}, no: NOT_WARM })) {
      const { requests, rowsWritten, rowsRead, awakeSeconds } = await usageOf(app, RUNS, vars)
      const figures = [requests, rowsWritten, rowsRead, awakeSeconds * GB]
      rows.push([app.name, isWarm, ...figures.map((figure) => count(Math.round(figure)))])
    }
  const head = ['', 'warm', 'requests', 'rows written', 'rows read', 'GB-seconds']
  const tables = [{ title: 'The daily usage of small apps (virtual time)', head, rows }]
  const verdicts = [...(await judgeCron(CRON_RUNS_PER_BATCH)), ...(await judgePauses())]
  return { name: 'free-plan', tables, verdicts, data: tables, failures: [] }
}
