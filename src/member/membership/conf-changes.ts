/**
 * Proposes membership changes. The member that receives a request tracks it by request ID, and
 * completes it when the entry is applied locally.
 *
 * Only the leader appends these entries, one at a time. It waits for the previous change to take
 * effect and then runs the checks that only a leader can make. A rejected change is appended too,
 * because that is how the reason reaches the requesting member.
 */
import {
  type ChangeError,
  changeErrorCode,
  changeErrorFromCode,
  type MemberChange,
} from '../../cluster/change.ts'
import type { Membership } from '../../cluster/membership.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import {
  LEARNER_READY,
  MAX_MEMBER_CHANGES,
  MAX_MEMBERS,
  MAX_REMOVED_MEMBERS,
  REPROPOSE_TICKS,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import {
  type ConfChange,
  type ConfState,
  decodeConfChange,
  encodeConfChange,
  type Message,
  type Raft,
  Role,
} from '../../raft/index.ts'
import {
  higher,
  type LogIndex,
  logIndex,
  type MemberId,
  NO_MEMBER,
  type RequestId,
} from '../../types.ts'
import type { CatchUp } from '../peer/catch-up.ts'
import type { Forwards } from '../peer/forwards.ts'
import type { Liveness } from '../peer/liveness.ts'
import type { Peers } from '../peer/peers.ts'
import { changeFromEntry, changeToEntry } from '../storage/conf-entry.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { isPastDeadline } from '../turn/caller-deadline.ts'

/** The parts of the member that membership changes depend on. */
export interface ChangesHost {
  readonly identity: { readonly id: MemberId }
  readonly raft: Raft
  readonly peers: Peers
  readonly log: Pick<SqlLog, 'lastIndex'>
  readonly store: Pick<Store, 'appliedIndex' | 'recent' | 'canDeduplicate'>
  /** Tracks which members have been responsive recently. */
  readonly liveness: Pick<Liveness, 'isWarmedUp' | 'isAlive' | 'steadyTicks'>
  readonly catchUp: Pick<CatchUp, 'hasState'>
  readonly membership: Membership
  readonly conf: ConfState
  readonly leader: MemberId
  readonly role: Role
  readonly term: Parameters<Forwards['buildProposal']>[2]
  readonly ticks: number
  /** The number of committed changes that have not yet taken effect on this member. */
  readonly unappliedConfChanges: number
}

export interface PendingChange {
  readonly id: RequestId
  readonly change: MemberChange
  /**
   * Any other attempt of this change must come after this log index. 0 disables the duplicate
   * check.
   */
  readonly since: LogIndex
  /** In milliseconds on the member's clock. */
  readonly deadline: number
  /** `error` is null if the change was applied. `unknown` is true if it may still be applied. */
  readonly done: (error: EtcdError | null, unknown: boolean) => void
}

interface QueuedChange extends PendingChange {
  since: LogIndex
  proposedAt: number | null
  /** True if this attempt or an earlier one has been proposed. */
  sent: boolean
}

/** The membership changes that are pending on this member. */
export class ConfChanges {
  readonly #host: ChangesHost
  readonly #forwards: Forwards
  readonly #steadyTicks: number
  readonly #pending = new Map<RequestId, QueuedChange[]>()

  /**
   * `steadyTicks` is how long a member must have been continuously responsive to count as alive.
   */
  constructor(host: ChangesHost, forwards: Forwards, steadyTicks: number) {
    this.#host = host
    this.#steadyTicks = steadyTicks
    this.#forwards = forwards
  }

  get size(): number {
    return this.#pending.size
  }

  wakeReason(): WakeReason | null {
    return this.#pending.size > 0 ? 'memberChange' : null
  }

