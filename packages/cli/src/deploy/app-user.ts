/** Creates the cluster user for apps that connect through a service binding. */
import { type Client, QuorateError } from '@quorate/client'
import {
  RoleAdd,
  RoleGet,
  RoleGrantPermission,
  UserAdd,
  UserGet,
  UserGrantRole,
} from '@quorate/client/rpc'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'

/** The key and range end that together mean "all keys". */
const ALL = Uint8Array.of(0)
const SCHEMAS_START = Buffer.from(SCHEMA_KEY_PREFIX)
const SCHEMAS_END = Buffer.from(SCHEMA_KEY_PREFIX.replace(/\/$/, '0'))

/** An app may read all keys, and write all but the schemas that its writes are checked against. */
const PERMISSIONS = [
  { permType: 'READ', key: ALL, range_end: ALL },
  { permType: 'WRITE', key: ALL, range_end: SCHEMAS_START },
  { permType: 'WRITE', key: SCHEMAS_END, range_end: ALL },
] as const

const rangeOf = ({ key, range_end }: Record<'key' | 'range_end', Uint8Array>) =>
  `${key.join()} ${range_end.join()}`

/**
 * Creates a user without a password and a role of the same name, or completes them. Call it only
 * for a pending setup. Granting the role is the last step, so a user who has any role is complete,
 * and the owner may have restricted it since. In that case, this changes nothing and returns false.
 */
export async function setUpAppUser(
  client: Client,
  name: string,
  keepsRole = false,
): Promise<boolean> {
  const isNew = await isCreated(client.call(UserAdd, { name, options: { no_password: true } }))
  if (!isNew && (await client.call(UserGet, { name })).roles.length > 0) return false
  if ((await isCreated(client.call(RoleAdd, { name }))) || !keepsRole) {
    // As in etcd, repeating a grant can list the permission twice.
    const granted = (await client.call(RoleGet, { role: name })).perm.map(rangeOf)
    for (const perm of PERMISSIONS)
      if (!granted.includes(rangeOf(perm))) await client.call(RoleGrantPermission, { name, perm })
  }
  await client.call(UserGrantRole, { user: name, role: name })
  return true
}

/**
 * Reports whether a call created the user or role. etcd returns FAILED_PRECONDITION if the name is
 * already taken.
 */
export async function isCreated(call: Promise<unknown>): Promise<boolean> {
  try {
    await call
    return true
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'FAILED_PRECONDITION') return false
    throw error
  }
}
