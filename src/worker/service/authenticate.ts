/** Checks passwords against the auth record that a member returns. */

import { base64 } from '../../base/base64.ts'
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { LoginRateLimiter } from '../../base/rate-limiter.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { decode, encode } from '../../etcd/codec.ts'
import {
  AUTH_WAIT_MS,
  MAX_STALE_CHECKS,
  MAX_USER_NAME_BYTES,
  NETWORK_LOGIN_BURST,
  NETWORK_LOGINS_PER_SECOND,
  ROOT_LOGIN_AGE_MS,
  TOTAL_LOGIN_BURST,
  TOTAL_LOGINS_PER_SECOND,
  USER_LOGIN_BURST,
  USER_LOGINS_PER_SECOND,
} from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { authRevision } from '../../types.ts'
import { rememberUser } from '../context/caller-account.ts'
import type { CallContext, CallOptions, RequestScope } from '../context/context.ts'
import { AS_ADMIN } from '../context/context.ts'
import { type CallResponse, type MemberClient, Method } from '../context/contract.ts'
import { generateRequestId } from '../context/ids.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import { hasRootPassword } from '../identity/access-mode.ts'
import { whenNotBusy } from '../identity/auth-queue.ts'
import { hashNewPassword } from '../identity/hashing.ts'
import { type JwtEnv, signJwt, usesJwt } from '../identity/jwt.ts'
import { checkPassword, type PasswordEnv, timingSafeEqual } from '../identity/password.ts'
import { attemptDigest, rememberWrong, wasWrong } from '../identity/wrong-passwords.ts'
import { type AuditCallFields, audit, describeChange } from '../logging/audit.ts'
import {
  bodyOrThrow,
  buildCall,
  callMember,
  callTarget,
  edgeCall,
  requestAdmission,
  responseError,
} from './members.ts'
import type { UnaryResponse } from './responses.ts'
import type { RunningCall } from './running-call.ts'

export type AuthEnv = JwtEnv & PasswordEnv & GateEnv

/** Limits are per isolate. */
const loginLimiter = new LoginRateLimiter({
  perName: [USER_LOGIN_BURST, USER_LOGINS_PER_SECOND],
  perCaller: [NETWORK_LOGIN_BURST, NETWORK_LOGINS_PER_SECOND],
  total: [TOTAL_LOGIN_BURST, TOTAL_LOGINS_PER_SECOND],
})

/** The user that the root password belongs to. */
const ROOT = 'root'
/** The largest login request that may be queued. Any valid name and password fit. */
const MAX_WAITING_LOGIN_BYTES = 4096

/**
 * A placeholder stored as root's password hash. It means that root has only the deployment's root
 * password. A real hash would outlive a change of that password, also in backups, and any cluster
 * admin could take a snapshot and crack it offline.
 */
const REFERENCE_BYTES = new TextEncoder().encode('$quorate-owner$')

/**
 * Returns the rate limiter's key for a user, or null if the name is too long to exist. If the
 * deployment has a root password, root has that password in every cluster, so all attempts to
 * guess it share one key.
 */
function limiterKeyFor(
  { target, env }: Pick<RequestScope<GateEnv>, 'target' | 'env'>,
  name: string,
): string | null {
  if (new TextEncoder().encode(name).length > MAX_USER_NAME_BYTES) return null
  return hasRootPassword(env) && name === ROOT ? ROOT : `${target.cluster}/${name}`
}

interface RecordRequest {
  readonly name: string
  readonly client: MemberClient
  readonly options: CallOptions
  readonly network: string | null
  /** The deadline for waiting on the results of other logins, in milliseconds since the epoch. */
  readonly waitUntil: number
}

interface LoginAttempt extends RecordRequest {
  /** The user's key in this isolate's rate limiter. */
  readonly limiterKey: string
  readonly password: string
  /** Runs if the password is correct. A response with the code Aborted repeats the check. */
  readonly onCorrect: (
    record: quorate.member.AuthRecord,
    login: RecordRequest,
  ) => Promise<CallResponse>
}

