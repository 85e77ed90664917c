/**
 * One client's watch stream. Requests wait in the inbox until the scheduler lets the stream
 * proceed. Responses wait in the outbound queue until `flush` sends them after the turn.
 */

import { compareBytes } from '../../base/bytes.ts'
import { closeCode, closeReason, grpcText, streamError } from '../../base/status.ts'
import { Errors, EtcdError } from '../../errors/index.ts'
import {
  decodeWatchRequest,
  type Encoded,
  encodeWatchResponse,
  NO_WATCH_ID,
  type WatchEncoding,
  type WatchFields,
} from '../../etcd/watch.ts'
import {
  MAX_WATCH_KEY_BYTES,
  MAX_WATCHES_PER_STREAM,
  TOKEN_WAIT_MS,
  WATCH_OVERHEAD_BYTES,
  WATCH_STREAM_BYTES,
} from '../../limits.ts'
import {
  Watcher,
  type WatchHub,
  type WatchOutlet,
  type WatchResponse,
  type WatchSpec,
} from '../../mvcc/index.ts'
import type { ClientSocket } from '../../ports.ts'
import { type Revision, revision } from '../../types.ts'
import type { Credentials } from '../access/access.ts'
import { WatchInbox } from './inbox.ts'
import type { Charge } from './memory.ts'
import { Outbound, type OutboundEnvironment } from './outbound.ts'
import { GatheredResponse } from './response.ts'
import { StreamProgress } from './stream-progress.ts'
import type { LoadedStream, StreamRecord } from './stream-record.ts'

/** What a stream needs from the member's `Watches`. */
export interface StreamParent extends OutboundEnvironment {
  readonly hub: WatchHub
  /** Whether this turn has reached its limit of queued bytes. */
  readonly isTurnFull: boolean
  /** Returns the encoded header of a response at this revision. */
  header(encoding: WatchEncoding, revision: Revision): Encoded
  /** Marks the stream to be saved at the end of this turn and flushed after it. */
  touch(stream: WatchStream): void
  /** Returns the error that currently prevents creating watches, or null. */
  unavailable(): EtcdError | null
  /** Whether the member must catch up before it can process requests with these credentials. */
  mustWait(credentials: Credentials): boolean
  /** Records the stream's user, or throws an EtcdError if it may not watch these keys. */
  permit(record: StreamRecord, key: Uint8Array, rangeEnd: Uint8Array): void
  onQueued(bytes: number): void
  onSent(responses: number, bytes: number): void
  /** Returns when the first progress notification of a stream is due. */
  nextReport(): number
}

const ENDED = new Uint8Array(0)
/** Keys and tokens exist up to three times: as received, in the index and in the attachment. */
const COPIES = 3
/** Parsing this many bytes counts as much work as one request. */
const BYTES_PER_REQUEST = 1024

export class WatchStream implements WatchOutlet {
  readonly socket: ClientSocket
  readonly record: StreamRecord
  readonly outbound: Outbound
  readonly progress: StreamProgress
  readonly #parent: StreamParent
  readonly #inbox: WatchInbox
  /** The memory of the stream, its watches and its inbox. */
  readonly #charge: Charge
  /**
   * The watches by ID. As in etcd, a watch that was ended by a compaction stays here until the
   * client cancels it.
   */
  readonly #watches = new Map<bigint, Watcher>()
  /** Watchers whose position has changed in this turn. */
  readonly #moved = new Set<Watcher>()
  #nextId = 0n
  #keyBytes = 0
  /** The client has sent invalid JSON, so all its further messages are ignored. */
  #isUnreadable = false
  #error: EtcdError | null = null
  #sent = 0
  progressAt: number

