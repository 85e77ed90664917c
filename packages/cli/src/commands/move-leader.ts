import { MoveLeader, MoveLeaderResponse, Status } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { eachEndpoint } from '../endpoints.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { reply } from '../output/message.ts'
import { parseHexId, usageError } from '../ranges.ts'

export function register(program: Command): void {
  const command = program
    .command('move-leader')
    .description('Transfer leadership to another member.')
    .argument('<id>', 'ID of the new leader, in hexadecimal', parseHexId)
    .action(async (targetID: bigint) => {
      const leader = (await findLeader(command)) ?? (await findLeader(command, true))
      if (leader === undefined)
        throw usageError(`no leader endpoint given at [${globalsOf(command).endpoints.join(' ')}]`)
      const response = await leader.client.call(MoveLeader, { targetID })
      reply(command, MoveLeaderResponse, response, {
        simple: () => `Leadership transferred from ${leader.id} to ${targetID.toString(16)}\n`,
      })
    })
  example(command, 'quorate move-leader 8e9e05c52164694d')
}

/**
 * Finds the leader among `--endpoints`, or among all members. Only the leader can transfer
 * leadership.
 */
async function findLeader(command: Command, cluster = false) {
  const statuses = (await eachEndpoint(command, cluster)).map(async ({ client }) => {
    const { header, leader } = await client.call(Status, {})
    return header?.member_id === leader ? { client, id: leader.toString(16) } : undefined
  })
  // A member that is down matters only if no other one is the leader.
  for (const result of await Promise.allSettled(statuses))
    if (result.status === 'fulfilled' && result.value !== undefined) return result.value
  await Promise.all(statuses)
  return undefined
}
