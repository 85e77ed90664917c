/** The `--settle` option of the commands that write. */
import { type Client, SettleError } from '@quorate/client'
import type { ResponseHeader } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { CommandError, EXIT } from './errors.ts'

export interface SettleOption {
  readonly settle?: boolean
}

export function addSettleOption(command: Command): Command {
  return command.option('--settle', 'wait until every member and client cache serves the change')
}

/** Settles the revision of a write's response, if `--settle` was given. */
export async function settleIfRequested(
  client: Client,
  { settle }: SettleOption,
  { header }: { readonly header?: Pick<ResponseHeader, 'revision'> },
): Promise<void> {
  if (!settle) return
  try {
    await client.settle(header?.revision ?? 0n)
  } catch (error) {
    if (!(error instanceof SettleError)) throw error
    const advice = `The write is committed. To wait again, run "quorate settle ${error.revision}".`
    throw new CommandError(error.message, EXIT.error, advice)
  }
}
