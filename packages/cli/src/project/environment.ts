/** Selects and resolves the environments of a Wrangler configuration, as Wrangler does. */
import { readFileSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { CommandError, EXIT } from '../errors.ts'
import type { Config } from './config.ts'

export interface Environment {
  /** Empty for the top level. */
  readonly name: string
  /** The settings that apply to the environment, including those that it inherits. */
  readonly data: Config['data']
  /** Returns the path in the file from which the environment gets a setting. */
  readonly pathOf: (path: readonly string[]) => readonly string[]
}

/** The settings for bindings and variables, which an environment does not inherit. */
export const NOT_INHERITED = `agent_memory ai ai_search ai_search_namespaces analytics
  analytics_engine_datasets artifacts browser d1_databases define dispatch_namespaces
  durable_objects flagship hyperdrive images k2 kv_namespaces media mtls_certificates pipelines
  queues r2_buckets ratelimits secrets_store_secrets send_email services stream unsafe vars
  vectorize version_metadata vpc_networks vpc_services worker_loaders workflows`.split(/\s+/)

/** Returns the values of `--env` and `-e` in another program's command line. */
export function environmentsIn(words: readonly string[]): string[] {
  return words.flatMap(
    (word, i) =>
      (/^(--env|--?e)$/.test(word) ? words[i + 1] : /^(?:--env|--?e)=(.*)/.exec(word)?.[1]) ?? [],
  )
}

/** Returns the name that `--env` or CLOUDFLARE_ENV selects. An empty name is the top level. */
export function selectedName(dir: string, flag?: string): string | undefined {
  const files = ['.env.local', '.env'].map((name) => join(dir, name)).filter(isFile)
  const pattern = /^\s*(?:export\s+)?CLOUDFLARE_ENV[ \t]*=[ \t]*["']?([^\s"'#]*)/gm
  const [fromFile] = files.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(pattern)].slice(-1),
  )
  return flag ?? process.env.CLOUDFLARE_ENV ?? fromFile?.[1]
}

/** A Python project may have a directory named `.env`. */
function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false
}

/** Returns the names of the top level and of every environment. */
export function environmentNames({ data }: Config): string[] {
  return ['', ...Object.keys(data.env ?? {})]
}

/** Resolves an environment. If the file does not define it, it has only inherited settings. */
export function environmentOf({ data }: Config, name: string): Environment {
  if (name === '') return { name, data, pathOf: (path) => path }
  const own = { ...Object(data.env)[name] }
  const isOwn = (setting: string) => setting in own || NOT_INHERITED.includes(setting)
  return {
    name,
    data: { ...Object.fromEntries(Object.entries(data).filter(([key]) => !isOwn(key))), ...own },
    pathOf: (path) => (isOwn(path[0] ?? '') ? ['env', name, ...path] : path),
  }
}

/**
 * Returns the environment that Wrangler uses for this name. That is the top level if the file has
 * no environments. Throws if it has some, but not this one.
 */
export function findEnvironment(config: Config, name = ''): Environment {
  const names = environmentNames(config)
  if (names.length === 1 || names.includes(name))
    return environmentOf(config, names.includes(name) ? name : '')
  throw new CommandError(
    `${relative('', config.file)} has no environment "${name}". Its environments: ${names.slice(1).join(', ')}`,
    EXIT.badArguments,
    'Check --env and CLOUDFLARE_ENV.',
  )
}

/** Reports whether an environment has a name such as `production`, `prod` or `prod-eu`. */
export function isProductionName(name: string): boolean {
  return /^prod(uction)?([-_]|$)/i.test(name)
}

/** Returns the name of an environment's Worker, by Wrangler's convention. */
export function workerName(base: string, environment = ''): string {
  return environment === '' ? base : `${base}-${environment}`
}
