/** Reads and ends the rollouts that the cluster runs. See docs/internals/rollouts.md. */
import { type Client, QuorateError } from '@quorate/client'
import {
  EndRollout,
  GetRollout,
  type GetRolloutResponse,
  type Rollout,
  type RolloutGroup,
} from '@quorate/client/rpc'
import { parseValue } from '../config/stored.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { hasReason } from '../reason.ts'

const RESULT_KEY = '.rollout/last'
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
    if (isUnsupported(error) || hasReason(error, 'upgradeNotFinalized')) return { rejections: [] }
    throw error
  })
}

/** Rethrows an error, and explains it if the server lacks the call. */
export function explainUnsupported(error: unknown): never {
  if (!isUnsupported(error)) throw error
  const advice = 'Upgrade it with "quorate deploy".'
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
    `To see the stored values, run: quorate config get ${shellWord(prefix)}`,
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
  const { revisions } = await client.history(prefix + RESULT_KEY, { limit: MAX_RESULTS })
  return revisions.flatMap(({ changes }) =>
    changes.flatMap(({ key, entry, revision }) => parseResult(key, entry?.value, revision) ?? []),
  )
}

/** Returns undefined unless the key holds a result. Before it was reserved, anyone could put it. */
export function parseResult(
  key: string,
  json: Uint8Array | undefined,
  revision: bigint,
): Rollout | undefined {
  if (!`/${key}`.endsWith(`/${RESULT_KEY}`)) return undefined
  const result = Object(parseValue(json))
  if (result.state !== 'promoted' && result.state !== 'aborted') return undefined
  const [trial, control] = [result.trial, result.control].map(parseGroup)
  return {
    id: BigInt(integerOf(result.id)),
    state: result.state === 'promoted' ? 'PROMOTED' : 'ABORTED',
    changes: [result.fields ?? []]
      .flat()
      .map((field) => ({ field: textOf(field), value: new Uint8Array(), mod_revision: 0n })),
    summary: textOf(result.summary),
    user: textOf(result.user),
    message: textOf(result.message),
    reason: textOf(result.reason),
    started_at: BigInt(integerOf(result.startedAt)),
    deadline: BigInt(integerOf(result.deadline)),
    stages: [result.stages ?? []].flat().map(integerOf),
    percent: integerOf(result.percent),
    revision,
    ...(trial && control && { trial, control }),
  }
}

function parseGroup(
  group: Readonly<Record<string, unknown>> | undefined,
): RolloutGroup | undefined {
  if (!group) return undefined
  return {
    users: integerOf(group.users),
    error_ppm: integerOf(group.errorPpm),
    client_error_ppm: integerOf(group.clientErrorPpm),
    redirect_ppm: integerOf(group.redirectPpm),
    latency_ms: integerOf(group.latencyMs),
  }
}

function integerOf(value: unknown): number {
  return Number.isFinite(value) ? Math.round(Number(value)) : 0
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}
