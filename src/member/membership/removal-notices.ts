/**
 * Notifies removed members of their removal. While it is awake, the leader retries each notice
 * until it gets a response. A removed member that was partitioned or asleep would otherwise serve
 * stale data and hold watches that never get events. The same applies to members that were left
 * behind by a recovery.
 */
import type { MemberInfo } from '../../cluster/membership.ts'
import { ELECTION_TICKS, PIPELINE_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toU64 } from '../../proto/int64.ts'
import { Role } from '../../raft/index.ts'
import type { BootId, ClusterId, MemberId } from '../../types.ts'
import { type FormerCluster, type Identity, saveIdentity } from '../storage/member-table.ts'
import { idToWire, PeerBatch, WIRE_VERSION } from '../storage/peer-codec.ts'

/**
 * The maximum number of unnotified members to track per cluster. Beyond this, the oldest is
 * dropped. Only the leader receives acknowledgments, so the list on a follower keeps growing. The
 * list is stored in a single row, which the platform limits to 2 MB.
 */
const MAX_UNNOTIFIED = 100

/** The parts of the member that removal notices depend on. */
export interface RemovalNoticesHost {
  readonly identity: Identity
  readonly boot: BootId
  readonly role: Role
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

/** Strips the fields that may be large and are not needed to contact the member. */
function contactInfo(member: MemberInfo): MemberInfo {
  return { ...member, peerURLs: [], clientURLs: [], label: '' }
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
  /**
   * The position of the next member to notify, counting back from the most recently removed. Each
   * incarnation starts at a different position, because it may end before its first notice times
   * out. If all of them started at the same dead member, the remaining members would never be
   * notified.
   */
  #next: number
  #notifyNow = true

  constructor(host: RemovalNoticesHost, ports: Ports) {
    this.#host = host
    this.#ports = ports
    this.#formerClusters = host.identity.formerClusters
    this.#next = Number(host.boot % 1000n)
  }

  /** The current list of former clusters. */
  get formerClusters(): readonly FormerCluster[] {
    return this.#formerClusters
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
    this.#save(
      withUnnotified({ ...this.#host.identity, formerClusters: this.#formerClusters }, [member]),
    )
    this.#notifyNow = true
    this.#next = 0
  }

  tick(_now: number, tick: number): void {
    if (this.#host.role !== Role.Leader || this.#inFlight) return
    if (tick % ELECTION_TICKS !== 0 && !this.#notifyNow) return
    this.#notifyNow = false
    this.#notifyNext()
  }

  /** Notifies one member. If it does not respond, the next attempt moves on to another. */
  #notifyNext(): void {
    const pending = this.#formerClusters.flatMap(({ cluster, unnotified }) =>
      unnotified.map((member) => ({ cluster, member })),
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
        // Any response is enough, since an uninitialized object has no data to serve either.
        if (result.ok) {
          this.#onNotified(cluster, member.id)
          this.#notifyNext()
        } else this.#next++
      }),
    )
  }

  #onNotified(cluster: ClusterId, id: MemberId): void {
    this.#save(
      this.#formerClusters.map((f) =>
        f.cluster === cluster ? { ...f, unnotified: f.unnotified.filter((m) => m.id !== id) } : f,
      ),
    )
  }

  #save(formerClusters: readonly FormerCluster[]): void {
    this.#formerClusters = formerClusters
    saveIdentity(this.#ports.sql, { ...this.#host.identity, formerClusters })
  }
}
