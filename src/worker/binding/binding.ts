/**
 * The adapter for service bindings. It serves unary calls by RPC, and builds the scope of HTTP
 * requests and sessions (../binding-http.ts). There are no tokens here. The user, cluster and key
 * prefix come from the binding's `props`, which no request can change.
 */

import { readOnlyAccountName } from '../../base/accounts.ts'
import { EMPTY } from '../../base/bytes.ts'
import { emailUser } from '../../base/users.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import type { MemoryEnv } from '../../durable/memory.ts'
import { isolateMemory } from '../../durable/memory.ts'
import { Code, EtcdError, invalidArgument, UnknownOutcome } from '../../errors/index.ts'
import { rpcById } from '../../etcd/rpcs.ts'
import { authRevision } from '../../types.ts'
import { callerAccount } from '../context/caller-account.ts'
import type { EdgePorts, RequestScope } from '../context/context.ts'
import { Subrequests } from '../context/subrequests.ts'
import { Trace } from '../context/trace.ts'
import { isAuthRequired } from '../identity/access-mode.ts'
import { toEtcdError } from '../logging/log.ts'
import type { MembersEnv } from '../routing/caller.ts'
import { unary } from '../service/service.ts'
import { checkRequestMessage, PROTOBUF_ENCODING, toCallOptions } from '../session/protobuf.ts'
import type { SessionEnv } from '../session/session.ts'
import { type BindingRestrictions, boundPorts } from './bound-ports.ts'
import { type BindingProps, validateProps } from './props.ts'

export type { BindingProps }

/** Per-call options. They match the fields of `Call` in session.proto. */
export interface BindingCallOptions {
  /**
   * The idempotency key: 16 random bytes. A write that is retried with the same key is applied
   * once.
   */
  readonly requestId?: Uint8Array | undefined
  /** If the write is a retry, the time since the first attempt, in milliseconds. */
  readonly ageMs?: number | undefined
  /** A read waits until its member has applied this revision. */
  readonly minRevision?: bigint | undefined
  /** The caller's location, in the shape of `request.cf`. The nearest member is tried first. */
  readonly near?: object | undefined
}

/** The error of a failed call. */
export interface BindingRejection {
  /** The gRPC status code. */
  readonly code: number
  /** The error message. It matches etcd's if etcd has the same error. */
  readonly text: string
  /** The error's stable name (docs/reference/errors.md). */
  readonly reason: string
  /** Whether the outcome is unknown: the write may or may not have been applied. */
  readonly unknown: boolean
  /** How long to wait before a retry, if a member has named a delay. */
  readonly retryAfterMs?: number
}

/**
 * The protobuf-encoded response, or an error. A large response is streamed in a `Response` body.
 */
export type BindingResponse = Uint8Array | Response | BindingRejection

/** The state of a binding during one request of the calling Worker. */
export interface BindingContext<E> {
  /** The edge's unrestricted ports. */
  readonly ports: EdgePorts<E>
  readonly env: E
  readonly ctx: Pick<ExecutionContext, 'waitUntil'>
  readonly props: BindingProps
}

type BindingEnv = SessionEnv & MemoryEnv

const encoder = new TextEncoder()

