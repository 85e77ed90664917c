/** The clients that run throughout the upgrade test, and the checks of what they observed. */
import assert from 'node:assert/strict'
import { fetchHash, fetchState, type Json } from '../chaos/api.ts'
import { checkHistory } from '../chaos/checker.ts'
import type { State } from '../chaos/history.ts'
import { Holders } from '../chaos/holders.ts'
import { Load } from '../chaos/load.ts'
import { fetchAllChanges } from '../chaos/run.ts'
import { Watches } from '../chaos/watches.ts'
import { b64 } from '../harness/encoding.ts'
import { call, eventually, idempotencyKey, RESPONSE_MS } from './api.ts'
import { MEMBERS, type MixedDeployment } from './deployment.ts'

/** The number of writes that each group of clients must complete in each phase. */
const WRITES_PER_PHASE = 25
const LEASE = { ID: '1', TTL: '3600' }
/** The history checker accepts writes under this prefix that it has no record of. */
const LEASED_KEY = b64('lease/upgrade')

/** A write with an idempotency key, and the revision that it created. */
interface Marker {
  readonly url: string
  readonly body: Json
  readonly headers: Readonly<Record<string, string>>
  readonly revision: unknown
}

/**
 * Runs the chaos test's clients against the default cluster. Named clusters get one write in each
 * phase, and all these writes are retried in every later phase.
 */
export class Workload {
  readonly #deployment: MixedDeployment
  readonly #start: State
  /** These clients never fail over, so their progress shows that the edge process works. */
  readonly #edgeLoad: Load
  readonly #memberLoad: Load
  readonly #holders: Holders
  readonly #watches = new Watches()
  readonly #markers: Marker[] = []

  static async start(deployment: MixedDeployment, seed: string): Promise<Workload> {
    const { url } = deployment
    await call(url, '/v3/lease/grant', LEASE)
    await call(url, '/v3/kv/put', { key: LEASED_KEY, lease: LEASE.ID })
    return new Workload(deployment, await fetchState(url, RESPONSE_MS), seed)
  }

  private constructor(deployment: MixedDeployment, start: State, seed: string) {
    this.#deployment = deployment
    this.#start = start
    const memberUrls = deployment.members.map(({ url }) => url)
    const endpoints = [deployment.url, ...memberUrls]
    this.#watches.start(endpoints, endpoints.length, start.revision + 1)
    this.#edgeLoad = new Load([deployment.url], true)
    this.#edgeLoad.start(3, 0, seed)
    this.#memberLoad = new Load(memberUrls, true)
    this.#memberLoad.start(3, 1, seed)
    this.#holders = new Holders(endpoints, this.#memberLoad)
    this.#holders.start(2, 0, seed)
  }

  /** Checks that the deployment makes progress, and that nothing written earlier is lost. */
  async checkPhase(namedClusters: readonly string[]): Promise<void> {
    const { url } = this.#deployment
    const loads = [this.#edgeLoad, this.#memberLoad]
    const before = loads.map(({ progress }) => progress.length)
    await eventually(() => {
      const writes = loads.map(({ progress }, i) => progress.length - (before[i] ?? 0))
      assert(Math.min(...writes) >= WRITES_PER_PHASE, `too few writes succeeded: ${writes}`)
    })

    const { result } = await call<{ result?: Json }>(url, '/v3/lease/keepalive', { ID: LEASE.ID })
    assert.equal(result?.TTL, LEASE.TTL, 'the lease was lost')
    const lease = await call(url, '/v3/lease/timetolive', { ID: LEASE.ID, keys: true })
    assert.deepEqual(lease.keys, [LEASED_KEY], 'the leased key was lost')

    await this.#retryMarkers()
    for (const name of namedClusters) await this.#writeMarker(`${url}/clusters/${name}`)
    for (const name of ['default', ...namedClusters]) await this.checkHashes(name, MEMBERS)
  }

  /** Checks that the members reach the current revision with the same HashKV. */
  async checkHashes(cluster: string, members: readonly string[]): Promise<void> {
    const url = `${this.#deployment.url}/clusters/${cluster}`
    const { revision } = await eventually(() => fetchState(url, RESPONSE_MS))
    const hashes = await Promise.all(
      members.map((name) =>
        eventually(() => fetchHash(`${url}/members/${name}`, revision, RESPONSE_MS)),
      ),
    )
    assert.equal(new Set(hashes).size, 1, `${members} of ${cluster} have the hashes ${hashes}`)
  }

  async #writeMarker(url: string): Promise<void> {
    const [body, headers] = [{ key: b64(`marker/${this.#markers.length}`) }, idempotencyKey()]
    const { header } = await call<{ header: Json }>(url, '/v3/kv/put', body, headers)
    this.#markers.push({ url, body, headers, revision: header.revision })
  }

  /** A retry must be recognized by whichever version receives it. */
  async #retryMarkers(): Promise<void> {
    const retry = async ({ url, body, headers, revision }: Marker, i: number): Promise<void> => {
      const member = `${url}/members/${MEMBERS[i % MEMBERS.length]}`
      await call(member, '/v3/kv/put', body, headers)
      const { kvs } = await call<{ kvs?: Json[] }>(member, '/v3/kv/range', body)
      assert.equal(kvs?.[0]?.mod_revision, revision, `a write to ${url} was lost or applied twice`)
    }
    await Promise.all(this.#markers.map(retry))
  }

  /** Stops the clients and checks the whole history. Returns the number of calls in it. */
  async finish(checker: string): Promise<number> {
    const loads = [this.#edgeLoad, this.#memberLoad]
    await Promise.all([...loads, this.#holders].map((clients) => clients.stop()))
    const { revision } = await fetchState(this.#deployment.url, RESPONSE_MS)
    const violations: string[] = []
    const from = this.#start.revision + 1
    const changes = await fetchAllChanges(this.#deployment, from, revision, violations)
    const watches = this.#watches.received
    await eventually(() => {
      for (const { name, changes } of watches)
        assert((changes.at(-1)?.revision ?? 0) >= revision, `${name} did not catch up`)
    })
    await this.#watches.stop()
    const calls = loads.flatMap((load) => load.calls)
    const states = loads.flatMap((load) => load.states)
    const { leases, holds } = this.#holders
    const observed = { start: this.#start, calls, changes, watches, states, leases, holds }
    violations.push(...(await checkHistory(checker, { ...observed, jumps: [] })))
    assert(violations.length === 0, violations.join('\n'))
    return calls.length
  }
}
