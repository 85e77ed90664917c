/** The `--rollout` option of `config set` and `config push`. */
import { type Client, QuorateError } from '@quorate/client'
import { type Input, type KeyValue, type Rollout, StartRollout } from '@quorate/client/rpc'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { DEFAULTS, SIGNALS } from '../../../../src/rollout/index.ts'
import { ConcurrentChange, type Patch, type StoredConfig } from '../config/stored.ts'
import { CommandError, EXIT } from '../errors.ts'
import { parseDuration } from '../globals.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { warn } from '../output/terminal.ts'
import { usageError } from '../ranges.ts'
import { hasReason } from '../reason.ts'
import { interruptSignal } from '../signals.ts'
import { nameOf } from './describe.ts'
import { follow, howToContinue, printJson } from './follow.ts'
import { explainUnsupported, type RolloutId } from './state.ts'

export interface RolloutOptions {
  readonly rollout?: boolean
  readonly stages?: readonly number[]
  /** In seconds, like `deadline`. */
  readonly bake?: number
  readonly deadline?: number
  readonly minUsers?: number
  readonly ignore?: readonly string[]
  readonly detach?: boolean
  readonly message?: string
}

export function jsonOption(): Option {
  return new Option('--json', "print a rollout's progress and result as lines of JSON")
}

export function addRolloutOptions(command: Command): Command {
  const { stages, bakeMs, durationMs, minUsers } = DEFAULTS
  const option = (flags: string, text: string, parse: (text: string) => unknown) =>
    new Option(flags, text).argParser(parse)
  const options = [
    option('--stages <percentages>', `share of users at each stage (default: ${stages})`, (text) =>
      text.split(',').map((item) => parseCount(item.replace(/%$/, ''))),
    ),
    option('--bake <time>', `least time for each stage (default: ${bakeMs / 60e3}m)`, parseSeconds),
    option('--deadline <time>', `when to give up (default: ${durationMs / 3600e3}h)`, parseSeconds),
    option('--min-users <n>', `users that each group needs (default: ${minUsers})`, parseCount),
    new Option(
      '--ignore <signals>',
      `what does not count as harm: ${SIGNALS.join(', ')}`,
    ).argParser((text, before: string[] = []) => [...before, ...text.split(',')]),
    new Option('--detach', 'exit once the rollout has started').conflicts('settle'),
    jsonOption(),
  ]
  command.optionsGroup('Rollout options:')
  command.option('--rollout', 'try the change on some users first (experimental)')
  for (const each of options) command.addOption(each)
  // Without this check, a forgotten --rollout would apply the change to all users at once.
  return command.hook('preAction', () => {
    const stray = options.find((each) => command.getOptionValue(each.attributeName()) !== undefined)
    if (stray && !command.opts().rollout) throw usageError(`${stray.long} requires --rollout`)
  })
}

/** The cluster takes 0 to mean the default. */
function parseCount(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.')
  return Number(text)
}

function parseSeconds(text: string): number {
  const seconds = parseDuration(text) / 1000
  if (seconds >= 1 && seconds < 2 ** 32) return Math.ceil(seconds)
  throw new InvalidArgumentError('Expected a duration of at least 1s.')
}

export function alreadyRunning(prefix: string, rollout: Rollout): CommandError {
  const message = `Nothing was written, because ${nameOf(rollout)} is still running.`
  return new CommandError(message, EXIT.error, howToContinue(prefix))
}

type Before = Pick<StoredConfig, 'prefix' | 'fields'>

function requestOf(command: Command, before: Before, changes: Patch, push?: object) {
  const { prefix, fields } = before
  const { message, stages, bake, deadline, minUsers, ignore } = command.opts<RolloutOptions>()
  return {
    ...{ prefix: Buffer.from(prefix), message, stages, ignore, min_users: minUsers },
    ...{ bake_seconds: bake, deadline_seconds: deadline, guarded: push !== undefined, ...push },
    changes: Array.from(changes, ([field, value]) => ({
      field,
      value,
      mod_revision: fields.get(field)?.revision,
    })),
  }
}

/** Throws if the cluster would reject the rollout of a push. It starts nothing. */
export async function checkStart(
  command: Command,
  client: Client,
  before: Before,
  { changes, toAbort }: { readonly changes: Patch; readonly toAbort?: Rollout },
  companion: Input<KeyValue>,
): Promise<void> {
  const request = requestOf(command, before, changes, { companion })
  // No key has this revision. The cluster checks the guard after the options and the limits.
  for (const change of request.changes) change.mod_revision = -1n
  await client.call(StartRollout, request).catch((error) => {
    if (toAbort && hasReason(error, 'rolloutRunning')) return
    if (!hasReason(error, 'rolloutConflict')) explainUnsupported(error)
  })
}

/** Starts a rollout. With `push`, it fails if a field has changed since `before` was read. */
export async function rollOut(
  command: Command,
  client: Client,
  before: Before,
  changes: Patch,
  push?: { readonly companion: Input<KeyValue> | undefined },
): Promise<void> {
  const { prefix } = before
  const request = requestOf(command, before, changes, push)
  // From here on, an interrupted command must say that the rollout continues.
  const signal = interruptSignal()
  const { id } = await client.call(StartRollout, request).catch((error) => {
    if (hasReason(error, 'rolloutConflict')) throw new ConcurrentChange()
    if (!(error instanceof QuorateError && error.outcome === 'unknown'))
      return explainUnsupported(error)
    const advice = `To find out, run: ${suggest(`config rollout ${shellWord(prefix)}`)}`
    const text = `the rollout may or may not have started: ${error.message}`
    throw new CommandError(text, EXIT.rolloutUnknown, advice)
  })
  warn('Started the rollout. The cluster runs it, even if this command ends.\n')
  await attach(command, client, prefix, { id }, signal)
}

/** Follows a running rollout, unless `--detach` was given. */
export async function attach(
  command: Command,
  client: Client,
  prefix: string,
  rollout: RolloutId,
  signal = interruptSignal(),
): Promise<void> {
  if (!command.opts().detach) return follow(command, client, prefix, rollout, signal)
  printJson(command, { state: 'running', id: rollout.id })
  warn(`${howToContinue(prefix)}\n`)
}
