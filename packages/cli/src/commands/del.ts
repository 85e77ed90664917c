import { setTimeout as sleep } from 'node:timers/promises'
import {
  DeleteRange,
  type DeleteRangeRequest,
  DeleteRangeResponse,
  type Input,
  KeyValue,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { messageOption } from '../message-option.ts'
import { headerFields, kvFields, kvLines } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { toGoStruct } from '../output/json.ts'
import { reply } from '../output/message.ts'
import type { Parts } from '../output/show.ts'
import { isFolder, missingPrefix } from '../prefix-hint.ts'
import { parseKeyRange, type RangeOptions, rangeOptions } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface DelOptions extends RangeOptions, SettleOption {
  readonly prevKv?: boolean
  readonly range?: boolean
  readonly message?: string
}

/** How long the user has to cancel a range delete. */
const GRACE_MS = 2000

export function register(program: Command): void {
  const command = addSettleOption(defineDel(program.command('del')))
    .description('Delete a key or a range of keys.')
    .addOption(messageOption())
    .action(async (key: string, end: string | undefined, options: DelOptions) => {
      const request = delRequest(key, end, options)
      if (end !== undefined && !options.range) {
        process.stderr.write(
          `Warning: deleting all keys from ${quoted(key)} up to ${quoted(end)} in 2 seconds. Press Ctrl-C to cancel, or use --range to skip this delay.\n`,
        )
        await sleep(GRACE_MS)
      }
      const client = await connect(command)
      const response = await client.call(DeleteRange, request)
      const { hex } = globalsOf(command)
      reply(command, DeleteRangeResponse, response, {
        ...delOutput(response, hex),
        ...(options.prevKv && {
          rows: () => response.prev_kvs.map((kv) => toGoStruct(KeyValue, kv)),
        }),
      })
      const isMiss = response.deleted === 0n && request.range_end === undefined
      if (isMiss && (await isFolder(client, key))) throw missingPrefix(key)
      await settleIfRequested(client, options, response)
    })
  example(command, 'quorate del foo', 'quorate del --prefix tmp/', 'quorate del a c --range')
}

/** Adds the arguments and options of `del`. `txn` uses them too. */
export function defineDel(command: Command): Command {
  return rangeOptions(
    command
      .argument('<key>', 'key, or start of the range')
      .argument('[range_end]', 'end of the range (exclusive)'),
  )
    .option('--prev-kv', 'also print what was deleted')
    .option('--range', 'delete the range without the 2-second delay')
}

export function delRequest(
  key: string,
  end: string | undefined,
  options: DelOptions,
): Input<DeleteRangeRequest> {
  return {
    ...parseKeyRange(key, end, options),
    prev_kv: options.prevKv,
    quorate_message: options.message,
  }
}

export function delOutput({ header, deleted, prev_kvs }: DeleteRangeResponse, hex?: boolean) {
  const before = () => prev_kvs.map((kv) => kvFields(kv, hex, 'Prev')).join('')
  return {
    simple: (): Parts => [`${deleted}\n`, ...kvLines(prev_kvs, { hex })],
    fields: () => `${headerFields(header, hex)}"Deleted" : ${deleted}\n${before()}`,
  }
}
