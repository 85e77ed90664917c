/** Invariants that are checked after every event on every member. */
import { quorate } from '../../../src/proto/generated/member.js'
import { violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import type { Inspection } from '../../harness/sim-member.ts'
import { num } from '../codec.ts'
import { type KnownMembership, MemberChecker } from './members.ts'
import { recordCommittedBefore } from './read-rounds.ts'

const LEADER = 2
const Type = { App: 3, AppResp: 4, Vote: 5, VoteResp: 6, PreVote: 17, PreVoteResp: 18 } as const

/** A committed entry, as observed on the first member that committed it. It must never change. */
export interface Committed {
  readonly index: number
  readonly term: number
  readonly type: number
  readonly data: Uint8Array
  readonly hash: number
  /** The term of the first member that saw the entry committed. */
  readonly byTerm: number
}

/** A member's persistent Raft state. */
interface Stored {
  term: number
  vote: bigint
  commit: number
  applied: number
  /**
   * Entries up to this index have been written to the tables. Later entries are applied again after
   * a restart.
   */
  written: number
  lastIndex: number
}

/** The changes made by one event, tracked until they are durable. */
interface Change {
  readonly firstTurn: number
  readonly lastTurn: number
  readonly stored: Stored
  readonly from: number
  readonly terms: readonly number[]
}

interface ObservedEntry {
  readonly term: number
  readonly type: number
  readonly data: Uint8Array
}

function committedEntry(
  index: number,
  { term, type, data }: ObservedEntry,
  byTerm: number,
): Committed {
  return { index, term, type, data: data.slice(), hash: hashOf(data), byTerm }
}

type Conf = Inspection['conf']

interface TrackedNode {
  /** The incarnation that `now` describes. */
  incarnation: number
  /**
   * Whether the member had a usable state after its last event. An incoming full snapshot is staged
   * alongside that state.
   */
  hasState: boolean
  /**
   * The in-memory state, and the term of each log index. `terms` has holes for entries that a
   * snapshot replaced.
   */
  now: Stored
  terms: number[]
  /**
   * Two views of the durable state. An event may span several turns (storage transactions). `early`
   * includes the event as soon as its first turn is durable, and is used to check acknowledgments.
   * `late` includes it only when its last turn is durable, and is used to check restarts.
   */
  early: Stored
  earlyTerms: number[]
  /** For each term, the highest last index that was durable during that term. */
  longest: Map<number, number>
  late: Stored
  lateTerms: number[]
  pendingEarly: Change[]
  pendingLate: Change[]
  issued: number
  /**
   * Whether the member crashed between two turns of the same event. If so, it may recover either
   * the early or the late state.
   */
  partial: boolean
  leading: number
  id: bigint
  checkedCommit: number
  /** Entries that were observed in the member's log before it committed them. */
  observed: Map<number, ObservedEntry>
  /**
   * Entries that this member has committed, as a sole voter or a follower, before its own copy
   * became durable.
   */
  unconfirmed: { readonly entry: Committed; readonly confs: readonly Conf[] }[]
  /** The membership after the last event. */
  members: { readonly version: number; readonly conf: Conf | null }
  /**
   * The last turn when the member was the sole voter. Until that turn is durable, a crash can lose
   * committed entries without a trace.
   */
  soleVoterUntil: number
  /**
   * The highest commit index ever observed, and the highest commit index observed in a state that
   * has become durable.
   */
  maxCommit: number
  durableCommit: number
  /**
   * The last entry that the member acknowledged or sent after its removal. Its log matched the
   * leader's up to that entry.
   */
  lastAck: { readonly term: number; readonly index: number }
}

const EMPTY_STATE: Stored = { term: 0, vote: 0n, commit: 0, applied: 0, written: 0, lastIndex: 0 }

export class StepChecker {
  readonly committed: Committed[] = []
  lastCommit = 0
  /** The number of events after which a leader had committed entries left to apply. */
  leaderLags = 0
  /** The format at the start of the log, or 0 before bootstrap. */
  firstFormat = 0
  private readonly tracked = new Map<SimNode, TrackedNode>()
  private readonly byId = new Map<bigint, SimNode>()
  private readonly leaders = new Map<number, bigint>()
  private readonly votes = new Map<string, bigint>()
  private readonly entries = new Map<string, { readonly hash: number; readonly before: number }>()
  private readonly hashes = new Map<number, { readonly hash: number; readonly by: string }>()
  private readonly members = new MemberChecker()
  /** Entries that a removed member reported as committed, keyed by recipient, index and term. */
  private readonly reportedCommitted = new Set<string>()
  hashesCompared = 0
  /** Set once a member's data has been corrupted on purpose. */
  corrupted = false
  /** Whether a member must keep its state until a full snapshot has been received. */
  keepsStateDuringSnapshot = true
  /** Disables all further checks. */
  disabled = false
  elections = 0

  /** The newest membership that any member has applied. */
  get newest(): KnownMembership | null {
    return this.members.newest
  }

  nodeOf(id: bigint): SimNode | undefined {
    return this.byId.get(id)
  }

  last(node: SimNode): Readonly<Stored> {
    return this.track(node).now
  }

  /** Returns the state that the member is guaranteed to recover after a restart. */
  durableState(node: SimNode): Readonly<Stored> {
    return this.track(node).late
  }

  /** Discards the record of a member that lost its storage. */
  forget(node: SimNode): void {
    this.tracked.delete(node)
  }

  afterBoot(node: SimNode): void {
    const member = node.incarnation?.member
    if (member === null || member === undefined || this.disabled) return
    const w = this.track(node)
    const seen = member.inspect()
    w.leading = 0
    if (node.wiped) {
      if (!seen.uninitialized)
        violated(`${node.object} lost its storage but does not report that it is uninitialized`)
      return
    }
    if (seen.uninitialized) this.members.checkUninitialized(node, seen)
    if (seen.uninitialized || w.partial) return
    const { late } = w
    const recovered = `recovered term ${seen.term} vote ${seen.vote} last ${seen.lastIndex} applied ${seen.applied}`
    const persisted = `persisted term ${late.term} vote ${late.vote} last ${late.lastIndex} applied ${late.written}`
    if (seen.term < late.term)
      violated(`${node.object}: the term decreased across a restart: ${recovered}, ${persisted}`)
    if (seen.term === late.term && late.vote !== 0n && seen.vote !== late.vote) {
      violated(`${node.object}: the vote changed across a restart: ${recovered}, ${persisted}`)
    }
    if (seen.lastIndex < late.lastIndex)
      violated(`${node.object}: the log shrank across a restart: ${recovered}, ${persisted}`)
    if (
      late.lastIndex >= seen.firstIndex &&
      seen.termOf(late.lastIndex) !== w.lateTerms[late.lastIndex]
    ) {
      violated(`${node.object}: the log changed across a restart: ${recovered}, ${persisted}`)
    }
    if (seen.applied < late.written && !seen.restoring)
      violated(
        `${node.object}: the applied index decreased across a restart: ${recovered}, ${persisted}`,
      )
  }

  afterEvent(node: SimNode): void {
    recordCommittedBefore(this.disabled ? 0 : this.lastCommit)
    const member = node.incarnation?.member
    if (member === null || member === undefined || this.disabled) return
    const seen = member.inspect()
    if (seen.uninitialized) {
      this.members.checkUninitialized(node, seen)
      return
    }
    if (seen.leader === seen.id && seen.applied < seen.commit) this.leaderLags++
    if (node.wiped) violated(`${node.object} lost its storage and rejoined under its old name`)
    if (this.firstFormat !== 0 && seen.firstFormat !== this.firstFormat) {
      const formats = `format ${seen.firstFormat}, but in format ${this.firstFormat} on other members`
      violated(`${node.object}: the log starts in ${formats}`)
    }
    this.firstFormat = seen.firstFormat
    const w = this.track(node)
    // A member that crashed before its first durable write is recreated with a new ID.
    if (w.id === 0n || (w.id !== seen.id && w.late.term === 0)) {
      w.id = seen.id
      this.byId.set(seen.id, node)
    }
    if (seen.conf.voters.length === 1 || w.members.conf?.voters.length === 1)
      w.soleVoterUntil = node.disk.issued
    const isSettled = node.disk.durable >= w.soleVoterUntil
    if (isSettled) this.members.check(node, seen)
    this.checkMonotonic(node, w, seen)
    const from = this.syncLog(node, w, seen)
    this.recordChange(node, w, seen, from)
    const wasLeader = seen.role === LEADER && w.leading === seen.term
    if (seen.role === LEADER) this.checkLeader(node, w, seen)
    else w.leading = 0
    const byCounting =
      wasLeader && seen.commit > w.now.commit && seen.termOf(seen.commit) !== seen.term
    if (
      byCounting &&
      !this.reportedCommitted.has(`${node.object} ${seen.commit} ${seen.termOf(seen.commit)}`)
    ) {
      violated(
        `${node.object}, the leader of term ${seen.term}, committed entry ${seen.commit} of term ${seen.termOf(seen.commit)} by counting replicas`,
      )
    }
    this.checkCommits(node, w, seen)
    if (isSettled) this.confirm(node, w)
    if (seen.applied > seen.commit)
      violated(`${node.object}: applied index ${seen.applied} exceeds commit index ${seen.commit}`)
    if (isSettled && seen.applied !== w.now.applied && isHashed(seen.applied))
      this.checkHash(node, seen)
    if (
      this.keepsStateDuringSnapshot &&
      w.incarnation === node.incarnationCount &&
      w.hasState &&
      seen.restoring
    )
      violated(`${node.object} dropped its state before the snapshot was complete`)
    w.hasState = !seen.restoring
    w.incarnation = node.incarnationCount
    w.now = stored(seen, w.now)
    if (isSettled) w.members = { version: seen.membership.version, conf: seen.conf }
    w.maxCommit = Math.max(w.maxCommit, seen.commit)
  }

  afterDurable(node: SimNode): void {
    const w = this.track(node)
    const { durable, issued } = node.disk
    settle(w, durable)
    const isSoleVoter = w.soleVoterUntil > 0 || node.removed
    if ((!isSoleVoter && w.unconfirmed.length === 0) || node.running) return
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || node.wiped || this.disabled) return
    if (!isSoleVoter) this.confirm(node, w)
    if (!isSoleVoter || durable < issued) return
    if (seen.uninitialized) {
      this.members.checkUninitialized(node, seen)
      return
    }
    this.members.check(node, seen)
    this.confirm(node, w)
    w.members = { version: seen.membership.version, conf: seen.conf }
  }

  afterDeath(node: SimNode): void {
    const w = this.track(node)
    const kept = node.disk.durable
    settle(w, kept) // A wiped member's earlier acknowledgments still count.
    w.partial = w.pendingLate.some((c) => c.firstTurn <= kept && kept < c.lastTurn)
    w.pendingEarly = []
    w.pendingLate = []
    w.issued = kept
    w.now = { ...w.late, commit: 0, applied: w.late.written }
    w.terms = [...w.lateTerms]
    w.early = w.late
    w.earlyTerms = [...w.lateTerms]
    w.checkedCommit = 0
    // An unconfirmed entry that reached the disk stays committed, because it did not depend on any
    // other member. The remaining entries are lost.
    for (const { entry } of w.unconfirmed.splice(0)) {
      if (w.lateTerms[entry.index] !== entry.term || this.committed[entry.index] !== undefined)
        continue
      this.committed[entry.index] = entry
      this.lastCommit = Math.max(this.lastCommit, entry.index)
    }
    w.soleVoterUntil = 0
    w.maxCommit = w.durableCommit
  }

  /** Checks that an outgoing message depends only on durable state. */
  onSend(
    from: SimNode,
    to: string,
    body: Uint8Array,
    kind: 'request' | 'response' | 'stream',
  ): void {
    const batch =
      kind === 'response'
        ? quorate.member.PeerResponse.decode(body)
        : quorate.member.PeerBatch.decode(body)
    const removedMember = 'removedMember' in batch ? batch.removedMember : null
    if (removedMember)
      this.reportedCommitted.add(`${to} ${num(removedMember.index)} ${num(removedMember.term)}`)
    const w = this.track(from)
    if (this.disabled) return
    if (from.removed) {
      // We cannot inspect a removed member, but the entries that it accepted or appended in its
      // last event still count toward a quorum.
      for (const m of batch.messages) {
        if (m.type !== Type.App && (m.type !== Type.AppResp || m.reject)) continue
        const last = num(m.index) + (m.entries?.length ?? 0)
        w.lastAck = { term: num(m.term), index: Math.max(last, w.lastAck.index) }
      }
      return
    }
    for (const m of batch.messages) {
      const type = m.type ?? 0
      const granted = !m.reject && (type === Type.VoteResp || type === Type.PreVoteResp)
      if (from.wiped && (granted || (type === Type.AppResp && !m.reject))) {
        violated(
          `${from.object} ${type === Type.AppResp ? 'acknowledged entries' : 'voted'} while uninitialized`,
        )
      }
      const term = num(m.term)
      if (type !== Type.PreVote && type !== Type.PreVoteResp && term > w.early.term) {
        violated(
          `${from.object} sent a message in term ${term} while only term ${w.early.term} is durable (message type ${type})`,
        )
      }
      if (type === Type.VoteResp && granted) this.checkVote(from, term, BigInt(String(m.to ?? 0)))
      if (type === Type.Vote) this.checkVote(from, term, BigInt(String(m.from ?? 0)))
      // The term and the log may have changed while this message was queued. That is equivalent to
      // a network delay, so check a message from an older term against the longest log since that
      // term.
      const since = [...w.longest].filter(([t]) => t >= term).map(([, last]) => last)
      const durable = term < w.early.term ? Math.max(...since) : w.early.lastIndex
      if (type === Type.AppResp && !m.reject && num(m.index) > durable) {
        violated(
          `${from.object} acknowledged entry ${num(m.index)} of term ${term} while its log is durable only up to ${durable}`,
        )
      }
    }
  }

  private checkVote(from: SimNode, term: number, to: bigint): void {
    const key = `${from.object} ${term}`
    const before = this.votes.get(key)
    if (before !== undefined && before !== to)
      violated(`${from.object} voted twice in term ${term}: for ${before} and for ${to}`)
    this.votes.set(key, to)
  }

  private track(node: SimNode): TrackedNode {
    let w = this.tracked.get(node)
    if (w === undefined) {
      w = {
        incarnation: 0,
        hasState: false,
        now: EMPTY_STATE,
        terms: [0],
        early: EMPTY_STATE,
        earlyTerms: [0],
        longest: new Map(),
        late: EMPTY_STATE,
        lateTerms: [0],
        pendingEarly: [],
        pendingLate: [],
        issued: 0,
        partial: false,
        leading: 0,
        id: 0n,
        checkedCommit: 0,
        observed: new Map(),
        unconfirmed: [],
        members: { version: 0, conf: null },
        soleVoterUntil: 0,
        maxCommit: 0,
        durableCommit: 0,
        lastAck: { term: 0, index: 0 },
      }
      this.tracked.set(node, w)
    }
    return w
  }

  private checkMonotonic(node: SimNode, w: TrackedNode, seen: Inspection): void {
    const { now } = w
    if (seen.term < now.term)
      violated(`${node.object}: the term decreased from ${now.term} to ${seen.term}`)
    if (seen.term === now.term && now.vote !== 0n && seen.vote !== now.vote) {
      violated(
        `${node.object}: the vote in term ${seen.term} changed from ${now.vote} to ${seen.vote}`,
      )
    }
    if (seen.commit < now.commit && w.incarnation === node.incarnationCount)
      violated(`${node.object}: the commit index decreased from ${now.commit} to ${seen.commit}`)
    if (seen.applied < now.applied && !seen.restoring)
      violated(`${node.object}: the applied index decreased from ${now.applied} to ${seen.applied}`)
  }

  /** Updates the checker's copy of the log, and returns the lowest index that changed. */
  private syncLog(node: SimNode, w: TrackedNode, seen: Inspection): number {
    const previousLast = w.terms.length - 1
    const { lastIndex, firstIndex } = seen
    let from = lastIndex + 1
    // A sole voter may append, commit and overwrite entries within one event.
    while (
      from - 1 >= firstIndex ||
      (from - 1 > previousLast && seen.appended(from - 1) !== null)
    ) {
      const i = from - 1
      const t = seen.termOf(i) ?? seen.appended(i)?.term ?? null
      if (t === null)
        violated(
          `${node.object}: entry ${i} is within the log [${firstIndex}, ${lastIndex}] but has no term`,
        )
      if (i <= previousLast && w.terms[i] === t) break
      from = i
    }
    if (lastIndex < previousLast) from = Math.min(from, lastIndex + 1)
    if (from > lastIndex && lastIndex === previousLast) return from
    if (w.leading === seen.term && seen.role === LEADER && from <= previousLast) {
      violated(
        `${node.object}, the leader of term ${seen.term}, overwrote its own log at ${from} (last index ${previousLast})`,
      )
    }
    const replaced = Math.min(w.maxCommit, previousLast)
    if (from <= replaced && from >= firstIndex)
      violated(`${node.object}: committed entry ${from} was replaced (commit index ${w.maxCommit})`)
    w.terms.length = Math.min(w.terms.length, from)
    for (let i = from; i <= lastIndex; i++) {
      const term = seen.termOf(i) ?? seen.appended(i)?.term ?? null
      if (term === null) violated(`${node.object}: no term at ${i}`)
      w.terms[i] = term
      this.checkEntry(node, w, seen, i, term)
    }
    return from
  }

  /** Log Matching: an index and term identify one entry and, by induction, all earlier entries. */
  private checkEntry(
    node: SimNode,
    w: TrackedNode,
    seen: Inspection,
    index: number,
    term: number,
  ): void {
    const entry = seen.entryAt(index)
    if (entry === null) return
    w.observed.set(index, { term, type: entry.type, data: entry.data.slice() })
    this.members.checkAppend(node, seen, index, entry.type)
    if (seen.conf.voters.length === 1) return // A sole voter may lose and replace the entry.
    const before = seen.termOf(index - 1) ?? -1
    const hash = hashOf(entry.data) ^ entry.type
    const key = `${index} ${term}`
    const known = this.entries.get(key)
    if (known === undefined) this.entries.set(key, { hash, before })
    else if (known.hash !== hash)
      violated(`${node.object}: entry ${index} of term ${term} differs from another member's`)
    else if (before !== known.before && before !== -1 && known.before !== -1) {
      violated(
        `${node.object}: two logs contain entry ${index} of term ${term} but differ before it`,
      )
    }
  }

  private recordChange(node: SimNode, w: TrackedNode, seen: Inspection, from: number): void {
    const { issued } = node.disk
    const next = stored(seen, w.now)
    const changed =
      from <= seen.lastIndex ||
      seen.lastIndex !== w.now.lastIndex ||
      next.term !== w.now.term ||
      next.vote !== w.now.vote
    if (issued === w.issued) {
      if (changed) {
        violated(
          `${node.object}: the term, vote or log changed without a write: term ${w.now.term} → ${next.term}, ` +
            `vote ${w.now.vote} → ${next.vote}, last ${w.now.lastIndex} → ${next.lastIndex}`,
        )
      }
      return
    }
    const change: Change = {
      firstTurn: w.issued + 1,
      lastTurn: issued,
      stored: next,
      from,
      terms: w.terms.slice(from),
    }
    w.issued = issued
    w.pendingEarly.push(change)
    w.pendingLate.push(change)
    settle(w, node.disk.durable)
  }

  private checkLeader(node: SimNode, w: TrackedNode, seen: Inspection): void {
    // A sole voter elects itself in a single turn. If a crash loses that turn, the member is
    // recreated with a new ID.
    if (seen.conf.voters.length === 1 && node.disk.durable < node.disk.issued) return
    const known = this.leaders.get(seen.term)
    if (known !== undefined && known !== seen.id)
      violated(`two leaders in term ${seen.term}: ${this.name(known)} and ${node.object}`)
    if (w.leading === seen.term) return
    w.leading = seen.term
    if (known === undefined) this.elections++
    this.leaders.set(seen.term, seen.id)
    // Leader Completeness: the leader's log contains every entry committed in earlier terms.
    for (let i = this.lastCommit; i >= seen.firstIndex; i--) {
      const entry = this.committed[i]
      if (entry === undefined || entry.byTerm >= seen.term) continue
      if (i > seen.lastIndex || seen.termOf(i) !== entry.term) {
        violated(
          `${node.object}, the leader of term ${seen.term}, lacks entry ${i} of term ${entry.term}, committed in term ${entry.byTerm}`,
        )
      }
      break
    }
  }

  private checkCommits(node: SimNode, w: TrackedNode, seen: Inspection): void {
    if (seen.commit <= w.checkedCommit) return
    if (seen.commit > seen.lastIndex)
      violated(`${node.object}: commit index ${seen.commit} exceeds last index ${seen.lastIndex}`)
    // A sole voter may commit and overwrite an entry within one event. If there are several voters,
    // we see the entry on at least one of them.
    const isSoleVoter = seen.conf.voters.length === 1
    // A membership change may have taken effect in this event, before or after the entry. The
    // leader that committed the entry may also have applied changes that are still pending here.
    const isLeader = seen.role === LEADER
    const [from, to] = [w.members.version, isLeader ? seen.membership.version : seen.commit]
    const confs = [seen.conf, ...this.members.confsBetween(from, to, !isLeader)]
    if (w.members.conf !== null) confs.push(w.members.conf)
    for (let i = w.checkedCommit + 1; i <= seen.commit; i++) {
      const known = this.committed[i]
      if (i < seen.firstIndex) {
        const entry =
          isSoleVoter && known === undefined ? (seen.appended(i) ?? w.observed.get(i)) : undefined
        if (entry !== undefined)
          w.unconfirmed.push({ entry: committedEntry(i, entry, seen.term), confs })
        continue
      }
      const term = seen.termOf(i)
      if (term === null) violated(`${node.object}: committed entry ${i} is not in its log`)
      if (known !== undefined) {
        if (known.term !== term)
          violated(
            `${node.object}: committed entry ${i} has term ${term}, but term ${known.term} on another member`,
          )
        continue
      }
      const entry = seen.entryAt(i)
      if (entry === null) violated(`${node.object}: committed entry ${i} cannot be read`)
      w.unconfirmed.push({ entry: committedEntry(i, { term, ...entry }, seen.term), confs })
    }
    for (const i of w.observed.keys()) if (i <= seen.commit) w.observed.delete(i)
    w.checkedCommit = seen.commit
  }

  private confirm(node: SimNode, w: TrackedNode): void {
    for (const commit of w.unconfirmed.splice(0)) {
      const { entry, confs } = commit
      const { index, term } = entry
      if (w.earlyTerms[index] !== term) {
        w.unconfirmed.push(commit)
        continue
      }
      const known = this.committed[index]
      if (known !== undefined) {
        if (known.term !== term)
          violated(
            `${node.object}: committed entry ${index} has term ${term}, but term ${known.term} on another member`,
          )
        continue
      }
      this.checkQuorum(node, confs, index, term)
      this.committed[index] = entry
      this.lastCommit = Math.max(this.lastCommit, index)
    }
  }

  /** A committed entry must be durable on a quorum. */
  private checkQuorum(node: SimNode, confs: readonly Conf[], index: number, term: number): void {
    if (this.lastCommit === 0 && index === 1) return // The first entry needs no quorum.
    const shortfalls = confs.map((conf) => this.quorumShortfall(conf, index, term))
    if (shortfalls.every((text) => text !== null))
      violated(
        `${node.object}: entry ${index} of term ${term} is committed but durable on only ${shortfalls.join(', or ')} voters`,
      )
  }

  /** Returns null if the entry is durable on a quorum, and "N of M" otherwise. */
  private quorumShortfall(conf: Conf, index: number, term: number): string | null {
    let copies = 0
    for (const id of conf.voters) {
      const voter = this.byId.get(id)
      const w = voter === undefined ? undefined : this.tracked.get(voter)
      if (w === undefined) continue
      const { lastAck } = w
      if (w.earlyTerms[index] === term || (index <= lastAck.index && term <= lastAck.term)) copies++
    }
    return copies * 2 > conf.voters.length ? null : `${copies} of ${conf.voters.length}`
  }

  private checkHash(node: SimNode, seen: Inspection): void {
    const hash = this.corrupted ? null : seen.hashKV()
    if (hash === null) return
    const known = this.hashes.get(seen.applied)
    if (known === undefined) {
      this.hashes.set(seen.applied, { hash, by: node.object })
      return
    }
    this.hashesCompared++
    if (known.hash !== hash)
      violated(
        `${node.object} and ${known.by} applied ${seen.applied} entries but have different data`,
      )
  }

  private name(id: bigint): string {
    return this.byId.get(id)?.object ?? String(id)
  }
}

