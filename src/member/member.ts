/**
 * The entry point for everything that reaches a member: calls, peer requests, streams and the
 * alarm.
 *
 * Each event is handled in one turn: a synchronous transaction that steps the Raft core and writes
 * all resulting changes. Outgoing messages are sent after it commits. If a turn throws, the member
 * aborts, which discards its in-memory state together with the uncommitted writes.
 */

import { EMPTY } from '../base/bytes.ts'
import { invariant } from '../base/invariant.ts'
import { Errors, type EtcdError, UNINITIALIZED } from '../errors/index.ts'
import { hasObsoleteTables } from '../mvcc/index.ts'
import type {
  Account,
  ClientSocket,
  MemberMemory,
  PeerStream,
  Ports,
  StreamEvents,
} from '../ports.ts'
import { quorate } from '../proto/generated/member.js'
import { toU64 } from '../proto/int64.ts'
import { type LogIndex, memberId, type Term } from '../types.ts'
import { CallDispatcher } from './api/dispatch.ts'
import { RESTART_REASON, requestsRestart } from './api/status.ts'
import { recordAbort } from './apply/safe-mode.ts'
import { Bootstrap } from './bootstrap/bootstrap.ts'
import { forceNewCluster, prepareRecovery, recoveredToWire } from './bootstrap/force-new-cluster.ts'
import {
  RemovedMember,
  writeDeletion,
  writeDeparture,
  writePin,
  writeTombstone,
} from './bootstrap/removed-member.ts'
import { replaceStep } from './bootstrap/replacement.ts'
import { Engine } from './engine/engine.ts'
import { withDefaults } from './engine/options.ts'
import { proposeAndApply, resume, serveAndSchedule } from './engine/turn-order.ts'
import { type Inspection, inspect } from './inspection.ts'
import { OpenCalls } from './open-calls.ts'
import { handlePeerRequest, type PeerRequestHost } from './peer-requests.ts'
import {
  type ActiveState,
  type MemberConfig,
  type MemberState,
  membersVersionOf,
  rejectionOf,
  unavailableError,
  unsupportedState,
  watchRejectionOf,
} from './state.ts'
import {
  isUninitialized,
  loadRemovedMember,
  NewerDataError,
  ObsoleteDataError,
} from './storage/member-table.ts'
import { decodePeerBatch, PeerResponse, WIRE_VERSION } from './storage/peer-codec.ts'
import type { RemovalReason } from './storage/removal.ts'
import { withLogContext } from './turn/logger.ts'
import { type CallResponse, errorResponse, type Reply, replyOnError } from './turn/reply.ts'
import { Turn } from './turn/turn.ts'
import { closeAllWithError, closeWithError } from './watch/closing.ts'
import type { WatchOptions } from './watch/streams.ts'

const Method = quorate.member.Method
type Call = quorate.member.ICall

const INITIAL_STATE: MemberState = { kind: 'uninitialized' }

/**
 * The alarm interval of a retired member, in milliseconds. The member keeps its alarm set so that,
 * once suitable code is deployed, the object wakes up and runs any overdue work.
 */
const RETIRED_ALARM_MS = 60_000

/** Returns what the object's storage holds. @throws ObsoleteDataError, NewerDataError */
function loadStored(sql: Ports['sql']): 'nothing' | 'member' | quorate.member.IRemovedMember {
  if (!isUninitialized(sql)) return loadRemovedMember(sql) ?? 'member'
  // An unfinished restore leaves a store, but no member.
  if (hasObsoleteTables(sql)) throw new ObsoleteDataError()
  return 'nothing'
}

function onAlarm(state: MemberState, { alarm, clock }: Ports, bootstrap: Bootstrap): void {
  if (state.kind === 'active') state.engine.alarm()
  else if (state.kind === 'removed') state.removed.alarm()
  else if (state.kind === 'retired') alarm.set(clock.now() + RETIRED_ALARM_MS)
  else if (state.kind === 'uninitialized') bootstrap.alarm()
}

/** One incarnation of a member. Tracks its lifecycle state and runs each event as a turn. */
export class Member {
  readonly #ports: Ports
  readonly #config: MemberConfig
  /** The highest format that this version supports. */
  readonly #maxFormat: number
  readonly #bootstrap: Bootstrap
  readonly #turn: Turn
  #state: MemberState = INITIAL_STATE
  /** Set after a turn has thrown. The in-memory state is then invalid. */
  #ended = false
  readonly #openCalls: OpenCalls

