/**
 * Writers that keep writing through failures, record each outcome, and then check the cluster
 * against those records. Each writer has its own keys, so the possible states are known exactly:
 *
 * - `new/…`: a new key for each write. An acknowledged key must exist and have been written once.
 * - `put/…`: one key, overwritten repeatedly. Its version must count every acknowledged put and may
 *   count those with an unknown outcome, but none twice.
 * - `txn/…`: one key, written only if it still has the last known version. The next transaction
 *   reveals any unknown outcome.
 * - `try/…`: one key, overwritten repeatedly. Each put is retried under one request ID until it is
 *   acknowledged, so the version must equal the number of puts.
 */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { b64, unb64 } from '../../harness/encoding.ts'
import { waitFor } from '../../harness/processes.ts'
import { newAgent, postJson, type TextResponse } from './clients.ts'
import { WAIT_MS } from './server.ts'

export interface Tally {
  acknowledged: number
  unknown: number
  rejected: number
  connectionErrors: number
  /** The longest time without an acknowledged write, in milliseconds. */
  longestGapMs: number
  statuses: Record<string, number>
}

interface Expected {
  /** The number of acknowledged puts. `unknown` counts those with an unknown outcome. */
  readonly acknowledged: number
  readonly unknown: number
}

const PUT = '/v3/kv/put'
const TXN = '/v3/kv/txn'

/** Runs the writers and records the outcomes of their writes. */
export class Workload {
  readonly tally: Tally = {
    acknowledged: 0,
    unknown: 0,
    rejected: 0,
    connectionErrors: 0,
    longestGapMs: 0,
    statuses: {},
  }
  readonly #url: string
  readonly #agent = newAgent(64)
  readonly #expected = new Map<string, Expected>()
  readonly #violations: string[] = []
  #lastResponse = performance.now()
  #stopped = false
  #running: Promise<unknown> = Promise.resolve()

  constructor(url: string) {
    this.#url = url
  }

  start(writers: number): void {
    this.#lastResponse = performance.now()
    const runWriter = async (writer: number): Promise<void> => {
      const kinds = [this.#writeNew, this.#putAgain, this.#putIfUnchanged, this.#retryUntilDone]
      for (let iteration = 0; !this.#stopped; iteration++)
        await kinds[(writer + iteration) % kinds.length]?.call(this, writer, iteration)
    }
    this.#running = Promise.all(Array.from({ length: writers }, (_, writer) => runWriter(writer)))
  }

  /** Waits until `count` more writes are acknowledged. `when` names the situation in the error. */
  async progress(count: number, when: string): Promise<void> {
    const goal = this.tally.acknowledged + count
    if (!(await waitFor(() => this.tally.acknowledged >= goal, WAIT_MS)))
      throw new Error(`writes are not acknowledged ${when}: ${JSON.stringify(this.tally)}`)
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await this.#running
    this.#agent.destroy()
  }

  async #writeNew(writer: number, iteration: number): Promise<void> {
    await this.#put(`new/${writer}/${iteration}`, `${iteration}`)
  }

  async #putAgain(writer: number, iteration: number): Promise<void> {
    await this.#put(`put/${writer}`, `${iteration}`)
  }

