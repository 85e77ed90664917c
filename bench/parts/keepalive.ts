/**
 * Measures lease keepalive throughput over POST, WebSockets and a session, relative to etcd. It
 * also counts the rows written per keepalive and per grant.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import Long from 'long'
import { RPCS } from '../../src/etcd/generated/rpcs.ts'
import { SessionClient } from '../../test/harness/session-client.ts'
import { etcd as messages } from '../../test/proto/generated/etcd.js'
import { call, get, post, sendOnce } from '../http.ts'
import { expect, runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText, type Table, type Verdict } from '../report.ts'
import { quantile, ratios, type Spread, spread } from '../stats.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { until } from '../watcher.ts'
import { RawSocket } from '../websocket.ts'

const CONNECTIONS = 64
const TTL = 300
const GRANTS = 300
const RAMP_SECONDS = 0.5
const TIMEOUT_MS = 30_000
const PATH = '/v3/lease/keepalive'
const TRANSPORTS = ['POST', 'WebSocket', 'session'] as const
type Transport = (typeof TRANSPORTS)[number]

interface Cell {
  readonly way: Transport
  readonly target: string
  readonly rates: number[]
  /** CPU time per response across all of the target's processes, in microseconds. */
  readonly cpu: number[]
  readonly p50: number[]
  readonly p99: number[]
}

/** The rows that each member writes per call. */
interface Rows {
  readonly what: string
  readonly calls: number
  readonly members: readonly number[]
}

