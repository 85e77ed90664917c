/** `config diff` and `config push`, which keep a configuration in a file. */
import { type Client, op, QuorateError } from '@quorate/client'
import type { ConfigWriteOptions } from '@quorate/client/internal'
import type { Command } from 'commander'
import { PrefixSchema } from '../../../../src/schema/index.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { printable, warn } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'
import { checkField, isRead, namesOf, type Rules, requireSchema, withLocal } from './checks.ts'
import { exportSchema } from './export.ts'
import { loadProject, type Project } from './project.ts'
import { type Push, type PushRecord, readPushRecord } from './push-record.ts'
import { previewChanges, reportSaved, showChanges } from './report.ts'
import { formatProblems, MAX_PROBLEMS, problemsOf, rejectInvalid } from './schemas.ts'
import {
  changesOf,
  checkCommit,
  commit,
  type Patch,
  readConfig,
  type StoredConfig,
} from './stored.ts'
import { readValues } from './values-file.ts'

interface PushOptions {
  readonly overwrite?: readonly string[]
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly message?: string
}

/** What a push would do. */
interface Plan {
  readonly project: Project
  readonly config: StoredConfig
  readonly changes: Patch
  /** The changed fields whose stored value no push has written. */
  readonly conflicts: readonly string[]
  readonly recordKey: string
  /** The conditions of the transaction, its update of the push record, and its message. */
  readonly write: ConfigWriteOptions & { readonly message: string | undefined }
}

export async function diff(
  prefix: string,
  file: string | undefined,
  options: PushOptions,
  command: Command,
): Promise<void> {
  const client = await connect(command)
  const plan = await planPush(client, prefix, file, options)
  showPlan(command, plan)
  await rejectConflicts(client, plan)
  if (plan.changes.size === 0) warn('No differences.\n')
  else process.exitCode = EXIT.error
}

export async function push(
  prefix: string,
  file: string | undefined,
  options: PushOptions,
  command: Command,
): Promise<void> {
  const client = await connect(command)
  const plan = await planPush(client, prefix, file, options)
  if (options.dryRun) return dryRun(command, client, plan)
  await rejectConflicts(client, plan)
  if (!options.yes) await confirmPush(plan)
  await writePush(command, client, plan)
}

/** Compares a file with the stored fields and the last push. Throws if the file is invalid. */
async function planPush(
  client: Client,
  prefix: string,
  file: string | undefined,
  { overwrite = [], message }: PushOptions,
): Promise<Plan> {
  const project = await loadProject()
  // An invalid values file is one reason why a definition does not load.
  if (project.file && project.problem)
    throw new CommandError(`Nothing was written, because ${project.problem}`)
  const config = await withLocal(await readConfig(client, prefix), project)
  requireSchema(config)
  const wanted = await readWanted(config, file)
  const record = await readPushRecord(client, prefix)
  const { fields, revision } = config
  const changes = changesOf(config, wanted)
  const conflicts = [...changes.keys()].filter(
    (name) => !record.owns(name, fields.get(name)?.value) && !overwrite.includes(name),
  )
  // The file's value must not expire.
  for (const [name, json] of wanted) if (fields.get(name)?.lease) changes.set(name, json)
  const guard = { stored: fields, revision, scope: [...wanted.keys()] }
  const update = record.update(pushOf(config, wanted, record, overwrite))
  const write = { ...update, guard, message }
  return { project, config, changes, conflicts, recordKey: record.key, write }
}

/** Returns the file's values, and a reset for each other field. Throws if one is invalid. */
async function readWanted(config: StoredConfig & Rules, file: string | undefined): Promise<Patch> {
  const path = file ?? config.local?.valuesFile
  if (path === undefined) throw usageError('without a definition, you must name the file')
  const values = await readValues(path)
  if (values.size === 0)
    throw new CommandError(`Nothing was written, because ${path} has no fields.`)
  // Retired fields stay, because an older version of the app may still read them.
  const read = namesOf(config).filter((name) => isRead(config, name))
  const wanted = new Map([...read, ...values.keys()].map((name) => [name, values.get(name)]))
  rejectInvalid([...wanted].flatMap(([name, json]) => checkField(config, name, json, 'entered')))
  return wanted
}

