/**
 * A member that was removed, or whose cluster was deleted.
 *
 * The member keeps a single tombstone row with the last known membership and deletes everything
 * else in slices. It rejects calls with the same error as a removed etcd member that is shutting
 * down, which makes clients fail over. It also reports the commit index to its former peers,
 * because no other member may have received that index. If the cluster was deleted, it reports the
 * deletion to any member that contacts it.
 */
import type { Membership } from '../../cluster/membership.ts'
import { memberAddresses, memberToWire } from '../../cluster/membership.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { APPLY_SLICE_ROWS } from '../../limits.ts'
import { openStore, StoreFormatError } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import type { Engine } from '../engine/engine.ts'
import { type Identity, saveRemovedMember } from '../storage/member-table.ts'
import { type PeerBatch, PeerResponse, WIRE_VERSION } from '../storage/peer-codec.ts'
import type { RemovalReason } from '../storage/removal.ts'
import { type CallResponse, errorResponse } from '../turn/reply.ts'
import { closeAllWithError } from '../watch/closing.ts'
import { retirementRow } from './replacement.ts'
import { dropBlocks } from './restore-staging.ts'

const { CreateRequest, MemberAddresses, Method, SettleStatus } = quorate.member
const TABLES =
  "SELECT name FROM sqlite_master WHERE type = 'table' AND name <> 'member' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name NOT LIKE '\\_cf\\_%' ESCAPE '\\'"

/**
 * The delay of the wipe alarm, in milliseconds. The alarm resumes the wipe if the object is evicted
 * before finishing it.
 */
const WIPE_ALARM_MS = 30_000

type RowPorts = Pick<Ports, 'sql' | 'alarm' | 'clock'>

/** Writes the tombstone row in the caller's transaction. */
export function writeTombstone(
  { sql, alarm, clock }: RowPorts,
  row: quorate.member.IRemovedMember,
): void {
  saveRemovedMember(sql, row)
  // A removed member gets no more calls, so only an alarm can resume an interrupted wipe.
  alarm.set(clock.now() + WIPE_ALARM_MS)
}

/** Marks this member as removed or its cluster as deleted, in the caller's transaction. */
export function writeDeparture(ports: RowPorts, engine: Engine, reason: RemovalReason): void {
  const identity = { ...engine.identity, formerClusters: engine.removalNotices.formerClusters }
  if (reason === 'deleted' && identity.clusterName === DEFAULT_CLUSTER)
    writeTombstone(ports, retirementRow(ports.sql, engine))
  else writeRemoval(ports, identity, engine.membership, reason)
}

function writeRemoval(
  ports: RowPorts,
  identity: Identity,
  membership: Membership,
  reason: RemovalReason,
): void {
  writeTombstone(ports, {
    clusterName: identity.clusterName,
    cluster: fromU64(identity.cluster),
    id: fromU64(identity.id),
    origin: fromU64(identity.origin),
    ...(reason === 'deleted'
      ? { deleted: true, addresses: allMemberAddresses(identity, membership) }
      : {
          addresses: reason.addresses ?? memberAddresses(membership, identity.id),
          index: reason.index ?? 0,
          term: reason.term ?? 0,
        }),
  })
}

/** Writes a tombstone for an uninitialized object so that it can never become a member. */
export function writeDeletion(
  ports: RowPorts,
  { clusterName, cluster }: quorate.member.IWipe,
): void {
  writeTombstone(ports, {
    clusterName: clusterName ?? '',
    cluster: cluster ?? 0,
    origin: cluster ?? 0,
    deleted: true,
  })
}

/**
 * Writes a tombstone for an uninitialized object, which records that the default cluster is in a
 * jurisdiction. This object would be its creator if the deployment lost that setting.
 */
export function writePin(ports: RowPorts, pinnedTo: string): void {
  writeTombstone(ports, { clusterName: DEFAULT_CLUSTER, pinnedTo })
}

/**
 * Returns every object that may still hold cluster data, including removed members that have not
 * been notified.
 */
function allMemberAddresses(
  identity: Identity,
  membership: Membership,
): quorate.member.IMemberAddresses {
  const addresses = memberAddresses(membership, identity.id)
  const unnotified = identity.formerClusters.flatMap((f) => f.unnotified.map(memberToWire))
  return { ...addresses, members: [...(addresses.members ?? []), ...unnotified] }
}

/** Serves requests to a removed member and wipes its storage. */
export class RemovedMember {
  readonly #ports: Ports
  #row: quorate.member.IRemovedMember
  readonly #turn: (fn: () => void) => void
  #wiped = false

