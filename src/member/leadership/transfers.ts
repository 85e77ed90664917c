/** A caller that is waiting for leadership to move to a given member. */
import { Errors, type EtcdError } from '../../errors.ts'
import type { ConfState, Raft } from '../../raft/index.ts'
import { Role } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER } from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'

interface Waiting {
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
  #waiting: Waiting[] = []

  constructor(host: TransfersHost) {
    this.#host = host
  }

  get busy(): boolean {
    return this.#waiting.length > 0
  }

  wakeReason(): WakeReason | null {
    return this.busy ? 'leaderTransfer' : null
  }

  /**
   * Queues a transfer. Throws etcd's error if this member is not the leader or the target is not a
   * voter.
   */
  add(waiting: Waiting): void {
    const { identity, likelyLeader, conf } = this.#host
    if (likelyLeader !== identity.id) throw Errors.notLeader()
    if (!conf.voters.includes(waiting.to)) throw Errors.badLeaderTransferee()
    this.#waiting.push(waiting)
  }

  /**
   * Runs in every turn. After a sleep, the previous leader must be re-elected before it can
   * transfer.
   */
  settle(): void {
    if (this.#waiting.length === 0) return
    const { leader, raft, role } = this.#host
    const there = this.#waiting.filter((w) => w.to === leader)
    this.#waiting = this.#waiting.filter((w) => w.to !== leader)
    for (const { done } of there) done()
    const [next] = this.#waiting
    // Raft aborts a transfer after an election timeout, in which case this retries it.
    if (next !== undefined && role === Role.Leader && raft.status().leadTransferee === NO_MEMBER)
      raft.transferLeadership(next.to)
  }

  tick(now: number): void {
    const late = this.#waiting.filter((w) => now >= w.deadline)
    this.#waiting = this.#waiting.filter((w) => now < w.deadline)
    for (const { fail } of late) fail(Errors.timeoutLeaderTransfer())
  }
}
