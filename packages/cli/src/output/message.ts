/** Answers that are one of etcd's messages. */
import type { Message, ResponseHeader } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { globalsOf } from '../globals.ts'
import { headerFields } from './entries.ts'
import { structOf } from './json.ts'
import { type CallResponse, show } from './show.ts'

interface Headed {
  readonly header?: ResponseHeader
}

/** As `show`. The message is the JSON and its header the fields, unless `answer` has others. */
export function reply<T extends Headed>(
  command: Command,
  message: Message<T>,
  response: T,
  answer: Partial<CallResponse> & Pick<CallResponse, 'simple'>,
): void {
  show(command, {
    json: () => structOf(message, response),
    fields: () => headerFields(response.header, globalsOf(command).hex),
    ...answer,
  })
}
