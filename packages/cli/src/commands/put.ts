import { callWithTTLs } from '@quorate/client/internal'
import { type Input, Put, type PutRequest, PutResponse } from '@quorate/client/rpc'
import { type Command, Option } from 'commander'
import { connect } from '../connect.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { readAll } from '../input.ts'
import { messageOption } from '../message-option.ts'
import { headerFields, kvFields, kvLines } from '../output/entries.ts'
import { reply } from '../output/message.ts'
import type { Parts } from '../output/show.ts'
import { parseHexId, parseInteger, usageError } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface PutOptions extends SettleOption {
  readonly lease: string
  readonly ttl?: bigint
  readonly message?: string
  readonly prevKv?: boolean
  readonly ignoreValue?: boolean
  readonly ignoreLease?: boolean
}

export function register(program: Command): void {
  const command = addSettleOption(definePut(program.command('put')))
    .description('Set the value of a key. Reads the value from stdin if it is omitted.')
    .addOption(
      new Option('--ttl <seconds>', 'delete the key after this long, using a new fixed lease')
        .argParser(parseInteger)
        .conflicts(['lease', 'ignoreLease']),
    )
    .addOption(messageOption())
    .action(async (key: string, value: string | undefined, options: PutOptions) => {
      if (options.ttl !== undefined && options.ttl < 1n)
        throw usageError('--ttl must be at least 1')
      if (options.ignoreValue && value !== undefined)
        throw usageError('--ignore-value cannot be used with a value')
      const bytes = value ?? (options.ignoreValue ? '' : await readAll())
      if (value === undefined && bytes.length === 0 && !options.ignoreValue)
        throw usageError('put requires a value, as an argument or on stdin')
      const client = await connect(command)
      const { hex, commandTimeout: timeout } = globalsOf(command)
      const request = putRequest(key, bytes, options)
      // `client.put` lacks `--ignore-value` and the response header.
      const caller = { call: client.call.bind(client), timeout }
      const response = await callWithTTLs(caller, Put, (leaseFor) =>
        options.ttl ? { ...request, lease: leaseFor(Number(options.ttl)) } : request,
      )
      reply(command, PutResponse, response, putOutput(response, hex))
      await settleIfRequested(client, options, response)
    })
  example(
    command,
    'quorate put foo bar',
    'quorate put foo < file',
    'quorate put foo -- -1',
    'quorate put foo bar --ttl 60',
  )
}

/** Adds the arguments and options of `put`. `txn` uses them too. */
export function definePut(command: Command): Command {
  return command
    .argument('<key>', 'key to set')
    .argument('[value]', 'value to store; put -- before a value that starts with -')
    .option('--lease <id>', 'delete the key when this lease ends (a hex ID)', '0')
    .option('--prev-kv', 'also print what the put replaced')
    .option('--ignore-value', "keep the key's current value")
    .option('--ignore-lease', "keep the key's current lease")
}

export function putRequest(
  key: string,
  value: string | Uint8Array,
  { lease, prevKv, ignoreValue, ignoreLease, message }: PutOptions,
): Input<PutRequest> {
  return {
    key: Buffer.from(key),
    value: Buffer.from(value),
    lease: parseHexId(lease),
    prev_kv: prevKv,
    ignore_value: ignoreValue,
    ignore_lease: ignoreLease,
    quorate_message: message,
  }
}

export function putOutput({ header, prev_kv }: PutResponse, hex?: boolean) {
  return {
    simple: (): Parts => ['OK\n', ...kvLines(prev_kv ? [prev_kv] : [], { hex })],
    fields: () => headerFields(header, hex) + (prev_kv ? kvFields(prev_kv, hex, 'Prev') : ''),
  }
}
