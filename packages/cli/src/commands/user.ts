import {
  AuthStatus,
  AuthUserGetResponse,
  RoleAdd,
  RoleGet,
  RoleGrantPermission,
  UserAdd,
  UserChangePassword,
  UserDelete,
  UserGet,
  UserGrantRole,
  UserList,
  UserRevokeRole,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { emailUser } from '../../../../src/base/users.ts'
import { checkPrefix } from '../config/stored.ts'
import { connect, resolveCredentials } from '../connect.ts'
import { isCreated } from '../deploy/app-user.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { readAll } from '../input.ts'
import { saveLogin } from '../logins.ts'
import { callAndReply, reply } from '../output/message.ts'
import { show, write } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { promptSecret } from '../prompt.ts'
import { parseKeyRange, usageError } from '../ranges.ts'
import { roleResponse } from './role.ts'

export function register(program: Command): void {
  const user = program.command('user').description('Manage users, their passwords and their roles.')
  allow(user)
  add(user)
  remove(user)
  get(user)
  list(user)
  passwd(user)
  grantRole(user)
  revokeRole(user)
}

/** Prompts for a password twice, or reads the first word of stdin if not interactive. */
async function newPassword(user: string, isInteractive: boolean): Promise<string> {
  if (!isInteractive) return /\S*/.exec((await readAll()).toString().trimStart())?.[0] ?? ''
  const password = await promptSecret(`Password of ${user}: `)
  if (password === '') throw usageError('empty password')
  if ((await promptSecret(`Type password of ${user} again for confirmation: `)) === password)
    return password
  throw usageError('given passwords are different')
}

function allow(user: Command): void {
  const command = user
    .command('allow')
    .description(
      prose(`Give a user access to the keys with a prefix, or to one field.

Grants the role readwrite:<prefix> or read:<prefix>, and revokes the other one. Creates the role and
the user if they are missing. A new user that is named by an email address signs in with Cloudflare
Access and has no password. For other new users, it prompts for one.`),
    )
    .argument('<user>')
    .argument('<prefix>', 'a prefix such as shop/, or a single key such as shop/banner')
    .option('--read-only', 'allow only reading')
    .option('--no-password', 'give a new user no password, for API keys or service bindings')
    .option('--no-interactive', 'take the password from stdin, without a prompt')
    .action(async (person: string, prefix: string, options: AllowOptions) => {
      if (person === '' || prefix === '') throw usageError('the user and prefix must not be empty')
      // "shop" is a prefix that lacks its slash, and not a field.
      if (!prefix.includes('/')) checkPrefix(prefix)
      const email = emailUser(person)
      const name = email ?? person
      const permType = options.readOnly ? 'READ' : 'READWRITE'
      const role = `${permType.toLowerCase()}:${prefix}`
      const other = `${options.readOnly ? 'readwrite' : 'read'}:${prefix}`
      const client = await connect(command)
      await isCreated(client.call(RoleAdd, { name: role }))
      const range = parseKeyRange(prefix, undefined, { prefix: prefix.endsWith('/') })
      const perm = { permType, ...range } as const
      await client.call(RoleGrantPermission, { name: role, perm })
      if ((await client.call(RoleGet, { role })).perm.length > 1)
        throw new CommandError(`the role ${role} has other permissions too. Remove them first`)
      if (!(await client.call(UserList, {})).users.includes(name)) {
        const needsPassword = email === null && options.password
        const password = needsPassword ? await newPassword(name, options.interactive) : ''
        await client.call(UserAdd, { name, password, options: { no_password: password === '' } })
        if (email !== null)
          warn(`${name} has no password, and can sign in only with Cloudflare Access.\n`)
      }
      await client.call(UserGrantRole, { user: name, role })
      const { roles } = await client.call(UserGet, { name })
      if (roles.includes(other)) await client.call(UserRevokeRole, { name, role: other })
      const all = roles.filter((item) => item !== other)
      show(command, {
        simple: () => `User ${name} has the roles: ${all.join(' ')}\n`,
        json: () => ({ user: name, roles: all }),
      })
    })
  example(
    command,
    'quorate user allow ann@example.com shop/',
    'quorate user allow ci shop/ --no-password',
  )
}

interface AllowOptions {
  readonly readOnly?: boolean
  /** False if `--no-password` is set. */
  readonly password: boolean
  readonly interactive: boolean
}

interface AddOptions {
  readonly interactive: boolean
  readonly newUserPassword?: string
  /** False if `--no-password` is set. */
  readonly password: boolean
}

function add(user: Command): void {
  const command = user
    .command('add')
    .description('Add a user. Prompts for a password if none is given.')
    .argument('<name[:password]>')
    .option('--no-interactive', 'take the password from stdin, without a prompt')
    .option('--new-user-password <password>', 'password for the new user')
    .option(
      '--no-password',
      'create a user without a password, for API keys, client certificates or service bindings',
    )
    .action(async (argument: string, options: AddOptions) => {
      // Treat an empty value as missing, so that `--new-user-password "$UNSET"` does not create a
      // user with an empty password.
      const flagPassword = options.newUserPassword || undefined
      const isNameOnly = !options.password || flagPassword !== undefined || !argument.includes(':')
      const name = isNameOnly ? argument : argument.slice(0, argument.indexOf(':'))
      if (name === '') throw usageError('empty user name is not allowed')
      const password = !options.password
        ? ''
        : (flagPassword ??
          (isNameOnly
            ? await newPassword(name, options.interactive)
            : argument.slice(argument.indexOf(':') + 1)))
      const request = { name, password, options: { no_password: !options.password } }
      await callAndReply(command, UserAdd, request, `User ${name} created\n`)
    })
  example(command, 'quorate user add ann')
}

function remove(user: Command): void {
  const command = user
    .command('delete')
    .alias('del')
    .description('Delete a user.')
    .argument('<user>')
    .action((name: string) => callAndReply(command, UserDelete, { name }, `User ${name} deleted\n`))
  example(command, 'quorate user delete ann')
}

function get(user: Command): void {
  const command = user
    .command('get')
    .description('Show the roles of a user.')
    .argument('<user>')
    .option('--detail', 'also show the permissions of each role')
    .action(async (name: string, { detail }: { readonly detail?: boolean }) => {
      const client = await connect(command)
      const response = await client.call(UserGet, { name })
      const { roles } = response
      if (!detail)
        return reply(command, AuthUserGetResponse, response, {
          simple: () => `User: ${name}\nRoles:${roles.map((role) => ` ${role}`).join('')}\n`,
        })
      write(`User: ${name}\n`)
      for (const role of roles) {
        const response = await client.call(RoleGet, { role })
        write('\n')
        write(roleResponse(command, role, response).simple())
      }
    })
  example(command, 'quorate user get ann --detail')
}

function list(user: Command): void {
  const command = user
    .command('list')
    .description('List all users.')
    .action(() =>
      callAndReply(command, UserList, {}, ({ users }) => ({
        simple: () => users.map((name) => `${name}\n`).join(''),
        rows: () => users.map((name) => ({ user: name })),
      })),
    )
  example(command, 'quorate user list')
}

/** Returns the current password, if a user without the root role is changing their own. */
async function proofOfOwnership(command: Command, name: string) {
  const { username, password } = await resolveCredentials(globalsOf(command))
  if (username !== name) return {}
  const client = await connect(command)
  if (!(await client.call(AuthStatus, {})).enabled) return {}
  const { roles } = await client.call(UserGet, { name })
  return roles.includes('root') ? {} : { quorate_current_password: password ?? '' }
}

/** Root's login keeps the deployment's password, which stays valid. The admin API needs it. */
function updateLogin(command: Command, name: string, password: string): void {
  const { savedLogin } = globalsOf(command)
  const isOtherCluster = command.parent?.parent?.getOptionValueSource('clusterName') === 'cli'
  if (savedLogin?.user === name && name !== 'root' && !isOtherCluster)
    saveLogin({ ...savedLogin, password })
}

function passwd(user: Command): void {
  const command = user
    .command('passwd')
    .description('Change the password of a user. Any user can change their own.')
    .argument('<user>')
    .option('--no-interactive', 'take the password from stdin, without a prompt')
    .action(async (name: string, { interactive }: { readonly interactive: boolean }) => {
      const password = await newPassword(name, interactive)
      const request = { name, password, ...(await proofOfOwnership(command, name)) }
      await callAndReply(command, UserChangePassword, request, 'Password updated\n')
      updateLogin(command, name, password)
    })
  example(command, 'quorate user passwd ann')
}

function grantRole(user: Command): void {
  const command = user
    .command('grant-role')
    .description('Give a user the permissions of a role.')
    .argument('<user>')
    .argument('<role>')
    .action((name: string, role: string) =>
      callAndReply(
        command,
        UserGrantRole,
        { user: name, role },
        `Role ${role} is granted to user ${name}\n`,
      ),
    )
  example(command, 'quorate user grant-role ann reader')
}

function revokeRole(user: Command): void {
  const command = user
    .command('revoke-role')
    .description('Take a role away from a user.')
    .argument('<user>')
    .argument('<role>')
    .action((name: string, role: string) =>
      callAndReply(
        command,
        UserRevokeRole,
        { name, role },
        `Role ${role} is revoked from user ${name}\n`,
      ),
    )
  example(command, 'quorate user revoke-role ann reader')
}