/** Fetches the record to check a password against. Throws if the member returns an error. */
async function fetchAuthRecord({
  name,
  client,
  options,
  network,
  waitUntil,
}: RecordRequest): Promise<quorate.member.AuthRecord> {
  const body = new TextEncoder().encode(name)
  const call = buildCall(Method.AUTH_RECORD, body, false, options)
  const response = await whenNotBusy(async () => {
    const result = await callMember(
      client,
      network === null ? call : { ...call, network },
      options.ownTimeout,
    )
    return result.reason === 'loginsPending' ? 'busy' : result
  }, waitUntil - Date.now())
  const error = responseError(response)
  if (error !== null) throw error
  return quorate.member.AuthRecord.decode(response.body ?? new Uint8Array(0))
}

/** The `LoginRateLimiter` method that records the result of an attempt at the edge. */
type Charge = 'recordSuccess' | 'recordFailure' | 'refundUser' | 'cancel'

/** Runs a login attempt that the rate limiter has allowed, and records its result exactly once. */
async function runAndSettle(
  login: LoginAttempt,
  scope: RequestScope<AuthEnv>,
): Promise<CallResponse> {
  let charge = 'recordFailure' as Charge
  try {
    return await attemptLogin(login, scope, (outcome) => {
      charge = outcome
    })
  } finally {
    loginLimiter[charge](login.limiterKey, login.network)
  }
}

/**
 * Checks the password and calls `onCorrect`. As in etcd, it starts over if auth changed in between.
 *
 * Every rejection computes a hash, so that timing does not reveal which users exist. If the
 * deployment requires authentication, the error does not reveal that either. The attempt counts as
 * a wrong guess unless `charge` is called.
 */
async function attemptLogin(
  login: LoginAttempt,
  { env, startedAt }: RequestScope<AuthEnv>,
  charge: (as: Charge) => void,
): Promise<CallResponse> {
  for (let round = 0; round < MAX_STALE_CHECKS; round++) {
    const record = await fetchAuthRecord(login).catch((error: unknown) => {
      // A retry while the cluster has no leader does not count as a guess. A timeout that the
      // caller set does count, because the caller could make it too short to ever get a response.
      if (error instanceof EtcdError && error.code === Code.Unavailable) charge('cancel')
      // Retries against a member's limit must not use up the caller's credits here.
      if (error instanceof EtcdError && error.reason === 'tooManyAttempts') charge('refundUser')
      throw error
    })
    // A request outlives a rotation of the root password, and `env` then has the old one.
    if (login.limiterKey === ROOT && Date.now() - startedAt > ROOT_LOGIN_AGE_MS)
      throw new EtcdError(Code.DeadlineExceeded, 'quorate: root must log in with a new request')
    const { password, decoy, noPassword } = record
    if (noPassword && !login.options.authRequired) {
      await report(Method.AUTH_WRONG, login)
      throw Errors.noPasswordUser()
    }
    const digest = await attemptDigest(login.limiterKey, login.password, record)
    // Skip this shortcut if authentication is required, because its timing would reveal which
    // passwords others have tried.
    if (!login.options.authRequired && wasWrong(digest)) {
      charge('refundUser')
      await report(Method.AUTH_WRONG, login, true)
      throw Errors.authFailed()
    }
    // A record without a hash may stand in for a missing cluster, so it must not yield a token.
    const isCorrect =
      (password.length > 0 && (await isRootPasswordLogin(login, env))) ||
      (await checkPassword(login.password, noPassword ? EMPTY : password, env, decoy))
    if (!isCorrect) {
      rememberWrong(digest)
      await report(Method.AUTH_WRONG, login)
      throw Errors.authFailed()
    }
    // The password was correct, even if no member can issue the token.
    charge('recordSuccess')
    const response = await login.onCorrect(record, login)
    if (response.code !== Code.Aborted) return response
  }
  throw Errors.tooManyRequests()
}

async function issueToken(
  { revision, response, cluster }: quorate.member.AuthRecord,
  login: RecordRequest,
  scope: RequestScope<AuthEnv>,
): Promise<CallResponse> {
  const { env } = scope
  if (usesJwt(env)) {
    const token = await signJwt(
      { user: login.name, revision: authRevision(toNumber(revision)), cluster },
      env,
    )
    // A member learns that a login succeeded by issuing its token, but the edge issues JWTs.
    scope.waitUntil(report(Method.AUTH_RIGHT, login))
    const { header } = decode('AuthenticateResponse', response)
    return { body: encode('AuthenticateResponse', { header, token }) }
  }
  const body = quorate.member.AuthenticateRequest.encode({ name: login.name, revision }).finish()
  const call = {
    ...buildCall(Method.AUTHENTICATE, body, true, login.options),
    ...(login.network === null ? {} : { network: login.network }),
  }
  return callMember(login.client, call, login.options.ownTimeout)
}

