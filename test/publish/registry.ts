/** A Verdaccio registry on loopback, to which the working tree is published. */
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { packAll, publishAll, type Tarball } from '../../scripts/packages.ts'
import { freePorts } from '../harness/ports.ts'
import { kill, processesIn } from '../harness/processes.ts'

const VERDACCIO = 'verdaccio@6.10.4'
const START_MS = 120_000
/** Stands in for the repository. The domain is reserved for examples. */
export const REPOSITORY = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'a/b' }

export interface Registry {
  readonly url: string
  /** Points npm, pnpm and Bun at this registry, and at caches in its directory. */
  readonly settings: Readonly<Record<string, string>>
  /** The whole environment for a process that uses the registry. */
  readonly env: NodeJS.ProcessEnv
  readonly tarballs: readonly Tarball[]
}

/** Installs tools from the configured registry into `dir`. Returns the folder of their commands. */
export function installTools(dir: string, ...specs: string[]): string {
  mkdirSync(dir)
  const allowScripts = { bun: true, pnpm: true }
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ private: true, allowScripts }))
  const args = ['install', '--prefix', dir, '--loglevel=error', '--no-audit', '--no-fund']
  execFileSync('npm', [...args, ...specs], { cwd: dir, stdio: 'inherit' })
  return join(dir, 'node_modules/.bin')
}

/** Starts the registry, which runs until this process exits, and publishes the packages to it. */
export async function startRegistry(dir: string): Promise<Registry> {
  const url = await startVerdaccio(dir)
  const npmrc = join(dir, 'npmrc')
  // This replaces the user's file, whose tokens and scoped registries must not be used.
  writeFileSync(npmrc, `registry=${url}\n${url.replace('http:', '')}:_authToken=anonymous\n`)
  const settings = {
    npm_config_userconfig: npmrc,
    npm_config_registry: url,
    pnpm_config_registry: url,
    // The user's caches must not keep these builds under a version that will be published later.
    npm_config_cache: join(dir, 'cache/npm'),
    pnpm_config_cache_dir: join(dir, 'cache/pnpm'),
    pnpm_config_store_dir: join(dir, 'cache/pnpm-store'),
    BUN_INSTALL_CACHE_DIR: join(dir, 'cache/bun'),
    // Bun keeps the package that `bun create` ran here.
    TMPDIR: join(dir, 'tmp'),
  }
  mkdirSync(settings.TMPDIR)
  const inherited = Object.entries(process.env).filter(([name]) => !/^(p?npm|bun)_/i.test(name))
  const env = { ...Object.fromEntries(inherited), ...settings }
  const tarballs = packAll(dir, { ...env, ...REPOSITORY })
  publishAll(tarballs, env)
  return { url, settings, env, tarballs }
}

async function startVerdaccio(dir: string): Promise<string> {
  const bin = installTools(join(dir, 'verdaccio'), VERDACCIO)
  const upstream = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim()
  // These have no uplink, so they can never come from, or go to, another registry.
  const own = { access: '$all', publish: '$all' }
  const config = {
    storage: join(dir, 'storage'),
    max_body_size: '50mb',
    web: { enable: false },
    uplinks: { upstream: { url: upstream, timeout: '5m', maxage: '1d', max_fails: 100 } },
    packages: {
      quorate: own,
      'create-quorate': own,
      '@quorate/*': own,
      '**': { access: '$all', proxy: 'upstream' },
    },
    log: { type: 'stdout', level: 'warn' },
  }
  const [file, log] = [join(dir, 'verdaccio.yaml'), join(dir, 'verdaccio.log')]
  writeFileSync(file, JSON.stringify(config))
  const [port] = await freePorts(1)
  const url = `http://127.0.0.1:${port}/`
  const output = openSync(log, 'w')
  const child = spawn(join(bin, 'verdaccio'), ['--config', file, '--listen', url], {
    stdio: ['ignore', output, output],
  })
  process.prependOnceListener('exit', () => child.kill('SIGKILL'))
  const deadline = performance.now() + START_MS
  while (!(await fetch(`${url}-/ping`).catch(() => undefined))?.ok) {
    if (child.exitCode !== null || performance.now() > deadline)
      throw new Error(`Verdaccio did not start:\n${readFileSync(log, 'utf8')}`)
    await sleep(200)
  }
  return url
}

/** Creates a directory. When this process exits, it is removed and its processes are killed. */
export function workDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-'))
  process.once('exit', () => {
    for (const { pid } of processesIn(dir)) kill(pid, 'SIGKILL')
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 })
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => process.exit(1))
  return dir
}
