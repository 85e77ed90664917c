import type { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { environmentFlag } from '../globals.ts'
import { example, prose } from '../help.ts'
import { allLogins, readLogin, removeLogin } from '../logins.ts'
import { write } from '../output/show.ts'
import { findDeployment } from '../project/deployment.ts'
import { usageError } from '../ranges.ts'

export function register(program: Command): void {
  const command = program
    .command('logout')
    .argument('[url]', 'remove the logins of every project for this URL')
    .description(
      prose(`Remove a saved login and its password.

With --env, it removes the login of that environment of the current project.`),
    )
    .action((address: string | undefined) => {
      const env = environmentFlag(command)
      if (!env === !address) throw usageError('logout requires either --env or a URL')
      const logins = env
        ? [readLogin(findDeployment(env).key) ?? []].flat()
        : allLogins().filter(({ url }) => url === address?.replace(/\/+$/, ''))
      if (logins.length === 0)
        throw new CommandError(
          `there is no saved login for ${env ?? address}`,
          undefined,
          'To list the logins, run: quorate login',
        )
      for (const login of logins) {
        removeLogin(login)
        write(`Removed the login for ${login.env} (${login.url}).\n`)
      }
    })
  example(command, 'quorate logout --env staging')
}
