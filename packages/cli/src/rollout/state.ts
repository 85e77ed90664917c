/** Reads and ends the rollouts that the cluster runs. See docs/internals/rollouts.md. */
import { type Client, QuorateError } from '@quorate/client'
import {
  EndRollout,
  GetRollout,
  type GetRolloutResponse,
  History,
  type Rollout,
} from '@quorate/client/rpc'
import { isResultKey } from '../../../../src/rollout/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { hasReason } from '../reason.ts'

/** How many earlier results of a prefix are searched. */
const MAX_RESULTS = 100n

/** A restored cluster can reuse an ID, so the start time identifies a rollout too, once known. */
export type RolloutId = Pick<Rollout, 'id'> & Partial<Pick<Rollout, 'started_at'>>

/** Reports whether a key belongs to the cluster's rollouts, and so is not exported or imported. */
export function isReserved(key: Uint8Array): boolean {
  const text = Buffer.from(key).toString()
  return isResultKey(text) || /(^|\/)\.rollout\/[^/]*$/.test(text)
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
  throw isUnsupported(error) ? outdated('run') : error
}

function outdated(verb: string): CommandError {
  const advice = `Upgrade it with "${suggest('deploy')}".`
  return new CommandError(`this server cannot ${verb} rollouts`, EXIT.error, advice)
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

/** Returns the latest results in a prefix's history, newest first. */
export async function readResults(client: Client, prefix: string): Promise<Rollout[]> {
  const { revisions } = await client.call(History, {
    key: Buffer.from(prefix || '\0'),
    range_end: Buffer.from(prefix.replace(/\/$/, '0') || '\0'),
    limit: MAX_RESULTS,
    rollouts_only: true,
  })
  // Release 0.3.0 ignores the option. A push must not conclude that nothing was aborted.
  if (revisions.some(({ events }) => events.length > 0)) throw outdated('list')
  return revisions.flatMap(({ rollouts }) => rollouts)
}