  constructor(
    socket: ClientSocket,
    record: StreamRecord,
    parent: StreamParent,
    progressAt: number,
  ) {
    this.socket = socket
    this.record = record
    this.outbound = new Outbound(socket, record.identity, parent)
    this.progress = new StreamProgress(parent.hub, (id) => this.#notify({ id }))
    this.#parent = parent
    this.#inbox = new WatchInbox(record.identity.encoding)
    this.#charge = parent.memory.open(record.identity.accountName, 'state')
    this.progressAt = progressAt
  }

  /** Resumes a stream from an earlier incarnation. */
  static resume(socket: ClientSocket, loaded: LoadedStream, parent: StreamParent): WatchStream {
    const { numbers } = loaded
    const stream = new WatchStream(socket, loaded.record, parent, numbers.progressAt)
    stream.#nextId = loaded.nextId
    stream.#sent = numbers.sent
    stream.outbound.resume(numbers.sentBytes, numbers.acknowledgedBytes)
    for (const { spec, gone, next } of loaded.positions) {
      const watcher = stream.#addWatcher(spec)
      if (!gone)
        parent.hub.resume(
          watcher,
          revision(next > 0 ? next : Math.max(numbers.sent + 1, spec.startRevision)),
        )
      stream.progress.add(watcher, Math.max(numbers.resumeFloor, spec.startRevision))
    }
    stream.progress.onCompaction(numbers.resumeFloor)
    return stream
  }

  /**
   * Whether the stream has failed. If so, its error has already been sent or will be sent after
   * this turn.
   */
  get ended(): boolean {
    return this.#error !== null
  }

  /** The revision in the socket's attachment. */
  get attached(): number {
    return this.#sent
  }

  /** Whether the stream holds input that a restart would lose. */
  get holdsMessages(): boolean {
    return this.#inbox.bytes > 0
  }

  // ---- scheduling ----

  get hasWork(): boolean {
    return this.holdsMessages || this.#parent.hub.waitsFor(this) || this.progress.isDue
  }

  /** Whether `proceed` would achieve anything now. */
  canProceed(): boolean {
    return this.#canRead() || this.#canResume() || this.#canReport() || this.#timeout() !== null
  }

  /**
   * Processes about `allowance` requests and notifications, and resumes stalled watchers. Returns
   * the amount of work done, in the same unit as `allowance`.
   */
  proceed(allowance: number): number {
    this.#parent.touch(this)
    let work = 1
    if (this.#canRead()) work += this.#read(allowance)
    for (; work < allowance && this.#canReport(); work++) this.progress.reportStale()
    // Process waiting requests first, or a busy watch could keep the window full and never be
    // canceled.
    if (!this.#canRead() && this.#canResume()) work += this.#parent.hub.drained(this)
    const timeout = this.#timeout()
    if (timeout !== null) this.fail(timeout)
    return work
  }

  #canRead(): boolean {
    const { oldestAt } = this.#inbox
    if (oldestAt === null || !this.outbound.canRespond()) return false
    const parent = this.#parent
    const { credentials } = this.record.identity
    return !parent.mustWait(credentials) || parent.clock.now() >= oldestAt + TOKEN_WAIT_MS
  }

  #canResume(): boolean {
    return this.#parent.hub.waitsFor(this) && this.outbound.canResume()
  }

  #canReport(): boolean {
    return this.progress.isDue && this.outbound.canRespond()
  }

  #timeout(): EtcdError | null {
    return this.#inbox.timeout(this.#parent.clock.now()) ?? this.outbound.stallError()
  }

  // ---- requests ----

  onMessage(data: Encoded): void {
    if (this.#isUnreadable) return
    this.#parent.touch(this)
    try {
      this.#inbox.add(data, this.#parent.clock.now())
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.fail(e)
    }
  }

  #read(allowance: number): number {
    const inbox = this.#inbox
    let work = 0
    try {
      // Exclude the last step from the count, so that a message with a single large request is
      // finished in one turn.
      for (let last = 0; work - last < allowance; work += last) {
        if (inbox.oldestAt === null || !this.outbound.canRespond()) break
        const { bytes } = inbox
        const request = inbox.next()
        if (request === null) last = Math.max(0, bytes - inbox.bytes) / BYTES_PER_REQUEST
        else {
          last = 1 + request.length / BYTES_PER_REQUEST
          this.#handle(request)
        }
      }
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      // etcd's JSON gateway stops reading after an invalid request, but its watches continue.
      inbox.clear()
      if (this.#watches.size === 0 || this.record.identity.encoding === 'protobuf') this.fail(e)
      else this.#isUnreadable = true
    }
    return work
  }

  #handle(message: Uint8Array): void {
    const request = decodeWatchRequest(message)
    if (request.kind === 'create') this.#create(request.spec)
    else if (request.kind === 'cancel') this.#cancel(request.id)
    else if (request.kind === 'progress' && this.#watches.size > 0) this.progress.respond()
  }

  #create(spec: WatchSpec): void {
    const unavailable = this.#parent.unavailable()
    if (unavailable !== null) {
      this.fail(unavailable)
      return
    }
    const cancelReason =
      this.#authorize(spec) ?? validate(spec, this.#watches) ?? this.#reserve(spec)
    if (cancelReason !== null) {
      this.#notify({ id: NO_WATCH_ID, created: true, canceled: true, cancelReason })
      return
    }
    // Skip notifications that became due while no watch had requested them.
    if (spec.progressNotify && this.progressAt <= this.#parent.clock.now())
      this.progressAt = this.#parent.nextReport()
    const watcher = this.#addWatcher(spec.id === 0n ? { ...spec, id: this.#pickId() } : spec)
    this.#notify({ id: watcher.spec.id, created: true })
    this.#parent.hub.add(watcher)
    this.progress.add(watcher, watcher.next)
  }

  /**
   * Checks that the user may create the watch. Like `validate` and `#reserve`, it returns etcd's
   * `cancel_reason` on failure and null on success.
   */
  #authorize({ key, rangeEnd }: WatchSpec): string | null {
    try {
      this.#parent.permit(this.record, key, rangeEnd)
      return null
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return grpcText(e)
    }
  }

