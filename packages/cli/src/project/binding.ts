/** The service binding from an app's Worker to a Quorate deployment. */
import { DEFAULT_CLUSTER, isName } from '../../../../src/cluster/names.ts'
import { usageError } from '../ranges.ts'
import { type Config, listAt } from './config.ts'

export const ENTRYPOINT = 'QuorateBinding'
export const DEFAULT_SERVICE = 'quorate'
/** The user that `quorate deploy` creates and `quorate init` binds as. */
export const APP_USER = 'app'

/** Returns the service bindings to Quorate in an environment's settings. */
export function bindingsOf(data: Config['data']) {
  return listAt(data, ['services']).filter((entry) => entry?.entrypoint === ENTRYPOINT)
}

/** Reports whether an environment's settings are those of Quorate's own Worker. */
export function hasMembers(data: Config['data']): boolean {
  const objects = listAt(data, ['durable_objects', 'bindings'])
  return objects.some((entry) => entry?.class_name === 'QuorateMember')
}

/** The entry for the `services` list. Throws if the user or cluster name is not valid. */
export function serviceEntry(service: string, user = APP_USER, cluster = DEFAULT_CLUSTER) {
  if (user === 'root' || !/^\w[\w.-]*$/.test(user))
    throw usageError(
      `invalid --app-user "${user}". Use letters, digits, "_", "." and "-", and not root.`,
    )
  if (!isName(cluster))
    throw usageError(`invalid --cluster-name "${cluster}". Use 1 to 63 of a-z, 0-9 and "-".`)
  const props = { user, ...(cluster !== DEFAULT_CLUSTER && { cluster }) }
  return { binding: 'QUORATE', service, entrypoint: ENTRYPOINT, props }
}
