/** Auth types: permissions, users, and the operations stored in log entries. */
import { type AuthRevision, authRevision, type LogIndex } from '../types.ts'

/** etcd's authpb.Permission.Type. Unknown values are accepted and stored, but grant nothing. */
export const PermissionType = { Read: 0, Write: 1, ReadWrite: 2 } as const

export interface Permission {
  readonly type: number
  readonly key: Uint8Array
  /** Empty for a single key. A single zero byte means all keys from `key` on. */
  readonly rangeEnd: Uint8Array
}

export interface User {
  readonly name: string
  /**
   * The password hash, in the format of src/worker/identity/password.ts or in plain bcrypt format.
   * If empty, no password matches.
   */
  readonly password: Uint8Array
  /** Role names, sorted bytewise. */
  readonly roles: readonly string[]
  readonly noPassword: boolean
  /**
   * The log index of the entry that created the user or set the password. Older tokens are invalid.
   */
  readonly since: LogIndex
}

/**
 * Identifies a caller, along with the auth revision that was current when it was authenticated. An
 * anonymous caller has user '' and revision 0.
 */
export interface Principal {
  readonly user: string
  readonly revision: AuthRevision
}

export const ANONYMOUS_PRINCIPAL: Principal = { user: '', revision: authRevision(0) }

/**
 * The principal used for a member's internal operations, such as revoking an expired lease. As in
 * etcd, these operations run as root. The revision is a placeholder, since root-only calls do not
 * check it.
 */
export const INTERNAL_PRINCIPAL: Principal = { user: 'root', revision: authRevision(1) }

/** An API key, as it is stored. */
export interface ApiKey {
  /** Unique in the cluster. */
  readonly name: string
  readonly user: string
  /** The SHA-256 of the key's secret. */
  readonly hash: Uint8Array
  /** The auth revision that its creation produced. */
  readonly revision: AuthRevision
  /** Milliseconds since the epoch. */
  readonly created: number
}

/** A token that passed validation. */
export interface ValidToken {
  readonly user: string
  /** The log index of the entry that issued the token. It identifies the token. */
  readonly index: LogIndex
  /** Milliseconds since the epoch. */
  readonly expires: number
}

/**
 * An auth operation. It includes any hashes, secrets and timestamps, because applying an entry must
 * be deterministic.
 */
export type AuthOp =
  | { readonly kind: 'enable' }
  | { readonly kind: 'disable' }
  /** Issues a token. The password was verified at auth revision `checked`. */
  | {
      readonly kind: 'authenticate'
      readonly name: string
      readonly checked: AuthRevision
      readonly secret: string
      readonly now: number
      readonly expires: number
    }
  /** Extends the lifetime of a token that was used. */
  | {
      readonly kind: 'use'
      readonly index: LogIndex
      readonly now: number
      readonly expires: number
    }
  /** For the admin API: creates the root user and role, and enables auth. */
  | { readonly kind: 'bootstrap'; readonly password: Uint8Array }
  /** `password` is null if the hash was not valid base64, which etcd rejects. */
  | {
      readonly kind: 'userAdd'
      readonly name: string
      readonly password: Uint8Array | null
      readonly noPassword: boolean
    }
  | { readonly kind: 'userDelete'; readonly name: string }
  | {
      readonly kind: 'userChangePassword'
      readonly name: string
      readonly password: Uint8Array | null
      /** Set if users change their own: the revision at which the current password was checked. */
      readonly checked?: AuthRevision
    }
  | { readonly kind: 'userGrantRole'; readonly name: string; readonly role: string }
  | { readonly kind: 'userRevokeRole'; readonly name: string; readonly role: string }
  | ({ readonly kind: 'apiKeyCreate' } & Omit<ApiKey, 'revision'>)
  /** Revokes the keys that match the name and the user. One of the two may be empty. */
  | { readonly kind: 'apiKeyRevoke'; readonly name: string; readonly user: string }
  | { readonly kind: 'roleAdd'; readonly role: string }
  | { readonly kind: 'roleDelete'; readonly role: string }
  | {
      readonly kind: 'roleGrantPermission'
      readonly role: string
      readonly permission: Permission | null
    }
  | {
      readonly kind: 'roleRevokePermission'
      readonly role: string
      readonly key: Uint8Array
      readonly rangeEnd: Uint8Array
    }

/** Reports whether the response to an operation carries a token or an API key. */
export function issuesToken({ kind }: AuthOp): boolean {
  return kind === 'authenticate' || kind === 'apiKeyCreate'
}
