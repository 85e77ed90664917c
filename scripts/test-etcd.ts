/**
 * `npm run test:etcd [-- --seed N]`: compares Quorate with a real etcd 3.7.3. It replays recorded
 * requests, and then sends random requests to both servers. Auth is compared separately.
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

const { seed } = parseArgs({ options: { seed: { type: 'string', default: '1' } } }).values
const binary = etcdProgram('etcd')
const version = execFileSync(binary, ['--version'], { encoding: 'utf8' })
if (!version.includes(VERSION.slice(1)))
  console.log(`ETCD is not ${VERSION}: ${version.split('\n')[0]}`)
const work = mkdtempSync(join(tmpdir(), 'quorate-test-etcd-'))
// Every comparison starts a new Quorate server. They all share one bundle.
process.env.QUORATE_TEST_BUNDLES = work
const servers = new Servers(binary)
let passed = 0
let failed = 0
try {
  await compare('recorded', (etcd, quorate) => [
    'test/worker/http/etcd.diff.ts',
    [],
    { ETCD: etcd, QUORATE: quorate },
  ])
  await compare('random', (etcd, quorate) => [
    'test/etcd/random.ts',
    [etcd, quorate, '--seed', seed],
    {},
  ])
  await compare('oddities', (etcd, quorate) => [
    'test/etcd/oddities.ts',
    [etcd, quorate, '--seed', seed],
    {},
  ])
  await compare('locks', (etcd, quorate) => [
    'test/etcd/locks.ts',
    [etcd, quorate, '--seed', seed],
    {},
  ])
  await compare('watches', (etcd, quorate) => [
    'test/etcd/watches.ts',
    [etcd, quorate, '--seed', seed],
    {},
  ])
  await compare('auth', (etcd, quorate) => [
    'test/etcd/auth.ts',
    [etcd, quorate, '--seed', seed],
    {},
  ])
  await compare('alarms', (etcd, quorate) => ['test/etcd/alarms.ts', [etcd, quorate], {}])
  await compare('headers', (etcd, quorate) => ['test/etcd/headers.ts', [etcd, quorate], {}])
  await compare('metrics', (etcd, quorate) => ['test/etcd/metrics.ts', [etcd, quorate], {}])
  await compare('etcdctl', (etcd, quorate) => [
    'test/clients/etcdctl.ts',
    [etcdProgram('etcdctl'), etcd, quorate],
    {},
  ])
  await compareCertificates()
  await compare('quorate', async (etcd, quorate) => [
    'test/clients/cli.ts',
    [etcdProgram('etcdctl'), etcd, await servers.etcd(join(work, 'another')), quorate],
    {},
  ])
  await compare('clientv3', (etcd, quorate) => [
    'test/clients/programs.ts',
    [etcd, quorate, goClient()],
    {},
  ])
  await compare('etcd3', (etcd, quorate) => [
    'test/clients/programs.ts',
    [etcd, quorate, 'node', 'test/clients/node/main.cjs', nodeClient()],
    {},
  ])
  await compare('python-etcd3', (etcd, quorate) => [
    'test/clients/programs.ts',
    [etcd, quorate, pythonClient(), 'test/clients/python/main.py'],
    {},
  ])
  console.log('== snapshots')
  await run('test/etcd/snapshots.ts', [binary, etcdProgram('etcdutl'), '--seed', seed], {})
} finally {
  servers.end()
  rmSync(work, { recursive: true, force: true })
}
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

type Comparison = [file: string, args: string[], env: Record<string, string>]

/** Runs a comparison script against a new single-member etcd and a new single-member Quorate. */
async function compare(
  name: string,
  script: (etcd: string, quorate: string) => Comparison | Promise<Comparison>,
): Promise<void> {
  console.log(`== ${name}`)
  const [file, args, env] = await script(
    await servers.etcd(join(work, `etcd-${name}`)),
    await servers.quorate(join(work, `quorate-${name}`), 1),
  )
  await run(file, args, env)
  servers.end()
}

/** Compares new servers that use TLS and client certificate authentication. */
async function compareCertificates(): Promise<void> {
  console.log('== certificates')
  const dir = mkdtempSync(join(work, 'certificates-'))
  const flags = createCertificates(dir)
  const etcd = await servers.etcd(join(work, 'etcd-certificates'), undefined, flags)
  const quorate = await servers.quorate(join(work, 'quorate-certificates'), 1, {}, flags)
  await run('test/clients/etcdctl.ts', [etcdProgram('etcdctl'), etcd, quorate, dir], {})
  servers.end()
}

/** Runs a script, and adds the counts in its last line ("N passed, N failed") to the totals. */
async function run(
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const child = spawn('node', [file, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...env },
  })
  let output = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text
    process.stdout.write(text)
  })
  await new Promise((resolve) => child.once('close', resolve))
  const [, good, bad] = /(\d+) passed, (\d+) failed\s*$/.exec(output) ?? []
  passed += Number(good ?? 0)
  failed += Number(bad ?? 1)
}
