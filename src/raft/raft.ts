import { invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, type MemberId, NO_MEMBER, type Term } from '../types.ts'
import { type ConfChange, encodeConfChange } from './confchange.ts'
import { becomeFollower, Core, message, ZERO_INDEX, ZERO_TERM } from './core.ts'
import { hup } from './election.ts'
import { dataBytes } from './log.ts'
import { applyConfChange, restoreConf } from './membership.ts'
import { commitOwnCopy } from './one-round.ts'
import { broadcastAppend, releaseUncommitted, writeFirstEntry } from './replicate.ts'
import { forgetLeader } from './roles.ts'
import { appliedTo, step, tick, wake } from './step.ts'
import {
  type Committable,
  type Config,
  type ConfState,
  type Entry,
  EntryType,
  type HardState,
  type Message,
  MessageType,
  type ProgressStatus,
  type Ready,
  Role,
  type SnapshotMeta,
  type StepError,
} from './types.ts'

export interface Status {
  readonly id: MemberId
  readonly term: Term
  readonly vote: MemberId
  readonly commit: LogIndex
  readonly applied: LogIndex
  readonly leader: MemberId
  readonly role: Role
  readonly leadTransferee: MemberId
  /** On a leader, true if a configuration change may be pending. */
  readonly confChangePending: boolean
  readonly conf: ConfState
  /** In ascending order of ID. Empty unless this node is the leader. */
  readonly progress: Map<MemberId, ProgressStatus>
}

/** The work from the last Ready that advance() must complete. */
interface PendingReady {
  readonly toSelf: readonly Message[]
  readonly snapshot: SnapshotMeta | null
  readonly committed: readonly Entry[]
  readonly committable: Committable | null
}

/**
 * A Raft node as a deterministic state machine, like RawNode in etcd-io/raft. Its inputs are
 * messages, ticks and method calls, and its output is a Ready. Its behavior depends only on its
 * configuration and the sequence of calls.
 *
 * While `hasReady()` is true, the host calls `ready()`, processes the result, and calls
 * `advance()`. Between the two it may call any method except ready(), in particular applyConfChange
 * for the entries that it applies.
 */
export class Raft {
  /** @internal Exposed for tests. */
  readonly core: Core
  #leader: MemberId
  #role: Role
  #hardState: HardState
  #pending: PendingReady | null = null

  constructor(config: Config) {
    const core = new Core(config)
    this.core = core
    this.#leader = core.leader
    this.#role = core.role
    this.#hardState = { term: core.term, vote: core.vote, commit: core.log.committed }
  }

  /** Processes a message from a peer. */
  step(m: Message): StepError | null {
    if (isLocal(m.type)) return 'step local message'
    // Ignore responses from members that were removed or are not known yet.
    if (isResponse(m.type) && !this.core.tracker.progress.has(m.from)) return 'step peer not found'
    return step(this.core, m)
  }

  tick(): void {
    tick(this.core)
  }

  /** The current role, which may not have been reported in a Ready yet. */
  get role(): Role {
    return this.core.role
  }

  /**
   * Starts an election, unless this node is the leader, is not a voter, or must apply configuration
   * changes first. `force` skips PreVote and overrides the peers' leader lease, as in a leadership
   * transfer.
   */
  campaign(opts?: { force?: boolean }): void {
    hup(this.core, opts?.force ? 'forced' : this.core.config.preVote ? 'pre-election' : 'election')
  }

  /** Proposes `data` as a batch of entries, which are either all appended or all dropped. */
  propose(data: readonly Uint8Array[]): StepError | null {
    const entries = data.map((d) => ({
      term: ZERO_TERM,
      index: ZERO_INDEX,
      type: EntryType.Normal,
      data: d,
    }))
    return this.#proposeEntries(entries)
  }

