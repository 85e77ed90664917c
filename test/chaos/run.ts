/** Runs one cluster under load and faults in rounds, and checks the history after each round. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { compact, fetchHash, fetchState } from './api.ts'
import { checkHistory } from './checker.ts'
import { type ClusterUnderTest, waitForHealth } from './cluster.ts'
import { CLOCK_AHEAD, type Fault, type FaultKind, Nemesis } from './faults.ts'
import type { Change } from './history.ts'
import { Holders } from './holders.ts'
import { Load } from './load.ts'
import { checkSnapshot, takeSnapshot } from './snapshots.ts'
import { fetchChanges, Watches } from './watches.ts'

const CLIENTS = 9
const HOLDERS = 4
/** Small enough for Porcupine to check a round in a second or two. */
const FAULTS_PER_ROUND = 50
/** The recovery timeout. On an idle machine, a healed cluster makes progress within seconds. */
const RECOVERY_TIMEOUT_MS = 60_000
const RESPONSE_MS = 30_000

export interface Options<C extends ClusterUnderTest> {
  readonly seed: string
  readonly faults: number
  readonly minutes: number
  /** The kinds of faults to inject. */
  readonly only: readonly FaultKind<C>[]
  readonly checker: string
  readonly dir: string
}

export interface Result {
  readonly faults: readonly Fault[]
  readonly calls: number
  /** The number of calls with an unknown outcome. */
  readonly unknown: number
  /** When writes were acknowledged, grouped by round. */
  readonly progress: readonly (readonly number[])[]
  readonly leases: number
  readonly locks: number
  /** The longest time from healing to the first acknowledged write, in milliseconds. */
  readonly recovery: number
  readonly violations: readonly string[]
}

/** Yields the cumulative result after each round, and stops the cluster at the end. */
export async function* run<C extends ClusterUnderTest>(
  cluster: C,
  options: Options<C>,
): AsyncGenerator<Result> {
  const { program } = cluster
  const end = performance.now() + options.minutes * 60_000
  const rounds: Result[] = []
  try {
    let remaining = options.faults
    while (remaining > 0 && performance.now() < end) {
      const count = Math.min(remaining, FAULTS_PER_ROUND)
      const round = await runRound(cluster, rounds.length, count, options)
      rounds.push(round)
      remaining -= count
      const { calls, violations } = round
      console.log(
        `${program.name}: round ${rounds.length}, ${round.faults.length} faults, ${calls} calls, ${violations.length} violations`,
      )
      for (const violation of violations) console.log(`VIOLATION ${violation}`)
      yield sumRounds(rounds)
    }
  } finally {
    await cluster.end()
  }
}

function sumRounds(rounds: readonly Result[]): Result {
  const sum = (select: (round: Result) => number) =>
    rounds.reduce((total, round) => total + select(round), 0)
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

async function runRound<C extends ClusterUnderTest>(
  cluster: C,
  round: number,
  count: number,
  { checker, dir, only, seed }: Options<C>,
): Promise<Result> {
  const { endpoints } = cluster
  const [endpoint = ''] = endpoints
  const start = await fetchState(endpoint, RESPONSE_MS)
  if (start.revision > 1) await compact(endpoint, start.revision, RESPONSE_MS)
  const load = new Load(endpoints, cluster.program.name === 'quorate')
  const watches = new Watches()
  watches.start(endpoints, endpoints.length, start.revision + 1)
  load.start(CLIENTS, round, seed)
  const holders = new Holders(endpoints, load)
  holders.start(HOLDERS, round, seed)
  const nemesis = new Nemesis(cluster, only, seed)
  let snapshot: Promise<Buffer | null> = Promise.resolve(null)
  for (let i = 0; i < count; i++) {
    if (i === count >> 1) snapshot = takeSnapshot(endpoints)
    await nemesis.next(round * FAULTS_PER_ROUND + i)
  }
  await nemesis.end()

  const { violations } = nemesis
  const healed = performance.now()
  const hasRecovered = () => (load.progress.at(-1) ?? 0) > healed
  while (!hasRecovered() && performance.now() < healed + RECOVERY_TIMEOUT_MS) await sleep(10)
  if (!hasRecovered())
    violations.push(`no write succeeded within ${RECOVERY_TIMEOUT_MS / 1000} s of the last fault`)
  const recovery = (load.progress.find((at) => at > healed) ?? Infinity) - healed
  const unhealthy = await waitForHealth(cluster.members, RECOVERY_TIMEOUT_MS)
  await Promise.all([load.stop(), holders.stop()])
  const { calls, progress } = load
  const unknown = calls.filter(({ response }) => response === null).length
  const { leases, holds } = holders
  const result = {
    faults: nemesis.done,
    calls: calls.length,
    unknown,
    progress: [progress],
    leases: leases.length,
    locks: holds.length,
    recovery,
  }
  if (unhealthy.length > 0) {
    for (const { name, processes } of unhealthy)
      violations.push(
        `${name} is still unhealthy ${RECOVERY_TIMEOUT_MS / 1000} s after the last fault: ${processes}`,
      )
    await watches.stop()
    return { ...result, violations }
  }

  const { revision } = await fetchState(endpoint, RESPONSE_MS)
  const changes = await fetchAllChanges(cluster, start.revision + 1, revision, violations)
  await watches.stop()
  const jumps = nemesis.done.flatMap(({ kind, begin }) => (kind === CLOCK_AHEAD ? [begin] : []))
  const { states } = load
  const observed = {
    start,
    calls,
    changes,
    watches: watches.received,
    states,
    leases,
    holds,
    jumps,
  }
  violations.push(...(await checkHistory(checker, observed)))
  const { program } = cluster
  violations.push(...(await checkSnapshot(program, dir, await snapshot, start, changes)))
  if (violations.length > 0)
    writeFileSync(join(dir, `round-${round + 1}.json`), JSON.stringify(observed))
  return { ...result, violations }
}

/** Reads the changes in a revision range from every member. Any difference is a violation. */
export async function fetchAllChanges(
  { members }: { readonly members: readonly { readonly name: string; readonly url: string }[] },
  from: number,
  to: number,
  violations: string[],
): Promise<readonly Change[]> {
  const [first, ...others] = await Promise.all(
    members.map(async ({ name, url }) => ({
      name,
      changes: await fetchChanges(url, from, to),
      hash: await fetchHash(url, to, RESPONSE_MS),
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