  constructor(ports: Ports, config: MemberConfig) {
    this.#config = config
    this.#maxFormat = withDefaults(config).maxFormat
    this.#turn = new Turn(ports.sql, {
      finishTurn: () => this.#finishTurn(),
      onFailed: (e) => this.end(recordAbort(e, ports.crashes, this.engine?.safeMode)),
      onTransactionDone: () => this.#onTransactionDone(),
      onFlushed: () => this.#onFlushed(),
    })
    this.#openCalls = new OpenCalls(this.#turn, ports.memory)
    this.#ports = { ...ports, host: withLogContext(ports.host, () => this.#logContext()) }
    const self = this
    this.#bootstrap = new Bootstrap(this.#ports, config, this.#maxFormat, {
      get engine() {
        return self.engine
      },
      get removalError() {
        return self.#state.kind === 'removed' ? self.#state.removed.error : null
      },
      turn: (fn) => this.#run(fn),
      startEngine: () => this.#openEngine(),
      pin: (jurisdiction) => this.#becomeTombstone(() => writePin(this.#ports, jurisdiction)),
    })
    this.#openStored()
  }

  #openStored(): void {
    try {
      const stored = loadStored(this.#ports.sql)
      if (stored === 'member') this.#openEngine()
      else if (stored !== 'nothing') this.#becomeRemoved(stored)
    } catch (e) {
      this.#retire(e)
      return
    }
    const { engine } = this
    if (engine !== null) this.#run(() => resume(engine))
    const rejection = this.#state.kind === 'removed' ? null : this.watchRejection
    if (rejection !== null) closeAllWithError(this.#ports.sockets, rejection)
  }

  #logContext(): { readonly term: Term; readonly index: LogIndex } | null {
    return this.engine && { term: this.engine.term, index: this.engine.store.appliedIndex }
  }

  /** Adds the edge's counters to `/metrics`. It changes no other state, so it needs no turn. */
  onEdgeCounts(counts: readonly quorate.member.IEdgeCount[], limited: number): void {
    this.engine?.counters.countAtEdge(counts, limited)
  }

  get memory(): MemberMemory {
    return this.#ports.memory
  }

  get #active(): ActiveState | null {
    return this.#state.kind === 'active' ? this.#state : null
  }

  /** The engine, or null if the object is not an active member. */
  get engine(): Engine | null {
    return this.#active?.engine ?? null
  }

  /** Whether this incarnation has aborted. If so, the caller must discard this object. */
  get ended(): boolean {
    return this.#ended
  }

  #openEngine(): void {
    const engine: Engine = new Engine(
      this.#ports,
      {
        turn: (fn) => {
          // Ignore late events from an engine that has since been removed or replaced by a
          // recovery.
          if (this.engine === engine) this.#run(fn)
        },
        onUninitializedPeer: (peer, known) => this.#bootstrap.onUninitializedPeer(peer, known),
        onRemoved: (reason) => this.#onRemoved(reason),
      },
      this.#config,
    )
    const calls = new CallDispatcher(engine, this.#ports)
    this.#state = { kind: 'active', engine, calls, ending: null }
  }

  // ---- turns ----

  #run<T>(fn: () => T): T {
    this.#assertNotEnded()
    return this.#turn.run(fn)
  }

  #assertNotEnded(): void {
    if (this.#ended) throw new Error('quorate: the member has aborted and is restarting')
  }

  #finishTurn(): void {
    const active = this.#active
    if (active === null) return
    const { engine, calls } = active
    const wasInSafeMode = engine.safeMode.isActive
    calls.respond(proposeAndApply(engine))
    serveAndSchedule(engine, this.#ports.clock.now())
    if (engine.safeMode.isActive && !wasInSafeMode) {
      closeAllWithError(this.#ports.sockets, engine.safeMode.error(false))
      this.#openCalls.failAll(engine.safeMode.error(false))
    }
    // This must come last, because it overwrites the turn's other writes.
    const { ending } = active
    if (ending?.kind === 'removed') writeDeparture(this.#ports, engine, ending.reason)
    else if (ending?.kind === 'recover')
      ending.reply({
        body: recoveredToWire(forceNewCluster(engine, this.#ports, this.#config.object)),
      })
  }

  #onTransactionDone(): void {
    const newer = this.engine?.format.unsupportedFormat ?? null
    if (newer !== null) this.#retire(new NewerDataError(newer, this.#maxFormat))
  }

  #onFlushed(): void {
    this.engine?.flush()
    const ending = this.#active?.ending
    if (ending?.kind === 'removed') this.#finishRemoval()
    else if (ending?.kind === 'recover') this.#restartAsNewCluster()
  }

  // ---- removal and shutdown ----

  /** Called within a turn when this member is removed or its cluster is deleted. */
  #onRemoved(reason: RemovalReason): void {
    const active = this.#active
    if (active === null || active.ending?.kind === 'removed') return
    active.ending = { kind: 'removed', reason }
    const event = reason === 'deleted' ? 'deleted' : 'removed'
    const id = String(active.engine.identity.id)
    this.#ports.host.log('info', event, { object: this.#config.object, id })
  }

  #finishRemoval(): void {
    this.engine?.stop('removed')
    this.#openCalls.failAll(this.#becomeRemoved().error)
    this.#turn.flush()
  }

  /** Takes effect at once, so that the rest of the turn neither steps Raft nor applies entries. */
  #replaceStep(body: Uint8Array, reply: Reply): void {
    const { response, tombstone } = replaceStep(this.#ports.sql, this.engine, this.#config, body)
    reply(response)
    if (tombstone === null) return
    if (this.#state.kind === 'removed') this.#state.removed.update(tombstone)
    else {
      this.engine?.stop('removed')
      this.#becomeTombstone(() => writeTombstone(this.#ports, tombstone))
      this.#openCalls.failAll(Errors.clusterReplacing())
    }
  }

  /** Writes a tombstone, so that the object can never be a member again. */
  #becomeTombstone(write: () => void): void {
    this.#bootstrap.stop()
    write()
    this.#becomeRemoved()
  }

  #becomeRemoved(row = loadRemovedMember(this.#ports.sql)): RemovedMember {
    invariant(row !== null, 'a removed member must have a removal record')
    const removed = new RemovedMember(this.#ports, row, (fn) => this.#run(fn))
    this.#state = { kind: 'removed', removed }
    return removed
  }

  /** Aborts this incarnation, discarding its in-memory state and uncommitted writes. */
  end(reason: string, level: 'info' | 'error' = 'error'): void {
    if (this.#ended) return
    this.#ended = true
    this.engine?.stop('ended')
    this.#ports.host.log(level, 'member aborted', { object: this.#config.object, reason })
    this.#ports.host.abort(reason)
  }

  /** Stops the member because this version cannot read its data. Rethrows any other `cause`. */
  #retire(cause: unknown): void {
    const state = unsupportedState(cause)
    const error = unavailableError(state)
    const event = state.kind === 'obsolete' ? 'obsolete data' : 'member needs upgrade'
    this.#ports.host.log('error', event, { object: this.#config.object, reason: error.message })
    this.engine?.stop('retired')
    this.#state = state
    closeAllWithError(this.#ports.sockets, error)
    this.#openCalls.failAll(error)
  }

  // ---- external events ----

  /**
   * Handles a batch of calls from the edge. `reply` is called once per call, in this turn or a
   * later one. It receives the `account` to charge if the response is kept in memory.
   *
   * Two optional callbacks report progress before the reply. See `Reply`.
   */
  calls(
    batch: readonly Call[],
    reply: (i: number, response: CallResponse, account: Account) => void,
    working?: (i: number) => boolean,
    queued?: (i: number) => void,
  ): void {
    // Use `bind`, because a closure would keep the whole batch in memory until its last call ends.
    const handleAll = (): void => {
      batch.forEach((call, i) => {
        const open = this.#openCalls.add(call, reply.bind(null, i))
        if (working !== undefined) open.working = working.bind(null, i)
        if (queued !== undefined) open.queued = queued.bind(null, i)
        this.#call(call, open)
      })
    }
    if (requestsRestart(batch, this.boot)) this.end(RESTART_REASON, 'info')
    else this.#run(handleAll)
  }

  #call(call: Call, reply: Reply): void {
    const state = this.#state
    const { method } = call
    const body = call.body ?? EMPTY
    if (state.kind === 'obsolete') reply(errorResponse(unavailableError(state)))
    else if (method === Method.REPLACE) replyOnError(reply, () => this.#replaceStep(body, reply))
    else if (state.kind === 'retired') reply(errorResponse(unavailableError(this.#state)))
    else if (state.kind === 'removed') reply(state.removed.call(call))
    else if (method === Method.CREATE) this.#bootstrap.create(body, reply)
    else if (method === Method.RESTORE) reply(this.#bootstrap.restore(body))
    else if (state.kind === 'uninitialized') reply(errorResponse(unavailableError(this.#state)))
    else if (method === Method.RECOVER && !state.engine.safeMode.isActive)
      replyOnError(reply, () => this.#requestRecovery(state, call, reply))
    else state.calls.handle(call, reply)
  }

  /** The error that this object rejects all requests with, or null if it is an active member. */
  get rejection(): EtcdError | null {
    return rejectionOf(this.#state)
  }

  /** The error that this object rejects watches with, or null if it serves them. */
  get watchRejection(): EtcdError | null {
    return watchRejectionOf(this.#state)
  }

  /** Registers a newly accepted watch socket. */
  openWatch(socket: ClientSocket, options: WatchOptions): void {
    const rejection = this.watchRejection
    if (rejection !== null) closeWithError(socket, rejection)
    else this.#run(() => this.engine?.watches.open(socket, options))
  }

  /** Handles one message on a watch socket: watch requests or an acknowledgment. */
  onSocketMessage(socket: ClientSocket, data: string | Uint8Array): void {
    const watches = this.engine?.watches
    if (watches === undefined || this.#ended || this.engine?.safeMode.isActive) return
    if (!watches.onAcknowledgement(socket, data, () => this.#run(() => {})))
      this.#run(() => watches.onMessage(socket, data))
  }

  /** Handles a socket that has closed or failed. */
  onSocketClose(socket: ClientSocket): void {
    const watches = this.engine?.watches
    if (watches !== undefined && !this.#ended) this.#run(() => watches.onClose(socket))
  }

  /** The name of the leader as seen by this member, or empty if unknown. */
  get leaderName(): string {
    return this.engine?.nameOf(this.engine.likelyLeader) ?? ''
  }

  /** The version of this object's member address list. */
  get membersVersion(): number {
    return membersVersionOf(this.#state)
  }

  get boot(): bigint {
    return this.engine?.boot ?? 0n
  }

  /** Handles one pipeline request from a peer and returns the encoded response. */
  peer(body: Uint8Array): Uint8Array {
    const batch = decodePeerBatch(body)
    if (batch === null)
      return PeerResponse.encode({ version: WIRE_VERSION, rejection: 'malformed batch' }).finish()
    if (this.#state.kind === 'removed') return this.#state.removed.peer(batch)
    this.#assertNotEnded()
    const response = this.#turn.commit(() => handlePeerRequest(this.#peerHost, batch))
    // Messages for the requesting peer piggyback on the response. `flush` sends the others.
    const bytes = response()
    const counts = this.engine?.peers.countsOf(memberId(toU64(batch.from)))
    counts?.onReceived(body.length)
    counts?.onSent(bytes.length)
    this.#turn.flush()
    return bytes
  }

  get #peerHost(): PeerRequestHost {
    return {
      state: this.#state,
      bootstrap: this.#bootstrap,
      maxFormat: this.#maxFormat,
      sql: this.#ports.sql,
      onRemoved: (reason) => this.#onRemoved(reason),
      onWipedUninitialized: (wipe) => this.#becomeTombstone(() => writeDeletion(this.#ports, wipe)),
    }
  }

  /** Accepts a stream that a peer has opened. */
  acceptStream(stream: PeerStream): StreamEvents {
    if (this.engine === null) {
      stream.close(UNINITIALIZED)
      return { open: () => {}, message: () => {}, close: () => {} }
    }
    return this.engine.peers.accept()
  }

  /**
   * Handles the alarm. Never throws: the platform would only retry, and the next event will run
   * into the same failure anyway.
   */
  alarm(): void {
    if (this.#ended) return
    try {
      this.#run(() => onAlarm(this.#state, this.#ports, this.#bootstrap))
    } catch (e) {
      this.#ports.host.log('error', 'alarm handler failed', {
        object: this.#config.object,
        error: String(e),
      })
    }
  }

  // ---- recovery from quorum loss ----

  #requestRecovery({ engine, calls }: ActiveState, call: Call, reply: Reply): void {
    prepareRecovery(
      engine,
      this.#ports,
      { call, authError: calls.checkRoot(call), reply },
      (checkRecovery) =>
        this.#run(() => {
          const active = this.#active
          const isStale = active?.engine !== engine || active.ending !== null
          const error = isStale ? Errors.stopped() : checkRecovery()
          if (error !== null) reply(errorResponse(error))
          else if (!isStale)
            active.ending = { kind: 'recover', reply: engine.events.recordingReply(call, reply) }
        }),
    )
  }

  /**
   * Replaces the engine after a recovery. Pending calls fail, and watch clients have to reconnect.
   */
  #restartAsNewCluster(): void {
    this.engine?.stop('cluster recovered')
    closeAllWithError(this.#ports.sockets, Errors.stopped())
    this.#openEngine()
    this.#openCalls.failAll(Errors.stopped())
    this.engine?.removalNotices.onRecovered()
    this.#run(() => this.engine?.campaign())
  }

  inspect(): Inspection | { readonly uninitialized: true } {
    return this.engine === null ? { uninitialized: true } : inspect(this.engine)
  }
}
