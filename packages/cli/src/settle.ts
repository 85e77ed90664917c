/** The `--settle` option of the commands that write. */
import { type Client, SettleError, type SettleProgress, type SettleResult } from '@quorate/client'
import type { ResponseHeader } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { CommandError, EXIT } from './errors.ts'
import { suggest } from './output/shell.ts'
import { warn } from './output/terminal.ts'

export interface SettleOption {
  readonly settle?: boolean
}

export function addSettleOption(command: Command): Command {
  return command.option('--settle', 'wait until the change is in effect for every cached reader')
}

/** Settles the revision of a write's response, if `--settle` was given. */
export async function settleIfRequested(
  client: Client,
  { settle }: SettleOption,
  { header }: { readonly header?: Pick<ResponseHeader, 'revision'> },
): Promise<void> {
  if (!settle) return
  try {
    warn((await settleWithProgress(client, header?.revision ?? 0n)).summary)
  } catch (error) {
    if (!(error instanceof SettleError)) throw error
    const advice = `The write is committed. To wait again, run "${suggest(`settle ${error.revision}`)}".`
    throw new CommandError(error.message, EXIT.error, advice)
  }
}

/** Settles a revision, and reports on standard error whenever the missing members change. */
export async function settleWithProgress(
  client: Client,
  revision: bigint,
): Promise<SettleResult & { readonly summary: string }> {
  let reported: string | undefined
  const onProgress = ({ members, remainingMs }: SettleProgress): void => {
    const missing = members.flatMap(({ name, confirmed }) => (confirmed ? [] : [name])).join(', ')
    if (missing === reported) return
    reported = missing
    const wait = `Waiting up to ${Math.ceil(remainingMs / 1000)} s`
    if (missing !== '') warn(`Not confirmed by ${missing}. ${wait} for older data to expire.\n`)
    else if (remainingMs > 0) warn(`Confirmed by every member. ${wait} for caches to expire.\n`)
  }
  const { unconfirmed } = await client.settle(revision, { onProgress })
  const without =
    unconfirmed.length > 0 ? `, without confirmation from ${unconfirmed.join(', ')}` : ''
  return { unconfirmed, summary: `settled revision ${revision}${without}\n` }
}
