/**
 * All watch streams of one member. Sockets stay open while the member hibernates, so the next
 * incarnation restores each stream from its socket's attachment.
 */

import { accountNameOf, readOnlyAccountName, userOfAccount } from '../../base/accounts.ts'
import { isApiKey } from '../../base/api-key.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import type { Header } from '../../etcd/convert.ts'
import { type Encoded, encodeWatchHeader, type WatchEncoding } from '../../etcd/watch.ts'
import { WATCH_NO_LEADER_TICKS, WATCH_TURN_BYTES } from '../../limits.ts'
import { type Store, WatchHub } from '../../mvcc/index.ts'
import type { ClientSocket, Clock, MemberMemory, Sockets, Sql } from '../../ports.ts'
import type { AuthRevision, Revision, Term } from '../../types.ts'
import type { Access, Credentials } from '../access/access.ts'
import type { BusyReason, WakeReason } from '../turn/awake-reason.ts'
import type { Part } from '../turn/part.ts'
import { WatchMemory } from './memory.ts'
import { ProgressReports, type ReportsEnvironment } from './progress-reports.ts'
import { ScanPace } from './scan-pace.ts'
import { Scheduler } from './scheduler.ts'
import { type StreamParent, WatchStream } from './stream.ts'
import { isStream, loadRows, StreamRecord } from './stream-record.ts'

/** The options with which a client opens a stream. */
export interface WatchOptions {
  /** etcd's `hasleader`: the stream is rejected or ended while no leader is known. */
  readonly requireLeader: boolean
  readonly encoding: WatchEncoding
  /**
   * True if the other end of the socket is the edge. The edge acknowledges data by sending a text
   * message with the total number of bytes that its reader has consumed, in decimal.
   */
  readonly acks: boolean
  /** The client's credentials, if any. */
  readonly credentials?: Credentials
  /** The client's network, if it is known. It is charged if the client has no user. */
  readonly network?: string | null
  /** Whether the client is a read-only binding, which has its own account. */
  readonly readOnly?: boolean
}

/**
 * The parts of the member that watches depend on. The member must call `onDeadline` at the time set
 * by `setDeadline`.
 */
export interface WatchesEnvironment extends ReportsEnvironment {
  readonly access: Pick<
    Access,
    'admit' | 'isBehind' | 'recheckStream' | 'userToCharge' | 'requireWatch' | 'recheckWatch'
  >
  readonly store: Store
  readonly sql: Sql
  readonly sockets: Sockets
  readonly memory: MemberMemory
  header(at: Revision): Header
  readonly hasLeader: boolean
  /**
   * Whether the member has applied everything that it ever exposed to a client (Engine.isCurrent).
   */
  readonly isCurrent: boolean
  /** Runs a turn, which calls `endTurn`. */
  turn(): void
}

/**
 * Manages the member's watch streams. Call `flush`, `beforeSleep`, `onAcknowledgement` and `stop`
 * between turns. All other methods must be called in a turn.
 */
export class Watches implements Part, StreamParent {
  readonly hub: WatchHub
  readonly memory: WatchMemory
  readonly clock: Clock
  /** Totals of this incarnation, for metrics. */
  readonly counts = { opened: 0, received: 0, sent: 0, sentBytes: 0 }
  readonly #env: WatchesEnvironment
  readonly #streams = new Map<ClientSocket, WatchStream>()
  /** Streams that must be saved and flushed at the end of this turn. */
  #touched = new Set<WatchStream>()
  /** Includes every stream with sent data that its reader has not consumed yet. */
  readonly #sending = new Set<WatchStream>()
  readonly #scheduler: Scheduler
  readonly #scanPace: ScanPace
  readonly #reports: ProgressReports
  /** Bytes queued for all streams in this turn. */
  #turnBytes = 0
  /** The latest compaction that the streams were checked against in this incarnation. */
  #compactRevision = 0
  #ticksWithoutLeader = 0
  /**
   * The auth state when watch permissions were last checked. It starts as null so that they are
   * checked once after every restart.
   */
  #auth: { readonly enabled: boolean; readonly revision: AuthRevision } | null = null
  /** The last header in each encoding. */
  readonly #headers = new Map<WatchEncoding, { at: Revision; term: Term; data: Encoded }>()

  constructor(env: WatchesEnvironment) {
    this.#env = env
    this.clock = env.clock
    this.memory = new WatchMemory(env.memory)
    this.hub = new WatchHub(
      env.store,
      () => !env.store.restoring && env.isCurrent,
      () => env.clock.now(),
    )
    const turn = (): void => env.turn()
    this.#scheduler = new Scheduler(env.clock, turn)
    this.#scanPace = new ScanPace(this.hub, env.store, env.clock, turn)
    this.#reports = new ProgressReports(env)
  }

