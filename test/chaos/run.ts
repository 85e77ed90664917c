/** Runs one cluster under load and faults in rounds, and checks the history after each round. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { compact, hashOf, stateOf } from './api.ts'
import { Cluster, type Program } from './cluster.ts'
import { CLOCK_AHEAD, type Fault, Faults, type Kind } from './faults.ts'
import type { Change } from './history.ts'
import { Holders } from './holders.ts'
import { judge } from './judge.ts'
import { Load } from './load.ts'
import { checkSnapshot, takeSnapshot } from './snapshots.ts'
import { changesAt, Watches } from './watches.ts'

const MEMBERS = 3
const CLIENTS = 9
const HOLDERS = 4
/** Small enough for Porcupine to check a round in a second or two. */
const FAULTS_A_ROUND = 50
/** The recovery timeout. On an idle machine, a healed cluster makes progress within seconds. */
const HEALED_MS = 60_000
const RESPONSE_MS = 30_000

export interface Options {
  readonly seed: string
  readonly faults: number
  readonly minutes: number
  /** The kinds of faults to inject. */
  readonly only: readonly Kind[]
  readonly checker: string
  readonly dir: string
}

export interface Result {
  readonly faults: readonly Fault[]
  readonly calls: number
  /** The number of calls with an unknown outcome. */
  readonly unknown: number
  /** The times at which writes were acknowledged, per round. */
  readonly progress: readonly (readonly number[])[]
  readonly leases: number
  readonly locks: number
  /** The longest time from healing to the first acknowledged write, in milliseconds. */
  readonly recovery: number
  readonly violations: readonly string[]
}

/** Yields the cumulative result after each round. */
export async function* run(program: Program, options: Options): AsyncGenerator<Result> {
  const cluster = await Cluster.start(program, join(options.dir, program.name), MEMBERS)
  const end = performance.now() + options.minutes * 60_000
  const rounds: Result[] = []
  try {
    let left = options.faults
    while (left > 0 && performance.now() < end) {
      const count = Math.min(left, FAULTS_A_ROUND)
      const round = await oneRound(cluster, rounds.length, count, options)
      rounds.push(round)
      left -= count
      const { calls, violations } = round
      console.log(
        `${program.name}: round ${rounds.length}, ${round.faults.length} faults, ${calls} calls, ${violations.length} violations`,
      )
      for (const violation of violations) console.log(`VIOLATION ${violation}`)
      yield totalOf(rounds)
    }
  } finally {
    await cluster.end()
  }
}

function totalOf(rounds: readonly Result[]): Result {
  const sum = (of: (round: Result) => number) => rounds.reduce((all, round) => all + of(round), 0)
  return {
    faults: rounds.flatMap(({ faults }) => faults),
    calls: sum(({ calls }) => calls),
    unknown: sum(({ unknown }) => unknown),
    progress: rounds.flatMap(({ progress }) => progress),
    leases: sum(({ leases }) => leases),
    locks: sum(({ locks }) => locks),
    recovery: Math.max(...rounds.map(({ recovery }) => recovery)),
    violations: rounds.flatMap(({ violations }) => violations),
  }
}

async function oneRound(
  cluster: Cluster,
  round: number,
  count: number,
  { checker, dir, only, seed }: Options,
): Promise<Result> {
  const doors = cluster.members.map(({ url }) => url)
  const [door = ''] = doors
  const start = await stateOf(door, RESPONSE_MS)
  if (start.revision > 1) await compact(door, start.revision, RESPONSE_MS)
  const load = new Load(doors, cluster.program.name === 'quorate')
  const watches = new Watches()
  watches.start(doors, MEMBERS, start.revision + 1)
  load.start(CLIENTS, round, seed)
  const holders = new Holders(doors, load)
  holders.start(HOLDERS, round, seed)
  const faults = new Faults(cluster, only, seed)
  let snapshot: Promise<Buffer | null> = Promise.resolve(null)
  for (let i = 0; i < count; i++) {
    if (i === count >> 1) snapshot = takeSnapshot(doors)
    await faults.next(round * FAULTS_A_ROUND + i)
  }
  await faults.end()

  const { violations } = faults
  const healed = performance.now()
  const goesOn = () => (load.progress.at(-1) ?? 0) > healed
  while (!goesOn() && performance.now() < healed + HEALED_MS) await sleep(10)
  if (!goesOn())
    violations.push(`no write succeeded within ${HEALED_MS / 1000} s of the last fault`)
  const recovery = (load.progress.find((at) => at > healed) ?? Infinity) - healed
  const ill = await cluster.ill(HEALED_MS)
  await Promise.all([load.stop(), holders.stop()])
  const { calls, progress } = load
  const unknown = calls.filter(({ response }) => response === null).length
  const { leases, holds } = holders
  const result = {
    faults: faults.done,
    calls: calls.length,
    unknown,
    progress: [progress],
    leases: leases.length,
    locks: holds.length,
    recovery,
  }
  if (ill.length > 0) {
    for (const { name, processes } of ill)
      violations.push(
        `${name} is still unhealthy ${HEALED_MS / 1000} s after the last fault: ${processes}`,
      )
    await watches.stop()
    return { ...result, violations }
  }

  const { revision } = await stateOf(door, RESPONSE_MS)
  const changes = await changesOfAll(cluster, start.revision + 1, revision, violations)
  await watches.stop()
  const jumps = faults.done.flatMap(({ kind, begin }) => (kind === CLOCK_AHEAD ? [begin] : []))
  const { states } = load
  const observed = { start, calls, changes, watches: watches.heard, states, leases, holds, jumps }
  violations.push(...(await judge(checker, observed)))
  const { program } = cluster
  violations.push(...(await checkSnapshot(program, dir, await snapshot, start, changes)))
  if (violations.length > 0)
    writeFileSync(join(dir, `round-${round + 1}.json`), JSON.stringify(observed))
  return { ...result, violations }
}

/** Reads the changes in a revision range from every member. Any difference is a violation. */
async function changesOfAll(
  { members }: Cluster,
  from: number,
  to: number,
  violations: string[],
): Promise<readonly Change[]> {
  const [first, ...others] = await Promise.all(
    members.map(async ({ name, url }) => ({
      name,
      changes: await changesAt(url, from, to),
      hash: await hashOf(url, to, RESPONSE_MS),
    })),
  )
  for (const { name, changes, hash } of others) {
    if (hash !== first?.hash)
      violations.push(`${first?.name} and ${name} have different hashes at revision ${to}`)
    if (JSON.stringify(changes) !== JSON.stringify(first?.changes))
      violations.push(`${first?.name} and ${name} report different histories`)
  }
  return first?.changes ?? []
}