/** Reports whether this is a root login with the deployment's root password. */
async function isRootPasswordLogin(login: LoginAttempt, env: AuthEnv): Promise<boolean> {
  const { QUORATE_ROOT_PASSWORD: password = '' } = env
  return login.name === ROOT && password !== '' && isSameSecret(login.password, password)
}

/** Compares digests, so that timing reveals nothing, not even the lengths. */
async function isSameSecret(login: string, b: string): Promise<boolean> {
  const digest = async (text: string) =>
    new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text)))
  return timingSafeEqual(...(await Promise.all([digest(login), digest(b)])))
}

/**
 * Reports the result of a login attempt to the member. The member counted the attempt against its
 * rate limit when it returned the auth record, and AUTH_RIGHT refunds it. If the report is lost,
 * the attempt counts as a failure.
 */
async function report(
  method: typeof Method.AUTH_RIGHT | typeof Method.AUTH_WRONG,
  { name, client, options, network }: RecordRequest,
  isRepeat = false,
): Promise<void> {
  const call = { ...buildCall(method, new TextEncoder().encode(name), false, options), isRepeat }
  await client.call(network === null ? call : { ...call, network }).catch(() => {})
}

/** Takes an attempt from this isolate's rate limiter. Throws an EtcdError if none is left. */
function takeAttempt(name: string | null, network: string | null): 'taken' | 'busy' {
  if (loginLimiter.isBusy(name, network, Date.now())) return 'busy'
  if (!loginLimiter.take(name, network, Date.now())) throw Errors.tooManyAttempts()
  return 'taken'
}

/**
 * Waits until the rate limiter allows a password check, and returns the function that makes it. The
 * caller must call that exactly once. `requestBytes` is the size of the request that has to wait.
 */
async function admitLogin(
  context: CallContext<AuthEnv>,
  attempt: Pick<LoginAttempt, 'name' | 'password' | 'onCorrect'>,
  requestBytes: number,
): Promise<() => Promise<CallResponse>> {
  const { options, network } = context
  const limiterKey = limiterKeyFor(context, attempt.name)
  // Ignore the caller's identity, minimum revision and idempotency key. Every login issues a new
  // token.
  const anonymous = { ...options, token: null, verified: null, requestId: null, minRevision: 0 }
  const client = context.ports.client(context.target, context)
  // A queued login keeps its message in memory, so oversized logins are not queued.
  const timeoutMs = options.ownTimeout ? options.timeoutMs : AUTH_WAIT_MS
  const waitMs = requestBytes > MAX_WAITING_LOGIN_BYTES ? 0 : timeoutMs
  const login = { ...attempt, client, options: anonymous, network, waitUntil: Date.now() + waitMs }
  await whenNotBusy(() => takeAttempt(limiterKey, network), waitMs)
  return async () => {
    if (limiterKey !== null) return runAndSettle({ ...login, limiterKey }, context)
    loginLimiter.recordFailure(null, network)
    await checkPassword(attempt.password, EMPTY, context.env)
    throw Errors.authFailed()
  }
}

/**
 * Changes the caller's own password. A token, an API key or a binding does not suffice, so it also
 * checks the current password, under the same rate limits as a login.
 */
export async function changeOwnPassword(
  message: Uint8Array,
  context: CallContext<AuthEnv>,
  auditFields: AuditCallFields,
): Promise<CallResponse> {
  const { options, network, env } = context
  const request = decode('AuthUserChangePasswordRequest', message)
  const { name } = request
  const client = context.ports.client(context.target, context)
  const admitted = await requestAdmission('anyone', client, options)
  if (responseError(admitted) !== null) return admitted
  if (admitted.user !== name) return { ...admitted, ...Errors.permissionDenied().fields }
  const onCorrect: LoginAttempt['onCorrect'] = async ({ revision }, login) => {
    await report(Method.AUTH_RIGHT, login)
    const hash = await hashNewPassword(request, network, env, options.requestId)
    const body = quorate.member.OwnPassword.encode({ name, hash, revision }).finish()
    const call = buildCall(Method.USER_CHANGE_OWN_PASSWORD, body, true, options)
    return callMember(client, { ...call, ...auditFields }, options.ownTimeout)
  }
  const password = request.quorateCurrentPassword
  return (await admitLogin(context, { name, password, onCorrect }, message.length))()
}

