/** `config get`. */
import { inspect } from 'node:util'
import type { Client, ConfigDefinition, Entry } from '@quorate/client'
import { choiceOf, Field, fallbacksOf } from '@quorate/client/internal'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { show } from '../output/show.ts'
import { printable, warn } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { hasReason } from '../reason.ts'
import { checkField, isRead, namesOf, type Rules, withLocal } from './checks.ts'
import { loadProject } from './project.ts'
import { normalizeJson, readSchema } from './schemas.ts'
import { defaultOf, parseValue, readConfig, readPublished } from './stored.ts'

interface Row {
  /** Undefined if the app has no value, or if only the definition could tell which. */
  readonly json: Uint8Array | undefined
  readonly note: string
}

export async function get(
  prefix: string | undefined,
  field: string | undefined,
  _: object,
  command: Command,
): Promise<void> {
  const client = await connect(command)
  if (prefix === undefined) return list(client, command)
  if (field !== undefined) return getField(client, prefix, field, command)
  const config = await withLocal(await readConfig(client, prefix))
  if (!config.local && !config.isPublished && config.fields.size === 0) {
    const advice = 'To list the configurations, run "quorate config get".'
    throw new CommandError(`there is no configuration under "${prefix}"`, EXIT.error, advice)
  }
  const rows: (Row & { name: string; text: string })[] = []
  for (const name of namesOf(config)) {
    const row = await rowOf(client, config, name, config.fields.get(name))
    rows.push({ ...row, name, text: row.json ? summarizeValue(normalizeJson(row.json)) : '' })
  }
  show(command, {
    simple: () =>
      rows.map(
        ({ name, text, note }) => `${printable(`${name} = ${text}${note && `  (${note})`}`)}\n`,
      ),
    json: () => Object.fromEntries(rows.map(({ name, json }) => [name, parseValue(json)])),
    rows: () => rows.map(({ name, text, note }) => ({ name, value: text, note })),
  })
}

async function list(client: Client, command: Command): Promise<void> {
  const { prefixes } = await readSchema(client, '')
  const { file, configs, problem } = await loadProject()
  if (file && problem) warn(`Warning: ${problem}.\n`)
  const defined = configs.map(({ definition }) => definition.prefix)
  const rows = [...new Set([...prefixes, ...defined])]
    .sort()
    .map((prefix) => ({ prefix, published: prefixes.includes(prefix) }))
  if (rows.length === 0) warn('No configuration is defined or published.\n')
  show(command, {
    simple: () =>
      rows.map((row) => `${printable(row.prefix)}${row.published ? '' : '  (not published)'}\n`),
    json: () => rows,
  })
}

async function getField(client: Client, prefix: string, name: string, command: Command) {
  const rules = await withLocal(await readPublished(client, prefix))
  const entry = (await client.get(prefix + name)) ?? undefined
  const { json, note } = await rowOf(client, rules, name, entry)
  const value = parseValue(json)
  if (value === undefined) throw new CommandError(`${prefix}${name} has no value (${note})`)
  if (note) warn(`(${note})\n`)
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  show(command, {
    simple: () => `${text}\n`,
    json: () => value,
    rows: () => [{ name, value: text }],
  })
}

async function rowOf(client: Client, rules: Rules, name: string, entry?: Entry): Promise<Row> {
  if (!isRead(rules, name)) return { json: entry?.value, note: 'not in the schema' }
  const [problem] = checkField(rules, name, entry?.value, 'stored')
  if (entry && !problem) return { json: entry.value, note: '' }
  const state = entry
    ? `the stored ${summarizeValue(entry.value)} is invalid: ${problem}`
    : 'not set'
  const definition = rules.local?.definition
  if (problem && definition && !definition.fallback)
    return { json: undefined, note: `the app's reads throw: ${state}` }
  const json = definition
    ? await servedJson(client, definition, name, entry)
    : toJson(entry ? undefined : defaultOf(rules.schema, name))
  if (entry || !json) return { json, note: state }
  return { json, note: problem ? 'not set, so the fallback applies' : 'default' }
}

/** Returns what a new reader serves once it has looked up the field's earlier versions. */
async function servedJson(
  client: Client,
  definition: ConfigDefinition,
  name: string,
  entry: Entry | undefined,
) {
  const keys = client.namespace(definition.prefix)
  const lookUp = async ({ revision }: Entry) => {
    const earlier = await keys.get(name, { revision: revision - 1n }).catch((error) => {
      if (!hasReason(error, 'compacted')) throw error
    })
    return earlier ?? undefined
  }
  const fallback = fallbacksOf(definition).get(name)
  const field = new Field(definition, choiceOf(definition, name, entry), fallback)
  await field.resolve(lookUp)
  return toJson(field.served?.value)
}

/** A transform can return what JSON cannot represent. */
function toJson(value: unknown): Uint8Array | undefined {
  if (value === undefined) return undefined
  const expand = (_: string, item: unknown) =>
    item instanceof Set || item instanceof Map ? [...item] : item
  try {
    return Buffer.from(JSON.stringify(value, expand))
  } catch {
    return Buffer.from(JSON.stringify(inspect(value)))
  }
}
