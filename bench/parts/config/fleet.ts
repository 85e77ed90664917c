/**
 * Simulates a fleet of isolates that read one prefix, with the real client on virtual time. The
 * members and the Cache API are models. The fleet starts with empty caches, all at once, reaches a
 * steady state, loses its quorum, and recovers.
 */
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { buildSync } from 'esbuild'
import type * as quorate from '../../../packages/client/src/index.ts'
import { DEFAULT_CACHE_LIFETIME_MS } from '../../../src/limits.ts'
import { Loop, type ScheduledEvent } from '../../../test/harness/loop.ts'
import { Prng } from '../../../test/harness/prng.ts'

export interface FleetOptions {
  /** The number of isolates in each simulated data center. */
  readonly sizes: readonly number[]
  /** How many data centers each simulated one stands for. Capacity and results are scaled by it. */
  readonly scale: number
  readonly isShared: boolean
  /** The mean number of reads per second in each isolate. */
  readonly readsPerSecond: number
  /** The refreshes per second that one member serves. It sheds the rest. */
  readonly capacity: number
  /** The length of each of the four phases, in milliseconds. */
  readonly phaseMs: number
}

export interface FleetPhase {
  /** The calls per second at each member, including those that it sheds. */
  readonly callsPerSecond: number
  readonly reads: number
  /** The reads that were stale or failed. */
  readonly degradedReads: number
  /** The time from the start of the phase until the last such read ended, in milliseconds. */
  readonly recoveryMs: number
  /** The age of the oldest data that a read returned as fresh, in milliseconds. */
  readonly maxAgeMs: number
}

export type FleetResult = Record<(typeof PHASES)[number], FleetPhase>

const PHASES = ['coldStart', 'steady', 'noQuorum', 'recovery'] as const
/** The calls are assumed to be spread evenly over the members. */
const MEMBERS = 3
/** The clocks of a data center's machines, relative to virtual time. They span the allowed skew. */
const CLOCK_OFFSETS_MS = [0, 80, 170, 250]
const MATCH_MS = 5
/** How long a put takes to become visible in its data center. */
const PUT_MS = 30
const EPOCH = 1_800_000_000_000

/** Returns every `step`th of `count` data centers whose sizes follow Zipf's law, largest first. */
export function unevenSizes(isolates: number, count: number, step: number): number[] {
  const weights = Array.from({ length: count }, (_, i) => 1 / (i + 1))
  const total = weights.reduce((sum, weight) => sum + weight)
  return weights.filter((_, i) => i % step === 0).map((w) => Math.round((isolates * w) / total))
}

/** The part of `Response` that the client uses. The real one is slow, and needs real time. */
export class Reply {
  readonly body: string
  readonly status: number
  readonly ok: boolean
  readonly headers = new Map<string, string>()

  constructor(body: string, { status = 200 }: { readonly status?: number } = {}) {
    this.body = body
    this.status = status
    this.ok = status === 200
  }

  async text(): Promise<string> {
    return this.body
  }

  async json(): Promise<unknown> {
    return JSON.parse(this.body)
  }
}

/** Returns a function that evaluates a new instance of a module in packages/, with these globals. */
export function moduleLoader<Exports>(path: string): (globals: object) => Exports {
  const entry = fileURLToPath(new URL(`../../../packages/${path}`, import.meta.url))
  const options = { bundle: true, write: false, platform: 'node', target: 'es2024' } as const
  const source = { conditions: ['@quorate/source'], define: { 'import.meta.url': '__filename' } }
  const code = buildSync({ entryPoints: [entry], ...source, ...options }).outputFiles[0]?.text
  return (globals) => {
    const module = { exports: {} as Exports }
    const scope = { module, __filename: entry, require: createRequire(entry), ...globals }
    new Function(...Object.keys(scope), code ?? '')(...Object.values(scope))
    return module.exports
  }
}

class Fleet {
  readonly loop = new Loop()
  readonly #prng = new Prng(1n, 'fleet')
  readonly #options: FleetOptions
  readonly #load = moduleLoader<typeof quorate>('client/src/index.ts')
  hasQuorum = true
  counts = this.newCounts()
  /** When the members will have served the calls that they have accepted. */
  #busyUntil = 0

  constructor(options: FleetOptions) {
    this.#options = options
    for (const size of options.sizes) this.#startDataCenter(size)
  }

