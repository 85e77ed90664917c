/**
 * `npm test -- week` and `sale`: take an app through a bad week, and judge what its visitors see
 * (docs/internals/verification.md). The last line is "N passed, N failed".
 */
import { setMaxListeners } from 'node:events'
import { parseArgs } from 'node:util'
import { deploy } from './deployment.ts'
import { formatLine, type Scenario } from './run.ts'
import { BUGS } from './sale/bugs.ts'
import { deploySale } from './sale/deployment.ts'
import { saleScenario } from './sale/events.ts'
import { Sale } from './sale/visitors.ts'
import { shopScenario } from './shop.ts'
import { Week } from './week.ts'

const HELP = `npm test -- week|sale [options]
  --seed N      seed for the order and the details of the events (default 1)
  --minutes N   continue with the next seeds for this long
  --plant BUG   plant a bug in the sale, and pass only if it is found:
                ${Object.keys(BUGS).join(', ')}
  --verbose     print the timeline as it happens`
const JUDGE_INTERVAL_MS = 2000
const MAX_VIOLATIONS = 10

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    minutes: { type: 'string', default: '0' },
    sale: { type: 'boolean', default: false },
    plant: { type: 'string' },
    verbose: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h' },
  },
})
const name = values.sale ? 'sale' : 'week'
const bug = values.sale ? BUGS[values.plant ?? ''] : undefined
const isUnknownBug = values.plant !== undefined && !bug
if (values.help || isUnknownBug || !/^\d+$/.test(values.seed) || !(Number(values.minutes) >= 0)) {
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
    const scenario = await start(ended.signal)
    const running = [scenario.live(seed), untilViolation(scenario)]
    const error = await Promise.race(running).then(() => undefined, String)
    ended.abort()
    return report(scenario, seed, error)
  } finally {
    for (const step of cleanUps.splice(0).reverse()) await step()
  }
}

async function start(signal: AbortSignal): Promise<Scenario> {
  const onFinished = (step: () => Promise<void>) => cleanUps.push(step)
  return values.sale
    ? saleScenario(new Sale(await deploySale(onFinished, bug), signal, values.verbose), bug?.breaks)
    : shopScenario(new Week(await deploy(onFinished, signal), signal, values.verbose))
}

async function untilViolation({ run, violations }: Scenario): Promise<void> {
  while (violations().length === 0) await run.sleep(JUDGE_INTERVAL_MS)
}

function report({ run, violations, counts }: Scenario, seed: bigint, error?: string): boolean {
  const found = violations()
    .slice(0, MAX_VIOLATIONS)
    .map(({ at, text }) => ({ at, text: `VIOLATION: ${text}` }))
  const problem = found[0]?.text ?? error
  if (bug) {
    console.log(
      `${found.length > 0 ? 'found' : 'MISSED'} ${values.plant}: ${problem ?? 'no violation'}`,
    )
    return found.length > 0
  }
  if (problem) {
    const lines = [...(values.verbose ? [] : run.timeline), ...found]
    for (const line of lines.sort((a, b) => a.at - b.at)) console.log(formatLine(line))
    console.log(`seed ${seed}: ${problem}\nreplay: npm test -- ${name} --seed ${seed}`)
    return false
  }
  console.log(`${name} ${seed}: ${Math.round(run.now() / 1000)} s, ${counts().join(', ')}`)
  return true
}