  has(kind: MemberChange['kind']): boolean {
    for (const [first] of this.#pending.values()) if (first?.change.kind === kind) return true
    return false
  }

  /** @throws EtcdError too many requests */
  add(change: PendingChange, retry: boolean): void {
    const same = this.#pending.get(change.id)
    const waiting = { ...change, proposedAt: same?.[0]?.proposedAt ?? null, sent: retry }
    if (same !== undefined) same.push(waiting)
    else if (this.#pending.size >= MAX_MEMBER_CHANGES) throw Errors.tooManyRequests()
    else this.#pending.set(change.id, [waiting])
  }

  /**
   * Adds a change initiated by the member itself, under its own request ID. It is exempt from the
   * limit because there is at most one of each kind.
   */
  addOwn(change: Omit<PendingChange, 'done' | 'since'>): void {
    const waiting = { ...change, since: logIndex(0), done: () => {}, proposedAt: null, sent: false }
    this.#pending.set(change.id, [waiting])
  }

  /** Appends the pending changes that are ready, or forwards them to the leader. */
  propose(): void {
    const { leader, role, ticks, identity, term, peers, store } = this.#host
    if (leader === NO_MEMBER) return
    for (const list of this.#pending.values()) {
      const [first] = list
      if (first === undefined || first.proposedAt !== null) continue
      // A change may be pending for a long time. If none of the entries applied in the meantime was
      // an attempt of this change, `since` can advance past them.
      if (first.since > 0 && store.canDeduplicate(first.since) && store.recent(first.id) === null)
        first.since = higher(first.since, store.appliedIndex)
      const entry = changeToEntry(first.id, first.change)
      if (role !== Role.Leader) {
        const data = encodeConfChange(entry)
        peers.send(this.#forwards.buildConfChange(identity.id, leader, term, data, first.since))
      } else if (!this.#append(entry, first.since)) continue
      for (const attempt of list) {
        attempt.proposedAt = ticks
        attempt.sent = true
      }
    }
  }

  /**
   * Handles a change forwarded to this leader. If it cannot be appended now, the sender will retry.
   */
  onForwarded(m: Message): void {
    for (const e of m.entries) this.#append(decodeConfChange(e.data), m.index)
  }

  #append(entry: ConfChange, since: LogIndex): boolean {
    const { raft, unappliedConfChanges, store, log } = this.#host
    if (unappliedConfChanges > 0 || raft.confChangePending) return false
    // Reject the entry if an earlier attempt could leave the deduplication window before this one
    // is applied.
    if (since > 0 && !store.canDeduplicate(since, log.lastIndex())) return false
    const { id, change } = changeFromEntry(entry)
    const verdict = this.#checkAsLeader(change)
    if (verdict === 'later') return false
    const reason = changeErrorCode(verdict)
    const checked =
      verdict === null ? entry : changeToEntry(id, { kind: 'refused', id: change.id, reason })
    return raft.proposeConfChange(checked) === null
  }

  /**
   * Called when an entry is applied. `reason` is the error code, or 0 if the membership changed.
   */
  onApplied(id: RequestId, reason: number): void {
    for (const attempt of this.#take(id)) attempt.done(changeErrorFromCode(reason), false)
  }

  /**
   * Schedules all changes to be proposed again, because they may have been lost in a leader change.
   */
  proposeAgain(): void {
    for (const list of this.#pending.values()) for (const attempt of list) attempt.proposedAt = null
  }

  tick(now: number): void {
    const { ticks } = this.#host
    for (const [id, list] of this.#pending) {
      const expired = list.filter((attempt) => isPastDeadline(attempt.deadline, now))
      if (expired.length > 0) {
        const remaining = list.filter((attempt) => !isPastDeadline(attempt.deadline, now))
        if (remaining.length > 0) this.#pending.set(id, remaining)
        else this.#pending.delete(id)
        // If the change was never proposed, this member had no leader that would accept it.
        for (const attempt of expired)
          attempt.done(attempt.sent ? Errors.timeout() : Errors.unhealthy(), attempt.sent)
      }
      for (const attempt of list)
        if (attempt.proposedAt !== null && ticks - attempt.proposedAt >= REPROPOSE_TICKS)
          attempt.proposedAt = null
    }
  }

  #take(id: RequestId): QueuedChange[] {
    const list = this.#pending.get(id) ?? []
    this.#pending.delete(id)
    return list
  }

  // ---- leader-only checks (etcd's --strict-reconfig-check) ----

  #checkAsLeader(change: MemberChange): ChangeError | null | 'later' {
    const { members, removed } = this.#host.membership
    const voters = members.filter((m) => !m.learner)
    const started = voters.filter((m) => !m.joining).length
    switch (change.kind) {
      case 'add':
        if (members.length >= MAX_MEMBERS) return Errors.tooManyMembers()
        if (removed.length >= MAX_REMOVED_MEMBERS) return Errors.tooManyRemoved()
        if (change.member.learner)
          return this.#checkQuorum(
            voters.map((m) => m.id),
            voters.length + 1,
          )
        if (!(started === 1 && voters.length === 1) && started < quorum(voters.length + 1))
          return Errors.notEnoughStarted()
        return this.#checkQuorum(
          voters.map((m) => m.id),
          voters.length + 1,
        )
      case 'promote':
        return (
          this.#checkLearnerReady(change.id) ??
          (started + 1 < quorum(voters.length + 1) ? Errors.notEnoughStarted() : null)
        )
      case 'remove': {
        if (members.some((m) => m.id === change.id && m.learner)) return null
        const remaining = voters.filter((m) => m.id !== change.id)
        if (remaining.filter((m) => !m.joining).length < quorum(remaining.length))
          return Errors.notEnoughStarted()
        if (remaining.length === voters.length) return null
        const { conf } = this.#host
        const error = this.#checkRemovable(
          change.id,
          voters.map((m) => m.id),
        )
        // A joining member cannot vote yet. Check that the members that can vote still have a
        // quorum after the removal.
        return (
          error ??
          (conf.voters.includes(change.id) ? this.#checkRemovable(change.id, conf.voters) : null)
        )
      }
      default:
        return null
    }
  }

  /**
   * Checks that the live voters form a quorum in a cluster of `size` voters. A leader that has only
   * just started tracking liveness defers the decision instead of rejecting.
   */
  #checkQuorum(voters: readonly MemberId[], size: number): ChangeError | null | 'later' {
    if (voters.length === 1 || this.#countAlive(voters) >= quorum(size)) return null
    return this.#host.liveness.isWarmedUp ? Errors.unhealthy() : 'later'
  }

  /**
   * Checks whether a voter can be removed. An unresponsive voter can always be removed. A
   * responsive voter can be removed only if a quorum of the remaining voters is responsive and has
   * the cluster's data. Members that are waiting for a snapshot do not count, because their data is
   * missing or stale and the departing voter may hold the last complete copy.
   */
  #checkRemovable(id: MemberId, voters: readonly MemberId[]): ChangeError | null | 'later' {
    const { liveness, identity, catchUp } = this.#host
    if (!liveness.isWarmedUp && this.#countAlive(voters) < voters.length) return 'later'
    if (id !== identity.id && !liveness.isAlive(id)) return null
    const remaining = voters.filter((voter) => voter !== id)
    return this.#countAlive(remaining.filter((voter) => catchUp.hasState(voter))) <
      quorum(remaining.length)
      ? Errors.unhealthy()
      : null
  }

  #countAlive(voters: readonly MemberId[]): number {
    const { liveness, identity } = this.#host
    const isSteady = (id: MemberId) =>
      liveness.isAlive(id) && liveness.steadyTicks(id) >= this.#steadyTicks
    return voters.filter((id) => id === identity.id || isSteady(id)).length
  }

  #checkLearnerReady(id: MemberId): ChangeError | null {
    const { raft, identity, membership } = this.#host
    const { progress } = raft.status()
    const learnerProgress = progress.get(id)
    if (learnerProgress === undefined) return Errors.memberNotFound()
    const joining = membership.members.some((m) => m.id === id && m.joining)
    return joining ||
      learnerProgress.match < LEARNER_READY * (progress.get(identity.id)?.match ?? 0)
      ? Errors.learnerNotReady()
      : null
  }
}

function quorum(n: number): number {
  return Math.floor(n / 2) + 1
}
