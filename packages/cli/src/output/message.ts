/** Prints responses that are etcd messages. */
import type { Message, ResponseHeader } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { globalsOf } from '../globals.ts'
import { headerFields } from './entries.ts'
import { toGoStruct } from './json.ts'
import { type CommandOutput, show } from './show.ts'

interface WithHeader {
  readonly header?: ResponseHeader
}

/**
 * Like `show`, but by default it prints the whole message for `-w json` and the message's header
 * for `-w fields`.
 */
export function reply<T extends WithHeader>(
  command: Command,
  message: Message<T>,
  response: T,
  overrides: Partial<CommandOutput> & Pick<CommandOutput, 'simple'>,
): void {
  show(command, {
    json: () => toGoStruct(message, response),
    fields: () => headerFields(response.header, globalsOf(command).hex),
    ...overrides,
  })
}
