import type { QuorateError } from '@quorate/client'
import {
  AuthDisable,
  AuthEnable,
  AuthEnableResponse,
  AuthStatus,
  AuthStatusResponse,
  RoleAdd,
  UserGrantRole,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { formatFields } from '../output/fields.ts'
import { toGoStruct } from '../output/json.ts'
import { callAndReply, reply } from '../output/message.ts'
import { suggest } from '../output/shell.ts'
import { hasReason } from '../reason.ts'

export function register(program: Command): void {
  const auth = program.command('auth').description('Enable, disable or check authentication.')
  enable(auth)
  disable(auth)
  status(auth)
}

function enable(auth: Command): void {
  const command = auth
    .command('enable')
    .description('Enable authentication. The root user must exist first.')
    .action(async () => {
      const client = await connect(command)
      const response = await client.call(AuthEnable, {}).catch(async (error: QuorateError) => {
        if (!hasReason(error, 'rootRoleNotExist')) throw error
        await client.call(RoleAdd, { name: 'root' }).catch((addError: QuorateError) => {
          if (addError.code !== 'FAILED_PRECONDITION') throw addError
        })
        await client.call(UserGrantRole, { user: 'root', role: 'root' })
        return client.call(AuthEnable, {})
      })
      reply(command, AuthEnableResponse, response, { simple: () => 'Authentication Enabled\n' })
    })
  example(command, 'quorate auth enable')
}

function disable(auth: Command): void {
  const command = auth
    .command('disable')
    .description('Disable authentication.')
    .action(async () => {
      await callAndReply(command, AuthDisable, {}, 'Authentication Disabled\n')
      await checkIsOpen(command)
    })
  example(command, 'quorate auth disable --user root')
}

/** Throws if the cluster now rejects everyone, as it does if the deployment has a root password. */
async function checkIsOpen(command: Command): Promise<void> {
  const anonymous = await connect(command, {
    username: undefined,
    password: undefined,
    token: undefined,
  })
  const error = await anonymous.call(AuthStatus, {}).catch((thrown: unknown) => thrown)
  if (!hasReason(error, 'userEmpty')) return
  throw new CommandError(
    'the deployment has a root password, so this cluster now rejects every request',
    undefined,
    `To enable authentication again, run: ${suggest(`--user root clusters create ${globalsOf(command).clusterName ?? 'default'}`)}`,
  )
}

function status(auth: Command): void {
  const command = auth
    .command('status')
    .description('Show whether authentication is enabled.')
    .action(async () => {
      const response = await (await connect(command)).call(AuthStatus, {})
      const { enabled, authRevision } = response
      reply(command, AuthStatusResponse, response, {
        simple: () => `Authentication Status: ${enabled}\nAuthRevision: ${authRevision}\n`,
        fields: () => formatFields(toGoStruct(AuthStatusResponse, response)),
      })
    })
  example(command, 'quorate auth status')
}
