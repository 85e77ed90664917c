/**
 * Catch-up for members that have fallen behind the start of the log. The leader sends snapshots to
 * members that need them. A follower requests a snapshot, installs it, and aborts a transfer that
 * has stalled. The transfer protocol is in member/peer/snapshot-transfer.ts.
 */

import { invariant } from '../../base/invariant.ts'
import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { APPLY_SLICE_ROWS, ELECTION_TICKS, SNAPSHOT_SILENCE_TICKS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { Raft } from '../../raft/index.ts'
import { type Message, MessageType, Role, type SnapshotMeta } from '../../raft/index.ts'
import type { LogIndex, MemberId, Term } from '../../types.ts'
import type { Applier } from '../apply/applier.ts'
import type { Clusters } from '../apply/cluster-list.ts'
import type { Flags } from '../apply/flags.ts'
import type { Roster } from '../apply/roster.ts'
import type { Identity } from '../storage/member-table.ts'
import { raftMessage } from '../storage/peer-codec.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { BusyReason, WakeReason } from '../turn/awake-reason.ts'
import type { Peers } from './peers.ts'
import { type SharedState, SnapshotReceiver, SnapshotSender } from './snapshot-transfer.ts'
import { TransferCounts } from './transfer-counts.ts'

/** The parts of the member that catch-up depends on. */
export interface CatchUpHost {
  readonly identity: Identity
  readonly store: Store
  readonly log: SqlLog
  readonly raft: Raft
  readonly peers: Peers
  readonly roster: Roster
  readonly writes: { onSnapshot(store: Store): void }
  readonly leases: { onSnapshot(): void }
  readonly membership: Membership
  readonly flags: Flags
  readonly schemas: { readonly listing: { invalidate(): void } }
  readonly clusters: Clusters
  readonly safeMode: { readonly isActive: boolean }
  /** Notified when a peer has received a snapshot from this member. */
  readonly corruption: { onSnapshotSent(): void }
  readonly term: Term
  readonly commit: LogIndex
  readonly role: Role
  readonly ticks: number
  onMembershipChange(before: readonly MemberInfo[]): void
  nameOf(id: MemberId): string
  turn(fn: () => void): void
}

/** Coordinates the snapshots that this incarnation sends and receives. */
export class CatchUp {
  readonly counts: TransferCounts
  readonly #host: CatchUpHost
  readonly #applier: Applier
  readonly #sender: SnapshotSender
  readonly #receiver: SnapshotReceiver
  #wantsSnapshot: boolean
  #silentTicks = 0
  /** The members whose latest message reported that they have no state. */
  readonly #withoutState = new Set<MemberId>()
  #shouldAbort = false

  constructor(host: CatchUpHost, ports: Ports, applier: Applier) {
    this.#host = host
    this.#applier = applier
    this.counts = new TransferCounts(ports, (id) => host.nameOf(id))
    this.#sender = new SnapshotSender(host.store, ports, host.peers, {
      turn: (fn) => host.turn(fn),
      meta: () => ({ meta: this.#meta(), membership: host.membership, ...this.#sharedState() }),
      onStart: (to) => this.counts.sends.onStart(to),
      onEnd: (to, ok) => {
        this.counts.sends.onEnd(to, ok)
        host.raft.reportSnapshot(to, ok)
        if (ok) host.corruption.onSnapshotSent()
      },
    })
    this.#receiver = new SnapshotReceiver(host.store, {
      onStart: (from) => this.counts.receives.onStart(from),
      onReceived: (m, members, { flags, clusters }) => {
        this.counts.receives.onEnd(m.from, true)
        host.flags.restore(flags)
        host.clusters.restore(clusters)
        host.schemas.listing.invalidate()
        this.#onRestored(m, members)
      },
    })
    // A member that has never had any state requests a snapshot immediately.
    if (this.awaitsFirstState) this.#silentTicks = ELECTION_TICKS
    this.#wantsSnapshot = this.awaitsFirstState
  }

  /** Whether this member is joining and has no state yet. */
  get awaitsFirstState(): boolean {
    return this.#host.store.restoring && this.#host.log.lastIndex() === 0
  }

  /**
   * Whether this member has no state that it could lead with. Every outgoing batch carries this
   * flag.
   */
  get hasNoState(): boolean {
    return this.#host.store.restoring || this.#host.safeMode.isActive
  }

  /** Whether this member is receiving or waiting for a snapshot. */
  get isReceiving(): boolean {
    return this.#host.store.restoring || this.#host.store.importing !== null
  }

  /** Whether this member needs a snapshot. Every outgoing batch carries this flag. */
  get wantsSnapshot(): boolean {
    return this.#wantsSnapshot
  }

  get isSending(): boolean {
    return this.#sender.active > 0
  }

  wakeReason(): WakeReason | null {
    return this.isReceiving ? 'snapshotReceive' : null
  }

  busyReason(): BusyReason | null {
    if (this.isSending) return 'snapshotSend'
    return this.#host.store.hasTwoStates ? 'formerState' : null
  }

  // ---- sending ----

  /** Starts a transfer after Raft has found that a peer is behind the start of the log. */
  send(m: Message): void {
    this.#sender.start(m)
  }

  /** Handles the state flags that every peer batch carries. */
  onPeerState(
    from: MemberId,
    {
      noState,
      wantsSnapshot,
    }: { readonly noState?: boolean | null; readonly wantsSnapshot?: boolean | null },
  ): void {
    if (noState) this.#withoutState.add(from)
    else this.#withoutState.delete(from)
    if (wantsSnapshot) this.#sendRequested(from)
  }

  /** Returns false if a peer last reported that it is being restored or is in safe mode. */
  canLead(id: MemberId): boolean {
    return !this.#withoutState.has(id)
  }

  /** Reports whether a peer has state that is recent enough not to need a snapshot. */
  hasState(id: MemberId): boolean {
    return this.canLead(id) && !this.#sender.sendsTo(id)
  }

  #sendRequested(to: MemberId): void {
    const { role, identity, term } = this.#host
    if (role !== Role.Leader) return
    this.#sender.start(
      raftMessage({ type: MessageType.Snap, to, from: identity.id, term, snapshot: this.#meta() }),
    )
  }

  /** Aborts all transfers when this member stops being the leader. */
  stopSending(): void {
    this.#sender.stop()
    this.counts.sends.abortAll()
  }

  #meta(): SnapshotMeta {
    const { store, log } = this.#host
    store.flush()
    log.setWritten(store.writtenIndex)
    const snapshot = log.snapshot()
    invariant(snapshot !== 'unavailable', 'the applied index must have a term')
    return snapshot
  }

  /** Returns the replicated state other than keys and membership. */
  #sharedState(): SharedState {
    const { flags, clusters } = this.#host
    return {
      flags: flags.toWire(),
      clusters: clusters.list.lastGeneration === 0 ? null : clusters.toWire(),
    }
  }

  // ---- receiving ----

  /**
   * Handles one step of an incoming transfer. Must be called in a turn.
   *
   * @throws SnapshotRejectedError if the step does not match this member's state
   * @throws SnapshotFormatError
   */
  step(step: quorate.member.ISnapshotStep): quorate.member.ISnapshotProgress {
    return this.#receiver.step(step)
  }

  /**
   * Updates the log, the membership and Raft in the same turn in which the store finishes importing
   * a snapshot.
   */
  #onRestored(m: Message, membership: Membership): void {
    const { store, raft, roster, log, commit } = this.#host
    const { snapshot } = m
    invariant(
      snapshot !== null && snapshot.index === store.appliedIndex,
      'the applied index must equal the snapshot index',
    )
    this.#wantsSnapshot = false
    this.#applier.skipTo(snapshot.index)
    this.#host.writes.onSnapshot(store)
    this.#host.leases.onSnapshot()
    if (snapshot.index > commit) {
      raft.step(m)
      const behind = raft.status().commit < snapshot.index
      invariant(!behind, 'an installed snapshot must advance the commit index')
    }
    // If the log already covers the snapshot, Raft keeps its current configuration. However, the
    // configuration entries in that range will not be applied on this member, so the configuration
    // must be set explicitly.
    raft.restoreConf(snapshot.conf)
    const { members } = this.#host.membership
    roster.set(membership, snapshot.conf)
    this.#host.onMembershipChange(members)
    log.setWritten(snapshot.index)
  }

  tick(): void {
    if (!this.isReceiving) return
    const { store, peers, ticks } = this.#host
    this.#silentTicks = this.#receiver.receivedStep ? 0 : this.#silentTicks + 1
    this.#receiver.receivedStep = false
    if (store.restoring) {
      this.#wantsSnapshot = this.#silentTicks > ELECTION_TICKS
      // This member does not take part in elections while it is restoring. Ping the peers so that
      // the snapshot request reaches the leader.
      if (this.#wantsSnapshot && ticks % ELECTION_TICKS === 0)
        for (const id of peers.ids()) peers.ping(id)
    } else this.#shouldAbort = this.#silentTicks > SNAPSHOT_SILENCE_TICKS
  }

  /**
   * Deletes one slice of unneeded data: existing data that must be cleared before an import, the
   * remains of an aborted import, or the old state that a snapshot replaced. Returns true if more
   * remains.
   */
  clearSlice(): boolean {
    const { store } = this.#host
    if (this.#shouldAbort && store.importing !== null && store.abortImport(APPLY_SLICE_ROWS)) {
      this.#shouldAbort = false
      this.counts.receives.abortAll()
    }
    const clearing = store.importing?.clearing === true && !store.importing.aborting
    if (clearing) store.importSlice(APPLY_SLICE_ROWS)
    const removing = !store.removeSlice(APPLY_SLICE_ROWS)
    return clearing || removing || (this.#shouldAbort && this.isReceiving)
  }
}
