/**
 * A session: many calls on one WebSocket that ends at the edge (docs/session.md). Each call is
 * carried out as the same call by HTTP is, and all calls of one message travel to a member in one
 * list. A session has no state that a client could lose: one that is cut is begun anew, and what
 * was under way is asked again, writes under the same request ids.
 */
import { httpStatus } from '../../base/status.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import {
  MAX_STREAM_TIMEOUT_MS,
  PROPOSAL_TIMEOUT_MS,
  SESSION_CALLS,
  SESSION_DRAIN_MS,
  SESSION_LISTS,
  SESSION_LOGINS,
  SESSION_MESSAGE_BYTES,
  SESSION_MS,
} from '../../limits.ts'
import {
  type Call,
  type ClientMessageReader,
  encodeDrain,
  encodeWelcome,
  readClientMessage,
  VERSION,
} from '../../proto/session.ts'
import { REQUEST_ID_BYTES } from '../../types.ts'
import type { EdgePorts, RequestContext } from '../context/contract.ts'
import { SharedTimers } from '../context/shared-timers.ts'
import { Trace } from '../context/trace.ts'
import { copyRequest } from '../http/caller.ts'
import type { CallOptions } from '../http/headers.ts'
import { applyAddress } from '../identity/client-address.ts'
import { identityAtStart, identityOf } from '../identity/identity.ts'
import { logMistake } from '../logging/log.ts'
import { countRequest } from '../transport/edge-counts.ts'
import { carryOut, type SessionEnv } from './carry-out.ts'
import { WAYS, type Way } from './methods.ts'
import { OpenCall } from './open-call.ts'
import { Outbox, type SessionSocket } from './outbox.ts'

/** WebSocket's codes for the end of a session. */
const PROTOCOL_ERROR = 1002
const GOING_AWAY = 1001
const TOO_BIG = 1009

/** Whom calls are made for; an EtcdError: why they are refused. */
type Identity = Pick<CallOptions, 'token' | 'verified'> | EtcdError

interface Login<E> {
  readonly identity: Identity
  /** The session's request, with the address of the client that the login belongs to. */
  readonly request: RequestContext<E>['request']
}

/** Guards one session: who it speaks for, and its open calls. */
export class Session<E extends SessionEnv> implements ClientMessageReader {
  readonly #socket: SessionSocket
  readonly #context: RequestContext<E>
  readonly #ports: EdgePorts<E>
  readonly #outbox: Outbox
  readonly #timers = new SharedTimers()
  readonly #logins = new Map<number, Login<E> | Promise<Login<E>>>()
  readonly #calls = new Map<number, OpenCall>()
  #window = 0
  #lists = 0
  /** Calls in the message that is being read. */
  #begun = 0
  #isDraining = false
  #isSpent = false
  #isOver = false
  readonly #ended: () => void

