/** A cluster on this machine. */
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
      'Run a cluster on this machine, in a process for each member. In a terminal you can kill them, ' +
        'pause them and cut them off, to see what your app does then. Its data stays in .quorate/.',
    )
    .usage('[options]')
    // The server knows its options, and says what they are.
    .helpOption(false)
    .allowUnknownOption()
    .argument('[options...]')
    .addHelpText(
      'after',
      '\nOptions: quorate dev --help lists them. Beside them there is --together, which\nhas all members in one process.',
    )
    .action(() => runServer('clusterCommand', startArgs(command.args, process.env)))
  example(
    command,
    'quorate dev',
    'quorate dev --port 4000 --regions weur,enam,apac --rtt world:weur',
  )
}

/**
 * A new cluster has a process for each member, lest there be nothing to kill; one that is there
 * stays as it is. `--together` is the way out.
 */
export function startArgs(args: readonly string[], env: NodeJS.ProcessEnv): string[] {
  const rest = args.filter((arg) => arg !== '--together')
  const { values } = parseArgs({
    args: rest,
    options: { 'data-dir': { type: 'string' } },
    strict: false,
  })
  const dir = String(values['data-dir'] ?? env.DATA_DIR ?? '.quorate')
  const isChosen = rest.length < args.length || rest.includes('--separate')
  return isChosen || existsSync(join(dir, 'quorate.json')) ? rest : ['--separate', ...rest]
}
