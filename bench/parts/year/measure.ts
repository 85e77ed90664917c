/** Measures some days in the life of one deployment, and compares them with the targets. */
import { mapUsage, type Usage } from '../../../src/base/billing.ts'
import { openStore } from '../../../src/mvcc/index.ts'
import type { Disk } from '../../../test/harness/disk.ts'
import type { Rows } from '../../../test/harness/row-meter.ts'
import { FREE_PLAN } from '../../free-plan.ts'
import { atMost, number, type Verdict } from '../../report.ts'
import { Deployment } from '../config/platform/deployment.ts'
import type { Platform } from '../config/platform/platform.ts'
import { App, fillCachedPrefix, runCronJob, startIsolate } from './app.ts'
import { replay } from './replay.ts'
import { DAY_MS, type Plan } from './schedule.ts'

export const MODES = ['warm', 'not warm'] as const

export interface Day {
  readonly day: number
  readonly mode: (typeof MODES)[number]
  /** The usage of all members, scaled to 24 hours. */
  readonly usage: Usage
  /** The size of all members' databases at the end. */
  readonly bytes: number
  readonly sessions: App['sessions']
  /** The most revisions that a member still stores at the end. */
  readonly revisions: number
  /** The rows of each SQL statement, which show where a cost comes from. */
  readonly statements: Readonly<Record<string, Rows>>
}

/** Members are warm in the morning, and not in the afternoon. Each period starts with a restart. */
export function measureDays(plan: Plan, log: (text: string) => void): Promise<Day[]> {
  const vars = {
    QUORATE_AUTO_COMPACTION_MODE: 'revision',
    QUORATE_AUTO_COMPACTION_RETENTION: String(plan.retention),
  }
  return Deployment.run({ vars }, async ({ platform }) => {
    await fillCachedPrefix(platform)
    const days: Day[] = []
    let end = DAY_MS
    for (const day of plan.days)
      for (const mode of MODES) {
        const start = (day + (mode === 'warm' ? 0 : 0.5)) * DAY_MS
        await replay(platform, end, start, plan)
        platform.vars.QUORATE_KEEP_WARM = mode === 'warm' ? '' : 'off'
        const result = await measureDay(platform, plan)
        end = start + plan.measuredMs
        days.push({ day, mode, ...result })
        log(`day ${day}, ${mode}: ${number(result.usage.rowsRead)} rows read`)
      }
    return days
  })
}

async function measureDay(platform: Platform, plan: Plan): Promise<Omit<Day, 'day' | 'mode'>> {
  const before = platform.usage
  const app = new App(platform, plan)
  await app.run()
  const after = platform.usage
  const disks = Array.from(platform.objects.values(), ({ node }) => node.disk)
  const stores = disks.map((disk) => openStore(disk))
  return {
    usage: mapUsage((key) => ((after[key] - before[key]) * DAY_MS) / plan.measuredMs),
    bytes: disks.reduce((sum, disk) => sum + disk.usedBytes, 0),
    sessions: app.sessions,
    revisions: Math.max(...stores.map(({ revision, floor }) => revision - floor)),
    statements: rowsByStatement(disks),
  }
}

function rowsByStatement(disks: readonly Disk[]): Day['statements'] {
  const sums: Record<string, Rows> = {}
  for (const [sql, { read, written }] of disks.flatMap((disk) => [
    ...disk.startMeter().byStatement,
  ]))
    sums[sql] = {
      read: read + (sums[sql]?.read ?? 0),
      written: written + (sums[sql]?.written ?? 0),
    }
  return sums
}

const FLAT = { rowsRead: 'rows read', rowsWritten: 'rows written', requests: 'requests' } as const

export function judgeDays(days: readonly Day[], { comparisons, retention }: Plan): Verdict[] {
  const ratios = MODES.flatMap((mode) =>
    comparisons.flatMap(([earlier, later]) =>
      Object.entries(FLAT).map(([key, name]) => {
        const on = (day: number) =>
          days.find((d) => d.day === day && d.mode === mode)?.usage[key as keyof Usage] ??
          Number.NaN
        return atMost(
          `${name}, ${mode}: day ${later} ÷ day ${earlier}`,
          on(later) / on(earlier),
          1.2,
        )
      }),
    ),
  )
  const warmRows = days.filter(({ mode }) => mode === 'warm').map(({ usage }) => usage.rowsRead)
  const sessions = (key: 'due' | 'late') => days.reduce((sum, day) => sum + day.sessions[key], 0)
  // The replay compacts too, so a member that does not would otherwise go unnoticed.
  const backlog = Math.max(...days.map(({ revisions }) => revisions)) - retention
  return [
    atMost('rows read on any day, warm', Math.max(...warmRows), FREE_PLAN.rowsRead),
    ...ratios,
    atMost(`sessions that outlive their TTL by 5 s, of ${sessions('due')}`, sessions('late'), 0),
    atMost('revisions that wait for compaction', backlog, retention / 250),
  ]
}

/** Takes a day's locks one after another, in a new deployment. */
export function judgeLocks(): Promise<Verdict> {
  return Deployment.run({}, async ({ platform }) => {
    const { q } = startIsolate(platform)
    const before = platform.usage.rowsRead
    for (let i = 0; i < 1440; i++) await runCronJob(q)
    return atMost('rows read by 1,440 tryLock calls', platform.usage.rowsRead - before, 200_000)
  })
}
