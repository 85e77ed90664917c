/**
 * An object's part in replacing the default cluster (see worker/admin/replace-default.ts). It needs
 * only the `member` table, so it also works in safe mode and if the store cannot be opened.
 */
import { memberAddresses, membershipFromWire } from '../../cluster/membership.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import type { Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import type { Engine } from '../engine/engine.ts'
import type { EngineOptions } from '../engine/options.ts'
import { isUninitialized, loadUncheckedRows, STORAGE_FORMAT } from '../storage/member-table.ts'
import type { CallResponse } from '../turn/reply.ts'

const { Remains, ReplaceStep } = quorate.member
type Tombstone = quorate.member.IRemovedMember & { readonly remains: quorate.member.IRemains }

/**
 * Returns the tombstone that this object leaves if its generation of the default cluster is
 * retired. `engine` is null unless the object is a running member.
 */
export function retirementRow(sql: Sql, engine: Engine | null): Tombstone {
  const base = { clusterName: DEFAULT_CLUSTER, deleted: true }
  if (isUninitialized(sql)) return { ...base, remains: {} }
  const { tombstone, identity, membership, flags, clusters } = loadUncheckedRows(sql)
  if (tombstone !== null) {
    const { addresses = null, origin } = tombstone
    return { ...tombstone, ...base, remains: tombstone.remains ?? { addresses, origin } }
  }
  const { cluster, id, origin } = identity
  const addresses = memberAddresses(membershipFromWire(membership))
  // A member that starts from a snapshot has no list until the snapshot has arrived.
  const startedEmpty =
    toU64(identity.incarnation) === 0n && (identity.creator || !identity.restored)
  const hasList = clusters === null ? startedEmpty : clusters.version <= STORAGE_FORMAT
  const remains = {
    addresses,
    origin,
    formerMembers: [
      ...identity.formerClusters.flatMap(({ unnotified }) => unnotified ?? []),
      ...flags.unconfirmed,
    ],
    clusters: hasList ? (clusters ?? {}) : null,
    format: flags.format,
    cacheLifetimeMs: toU64(flags.lifetimeVersion) > 0n ? flags.settleLifetimeMs : null,
    authDisabled: engine !== null && !engine.store.restoring && !engine.store.auth.enabled,
  }
  return { ...base, cluster, id, origin, addresses, remains }
}

/**
 * Handles a ReplaceStep. Returns the response, and the tombstone that the object must write in the
 * same turn, if any. Throws an EtcdError if the step is rejected.
 */
export function replaceStep(
  sql: Sql,
  engine: Engine | null,
  { machine }: Partial<Pick<EngineOptions, 'machine'>>,
  body: Uint8Array,
): { readonly response: CallResponse; readonly tombstone: Tombstone | null } {
  if (machine) throw Errors.selfHostedReplace()
  const step = decodeMessage(ReplaceStep, body)
  const before = retirementRow(sql, engine)
  const tombstone = applyStep(before, step)
  return { response: { body: Remains.encode((tombstone ?? before).remains).finish() }, tombstone }
}

function applyStep(row: Tombstone, step: quorate.member.ReplaceStep): Tombstone | null {
  const { remains } = row
  const { generation, base } = step
  const successor = remains.successor ?? 0
  switch (step.kind) {
    case ReplaceStep.Kind.INSPECT:
      return null
    case ReplaceStep.Kind.RETIRE: {
      // An uninitialized object needs the cluster's ID to report the retirement to its peers.
      const ids = toU64(row.origin) === 0n ? { cluster: step.origin, origin: step.origin } : {}
      return { ...row, ...ids, remains: { ...remains, successor: Math.max(successor, generation) } }
    }
    case ReplaceStep.Kind.CLAIM: {
      const lastClaimed = Math.max(remains.lastClaimed ?? 0, base) + 1
      return { ...row, remains: { ...remains, lastClaimed } }
    }
    case ReplaceStep.Kind.COMMIT:
      if (successor === generation) return null
      if (successor > base) throw Errors.restoreSuperseded()
      return {
        ...row,
        remains: { ...remains, successor: generation, lastDecided: remains.lastClaimed ?? 0 },
      }
    default:
      throw new EtcdError(Code.Unimplemented, 'quorate: this member does not support the step')
  }
}
