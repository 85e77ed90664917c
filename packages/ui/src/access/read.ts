/** Loads the users, roles and permissions that the current user may see. */
import {
  AuthStatus,
  type Permission,
  RoleGet,
  RoleList,
  UserGet,
  UserList,
} from '@quorate/client/rpc'
import { formatKey, prefixEnd, type Raw, toRaw } from '../keys/raw.ts'
import { type Session, spanOf } from '../session.ts'

export interface PartProps {
  readonly session: Session
  readonly access: Access
  /** Reloads users and roles. */
  readonly onDone: () => void
}

export interface Grant {
  /** The range exactly as etcd stores it, which is needed to revoke it. */
  readonly key: Raw
  readonly end: Raw
  readonly reads: boolean
  readonly writes: boolean
}

export interface Role {
  readonly name: string
  readonly grants: readonly Grant[]
}

export interface User {
  readonly name: string
  readonly roles: readonly string[]
}

export interface Access {
  readonly isEnabled: boolean
  readonly users: readonly User[]
  readonly roles: readonly Role[]
}

/**
 * Loads the users and roles. Root sees all of them, and other users see only their own account and
 * roles.
 */
export async function readAccess({ client, user, isRoot }: Session): Promise<Access> {
  const ownUser = isRoot ? null : user
  // A non-root session exists only if authentication is enabled.
  const isEnabled = !isRoot || (await client.call(AuthStatus, {})).enabled
  const names = ownUser === null ? (await client.call(UserList, {})).users : [ownUser]
  const users = await Promise.all(
    names.map(async (name) => ({ name, ...(await client.call(UserGet, { name })) })),
  )
  const roles = ownUser === null ? (await client.call(RoleList, {})).roles : (users[0]?.roles ?? [])
  return {
    isEnabled,
    users,
    roles: await Promise.all(
      roles.map(async (name) => {
        const { perm } = await client.call(RoleGet, { role: name })
        return { name, grants: perm.map(grantOf) }
      }),
    ),
  }
}

function grantOf({ permType, key, range_end }: Permission): Grant {
  const [reads, writes] = [permType !== 'WRITE', permType !== 'READ']
  return { key: toRaw(key), end: toRaw(range_end), reads, writes }
}

/** Describes a key range for display. */
export function describeRange({ key, end }: Pick<Grant, 'key' | 'end'>): string {
  const { from, to } = spanOf(key, end)
  if (to === `${from}\0`) return formatKey(from)
  if (from === '' && to === null) return 'all keys'
  if (to === prefixEnd(from)) return `${formatKey(from)}…`
  return to === null
    ? `${formatKey(from)} and later`
    : `from ${formatKey(from)} up to ${formatKey(to)}`
}

export function rightsText({ reads, writes }: Pick<Grant, 'reads' | 'writes'>): string {
  return reads && writes ? 'read and write' : reads ? 'read' : writes ? 'write' : 'no access'
}

/** Returns the combined permissions of the named roles, with one entry per range. */
export function grantsOf(names: readonly string[], roles: readonly Role[]): readonly Grant[] {
  const result = new Map<string, Grant>()
  for (const { name, grants } of roles)
    if (names.includes(name))
      for (const grant of grants) {
        const rangeKey = JSON.stringify([grant.key, grant.end])
        const { reads = false, writes = false } = result.get(rangeKey) ?? {}
        result.set(rangeKey, {
          ...grant,
          reads: reads || grant.reads,
          writes: writes || grant.writes,
        })
      }
  return [...result.values()].sort((a, b) => (a.key < b.key ? -1 : 1))
}

/** Returns a user's permissions for a key. */
export function rightsOf(user: User, roles: readonly Role[], key: Raw) {
  if (user.roles.includes('root')) return { reads: true, writes: true }
  const grants = grantsOf(user.roles, roles).filter((grant) => {
    const { from, to } = spanOf(grant.key, grant.end)
    return key >= from && (to === null || key < to)
  })
  return {
    reads: grants.some((grant) => grant.reads),
    writes: grants.some((grant) => grant.writes),
  }
}
