/**
 * The transport to one peer. Messages are batched and sent after the turn's transaction. They go
 * over a stream (a WebSocket) if one is open, and otherwise over the pipeline, which is a sequence
 * of ordinary requests. The pipeline has one request in flight at a time, and the next request
 * carries every message queued in the meantime.
 */
import type { MemberInfo } from '../../cluster/membership.ts'
import {
  MAX_APPEND_BYTES,
  MAX_PEER_BYTES,
  PIPELINE_TIMEOUT_MS,
  ROUND_TRIP_MARGIN,
  SLOW_PEER_TIMEOUT_MS,
  STREAM_BUFFER_BYTES,
  STREAM_OPEN_MS,
  STREAM_RETRY_MS,
  STREAM_SILENCE_MS,
} from '../../limits.ts'
import type {
  Clock,
  Memory,
  PeerStream,
  StreamEvents,
  Transport,
  TransportResult,
} from '../../ports.ts'
import { type Message, MessageType } from '../../raft/index.ts'
import type { MemberId } from '../../types.ts'
import {
  decodePeerBatch,
  decodePeerResponse,
  messageToWire,
  PeerBatch,
  type PeerResponse,
} from '../storage/peer-codec.ts'
import { PeerCounts } from './peer-counts.ts'

/** The close reason used by a member that is going to sleep. It does not indicate a failure. */
export const ASLEEP = 'asleep'
const STREAM_TIMED_OUT = 'no response'
const REPLACED = 'replaced by a newer stream'
const MALFORMED_BATCH = 'malformed peer batch'
const MALFORMED_RESPONSE = 'malformed peer response'

/** The parts of the member that a channel depends on. */
export interface ChannelHost {
  readonly transport: Transport
  readonly clock: Clock
  readonly memory: Memory
  readonly id: MemberId
  /** True if the member is asleep or stopped, and so needs no streams. */
  readonly isInactive: boolean
  /** All open streams, inbound and outbound. They keep the object in memory. */
  readonly streams: Set<PeerStream>
  /** Totals of the traffic sent to all peers. */
  readonly sent: SentCounts
  /** Returns the bytes queued for all read replicas. */
  replicaBytes(): number
  /** Returns the fields that every batch carries. */
  envelope(to: MemberId): PeerBatch
  /** Returns the pending lease message, if any. */
  leaseMessage(to: MemberId): PeerBatch['lease']
  /** Schedules a call to `deliver` at the end of the turn. */
  deliverLater(channel: Channel): void
  /** Handles the response to a pipeline request, as a separate event. */
  onResponse(from: MemberId, response: PeerResponse): void
  /** Handles a batch received on a stream. */
  onBatch(batch: PeerBatch): void
  /** Called when a message to the peer was lost or may have been. */
  onUnreachable(id: MemberId): void
}

/** Counts of outgoing requests and stream messages, for metrics. */
export interface SentCounts {
  requests: number
  streamMessages: number
  messages: number
  snapshotChunks: number
}

/** One peer's outbox, bounded in bytes, and the request or stream that drains it. */
export class Channel {
  /**
   * The peer's details. If the peer has made contact but is not in this member's membership, only
   * the ID is set. Such a peer cannot be called, so messages for it are piggybacked on the
   * responses to its requests.
   */
  info: MemberInfo
  readonly counts = new PeerCounts()
  readonly #host: ChannelHost
  #outbox: Message[] = []
  #bytes = 0
  /** True if a batch must be sent even if the outbox is empty. */
  #isTouched = false
  #inFlight = false
  /** The size of the latest pipeline request. */
  #requestBytes = 0
  /** When the latest pipeline request was sent, in milliseconds since the epoch. */
  #requestAt = 0
  /** How long the latest request took, or 0 if the peer seems to be down. */
  #latestRoundTripMs = 0
  #stream: PeerStream | null = null
  /** When the current stream was adopted, in milliseconds since the epoch. */
  #streamSince = 0
  /** How long the current stream took to open. Infinity if the peer opened it. */
  #openMs = Number.POSITIVE_INFINITY
  #isOpening = false
  /** When the last stream broke, in milliseconds since the epoch. */
  #brokenAt = Number.NEGATIVE_INFINITY
  /** True if the last request got no response. No stream is opened to a peer in that state. */
  #isHanging = false
  /**
   * When this member first sent a message after last receiving one on the stream. Null if it has
   * sent nothing since.
   */
  #silentSince: number | null = null

