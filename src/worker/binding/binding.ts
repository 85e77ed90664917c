/**
 * What an app's Worker reaches by a binding instead of by URL: calls by RPC, and a session where
 * one is needed. Nobody shows a token here. Who asks, of which cluster and for which keys is in the
 * binding's `props`, which are written where the binding is declared, and which no request can
 * change (docs/security.md).
 */
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { authRevision } from '../../types.ts'
import { type EdgePorts, Method, type RequestContext } from '../context/contract.ts'
import { Trace } from '../context/trace.ts'
import { errorAnswer } from '../http/answer.ts'
import { RequestHeaders } from '../http/request-headers.ts'
import { closedToStrangers, type GateEnv } from '../identity/gate.ts'
import { logMistake } from '../logging/log.ts'
import type { MembersEnv } from '../routing/caller.ts'
import { ask, callOf, errorOf } from '../service/members.ts'
import { perform } from '../service/unary.ts'
import { ENCODED, type SessionEnv } from '../session/carry-out.ts'
import { WAYS } from '../session/methods.ts'
import { optionsOf } from '../session/session.ts'
import { sessionSocket } from '../session/upgrade.ts'
import { type Bound, boundPorts } from './bound-ports.ts'
import { type BindingProps, problemOfProps } from './props.ts'

export type { BindingProps }

/** What goes with a call beside its request, as in a session (docs/session.md). */
export interface BindingCallOptions {
  /** 16 random bytes: a write that is sent again under the same ones is done once. */
  readonly requestId?: Uint8Array | undefined
  /** Of a write that is sent again: milliseconds since it was first sent. */
  readonly ageMs?: number | undefined
  /** A read waits until its member has applied this revision. */
  readonly minRevision?: bigint | undefined
  /** Where the caller is, as `request.cf` says it: the nearest member is asked first. */
  readonly near?: object | undefined
}

/** Why a call was refused. */
export interface BindingRefusal {
  /** gRPC's status code. */
  readonly code: number
  /** etcd's own words. */
  readonly text: string
  /** The error's stable name (docs/errors.md). */
  readonly reason: string
  /** The write may have been done. */
  readonly unknown: boolean
}

/** The response's message in protobuf; a long one as the body of a Response, as it is read. */
export type BindingAnswer = Uint8Array | Response | BindingRefusal

/** A binding, for one request of whoever has it. */
export interface Bindings<E> {
  /** The edge's own. */
  readonly ports: EdgePorts<E>
  readonly env: E
  readonly ctx: Pick<ExecutionContext, 'waitUntil'>
  readonly props: BindingProps
}

const NOTHING = new Uint8Array(0)
const NO_HEADERS = new RequestHeaders(new Headers())
/** Of the request that a context has to have. Nobody sent it, so it says nothing of anybody. */
const URL_OF_BINDINGS = 'http://binding.quorate.internal/'
const encoder = new TextEncoder()

/** One call, by its number in session.proto. It never throws. */
export async function callByBinding<E extends SessionEnv & GateEnv>(
  binding: Bindings<E>,
  method: number,
  request: Uint8Array,
  given?: BindingCallOptions,
): Promise<BindingAnswer> {
  try {
    const { requestId = NOTHING, ageMs = 0, minRevision = 0n, near } = given ?? {}
    const { context, ports } = enter(binding, near)
    const isValid = request instanceof Uint8Array && requestId instanceof Uint8Array
    if (!isValid || typeof minRevision !== 'bigint' || typeof ageMs !== 'number')
      throw new EtcdError(
        Code.InvalidArgument,
        'quorate: a call is bytes, its revision a bigint, and its age a number',
      )
    const said = {
      timeoutMs: 0,
      requestId,
      ageMs,
      minRevision: Number(minRevision),
      requireLeader: false,
    }
    const options = optionsOf(said, { token: null, verified: null }, false)
    const client = ports.client(context.target, context)
    const way = WAYS.get(method)
    if (way?.kind === 'keepalive') {
      checkEncoded(way.request, request)
      const call = callOf(Method.LEASE_KEEP_ALIVE, request, false, options)
      const answer = await ask(client, call, false)
      const error = errorOf(answer)
      return error === null ? alone(answer.body ?? NOTHING) : refusalOf(error)
    }
    if (way?.kind !== 'unary')
      throw new EtcdError(Code.Unimplemented, `quorate: method ${method} needs a session`)
    checkEncoded(way.rpc.request, request)
    const asking = { context, client, options, wanted: () => true }
    const done = await perform(way.rpc, request, asking, ENCODED)
    if (done.kind === 'refused') return refusalOf(done.error, done.unknown)
    return done.kind === 'whole' ? alone(done.message) : new Response(done.stream)
  } catch (e) {
    if (e instanceof EtcdError) return refusalOf(e)
    logMistake(e, 'binding')
    return refusalOf(new EtcdError(Code.Internal, 'quorate: internal error'), true)
  }
}

