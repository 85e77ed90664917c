/** Finds out what kind of app a directory holds. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { findPackage } from '@quorate/server/toolchain'
import { CommandError } from '../errors.ts'
import type { Config } from '../project/config.ts'
import { environmentNames, environmentsIn, isProductionName } from '../project/environment.ts'

export interface App {
  readonly dir: string
  /** The text of package.json. Undefined if there is none. */
  readonly manifest: string | undefined
  /** The main module in package.json. */
  readonly main: string | undefined
  readonly scripts: Readonly<Record<string, string>>
  /** The version ranges in package.json, including those for development. */
  readonly dependencies: Readonly<Record<string, string>>
  /** The text of tsconfig.json. Undefined in a JavaScript app. */
  readonly tsconfig: string | undefined
  /** The package manager's command. */
  readonly manager: string
}

const LOCK_FILES = {
  'package-lock.json': 'npm',
  'pnpm-lock.yaml': 'pnpm',
  'yarn.lock': 'yarn',
  'bun.lock': 'bun',
  'bun.lockb': 'bun',
}

export function readApp(dir: string): App {
  const manifest = readIfExists(join(dir, 'package.json'))
  const { main, scripts, dependencies, devDependencies } = parseManifest(manifest)
  // Some apps keep comments among their scripts, as lists or objects.
  const commands = Object.entries<string>(Object(scripts)).filter(
    ([, text]) => typeof text === 'string',
  )
  return {
    dir,
    manifest,
    main,
    scripts: Object.fromEntries(commands),
    dependencies: { ...devDependencies, ...dependencies },
    tsconfig: readIfExists(join(dir, 'tsconfig.json')),
    manager: managerOf(resolve(dir)),
  }
}

function parseManifest(text = '{}') {
  try {
    return Object(JSON.parse(text))
  } catch {
    throw new CommandError('package.json is not valid JSON')
  }
}

/** A workspace has its lock file in a parent directory. */
function managerOf(dir: string): string {
  const found = Object.entries(LOCK_FILES).find(([file]) => existsSync(join(dir, file)))
  return found?.[1] ?? (dirname(dir) === dir ? 'npm' : managerOf(dirname(dir)))
}

export function readIfExists(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

/** Returns the major and minor version of a dependency, as installed or else as declared. */
export function versionOf({ dir, dependencies }: App, name: string): number[] | undefined {
  // A package that only another package depends on can disappear with the next update.
  if (dependencies[name] === undefined) return undefined
  const installed = findPackage(name, dir)
  const manifest = installed && readIfExists(join(installed, 'package.json'))
  const version = manifest ? parseManifest(manifest).version : dependencies[name]
  return /(\d+)\.?(\d*)/.exec(version)?.slice(1).map(Number) ?? []
}

/** Returns the text of a tool's configuration, such as vite.config.ts, if the app has one. */
export function toolConfig({ dir }: App, tool: string): string | undefined {
  return ['js', 'mjs', 'ts', 'mts']
    .map((extension) => readIfExists(join(dir, `${tool}.config.${extension}`)))
    .find((text) => text !== undefined)
}

/** Returns the environments that are deployed. The top level is, unless another is production. */
export function deployedEnvironments(config: Config): string[] {
  const all = environmentNames(config)
  return all.some(isProductionName) ? all.slice(1) : all
}

/** Returns the name of the app's script that deploys this environment and no other. */
export function deployScript({ scripts }: App, environment: string): string | undefined {
  return Object.entries(scripts).find(([name, text]) => {
    const variables = Array.from(text.matchAll(/\bCLOUDFLARE_ENV=(\S+)/g), ([, value]) => value)
    const named = new Set([...environmentsIn(text.split(/[\s;&]+/)), ...variables])
    const deploys = /^deploy(:|$)/.test(name) && /\sdeploy\b(?!:|.*--dry-run)/.test(text)
    return deploys && named.size === 1 && named.has(environment)
  })?.[0]
}

/** Returns the command that deploys the app. `environment` is empty for the top level. */
export function deployCommand(app: App, environment: string): string {
  const own = deployScript(app, environment)
  const run = `${app.manager} run ${own ?? 'deploy'}`
  if (environment === '' || own !== undefined) return run
  // Vite selects the environment during the build.
  if (['vite', 'astro'].some((tool) => toolConfig(app, tool) !== undefined))
    return `CLOUDFLARE_ENV=${environment} ${run}`
  // Only npm needs a "--". After the one that pnpm passes on, Wrangler would ignore the flag.
  return `${run}${app.manager === 'npm' ? ' --' : ''} --env ${environment}`
}
