/**
 * Receives peer traffic: stream batches, pipeline requests, and responses to this member's own
 * requests. Validates each one, notifies the interested components, and steps its messages into the
 * Raft core.
 */
import { SnapshotFormatError } from '../../mvcc/index.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import { EntryType, type Message, MessageType, Role } from '../../raft/index.ts'
import { clusterId, logIndex, type MemberId, memberId, term } from '../../types.ts'
import { OLDEST_FORMAT } from '../../version.ts'
import type { ClusterFormat } from '../background/cluster-format.ts'
import type { Forwards } from '../peer/forwards.ts'
import { SnapshotRejectedError } from '../peer/snapshot-transfer.ts'
import {
  messageFromWire,
  messageToWire,
  type PeerBatch,
  PeerResponse,
} from '../storage/peer-codec.ts'
import type { Logger } from '../turn/logger.ts'
import type { Engine } from './engine.ts'
import type { EngineParent } from './options.ts'

/** The rejection sent to a removed peer. */
const REMOVED = 'removed'
/** The rejection of a request that a member in safe mode cannot serve. */
const IN_SAFE_MODE = 'safe mode'

/**
 * Filters out messages from other clusters, from removed members or in unsupported formats, and
 * drops appends under backpressure.
 */
export class PeerInbox {
  readonly #host: Engine
  readonly #parent: Pick<EngineParent, 'onUninitializedPeer' | 'onRemoved'>
  readonly #format: ClusterFormat
  readonly #forwards: Forwards
  readonly #logger: Logger

  constructor(
    host: Engine,
    parent: Pick<EngineParent, 'onUninitializedPeer' | 'onRemoved'>,
    format: ClusterFormat,
    forwards: Forwards,
    logger: Logger,
  ) {
    this.#host = host
    this.#parent = parent
    this.#format = format
    this.#forwards = forwards
    this.#logger = logger
  }

