import { Range } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { wholeNumber } from '../ranges.ts'
import { abortionOf, interruption, undisturbed } from '../signals.ts'
import { runCommand } from '../spawn.ts'
import { rangeResponse } from './get.ts'

export function register(program: Command): void {
  const command = program
    .command('lock')
    .description(
      prose(`Wait for a lock, and hold it until you interrupt this, or while a command runs.

If the lock is lost, because the cluster was out of reach for too long, the command gets SIGTERM. It
finds the lock's key in ETCD_LOCK_KEY and its revision in ETCD_LOCK_REV.`),
    )
    .argument('<name>')
    .argument('[command...]', 'what to run; behind -- it may have flags')
    .option('--ttl <seconds>', 'until the next one has it, if this dies', wholeNumber, 10n)
    .action(async (name: string, args: readonly string[], options: { readonly ttl: bigint }) => {
      const ttl = Math.max(1, Number(options.ttl))
      const signal = interruption()
      const client = await connect(command)
      const lock = await client.lock(name, { ttl, signal })
      const key = `${name}/${lock.lease.id.toString(16)}`
      try {
        if (args.length > 0) {
          const environment = { ETCD_LOCK_KEY: key, ETCD_LOCK_REV: String(client.revision) }
          // A signal that ended this would leave the command running without its lock.
          const code = await undisturbed(runCommand(args, environment, lock.lost))
          if (lock.lost.aborted)
            throw new CommandError('the lock was lost, and the command was told to end')
          if (code !== 0) throw new CommandError(`exit status ${code}`, code)
          return
        }
        const response = await client.call(Range, { key: Buffer.from(key) })
        show(command, rangeResponse(response, globalsOf(command)))
        await Promise.race([abortionOf(signal), abortionOf(lock.lost)])
        if (!signal.aborted) throw new CommandError('session expired')
      } finally {
        await lock[Symbol.asyncDispose]()
      }
    })
  example(command, 'quorate lock nightly', 'quorate lock nightly -- ./report.sh --all')
}
