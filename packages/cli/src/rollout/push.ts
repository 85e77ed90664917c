/** Keeps a push from deciding a rollout by accident, or from storing what one has aborted. */
import type { Client } from '@quorate/client'
import type { GetRolloutResponse, Rollout } from '@quorate/client/rpc'
import { valueHash } from '../../../../src/rollout/index.ts'
import type { PushRecord } from '../config/push-record.ts'
import { formatProblems } from '../config/schemas.ts'
import { hashOf, type Patch, type StoredConfig } from '../config/stored.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { printable } from '../output/terminal.ts'
import { nameOf } from './describe.ts'
import { alreadyRunning } from './start.ts'
import { ifRunning, readResults } from './state.ts'

export interface TrialOptions {
  readonly rollout?: boolean
  readonly keepRollout?: boolean
  readonly abortRollout?: boolean
  readonly overwrite?: readonly string[]
}

/** What a push does about the running rollout. */
export interface TrialPlan {
  /** What the push changes itself. It leaves the fields of a rollout that continues. */
  readonly changes: Patch
  readonly toAbort?: Rollout
  /** Set if the rollout continues, and has the file's values. */
  readonly agreed?: Rollout
}

/** `differences` are those between the file's `values` and the stored fields. */
export function planTrial(
  prefix: string,
  running: Rollout | undefined,
  values: Patch,
  differences: Patch,
  { rollout, keepRollout, abortRollout }: TrialOptions,
): TrialPlan {
  if (!running) return { changes: differences }
  const changes = new Map(differences)
  for (const { field } of running.changes) changes.delete(field)
  const agrees = running.changes.every(
    ({ field, value }) => hashOf(values.get(field)) === hashOf(value.length ? value : undefined),
  )
  const needsAnother = rollout && changes.size > 0
  if (abortRollout && (!agrees || needsAnother)) return { changes: differences, toAbort: running }
  if (needsAnother) throw alreadyRunning(prefix, running)
  if (agrees) return { changes, agreed: running }
  if (keepRollout) return { changes }
  throw new CommandError(
    `Nothing was written, because the file disagrees with ${nameOf(running)}, which is running.`,
    EXIT.error,
    'To abort it, add --abort-rollout. To let it continue and push only the other fields, add --keep-rollout.',
  )
}

/** Throws if a push would serve the value of a rollout that is aborted, or is about to be. */
export async function rejectAborted(
  client: Client,
  {
    config,
    status,
    record,
  }: { config: StoredConfig; status: GetRolloutResponse; record: PushRecord },
  { changes, toAbort }: TrialPlan,
  { overwrite = [], rollout }: TrialOptions,
): Promise<void> {
  const [{ prefix, fields }, { rollout: latest }] = [config, status]
  if (!latest) return
  const running = toAbort && {
    ...toAbort,
    hashes: toAbort.changes.map(({ value }) => valueHash(value)),
  }
  // A compaction leaves only the latest result.
  const results = [running ?? latest, ...(await readResults(client, prefix))]
  const problems = new Map<string, string>()
  for (const [name, json] of changes) {
    if (overwrite.includes(name)) continue
    // A later write has superseded an abort.
    const since = fields.get(name)?.revision ?? 0n
    const last = results.find((each) => hasTried(each, name, json))
    // If no rollout has followed an attempt, it never started.
    const triedAt = record.triedAt(name, json)
    if (!last && triedAt && (ifRunning(latest) || latest.revision > triedAt))
      problems.set(name, `${prefix}${name}: a push tried to roll it out, and it was not promoted`)
    if (last === undefined || last.state === 'PROMOTED' || (rollout && last === running)) continue
    if (last === running) problems.set(name, `${prefix}${name}: its rollout has not finished`)
    else if (last.revision >= since) problems.set(name, `${prefix}${name}: ${last.reason}`)
  }
  if (problems.size === 0) return
  const summary = 'Nothing was written, because the file has values whose rollout was aborted'
  const flags = [...problems.keys()].map((name) => `--overwrite ${shellWord(name)}`)
  throw new CommandError(
    formatProblems(
      summary,
      [...problems.values()].map((line) => printable(line)),
    ),
    EXIT.error,
    `Change them in the file. To ${rollout ? 'try them again' : 'give them to everyone at once'}, add: ${flags.join(' ')}`,
  )
}

/** Reports whether a rollout has tried this value of a field. */
function hasTried({ changes, hashes }: Rollout, name: string, json?: Uint8Array): boolean {
  const index = changes.findIndex(({ field }) => field === name)
  return hashes[index] === valueHash(json ?? new Uint8Array())
}