/** The Authenticate RPC: checks a password and returns a token. */
export async function authenticate(
  message: Uint8Array,
  { context }: RunningCall<AuthEnv>,
): Promise<UnaryResponse> {
  const { name, password } = decode('AuthenticateRequest', message)
  const onCorrect: LoginAttempt['onCorrect'] = (record, login) => issueToken(record, login, context)
  const change = describeChange(Method.AUTHENTICATE, message) ?? {}
  const logIn = await admitLogin(context, { name, password, onCorrect }, message.length)
  const response = await audit(context, change, 'password', logIn)
  const body = bodyOrThrow(response)
  if (!usesJwt(context.env))
    rememberUser(
      context.target.cluster,
      { token: decode('AuthenticateResponse', body).token },
      name,
    )
  return { message: body }
}

/**
 * Reports whether `sent` is `root:<password>` in base64. Throws an EtcdError if the password has
 * had too many failed attempts.
 */
export async function checkRootCredential(
  sent: string,
  password: string,
  network: string | null,
): Promise<boolean> {
  await whenNotBusy(() => takeAttempt(ROOT, network))
  const same = await isSameSecret(sent, base64(new TextEncoder().encode(`${ROOT}:${password}`)))
  if (same) loginLimiter.recordSuccess(ROOT, network)
  else loginLimiter.recordFailure(ROOT, network)
  return same
}

/** Creates the root user and enables auth in a new cluster of a deployment that requires it. */
export async function bootstrapAuth<E>(context: RequestScope<E>): Promise<CallResponse> {
  const call = {
    ...edgeCall(Method.AUTH_BOOTSTRAP, REFERENCE_BYTES),
    requestId: generateRequestId(),
  }
  try {
    return await callTarget(context, call)
  } catch (e) {
    if (e instanceof EtcdError) return e.fields
    throw e
  }
}

/**
 * Removes root's stored hash if it matches the deployment's root password. A backup of a
 * self-hosted cluster has such a hash. Throws an EtcdError if a call fails.
 */
export async function removeRootPasswordHash<E extends PasswordEnv>(
  context: RequestScope<E>,
  password: string,
): Promise<void> {
  const record = await fetchRootRecord(context)
  if (await checkPassword(password, record.password, context.env)) await clearRootPassword(context)
}

/** Reports whether a stored hash means that root has no password of its own. */
export function isReference(hash: Uint8Array): boolean {
  return equalBytes(hash, REFERENCE_BYTES)
}

export async function fetchRootRecord<E>(
  context: RequestScope<E>,
): Promise<quorate.member.AuthRecord> {
  const client = context.ports.client(context.target, context)
  const root = { name: ROOT, client, options: AS_ADMIN, network: context.network, waitUntil: 0 }
  const record = await fetchAuthRecord(root)
  await report(Method.AUTH_RIGHT, root)
  return record
}

/** Leaves root with only the deployment's root password. This also invalidates root's tokens. */
export async function clearRootPassword<E>(context: RequestScope<E>): Promise<void> {
  const client = context.ports.client(context.target, context)
  const hashedPassword = base64(REFERENCE_BYTES)
  const body = encode('AuthUserChangePasswordRequest', { name: ROOT, hashedPassword })
  const call = buildCall(Method.USER_CHANGE_PASSWORD, body, true, AS_ADMIN)
  const error = responseError(await callMember(client, call, false))
  if (error !== null) throw error
}

/** Reports whether auth is enabled in the target cluster. */
export async function isAuthEnabled<E>(context: RequestScope<E>): Promise<boolean> {
  const call = edgeCall(Method.AUTH_STATUS)
  const response = await callTarget(context, call)
  const error = responseError(response)
  if (error !== null) throw error
  return decode('AuthStatusResponse', response.body ?? EMPTY).enabled
}
