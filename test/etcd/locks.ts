/**
 * Usage: node test/etcd/locks.ts ETCD_URL QUORATE_URL [--steps N] [--seed S]
 *
 * Runs the same random lock and election calls against a new etcd and a new Quorate. Some callers
 * block, some give up and some lose their leases. After each step, the same calls must be pending
 * and the others must have the same responses. The last line of output is "N passed, N failed".
 */

import { request } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { b64 } from '../harness/encoding.ts'
import { createRandom } from './compare.ts'

const { values, positionals } = parseArgs({
  options: { steps: { type: 'string', default: '150' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const [etcd = '', quorate = ''] = positionals
const MAX_REPORTED = 5
const CALLERS = 5
/**
 * How often to check whether the servers have settled, and how long to wait before comparing them
 * anyway.
 */
const QUIET_MS = 60
const SETTLE_TIMEOUT_MS = 6000
const SHORT_DEADLINE_MS = 300

const { int, chance } = createRandom(Number(values.seed))

type Json = Record<string, unknown>

/**
 * Posts a request and returns the response body. Aborting resets the connection instead of closing
 * it gracefully, because workerd does not notice a graceful close until its next write, whereas
 * etcd does (docs/reference/etcd-differences.md). test/integration/workerd/lock.test.ts covers
 * graceful closes.
 */
function post(
  url: string,
  body: string,
  headers: Record<string, string>,
  signal: AbortSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const call = request(url, { method: 'POST', headers, agent: false }, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk
      })
      response.on('end', () => resolve(text))
      response.on('error', reject)
    })
    call.on('error', reject)
    signal.addEventListener('abort', () => {
      call.socket?.resetAndDestroy()
      reject(new Error('canceled'))
    })
    call.end(body)
  })
}

/** Records the calls made to one server, and their responses. */
class Server {
  readonly results: string[] = []
  readonly observed: string[][] = []
  readonly cancels = new Map<number, () => void>()
  /** Pending calls that will complete without any action by other callers. */
  readonly due = new Set<number>()
  /** The latest leader key that each caller won in each election. */
  readonly leaders = new Map<string, Json>()
  readonly #base: string

  constructor(base: string) {
    this.#base = base
  }

  /** Starts a call without waiting for the response, and returns the call's index. */
  call(path: string, body: Json, headers: Record<string, string> = {}): number {
    const n = this.results.push('pending') - 1
    const controller = new AbortController()
    this.cancels.set(n, () => controller.abort())
    if (!/\/(lock|campaign)$/.test(path) || 'grpc-timeout' in headers) this.due.add(n)
    this.#request(path, body, headers, controller.signal).then(
      (response) => {
        this.results[n] = response
        this.cancels.delete(n)
        this.due.delete(n)
      },
      () => {
        this.results[n] = 'canceled'
        this.cancels.delete(n)
        this.due.delete(n)
      },
    )
    return n
  }

  async #request(
    path: string,
    body: Json,
    headers: Record<string, string>,
    signal: AbortSignal,
  ): Promise<string> {
    const text = await post(this.#base + path, JSON.stringify(body), headers, signal)
    const { code, message, leader, ...rest } = JSON.parse(text) as Json
    if (code !== undefined)
      return 'grpc-timeout' in headers && isDeadlineError(code, message)
        ? 'timed out'
        : canon({ code, message })
    if (leader !== undefined)
      this.#recordLeader(`${path} ${body.name} ${body.lease}`, leader as Json)
    return canon({ ...rest, leader })
  }

  /** Keeps the newest leader key, since concurrent responses may arrive in any order. */
  #recordLeader(slot: string, leader: Json): void {
    if (Number(leader.rev) > Number(this.leaders.get(slot)?.rev ?? 0))
      this.leaders.set(slot, leader)
  }

  observe(name: string): void {
    const lines: string[] = []
    this.observed.push(lines)
    void (async () => {
      const response = await fetch(`${this.#base}/v3/election/observe`, {
        method: 'POST',
        body: JSON.stringify({ name: b64(name) }),
      })
      let rest = ''
      const decoder = new TextDecoder()
      for await (const chunk of response.body ?? []) {
        const chunks = (rest + decoder.decode(chunk, { stream: true })).split('\n')
        rest = chunks.pop() ?? ''
        for (const chunk of chunks) lines.push(canon(JSON.parse(chunk)))
      }
    })().catch(() => {})
  }

  async keys(): Promise<string> {
    const body = JSON.stringify({ key: b64('e'), range_end: b64('z') })
    const headers = { connection: 'close' } // Avoids reusing a connection that is closing.
    return canon(
      await (await fetch(`${this.#base}/v3/kv/range`, { method: 'POST', body, headers })).json(),
    )
  }
}

/**
 * Reports whether the call failed because its deadline passed. Both etcd's gateway and its server
 * enforce the deadline. Depending on which is first, the error is either a timeout or the stream
 * reset that the timeout causes.
 */
function isDeadlineError(code: unknown, message: unknown): boolean {
  return (
    [1, 4].includes(Number(code)) &&
    /^context deadline exceeded$|^stream terminated by RST_STREAM/.test(String(message))
  )
}

/** Serializes JSON with sorted keys and without the cluster-specific header fields. */
function canon(json: unknown): string {
  return JSON.stringify(json, (name, inner) => {
    if (['cluster_id', 'member_id', 'raft_term'].includes(name)) return undefined
    return typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner
  })
}

const servers = [new Server(etcd), new Server(quorate)] as const
let passed = 0
let failed = 0
function compare(label: string, [want, got]: readonly [unknown, unknown]): void {
  if (JSON.stringify(want) === JSON.stringify(got)) passed++
  else if (failed++ < MAX_REPORTED)
    console.log(`${label}\n  etcd    ${JSON.stringify(want)}\n  quorate ${JSON.stringify(got)}`)
}

