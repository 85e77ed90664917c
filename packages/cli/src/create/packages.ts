/** Decides where a new app gets Quorate's own packages from. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import manifest from '../../../../package.json' with { type: 'json' }
import { CommandError } from '../errors.ts'

const { version } = manifest
const TARBALLS = {
  quorate: `quorate-${version}.tgz`,
  '@quorate/client': `quorate-client-${version}.tgz`,
}
const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const isClone = import.meta.url.endsWith('.ts')

export const TEMPLATE = here(isClone ? '../../template/app' : 'template')

/**
 * Returns the app's dependencies on Quorate. Only a build made by `npm run release` uses the
 * registry, because anyone could own an unpublished name. Other builds pack tarballs into `app`.
 */
export async function ownPackages(
  app: string,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const entries = Object.entries(TARBALLS)
  if (existsSync(here('published')))
    return Object.fromEntries(entries.map(([name]) => [name, version]))
  const vendor = join(app, 'vendor')
  mkdirSync(vendor)
  const sources = isClone
    ? ['--workspace', '@quorate/client', '--include-workspace-root']
    : ['--ignore-scripts', ...entries.map(([name]) => installedFolder(name))]
  const args = ['pack', '--loglevel=error', '--pack-destination', vendor, ...sources]
  const cwd = isClone ? here('../../../..') : app
  await promisify(execFile)('npm', args, { cwd, signal }).catch(({ message, stdout = '' }) => {
    throw new CommandError(`cannot pack Quorate: ${message}${stdout}`)
  })
  return Object.fromEntries(entries.map(([name, file]) => [name, `file:vendor/${file}`]))
}

function installedFolder(name: string): string {
  for (const modules of createRequire(import.meta.url).resolve.paths(name) ?? []) {
    const file = join(modules, name, 'package.json')
    if (existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).version === version)
      return join(modules, name)
  }
  throw new CommandError(
    `${name} ${version} is not installed next to this CLI, and is not on npm`,
    undefined,
    `Install ${TARBALLS[name as keyof typeof TARBALLS]} too, or run this command in a clone of the repository.`,
  )
}
