import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@quorate/client'
import { Compact, Defragment, DeleteRange, Put, Range, Status } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect, endpointUrls, tlsOptions } from '../connect.ts'
import { eachEndpoint } from '../endpoints.ts'
import { CommandError, EXIT } from '../errors.ts'
import { fetchWith } from '../fetch.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { write } from '../output/show.ts'
import { progress } from '../progress.ts'
import { parseKeyRange } from '../ranges.ts'
import { interruptSignal } from '../signals.ts'

interface CheckOptions {
  readonly load: string
  readonly prefix: string
  readonly autoCompact?: boolean
  readonly autoDefrag?: boolean
}

/** Client options that let concurrent calls share a WebSocket session. */
const SHARED_SESSION = { session: undefined } as const

/** The same workloads as etcdctl's. */
const PERF_LOADS = {
  s: { limit: 150, clients: 50 },
  m: { limit: 1000, clients: 200 },
  l: { limit: 8000, clients: 500 },
  xl: { limit: 15_000, clients: 1000 },
} as const
const SCALE_LOADS = {
  s: { limit: 10_000, clients: 50 },
  m: { limit: 100_000, clients: 200 },
  l: { limit: 1_000_000, clients: 500 },
  xl: { limit: 3_000_000, clients: 1000 },
} as const
const LOAD_ALIASES: Readonly<Record<string, string>> = {
  small: 's',
  medium: 'm',
  large: 'l',
  xLarge: 'xl',
}

const PERF_SECONDS = 60
/** The check passes only if it reaches this fraction of the target write rate. */
const MIN_THROUGHPUT_RATIO = 0.9
const MAX_LATENCY_SECONDS = 0.5
const MAX_STDDEV_SECONDS = 0.1

export function register(program: Command): void {
  const check = program
    .command('check')
    .description('Check the write performance and memory usage of a cluster.')
  perf(check)
  datascale(check)
}

function define(check: Command, name: string, description: string): Command {
  return check
    .command(name)
    .description(description)
    .option('--load <size>', 'workload size: s, m, l or xl', 's')
    .option('--prefix <prefix>', 'prefix for the test keys', `/quorate-check-${name}/`)
    .option('--auto-compact', 'compact after the test')
    .option('--auto-defrag', 'defragment after the test')
}

function selectLoad<T>(loads: Readonly<Record<string, T>>, name: string): T {
  const load = loads[LOAD_ALIASES[name] ?? name]
  if (load === undefined) throw new CommandError(`unknown load option ${name}`, EXIT.badFeature)
  return load
}

/** Throws if the prefix is in use, because the check deletes all keys under it afterward. */
async function checkEmpty(client: Client, prefix: string): Promise<void> {
  const { kvs } = await client.call(Range, {
    ...parseKeyRange(prefix, undefined, { prefix: true }),
    limit: 1n,
  })
  if (kvs.length > 0)
    throw new CommandError(
      `prefix "${prefix}" has keys`,
      EXIT.badInput,
      `Choose another --prefix, or delete them first: quorate del --prefix ${prefix}`,
    )
}

async function cleanUp(command: Command, client: Client, options: CheckOptions): Promise<void> {
  const { prefix, autoCompact, autoDefrag } = options
  const range = parseKeyRange(prefix, undefined, { prefix: true })
  const { header } = await client.call(DeleteRange, range, { timeout: 30_000 })
  if (autoCompact) {
    await client.call(Compact, { revision: header?.revision, physical: true }, { timeout: 30_000 })
    write(`Compacted with revision ${header?.revision}\n`)
  }
  for (const endpoint of autoDefrag ? await eachEndpoint(command) : []) {
    await endpoint.client.call(Defragment, {}, { timeout: 30_000 })
    write(`Defragmented "${endpoint.name}"\n`)
  }
}

/** The latency of each write in seconds, and the number of failures by error message. */
interface Report {
  readonly latencies: readonly number[]
  readonly failures: ReadonlyMap<string, number>
  readonly seconds: number
}

/** Writes new keys from `clients` concurrent workers until `next` returns false. */
async function fill(
  client: Client,
  clients: number,
  key: () => Uint8Array,
  valueBytes: number,
  next: () => Promise<boolean>,
): Promise<Report> {
  const latencies: number[] = []
  const failures = new Map<string, number>()
  const value = new Uint8Array(valueBytes)
  const startedAt = performance.now()
  const work = async (): Promise<void> => {
    while (await next()) {
      const start = performance.now()
      await client.call(Put, { key: key(), value }).catch(({ message }: Error) => {
        failures.set(message, (failures.get(message) ?? 0) + 1)
      })
      latencies.push((performance.now() - start) / 1000)
    }
  }
  await Promise.all(Array.from({ length: clients }, work))
  return { latencies, failures, seconds: (performance.now() - startedAt) / 1000 }
}

function randomKeys(prefix: string, bytes: number): () => Uint8Array {
  const prefixBytes = Buffer.from(prefix)
  return () => Buffer.concat([prefixBytes, randomBytes(8), new Uint8Array(bytes - 8)])
}