  /** Returns the reason to reject a batch, or null if it is acceptable. */
  #validate(batch: PeerBatch): string | null {
    if (toU64(batch.cluster) !== this.#host.identity.cluster)
      return this.#host.removalNotices.isFormer(batch) ? REMOVED : 'wrong cluster'
    if (toU64(batch.to) !== this.#host.identity.id) return 'wrong member'
    const from = memberId(toU64(batch.from))
    if (this.#host.membership.removed.includes(from)) return REMOVED
    return this.#format.supports(batch.version) ? null : 'unsupported format'
  }

  /** Handles a batch within a turn. */
  onBatch(batch: PeerBatch): void {
    const rejection = this.#validate(batch)
    if (rejection !== null) {
      this.#logger.throttled(
        'warn',
        'peer rejected',
        { reason: rejection, peer: toU64(batch.from).toString(16) },
        `rejected ${rejection}`,
      )
      return
    }
    if (this.#host.safeMode.hasWithdrawn) return
    const from = memberId(toU64(batch.from))
    this.#host.peers.addUnknown(from)
    this.#onMessages(from, batch, true)
  }

  /**
   * Handles the contents of a peer's batch or response. If `wakes` is true, the payload may wake
   * this member even if it contains no Raft messages.
   */
  #onMessages(from: MemberId, payload: PeerBatch | PeerResponse, wakes: boolean): void {
    const { colos, sleeper, leases, catchUp } = this.#host
    this.#onContact(from)
    colos.onColo(from, payload.colo)
    const messages = (payload.messages ?? []).map(messageFromWire)
    if (wakes || messages.length > 0 || payload.wantsSnapshot) sleeper.onBatch(from, messages)
    for (const m of messages) if (m.from === from) this.#step(m)
    if (payload.lease) leases.onMessage(from, toU64(payload.boot), payload.lease)
    catchUp.onPeerState(from, payload)
    this.#host.keepWarm.onPeer(from, payload)
  }

  /**
   * Handles a pipeline request within a turn. Returns a function that builds the response after the
   * turn, or a rejection reason.
   */
  onRequest(batch: PeerBatch): (() => Uint8Array) | string {
    this.#host.sleeper.evictionGuard.onRequest()
    const rejection = this.#validate(batch)
    if (rejection !== null) {
      const removal =
        rejection === REMOVED ? this.#host.removalProof(clusterId(toU64(batch.cluster))) : null
      return () => PeerResponse.encode({ ...this.#format.fields, rejection, removal }).finish()
    }
    const from = memberId(toU64(batch.from))
    if (batch.removal) {
      this.#parent.onRemoved(batch.removal)
      return () => PeerResponse.encode(this.#format.fields).finish()
    }
    const { safeMode } = this.#host
    // A delayed offer from a deposed leader does not show that this member needs a snapshot.
    if (batch.snapshot && from === this.#host.leader) safeMode.onSnapshotOffered()
    if (safeMode.hasWithdrawn || (safeMode.isActive && (batch.hash || batch.snapshot)))
      return IN_SAFE_MODE
    if (batch.sleep || batch.logEnd) this.#host.keepWarm.onPeer(from, batch)
    if (batch.sleep) {
      this.#onContact(from)
      if (batch.lease) this.#host.leases.onMessage(from, toU64(batch.boot), batch.lease)
      const asleep = this.#host.sleeper.onSleepRequest(from, batch.sleep)
      return () => PeerResponse.encode({ ...this.#format.fields, asleep }).finish()
    }
    if (batch.logEnd) {
      if (batch.lease) this.#host.leases.onMessage(from, toU64(batch.boot), batch.lease)
      const index = this.#host.freshness.reportLogEnd(logIndex(toNumber(batch.logEnd.applied)))
      if (index === null) return 'incomplete log'
      return () => PeerResponse.encode({ ...this.#format.fields, logEnd: { index } }).finish()
    }
    if (batch.hash) {
      this.#onContact(from)
      const hash = this.#host.corruption.onRequest(batch.hash)
      return () => PeerResponse.encode({ ...this.#format.fields, hash }).finish()
    }
    let snapshot: quorate.member.ISnapshotProgress | null = null
    if (batch.snapshot) {
      // The core would ignore the final chunk's message if it came from an earlier term.
      if (
        batch.snapshot.membership &&
        !includesMember(batch.snapshot.membership, this.#host.identity.id)
      )
        return 'snapshot predates this member'
      if (batch.snapshot.message && toNumber(batch.snapshot.message.term) < this.#host.term)
        return 'stale term'
      const format = batch.snapshot.flags?.format
      if (format && (format < OLDEST_FORMAT || format > this.#host.flags.maxFormat))
        return 'unsupported format'
      try {
        snapshot = this.#host.catchUp.step(batch.snapshot)
      } catch (e) {
        if (!(e instanceof SnapshotRejectedError || e instanceof SnapshotFormatError)) throw e
        return e.message
      }
    }
    this.onBatch(batch)
    return () => {
      const { boot = 0, from: self = 0 } = this.#host.peers.envelope(from)
      const wire: quorate.member.IPeerResponse = {
        ...this.#format.fields,
        ...this.#host.keepWarm.fields,
        boot,
        from: self,
        messages: this.#host.peers.take(from).map(messageToWire),
        wantsSnapshot: this.#host.catchUp.wantsSnapshot,
        noState: this.#host.catchUp.hasNoState,
        lease: this.#host.leases.messageFor(from),
        colo: this.#host.colos.own,
      }
      if (snapshot !== null) wire.snapshot = snapshot
      return PeerResponse.encode(wire).finish()
    }
  }

  /** Handles the response to one of this member's batches, within a turn. */
  onResponse(from: MemberId, response: PeerResponse): void {
    if (response.uninitialized) {
      this.#host.raft.reportUnreachable(from)
      // Use the roster, because the channel's copy may predate the peer's last change.
      const peer = this.#host.roster.get(from)
      if (peer?.joining) this.#host.joining.onUninitialized(from, toU64(response.incarnation))
      else if (peer !== undefined)
        this.#parent.onUninitializedPeer(peer, this.#host.roster.isKnown(from))
      return
    }
    if (response.rejection) {
      const { removedMember } = response
      if (removedMember?.deleted) {
        this.#parent.onRemoved('deleted')
        return
      }
      if (response.removal) {
        this.#parent.onRemoved(response.removal)
        return
      }
      if (removedMember) {
        const { addresses } = removedMember
        // The removed peer's membership may show that this member was removed before it.
        if (addresses && this.#host.roster.isExcludedBy(addresses)) {
          this.#parent.onRemoved(removedMember)
          return
        }
        this.#host.raft.learnCommit(
          logIndex(toNumber(removedMember.index)),
          term(toNumber(removedMember.term)),
        )
      }
      this.#host.raft.reportUnreachable(from)
      const peer = this.#host.nameOf(from)
      this.#logger.throttled(
        'warn',
        'rejected by peer',
        { peer, reason: response.rejection },
        `rejected by ${peer}`,
      )
      return
    }
    this.#onMessages(from, response, false)
  }

  /**
   * Marks a peer as live and known. If it later reports being uninitialized, it has lost its data.
   */
  #onContact(from: MemberId): void {
    this.#host.liveness.onContact(from)
    this.#host.roster.markKnown(from)
  }

  #step(m: Message): void {
    if (m.to !== this.#host.identity.id) return
    this.#host.sleeper.onMessage(m)
    switch (m.type) {
      case MessageType.ReadIndex:
        this.#forwards.onRequest(m.from, this.#host.ticks)
        break
      case MessageType.Prop:
        this.#forwards.onRequest(m.from, this.#host.ticks)
        this.#onForwarded(m)
        return
      case MessageType.App:
        // Drop appends while apply is too far behind, because they would overwrite entries that are
        // still needed. The leader will resend them. Also drop appends until the first snapshot
        // arrives, because the snapshot may restart the log at a later index.
        if (
          m.entries.length > 0 &&
          (!this.#host.log.mayAppend || this.#host.catchUp.awaitsFirstState)
        )
          return
        break
      case MessageType.TimeoutNow:
        this.#host.events.onHandover(m.term)
        break
      case MessageType.Snap:
        return // Snapshots arrive through a transfer, with their data.
    }
    this.#host.raft.step(m)
  }

  /** Handles writes or a membership change forwarded by another member. */
  #onForwarded(m: Message): void {
    const { raft, log, term, changes, leaderMover, proposer: proposals } = this.#host
    // Read the core's role, because the deciding vote may have arrived earlier in this batch.
    const { role } = raft
    const isLeader = role === Role.Leader
    if ((!isLeader && role !== Role.Candidate) || this.#host.safeMode.isActive) return
    if (!log.mayPropose || !this.#forwards.accept(m, term)) return
    if (!isLeader) proposals.buffer(m.entries.map((e) => e.data))
    else if (m.entries.some((e) => e.type === EntryType.ConfChange)) changes.onForwarded(m)
    else {
      leaderMover.onForwarded(m.from, m.entries.length)
      proposals.onForwarded(m.entries)
    }
  }
}

function includesMember({ members }: quorate.member.IMembership, id: MemberId): boolean {
  return (members ?? []).some((m) => toU64(m.id) === id)
}
