/** What happens in a week. The events of a track run in random order, and the tracks overlap. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { saveFields } from '../../packages/ui/src/config/save.ts'
import type { Prng } from '../harness/prng.ts'
import type { Version } from './app.ts'
import { MEMBERS } from './deployment.ts'
import { compaction, fault, restart } from './faults.ts'
import { attack, TYPOS } from './mistakes.ts'
import type { Week } from './week.ts'

export type Event = (week: Week, prng: Prng) => Promise<void>

interface Track {
  /** The longest pause before an event, in milliseconds. */
  readonly pauseMs: number
  readonly events: Readonly<Record<string, Event>>
}

export const TRACKS: readonly Track[] = [
  { pauseMs: 15_000, events: { 'kill switch': killSwitch, 'push from CI': pushFromCi } },
  { pauseMs: 30_000, events: { 'save in the dashboard': saveInDashboard } },
  { pauseMs: 12_000, events: { 'stalled member': stall, outage, overload, restart } },
  {
    pauseMs: 4000,
    events: { ...TYPOS, 'app rollback': rollBackApp, 'hostile user': attack, compaction },
  },
]

/** The documented bound on the time that a write takes to settle, in milliseconds. */
const MAX_SETTLE_MS = 40_000
/** Mallory may change the banner. */
const PUSH = 'config push shop/ git.json --yes --settle --overwrite banner'

/** Publishes the schema and pushes the first values, which differ from the app's fallback. */
export async function firstRelease(week: Week): Promise<void> {
  await week.succeed('ci', 'config publish')
  const { checkout, discount, currency } = week.file
  const onSettled = week.intend({ checkout, discount, currency })
  await week.until('the first push', async () => (await push(week)).code === 0)
  onSettled()
}

/** After a compaction, new isolates cannot find the value that an accepted typo has replaced. */
export async function weekend(week: Week): Promise<void> {
  await compaction(week)
  await week.untilJudged(true)
}

function push(week: Week) {
  writeFileSync(join(week.deployment.dir, week.app.version, 'git.json'), JSON.stringify(week.file))
  return week.quorate('ci', PUSH)
}

async function pushFromCi(week: Week, prng: Prng): Promise<void> {
  week.file.discount = prng.between(31, 90)
  const onSettled = week.intend({ discount: week.file.discount })
  await week.until('a push', async () => (await push(week)).code === 0)
  onSettled()
}

/** Ann turns the checkout off. CI then pushes the file, in which it is still on. */
async function killSwitch(week: Week): Promise<void> {
  const set = async (checkout: boolean) => {
    const onSettled = week.intend({ checkout })
    await week.succeed('ann', `config set shop/ checkout=${checkout} --settle`)
    onSettled()
  }
  await set(false)
  await week.until('a stale push', async () => {
    const { code, output } = await push(week)
    return code === 0 || output.includes('shop/checkout')
  })
  await week.untilJudged(false)
  await set(true)
}

/** Ann changes the currency, and then copies it to the file. No push may undo it meanwhile. */
async function saveInDashboard(week: Week): Promise<void> {
  const { ann } = week.deployment.clients
  const onSettled = week.intend({ currency: 'EUR' })
  const saved = await retry(week, 'a save', async () => {
    const revision = (await ann.get('shop/currency'))?.revision ?? 0n
    return saveFields(ann, 'shop/', [{ name: 'currency', text: '"EUR"', revision }], 'Use euros')
  })
  week.file.currency = 'EUR'
  await retry(week, 'settling', () => ann.settle(saved))
  onSettled()
}

function retry<T extends object | bigint>(
  week: Week,
  what: string,
  call: () => Promise<T>,
): Promise<T> {
  return week.until(what, () => call().catch((error) => void week.log(`${what}: ${error}`)))
}

/** Deploys version 2, stores values that only it accepts, and goes back to version 1. */
async function rollBackApp(week: Week, prng: Prng): Promise<void> {
  const deploy = async (version: Version) => {
    week.app = { version, deploys: week.app.deploys + 1 }
    week.log(`deployed ${version}`)
    await week.sleep(prng.between(2000, 6000))
  }
  await week.succeed('ci', 'config publish', { version: 'v2' })
  await deploy('v2')
  await week.succeed('ann', `config set shop/ motto=Fresh banner=${'Sale'.repeat(15)}`)
  await deploy('v1')
  // The old schema cannot be published while a stored value breaks it.
  await week.succeed('ann', 'config set shop/ --reset banner')
  await week.succeed('ci', 'config publish')
}

/** Pauses or cuts off one member, at least until a visit has been judged without it. */
function stall(week: Week, prng: Prng): Promise<void> {
  // The app's edge prefers the first member.
  const command = `${prng.pick(['p', 'p', 'c'])} ${prng.pick(['m1', ...MEMBERS])}`
  return fault(week, command, async () => {
    // A long stall makes writes settle without the member.
    await week.sleep(prng.chance(0.3) ? MAX_SETTLE_MS : prng.between(6000, 12_000))
    const start = week.now()
    await week.until('a healthy visit while a member is stalled', () =>
      week.history.visits.some((visit) => visit.start > start && week.history.isHealthy(visit)),
    )
  })
}

/** Kills or pauses all members. One returns first, and serves without a quorum. */
function outage(week: Week, prng: Prng): Promise<void> {
  return fault(week, `${prng.pick(['k', 'p'])} all`, async () => {
    // This outlasts the client's timeout of 15 seconds, also for an isolate that starts meanwhile.
    await week.sleep(prng.between(21_000, 24_000))
    const first = prng.pick(MEMBERS)
    await week.deployment.inject(`r ${first}`)
    week.log(`recovered: ${first}`)
    await week.sleep(prng.between(2000, 8000))
  })
}

function overload(week: Week, prng: Prng): Promise<void> {
  const command = prng.pick(['o all', 's all requestsPerSecond=3'])
  return fault(week, command, () => week.sleep(prng.between(6000, 10_000)))
}
