import { invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, type MemberId, NO_MEMBER, type Term, term } from '../types.ts'
import { restoreConfig } from './changer.ts'
import { RaftLog } from './log.ts'
import { ReadOnly } from './readonly.ts'
import { Tracker } from './tracker.ts'
import type { Committable } from './types.ts'
import {
  type Config,
  type Entry,
  type Message,
  MessageType,
  type ReadState,
  Role,
} from './types.ts'

const NO_ENTRIES: readonly Entry[] = []
export const NO_CONTEXT = new Uint8Array(0)
export const ZERO_INDEX = logIndex(0)
export const ZERO_TERM = term(0)

/**
 * The Raft state of one node. The functions that modify it are in the neighboring files: election,
 * replicate, receive, reads, membership, roles and step.
 */
export class Core {
  readonly id: MemberId
  readonly config: Config
  readonly log: RaftLog
  readonly tracker: Tracker
  readonly readOnly: ReadOnly

  term: Term = ZERO_TERM
  vote: MemberId = NO_MEMBER
  leader: MemberId = NO_MEMBER
  role: Role = Role.Follower
  isLearner = false
  leadTransferee: MemberId = NO_MEMBER

  /** Messages that can be sent immediately. */
  messages: Message[] = []
  /**
   * Messages that must wait until the state they depend on is durable. Self-addressed ones are
   * stepped at that point.
   */
  afterAppend: Message[] = []
  readStates: ReadState[] = []
  /**
   * On a follower, the index that will be committed once the entries received since the last Ready
   * are durable.
   */
  committable: Committable | null = null

  /**
   * An index at or after the latest configuration change in the log. No other change may be
   * proposed until it is applied.
   */
  pendingConfIndex: LogIndex = ZERO_INDEX
  /** A lower bound on the bytes proposed in this term and not yet applied. */
  uncommittedBytes = 0
  /** ReadIndex requests that are waiting for the first commit of this term. */
  pendingReads: Message[] = []
  /**
   * True if this leader has deferred the first entry of its term. It may do so only if it knows
   * that its whole log is committed.
   */
  firstEntryDeferred = false
  /**
   * On a candidate, the context of the reads that will be confirmed if it wins. Null if no reads
   * were pending when the election started.
   */
  electionReads: Uint8Array | null = null

  /**
   * On a follower, ticks since the last message from the leader. On a leader, ticks since the last
   * CheckQuorum.
   */
  electionElapsed = 0
  heartbeatElapsed = 0
  /**
   * True if the leader lease no longer applies, for example because ticks stopped during a sleep.
   * The node then responds to vote requests until it receives another message from a leader.
   */
  leaseExpired = false
  /**
   * Randomized in [electionTicks, 2 × electionTicks), so that followers that lose their leader at
   * the same time do not all campaign at once (paper §5.2).
   */
  electionTimeout = 0

  constructor(config: Config) {
    validate(config)
    this.id = config.id
    this.config = config
    this.log = new RaftLog(
      config.storage,
      config.maxCommittedBytesPerReady || config.maxAppendBytes,
    )
    this.tracker = new Tracker(config.maxInflightAppends, config.maxInflightBytes)
    this.readOnly = new ReadOnly(config.bootNonce)

    const { hardState, conf } = config.storage.initialState()
    const membership = restoreConfig(this.tracker, this.log.lastIndex, conf)
    this.tracker.use(membership.conf, membership.progress)
    this.isLearner = membership.progress.get(this.id)?.isLearner ?? false

    const isEmptyState =
      hardState.term === 0 && hardState.vote === NO_MEMBER && hardState.commit === 0
    if (!isEmptyState) {
      const { committed, lastIndex } = this.log
      invariant(
        hardState.commit >= committed && hardState.commit <= lastIndex,
        'the stored commit index is within the log',
        hardState.commit,
      )
      this.log.commitTo(hardState.commit)
      this.term = hardState.term
      this.vote = hardState.vote
    }
    invariant(
      isEmptyState || this.term >= this.log.lastTerm,
      'the stored term is at least the last log term',
      this.term,
      this.log.lastTerm,
    )
    if (config.applied > 0) this.log.appliedTo(config.applied)
    becomeFollower(this, this.term, NO_MEMBER)
  }
}

function validate(c: Config): void {
  const isNonNegativeInt = (n: number) => Number.isInteger(n) && n >= 0
  if (c.id === NO_MEMBER) throw new RangeError('raft config: id must not be 0')
  if (!isNonNegativeInt(c.heartbeatTicks) || c.heartbeatTicks < 1)
    throw new RangeError('raft config: heartbeatTicks must be at least 1')
  if (!isNonNegativeInt(c.electionTicks) || c.electionTicks <= c.heartbeatTicks)
    throw new RangeError('raft config: electionTicks must be greater than heartbeatTicks')
  if (!isNonNegativeInt(c.maxInflightAppends) || c.maxInflightAppends < 1)
    throw new RangeError('raft config: maxInflightAppends must be at least 1')
  if (c.maxInflightBytes !== 0 && c.maxInflightBytes < c.maxAppendBytes)
    throw new RangeError('raft config: maxInflightBytes must be at least maxAppendBytes')
  if (c.bootNonce.length < 8) throw new RangeError('raft config: bootNonce must be 8 bytes or more')
  // 1 is ReadOnlyOption.LeaseBased. Without CheckQuorum, a deposed leader would never step down and
  // its lease would never expire.
  if (c.readOnly === 1 && !c.checkQuorum)
    throw new RangeError('raft config: lease-based reads need checkQuorum')
}

