/** Finds the bindings and variables of the top level that an environment does not have. */
import { ENTRYPOINT } from './binding.ts'
import type { Config } from './config.ts'
import { environmentOf, NOT_INHERITED } from './environment.ts'

/** Returns a text such as `DB (d1_databases), MODE (vars)`. It is empty if nothing is missing. */
export function describeUninherited(config: Config, environment: string): string {
  const { data } = environmentOf(config, environment)
  // An environment may provide the same name through another kind of binding.
  const own = NOT_INHERITED.flatMap((setting) => namesIn(setting, data[setting]))
  return NOT_INHERITED.flatMap((setting) =>
    namesIn(setting, config.data[setting])
      .filter((name) => !own.includes(name))
      .map((name) => `${name} (${setting})`),
  ).join(', ')
}

/** Returns the names that a setting gives the Worker's code, without Quorate's own. */
function namesIn(setting: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  if (setting === 'vars' || setting === 'define')
    return Object.keys(value).filter((name) => !/^QUORATE_(ENVIRONMENT|KEEP_WARM)$/.test(name))
  const { binding, name = binding, entrypoint, class_name } = Object(value)
  if (entrypoint === ENTRYPOINT || class_name === 'QuorateMember') return []
  return name ? [binding ?? name] : Object.values(value).flatMap((part) => namesIn(setting, part))
}