/** Runs one unary RPC, given by its number in services.proto. Never rejects. */
export async function callViaBinding(
  binding: BindingContext<BindingEnv>,
  method: number,
  request: Uint8Array,
  callOptions?: BindingCallOptions,
): Promise<BindingResponse> {
  const trace = new Trace(null)
  try {
    const { requestId = EMPTY, ageMs = 0, minRevision = 0n, near } = callOptions ?? {}
    const scope = requestScope(binding, near, trace)
    const isValid = request instanceof Uint8Array && requestId instanceof Uint8Array
    if (!isValid || typeof minRevision !== 'bigint' || typeof ageMs !== 'number')
      throw invalidArgument(
        'invalid call: request and requestId must be Uint8Arrays, minRevision a bigint, and ageMs a number',
      )
    const rpc = rpcById(method)
    if (rpc === undefined || (rpc.member === null && rpc.name !== 'Settle'))
      throw new EtcdError(
        Code.Unimplemented,
        `quorate: method ${method} is only available in a session`,
      )
    const message = checkRequestMessage(rpc, request)
    const fields = {
      timeoutMs: 0,
      requireLeader: false,
      requestId,
      ageMs,
      minRevision: Number(minRevision),
    }
    const options = toCallOptions(fields)
    const { body } = await unary(rpc, message, { ...scope, options }, PROTOBUF_ENCODING)
    // Copy the body. Otherwise RPC would send the whole underlying buffer, which also contains
    // other callers' responses.
    return body instanceof ReadableStream ? new Response(body) : new Uint8Array(body)
  } catch (e) {
    const error = toEtcdError(e, trace)
    const { message: text, ...fields } = error.fields
    return { ...fields, text, unknown: error instanceof UnknownOutcome }
  }
}

/**
 * Returns an ID for the binding's deployment and props, or null if the props are invalid. The
 * client shares cached values only between bindings with the same ID. This does not call a member.
 */
export function bindingScope({ env, props }: BindingContext<MembersEnv>): string | null {
  if (validateProps(props) !== null) return null
  const { user, cluster = DEFAULT_CLUSTER, prefix, readOnly } = props
  const name = JSON.stringify([user, cluster, prefix]) + (readOnly ? ' read-only' : '')
  // An object ID is a hash of the name and the namespace, which is unique to the deployment.
  return env.MEMBERS.idFromName(name).toString()
}

/**
 * Returns the scope of a binding's call. Every transport starts here, and reaches members only
 * through the scope's restricted ports. Throws an EtcdError if the props are invalid.
 */
export function requestScope<E extends BindingEnv>(
  { ports, env, ctx, props }: BindingContext<E>,
  near: object | undefined,
  trace: Trace,
): RequestScope<E> {
  const authRequired = isAuthRequired(env)
  const bound = parseRestrictions(props, env)
  const { target, verified, readOnly } = bound
  const own = callerAccount({ target, network: null, authRequired: false }, { verified })
  const account = readOnly ? { ...own, name: readOnlyAccountName(own.name) } : own
  return {
    env,
    startedAt: Date.now(),
    ports: boundPorts(ports, bound),
    target,
    // Bindings skip the edge's token check. `boundPorts` tells members whether auth is required.
    authRequired: false,
    autoCreate: !authRequired,
    address: null,
    network: null,
    isLoopback: false,
    cf: near,
    trace,
    signal: undefined,
    waitUntil: (promise) => ctx.waitUntil(promise),
    subrequests: new Subrequests(env),
    timers: undefined,
    memory: isolateMemory(env),
    account,
    bindingAccount: account,
  }
}

/**
 * Converts props to a binding's restrictions. Throws an EtcdError if they are invalid or lack a
 * required user.
 */
function parseRestrictions(props: BindingProps, env: BindingEnv): BindingRestrictions {
  const authRequired = isAuthRequired(env)
  const problem = validateProps(props)
  if (problem !== null)
    throw new EtcdError(Code.PermissionDenied, `quorate: invalid binding props: ${problem}`)
  const { user, cluster = DEFAULT_CLUSTER, prefix = '', readOnly = false } = props
  if (authRequired && !user)
    throw bindingRejected(
      "this deployment requires authentication. Set user in the binding's props",
    )
  // The owner of that address could sign in with Access and get the binding's permissions.
  if (env.QUORATE_ACCESS_AUD && emailUser(user) !== null)
    throw bindingRejected('email addresses are reserved for Cloudflare Access. Use another user')
  return {
    target: { cluster, member: null },
    // As with a certificate, the user is checked against the current auth revision.
    verified: user ? { user, revision: authRevision(0), cluster: null, by: 'binding' } : null,
    authRequired,
    prefix: encoder.encode(prefix),
    readOnly,
  }
}

function bindingRejected(detail: string): EtcdError {
  return new EtcdError(Code.PermissionDenied, `quorate: binding rejected: ${detail}`)
}
