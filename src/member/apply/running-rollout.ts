/**
 * One running rollout, and the writes that end it. Apply uses all of this, so a change to what it
 * writes needs a new cluster format.
 */
import { concat, EMPTY, equalBytes, textOf } from '../../base/bytes.ts'
import { decode, type Messages } from '../../etcd/codec.ts'
import { MAX_REVISION_MESSAGE_BYTES } from '../../limits.ts'
import {
  CompareResult,
  CompareTarget,
  type DeleteRangeRequest,
  type PutRequest,
  type TxnRequest,
} from '../../mvcc/index.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import {
  OLD_RESULT_KEY,
  type Plan,
  type Position,
  PUSH_KEY_PREFIX,
  RESULT_KEY_PREFIX,
  type RolloutResult,
  type Signal,
  valueHash,
} from '../../rollout/index.ts'
import { NO_LEASE } from '../../types.ts'
import { ROLLOUT_RULES_FORMAT } from '../../version.ts'

export type Start = Messages['StartRolloutRequest']

/** Immutable. Each step replaces it. */
export interface Running {
  /** The encoded RunningRollout. */
  readonly row: Uint8Array
  readonly id: number
  readonly start: Start
  readonly user: string
  readonly startedAt: number
  /** Starts at 1. */
  readonly step: number
  readonly plan: Plan
  readonly position: Position
  /** The percentage of users in the trial. */
  readonly percent: number
  /** The key of each changed field. */
  readonly keys: readonly Uint8Array[]
  /** The cluster's format when an API key of the user was last revoked, or 0. */
  readonly revokedInFormat: number
}

/** How many bytes of each value a summary shows. */
const SUMMARY_VALUE_BYTES = 60

const utf8 = new TextEncoder()

export function keyOf(prefix: Uint8Array, name: string): Uint8Array {
  return concat([prefix, utf8.encode(name)])
}

export function resultKeyOf(prefix: Uint8Array): Uint8Array {
  return concat([utf8.encode(RESULT_KEY_PREFIX), prefix])
}

export function oldResultKeyOf(prefix: Uint8Array): Uint8Array {
  return keyOf(prefix, OLD_RESULT_KEY)
}

/** Reports whether a promotion would write anything but its fields and its push record. */
export function hasHiddenWrite({ prefix, companion }: Start): boolean {
  if (!companion) return false
  return !equalBytes(companion.key, concat([utf8.encode(PUSH_KEY_PREFIX), prefix]))
}

export function decodeRunning(row: Uint8Array): Running {
  const wire = quorate.member.RunningRollout.decode(row)
  const { user, step, stage, trialOneIn, controlOneIn } = wire
  const start = decode('StartRolloutRequest', wire.start)
  const { prefix, stages, minUsers } = start
  const startedAt = toNumber(wire.startedAt)
  const fields = start.changes.map(({ field }) => field)
  return {
    ...{ row, id: toNumber(wire.id), start, user, startedAt, step },
    plan: {
      ...{ fields, stages, minUsers, ignore: start.ignore as Signal[] },
      bakeMs: 1000 * start.bakeSeconds,
      deadline: startedAt + 1000 * start.deadlineSeconds,
    },
    position: {
      ...{ stage, trialOneIn, controlOneIn },
      stepStartedAt: toNumber(wire.stepStartedAt),
    },
    percent: stages[stage - 1] ?? 0,
    revokedInFormat: wire.revokedInFormat,
    keys: fields.map((field) => keyOf(prefix, field)),
  }
}

function putOf(key: Uint8Array, value: Uint8Array): PutRequest {
  const options = { lease: NO_LEASE, prevKv: false, ignoreValue: false, ignoreLease: false }
  return { kind: 'put', key, value, ...options }
}

function deleteOf(key: Uint8Array): DeleteRangeRequest {
  return { kind: 'deleteRange', key, rangeEnd: EMPTY, prevKv: false }
}

/** Returns the transaction that promotes a rollout. */
export function promotionOf({ prefix, changes, companion }: Start): TxnRequest {
  const success = changes.map(({ field, value }): PutRequest | DeleteRangeRequest | TxnRequest => {
    const key = keyOf(prefix, field)
    return value.length > 0 ? putOf(key, value) : deleteOf(key)
  })
  if (companion) {
    const { key, value, modRevision: operand } = companion
    const isUnchanged = { result: CompareResult.Equal, target: CompareTarget.Mod, operand }
    const compare = [{ ...isUnchanged, key, rangeEnd: EMPTY }]
    success.push({ kind: 'txn', compare, success: [putOf(key, value)], failure: [] })
  }
  return { kind: 'txn', compare: [], success, failure: [] }
}

/** Returns the longest start of a text that fits into `bytes` in UTF-8. */
function cut(text: string, bytes: number): Uint8Array {
  const buffer = new Uint8Array(bytes)
  return buffer.subarray(0, utf8.encodeInto(text, buffer).written)
}

export function summaryOf({ changes }: Start): string {
  const describe = ({ field, value }: Start['changes'][number]): string => {
    if (value.length === 0) return `${field} reset`
    const rest = value.length > SUMMARY_VALUE_BYTES ? '…' : ''
    return `${field}=${textOf(cut(textOf(value), SUMMARY_VALUE_BYTES))}${rest}`
  }
  return changes.map(describe).join(', ')
}

/** Returns the writes that record how a rollout ended. `format` is the cluster's. */
export function resultOf(
  format: number,
  { id, start, user, percent, plan, startedAt }: Running,
  state: RolloutResult['state'],
  reason: string,
  { trial, control }: Pick<Messages['Rollout'], 'trial' | 'control'> = {},
): (PutRequest | DeleteRangeRequest)[] {
  const { fields, stages, deadline } = plan
  const hashes = start.changes.map(({ value }) => valueHash(value))
  const result: RolloutResult = {
    ...{ id, state, fields, hashes, summary: summaryOf(start), user, message: start.message },
    ...{ reason, percent, stages, startedAt, deadline, trial, control },
  }
  const value = utf8.encode(JSON.stringify(result))
  if (format < ROLLOUT_RULES_FORMAT) return [putOf(oldResultKeyOf(start.prefix), value)]
  return [putOf(resultKeyOf(start.prefix), value), deleteOf(oldResultKeyOf(start.prefix))]
}

/** Returns the message of the revision that ends a rollout. */
export function messageOf(
  start: Pick<Start, 'message'>,
  state: RolloutResult['state'],
  reason: string,
): Uint8Array {
  const own = textOf(cut(start.message, MAX_REVISION_MESSAGE_BYTES / 4)).replace(/\.$/, '')
  return cut(`Rollout ${state}${own && `: ${own}`}. ${reason}`, MAX_REVISION_MESSAGE_BYTES)
}
