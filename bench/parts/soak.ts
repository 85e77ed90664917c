/**
 * Runs many connections and aborts some of them in the middle of a request. The other requests must
 * be unaffected: no errors, no lost acknowledged writes, and no writes applied twice.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection, call, type HttpResponse, post } from '../http.ts'
import type { Options } from '../options.ts'
import { residentMiB } from '../processes.ts'
import { type BenchmarkResult, count } from '../report.ts'
import { value } from '../requests.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'

const CONNECTIONS = 64
/** One in this many requests is aborted. */
const ABORT_ONE_IN = 20
/** An aborted write is either applied within this time or not at all. */
const SETTLE_MS = 8000
const PAGE = 5000

interface SoakStats {
  succeeded: number
  /** The number of unexpected responses, keyed by status and body. */
  readonly errors: Map<string, number>
  aborted: number
  disconnects: number
  /** The keys of acknowledged puts. */
  readonly acknowledged: Set<string>
  /** The keys of puts with an unknown outcome. Each may have been applied at most once. */
  readonly unknown: Set<string>
  /** Acknowledged values that a linearizable get did not return. */
  readonly stale: string[]
}

export async function soak(
  { soakSeconds }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  log(`soak: ${CONNECTIONS} connections, ${soakSeconds} s`)
  const cluster = await startCluster({ name: 'soak', members: 3 })
  try {
    await awaitLeader(cluster)
    const stats: SoakStats = {
      succeeded: 0,
      errors: new Map(),
      aborted: 0,
      disconnects: 0,
      acknowledged: new Set(),
      unknown: new Set(),
      stale: [],
    }
    const memory = [residentMiB(cluster.pids())]
    const end = performance.now() + soakSeconds * 1000
    await Promise.all(
      Array.from({ length: CONNECTIONS }, (_, i) => client(cluster.port, i, end, stats)),
    )
    memory.push(residentMiB(cluster.pids()))
    await sleep(SETTLE_MS)
    const { lost, twice, unknownDone } = await verify(cluster, stats)
    const failures = [
      ...[...stats.errors].map(([message, times]) => `soak: ${times} × ${message}`),
      ...(lost.length > 0
        ? [
            `soak: ${lost.length} acknowledged puts were lost, starting with: ${lost.slice(0, 5).join(' ')}`,
          ]
        : []),
      ...(twice.length > 0
        ? [
            `soak: ${twice.length} puts were applied twice, starting with: ${twice.slice(0, 5).join(' ')}`,
          ]
        : []),
      ...(stats.stale.length > 0
        ? [`soak: ${stats.stale.length} stale reads, starting with: ${stats.stale[0]}`]
        : []),
    ]
    const wrong = [...stats.errors.values()].reduce((sum, n) => sum + n, 0)
    const data = {
      seconds: soakSeconds,
      answered: stats.succeeded,
      vanished: stats.aborted,
      wrong: Object.fromEntries(stats.errors),
      acknowledged: stats.acknowledged.size,
      unknown: stats.unknown.size,
      unknownDone,
      lost: lost.length,
      twice: twice.length,
      stale: stats.stale.length,
      cut: stats.disconnects,
      memoryMiB: memory,
    }
    const rows = [
      ['successful responses', count(stats.succeeded)],
      ['aborted requests', count(stats.aborted)],
      ['error responses', count(wrong)],
      ['connections closed by the server', count(stats.disconnects)],
      ['acknowledged puts', count(stats.acknowledged.size)],
      ['  lost', count(lost.length)],
      ['puts with an unknown outcome', count(stats.unknown.size)],
      ['  applied', count(unknownDone)],
      ['puts applied twice', count(twice.length)],
      ['gets that missed an acknowledged put', count(stats.stale.length)],
      ['resident MiB, before → after', memory.map((mib) => mib.toFixed(0)).join(' → ')],
    ]
    const title = `Soak: ${CONNECTIONS} connections for ${soakSeconds} s, aborting one request in ${ABORT_ONE_IN}`
    return {
      name: 'soak',
      tables: [{ title, head: ['metric', 'count'], rows }],
      verdicts: [],
      data,
      failures,
    }
  } finally {
    await cluster.stop()
  }
}

/**
 * Runs one client. Every put uses a new key, so the key's version shows how many times it was
 * applied.
 */
async function client(port: number, id: number, end: number, stats: SoakStats): Promise<void> {
  let connection = await Connection.open(port)
  for (let i = 0; performance.now() < end; i++) {
    const name = `soak/${id}/${String(i).padStart(7, '0')}`
    const expected = value()
    const encoded = btoa(name)
    const put = post(port, '/v3/kv/put', JSON.stringify({ key: encoded, value: expected }))
    if (Math.random() * ABORT_ONE_IN < 1) {
      stats.aborted++
      if (sendAndAbandon(connection, put)) stats.unknown.add(name)
      await sleep(Math.random() * 4)
      connection.reset()
      connection = await Connection.open(port)
      continue
    }
    try {
      const response = await connection.send(put)
      if (recordResponse(response, '"revision":"', stats)) stats.acknowledged.add(name)
      else stats.unknown.add(name)
      if (i % 4 !== 0) continue
      const serializable = i % 8 === 0
      const read = post(
        port,
        '/v3/kv/range',
        JSON.stringify({ key: encoded, ...(serializable ? { serializable } : {}) }),
      )
      const found = await connection.send(read)
      if (
        !recordResponse(found, '"header":', stats) ||
        serializable ||
        !stats.acknowledged.has(name)
      )
        continue
      if (!found.body.includes(expected) || !found.body.includes('"version":"1"'))
        stats.stale.push(`${name}: ${found.body}`)
    } catch {
      stats.disconnects++
      if (!stats.acknowledged.has(name)) stats.unknown.add(name)
      connection.close()
      connection = await Connection.open(port)
    }
  }
  connection.close()
}

/** Sends all or part of a request and ignores the response. Returns true if all of it was sent. */
function sendAndAbandon(connection: Connection, request: Buffer): boolean {
  const whole = Math.random() < 0.7
  connection
    .send(whole ? request : request.subarray(0, Math.floor(Math.random() * request.length)))
    .catch(() => {})
  return whole
}

function recordResponse({ status, body }: HttpResponse, needle: string, stats: SoakStats): boolean {
  if (status === 200 && body.includes(needle)) {
    stats.succeeded++
    return true
  }
  const message = `${status} ${body.toString('utf8', 0, 120)}`
  stats.errors.set(message, (stats.errors.get(message) ?? 0) + 1)
  return false
}

interface Kv {
  readonly key: string
  readonly version: string
}

async function verify(
  { port }: Cluster,
  stats: SoakStats,
): Promise<{ lost: string[]; twice: string[]; unknownDone: number }> {
  const versions = new Map<string, string>()
  for (let from = 'soak/'; ; ) {
    const request = {
      key: btoa(from),
      range_end: btoa('soak0'),
      limit: String(PAGE),
      keys_only: true,
    }
    const { kvs = [], more } = await call<{ kvs?: Kv[]; more?: boolean }>(
      port,
      '/v3/kv/range',
      request,
    )
    for (const { key, version } of kvs) versions.set(atob(key), version)
    if (more !== true) break
    from = `${atob(kvs.at(-1)?.key ?? '')}\0`
  }
  return {
    lost: [...stats.acknowledged].filter((name) => !versions.has(name)),
    twice: [...versions]
      .filter(([, version]) => version !== '1')
      .map(([name, version]) => `${name} (${version})`),
    unknownDone: [...stats.unknown].filter((name) => versions.has(name)).length,
  }
}