  /**
   * Proposes a configuration change. A null result does not guarantee that the change was accepted.
   * An invalid change, such as one proposed while another is pending, is replaced by a no-op.
   */
  proposeConfChange(cc: ConfChange): StepError | null {
    const data = encodeConfChange(cc)
    return this.#proposeEntries([
      { term: ZERO_TERM, index: ZERO_INDEX, type: EntryType.ConfChange, data },
    ])
  }

  #proposeEntries(entries: readonly Entry[]): StepError | null {
    return step(this.core, message(MessageType.Prop, NO_MEMBER, { from: this.core.id, entries }))
  }

  /**
   * Applies a committed configuration change and returns the new configuration. Must be called for
   * every ConfChange entry, in order.
   */
  applyConfChange(cc: ConfChange): ConfState {
    return applyConfChange(this.core, cc)
  }

  /** Switches to the configuration of a snapshot whose entries are already in this log. */
  restoreConf(conf: ConfState): void {
    restoreConf(this.core, conf)
  }

  /**
   * Whether the log may contain an unapplied configuration change. If it does, a new change would
   * be replaced by a no-op.
   */
  get confChangePending(): boolean {
    return this.core.pendingConfIndex > this.core.log.applied
  }

  /**
   * Called when a removed member reports that its removal entry is committed. If this log contains
   * that entry, the commit index advances to it.
   */
  learnCommit(index: LogIndex, term: Term): void {
    const { log } = this.core
    if (index > log.committed && log.matches({ term, index })) log.commitTo(index)
  }

  /**
   * Requests a read index. It is returned in a Ready along with `context`. The request may be lost,
   * for example after a leader change, so the caller must retry.
   */
  readIndex(context: Uint8Array): StepError | null {
    return step(
      this.core,
      message(MessageType.ReadIndex, NO_MEMBER, { from: this.core.id, context }),
    )
  }

  /**
   * Reports whether it is certain that no entry from an earlier term that is missing from this
   * leader's log can still be committed. Normally this requires committing an entry in the current
   * term. Until then, a node that has a missing entry could become the next leader and commit it.
   * The exception is a unanimous election, which proves that no voter's log is ahead of the
   * leader's.
   *
   * If the result is false and the term's first entry was deferred, this method also appends that
   * entry.
   */
  settleTerm(): boolean {
    const { log, tracker, term } = this.core
    if (tracker.isUnanimous || log.term(log.committed) === term) return true
    this.writeFirstEntry()
    return false
  }

  /** Appends the first entry of this leader's term, if it was deferred. */
  writeFirstEntry(): void {
    const { core } = this
    if (!core.firstEntryDeferred) return
    writeFirstEntry(core)
    broadcastAppend(core)
  }

  /** Starts a leadership transfer to `to`. A follower forwards the request to its leader. */
  transferLeadership(to: MemberId): void {
    this.#local(MessageType.TransferLeader, to)
  }

  /** Makes a leader a follower in the same term, as if it had lost its quorum. */
  stepDown(): void {
    if (this.core.role === Role.Leader) becomeFollower(this.core, this.core.term, NO_MEMBER)
  }

  forgetLeader(): void {
    forgetLeader(this.core)
  }

  /**
   * Signals that ticks are about to stop for an unknown time. This expires the leader lease, so
   * that the node does not ignore vote requests because of a leader it heard from before the sleep.
   * etcd-io/raft has no equivalent, which caused a bug in CockroachDB's quiescence.
   */
  sleep(): void {
    this.core.leaseExpired = true
  }

  /**
   * Signals that ticks have resumed, and restarts the election timeout. A leader sends heartbeats
   * immediately.
   */
  wake(): void {
    wake(this.core)
  }

  reportUnreachable(id: MemberId): void {
    this.#local(MessageType.Unreachable, id)
  }

  /**
   * Resets the progress of a learner that has lost its log. A voter's progress is never reset,
   * because commits depend on its acknowledgments.
   */
  reportUninitialized(id: MemberId): void {
    const { tracker, log } = this.core
    const progress = new Map(tracker.progress)
    if (progress.get(id)?.isLearner !== true) return
    progress.set(id, tracker.newProgress(logIndex(log.lastIndex + 1), true))
    tracker.use(tracker.conf, progress)
  }

  /** Reports the result of sending a snapshot to `id`. */
  reportSnapshot(id: MemberId, ok: boolean): void {
    step(this.core, message(MessageType.SnapStatus, NO_MEMBER, { from: id, reject: !ok }))
  }

  #local(type: MessageType, from: MemberId): void {
    step(this.core, message(type, NO_MEMBER, { from }))
  }

  hasReady(): boolean {
    const { core } = this
    return (
      core.messages.length > 0 ||
      core.afterAppend.length > 0 ||
      core.log.tail.hasNext() ||
      core.log.hasNextCommitted() ||
      core.readStates.length > 0 ||
      core.committable !== null ||
      core.log.tail.nextSnapshot() !== null ||
      this.#softStateChanged() ||
      this.#hardStateChanged()
    )
  }

  ready(): Ready {
    invariant(this.#pending === null, 'one Ready at a time')
    const { core } = this
    const softState = this.#softStateChanged() ? { leader: core.leader, role: core.role } : null
    const hardState = this.#hardStateChanged()
      ? { term: core.term, vote: core.vote, commit: core.log.committed }
      : null
    const entries = core.log.tail.next()
    const snapshot = core.log.tail.nextSnapshot()
    const committedEntries = core.log.nextCommitted()
    const mustSync =
      entries.length > 0 || core.vote !== this.#hardState.vote || core.term !== this.#hardState.term

    const messages = core.messages
    const toSelf: Message[] = []
    for (const m of core.afterAppend) (m.to === core.id ? toSelf : messages).push(m)
    const { readStates, committable } = core
    core.messages = []
    core.afterAppend = []
    core.readStates = []
    core.committable = null
    if (softState !== null) {
      this.#leader = softState.leader
      this.#role = softState.role
    }
    if (hardState !== null) this.#hardState = hardState
    core.log.tail.accept()
    const last = committedEntries.at(-1)
    if (last !== undefined) core.log.acceptApplying(last.index)
    this.#pending = { toSelf, snapshot, committed: committedEntries, committable }
    return {
      softState,
      hardState,
      readStates,
      entries,
      committable: committable?.index ?? null,
      snapshot,
      committedEntries,
      messages,
      mustSync,
    }
  }

  /**
   * Signals that the host has processed the last Ready. It may apply the committed entries later
   * (see `Config.unappliedConfChanges`).
   */
  advance(): void {
    const pending = this.#pending
    const { core } = this
    invariant(pending !== null, 'advance() follows ready()')
    this.#pending = null
    // This node's own votes and acknowledgments are now durable and can be counted.
    for (const m of pending.toSelf) step(core, m)
    core.log.tail.stabilize()
    if (pending.snapshot !== null) {
      core.log.tail.stabilizeSnapshot(pending.snapshot.index)
      appliedTo(core, pending.snapshot.index)
    }
    if (pending.committable !== null) commitOwnCopy(core, pending.committable)
    const last = pending.committed.at(-1)
    if (last !== undefined) {
      appliedTo(core, last.index)
      releaseUncommitted(core, dataBytes(pending.committed))
    }
  }

  status(): Status {
    const { core } = this
    const progress = new Map<MemberId, ProgressStatus>()
    if (core.role === Role.Leader) {
      for (const id of core.tracker.ids) {
        const pr = core.tracker.progress.get(id)
        if (pr !== undefined) progress.set(id, pr.status())
      }
    }
    return {
      id: core.id,
      term: core.term,
      vote: core.vote,
      commit: core.log.committed,
      applied: core.log.applied,
      leader: core.leader,
      role: core.role,
      leadTransferee: core.leadTransferee,
      confChangePending: core.role === Role.Leader && core.pendingConfIndex > core.log.applied,
      conf: core.tracker.conf,
      progress,
    }
  }

  #softStateChanged(): boolean {
    return this.core.leader !== this.#leader || this.core.role !== this.#role
  }

  #hardStateChanged(): boolean {
    const hardState = this.#hardState
    const { core } = this
    return (
      core.term !== hardState.term ||
      core.vote !== hardState.vote ||
      core.log.committed !== hardState.commit
    )
  }
}

function isLocal(t: MessageType): boolean {
  return (
    t === MessageType.Hup ||
    t === MessageType.Beat ||
    t === MessageType.Unreachable ||
    t === MessageType.SnapStatus ||
    t === MessageType.CheckQuorum ||
    t === MessageType.ForgetLeader
  )
}

function isResponse(t: MessageType): boolean {
  return (
    t === MessageType.AppResp ||
    t === MessageType.VoteResp ||
    t === MessageType.PreVoteResp ||
    t === MessageType.HeartbeatResp ||
    t === MessageType.ReadIndexResp
  )
}