  /** `own`: who has opened it. `ended` is called once. */
  constructor(
    socket: SessionSocket,
    context: RequestContext<E>,
    ports: EdgePorts<E>,
    own: Identity,
    network: string | null,
    ended: () => void,
  ) {
    this.#socket = socket
    this.#ports = ports
    this.#ended = ended
    this.#outbox = new Outbox(socket, network, (e) => this.close(GOING_AWAY, e.message))
    this.#logins.set(0, { identity: own, request: context.request })
    this.#context = {
      ...context,
      session: {
        timers: this.#timers,
        onList: () => this.#onList(),
        isSpent: () => this.#isSpent,
      },
    }
  }

  begin(): void {
    this.#outbox.say(encodeWelcome(VERSION, SESSION_CALLS, SESSION_MESSAGE_BYTES))
    this.#timers.set(() => this.drain('it has been open for long'), SESSION_MS)
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /** One message of the client. */
  onMessage(data: string | Uint8Array): void {
    if (this.#isOver) return
    if (typeof data === 'string') {
      if (data === 'ping') this.#socket.send('pong')
      else this.close(PROTOCOL_ERROR, 'a text is no message of a session')
      return
    }
    if (data.length > SESSION_MESSAGE_BYTES) {
      this.close(TOO_BIG, `a message has ${SESSION_MESSAGE_BYTES} bytes at most`)
      return
    }
    this.#begun = 0
    try {
      readClientMessage(data, this)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.close(PROTOCOL_ERROR, 'these bytes are no ClientMessage')
    }
  }

  // ---- the parts of a message ----

  hello(_version: number, window: number): void {
    this.#window = window
  }

  login(login: number, token: string, client: string): void {
    if (this.#logins.size >= SESSION_LOGINS && !this.#logins.has(login)) {
      this.close(PROTOCOL_ERROR, `a session has ${SESSION_LOGINS} logins at most`)
      return
    }
    if (token === '' && client === '') {
      this.#logins.set(login, { identity: this.#nobody(), request: this.#context.request })
      return
    }
    const pending: Promise<Login<E>> = this.#verify(token, client).then((verified) => {
      // Later calls need not wait, unless another token has replaced this one.
      if (this.#logins.get(login) === pending) this.#logins.set(login, verified)
      return verified
    })
    this.#logins.set(login, pending)
  }

  #nobody(): Identity {
    return this.#context.closed ? Errors.userEmpty() : NOBODY
  }

  async #verify(token: string, client: string): Promise<Login<E>> {
    let { request } = this.#context
    try {
      if (client !== '') {
        request = copyRequest(request) as typeof request
        await applyAddress(request, client, this.#context.env)
      }
      const bare = token.startsWith('Bearer ') ? token.slice(7) : token
      const identity = token === '' ? this.#nobody() : await identityOf(bare, this.#context)
      return { identity, request }
    } catch (e) {
      return { identity: this.#toError(e), request }
    }
  }

  call(wire: Call): void {
    const { id } = wire
    if (id === 0 || this.#calls.has(id)) {
      this.close(PROTOCOL_ERROR, id === 0 ? 'a call has no id' : `call ${id} is open already`)
      return
    }
    if (++this.#begun > SESSION_CALLS) {
      this.close(PROTOCOL_ERROR, `a session has ${SESSION_CALLS} calls at most`)
      return
    }
    const way = WAYS.get(wire.method)
    const { cluster } = this.#context.target
    const ended = (code: Code): void => {
      this.#calls.delete(id)
      countRequest(cluster, way?.path ?? 'other', httpStatus(code))
    }
    const call = new OpenCall(id, this.#outbox, this.#window, ended, (e) => this.#toError(e))
    if (this.#isDraining) call.refuse(ending())
    else if (this.#calls.size >= SESSION_CALLS) call.refuse(Errors.tooManyRequests())
    else if (way === undefined)
      call.refuse(new EtcdError(Code.Unimplemented, `quorate: no method ${wire.method}`))
    else {
      this.#calls.set(id, call)
      this.#work(way, wire, call).catch((e: unknown) => call.fail(e))
    }
  }

  async #work(way: Way, wire: Call, call: OpenCall): Promise<void> {
    const trace = new Trace(null)
    if (wire.json) {
      if (this.#context.closed) trace.serveStrangers()
      call.tellTiming((isRefused) => trace.timingFor(isRefused))
    }
    const login = this.#logins.get(wire.login)
    if (login === undefined) throw Errors.invalidAuthToken()
    const { identity, request } = login instanceof Promise ? await login : login
    if (identity instanceof EtcdError) throw identity
    const options = optionsOf(wire, identityAtStart(identity), this.#context.closed)
    const context = { ...this.#context, request, trace }
    await carryOut(way, wire, call, { context, ports: this.#ports, options })
  }

  request(call: number, message: Uint8Array, last: boolean): void {
    this.#calls.get(call)?.request({ message, last })
  }

  taken(call: number, bytes: number): void {
    this.#calls.get(call)?.taken(bytes)
  }

  cancel(call: number): void {
    this.#calls.get(call)?.leave()
  }

  // ---- the end ----

  #toError(e: unknown): EtcdError {
    if (e instanceof EtcdError) return e
    logMistake(e, this.#context.trace.id)
    return Errors.internal()
  }

  /** The platform lets a request, and a session is one, make so many requests of its own. */
  #onList(): void {
    this.#lists++
    if (this.#lists >= SESSION_LISTS) this.drain('it has carried very many calls')
  }

  /** Begins no more calls, and ends when those that are open have had their time. */
  drain(why: string): void {
    if (this.#isDraining || this.#isOver) return
    this.#isDraining = true
    this.#outbox.say(encodeDrain(why, SESSION_DRAIN_MS))
    this.#timers.set(() => {
      this.#isSpent = true
      this.close(GOING_AWAY, why)
    }, SESSION_DRAIN_MS)
  }

  /** Ends the session from this side. */
  close(code: number, why: string): void {
    if (this.#isOver) return
    this.end()
    try {
      this.#socket.close(code, `quorate: ${why}`.slice(0, 120))
    } catch {
      // The client has closed it.
    }
  }

  /** The client is gone: nobody waits for its calls. */
  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    // The end of a session is no answer to its calls: their client asks again in another one.
    this.#outbox.end()
    for (const call of [...this.#calls.values()]) call.leave()
    this.#timers.stop()
    this.#ended()
  }
}

const NOBODY: Identity = { token: null, verified: null }

/** Nothing was done: the client asks on another session. */
function ending(): EtcdError {
  return new EtcdError(Code.Unavailable, 'quorate: this session ends: begin another')
}

/** What a call's headers say by HTTP. */
export function optionsOf(
  {
    timeoutMs,
    requestId,
    ageMs,
    minRevision,
    requireLeader,
  }: Pick<Call, 'timeoutMs' | 'requestId' | 'ageMs' | 'minRevision' | 'requireLeader'>,
  identity: Pick<CallOptions, 'token' | 'verified'>,
  closed: boolean,
): CallOptions {
  if (requestId.length !== 0 && requestId.length !== REQUEST_ID_BYTES)
    throw new EtcdError(Code.InvalidArgument, 'quorate: request_id must be 16 random bytes')
  return {
    ...identity,
    timeoutMs: timeoutMs > 0 ? Math.min(timeoutMs, MAX_STREAM_TIMEOUT_MS) : PROPOSAL_TIMEOUT_MS,
    ownTimeout: timeoutMs > 0,
    minRevision: Math.max(0, minRevision),
    requestId: requestId.length === 0 ? null : requestId,
    ageMs,
    closed,
    requireLeader,
  }
}
