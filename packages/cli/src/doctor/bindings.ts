/**
 * Checks an app's service bindings to Quorate, first in the configuration and then against the
 * cluster.
 */

import { QuorateError } from '@quorate/client'
import { AuthStatus, RoleGet, UserGet } from '@quorate/client/rpc'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { validateProps } from '../../../../src/worker/binding/props.ts'
import { clientTo, endpointUrls } from '../connect.ts'
import type { Globals } from '../globals.ts'
import { APP_USER, DEFAULT_SERVICE, ENTRYPOINT } from '../project/binding.ts'
import { type Config, listAt } from '../project/config.ts'
import { hasReason } from '../reason.ts'
import { type Finding, failure, warning } from './finding.ts'

interface Binding {
  /** The binding's name in messages, such as `the binding QUORATE`. */
  readonly title: string
  readonly service: unknown
  readonly entrypoint: unknown
  readonly props: unknown
}

/** The deployment that `--endpoints` points to. */
export interface Deployment {
  readonly globals: Globals
  /**
   * Whether the deployment rejects unauthenticated calls. Undefined if it is unreachable or is not
   * Quorate.
   */
  readonly needsUser: boolean | undefined
}

/** Returns the bindings in an environment's settings that are meant for Quorate. */
export function bindingsIn(data: Config['data'], suffix = ''): Binding[] {
  return listAt(data, ['services'])
    .filter(({ service, entrypoint }) => entrypoint === ENTRYPOINT || service === DEFAULT_SERVICE)
    .map(({ binding, service, entrypoint, props = {} }) => {
      return { title: `the binding ${binding}${suffix}`, service, entrypoint, props }
    })
}

/** Returns the errors in a binding that can be found without calling the cluster. */
export function bindingFindings({ title, entrypoint, props }: Binding): Finding[] {
  if (entrypoint !== ENTRYPOINT)
    return [
      failure(
        `${title} uses the public HTTP entry point of Quorate`,
        `Give it entrypoint = "${ENTRYPOINT}".`,
      ),
    ]
  const problem = validateProps(props)
  if (problem === null) return []
  return [failure(`${title} has invalid props: ${problem}`, 'Correct them, or every call fails.')]
}

/**
 * Checks that the deployment accepts the binding's user. The binding must have passed the other
 * checks.
 */
export async function userFindings(binding: Binding, deployment: Deployment): Promise<Finding[]> {
  const { title, service, props } = binding
  const { user, cluster = DEFAULT_CLUSTER } = props as { user?: string; cluster?: string }
  const { globals } = deployment
  const urls = endpointUrls(globals)
  const [, worker = service] = /\/\/([^.]+)\.[^.]+\.workers\.dev\b/.exec(urls[0] ?? '') ?? []
  const needsUser = worker === service ? deployment.needsUser : undefined
  if (!user) {
    const advice = `Add props.user = "${APP_USER}", the user that quorate deploy creates.`
    return needsUser
      ? [failure(`${title} has no props.user, so this deployment rejects all its calls`, advice)]
      : [warning(`${title} has no props.user, which a deployment with a password needs`, advice)]
  }
  if (needsUser === undefined) return []
  const client = await clientTo(urls, globals, { cluster })
  const create = `quorate --endpoints ${urls[0]} --cluster-name ${cluster} --password <password> deploy --name ${service} --app-user ${user}`
  try {
    if (!needsUser && !(await client.call(AuthStatus, {})).enabled) return []
    const { roles } = await client.call(UserGet, { name: user })
    if (roles.includes('root'))
      return [warning(`${title} acts as ${user}, who is an administrator`, 'Use a non-root user.')]
    for (const role of roles) if ((await client.call(RoleGet, { role })).perm.length > 0) return []
    return [
      failure(
        `${title} acts as the user ${user}, who has no permissions`,
        'Grant some with quorate user grant-role and quorate role grant-permission.',
      ),
    ]
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    if (hasReason(error, 'userNotFound'))
      return [failure(`${title} acts as the user ${user}, who does not exist`, `Run: ${create}`)]
    return [
      warning(
        `cannot check the user ${user} of ${title}: ${error.message}`,
        `Check that the cluster ${cluster} exists, and run this with --user root.`,
      ),
    ]
  }
}