/**
 * The answer in memory of its own. It came in a list with the answers to other callers, and the
 * platform hands an app all the memory that it lies in.
 */
function alone(answer: Uint8Array): Uint8Array {
  return new Uint8Array(answer)
}

/**
 * Opens a session (docs/session.md). It speaks for the same user, whatever it is told. `near` is as
 * in a call's options.
 */
export async function sessionByBinding<E extends SessionEnv & GateEnv>(
  binding: Bindings<E>,
  near: object | undefined,
): Promise<Response> {
  try {
    const { context, ports } = enter(binding, near)
    return await sessionSocket(context, ports)
  } catch (e) {
    if (e instanceof EtcdError) return errorAnswer(e)
    throw e
  }
}

/**
 * Identifies the binding's deployment and props, so that the client shares cached values only
 * between equal bindings. Null if the props are invalid. No member is called.
 */
export function scopeOfBinding({ env, props }: Bindings<MembersEnv>): string | null {
  if (problemOfProps(props) !== null) return null
  const { user, cluster = DEFAULT_CLUSTER, prefix } = props
  // An object ID is a hash of the name and the namespace, which is unique to the deployment.
  return env.MEMBERS.idFromName(JSON.stringify([user, cluster, prefix])).toString()
}

function refusalOf({ code, message, reason }: EtcdError, unknown = false): BindingRefusal {
  return { code, text: message, reason, unknown }
}

/**
 * The way to members that the binding has, and a context for its calls. Throws an EtcdError where
 * the binding has none.
 */
function enter<E extends GateEnv>(
  { ports, env, ctx, props }: Bindings<E>,
  near: object | undefined,
): { readonly context: RequestContext<E>; readonly ports: EdgePorts<E> } {
  const closed = closedToStrangers(env)
  const bound = boundOf(props, closed)
  const context: RequestContext<E> = {
    request: new Request(URL_OF_BINDINGS, near && { cf: near }) as RequestContext<E>['request'],
    headers: NO_HEADERS,
    env,
    ctx,
    target: bound.target,
    path: '/',
    // To the edge it is no stranger. Members are told by the ports what the deployment is.
    closed: false,
    founds: !closed,
    trace: new Trace(null),
  }
  return { context, ports: boundPorts(ports, bound) }
}

/** What the props say. Throws an EtcdError where nothing is done for them. */
function boundOf(props: BindingProps, closed: boolean): Bound {
  const problem = problemOfProps(props)
  if (problem !== null)
    throw new EtcdError(Code.PermissionDenied, `quorate: invalid binding props: ${problem}`)
  const { user, cluster = DEFAULT_CLUSTER, prefix = '' } = props
  if (closed && !user) throw refused('this deployment is closed, and its props name no user')
  return {
    target: { cluster, member: null },
    // At the revision that auth has when the call is served, as with a certificate.
    verified: user ? { user, revision: authRevision(0), cluster: null, by: 'binding' } : null,
    closed,
    prefix: encoder.encode(prefix),
  }
}

function refused(why: string): EtcdError {
  return new EtcdError(Code.PermissionDenied, `quorate: nothing is done for this binding: ${why}`)
}
