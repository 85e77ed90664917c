/**
 * The channels to all peers. Messages sent during a turn are batched and go out after its
 * transaction. See member/peer/channel.ts for the transports.
 */

import type { MemberInfo } from '../../cluster/membership.ts'
import { COMMIT_PUSH_MS } from '../../limits.ts'
import type { Clock, PeerStream, Ports, StreamEvents } from '../../ports.ts'
import { type Message, MessageType } from '../../raft/index.ts'
import type { BootId, ClusterId, MemberId } from '../../types.ts'
import { idToWire, type PeerBatch, type PeerResponse } from '../storage/peer-codec.ts'
import type { Part } from '../turn/part.ts'
import { ASLEEP, Channel, type ChannelHost, type SentCounts } from './channel.ts'
import type { PeerCounts } from './peer-counts.ts'

/** The parts of the member that peer messaging depends on. */
export interface PeersParent {
  readonly cluster: ClusterId
  readonly id: MemberId
  readonly boot: BootId
  /** True if this member's state is incomplete and it is requesting a snapshot from the leader. */
  readonly wantsSnapshot: boolean
  readonly noState: boolean
  /** Handles the response to a pipeline request, as a separate event. */
  onResponse(from: MemberId, response: PeerResponse): void
  /** Handles a batch received on a stream. */
  onBatch(batch: PeerBatch): void
  readonly asleep: boolean
  /** This member's data center, or empty if it is unknown. */
  readonly colo: string
  /** Returns the cluster's format and the highest format that this code supports. */
  formats(): { readonly version: number; readonly maxFormat: number }
  /** Returns the fields for keeping warm. */
  warmth(): PeerBatch
  /** Returns the pending lease message, if any. */
  leaseMessage(to: MemberId): PeerBatch['lease']
  /** Reports whether clients may be waiting on this peer for a commit. */
  hasWaitingClients(id: MemberId): boolean
  /** Runs a turn so that queued messages are sent. */
  wake(): void
  /** Called when a message to the peer was lost or may have been. */
  onUnreachable(id: MemberId): void
}

/** The state of one peer, for metrics. */
export interface PeerStats {
  readonly info: MemberInfo
  readonly counts: PeerCounts
  readonly streaming: boolean
  /** The bytes queued for sending. */
  readonly waiting: number
}

/** Placeholder details for a peer that is not in this member's membership. */
const UNKNOWN_PEER: Omit<MemberInfo, 'id'> = {
  name: '',
  object: '',
  region: '',
  peerURLs: [],
  clientURLs: [],
  learner: false,
  joining: false,
  incarnation: 0n,
}

/** Owns the channels and tracks which of them have something to send. */
export class Peers implements Part {
  readonly #clock: Clock
  readonly #parent: PeersParent
  readonly #host: ChannelHost
  readonly #channels = new Map<MemberId, Channel>()
  readonly #dirty = new Set<Channel>()
  /** All open streams, inbound and outbound. They keep the object in memory. */
  readonly #streams = new Set<PeerStream>()
  #commitTimer = false
  #isStopped = false
  readonly sent: SentCounts = { requests: 0, streamMessages: 0, messages: 0, snapshotChunks: 0 }

