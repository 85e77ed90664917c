/** Measures how memory, restart time and read latency change with the number of keys. */
import { setTimeout as sleep } from 'node:timers/promises'
import { hasProc, residentMiB } from '../../test/harness/process-stats.ts'
import { Connection, call, type HttpResponse, post, sendOnce } from '../http.ts'
import { runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, spreadText, type Table, type Verdict } from '../report.ts'
import { gets, key, keyBytes, puts, value } from '../requests.ts'
import { quantile, ratios, spread } from '../stats.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'
import type { Target } from '../targets/target.ts'

const MEMBERS = [3, 1]
const FILL_OPS = 100
const FILL_CONNECTIONS = 4
const PAGE = 1000
const ZERO = Buffer.from([0])
const END = ZERO.toString('base64')
/**
 * The number of extra puts after loading. They leave both clusters with similar Raft logs and
 * write-ahead logs, regardless of how many keys were loaded.
 */
const PUTS_AFTER = 5000
const RESTART_TIMEOUT_MS = 60_000

/** A cluster of one size, with its measurements from each round. */
interface SizedCluster {
  readonly cluster: Cluster
  readonly keys: number
  readonly figures: Map<string, number[]>
}

interface Pair {
  readonly members: number
  readonly small: SizedCluster
  readonly large: SizedCluster
}

/** A metric shown in the table. */
interface Metric {
  readonly name: string
  readonly part: 'memory' | 'size'
  /** True if the metric has a performance target. */
  readonly target: boolean
}

const METRICS: readonly Metric[] = [
  { name: 'resident MiB after a restart and reads', part: 'memory', target: true },
  { name: 'resident MiB after loading', part: 'memory', target: false },
  { name: 'first serializable get after a restart, ms', part: 'memory', target: false },
  { name: 'first linearizable get after a restart, ms', part: 'memory', target: true },
  ...[
    'get, linearizable',
    'get, serializable',
    'page of 1,000 keys',
    'page of a full scan',
  ].flatMap((name) =>
    ['p50', 'p99'].map((q) => ({
      name: `${name}, ${q} ms`,
      part: 'size' as const,
      target: name.startsWith('get'),
    })),
  ),
]

export async function size(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const failures: string[] = []
  const data: unknown[] = []
  const tables: Table[] = []
  const verdicts: Verdict[] = []
  for (const members of MEMBERS) {
    const pair = await start(members, options, log)
    try {
      for (let round = 0; round < options.rounds; round++) {
        log(`size: ${membersText(members)}, round ${round + 1} of ${options.rounds}`)
        for (const sized of round % 2 === 0 ? [pair.small, pair.large] : [pair.large, pair.small]) {
          if (options.parts.has('size') || options.parts.has('memory'))
            await measureReads(sized, options.seconds, failures)
          if (options.parts.has('memory') && hasProc) await restart(sized)
        }
      }
      tables.push(table(pair, options))
      verdicts.push(...verdictsOf(pair, options))
      for (const { keys, figures } of [pair.small, pair.large])
        data.push({ members, keys, figures: Object.fromEntries(figures) })
    } finally {
      await pair.small.cluster.stop()
      await pair.large.cluster.stop()
    }
  }
  return { name: 'size', tables, verdicts, data, failures }
}

async function start(
  members: number,
  { sizes }: Options,
  log: (text: string) => void,
): Promise<Pair> {
  const [small, large] = await Promise.all(
    sizes.map(async (keys): Promise<SizedCluster> => {
      const cluster = await startCluster({ name: `size-${members}-${keys}`, members })
      await awaitLeader(cluster)
      return { cluster, keys, figures: new Map() }
    }),
  )
  if (!small || !large) throw new Error('expected two sizes')
  for (const { cluster, keys, figures } of [small, large]) {
    log(`size: ${membersText(members)}, loading ${keys} keys`)
    await fill(cluster, keys)
    await checkFilled(cluster, keys)
    await runLoad({
      ports: cluster.ports,
      connections: 64,
      count: PUTS_AFTER,
      work: (port) => puts(port, keys),
    })
    add(figures, 'resident MiB after loading', residentMiB(cluster.pids()))
  }
  return { members, small, large }
}

function add(figures: Map<string, number[]>, name: string, figure: number): void {
  figures.set(name, [...(figures.get(name) ?? []), figure])
}

/** Writes `keys` keys over four connections, 100 per transaction. */
export async function fill({ ports }: Target, keys: number): Promise<void> {
  const port = ports[0] ?? 0
  let next = 0
  const loop = async () => {
    const connection = await Connection.open(port)
    for (let from = next; from < keys; from = next) {
      const to = Math.min(from + FILL_OPS, keys)
      next = to
      const success = Array.from({ length: to - from }, (_, i) => ({
        requestPut: { key: key(from + i), value: value() },
      }))
      requireOk(
        await connection.send(post(port, '/v3/kv/txn', JSON.stringify({ success }))),
        '"succeeded":true',
      )
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: FILL_CONNECTIONS }, loop))
}

async function checkFilled({ port }: Cluster, keys: number): Promise<void> {
  const all = { key: END, range_end: END, count_only: true }
  const { count } = await call<{ count: string }>(port, '/v3/kv/range', all)
  // awaitLeader() wrote one extra key.
  if (Number(count) !== keys + 1) throw new Error(`expected ${keys + 1} keys, found ${count}`)
}

function requireOk({ status, body }: HttpResponse, needle: string): string {
  const text = body.toString('latin1')
  if (status !== 200 || !text.includes(needle)) throw new Error(`${status} ${text.slice(0, 300)}`)
  return text
}