  constructor(info: MemberInfo, host: ChannelHost) {
    this.info = info
    this.#host = host
  }

  /** Whether the peer is missing from this member's membership. */
  get isUnknown(): boolean {
    return this.info.object === ''
  }

  get isStreaming(): boolean {
    return this.#stream !== null
  }

  /** The latest round trip in milliseconds, or the age of a request that is taking longer. */
  get roundTripMs(): number {
    const age = this.#inFlight && !this.#isHanging ? this.#host.clock.now() - this.#requestAt : 0
    // If the stream opened quickly, a slow request was not due to distance.
    const atMost = this.#stream === null ? Number.POSITIVE_INFINITY : this.#openMs
    return Math.min(Math.max(this.#latestRoundTripMs, age), atMost, SLOW_PEER_TIMEOUT_MS)
  }

  /** Returns a timeout of `usualMs`, or a longer one if the peer is too slow to meet that. */
  timeoutMs(usualMs: number): number {
    const neededMs = Math.ceil(ROUND_TRIP_MARGIN * this.#latestRoundTripMs)
    return Math.max(usualMs, Math.min(neededMs, SLOW_PEER_TIMEOUT_MS))
  }

  get hasMessages(): boolean {
    return this.#outbox.length > 0
  }

  /**
   * The bytes queued for sending. For a read replica, this includes the request in flight, which
   * may be waiting for a connection slot.
   */
  get waitingBytes(): number {
    return this.#bytes + (this.#inFlight && this.info.replica ? this.#requestBytes : 0)
  }

  /**
   * Queues a message, or returns false if it was dropped. Appends and proposals are dropped when
   * the outbox is full, and Raft retries them.
   */
  add(m: Message): boolean {
    let bytes = 64
    for (const e of m.entries) bytes += e.data.length + 16
    const mayDrop = m.type === MessageType.App || m.type === MessageType.Prop
    if (mayDrop && !this.#hasCapacity(bytes)) return false
    this.#outbox.push(m)
    this.#bytes += bytes
    return true
  }

  #hasCapacity(bytes: number): boolean {
    const { limit, used } = this.#host.memory
    const capacity = Math.min(MAX_PEER_BYTES, limit - used)
    // Read replicas share one limit, so that their number does not multiply the leader's memory.
    if (this.info.replica)
      return this.#host.replicaBytes() + bytes <= Math.max(capacity, MAX_APPEND_BYTES)
    // Always allow one full append, so that memory pressure from clients cannot stop replication.
    return this.#bytes < MAX_APPEND_BYTES || this.#bytes + bytes <= capacity
  }

  /** Forces a batch to be sent even if there are no messages. */
  touch(): void {
    this.#isTouched = true
  }

  /** Removes and returns the queued messages. */
  take(): Message[] {
    const messages = this.#outbox
    this.#outbox = []
    this.#bytes = 0
    this.#isTouched = false
    return messages
  }

  /** Drops the messages that wait for the request in flight. */
  dropBacklog(): void {
    if (this.#inFlight) this.take()
  }

  // ---- sending ----

  /** Sends the queued messages if possible. Called after the turn's transaction. */
  deliver(): void {
    if (this.#outbox.length === 0 && !this.#isTouched) return
    // Wait for the request in flight. Sending now could reorder messages, and the leader drops
    // proposals that arrive out of order. But if the last request was lost, this one probably is
    // too, and a peer that has since opened a stream would get no response until it times out.
    if (this.#inFlight && !this.#isHanging) return
    const stream = this.#liveStream()
    if (stream !== null) {
      if (stream.buffered >= STREAM_BUFFER_BYTES) return
      const body = this.#encodeBatch(this.#takeToSend())
      stream.send(body)
      this.#host.sent.streamMessages++
      this.counts.onSent(body.length)
      return
    }
    if (this.isUnknown || this.#inFlight) return
    if (!this.#isHanging) this.#open()
    this.#sendPipelined(this.#takeToSend())
  }

  /**
   * Returns the stream. If the peer has been silent for too long, closes the stream and returns
   * null instead. The timeout is needed because a connection to a machine that lost power keeps
   * accepting writes for about 15 minutes, and the machine may be back long before that.
   */
  #liveStream(): PeerStream | null {
    const stream = this.#stream
    if (stream === null) return null
    const now = this.#host.clock.now()
    this.#silentSince ??= now
    if (this.#isWithin(STREAM_SILENCE_MS, this.#silentSince)) return stream
    this.#stream = null
    this.#brokenAt = now
    this.counts.disconnects++
    stream.close(STREAM_TIMED_OUT)
    return null
  }

  /** Wakes the peer by sending an empty batch over the pipeline. */
  ping(): void {
    if (!this.isUnknown && !this.#inFlight && this.#outbox.length === 0) this.#sendPipelined([])
  }

  /**
   * Sends a non-Raft request. `done` receives the response, or a string that describes the failure.
   */
  request(
    fields: PeerBatch,
    timeoutMs: number,
    done: (response: PeerResponse | string) => void,
  ): void {
    const host = this.#host
    const { id } = this.info
    host.sent.requests++
    const body = PeerBatch.encode({
      ...host.envelope(id),
      ...fields,
      lease: host.leaseMessage(id) ?? null,
    }).finish()
    const onResult = this.#countRequest(body, timeoutMs)
    host.transport.request(this.info, body, timeoutMs, (result) => {
      onResult(result)
      done(result.ok ? (decodePeerResponse(result.body) ?? MALFORMED_RESPONSE) : result.reason)
    })
  }

  #takeToSend(): Message[] {
    const messages = this.take()
    this.#host.sent.messages += messages.length
    return messages
  }

  #encodeBatch(messages: readonly Message[]): Uint8Array {
    const host = this.#host
    const { id } = this.info
    const batch = { ...host.envelope(id), messages: messages.map(messageToWire) }
    return PeerBatch.encode({ ...batch, lease: host.leaseMessage(id) ?? null }).finish()
  }

  #sendPipelined(messages: readonly Message[]): void {
    const host = this.#host
    this.#inFlight = true
    host.sent.requests++
    const { id } = this.info
    const body = this.#encodeBatch(messages)
    this.#requestBytes = body.length
    this.#requestAt = host.clock.now()
    const timeoutMs = this.timeoutMs(PIPELINE_TIMEOUT_MS)
    const onResult = this.#countRequest(body, timeoutMs)
    host.transport.request(this.info, body, timeoutMs, (result: TransportResult) => {
      this.#inFlight = false
      host.deliverLater(this)
      onResult(result)
      const response = result.ok ? decodePeerResponse(result.body) : null
      this.#isHanging = response === null
      if (response !== null) host.onResponse(id, response)
      else host.onUnreachable(id)
    })
  }

  /** Counts an outgoing request. Call the returned function with the request's result. */
  #countRequest(body: Uint8Array, timeoutMs: number): (result: TransportResult) => void {
    const { counts } = this
    const { clock } = this.#host
    counts.onSent(body.length)
    const at = clock.now()
    const { receivedBytes } = counts
    return (result) => {
      const ms = clock.now() - at
      if (result.ok) counts.onResponse(result.body.length, ms)
      else counts.onFailure()
      // If a request failed although the peer made contact meanwhile, the peer may only be slow.
      const isAlive = result.ok || counts.receivedBytes > receivedBytes
      const hasClockJumped = ms > 2 * timeoutMs
      this.#latestRoundTripMs = isAlive && !hasClockJumped ? ms : 0
    }
  }

  // ---- streams ----

  #open(): void {
    const host = this.#host
    if (this.#isOpening || this.#isWithin(STREAM_RETRY_MS, this.#brokenAt)) return
    this.#isOpening = true
    const at = host.clock.now()
    const events: StreamEvents = {
      open: (stream) => {
        this.#isOpening = false
        if (host.isInactive) stream.close(ASLEEP)
        else {
          host.streams.add(stream)
          if (this.#stream === null) this.#use(stream, host.clock.now() - at)
          else stream.close(REPLACED)
        }
      },
      message: (stream, body) => {
        this.#onStreamMessage(stream, body)
        const batch = decodePeerBatch(body)
        if (batch === null) stream.close(MALFORMED_BATCH)
        else host.onBatch(batch)
      },
      close: (stream, reason) => {
        if (this.#isOpening) this.#brokenAt = host.clock.now()
        this.#isOpening = false
        this.#onClose(stream, reason)
      },
    }
    host.transport.stream(this.info, events, this.timeoutMs(STREAM_OPEN_MS))
  }

  /**
   * Reports whether `at` is within `ms` of now. The absolute value keeps this from staying true
   * after the clock is set back.
   */
  #isWithin(ms: number, at: number): boolean {
    return Math.abs(this.#host.clock.now() - at) < ms
  }

  #use(stream: PeerStream, openMs = Number.POSITIVE_INFINITY): void {
    this.#openMs = openMs
    this.#stream = stream
    this.#streamSince = this.#host.clock.now()
    this.#silentSince = null
  }

  /**
   * Adopts a stream opened by the peer. A peer opens a stream only if it has none, which means that
   * the existing stream is dead. If both sides have just opened a stream, both keep the one opened
   * by the member with the lower ID. The two sides must share one stream, because silence on a
   * stream is treated as a failure.
   */
  #onAccepted(stream: PeerStream): void {
    const old = this.#stream
    const isNew = old !== null && this.#isWithin(this.timeoutMs(STREAM_RETRY_MS), this.#streamSince)
    if (isNew && this.#host.id < this.info.id) return
    this.#use(stream)
    old?.close(REPLACED)
  }

  #onStreamMessage(stream: PeerStream, body: Uint8Array): void {
    this.counts.onReceived(body.length)
    if (stream === this.#stream) this.#silentSince = null
  }

  #onClose(stream: PeerStream, reason: string): void {
    const host = this.#host
    host.streams.delete(stream)
    if (this.#stream !== stream) return
    this.#stream = null
    if (reason === ASLEEP) return
    this.counts.disconnects++
    this.#brokenAt = host.clock.now()
    host.onUnreachable(this.info.id)
  }

  /** Closes the stream, if there is one. */
  close(reason: string): void {
    this.#stream?.close(reason)
  }

  /** Drops the reference to the stream. The caller closes it. */
  forgetStream(): void {
    this.#stream = null
  }

  /**
   * Returns the handlers for an inbound stream. The first batch identifies the peer, and
   * `findChannel` looks up its channel.
   */
  static accept(
    host: ChannelHost,
    findChannel: (batch: PeerBatch) => Channel | undefined,
  ): StreamEvents {
    let channel: Channel | undefined
    return {
      open: (stream) => {
        host.streams.add(stream)
      },
      message: (stream, body) => {
        const batch = decodePeerBatch(body)
        if (batch === null) {
          stream.close(MALFORMED_BATCH)
          return
        }
        if (channel === undefined) {
          channel = findChannel(batch)
          if (channel !== undefined) channel.#onAccepted(stream)
        }
        if (channel !== undefined) channel.#onStreamMessage(stream, body)
        host.onBatch(batch)
      },
      close: (stream, reason) => {
        host.streams.delete(stream)
        if (channel !== undefined) channel.#onClose(stream, reason)
      },
    }
  }
}
