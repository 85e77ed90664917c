/** Saves changes to users and roles as a series of auth calls. */
import type { Client } from '@quorate/client'
import {
  RoleAdd,
  RoleGrantPermission,
  RoleRevokePermission,
  UserAdd,
  UserChangePassword,
  UserGrantRole,
  UserRevokeRole,
} from '@quorate/client/rpc'
import { prefixEnd, type Raw, rawOf, toBytes } from '../keys/raw.ts'
import type { Grant, Role, User } from './read.ts'

/**
 * Creates or updates a user. If `password` is empty, a new user gets no password and an existing
 * user keeps the current one.
 */
export async function saveUser(
  client: Client,
  before: User | null,
  { name, roles }: User,
  password: string,
): Promise<void> {
  if (before === null)
    await client.call(UserAdd, { name, password, options: { no_password: password === '' } })
  else if (password !== '') await client.call(UserChangePassword, { name, password })
  const previous = before?.roles ?? []
  // Grant before revoking, so that a user who switches roles is never left without one.
  for (const role of roles.filter((item) => !previous.includes(item)))
    await client.call(UserGrantRole, { user: name, role })
  for (const role of previous.filter((item) => !roles.includes(item)))
    await client.call(UserRevokeRole, { name, role })
}

export async function saveRole(client: Client, before: Role | null, after: Role): Promise<void> {
  const { name, grants } = after
  if (before === null) await client.call(RoleAdd, { name })
  const previous = before?.grants ?? []
  for (const grant of grants) {
    const old = previous.find((item) => isSameRange(item, grant))
    if (old?.reads === grant.reads && old.writes === grant.writes) continue
    const permType = grant.reads ? (grant.writes ? 'READWRITE' : 'READ') : 'WRITE'
    const [key, range_end] = [toBytes(grant.key), toBytes(grant.end)]
    await client.call(RoleGrantPermission, { name, perm: { permType, key, range_end } })
  }
  for (const { key, end } of previous.filter(
    (item) => !grants.some((grant) => isSameRange(item, grant)),
  ))
    await client.call(RoleRevokePermission, {
      role: name,
      key: toBytes(key),
      range_end: toBytes(end),
    })
}

export function isSameRange(a: Pick<Grant, 'key' | 'end'>, b: Pick<Grant, 'key' | 'end'>): boolean {
  return a.key === b.key && a.end === b.end
}

export const RANGES = {
  prefix: 'Key prefix',
  key: 'Single key',
  between: 'Key range',
  all: 'All keys',
} as const
export type RangeKind = keyof typeof RANGES

/** Returns the range in etcd's representation, or null if the input is incomplete. */
export function permissionRange(
  kind: RangeKind,
  from: string,
  to: string,
): { readonly key: Raw; readonly end: Raw } | null {
  if (kind === 'all') return { key: '\0', end: '\0' }
  const key = rawOf(from)
  if (key === '') return null
  if (kind === 'key') return { key, end: '' }
  if (kind === 'prefix') return { key, end: prefixEnd(key) ?? '\0' }
  return rawOf(to) > key ? { key, end: rawOf(to) } : null
}
