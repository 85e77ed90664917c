/** Runs a local cluster. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Command } from 'commander'
import { example } from '../help.ts'
import { runServer } from '../server.ts'

export function register(program: Command): void {
  const command = program
    .command('dev')
    .description(
      'Run a local cluster, with one process per member. In a terminal, you can kill, pause or ' +
        'partition members to test how your app handles failures. Data is stored in .quorate/.',
    )
    .usage('[options]')
    // The server parses its own options and prints its own help.
    .helpOption(false)
    .allowUnknownOption()
    .argument('[options...]')
    .addHelpText(
      'after',
      '\nRun "quorate dev --help" to list the options. In addition, --together runs all\nmembers in one process.',
    )
    .action(() => runServer('clusterCommand', startArgs(command.args, process.env)))
  example(
    command,
    'quorate dev',
    'quorate dev --port 4000 --regions weur,enam,apac --rtt world:weur',
  )
}

/**
 * Returns the server's arguments. A new cluster gets one process per member so that members can be
 * killed individually, unless `--together` is given. An existing cluster keeps its mode.
 */
export function startArgs(args: readonly string[], env: NodeJS.ProcessEnv): string[] {
  const rest = args.filter((arg) => arg !== '--together')
  const { values } = parseArgs({
    args: rest,
    options: { 'data-dir': { type: 'string' } },
    strict: false,
  })
  const dir = String(values['data-dir'] ?? env.DATA_DIR ?? '.quorate')
  const isExplicit = rest.length < args.length || rest.includes('--separate')
  return isExplicit || existsSync(join(dir, 'quorate.json')) ? rest : ['--separate', ...rest]
}
