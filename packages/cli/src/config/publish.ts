/** `config publish`. */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { type Client, QuorateError } from '@quorate/client'
import { MAX_TXN_OPS } from '@quorate/client/internal'
import { Txn } from '@quorate/client/rpc'
import type { Command } from 'commander'
import {
  describeSchema,
  type JSONSchema,
  type PrefixSchema,
  SCHEMA_KEY_PREFIX,
  SchemaError,
} from '../../../../src/schema/index.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT, fileError } from '../errors.ts'
import { suggest } from '../output/shell.ts'
import { show } from '../output/show.ts'
import { printable, warn } from '../output/terminal.ts'
import { parseKeyRange, usageError } from '../ranges.ts'
import { useTarget } from '../target.ts'
import { checkStoredFields, configFor, type Rules } from './checks.ts'
import { type ExportedSchema, exportSchema } from './export.ts'
import { loadProject } from './project.ts'
import { commandAfterDashes, planRelease } from './release.ts'
import { formatProblems, parseSchema } from './schemas.ts'
import {
  checkPrefix,
  isDeclared,
  needsValue,
  parseValue,
  readConfig,
  type StoredConfig,
} from './stored.ts'
import { seed } from './sync.ts'

/** How often to check the stored values if other clients keep changing them. */
const ATTEMPTS = 5

const HOW_TO_PROCEED = `Change them with "quorate config set", or relax the schema.
To change a field's type, add a field with a new name. Or publish and deploy a union of both types, set the new value, and then remove the old type.`

interface Options {
  readonly dryRun?: boolean
  readonly message?: string
}

type Source = ExportedSchema & Pick<Rules, 'prefix' | 'local'>

export async function publish(
  _prefix: unknown,
  _file: unknown,
  options: Options,
  command: Command,
): Promise<void> {
  const next = commandAfterDashes(command)
  const [prefix, file, extra] = command.args.slice(0, command.args.length - next.length)
  if (extra !== undefined) throw usageError(`unexpected "${extra}". Put "--" before a command.`)
  if (prefix !== undefined) checkPrefix(prefix)
  const release = next.length > 0 ? planRelease(command, next) : undefined
  if (!release?.isDryRun) await useTarget(command, release?.deployment)
  const sources =
    file === undefined ? await fromProject(prefix) : [await fromFile(prefix ?? '', file)]
  if (release?.isDryRun) {
    for (const source of sources) checkedSchema(source)
    warn('The definitions are valid. Nothing was published, because this is a dry run.\n')
  } else
    await publishAll(command, sources, options).catch((error) => {
      // An outage of the cluster must not keep a fix from reaching the app.
      if (release && error instanceof QuorateError)
        warn(`The app was not deployed. To deploy without publishing, run: ${release.byItself}\n`)
      throw error
    })
  if (release && !options.dryRun) process.exitCode = await release.run()
}

async function publishAll(
  command: Command,
  sources: readonly Source[],
  options: Options,
): Promise<void> {
  const client = await connect(command)
  // Check the later schemas too before the first is published.
  for (const source of sources.slice(1)) await publishOne(client, source, { dryRun: true })
  // The values come first, because a retry would not find the configuration new after its schema.
  if (!options.dryRun) for (const source of sources) await seedIfNew(client, source)
  const total = { changed: false, changes: [] as string[] }
  const outcome = options.dryRun ? 'can be published' : 'is now published'
  for (const source of sources) {
    const { changes, warnings } = await publishOne(client, source, options)
    for (const line of [...source.warnings, ...warnings]) warn(`Warning: ${printable(line)}\n`)
    warn(`The schema of ${source.prefix} ${changes ? outcome : 'is unchanged'}.\n`)
    total.changed ||= changes !== null
    total.changes.push(...(changes ?? []))
  }
  show(command, {
    simple: () => total.changes.map((line) => `${printable(line)}\n`),
    json: () => total,
  })
}

/** Applies the values file, unless the cluster has the configuration's schema or any field. */
async function seedIfNew(client: Client, source: Source): Promise<void> {
  const { prefix, local } = source
  if (!local || !existsSync(local.valuesFile)) return
  const { published, fields } = await readConfig(client, prefix)
  if (published.revision !== 0n || fields.size > 0) return
  checkedSchema(source)
  await seed(client, local)
}

function checkedSchema({ prefix, json }: Source): PrefixSchema {
  const schema = parseSchema(json)
  if (schema instanceof SchemaError)
    throw new CommandError(`invalid schema for ${prefix}: ${schema.message}`, EXIT.badInput)
  return schema
}

async function fromProject(only: string | undefined): Promise<Source[]> {
  const project = await loadProject()
  const sources: Source[] = []
  for (const config of project.configs) {
    const { prefix } = config.definition
    const local = configFor(project, prefix)
    if (!local || (only ?? prefix) !== prefix) continue
    sources.push({ ...(await exportSchema(config)), prefix, local })
  }
  if (sources.length > 0) return sources
  const reason = project.problem ?? `${project.file} does not define "${only}"`
  const advice = project.file
    ? undefined
    : 'Add one with "quorate init --config". An app that only uses the store can remove "quorate config publish --" from its deploy script.'
  throw new CommandError(`Nothing was published, because ${reason}.`, undefined, advice)
}

