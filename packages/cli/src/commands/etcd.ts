/** One member on a machine of its own, started as an etcd is. */
import type { Command } from 'commander'
import { example } from '../help.ts'
import { runServer } from '../server.ts'

export function register(program: Command): void {
  const command = program
    .command('etcd')
    .description(
      "Run one member of a cluster on this machine, in the place of an etcd: with etcd's flags, its " +
        'ETCD_* variables and its configuration file.',
    )
    .usage('[flags]')
    // program.ts gives them to the server before they are read here.
    .helpOption(false)
    .allowUnknownOption()
    .argument('[flags...]')
    .addHelpText('after', '\nFlags: quorate etcd --help lists them.')
  example(
    command,
    'quorate etcd',
    'quorate etcd --name m1 --initial-cluster m1=http://10.0.0.1:2380 --peer-secret-file secret',
  )
}

export function runEtcd(args: readonly string[]): Promise<void> {
  return runServer('memberCommand', args)
}
