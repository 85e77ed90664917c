/** Handles etcd's Auth service, and the internal calls that the edge uses to verify passwords. */

import { ANONYMOUS_PRINCIPAL, AuthResult, ROOT } from '../../auth/index.ts'
import { isApiKey } from '../../base/api-key.ts'
import { EMPTY, textOf } from '../../base/bytes.ts'
import { invariant } from '../../base/invariant.ts'
import { LoginRateLimiter, RateLimiter } from '../../base/rate-limiter.ts'
import { isDefaultPrefix } from '../../cluster/names.ts'
import { Errors } from '../../errors/index.ts'
import { decodeAuthOp, fromPermission } from '../../etcd/auth.ts'
import { decode, encode } from '../../etcd/codec.ts'
import {
  MAX_USER_NAME_BYTES,
  OWN_PASSWORD_BURST,
  OWN_PASSWORD_INTERVAL_MS,
  USER_LOGIN_BURST,
  USER_LOGINS_PER_SECOND,
} from '../../limits.ts'
import type { Clock, Random } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { decodeMessage } from '../../proto/wire.ts'
import { type Credentials, throwIfDenied } from '../access/access.ts'
import type { Engine } from '../engine/engine.ts'
import type { CallResponse, Reply } from '../turn/reply.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'

const Method = quorate.member.Method
type Method = quorate.member.Method

/** As in etcd, a token starts with SECRET_LETTERS random letters from this alphabet. */
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'
const SECRET_LETTERS = 16
const encoder = new TextEncoder()

type AuthCaller = Credentials & Pick<quorate.member.ICall, 'network' | 'isRepeat'>