  async #put(key: string, value: string): Promise<void> {
    const response = await this.#send(PUT, { key: b64(key), value: b64(value) })
    if (response === 'done') this.#expect(key, 1, 0)
    else if (response === 'unknown') this.#expect(key, 0, 1)
  }

  async #putIfUnchanged(writer: number, iteration: number): Promise<void> {
    const key = `txn/${writer}`
    const { acknowledged, unknown } = this.#expected.get(key) ?? { acknowledged: 0, unknown: 0 }
    const body = {
      compare: [{ key: b64(key), target: 'VERSION', result: 'EQUAL', version: `${acknowledged}` }],
      success: [{ request_put: { key: b64(key), value: b64(`${iteration}`) } }],
      failure: [{ request_range: { key: b64(key) } }],
    }
    let response: TextResponse | undefined
    const outcome = await this.#send(TXN, body, undefined, (received) => {
      response = received
    })
    if (outcome === 'unknown') this.#expect(key, 0, 1)
    if (outcome !== 'done' || !response) return
    const { succeeded, responses } = JSON.parse(response.text) as TxnResponse
    if (succeeded) {
      this.#expected.set(key, { acknowledged: acknowledged + 1, unknown })
      return
    }
    // The comparison failed, so an earlier transaction with an unknown outcome was applied. They
    // all compare against the same version, so exactly one of them can have succeeded.
    const found = Number(responses?.[0]?.response_range?.kvs?.[0]?.version ?? 0)
    if (found !== acknowledged + 1 || unknown === 0)
      this.#violations.push(
        `${key}: version is ${found}, with ${acknowledged} acknowledged and ${unknown} unknown`,
      )
    this.#expected.set(key, { acknowledged: found, unknown: 0 })
  }

  async #retryUntilDone(writer: number, iteration: number): Promise<void> {
    const key = `try/${writer}`
    const id = randomBytes(16).toString('hex')
    const deadline = performance.now() + WAIT_MS
    for (;;) {
      const outcome = await this.#send(
        PUT,
        { key: b64(key), value: b64(`${iteration}`) },
        { 'quorate-request-id': id },
      )
      if (outcome === 'done') return this.#expect(key, 1, 0)
      if (performance.now() > deadline) {
        this.#violations.push(`${key}: no response for ${WAIT_MS} ms`)
        return this.#expect(key, 0, 1)
      }
      await sleep(20)
    }
  }

  #expect(key: string, acknowledged: number, unknown: number): void {
    const previous = this.#expected.get(key) ?? { acknowledged: 0, unknown: 0 }
    this.#expected.set(key, {
      acknowledged: previous.acknowledged + acknowledged,
      unknown: previous.unknown + unknown,
    })
  }

  async #send(
    path: string,
    body: unknown,
    headers?: Record<string, string>,
    onSuccess?: (response: TextResponse) => void,
  ): Promise<'done' | 'unknown' | 'rejected'> {
    const { tally } = this
    try {
      const response = await postJson(this.#agent, this.#url + path, body, {
        timeout: 15_000,
        ...(headers ? { headers } : {}),
      })
      const { status } = response
      tally.statuses[status] = (tally.statuses[status] ?? 0) + 1
      if (status === 200) {
        const now = performance.now()
        tally.longestGapMs = Math.max(tally.longestGapMs, now - this.#lastResponse)
        this.#lastResponse = now
        tally.acknowledged++
        onSuccess?.(response)
        return 'done'
      }
      if (status !== 503 && status !== 504 && status !== 429)
        this.#violations.push(`status ${status}: ${response.text.slice(0, 200)}`)
      if (response.text.includes('quorate: too many requests: retry later')) {
        tally.rejected++
        return 'rejected'
      }
      tally.unknown++
      return 'unknown'
    } catch {
      tally.connectionErrors++
      // A refused connection means that nothing was sent, but this code does not distinguish it
      // from other errors.
      await sleep(10)
      return 'unknown'
    }
  }

  /**
   * Returns the violations in the state of the member at `url`, or an empty array if there are
   * none.
   */
  async check(url: string): Promise<string[]> {
    const found = new Map<string, number>()
    for await (const { key, version } of allKeys(url)) found.set(key, version)
    const violations = [...this.#violations]
    for (const [key, { acknowledged, unknown }] of this.#expected) {
      const version = found.get(key) ?? 0
      if (version < acknowledged)
        violations.push(`${key}: version is ${version}, with ${acknowledged} acknowledged`)
      if (version > acknowledged + unknown)
        violations.push(
          `${key}: version is ${version}, with ${acknowledged} acknowledged and ${unknown} unknown`,
        )
    }
    for (const key of found.keys())
      if (!this.#expected.has(key)) violations.push(`${key}: exists but was never written`)
    return violations
  }
}

interface TxnResponse {
  readonly succeeded?: boolean
  readonly responses?: { response_range?: { kvs?: { version?: string }[] } }[]
}

interface RangeResponse {
  readonly header: { readonly revision: string }
  readonly kvs?: { key: string; version: string }[]
  readonly more?: boolean
}

/** Yields every key in the cluster, reading page by page at one revision. */
async function* allKeys(url: string): AsyncGenerator<{ key: string; version: number }> {
  let from = '\0'
  let revision = '0'
  for (;;) {
    const body = { key: b64(from), range_end: b64('\0'), limit: '2000', keys_only: true, revision }
    const response = await fetch(`${url}/v3/kv/range`, {
      method: 'POST',
      body: JSON.stringify(body),
    })
    if (response.status !== 200)
      throw new Error(`${url} responded with ${response.status}: ${await response.text()}`)
    const { header, kvs = [], more } = (await response.json()) as RangeResponse
    revision = header.revision
    for (const { key, version } of kvs) yield { key: unb64(key), version: Number(version) }
    if (!more) return
    from = `${unb64(kvs.at(-1)?.key)}\0`
  }
}

/** Returns the hash of a member's data at `revision` (0 for the current one), and that revision. */
export async function hashOf(
  url: string,
  revision: string,
): Promise<{ hash: number; revision: string }> {
  const response = await fetch(`${url}/v3/maintenance/hashkv`, {
    method: 'POST',
    body: JSON.stringify({ revision }),
  })
  const { hash, header } = (await response.json()) as {
    hash?: number
    header?: { revision: string }
  }
  if (hash === undefined || !header) throw new Error(`${url} has no hash: ${response.status}`)
  return { hash, revision: revision === '0' ? header.revision : revision }
}
