/** Prints responses that are etcd messages. */
import type { Input, Message, ResponseHeader, Rpc } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { headerFields } from './entries.ts'
import { toGoStruct } from './json.ts'
import { type CommandOutput, show } from './show.ts'

interface WithHeader {
  readonly header?: ResponseHeader
}

type Overrides = Partial<CommandOutput> & Pick<CommandOutput, 'simple'>

/**
 * Like `show`, but by default it prints the whole message for `-w json` and the message's header
 * for `-w fields`.
 */
export function reply<T extends WithHeader>(
  command: Command,
  message: Message<T>,
  response: T,
  overrides: Overrides,
): void {
  show(command, {
    json: () => toGoStruct(message, response),
    fields: (hex) => headerFields(response.header, hex),
    ...overrides,
  })
}

/** Makes one call and prints its response. A string is the text for `-w simple`. */
export async function callAndReply<Request, Response extends WithHeader>(
  command: Command,
  rpc: Rpc<Request, Response>,
  request: Input<Request>,
  output: string | ((response: Response) => Overrides),
): Promise<void> {
  const response = await (await connect(command)).call(rpc, request)
  const overrides = typeof output === 'string' ? { simple: () => output } : output(response)
  reply(command, rpc.response, response, overrides)
}