export async function keepalive(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const failures: string[] = []
  const cluster = await startCluster({ name: 'quorate', members: 3 })
  await awaitLeader(cluster)
  const targets: Target[] = [cluster, ...(etcd === null ? [] : [await startEtcd(etcd.binary)])]
  const cells: Cell[] = TRANSPORTS.flatMap((transport) =>
    targets
      .filter((target) => transport !== 'session' || target === cluster)
      .map(({ name }) => ({ way: transport, target: name, rates: [], cpu: [], p50: [], p99: [] })),
  )
  const rows: Rows[] = []
  try {
    const leases = new Map<Target, string[]>()
    for (const target of targets) leases.set(target, await grantLeases(target))
    rows.push(
      await measureRows(cluster, 'grant, 1 connection', GRANTS, () =>
        runGrants(cluster, 1, failures),
      ),
    )
    rows.push(
      await measureRows(cluster, `grant, ${CONNECTIONS} connections`, GRANTS, () =>
        runGrants(cluster, CONNECTIONS, failures),
      ),
    )
    for (let round = 0; round < options.rounds; round++) {
      for (const transport of TRANSPORTS) {
        for (const target of targets) {
          const cell = find(cells, transport, target.name)
          if (cell === undefined) continue
          log(`keepalive: round ${round + 1}, ${transport}, ${target.name}`)
          const ids = leases.get(target) ?? []
          const measure = { POST: runOverPost, WebSocket: runOverSockets, session: runOverSession }[
            transport
          ]
          const sample = async (): Promise<number> => {
            const cpuBefore = cpuSeconds(target.pids())
            const { rate, p50, p99, errors, completed, errorMessages } = await measure(
              target,
              ids,
              options.seconds,
            )
            cell.cpu.push(((cpuSeconds(target.pids()) - cpuBefore) / completed) * 1e6)
            if (errors > 0)
              failures.push(
                `keepalive, ${transport}, ${target.name}: ${errors} bad responses: ${errorMessages.join(' | ')}`,
              )
            cell.rates.push(rate)
            cell.p50.push(p50)
            cell.p99.push(p99)
            return completed
          }
          if (target !== cluster || round > 0) await sample()
          else rows.push(await measureRows(cluster, `keepalive over ${transport}`, null, sample))
        }
      }
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
  const tables = [table(cells, etcd?.version ?? null), rowsTable(rows)]
  return {
    name: 'keepalive',
    tables,
    verdicts: verdicts(cells, rows),
    data: { cells, rows },
    failures,
  }
}

async function grantLeases(target: Target): Promise<string[]> {
  const port = target.ports[0] ?? 0
  const grant = () => call<{ ID: string }>(port, '/v3/lease/grant', { TTL: TTL })
  return (await Promise.all(Array.from({ length: CONNECTIONS }, grant))).map(({ ID }) => ID)
}

async function runGrants(
  cluster: Cluster,
  connections: number,
  failures: string[],
): Promise<undefined> {
  const requests = [post(cluster.port, '/v3/lease/grant', JSON.stringify({ TTL }))]
  const work = () => ({ requests, check: expect('"ID"') })
  const { errors, errorMessages } = await runLoad({
    ports: cluster.ports,
    connections,
    count: GRANTS,
    work,
  })
  if (errors > 0) failures.push(`keepalive: ${errors} grants failed: ${errorMessages.join(' | ')}`)
}

interface KeepaliveResult {
  readonly rate: number
  readonly completed: number
  readonly p50: number
  readonly p99: number
  readonly errors: number
  readonly errorMessages: readonly string[]
}

function runOverPost(
  target: Target,
  ids: readonly string[],
  seconds: number,
): Promise<KeepaliveResult> {
  const work = (port: number) => ({
    requests: ids.map((ID) => post(port, PATH, JSON.stringify({ ID }))),
    check: expect(`"TTL":"${TTL}"`),
  })
  return runLoad({
    ports: target.ports,
    connections: CONNECTIONS,
    seconds,
    rampSeconds: RAMP_SECONDS,
    work,
  })
}

/** Collects response counts, latencies and errors. */
class ResponseStats {
  readonly end: number
  readonly errorMessages: string[] = []
  readonly #seconds: number
  readonly #measureFrom = performance.now() + RAMP_SECONDS * 1000
  readonly #latencies: number[] = []
  #completed = 0
  #measured = 0

  constructor(seconds: number) {
    this.#seconds = seconds
    this.end = this.#measureFrom + seconds * 1000
  }

  /** Records a correct response to a request that was sent at time `sent`. */
  add(sent: number): void {
    const now = performance.now()
    this.#completed++
    if (now >= this.#measureFrom && now < this.end) this.#measured++
    if (sent >= this.#measureFrom && now < this.end) this.#latencies.push(now - sent)
  }

  result(): KeepaliveResult {
    const sorted = Float64Array.from(this.#latencies).sort()
    return {
      rate: this.#measured / this.#seconds,
      completed: this.#completed,
      p50: quantile(sorted, 0.5),
      p99: quantile(sorted, 0.99),
      errors: this.errorMessages.length,
      errorMessages: this.errorMessages.slice(0, 5),
    }
  }
}

/** Runs a closed loop for each lease, all on one stream of one session. */
async function runOverSession(
  target: Target,
  ids: readonly string[],
  seconds: number,
): Promise<KeepaliveResult> {
  const responses = new ResponseStats(seconds)
  const client = new SessionClient(target.ports[0] ?? 0)
  const requests = new Map(
    ids.map((ID) => [
      ID,
      messages.LeaseKeepAliveRequest.encode({ ID: Long.fromString(ID) }).finish(),
    ]),
  )
  const sent = new Map<string, number>()
  /** Requests from the same event loop iteration are batched into one message. */
  let queued: Uint8Array[] = []
  const renew = (ID: string): void => {
    const now = performance.now()
    const request = requests.get(ID)
    if (now >= responses.end || request === undefined) {
      sent.delete(ID)
      if (sent.size === 0) client.send({ requests: [{ call: stream.id, last: true }] })
      return
    }
    sent.set(ID, now)
    if (queued.push(request) > 1) return
    setImmediate(() => {
      const batch = queued
      queued = []
      client.send({ requests: batch.map((message) => ({ call: stream.id, request: message })) })
    })
  }
  const stream = client.call(RPCS.LeaseKeepAlive.id, undefined, {}, (message) => {
    const { ID, TTL: ttl } = messages.LeaseKeepAliveResponse.decode(message)
    if (Number(ttl) !== TTL) responses.errorMessages.push(`unexpected TTL ${ttl}`)
    else responses.add(sent.get(String(ID)) ?? Number.NaN)
    renew(String(ID))
  })
  for (const ID of ids) renew(ID)
  const { code, text } = await stream
  if (code !== 0) responses.errorMessages.push(`${code} ${text}`)
  client.cut()
  return responses.result()
}

/** Runs a closed loop for each lease, each on its own socket. */
async function runOverSockets(
  target: Target,
  ids: readonly string[],
  seconds: number,
): Promise<KeepaliveResult> {
  const expected = Buffer.from(`"TTL":"${TTL}"`)
  const responses = new ResponseStats(seconds)
  const { end, errorMessages } = responses
  let closed = 0
  const sockets = ids.map((ID) => {
    const request = JSON.stringify({ ID })
    let sent = 0
    const renew = (): void => {
      sent = performance.now()
      if (sent < end) socket.send(request)
      else socket.close()
    }
    const socket = new RawSocket(target.ports[0] ?? 0, PATH, {
      open: renew,
      message: (text) => {
        if (text.includes(expected)) responses.add(sent)
        else errorMessages.push(text.toString().slice(0, 200))
        renew()
      },
      close: () => {
        closed++
        if (performance.now() < end) errorMessages.push('a socket closed early')
      },
    })
    return socket
  })
  await until(
    () => closed === sockets.length,
    seconds * 1000 + TIMEOUT_MS,
    'timed out waiting for keepalive responses',
  )
  return responses.result()
}

// ---- rows ----

interface RowCounter {
  readonly boot: string
  readonly written: number
}

/**
 * Returns the rows written per call during `work`. If `calls` is null, `work` returns the number of
 * calls.
 */
async function measureRows(
  cluster: Cluster,
  what: string,
  calls: number | null,
  work: () => Promise<number | undefined>,
): Promise<Rows> {
  // The cluster may have gone to sleep while other targets ran. Exclude the cost of waking up and
  // of the first renewal after that.
  const { ID } = await call<{ ID: string }>(cluster.port, '/v3/lease/grant', { TTL })
  await call(cluster.port, PATH, { ID })
  await sleep(300)
  const before = await readRowCounters(cluster)
  const completed = await work()
  // Long enough for all members to apply the last entry, but too short for them to sleep.
  await sleep(300)
  const after = await readRowCounters(cluster)
  const n = calls ?? completed ?? 0
  const members = after.map(({ boot, written }, i) => {
    const from = before[i]
    if (from?.boot !== boot) throw new Error('a member restarted and lost its row counts')
    return (written - from.written) / n
  })
  return { what, calls: n, members }
}

async function readRowCounters({ port }: Cluster): Promise<RowCounter[]> {
  return Promise.all(
    ['m1', 'm2', 'm3'].map(async (member) => {
      const { status, body } = await sendOnce(port, get(port, `/members/${member}/metrics`))
      const text = body.toString()
      const boot = /boot="([0-9a-f]+)"/.exec(text)?.[1]
      const written = /^quorate_rows_written_total (\d+)/m.exec(text)?.[1]
      if (status !== 200 || boot === undefined || written === undefined)
        throw new Error(`cannot read the metrics of ${member}: ${text}`)
      return { boot, written: Number(written) }
    }),
  )
}

// ---- report ----

function find(cells: readonly Cell[], transport: Transport, target: string): Cell | undefined {
  return cells.find((cell) => cell.way === transport && cell.target === target)
}

/**
 * Returns our rate relative to etcd's on the same transport. etcd has no sessions, so a session is
 * compared with etcd's fastest transport.
 */
function ratioOf(cells: readonly Cell[], transport: Transport): Spread {
  const theirs = TRANSPORTS.flatMap((other) =>
    transport === 'session' || other === transport ? (find(cells, other, 'etcd') ?? []) : [],
  )
  const rounds = Math.max(0, ...theirs.map(({ rates }) => rates.length))
  const best = Array.from({ length: rounds }, (_, round) =>
    Math.max(...theirs.map(({ rates }) => rates[round] ?? 0)),
  )
  return ratios(find(cells, transport, 'quorate')?.rates ?? [], best)
}

function table(cells: readonly Cell[], version: string | null): Table {
  const medianText = (values: readonly number[] | undefined) => number(spread(values ?? []).median)
  return {
    title: `Keepalives for ${CONNECTIONS} concurrent leases, etcd ${version ?? 'not run'}`,
    head: ['transport', '', 'calls/s', '÷ etcd', 'CPU µs', 'p50 ms', 'p99 ms'],
    rows: cells.map(({ way: transport, target, rates, cpu, p50, p99 }) => [
      transport,
      target,
      medianText(rates),
      target === 'etcd' ? '' : spreadText(ratioOf(cells, transport)),
      ...[cpu, p50, p99].map(medianText),
    ]),
    notes: [
      "etcd's leader renews from memory. Quorate confirms each batch of renewals with a quorum.",
      "The session uses one socket and one stream, and is compared with etcd's fastest transport.",
    ],
  }
}

function rowsTable(rows: readonly Rows[]): Table {
  return {
    title: 'Rows written per call and member (m1 m2 m3), while the cluster is awake',
    head: ['', 'calls', 'rows'],
    rows: rows.map(({ what, calls, members }) => [
      what,
      number(calls),
      members.map(number).join(' '),
    ]),
    notes: [
      "Taken from each member's /metrics. Setting an alarm costs one more row, which is not counted.",
    ],
  }
}

function verdicts(cells: readonly Cell[], rows: readonly Rows[]): Verdict[] {
  return [
    ...TRANSPORTS.map((transport) => ({
      what: `keepalive rate over ${transport} ÷ etcd${transport === 'session' ? ' (fastest transport)' : ''}`,
      value: ratioOf(cells, transport).median,
      wanted: transport === 'session' ? 1 : 0.5,
      atLeast: true,
    })),
    ...rows.map(({ what, members }) => ({
      what: `rows written per ${what}, busiest member`,
      value: Math.max(...members),
      wanted: what.includes('keepalive') ? 0 : 4.2,
      atLeast: false,
    })),
  ]
}
