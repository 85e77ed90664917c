/** `config set`. It must work in an emergency, so it depends only on the fields that it names. */
import { type Client, type Entry, QuorateError } from '@quorate/client'
import { isFieldName, isJson } from '@quorate/client/internal'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { addName } from '../files/items.ts'
import { retype, shellWord } from '../output/shell.ts'
import { printable, warn } from '../output/terminal.ts'
import { usageError } from '../ranges.ts'
import { checkField, isRead, type Rules, requireSchema, withLocal } from './checks.ts'
import { reportSaved } from './report.ts'
import { allowsType, formatProblems, textToJson } from './schemas.ts'
import { checkCommit, commit, type Patch, parseValue, readPublished } from './stored.ts'

interface SetOptions {
  readonly reset?: readonly string[]
  readonly verify?: boolean
  readonly message?: string
}

const NOT_STRINGS = ['true', '1', '[]', '{}'].map((json) => Buffer.from(json))

/** The problems of each rejected field. */
type Problems = ReadonlyMap<string, readonly string[]>

export async function set(
  prefix: string,
  assignments: readonly string[],
  options: SetOptions,
  command: Command,
): Promise<void> {
  const client = await connect(command)
  const { patch, fields, absent } = await readPatch(client, prefix, assignments, options, command)
  const explain = async (error: unknown): Promise<never> => {
    if (isRejection(error)) await rejectFields(client, prefix, patch, new Map(), command)
    throw error
  }
  // An unchanged or absent field is written too, because it may have changed since it was read.
  const revision = await commit(client, prefix, patch, options).catch(explain)
  // The name of a record's entry may be misspelled, so do not report a reset that deletes nothing.
  const changes = new Map([...patch].filter(([name, json]) => json || !absent.has(name)))
  for (const name of patch.keys())
    if (!changes.has(name)) warn(`${printable(prefix + name)} is not set.\n`)
  await reportSaved(command, client, { prefix, fields }, changes, revision)
}

/** Converts assignments to JSON, and reads the fields that they name. Throws if one is invalid. */
async function readPatch(
  client: Client,
  prefix: string,
  assignments: readonly string[],
  { reset = [], verify = true }: SetOptions,
  command: Command,
) {
  const texts = parseAssignments(assignments, reset)
  const [published, { fields, absent }] = await Promise.all([
    readPublished(client, prefix),
    readFields(client, prefix, [...texts.keys()]),
  ])
  const all: Rules = !verify && published.isPublished ? published : await withLocal(published)
  requireSchema(all)
  const patch = new Map<string, Uint8Array | undefined>()
  const problems = new Map<string, string[]>()
  for (const [name, text] of texts) {
    const isLacking = all.local && all.isPublished && !isRead(all, name)
    if (isLacking && isRead(published, name))
      warn(`Using the published schema, because the definition lacks "${name}".\n`)
    const rules = isLacking ? published : all
    const json = text === undefined ? undefined : toJson(rules, name, text, fields.get(name))
    patch.set(name, json)
    const isRetiring = !json && fields.has(name) && !isRead(rules, name)
    if (isRetiring || (!verify && isFieldName(name))) continue
    const found = checkField(rules, name, json, 'entered')
    if (found.length > 0) problems.set(name, found)
  }
  if (problems.size > 0) await rejectFields(client, prefix, patch, problems, command)
  return { patch, fields, absent }
}

/** Returns the text of each field, or undefined for a reset. */
function parseAssignments(assignments: readonly string[], reset: readonly string[]) {
  if (assignments.length + reset.length === 0)
    throw usageError('expected a prefix, and then FIELD=VALUE or --reset, as in: shop/ sale=true')
  const texts = new Map<string, string | undefined>(reset.map((name) => [name, undefined]))
  const names = new Set(reset)
  for (const assignment of assignments) {
    const [, name, text] = /^(.*?)=(.*)$/s.exec(assignment) ?? []
    if (name === undefined) throw usageError(`expected FIELD=VALUE, received "${assignment}"`)
    addName(names, name)
    texts.set(name, text)
  }
  return texts
}

/** Leaves out the fields that the user may not read. */
async function readFields(client: Client, prefix: string, names: readonly string[]) {
  const fields = new Map<string, Entry>()
  const absent = new Set<string>()
  const read = async (name: string) => {
    try {
      const entry = await client.get(prefix + name)
      if (entry) fields.set(name, entry)
      else absent.add(name)
    } catch (error) {
      if (!isRejection(error)) throw error
    }
  }
  await Promise.all(names.filter(isFieldName).map(read))
  return { fields, absent }
}

/**
 * The published schema decides if text is a string, because the cluster enforces it. If it leaves
 * the type open, the validator decides.
 */
function toJson(rules: Rules, name: string, text: string, stored?: Entry) {
  const { schema } = rules
  const field = schema.fields.get(name) ?? schema.others ?? true
  const isOpen = ['string', 'boolean', 'object'].every((type) => allowsType(field, type))
  if (!isOpen) return textToJson(schema, name, text)
  const [json, quoted] = [Buffer.from(text), Buffer.from(JSON.stringify(text))]
  const accepts = (value: Uint8Array) => checkField(rules, name, value, 'entered').length === 0
  if (!accepts(quoted)) return isJson(text) ? json : quoted
  // If the field also takes other types, as a flag does, a typo must not pass as a string.
  const isMixed = NOT_STRINGS.some(accepts)
  const heldString = typeof (parseValue(stored?.value) ?? '') === 'string'
  if (isMixed && (/^\s*["{[]/.test(text) || !heldString)) return json
  return !text.startsWith('"') && accepts(json) ? json : quoted
}

function isRejection(error: unknown): error is QuorateError {
  if (!(error instanceof QuorateError)) return false
  return error.reason === 'invalidValue' || error.code === 'PERMISSION_DENIED'
}

/** Asks the cluster about the fields without a known problem, and throws if any has one. */
async function rejectFields(
  client: Client,
  prefix: string,
  patch: Patch,
  known: Problems,
  command: Command,
): Promise<void> {
  const problems = new Map(known)
  for (const [name, json] of patch) {
    if (problems.has(name)) continue
    await checkCommit(client, prefix, new Map([[name, json]])).catch((error) => {
      if (!isRejection(error)) return
      const field = error.reason === 'invalidValue' ? '' : `${prefix}${name}: `
      problems.set(name, [field + error.message])
    })
  }
  if (problems.size === 0) return
  const retry = `To change only the valid fields, run:\n  ${commandWithout(command, problems)}`
  throw new CommandError(
    formatProblems('invalid values. Nothing was written', [...problems.values()].flat()),
    EXIT.error,
    problems.size < patch.size ? retry : undefined,
  )
}

/** Returns this command without the rejected fields. It keeps the target, and hides secrets. */
function commandWithout(command: Command, rejected: Problems): string {
  const words = retype(command.parent?.parent)
  const names = [...rejected.keys()].map(shellWord)
  const isReset = (i: number) => words[i] === '--reset' && names.includes(words[i + 1] ?? '')
  const isAssignment = (word: string, i: number) =>
    names.some((name) => word.startsWith(`${name}=`)) &&
    !/^(-m|--message)$/.test(words[i - 1] ?? '')
  const kept = words.filter((word, i) => !isReset(i) && !isReset(i - 1) && !isAssignment(word, i))
  return `quorate ${kept.join(' ')}`
}