async function onBoth<T>(read: (server: Server) => T | Promise<T>): Promise<[T, T]> {
  return [await read(servers[0]), await read(servers[1])]
}

/** Waits until both servers agree and every call in `due` has completed, or until the timeout. */
async function settle(): Promise<void> {
  const until = Date.now() + SETTLE_TIMEOUT_MS
  for (;;) {
    await sleep(QUIET_MS)
    const isIdle = servers.every(({ due }) => due.size === 0)
    const [a, b] = await onBoth(async (s) =>
      JSON.stringify([s.results, s.observed, await s.keys()]),
    )
    if ((isIdle && a === b) || Date.now() > until) return
  }
}

const lease = (caller: number): string => String(7000 + caller)
/** The lock name and caller of each waiting lock call, by call index. */
const waitingLocks = new Map<number, string>()
/**
 * Stops the test from canceling lock calls whose key has been deleted. The servers would differ: on
 * cancellation, etcd deletes the key even if it now belongs to another call with the same lease,
 * while Quorate deletes only the key that the canceled call created.
 */
function forgetSlots(matches: (slot: string) => boolean): void {
  for (const [n, slot] of waitingLocks) if (matches(slot)) waitingLocks.delete(n)
}
const mayCancel = (n: number): boolean =>
  (waitingLocks.has(n) || !locks.has(n)) && !isShared(slots.get(n) ?? '', n)
const locks = new Set<number>()
/** The lock or election name and the caller of each call, by call index. */
const slots = new Map<number, string>()
/**
 * Reports whether another call with the same lease is waiting for the same lock or election. The
 * two calls share a key. If either is canceled, etcd deletes that key but Quorate keeps it
 * (docs/reference/etcd-differences.md).
 */
function isShared(slot: string, except = -1): boolean {
  return [...servers[0].cancels.keys()].some((n) => n !== except && slots.get(n) === slot)
}
async function callBoth(path: string, body: Json, headers?: Record<string, string>): Promise<void> {
  for (const server of servers) server.call(path, body, headers)
}

console.log(`seed ${values.seed}`)
for (let caller = 0; caller < CALLERS; caller++)
  await callBoth('/v3/lease/grant', { ID: lease(caller), TTL: '6000' })
for (const name of ['e1', 'e2']) for (const server of servers) server.observe(name)
await settle()
for (let step = 0; step < Number(values.steps); step++) {
  const caller = int(CALLERS)
  const lockName = `l${int(2)}`
  const election = `e${1 + int(2)}`
  const hasDeadline = chance(15)
  const kind = int(100)
  const slot =
    kind < 30 ? `${lockName} ${caller}` : kind >= 48 && kind < 68 ? `${election} ${caller}` : ''
  const deadline =
    hasDeadline && !isShared(slot) ? { 'grpc-timeout': `${SHORT_DEADLINE_MS}m` } : undefined
  if (slot !== '') slots.set(servers[0].results.length, slot)
  let label = ''
  if (kind < 30) {
    label = `lock ${lockName} ${caller}`
    waitingLocks.set(servers[0].results.length, `${lockName} ${caller}`)
    locks.add(servers[0].results.length)
    await callBoth('/v3/lock/lock', { name: b64(lockName), lease: lease(caller) }, deadline)
  } else if (kind < 48) {
    label = `unlock ${lockName} ${caller}`
    forgetSlots((slot) => slot === `${lockName} ${caller}`)
    const key = `${lockName}/${(7000 + caller).toString(16)}`
    await callBoth('/v3/lock/unlock', { key: b64(key) })
  } else if (kind < 68) {
    label = `campaign ${election} ${caller}`
    const body = { name: b64(election), lease: lease(caller), value: b64(String(int(3))) }
    await callBoth('/v3/election/campaign', body, deadline)
  } else if (kind < 88) {
    const path = chance(50) ? 'proclaim' : 'resign'
    label = `${path} ${election} ${caller}`
    for (const server of servers) {
      const leader = server.leaders.get(`/v3/election/campaign ${b64(election)} ${lease(caller)}`)
      server.call(
        `/v3/election/${path}`,
        path === 'resign' ? { leader } : { leader, value: b64(`said ${step}`) },
      )
    }
  } else if (kind < 92) {
    label = `leader ${election}`
    await callBoth('/v3/election/leader', { name: b64(election) })
  } else if (kind < 96) {
    label = `revoke lease ${caller}`
    forgetSlots((slot) => slot.endsWith(` ${caller}`))
    await callBoth('/v3/lease/revoke', { ID: lease(caller) })
    await settle()
    await callBoth('/v3/lease/grant', { ID: lease(caller), TTL: '6000' })
  } else {
    const waiting = [...servers[0].cancels.keys()].filter(mayCancel)
    const victim = waiting[int(Math.max(waiting.length, 1))]
    label = `cancel call ${victim}`
    if (victim !== undefined) for (const server of servers) server.cancels.get(victim)?.()
  }
  if (deadline) await sleep(2 * SHORT_DEADLINE_MS)
  await settle()
  compare(
    `step ${step}: ${label}: calls`,
    await onBoth((s) => s.results.map((t, n) => `${n} ${t}`).slice(-12)),
  )
  compare(`step ${step}: ${label}: keys`, await onBoth((s) => s.keys()))
}
for (let n = 0; n < servers[0].results.length; n++)
  compare(`final result of call ${n}`, [servers[0].results[n], servers[1].results[n]])
compare('observe streams', await onBoth((s) => s.observed))
console.log(
  `${servers[0].results.length} calls, ${servers[0].observed.flat().length} lines observed`,
)
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