/** Handles auth calls, and rate limits the edge's requests for each user's password hash. */
export class AuthCalls {
  readonly #engine: Engine
  readonly #ports: { readonly clock: Clock; readonly random: Random }
  readonly #context: HandlerContext
  readonly #loginLimiter = new LoginRateLimiter({
    perName: [USER_LOGIN_BURST, USER_LOGINS_PER_SECOND],
    perCaller: null,
  })
  /** Every auth change invalidates all JWTs, and makes other users' pending writes start over. */
  readonly #ownPasswordLimiter = new RateLimiter(
    OWN_PASSWORD_BURST,
    1000 / OWN_PASSWORD_INTERVAL_MS,
  )

  constructor(engine: Engine, ports: { clock: Clock; random: Random }, context: HandlerContext) {
    this.#engine = engine
    this.#ports = ports
    this.#context = context
  }

  /** Handles one call within a turn. Errors are either thrown or passed to `reply`. */
  handle(call: IncomingCall, method: Method, body: Uint8Array, reply: Reply): void {
    if (this.#handleImmediate(method, body, call)) {
      reply({})
      return
    }
    const read = this.#read(method, body, call)
    if (read !== null) {
      const onReadFailed = (response: CallResponse): void => {
        this.#onReadFailed(method, body, call)
        reply(response)
      }
      this.#context.read(call, true, onReadFailed, () => {
        // A login's record is small, and must not wait behind large responses.
        if (method === Method.AUTH_RECORD) reply({ body: read() })
        else this.#context.whenMemoryAvailable(call, reply, () => ({ body: read() }))
      })
      return
    }
    const write = this.#write(method, body, call)
    invariant(write !== null, 'an auth call must be a report, a read or a write')
    this.#context.write(call, method, write, reply)
  }

  /**
   * Handles login result reports and admission checks, which need no ReadIndex round. Returns false
   * for any other call. Throws an EtcdError to reject the call.
   */
  #handleImmediate(method: Method, body: Uint8Array, call: AuthCaller): boolean {
    const text = (): string => textOf(body)
    if (method === Method.AUTH_RIGHT) this.#loginLimiter.recordSuccess(text(), call.network || null)
    else if (method === Method.AUTH_WRONG && call.isRepeat)
      this.#loginLimiter.refundUser(text(), call.network || null)
    else if (method === Method.AUTH_WRONG)
      this.#loginLimiter.recordFailure(text(), call.network || null)
    else if (method !== Method.AUTH_ADMIT || text() === ROOT) return false
    // If the deployment requires authentication, non-users have already been rejected. Otherwise,
    // only an invalid token is an error.
    else this.#engine.access.identify(call)
    return true
  }

  /**
   * Prepares an auth read. Returns a function that builds the response and must be called after a
   * ReadIndex round, or null if the call is not a read. etcd sends these calls through its log,
   * which has the same effect. Both this method and the returned function may throw an EtcdError.
   */
  #read(method: Method, body: Uint8Array, call: AuthCaller): (() => Uint8Array) | null {
    switch (method) {
      case Method.AUTH_STATUS:
        return () => {
          const { access, store } = this.#engine
          access.identify(call)
          const { enabled, revision: authRevision } = store.auth
          return encode('AuthStatusResponse', {
            header: this.#context.header(),
            enabled,
            authRevision,
          })
        }
      case Method.USER_GET:
        return () => this.#userGet(decode('AuthUserGetRequest', body).name, call)
      case Method.ROLE_GET:
        return () => this.#roleGet(decode('AuthRoleGetRequest', body).role, call)
      case Method.USER_LIST:
        return () => this.#userList(call)
      case Method.ROLE_LIST:
        return () => this.#roleList(call)
      case Method.API_KEY_LIST:
        return () => this.#apiKeyList(call)
      case Method.AUTH_ADMIT:
        return () => {
          this.#engine.access.requireRoot(call)
          return encoder.encode(this.#engine.key)
        }
      case Method.AUTH_RECORD: {
        if (body.length > MAX_USER_NAME_BYTES) throw Errors.authFailed()
        const name = textOf(body)
        // Charge the attempt before starting the ReadIndex round.
        const attempt = [name || null, call.network || null, this.#ports.clock.now()] as const
        if (this.#loginLimiter.isBusy(...attempt)) throw Errors.loginsPending()
        if (!this.#loginLimiter.take(...attempt)) throw Errors.tooManyAttempts()
        return () => this.#authRecord(name, call)
      }
      default:
        return null
    }
  }

  /**
   * Refunds a login attempt after a failed ReadIndex round, since no password hash was returned.
   */
  #onReadFailed(method: Method, body: Uint8Array, call: AuthCaller): void {
    if (method === Method.AUTH_RECORD)
      this.#loginLimiter.refundUser(textOf(body), call.network || null)
  }

  /** Returns the request body to propose, or null if the call is not an auth write. */
  #write(method: Method, body: Uint8Array, call: AuthCaller): Uint8Array | null {
    if (method === Method.AUTH_TOKEN_USE || decodeAuthOp(method, body) === null) return null
    if (method !== Method.AUTHENTICATE) {
      this.#admitChange(method, call)
      return body
    }
    const { name, revision } = decodeMessage(quorate.member.AuthenticateRequest, body)
    this.#loginLimiter.recordSuccess(name, call.network || null)
    const now = this.#ports.clock.now()
    return quorate.member.AuthenticateRequest.encode({
      name,
      revision,
      secret: this.#generateSecret(),
      now,
      expires: now + this.#engine.access.tokenTtlMs,
    }).finish()
  }

  /** Throws an EtcdError if the caller may not make this change now, whatever its roles. */
  #admitChange(method: Method, call: AuthCaller): void {
    const { access } = this.#engine
    // Every change could give a leaked key's holder access that outlasts its revocation.
    if (isApiKey(call.token)) {
      access.identify(call)
      throw Errors.apiKeyForbidden()
    }
    if (method !== Method.USER_CHANGE_OWN_PASSWORD) return
    if (!this.#ownPasswordLimiter.take(access.userName(call) ?? '', this.#ports.clock.now()))
      throw Errors.tooManyPasswordChanges()
  }

  #generateSecret(): string {
    return Array.from(
      { length: SECRET_LETTERS },
      () => LETTERS[this.#ports.random.int(LETTERS.length)],
    ).join('')
  }

  #userGet(name: string, call: Credentials): Uint8Array {
    const { access, store } = this.#engine
    const principal = access.identify(call) ?? ANONYMOUS_PRINCIPAL
    const admin = store.auth.checkAdmin(principal)
    if (admin !== AuthResult.Ok && name !== principal.user) throwIfDenied(admin)
    const user = store.auth.user(name)
    if (user === null) throw Errors.userNotFound()
    return encode('AuthUserGetResponse', { header: this.#context.header(), roles: user.roles })
  }

  #roleGet(name: string, call: Credentials): Uint8Array {
    const { access, store } = this.#engine
    const principal = access.identify(call) ?? ANONYMOUS_PRINCIPAL
    const admin = store.auth.checkAdmin(principal)
    if (admin !== AuthResult.Ok && !store.auth.hasRole(principal.user, name)) throwIfDenied(admin)
    const permissions = store.auth.role(name)
    if (permissions === null) throw Errors.roleNotFound()
    const perm = permissions.map(fromPermission)
    return encode('AuthRoleGetResponse', { header: this.#context.header(), perm })
  }

  #userList(call: Credentials): Uint8Array {
    this.#engine.access.requireRoot(call)
    const users = this.#engine.store.auth.users()
    return encode('AuthUserListResponse', { header: this.#context.header(), users })
  }

  #roleList(call: Credentials): Uint8Array {
    this.#engine.access.requireRoot(call)
    const roles = this.#engine.store.auth.roles()
    return encode('AuthRoleListResponse', { header: this.#context.header(), roles })
  }

  #apiKeyList(call: Credentials): Uint8Array {
    this.#engine.access.requireRoot(call)
    const apiKeys = this.#engine.store.auth
      .apiKeys()
      .map(({ name, user, created }) => ({ name, user, createdMs: created }))
    return encode('ApiKeyListResponse', { header: this.#context.header(), apiKeys })
  }

  #authRecord(name: string, { authRequired }: AuthCaller): Uint8Array {
    const { auth } = this.#engine.store
    // If the deployment requires authentication, do not reveal which named clusters exist. A named
    // cluster with auth disabled responds as if the password were wrong.
    if (!auth.enabled && (!authRequired || isDefaultPrefix(this.#engine.key)))
      throw Errors.authNotEnabled()
    const user = auth.enabled ? auth.user(name) : null
    return quorate.member.AuthRecord.encode({
      revision: auth.revision,
      response: encode('AuthenticateResponse', { header: this.#context.header() }),
      cluster: this.#engine.key,
      decoy: auth.user(ROOT)?.password ?? EMPTY,
      ...(user === null ? {} : { password: user.password, noPassword: user.noPassword }),
    }).finish()
  }
}
