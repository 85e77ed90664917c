/**
 * Tells removed members that they are removed. The leader tells each, again and again while it is
 * awake, until the member has answered. A removed member that is cut off or asleep would otherwise
 * serve old data, and keep watches open that never hear anything. The same holds for the members of
 * a cluster that this one was before it began anew.
 */
import type { MemberInfo } from '../../cluster/membership.ts'
import { ELECTION_TICKS, PIPELINE_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toU64 } from '../../proto/int64.ts'
import { Role } from '../../raft/index.ts'
import type { BootId, ClusterId, MemberId } from '../../types.ts'
import { type Former, type Identity, saveIdentity } from '../storage/member-table.ts'
import { idToWire, PeerBatch, WIRE_VERSION } from '../storage/peer-codec.ts'

/**
 * How many members of a cluster may be removed and not have heard of it, as far as a member knows;
 * then the first of them is forgotten. Only the leader hears that they have: the others remember
 * them all, in one row, of which the platform takes 2 MB.
 */
const MAX_UNNOTIFIED = 100

/** What it needs of the member it is part of. */
export interface RemovalNoticesHost {
  readonly identity: Identity
  readonly boot: BootId
  readonly role: Role
  /** What shows a removed member, of this cluster or of a former one, that it is removed. */
  removalOf(cluster: ClusterId): quorate.member.IRemoval
  turn(fn: () => void): void
}

/**
 * The former clusters, with these members of the present one, which have not heard that they are
 * removed.
 */
export function withUnnotified(
  { formerClusters: former, cluster }: Pick<Identity, 'formerClusters' | 'cluster'>,
  members: readonly MemberInfo[],
): readonly Former[] {
  const known = former.find((f) => f.cluster === cluster)
  const unnotified = [...(known?.unnotified ?? []), ...members].slice(-MAX_UNNOTIFIED).map(callable)
  return [...former.filter((f) => f !== known), { cluster, unnotified }]
}

/** The member without what may be long and is not needed to call it. */
function callable(member: MemberInfo): MemberInfo {
  return { ...member, peerURLs: [], clientURLs: [], label: '' }
}

/**
 * Guards which members were removed and have not heard of it. One is told at a time: those that are
 * gone for good must not hold the calls that the living need (MAX_CALLS_IN_FLIGHT).
 */
export class RemovalNotices {
  readonly #host: RemovalNoticesHost
  readonly #ports: Ports
  #former: readonly Former[]
  #isTelling = false
  /**
   * Which is told next, counted back from the one that was removed last. A life may be over before
   * the first has not answered, so each begins with another: else nobody behind a member that is
   * gone for good would ever be told.
   */
  #next: number
  #soon = true

  constructor(host: RemovalNoticesHost, ports: Ports) {
    this.#host = host
    this.#ports = ports
    this.#former = host.identity.formerClusters
    this.#next = Number(host.boot % 1000n)
  }

  /** The former clusters as they are now. */
  get formerClusters(): readonly Former[] {
    return this.#former
  }

  /** Whether a batch is of a cluster that this one was. */
  isFormer(batch: PeerBatch): boolean {
    const cluster = toU64(batch.cluster)
    return (
      cluster !== this.#host.identity.cluster && this.#former.some((f) => f.cluster === cluster)
    )
  }

  /** A member was removed, by an entry that is being applied. */
  onRemoved(member: MemberInfo): void {
    this.#save(withUnnotified({ ...this.#host.identity, formerClusters: this.#former }, [member]))
    this.#soon = true
    this.#next = 0
  }

  tick(_now: number, tick: number): void {
    if (this.#host.role !== Role.Leader || this.#isTelling) return
    if (tick % ELECTION_TICKS !== 0 && !this.#soon) return
    this.#soon = false
    this.#tellNext()
  }

  /** Tells one member. Each that does not answer has the others follow. */
  #tellNext(): void {
    const untold = this.#former.flatMap(({ cluster, unnotified }) =>
      unnotified.map((member) => ({ cluster, member })),
    )
    const next = untold.at(-1 - (this.#next % untold.length))
    if (next !== undefined) this.#tell(next.cluster, next.member)
  }

  #tell(cluster: ClusterId, member: MemberInfo): void {
    this.#isTelling = true
    const { identity, boot } = this.#host
    const body = PeerBatch.encode({
      version: WIRE_VERSION,
      cluster: idToWire(cluster),
      from: idToWire(identity.id),
      to: idToWire(member.id),
      boot: idToWire(boot),
      removal: this.#host.removalOf(cluster),
    }).finish()
    this.#ports.transport.request(member, body, PIPELINE_TIMEOUT_MS, (result) =>
      this.#host.turn(() => {
        this.#isTelling = false
        // Any answer will do: a blank object has nothing to serve either.
        if (result.ok) {
          this.#onNotified(cluster, member.id)
          this.#tellNext()
        } else this.#next++
      }),
    )
  }

  #onNotified(cluster: ClusterId, id: MemberId): void {
    this.#save(
      this.#former.map((f) =>
        f.cluster === cluster ? { ...f, unnotified: f.unnotified.filter((m) => m.id !== id) } : f,
      ),
    )
  }

  #save(former: readonly Former[]): void {
    this.#former = former
    saveIdentity(this.#ports.sql, { ...this.#host.identity, formerClusters: former })
  }
}
