/**
 * One cluster member: what comes from outside (calls, peers, streams, the alarm), and the turn that
 * every event is.
 *
 * A turn is one synchronous transaction: it steps the core and writes all that it changed. What it
 * sends leaves after it. A throw in a turn ends this life of the member, so that memory and disk
 * are given up together.
 */

import { invariant } from '../base/invariant.ts'
import { membersVersion } from '../cluster/membership.ts'
import { Code, Errors, EtcdError, UNINITIALIZED } from '../errors.ts'
import { StoreFormatError } from '../mvcc/index.ts'
import type {
  ClientSocket,
  MemberMemory,
  Owner,
  PeerStream,
  Ports,
  StreamEvents,
} from '../ports.ts'
import { quorate } from '../proto/generated/member.js'
import { toU64 } from '../proto/int64.ts'
import { type LogIndex, memberId, type Term } from '../types.ts'
import { CallDispatcher } from './api/dispatch.ts'
import { Bootstrap } from './bootstrap/bootstrap.ts'
import { prepareRecovery, recover, recoveredToWire } from './bootstrap/force-new-cluster.ts'
import { RemovedMember, writeDeletion, writeRemoval } from './bootstrap/removed-member.ts'
import { type Inspection, inspect } from './inspection.ts'
import { OpenCalls } from './open-calls.ts'
import { answerPeer, type PeerRequestsOwner } from './peer-requests.ts'
import { withDefaults } from './replica/options.ts'
import { Replica } from './replica/replica.ts'
import { proposeAndApply, resume, serveAndSchedule } from './replica/turn-order.ts'
import type { Living, MemberConfig, State } from './state.ts'
import { isUninitialized, loadRemovedMember, NewerDataError } from './storage/member-table.ts'
import { PeerResponse, peerBatch, WIRE_VERSION } from './storage/peer-codec.ts'
import type { RemovalReason } from './storage/removal.ts'
import { type CallResponse, type Reply, refusing, rejection } from './turn/answer.ts'
import { standing } from './turn/logger.ts'
import { Turn } from './turn/turn.ts'
import { closeAllWithError, closeWithError } from './watch/closing.ts'
import type { WatchOptions } from './watch/streams.ts'

const Method = quorate.member.Method
type Call = quorate.member.ICall
const NOTHING = new Uint8Array(0)

const NO_MEMBER_YET: State = { kind: 'uninitialized' }

/**
 * Milliseconds: until the next alarm of a member that has retired. What is due is for newer code,
 * which may have no other reason to wake.
 */
const RETIRED_ALARM_MS = 60_000

/** Guards one object's life in memory. */
export class Member {
  readonly #ports: Ports
  readonly #config: MemberConfig
  /** The highest format that this code knows. */
  readonly #knows: number
  readonly #bootstrap: Bootstrap
  readonly #turn: Turn
  #state: State = NO_MEMBER_YET
  /** A turn has thrown: memory is void, and the code that holds this object must let go of it. */
  #ended = false
  readonly #openCalls: OpenCalls