  constructor(ports: Ports, row: quorate.member.IRemovedMember, turn: (fn: () => void) => void) {
    this.#ports = ports
    this.#row = row
    this.#turn = turn
    closeAllWithError(ports.sockets, row.remains ? Errors.clusterReplaced() : this.error)
    this.#scheduleWipe()
  }

  /** The version of the last known member addresses. */
  get membersVersion(): number {
    return toNumber(this.#row.addresses?.version)
  }

  /** The error returned to callers. */
  get error(): EtcdError {
    if (this.#row.pinnedTo) return Errors.jurisdictionChanged(this.#row.pinnedTo)
    if (this.#isReplaced) return Errors.clusterReplacing()
    return this.#row.deleted ? Errors.clusterDeleted(this.#row.clusterName ?? '') : Errors.stopped()
  }

  /** Whether a restore has retired the cluster. Nothing else deletes the default cluster. */
  get #isReplaced(): boolean {
    return this.#row.deleted === true && this.#row.clusterName === DEFAULT_CLUSTER
  }

  call(call: quorate.member.ICall): CallResponse {
    const pinnedTo = this.#row.pinnedTo ?? ''
    const successor = this.#row.remains?.successor ?? 0
    if (call.method === Method.CREATE) {
      const { pinnedTo: requested, restored } = CreateRequest.decode(call.body ?? new Uint8Array(0))
      if (requested !== '')
        return requested === pinnedTo ? {} : errorResponse(Errors.jurisdictionChanged(pinnedTo))
      // The default cluster exists in a later generation, and creating it is idempotent.
      if (this.#isReplaced && !restored) return { successor }
    }
    if (this.#isReplaced) {
      const error = call.method === Method.RESTORE ? Errors.alreadyCreated() : this.error
      return { ...errorResponse(error), successor }
    }
    if (this.#row.deleted || pinnedTo !== '') return errorResponse(this.error)
    const { cluster = 0, id: member = 0, addresses } = this.#row
    if (call.method === Method.MEMBER_ADDRESSES)
      return { body: MemberAddresses.encode(addresses ?? {}).finish() }
    if (call.method !== Method.SETTLE_POLL) return errorResponse(this.error)
    const status = { cluster, member, removed: true, members: addresses?.members ?? [] }
    return { body: SettleStatus.encode(status).finish() }
  }

  peer(batch: PeerBatch): Uint8Array {
    const [cluster, origin] = [toU64(this.#row.cluster), toU64(this.#row.origin)]
    // Members that were left behind by a recovery still use the original cluster ID. They must be
    // notified of the deletion too.
    const known =
      toU64(batch.cluster) === cluster ||
      (this.#row.deleted === true && toU64(batch.cluster) === origin)
    if (batch.wipe && toU64(batch.wipe.cluster) === origin) {
      if (!this.#row.deleted) this.#turn(() => this.update({ ...this.#row, deleted: true }))
      return PeerResponse.encode({ version: WIRE_VERSION, removedMember: this.#row }).finish()
    }
    const wire = { version: WIRE_VERSION, rejection: 'has left the cluster' }
    return PeerResponse.encode(known ? { ...wire, removedMember: this.#row } : wire).finish()
  }

  /** Rewrites the tombstone when the cluster is deleted or replaced. Must be called in a turn. */
  update(row: quorate.member.IRemovedMember): void {
    this.#row = row
    saveRemovedMember(this.#ports.sql, this.#row)
  }

  /**
   * Rearms the alarm, since this incarnation may also end before the wipe finishes. Must be called
   * in a turn.
   */
  alarm(): void {
    const { alarm, clock } = this.#ports
    if (!this.#wiped) alarm.set(clock.now() + WIPE_ALARM_MS)
  }

  #scheduleWipe(): void {
    if (this.#wiped) return
    this.#ports.clock.setTimer(0, () =>
      this.#turn(() => {
        this.#wipe()
        this.#scheduleWipe()
      }),
    )
  }

  /**
   * Deletes one slice of data. It first clears the store, using the same procedure as for a full
   * snapshot, and then drops the empty or nearly empty tables.
   */
  #wipe(): void {
    const { sql } = this.#ports
    const tables = [...sql.query(TABLES)].map((row) => String(row[0]))
    if (tables.includes('restore_block') && dropBlocks(sql)) return
    try {
      if (tables.includes('history') && !openStore(sql).wipeSlice(APPLY_SLICE_ROWS)) return
    } catch (e) {
      // A store in an unknown format cannot be cleared in slices, so its tables are dropped whole.
      if (!(e instanceof StoreFormatError)) throw e
    }
    for (const table of tables) sql.run(`DROP TABLE "${table.replaceAll('"', '""')}"`)
    this.#ports.alarm.clear()
    this.#wiped = true
  }
}
