/** Runs a self-hosted member that is configured like etcd. */
import { once } from 'node:events'
import type { Command } from 'commander'
import { example } from '../help.ts'

export function register(program: Command): void {
  const command = program
    .command('etcd')
    .description(
      "Run a self-hosted cluster member as a replacement for etcd. Accepts etcd's flags, " +
        'ETCD_* environment variables and configuration file.',
    )
    .usage('[flags]')
    // program.ts passes the flags to the server without parsing them.
    .helpOption(false)
    .allowUnknownOption()
    .argument('[flags...]')
    .addHelpText('after', '\nRun "quorate etcd --help" to list the flags.')
  example(
    command,
    'quorate etcd',
    'quorate etcd --name m1 --initial-cluster m1=http://10.0.0.1:2380 --peer-secret-file secret',
  )
}

export async function runEtcd(args: readonly string[]): Promise<void> {
  await (await import('@quorate/server')).memberCommand(args)
  await once(process, 'beforeExit')
}
