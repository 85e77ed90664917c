/**
 * `npm test -- week`: takes the app that `quorate create` writes through a bad week, and judges its
 * HTTP responses (docs/internals/verification.md). The last line is "N passed, N failed".
 */
import { setMaxListeners } from 'node:events'
import { parseArgs } from 'node:util'
import { Prng } from '../harness/prng.ts'
import { deploy } from './deployment.ts'
import { firstRelease, TRACKS, weekend } from './events.ts'
import { keepVisiting } from './visitors.ts'
import { formatLine, Week } from './week.ts'

const HELP = `npm test -- week [options]
  --seed N      seed for the order and the details of the events (default 1)
  --minutes N   continue with the next seeds for this long; a week takes about three minutes
  --verbose     print the timeline as it happens`
const JUDGE_INTERVAL_MS = 2000
const MAX_VIOLATIONS = 10

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    minutes: { type: 'string', default: '0' },
    verbose: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h' },
  },
})
if (values.help || !/^\d+$/.test(values.seed) || !(Number(values.minutes) >= 0)) {
  console.log(HELP)
  process.exit(values.help ? 0 : 2)
}

const cleanUps: (() => Promise<void>)[] = []
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1))
// Miniflare also exits on a signal. Each step kills its processes before its first await.
process.once('exit', () => void Promise.all(cleanUps.map((step) => step())))

const results: boolean[] = []
do results.push(await runWeek(BigInt(values.seed) + BigInt(results.length)))
while (process.uptime() < 60 * Number(values.minutes))
const failed = results.filter((hasPassed) => !hasPassed).length
console.log(`${results.length - failed} passed, ${failed} failed`)
// Calls of a week that has failed may still be retrying.
process.exit(failed > 0 ? 1 : 0)

/** Runs one week in a new deployment, and reports whether it has passed. */
async function runWeek(seed: bigint): Promise<boolean> {
  const ended = new AbortController()
  setMaxListeners(0, ended.signal)
  try {
    const deployment = await deploy((step) => cleanUps.push(step), ended.signal)
    const week = new Week(deployment, ended.signal, values.verbose)
    const running = [live(week, seed), keepVisiting(week, seed), untilViolation(week)]
    const error = await Promise.race(running).then(() => undefined, String)
    ended.abort()
    return report(week, seed, error)
  } finally {
    for (const step of cleanUps.splice(0).reverse()) await step()
  }
}

/** Resolves once every event has happened. */
async function live(week: Week, seed: bigint): Promise<void> {
  await firstRelease(week)
  const tracks = TRACKS.map(async ({ pauseMs, events }, i) => {
    const prng = new Prng(seed, `track ${i}`)
    for (const [name, event] of prng.shuffle(Object.entries(events))) {
      await week.sleep(prng.int(pauseMs))
      week.log(`== ${name}`)
      await event(week, new Prng(seed, name))
    }
  })
  await Promise.all(tracks)
  await weekend(week)
}

async function untilViolation(week: Week): Promise<void> {
  while (week.history.violations().length === 0) await week.sleep(JUDGE_INTERVAL_MS)
}

function report(week: Week, seed: bigint, error: string | undefined): boolean {
  const { history } = week
  const violations = history
    .violations()
    .slice(0, MAX_VIOLATIONS)
    .map(({ visit: { start, end, isolate, user }, reason }) => ({
      at: start,
      text: `VIOLATION: user ${user} at ${isolate}, after ${Math.round(end - start)} ms, ${reason}`,
    }))
  const problem = violations[0]?.text ?? error
  if (problem) {
    const lines = [...(values.verbose ? [] : week.timeline), ...violations]
    for (const line of lines.sort((a, b) => a.at - b.at)) console.log(formatLine(line))
    console.log(`seed ${seed}: ${problem}\nreplay: npm test -- week --seed ${seed}`)
    return false
  }
  const failures = history.visits.filter(({ result }) => typeof result === 'string')
  const counts = [
    `${history.visits.length} visits in ${Math.round(week.now() / 1000)} s`,
    `${history.judged(true).length} had to be open`,
    `${history.judged(false).length} paused`,
    `${failures.length} failed in the trial`,
  ]
  console.log(`week ${seed}: ${counts.join(', ')}`)
  return true
}
