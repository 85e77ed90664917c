/** The defaults that commands take from the current project. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { warn } from '../output/terminal.ts'
import { bindingsOf } from './binding.ts'
import { configFile, findConfig } from './config.ts'
import {
  environmentNames,
  environmentsIn,
  findEnvironment,
  isProductionName,
  selectedName,
} from './environment.ts'

/** Returns a folder in Wrangler's state directory, unless `.quorate` already holds a cluster. */
export function defaultDataDir(project = '.'): string {
  const isWranglerState =
    configFile(project) !== undefined && !existsSync(join(project, '.quorate/quorate.json'))
  return isWranglerState ? '.wrangler/state/quorate' : '.quorate'
}

/**
 * Returns how the project uses Quorate in the selected environment. `flag` is the value of `--env`,
 * and `app` is the command that runs the app.
 */
export function projectSetup(flag?: string, app: readonly string[] = [], dir = '.') {
  const config = configFile(dir) === undefined ? undefined : findConfig(dir)
  const names = config ? environmentNames(config) : []
  // Other programs have these flags too, so ignore a value that is not an environment's name.
  const fromApp = environmentsIn(app).findLast((name) => names.includes(name))
  const environment = selectedName(dir, fromApp ?? flag)
  const { name, data = {} } = config ? findEnvironment(config, environment) : {}
  const [{ service, props } = {}] = bindingsOf(data)
  return {
    environment,
    /** The name of the top level's Worker. */
    app: config?.data.name === undefined ? undefined : String(config.data.name),
    /** The environment that is named for production, or else the top level. */
    production: names.find(isProductionName) ?? '',
    /** Whether the file defines the selected environment. If not, the top level applies. */
    isDefined: name === (environment ?? ''),
    account: data.account_id ? String(data.account_id) : undefined,
    service: typeof service === 'string' ? service : undefined,
    cluster: String(Object(props).cluster ?? DEFAULT_CLUSTER),
  }
}

/** Whether a command runs the app on Cloudflare, where its binding reaches the deployed cluster. */
export function isRemoteDev(command: string): boolean {
  return /\bwrangler\S* dev\b[^&;|]*\s(--remote|-r)(=true)?(?![^\s&;|])(?!\s+false\b)/.test(command)
}

/** Returns the URL of the cluster that a binding names. Creates it if it does not exist yet. */
export async function boundClusterUrl(base: string, cluster: string): Promise<string> {
  if (cluster === DEFAULT_CLUSTER) return base
  const url = `${base}/clusters/${encodeURIComponent(cluster)}`
  const response = await fetch(url, { method: 'POST' }).catch(() => undefined)
  const text = (await response?.text()) ?? 'no response'
  const exists = response?.ok || response?.status === 409
  warn(exists ? `The app's cluster: ${url}/ui\n` : `Cannot create ${url}: ${text}\n`)
  return url
}
