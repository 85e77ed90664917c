/** The year's app, which uses the real client over a service binding. */
import * as z from 'zod'
import type { Binding, Client } from '../../../packages/client/src/index.ts'
import { bytes } from '../../../test/harness/encoding.ts'
import { startClient, USER } from '../config/platform/deployment.ts'
import { type Place, SITES } from '../config/platform/geography.ts'
import type { Platform } from '../config/platform/platform.ts'
import {
  type AppEvent,
  CACHED,
  CACHED_KEYS,
  eventsBetween,
  HOUR_MS,
  JOBS,
  LOCK,
  MINUTE_MS,
  type Plan,
  VALUE,
} from './schedule.ts'

/** One data center near each member. The cron job runs in the first. */
const PLACES = SITES.filter(({ colo }) => ['IAD', 'FRA', 'HKG'].includes(colo))
/** How long a session may outlive its TTL, in milliseconds. */
const GRACE_MS = 5000
const KEYS_PER_TXN = 100

export function startIsolate(platform: Platform, index = 0) {
  const machine = { place: PLACES[index] as Place }
  const { connect, defineConfig, op } = startClient(platform.hostOf(machine))
  const q = connect(platform.binding(machine, { user: USER, cluster: 'default' }) as Binding)
  const fields = { version: z.number() }
  const config = q.config(defineConfig('shop/', { fields, fallback: { version: 0 } }))
  return { q, op, config, cached: q.cached(CACHED) }
}

export async function runCronJob(q: Client): Promise<void> {
  const lock = await q.tryLock(LOCK)
  if (lock === null) throw new Error('the lock was not free')
  await lock.release()
}

export async function fillCachedPrefix(platform: Platform): Promise<void> {
  const { q, op } = startIsolate(platform)
  for (let n = 0; n < CACHED_KEYS; n += KEYS_PER_TXN) {
    const puts = Array.from({ length: KEYS_PER_TXN }, (_, i) => op.put(CACHED + (n + i), VALUE))
    await q
      .txn()
      .then(...puts)
      .commit()
  }
}

/** Any call that fails or returns a wrong result fails the run. */
export class App {
  /** The sessions whose TTL has passed, and those of them that a member kept for too long. */
  readonly sessions = { due: 0, late: 0 }
  readonly #platform: Platform
  readonly #plan: Plan
  readonly #isolates: (ReturnType<typeof startIsolate> & { hour: number })[] = []

  constructor(platform: Platform, plan: Plan) {
    this.#platform = platform
    this.#plan = plan
  }

  /** Runs the measured part of a day. */
  async run(): Promise<void> {
    const { time } = this.#platform
    const { measuredMs } = this.#plan
    const from = Math.round(time.now)
    const tasks = eventsBetween(from, from + measuredMs, this.#plan).map((event) =>
      time.sleep(event.at - time.now).then(() => this.#handle(event)),
    )
    const gapMs = MINUTE_MS / PLACES.length
    for (let n = 0; n < measuredMs / gapMs; n++)
      tasks.push(time.sleep((n + 0.5) * gapMs).then(() => this.#read(n % PLACES.length)))
    await Promise.all([...tasks, time.sleep(measuredMs)])
  }

  /** Returns the isolate in a data center. It is replaced every hour, together with its edge. */
  #isolate(index: number) {
    const hour = Math.floor(this.#platform.time.now / HOUR_MS)
    const last = this.#isolates[index]
    const isolate = last?.hour === hour ? last : { ...startIsolate(this.#platform, index), hour }
    this.#isolates[index] = isolate
    return isolate
  }

  async #read(index: number): Promise<void> {
    const { cached, config } = this.#isolate(index)
    const [prefix, settings] = await Promise.all([cached.snapshot(), config.snapshot()])
    if (prefix.stale || settings.stale) throw new Error('a read was stale')
  }

  async #handle({ kind, at, key }: AppEvent): Promise<unknown> {
    if (kind === 'expiry') return this.#checkExpiry(key)
    if (kind === 'lock') return runCronJob(this.#isolate(0).q)
    const { q } = this.#isolate(at % PLACES.length)
    await q.put(key, VALUE, kind === 'session' ? { ttl: this.#plan.sessionMs / 1000 } : {})
    if (kind !== 'job') return
    const [next] = await q.getAll({ prefix: JOBS }, { limit: 1 })
    if (next === undefined) throw new Error(`${key} was not in the queue`)
    return q.delete(key)
  }

  async #checkExpiry(key: string): Promise<void> {
    if (!this.#isStored(key)) throw new Error(`${key} expired early`)
    await this.#platform.time.sleep(GRACE_MS)
    this.sessions.due++
    if (this.#isStored(key)) this.sessions.late++
  }

  /** Reports whether any member has the key. A call would wake the members, and be billed. */
  #isStored(key: string): boolean {
    return [...this.#platform.objects.values()].some(({ node: { disk } }) => {
      const { read } = disk.rows
      const [row] = disk.query('SELECT 1 FROM key WHERE key = ? AND version > 0', bytes(key))
      disk.rows.read = read
      return row !== undefined
    })
  }
}
