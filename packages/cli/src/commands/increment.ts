import { type IncrementRequest, IncrementResponse, type Input, Txn } from '@quorate/client/rpc'
import { type Command, InvalidArgumentError } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { messageOption } from '../message-option.ts'
import { headerFields } from '../output/entries.ts'
import { toGoStruct } from '../output/json.ts'
import { type Parts, show } from '../output/show.ts'
import { parseInteger, usageError } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface IncrementOptions extends SettleOption {
  readonly min?: bigint
  readonly max?: bigint
  readonly ttl?: bigint
  readonly message?: string
}

export function register(program: Command): void {
  const command = addSettleOption(defineIncrement(program.command('increment')))
    .description('Add to a counter and print its new value. A missing key counts as 0.')
    .addOption(messageOption())
    .action(async (key: string, by: bigint | undefined, options: IncrementOptions) => {
      const success = [{ quorate_increment: incrementRequest(key, by, options) }]
      const client = await connect(command)
      const { header, responses } = await client.call(Txn, {
        success,
        quorate_message: options.message,
      })
      const result = responses[0]?.quorate_increment
      if (!header || !result)
        throw new CommandError('the response is incomplete. The increment may have been applied.')
      const { value } = result
      const response = { header, value }
      show(command, {
        ...incrementOutput(response, globalsOf(command).hex),
        // Go's JSON would omit a value of 0.
        json: () => ({ ...toGoStruct(IncrementResponse, response), value }),
      })
      await settleIfRequested(client, options, response)
    })
  example(command, 'quorate increment visits', 'quorate increment stock -1 --min 0')
}

/** Adds the arguments and options of `increment`. `txn` uses them too. */
export function defineIncrement(command: Command): Command {
  return command
    .argument('<key>', 'key of the counter')
    .argument('[by]', 'integer to add (default: 1)', parseInt64)
    .option('--min <n>', 'reject a decrease to below this', parseInt64)
    .option('--max <n>', 'reject an increase to above this', parseInt64)
    .option('--ttl <seconds>', 'if the key is new, delete it after this long', parseInt64)
}

function parseInt64(text: string): bigint {
  const value = parseInteger(text)
  if (BigInt.asIntN(64, value) === value) return value
  throw new InvalidArgumentError('Expected a signed 64-bit integer.')
}

export function incrementRequest(
  key: string,
  by: bigint | undefined,
  { min, max, ttl }: IncrementOptions,
): Input<IncrementRequest> {
  if (ttl !== undefined && ttl < 1n) throw usageError('--ttl must be at least 1')
  return { key: Buffer.from(key), by: by ?? 1n, min, max, ttl }
}

export function incrementOutput({ header, value }: IncrementResponse, hex?: boolean) {
  return {
    simple: (): Parts => [`${value}\n`],
    fields: () => `${headerFields(header, hex)}"Value" : ${value}\n`,
  }
}
