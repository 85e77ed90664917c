/**
 * Rolls out each kind of change once in workerd. The cluster runs in strict mode, with emulated
 * distances and authentication, and the application runs in ten isolates.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Client,
  type ConfigRolloutOptions,
  connect,
} from '../../../packages/client/src/index.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { call } from '../../http.ts'
import type { Options } from '../../options.ts'
import { type BenchmarkResult, count, number } from '../../report.ts'
import { VOTERS } from '../config/app.ts'
import { startQuorate } from '../distance/subjects.ts'
import { type Isolates, startIsolates } from './isolates.ts'
import { CHANGES, type ChangeName, defineSettings } from './scenarios.ts'

const PASSWORD = 'a long benchmark password'
/** How many requests one HTTP request stands for, so that two cores can serve the rate. */
const BATCH = 5
/** How long the traffic runs before the start and after the end has settled, in milliseconds. */
const MARGIN_MS = 3000
const POLL_MS = 500

interface Case {
  readonly change: ChangeName
  readonly note?: string
  readonly options?: ConfigRolloutOptions
  readonly perSecond?: number
  readonly users?: number
  /** Whether to kill the leader, which also counts the reports, in the stage of 10%. */
  readonly killsLeader?: boolean
}

/** With the default options, these would take from 15 minutes to a day. */
const SHORT = { note: 'bake 10 s', options: { bakeSeconds: 10 } }
const HELD = { note: 'bake 10 s, deadline 75 s', options: { bakeSeconds: 10, deadlineSeconds: 75 } }

const CASES: readonly Case[] = [
  { change: 'fails every request' },
  { change: '429 on every request' },
  { change: 'redirects every request' },
  { change: '8 s pages' },
  { change: 'kills half, after the start report' },
  { change: 'kills half, with the start report', ...HELD },
  { change: 'breaks a route with 1% of requests' },
  { change: 'harmless, 0.5% errors', ...SHORT },
  { change: 'harmless, one user always fails', ...SHORT, note: '200 users, bake 10 s', users: 200 },
  {
    change: 'harmless, 0.5% errors',
    ...SHORT,
    note: '50 users, bake 10 s',
    users: 50,
    perSecond: 10,
  },
  {
    change: 'harmless, 0.5% errors',
    ...SHORT,
    note: 'leader killed, bake 10 s',
    killsLeader: true,
  },
]

interface Subject {
  readonly dir: string
  readonly q: Client
  readonly isolates: Isolates
}

export async function liveRollouts(
  _options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const cluster = await startQuorate('rollout', VOTERS)
  const url = `http://127.0.0.1:${cluster.port}`
  const isolates = await startIsolates(url, PASSWORD)
  const runs: Run[] = []
  try {
    await enableAuth(cluster.port)
    const q = connect({ url, username: 'root', password: PASSWORD })
    for (const [i, item] of CASES.entries()) {
      runs.push(await measure({ dir: cluster.dir, q, isolates }, item, `app/${i}/`))
      log(`rollout: ${JSON.stringify(runs.at(-1))}`)
    }
  } finally {
    await isolates.stop()
    await cluster.stop()
  }
  return {
    name: 'rollout',
    tables: [
      {
        title: 'Each change once in workerd',
        head: ['', 'outcome', 'requests/s', 'reports/s', 'harmed', 'gone (s)', 'total (s)'],
        rows: runs.map((run) => [
          run.name,
          `${run.state} at ${run.percent}%`,
          number(run.rate),
          number(run.reportRate),
          count(run.harmed),
          number(run.goneSeconds),
          number(run.seconds),
        ]),
        notes: runs.map(({ name, reason }) => `${name}: ${reason}`),
      },
    ],
    verdicts: [],
    data: runs,
    failures: runs
      .filter(({ isCorrect }) => !isCorrect)
      .map((run) => `rollout: wrong outcome or configuration: ${JSON.stringify(run)}`),
  }
}

/** Adds root, and a user for the app who may use the prefix `app/`. */
async function enableAuth(port: number): Promise<void> {
  for (const name of ['root', 'app']) {
    await call(port, '/v3/auth/user/add', { name, password: PASSWORD })
    await call(port, '/v3/auth/role/add', { name })
    await call(port, '/v3/auth/user/grant', { user: name, role: name })
  }
  const perm = { permType: 'READWRITE', key: btoa('app/'), range_end: btoa('app0') }
  await call(port, '/v3/auth/role/grant', { name: 'app', perm })
  await call(port, '/v3/auth/enable', {})
}

type Run = Awaited<ReturnType<typeof measure>>

async function measure({ dir, q, isolates }: Subject, item: Case, prefix: string) {
  const { change, note, options, perSecond = 500, users = 1_000_000 } = item
  const { isHarmless } = CHANGES[change]
  const config = q.config(defineSettings(prefix))
  await config.set({ mode: 'old' })
  const stop = await isolates.startTraffic({ prefix, change, users, count: BATCH }, perSecond)
  await sleep(MARGIN_MS)
  const startedAt = Date.now()
  await config.rollout({ mode: 'new' }, options)
  let mustKill = item.killsLeader
  let rollout = await config.getRollout()
  while (!rollout?.revision) {
    if (mustKill && rollout?.percent === 10) {
      mustKill = false
      await injectFault(dir, 'k m1')
    }
    await sleep(POLL_MS)
    rollout = await config.getRollout().catch(() => null)
  }
  const { state, percent, reason, revision } = rollout
  await q.settle(revision)
  const endedAt = Date.now()
  await sleep(MARGIN_MS)
  const results = await stop()
  const served = results.flatMap((result) => result.served)
  const harmed = served.filter(({ isHarmed }) => isHarmed)
  const seconds = (endedAt - startedAt) / 1000
  const later = served.filter(({ at }) => at > endedAt)
  return {
    name: note ? `${change} (${note})` : change,
    ...{ state, percent, reason, seconds },
    isCorrect:
      state === (isHarmless ? 'promoted' : 'aborted') &&
      later.length > 0 &&
      later.every(({ isNew }) => isNew === isHarmless),
    rate: served.filter(({ at }) => at >= startedAt && at < endedAt).length / seconds,
    reportRate: results.reduce((sum, { reports }) => sum + reports, 0) / seconds,
    harmed: harmed.length,
    /** From the first harmed request until the end has settled. */
    goneSeconds:
      harmed.length > 0 ? (endedAt - Math.min(...harmed.map(({ at }) => at))) / 1000 : Number.NaN,
  }
}
