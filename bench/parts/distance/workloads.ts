/** The jobs that the distance benchmark measures. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type App, REGIONS } from './apps.ts'
import type { Operation } from './protocol.ts'

/** The number of sequential calls per round. */
const CALLS = 3
/** The duration of a load per round, as a multiple of `--seconds`. */
const LOAD_SECONDS = 4
const HOLDERS = 20
/** Longer than workerd keeps an idle object in memory. */
const IDLE_MS = 15_000
const WATCH_START_MS = 2000

/** One round of a job from one region. */
interface Round {
  readonly app: App
  readonly key: string
  readonly seconds: number
  /** Runs the job's operation and records its result or error. Never rejects. */
  readonly call: () => Promise<void>
}

export interface Job {
  readonly name: string
  readonly operation: Operation
  /** Returns the round's times in milliseconds. */
  readonly run: (round: Round) => Promise<number[]>
  /** The quantile to report. Default: the median. */
  readonly quantile?: number
  /** Replaces `--rounds`. */
  readonly rounds?: number
  /** True if the job uses so much CPU time that the apps must take turns. */
  readonly isHeavy?: boolean
  /** True if the job mostly waits, so that its CPU time is not that of its calls. */
  readonly pauses?: boolean
  /** True if all regions run the job at once. */
  readonly isGlobal?: boolean
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now()
  await work()
  return performance.now() - startedAt
}

const inSequence: Job['run'] = async ({ call }) => {
  const times: number[] = []
  while (times.length < CALLS) times.push(await timed(call))
  return times
}

/** Starts `count` calls at once, and measures the time until all have returned. */
function together(count: number, divisor = 1): Job['run'] {
  return async ({ call }) => [
    (await timed(() => Promise.all(Array.from({ length: count }, call)))) / divisor,
  ]
}

/**
 * Starts calls at random times (a Poisson process), whether or not earlier calls have returned.
 * Each is timed from when it was due, so a late start counts too.
 */
function openLoop(perSecond: number): Job['run'] {
  return async ({ call, seconds }) => {
    const times: Promise<number>[] = []
    for (let next = performance.now(); times.length < perSecond * seconds * LOAD_SECONDS; ) {
      const due = next
      const waitMs = Math.ceil(due - performance.now())
      if (waitMs > 0) await sleep(waitMs)
      times.push(call().then(() => performance.now() - due))
      next += (-Math.log(1 - Math.random()) * 1000) / perSecond
    }
    return Promise.all(times)
  }
}

const alone = (name: string, operation: Operation): Job => ({ name, operation, run: inSequence })

export const PUT = alone('Put', 'put')
export const PUT_BY_HTTP = alone('Put by HTTP', 'putByHttp')
export const GET = alone('Get', 'get')
export const SERIALIZABLE_GET = alone('Serializable get', 'serializableGet')
export const STM_ONE = alone('`stm` with one key', 'updateOne')
export const STM_TWO = alone('`stm` with two keys', 'updateTwo')

export const LOCK: Job = {
  name: 'Contended lock, per holder',
  operation: 'lock',
  run: together(HOLDERS, HOLDERS),
  rounds: 1,
  isHeavy: true,
}

/** Checks mutual exclusion. Its times are not reported. */
export const EXCLUSION: Job = {
  name: 'Update under a lock',
  operation: 'updateUnderLock',
  run: together(3),
  rounds: 1,
  isGlobal: true,
}

export const INCREMENT_BURST: Job = {
  name: '100 increments at once',
  operation: 'increment',
  run: together(100),
  isHeavy: true,
}

export const INCREMENT_RATE: Job = {
  name: '100 increments a second, p90',
  operation: 'increment',
  run: openLoop(100 / REGIONS.length),
  quantile: 0.9,
  isHeavy: true,
  isGlobal: true,
}

/** Measures the time from a put in the leader's region to its event. */
export const WATCH: Job = {
  name: 'Watch event',
  operation: 'watch',
  pauses: true,
  async run({ app, key, call }) {
    const event = call()
    await sleep(WATCH_START_MS)
    const [ms] = await Promise.all([timed(() => event), app.call(REGIONS[0], 'put', key)])
    return [ms]
  },
}

/** Returns the variants of a job that runs alone. */
function variantsOf(job: Job) {
  const variant = (suffix: string, run: Job['run']) => ({ ...job, name: job.name + suffix, run })
  const atRate = (perSecond: number): Job => ({
    ...variant(`, ${perSecond} a second, p90`, openLoop(perSecond)),
    quantile: 0.9,
    isHeavy: true,
  })
  const after = (what: string, pause: (app: App) => Promise<unknown>): Job => ({
    ...variant(` after ${what}`, async ({ app, call }) => {
      await pause(app)
      return [await timed(call)]
    }),
    pauses: true,
  })
  return {
    alone: job,
    four: variant(', four at once', (round) =>
      inSequence({ ...round, call: async () => void (await together(4)(round)) }),
    ),
    slow: { ...atRate(20), isHeavy: false },
    fast: atRate(200),
    idle: after(`${IDLE_MS / 1000} idle seconds`, () => sleep(IDLE_MS)),
    evicted: { ...after('an eviction', (app) => sleep(IDLE_MS).then(app.evict)), rounds: 1 },
  }
}

export const PUTS = variantsOf(PUT)
export const GETS = variantsOf(GET)
