/** The result of a rollout, as the history stores it. Its JSON is untrusted. */
import type { Entry } from '@quorate/client'
import type { GroupFigures } from '../../../../src/rollout/index.ts'
import { type Raw, toRaw } from '../keys/raw.ts'

const RESULT_KEY = '.rollout/last'

export const isResultKey = (key: Raw): boolean => `/${key}`.endsWith(`/${RESULT_KEY}`)

export interface RolloutResult {
  readonly prefix: Raw
  readonly state: 'promoted' | 'aborted'
  readonly summary: string
  readonly user: string
  readonly message: string
  readonly reason: string
  readonly percent: number
  readonly trial: GroupFigures | undefined
  readonly control: GroupFigures | undefined
}

const toText = (value: unknown) => (typeof value === 'string' ? value : '')
const toCount = (value: unknown) => (Number.isSafeInteger(value) ? Number(value) : 0)

function toFigures(value: unknown): GroupFigures {
  const { users, errorPpm, clientErrorPpm, redirectPpm, latencyMs } = Object(value)
  return {
    users: toCount(users),
    errorPpm: toCount(errorPpm),
    clientErrorPpm: toCount(clientErrorPpm),
    redirectPpm: toCount(redirectPpm),
    latencyMs: toCount(latencyMs),
  }
}

interface Change {
  readonly keyBytes: Uint8Array
  readonly entry: Pick<Entry, 'value'> | null
}

/** Returns the result that a change records, if it is the end of a rollout. */
export function resultOf({ keyBytes, entry }: Change): RolloutResult | undefined {
  const key = toRaw(keyBytes)
  if (entry === null || !isResultKey(key)) return undefined
  try {
    const json = JSON.parse(new TextDecoder().decode(entry.value))
    if (json.state !== 'promoted' && json.state !== 'aborted') return undefined
    return {
      prefix: key.slice(0, -RESULT_KEY.length),
      state: json.state,
      summary: toText(json.summary),
      user: toText(json.user),
      message: toText(json.message),
      reason: toText(json.reason),
      percent: toCount(json.percent),
      trial: toFigures(json.trial),
      control: toFigures(json.control),
    }
  } catch {
    return undefined
  }
}
