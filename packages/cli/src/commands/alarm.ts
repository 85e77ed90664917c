import { Alarm, AlarmMember, AlarmResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { headerFields } from '../output/entries.ts'
import { toGoStruct } from '../output/json.ts'
import { reply } from '../output/message.ts'

export function register(program: Command): void {
  const alarm = program.command('alarm').description('List and disarm alarms.')
  define(alarm, 'list', 'List all alarms.', 'GET')
  define(alarm, 'disarm', 'Disarm all alarms. Fix their cause first.', 'DEACTIVATE')
}

function define(
  alarm: Command,
  name: string,
  description: string,
  action: 'GET' | 'DEACTIVATE',
): void {
  const command = alarm
    .command(name)
    .description(description)
    .action(async () => {
      const response = await (await connect(command)).call(Alarm, { action })
      const { header, alarms } = response
      reply(command, AlarmResponse, response, {
        simple: () =>
          alarms.map((entry) => `memberID:${entry.memberID} alarm:${entry.alarm}\n`).join(''),
        rows: () => alarms.map((entry) => toGoStruct(AlarmMember, entry)),
        fields: () => {
          const { hex } = globalsOf(command)
          const entries = alarms.map(
            ({ memberID: id, alarm: type }) =>
              `"MemberID" : ${hex ? id.toString(16) : id}\n"AlarmType" : ${type}\n\n`,
          )
          return headerFields(header, hex) + entries.join('')
        },
      })
    })
  example(command, `quorate alarm ${name}`)
}
