/** A model of etcd's users, roles and permissions, limited to the operations that a run uses. */

import { decode } from '../../../src/etcd/codec.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { etcd } from '../../proto/generated/etcd.js'
import { text } from '../codec.ts'
import type { ModelOp, TxnStep } from '../model.ts'

const { Method } = quorate.member
const ROOT = 'root'
const WRITE = 1
const READ = 0
export const NO_NAME = 'etcdserver: user name is empty'
export const NO_USER = 'etcdserver: user name not found'
export const DENIED = 'etcdserver: permission denied'
export const OLD_REVISION = 'etcdserver: revision of auth store is old'

interface Permission {
  readonly key: string
  readonly end: string
  /** READ, WRITE, or 2 for both. */
  readonly type: number
}

/** The identity that a log entry records for its caller. */
export interface LoggedCaller {
  /** Empty for an unauthenticated caller. */
  readonly user: string
  /** The auth revision at the time of the request. */
  readonly revision: number
}

/** An auth change: an etcd method and its request message. */
export interface AuthChange {
  readonly kind: 'auth'
  readonly method: number
  /** Hex-encoded. */
  readonly body: string
}

export class AuthModel {
  enabled = false
  /** Starts at 1 and increases with every successful change. */
  revision = 1
  /** Role names by user. */
  readonly users = new Map<string, Set<string>>()
  readonly roles = new Map<string, Permission[]>()
  /** The user of each API key, by name. */
  readonly apiKeys = new Map<string, string>()

  copy(): AuthModel {
    return Object.assign(new AuthModel(), structuredClone({ ...this }))
  }

  /** Applies the change if the caller is authorized. Otherwise returns the error message. */
  apply(caller: LoggedCaller, { method, body }: AuthChange): string | null {
    const error = this.errorFor(caller, { kind: 'auth', method, body })
    if (error === null && this.mutate(method, Buffer.from(body, 'hex'))) this.revision++
    return error
  }

  /**
   * Returns an error message if the caller is not authorized to make the request, or null if it is.
   * Lease revokes need no check, because non-root users in the simulation only revoke leases that
   * have no keys.
   */
  errorFor(caller: LoggedCaller, request: ModelOp | AuthChange): string | null {
    if (!this.enabled) return null
    switch (request.kind) {
      case 'auth':
        return INTERNAL_METHODS.includes(request.method) ? null : this.checkAdmin(caller)
      case 'put':
      case 'delete':
      case 'txn':
      case 'range':
        return this.checkOp(caller, request)
      case 'rollback':
        return this.checkOp(caller, { ...request, kind: 'delete', prevKv: true })
      default:
        return null
    }
  }

  private checkOp(caller: LoggedCaller, op: TxnStep): string | null {
    switch (op.kind) {
      case 'range':
        return this.checkRange(caller, op.key, op.end, READ)
      case 'put':
        return (
          this.checkRange(caller, op.key, '', WRITE) ??
          (op.prevKv ? this.checkRange(caller, op.key, '', READ) : null)
        )
      case 'increment':
        return (
          this.checkRange(caller, op.key, '', WRITE) ?? this.checkRange(caller, op.key, '', READ)
        )
      case 'delete':
        return (
          this.checkRange(caller, op.key, op.end, WRITE) ??
          (op.prevKv ? this.checkRange(caller, op.key, op.end, READ) : null)
        )
      case 'txn': {
        // Check both branches, regardless of which one runs.
        for (const { key } of op.compare) {
          const error = this.checkRange(caller, key, '', READ)
          if (error !== null) return error
        }
        return (
          [...op.success, ...op.failure]
            .map((o) => this.checkOp(caller, o))
            .find((error) => error !== null) ?? null
        )
      }
    }
  }

  private checkAdmin({ user }: LoggedCaller): string | null {
    if (user === '') return NO_NAME
    const roles = this.users.get(user)
    return roles === undefined ? NO_USER : roles.has(ROOT) ? null : DENIED
  }

  private checkRange(
    { user, revision }: LoggedCaller,
    key: string,
    end: string,
    type: number,
  ): string | null {
    if (revision === 0) return NO_NAME
    if (revision < this.revision) return OLD_REVISION
    const userRoles = this.users.get(user)
    if (userRoles?.has(ROOT)) return null
    const permissions = [...(userRoles ?? [])].flatMap((role) => this.roles.get(role) ?? [])
    return covers(
      permissions.filter((p) => p.type === type || p.type === 2),
      key,
      end,
    )
      ? null
      : DENIED
  }

