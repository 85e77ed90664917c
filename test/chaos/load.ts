/**
 * Clients that read and write a few shared keys through several members, and record the history.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../harness/prng.ts'
import { DefiniteFailure, executeTxn, fetchState } from './api.ts'
import type { Call, CallResponse, Request, State, Step } from './history.ts'

const KEYS = 8
const COUNTERS = 2
export const PREFIX = 'kv/'
const PREFIX_END = 'kv0'
const RESPONSE_MS = 3000
const THINK_MS = 25
const RETRY_MS = 20
/**
 * How often a client adds a serializable read (a fraction of its iterations) and how often it uses
 * an idempotency key (a fraction of its requests). A request with a key is sent up to MAX_ATTEMPTS
 * times.
 */
const SERIALIZABLE_RATE = 0.1
const IDEMPOTENT_RATE = 0.3
const MAX_ATTEMPTS = 10
const INCREMENT_RATE = 0.15

/** The amount of the latest increment by any client. */
let lastAmount = 0

/** Runs the key-value clients and records their operations. */
export class Load {
  readonly calls: Call[] = []
  /** When writes were acknowledged. */
  readonly progress: number[] = []
  /** The results of serializable reads. */
  readonly states: State[] = []
  readonly #endpoints: readonly string[]
  readonly #isQuorate: boolean
  readonly #stopped = new AbortController()
  #running: Promise<unknown> = Promise.resolve()

  /** If `isQuorate` is set, the clients also use increments, and retries with idempotency keys. */
  constructor(endpoints: readonly string[], isQuorate: boolean) {
    this.#endpoints = endpoints
    this.#isQuorate = isQuorate
  }

  /** Starts the clients. Each load on the same cluster must use a different `round`. */
  start(clients: number, round: number, seed: string): void {
    const runClient = (_: unknown, i: number) => {
      const name = `${round}.${i}`
      return this.#client(name, i, new Prng(BigInt(seed), `client ${name}`))
    }
    this.#running = Promise.all(Array.from({ length: clients }, runClient))
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#running
  }

  async #client(name: string, firstIndex: number, prng: Prng): Promise<void> {
    const known = new Map<string, number>()
    for (let iteration = 0, at = firstIndex; !this.#stopped.signal.aborted; iteration++) {
      if (prng.chance(SERIALIZABLE_RATE)) await this.#readLocalState(this.#endpoint(at))
      const value = `${name}.${iteration}`
      const request =
        this.#isQuorate && prng.chance(INCREMENT_RATE)
          ? drawIncrement(prng, value)
          : drawRequest(prng, value, known)
      const id = this.#isQuorate && prng.chance(IDEMPOTENT_RATE) ? randomHex(prng) : undefined
      const response = await this.invoke(name, at, request, id)
      for (const { key, mod } of response?.results.flat() ?? []) known.set(key, mod)
      // Fail over to the next member.
      if (response === null) at++
      await sleep(prng.exponential(THINK_MS))
    }
  }

  #endpoint(at: number): string {
    return this.#endpoints[at % this.#endpoints.length] ?? ''
  }

  /** Records one member's local state with a serializable read. */
  async #readLocalState(endpoint: string): Promise<void> {
    const state = await fetchState(endpoint, RESPONSE_MS, true).catch(() => null)
    if (state !== null) this.states.push(state)
  }

  /**
   * Sends a request and records it in the history. Returns null if there was no response. If an
   * idempotency key `id` is given, a failed request is retried on the next member, and all attempts
   * count as one call.
   */
  async invoke(
    client: string,
    index: number,
    request: Request,
    id?: string,
  ): Promise<CallResponse | null> {
    const begin = performance.now()
    const headers = id === undefined ? {} : { 'quorate-request-id': id }
    let response: CallResponse | null = null
    for (
      let attempt = 0;
      response === null && attempt < (id === undefined ? 1 : MAX_ATTEMPTS);
      attempt++
    ) {
      try {
        response = await executeTxn(this.#endpoint(index + attempt), request, RESPONSE_MS, headers)
      } catch (error) {
        // Only a failure of the first attempt is definite. If a retry fails, an earlier attempt may
        // still have succeeded.
        if (attempt === 0 && error instanceof DefiniteFailure) return null
        await sleep(RETRY_MS)
      }
    }
    const end = performance.now()
    const isRead = request.success.every((step) => 'get' in step)
    if (response !== null && !isRead) this.progress.push(end)
    // A read without a response does not constrain the history.
    if (response !== null || !isRead) this.calls.push({ client, request, begin, end, response })
    return response
  }
}

function randomHex(prng: Prng): string {
  return Buffer.from(prng.bytes(16)).toString('hex')
}

/** Draws an increment, alone or after a put. Every amount is unique, so it identifies the call. */
function drawIncrement(prng: Prng, value: string): Request {
  const step = { increment: `${PREFIX}count/${prng.int(COUNTERS)}`, by: ++lastAmount }
  const put = { put: `${PREFIX}${prng.int(KEYS)}`, value }
  const success = prng.chance(0.5) ? [step] : [put, step, { get: step.increment }]
  return { compare: [], success, failure: [] }
}

/** Draws a random request. Every value is unique, so it identifies the call that wrote it. */
function drawRequest(prng: Prng, value: string, known: ReadonlyMap<string, number>): Request {
  const [a = '', b = ''] = prng
    .shuffle(Array.from({ length: KEYS }, (_, i) => `${PREFIX}${i}`))
    .slice(0, 2)
  const put = (key: string): Step => ({
    put: key,
    value: `${value}${key === b ? '+' : ''}`,
    ...(prng.chance(0.5) && { prev: true }),
  })
  const request = (...success: Step[]): Request => ({ compare: [], success, failure: [] })
  const kind = prng.float()
  if (kind < 0.3) return request({ get: a })
  if (kind < 0.4) return request({ get: PREFIX, end: PREFIX_END })
  if (kind < 0.65) return request(put(a))
  if (kind < 0.75) return request({ delete: a })
  if (kind < 0.85) return request(put(a), put(b), { get: PREFIX, end: PREFIX_END })
  const condition = { key: a, mod: known.get(a) ?? 0 }
  return {
    compare: [condition],
    success: [put(a), { delete: b }],
    failure: [{ get: a }, { get: b }],
  }
}