function settle(w: TrackedNode, durable: number): void {
  while (w.pendingEarly.length > 0 && (w.pendingEarly[0] as Change).firstTurn <= durable) {
    const c = w.pendingEarly.shift() as Change
    w.early = c.stored
    w.longest.set(w.early.term, Math.max(w.longest.get(w.early.term) ?? 0, w.early.lastIndex))
    patch(w.earlyTerms, c)
  }
  while (w.pendingLate.length > 0 && (w.pendingLate[0] as Change).lastTurn <= durable) {
    const c = w.pendingLate.shift() as Change
    w.late = c.stored
    w.durableCommit = Math.max(w.durableCommit, c.stored.commit)
    patch(w.lateTerms, c)
  }
}

function patch(terms: number[], c: Change): void {
  terms.length = Math.min(terms.length, c.from)
  for (let i = 0; i < c.terms.length; i++) terms[c.from + i] = c.terms[i] as number
  terms.length = c.stored.lastIndex + 1
}

/**
 * Returns the member's persistent state. While the member is receiving a full snapshot, its
 * previous applied index remains valid.
 */
function stored(seen: Inspection, before: Stored): Stored {
  const { term, vote, commit, lastIndex } = seen
  const { applied, written } = seen.restoring ? before : seen
  return { term, vote, commit, applied, written, lastIndex }
}

/**
 * Reports whether to compare hashes at this index. We hash at every eighth entry, and less often as
 * the log grows, because each hash scans the whole history.
 */
function isHashed(applied: number): boolean {
  return applied % Math.max(8, 2 ** (Math.floor(Math.log2(applied)) - 3)) === 0
}

export function hashOf(data: Uint8Array): number {
  let h = 0x811c9dc5 ^ data.length
  for (let i = 0; i < data.length; i++) h = Math.imul(h ^ (data[i] as number), 0x01000193)
  return h >>> 0
}
