import { EMPTY } from '../base/bytes.ts'
import { invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, type MemberId, NO_MEMBER } from '../types.ts'
import type { Election } from './election.ts'
import type { Node } from './node.ts'
import type { CommitView } from './one-round.ts'
import { Peer } from './peer.ts'
import { dataBytes } from './raft-log.ts'
import { type ReadRequest, Reads } from './reads.ts'
import { type Entry, EntryType, type Message, MessageType, Role } from './types.ts'

const NO_OP = [EMPTY]

/** One term of office. All of this state is dropped when the node stops leading. */
export class Leader implements CommitView {
  readonly role = Role.Leader
  readonly leader: MemberId
  /** The election that this leader won. Late votes can still make it unanimous. */
  readonly election: Election
  readonly #node: Node
  readonly #reads: Reads
  /** Reads that arrived before this leader knew the commit index. */
  readonly #earlyReads: ReadRequest[] = []
  /** One for each member, including this node, in ascending order of ID. */
  #peers: readonly Peer[] = []
  /** The same, without this node. */
  #others: readonly Peer[] = []
  #successor = NO_MEMBER
  #hasFirstEntry = false
  /** There is no configuration change after this index. Any inherited entry might be one. */
  #lastChange: LogIndex
  /** The bytes proposed minus the bytes applied. Inherited entries make it an underestimate. */
  #backlogBytes = 0
  #ticksToHeartbeat: number
  #ticksToQuorumCheck: number

  constructor(node: Node, election: Election) {
    const { id, log, members, config } = node
    invariant(members.has(id), 'a leader is a member')
    this.#node = node
    this.leader = id
    this.election = election
    this.#reads = new Reads(node)
    this.#lastChange = log.lastIndex
    this.#ticksToHeartbeat = config.heartbeatTicks
    this.#ticksToQuorumCheck = config.electionTicks
    this.#setPeers(members.ids.map((member) => new Peer(node, this, member, log.lastIndex)))
    this.peer(id)?.onStored(log.lastIndex)
  }

  get peers(): readonly Peer[] {
    return this.#peers
  }

  peer(id: MemberId): Peer | undefined {
    return this.#peers.find((peer) => peer.id === id)
  }

  matchOf(id: MemberId): number {
    return this.peer(id)?.match ?? 0
  }

  /** The target of the leadership transfer in progress, if there is one. */
  get successor(): MemberId {
    return this.#successor
  }

  get pendingChange(): LogIndex | null {
    return this.#lastChange > this.#node.log.applied ? this.#lastChange : null
  }

  /** Announces the new leader. It calls the host, so the node must already have this role. */
  start(): void {
    const { log, config, outbox } = this.#node
    // The election confirms these reads, because a quorum voted after they started. If a leader had
    // already been elected in a later term, at least one member of that quorum would have been in
    // that term and rejected the vote. This log therefore has every entry that was committed before
    // the reads started.
    const context = this.election.reads
    if (context !== null) outbox.reads.push({ index: log.lastIndex, context })
    // A new leader learns the commit index by committing an entry in its own term (thesis §6.4,
    // paper §8). If it already knows that its whole log is committed, it may defer that entry until
    // the first write.
    const mayDefer = log.committed === log.lastIndex && config.mayDeferFirstEntry?.() === true
    if (!mayDefer) this.#appendFirstEntry()
    // Each peer gets only one append until its probe succeeds. Including the pending proposals in
    // that append saves a round trip.
    const waiting = config.onElected?.() ?? []
    if (waiting.length > 0) this.propose(EntryType.Normal, waiting)
    else this.#replicate()
  }

