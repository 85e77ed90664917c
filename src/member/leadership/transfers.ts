/** A caller that is waiting for leadership to move to a given member. */
import { Errors, type EtcdError } from '../../errors/index.ts'
import type { ConfState, Raft } from '../../raft/index.ts'
import { Role } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER } from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'

interface PendingTransfer {
  readonly to: MemberId
  readonly done: () => void
  readonly fail: (error: EtcdError) => void
  /** In milliseconds on the member's clock. */
  readonly deadline: number
}

/** The parts of the member that leadership transfers depend on. */
export interface TransfersHost {
  readonly identity: { readonly id: MemberId }
  readonly raft: Pick<Raft, 'status' | 'transferLeadership'>
  readonly conf: Pick<ConfState, 'voters'>
  readonly role: Role
  readonly leader: MemberId
  /** The current leader, or the leader at the time the cluster went to sleep. */
  readonly likelyLeader: MemberId
}

/** The leadership transfers requested from this member. They run one at a time, in order. */
export class Transfers {
  readonly #host: TransfersHost
  #pending: PendingTransfer[] = []

  constructor(host: TransfersHost) {
    this.#host = host
  }

  get busy(): boolean {
    return this.#pending.length > 0
  }

  wakeReason(): WakeReason | null {
    return this.busy ? 'leaderTransfer' : null
  }

  /**
   * Queues a transfer. Throws etcd's error if this member is not the leader or the target is not a
   * voter.
   */
  add(transfer: PendingTransfer): void {
    const { identity, likelyLeader, conf } = this.#host
    if (likelyLeader !== identity.id) throw Errors.notLeader()
    if (!conf.voters.includes(transfer.to)) throw Errors.badLeaderTransferee()
    this.#pending.push(transfer)
  }

  /**
   * Runs in every turn. After a sleep, the previous leader must be re-elected before it can
   * transfer.
   */
  advance(): void {
    if (this.#pending.length === 0) return
    const { leader, raft, role } = this.#host
    const completed = this.#pending.filter((w) => w.to === leader)
    this.#pending = this.#pending.filter((w) => w.to !== leader)
    for (const { done } of completed) done()
    const [next] = this.#pending
    // Raft aborts a transfer after an election timeout, in which case this retries it.
    if (next !== undefined && role === Role.Leader && raft.status().leadTransferee === NO_MEMBER)
      raft.transferLeadership(next.to)
  }

  tick(now: number): void {
    const expired = this.#pending.filter((w) => now >= w.deadline)
    this.#pending = this.#pending.filter((w) => now < w.deadline)
    for (const { fail } of expired) fail(Errors.timeoutLeaderTransfer())
  }
}
