/**
 * The result of a rollout, as stored in JSON. Apply writes it, so a change to its layout needs
 * a new cluster format. Only members parse it. Clients receive it as a Rollout message.
 */
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import type { GroupFigures } from './types.ts'

/** The last result of the prefix `shop/` is the value of `_quorate/rollouts/shop/`. */
export const RESULT_KEY_PREFIX = '_quorate/rollouts/'
/** In cluster format 6, it is the value of `shop/.rollout/last`. */
export const OLD_RESULT_KEY = '.rollout/last'
/** The record of a prefix's last `config push`. It is the only extra key of a promotion. */
export const PUSH_KEY_PREFIX = '_quorate/pushes/'

export interface RolloutResult {
  readonly id: number
  readonly state: 'promoted' | 'aborted'
  readonly fields: readonly string[]
  /** The `valueHash` of each field's new value. */
  readonly hashes: readonly string[]
  /** The fields and the start of their values, for people to read. */
  readonly summary: string
  readonly user: string
  readonly message: string
  readonly reason: string
  readonly percent: number
  readonly stages: readonly number[]
  /** This and `deadline` are in milliseconds since the epoch. */
  readonly startedAt: number
  readonly deadline: number
  /** The groups are missing if the member that ended the rollout had no reports. */
  readonly trial?: GroupFigures | undefined
  readonly control?: GroupFigures | undefined
}

/** Returns the prefix whose result a key holds, or null for any other key. */
export function prefixOfResult(key: string): string | null {
  if (`/${key}`.endsWith(`/${OLD_RESULT_KEY}`)) return key.slice(0, -OLD_RESULT_KEY.length)
  const isResult = key.startsWith(RESULT_KEY_PREFIX) && key.endsWith('/')
  return isResult ? key.slice(RESULT_KEY_PREFIX.length) : null
}

export function isResultKey(key: string): boolean {
  return prefixOfResult(key) !== null
}

/** Identifies a field's new value. A field that is reset has no bytes. */
export function valueHash(value: Uint8Array): string {
  return bytesToHex(sha256(value).subarray(0, 8))
}

type Check = (value: unknown) => boolean

const isText: Check = (value) => typeof value === 'string'
const isCount: Check = (value) => Number.isSafeInteger(value) && Number(value) >= 0
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check)
const objectOf =
  <T>(checks: Record<keyof T, Check>): Check =>
  (value) =>
    Object.entries<Check>(checks).every(([name, check]) => check(Object(value)[name]))

const isGroup = objectOf<GroupFigures>({
  ...{ users: isCount, errorPpm: isCount, clientErrorPpm: isCount },
  ...{ redirectPpm: isCount, latencyMs: isCount },
})
const isResult = objectOf<RolloutResult>({
  state: (value) => value === 'promoted' || value === 'aborted',
  ...{ id: isCount, percent: isCount, startedAt: isCount, deadline: isCount },
  ...{ summary: isText, user: isText, message: isText, reason: isText },
  ...{ fields: listOf(isText), hashes: listOf(isText), stages: listOf(isCount) },
  trial: (value) => value === undefined || isGroup(value),
  control: (value) => value === undefined || isGroup(value),
})

/**
 * Returns the result in a stored value, or undefined if it has none. An older release or a restored
 * file can leave any value in the key.
 */
export function parseResult(value: Uint8Array): RolloutResult | undefined {
  try {
    const json = JSON.parse(new TextDecoder().decode(value))
    return isResult(json) ? json : undefined
  } catch {
    return undefined
  }
}
