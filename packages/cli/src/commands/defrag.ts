import { Defragment } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { eachEndpoint } from '../endpoints.ts'
import { EXIT } from '../errors.ts'
import { example } from '../help.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { formatDuration } from '../output/units.ts'

export function register(program: Command): void {
  const command = program
    .command('defrag')
    .description('Reclaim the storage freed by compaction, one endpoint at a time.')
    .option('--cluster', 'run on every member')
    .action(async ({ cluster }: { readonly cluster?: boolean }) => {
      for (const { name, client } of await eachEndpoint(command, cluster)) {
        const startedAt = performance.now()
        const error = await client.call(Defragment, {}).then(
          () => undefined,
          ({ message }: Error) => message,
        )
        const took = formatDuration(performance.now() - startedAt)
        if (error !== undefined) {
          process.exitCode = EXIT.error
          warn(`Failed to defragment etcd member[${name}]. took ${took}. (${error})\n`)
        } else
          show(command, {
            simple: () => `Finished defragmenting etcd member[${name}]. took ${took}\n`,
            json: () => ({ endpoint: name, took }),
          })
      }
    })
  example(command, 'quorate defrag --cluster')
}
