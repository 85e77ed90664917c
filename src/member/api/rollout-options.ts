/** Validates the request that starts a rollout, and fills in its defaults. */
import { equalBytes } from '../../base/bytes.ts'
import { Errors } from '../../errors/index.ts'
import { decode, encode } from '../../etcd/codec.ts'
import {
  MAX_REVISION_MESSAGE_BYTES,
  MAX_ROLLOUT_BYTES,
  MAX_ROLLOUT_FIELDS,
  MAX_ROLLOUT_MS,
  MAX_ROLLOUT_STAGES,
  MAX_SCHEMA_PREFIX_BYTES,
  MAX_USER_KEY_BYTES,
} from '../../limits.ts'
import { rolloutKeyName } from '../../mvcc/index.ts'
import { DEFAULTS, PUSH_KEY_PREFIX, SIGNALS } from '../../rollout/index.ts'
import { SLASH } from '../access/schema-listing.ts'
import { hasHiddenWrite, keyOf, type Start } from '../apply/running-rollout.ts'
import { MAX_FIELD_LENGTH } from './rejections.ts'

const MAX_PERCENT = 50
/** One user's reports must never suffice. */
const MIN_USERS = 2
const MAX_MIN_USERS = 1_000_000

function demand(condition: boolean, problem: string): void {
  if (!condition) throw Errors.invalidRollout(problem)
}

export function requirePrefix(prefix: Uint8Array): void {
  demand(
    prefix.length <= MAX_SCHEMA_PREFIX_BYTES && (prefix.at(-1) ?? SLASH) === SLASH,
    `the prefix must be empty or end with "/", and have at most ${MAX_SCHEMA_PREFIX_BYTES} bytes`,
  )
}

export function requireMessage(message: string): void {
  if (new TextEncoder().encode(message).length > MAX_REVISION_MESSAGE_BYTES)
    throw Errors.invalidMessage()
}

/** Returns the request to propose, so that apply needs no defaults. Throws an EtcdError. */
export function prepareStart(body: Uint8Array): Uint8Array {
  demand(body.length <= MAX_ROLLOUT_BYTES, `it is larger than ${MAX_ROLLOUT_BYTES} bytes`)
  const given = decode('StartRolloutRequest', body)
  const start = {
    ...given,
    stages: given.stages.length > 0 ? given.stages : [...DEFAULTS.stages],
    bakeSeconds: given.bakeSeconds || DEFAULTS.bakeMs / 1000,
    deadlineSeconds: given.deadlineSeconds || DEFAULTS.durationMs / 1000,
    minUsers: given.minUsers || DEFAULTS.minUsers,
    ignore: [...new Set(given.ignore)],
  }
  requirePrefix(start.prefix)
  requireMessage(start.message)
  requireKeys(start)
  demand(!hasHiddenWrite(start), `its companion must be the key ${PUSH_KEY_PREFIX}PREFIX`)
  requireOptions(start)
  return encode('StartRolloutRequest', start)
}

function requireKeys({ prefix, changes }: Start): void {
  const fields = changes.map(({ field }) => field)
  demand(
    fields.length >= 1 && fields.length <= MAX_ROLLOUT_FIELDS,
    `it must change 1 to ${MAX_ROLLOUT_FIELDS} fields`,
  )
  demand(
    fields.every((name) => /^[^/\ufffd]+$/.test(name) && name.length <= MAX_FIELD_LENGTH),
    `the name of a field must have 1 to ${MAX_FIELD_LENGTH} characters, and no "/"`,
  )
  const keys = fields.map((name) => keyOf(prefix, name))
  for (const [i, key] of keys.entries()) {
    if (key.length > MAX_USER_KEY_BYTES) throw Errors.keyTooLong()
    if (rolloutKeyName(key) !== null) throw Errors.reservedKey()
    demand(keys.findIndex((other) => equalBytes(key, other)) === i, 'it changes a key twice')
  }
}

function requireOptions({ stages, bakeSeconds, deadlineSeconds, minUsers, ignore }: Start): void {
  demand(
    stages.length <= MAX_ROLLOUT_STAGES &&
      stages.every((percent, i) => percent > (stages[i - 1] ?? 0) && percent <= MAX_PERCENT),
    `it can have up to ${MAX_ROLLOUT_STAGES} stages, which must be ascending percentages from 1 to ${MAX_PERCENT}`,
  )
  demand(
    1000 * deadlineSeconds <= MAX_ROLLOUT_MS,
    `its deadline must be at most ${MAX_ROLLOUT_MS / 86_400_000} days away`,
  )
  demand(
    stages.length * bakeSeconds < deadlineSeconds,
    `${stages.length} stages of ${bakeSeconds} s cannot finish before the deadline of ${deadlineSeconds} s`,
  )
  demand(
    minUsers >= MIN_USERS && minUsers <= MAX_MIN_USERS,
    `the minimum of users must be from ${MIN_USERS} to ${MAX_MIN_USERS}`,
  )
  demand(
    ignore.every((name) => (SIGNALS as readonly string[]).includes(name)),
    `the signals to ignore must be among ${SIGNALS.join(', ')}`,
  )
}
