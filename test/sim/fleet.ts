/**
 * Simulates a fleet of isolates that read one prefix, with the real client on virtual time. The
 * members and the Cache API are models, but the limit on refreshes is the real one. The fleet
 * starts with empty caches, all at once, reaches a steady state, loses its quorum, and recovers.
 */

import type * as quorate from '../../packages/client/src/index.ts'
import { DEFAULT_CACHE_LIFETIME_MS } from '../../src/limits.ts'
import { RefreshLimit } from '../../src/member/api/refresh-limit.ts'
import { Loop, type ScheduledEvent } from '../harness/loop.ts'
import { EPOCH } from '../harness/node.ts'
import { Prng } from '../harness/prng.ts'
import { cachesOf, scriptAt } from './deployment/runtime.ts'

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
  /** One client writes every five seconds. This is when its last failed write started, or 0. */
  readonly lastFailedWriteMs: number
}

export type FleetResult = Record<(typeof PHASES)[number], FleetPhase>

const PHASES = ['coldStart', 'steady', 'noQuorum', 'recovery'] as const
/** The calls are assumed to be spread evenly over the members. */
const MEMBERS = 3
/** Cloudflare queues an object's requests above this rate, and rejects them if the queue is long. */
const OBJECT_REQUESTS_PER_SECOND = 1000
const MAX_QUEUED_MS = 500
/** The clocks of a data center's machines, relative to virtual time. They span the allowed skew. */
const CLOCK_OFFSETS_MS = [0, 80, 170, 250]
/** How long a match takes, and how long a put takes to become visible in its data center. */
const CACHE_MS = { match: 5, put: 30 }
const CLUSTER_URL = 'http://cluster'

const startClient = scriptAt('packages/client/src/index.ts', [])

/** Returns every `step`th of `count` data centers whose sizes follow Zipf's law, largest first. */
export function unevenSizes(isolates: number, count: number, step: number): number[] {
  const weights = Array.from({ length: count }, (_, i) => 1 / (i + 1))
  const total = weights.reduce((sum, weight) => sum + weight)
  return weights.filter((_, i) => i % step === 0).map((w) => Math.round((isolates * w) / total))
}

/** The part of `Response` that the client uses. The real one is slow, and needs real time. */
class Reply {
  readonly body: string
  readonly status: number
  readonly ok: boolean
  readonly headers = new Headers()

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

function rejection(reason: string, retryAfterMs: number): Reply {
  const reply = new Reply(JSON.stringify({ code: 14, reason }), { status: 503 })
  reply.headers.set('retry-after', String(Math.ceil(retryAfterMs / 1000)))
  return reply
}

class Fleet {
  readonly loop = new Loop()
  readonly #prng = new Prng(1n, 'fleet')
  readonly #options: FleetOptions
  hasQuorum = true
  counts = this.newCounts()
  /** When the members will have served the calls that they have accepted. */
  #busyUntil = 0
  readonly #limit: RefreshLimit

  constructor(options: FleetOptions) {
    this.#options = options
    const perSecond = (options.capacity * MEMBERS) / options.scale
    this.#limit = new RefreshLimit({ now: () => this.loop.now }, perSecond)
    for (const size of options.sizes) this.#startDataCenter(size)
    this.#writeForever(this.#machine(0, () => this.#serveWrite()).connect({ url: CLUSTER_URL }))
  }

  newCounts() {
    return { calls: 0, reads: 0, degradedReads: 0, degradedAt: 0, maxAgeMs: 0, failedWriteAt: 0 }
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
    const { now } = this.loop
    this.counts.calls++
    const queuedMs = Math.max(0, this.#busyUntil - now)
    if (queuedMs > MAX_QUEUED_MS)
      return this.#sleep(rttMs / 2).then(() => rejection('overloaded', 1000))
    const requestMs = (1000 * this.#options.scale) / (OBJECT_REQUESTS_PER_SECOND * MEMBERS)
    this.#busyUntil = now + queuedMs + requestMs
    const shed = this.#limit.admit('app')
    const quorate_cache = { lifetime_ms: DEFAULT_CACHE_LIFETIME_MS, stale: !this.hasQuorum }
    await this.#sleep(rttMs / 2 + queuedMs)
    if (shed !== null) return rejection(shed.reason, shed.retryAfterMs)
    return new Reply(JSON.stringify({ header: { cluster_id: 1, revision: now }, quorate_cache }))
  }

  /** A write fails only if the refreshes have overloaded the member. It ignores the quorum. */
  async #serveWrite(): Promise<Reply> {
    await this.#sleep(100)
    if (this.#busyUntil - this.loop.now > MAX_QUEUED_MS) return rejection('overloaded', 1000)
    return new Reply('{"header":{"cluster_id":1,"revision":1}}')
  }

  /** Loads the client on a machine whose clock is `offsetMs` ahead. */
  #machine(offsetMs: number, fetch: () => Promise<Reply>, caches?: object): typeof quorate {
    const { loop } = this
    return startClient({
      now: () => EPOCH + offsetMs + loop.now,
      after: (ms, fn) => {
        const event = this.#after(ms, fn)
        return () => loop.cancel(event)
      },
      prng: new Prng(1n, 'request IDs'),
      jitter: this.#prng,
      subtle: { digest: async () => new ArrayBuffer(1) },
      globals: { Response: Reply, caches, fetch },
    })
  }

  #startDataCenter(size: number): void {
    const caches = cachesOf(new Map(), (operation) => this.#sleep(CACHE_MS[operation]))
    const rttMs = this.#prng.between(20, 300)
    const fetch = () => this.#serve(rttMs)
    const machines = CLOCK_OFFSETS_MS.map((offsetMs) => this.#machine(offsetMs, fetch, caches))
    const options = { shared: this.#options.isShared ? 'fleet' : undefined, onError() {} }
    for (let i = 0; i < size; i++) {
      const { connect } = machines[i % machines.length] as typeof quorate
      this.#readForever(connect({ url: CLUSTER_URL }).cached('flags/', options))
    }
  }

  #writeForever(client: ReturnType<typeof quorate.connect>): void {
    this.#after(5000, () => {
      this.#writeForever(client)
      const { counts } = this
      const startedAt = this.loop.now
      client.put('key', 'value').catch(() => {
        counts.failedWriteAt = Math.max(counts.failedWriteAt, startedAt)
      })
    })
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
    const { calls, degradedAt, failedWriteAt, ...counts } = fleet.counts
    const callsPerSecond = Math.round((calls * scale * 1000) / phaseMs / MEMBERS)
    const recoveryMs = Math.max(0, degradedAt - start)
    const lastFailedWriteMs = Math.max(0, failedWriteAt - start)
    result[phase] = { callsPerSecond, recoveryMs, lastFailedWriteMs, ...counts }
  }
  return result as FleetResult
}
