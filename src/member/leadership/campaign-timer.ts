/**
 * Starts an election before Raft's own timeout if the member has no leader and work is waiting. A
 * learner cannot campaign, so it pings the voters instead. This way it finds out if it was removed
 * while it was down, even if the members that removed it have since left.
 */
import { WAKE_TICKS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Random } from '../../ports.ts'
import type { ConfState, Raft } from '../../raft/index.ts'
import { Role } from '../../raft/index.ts'
import type { MemberId } from '../../types.ts'
import { NO_MEMBER } from '../../types.ts'

/** The parts of the member that the campaign timer depends on. */
export interface CampaignTimerHost {
  readonly leader: MemberId
  readonly role: Role
  readonly raft: Pick<Raft, 'campaign'>
  readonly isLearner: boolean
  readonly conf: ConfState
  readonly peers: { ping(id: MemberId): void }
  readonly store: Pick<Store, 'restoring'>
  readonly writes: { readonly size: number }
  readonly reads: { readonly size: number }
  readonly leases: { readonly busy: boolean }
  readonly transfers: { readonly busy: boolean }
  readonly clusterDeletion: { readonly busy: boolean }
}

/** Counts ticks without a leader. */
export class CampaignTimer {
  readonly #host: CampaignTimerHost
  readonly #random: Random
  #ticks = 0

  constructor(host: CampaignTimerHost, random: Random) {
    this.#host = host
    this.#random = random
  }

  onLeaderKnown(): void {
    this.#ticks = 0
  }

  tick(): void {
    const { leader, role, raft, store, isLearner, conf, peers } = this.#host
    if (leader !== NO_MEMBER || store.restoring) return
    this.#ticks++
    // Give the previous leader time to make contact first.
    const timeoutTicks = WAKE_TICKS + this.#random.int(WAKE_TICKS)
    if (role !== Role.Follower || this.#ticks <= timeoutTicks) return
    if (isLearner) for (const id of conf.voters) peers.ping(id)
    else if (this.#needsLeader) raft.campaign()
    else return
    this.#ticks = 0
  }

  /** Whether a request or background task is waiting for a leader. */
  get #needsLeader(): boolean {
    const { writes, reads, leases, transfers, clusterDeletion } = this.#host
    return writes.size + reads.size > 0 || leases.busy || transfers.busy || clusterDeletion.busy
  }
}
