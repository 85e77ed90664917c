/** Whether readers stay fresh while members are slow, and how soon they are again after an outage. */

import { unevenSizes } from '../../../test/sim/fleet.ts'
import { atMost, type BenchmarkResult, count, number } from '../../report.ts'
import { Deployment, QUIET_MS, type Read, type Reader } from './platform/deployment.ts'
import { ROUND_TRIPS, SITES } from './platform/geography.ts'
import type { Platform } from './platform/platform.ts'

const MEASURED = { roundTrip: ROUND_TRIPS.measured }
const PLACES = SITES.slice(0, 10)
/** The longest stall that was measured on Cloudflare. */
const STALL_MS = 24_000
const SLOW_START_MS = 1200
const OUTAGE_MS = 120_000
const AFTER_OUTAGE_MS = 40_000
/** The mean times between two reads of an isolate, in milliseconds. */
const READ_GAPS_MS = [500, 5000]
const FLEET = { isolates: 100_000, dataCenters: 300, phaseMs: 20_000 }
/** The machines of a data center. Each has one edge isolate, which all of its apps call. */
const MACHINES = 4

/** Holds the output of one member, or of all, as a slow commit does. */
function stall({ objects, time }: Platform, ms: number, member = ''): void {
  for (const [name, object] of objects)
    if (name.endsWith(member)) time.after(ms, object.node.stall())
}

/** Reads at random times for `ms` milliseconds, and calls `onRead` with each result. */
async function readFor(
  deployment: Deployment,
  reader: Reader,
  { ms, gapMs }: { readonly ms: number; readonly gapMs: number },
  onRead: (read: Read) => void,
): Promise<void> {
  const { time, prng } = deployment.platform
  const end = time.now + ms
  const reads: Promise<void>[] = []
  for (let at = time.now + prng.exponential(gapMs); at < end; at += prng.exponential(gapMs)) {
    await time.sleep(at - time.now)
    reads.push(deployment.read(reader).then(onRead))
  }
  await Promise.all([...reads, time.sleep(end - time.now)])
}

/** After a settled write, each member stalls in turn. Running and new isolates read meanwhile. */
async function readDuringStalls(deployment: Deployment): Promise<Read[]> {
  const { platform } = deployment
  const start = () => PLACES.map((place) => deployment.startApp({ place })())
  const running = start()
  await Promise.all(running.map((reader) => deployment.read(reader)))
  const reads: Read[] = []
  for (const member of ['m1', 'm2', 'm3']) {
    await deployment.write()
    const ms = STALL_MS
    stall(platform, ms, member)
    const read = (reader: Reader) =>
      readFor(deployment, reader, { ms, gapMs: 1000 }, (result) => reads.push(result))
    await Promise.all([...running, ...start()].map(read))
    await platform.time.sleep(QUIET_MS)
  }
  return reads
}

/** Each read follows a settled write, and finds all members hibernated, as after an idle hour. */
async function readColdCluster(deployment: Deployment): Promise<Read[]> {
  const reads: Read[] = []
  for (const place of PLACES) {
    const running = deployment.startApp({ place })()
    await deployment.read(running)
    await deployment.write()
    for (const reader of [running, deployment.startApp({ place })()]) {
      await deployment.platform.time.sleep(QUIET_MS)
      reads.push(await deployment.read(reader))
    }
  }
  return reads
}

const failure = (text: string, fields: object) => Object.assign(new Error(text), fields)
const lost = () => failure('Network connection lost.', { retryable: true })

const OUTAGES: Readonly<Record<string, (platform: Platform) => void>> = {
  'all members unreachable': (platform) => {
    platform.fault = lost
  },
  'all members stalled': (platform) => stall(platform, OUTAGE_MS),
  'no quorum': (platform) => {
    platform.fault = (from) => (from === 'peer' ? lost() : null)
  },
  'all members overloaded': (platform) => {
    platform.fault = () => failure('Durable Object is overloaded.', { overloaded: true })
  },
}

/** Returns the reads around an outage, with start times that count from its end. */
async function readThroughOutage(deployment: Deployment, start: (platform: Platform) => void) {
  const { platform } = deployment
  const apps = PLACES.map((place) => deployment.startApp({ place }))
  const readers = READ_GAPS_MS.flatMap((gapMs) => apps.map((app) => ({ gapMs, reader: app() })))
  await Promise.all(readers.map(({ reader }) => deployment.read(reader)))
  start(platform)
  const endsAt = platform.time.now + OUTAGE_MS
  platform.time.after(OUTAGE_MS, () => {
    platform.fault = () => null
  })
  const reads: Read[] = []
  const onRead = (read: Read) => reads.push({ ...read, startedAt: read.startedAt - endsAt })
  const ms = OUTAGE_MS + AFTER_OUTAGE_MS
  await Promise.all(
    readers.map(({ reader, gapMs }) => readFor(deployment, reader, { ms, gapMs }, onRead)),
  )
  return reads
}

