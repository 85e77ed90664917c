import { Authenticate } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { clientTo, resolveCredentials } from '../connect.ts'
import { environmentFlag, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { allLogins, loginPath, saveLogin } from '../logins.ts'
import { show, write } from '../output/show.ts'
import { findDeployment, LOCAL, workerAt } from '../project/deployment.ts'
import { usageError } from '../ranges.ts'
import { checkService } from '../target.ts'

export function register(program: Command): void {
  const command = program
    .command('login')
    .argument('[url]', 'URL of the deployment')
    .description(
      prose(`Save the URL and password of an environment's deployment.

Requires --env. Prompts for the password of --user (default: root) and verifies it. The login
belongs to the current project. The password and any --service-token are stored unencrypted, outside
the project, in a file that only you can read.

Without a URL, it lists the saved logins: environment, URL, user and project folder.`),
    )
    .action((address: string | undefined) => {
      const env = environmentFlag(command)
      if (address === undefined && env === undefined) return list(command)
      // A variable must not select the login to overwrite.
      if (address === undefined || !env || env === LOCAL)
        throw usageError('login requires a URL and an environment, such as --env production')
      return logIn(command, address.replace(/\/+$/, ''), env)
    })
  example(
    command,
    'quorate login https://quorate.example.workers.dev --env production',
    'quorate login -w table',
  )
}

async function logIn(command: Command, url: string, env: string): Promise<void> {
  if (!/^https?:\/\/[^@?#]+$/.test(url) || !URL.canParse(url))
    throw usageError('expected a URL without credentials, such as https://quorate.example.com')
  const deployment = findDeployment(env)
  const { key, service = workerAt(url) } = deployment
  checkService(deployment, workerAt(url))
  const { authJwtToken: _, apiKey: _apiKey, user = 'root', ...globals } = globalsOf(command)
  const { clusterName, serviceToken } = globals
  const { username = user, password = '' } = await resolveCredentials({ ...globals, user })
  const cluster = clusterName ?? (url.includes('/clusters/') ? undefined : deployment.cluster)
  const client = await clientTo([url], { ...globals, endpoints: [url] }, { cluster })
  await client.call(Authenticate, { name: username, password })
  saveLogin({ ...key, url, service, clusterName, user: username, password, serviceToken })
  write(`Saved the login in ${loginPath(key)}\nTo use it: quorate ls --env ${env}\n`)
}

function list(command: Command): void {
  const items = allLogins().map(({ env, url, user = '', folder = '' }) => {
    return { env, url, user, project: folder }
  })
  show(command, {
    simple: () => items.map((item) => `${Object.values(item).filter(Boolean).join(', ')}\n`),
    json: () => items,
  })
}
