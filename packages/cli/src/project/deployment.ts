/** Finds the current project, and the Quorate deployment that one of its environments uses. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { parse } from 'jsonc-parser'
import { DEFAULT_CLUSTER, isName } from '../../../../src/cluster/names.ts'
import { findProjectFile } from '../config/project.ts'
import type { LoginKey } from '../logins.ts'
import { usageError } from '../ranges.ts'
import { DEFAULT_SERVICE } from './binding.ts'
import { configFile } from './config.ts'
import { isProductionName, selectedName, workerName } from './environment.ts'
import { projectSetup } from './local.ts'

/** The name that selects the local cluster, whatever CLOUDFLARE_ENV says. */
export const LOCAL = 'local'

export interface Deployment {
  /** The key of its login. `key.env` is its name, which is never empty. */
  readonly key: LoginKey
  /** The Wrangler environment. Empty for the top level. */
  readonly environment: string
  /** False if the project has a Wrangler file, and that file does not have this environment. */
  readonly isKnown: boolean
  /** The environment's `account_id`. A service binding works only within one account. */
  readonly account: string | undefined
  /** The Worker that the environment binds to, if it has a binding. */
  readonly service: string | undefined
  /** The cluster that the binding names, unless that is the default one. */
  readonly cluster: string | undefined
}

/** Returns the nearest folder with a Wrangler file, or else with quorate.config.ts. */
function projectFolder(): string | undefined {
  for (let dir = resolve(); ; dir = dirname(dir)) {
    if (configFile(dir) !== undefined) return dir
    if (dir === dirname(dir)) break
  }
  const file = findProjectFile()
  return file && dirname(file)
}

/** Returns `flag`, or else CLOUDFLARE_ENV from the environment or the project's .env files. */
export function selectedEnvironment(flag?: string): string | undefined {
  return selectedName('.', flag) ?? selectedName(projectFolder() ?? '.')
}

/**
 * Returns the deployment with this name. An empty name is the top level, which is also called
 * `production`, or `top-level` if an environment is named for production. Throws if the Wrangler
 * file has environments, but not this one.
 */
export function findDeployment(name = ''): Deployment {
  if (!/^(\w[\w.-]*)?$/.test(name))
    throw usageError(`invalid environment "${name}". Use letters, digits, "_", "." and "-".`)
  const folder = projectFolder()
  const hasFile = folder !== undefined && configFile(folder) !== undefined
  const top = projectSetup('', [], folder)
  const topName = top.production === '' ? 'production' : 'top-level'
  const environment = hasFile && name === topName ? '' : name
  const setup = environment === '' ? top : projectSetup(environment, [], folder)
  // The top level's binding may be production's, so another environment never falls back to it.
  const { service, cluster = DEFAULT_CLUSTER } = setup.isDefined ? setup : {}
  if (!isName(cluster)) throw usageError(`the binding's props.cluster "${cluster}" is invalid`)
  return {
    key: { env: name || topName, folder, app: top.app },
    environment,
    isKnown: setup.isDefined || !hasFile,
    account: setup.account,
    service,
    cluster: cluster === DEFAULT_CLUSTER ? undefined : cluster,
  }
}

/** Returns the Worker that the environment binds to, or else the one that `init` would choose. */
export function defaultWorker({ service, environment }: Deployment): string {
  return service ?? workerName(DEFAULT_SERVICE, environment)
}

/** Reports whether a Worker serves production. Another environment may share that Worker. */
export function isProduction({ key, account }: Deployment, worker: string): boolean {
  const production = findDeployment(projectSetup('', [], key.folder).production)
  const isShared = worker === defaultWorker(production) && account === production.account
  return isProductionName(key.env) || isShared
}

/** Returns the Worker's name if the URL is a workers.dev address. */
export function workerAt(url: string): string | undefined {
  return /^([^.]+)\.[^.]+\.workers\.dev$/.exec(new URL(url).hostname)?.[1]
}

/**
 * Returns the environment of a framework's last build, which `wrangler deploy` would upload. It is
 * empty for the top level, and undefined if there is no such build.
 */
export function builtEnvironment(): string | undefined {
  const dir = join(projectFolder() ?? '.', '.wrangler/deploy')
  const read = (file: string) => Object(existsSync(file) && parse(readFileSync(file, 'utf8')))
  const { configPath } = read(join(dir, 'config.json'))
  return configPath && (read(resolve(dir, String(configPath))).targetEnvironment ?? '')
}
