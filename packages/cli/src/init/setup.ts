/** Plans everything that an app needs for Quorate. `init` and `create` both apply this plan. */
import { dirname, relative } from 'node:path'
import { bindingsOf } from '../project/binding.ts'
import { type Addition, applyAdditions, type Config, lacksRpc } from '../project/config.ts'
import { LOCAL } from '../project/deployment.ts'
import { environmentNames, environmentOf } from '../project/environment.ts'
import { describeUninherited } from '../project/uninherited.ts'
import { usageError } from '../ranges.ts'
import { type App, readApp } from './app.ts'
import { type Definition, planDefinition } from './definition.ts'
import type { Changes } from './edit.ts'
import { planScripts } from './scripts.ts'
import { type ServiceFlags, serviceAdditions, servicePreviews } from './service.ts'
import { typeEdits } from './types.ts'

export interface SetupFlags extends ServiceFlags {
  /** Whether to write a definition if the app has none. */
  readonly config?: boolean
}

export interface Setup extends Changes {
  readonly app: App
  /** The Wrangler configuration after the edits. */
  readonly config: Config
  /** Undefined if the app uses only the store. */
  readonly definition: Definition | undefined
}

const RPC: Addition = { path: ['compatibility_flags'], entry: 'rpc' }

/**
 * Sets up the top level and every environment, because they all run the same code. The `selected`
 * environments are added if they are missing. If there are any, `flags` apply only to them.
 */
export function planSetup(before: Config, selected: readonly string[], flags: SetupFlags): Setup {
  const invalid = selected.find((name) => name === LOCAL || !/^(\w[\w-]*)?$/.test(name))
  if (invalid !== undefined)
    throw usageError(
      `invalid environment "${invalid}". Use letters, digits, "_" and "-", and not ${LOCAL}.`,
    )
  const existing = environmentNames(before)
  // The selected ones come last, so that the others do not copy their flags.
  const names = [...existing.filter((name) => !selected.includes(name)), ...new Set(selected)]
  const config = names.reduce((current, name) => {
    const isTarget = selected.length === 0 || selected.includes(name)
    const environment = environmentOf(current, name)
    const additions = serviceAdditions(
      current,
      environment,
      isTarget ? flags : {},
      selected.length > 0,
    )
    const placed = [...additions, ...(lacksRpc(environment.data) ? [RPC] : [])].map((item) => ({
      ...item,
      path: environment.pathOf(item.path),
    }))
    return withPreviews(applyAdditions(current, placed), name)
  }, before)

  const app = readApp(dirname(config.file))
  const definition = planDefinition(app, config, flags.config)
  const scripts = planScripts(app, config, definition !== undefined)
  const { file, text: after } = config
  const edits = [
    ...(after === before.text ? [] : [{ file, before: before.text, after }]),
    ...(definition?.edits ?? []),
    ...typeEdits(app, config),
    ...scripts.edits,
  ]
  const lacking = names
    .filter((name) => !existing.includes(name))
    .flatMap((name) => {
      const missing = describeUninherited(config, name)
      return missing ? `env.${name} does not inherit ${missing}. ${addThem(config)}` : []
    })
  const notes = [...(definition?.notes ?? []), ...lacking, ...scripts.notes]
  return { app, config, definition, edits, notes }
}

const addThem = ({ file }: Config) => `Add what it needs to ${relative('', file)}.`

/** Adds what an environment's previews need. Wrangler gives them none of the other bindings. */
function withPreviews(config: Config, name: string): Config {
  const { data, pathOf } = environmentOf(config, name)
  const { services = [], ...others } = Object(data.previews)
  // An environment's own block replaces the top level's, whose other settings it would then lose.
  const isShared =
    Object.keys(others).length > 0 || services.length > bindingsOf({ services }).length
  const inherited = pathOf(['previews'])
  const path = name === '' || isShared ? inherited : ['env', name, 'previews']
  const previews = path.length === inherited.length ? Object(data.previews) : {}
  const additions = servicePreviews(data, previews)
  return applyAdditions(
    config,
    additions.map((item) => ({ ...item, path: [...path, ...item.path] })),
  )
}
