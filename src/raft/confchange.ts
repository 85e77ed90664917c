/**
 * Configuration changes and their encoding in the log. One type covers both versions in
 * etcd-io/raft: a V1 change is a single change with the Auto transition.
 */
import { EMPTY } from '../base/bytes.ts'
import { type MemberId, memberId } from '../types.ts'

export const ConfChangeType = { AddNode: 0, RemoveNode: 1, UpdateNode: 2, AddLearner: 3 } as const
export type ConfChangeType = (typeof ConfChangeType)[keyof typeof ConfChangeType]

/**
 * How a change takes effect.
 *
 * - Auto: directly if it is a single change, otherwise through a joint configuration that is left
 *   automatically.
 * - JointImplicit: always through a joint configuration that is left automatically.
 * - JointExplicit: through a joint configuration that lasts until an empty change is proposed.
 */
export const ConfChangeTransition = { Auto: 0, JointImplicit: 1, JointExplicit: 2 } as const
export type ConfChangeTransition = (typeof ConfChangeTransition)[keyof typeof ConfChangeTransition]

/**
 * A change with `id` 0 is skipped, which lets the host cancel a change that it rejects at apply
 * time.
 */
export interface ConfChangeSingle {
  readonly type: ConfChangeType
  readonly id: MemberId
}

export interface ConfChange {
  readonly transition: ConfChangeTransition
  readonly changes: readonly ConfChangeSingle[]
  /** Opaque application data. */
  readonly context: Uint8Array
}

/** The empty change, which leaves a joint configuration. */
export const LEAVE_JOINT: ConfChange = {
  transition: ConfChangeTransition.Auto,
  changes: [],
  context: EMPTY,
}

/** Returns a single-server (V1) change. */
export function singleChange(
  type: ConfChangeType,
  id: MemberId,
  context: Uint8Array = EMPTY,
): ConfChange {
  return { transition: ConfChangeTransition.Auto, changes: [{ type, id }], context }
}

export function leavesJoint(cc: ConfChange): boolean {
  return cc.transition === ConfChangeTransition.Auto && cc.changes.length === 0
}

/**
 * Returns null unless the change uses joint consensus. `autoLeave` is true if the joint
 * configuration is left automatically.
 */
export function entersJoint(cc: ConfChange): { readonly autoLeave: boolean } | null {
  if (cc.transition === ConfChangeTransition.Auto && cc.changes.length <= 1) return null
  return { autoLeave: cc.transition !== ConfChangeTransition.JointExplicit }
}

const VERSION = 1
const HEADER = 4 // version, transition, count (2)
const PER_CHANGE = 9 // type, id (8, little endian)

/**
 * Encodes a change in format version 1: the version, the transition, the number of changes, the
 * type and ID of each change, and then the context. The empty change is encoded as zero bytes.
 * Empty entries are exempt from the uncommitted size limit, so leaving a joint configuration is
 * always possible.
 */
export function encodeConfChange(cc: ConfChange): Uint8Array {
  if (leavesJoint(cc) && cc.context.length === 0) return EMPTY
  const at = HEADER + PER_CHANGE * cc.changes.length
  const out = new Uint8Array(at + cc.context.length)
  const view = new DataView(out.buffer)
  out[0] = VERSION
  out[1] = cc.transition
  view.setUint16(2, cc.changes.length, true)
  cc.changes.forEach((change, i) => {
    out[HEADER + PER_CHANGE * i] = change.type
    view.setBigUint64(HEADER + PER_CHANGE * i + 1, change.id, true)
  })
  out.set(cc.context, at)
  return out
}

export function decodeConfChange(data: Uint8Array): ConfChange {
  if (data.length === 0) return LEAVE_JOINT
  if (data[0] !== VERSION)
    throw new Error(`unsupported configuration change version ${data[0]} (expected ${VERSION})`)
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength)
  const count = data.length < HEADER ? Number.POSITIVE_INFINITY : view.getUint16(2, true)
  const end = HEADER + PER_CHANGE * count
  if (data.length < end) throw new Error('configuration change is truncated')
  const changes: ConfChangeSingle[] = []
  for (let at = HEADER; at < end; at += PER_CHANGE) {
    changes.push({
      type: decodeEnum(ConfChangeType, data[at]),
      id: memberId(view.getBigUint64(at + 1, true)),
    })
  }
  return {
    transition: decodeEnum(ConfChangeTransition, data[1]),
    changes,
    context: data.slice(end),
  }
}

function decodeEnum<T extends number>(
  values: Readonly<Record<string, T>>,
  n: number | undefined,
): T {
  for (const value of Object.values(values)) if (value === n) return value
  throw new Error(`configuration change contains an unknown value ${n}`)
}
