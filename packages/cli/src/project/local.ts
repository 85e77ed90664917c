/** The local cluster's defaults for the project in the working directory. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ENTRYPOINT } from './binding.ts'
import { configFile, findConfig, listAt } from './config.ts'

/** Returns a folder in Wrangler's state directory, unless `.quorate` already holds a cluster. */
export function defaultDataDir(project = '.'): string {
  const isWranglerState =
    configFile(project) !== undefined && !existsSync(join(project, '.quorate/quorate.json'))
  return isWranglerState ? '.wrangler/state/quorate' : '.quorate'
}

/** Returns the name of the service that the project's Quorate binding refers to, if it has one. */
export function boundService(): string | undefined {
  if (configFile('.') === undefined) return undefined
  const services = listAt(findConfig('.').data, ['services'])
  const service = services.find((entry) => entry?.entrypoint === ENTRYPOINT)?.service
  return typeof service === 'string' ? service : undefined
}

/** Reports whether the project has an embedded cluster and no service binding to Quorate. */
export function embedsCluster(): boolean {
  if (configFile('.') === undefined || boundService() !== undefined) return false
  const objects = listAt(findConfig('.').data, ['durable_objects', 'bindings'])
  return objects.some((entry) => entry?.class_name === 'QuorateMember')
}
