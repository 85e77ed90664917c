/** What an app costs per day as its cluster ages. The results are in docs/reference/pricing.md. */
import { writeFileSync } from 'node:fs'
import { costInDollars, GB, type Usage } from '../../../src/base/billing.ts'
import { FREE_PLAN } from '../../free-plan.ts'
import type { Options } from '../../options.ts'
import { type BenchmarkResult, number } from '../../report.ts'
import { drawPanels, type Panel } from './chart.ts'
import { type Day, judgeDays, judgeLocks, measureDays } from './measure.ts'
import { YEAR } from './schedule.ts'

/** The price of storing one byte for a day, in dollars. */
const STORAGE_PRICE = (0.2 / 1e9) * (24 / 730)

const metered = (title: string, key: keyof Usage, scale = 1): Panel => ({
  title,
  of: ({ usage }) => usage[key] * scale,
  freeLimit: FREE_PLAN[key] * scale,
})

const PANELS: readonly Panel[] = [
  metered('Rows read', 'rowsRead'),
  metered('Rows written', 'rowsWritten'),
  metered('Requests', 'requests'),
  metered('GB-seconds', 'awakeSeconds', GB),
  { title: 'Storage (MB)', of: ({ bytes }) => bytes / 1e6 },
  { title: 'Dollars', of: ({ usage, bytes }) => costInDollars(usage) + bytes * STORAGE_PRICE },
]

function rowOf(day: Day): string[] {
  const exceeded = PANELS.filter(({ of, freeLimit = Infinity }) => of(day) > freeLimit)
  return [
    `Day ${day.day}, ${day.mode}`,
    ...PANELS.map(({ of }) => number(of(day))),
    exceeded.map(({ title }) => title).join(', '),
  ]
}

export async function year(
  { chart }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const days = await measureDays(YEAR, log)
  const title = "An app's usage per day in its first year, on three members (simulated)"
  if (chart !== null) writeFileSync(chart, drawPanels(title, PANELS, days))
  const head = ['', ...PANELS.map((panel) => panel.title), 'Above the free plan']
  return {
    name: 'year',
    tables: [{ title, head, rows: days.map(rowOf) }],
    verdicts: [...judgeDays(days, YEAR), await judgeLocks()],
    data: days,
    failures: [],
  }
}
