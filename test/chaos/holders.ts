/**
 * Clients that hold leases and locks. They record how long each lease or lock was guaranteed to
 * last.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { b64 } from '../harness/encoding.ts'
import { Prng } from '../harness/prng.ts'
import { type Json, post } from './api.ts'
import type { Load } from './load.ts'

const LOCKS = 2
const TTL_S = [2, 3] as const
const RESPONSE_MS = 2000
/** The timeout for acquiring a lock, which may require waiting for another holder. */
const LOCK_MS = 8000
const RETRY_MS = 100

/** A lease with one attached key, which exists as long as the lease does. */
export interface Lease {
  readonly key: string
  /**
   * The lease is guaranteed to last until this time. The time is lowered if the client may have
   * revoked the lease.
   */
  until: number
  /** When the grant request was sent. */
  readonly begin: number
}

export interface Hold {
  readonly lock: string
  readonly client: string
  /**
   * When the lock response arrived. The client holds the lock from then until it releases the lock
   * or its lease may have expired.
   */
  readonly from: number
  until: number
}

/** Runs the lease and lock clients and records their guarantees. */
export class Holders {
  readonly leases: Lease[] = []
  readonly holds: Hold[] = []
  readonly #endpoints: readonly string[]
  readonly #load: Load
  readonly #stopped = new AbortController()
  #running: Promise<unknown> = Promise.resolve()

  constructor(endpoints: readonly string[], load: Load) {
    this.#endpoints = endpoints
    this.#load = load
  }

  start(count: number, round: number, seed: string): void {
    const runClient = async (_: unknown, i: number): Promise<void> => {
      const prng = new Prng(BigInt(seed), `holder ${round}.${i}`)
      for (let iteration = 0; !this.#stopped.signal.aborted; iteration++) {
        // Errors can be ignored, because the lease eventually expires.
        await this.#hold(`holder ${round}.${i}.${iteration}`, i + iteration, prng).catch(() =>
          sleep(RETRY_MS),
        )
      }
    }
    this.#running = Promise.all(Array.from({ length: count }, runClient))
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#running
  }

  async #hold(client: string, at: number, prng: Prng): Promise<void> {
    const endpoint = this.#endpoints[at % this.#endpoints.length] ?? ''
    const begin = performance.now()
    const grant = { TTL: String(prng.between(...TTL_S)) }
    const { ID, TTL } = await post<LeaseResponse>(endpoint, '/v3/lease/grant', grant, RESPONSE_MS)
    const lease: Lease = { key: `lease/${ID}`, begin, until: begin + Number(TTL) * 1000 }
    const put = { put: lease.key, value: client, lease: ID }
    await this.#load.invoke(client, at, { compare: [], success: [put], failure: [] })
    this.leases.push(lease)

    const keepAlive = new AbortController()
    void this.#keepAlive(lease, ID, endpoint, keepAlive.signal)
    try {
      const lock = `lock/${prng.int(LOCKS)}`
      const lockRequest = { name: b64(lock), lease: ID }
      const { key } = await post<{ key: string }>(endpoint, '/v3/lock/lock', lockRequest, LOCK_MS)
      const from = performance.now()
      await sleep(prng.between(0, 1500))
      keepAlive.abort()
      const hold = { lock, client, from, until: Math.min(performance.now(), lease.until) }
      this.holds.push(hold)
      const end = prng.float()
      // Release the lock, revoke the lease, or abandon both.
      if (end < 0.5) await post(endpoint, '/v3/lock/unlock', { key }, RESPONSE_MS)
      else if (end < 0.75) {
        lease.until = Math.min(lease.until, performance.now())
        await post(endpoint, '/v3/lease/revoke', { ID }, RESPONSE_MS)
      } else hold.until = lease.until
    } finally {
      keepAlive.abort()
    }
  }

  async #keepAlive(lease: Lease, ID: string, endpoint: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const sent = performance.now()
      try {
        const { result } = await post<{ result?: LeaseResponse }>(
          endpoint,
          '/v3/lease/keepalive',
          { ID },
          RESPONSE_MS,
        )
        // A response without a TTL means that the lease had already expired.
        const ttl = Number(result?.TTL ?? 0)
        if (ttl > 0 && !signal.aborted) lease.until = Math.max(lease.until, sent + ttl * 1000)
      } catch {
        // The next keepalive may succeed.
      }
      await sleep(500, undefined, { signal }).catch(() => {})
    }
  }
}

interface LeaseResponse extends Json {
  readonly ID: string
  readonly TTL?: string
}
