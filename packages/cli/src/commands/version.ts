import type { Command } from 'commander'
import manifest from '../../../../package.json' with { type: 'json' }
import { example } from '../help.ts'
import { show } from '../output/show.ts'

export function register(program: Command): void {
  const command = program
    .command('version')
    .description('Print the CLI version and the etcd API version.')
    .action(() => {
      const { version } = manifest
      const api = '3.7'
      show(command, {
        simple: () => `quorate version: ${version}\nAPI version: ${api}\n`,
        json: () => ({ version, api }),
      })
    })
  example(command, 'quorate version')
}
