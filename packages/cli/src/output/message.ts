/** Prints responses that are etcd messages. */
import type { Message, ResponseHeader } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { globalsOf } from '../globals.ts'
import { headerFields } from './entries.ts'
import { structOf } from './json.ts'
import { type CallResponse, show } from './show.ts'

interface Headed {
  readonly header?: ResponseHeader
}

/** Like `show`, with defaults: the message for `-w json`, and its header for `-w fields`. */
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
