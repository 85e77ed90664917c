/** What happens during the sale. Faults of the members overlap with those of the proxies. */
import { isDeepStrictEqual } from 'node:util'
import { Prng } from '../../harness/prng.ts'
import { MEMBERS } from '../deployment.ts'
import { compaction, fault, restart } from '../faults.ts'
import type { Scenario } from '../run.ts'
import type { Site } from './deployment.ts'
import { type Rule, TICKETS } from './judge.ts'
import type { Sale } from './visitors.ts'

/** The commands that kill, pause and partition a member. */
const OUTAGES = ['k', 'p', 'c']
const BUYERS_PER_REGION = 6
const RUSH_TICKETS = 20
/** Exceeds the 40 seconds in which a client detects a dead connection. */
const MAX_STALE_SECONDS = 60

/** With `only`, the other rules are not judged. */
export function saleScenario(sale: Sale, only?: Rule): Scenario {
  const { judge, deployment } = sale
  return {
    run: sale,
    live(seed) {
      const endless = deployment.sites.flatMap((site) => [
        sale.keepPageOpen(site, 'steady'),
        sale.keepPageOpen(site, 'dropped'),
        sale.keepPublishing(site, new Prng(seed, `cron ${site.region}`)),
      ])
      return Promise.race([sell(sale, seed), sale.failed, ...endless])
    },
    violations: () => judge.violations.filter(({ rule }) => rule === (only ?? rule)),
    counts: () => [
      ...Object.entries({ sold: judge.sales.size, ...sale.counts }).map(
        ([what, n]) => `${n} ${what}`,
      ),
      `expiry first seen +${judge.ends.earliest} ms, overdue up to ${judge.ends.latest} ms`,
    ],
  }
}

async function sell(sale: Sale, seed: bigint): Promise<void> {
  const { sites } = sale.deployment
  const untilLoaded = () => sale.until('open pages', () => [...sale.pages.values()].every(Boolean))
  await untilLoaded()
  const buyers = Promise.all(
    sites.flatMap((site) =>
      Array.from({ length: BUYERS_PER_REGION }, (_, i) =>
        sale.keepBuying(site, new Prng(seed, `${site.region} ${i}`)),
      ),
    ),
  )
  const rush = async () => {
    sale.log(`== rush, after ${sale.judge.sales.size} sales`)
    sale.isRush = true
    await buyers
    sale.log('== sold out')
    sale.judge.closed()
    if (sale.counts.expired === 0) throw new Error('never happened: an expiry')
    await comparePages(sale, sites[0] as Site)
  }
  const prng = new Prng(seed, 'members')
  const faults = Promise.all([
    failMembers(sale, prng),
    failProxies(sale, new Prng(seed, 'proxies')),
  ])
  // One member stays away to the end, so the pages that use it must move to another.
  const end = async () => {
    // Earlier faults have moved the old pages' watches. New ones start at their nearest members.
    const pages = sites.map((site) => sale.keepPageOpen(site, 'late'))
    await Promise.race([untilLoaded(), ...pages])
    await sale.sleep(1000)
    await fault(sale, `${prng.pick(OUTAGES)} ${prng.pick(MEMBERS)}`, rush)
  }
  await Promise.all([buyers, faults.then(end)])
}

async function failMembers(sale: Sale, prng: Prng): Promise<void> {
  const { sales } = sale.judge
  const untilSale = () => {
    const next = Math.min(sales.size + 1, TICKETS)
    sale.quota = Math.max(sale.quota, next)
    return sale.until('a sale', () => sales.size >= next)
  }
  // Each member has one fault, and the other two must sell without it.
  const single = prng.shuffle([...OUTAGES]).map(
    (verb, i) => () =>
      fault(sale, `${verb} ${MEMBERS[i]}`, async () => {
        await sale.sleep(prng.between(3000, 7000))
        await untilSale()
      }),
  )
  const killAll = () => fault(sale, 'k all', () => sale.sleep(prng.int(3000)))
  const events = prng.shuffle([...single, killAll, () => restart(sale)])
  for (const [i, event] of events.entries()) {
    sale.quota = ((i + 1) * (TICKETS - RUSH_TICKETS)) / events.length
    await sale.sleep(prng.between(1500, 3000))
    await untilSale()
    sale.log(`${sales.size} sold`)
    await event()
  }
}

async function failProxies(sale: Sale, prng: Prng): Promise<void> {
  const { sites } = sale.deployment
  const faults = [
    // This outlasts the client's timeout of 15 seconds, so the app sees unknown outcomes.
    { failing: [prng.pick(sites)], rate: 1, ms: 16_000 },
    { failing: sites, rate: 0.25, ms: 8000 },
  ]
  for (const { failing, rate, ms } of prng.shuffle(faults)) {
    await sale.sleep(prng.between(2000, 5000))
    sale.log(`fault: proxies fail ${rate * 100}% in ${failing.map(({ region }) => region)}`)
    const before = await setErrorRate(sale, failing, rate)
    await Promise.all([sale.sleep(ms), sale.sleep(ms * 0.7).then(() => compaction(sale))])
    await sale.until(
      'a proxy error',
      async () => (await setErrorRate(sale, failing, rate)) > before,
    )
    sale.log(`recovered from ${(await setErrorRate(sale, failing, 0)) - before} proxy errors`)
  }
}

/** Returns how many errors the proxies between these apps and their edges have caused so far. */
async function setErrorRate(sale: Sale, sites: readonly Site[], rate: number): Promise<number> {
  let errors = 0
  for (const site of sites) {
    site.errorRate = rate
    const post = async () =>
      (await fetch(site.proxyUrl, { method: 'POST', body: `${rate}` })).text()
    errors += Number(await sale.until('a new error rate', () => post().catch(() => undefined)))
  }
  return errors
}

/** Waits until the hall can change no more, and then for every page to show it. */
async function comparePages(sale: Sale, site: Site): Promise<void> {
  const read = async () => (await sale.look(site, 'owner')).hall
  await sale.until('the last expiry', async () => !(await read()).seats.includes('held'))
  sale.log('== closed')
  // The time that the reads take does not count, so a slow machine gets longer.
  for (let seconds = 0; ; seconds++) {
    const truth = await read()
    const stale = [...sale.pages].find(([, hall]) => !isDeepStrictEqual(hall, truth))
    if (!stale) return
    if (seconds % 10 === 0) sale.log(`${stale[0]} is behind, with ${stale[1]?.left} tickets left`)
    if (seconds === MAX_STALE_SECONDS)
      return sale.judge.report('stale page', `${stale[0]} shows ${stale[1]?.left} tickets left`)
    await sale.sleep(1000)
  }
}
