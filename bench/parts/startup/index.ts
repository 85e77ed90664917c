/**
 * Measures the CPU time that a new isolate of the deployed Worker needs, up to the end of its first
 * binding call. The baseline is an empty Worker.
 */
import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryDir } from '../../../test/harness/cleanup.ts'
import type { Options } from '../../options.ts'
import { type BenchmarkResult, count, number, spreadText } from '../../report.ts'
import { ratios, spread } from '../../stats.ts'
import { run } from '../../targets/etcd.ts'
import { ISOLATES, type Modules, measureProcess, measureStart, prepare } from './isolates.ts'

const REPO_ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const STARTS_PER_ROUND = 3
const EMPTY_WORKER = `import { WorkerEntrypoint } from 'cloudflare:workers'
export class QuorateMember {}
export class QuorateBinding extends WorkerEntrypoint { call(_, request) { return request } }
export default { fetch: () => new Response() }`

/** Each function returns the modules that a command uploads, built from the checkout at `root`. */
const BUNDLES: Readonly<Record<string, (root: string) => Promise<Modules>>> = {
  'wrangler deploy': (root) => uploadedModules(root, root, 'main.js'),
  'quorate deploy': async (root) => {
    await run('npm', ['run', 'build', '-w', '@quorate/cli'], { cwd: root })
    // Work in a copy, as the installed command does, because Wrangler writes its cache there.
    const { path } = temporaryDir('worker')
    cpSync(join(root, 'packages/cli/dist/worker'), path, { recursive: true })
    return uploadedModules(root, path, 'index.js')
  },
}

/** A Worker, and its CPU time in milliseconds for each start. */
interface Subject {
  readonly name: string
  readonly dir: string
  /** The size of its JavaScript. */
  readonly bytes: number
  /** Creating one isolate, compiling the script and running its top level. */
  readonly load: number[]
  readonly call: number[]
  /** The sum of `load` and `call`. */
  readonly total: number[]
  readonly members: number[]
}

export async function startup(
  { before, rounds }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  log('startup: bundling')
  const empty = await subjectOf('empty Worker', new Map([['index.js', EMPTY_WORKER]]))
  const pairs: { readonly now: Subject; readonly old?: Subject }[] = []
  for (const [command, bundle] of Object.entries(BUNDLES)) {
    const now = await subjectOf(command, await bundle(REPO_ROOT))
    if (before === null) pairs.push({ now })
    else pairs.push({ now, old: await subjectOf('  before', await bundle(resolve(before))) })
  }
  const all = [empty, ...pairs.flatMap(({ now, old }) => (old ? [now, old] : [now]))]
  const withoutWorker = await prepare()
  const starts = rounds * STARTS_PER_ROUND
  for (let i = 0; i < starts; i++) {
    const baseMs = await measureProcess(withoutWorker)
    for (const subject of i % 2 === 0 ? all : all.toReversed()) await measure(subject, baseMs)
  }

  const table = {
    title: `CPU time of a new isolate in workerd, in ms (median of ${starts} rounds)`,
    head: ['', 'script bytes', 'load', 'first call', 'both ÷ empty Worker', 'members'],
    rows: all.map(({ name, bytes, load, call, total, members }) => [
      name,
      count(bytes),
      ...[load, call].map((values) => number(spread(values).median)),
      total === empty.total ? '' : spreadText(ratios(total, empty.total)),
      total === empty.total ? '' : number(spread(members).median),
    ]),
    notes: [
      'The first call is a cache refresh over a service binding, to a member that is running.',
      '"members" is the same call if it has to start all three members, in one isolate.',
    ],
  }
  const verdicts = pairs.flatMap(({ now, old }) => {
    if (old === undefined) return []
    const what = `${now.name}: CPU time to load and serve the first call ÷ before`
    return [{ what, value: ratios(now.total, old.total).median, wanted: 1, atLeast: false }]
  })
  return { name: 'startup', tables: [table], verdicts, data: all, failures: [] }
}

/** Returns the modules that Wrangler uploads from `folder`. `main` is the script's name. */
async function uploadedModules(root: string, folder: string, main: string): Promise<Modules> {
  const { path } = temporaryDir('bundle')
  const wrangler = join(root, 'node_modules/wrangler/bin/wrangler.js')
  await run(process.execPath, [wrangler, 'deploy', '--dry-run', '--outdir', path], {
    cwd: folder,
    env: { ...process.env, WRANGLER_SEND_METRICS: 'false' },
  })
  const files = [main, ...readdirSync(path).filter((name) => name.endsWith('.txt'))]
  return new Map(files.map((name) => [name, readFileSync(join(path, name), 'utf8')]))
}

async function subjectOf(name: string, modules: Modules): Promise<Subject> {
  const [script = ''] = modules.values()
  const samples = { load: [], call: [], total: [], members: [] }
  return { name, dir: await prepare(modules), bytes: Buffer.byteLength(script), ...samples }
}

/** `baseMs` is the CPU time of a process without the Worker. */
async function measure({ dir, load, call, total, members }: Subject, baseMs: number) {
  const { processMs, callMs, membersMs } = await measureStart(dir)
  const loadMs = (processMs - baseMs) / ISOLATES
  load.push(loadMs)
  call.push(callMs)
  total.push(loadMs + callMs)
  members.push(membersMs)
}