  constructor(ports: Ports, config: MemberConfig) {
    this.#config = config
    this.#knows = withDefaults(config).maxFormat
    this.#turn = new Turn(ports.sql, {
      finishTurn: () => this.#finishTurn(),
      onFailed: (e) => this.end(e instanceof Error ? (e.stack ?? e.message) : String(e)),
      onTransactionDone: () => this.#onTransactionDone(),
      onFlushed: () => this.#onFlushed(),
    })
    this.#openCalls = new OpenCalls(this.#turn, ports.memory)
    this.#ports = { ...ports, host: standing(ports.host, () => this.#standing()) }
    const self = this
    this.#bootstrap = new Bootstrap(this.#ports, config, this.#knows, {
      get replica() {
        return self.replica
      },
      get removedMember() {
        return self.#state.kind === 'removed' ? self.#state.removed.error : null
      },
      turn: (fn) => this.#run(fn),
      startReplica: () => this.#openReplica(),
    })
    this.#openStored()
  }

  #openStored(): void {
    try {
      if (!isUninitialized(this.#ports.sql)) {
        const row = loadRemovedMember(this.#ports.sql)
        if (row === null) this.#openReplica()
        else this.#becomeRemoved(row)
      }
    } catch (e) {
      if (!(e instanceof NewerDataError || e instanceof StoreFormatError)) throw e
      this.#state = { kind: 'retired', why: e.message }
    }
    const { replica } = this
    if (replica !== null) this.#run(() => resume(replica))
    else if (this.#state.kind !== 'removed')
      closeAllWithError(this.#ports.sockets, this.#unavailable())
  }

  #standing(): { readonly term: Term; readonly index: LogIndex } | null {
    const { replica } = this
    return replica === null ? null : { term: replica.term, index: replica.store.appliedIndex }
  }

  /** Takes what the edge has counted, for `/metrics`. This is no turn: nothing else changes. */
  onEdgeCounts(counts: readonly quorate.member.IEdgeCount[], limited: number): void {
    this.replica?.counters.countAtEdge(counts, limited)
  }

  get memory(): MemberMemory {
    return this.#ports.memory
  }

  get #living(): Living | null {
    return this.#state.kind === 'living' ? this.#state : null
  }

  /** Null: the object is no member. */
  get replica(): Replica | null {
    return this.#living?.replica ?? null
  }

  /** This life is over: the code that holds this object must let go of it. */
  get ended(): boolean {
    return this.#ended
  }

  #openReplica(): void {
    const replica: Replica = new Replica(
      this.#ports,
      {
        turn: (fn) => {
          // An event of a replica that was removed, or began anew, has no replica to come back to.
          if (this.replica === replica) this.#run(fn)
        },
        uninitializedPeer: (peer, known) => this.#bootstrap.uninitializedPeer(peer, known),
        onRemoved: (why) => this.#onRemoved(why),
      },
      this.#config,
    )
    this.#state = {
      kind: 'living',
      replica,
      calls: new CallDispatcher(replica, this.#ports),
      ending: null,
    }
  }

  // ---- a turn ----

  #run<T>(fn: () => T): T {
    this.#insistOnIncarnation()
    return this.#turn.run(fn)
  }

  #insistOnIncarnation(): void {
    if (this.#ended) throw new Error('quorate: this life of the member has ended')
  }

  #finishTurn(): void {
    const living = this.#living
    if (living === null) return
    const { replica, calls } = living
    calls.respond(proposeAndApply(replica))
    serveAndSchedule(replica, this.#ports.clock.now())
    // This comes last: it replaces what the turn has written.
    const { ending: end } = living
    if (end?.kind === 'removed') {
      const identity = {
        ...replica.identity,
        formerClusters: replica.removalNotices.formerClusters,
      }
      writeRemoval(this.#ports, identity, replica.membership, end.why)
    } else if (end?.kind === 'anew')
      end.reply({ body: recoveredToWire(recover(replica, this.#ports, this.#config.object)) })
  }

  #onTransactionDone(): void {
    const { replica } = this
    const newer = replica?.unknownFormat ?? null
    if (newer !== null) this.#retire(new NewerDataError(newer, this.#knows).message)
  }

  #onFlushed(): void {
    this.replica?.flush()
    const end = this.#living?.ending
    if (end?.kind === 'removed') this.#finishRemoval()
    else if (end?.kind === 'anew') this.#restartAsNewCluster()
  }

  // ---- how a life ends ----

  /** The cluster has removed this member, or was deleted, in this turn. */
  #onRemoved(why: RemovalReason): void {
    const living = this.#living
    if (living === null || living.ending?.kind === 'removed') return
    living.ending = { kind: 'removed', why }
    const event = why === 'deleted' ? 'deleted' : 'removed'
    const id = String(living.replica.identity.id)
    this.#ports.host.log('info', event, { object: this.#config.object, id })
  }

  #finishRemoval(): void {
    const row = loadRemovedMember(this.#ports.sql)
    invariant(row !== null, 'who was removed has its row')
    this.replica?.stop('removed')
    const { error } = this.#becomeRemoved(row)
    this.#openCalls.refuse(error)
    this.#turn.flush()
  }

  /** A cluster was deleted that this object was to be in: it can't become a member any more. */
  #onWipedUninitialized(wipe: quorate.member.IWipe): void {
    this.#bootstrap.stop()
    writeDeletion(this.#ports, wipe)
    const row = loadRemovedMember(this.#ports.sql)
    invariant(row !== null, 'a row that was just written is there')
    this.#becomeRemoved(row)
  }

  #becomeRemoved(row: quorate.member.IRemovedMember): RemovedMember {
    const removed = new RemovedMember(this.#ports, row, (fn) => this.#run(fn))
    this.#state = { kind: 'removed', removed }
    return removed
  }

  /** Ends this life: memory, and what was not committed, are gone. */
  end(reason: string): void {
    if (this.#ended) return
    this.#ended = true
    this.replica?.stop('ended')
    this.#ports.host.log('error', 'member ends', { object: this.#config.object, reason })
    this.#ports.host.abort(reason)
  }

  /** From here on the member answers with this reason, and does nothing else. */
  #retire(why: string): void {
    this.#ports.host.log('error', 'member retires', { object: this.#config.object, reason: why })
    this.replica?.stop('retired')
    this.#state = { kind: 'retired', why }
    closeAllWithError(this.#ports.sockets, this.#unavailable())
    this.#openCalls.refuse(this.#unavailable())
  }

  // ---- events from outside ----

  /**
   * Takes calls that the edge sends. `reply` is called once for each, in this turn or later. Before
   * that, `working` may be called again and again for a call that is under way and takes long;
   * `queued` is called when a call begins to wait for memory or for other large responses. `owner`
   * is the account to charge if the response is kept.
   */
  calls(
    list: readonly Call[],
    reply: (i: number, response: CallResponse, owner: Owner) => void,
    working?: (i: number) => void,
    queued?: (i: number) => void,
  ): void {
    this.#run(() => {
      list.forEach((call, i) => {
        const user = this.replica?.access.principalOf(call) ?? ''
        const open = this.#openCalls.add(call, user, (response, owner) => reply(i, response, owner))
        if (working !== undefined) open.working = () => working(i)
        if (queued !== undefined) open.queued = () => queued(i)
        this.#call(call, open)
      })
    })
  }

  #call(call: Call, reply: Reply): void {
    const state = this.#state
    const { method } = call
    const body = call.body ?? NOTHING
    if (state.kind === 'retired') reply(rejection(this.#unavailable()))
    else if (state.kind === 'removed') reply(state.removed.call(call))
    else if (method === Method.CREATE) this.#bootstrap.create(body, reply)
    else if (method === Method.RESTORE) reply(this.#bootstrap.restore(body))
    else if (state.kind === 'uninitialized') reply(rejection(this.#unavailable()))
    else if (method === Method.RECOVER)
      refusing(reply, () => this.#askToRecover(state, call, reply))
    else state.calls.handle(call, reply)
  }

  /** Why an object that is no member, or must not be one, answers nobody. */
  #unavailable(): EtcdError {
    const how = 'it belongs to no cluster yet: POST /clusters/<name> makes one'
    return this.#state.kind === 'retired'
      ? new EtcdError(Code.Unavailable, this.#state.why)
      : Errors.uninitialized(how)
  }

  /** Why this object answers nobody; null: it does answer. */
  get rejection(): EtcdError | null {
    if (this.#state.kind === 'removed') return this.#state.removed.error
    return this.#state.kind === 'living' ? null : this.#unavailable()
  }

  /** Takes a client's socket for watches, just accepted. */
  openWatch(socket: ClientSocket, options: WatchOptions): void {
    const replica = this.replica
    if (replica === null) closeWithError(socket, this.rejection ?? this.#unavailable())
    else this.#run(() => replica.watches.open(socket, options))
  }

  /** Handles one message on a watch socket: watch requests, or an acknowledgement. */
  onSocketMessage(socket: ClientSocket, data: string | Uint8Array): void {
    const watches = this.replica?.watches
    if (watches === undefined || this.#ended) return
    if (!watches.onAcknowledgement(socket, data, () => this.#run(() => {})))
      this.#run(() => watches.onMessage(socket, data))
  }

  /** A socket is closed, or broken. */
  onSocketClose(socket: ClientSocket): void {
    const watches = this.replica?.watches
    if (watches !== undefined && !this.#ended) this.#run(() => watches.onClose(socket))
  }

  /** Name of the member that leads, as far as this one knows; empty: it knows none. */
  get leaderName(): string {
    return this.replica?.leaderName ?? ''
  }

  /** Version of the members' addresses that this object knows. */
  get membersVersion(): number {
    const replica = this.replica
    if (replica !== null) return membersVersion(replica.membership)
    return this.#state.kind === 'removed' ? this.#state.removed.membersVersion : 0
  }

  get boot(): bigint {
    return this.replica?.boot ?? 0n
  }

  /** One pipeline request of a peer. */
  peer(body: Uint8Array): Uint8Array {
    const batch = peerBatch(body)
    if (batch === null)
      return PeerResponse.encode({
        version: WIRE_VERSION,
        rejection: 'bytes that are no batch',
      }).finish()
    if (this.#state.kind === 'removed') return this.#state.removed.peer(batch)
    this.#insistOnIncarnation()
    const response = this.#turn.commit(() => answerPeer(this.#forPeers, batch))
    // Messages for the asker ride in the answer; the others leave by themselves.
    const bytes = response()
    const counts = this.replica?.peers.countsOf(memberId(toU64(batch.from)))
    counts?.onReceived(body.length)
    counts?.onSent(bytes.length)
    this.#turn.flush()
    return bytes
  }

  get #forPeers(): PeerRequestsOwner {
    return {
      state: this.#state,
      bootstrap: this.#bootstrap,
      maxFormat: this.#knows,
      sql: this.#ports.sql,
      onRemoved: (why) => this.#onRemoved(why),
      onWipedUninitialized: (wipe) => this.#onWipedUninitialized(wipe),
    }
  }

  /** The accepting end of a stream that a peer opened. */
  acceptStream(stream: PeerStream): StreamEvents {
    if (this.replica === null) {
      stream.close(UNINITIALIZED)
      return { open: () => {}, message: () => {}, close: () => {} }
    }
    return this.replica.peers.accept()
  }

  /**
   * Work may be due. Never throws: the platform would only call again, and the next event finds the
   * failure as well.
   */
  alarm(): void {
    if (this.#ended) return
    const { alarm, clock } = this.#ports
    try {
      this.#run(() => {
        if (this.#state.kind === 'living') this.#state.replica.alarm()
        else if (this.#state.kind === 'removed') this.#state.removed.alarm()
        else if (this.#state.kind === 'retired') alarm.set(clock.now() + RETIRED_ALARM_MS)
        else this.#bootstrap.alarm()
      })
    } catch (e) {
      this.#ports.host.log('error', 'alarm', { object: this.#config.object, error: String(e) })
    }
  }

  // ---- a majority is lost ----

  #askToRecover(
    { replica, calls }: Living,
    call: Call,
    reply: (response: CallResponse) => void,
  ): void {
    prepareRecovery(
      replica,
      this.#ports,
      { call, authError: calls.checkRoot(call), reply },
      (rejectionOf) =>
        this.#run(() => {
          const living = this.#living
          const over = living?.replica !== replica || living.ending !== null
          const error = over ? Errors.stopped() : rejectionOf()
          if (error !== null) reply(rejection(error))
          else if (!over)
            living.ending = { kind: 'anew', reply: replica.events.recordingReply(call, reply) }
        }),
    )
  }

  /**
   * Ends the life before: callers that wait for it are refused, and watches go on elsewhere or here
   * again.
   */
  #restartAsNewCluster(): void {
    this.replica?.stop('begins anew')
    closeAllWithError(this.#ports.sockets, Errors.stopped())
    this.#openReplica()
    this.#openCalls.refuse(Errors.stopped())
    this.#run(() => this.replica?.campaign())
  }

  inspect(): Inspection | { readonly uninitialized: true } {
    return this.replica === null ? { uninitialized: true } : inspect(this.replica)
  }
}