  newCounts() {
    return { calls: 0, reads: 0, degradedReads: 0, degradedAt: 0, maxAgeMs: 0 }
  }

  /** Events run in whole milliseconds, so that many share one turn of the real event loop. */
  #after(ms: number, fn: () => void): ScheduledEvent {
    const { loop } = this
    return loop.at(Math.ceil(loop.now + ms), fn)
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#after(ms, resolve))
  }

  /** Serves a refresh. The revision is the time, so that a read reveals the age of its data. */
  async #serve(rttMs: number): Promise<Reply> {
    await this.#sleep(rttMs / 2)
    const { capacity, scale } = this.#options
    const { now } = this.loop
    this.counts.calls++
    const queuedMs = Math.max(0, this.#busyUntil - now)
    const isShed = queuedMs > 100
    if (!isShed) this.#busyUntil = now + queuedMs + (1000 * scale) / (capacity * MEMBERS)
    const quorate_cache = { lifetime_ms: DEFAULT_CACHE_LIFETIME_MS, stale: !this.hasQuorum }
    await this.#sleep(rttMs / 2 + (isShed ? 0 : queuedMs))
    if (isShed) return new Reply('{"code":14,"reason":"tooManyRequests"}', { status: 503 })
    return new Reply(JSON.stringify({ header: { cluster_id: 1, revision: now }, quorate_cache }))
  }

  #startDataCenter(size: number): void {
    const { loop } = this
    const entries = new Map<string, Reply>()
    const cache = {
      match: (url: string) => this.#sleep(MATCH_MS).then(() => entries.get(url)),
      put: (url: string, reply: Reply) => this.#sleep(PUT_MS).then(() => entries.set(url, reply)),
    }
    const rttMs = this.#prng.between(20, 300)
    const machines = CLOCK_OFFSETS_MS.map((offset) =>
      this.#load({
        Date: { now: () => EPOCH + offset + loop.now },
        performance: { now: () => loop.now },
        Math: Object.create(Math, { random: { value: () => this.#prng.float() } }),
        setTimeout: (fn: () => void, ms: number) => this.#after(ms, fn),
        clearTimeout: (timer: ScheduledEvent) => loop.cancel(timer),
        crypto: { subtle: { digest: async () => new ArrayBuffer(1) } },
        Response: Reply,
        globalThis: {
          navigator: { userAgent: 'Cloudflare-Workers' },
          caches: { default: cache },
          fetch: () => this.#serve(rttMs),
        },
      }),
    )
    const options = { shared: this.#options.isShared ? 'fleet' : undefined, onError() {} }
    for (let i = 0; i < size; i++) {
      const { connect } = machines[i % machines.length] as typeof quorate
      this.#readForever(connect({ url: 'http://cluster' }).cached('flags/', options))
    }
  }

  #readForever(cache: quorate.PrefixCache): void {
    const { loop } = this
    this.#after(this.#prng.exponential(1000 / this.#options.readsPerSecond), async () => {
      this.#readForever(cache)
      const startedAt = loop.now
      const snapshot = await cache.snapshot().catch(() => undefined)
      const { counts } = this
      counts.reads++
      if (snapshot?.stale === false)
        counts.maxAgeMs = Math.max(counts.maxAgeMs, startedAt - Number(snapshot.revision))
      else {
        counts.degradedReads++
        counts.degradedAt = loop.now
      }
    })
  }
}

export async function simulateFleet(options: FleetOptions): Promise<FleetResult> {
  const { phaseMs, scale } = options
  const fleet = new Fleet(options)
  const { loop } = fleet
  const result: Partial<FleetResult> = {}
  for (const phase of PHASES) {
    const start = loop.now
    fleet.hasQuorum = phase !== 'noQuorum'
    fleet.counts = fleet.newCounts()
    while (loop.now < start + phaseMs) {
      const { steps } = loop
      loop.run(loop.now + 1)
      if (loop.steps > steps) await new Promise(setImmediate)
    }
    const { calls, degradedAt, ...counts } = fleet.counts
    const callsPerSecond = Math.round((calls * scale * 1000) / phaseMs / MEMBERS)
    result[phase] = { callsPerSecond, recoveryMs: Math.max(0, degradedAt - start), ...counts }
  }
  return result as FleetResult
}
