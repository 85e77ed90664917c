import { dirname, relative } from 'node:path'
import type { Command } from 'commander'
import { findProjectFile } from '../config/project.ts'
import { toolFindings } from '../doctor/tools.ts'
import { notConfirmed } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { nextSteps } from '../init/advice.ts'
import { applyAll, diffEdit } from '../init/edit.ts'
import { planSetup } from '../init/setup.ts'
import { show } from '../output/show.ts'
import { paintFor, warn } from '../output/terminal.ts'
import { APP_USER, DEFAULT_SERVICE } from '../project/binding.ts'
import { type Config, findConfig } from '../project/config.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'

interface InitOptions {
  readonly config?: boolean
  readonly wranglerConfig?: string
  readonly service?: string | true
  readonly appUser?: string
  readonly yes?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('init')
    .description(
      prose(`Add Quorate to the Worker in this directory.

It adds a service binding to the top level and to every Wrangler environment, and a read-only one
for previews. Each environment binds to a deployment of its own, such as quorate-staging.

It also declares the binding's type, and makes the dev script start a local cluster. It keeps what
already exists, and shows the changes for confirmation first.

Typed configuration is optional, and you can add it later. --config writes quorate.config.ts and a
values file, and makes the deploy script publish the schema.

Each --env adds that environment if it is missing. The other options then apply only to those.`),
    )
    .option('--config', 'add typed configuration (default: ask in a terminal)')
    .option('--service [name]', `the Worker to bind to (default: ${DEFAULT_SERVICE}[-<env>])`)
    .option('--app-user <name>', `the user that the binding acts as (default: ${APP_USER})`)
    .option('-c, --wrangler-config <file>', 'path to the wrangler configuration file')
    .option('-y, --yes', 'apply the changes without any questions')
    .action(async ({ wranglerConfig: file, yes, ...options }: InitOptions) => {
      const { service, appUser } = options
      const { clusterName, env = [] } = globalsOf(command)
      if (typeof service === 'string' && env.length > 1)
        throw usageError('--service names the deployment of one environment. Pass one --env.')
      const flags = { service, appUser, clusterName }
      const before = findConfig(process.cwd(), file)
      const config = options.config ?? (!yes && (await asksForDefinition(before)))
      const setup = planSetup(before, env, { ...flags, config })
      const { edits, notes } = setup
      if (edits.length > 0) {
        const paint = paintFor(process.stderr)
        process.stderr.write(`${edits.map((edit) => diffEdit(edit, paint)).join('\n')}\n`)
        // An update can be a lot of work, so the user learns of it before deciding.
        for (const { message, advice } of toolFindings(setup.app.dir))
          warn(`Warning: ${message}. ${advice}\n\n`)
        if (!yes && !(await confirm('Apply these changes?'))) throw notConfirmed('changed')
        applyAll(edits)
      }
      const changed = edits.map((edit) => relative('', edit.file))
      const paragraphs =
        changed.length === 0
          ? ['Nothing was changed.', ...notes]
          : [`Changed: ${changed.join(', ')}`, ...notes, ...nextSteps(setup)]
      show(command, {
        simple: () => `${paragraphs.join('\n\n')}\n`,
        json: () => ({ changed, notes }),
      })
    })
  example(
    command,
    'quorate init',
    'quorate init --config',
    'quorate init --env staging --env production',
  )
}

/** Offers a definition to an app that has none. Returns false if there is no terminal. */
async function asksForDefinition({ file }: Config): Promise<boolean> {
  if (findProjectFile(dirname(file)) !== undefined) return false
  return confirm('Also add typed configuration, for settings and feature flags?')
}
