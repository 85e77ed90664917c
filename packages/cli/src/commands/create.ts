/** Creates an app from the template, installs its dependencies and starts it. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import type { Command } from 'commander'
import { ownPackages } from '../create/packages.ts'
import { copyTemplate, writeManifest } from '../create/template.ts'
import { CommandError, fileError } from '../errors.ts'
import { example, prose } from '../help.ts'
import { shellWord } from '../output/shell.ts'
import { write } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { usageError } from '../ranges.ts'
import { withDeferredSignals } from '../signals.ts'
import { runCommand } from '../spawn.ts'

interface CreateOptions {
  readonly install: boolean
  readonly start?: boolean
}

const WRANGLER_MIN_NODE = 22

export function register(program: Command): void {
  const command = program
    .command('create')
    .argument('[dir]', 'a new or empty directory, which also names the Worker', 'my-app')
    .description(
      prose(`Create a Worker that uses Quorate. It has Hono, typed configuration and tests.

Installs the dependencies with the package manager that ran this command. In a terminal, it then
starts the app.`),
    )
    .option('--no-install', 'only write the files')
    .option('--start', 'start the app even without a terminal')
    .option('--no-start', 'do not start the app')
    .action(create)
  example(command, 'quorate create my-app', 'quorate create my-app --no-start')
}

async function create(dir: string, { install, start }: CreateOptions): Promise<void> {
  const app = resolve(dir)
  const name = basename(app)
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name) || name === 'quorate')
    throw usageError(
      `invalid app name "${name}". Use 1 to 63 of a-z, 0-9 and inner "-". The name "quorate" is reserved for the cluster.`,
    )
  if (start && !install) throw usageError('--start cannot be combined with --no-install')
  const agent = process.env.npm_config_user_agent ?? ''
  const manager = /^(pnpm|yarn|bun)\//.exec(agent)?.[1] ?? 'npm'
  // The package manager reports the user's Node, which may be older than the one running this. Bun
  // reports the version that it imitates.
  const reported = manager === 'bun' ? undefined : / node\/v(\d+)/.exec(agent)?.[1]
  const node = Number.parseInt(reported ?? process.versions.node, 10)
  const needsNode = node < WRANGLER_MIN_NODE

  await withDeferredSignals(async (signal) => {
    const undo = claim(app)
    try {
      warn(`Creating ${name} in ${app}\n`)
      writeManifest(app, manager, await ownPackages(app, signal), needsNode)
      copyTemplate(app, manager)
      if (needsNode) warn(`Wrangler does not run on Node ${node}, so the app gets a newer Node.\n`)
      if (!install) return
      warn(`Installing dependencies with ${manager}\n`)
      const flags = manager === 'npm' ? ['--loglevel=error', '--no-audit', '--no-fund'] : []
      if ((await runCommand([manager, 'install', ...flags], { cwd: app, signal })) !== 0)
        throw new CommandError(
          `${manager} install failed, so the app was removed`,
          undefined,
          'Fix the cause and try again, or pass --no-install to only write the files.',
        )
    } catch (error) {
      undo()
      throw signal.aborted ? new CommandError('Canceled. Nothing was created.') : error
    }
  })

  const steps = [`cd ${shellWord(dir)}`, ...(install ? [] : [`${manager} install`])]
  write(`\nCreated ${name}. To start it:\n\n  ${[...steps, `${manager} run dev`].join('\n  ')}\n\n`)
  if (!(start ?? (install && process.stdin.isTTY))) return
  warn('Starting it now. Press Ctrl-C to stop.\n')
  process.exitCode = await withDeferredSignals((signal) =>
    runCommand([manager, 'run', 'dev'], { cwd: app, signal }),
  )
}

/** Creates the directory, or checks that it is empty. Returns a function that restores it. */
function claim(app: string): () => void {
  try {
    const created = mkdirSync(app, { recursive: true })
    if (readdirSync(app).length > 0) throw new Error('the directory is not empty')
    return () => {
      const paths = created ? [app] : readdirSync(app).map((name) => join(app, name))
      for (const path of paths) rmSync(path, { recursive: true, force: true, maxRetries: 3 })
    }
  } catch (error) {
    throw fileError(app, error)
  }
}