function perf(check: Command): void {
  const command = define(
    check,
    'perf',
    'Run a 60-second write benchmark. This puts the cluster under load.',
  ).action(async (options: CheckOptions) => {
    const { limit, clients } = selectLoad(PERF_LOADS, options.load)
    const client = await connect(command, SHARED_SESSION)
    await checkEmpty(client, options.prefix)
    const signal = interruptSignal()
    const startedAt = performance.now()
    let sent = 0
    // Writes follow a fixed schedule. Missed slots are skipped instead of being sent in a burst.
    const next = async (): Promise<boolean> => {
      const now = performance.now() - startedAt
      const at = Math.max((sent * 1000) / limit, now - 1000 / limit)
      sent = Math.round((at * limit) / 1000) + 1
      progress(now, PERF_SECONDS * 1000, '')
      if (at > now) await sleep(at - now)
      return !signal.aborted && at < PERF_SECONDS * 1000
    }
    const report = await fill(client, clients, randomKeys(options.prefix, 256), 1024, next)
    progress(0, 0)
    await cleanUp(command, client, options)
    if (signal.aborted) throw new CommandError('interrupted')
    printVerdict(report, limit)
  })
  example(command, 'quorate check perf --load m')
}

function printVerdict({ latencies, failures, seconds }: Report, limit: number): void {
  const rate = latencies.length / seconds
  const mean = latencies.reduce((sum, value) => sum + value, 0) / latencies.length
  const variance = latencies.reduce((sum, value) => sum + (value - mean) ** 2, 0) / latencies.length
  const slowest = latencies.reduce((max, value) => Math.max(max, value), 0)
  const deviation = Math.sqrt(variance)
  const checks: readonly (readonly [isGood: boolean, good: string, bad: string])[] = [
    [
      rate / limit > MIN_THROUGHPUT_RATIO,
      `Throughput is ${Math.floor(rate) + 1} writes/s`,
      `Throughput too low: ${Math.floor(rate) + 1} writes/s`,
    ],
    [
      slowest <= MAX_LATENCY_SECONDS,
      `Slowest request took ${slowest.toFixed(6)}s`,
      `Slowest request took too long: ${slowest.toFixed(6)}s`,
    ],
    [
      deviation <= MAX_STDDEV_SECONDS,
      `Stddev is ${deviation.toFixed(6)}s`,
      `Stddev too high: ${deviation.toFixed(6)}s`,
    ],
  ]
  printFailures(failures)
  for (const [passed, good, bad] of checks) write(passed ? `PASS: ${good}\n` : `FAIL: ${bad}\n`)
  const passed = failures.size === 0 && checks.every(([value]) => value)
  write(passed ? 'PASS\n' : 'FAIL\n')
  if (!passed) process.exitCode = EXIT.error
}

function printFailures(failures: Report['failures']): void {
  if (failures.size > 0) write('FAIL: too many errors\n')
  for (const [message, count] of failures) write(`FAIL: ERROR(${message}) -> ${count}\n`)
}

function datascale(check: Command): void {
  const command = define(
    check,
    'datascale',
    'Write many keys and report the memory they use on the first endpoint.',
  ).action(async (options: CheckOptions) => {
    const { limit, clients } = selectLoad(SCALE_LOADS, options.load)
    const client = await connect(command, SHARED_SESSION)
    await checkEmpty(client, options.prefix)
    const signal = interruptSignal()
    const before = await memoryUsage(command, client)
    write(
      `Start data scale check for work load [${limit} key-value pairs, 1024 bytes per key-value, ${clients} concurrent clients].\n`,
    )
    let sent = 0
    const next = async (): Promise<boolean> => {
      progress(sent, limit, '')
      return !signal.aborted && sent++ < limit
    }
    const { failures } = await fill(client, clients, randomKeys(options.prefix, 512), 512, next)
    progress(0, 0)
    const after = await memoryUsage(command, client)
    await cleanUp(command, client, options)
    if (signal.aborted) throw new CommandError('interrupted')
    printFailures(failures)
    if (failures.size > 0) process.exitCode = EXIT.error
    else {
      const used = ((after.bytes - before.bytes) / 2 ** 20).toFixed(2)
      write(`PASS: Approximate ${after.what} used : ${used} MB.\n`)
    }
  })
  example(command, 'quorate check datascale --load s')
}

/**
 * Returns the server's resident memory. A Quorate member has no process of its own, so this falls
 * back to its storage size.
 */
async function memoryUsage(
  command: Command,
  client: Client,
): Promise<{ readonly what: string; readonly bytes: number }> {
  const globals = globalsOf(command)
  const [url = ''] = endpointUrls(globals)
  const metrics = await fetchWith(tlsOptions(globals))(`${url}/metrics`, {}).then(
    (response) => response.text(),
    () => '',
  )
  const [, memory] = /^process_resident_memory_bytes (\S+)/m.exec(metrics) ?? []
  if (memory !== undefined) return { what: 'system memory', bytes: Number(memory) }
  const { dbSizeInUse } = await client.call(Status, {})
  return { what: 'storage', bytes: Number(dbSizeInUse) }
}
