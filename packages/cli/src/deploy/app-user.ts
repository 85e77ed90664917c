/** Creates the cluster user for apps that connect through a service binding. */
import { type Client, QuorateError } from '@quorate/client'
import { RoleAdd, RoleGrantPermission, UserAdd, UserGrantRole, UserList } from '@quorate/client/rpc'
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

/**
 * Creates a user without a password, and a role of the same name. An existing user or role is never
 * changed, because the owner may have restricted it. Returns a note for the output.
 */
export async function setUpAppUser(client: Client, name: string): Promise<string> {
  const exists = `The user ${name} already exists. Its permissions were not changed.`
  if ((await client.call(UserList, {})).users.includes(name)) return exists
  if (await isCreated(client.call(RoleAdd, { name })))
    for (const perm of PERMISSIONS) await client.call(RoleGrantPermission, { name, perm })
  if (!(await isCreated(client.call(UserAdd, { name, options: { no_password: true } }))))
    return exists
  await client.call(UserGrantRole, { user: name, role: name })
  return `Created the user ${name} for bindings. To see its permissions: quorate role get ${name}`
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
