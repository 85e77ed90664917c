/** Settles a write while one member is down, and checks what readers near that member return. */
import { setTimeout as sleep } from 'node:timers/promises'
import { REGION_HEADER } from '../../../packages/server/src/cluster/distances.ts'
import { FRESH_MS } from '../../../src/limits.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { type BenchmarkResult, count, number } from '../../report.ts'
import { send } from '../distance/subjects.ts'
import { type App, atRate, during, VOTERS } from './app.ts'
import { APP_PATH, type Snapshot } from './protocol.ts'

const READS_PER_SECOND = 10
/** How long the readers continue after the write has settled, and after the member has returned. */
const CHECK_MS = 5000
/** How long the cluster gets no requests before the member returns. It is evicted by then. */
const IDLE_MS = 30_000
const MAX_SECONDS = 40

/** Each cluster runs its faults in order. */
const FAULTS = [
  { 'voter partitioned': 'c m3', 'leader killed': 'k m1' },
  { 'replica partitioned': 'c replica-oc', 'replica paused': 'p replica-oc' },
]

interface Read extends Snapshot {
  readonly startedAt: number
}

/** Needs two clusters with a replica in `oc`. */
export async function lostMembers(apps: readonly App[]): Promise<BenchmarkResult> {
  const runAll = async (app: App, i: number) => {
    const rows = []
    for (const [name, fault] of Object.entries(FAULTS[i] ?? {}))
      rows.push({ name, ...(await run(app, fault)) })
    return rows
  }
  const rows = (await Promise.all(apps.map(runAll))).flat()
  const verdict = (what: string, field: 'settleSeconds' | 'behindSeconds') => {
    const value = Math.max(...rows.map((row) => row[field]))
    return { what, value, wanted: MAX_SECONDS, atLeast: false }
  }
  return {
    name: 'lost members',
    tables: [
      {
        title: 'A settled write while a member is down, which later returns to an idle cluster (s)',
        head: ['', 'settled', 'behind, unmarked', 'later reads', 'missed', 'fresh after return'],
        rows: rows.map((row) => [
          row.name,
          ...[row.settleSeconds, row.behindSeconds].map(number),
          ...[row.laterReads, row.missed].map(count),
          number(row.freshSeconds),
        ]),
        notes: ["One reader is in the member's region, and another calls only that member."],
      },
    ],
    verdicts: [
      verdict('member down: seconds to settle a write', 'settleSeconds'),
      verdict('member down: seconds that an unmarked read is behind', 'behindSeconds'),
    ],
    data: rows,
    failures: rows.flatMap(({ name, missed, freshSeconds }) => [
      ...(missed > 0 ? [`config: ${missed} unmarked reads missed a settled write (${name})`] : []),
      ...(Number.isNaN(freshSeconds) ? [`config: the member did not catch up (${name})`] : []),
    ]),
  }
}

async function run(app: App, fault: string) {
  const member = fault.slice(2)
  const index = app.members.indexOf(member)
  const headers = { [REGION_HEADER]: app.regions[index] ?? '' }
  // A voter's own port is on its side of a partition. A replica has no port.
  const memberPort = index < VOTERS.length ? app.port + 2 + index : app.port
  const [near, pinned]: [Read[], Read[]] = [[], []]
  const readWhile = (isRunning: () => boolean, phase: string) =>
    atRate(READS_PER_SECOND, isRunning, async () => {
      const startedAt = performance.now()
      const read = (reads: Read[], port: number, input: object) =>
        send<Snapshot>({ port, headers }, `${APP_PATH}snapshot`, input).then((snapshot) =>
          reads.push({ ...snapshot, startedAt }),
        )
      const reader = `${fault} ${phase}`
      await Promise.all([
        read(near, app.port, { reader }),
        // The port is closed while the member's process is down.
        read(pinned, memberPort, { reader: `${reader} pinned`, member }).catch(() => {}),
      ])
    })

  await app.call('put', 'enam')
  // This makes the member check its freshness just before the fault, which is the worst case.
  await sleep(FRESH_MS / 2)
  await readWhile(during(500), 'down')
  await injectFault(app.dir, fault)
  const writtenAt = performance.now()
  let settledAt = Number.POSITIVE_INFINITY
  const [{ revision }] = await Promise.all([
    app.call('put', 'enam', { settle: true }).finally(() => (settledAt = performance.now())),
    readWhile(() => performance.now() < settledAt + CHECK_MS, 'down'),
  ])
  await sleep(IDLE_MS)
  await injectFault(app.dir, 'r')
  const returnedAt = performance.now()
  const firstFresh = () =>
    pinned.find(({ startedAt, result }) => startedAt >= returnedAt && result === 'fresh')
  const [isChecking, hasTime] = [during(CHECK_MS), during(MAX_SECONDS * 1000)]
  await readWhile(() => isChecking() || (hasTime() && !firstFresh()), 'returned')

  const all = [...near, ...pinned]
  const behind = all.filter((read) => read.result === 'fresh' && read.revision < revision)
  const later = (reads: readonly Read[]) => reads.filter(({ startedAt }) => startedAt >= settledAt)
  const fresh = firstFresh()
  return {
    settleSeconds: (settledAt - writtenAt) / 1000,
    behindSeconds: Math.max(0, ...behind.map(({ startedAt }) => startedAt - writtenAt)) / 1000,
    laterReads: later(all).length,
    missed: later(behind).length,
    freshSeconds: fresh ? (fresh.startedAt + fresh.ms - returnedAt) / 1000 : Number.NaN,
  }
}
