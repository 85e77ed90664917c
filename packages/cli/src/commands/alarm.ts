import { Alarm, AlarmMember, AlarmResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { example } from '../help.ts'
import { headerFields } from '../output/entries.ts'
import { toGoStruct } from '../output/json.ts'
import { reply } from '../output/message.ts'

export function register(program: Command): void {
  const alarm = program.command('alarm').description('List and disarm alarms.')
  const list = alarm
    .command('list')
    .description('List all alarms.')
    .action(async () => print(list, await (await connect(list)).call(Alarm, { action: 'GET' })))
  example(list, 'quorate alarm list')
  const disarm = alarm
    .command('disarm')
    .description('Disarm all alarms. Fix their cause first.')
    .action(() => disarmAll(disarm))
  example(disarm, 'quorate alarm disarm')
}

/** A request deactivates only the alarm that it names. */
async function disarmAll(command: Command): Promise<void> {
  const client = await connect(command)
  const alarms: AlarmMember[] = []
  for (const entry of (await client.call(Alarm, { action: 'GET' })).alarms)
    alarms.push(...(await client.call(Alarm, { ...entry, action: 'DEACTIVATE' })).alarms)
  // As in etcdctl, the output has no header.
  print(command, { alarms })
  const { alarms: active } = await client.call(Alarm, { action: 'GET' })
  if (active.length > 0)
    throw new CommandError(
      `these alarms are still active: ${active.map(formatAlarm).join(', ')}`,
      undefined,
      'A member raises its alarm again until the cause is fixed. Run "quorate doctor".',
    )
}

function formatAlarm({ memberID, alarm }: AlarmMember): string {
  return `memberID:${memberID} alarm:${alarm}`
}

function print(command: Command, response: AlarmResponse): void {
  const { header, alarms } = response
  reply(command, AlarmResponse, response, {
    simple: () => alarms.map((entry) => `${formatAlarm(entry)}\n`).join(''),
    rows: () => alarms.map((entry) => toGoStruct(AlarmMember, entry)),
    fields: (hex) => {
      const entries = alarms.map(
        ({ memberID: id, alarm: type }) =>
          `"MemberID" : ${hex ? id.toString(16) : id}\n"AlarmType" : ${type}\n\n`,
      )
      return headerFields(header, hex) + entries.join('')
    },
  })
}
