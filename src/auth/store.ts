import type { ApiKeyParts } from '../base/api-key.ts'
import { compareBytes, EMPTY } from '../base/bytes.ts'
import { failInvariant } from '../base/invariant.ts'
import { AUTH_CACHED_USERS, AUTH_ROW_BYTES } from '../limits.ts'
import type { Sql } from '../ports.ts'
import { type AuthRevision, following, type LogIndex, logIndex } from '../types.ts'
import { addApiKey, findApiKey, hashedApiKey, removeApiKeys } from './api-keys.ts'
import {
  contains,
  firstKeyFrom,
  intervalAt,
  isGrantable,
  isSameRange,
  type MergedPermissions,
  mergePermissions,
  withPermission,
} from './ranges.ts'
import { AuthResult } from './results.ts'
import {
  type AuthRow,
  type AuthState,
  encodeRoleRow,
  encodeUserRow,
  listApiKeys,
  listRoles,
  listUsers,
  readRole,
  readState,
  readUser,
  removeRole,
  removeUser,
  writeRole,
  writeState,
  writeUser,
} from './rows.ts'
import { TokenStore } from './tokens.ts'
import {
  type ApiKey,
  type AuthOp,
  type Permission,
  PermissionType,
  type Principal,
  type User,
  type ValidToken,
} from './types.ts'

/** The name of etcd's superuser and of its role. */
export const ROOT = 'root'
const ALL_KEYS: Permission = {
  type: PermissionType.ReadWrite,
  key: EMPTY,
  rangeEnd: new Uint8Array(1),
}
const encoder = new TextEncoder()

/** A cached user. The merged permissions of its roles are computed on first use. */
interface CachedUser {
  readonly user: User
  permissions: MergedPermissions | null
}

/**
 * The auth store. A request that has several faults gets the same error as in etcd.
 * SQLite is the source of truth, and users are cached until the auth revision changes. While auth
 * is disabled, permission checks only read the `enabled` flag.
 */
export class Auth {
  readonly #sql: Sql
  #state: AuthState
  readonly #cache = new Map<string, CachedUser>()
  readonly #tokens: TokenStore

  constructor(sql: Sql) {
    this.#sql = sql
    this.#state = readState(sql)
    this.#tokens = new TokenStore(sql, (index, user) => this.#isTokenValid(index, user))
  }

  /** Discards cached state after the rows have been replaced. */
  reload(): void {
    this.#state = readState(this.#sql)
    this.#cache.clear()
    this.#tokens.count = null
  }

  /** The number of tokens, or null if unknown. The store saves it and sets it after a restart. */
  get tokenCount(): number | null {
    return this.#tokens.count
  }

  set tokenCount(count: number | null) {
    this.#tokens.count = count
  }

  get enabled(): boolean {
    return this.#state.enabled
  }

  /** The auth revision. Every change to users, roles, permissions or API keys increases it. */
  get revision(): AuthRevision {
    return this.#state.revision
  }

  // ---- queries ----

  user(name: string): User | null {
    return this.#find(name)?.user ?? null
  }

  /** The number of cached users. */
  get cached(): number {
    return this.#cache.size
  }