export async function slowMembers(): Promise<BenchmarkResult> {
  const cold = { ...MEASURED, coldStartMs: SLOW_START_MS, vars: { QUORATE_KEEP_WARM: 'off' } }
  const slow = Object.entries({
    'one member stalls': await Deployment.run(MEASURED, readDuringStalls),
    [`cold starts take ${SLOW_START_MS / 1000} s`]: await Deployment.run(cold, readColdCluster),
    'the same, in a named cluster': await Deployment.run(
      { ...cold, cluster: 'shop' },
      readColdCluster,
    ),
  }).map(([name, reads]) => ({
    name,
    reads: reads.length,
    missed: reads.filter(({ isMissed }) => isMissed).length,
    stale: reads.filter(({ isStale }) => isStale).length,
    slowestMs: Math.round(Math.max(...reads.map(({ ms }) => ms))),
  }))
  const outages = []
  for (const [name, start] of Object.entries(OUTAGES)) {
    const reads = await Deployment.run(MEASURED, (d) => readThroughOutage(d, start))
    const stale = reads.filter(({ isStale }) => isStale).map(({ startedAt }) => startedAt)
    outages.push({ name, stale: stale.length, seconds: Math.max(0, ...stale) / 1000 })
  }
  return {
    name: 'slow members',
    tables: [
      {
        title: 'Reads after a settled write, with a quorum (virtual time)',
        head: ['', 'reads', 'missed the write', 'stale', 'slowest ms'],
        rows: slow.map(({ name, ...figures }) => [name, ...Object.values(figures).map(count)]),
      },
      {
        title: `Reads around an outage of ${OUTAGE_MS / 1000} s (virtual time)`,
        head: ['', 'stale reads', 'last one after its end (s)'],
        rows: outages.map(({ name, stale, seconds }) => [name, count(stale), number(seconds)]),
      },
    ],
    verdicts: [
      ...slow.map(({ name, missed }) => atMost(`${name}: reads that missed a write`, missed, 0)),
      atMost(
        'seconds from the end of an outage to the last stale read',
        Math.max(...outages.map(({ seconds }) => seconds)),
        10,
      ),
    ],
    data: { slow, outages },
    failures: outages
      .filter(({ stale }) => stale === 0)
      .map(({ name }) => `config: the outage "${name}" had no effect`),
  }
}

/** Each simulated data center stands for a group of similar size, and has that group's mean size. */
async function runSharedFleet(deployment: Deployment) {
  const { platform } = deployment
  const scale = FLEET.dataCenters / PLACES.length
  const sizes = unevenSizes(FLEET.isolates, FLEET.dataCenters, 1)
  const readers = PLACES.flatMap((place, i) => {
    const apps = Array.from({ length: MACHINES }, () => deployment.startApp({ place }))
    const group = sizes.slice(i * scale, (i + 1) * scale).reduce((sum, size) => sum + size)
    const perMachine = { length: Math.round(group / scale / MACHINES) }
    return apps.flatMap((app) => Array.from(perMachine, () => app({ shared: 'fleet' })))
  })
  const requests = () => [...platform.objects.values()].map(({ usage }) => usage.requests)
  const phase = async (name: string) => {
    const [before, startedAt] = [requests(), platform.time.now]
    const result = { name, reads: 0, stale: 0 }
    const onRead = ({ isStale }: Read) => {
      result.reads++
      if (isStale) result.stale++
    }
    const timing = { ms: FLEET.phaseMs, gapMs: 1000 }
    await Promise.all(readers.map((reader) => readFor(deployment, reader, timing, onRead)))
    const busiest = Math.max(...requests().map((total, i) => total - (before[i] ?? 0)))
    return { ...result, perSecond: (1000 * scale * busiest) / (platform.time.now - startedAt) }
  }
  const phases = [await phase('empty caches'), await phase('steady state')]
  // This member is the nearest for most of the isolates.
  stall(platform, FLEET.phaseMs, 'm2')
  return [...phases, await phase('one member stalls')]
}

/** Unlike large-fleet.ts, this runs the real edge, whose hedges add to the members' load. */
export async function sharedFleet(): Promise<BenchmarkResult> {
  const phases = await Deployment.run(MEASURED, runSharedFleet)
  return {
    name: 'shared fleet',
    tables: [
      {
        title: `${count(FLEET.isolates)} isolates with \`shared\`, through the real edge (virtual time)`,
        head: ['', 'requests/s at the busiest member', 'stale %'],
        rows: phases.map(({ name, perSecond, stale, reads }) => [
          name,
          number(perSecond),
          number((100 * stale) / reads),
        ]),
      },
    ],
    verdicts: phases
      .slice(1)
      .map(({ name, perSecond }) => atMost(`shared fleet, ${name}: requests/s`, perSecond, 500)),
    data: phases,
    failures: [],
  }
}
