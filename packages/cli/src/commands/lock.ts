import { Range } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { parseInteger } from '../ranges.ts'
import { ignoringSignals, interruptSignal, whenAborted } from '../signals.ts'
import { runCommand } from '../spawn.ts'
import { rangeResponse } from './get.ts'

export function register(program: Command): void {
  const command = program
    .command('lock')
    .description(
      prose(`Acquire a distributed lock.

The lock is held until you interrupt quorate or, if you give a command, until that command exits.
The command receives the lock's key in ETCD_LOCK_KEY and its revision in ETCD_LOCK_REV. If the lock
is lost because the cluster is unreachable for too long, the command is sent SIGTERM.`),
    )
    .argument('<name>', 'name of the lock')
    .argument(
      '[command...]',
      'command to run while holding the lock; put -- before it if it has flags',
    )
    .option(
      '--ttl <seconds>',
      'release the lock this long after the process dies',
      parseInteger,
      10n,
    )
    .action(async (name: string, args: readonly string[], options: { readonly ttl: bigint }) => {
      const ttl = Math.max(1, Number(options.ttl))
      const signal = interruptSignal()
      const client = await connect(command)
      const lock = await client.lock(name, { ttl, signal })
      const key = `${name}/${lock.lease.id.toString(16)}`
      try {
        if (args.length > 0) {
          const env = { ...process.env, ETCD_LOCK_KEY: key, ETCD_LOCK_REV: String(client.revision) }
          // Ignore signals, because exiting now would leave the command running without the lock.
          const code = await ignoringSignals(
            runCommand(args, { env, stdin: 'ignore', signal: lock.lost }),
          )
          if (lock.lost.aborted)
            throw new CommandError('the lock was lost, so the command was sent SIGTERM')
          if (code !== 0) throw new CommandError(`exit status ${code}`, code)
          return
        }
        const response = await client.call(Range, { key: Buffer.from(key) })
        show(command, rangeResponse(response, globalsOf(command)))
        await Promise.race([whenAborted(signal), whenAborted(lock.lost)])
        if (!signal.aborted) throw new CommandError('session expired')
      } finally {
        await lock[Symbol.asyncDispose]()
      }
    })
  example(command, 'quorate lock nightly', 'quorate lock nightly -- ./report.sh --all')
}
