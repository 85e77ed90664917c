/**
 * A simulated app. It runs the real client (packages/client) on a clock that drifts, and calls an
 * edge isolate in its own region over a network that can delay responses.
 */

import { createHash } from 'node:crypto'
import type * as quorate from '../../../packages/client/src/index.ts'
import { EPOCH } from '../../harness/node.ts'
import type { Prng } from '../../harness/prng.ts'
import { startClient } from '../deployment/bundle.ts'
import { type EdgeReply, Isolate, type IsolateWorld } from '../deployment/isolate.ts'
import { cachesOf } from '../deployment/runtime.ts'

const URL = 'http://app'

/** The extreme clock rates that the promise allows. */
export const [SLOW_CLOCK, FAST_CLOCK] = [0.98, 1.02]

export interface AppOptions {
  /** How fast the app's clock runs, relative to virtual time. */
  readonly clockRate: number
  /** The clock lags by up to this much, as in a busy isolate: it stands still, and catches up. */
  readonly clockLagMs: number
  /** Whether some timers fire a tenth too early. */
  readonly hasEarlyTimers: boolean
  /** The app's location, as in `request.cf`. */
  readonly cf: object
  /** Whether the client behaves as it does in a Worker. */
  readonly isWorker: boolean
  /** Returns how long the next response is delayed, in milliseconds. */
  responseDelayMs(): number
  /** The entries of the data center's Cache API, by URL. Its apps agree on the time of day. */
  readonly sharedCache?: Map<string, string> | undefined
  /** Other options of the client. */
  readonly client?: { readonly cluster?: string; readonly timeout?: number }
  /** Called with the result of each request that the client sends. */
  onRequest?(succeeded: Promise<boolean>): void
}

export class App {
  /** This app's own instance of the client package. */
  readonly module: typeof quorate
  readonly q: quorate.Client
  private readonly world: IsolateWorld
  private readonly prng: Prng
  private readonly options: AppOptions
  private isolate: Isolate

  constructor(world: IsolateWorld, prng: Prng, options: AppOptions) {
    this.world = world
    this.prng = prng
    this.options = options
    this.isolate = new Isolate(world)
    this.module = this.evaluate()
    this.q = this.module.connect({ url: URL, ...options.client })
  }

  /** Creates a cluster, and reports whether it exists. */
  async createCluster(name = 'default'): Promise<boolean> {
    return (await this.fetch(`/clusters/${name}`, { method: 'POST', body: '{}' })).ok
  }

  /** Replaces the app's edge isolate with one that knows only the initial members. */
  evictIsolate(): void {
    this.world.faults.hit('isolate evicted')
    this.isolate.evict()
    this.isolate = new Isolate(this.world)
  }

  private evaluate(): typeof quorate {
    const { prng, world } = this
    const { time, faults } = world
    const { clockRate, clockLagMs, isWorker, hasEarlyTimers, sharedCache } = this.options
    // Apps disagree about the time of day, and their clocks have a resolution of 1 ms.
    const offset = prng.between(0, sharedCache ? 200 : 60_000) + prng.float()
    const lag = (): number => (clockLagMs === 0 ? 0 : time.loop.now % clockLagMs)
    const now = (): number => Math.floor(offset + (time.loop.now - lag()) * clockRate)
    const after = (ms: number, fn: () => void) => {
      const isEarly = hasEarlyTimers && ms > 100 && prng.chance(0.1)
      return time.after(Math.max(0.1, (isEarly ? 0.9 * ms : ms) / clockRate), () => {
        if (isEarly) faults.hit('timer fired early')
        fn()
      })
    }
    return startClient({
      now: () => EPOCH + now(),
      after,
      prng,
      subtle: { digest },
      globals: {
        fetch: (url: string, init: RequestInit) => this.fetch(url.slice(URL.length), init),
        caches: sharedCache && cachesOf(sharedCache, () => time.sleep(prng.exponential(5))),
        ...(!isWorker && { navigator: undefined }),
      },
    })
  }

  private async fetch(path: string, { signal: _, ...init }: RequestInit): Promise<Response> {
    const { time, faults } = this.world
    const pending = this.isolate.fetch(path, init, this.options.cf)
    this.options.onRequest?.(pending.then(isSuccess))
    const reply = await pending
    const delayMs = this.options.responseDelayMs()
    if (delayMs > 0) faults.hit('response delayed to a client')
    // Even a call that the edge rejects by itself takes time.
    await time.sleep(0.1 + delayMs)
    if (reply === null) throw new Error('the connection was cut')
    return new Response(JSON.stringify(reply.json), reply)
  }
}

/** WebCrypto would take real time. */
async function digest(_: string, data: Uint8Array): Promise<ArrayBuffer> {
  return new Uint8Array(createHash('sha256').update(data).digest()).buffer
}

function isSuccess(reply: EdgeReply | null): boolean {
  const status = reply?.json.quorate_cache as { readonly stale?: boolean } | undefined
  return reply?.status === 200 && !status?.stale
}

/** Rethrows anything but a QuorateError. Each app has its own copy of that class. */
export function requireClientError(error: unknown): Error {
  if (error instanceof Error && 'outcome' in error) return error
  throw error
}
