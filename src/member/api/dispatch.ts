/** The entry point for etcd API calls on a member. */

import { userAccount } from '../../base/accounts.ts'
import { EMPTY } from '../../base/bytes.ts'
import { assertNever } from '../../base/invariant.ts'
import { clusterOfPrefix } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { accountOf } from '../../etcd/call-account.ts'
import * as convert from '../../etcd/convert.ts'
import { hasFlag, type MethodOf, methodSpec, type Route } from '../../etcd/methods.ts'
import { ADMISSION_RESPONSE_BYTES, MAX_CALL_TIMEOUT_MS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { isReadOnly } from '../../mvcc/index.ts'
import type { Clock, Host, Memory, Random, Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { type Revision, revision } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import type { CompletedWrite } from '../engine/turn-order.ts'
import { requireRequestId } from '../turn/ids.ts'
import { Logger } from '../turn/logger.ts'
import { type CallResponse, errorResponse, type Reply, replyOnError } from '../turn/reply.ts'
import { reserveOperations, reserveRequest } from './admission.ts'
import { AuthCalls } from './auth.ts'
import { CallMeter, type IncomingCall } from './call-meter.ts'
import { ClusterCalls } from './clusters.ts'
import type { HandlerContext } from './context.ts'
import { LeaseCalls, prepareGrant } from './lease.ts'
import { Maintenance } from './maintenance.ts'
import { changeMembers } from './members.ts'
import { ReadCalls } from './reads.ts'
import { scopedRequestId } from './request-id.ts'
import { SettleCalls } from './settle.ts'
import { allowsSafeMode, Backups, continuesBackup, isLinearizable } from './snapshot.ts'
import { StatusCalls } from './status.ts'
import { WriteResponses } from './write-responses.ts'
import { WriteCalls } from './writes.ts'

const Method = quorate.member.Method
type Call = IncomingCall

interface DispatcherPorts {
  readonly clock: Clock
  readonly random: Random
  readonly host: Host
  readonly memory: Memory
  readonly sql: Sql
}

/** Admits and authorizes each call, and routes it to its handler. */
export class CallDispatcher {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #memory: Memory
  readonly #meter: CallMeter
  readonly #authCalls: AuthCalls
  readonly #maintenance: Maintenance
  readonly #backups: Backups
  readonly #clusterCalls: ClusterCalls
  readonly #leaseCalls: LeaseCalls
  readonly #statusCalls: StatusCalls
  readonly #settleCalls: SettleCalls
  readonly #readCalls: ReadCalls
  readonly #writeCalls: WriteCalls
  readonly #writeResponses: WriteResponses

  constructor(engine: Engine, ports: DispatcherPorts) {
    this.#engine = engine
    this.#clock = ports.clock
    this.#memory = ports.memory
    this.#meter = new CallMeter(engine.counters, ports.clock, new Logger(ports.host, ports.clock))
    this.#backups = new Backups(engine, ports)
    const context: HandlerContext = {
      header: (at) => this.#header(at),
      deadline: (call) => this.#deadline(call),
      requireState: () => this.#requireState(),
      rejectInSafeMode: (call) => this.#rejectInSafeMode(call),
      read: (call, linearizable, reply, serve) =>
        this.#readCalls.whenReadable(call, linearizable, reply, serve),
      write: (call, method, body, reply) => this.#writeCalls.write(call, method, body, reply),
      whenMemoryAvailable: (call, reply, build) => this.#whenMemoryAvailable(call, reply, build),
    }
    this.#readCalls = new ReadCalls(engine, ports.clock, context)
    this.#writeCalls = new WriteCalls(engine, ports, context)
    this.#authCalls = new AuthCalls(engine, ports, context)
    this.#maintenance = new Maintenance(engine, context)
    this.#clusterCalls = new ClusterCalls(engine, ports, context)
    this.#leaseCalls = new LeaseCalls(engine, ports, context)
    this.#statusCalls = new StatusCalls(engine, ports, context)
    this.#settleCalls = new SettleCalls(engine, context)
    this.#writeResponses = new WriteResponses(
      engine,
      this.#maintenance,
      this.#clusterCalls,
      this.#settleCalls,
      (at) => this.#header(at),
    )
  }

  /** Responds to the writes that the current turn has applied. */
  respond(completed: readonly CompletedWrite[]): void {
    for (const write of completed) this.#writeResponses.respond(write)
  }

  /** Handles one call within a turn. `send` is called once, in this turn or a later one. */
  handle(incoming: quorate.member.ICall, send: Reply): void {
    this.#engine.sleeper.evictionGuard.onRequest()
    const call = this.#meter.onCall(incoming)
    const { access } = this.#engine
    // Resolve the user first, because the call may invalidate its own token. If this member has not
    // applied the token yet, resolve the user afterward instead.
    const user = call.audited ? access.userNameOrEmpty(call) : ''
    const reply: Reply = (original) => {
      const response = withoutStaleDenial(this.#engine, call, original)
      this.#meter.onResponse(call, response)
      this.#engine.keepWarm.onResponse(call, response)
      const audited = call.audited
        ? { ...response, user: user || access.userNameOrEmpty(call) }
        : response
      this.#engine.events.onResponse(call, audited)
      send(audited)
    }
    if (send.working !== undefined) reply.working = send.working
    if (send.queued !== undefined) reply.queued = send.queued
    replyOnError(reply, () => {
      if (!reserveRequest(call, this.#memory)) {
        reply({ ...errorResponse(Errors.tooManyRequests()), unknown: this.#isPending(call) })
        return
      }
      if (this.#handleContinuation(call, reply)) return
      if (call.requireLeader && !this.#engine.mayHaveLeader) throw Errors.noLeader()
      // Another member may have just issued the token. A ReadIndex round makes it visible here.
      const mustConfirm = access.isBehind(call) && access.mayConfirmToken(call)
      // A read replica runs no rounds. The edge fails over to a member that knows the token.
      if (mustConfirm && this.#engine.self?.replica) throw Errors.catchingUp()
      if (mustConfirm && !this.#engine.isLearner) {
        this.#readCalls.whenReadable({ timeoutMs: call.timeoutMs ?? 0 }, true, reply, () =>
          this.#admit(call, reply),
        )
        return
      }
      if (!this.#engine.store.restoring && methodSpec(call.method).access !== 'edge')
        access.deferNewApiKey(call, this.#engine.log.lastIndex())
      this.#admit(call, reply)
    })
  }

  /** Whether an earlier attempt of this write is waiting here. */
  #isPending(call: Call): boolean {
    if (!call.retry || !call.requestId?.length || this.#engine.store.restoring) return false
    return this.#engine.writes.get(requireRequestId(scoped(this.#engine, call))) !== undefined
  }

  /**
   * Handles a call that continues an earlier response, or returns false for any other call. As in
   * etcd, permissions are checked only when the response starts. This is safe because cursors never
   * leave the edge, so only the edge can make such a call.
   */
  #handleContinuation(call: Call, reply: Reply): boolean {
    const body = call.body ?? EMPTY
    if (call.method === Method.NEXT) this.#readCalls.page(body, call, reply)
    else if (call.method === Method.HOLD) this.#readCalls.hold(body, reply)
    else if (call.method === Method.SNAPSHOT && continuesBackup(body)) {
      this.#requireState()
      this.#whenMemoryAvailable(call, reply, () => this.#backups.handle(body))
    } else return false
    return true
  }

  #admit(call: Call, reply: Reply): void {
    if (call.authRequired && !hasFlag(call.method, 'unauthenticated')) {
      this.#requireState()
      this.#engine.access.admit(call)
    }
    if (!hasFlag(call.method, 'safeMode')) this.#rejectInSafeMode(call)
    if (this.#hasFormatFor(call)) {
      this.#dispatch(call, reply)
      return
    }
    // An entry that this member has not applied yet may raise the format.
    const { timeoutMs = 0, authRequired = false } = call
    this.#readCalls.whenReadable({ timeoutMs, authRequired }, true, reply, () => {
      if (!this.#hasFormatFor(call)) throw Errors.upgradeNotFinalized()
      this.#dispatch(call, reply)
    })
  }

  /** See `Call.min_format`. */
  #hasFormatFor({ minFormat }: Call): boolean {
    const { format, maxFormat } = this.#engine.flags
    return (minFormat ?? 0) <= Math.min(format, maxFormat)
  }

  #dispatch(incoming: Call, reply: Reply): void {
    const { access } = this.#engine
    const spec = methodSpec(incoming.method)
    if (!hasFlag(incoming.method, 'withoutState')) this.#requireState()
    const call = scoped(this.#engine, incoming)
    if (spec.handler === null)
      throw new EtcdError(Code.Unimplemented, 'quorate: this member does not support the method')
    if (spec.access === 'root') access.requireRoot(call)
    else if (spec.access === 'user') access.requireUser(call)
    const body = call.body ?? EMPTY
    const { handler, method } = { handler: spec.handler, method: call.method } as Route
    switch (handler) {
      case 'write':
        this.#writeCalls.write(
          call,
          method,
          method === Method.LEASE_GRANT ? prepareGrant(body, call) : body,
          reply,
        )
        return
      case 'keys':
        this.#handleKeys(call, method, body, reply)
        return
      case 'auth':
        this.#authCalls.handle(call, method, body, reply)
        return
      case 'lease':
        this.#leaseCalls.handle(call, method, body, reply)
        return
      case 'maintenance':
        this.#maintenance.handle(call, method, reply)
        return
      case 'snapshot':
        this.#startBackup(call, body, reply)
        return
      case 'members': {
        const recent = this.#engine.store.recent(requireRequestId(call))
        const { since } = this.#writeCalls.attemptBounds(call, recent)
        const bounds = { since, deadline: this.#deadline(call) }
        changeMembers(this.#engine, call, method, body, bounds, this.#header(revision(0)), reply)
        return
      }
      case 'status':
        this.#statusCalls.handle(call, method, body, reply)
        return
      case 'settle':
        this.#settleCalls.handle(call, method, body, reply)
        return
      case 'clusters':
        this.#clusterCalls.handle(call, method, body, reply)
        return
      default:
        assertNever(handler)
    }
  }

  #startBackup(call: Call, body: Uint8Array, reply: Reply): void {
    const start = (): void =>
      this.#whenMemoryAvailable(call, reply, () => this.#backups.handle(body))
    const { isActive, hasFailedEntry } = this.#engine.safeMode
    if (!allowsSafeMode(body)) this.#rejectInSafeMode(call)
    if (isLinearizable(body)) this.#readCalls.whenReadable(call, true, reply, start)
    // Between two aborts, the member may lack entries that precede the failing one.
    else if (hasFailedEntry && !isActive) this.#readCalls.whenReadable(call, true, reply, start)
    else start()
  }

  #handleKeys(call: Call, method: MethodOf<'keys'>, body: Uint8Array, reply: Reply): void {
    if (method === Method.RANGE && call.isAdmission) this.#rangeAsAdmission(body, call, reply)
    else if (method === Method.RANGE) this.#readCalls.range(body, call, reply)
    else if (method === Method.HASH_KV)
      this.#readCalls.hash(revision(convert.decodeHashKV(body)), reply)
    else if (method === Method.HISTORY) this.#readCalls.history(body, call, reply)
    else if (method === Method.GET_SCHEMA) this.#readCalls.schema(body, call, reply)
    else if (method === Method.ROLLBACK) this.#readCalls.rollback(body, call, reply)
    else if (method === Method.TXN) {
      const request = convert.decodeTxn(body)
      reserveOperations(call, request)
      if (isReadOnly(request)) this.#readCalls.txn(request, call, reply)
      else this.#writeCalls.write(call, method, body, reply)
    } else assertNever(method)
  }

  /** See `Call.is_admission`. The read is charged to the user, whom the edge does not know yet. */
  #rangeAsAdmission(body: Uint8Array, call: Call, reply: Reply): void {
    const { access, key } = this.#engine
    const { pool, name: accountName } = userAccount(
      clusterOfPrefix(key),
      access.userNameOrEmpty(call),
    )
    const ifSmall: Reply = (response) =>
      reply(
        response.next?.length || (response.body?.length ?? 0) > ADMISSION_RESPONSE_BYTES
          ? {}
          : response,
      )
    const asUser = { ...call, accountPool: pool, accountName }
    this.#readCalls.range(body, asUser, Object.assign(ifSmall, reply))
  }

  /**
   * Returns an error if the caller is not root, and null otherwise. If the deployment requires
   * authentication, the edge has already verified the root password.
   */
  checkRoot(call: Call): EtcdError | null {
    try {
      if (!call.authRequired) this.#engine.access.requireRoot(call)
      return null
    } catch (e) {
      if (e instanceof EtcdError) return e
      throw e
    }
  }

  #header(at: Revision = this.#engine.store.revision): convert.Header {
    const { identity, term } = this.#engine
    return { clusterId: identity.cluster, memberId: identity.id, revision: at, raftTerm: term }
  }

  #deadline(call: Call): number {
    return this.#clock.now() + Math.min(call.timeoutMs || PROPOSAL_TIMEOUT_MS, MAX_CALL_TIMEOUT_MS)
  }

  #rejectInSafeMode({ authRequired }: Call): void {
    const { safeMode, store } = this.#engine
    if (safeMode.isActive) throw safeMode.error(!authRequired && !store.auth.enabled)
  }

  #requireState(): void {
    if (!this.#engine.store.restoring) return
    throw new EtcdError(
      Code.Unavailable,
      'quorate: this member is being restored from a snapshot: retry later',
    )
  }

  /** See `HandlerContext.whenMemoryAvailable`. */
  #whenMemoryAvailable(call: Call, reply: Reply, build: () => CallResponse | null): void {
    const respond = (): void => {
      const built = build()
      if (built !== null) reply(built)
    }
    this.#engine.jobs.whenMemoryAvailable(respond, {
      fail: (error) => reply(errorResponse(error)),
      deadline: this.#deadline(call),
      queued: reply.queued,
      account: accountOf(call),
    })
  }
}

/**
 * Replaces an auth error from a member in safe mode with the `safeMode` error, so that the edge
 * tries another member. This member's users and tokens may be out of date. A caller whose token
 * could be forged keeps the auth error, which does not reveal that the cluster exists.
 */
function withoutStaleDenial(
  { safeMode, access }: Engine,
  call: Call,
  response: CallResponse,
): CallResponse {
  const isDenial = response.code === Code.Unauthenticated || response.code === Code.PermissionDenied
  return isDenial && safeMode.isActive && access.mayConfirmToken(call)
    ? errorResponse(safeMode.error(false))
    : response
}

/** Returns the call with its request ID scoped to the caller, if the client chose the ID. */
function scoped(engine: Engine, call: Call): Call {
  if (!call.clientAssignedId) return call
  return { ...call, requestId: scopedRequestId(call, engine.access.userName(call)) }
}
