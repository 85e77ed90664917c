/**
 * The way to one other member. Messages are gathered and leave after the turn's transaction: by a
 * stream (a WebSocket) if one is open, otherwise by the pipeline. The pipeline has one request at a
 * time under way; the next carries all messages that came meanwhile.
 */
import type { MemberInfo } from '../../cluster/membership.ts'
import {
  MAX_APPEND_BYTES,
  MAX_PEER_BYTES,
  PIPELINE_TIMEOUT_MS,
  STREAM_BUFFER_BYTES,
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
  messageToWire,
  PeerBatch,
  type PeerResponse,
  peerBatch,
  peerResponse,
} from '../storage/peer-codec.ts'
import { PeerCounts } from './peer-counts.ts'

/** Why a member that falls asleep closes its streams: nothing is broken. */
export const ASLEEP = 'asleep'
const SILENT = 'no answer'
const REPLACED = 'another stream was opened'
const NO_BATCH = 'bytes that are no batch'
const NO_RESPONSE = 'bytes that are no answer'

/** What a channel needs of the member it is part of. */
export interface ChannelHost {
  readonly transport: Transport
  readonly clock: Clock
  readonly memory: Memory
  readonly id: MemberId
  /** The member is asleep, or is none any more: it has no use for a stream. */
  readonly isResting: boolean
  /** Streams opened or accepted, and not closed: they keep an object in memory. */
  readonly streams: Set<PeerStream>
  /** Counts of what left, to all members. */
  readonly sent: SentCounts
  /** The fields that every batch carries. */
  envelope(to: MemberId): PeerBatch
  /** The message about leases, if there is one. */
  leaseMessage(to: MemberId): PeerBatch['lease']
  /** `deliver` is to be called at the end of the turn. */
  deliverLater(channel: Channel): void
  /** A pipeline request was answered; runs as an event of its own. */
  onResponse(from: MemberId, response: PeerResponse): void
  /** A stream brought a batch. */
  onBatch(batch: PeerBatch): void
  /** Something did not arrive, or may not have. */
  onUnreachable(id: MemberId): void
}

/** Requests and stream messages that left, for metrics. */
export interface SentCounts {
  requests: number
  streamMessages: number
  messages: number
  snapshotChunks: number
}

/**
 * Guards what waits for one peer, bounded in bytes, and the one request or stream that it leaves
 * by.
 */
export class Channel {
  /**
   * A peer that speaks and is not known here as a member has only its id here. There is no object
   * to call, so messages for it ride with the answers to its own requests.
   */
  info: MemberInfo
  readonly counts = new PeerCounts()
  readonly #host: ChannelHost
  #outbox: Message[] = []
  #bytes = 0
  /** A batch has to leave, though it may carry no message. */
  #isTouched = false
  #inFlight = false
  #stream: PeerStream | null = null
  /** Since when it is this stream, milliseconds since the epoch. */
  #streamSince = 0
  #isOpening = false
  /** When the last stream broke, milliseconds since the epoch. */
  #brokenAt = Number.NEGATIVE_INFINITY
  /** The last request was not answered: who hangs is not asked for a stream too. */
  #isHanging = false
  /** Since when nothing has come back by the stream; null: the peer spoke last. */
  #unheardSince: number | null = null

  constructor(info: MemberInfo, host: ChannelHost) {
    this.info = info
    this.#host = host
  }

  /** The peer is not known here as a member. */
  get isUnknown(): boolean {
    return this.info.object === ''
  }

  get isStreaming(): boolean {
    return this.#stream !== null
  }

  get hasMessages(): boolean {
    return this.#outbox.length > 0
  }

  /** Bytes that wait to be sent. */
  get waitingBytes(): number {
    return this.#bytes
  }

  /**
   * Queues a message. False: it was dropped. Beyond the limit appends and proposals are dropped;
   * Raft sends them again.
   */
  add(m: Message): boolean {
    let bytes = 64
    for (const e of m.entries) bytes += e.data.length + 16
    const { limit, used } = this.#host.memory
    // One full append is always allowed, so that clients cannot stop replication.
    const isFull =
      this.#bytes >= MAX_APPEND_BYTES &&
      this.#bytes + bytes > Math.min(MAX_PEER_BYTES, limit - used)
    if (isFull && (m.type === MessageType.App || m.type === MessageType.Prop)) return false
    this.#outbox.push(m)
    this.#bytes += bytes
    return true
  }

  /** Has a batch leave, though there may be no message for it. */
  touch(): void {
    this.#isTouched = true
  }

  /** Takes what waits out of the outbox. */
  take(): Message[] {
    const messages = this.#outbox
    this.#outbox = []
    this.#bytes = 0
    this.#isTouched = false
    return messages
  }

  // ---- out ----

