import type { Client } from '@quorate/client'
import {
  type Input,
  KeyValue,
  Range,
  type RangeRequest,
  RangeResponse,
  type SortTarget,
} from '@quorate/client/rpc'
import { type Command, Option } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { type EntryStyle, headerFields, kvFields, linesOf } from '../output/entries.ts'
import { structOf } from '../output/json.ts'
import { type CallResponse, show } from '../output/show.ts'
import { flushed } from '../output/terminal.ts'
import { bad, type RangeOptions, rangeOf, rangeOptions, wholeNumber } from '../ranges.ts'

interface GetOptions extends RangeOptions {
  readonly consistency: string
  readonly order?: string
  readonly sortBy?: string
  readonly limit?: bigint
  readonly rev?: bigint
  readonly keysOnly?: boolean
  readonly countOnly?: boolean
  readonly printValueOnly?: boolean
  readonly minCreateRev?: bigint
  readonly maxCreateRev?: bigint
  readonly minModRev?: bigint
  readonly maxModRev?: bigint
  readonly stream?: boolean
}

/** Keys. */
const PAGE = 1000

export function register(program: Command): void {
  const command = defineGet(program.command('get'))
    .description('Get a key, or a range of keys.')
    .action(async (key: string, end: string | undefined, options: GetOptions) => {
      const request = getRequest(key, end, options)
      const { writeOut, hex } = globalsOf(command)
      if (options.countOnly && writeOut === 'simple')
        throw bad('--count-only has nothing to write in simple: say -w fields')
      if (options.printValueOnly && writeOut !== 'simple')
        throw bad('--print-value-only is for -w simple')
      const client = await connect(command)
      const style = { hex, valueOnly: options.printValueOnly }
      if (options.stream) await showPages(command, client, request, style)
      else show(command, rangeResponse(await client.call(Range, request), style))
    })
  example(
    command,
    'quorate get foo',
    'quorate get --prefix flags/ --keys-only',
    'quorate get foo --rev 7 -w json',
  )
}

/** What a line of `txn` takes too. */
export function defineGet(command: Command): Command {
  return rangeOptions(
    command.argument('<key>').argument('[range_end]', 'the first key that is not meant'),
  )
    .addOption(
      new Option(
        '--consistency <l|s>',
        'linearizable, or serializable: what one member has',
      ).default('l'),
    )
    .option('--order <order>', 'ASCEND or DESCEND')
    .option('--sort-by <column>', 'KEY, VERSION, CREATE, MODIFY or VALUE')
    .option('--limit <n>', 'so many keys at most', wholeNumber)
    .option('--rev <revision>', 'as it was then', wholeNumber)
    .option('--keys-only', 'no values')
    .option('--count-only', 'only how many there are')
    .option('--print-value-only', 'no keys')
    .option('--min-create-rev <revision>', 'created then or later', wholeNumber)
    .option('--max-create-rev <revision>', 'created then or before', wholeNumber)
    .option('--min-mod-rev <revision>', 'changed then or later', wholeNumber)
    .option('--max-mod-rev <revision>', 'changed then or before', wholeNumber)
    .option('--stream', 'read and write page by page: for more than fits into memory')
}

const TARGETS: Readonly<Record<string, SortTarget>> = {
  ...{ KEY: 'KEY', VERSION: 'VERSION', CREATE: 'CREATE', MODIFY: 'MOD', VALUE: 'VALUE' },
}

export function getRequest(
  key: string,
  end: string | undefined,
  options: GetOptions,
): Input<RangeRequest> {
  const { consistency, order = '', sortBy = 'KEY', keysOnly, countOnly } = options
  if (keysOnly && countOnly) throw bad('--keys-only and --count-only: choose one')
  const range = rangeOf(key, end, options)
  const sort_target = TARGETS[sortBy.toUpperCase()]
  const sort_order = order.toUpperCase()
  if (sort_target === undefined) throw unknownValue('--sort-by', sortBy)
  if (!/^(ASCEND|DESCEND|)$/.test(sort_order)) throw unknownValue('--order', order)
  if (!/^[ls]$/.test(consistency)) throw unknownValue('--consistency', consistency)
  for (const [min = 0n, max = 0n] of [
    [options.minCreateRev, options.maxCreateRev],
    [options.minModRev, options.maxModRev],
  ])
    if (max > 0n && min > max)
      throw new CommandError(`no revision is at least ${min} and at most ${max}`, EXIT.badFeature)
  return {
    ...range,
    limit: options.limit,
    revision: options.rev,
    sort_target,
    // They come by key as it is, and sorting them would cost a server all of them.
    sort_order:
      sort_order === 'DESCEND'
        ? 'DESCEND'
        : sort_order === 'ASCEND' && sort_target !== 'KEY'
          ? 'ASCEND'
          : 'NONE',
    serializable: consistency === 's',
    keys_only: keysOnly,
    count_only: countOnly,
    min_create_revision: options.minCreateRev,
    max_create_revision: options.maxCreateRev,
    min_mod_revision: options.minModRev,
    max_mod_revision: options.maxModRev,
  }
}

function unknownValue(flag: string, value: string): CommandError {
  return new CommandError(`${flag} can't be ${value}`, EXIT.badFeature)
}

/** All pages as of one revision. What has no beginning and no end is written as it comes. */
async function showPages(
  command: Command,
  client: Client,
  request: Input<RangeRequest>,
  style: EntryStyle,
): Promise<void> {
  if (request.sort_order !== 'NONE' || request.sort_target !== 'KEY')
    throw new CommandError('--stream has keys in their own order only')
  const isLines = /^(simple|jsonl)$/.test(globalsOf(command).writeOut)
  const kvs: KeyValue[] = []
  let [{ key, revision }, left] = [request, Number(request.limit) || Number.POSITIVE_INFINITY]
  for (let first: RangeResponse | undefined; ; ) {
    const limit = BigInt(Math.min(left, PAGE))
    const page = await client.call(Range, { ...request, key, revision, limit })
    first ??= page
    revision ||= page.header?.revision
    left -= page.kvs.length
    if (isLines) show(command, rangeResponse(page, style))
    else kvs.push(...page.kvs)
    await flushed()
    const last = page.kvs.at(-1)
    if (page.more && last !== undefined && left > 0) key = Buffer.concat([last.key, ZERO])
    else if (isLines) return
    else return show(command, rangeResponse({ ...first, kvs, more: page.more }, style))
  }
}

/** Behind a key, it makes the next one. */
const ZERO = new Uint8Array(1)

export function rangeResponse(response: RangeResponse, style: EntryStyle): CallResponse {
  const { header, kvs, more, count } = response
  return {
    simple: () => linesOf(kvs, style),
    json: () => structOf(RangeResponse, response),
    rows: () => kvs.map((kv) => structOf(KeyValue, kv)),
    fields: () =>
      [
        headerFields(header, style.hex),
        ...kvs.map((kv) => kvFields(kv, style.hex)),
        `"More" : ${more}\n"Count" : ${count}\n`,
      ].join(''),
  }
}
