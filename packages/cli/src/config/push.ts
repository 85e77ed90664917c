/** `config diff` and `config push`, which keep a configuration in a file. */
import { type Client, op, QuorateError } from '@quorate/client'
import type { Command } from 'commander'
import { PrefixSchema } from '../../../../src/schema/index.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { printable, warn } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'
import { formatNotes, nameOf } from '../rollout/describe.ts'
import { planTrial, rejectAborted, type TrialOptions, type TrialPlan } from '../rollout/push.ts'
import { attach, checkStart, rollOut } from '../rollout/start.ts'
import { endRollout, ifRunning, readStatus } from '../rollout/state.ts'
import { checkField, isRead, namesOf, requireSchema, withLocal } from './checks.ts'
import { exportSchema } from './export.ts'
import { loadProject } from './project.ts'
import { type Push, readPushRecord } from './push-record.ts'
import { previewChanges, reportSaved, showChanges } from './report.ts'
import { formatProblems, MAX_PROBLEMS, problemsOf, rejectInvalid } from './schemas.ts'
import {
  ConcurrentChange,
  changesOf,
  checkCommit,
  commit,
  type Patch,
  readConfig,
  type StoredConfig,
} from './stored.ts'
import { readValues } from './values-file.ts'

interface PushOptions extends TrialOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly message?: string
}

type Comparison = Awaited<ReturnType<typeof compare>>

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
  const { config, status, values, record, guard } = found
  const running = ifRunning(status.rollout)
  const plan = planTrial(prefix, running, values, found.differences, options)
  const { changes, toAbort, agreed } = plan
  const conflicts = found.conflicts.filter((name) => changes.has(name))
  if (dryRun) showChanges(command, config, changes, { conflicts })
  await rejectConflicts(client, config, conflicts)
  await rejectAborted(client, found, plan, options)
  // An abort cannot be undone if the write then fails.
  if (dryRun || toAbort) await rehearse(command, client, found, plan)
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
    const attempt = { changes, revision: config.revision }
    const update = record.update({ ...pushOf(found, new Map()), attempt })
    await commit(client, prefix, new Map(), { guard, ...update, message })
    const companion = (await readPushRecord(client, prefix)).companion(pushOf(found, changes))
    return rollOut(command, client, config, changes, { companion })
  }
  const revision = await commit(client, prefix, changes, { ...writeOf(found, plan), message })
  await reportSaved(command, client, config, changes, revision)
}

/** Returns what to record once `changes` are stored. */
function pushOf({ config, values, record, overwrite }: Comparison, changes: Patch): Push {
  const names = [...namesOf(config), ...record.names, ...values.keys()]
  const read = names.filter((name) => isRead(config, name))
  const agreed = new Map(read.map((name) => [name, values.get(name)]))
  const different = changesOf(config, agreed)
  for (const name of different.keys()) if (!changes.has(name)) agreed.delete(name)
  const owned = [...different.keys(), ...overwrite].filter((name) => agreed.has(name))
  return { values: agreed, owned }
}

/** Returns the conditions of a push's transaction, and its update of the record. */
function writeOf(found: Comparison, { changes, agreed }: TrialPlan) {
  const { record, values, guard } = found
  const update = record.update(pushOf(found, changes))
  if (!agreed || !update.operations?.length) return { guard, ...update }
  // Once the record changes, the promotion of an earlier push's rollout can no longer update it.
  const fields = agreed.changes.map(({ field }) => [field, values.get(field)] as const)
  const pushed = fields.filter(([name, json]) => record.triedAt(name, json) !== undefined)
  return { guard, ...record.update(pushOf(found, new Map([...changes, ...pushed]))) }
}

/** Sends the push's requests in a form that changes nothing, so that the cluster checks them. */
async function rehearse(command: Command, client: Client, found: Comparison, plan: TrialPlan) {
  const { message, rollout, dryRun } = command.opts<PushOptions>()
  const { project, config, record } = found
  const [{ prefix }, { changes }] = [config, plan]
  const write = { ...writeOf(found, plan), message }
  const denial = await denialOf(checkCommit(client, prefix, changes, write))
  if (rollout && changes.size > 0)
    await denialOf(
      checkStart(command, client, config, plan, record.companion(pushOf(found, changes))),
    )
  if (!denial) return
  // A reviewer may write nothing. The push will run as another user, after `config publish`.
  const isReviewer =
    dryRun &&
    (await denialOf(
      checkCommit(client, prefix, new Map(), { operations: [op.delete(record.key)] }),
    )) &&
    (changes.size === 0 || (await denialOf(checkCommit(client, prefix, changes))))
  if (!isReviewer) throw denial
  warn('You may not push, so this dry run cannot check the permissions of the user who will.\n')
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
  const conflicts = [...differences.keys()].filter((name) => {
    const stored = fields.get(name)
    // A kill switch ends a rollout by writing the value that the field already has.
    const wasStopped =
      stored && stored.revision > (record.triedAt(name, values.get(name)) ?? Infinity)
    return (wasStopped || !record.owns(name, stored?.value)) && !overwrite.includes(name)
  })
  // The file's value must not expire.
  for (const [name, json] of values) if (fields.get(name)?.lease) differences.set(name, json)
  const guard = { stored: fields, revision, scope: [...patch.keys()] }
  // The guard detects a promotion since the fields were read.
  const status = await readStatus(client, prefix)
  return { project, config, status, values, record, differences, conflicts, guard, overwrite }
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
