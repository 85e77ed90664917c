/** The part of the setup that makes the members run as the Worker's own Durable Objects. */
import { dirname, join, relative } from 'node:path'
import { configuredRegions } from '../../../../src/cluster/regions.ts'
import { KEEP_WARM_OFF } from '../../../../src/cluster/warm-clusters.ts'
import { KEEP_WARM } from '../deploy/keep-warm.ts'
import { CommandError } from '../errors.ts'
import { placementEnv, warnAboutRegions } from '../placement.ts'
import { hasMembers } from '../project/binding.ts'
import { type Addition, type Config, lacksRequestSignal, listAt } from '../project/config.ts'
import {
  type Environment,
  environmentNames,
  environmentOf,
  isProductionName,
} from '../project/environment.ts'
import { readIfExists } from './app.ts'
import type { Edit } from './edit.ts'
import { hasExport, isBuildOutput, withExport } from './module.ts'
import { bindingConflict } from './service.ts'

/** The exported Durable Object class of the members, and the name of its binding. */
const CLASS = 'QuorateMember'
const MEMBERS = 'MEMBERS'
const PATH = ['durable_objects', 'bindings']
const BINDING: Addition = { path: PATH, entry: { name: MEMBERS, class_name: CLASS } }
/**
 * Without this flag, a caller that has disconnected can still acquire the lock it was waiting for.
 */
const SIGNAL: Addition = { path: ['compatibility_flags'], entry: 'enable_request_signal' }
/** Two warm clusters would exceed the free plan's daily requests, which stops both. */
const COLD = { [KEEP_WARM]: KEEP_WARM_OFF }

/** Returns the settings that an environment lacks. `names` has all environments. */
export function embeddedAdditions(
  config: Config,
  { name, data }: Environment,
  names: readonly string[],
): Addition[] {
  const existing = listAt(data, PATH).find((entry) => entry.name === MEMBERS)
  if (existing && (existing.class_name !== CLASS || existing.script_name !== undefined))
    throw bindingConflict(config, MEMBERS)
  const title = name || (names.some(isProductionName) ? '' : 'production')
  return [
    ...(existing ? [] : [BINDING]),
    ...storage(data),
    ...(lacksRequestSignal(data) ? [SIGNAL] : []),
    ...variables(data, {
      ...(title && { QUORATE_ENVIRONMENT: title }),
      ...(name !== '' && !isProductionName(name) && COLD),
    }),
  ]
}

/** Cloudflare gives each preview its own Durable Objects, and so an empty cluster. */
export function embeddedPreviews(previews: Config['data']): Addition[] {
  return [
    ...(hasMembers(previews) ? [] : [BINDING]),
    ...variables(previews, { QUORATE_ENVIRONMENT: 'preview', ...COLD }),
  ]
}

function variables({ vars }: Config['data'], wanted: Record<string, string>): Addition[] {
  const missing = Object.entries(wanted).filter(([name]) => !(name in Object(vars)))
  const entry = Object.fromEntries(missing)
  return missing.length === 0 ? [] : [{ path: ['vars'], isTable: true, entry }]
}

/**
 * Declares the Durable Object class. Uses `exports` if the configuration already has that section,
 * and adds a migration otherwise.
 */
function storage(data: Config['data']): Addition[] {
  if (typeof data.exports === 'object' && data.exports !== null) {
    const entry = { type: 'durable-object', storage: 'sqlite' }
    return CLASS in data.exports ? [] : [{ path: ['exports', CLASS], isTable: true, entry }]
  }
  const migrations = listAt(data, ['migrations'])
  const isNew = ({ new_sqlite_classes: names }: Readonly<Record<string, unknown>>) =>
    Array.isArray(names) && names.includes(CLASS)
  if (migrations.some(isNew)) return []
  const [, last] = /^v(\d+)$/.exec(String(migrations.at(-1)?.tag ?? 'v0')) ?? []
  const tag = last === undefined ? 'quorate' : `v${Number(last) + 1}`
  return [{ path: ['migrations'], entry: { tag, new_sqlite_classes: [CLASS] } }]
}

/** Returns the edits to the main modules that embed a cluster, and warns about their regions. */
export function embeddedEdits(config: Config): Edit[] {
  const settings = environmentNames(config)
    .map((name) => environmentOf(config, name).data)
    .filter(hasMembers)
  for (const { vars } of settings) warnAboutRegions(configuredRegions(placementEnv(vars)))
  const modules = new Set(settings.map(({ main }) => main))
  return [...modules].flatMap((main) => mainModule(main, config.file))
}

function mainModule(main: unknown, config: string): Edit[] {
  const file = join(dirname(config), typeof main === 'string' ? main : '')
  const before = typeof main === 'string' ? readIfExists(file) : undefined
  if (before !== undefined && hasExport(before, CLASS)) return []
  if (typeof main === 'string' && isBuildOutput(dirname(config), main))
    throw new CommandError(
      `"main" is ${main}, which a build or a package provides. An edit to it would be lost.`,
      undefined,
      'Omit --embedded to use a service binding instead.',
    )
  if (before === undefined)
    throw new CommandError(
      `${relative('', config)} has no "main" module, or the file does not exist`,
      undefined,
      'An embedded cluster needs a Worker script. Create one, or omit --embedded.',
    )
  if (!/\bexport\b/.test(before))
    throw new CommandError(
      `${relative('', file)} has no exports. Durable Objects require an ES module Worker.`,
    )
  return [{ file, before, after: withExport(before, CLASS, 'quorate') }]
}
