/** Counts the reads that miss a write which had returned before they started. */
import { setTimeout as sleep } from 'node:timers/promises'
import { injectFault } from '../../../test/harness/strict.ts'
import { call } from '../../http.ts'
import { type BenchmarkResult, count } from '../../report.ts'
import type { Subject } from '../distance/subjects.ts'
import {
  type Access,
  type App,
  atRate,
  latencyText,
  randomItem,
  VOTERS,
  viaApp,
  viaEtcd,
} from './app.ts'

/** Shorter than the default, so that more writes can settle. */
const LIFETIME_MS = 500
const READS_PER_SECOND = 150
const WRITES_PER_SECOND = 3
/** How long a killed member stays down, and the pause before the next kill, in milliseconds. */
const DOWN_MS = 500
const UP_MS = 4000

interface Scenario {
  readonly name: string
  readonly seconds: number
  readonly regions: readonly string[]
  readonly write: Access
  readonly reads: Readonly<Record<string, Access>>
  /** The cluster whose members are killed. Without kills, any error fails the run. */
  readonly victim?: App
}

export async function missedWrites(
  app: App,
  singleHost: App,
  etcd: Subject | null,
): Promise<BenchmarkResult> {
  await call(app.port, '/v3/settle/lifetime/set', { lifetime_ms: LIFETIME_MS })
  const quorate = {
    regions: app.regions,
    reads: { cached: viaApp(app, 'cached'), serializable: viaApp(app, 'serializable') },
    victim: app,
  }
  const plain = await run({ ...quorate, name: 'plain put', seconds: 12, write: viaApp(app, 'put') })
  const write = viaApp(app, 'put', { settle: true })
  const settled = await run({ ...quorate, name: 'settled put', seconds: 36, write })
  const baseline = { seconds: 4, regions: VOTERS }
  const single = await run({
    ...baseline,
    name: 'single object',
    write: viaApp(singleHost, 'singlePut'),
    reads: { uncached: viaApp(singleHost, 'singleGet') },
  })
  const results = [plain, settled, single]
  if (etcd !== null) {
    const reads = {
      serializable: viaEtcd(etcd, 'serializable'),
      linearizable: viaEtcd(etcd, 'linearizable'),
    }
    results.push(await run({ ...baseline, name: 'etcd', write: viaEtcd(etcd, 'put'), reads }))
  }
  const misses = ({ readers }: Result) => readers.reduce((sum, { missed }) => sum + missed, 0)
  const checks: readonly [boolean, string][] = [
    [misses(settled) === 0, `${misses(settled)} reads missed a settled write`],
    [misses(plain) > 0, 'no read missed a plain write, so the check proves nothing'],
    [settled.writeMs.length > 1, 'too few writes settled, so the check proves nothing'],
    [settled.readers.every(({ ms, failed }) => ms.length > failed), 'most reads failed'],
  ]
  return {
    name: 'missed writes',
    tables: [
      {
        title: 'Reads that miss a completed write (p50 / p99 in ms)',
        head: [
          'write',
          'kills',
          'writes',
          'failed',
          'ms',
          'read',
          'reads',
          'failed',
          'ms',
          'missed',
        ],
        rows: results.flatMap(({ name, kills, writeMs, failedWrites, readers }) =>
          readers.map(({ read, ms, failed, missed }) => [
            name,
            ...[kills, writeMs.length, failedWrites].map(count),
            latencyText(writeMs),
            read,
            ...[ms.length, failed].map(count),
            latencyText(ms),
            count(missed),
          ]),
        ),
        notes: [
          `Quorate: HTTP to the app, then a service binding, ${app.name} and a cache lifetime of ${LIFETIME_MS} ms.`,
          'The simulator (npm run sim) checks far more reads, and adds partitions, membership changes and clock drift.',
        ],
      },
    ],
    verdicts: [
      {
        what: 'reads that missed a settled write',
        value: misses(settled),
        wanted: 0,
        atLeast: false,
      },
    ],
    data: results,
    failures: checks.flatMap(([holds, problem]) => (holds ? [] : [`config: ${problem}`])),
  }
}

type Result = Awaited<ReturnType<typeof run>>

/** Starts writes and reads at fixed rates. Each call is from a random region. */
async function run({ name, seconds, regions, write, reads, victim }: Scenario) {
  const readers = Object.entries(reads).map(([read, access]) => {
    return { read, access, ms: [] as number[], failed: 0, missed: 0 }
  })
  const result = { name, kills: 0, writeMs: [] as number[], failedWrites: 0, readers }
  /** Returns the revision and records the latency, or returns null if a kill may explain an error. */
  const attempt = async (access: Access, ms: number[]): Promise<number | null> => {
    const startedAt = performance.now()
    try {
      const revision = await access(randomItem(regions))
      ms.push(performance.now() - startedAt)
      return revision
    } catch (error) {
      if (victim === undefined) throw error
      return null
    }
  }
  let written = await write(randomItem(regions))
  const end = performance.now() + seconds * 1000
  const isRunning = () => performance.now() < end
  const writeOnce = async () => {
    const revision = await attempt(write, result.writeMs)
    if (revision === null) result.failedWrites++
    else written = Math.max(written, revision)
  }
  const killLoop = async ({ dir, members }: App) => {
    while (isRunning()) {
      const member = members[result.kills++ % members.length]
      await injectFault(dir, `k ${member}`)
      await sleep(DOWN_MS)
      await injectFault(dir, `r ${member}`)
      await sleep(UP_MS)
    }
  }
  const readOnce = async (i: number) => {
    const reader = readers[i % readers.length]
    if (reader === undefined) return
    const expected = written
    const revision = await attempt(reader.access, reader.ms)
    if (revision === null) reader.failed++
    else if (revision < expected) reader.missed++
  }
  await Promise.all([
    atRate(WRITES_PER_SECOND, isRunning, writeOnce),
    victim && killLoop(victim),
    atRate(READS_PER_SECOND, isRunning, readOnce),
  ])
  return result
}
