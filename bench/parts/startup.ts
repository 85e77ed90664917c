/**
 * Measures the CPU time of a cold isolate: loading the bundle that is deployed, and serving the
 * first get from a cluster that already exists. The baseline is an empty Worker.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { compatibility } from '../../packages/server/src/runtime/bundle.ts'
import {
  BACKUPS_SERVICE,
  DATA_SERVICE,
  WATCH_KEY,
  workerdConfig,
} from '../../packages/server/src/runtime/config.ts'
import { onExit, temporaryDir } from '../cleanup.ts'
import { call } from '../http.ts'
import type { Options } from '../options.ts'
import { threadCpuMs } from '../processes.ts'
import { type BenchmarkResult, count, number, spreadText } from '../report.ts'
import { ratios, spread } from '../stats.ts'
import { run } from '../targets/etcd.ts'

const REPO_ROOT = fileURLToPath(new URL('../..', import.meta.url))
const WORKERD: string = createRequire(import.meta.url)('workerd').default
const STARTS_PER_ROUND = 5
const EMPTY_WORKER = `export class QuorateMember {}
export default { fetch: () => Response.json({ count: '1' }) }`

/** Each function returns the code that a command uploads, built from the checkout at `root`. */
const BUNDLES: Readonly<Record<string, (root: string) => Promise<string>>> = {
  'wrangler deploy': (root) => uploadedCode(root, root, 'main.js'),
  'quorate deploy': async (root) => {
    await run('npm', ['run', 'build', '-w', '@quorate/cli'], { cwd: root })
    // Work in a copy, as the installed command does, because Wrangler writes its cache there.
    const { path } = temporaryDir('worker')
    cpSync(join(root, 'packages/cli/dist/worker'), path, { recursive: true })
    return uploadedCode(root, path, 'index.js')
  },
}

interface Subject {
  readonly name: string
  /** The directory that holds the bundle, workerd's configuration and the data. */
  readonly dir: string
  readonly bytes: number
  /** CPU milliseconds until workerd listens, for each start. */
  readonly load: number[]
  /** CPU milliseconds of the first get, for each start. */
  readonly firstGet: number[]
}

export async function startup(
  { before, rounds }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  log('startup: bundling')
  const empty = await prepare('empty Worker', EMPTY_WORKER)
  const pairs: { readonly command: string; readonly now: Subject; readonly old?: Subject }[] = []
  for (const [command, bundle] of Object.entries(BUNDLES)) {
    const now = await prepare(command, await bundle(REPO_ROOT))
    if (before === null) pairs.push({ command, now })
    else pairs.push({ command, now, old: await prepare('  before', await bundle(resolve(before))) })
  }
  const all = [empty, ...pairs.flatMap(({ now, old }) => (old ? [now, old] : [now]))]
  const starts = rounds * STARTS_PER_ROUND
  for (let i = 0; i < starts; i++)
    for (const subject of i % 2 === 0 ? all : all.toReversed()) await measure(subject)

  const table = {
    title: `CPU time of a cold start in workerd (median of ${starts} starts)`,
    head: ['', 'bundle bytes', 'load ms', 'first get ms', 'load ÷ empty Worker'],
    rows: all.map(({ name, bytes, load, firstGet }) => [
      name,
      count(bytes),
      ...[load, firstGet].map((values) => number(spread(values).median)),
      load === empty.load ? '' : spreadText(ratios(load, empty.load)),
    ]),
    notes: ['The first get goes by HTTP to the Worker, and includes starting all three members.'],
  }
  const ownLoad = ({ load }: Subject) => load.map((ms) => ms - spread(empty.load).median)
  const verdicts = pairs.flatMap(({ command, now, old }) => {
    if (old === undefined) return []
    const what = `${command}: CPU time to load, less the empty Worker's, ÷ before`
    return [{ what, value: ratios(ownLoad(now), ownLoad(old)).median, wanted: 0.5, atLeast: false }]
  })
  return { name: 'startup', tables: [table], verdicts, data: all, failures: [] }
}

/** Returns the code that Wrangler uploads from `folder`. `file` is its name in the output. */
async function uploadedCode(root: string, folder: string, file: string): Promise<string> {
  const { path } = temporaryDir('bundle')
  const wrangler = join(root, 'node_modules/wrangler/bin/wrangler.js')
  await run(process.execPath, [wrangler, 'deploy', '--dry-run', '--outdir', path], {
    cwd: folder,
    env: { ...process.env, WRANGLER_SEND_METRICS: 'false' },
  })
  return readFileSync(join(path, file), 'utf8')
}

/** Writes workerd's files, and creates a cluster with one key. */
async function prepare(name: string, code: string): Promise<Subject> {
  const dir = temporaryDir('startup').path
  const config = workerdConfig({
    compatibility: compatibility(),
    sockets: [{ name: 'http', address: '127.0.0.1:0' }],
    vars: { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_TRACE_URL: '' },
    secrets: [],
    others: [],
  })
  mkdirSync(join(dir, 'data'))
  writeFileSync(join(dir, 'config.capnp'), config)
  writeFileSync(join(dir, 'worker.js'), code)
  await withWorkerd(dir, (port) => call(port, '/v3/kv/put', { key: btoa('bench') }))
  return { name, dir, bytes: Buffer.byteLength(code), load: [], firstGet: [] }
}

function measure({ name, dir, load, firstGet }: Subject): Promise<void> {
  return withWorkerd(dir, async (port, pid) => {
    const loaded = threadCpuMs(pid)
    const response = await call<{ count?: string }>(port, '/v3/kv/range', { key: btoa('bench') })
    if (response.count !== '1') throw new Error(`${name} lost its key`)
    load.push(loaded)
    firstGet.push(threadCpuMs(pid) - loaded)
  })
}

/** Starts workerd, calls `use` once it listens, and kills it. */
async function withWorkerd<T>(
  dir: string,
  use: (port: number, pid: number) => Promise<T>,
): Promise<T> {
  const paths = [DATA_SERVICE, BACKUPS_SERVICE].map((name) => `--directory-path=${name}=data`)
  const child = spawn(WORKERD, ['serve', '--control-fd=3', ...paths, 'config.capnp'], {
    cwd: dir,
    env: { [WATCH_KEY]: '' },
    stdio: ['ignore', 'ignore', 'inherit', 'pipe'],
  })
  const exited = once(child, 'close')
  const stop = onExit(() => {
    child.kill('SIGKILL')
    return exited
  })
  try {
    for await (const line of createInterface({ input: child.stdio[3] as Readable })) {
      const { event, port } = JSON.parse(line)
      if (event === 'listen') return await use(port, child.pid ?? -1)
    }
    throw new Error('workerd exited before it started listening')
  } finally {
    await stop()
  }
}
