import type { Command } from 'commander'
import { baseUrl, endpointUrls } from '../connect.ts'
import { type ClusterResult, checkWorker, revokeOldPassword } from '../deploy/rotate.ts'
import { deployedVersion, generatePassword, setPassword, withWorker } from '../deploy/worker.ts'
import { CommandError, EXIT } from '../errors.ts'
import { environmentFlag, type Globals, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { allLogins, saveLogin } from '../logins.ts'
import { describeApiKeys } from '../output/api-keys.ts'
import { show } from '../output/show.ts'
import { printable, warn } from '../output/terminal.ts'
import { findDeployment, selectedEnvironment, workerAt } from '../project/deployment.ts'
import { usageError } from '../ranges.ts'

interface Options {
  readonly name?: string
  readonly newPassword?: string
}

export function register(program: Command): void {
  const command = program
    .command('rotate-password')
    .description(
      prose(`Replace the root password of a deployment on Cloudflare.

Sets the Worker's secret with wrangler, so you do not need the old password. In every cluster, it
ends root's tokens, API keys, streams and any other password. It lists the users with the root role,
and the remaining API keys. Prints the new password, and updates root's saved logins.`),
    )
    .option(
      '--name <name>',
      'name of the Worker (default: taken from the login or a workers.dev address)',
    )
    .option('--new-password <password>', 'use this instead of a random password')
    .action(async ({ name, newPassword: password = generatePassword() }: Options) => {
      if (!/^[!-~]{20,72}$/.test(password))
        throw usageError('the new password needs 20 to 72 ASCII characters, without spaces')
      const { authJwtToken: _, ...globals } = globalsOf(command)
      const workerName = workerOf(globals, name)
      const deployment = findDeployment(selectedEnvironment(environmentFlag(command)))
      await withWorker({ ...deployment, name: workerName }, async (worker) => {
        if ((await deployedVersion(worker)) === null)
          throw new CommandError(`the Worker ${workerName} does not exist`)
        await checkWorker(worker, globals)
        warn(`Save the new root password: ${password}\n`)
        await setPassword(worker, password)
      })
      const url = baseUrl(endpointUrls(globals)[0] ?? '')
      for (const login of allLogins())
        if (login.url === url && login.user === 'root') saveLogin({ ...login, password })
      warn(
        'Revoking the old password takes about two minutes. If it is interrupted, run it again.\n',
      )
      const clusters = await revokeOldPassword({ ...globals, user: 'root', password })
      show(command, {
        simple: () => clusters.map(formatResult).join(''),
        json: () => ({ password, clusters }),
      })
      if (clusters.some(({ ok }) => !ok))
        throw new CommandError(
          'the old password may still open some clusters',
          EXIT.error,
          'Fix these errors with the new password, and run the command again.',
        )
    })
  example(command, 'quorate rotate-password --env production')
}

function formatResult({
  cluster,
  outcome,
  root_users: users,
  api_keys: keys,
}: ClusterResult): string {
  // An intruder may have chosen the names.
  const names = users?.map((user) => JSON.stringify(user)).join(', ')
  const suffix = names === undefined ? '' : `. Users with the root role: ${names}`
  const rest = keys ? `. API keys that still work: ${describeApiKeys(keys)}` : ''
  return `${cluster}: ${printable(outcome + suffix)}${rest}\n`
}

/** Returns the Worker's name. */
function workerOf(globals: Globals, name: string | undefined): string {
  const [url = ''] = endpointUrls(globals)
  const { hostname } = new URL(url)
  const own = workerAt(url) ?? name ?? globals.savedLogin?.service
  if (own === undefined || !/^\w[\w-]*$/.test(own))
    throw usageError(`pass --name, the name of the Worker that serves ${hostname}`)
  if ((name ?? own) !== own) throw usageError(`${hostname} belongs to ${own}, not to ${name}`)
  return own
}