async function fromFile(prefix: string, file: string): Promise<Source> {
  const schema = parseValue(
    await readFile(file).catch((error) => Promise.reject(fileError(file, error))),
  )
  if (schema === undefined)
    throw usageError(`${file} is not JSON. To publish from quorate.config.ts, omit the file`)
  return { prefix, json: Buffer.from(JSON.stringify(schema)), warnings: [] }
}

/** `changes` has a line for each field that changes, or is null if the schema is unchanged. */
async function publishOne(client: Client, source: Source, { dryRun, message }: Options) {
  const { prefix, json, local } = source
  const schema = checkedSchema(source)
  const key = Buffer.from(SCHEMA_KEY_PREFIX + prefix)
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const config = await readConfig(client, prefix)
    // A new refinement can reject a stored value without changing the JSON Schema.
    const warnings = checkStored({ ...config, schema }, local)
    if (Buffer.compare(config.published.json, json) === 0) return { changes: null, warnings }
    if (!dryRun) {
      const { succeeded } = await client
        .call(Txn, {
          compare: noPutSince(config, schema),
          success: [{ request_put: { key, value: json } }],
          quorate_message: message,
        })
        .catch((error) => {
          if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
          throw new CommandError(
            `The schema was not published, because you may not write ${key}.`,
            EXIT.error,
            'Publish as root, or grant write permission on that key.',
          )
        })
      if (!succeeded) continue
    }
    const old = config.isPublished ? config.schema : undefined
    return { changes: describeChanges(prefix, old, schema), warnings }
  }
  throw new CommandError(
    `The schema was not published, because the keys under ${prefix} keep changing.`,
  )
}

/** Returns comparisons that fail if a field that gets a new schema was put since it was checked. */
function noPutSince({ prefix, revision, schema: old }: StoredConfig, next: PrefixSchema) {
  const keys = [...next.fields]
    .filter(([name, field]) => !isDeepStrictEqual(field, old.fields.get(name)))
    .map(([name]) => ({ key: Buffer.from(prefix + name) }))
  const all = parseKeyRange(prefix, undefined, { prefix: true })
  const noPut = { target: 'MOD', result: 'LESS', mod_revision: revision + 1n } as const
  const ranges = next.others || keys.length > MAX_TXN_OPS ? [all] : keys
  return ranges.map((range) => ({ ...range, ...noPut }))
}

/** Throws if the app could not read the stored values. Otherwise, returns warnings. */
function checkStored(config: StoredConfig, local: Rules['local']): string[] {
  const { prefix, schema, fields } = config
  const names = [...fields.keys()]
  const missing = schema.required.filter((name) => needsValue(schema, name) && !fields.has(name))
  const mismatches = checkStoredFields(config, names)
  // The app's validator decides. The export lacks its refinements, and can also be stricter.
  const problems = local ? checkStoredFields({ ...config, local }, names) : mismatches
  if (problems.length > 0)
    throw new CommandError(
      formatProblems('the schema rejects stored values, so it was not published', problems),
      EXIT.error,
      HOW_TO_PROCEED,
    )
  const retired = names.filter((name) => !isDeclared(schema, name))
  return [
    ...mismatches.map(
      (line) => `${line}. The app accepts this value, but it cannot be written again.`,
    ),
    // The cluster rejects a value for a new field until the schema is published.
    ...missing.map(
      (name) => `${prefix}${name} has no value and no default. Set it before you deploy.`,
    ),
    ...retired.map(
      (name) =>
        `${prefix}${name} is stored, but no longer declared. When no app reads it, run: ${suggest(`config set ${prefix} --reset ${name}`)}`,
    ),
  ]
}

function describeChanges(
  prefix: string,
  old: PrefixSchema | undefined,
  next: PrefixSchema,
): string[] {
  const fieldsOf = (schema?: PrefixSchema) =>
    new Map([...(schema?.fields ?? []), ...(schema?.others ? [['*', schema.others] as const] : [])])
  const [before, after] = [fieldsOf(old), fieldsOf(next)]
  return [...new Set([...after.keys(), ...before.keys()])].flatMap((name) => {
    const [from, to] = [before.get(name), after.get(name)]
    if (to === undefined) return `- ${prefix}${name}`
    if (from === undefined) return `+ ${prefix}${name}  ${describeField(to)}`
    if (isDeepStrictEqual(from, to)) return []
    const was =
      describeField(from) === describeField(to) ? 'details changed' : `was ${describeField(from)}`
    return `~ ${prefix}${name}  ${describeField(to)} (${was})`
  })
}

function describeField(field: JSONSchema): string {
  const value = JSON.stringify(Object(field).default)
  return describeSchema(field) + (value === undefined ? '' : `, default ${value}`)
}
