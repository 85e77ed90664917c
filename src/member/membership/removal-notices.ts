/**
 * Notifies removed members of their removal. While it is awake, the leader retries each notice
 * until it gets a response. A removed member that was partitioned or asleep would otherwise serve
 * stale data and hold watches that never get events. The same applies to members that were left
 * behind by a recovery.
 *
 * Settled writes must know which removed members may still serve reads. The list is therefore part
 * of the cluster's flags, and the leader records each confirmation in the log. If a member does not
 * confirm, the leader stays awake until that member's last freshness check has expired, and records
 * that instead. The members of a former cluster are listed only in the identity row.
 */
import { contactInfo, type MemberInfo } from '../../cluster/membership.ts'
import { encode } from '../../etcd/codec.ts'
import { missingMemberWaitMs } from '../../etcd/settle.ts'
import { ELECTION_TICKS, PIPELINE_TIMEOUT_MS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toU64 } from '../../proto/int64.ts'
import { Role } from '../../raft/index.ts'
import type { BootId, ClusterId, MemberId } from '../../types.ts'
import type { Flags } from '../apply/flags.ts'
import { departingMembers } from '../apply/settlement.ts'
import { internalWrite, type PendingWrites } from '../proposal/pending-writes.ts'
import { type FormerCluster, type Identity, saveIdentity } from '../storage/member-table.ts'
import {
  decodePeerResponse,
  idToWire,
  PeerBatch,
  type PeerResponse,
  WIRE_VERSION,
} from '../storage/peer-codec.ts'
import type { BusyReason } from '../turn/awake-reason.ts'

const { Method } = quorate.member

/**
 * The maximum number of unnotified members that the identity lists per cluster. Beyond this, the
 * oldest is dropped. Only the leader receives acknowledgments, so the list on a follower keeps
 * growing. The list is stored in a single row, which the platform limits to 2 MB.
 */
const MAX_UNNOTIFIED = 100

/** The parts of the member that removal notices depend on. */
export interface RemovalNoticesHost {
  readonly identity: Identity
  readonly boot: BootId
  readonly role: Role
  readonly flags: Flags
  readonly writes: Pick<PendingWrites, 'addInternal'>
  /** Returns the removal notice for a member of this cluster or of a former one. */
  removalProof(cluster: ClusterId): quorate.member.IRemoval
  turn(fn: () => void): void
}

/**
 * Adds `members` to the current cluster's list of unnotified members, and returns the updated
 * former clusters.
 */
export function withUnnotified(
  { formerClusters, cluster }: Pick<Identity, 'formerClusters' | 'cluster'>,
  members: readonly MemberInfo[],
): readonly FormerCluster[] {
  const known = formerClusters.find((f) => f.cluster === cluster)
  const unnotified = [...(known?.unnotified ?? []), ...members]
    .slice(-MAX_UNNOTIFIED)
    .map(contactInfo)
  return [...formerClusters.filter((f) => f !== known), { cluster, unnotified }]
}

/**
 * Reports whether the response to a notice proves that the member can never serve reads again.
 * Not every rejection does: a member that is waiting for newer code still has its data.
 */
function confirmsRemoval({ rejection, uninitialized, removedMember }: PeerResponse): boolean {
  // The address of a self-hosted member may have been taken over by another member.
  const isReplaced = rejection === 'wrong member' || rejection === 'wrong cluster'
  return !rejection || Boolean(uninitialized || removedMember) || isReplaced
}

/**
 * Tracks removed members and notifies them one at a time. Otherwise, calls to dead members could
 * use up the MAX_CALLS_IN_FLIGHT slots that live peers need.
 */
export class RemovalNotices {
  readonly #host: RemovalNoticesHost
  readonly #ports: Ports
  #formerClusters: readonly FormerCluster[]
  #inFlight = false
  /** The members for which an entry has been proposed but not yet applied. */
  readonly #proposing = new Set<MemberId>()
  /**
   * The position of the next member to notify, counting back from the most recently removed. Each
   * incarnation starts at a different position, because it may end before its first notice times
   * out. If all of them started at the same dead member, the remaining members would never be
   * notified.
   */
  #next: number
  #notifyNow = true
  /** The members that a recovery left behind, until the first notice to each has ended. */
  readonly #untried = new Set<MemberId>()
  /** The ticks that this member has led since the last removal. Unlike time, they cannot jump. */
  #ticksSinceRemoval = 0
  readonly #expiryTicks: number

  constructor(host: RemovalNoticesHost, ports: Ports, tickMs: number) {
    this.#expiryTicks = Math.ceil(missingMemberWaitMs() / tickMs) + 1
    this.#host = host
    this.#ports = ports
    this.#formerClusters = host.identity.formerClusters
    this.#next = Number(host.boot % 1000n)
  }

