/**
 * Installs the packed packages in test/publish/old-app, whose lock file has the oldest supported
 * Wrangler, test pool and Miniflare, and Zod 3. The recipes come from the testing guide.
 */
// @module-tag release
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { copyOfRepository } from '../../../../test/harness/repository.ts'

const SLOW_MS = 600_000
const FIXTURE = join(root, 'test/publish/old-app')
const copy = copyOfRepository()
const app = temporaryDir(afterAll)
const env = {
  // npm passes the repository's settings to its scripts.
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(VITEST|npm_)/.test(name)),
  ),
  NO_COLOR: '1',
  XDG_CONFIG_HOME: join(app, '.config'),
  CLOUDFLARE_DEV_REGISTRY_PATH: join(app, '.registry'),
  WRANGLER_REGISTRY_PATH: join(app, '.registry'),
  WRANGLER_SEND_METRICS: 'false',
  CLOUDFLARE_CF_FETCH_ENABLED: 'false',
}

const run = (cwd: string, command: string, ...args: string[]) =>
  promisify(execFile)(command, args, { cwd, env, timeout: SLOW_MS })
const npx = (...args: string[]) => run(app, 'npx', '--no', '--', ...args)

/** Returns the testing guide's code block that starts with a comment with this file name. */
function recipe(file: string): string {
  const guide = readFileSync(join(root, 'docs/guides/testing.md'), 'utf8')
  const blocks = [...guide.matchAll(/^```js\n(.*?)^```/gms)].map(([, code = '']) => code)
  return blocks.find((code) => code.startsWith(`// ${file}\n`)) ?? expect.unreachable(file)
}

beforeAll(async () => {
  cpSync(FIXTURE, app, { recursive: true })
  const packages = ['-w', '@quorate/client', '--include-workspace-root']
  await run(copy, 'npm', 'pack', ...packages, '--pack-destination', app)
  const tarballs = globSync('*.tgz', { cwd: app }).map((name) => `./${name}`)
  await run(app, 'npm', 'install', '--prefer-offline', '--no-audit', ...tarballs)
  expect((await npx('wrangler', '--version')).stdout.trim()).toBe('4.123.0')
}, SLOW_MS)

test('the lock file names no registry, and has the oldest Wrangler that Quorate declares', () => {
  const lock = readFileSync(join(FIXTURE, 'package-lock.json'), 'utf8')
  expect(lock).not.toContain('"resolved"')
  const { peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const { version } = JSON.parse(lock).packages['node_modules/wrangler']
  expect(peerDependencies.wrangler).toBe(`>=${version}`)
})

test(
  'quorate dev serves the app, and enforces its Zod 3.25 schema',
  async () => {
    const ports = ['--ip', '127.0.0.1', '--port', '0', '--inspector-port', '0']
    const bin = (name: string) => join(app, 'node_modules/.bin', name)
    const args = ['dev', '--port', '0', '--', bin('wrangler'), 'dev', ...ports]
    const child = spawn(bin('quorate'), args, { cwd: app, env })
    const exited = once(child, 'exit')
    onTestFinished(async () => void (child.kill() && (await exited)))
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
    const READY = /Ready on (http\S+)\s/
    await expect.poll(() => output, { timeout: SLOW_MS / 2 }).toMatch(READY)
    const read = async () => (await fetch(READY.exec(output)?.[1] ?? '')).text()
    await expect.poll(read, { timeout: 120_000 }).toBe('Winter')

    const url = /v3 API on (http\S+)/.exec(output)?.[1] ?? ''
    const quorate = (...words: string[]) =>
      npx('quorate', '--endpoints', url, '--command-timeout', '60s', ...words)
    const stderr = expect.stringContaining('at most 10 characters')
    await expect(quorate('put', 'shop/banner', '"Winter sale"')).rejects.toMatchObject({ stderr })

    const file = join(app, 'quorate.config.ts')
    const original = readFileSync(file, 'utf8')
    onTestFinished(() => writeFileSync(file, original))
    writeFileSync(file, original.replace("'zod/v4'", "'zod'"))
    await expect.poll(() => output, { timeout: 120_000 }).toContain("import * as z from 'zod/v4'")
  },
  SLOW_MS,
)

test(
  'Wrangler accepts the Worker that quorate deploy uploads',
  async () => {
    const config = 'node_modules/quorate/packages/cli/dist/worker/wrangler.toml'
    const { stdout } = await npx('wrangler', 'deploy', '--dry-run', '--config', config)
    expect(stdout).toContain('env.MEMBERS')
  },
  SLOW_MS,
)

test(
  'the app is tested in the pool',
  async () => {
    const config = recipe('vitest.config.js').replace('vitest-plugin', 'vitest-pool-workers')
    writeFileSync(join(app, 'vitest.config.js'), config)
    writeFileSync(join(app, 'vitest.setup.js'), recipe('vitest.setup.js'))
    const timeouts = ['--testTimeout', '120000', '--hookTimeout', '120000']
    const { stdout } = await npx('vitest', 'run', ...timeouts, 'app.spec.js')
    expect(stdout).toMatch(/Tests +2 passed/)
  },
  SLOW_MS,
)

test(
  'the app is tested in the oldest Miniflare, and in the current one',
  async () => {
    await npx('wrangler', 'deploy', '--dry-run', '--outdir', 'dist')
    const current = temporaryDir(onTestFinished)
    for (const path of ['dist', 'quorate.config.ts', 'package.json'])
      cpSync(join(app, path), join(current, path), { recursive: true })
    for (const name of ['quorate', '@quorate/client', 'zod'])
      cpSync(join(app, 'node_modules', name), join(current, 'node_modules', name), {
        recursive: true,
      })
    symlinkSync(join(root, 'node_modules/miniflare'), join(current, 'node_modules/miniflare'))
    for (const cwd of [app, current]) {
      writeFileSync(join(cwd, 'miniflare.js'), recipe('miniflare.js'))
      expect((await run(cwd, process.execPath, 'miniflare.js')).stdout).toBe('Spring\n')
    }
  },
  SLOW_MS,
)
