/** The part of `quorate init` that adds service bindings to an environment. */
import { relative } from 'node:path'
import { CommandError } from '../errors.ts'
import { warn } from '../output/terminal.ts'
import { bindingsOf, DEFAULT_SERVICE, ENTRYPOINT, serviceEntry } from './binding.ts'
import { type Addition, type Config, listAt } from './config.ts'
import { type Environment, environmentNames, environmentOf, workerName } from './environment.ts'

interface ServiceOptions {
  readonly service: string | true | undefined
  readonly appUser: string | undefined
  readonly clusterName: string | undefined
  /** Whether `service` names this environment's deployment, and not that of the top level. */
  readonly isExact: boolean
}

/**
 * Returns the bindings that an environment lacks. They keep the names and props that they have in
 * the first environment that has any, but refer to this environment's own deployment.
 */
export function serviceAdditions(
  config: Config,
  { name, data }: Environment,
  { service, appUser, clusterName, isExact }: ServiceOptions,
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
    if (existing.entrypoint !== ENTRYPOINT || existing.service !== (required ?? existing.service))
      throw bindingConflict(config, binding)
    const title = `The binding ${binding}${name && ` of env.${name}`}`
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

export function bindingConflict({ file }: Config, name: string): CommandError {
  return new CommandError(
    `${relative('', file)} already has a different binding named ${name}`,
    undefined,
    'Rename that binding in the configuration and in your code, then try again.',
  )
}
