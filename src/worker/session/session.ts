/**
 * A session multiplexes calls over one WebSocket that ends at the edge
 * (docs/internals/edge.md#sessions). It holds no state that a client could lose. After a
 * disconnect, the client opens a new session and retries its open calls, reusing the request IDs of
 * writes.
 */

import { UNVERIFIED_POOL } from '../../base/accounts.ts'
import { httpStatus } from '../../base/status.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { accountForMethod } from '../../etcd/call-account.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import { rpcById } from '../../etcd/rpcs.ts'
import {
  RESERVATION_TOUCH_MS,
  SESSION_BYTES,
  SESSION_CALLS,
  SESSION_DRAIN_MS,
  SESSION_LOGIN_BYTES,
  SESSION_LOGINS,
  SESSION_MESSAGE_BYTES,
  SESSION_MS,
  SESSION_WAITING_CALLS,
} from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import {
  type ClientMessageReader,
  encodeDrain,
  encodeWelcome,
  readClientMessage,
  type SessionRequest,
  VERSION,
} from '../../proto/session.ts'
import { callerAccount } from '../context/caller-account.ts'
import type { CallerIdentity, CallOptions, RequestScope } from '../context/context.ts'
import { DEFAULT_OPTIONS } from '../context/context.ts'
import { SharedTimers } from '../context/shared-timers.ts'
import type { SubrequestEnv } from '../context/subrequests.ts'
import { Subrequests } from '../context/subrequests.ts'
import { assertedAddress } from '../identity/client-address.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { identifyToken, identityAtStart } from '../identity/identity.ts'
import { toEtcdError } from '../logging/log.ts'
import { admitCaller, checkCaller } from '../service/accounts.ts'
import { inOwnRequest } from '../service/in-own-request.ts'
import { MessageQueue } from '../service/message-queue.ts'
import type { ServiceEnv } from '../service/service.ts'
import { countRequest } from '../transport/edge-counts.ts'
import type { SessionSocket } from './outbox.ts'
import { Outbox } from './outbox.ts'
import { toCallOptions } from './protobuf.ts'
import { serveCall } from './serve.ts'
import type { SessionCallHost } from './session-call.ts'
import { SessionCall } from './session-call.ts'

export type SessionEnv = ServiceEnv & IdentityEnv & SubrequestEnv

/** WebSocket close codes. */
const GOING_AWAY = 1001
const PROTOCOL_ERROR = 1002
const TOO_BIG = 1009

/**
 * Identifies the client that makes a call. The gRPC proxy has one login for each of its clients.
 */
interface Login {
  /**
   * The client's identity, or an error if the token is invalid. Every call that uses the login then
   * fails with that error.
   */
  readonly identity: CallerIdentity | EtcdError
  readonly scope: RequestScope<SessionEnv>
}

export class Session implements ClientMessageReader, SessionCallHost {
  readonly outbox: Outbox
  window = 0
  readonly #socket: SessionSocket
  readonly #scope: RequestScope<SessionEnv>
  readonly #isProxy: boolean
  readonly #openerToken: string | null
  readonly #reservation: Reservation
  readonly #timers = new SharedTimers()
  readonly #logins = new Map<number, Login | Promise<Login>>()
  readonly #calls = new Map<number, SessionCall>()
  /**
   * The number of calls and logins in the current message. Both are capped to limit the work that
   * one message can cause.
   */
  #inMessage = { calls: 0, logins: 0 }
  /** The open calls that may hold a socket to a member. */
  readonly #socketCalls = new Set<SessionCall>()
  /** Whether one of those calls has ended since the last check that the user exists. */
  #hasSocketCallEnded = false
  /** The calls rejected since the outbox went over budget. */
  #rejected = 0
  #isDraining = false
  #isClosed = false

