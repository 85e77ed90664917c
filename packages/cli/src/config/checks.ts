/** Checks fields with the app's own validators, or else with the published schema. */
import { createContext, Script } from 'node:vm'
import type { ConfigDefinition, ConfigField, ConfigSchema } from '@quorate/client'
import { isFieldName, schemaOf, validateField } from '@quorate/client/internal'
import { CommandError, EXIT } from '../errors.ts'
import { warn } from '../output/terminal.ts'
import { loadProject, type Project, type ProjectConfig } from './project.ts'
import { problemsOf } from './schemas.ts'
import { isDeclared, needsValue, type Published, type StoredConfig } from './stored.ts'

/** How long a validator may take, in milliseconds. A stored value can make a pattern backtrack. */
const VALIDATOR_MS = 3000
/** The limit for a validator that has timed out before. A record can have many such values. */
const REPEATED_MS = 100
const CALL = new Script('call()')
const context = createContext()

/** What is known about a prefix's fields. */
export interface Rules extends Published {
  readonly local?: ProjectConfig | undefined
}

/** Returns the project's configuration for a prefix, with a time limit on its validators. */
export function configFor(project: Project, prefix: string): ProjectConfig | undefined {
  const config = project.configs.find(({ definition }) => definition.prefix === prefix)
  return config && { ...config, definition: withTimeLimits(config.definition) }
}

/** Adds the project's definition to a configuration. Says why if there is none. */
export async function withLocal<T extends Published>(config: T, loaded?: Project) {
  const project = loaded ?? (await loadProject())
  const local = configFor(project, config.prefix)
  const reason = project.problem ?? `${project.file} does not define "${config.prefix}"`
  const using = config.isPublished ? 'Using the published schema' : 'No definition is in use'
  if (!local) warn(`${using}, because ${reason}.\n`)
  return { ...config, local }
}

/** Throws if nothing describes the prefix, which is usually misspelled then. */
export function requireSchema({ prefix, isPublished, local }: Rules): void {
  if (isPublished || local) return
  throw new CommandError(
    `Nothing was written, because "${prefix}" has no definition and no published schema that you may read.`,
    EXIT.error,
    'To list the configurations, run "quorate config get". To write JSON without a schema, use "quorate put".',
  )
}

/** Reports whether the app reads a field. Other stored fields are retired. */
export function isRead({ local, schema }: Rules, name: string): boolean {
  return local ? schemaOf(local.definition, name) !== undefined : isDeclared(schema, name)
}

/** Returns the declared fields in order, followed by the other stored ones. */
export function namesOf({ local, schema, fields }: Rules & StoredConfig): string[] {
  const declared = local ? Object.keys(local.definition.fields) : schema.fields.keys()
  return [...new Set([...declared, ...fields.keys()])]
}

/**
 * Returns what is wrong with a field's value, or with its absence. The patterns of a published
 * schema run only on what the user has entered.
 */
export function checkField(
  rules: Rules,
  name: string,
  json: Uint8Array | undefined,
  source: 'entered' | 'stored',
): string[] {
  const { prefix, schema, local } = rules
  if (!isFieldName(name))
    return [`${prefix}${name}: the name of a field cannot be empty or contain "/"`]
  if (local) return validatorProblems(local.definition, name, json)
  if (json || !isDeclared(schema, name))
    return problemsOf(rules, name, json ?? new Uint8Array(), source)
  const missing = `${prefix}${name}: the field is required, and has no default`
  return needsValue(schema, name) ? [missing] : []
}

/** Returns the problems of the stored fields that the app reads, or of those in `names`. */
export function checkStoredFields(config: Rules & StoredConfig, names = namesOf(config)) {
  return names
    .filter((name) => isRead(config, name))
    .flatMap((name) => checkField(config, name, config.fields.get(name)?.value, 'stored'))
}

function validatorProblems(definition: ConfigDefinition, name: string, json?: Uint8Array) {
  const { issues = [] } = validateField(definition, name, json)
  return issues.map(({ path, message }) => `${definition.prefix}${path.join('.')}: ${message}`)
}

function withTimeLimits(definition: ConfigDefinition): ConfigDefinition {
  const limit = (field: ConfigField): ConfigField => {
    if ('~standard' in field) return withTimeLimit(field)
    const [schema, ...operator] = field
    return [withTimeLimit(schema), ...operator]
  }
  const fields = Object.entries(definition.fields).map(([name, field]) => [name, limit(field)])
  const entries = definition.entries && withTimeLimit(definition.entries)
  return { ...definition, fields: Object.fromEntries(fields), entries }
}

function withTimeLimit({ '~standard': standard }: ConfigSchema): ConfigSchema {
  const late = { issues: [{ message: 'the validator did not finish in time' }] }
  let timeout = VALIDATOR_MS
  const validate = (value: unknown) => {
    try {
      context.call = () => standard.validate(value)
      return CALL.runInContext(context, { timeout })
    } catch (error) {
      if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      timeout = REPEATED_MS
      return late
    }
  }
  return { '~standard': { validate } }
}
