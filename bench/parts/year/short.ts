/**
 * `npm test -- year`: the year's app and targets, with a shorter TTL and less history, and the
 * targets of `npm run bench -- free-plan`.
 */
import { meetsTarget, number } from '../../report.ts'
import { judgeCron, judgePauses } from '../config/small-apps.ts'
import { judgeDays, measureDays } from './measure.ts'
import { DAY_MS, HOUR_MS, type Plan } from './schedule.ts'

/** The sessions of day 3 expire on day 5, and compaction starts on day 7. */
const PLAN: Plan = {
  days: [3, 5, 8, 12],
  measuredMs: HOUR_MS / 2,
  comparisons: [
    [3, 5],
    [8, 12],
  ],
  sessionMs: 2 * DAY_MS,
  retention: 30_000,
}

const verdicts = judgeDays(await measureDays(PLAN, console.log), PLAN)
verdicts.push(...(await judgeCron()), ...(await judgePauses()))
for (const verdict of verdicts) {
  const { what, value, wanted } = verdict
  console.log(`${meetsTarget(verdict) ? 'ok' : 'MISSED'} ${what}: ${number(value)} (≤ ${wanted})`)
}
const passed = verdicts.filter(meetsTarget).length
console.log(`${passed} passed, ${verdicts.length - passed} failed`)
if (passed < verdicts.length) process.exitCode = 1
