/**
 * `npm test -- etcd [--seed N] [--only a,b]`: compares Quorate with a real etcd 3.7.3. It
 * replays recorded requests, sends random requests to both servers, and runs etcd's clients against
 * both.
 *
 * Set `ETCD` to the etcd binary or its directory. Otherwise, the script builds etcd with Go on
 * first use, which takes about a minute.
 */
import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { createCertificates } from '../test/clients/certificate-steps.ts'
import { build, cacheDir, etcdProgram, VERSION } from '../test/etcd/build.ts'
import { Servers } from '../test/etcd/servers.ts'

/** How much of a failed comparison's output the summary repeats, in characters. */
const EXCERPT_LENGTH = 700

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '1' }, only: { type: 'string' } },
})
const SEED = ['--seed', values.seed]
const binary = etcdProgram('etcd')
const version = execFileSync(binary, ['--version'], { encoding: 'utf8' })
if (!version.includes(VERSION.slice(1)))
  console.log(`ETCD is not ${VERSION}: ${version.split('\n')[0]}`)
const work = mkdtempSync(join(tmpdir(), 'quorate-test-etcd-'))
// Every comparison starts a new Quorate server. They all share one bundle.
process.env.QUORATE_TEST_BUNDLES = work
const servers = new Servers(binary)

/** Each comparison starts its servers, and returns the script to run against them. */
const COMPARISONS: Readonly<Record<string, (dir: string) => Promise<Script>>> = {
  async recorded(dir) {
    const [ETCD, QUORATE] = await startBoth(dir)
    return { args: ['test/worker/http/etcd.diff.ts'], env: { ETCD, QUORATE } }
  },
  random: withBoth('test/etcd/random.ts', SEED),
  oddities: withBoth('test/etcd/oddities.ts', SEED),
  locks: withBoth('test/etcd/locks.ts', SEED),
  watches: withBoth('test/etcd/watches.ts', SEED),
  auth: withBoth('test/etcd/auth.ts', SEED),
  alarms: withBoth('test/etcd/alarms.ts'),
  headers: withBoth('test/etcd/headers.ts'),
  metrics: withBoth('test/etcd/metrics.ts'),
  async increments(dir) {
    return { args: ['test/etcd/increments.ts', await servers.etcd(dir)] }
  },
  async etcdctl(dir) {
    return { args: ['test/clients/etcdctl.ts', etcdProgram('etcdctl'), ...(await startBoth(dir))] }
  },
  async certificates(dir) {
    const urls = await startBoth(dir, createCertificates(dir))
    return { args: ['test/clients/etcdctl.ts', etcdProgram('etcdctl'), ...urls, dir] }
  },
  async quorate(dir) {
    const another = await servers.etcd(join(dir, 'another'))
    const urls = [another, ...(await startBoth(dir))]
    return { args: ['test/clients/cli.ts', etcdProgram('etcdctl'), ...urls] }
  },
  clientv3: (dir) => withBoth('test/clients/programs.ts', [goClient()])(dir),
  etcd3: (dir) =>
    withBoth('test/clients/programs.ts', ['node', 'test/clients/node/main.cjs', nodeClient()])(dir),
  'python-etcd3': (dir) =>
    withBoth('test/clients/programs.ts', [pythonClient(), 'test/clients/python/main.py'])(dir),
  async snapshots() {
    return { args: ['test/etcd/snapshots.ts', binary, etcdProgram('etcdutl'), ...SEED] }
  },
}

const names = Object.keys(COMPARISONS)
const only = values.only?.split(',') ?? names
let passed = 0
let failed = 0
const failures: string[] = []
try {
  for (const name of only)
    if (!names.includes(name))
      throw new Error(`unknown comparison "${name}". Valid comparisons: ${names.join(', ')}`)
  for (const [name, start] of Object.entries(COMPARISONS)) {
    if (!only.includes(name)) continue
    console.log(`== ${name}`)
    await run(name, await start(mkdtempSync(join(work, `${name}-`))))
    servers.end()
  }
} finally {
  servers.end()
  rmSync(work, { recursive: true, force: true })
}
for (const failure of failures) console.log(failure)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1

/** Builds test/clients/go, a program that uses etcd's Go client, and returns its path. */
function goClient(): string {
  const source = readFileSync(new URL('../test/clients/go/main.go', import.meta.url), 'utf8')
  const name = `client-${createHash('sha256').update(source).digest('hex').slice(0, 12)}`
  return build(name, 'go.etcd.io/etcd/client/v3', source)
}

/**
 * Installs the npm package etcd3 in the cache directory, because it is not a project dependency.
 */
function nodeClient(): string {
  const dir = join(cacheDir(), 'etcd3-1.1.2')
  const main = join(dir, 'node_modules', 'etcd3')
  if (!existsSync(main)) {
    mkdirSync(dir, { recursive: true })
    writeFileSync(join(dir, 'package.json'), '{"private":true}')
    const args = ['install', '--no-audit', '--no-fund', '--ignore-scripts', 'etcd3@1.1.2']
    execFileSync('npm', args, { cwd: dir, stdio: ['ignore', 'ignore', 'inherit'] })
  }
  return main
}

/**
 * Returns the path of a Python interpreter with python-etcd3 installed. Requires python3 and venv.
 */
function pythonClient(): string {
  const dir = join(cacheDir(), 'python-etcd3-0.12.0')
  const python = join(dir, 'bin', 'python')
  if (existsSync(join(dir, 'ready'))) return python
  execFileSync('python3', ['-m', 'venv', '--clear', dir], { stdio: 'inherit' })
  // The generated code in python-etcd3 needs an old version of protobuf.
  const packages = ['etcd3==0.12.0', 'protobuf==3.20.3']
  execFileSync(python, ['-m', 'pip', 'install', '-q', ...packages], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  writeFileSync(join(dir, 'ready'), '')
  return python
}

interface Script {
  /** The file to run with Node, and its arguments. */
  readonly args: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

/** Starts a single-member etcd and a single-member Quorate, and returns their URLs. */
async function startBoth(dir: string, flags: readonly string[] = []): Promise<[string, string]> {
  return [
    await servers.etcd(join(dir, 'etcd'), undefined, flags),
    await servers.quorate(join(dir, 'quorate'), 1, {}, flags),
  ]
}

/** A comparison whose script takes the URLs of both servers, followed by `args`. */
function withBoth(file: string, args: readonly string[] = []): (dir: string) => Promise<Script> {
  return async (dir) => ({ args: [file, ...(await startBoth(dir)), ...args] })
}

/** Runs a script, and adds the counts in its last line ("N passed, N failed") to the totals. */
async function run(name: string, { args, env }: Script): Promise<void> {
  const child = spawn('node', args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
  })
  const output = { stdout: '', stderr: '' }
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text
      process[stream].write(text)
    })
  await new Promise((resolve) => child.once('close', resolve))
  const [, good = 0, bad = 1] = /(\d+) passed, (\d+) failed\s*$/.exec(output.stdout) ?? []
  passed += Number(good)
  failed += Number(bad)
  const excerpt = `${output.stdout} ${output.stderr}`.replace(/\s+/g, ' ').slice(0, EXCERPT_LENGTH)
  if (Number(bad) > 0) failures.push(`MISMATCH in ${name}: ${excerpt}`)
}