  /**
   * `opener` becomes login 0. The gRPC proxy has no identity of its own. Throws an EtcdError if the
   * opener is over its memory budget.
   */
  constructor(
    socket: SessionSocket,
    scope: RequestScope<SessionEnv>,
    opener: CallerIdentity | 'proxy',
  ) {
    this.#isProxy = opener === 'proxy'
    this.#openerToken = opener === 'proxy' ? null : opener.token
    const onEvict = inOwnRequest(() => this.close(GOING_AWAY, 'the session was evicted'))
    this.#reservation = scope.memory.open(scope.account, onEvict, true)
    if (!this.#reservation.tryResize(SESSION_BYTES)) throw Errors.tooManyRequests()
    this.#socket = socket
    const subrequests = new Subrequests(scope.env, () => {
      if (subrequests.isExhausted) this.#expire()
      else if (subrequests.isLow) this.drain('it is near the subrequest limit')
    })
    this.#scope = { ...scope, subrequests, timers: this.#timers }
    this.outbox = new Outbox(socket, scope, () => this.#onStalled())
    const identity = opener === 'proxy' ? Errors.userEmpty() : opener
    this.#logins.set(0, { identity, scope: this.#scope })
  }

  start(): void {
    this.outbox.sendControl(encodeWelcome(VERSION, SESSION_CALLS, SESSION_MESSAGE_BYTES))
    this.#timers.set(() => this.drain('it has reached its maximum age'), SESSION_MS)
    const touch = (): void => {
      this.#reservation.touch()
      // A lasting call that may hold a socket makes this check itself (service/running-call.ts).
      if (this.#socketCalls.size === 0 || this.#hasSocketCallEnded)
        checkCaller(this.#scope, this.#openerToken, () =>
          this.close(GOING_AWAY, 'the API key was revoked'),
        )
      this.#hasSocketCallEnded = false
      this.#timers.set(touch, RESERVATION_TOUCH_MS)
    }
    this.#timers.set(touch, RESERVATION_TOUCH_MS)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Handles one WebSocket message. `readClientMessage` passes its parts to the methods below. */
  onMessage(data: string | Uint8Array): void {
    if (this.#isClosed) return
    if (typeof data === 'string') {
      if (data !== 'ping') this.close(PROTOCOL_ERROR, 'session messages must be binary')
      else if (!this.outbox.isOverBudget) this.outbox.sendControl('pong')
      return
    }
    if (data.length > SESSION_MESSAGE_BYTES) {
      this.close(TOO_BIG, `a message exceeds ${SESSION_MESSAGE_BYTES} bytes`)
      return
    }
    this.#inMessage = { calls: 0, logins: 0 }
    try {
      readClientMessage(data, this)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.close(PROTOCOL_ERROR, 'malformed ClientMessage')
    }
  }

  hello(_version: number, window: number): void {
    this.window = window
  }

  login(id: number, token: string, addressAssertion: string): void {
    const logins = this.#logins.size + (this.#logins.has(id) ? 0 : 1)
    if (Math.max(logins, ++this.#inMessage.logins) > SESSION_LOGINS) {
      this.close(PROTOCOL_ERROR, `more than ${SESSION_LOGINS} logins`)
      return
    }
    const bytes = SESSION_BYTES + logins * SESSION_LOGIN_BYTES
    // One of the proxy's clients must not be able to close the session that they all share.
    if (this.#isProxy) this.#reservation.resize(bytes)
    else if (!this.#reservation.tryResize(bytes)) {
      this.close(GOING_AWAY, 'over the memory budget')
      return
    }
    const pending: Promise<Login> = this.#verify(token, addressAssertion).then((login) => {
      // Store the result so that later calls do not have to await it, unless the login has been
      // replaced in the meantime.
      if (this.#logins.get(id) === pending) this.#logins.set(id, login)
      return login
    })
    this.#logins.set(id, pending)
  }

  async #verify(token: string, addressAssertion: string): Promise<Login> {
    let scope = this.#scope
    try {
      scope = { ...scope, ...(await assertedAddress(addressAssertion, scope.env)) }
      if (token === '' && scope.authRequired) throw Errors.userEmpty()
      const bare = token.startsWith('Bearer ') ? token.slice(7) : token
      const identity = token === '' ? DEFAULT_OPTIONS : await identifyToken(bare, scope)
      return { identity, scope }
    } catch (e) {
      return { identity: toEtcdError(e, scope.trace), scope }
    }
  }

  call(fields: SessionRequest): void {
    const { id, method } = fields
    if (id === 0 || this.#calls.has(id)) {
      this.close(PROTOCOL_ERROR, id === 0 ? 'a call has no ID' : `call ${id} is already open`)
      return
    }
    if (++this.#inMessage.calls > SESSION_CALLS) {
      this.close(PROTOCOL_ERROR, `more than ${SESSION_CALLS} calls in one message`)
      return
    }
    const rpc = rpcById(method)
    const call = new SessionCall(fields, rpc, this)
    if (this.#scope.authRequired) call.trace.redactErrors()
    try {
      this.#admit()
      if (rpc === undefined)
        throw new EtcdError(Code.Unimplemented, `quorate: unknown method ${method}`)
      this.#calls.set(id, call)
      // Do not pass `fields`, which would keep the request in memory for as long as the call lasts.
      this.#serve(rpc, call, fields.login, parseCallOptions(rpc, fields)).catch((e: unknown) =>
        call.fail(e),
      )
      if (holdsSocket(rpc)) this.#socketCalls.add(call)
    } catch (e) {
      call.fail(e)
    }
    // Each of these calls needs a subrequest. Cap their number, or they would exhaust the
    // subrequest limit of every new session that they are retried on.
    if (this.#socketCalls.size >= SESSION_WAITING_CALLS) this.drain('it has too many waiting calls')
  }

  /** Throws an EtcdError if the session cannot accept another call. */
  #admit(): void {
    if (this.outbox.isOverBudget) {
      // Error responses use memory too, so close a session that keeps sending calls. The proxy is
      // exempt, because it respects SESSION_CALLS and many clients share its session.
      if (++this.#rejected > SESSION_CALLS && !this.#isProxy) this.#onStalled()
      throw Errors.tooManyRequests()
    }
    this.#rejected = 0
    if (this.#isDraining) throw Errors.streamExpired()
    if (this.#calls.size >= SESSION_CALLS) throw Errors.tooManyRequests()
  }

  async #serve(
    rpc: Rpc,
    call: SessionCall,
    loginId: number,
    callOptions: CallOptions,
  ): Promise<void> {
    const login = this.#logins.get(loginId)
    if (login === undefined) throw Errors.invalidAuthToken()
    if (rpc.requestStream && !call.isJSON) {
      // More requests may follow in the same message, before the login has been verified.
      const { memory, account } = this.#scope
      call.requests = new MessageQueue(
        { memory, account: accountForMethod(account, rpc.member) },
        (error) => call.fail(error),
      )
      call.onRequest(call.takeRequest(rpc), false)
    }
    const { identity, scope } = login instanceof Promise ? await login : login
    if (identity instanceof EtcdError) throw identity
    const { token, verified } = identityAtStart(identity)
    const options = { ...callOptions, token, verified, authRequired: scope.authRequired }
    // A gRPC proxy without the secret opens its session as one client, and shares it with others.
    let admitted = loginId === 0 ? scope.account : callerAccount(scope, options)
    if (admitted.pool === UNVERIFIED_POOL) {
      call.requests?.chargeTo(admitted)
      admitted = await admitCaller(scope, options)
    }
    const account = accountForMethod(admitted, rpc.member)
    call.requests?.chargeTo(account)
    // Signals are expensive in workerd. Forwarded unary calls do not need one, because they time
    // out anyway.
    const signal = rpc.member === null || call.requests !== null ? call.signal : undefined
    await serveCall(rpc, call, { ...scope, account, trace: call.trace, signal, options })
  }

  request(id: number, message: Uint8Array, isLast: boolean): void {
    this.#calls.get(id)?.onRequest(message, isLast)
  }

  acks(id: number, bytes: number): void {
    this.#calls.get(id)?.acknowledge(bytes)
  }

  cancel(id: number): void {
    this.#calls.get(id)?.fail(Errors.canceled())
  }

  onCallEnd(call: SessionCall, code: Code): void {
    const { id, rpc } = call
    this.#calls.delete(id)
    if (this.#socketCalls.delete(call)) this.#hasSocketCallEnded = true
    countRequest(this.#scope.target.cluster, rpc?.paths[0] ?? 'other', httpStatus(code))
  }

  /** Tells the client to move to a new session. Open calls get SESSION_DRAIN_MS to finish. */
  drain(reason: string): void {
    if (this.#isDraining || this.#isClosed) return
    this.#isDraining = true
    this.outbox.sendControl(encodeDrain(reason, SESSION_DRAIN_MS))
    this.#timers.set(() => this.#expire(), SESSION_DRAIN_MS)
  }

  #onStalled(): void {
    this.close(GOING_AWAY, 'the client stopped reading responses')
  }

  /** Ends a drained session. Lock waiters keep their positions, because their clients retry. */
  #expire(): void {
    this.close(GOING_AWAY, 'the session has expired', Errors.streamExpired())
  }

  /** Closes the socket and aborts all open calls with `error`. */
  close(code: number, reason: string, error = Errors.canceled()): void {
    if (this.#isClosed) return
    this.#isClosed = true
    // End the outbox first, so that the errors below are not sent. The client must retry these
    // calls instead of treating them as failed.
    this.outbox.end()
    for (const call of [...this.#calls.values()]) call.fail(error)
    this.#timers.stop()
    this.#reservation.release()
    try {
      this.#socket.close(code, `quorate: ${reason}`.slice(0, 120))
    } catch {
      // The client closed it first.
    }
  }
}

function holdsSocket(rpc: Rpc): boolean {
  return rpc.blocking || rpc === RPCS.Watch || rpc === RPCS.Observe
}

/** Returns a call's options, without its identity. Throws an EtcdError if one is invalid. */
function parseCallOptions(rpc: Rpc, fields: SessionRequest): CallOptions {
  const options = toCallOptions(fields)
  if (rpc !== RPCS.Observe) return options
  checkEncoded('KeyValue', fields.resumeAfter)
  return { ...options, resumeAfter: fields.resumeAfter }
}