  /** Sends what waits, if it can leave now. Called after the turn's transaction. */
  deliver(): void {
    if (this.#outbox.length === 0 && !this.#isTouched) return
    // Nothing may overtake a request that is out: the leader drops a forward that was overtaken.
    if (this.#inFlight) return
    const stream = this.#heardStream()
    if (stream !== null) {
      if (stream.buffered >= STREAM_BUFFER_BYTES) return
      const body = this.#batch(this.#takeToSend())
      stream.send(body)
      this.#host.sent.streamMessages++
      this.counts.onSent(body.length)
      return
    }
    if (this.isUnknown) return
    if (!this.#isHanging) this.#open()
    this.#request(this.#takeToSend())
  }

  /**
   * The stream, unless the peer has long said nothing to what it brings: the wire to a machine that
   * lost its power takes messages for a quarter of an hour, and the machine may be back by then.
   */
  #heardStream(): PeerStream | null {
    const stream = this.#stream
    if (stream === null) return null
    const now = this.#host.clock.now()
    this.#unheardSince ??= now
    if (this.#isWithin(STREAM_SILENCE_MS, this.#unheardSince)) return stream
    this.#stream = null
    this.#brokenAt = now
    this.counts.disconnects++
    stream.close(SILENT)
    return null
  }

  /** Asks the peer to wake up: an empty batch, by the pipeline. */
  ping(): void {
    if (!this.isUnknown && !this.#inFlight && this.#outbox.length === 0) this.#request([])
  }

  /**
   * Asks something beside Raft's messages, by the pipeline; `done` hears the answer, or why there
   * is none.
   */
  ask(ask: PeerBatch, timeoutMs: number, done: (response: PeerResponse | string) => void): void {
    const host = this.#host
    const { id } = this.info
    host.sent.requests++
    const body = PeerBatch.encode({
      ...host.envelope(id),
      ...ask,
      lease: host.leaseMessage(id) ?? null,
    }).finish()
    const onResult = this.#countRequest(body)
    host.transport.request(this.info, body, timeoutMs, (result) => {
      onResult(result)
      done(result.ok ? (peerResponse(result.body) ?? NO_RESPONSE) : result.reason)
    })
  }

  #takeToSend(): Message[] {
    const messages = this.take()
    this.#host.sent.messages += messages.length
    return messages
  }

  #batch(messages: readonly Message[]): Uint8Array {
    const host = this.#host
    const { id } = this.info
    const batch = { ...host.envelope(id), messages: messages.map(messageToWire) }
    return PeerBatch.encode({ ...batch, lease: host.leaseMessage(id) ?? null }).finish()
  }

  #request(messages: readonly Message[]): void {
    const host = this.#host
    this.#inFlight = true
    host.sent.requests++
    const { id } = this.info
    const body = this.#batch(messages)
    const onResult = this.#countRequest(body)
    host.transport.request(this.info, body, PIPELINE_TIMEOUT_MS, (result: TransportResult) => {
      this.#inFlight = false
      host.deliverLater(this)
      onResult(result)
      const response = result.ok ? peerResponse(result.body) : null
      this.#isHanging = response === null
      if (response !== null) host.onResponse(id, response)
      else host.onUnreachable(id)
    })
  }

  /**
   * Counts a request that leaves. The function returned is to be called with the request's result.
   */
  #countRequest(body: Uint8Array): (result: TransportResult) => void {
    const { counts } = this
    const { clock } = this.#host
    counts.onSent(body.length)
    const at = clock.now()
    return (result) => {
      if (result.ok) counts.onResponse(result.body.length, clock.now() - at)
      else counts.onFailure()
    }
  }

  // ---- streams ----

  #open(): void {
    const host = this.#host
    if (this.#isOpening || this.#isWithin(STREAM_RETRY_MS, this.#brokenAt)) return
    this.#isOpening = true
    host.transport.stream(this.info, {
      open: (stream) => {
        this.#isOpening = false
        if (host.isResting) stream.close(ASLEEP)
        else {
          host.streams.add(stream)
          if (this.#stream === null) this.#use(stream)
          else stream.close(REPLACED)
        }
      },
      message: (stream, body) => {
        this.#onHeard(stream, body)
        const batch = peerBatch(body)
        if (batch === null) stream.close(NO_BATCH)
        else host.onBatch(batch)
      },
      close: (stream, reason) => {
        if (this.#isOpening) this.#brokenAt = host.clock.now()
        this.#isOpening = false
        this.#onClose(stream, reason)
      },
    })
  }

  /** Whether it was just now. A clock that is put back must not make that last. */
  #isWithin(ms: number, at: number): boolean {
    return Math.abs(this.#host.clock.now() - at) < ms
  }

  #use(stream: PeerStream): void {
    this.#stream = stream
    this.#streamSince = this.#host.clock.now()
    this.#unheardSince = null
  }

  /**
   * The peer opened a stream. It does so only where it has none: the one that is known here is
   * dead. Or both have just opened one: then both use that of the lower id, so that silence on a
   * stream says that it is dead.
   */
  #onAccepted(stream: PeerStream): void {
    const old = this.#stream
    const isNew = old !== null && this.#isWithin(STREAM_RETRY_MS, this.#streamSince)
    if (isNew && this.#host.id < this.info.id) return
    this.#use(stream)
    old?.close(REPLACED)
  }

  #onHeard(stream: PeerStream, body: Uint8Array): void {
    this.counts.onReceived(body.length)
    if (stream === this.#stream) this.#unheardSince = null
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

  /** Forgets the stream, which the caller closes. */
  forgetStream(): void {
    this.#stream = null
  }

  /**
   * The accepting end of a stream. Its first batch says which peer opened it: `channelOf` finds
   * that peer's channel.
   */
  static accept(
    host: ChannelHost,
    channelOf: (batch: PeerBatch) => Channel | undefined,
  ): StreamEvents {
    let channel: Channel | undefined
    return {
      open: (stream) => {
        host.streams.add(stream)
      },
      message: (stream, body) => {
        const batch = peerBatch(body)
        if (batch === null) {
          stream.close(NO_BATCH)
          return
        }
        if (channel === undefined) {
          channel = channelOf(batch)
          if (channel !== undefined) channel.#onAccepted(stream)
        }
        if (channel !== undefined) channel.#onHeard(stream, body)
        host.onBatch(batch)
      },
      close: (stream, reason) => {
        host.streams.delete(stream)
        if (channel !== undefined) channel.#onClose(stream, reason)
      },
    }
  }
}
