/** Creates the cluster users for apps that connect through a service binding. */
import { type Client, QuorateError } from '@quorate/client'
import { RoleAdd, RoleGrantPermission, UserAdd, UserGrantRole, UserList } from '@quorate/client/rpc'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import { previewUser } from '../project/binding.ts'

/** The key and range end that together mean "all keys". */
const ALL = Uint8Array.of(0)
const SCHEMAS_START = Buffer.from(SCHEMA_KEY_PREFIX)
const SCHEMAS_END = Buffer.from(SCHEMA_KEY_PREFIX.replace(/\/$/, '0'))

const READ_ALL = { permType: 'READ', key: ALL, range_end: ALL } as const
/** An app may read all keys, and write all but the schemas that its writes are checked against. */
const PERMISSIONS = [
  READ_ALL,
  { permType: 'WRITE', key: ALL, range_end: SCHEMAS_START },
  { permType: 'WRITE', key: SCHEMAS_END, range_end: ALL },
] as const

/** Creates the user and that of its previews, if missing. Returns a note for the output. */
export async function setUpAppUser(client: Client, user: string): Promise<string> {
  const preview = previewUser(user)
  const note = (await createUser(client, user, PERMISSIONS))
    ? `Created the user ${user} for bindings. To see its permissions: quorate role get ${user}`
    : `The user ${user} already exists. Its permissions were not changed.`
  return (await createUser(client, preview, [READ_ALL]))
    ? `${note}\nCreated the user ${preview} for previews. It can read all keys, and write none.`
    : note
}

/**
 * Creates a user without a password, and a role of the same name. An existing user or role is never
 * changed, because the owner may have restricted it. Returns whether the user was created.
 */
async function createUser(
  client: Client,
  name: string,
  permissions: readonly (typeof PERMISSIONS)[number][],
): Promise<boolean> {
  if ((await client.call(UserList, {})).users.includes(name)) return false
  if (await isCreated(client.call(RoleAdd, { name })))
    for (const perm of permissions) await client.call(RoleGrantPermission, { name, perm })
  if (!(await isCreated(client.call(UserAdd, { name, options: { no_password: true } }))))
    return false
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
