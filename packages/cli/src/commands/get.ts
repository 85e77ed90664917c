import type { Client } from '@quorate/client'
import {
  type Input,
  KeyValue,
  Range,
  type RangeRequest,
  RangeResponse,
  type SortTarget,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { type EntryStyle, headerFields, kvFields, kvLines } from '../output/entries.ts'
import { toGoStruct } from '../output/json.ts'
import { type CommandOutput, show } from '../output/show.ts'
import { flushed } from '../output/terminal.ts'
import { hintPrefix, isFolder, missingPrefix } from '../prefix-hint.ts'
import {
  parseInteger,
  parseKeyRange,
  type RangeOptions,
  rangeOptions,
  usageError,
} from '../ranges.ts'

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

/** The number of keys per page with `--stream`. */
const PAGE_SIZE = 1000
/** The output formats that print only the keys and values. */
const LINE_FORMATS = /^(simple|jsonl)$/

export function register(program: Command): void {
  const command = defineGet(program.command('get'))
    .description('Read a key or a range of keys.')
    .action(async (key: string, end: string | undefined, options: GetOptions) => {
      const { writeOut, hex } = globalsOf(command)
      const request = getRequest(key, end, options, !LINE_FORMATS.test(writeOut))
      if (options.countOnly && writeOut === 'simple')
        throw usageError('--count-only requires another output format, such as -w fields')
      if (options.printValueOnly && writeOut !== 'simple')
        throw usageError('--print-value-only requires -w simple')
      const client = await connect(command)
      const style = { hex, valueOnly: options.printValueOnly }
      if (options.stream) return showPages(command, client, request, style)
      const response = await client.call(Range, request)
      show(command, rangeResponse(response, style))
      if (response.count > 0n || request.range_end !== undefined) return
      // Scripts test whether a key exists, so only a name that ends with a slash is an error.
      if (key.endsWith('/') && (await isFolder(client, key, request.revision)))
        throw missingPrefix(key)
      if (process.stderr.isTTY) await hintPrefix(client, key)
    })
  example(
    command,
    'quorate get foo',
    'quorate get --prefix flags/ --keys-only',
    'quorate get foo --rev 7 -w json',
  )
}

/** Adds the arguments and options of `get`. `txn` uses them too. */
export function defineGet(command: Command): Command {
  return rangeOptions(
    command
      .argument('<key>', 'key, or start of the range')
      .argument('[range_end]', 'end of the range (exclusive)'),
  )
    .option('--consistency <l|s>', 'l confirms the read with a quorum, s may be stale', 'l')
    .option('--order <order>', 'sort order: ASCEND or DESCEND')
    .option('--sort-by <column>', 'sort by KEY, VERSION, CREATE, MODIFY or VALUE')
    .option('--limit <n>', 'return at most this many keys', parseInteger)
    .option('--rev <revision>', 'read at this revision', parseInteger)
    .option('--keys-only', 'omit the values')
    .option('--count-only', 'get only the number of keys')
    .option('--print-value-only', 'print only the values')
    .option('--min-create-rev <revision>', 'minimum create revision', parseInteger)
    .option('--max-create-rev <revision>', 'maximum create revision', parseInteger)
    .option('--min-mod-rev <revision>', 'minimum modification revision', parseInteger)
    .option('--max-mod-rev <revision>', 'maximum modification revision', parseInteger)
    .option('--stream', 'fetch and print results page by page, for large ranges')
}

const TARGETS: Readonly<Record<string, SortTarget>> = {
  KEY: 'KEY',
  VERSION: 'VERSION',
  CREATE: 'CREATE',
  MODIFY: 'MOD',
  VALUE: 'VALUE',
}

export function getRequest(
  key: string,
  end: string | undefined,
  options: GetOptions,
  showsCount = true,
): Input<RangeRequest> {
  const { consistency, order = '', sortBy = 'KEY', keysOnly, countOnly } = options
  if (keysOnly && countOnly)
    throw usageError('--keys-only and --count-only cannot be used together')
  const range = parseKeyRange(key, end, options)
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
      throw new CommandError(
        `minimum revision ${min} is greater than maximum revision ${max}`,
        EXIT.badFeature,
      )
  return {
    ...range,
    limit: options.limit,
    revision: options.rev,
    sort_target,
    // Results are in key order anyway, and an explicit sort makes the server load the whole range.
    sort_order:
      sort_order === 'DESCEND'
        ? 'DESCEND'
        : sort_order === 'ASCEND' && sort_target !== 'KEY'
          ? 'ASCEND'
          : 'NONE',
    serializable: consistency === 's',
    keys_only: keysOnly,
    count_only: countOnly,
    ...(!showsCount && range.range_end !== undefined && { quorate_no_count: true }),
    min_create_revision: options.minCreateRev,
    max_create_revision: options.maxCreateRev,
    min_mod_revision: options.minModRev,
    max_mod_revision: options.maxModRev,
  }
}

function unknownValue(flag: string, value: string): CommandError {
  return new CommandError(`invalid value for ${flag}: ${value}`, EXIT.badFeature)
}

/** Reads all pages at one revision. Line-based formats are printed as each page arrives. */
async function showPages(
  command: Command,
  client: Client,
  request: Input<RangeRequest>,
  style: EntryStyle,
): Promise<void> {
  if (request.sort_order !== 'NONE' || request.sort_target !== 'KEY')
    throw new CommandError('--stream supports only ascending key order')
  const isLines = LINE_FORMATS.test(globalsOf(command).writeOut)
  const kvs: KeyValue[] = []
  let [{ key, revision }, remaining] = [request, Number(request.limit) || Number.POSITIVE_INFINITY]
  for (let first: RangeResponse | undefined; ; ) {
    const limit = BigInt(Math.min(remaining, PAGE_SIZE))
    const quorate_no_count = isLines || first !== undefined
    const page: RangeResponse = await client.call(Range, {
      ...request,
      key,
      revision,
      limit,
      quorate_no_count,
    })
    first ??= page
    revision ||= page.header?.revision
    remaining -= page.kvs.length
    if (isLines) show(command, rangeResponse(page, style))
    else kvs.push(...page.kvs)
    await flushed()
    const last = page.kvs.at(-1)
    if (page.more && last !== undefined && remaining > 0) key = Buffer.concat([last.key, ZERO])
    else if (isLines) return
    else return show(command, rangeResponse({ ...first, kvs, more: page.more }, style))
  }
}

/** Appending this to a key gives the next possible key. */
const ZERO = new Uint8Array(1)

export function rangeResponse(response: RangeResponse, style: EntryStyle) {
  const { header, kvs, more, count } = response
  return {
    simple: () => kvLines(kvs, style),
    json: () => toGoStruct(RangeResponse, response),
    rows: () => kvs.map((kv) => toGoStruct(KeyValue, kv)),
    fields: () =>
      [
        headerFields(header, style.hex),
        ...kvs.map((kv) => kvFields(kv, style.hex)),
        `"More" : ${more}\n"Count" : ${count}\n`,
      ].join(''),
  } satisfies CommandOutput
}
