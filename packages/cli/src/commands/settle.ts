import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { parseInteger } from '../ranges.ts'

export function register(program: Command): void {
  const command = program
    .command('settle')
    .description(
      prose(`Wait until a revision is in effect for every reader.

Waits up to --command-timeout for every member to serve the revision, and then for the cache
lifetime. Every read that starts afterward sees this revision or a later one.`),
    )
    .argument('<revision>', '', parseInteger)
    .action(async (revision: bigint) => {
      await (await connect(command)).settle(revision)
      show(command, {
        simple: () => `settled revision ${revision}\n`,
        json: () => ({ settled: revision }),
      })
    })
  example(command, 'quorate settle 42', 'quorate settle 42 --command-timeout 1m')
}
