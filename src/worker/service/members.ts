/** Calls from the service layer to a cluster's members. */

import { EMPTY } from '../../base/bytes.ts'
import { Code, Errors, EtcdError, unknownOutcome } from '../../errors/index.ts'
import type { CallContext, CallOptions, RequestScope } from '../context/context.ts'
import { DEFAULT_OPTIONS } from '../context/context.ts'
import type { CallResponse, ClientCall, MemberClient } from '../context/contract.ts'
import { Method } from '../context/contract.ts'
import { generateRequestId } from '../context/ids.ts'
import { errorFromResponse } from '../context/reason.ts'

const ROOT = new TextEncoder().encode('root')

/** Returns the error in a member's response, or null if the call succeeded. */
export function responseError(response: CallResponse): EtcdError | null {
  const code = response.code ?? 0
  if (code === 0 && !response.unknown) return null
  if (response.message)
    return errorFromResponse(code === 0 ? { ...response, code: Code.Unavailable } : response)
  return response.unknown ? Errors.timeout() : new EtcdError(code as Code, '')
}

/** Returns the message in a member's response. Throws its error, which may be an UnknownOutcome. */
export function bodyOrThrow(response: CallResponse): Uint8Array {
  const error = responseError(response)
  if (error !== null) throw response.unknown ? unknownOutcome(error) : error
  return response.body ?? EMPTY
}

/**
 * Sends a call and returns the member's response, which may be an error. If the caller set the
 * timeout (`ownTimeout`), every kind of timeout is reported as DeadlineExceeded, as in etcd.
 */
export async function callMember(
  client: MemberClient,
  call: ClientCall,
  ownTimeout: boolean,
): Promise<CallResponse> {
  if (call.timeoutMs < 1) throw Errors.deadlineExceeded()
  const write = call.requestId !== undefined
  try {
    if (!ownTimeout) return await client.call(call)
    const timedOut = Promise.withResolvers<null>()
    const timer = setTimeout(() => timedOut.resolve(null), call.timeoutMs)
    const response = await Promise.race([client.call(call), timedOut.promise])
    clearTimeout(timer)
    if (response !== null && response.reason !== 'timeout') return response
    const unknown = response === null ? write : (response.unknown ?? false)
    return { ...Errors.deadlineExceeded().fields, unknown }
  } catch (e) {
    if (e instanceof EtcdError) throw e
    return { ...Errors.timeoutConnectionLost().fields, unknown: write }
  }
}

/** Sends one of the edge's own calls to the request's target. */
export function callTarget<E>(scope: RequestScope<E>, call: ClientCall): Promise<CallResponse> {
  return callMember(scope.ports.client(scope.target, scope), call, false)
}

/** Builds a call that has no caller, no request ID and the default timeout. */
export function edgeCall(method: Method, body = EMPTY): ClientCall {
  return buildCall(method, body, false, DEFAULT_OPTIONS)
}

/** Builds the call that a member receives. A write gets a request ID here if it has none. */
export function buildCall(
  method: Method,
  body: Uint8Array,
  write: boolean,
  options: CallOptions,
): ClientCall {
  const hasClientKey = options.requestId !== null
  return {
    method,
    body,
    timeoutMs: options.timeoutMs,
    minRevision: options.minRevision,
    ...(write ? { requestId: options.requestId ?? generateRequestId() } : {}),
    // A newly generated ID has no age, even if the caller has been retrying for a while.
    ...(write ? { firstSentAt: Date.now() - (hasClientKey ? options.ageMs : 0) } : {}),
    ...(write && hasClientKey ? { clientAssignedId: true, retry: options.ageMs > 0 } : {}),
    ...(options.token !== null ? { token: options.token } : {}),
    ...(options.verified !== null ? { verified: options.verified } : {}),
    ...(options.authRequired ? { authRequired: true } : {}),
    ...(options.requireLeader ? { requireLeader: true } : {}),
  }
}

/**
 * Asks a member to check that the caller's credentials are valid and, if required, that the caller
 * is root. The response contains either an error or the user name.
 */
export function requestAdmission(
  required: 'anyone' | 'root',
  client: MemberClient,
  options: CallOptions,
): Promise<CallResponse> {
  const call = buildCall(Method.AUTH_ADMIT, required === 'root' ? ROOT : EMPTY, false, options)
  return callMember(client, { ...call, audited: true }, options.ownTimeout)
}

/** Throws an EtcdError if the caller's token is invalid. Call this before accepting a socket. */
export async function checkCredentials(context: CallContext): Promise<void> {
  const { options } = context
  if (options.token === null && options.verified === null && !options.authRequired) return
  bodyOrThrow(
    await requestAdmission('anyone', context.ports.client(context.target, context), options),
  )
}
