/** The part of the setup that adds service bindings to an environment. */
import { relative } from 'node:path'
import { CommandError } from '../errors.ts'
import { warn } from '../output/terminal.ts'
import {
  APP_USER,
  bindingsOf,
  DEFAULT_SERVICE,
  ENTRYPOINT,
  serviceEntry,
} from '../project/binding.ts'
import { type Addition, type Config, listAt } from '../project/config.ts'
import {
  type Environment,
  environmentNames,
  environmentOf,
  workerName,
} from '../project/environment.ts'

export interface ServiceFlags {
  readonly service?: string | true | undefined
  readonly appUser?: string | undefined
  readonly clusterName?: string | undefined
}

/**
 * Returns the bindings that an environment lacks. They keep the names and props that they have in
 * the first environment that has any, but refer to this environment's own deployment. If `isExact`,
 * `service` names that deployment, and not the top level's.
 */
export function serviceAdditions(
  config: Config,
  { name, data }: Environment,
  { service, appUser, clusterName }: ServiceFlags,
  isExact: boolean,
): Addition[] {
  const named = typeof service === 'string' ? service : undefined
  const required = isExact || name === '' ? named : undefined
  const base = named ?? String(bindingsOf(config.data)[0]?.service ?? DEFAULT_SERVICE)
  const fresh = serviceEntry(required ?? workerName(base, name), appUser, clusterName)
  const models = environmentNames(config)
    .map((other) => bindingsOf(environmentOf(config, other).data))
    .find((bindings) => bindings.length > 0)
  return (models ?? [fresh]).flatMap((model) => {
    const binding = String(model.binding)
    const path = ['services']
    const existing = listAt(data, path).find((entry) => entry.binding === binding)
    if (existing === undefined) {
      const flags = {
        ...(appUser && { user: appUser }),
        ...(clusterName && { cluster: clusterName }),
      }
      const props = { ...fresh.props, ...Object(model.props), ...(models && flags) }
      return [{ path, entry: { ...fresh, binding, props } }]
    }
    if (existing.entrypoint !== ENTRYPOINT) throw bindingConflict(config, binding)
    const title = `The binding ${binding}${name && ` of env.${name}`}`
    if (required !== undefined && existing.service !== required)
      throw new CommandError(
        `${title} already exists, and refers to ${existing.service}.`,
        undefined,
        `Set its service to "${required}" in ${relative('', config.file)}, also under previews.`,
      )
    const { user } = Object(existing.props)
    if (appUser !== undefined && user !== appUser)
      throw new CommandError(
        `${title} already exists, and does not act as the user ${appUser}.`,
        undefined,
        `Set props.user = "${appUser}" in ${relative('', config.file)}.`,
      )
    if (!user)
      warn(
        `${title} has no props.user, which a deployment with a password needs. Add props.user = "${fresh.props.user}" to it.\n`,
      )
    return []
  })
}

/** Returns a read-only copy of each binding in `data` that `previews` lacks. */
export function servicePreviews(data: Config['data'], previews: Config['data']): Addition[] {
  const path = ['services']
  return bindingsOf(data)
    .filter(({ binding }) => !listAt(previews, path).some((entry) => entry.binding === binding))
    .map(({ binding, service, props }) => {
      const entry = { binding: String(binding), service: String(service), entrypoint: ENTRYPOINT }
      return {
        path,
        entry: { ...entry, props: { user: APP_USER, ...Object(props), readOnly: true } },
      }
    })
}

function bindingConflict({ file }: Config, name: string): CommandError {
  return new CommandError(
    `${relative('', file)} already has a different binding named ${name}`,
    undefined,
    'Rename that binding in the configuration and in your code, then try again.',
  )
}
