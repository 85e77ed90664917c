/** `config pull`, `config diff` and `config push`, which keep a configuration in a file. */
import type { Client } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { printable, warn } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'
import { formatNotes, nameOf } from '../rollout/describe.ts'
import { planTrial, rejectAborted, type TrialOptions } from '../rollout/push.ts'
import { attach, rollOut } from '../rollout/start.ts'
import { endRollout, ifRunning, readStatus } from '../rollout/state.ts'
import {
  checkField,
  checkStoredFields,
  isRead,
  namesOf,
  requireSchema,
  withLocal,
} from './checks.ts'
import { loadProject } from './project.ts'
import { readPushRecord } from './push-record.ts'
import { previewChanges, reportSaved, showChanges } from './report.ts'
import { formatProblems, MAX_PROBLEMS, rejectInvalid } from './schemas.ts'
import { ConcurrentChange, changesOf, commit, readConfig, type StoredConfig } from './stored.ts'
import { needsTag, readValues, writeValues } from './values-file.ts'

interface PushOptions extends TrialOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly message?: string
}

const NOT_PLAIN =
  'a values file cannot hold a number above 2^53, or an object that has only $text or $base64'

export async function pull(prefix: string, file: string | undefined, _: object, command: Command) {
  const project = await loadProject()
  if (file === undefined && project.file && project.problem)
    throw new CommandError(
      `Nothing was written, because ${project.problem}`,
      EXIT.error,
      'Name the file to write after the prefix, or pass - to print the values.',
    )
  const config = await withLocal(await readConfig(await connect(command), prefix), project)
  const fields = [...config.fields].filter(([name]) => isRead(config, name))
  const values = new Map(fields.map(([name, { value }]) => [name, value]))
  if (values.size === 0)
    throw new CommandError(`Nothing was written, because no field is stored under "${prefix}".`)
  const path = file ?? config.local?.valuesFile ?? '-'
  // The file is the base of the fallback, and the app cannot start with an invalid one.
  const problems = checkStoredFields(config)
  for (const [name, json] of values)
    if (config.local && problems.length === 0 && needsTag(json))
      problems.push(`${prefix}${name}: ${NOT_PLAIN}`)
  const summary = formatProblems('these stored fields are invalid', problems)
  if (problems.length > 0 && path !== '-') {
    const advice = 'Fix them with "quorate config set", or pass - as the file to print the values.'
    throw new CommandError(`Nothing was written, because ${summary}`, EXIT.error, advice)
  }
  if (problems.length > 0) warn(`Warning: ${summary}\n`)
  await writeValues(path, values)
  if (path !== '-') warn(`Wrote ${path}.\n`)
}

export async function diff(
  prefix: string,
  file: string | undefined,
  options: PushOptions,
  command: Command,
): Promise<void> {
  const client = await connect(command)
  const { config, status, differences, conflicts } = await compare(client, prefix, file, options)
  showChanges(command, config, differences, { conflicts })
  warn(formatNotes(prefix, status))
  await rejectConflicts(client, config, conflicts)
  if (differences.size === 0) warn('No differences.\n')
  else process.exitCode = EXIT.error
}

export async function push(
  prefix: string,
  file: string | undefined,
  options: PushOptions,
  command: Command,
): Promise<void> {
  const { message, rollout, dryRun } = options
  const client = await connect(command)
  const found = await compare(client, prefix, file, options)
  const { config, status, values, record } = found
  const running = ifRunning(status.rollout)
  const plan = planTrial(prefix, running, values, found.differences, options)
  const { changes, toAbort, agreed } = plan
  const conflicts = found.conflicts.filter((name) => changes.has(name))
  if (dryRun) showChanges(command, config, changes, { conflicts })
  await rejectConflicts(client, config, conflicts)
  if (status.rollout && !rollout) await rejectAborted(client, config, plan, options)
  if (running && !toAbort) warn(`This push leaves the fields of ${nameOf(running)} to it.\n`)
  if (dryRun) {
    if (toAbort) warn(`This would end ${nameOf(toAbort)}.\n`)
    return warn(changes.size === 0 ? 'No differences.\n' : '')
  }
  if (rollout || !options.yes) previewChanges(config, changes)
  const question = rollout ? 'Roll out these changes?' : 'Push these changes?'
  if (changes.size > 0 && !options.yes && !(await confirm(question)))
    throw new CommandError(
      'Nothing was written, because the changes were not confirmed.',
      EXIT.error,
      'To push without a confirmation, add --yes.',
    )
  if (toAbort) {
    const { state } = await endRollout(client, prefix, toAbort, { promote: false, message })
    if (state === 'PROMOTED') throw new ConcurrentChange()
  }
  if (rollout && agreed) return attach(command, client, prefix, agreed)
  if (rollout && changes.size > 0) {
    if (toAbort) warn(`Ended ${nameOf(toAbort)}.\n`)
    return rollOut(command, client, config, changes, { companion: record.companion(values) })
  }
  // If only the rollout is left to do, its promotion records the push, and its abort does not.
  const update = running && !toAbort && changes.size === 0 ? {} : record.update(values)
  const revision = await commit(client, prefix, changes, { guard: found.guard, ...update, message })
  await reportSaved(command, client, config, changes, revision)
}

/** Compares a file with the stored fields and the last push. Throws if the file is invalid. */
async function compare(
  client: Client,
  prefix: string,
  file: string | undefined,
  { overwrite = [] }: PushOptions,
) {
  const project = await loadProject()
  // An invalid values file is one reason why a definition does not load.
  if (project.file && project.problem)
    throw new CommandError(`Nothing was written, because ${project.problem}`)
  const config = await withLocal(await readConfig(client, prefix), project)
  requireSchema(config)
  const path = file ?? config.local?.valuesFile
  if (path === undefined) throw usageError('without a definition, you must name the file')
  const values = await readValues(path)
  if (values.size === 0)
    throw new CommandError(`Nothing was written, because ${path} has no fields.`)
  // Retired fields stay, because an older version of the app may still read them.
  const read = namesOf(config).filter((name) => isRead(config, name))
  const patch = new Map([...read, ...values.keys()].map((name) => [name, values.get(name)]))
  const checks = Array.from(patch, ([name, json]) => checkField(config, name, json, 'entered'))
  rejectInvalid(checks.flat())
  const record = await readPushRecord(client, prefix)
  const { fields, revision } = config
  const differences = changesOf(config, patch)
  const conflicts = [...differences.keys()].filter(
    (name) => !record.matches(name, fields.get(name)?.value) && !overwrite.includes(name),
  )
  // The file's value must not expire.
  for (const [name, json] of values) if (fields.get(name)?.lease) differences.set(name, json)
  const guard = { stored: fields, revision, scope: [...patch.keys()] }
  // The guard detects a promotion since the fields were read.
  const status = await readStatus(client, prefix)
  return { config, status, values, record, differences, conflicts, guard }
}

async function rejectConflicts(
  client: Client,
  { prefix, fields, revision }: StoredConfig,
  conflicts: readonly string[],
): Promise<void> {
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
