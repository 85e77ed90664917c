import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import type { Command } from 'commander'
import { configuredRegions } from '../../../../src/cluster/regions.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { paintFor, warn } from '../output/terminal.ts'
import { placementEnv, warnAboutRegions } from '../placement.ts'
import { APP_USER, serviceEntry } from '../project/binding.ts'
import {
  type Addition,
  applyAdditions,
  type Config,
  findConfig,
  lacksRequestSignal,
  listAt,
} from '../project/config.ts'
import { applyAll, diffEdit, type Edit } from '../project/edit.ts'
import { hasExport, withExport } from '../project/module.ts'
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
shown for confirmation first.`),
    )
    .option('--service [name]', 'bind to a deployed Quorate Worker (default: quorate)')
    .option(
      '--app-user <name>',
      `the user that the --service binding acts as (default: ${APP_USER})`,
    )
    .option('-c, --config <file>', 'path to the wrangler configuration file')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action(async ({ service, appUser, config: file, yes = false }: InitOptions) => {
      if (appUser !== undefined && !service) throw usageError('--app-user requires --service')
      const config = findConfig(process.cwd(), file)
      const { clusterName } = globalsOf(command)
      const name = service === true ? 'quorate' : service
      const edits = name
        ? serviceBindingEdits(config, serviceEntry(name, appUser, clusterName), appUser)
        : embeddedEdits(config)
      if (!name) warnAboutRegions(configuredRegions(placementEnv(config.data.vars)))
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
            : `Changed: ${changed.join(', ')}\n${environmentsNote(config)}\n${service ? NEXT_SERVICE : NEXT_EMBEDDED}`,
        json: () => ({ changed }),
      })
    })
  example(command, 'quorate init', 'quorate init --service quorate --yes')
}

const NEXT_EMBEDDED = `Next, install quorate and @quorate/client. They are not on npm yet, so pack them
from a clone of the repository (see docs/getting-started/quickstart.md).

Then connect from your Worker:

  import { env } from 'cloudflare:workers'
  import { connect } from '@quorate/client'
  import { createQuorate } from 'quorate'
  import { dashboard } from 'quorate/dashboard'
  const quorate = createQuorate(env, { path: '/quorate', dashboard })
  const q = connect(quorate.binding)

To use the dashboard and this CLI, add this to your fetch handler:

  if (new URL(request.url).pathname.startsWith('/quorate/'))
    return quorate.fetch(request)

With wrangler dev running, open http://localhost:8787/quorate/ui, or run:

  quorate --endpoints http://localhost:8787/quorate ls
`
const NEXT_SERVICE = `Next, install @quorate/client. It is not on npm yet, so pack it from a clone of
the repository (see docs/getting-started/quickstart.md).

Then connect from your Worker:

  import { env } from 'cloudflare:workers'
  import { connect } from '@quorate/client'
  const q = connect(env.QUORATE)

Run it locally:

  npx quorate dev -- wrangler dev

The binding acts as the cluster user in props.user. To check that user:

  quorate --endpoints <url> --user root doctor
`

/**
 * Returns a reminder that wrangler environments do not inherit top-level bindings, if the
 * configuration has any environments.
 */
function environmentsNote({ data }: Config): string {
  const names = Object.keys((data.env ?? {}) as object).map((name) => `env.${name}`)
  return names.length === 0
    ? ''
    : `Environments do not inherit bindings. Add the same binding to: ${names.join(', ')}\n`
}

function configEdits(config: Config, additions: readonly Addition[]): Edit[] {
  const { file, text: before } = config
  return additions.length === 0 ? [] : [{ file, before, after: applyAdditions(config, additions) }]
}

/** Returns the edits that add a service binding. `appUser` is the value of `--app-user`. */
function serviceBindingEdits(
  config: Config,
  entry: ReturnType<typeof serviceEntry>,
  appUser?: string,
): Edit[] {
  const existing = listAt(config.data, ['services']).find(
    ({ binding }) => binding === entry.binding,
  )
  if (
    existing !== undefined &&
    (existing.service !== entry.service || existing.entrypoint !== entry.entrypoint)
  )
    throw bindingConflict(config, entry.binding)
  if (existing === undefined) return configEdits(config, [{ path: ['services'], entry }])
  const { user } = (existing.props ?? {}) as { readonly user?: unknown }
  if (appUser !== undefined && user !== appUser)
    throw new CommandError(
      `The binding ${entry.binding} already exists, and does not act as the user ${appUser}.`,
      undefined,
      `Set props.user = "${appUser}" in ${relative('', config.file)}.`,
    )
  if (!user)
    warn(
      `The binding ${entry.binding} has no props.user, which a deployment with a password needs. Add props.user = "${entry.props.user}" to it.\n`,
    )
  return []
}

/**
 * Returns the edits that embed a cluster in the Worker. The members then run as the Worker's own
 * Durable Objects.
 */
function embeddedEdits(config: Config): Edit[] {
  const { data, file } = config
  const bindings = ['durable_objects', 'bindings']
  const existing = listAt(data, bindings).find(({ name }) => name === MEMBERS)
  if (
    existing !== undefined &&
    (existing.class_name !== CLASS || existing.script_name !== undefined)
  )
    throw bindingConflict(config, MEMBERS)
  const entry = { name: MEMBERS, class_name: CLASS }
  const additions = [
    ...(existing === undefined ? [{ path: bindings, entry }] : []),
    ...storage(config),
    ...(lacksRequestSignal(data) ? [SIGNAL] : []),
  ]
  return [...configEdits(config, additions), ...mainModule(data.main, file)]
}

/**
 * Without this flag, a caller that has disconnected can still acquire the lock it was waiting for.
 */
const SIGNAL: Addition = { path: ['compatibility_flags'], entry: 'enable_request_signal' }

/**
 * Declares the Durable Object class. Uses `exports` if the configuration already has that section,
 * and adds a migration otherwise.
 */
function storage({ data }: Config): Addition[] {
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
  if (typeof main !== 'string' || !existsSync(file))
    throw new CommandError(
      `${relative('', config)} has no "main" module, or the file does not exist`,
      undefined,
      'An embedded cluster needs a Worker script. Create one and set main = "src/index.ts".',
    )
  const before = readFileSync(file, 'utf8')
  if (!/\bexport\b/.test(before))
    throw new CommandError(
      `${relative('', file)} has no exports. Durable Objects require an ES module Worker.`,
    )
  return hasExport(before, CLASS)
    ? []
    : [{ file, before, after: withExport(before, CLASS, 'quorate') }]
}

function bindingConflict({ file }: Config, name: string): CommandError {
  return new CommandError(
    `${relative('', file)} already has a different binding named ${name}`,
    undefined,
    'Rename that binding in the configuration and in your code, then try again.',
  )
}