  /** Returns the names of all users. */
  users(): string[] {
    return Array.from(listUsers(this.#sql), (user) => user.name)
  }

  /** Returns a role's permissions, or null if the role does not exist. */
  role(name: string): readonly Permission[] | null {
    const permissions = readRole(this.#sql, name)
    return name === ROOT && permissions !== null ? [ALL_KEYS] : permissions
  }

  /** Returns the names of all roles. */
  roles(): string[] {
    return listRoles(this.#sql)
  }

  /** Checks that the principal may read or write every key in a range. */
  checkRange(
    principal: Principal,
    key: Uint8Array,
    rangeEnd: Uint8Array,
    type: 'read' | 'write',
  ): AuthResult {
    if (!this.enabled) return AuthResult.Ok
    if (principal.revision === 0) return AuthResult.UserEmpty
    if (principal.revision < this.revision) return AuthResult.OldRevision
    const cachedUser = this.#find(principal.user)
    if (cachedUser === null) return AuthResult.PermissionDenied
    if (cachedUser.user.roles.includes(ROOT)) return AuthResult.Ok
    return contains(this.#permissionsOf(cachedUser)[type], key, rangeEnd)
      ? AuthResult.Ok
      : AuthResult.PermissionDenied
  }

  /** Returns the first key at or after `from` that a user may read, or null if there is none. */
  firstReadable(user: string, from: Uint8Array): Uint8Array | null {
    if (!this.enabled) return from
    const cachedUser = this.#find(user)
    if (cachedUser === null) return null
    if (cachedUser.user.roles.includes(ROOT)) return from
    return firstKeyFrom(this.#permissionsOf(cachedUser).read, from)
  }

  /**
   * Like `checkRange`, but for a set of keys. The `next` callback must return the first key in the
   * set at or after `from`, or null if there is none. It may cut the key to `maxBytes`. The cost
   * thus depends on the permissions, rather than on the number or the length of the keys.
   */
  checkKeys(
    principal: Principal,
    next: (from: Uint8Array, maxBytes: number) => Uint8Array | null,
    type: 'read' | 'write',
  ): AuthResult {
    const cachedUser = this.#find(principal.user)
    const intervals = cachedUser && this.#permissionsOf(cachedUser)[type]
    let from: Uint8Array | null = EMPTY
    while (from !== null) {
      const key = next(from, intervals?.decisiveBytes ?? 1)
      if (key === null) break
      const result = this.checkRange(principal, key, EMPTY, type)
      if (result !== AuthResult.Ok) return result
      from = intervals ? (intervalAt(intervals, key)?.end ?? null) : null
    }
    return AuthResult.Ok
  }

  /**
   * Checks that the principal has the root role. Like etcd's IsAdminPermitted, it ignores the auth
   * revision.
   */
  checkAdmin(principal: Principal): AuthResult {
    if (!this.enabled) return AuthResult.Ok
    if (principal.user === '') return AuthResult.UserEmpty
    const user = this.user(principal.user)
    if (user === null) return AuthResult.UserNotFound
    return user.roles.includes(ROOT) ? AuthResult.Ok : AuthResult.PermissionDenied
  }

  hasRole(name: string, role: string): boolean {
    return this.user(name)?.roles.includes(role) ?? false
  }

  /** Returns the user and expiry of a token `<secret>.<log index>`, or null if it is invalid. */
  token(text: string, now: number): ValidToken | null {
    return this.#tokens.find(text, now)
  }

  /** Returns the user of an API key whose secret the edge has hashed, or null if it is invalid. */
  apiKeyUser(key: ApiKeyParts): string | null {
    return findApiKey(this.#sql, key)?.user ?? null
  }

  /** Returns all API keys, sorted by name. */
  apiKeys(): ApiKey[] {
    return listApiKeys(this.#sql)
  }

  /**
   * Returns the token or hashed API key that `op` issued at `index`. Returns null if it issued
   * none, or if that no longer exists.
   */
  tokenIssuedBy(op: AuthOp, index: LogIndex): string | null {
    if (op.kind === 'authenticate') return this.#tokens.issuedAt(index, op.name)
    return op.kind === 'apiKeyCreate' ? hashedApiKey(this.#sql, op.hash) : null
  }

  /**
   * Reports whether a token issued at `index` is still valid for the user. Recreating the user or
   * changing the password invalidates that user's tokens. Disabling auth invalidates all tokens.
   */
  #isTokenValid(index: LogIndex, name: string): boolean {
    const user = this.enabled && index > this.#state.enabledAt ? this.user(name) : null
    return user !== null && index > user.since
  }

  // ---- applying entries ----

  /** Applies the entry at `index`. */
  apply(op: AuthOp, index: LogIndex): AuthResult {
    switch (op.kind) {
      case 'enable':
        return this.#enable(index)
      case 'disable':
        if (this.enabled)
          this.#setState({
            enabled: false,
            revision: following(this.revision),
            enabledAt: logIndex(0),
          })
        return AuthResult.Ok
      case 'authenticate':
        return this.#authenticate(op, index)
      case 'use':
        this.#tokens.use(op)
        return AuthResult.Ok
      case 'bootstrap':
        return this.#bootstrap(op.password, index)
      case 'userAdd':
        return this.#userAdd(op, index)
      case 'userDelete':
        return this.#userDelete(op.name)
      case 'userChangePassword':
        return this.#userChangePassword(op, index)
      case 'userGrantRole':
        return this.#userGrantRole(op)
      case 'userRevokeRole':
        return this.#userRevokeRole(op.name, op.role)
      case 'apiKeyCreate':
        return this.#apiKeyCreate(op)
      case 'apiKeyRevoke':
        return removeApiKeys(this.#sql, op) ? this.#bumpRevision() : AuthResult.ApiKeyNotFound
      case 'roleAdd':
        return this.#roleAdd(op.role)
      case 'roleDelete':
        return this.#roleDelete(op.role)
      case 'roleGrantPermission':
        return this.#roleGrantPermission(op)
      case 'roleRevokePermission':
        return this.#roleRevokePermission(op.role, op.key, op.rangeEnd)
    }
  }

  /** As in etcd, enabling auth does not change the auth revision. */
  #enable(index: LogIndex): AuthResult {
    if (this.enabled) return AuthResult.Ok
    const root = this.user(ROOT)
    if (root === null) return AuthResult.RootUserNotExist
    if (!root.roles.includes(ROOT)) return AuthResult.RootRoleNotExist
    this.#setState({ enabled: true, revision: this.revision, enabledAt: index })
    return AuthResult.Ok
  }

  #bootstrap(password: Uint8Array, index: LogIndex): AuthResult {
    if (this.enabled) return AuthResult.Ok
    const roles = sortedNames([
      ...(this.user(ROOT)?.roles ?? []).filter((role) => role !== ROOT),
      ROOT,
    ])
    writeUser(this.#sql, { name: ROOT, password, roles, noPassword: false, since: index })
    if (readRole(this.#sql, ROOT) === null) writeRole(this.#sql, ROOT, [])
    this.#setState({ enabled: true, revision: following(this.revision), enabledAt: index })
    return AuthResult.Ok
  }

  #authenticate(op: AuthOp & { kind: 'authenticate' }, index: LogIndex): AuthResult {
    if (!this.enabled) return AuthResult.NotEnabled
    if (op.checked !== this.revision) return AuthResult.StaleCheck
    const user = this.user(op.name)
    if (user === null || user.noPassword) return AuthResult.AuthFailed
    this.#tokens.issue(op, index)
    return AuthResult.Ok
  }

  #userAdd(op: AuthOp & { kind: 'userAdd' }, index: LogIndex): AuthResult {
    if (op.name === '') return AuthResult.UserEmpty
    if (this.user(op.name) !== null) return AuthResult.UserExists
    if (!op.noPassword && op.password === null) return AuthResult.NoPasswordUser
    const password = op.noPassword ? EMPTY : (op.password ?? EMPTY)
    const { name, noPassword } = op
    writeUser(this.#sql, { name, password, roles: [], noPassword, since: index })
    return this.#bumpRevision()
  }

  #userDelete(name: string): AuthResult {
    if (this.enabled && name === ROOT) return AuthResult.InvalidManagement
    if (this.user(name) === null) return AuthResult.UserNotFound
    removeUser(this.#sql, name)
    removeApiKeys(this.#sql, { name: '', user: name })
    return this.#bumpRevision()
  }

  #userChangePassword(op: AuthOp & { kind: 'userChangePassword' }, index: LogIndex): AuthResult {
    const user = this.user(op.name)
    if (user === null) return AuthResult.UserNotFound
    if (!user.noPassword && op.password === null) return AuthResult.NoPasswordUser
    const password = user.noPassword ? EMPTY : (op.password ?? EMPTY)
    writeUser(this.#sql, { ...user, password, since: index })
    return this.#bumpRevision()
  }

  #userGrantRole({ name, role }: AuthOp & { kind: 'userGrantRole' }): AuthResult {
    const user = this.user(name)
    if (user === null) return AuthResult.UserNotFound
    if (role !== ROOT && readRole(this.#sql, role) === null) return AuthResult.RoleNotFound
    if (user.roles.includes(role)) return AuthResult.Ok
    const granted = { ...user, roles: sortedNames([...user.roles, role]) }
    if (!fitsInRow(encodeUserRow(granted))) return AuthResult.TooLarge
    writeUser(this.#sql, granted)
    return this.#bumpRevision()
  }

  #userRevokeRole(name: string, role: string): AuthResult {
    if (this.enabled && name === ROOT && role === ROOT) return AuthResult.InvalidManagement
    const user = this.user(name)
    if (user === null) return AuthResult.UserNotFound
    if (!user.roles.includes(role)) return AuthResult.RoleNotGranted
    writeUser(this.#sql, { ...user, roles: user.roles.filter((r) => r !== role) })
    return this.#bumpRevision()
  }

  #apiKeyCreate(op: AuthOp & { kind: 'apiKeyCreate' }): AuthResult {
    if (this.user(op.user) === null) return AuthResult.UserNotFound
    const result = addApiKey(this.#sql, { ...op, revision: following(this.revision) })
    return result === AuthResult.Ok ? this.#bumpRevision() : result
  }

  #roleAdd(role: string): AuthResult {
    if (role === '') return AuthResult.RoleEmpty
    if (readRole(this.#sql, role) !== null) return AuthResult.RoleExists
    writeRole(this.#sql, role, [])
    return this.#bumpRevision()
  }

  #roleDelete(role: string): AuthResult {
    if (this.enabled && role === ROOT) return AuthResult.InvalidManagement
    if (readRole(this.#sql, role) === null) return AuthResult.RoleNotFound
    removeRole(this.#sql, role)
    const names: string[] = []
    for (const user of listUsers(this.#sql)) if (user.roles.includes(role)) names.push(user.name)
    for (const name of names) {
      const user = readUser(this.#sql, name) ?? failInvariant('a listed user does not exist')
      writeUser(this.#sql, { ...user, roles: user.roles.filter((other) => other !== role) })
    }
    return this.#bumpRevision()
  }

  #roleGrantPermission({ role, permission }: AuthOp & { kind: 'roleGrantPermission' }): AuthResult {
    if (permission === null) return AuthResult.PermissionNotGiven
    if (!isGrantable(permission)) return AuthResult.InvalidManagement
    const before = readRole(this.#sql, role)
    if (before === null) return AuthResult.RoleNotFound
    const permissions = withPermission(before, permission)
    if (!fitsInRow(encodeRoleRow(role, permissions))) return AuthResult.TooLarge
    writeRole(this.#sql, role, permissions)
    return this.#bumpRevision()
  }

  #roleRevokePermission(role: string, key: Uint8Array, rangeEnd: Uint8Array): AuthResult {
    const permissions = readRole(this.#sql, role)
    if (permissions === null) return AuthResult.RoleNotFound
    const remaining = permissions.filter((p) => !isSameRange(p, { key, rangeEnd }))
    if (remaining.length === permissions.length) return AuthResult.PermissionNotGranted
    writeRole(this.#sql, role, remaining)
    return this.#bumpRevision()
  }

  #bumpRevision(): AuthResult {
    this.#setState({ ...this.#state, revision: following(this.revision) })
    return AuthResult.Ok
  }

  #setState(state: AuthState): void {
    this.#state = state
    writeState(this.#sql, state)
    this.#cache.clear()
  }

  // ---- user cache ----

  /**
   * Returns the user with this name, or null. Misses are not cached, because unauthenticated
   * clients can send arbitrary names.
   */
  #find(name: string): CachedUser | null {
    const cachedUser = this.#cache.get(name)
    if (cachedUser !== undefined) return cachedUser
    const user = readUser(this.#sql, name)
    if (user === null) return null
    if (this.#cache.size >= AUTH_CACHED_USERS) this.#cache.clear()
    const entry = { user, permissions: null }
    this.#cache.set(name, entry)
    return entry
  }

  #permissionsOf(cached: CachedUser): MergedPermissions {
    cached.permissions ??= mergePermissions(
      cached.user.roles.flatMap((role) => readRole(this.#sql, role) ?? []),
    )
    return cached.permissions
  }
}

function fitsInRow({ key, data }: AuthRow): boolean {
  return key.length + data.length <= AUTH_ROW_BYTES
}

function sortedNames(names: readonly string[]): string[] {
  return names
    .map((name) => ({ name, bytes: encoder.encode(name) }))
    .sort((a, b) => compareBytes(a.bytes, b.bytes))
    .map(({ name }) => name)
}
