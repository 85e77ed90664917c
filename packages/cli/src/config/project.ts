/** Finds and loads the definitions that a project exports from `quorate.config.ts`. */
import { constants, existsSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { ConfigDefinition } from '@quorate/client'
import { isDefinition } from '@quorate/client/internal'
import { configFile } from '../project/config.ts'
import { loadGuarded } from './guard.ts'

const FILE_NAMES = ['ts', 'mts', 'js', 'mjs'].map((extension) => `quorate.config.${extension}`)

export interface ProjectConfig {
  /** The name of the export, such as `shop`. */
  readonly name: string
  readonly definition: ConfigDefinition
  /** The absolute path of the module that exports the definition. */
  readonly file: string
  /** The absolute path of the values file, such as `shop.json`. It may not exist. */
  readonly valuesFile: string
}

export interface Project {
  /** The absolute path of `quorate.config.ts`. Undefined if there is none. */
  readonly file?: string
  /** Each has a different prefix. Empty exactly if there is a `problem`. */
  readonly configs: readonly ProjectConfig[]
  /** Why there are no definitions, such as `quorate.config.ts does not load: …`. */
  readonly problem?: string
}

/**
 * Returns the path of the nearest `quorate.config.ts`, in `folder` or above it. The CLI runs that
 * file, so the search ends at the project's root, and before a folder that others control.
 */
export function findProjectFile(folder = '.'): string | undefined {
  const here = resolve(folder)
  const find = (names: string[]) => names.map((name) => join(here, name)).find(existsSync)
  const found = find(FILE_NAMES)
  if (found || configFile(here) || find(['package.json', '.git'])) return found
  const parent = dirname(here)
  if (parent === here || !existsSync(here)) return undefined
  const { uid, mode } = statSync(parent)
  // Windows reports every folder as writable by everyone.
  const isPublic = process.platform !== 'win32' && (mode & constants.S_IWOTH) !== 0
  return isPublic || uid !== statSync(here).uid ? undefined : findProjectFile(parent)
}

/** Loads the definitions of the project that contains `folder`. It never rejects. */
export async function loadProject(folder = '.'): Promise<Project> {
  const file = findProjectFile(folder)
  if (file === undefined)
    return { configs: [], problem: 'there is no quorate.config.ts in this project' }
  try {
    return { file, configs: configsOf(file, await loadGuarded(() => importFrom(file, file))) }
  } catch (error) {
    const [reason] = String(Object(error).message ?? error).split('\nRequire stack:')
    const advice = reason?.includes('cloudflare:')
      ? '. It runs in Node.js, so it cannot import "cloudflare:" modules'
      : ''
    return { file, configs: [], problem: `${file} does not load: ${reason}${advice}` }
  }
}

/** Imports a module as `parent` would, with TypeScript. Node.js caches it for this process. */
export async function importFrom(parent: string, id: string): Promise<Record<string, unknown>> {
  const { createJiti } = await import('jiti/static')
  return createJiti(parent, { fsCache: false, tsconfigPaths: true }).import(id)
}

function configsOf(file: string, exports: Record<string, unknown>): ProjectConfig[] {
  const byPrefix = new Map<string, ProjectConfig>()
  for (const [name, definition] of Object.entries(exports)) {
    if (name === 'default' || !isDefinition(definition)) continue
    const other = byPrefix.get(definition.prefix)
    if (other) throw new Error(`${other.name} and ${name} both define "${definition.prefix}"`)
    const valuesFile = join(dirname(file), `${name}.json`)
    byPrefix.set(definition.prefix, { name, definition, file, valuesFile })
  }
  if (byPrefix.size === 0)
    throw new Error("it has no named export such as: export const app = defineConfig('app/', …)")
  return [...byPrefix.values()]
}
