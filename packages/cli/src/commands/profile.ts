import type { Command } from 'commander'
import { example } from '../help.ts'
import { show, write } from '../output/show.ts'
import { profileNames, readProfile, removeProfile } from '../profiles.ts'

export function register(program: Command): void {
  const profile = program.command('profile').description('List and remove saved profiles.')
  const list = profile
    .command('list')
    .description('List the profiles. The columns are name, URL, cluster and user.')
    .action(() => {
      const items = profileNames().map((name) => {
        const { url, clusterName = 'default', user = '' } = readProfile(name)
        return { name, url, cluster: clusterName, user }
      })
      show(list, {
        simple: () => items.map((item) => `${Object.values(item).join(', ')}\n`),
        json: () => items,
      })
    })
  example(list, 'quorate profile list -w table')
  const remove = profile
    .command('remove')
    .argument('<name>')
    .description('Remove a profile and its saved password.')
    .action((name: string) => {
      removeProfile(name)
      write(`Removed the profile ${name}.\n`)
    })
  example(remove, 'quorate profile remove prod')
}
