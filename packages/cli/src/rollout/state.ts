/** Reads and ends the rollouts that the cluster runs. See docs/internals/rollouts.md. */
import { type Client, QuorateError } from '@quorate/client'
import {
  EndRollout,
  GetRollout,
  type GetRolloutResponse,
  type Rollout,
  type RolloutGroup,
} from '@quorate/client/rpc'
import {
  type GroupFigures,
  isResultKey,
  parseResult,
  RESULT_KEY,
  type RolloutResult,
} from '../../../../src/rollout/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { hasReason } from '../reason.ts'

/** How many earlier results of a prefix are searched. */
const MAX_RESULTS = 100

/** A restored cluster can reuse an ID, so the start time identifies a rollout too, once known. */
export type RolloutId = Pick<Rollout, 'id'> & Partial<Pick<Rollout, 'started_at'>>

/** Reports whether only the cluster can put a key. */
export function isReserved(key: Uint8Array): boolean {
  return /(^|\/)\.rollout\/[^/]*$/.test(Buffer.from(key).toString())
}

export function getRollout(
  client: Client,
  prefix: string,
  serializable = false,
  signal?: AbortSignal,
) {
  return client.call(GetRollout, { prefix: Buffer.from(prefix), serializable }, { signal })
}

/** Like `getRollout`, but a server that has no rollouts, such as an older one, reports none. */
export function readStatus(client: Client, prefix: string): Promise<GetRolloutResponse> {
  return getRollout(client, prefix).catch((error) => {
    if (isUnsupported(error)) return { rejections: [] }
    throw error
  })
}

/** Rethrows an error, and explains it if the server lacks the call. */
export function explainUnsupported(error: unknown): never {
  if (!isUnsupported(error)) throw error
  const advice = `Upgrade it with "${suggest('deploy')}".`
  throw new CommandError('this server cannot run rollouts', EXIT.error, advice)
}

function isUnsupported(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false
  return error.code === 'UNIMPLEMENTED' || error.code === 'NOT_FOUND'
}

export function ifRunning(rollout: Rollout | undefined): Rollout | undefined {
  return rollout?.state === 'RUNNING' ? rollout : undefined
}

export function isSame({ id, started_at }: RolloutId, other?: Rollout): other is Rollout {
  return other?.id === id && (started_at ?? other.started_at) === other.started_at
}

/** Returns the current state of one rollout, even if others have followed it. */
export async function findRollout(client: Client, prefix: string, id: RolloutId): Promise<Rollout> {
  const { rollout } = await getRollout(client, prefix)
  if (isSame(id, rollout)) return rollout
  const result = (await readResults(client, prefix)).find((each) => isSame(id, each))
  if (result) return result
  throw new CommandError(
    'the rollout is no longer running, and has left no result. A restore from a backup has that effect.',
    EXIT.rolloutUnknown,
    `To see the stored values, run: ${suggest(`config get ${shellWord(prefix)}`)}`,
  )
}

/** Ends a rollout, and returns its result. That may be the opposite, if it has just ended. */
export async function endRollout(
  client: Client,
  prefix: string,
  rollout: Rollout,
  { promote, message }: { readonly promote: boolean; readonly message?: string | undefined },
): Promise<Rollout> {
  const request = { prefix: Buffer.from(prefix), id: rollout.id, promote, message }
  try {
    const { header } = await client.call(EndRollout, request)
    const state = promote ? 'PROMOTED' : 'ABORTED'
    return { ...rollout, state, reason: '', revision: header?.revision ?? 0n }
  } catch (error) {
    if (!hasReason(error, 'rolloutNotRunning')) throw error
    return findRollout(client, prefix, rollout)
  }
}

/** An ended rollout. It has the hashes of its values instead of the values. */
export type Result = Rollout & Pick<RolloutResult, 'hashes'>

/** Returns the latest results in a prefix's history, newest first. */
export async function readResults(client: Client, prefix: string): Promise<Result[]> {
  const { revisions } = await client.history(prefix + RESULT_KEY, { limit: MAX_RESULTS })
  return revisions.flatMap(({ changes }) =>
    changes.flatMap(({ key, entry, revision }) => resultOf(key, entry?.value, revision) ?? []),
  )
}

/** Returns undefined unless the key holds a result. */
export function resultOf(
  key: string,
  json: Uint8Array | undefined,
  revision: bigint,
): Result | undefined {
  const result = json && isResultKey(key) ? parseResult(json) : undefined
  if (result === undefined) return undefined
  const { id, state, fields, startedAt, deadline, trial, control, ...rest } = result
  return {
    ...rest,
    id: BigInt(id),
    state: state === 'promoted' ? 'PROMOTED' : 'ABORTED',
    changes: fields.map((field) => ({ field, value: new Uint8Array(), mod_revision: 0n })),
    started_at: BigInt(startedAt),
    deadline: BigInt(deadline),
    revision,
    ...(trial && control && { trial: groupOf(trial), control: groupOf(control) }),
  }
}

function groupOf(figures: GroupFigures): RolloutGroup {
  return {
    users: figures.users,
    error_ppm: figures.errorPpm,
    client_error_ppm: figures.clientErrorPpm,
    redirect_ppm: figures.redirectPpm,
    latency_ms: figures.latencyMs,
  }
}