/** Returns what to record once the `wanted` values are stored. */
function pushOf(
  config: StoredConfig & Rules,
  wanted: Patch,
  record: PushRecord,
  overwrite: readonly string[],
): Push {
  const names = [...wanted.keys(), ...record.names].filter((name) => isRead(config, name))
  const values = new Map(names.map((name) => [name, wanted.get(name)]))
  return { values, owned: [...changesOf(config, values).keys(), ...overwrite] }
}

async function confirmPush({ config, changes }: Plan): Promise<void> {
  if (changes.size === 0) return
  previewChanges(config, changes)
  if (await confirm('Push these changes?')) return
  throw new CommandError(
    'Nothing was written, because the changes were not confirmed.',
    EXIT.error,
    'To push without a confirmation, add --yes.',
  )
}

async function writePush(command: Command, client: Client, plan: Plan): Promise<void> {
  const { config, changes, write } = plan
  const revision = await commit(client, config.prefix, changes, write)
  await reportSaved(command, client, config, changes, revision)
}

function showPlan(command: Command, { config, changes, conflicts }: Plan): void {
  showChanges(command, config, changes, { conflicts })
}

/** Sends the push's transaction in a form that changes nothing, so that the cluster checks it. */
async function dryRun(command: Command, client: Client, plan: Plan): Promise<void> {
  const { config, changes, write } = plan
  showPlan(command, plan)
  await rejectConflicts(client, plan)
  const denial = await denialOf(checkCommit(client, config.prefix, changes, write))
  if (denial) {
    if (!(await isReviewer(client, plan))) throw denial
    warn('You may not push, so this dry run cannot check the permissions of the user who will.\n')
    await checkSchemaLocally(plan)
  }
  if (changes.size === 0) warn('No differences.\n')
}

/** Reports whether the user may write neither the push record nor the changes. */
async function isReviewer(client: Client, { config, changes, recordKey }: Plan): Promise<boolean> {
  const operations = [op.delete(recordKey)]
  if (!(await denialOf(checkCommit(client, config.prefix, new Map(), { operations })))) return false
  return changes.size === 0 || Boolean(await denialOf(checkCommit(client, config.prefix, changes)))
}

/** Checks the changes against the schema that `config publish` will have stored before the push. */
async function checkSchemaLocally({ project, config, changes }: Plan): Promise<void> {
  const { prefix } = config
  const source = project.configs.find(({ definition }) => definition.prefix === prefix)
  const schema = source ? new PrefixSchema((await exportSchema(source)).json) : config.schema
  rejectInvalid(
    [...changes].flatMap(([name, json]) =>
      json ? problemsOf({ prefix, schema }, name, json) : [],
    ),
  )
}

/** Returns the error of a request that lacks permission, and throws any other. */
function denialOf(request: Promise<void>) {
  return request.catch((error) => {
    if (error instanceof QuorateError && error.code === 'PERMISSION_DENIED') return error
    throw error
  })
}

async function rejectConflicts(client: Client, { config, conflicts }: Plan): Promise<void> {
  const { prefix, fields, revision } = config
  if (conflicts.length === 0) return
  const describe = async (name: string, index: number) => {
    const stored = fields.get(name)?.value
    const change = stored ? `set to ${summarizeValue(stored)}` : 'reset'
    const origin = index < MAX_PROBLEMS ? await originOf(client, prefix + name, revision) : ''
    return printable(`${prefix}${name} was ${change}${origin}`)
  }
  const summary = 'Nothing was written, because the file would undo changes that no push has made'
  const flags = conflicts.map((name) => `--overwrite ${shellWord(name)}`)
  throw new CommandError(
    formatProblems(summary, await Promise.all(conflicts.map(describe))),
    EXIT.error,
    `To keep them, put them in the file. To undo them, add: ${flags.join(' ')}`,
  )
}

/** Says who last changed a key, when and why, as far as the history has that. */
async function originOf(client: Client, key: string, maxRevision: bigint): Promise<string> {
  const page = await client.history(key, { maxRevision, limit: 1, keysOnly: true }).catch(() => {})
  const { user, time, message } = page?.revisions[0] ?? {}
  const when = time && ` at ${new Date(time).toISOString().replace(/\.\d+/, '')}`
  return [user && ` by ${user}`, when, message && `: "${message}"`].join('')
}
