import { Compact } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { example } from '../help.ts'
import { show } from '../output/show.ts'
import { parseInteger } from '../ranges.ts'

export function register(program: Command): void {
  const command = program
    .command('compaction')
    // etcdctl accepts any unambiguous prefix, and etcd's maintenance guide uses this one.
    .alias('compact')
    .description('Discard key history older than a revision.')
    .argument('<revision>', '', parseInteger)
    .option('--physical', 'wait until the old revisions are removed from storage')
    .action(async (revision: bigint, { physical }: { readonly physical?: boolean }) => {
      await (await connect(command)).call(Compact, { revision, physical })
      show(command, {
        simple: () => `compacted revision ${revision}\n`,
        json: () => ({ compacted: revision }),
      })
    })
  example(command, 'quorate compaction 1000')
}