  #reserve({ key, rangeEnd }: WatchSpec): string | null {
    const keyBytes = key.length + rangeEnd.length
    const fits =
      this.#watches.size < MAX_WATCHES_PER_STREAM &&
      this.#keyBytes + keyBytes <= MAX_WATCH_KEY_BYTES &&
      this.#charge.trySet(this.#stateBytes + WATCH_OVERHEAD_BYTES + COPIES * keyBytes)
    return fits ? null : Errors.etcdTooManyRequests().message
  }

  /** An estimate of the memory that the stream uses, apart from its output. */
  get #stateBytes(): number {
    const { credentials, accountName } = this.record.identity
    const variable = this.#keyBytes + (credentials.token?.length ?? 0) + accountName.length
    const overhead = WATCH_STREAM_BYTES + this.#watches.size * WATCH_OVERHEAD_BYTES
    return overhead + COPIES * variable + this.#inbox.bytes
  }

  /** As in etcd, automatic IDs count up from 0 and skip those in use. */
  #pickId(): bigint {
    while (this.#watches.has(this.#nextId)) this.#nextId++
    return this.#nextId++
  }

  #addWatcher(spec: WatchSpec): Watcher {
    const watcher = new Watcher(spec, this)
    this.#watches.set(spec.id, watcher)
    this.#keyBytes += spec.key.length + spec.rangeEnd.length
    return watcher
  }

  /** Cancels the watches that are no longer permitted after an auth change. */
  review(denied: (key: Uint8Array, rangeEnd: Uint8Array) => EtcdError | null): void {
    for (const [id, { spec }] of this.#watches) {
      const error = denied(spec.key, spec.rangeEnd)
      if (error !== null) this.#cancel(id, grpcText(error))
    }
  }

  #cancel(id: bigint, cancelReason = ''): void {
    const watcher = this.#watches.get(id)
    if (watcher === undefined) return
    this.#remove(watcher)
    this.#keyBytes -= watcher.spec.key.length + watcher.spec.rangeEnd.length
    this.record.delete(id)
    if (!this.#parent.hub.waitsFor(this)) this.outbound.stopWaitingForMemory()
    this.#notify({ id, canceled: true, cancelReason })
  }

  #remove(watcher: Watcher): void {
    this.#parent.hub.remove(watcher)
    this.#watches.delete(watcher.spec.id)
    this.#moved.delete(watcher)
    this.progress.delete(watcher)
  }

  /** Sends the periodic progress notifications. */
  report(): void {
    this.progress.reportQuiet()
    this.#parent.touch(this)
  }

  // ---- events: the hub calls these (WatchOutlet) ----

  get full(): boolean {
    const parent = this.#parent
    return parent.isTurnFull || this.outbound.exceedsWindow(parent.hub.waitsFor(this) ? 0.5 : 1)
  }

  respond({ spec }: Watcher): WatchResponse {
    const limit = this.#parent.memory.revisionLimit(spec.fragment)
    return new GatheredResponse(spec, this.record.identity.encoding, limit, this.outbound)
  }

  send(watcher: Watcher, response: WatchResponse, revision: Revision): void {
    const { spec } = watcher
    const fragments = response.finish()
    for (const events of fragments)
      this.#queueResponse(revision, { id: spec.id, fragment: events !== fragments.at(-1) }, events)
    this.progress.onEvents(watcher, response.last)
  }

  overflowed({ spec }: Watcher): void {
    const limit = this.#parent.memory.revisionLimit(spec.fragment)
    this.fail(Errors.watchResponseTooLarge(spec.id, limit, limit < this.#parent.memory.largest))
  }

  compacted(watcher: Watcher, compactRevision: Revision): void {
    this.moved(watcher)
    this.#queueResponse(revision(0), { id: watcher.spec.id, canceled: true, compactRevision })
  }

  moved(watcher: Watcher): void {
    this.#moved.add(watcher)
    this.progress.onMoved(watcher)
    this.#parent.touch(this)
  }

  // ---- output ----

  /** Queues a response without events, at the current revision. */
  #notify(fields: WatchFields): void {
    this.#queueResponse(this.#parent.hub.syncedRevision, fields)
  }

  #queueResponse(at: Revision, fields: WatchFields, events: readonly Encoded[] = []): void {
    const header = this.#parent.header(this.record.identity.encoding, at)
    this.#queue(encodeWatchResponse(header, fields, events))
  }

  #queue(message: Encoded): void {
    if (this.ended) return
    this.outbound.add(message)
    this.#parent.onQueued(message.length)
    this.#parent.touch(this)
  }

  /** Ends the stream with an error, which is sent as JSON text in either encoding. */
  fail(error: EtcdError): void {
    if (this.ended) return
    this.#queue(streamError(error).trimEnd())
    this.#error = error
    this.end()
  }

  /** Removes the stream's watches from the hub and releases its memory. */
  end(): void {
    for (const watcher of this.#watches.values()) this.#remove(watcher)
    this.#inbox.clear()
    this.releaseMemory()
  }

  releaseMemory(): void {
    this.#charge.set(0)
    this.outbound.close()
  }

  // ---- the end of a turn ----

  /**
   * Charges the memory that the stream retains after this turn. Fails the stream if that is over
   * budget.
   */
  chargeMemory(): void {
    if (!this.ended && !this.#charge.trySet(this.#stateBytes)) this.fail(Errors.tooManyRequests())
  }

  /** Saves the positions of the watchers, in the turn's transaction. */
  save(): void {
    for (const watcher of this.#moved) {
      const { spec, state } = watcher
      const next = state === 'synced' || state === 'gone' ? 0 : this.#parent.hub.nextOf(watcher)
      this.record.set({ spec, gone: state === 'gone', next })
    }
    this.#moved.clear()
    this.record.save(this.#nextId)
  }

  /** Sends the queued responses and updates the attachment to match. Called after the turn. */
  flush(): void {
    const { responses, bytes } = this.outbound.flush()
    this.#parent.onSent(responses, bytes)
    if (this.#error === null) this.attach()
    else {
      this.releaseMemory()
      this.socket.attach(ENDED)
      this.socket.close(closeCode(this.#error), closeReason(this.#error))
    }
  }

  /** Updates the socket's attachment. Call it only between turns, when everything is saved. */
  attach(): void {
    this.#sent = this.#parent.hub.syncedRevision
    const { sentBytes, acknowledgedBytes } = this.outbound
    const numbers = {
      sent: this.#sent,
      progressAt: this.progressAt,
      sentBytes,
      acknowledgedBytes,
      resumeFloor: this.progress.resumeFloor,
    }
    this.socket.attach(this.record.attachment(numbers))
  }
}

function validate(spec: WatchSpec, existing: ReadonlyMap<bigint, Watcher>): string | null {
  const { id, key, rangeEnd } = spec
  if (spec.startRevision < 0) return Errors.compacted().message
  const isOpenEnded = rangeEnd.length === 1 && rangeEnd[0] === 0
  if (rangeEnd.length > 0 && !isOpenEnded && compareBytes(key, rangeEnd) >= 0)
    return 'mvcc: watcher range is empty'
  if (existing.has(id) && id !== 0n) return 'mvcc: duplicate watch ID provided on the WatchStream'
  return null
}