  /** Appends and replicates a batch of entries. Returns false if the batch was dropped. */
  propose(type: EntryType, batch: readonly Uint8Array[]): boolean {
    const { log, config } = this.#node
    invariant(batch.length > 0, 'a proposal has entries')
    // The log stands still during a transfer, so that the successor can reach its end.
    if (this.#successor !== NO_MEMBER) return false
    this.#appendFirstEntry()
    const isChange = type === EntryType.ConfChange
    if (isChange && this.pendingChange !== null) return this.propose(EntryType.Normal, NO_OP)
    const bytes = batch.reduce((sum, data) => sum + data.length, 0)
    // A batch of any size fits into an empty backlog, or it could never be proposed.
    const space =
      this.#backlogBytes === 0 ? Infinity : config.maxUncommittedBytes - this.#backlogBytes
    if (bytes > Math.max(space, 0)) return false
    if (isChange) this.#lastChange = logIndex(log.lastIndex + 1)
    this.#backlogBytes += bytes
    this.#append(type, batch)
    this.#replicate()
    return true
  }

  /** Appends and replicates the first entry of the term, if it was deferred. */
  writeFirstEntry(): void {
    if (this.#hasFirstEntry) return
    this.#appendFirstEntry()
    this.#replicate()
  }

  #appendFirstEntry(): void {
    if (!this.#hasFirstEntry) this.#append(EntryType.Normal, NO_OP)
    this.#hasFirstEntry = true
  }

  #append(type: EntryType, batch: readonly Uint8Array[]): void {
    const { log, term, outbox } = this.#node
    for (const data of batch) log.put({ term, index: logIndex(log.lastIndex + 1), type, data })
    outbox.contributions.push({ kind: 'entries', term, upTo: log.lastIndex })
  }

  #replicate(): void {
    for (const peer of this.#others) peer.send('always')
  }

  /** Called when a member, which may be this node, has stored the log up to `index`. */
  onStored(id: MemberId, index: LogIndex): void {
    const peer = this.peer(id)
    if (!peer?.onStored(index)) return
    const hasCommitted = this.#commit()
    if (hasCommitted) this.#announceCommit()
    if (id === this.leader) return
    if (!hasCommitted && peer.lacksCommit) peer.send('always')
    while (peer.send('if entries'));
    if (id === this.#successor && peer.isCaughtUp) this.#node.send(MessageType.TimeoutNow, id)
  }

  /**
   * Commits what a quorum has stored, and returns true if that is more than before. A quorum is not
   * enough for an entry of an earlier term (paper §5.4.2, figure 8).
   */
  #commit(): boolean {
    const { log, members, term } = this.#node
    const stored = logIndex(members.reachedByQuorum((id) => this.matchOf(id)))
    if (!log.commitEntry(stored, term)) return false
    if (this.#earlyReads.length > 0) this.#startReads(this.#earlyReads.splice(0))
    return true
  }

  /** Sends the new commit index to the peers that cannot infer it. */
  #announceCommit(): void {
    const { oneRound } = this.#node.config
    for (const peer of this.#others)
      peer.send(oneRound && !peer.lacksCommit ? 'if entries' : 'always')
  }

  onApplied(entries: readonly Entry[]): void {
    this.#backlogBytes -= Math.min(this.#backlogBytes, dataBytes(entries))
  }

  read(request: ReadRequest): void {
    const node = this.#node
    // A new leader's commit index may be behind a write that was already acknowledged. That is not
    // so if it could defer its first entry, and oneRound reads do not use the commit index.
    const knowsIndex = node.config.oneRound || !this.#hasFirstEntry || node.hasCommittedInTerm
    if (knowsIndex) this.#startReads([request])
    else this.#earlyReads.push(request)
  }

  #startReads(requests: readonly ReadRequest[]): void {
    let needsRound = false
    for (const request of requests) if (this.#reads.start(request)) needsRound = true
    if (!needsRound) return
    const nonce = this.#reads.nonce()
    for (const peer of this.#others)
      if (this.#node.members.isVoter(peer.id)) peer.sendHeartbeat(nonce)
  }

  onHeartbeatResponse({ from, context }: Message): void {
    this.peer(from)?.onHeartbeatResponse()
    this.#reads.onEcho(from, context)
  }

  /**
   * Advances the timers. Returns false if no quorum has responded for an election timeout. The node
   * must then step down, so that its clients fail over (thesis §6.2).
   */
  tick(): boolean {
    const { config, members } = this.#node
    if (--this.#ticksToQuorumCheck === 0) {
      if (!members.isQuorum((id) => this.peer(id)?.isActive === true)) return false
      for (const peer of this.#others) peer.isActive = false
      this.#successor = NO_MEMBER
      this.#ticksToQuorumCheck = config.electionTicks
    }
    if (--this.#ticksToHeartbeat === 0) this.#heartbeat()
    return true
  }

  wake(): void {
    this.#ticksToQuorumCheck = this.#node.config.electionTicks
    this.#heartbeat()
  }

  #heartbeat(): void {
    const nonce = this.#reads.nonce()
    for (const peer of this.#others) peer.sendHeartbeat(nonce)
    this.#ticksToHeartbeat = this.#node.config.heartbeatTicks
  }

  /**
   * Asks a voter to campaign as soon as it has the whole log (thesis §3.10). The transfer lapses at
   * the next quorum check, an election timeout from now. A transfer to this node cancels it.
   */
  transferTo(id: MemberId): void {
    const node = this.#node
    if (id === this.#successor || !node.members.isVoter(id)) return
    const peer = this.#others.find((other) => other.id === id)
    this.#successor = peer?.id ?? NO_MEMBER
    if (peer === undefined) return
    this.#ticksToQuorumCheck = node.config.electionTicks
    if (peer.isCaughtUp) node.send(MessageType.TimeoutNow, id)
    else peer.send('always')
  }

  /** Updates the peers, the commit index and pending reads after a membership change. */
  onMembershipChange(progress: 'keep' | 'forget'): void {
    const { members } = this.#node
    if (progress === 'forget') this.#setPeers([])
    this.#setPeers(members.ids.map((id) => this.peer(id) ?? this.#newcomer(id)))
    if (!members.isVoter(this.#successor)) this.#successor = NO_MEMBER
    const when = this.#commit() ? 'always' : 'if entries'
    for (const peer of this.#others) peer.send(when)
    this.#reads.respondToConfirmed()
  }

  /**
   * Returns the Peer for a new member. It starts one entry back, so that there is something to
   * send, and it is excused from the next quorum check.
   */
  #newcomer(id: MemberId): Peer {
    const peer = new Peer(this.#node, this, id, logIndex(Math.max(this.#node.log.lastIndex - 1, 0)))
    peer.isActive = true
    return peer
  }

  /** Forgets what a learner has stored. */
  resetLearner(id: MemberId): void {
    const node = this.#node
    if (node.members.isVoter(id)) return
    const fresh = new Peer(node, this, id, node.log.lastIndex)
    this.#setPeers(this.#peers.map((peer) => (peer.id === id ? fresh : peer)))
  }

  #setPeers(peers: readonly Peer[]): void {
    this.#peers = peers
    this.#others = peers.filter((peer) => peer.id !== this.leader)
  }
}
