import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import type { Command } from 'commander'
import { configuredRegions } from '../../../../src/cluster/regions.ts'
import { KEEP_WARM_OFF } from '../../../../src/cluster/warm-clusters.ts'
import { KEEP_WARM } from '../deploy/keep-warm.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { paintFor } from '../output/terminal.ts'
import { placementEnv, warnAboutRegions } from '../placement.ts'
import { nextSteps } from '../project/advice.ts'
import { APP_USER, DEFAULT_SERVICE } from '../project/binding.ts'
import {
  type Addition,
  applyAdditions,
  type Config,
  findConfig,
  lacksRequestSignal,
  lacksRpc,
  listAt,
} from '../project/config.ts'
import { applyAll, diffEdit, type Edit } from '../project/edit.ts'
import {
  type Environment,
  environmentNames,
  environmentOf,
  isProductionName,
  selectedName,
} from '../project/environment.ts'
import { hasExport, isBuildOutput, withExport } from '../project/module.ts'
import { bindingConflict, serviceAdditions } from '../project/service.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'

interface InitOptions {
  readonly config?: string
  readonly service?: string | true
  readonly appUser?: string
  readonly yes?: boolean
}

/** The exported Durable Object class of the members, and the name of its binding. */
const CLASS = 'QuorateMember'
const MEMBERS = 'MEMBERS'

export function register(program: Command): void {
  const command = program
    .command('init')
    .description(
      prose(`Add Quorate to the Worker in this directory.

By default, this embeds a cluster in the Worker. With --service, it adds a service binding to a
separate Quorate deployment instead. Changes to the wrangler configuration and the main module are
shown for confirmation first.

It sets up the top level and every Wrangler environment, unless one is selected. Each environment
binds to a deployment of its own, such as quorate-staging.`),
    )
    .option('--service [name]', `bind to a deployed Quorate Worker (default: ${DEFAULT_SERVICE})`)
    .option(
      '--app-user <name>',
      `the user that the --service binding acts as (default: ${APP_USER})`,
    )
    .option('-c, --config <file>', 'path to the wrangler configuration file')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action(async ({ service, appUser, config: file, yes = false }: InitOptions) => {
      if (appUser !== undefined && !service) throw usageError('--app-user requires --service')
      const config = findConfig(process.cwd(), file)
      // The global --env may be repeated here. An option of this command would never get it.
      const { clusterName, env } = globalsOf(command)
      const selected = selectedName(process.cwd(), env?.[0])
      const names = selected === undefined ? environmentNames(config) : (env ?? [selected])
      const options = { service, appUser, clusterName, isExact: selected !== undefined }
      const edits = configEdits(config, names, (current, environment) =>
        service
          ? serviceAdditions(current, environment, options)
          : embeddedAdditions(current, environment),
      )
      if (!service) edits.push(...embeddedEdits(config, names))
      const changed = edits.map((edit) => relative('', edit.file))
      if (edits.length > 0) {
        const paint = paintFor(process.stderr)
        process.stderr.write(`${edits.map((edit) => diffEdit(edit, paint)).join('\n')}\n`)
        if (!yes && !(await confirm('Apply these changes?')))
          throw new CommandError(
            'Canceled. Nothing was changed.',
            undefined,
            'Use --yes to skip the confirmation prompt.',
          )
        applyAll(edits)
      }
      show(command, {
        simple: () =>
          changed.length === 0
            ? 'Quorate is already set up. Nothing was changed.\n'
            : `Changed: ${changed.join(', ')}\n\n${nextSteps(dirname(config.file), !service)}`,
        json: () => ({ changed }),
      })
    })
  example(command, 'quorate init', 'quorate init --service --env staging --yes')
}

/** Returns the edit that makes each environment's additions, one environment after the other. */
function configEdits(
  config: Config,
  names: readonly string[],
  additionsOf: (config: Config, environment: Environment) => Addition[],
): Edit[] {
  const { file, text: after } = names.reduce((current, name) => {
    const environment = environmentOf(current, name)
    const needed = [
      ...additionsOf(current, environment),
      ...(lacksRpc(environment.data) ? [RPC] : []),
    ]
    const placed = needed.map((item) => ({ ...item, path: environment.pathOf(item.path) }))
    return applyAdditions(current, placed)
  }, config)
  return after === config.text ? [] : [{ file, before: config.text, after }]
}

/** Returns the edits to the environments' main modules, and warns about their regions. */
function embeddedEdits(config: Config, names: readonly string[]): Edit[] {
  const settings = names.map((name) => environmentOf(config, name).data)
  for (const { vars } of settings) warnAboutRegions(configuredRegions(placementEnv(vars)))
  const modules = new Set(settings.map(({ main }) => main))
  return [...modules].flatMap((main) => mainModule(main, config.file))
}

/** Returns the settings that make the members run as the Worker's own Durable Objects. */
function embeddedAdditions(config: Config, { name: environment, data }: Environment): Addition[] {
  const bindings = ['durable_objects', 'bindings']
  const existing = listAt(data, bindings).find(({ name }) => name === MEMBERS)
  if (
    existing !== undefined &&
    (existing.class_name !== CLASS || existing.script_name !== undefined)
  )
    throw bindingConflict(config, MEMBERS)
  const entry = { name: MEMBERS, class_name: CLASS }
  const mayBeWarm = environment === '' || isProductionName(environment)
  return [
    ...(existing === undefined ? [{ path: bindings, entry }] : []),
    ...storage(data),
    ...(lacksRequestSignal(data) ? [SIGNAL] : []),
    ...(mayBeWarm || KEEP_WARM in Object(data.vars) ? [] : [COLD]),
  ]
}

/**
 * Without this flag, a caller that has disconnected can still acquire the lock it was waiting for.
 */
const SIGNAL: Addition = { path: ['compatibility_flags'], entry: 'enable_request_signal' }
const RPC: Addition = { path: ['compatibility_flags'], entry: 'rpc' }
/** Two warm clusters would exceed the free plan's daily requests, which stops both. */
const COLD: Addition = { path: ['vars'], isTable: true, entry: { [KEEP_WARM]: KEEP_WARM_OFF } }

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

function mainModule(main: unknown, config: string): Edit[] {
  const file = join(dirname(config), typeof main === 'string' ? main : '')
  const before = typeof main === 'string' && existsSync(file) ? readFileSync(file, 'utf8') : null
  if (before !== null && hasExport(before, CLASS)) return []
  if (typeof main === 'string' && isBuildOutput(dirname(config), main))
    throw new CommandError(
      `"main" is ${main}, which a build or a package provides. An edit to it would be lost.`,
      undefined,
      'Run "quorate init --service" to use a service binding instead.',
    )
  if (before === null)
    throw new CommandError(
      `${relative('', config)} has no "main" module, or the file does not exist`,
      undefined,
      'An embedded cluster needs a Worker script. Create one, or run "quorate init --service".',
    )
  if (!/\bexport\b/.test(before))
    throw new CommandError(
      `${relative('', file)} has no exports. Durable Objects require an ES module Worker.`,
    )
  return [{ file, before, after: withExport(before, CLASS, 'quorate') }]
}
