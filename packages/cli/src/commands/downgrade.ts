import { Downgrade, type DowngradeAction, DowngradeResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { example } from '../help.ts'
import { reply } from '../output/message.ts'

export function register(program: Command): void {
  const downgrade = program
    .command('downgrade')
    .description('Prepare an etcd cluster for a downgrade to an older version.')
  define(
    downgrade,
    'validate',
    'VALIDATE',
    'Check whether the cluster can be downgraded to a version.',
  )
  define(downgrade, 'enable', 'ENABLE', 'Start a downgrade of etcd. Quorate rejects this.')
  define(downgrade, 'cancel', 'CANCEL', 'Cancel the downgrade in progress.')
}

function define(
  downgrade: Command,
  name: string,
  action: DowngradeAction,
  description: string,
): void {
  const command = downgrade.command(name).description(description)
  const needsVersion = action !== 'CANCEL'
  if (needsVersion) command.argument('<version>')
  command.action(async (version: unknown) => {
    const request = { action, version: needsVersion ? (version as string) : '' }
    const response = await (await connect(command)).call(Downgrade, request)
    reply(command, DowngradeResponse, response, {
      simple: () => `Downgrade ${name} success, cluster version ${response.version}\n`,
    })
  })
  example(command, `quorate downgrade ${name}${needsVersion ? ' 3.6' : ''}`)
}