async function measureReads(
  { cluster, keys, figures }: SizedCluster,
  seconds: number,
  failures: string[],
): Promise<void> {
  const { port } = cluster
  const connection = await Connection.open(port)
  const timed = async (
    name: string,
    nextRequest: () => Buffer,
    check: (response: HttpResponse) => string | null,
  ) => {
    const times: number[] = []
    for (
      const end = performance.now() + seconds * 1000;
      performance.now() < end || times.length < 20;
    ) {
      const request = nextRequest()
      const sent = performance.now()
      const response = await connection.send(request)
      times.push(performance.now() - sent)
      const problem = check(response)
      if (problem !== null) failures.push(`size: ${name}: ${problem}`)
    }
    times.sort((a, b) => a - b)
    add(figures, `${name}, p50 ms`, quantile(times, 0.5))
    add(figures, `${name}, p99 ms`, quantile(times, 0.99))
  }
  try {
    for (const serializable of [false, true]) {
      const { requests, check } = gets(port, keys, serializable)
      let i = 0
      const nextRequest = () => requests[i++ % requests.length] ?? Buffer.alloc(0)
      await timed(`get, ${serializable ? 'serializable' : 'linearizable'}`, nextRequest, check)
    }
    const checkFullPage = ({ status, body }: HttpResponse): string | null =>
      status === 200 && occurrences(body, '"value":"') === PAGE
        ? null
        : `${status}, ${body.length} bytes, ${body.toString('latin1', 0, 200)}`
    await timed(
      'page of 1,000 keys',
      () => {
        const from = Math.floor(Math.random() * (keys - PAGE))
        const request = { key: key(from), range_end: key(from + PAGE), limit: String(PAGE) }
        return post(port, '/v3/kv/range', JSON.stringify(request))
      },
      checkFullPage,
    )
    await timed('page of a full scan', ...walk(port, keys, checkFullPage))
  } finally {
    connection.close()
  }
}

/**
 * Pages through all keys at the revision of the first page, as Kubernetes does, and then starts
 * over.
 */
function walk(
  port: number,
  keys: number,
  checkFullPage: (response: HttpResponse) => string | null,
) {
  const pages = Math.floor(keys / PAGE)
  let page = 0
  let revision = '0'
  const nextRequest = (): Buffer => {
    // Start just after the last key of the previous page, as clients do.
    const from =
      page === 0 ? key(0) : Buffer.concat([keyBytes(page * PAGE - 1), ZERO]).toString('base64')
    const request = {
      key: from,
      range_end: btoa('key0'),
      limit: String(PAGE),
      ...(page === 0 ? {} : { revision }),
    }
    return post(port, '/v3/kv/range', JSON.stringify(request))
  }
  const check = (response: HttpResponse): string | null => {
    if (page === 0)
      revision = /"revision":"(\d+)"/.exec(response.body.toString('latin1', 0, 300))?.[1] ?? '0'
    page = (page + 1) % pages
    return checkFullPage(response)
  }
  return [nextRequest, check] as const
}

function occurrences(body: Buffer, needle: string): number {
  let n = 0
  for (let at = body.indexOf(needle); at >= 0; at = body.indexOf(needle, at + needle.length)) n++
  return n
}

/**
 * Kills the members with SIGKILL and measures the time to the first successful get of each kind.
 */
async function restart({ cluster, keys, figures }: SizedCluster): Promise<void> {
  for (const serializable of [true, false]) {
    await sleep(1500) // A runtime that exits sooner than this is restarted with a delay.
    const killed = performance.now()
    cluster.killMembers()
    const [request] = gets(cluster.port, keys, serializable).requests
    if (request === undefined) return
    await waitForResponse(cluster.port, request, killed)
    add(
      figures,
      `first ${serializable ? 'serializable' : 'linearizable'} get after a restart, ms`,
      performance.now() - killed,
    )
  }
  await measureReads({ cluster, keys, figures: new Map() }, 0.25, [])
  add(figures, 'resident MiB after a restart and reads', residentMiB(cluster.pids()))
}

async function waitForResponse(port: number, request: Buffer, since: number): Promise<void> {
  while (performance.now() - since < RESTART_TIMEOUT_MS) {
    try {
      const { status } = await sendOnce(port, request)
      if (status === 200) return
    } catch {
      // The server is not up yet.
    }
    await sleep(2)
  }
  throw new Error(`no response within ${RESTART_TIMEOUT_MS / 1000} s of a restart`)
}

function table({ members, small, large }: Pair, { parts }: Options): Table {
  const head = ['metric', `${number(small.keys)} keys`, `${number(large.keys)} keys`, 'ratio']
  const rows = METRICS.filter(({ part }) => parts.has(part)).map(({ name }) => {
    const [a, b] = [small.figures.get(name) ?? [], large.figures.get(name) ?? []]
    return [name, number(spread(a).median), number(spread(b).median), spreadText(ratios(b, a))]
  })
  return {
    title: `${membersText(members)} in one process, by number of keys (100-byte values)`,
    head,
    rows,
    notes: hasProc ? [] : ['Memory and restarts were not measured, because they require Linux.'],
  }
}

function verdictsOf({ members, small, large }: Pair, { parts }: Options): Verdict[] {
  return METRICS.filter(({ part, target }) => target && parts.has(part)).map(({ name }) => ({
    what: `${name}: ${number(large.keys)} keys ÷ ${number(small.keys)}, ${membersText(members)}`,
    value: ratios(large.figures.get(name) ?? [], small.figures.get(name) ?? []).median,
    wanted: 1.25,
    atLeast: false,
  }))
}

function membersText(members: number): string {
  return `${members} ${members === 1 ? 'member' : 'members'}`
}
