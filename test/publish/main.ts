/**
 * `npm test -- publish [npm pnpm bun]`: publishes the working tree to a registry on loopback.
 * With each package manager, it then creates an app in an empty folder, tests it and starts it. The
 * last line of output is "N passed, N failed".
 */
import assert from 'node:assert/strict'
import { execFile, execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { publishAll } from '../../scripts/packages.ts'
import { kill, root } from '../harness/processes.ts'
import { eventually } from '../release/api.ts'
import { installTools, startRegistry, workDir } from './registry.ts'

/** The package managers, and the tools to install for each. */
const MANAGERS: Readonly<Record<string, readonly string[]>> = {
  npm: [],
  pnpm: ['pnpm@12.31.0'],
  bun: ['bun@1.5.0'],
}
const TARGET_S = 60
const COMMAND_MS = 600_000

const managers = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(MANAGERS)
const tools = managers.flatMap((name) => MANAGERS[name] ?? assert.fail(`unknown manager ${name}`))
const dir = workDir()
const registry = await startRegistry(dir)
// Without the clone's folders, apps run on the user's own Node and cannot find the clone's tools.
const path = (process.env.PATH ?? '').split(delimiter).filter((entry) => !entry.startsWith(root))
const env = {
  ...registry.env,
  PATH: [installTools(join(dir, 'tools'), ...tools), ...path].join(delimiter),
  npm_config_yes: 'true',
  npm_config_prefer_offline: 'true',
  NO_COLOR: '1',
  PORT: '0',
  XDG_CONFIG_HOME: join(dir, 'config'),
  WRANGLER_REGISTRY_PATH: join(dir, 'dev-registry'),
  WRANGLER_SEND_METRICS: 'false',
  CLOUDFLARE_CF_FETCH_ENABLED: 'false',
}
let [passed, failed] = [0, 0]

await check('every package names the repository of the environment', async () => {
  assert.equal(registry.tarballs.length, 5)
  for (const { name, version } of registry.tarballs) {
    const response = await fetch(`${registry.url}${name}/${version}`)
    const { repository } = (await response.json()) as { repository?: { url: string } }
    assert.equal(repository?.url, 'git+https://git.example/a/b.git', name)
  }
})

await check('a release can be repeated, but stops at a version with other contents', async () => {
  publishAll(registry.tarballs, registry.env)
  const [first, second] = registry.tarballs
  assert(first && second)
  const changed = [{ ...first, file: second.file }]
  assert.throws(() => publishAll(changed, registry.env), /with other contents/)
})

for (const manager of managers) {
  const folder = join(dir, manager)
  const app = join(folder, 'my-app')
  await check(`${manager} creates an app whose tests pass`, async () => {
    mkdirSync(folder)
    // The first run downloads everything, so that the second one does not.
    await run(folder, manager, 'create', 'quorate')
    rmSync(app, { recursive: true })
    const start = performance.now()
    await run(folder, manager, 'create', 'quorate')
    assert.match(await run(app, manager, 'run', 'test'), /Tests +2 passed/)
    const seconds = Math.round((performance.now() - start) / 1000)
    const size = Number.parseInt(await run(app, 'du', '-sm', 'node_modules'), 10)
    console.log(`${manager}: ${seconds} s without downloads (target: ${TARGET_S} s), ${size} MB`)
  })
  await check(`${manager} installs Quorate from the registry, and one workerd`, () => {
    const lock = { npm: 'package-lock.json', pnpm: 'pnpm-lock.yaml' }[manager] ?? 'bun.lock'
    assert(existsSync(join(app, lock)), `there is no ${lock}`)
    const { dependencies } = JSON.parse(readFileSync(join(app, 'package.json'), 'utf8'))
    assert.equal(dependencies.quorate, registry.tarballs[0]?.version)
    const find = [app, '-path', '*/@cloudflare/workerd-*/bin/workerd', '-type', 'f']
    const binaries = execFileSync('find', find, { encoding: 'utf8' })
    assert.equal(binaries.match(/\n/g)?.length, 1, binaries)
  })
  await check(`${manager} starts the app with its cluster`, () => checkDev(app, manager))
}
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed > 0 ? 1 : 0)

async function check(name: string, body: () => unknown): Promise<void> {
  try {
    await body()
    passed++
    console.log(`ok ${name}`)
  } catch (error) {
    failed++
    const { message, stdout = '' } = error as Error & { stdout?: string }
    console.log(`FAILED ${name}: ${message}${stdout}`)
  }
}

async function run(cwd: string, command: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd, env, timeout: COMMAND_MS })).stdout
}

/** Runs the `dev` script, and waits until the app shows a change that its own CLI made. */
async function checkDev(app: string, manager: string): Promise<void> {
  const ports = ['--ip', '127.0.0.1', '--port', '0', '--inspector-port', '0']
  const args = ['run', 'dev', ...(manager === 'npm' ? ['--'] : []), ...ports]
  const child = spawn(manager, args, { cwd: app, env, detached: true })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const find = (pattern: RegExp) =>
    eventually(() => pattern.exec(output)?.[1] ?? assert.fail(`it did not start:\n${output}`))
  try {
    const cluster = await find(/v3 API on (http\S+)/)
    const url = await find(/Ready on (http\S+)\s/)
    const set = ['config', 'set', 'shop/', 'sale=true', '--command-timeout', '60s']
    await run(app, 'npx', '--no', '--', 'quorate', '--endpoints', cluster, ...set)
    await eventually(async () => assert.match(await (await fetch(url)).text(), /Sale: 20% off/))
  } finally {
    if (child.pid !== undefined) kill(-child.pid, 'SIGTERM')
  }
}
