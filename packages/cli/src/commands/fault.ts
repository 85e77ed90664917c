/** Injects faults into the cluster of `quorate dev`. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { Argument, type Command } from 'commander'
import { CommandError } from '../errors.ts'
import { example } from '../help.ts'
import { print } from '../output/terminal.ts'
import { defaultDataDir } from '../project/local.ts'

/** The server's command for each action. */
const VERBS = { kill: 'k', pause: 'p', partition: 'c', restore: 'r', status: '?' } as const

export function register(program: Command): void {
  const command = program
    .command('fault')
    .description(
      'Simulate a failure in the cluster of "quorate dev". Run it in the same directory.',
    )
    .addArgument(new Argument('<action>').choices(Object.keys(VERBS)))
    .argument('[targets...]', 'members, regions or "all". By default, restore applies to all')
    .option('--data-dir <dir>', "the cluster's data directory")
    .action(async (action: keyof typeof VERBS, targets: string[], flags: { dataDir?: string }) => {
      const dir = flags.dataDir ?? (process.env.DATA_DIR || defaultDataDir())
      const response = await send(dir, [VERBS[action], ...targets].join(' ')).catch(() => {
        throw new CommandError(
          `no cluster with one process per member is running in ${dir}`,
          undefined,
          'Start one with "quorate dev", or pass its --data-dir.',
        )
      })
      const body = await text(response)
      if (response.statusCode !== 200) throw new CommandError(body.trim())
      await print(body)
    })
  example(command, 'quorate fault kill weur', 'quorate fault partition m2', 'quorate fault restore')
}

async function send(dir: string, line: string): Promise<IncomingMessage> {
  const { FAULTS_SOCKET } = await import('@quorate/server')
  // A socket's path is limited to about 100 bytes, so it must be relative.
  process.chdir(join(dir, 'run'))
  const call = request({ socketPath: FAULTS_SOCKET, method: 'POST' }).end(line)
  return (await once(call, 'response'))[0]
}