  /** Applies a change. Returns false if it is invalid or has no effect. */
  private mutate(method: quorate.member.Method, body: Uint8Array): boolean {
    const { users, roles, apiKeys } = this
    switch (method) {
      case Method.USER_ADD: {
        const { name } = etcd.AuthUserAddRequest.decode(body)
        return !users.has(name) && users.set(name, new Set()) === users
      }
      case Method.USER_DELETE:
        return users.delete(etcd.AuthUserDeleteRequest.decode(body).name)
      case Method.ROLE_ADD: {
        const { name } = etcd.AuthRoleAddRequest.decode(body)
        return !roles.has(name) && roles.set(name, []) === roles
      }
      case Method.ROLE_DELETE: {
        const { role } = etcd.AuthRoleDeleteRequest.decode(body)
        for (const userRoles of users.values()) if (roles.has(role)) userRoles.delete(role)
        return roles.delete(role)
      }
      case Method.USER_GRANT_ROLE: {
        const { user, role } = etcd.AuthUserGrantRoleRequest.decode(body)
        const userRoles = users.get(user)
        return (
          userRoles !== undefined &&
          roles.has(role) &&
          !userRoles.has(role) &&
          userRoles.add(role) === userRoles
        )
      }
      case Method.ROLE_GRANT_PERMISSION: {
        const { name, perm } = etcd.AuthRoleGrantPermissionRequest.decode(body)
        const permissions = roles.get(name)
        if (permissions === undefined) return false
        const granted = {
          key: text(perm?.key),
          end: text(perm?.rangeEnd),
          type: perm?.permType ?? 0,
        }
        const others = permissions.filter((p) => p.key !== granted.key || p.end !== granted.end)
        roles.set(
          name,
          [...others, granted].sort((a, b) => (a.key < b.key ? -1 : 1)),
        )
        return true
      }
      case Method.USER_REVOKE_ROLE:
        return (
          users
            .get(etcd.AuthUserRevokeRoleRequest.decode(body).name)
            ?.delete(etcd.AuthUserRevokeRoleRequest.decode(body).role) ?? false
        )
      case Method.ROLE_REVOKE_PERMISSION: {
        const { role, key, rangeEnd } = etcd.AuthRoleRevokePermissionRequest.decode(body)
        const permissions = roles.get(role)
        const remaining = permissions?.filter(
          (p) => p.key !== text(key) || p.end !== text(rangeEnd),
        )
        if (remaining === undefined || remaining.length === permissions?.length) return false
        return roles.set(role, remaining) === roles
      }
      // The user of the run's keys is never deleted.
      case Method.API_KEY_CREATE: {
        const { name, user } = quorate.member.NewApiKey.decode(body)
        return users.has(user) && !apiKeys.has(name) && apiKeys.set(name, user) === apiKeys
      }
      case Method.API_KEY_REVOKE:
        return apiKeys.delete(decode('ApiKeyRevokeRequest', body).name)
      case Method.USER_CHANGE_PASSWORD:
        return users.has(etcd.AuthUserChangePasswordRequest.decode(body).name)
      case Method.AUTH_BOOTSTRAP:
        if (this.enabled) return false
        users.set(ROOT, new Set([...(users.get(ROOT) ?? []), ROOT]))
        if (!roles.has(ROOT)) roles.set(ROOT, [])
        this.enabled = true
        return true
      case Method.AUTHENTICATE:
      case Method.AUTH_TOKEN_USE:
        return false
      default:
        throw new Error(`the auth model does not support method ${method}`)
    }
  }
}

/** Methods that members and the edge call without a user. */
const INTERNAL_METHODS: readonly number[] = [
  Method.AUTHENTICATE,
  Method.AUTH_TOKEN_USE,
  Method.AUTH_BOOTSTRAP,
]

/** Reports whether the union of the permissions covers the range. */
function covers(permissions: readonly Permission[], key: string, end: string): boolean {
  const last = endOf(key, end)
  let at: string | null = key
  for (const p of [...permissions].sort((a, b) => (a.key < b.key ? -1 : 1))) {
    if (at === null || p.key > at) break
    const to = endOf(p.key, p.end)
    if (to === null || to > at) at = to
  }
  return at === null || (last !== null && at >= last)
}

/** Returns the exclusive end of a range, or null if it is unbounded. */
function endOf(key: string, end: string): string | null {
  return end === '' ? `${key}\0` : end === '\0' ? null : end
}