  constructor(
    { transport, clock, memory }: Pick<Ports, 'transport' | 'clock' | 'memory'>,
    parent: PeersParent,
  ) {
    this.#clock = clock
    this.#parent = parent
    const self = this
    this.#host = {
      transport,
      clock,
      memory,
      id: parent.id,
      streams: this.#streams,
      sent: this.sent,
      get isInactive() {
        return parent.asleep || self.#isStopped
      },
      replicaBytes: () => this.#replicaBytes(),
      envelope: (to) => this.envelope(to),
      leaseMessage: (to) => parent.leaseMessage(to),
      deliverLater: (channel) => this.#dirty.add(channel),
      onResponse: (from, response) => parent.onResponse(from, response),
      onBatch: (batch) => parent.onBatch(batch),
      onUnreachable: (id) => parent.onUnreachable(id),
    }
  }

  /** Adds and removes channels to match the membership. */
  update(members: readonly MemberInfo[]): void {
    const present = new Set<MemberId>()
    for (const info of members) {
      if (info.id === this.#parent.id) continue
      present.add(info.id)
      const channel = this.#channels.get(info.id)
      if (channel === undefined) this.#channels.set(info.id, new Channel(info, this.#host))
      else if (channel.isUnknown || channel.info.replica) channel.info = info
    }
    for (const [id, channel] of this.#channels) {
      if (present.has(id)) continue
      channel.close('no longer a member')
      this.#channels.delete(id)
      this.#dirty.delete(channel)
    }
  }

  /** The bytes queued for all peers. */
  get heldBytes(): number {
    let bytes = 0
    for (const channel of this.#channels.values()) bytes += channel.waitingBytes
    return bytes
  }

  #replicaBytes(): number {
    let bytes = 0
    for (const { info, waitingBytes } of this.#channels.values())
      if (info.replica) bytes += waitingBytes
    return bytes
  }

  /** Yields the traffic counters of each peer, for metrics. */
  *stats(): Iterable<PeerStats> {
    for (const channel of this.#channels.values()) {
      const { info, counts, isStreaming, waitingBytes } = channel
      if (!channel.isUnknown) yield { info, counts, streaming: isStreaming, waiting: waitingBytes }
    }
  }

  /** Returns a peer's counters, or null if there is no such peer. */
  countsOf(id: MemberId): PeerCounts | null {
    return this.#channels.get(id)?.counts ?? null
  }

  /** Returns the parts of a peer's channel that depend on its distance. */
  linkTo(id: MemberId): Pick<Channel, 'roundTripMs' | 'timeoutMs' | 'dropBacklog'> | undefined {
    return this.#channels.get(id)
  }

  /**
   * Adds a channel for an unrecognized sender so that its requests get responses. It may be a
   * recently added member, or even the leader.
   */
  addUnknown(id: MemberId): void {
    if (id === this.#parent.id || this.#channels.has(id)) return
    this.#channels.set(id, new Channel({ ...UNKNOWN_PEER, id }, this.#host))
  }

  address(id: MemberId): MemberInfo | undefined {
    return this.#knownChannel(id)?.info
  }

  /** Returns the IDs of the other members. */
  ids(): MemberId[] {
    return [...this.#channels].filter(([, channel]) => !channel.isUnknown).map(([id]) => id)
  }

  #knownChannel(id: MemberId): Channel | undefined {
    const channel = this.#channels.get(id)
    return channel === undefined || channel.isUnknown ? undefined : channel
  }

  /**
   * Queues a message for the end of the turn. Appends are dropped if the outbox is full, and Raft
   * retries them.
   */
  send(m: Message): void {
    const channel = this.#channels.get(m.to)
    if (channel === undefined || !channel.add(m)) return
    // If no client is waiting, briefly delay a commit index update so that it can go out with the
    // next append. Under load, this saves each follower one turn and one disk commit per batch.
    if (
      m.type === MessageType.App &&
      m.entries.length === 0 &&
      !this.#parent.hasWaitingClients(m.to)
    )
      this.#flushLater()
    else this.#dirty.add(channel)
  }

  /** Sends a batch at the end of the turn even if there are no messages. */
  touch(id: MemberId): void {
    const channel = this.#channels.get(id)
    if (channel === undefined) return
    channel.touch()
    this.#dirty.add(channel)
  }

  #flushLater(): void {
    if (this.#commitTimer) return
    this.#commitTimer = true
    this.#clock.setTimer(COMMIT_PUSH_MS, () => {
      this.#commitTimer = false
      for (const channel of this.#channels.values())
        if (channel.hasMessages) this.#dirty.add(channel)
      this.#parent.wake()
    })
  }

  /** Wakes a peer by sending an empty batch over the pipeline. */
  ping(id: MemberId): void {
    this.#knownChannel(id)?.ping()
  }

  /**
   * Removes and returns the messages queued for `to`, to piggyback them on the response to its
   * request.
   */
  take(to: MemberId): Message[] {
    const channel = this.#channels.get(to)
    if (channel === undefined) return []
    this.#dirty.delete(channel)
    return channel.take()
  }

  /** Sends everything that is ready. Called after the turn's transaction. */
  flush(): void {
    if (this.#dirty.size === 0) return
    // Read replicas go last, because no commit waits for them.
    for (const channel of this.#dirty) if (!channel.info.replica) channel.deliver()
    for (const channel of this.#dirty) if (channel.info.replica) channel.deliver()
    this.#dirty.clear()
  }

  stop(reason: string): void {
    this.#isStopped = true
    this.closeAll(reason)
  }

  /** Closes all streams when this member sleeps or stops. */
  closeAll(reason: string = ASLEEP): void {
    for (const channel of this.#channels.values()) channel.forgetStream()
    const streams = [...this.#streams]
    this.#streams.clear()
    for (const stream of streams) stream.close(reason)
  }

  /**
   * Sends a non-Raft request to a peer. `done` receives the response, or a string that describes
   * the failure.
   */
  request(
    id: MemberId,
    fields: PeerBatch,
    timeoutMs: number,
    done: (response: PeerResponse | string) => void,
  ): void {
    const channel = this.#knownChannel(id)
    if (channel === undefined) done('not a member')
    else channel.request(fields, timeoutMs, done)
  }

  /** Returns the fields that every batch carries. */
  envelope(to: MemberId): PeerBatch {
    const { colo } = this.#parent
    return {
      ...(colo === '' ? {} : { colo }),
      ...this.#parent.formats(),
      ...this.#parent.warmth(),
      cluster: idToWire(this.#parent.cluster),
      from: idToWire(this.#parent.id),
      to: idToWire(to),
      boot: idToWire(this.#parent.boot),
      wantsSnapshot: this.#parent.wantsSnapshot,
      noState: this.#parent.noState,
    }
  }

  /** Returns the handlers for an inbound stream. The first batch identifies the peer. */
  accept(): StreamEvents {
    return Channel.accept(this.#host, (batch) => {
      const from = String(batch.from)
      for (const [id, channel] of this.#channels) if (String(idToWire(id)) === from) return channel
      return undefined
    })
  }
}