  /** The members that have not confirmed their removal, from this cluster and former ones. */
  get formerClusters(): readonly FormerCluster[] {
    const { identity, flags } = this.#host
    const { unconfirmed } = flags.settlement
    if (unconfirmed.length === 0) return this.#formerClusters
    return [...this.#formerClusters, { cluster: identity.cluster, unnotified: unconfirmed }]
  }

  /** Reports whether a batch carries an ID that this cluster had before a recovery. */
  isFormer(batch: PeerBatch): boolean {
    const cluster = toU64(batch.cluster)
    return (
      cluster !== this.#host.identity.cluster &&
      this.#formerClusters.some((f) => f.cluster === cluster)
    )
  }

  /** Called while the entry that removes a member is being applied. */
  onRemoved(member: MemberInfo): void {
    this.#host.flags.addUnconfirmed(member)
    this.#notifyNow = true
    this.#next = 0
    this.#ticksSinceRemoval = 0
  }

  /**
   * Keeps the survivor of a recovery awake until it has tried each former member once. Otherwise,
   * it could fall asleep while it waits for a dead member, and never notify a live one.
   */
  onRecovered(): void {
    for (const { unnotified } of this.#formerClusters)
      for (const { id } of unnotified) this.#untried.add(id)
  }

  busyReason(): BusyReason | null {
    if (this.#untried.size > 0 && this.#host.role === Role.Leader) return 'removedMember'
    return this.#departing.length > 0 && this.#ticksSinceRemoval < this.#expiryTicks
      ? 'removedMember'
      : null
  }

  /** The removed members that may still serve data as fresh. Empty unless this is the leader. */
  get #departing(): readonly MemberInfo[] {
    const { role, flags } = this.#host
    return role === Role.Leader ? departingMembers(flags.settlement) : []
  }

  tick(_now: number, tick: number): void {
    const departing = this.#departing
    this.#ticksSinceRemoval = departing.length > 0 ? this.#ticksSinceRemoval + 1 : 0
    if (this.#ticksSinceRemoval >= this.#expiryTicks)
      for (const { id } of departing) this.#propose('expireRemoval', id)
    if (this.#host.role !== Role.Leader || this.#inFlight) return
    if (tick % ELECTION_TICKS !== 0 && !this.#notifyNow) return
    this.#notifyNow = false
    this.#notifyNext()
  }

  /** Notifies one member. If it does not respond, the next attempt moves on to another. */
  #notifyNext(): void {
    const pending = this.formerClusters.flatMap(({ cluster, unnotified }) =>
      unnotified
        .filter(({ id }) => !this.#proposing.has(id))
        .map((member) => ({ cluster, member })),
    )
    const next = pending.at(-1 - (this.#next % pending.length))
    if (next !== undefined) this.#notify(next.cluster, next.member)
  }

  #notify(cluster: ClusterId, member: MemberInfo): void {
    this.#inFlight = true
    const { identity, boot } = this.#host
    const body = PeerBatch.encode({
      version: WIRE_VERSION,
      cluster: idToWire(cluster),
      from: idToWire(identity.id),
      to: idToWire(member.id),
      boot: idToWire(boot),
      removal: this.#host.removalProof(cluster),
    }).finish()
    this.#ports.transport.request(member, body, PIPELINE_TIMEOUT_MS, (result) =>
      this.#host.turn(() => {
        this.#inFlight = false
        this.#untried.delete(member.id)
        const response = result.ok ? decodePeerResponse(result.body) : null
        if (response !== null && confirmsRemoval(response)) {
          this.#onNotified(cluster, member.id)
          this.#notifyNext()
        } else this.#next++
      }),
    )
  }

  #onNotified(cluster: ClusterId, id: MemberId): void {
    if (this.#host.flags.settlement.unconfirmed.some((m) => m.id === id)) {
      this.#propose('confirmRemoval', id)
      return
    }
    this.#save(
      this.#formerClusters.map((f) =>
        f.cluster === cluster ? { ...f, unnotified: f.unnotified.filter((m) => m.id !== id) } : f,
      ),
    )
  }

  /** If the proposal fails, the member stays on the list and the leader tries again. */
  #propose(kind: 'confirmRemoval' | 'expireRemoval', member: MemberId): void {
    if (this.#proposing.has(member)) return
    this.#proposing.add(member)
    this.#host.writes.addInternal(
      internalWrite(this.#ports.random, {
        method: kind === 'confirmRemoval' ? Method.CONFIRM_REMOVAL : Method.EXPIRE_REMOVAL,
        body: encode('MemberRemoveRequest', { ID: member }),
        request: { kind, member },
        deadline: this.#ports.clock.now() + PROPOSAL_TIMEOUT_MS,
        reply: () => this.#proposing.delete(member),
      }),
    )
  }

  #save(formerClusters: readonly FormerCluster[]): void {
    this.#formerClusters = formerClusters
    saveIdentity(this.#ports.sql, { ...this.#host.identity, formerClusters })
  }
}