  /** Restores the streams of an earlier incarnation, in the first turn of this one. */
  wake(): void {
    const { sql, sockets } = this.#env
    const attachments = new Map<ClientSocket, Uint8Array>()
    for (const socket of sockets.open()) {
      const { attachment } = socket
      if (isStream(attachment)) attachments.set(socket, attachment)
      else socket.close(1011, 'not a watch stream')
    }
    const rows = loadRows(sql, attachments.values())
    for (const [socket, attachment] of attachments) {
      const stream = WatchStream.resume(socket, StreamRecord.load(sql, attachment, rows), this)
      this.#streams.set(socket, stream)
      this.touch(stream)
    }
  }

  /** The member stays awake while a watcher is behind, or while input or output is pending. */
  busyReason(): BusyReason | null {
    if (this.hub.behind || this.#touched.size > 0 || this.#scheduler.hasReady) return 'watches'
    for (const stream of this.#sending) {
      if (stream.outbound.buffered > 0) return 'watches'
      stream.outbound.observe()
      this.#sending.delete(stream)
    }
    return null
  }

  /** A blocked stream wakes the member. Bytes that are merely in transit do not. */
  wakeReason(): WakeReason | null {
    return this.#scheduler.hasBlocked ? 'watchLag' : null
  }

  /**
   * Whether evicting the member would lose requests. While this is true, a pending timer prevents
   * eviction.
   */
  get holdsMessages(): boolean {
    return [...this.#streams.values()].some((stream) => stream.holdsMessages)
  }

  /** Bytes that were sent and that readers have not consumed. */
  get buffered(): number {
    return [...this.#sending].reduce((sum, stream) => sum + stream.outbound.buffered, 0)
  }

  /** The number of open streams. */
  get size(): number {
    return this.#streams.size
  }

  // ---- StreamParent ----

  get isTurnFull(): boolean {
    return this.#turnBytes > WATCH_TURN_BYTES
  }

  header(encoding: WatchEncoding, at: Revision): Encoded {
    const header = this.#env.header(at)
    const last = this.#headers.get(encoding)
    if (last?.at === at && last.term === header.raftTerm) return last.data
    const data = encodeWatchHeader(encoding, header)
    this.#headers.set(encoding, { at, term: header.raftTerm, data })
    return data
  }

  touch(stream: WatchStream): void {
    this.#touched.add(stream)
  }

  unavailable(): EtcdError | null {
    if (this.#env.store.restoring) return restoringError()
    return this.#env.isCurrent ? null : Errors.catchingUp()
  }

  /**
   * Reports whether requests must wait, either because the token is newer than this member's state
   * or because the member is still catching up after a restart.
   */
  mustWait(credentials: Credentials): boolean {
    const { access, store, isCurrent } = this.#env
    return access.isBehind(credentials) || !(store.restoring || isCurrent)
  }

  permit(record: StreamRecord, key: Uint8Array, rangeEnd: Uint8Array): void {
    const { access, store } = this.#env
    const user = access.requireWatch(record.identity.credentials, key, rangeEnd)
    record.setUser(user, store.appliedIndex)
  }

  onQueued(bytes: number): void {
    this.#turnBytes += bytes
  }

  onSent(responses: number, bytes: number): void {
    this.counts.sent += responses
    this.counts.sentBytes += bytes
  }

  nextReport(): number {
    return this.#reports.nextDue()
  }

  // ---- socket events ----

  open(socket: ClientSocket, options: WatchOptions): void {
    const { requireLeader, encoding, acks, credentials = {} } = options
    const { sql, random, access } = this.#env
    const user = access.userToCharge(credentials)
    const accountName = user === '' ? (options.network ?? '') : accountNameOf(user)
    const identity = {
      id: random.bytes(8),
      requireLeader,
      encoding,
      acks,
      credentials,
      accountName: options.readOnly ? readOnlyAccountName(accountName) : accountName,
    }
    const stream = new WatchStream(socket, new StreamRecord(sql, identity), this, this.nextReport())
    this.#streams.set(socket, stream)
    stream.progress.onCompaction(this.#compactRevision)
    this.counts.opened++
    this.touch(stream)
    const error =
      requireLeader && !this.#env.hasLeader ? Errors.noLeader() : this.#admit(credentials)
    if (error !== null) stream.fail(error)
  }

  #admit(credentials: Credentials): EtcdError | null {
    if (this.#env.store.restoring) return restoringError()
    // The edge has had the key admitted, but perhaps by another member.
    if (isApiKey(credentials.token) && this.#env.access.isBehind(credentials))
      return Errors.catchingUp()
    try {
      this.#env.access.admit(credentials)
      return null
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return e
    }
  }

  /** Queues a message. `endTurn` processes its requests, starting in this turn if it can. */
  onMessage(socket: ClientSocket, data: Encoded): void {
    const stream = this.#streams.get(socket)
    if (stream === undefined || stream.ended) return
    this.counts.received++
    stream.onMessage(data)
    this.#scheduler.update(stream)
  }

  /**
   * Handles the message if it is an acknowledgment, and returns true in that case. `turn` is called
   * only if the acknowledgment unblocks the stream, which most do not.
   */
  onAcknowledgement(socket: ClientSocket, data: Encoded, turn: () => void): boolean {
    const stream = this.#streams.get(socket)
    if (stream === undefined || !stream.record.identity.acks) return false
    if (typeof data !== 'string' || !/^\d{1,16}$/.test(data)) return false
    stream.outbound.acknowledge(Number(data))
    if (this.#scheduler.update(stream)) turn()
    else if (stream.outbound.buffered === 0 && !this.#touched.has(stream)) stream.attach()
    return true
  }

  onClose(socket: ClientSocket): void {
    const stream = this.#streams.get(socket)
    if (stream === undefined) return
    stream.end()
    this.#forget(stream)
    this.#touched.delete(stream)
  }

  #forget(stream: WatchStream): void {
    this.#streams.delete(stream.socket)
    this.#sending.delete(stream)
    this.#scheduler.delete(stream)
    stream.record.deleteRows()
  }

  // ---- per-turn processing ----

  /**
   * Processes requests and serves watchers that are behind, at the end of the turn's transaction.
   * Returns whether another turn should follow at once.
   */
  endTurn(): boolean {
    const { store } = this.#env
    this.hub.followStore()
    // Check permissions first, so that a watcher is not sent events that were written after it lost
    // access.
    if (!store.restoring) this.#reviewAuth()
    this.#followCompaction()
    this.#scheduler.run()
    const isScanning = this.#scanPace.run()
    // Poll after the scan. This way, the watchers are already synced when a progress request that
    // was delayed by a restart is processed.
    this.#scheduler.poll()
    for (const stream of this.#touched) {
      stream.chargeMemory()
      if (stream.ended) this.#forget(stream)
      else {
        stream.save()
        this.#reports.expect(stream)
        this.#scheduler.update(stream)
      }
    }
    return isScanning || this.#scheduler.hasReady
  }

  /**
   * After a compaction, keeps idle watches from resuming below the compacted revision. Every stream
   * is saved in case the member restarts, and reports progress in case the client reconnects.
   */
  #followCompaction(): void {
    // While the store is unreadable, its compacted revision can be ahead of the hub.
    const compactRevision = Math.min(this.#env.store.compactRevision, this.hub.syncedRevision)
    if (compactRevision <= this.#compactRevision) return
    this.#compactRevision = compactRevision
    for (const stream of this.#streams.values()) {
      stream.progress.onCompaction(compactRevision)
      this.#scheduler.update(stream)
      this.touch(stream)
    }
  }

  /**
   * After an auth change, cancels the watches that their users are no longer permitted to have, and
   * ends the streams of deleted users and revoked credentials.
   */
  #reviewAuth(): void {
    const { store, access } = this.#env
    const { enabled, revision } = store.auth
    if (this.#auth !== null && this.#auth.enabled === enabled && this.#auth.revision === revision)
      return
    this.#auth = { enabled, revision }
    for (const stream of this.#streams.values()) {
      stream.review((key, rangeEnd) => access.recheckWatch(stream.record.user, key, rangeEnd))
      const { identity, user, authorizedAt } = stream.record
      const name = user || userOfAccount(identity.accountName)
      const error = access.recheckStream(identity.credentials, name, authorizedAt)
      if (error !== null) stream.fail(error)
    }
  }

  /** Sends what the turn has queued. */
  flush(): void {
    this.#turnBytes = 0
    if (this.#touched.size === 0) return
    const touched = this.#touched
    this.#touched = new Set()
    for (const stream of touched) {
      stream.flush()
      if (!stream.ended && stream.outbound.buffered > 0) this.#sending.add(stream)
    }
  }

  /** Ends streams whose reader has stalled, or that require a leader while none is known. */
  tick(now: number): void {
    for (const stream of this.#sending) {
      const error = stream.outbound.stallError()
      if (error !== null) stream.fail(error)
      else if (stream.outbound.buffered === 0) this.#sending.delete(stream)
    }
    this.#ticksWithoutLeader = this.#env.hasLeader ? 0 : this.#ticksWithoutLeader + 1
    if (this.#ticksWithoutLeader >= WATCH_NO_LEADER_TICKS) {
      for (const stream of this.#streams.values())
        if (stream.record.identity.requireLeader) stream.fail(Errors.noLeader())
    }
    this.onDeadline(now)
  }

  /** Sends the progress notifications that are due. */
  onDeadline(now: number): void {
    this.#reports.send(this.#streams.values(), now)
  }

  // ---- sleep and shutdown ----

  /** Brings every attachment up to the current revision, because hibernation may follow. */
  beforeSleep(): void {
    for (const stream of this.#streams.values())
      if (stream.attached !== this.hub.syncedRevision) stream.attach()
  }

  /** Releases all streams when the incarnation ends. The platform closes the sockets. */
  stop(): void {
    for (const stream of this.#streams.values()) {
      stream.releaseMemory()
      this.#scheduler.delete(stream)
    }
    this.#streams.clear()
    this.#touched.clear()
    this.#sending.clear()
  }
}

function restoringError(): EtcdError {
  return new EtcdError(Code.Unavailable, 'quorate: this member is being restored from a snapshot')
}