/** Creates a message, with defaults for the omitted fields. */
export function message(type: MessageType, to: MemberId, fields: Partial<Message>): Message {
  return build(type, to, fields.from ?? NO_MEMBER, fields.term ?? ZERO_TERM, fields)
}

function build(
  type: MessageType,
  to: MemberId,
  from: MemberId,
  term: Term,
  fields: Partial<Message>,
): Message {
  const m: Message = {
    type,
    to,
    from,
    term,
    logTerm: fields.logTerm ?? ZERO_TERM,
    index: fields.index ?? ZERO_INDEX,
    entries: fields.entries ?? NO_ENTRIES,
    commit: fields.commit ?? ZERO_INDEX,
    snapshot: fields.snapshot ?? null,
    reject: fields.reject ?? false,
    rejectHint: fields.rejectHint ?? ZERO_INDEX,
    context: fields.context ?? NO_CONTEXT,
  }
  if (fields.committable !== undefined) return { ...m, committable: fields.committable }
  return fields.incarnation === undefined ? m : { ...m, incarnation: fields.incarnation }
}

/**
 * Queues a message for the next Ready. The host must send messages only after the Ready's hard
 * state and entries are durable (see `Ready.messages`), because the receiver relies on a vote or
 * acknowledgment even if this node restarts (thesis §3.8). The core itself holds back only
 * self-addressed messages: its own vote and acknowledgments count in `advance()`, once they are
 * durable.
 */
export function send(r: Core, type: MessageType, to: MemberId, fields: Partial<Message>): void {
  let { term } = r
  if (isVote(type)) {
    // Vote messages carry an explicit term, because a pre-vote is for a future term.
    term = fields.term ?? ZERO_TERM
    invariant(term !== 0, 'a vote carries its term')
  } else if (type === MessageType.Prop || type === MessageType.ReadIndex) {
    term = ZERO_TERM // forwarded to the leader and treated as a local message
  }
  emit(r, build(type, to, fields.from ?? r.id, term, fields))
}

function emit(r: Core, m: Message): void {
  const t = m.type
  if (t === MessageType.AppResp || t === MessageType.VoteResp || t === MessageType.PreVoteResp) {
    r.afterAppend.push(m)
  } else {
    invariant(m.to !== r.id, 'only responses are self-addressed', t)
    r.messages.push(m)
  }
}

function isVote(t: MessageType): boolean {
  return (
    t === MessageType.Vote ||
    t === MessageType.VoteResp ||
    t === MessageType.PreVote ||
    t === MessageType.PreVoteResp
  )
}

/** Resets the volatile state on every change of role or term. */
export function reset(r: Core, to: Term): void {
  invariant(to >= r.term, 'the term never decreases', to, r.term)
  if (r.term !== to) {
    r.term = to
    r.vote = NO_MEMBER
  }
  r.leader = NO_MEMBER
  r.electionElapsed = 0
  r.heartbeatElapsed = 0
  r.leaseExpired = false
  r.electionTimeout = r.config.electionTicks + r.config.random(r.config.electionTicks)
  r.leadTransferee = NO_MEMBER

  r.tracker.resetVotes()
  const progress = new Map(r.tracker.progress)
  for (const [id, old] of progress) {
    const pr = r.tracker.newProgress(logIndex(r.log.lastIndex + 1), old.isLearner)
    if (id === r.id) pr.match = r.log.lastIndex
    progress.set(id, pr)
  }
  r.tracker.use(r.tracker.conf, progress)

  r.pendingConfIndex = ZERO_INDEX
  r.uncommittedBytes = 0
  r.readOnly.reset()
  r.pendingReads = []
  r.firstEntryDeferred = false
  r.electionReads = null
  r.committable = null
}

export function becomeFollower(r: Core, to: Term, leader: MemberId): void {
  reset(r, to)
  r.leader = leader
  r.role = Role.Follower
}

/** Starts the PreVote phase, which changes neither the term nor the vote (thesis §9.6). */
export function becomePreCandidate(r: Core): void {
  invariant(r.role !== Role.Leader, 'a leader does not campaign')
  r.tracker.resetVotes()
  r.leader = NO_MEMBER
  r.role = Role.PreCandidate
}

export function becomeCandidate(r: Core): void {
  invariant(r.role !== Role.Leader, 'a leader does not campaign')
  reset(r, term(r.term + 1))
  castVote(r, r.id)
  r.role = Role.Candidate
}

export function castVote(r: Core, candidate: MemberId): void {
  invariant(r.vote === NO_MEMBER || r.vote === candidate, 'one vote per term', r.vote, candidate)
  r.vote = candidate
}

/**
 * Reports whether this node may campaign. It must be a voter, possibly an outgoing one, and have no
 * pending snapshot.
 */
export function promotable(r: Core): boolean {
  const pr = r.tracker.progress.get(r.id)
  return pr !== undefined && !pr.isLearner && r.log.tail.snapshot === null
}
