import type { Client, Entry } from '@quorate/client'
import { ImportError, type Item, isJson, MAX_TXN_OPS } from '@quorate/client/internal'
import type { Command } from 'commander'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import {
  formatProblems,
  problemsOf,
  rejectInvalid,
  schemaFinder,
  textToJson,
} from '../config/schemas.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { type FormatName, formatOption, isTyped, readItems } from '../files/index.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import {
  applyImport,
  type ImportChange,
  type ImportPlan,
  isTooLarge,
  planImport,
} from '../import-plan.ts'
import { messageOption } from '../message-option.ts'
import { formatEdit, formatSkipped } from '../output/changes.ts'
import { show } from '../output/show.ts'
import { paintFor, print, printable, warn } from '../output/terminal.ts'
import { progress } from '../progress.ts'
import { usageError } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface ImportOptions extends SettleOption {
  readonly batches?: boolean
  readonly message?: string
  readonly format?: FormatName
  readonly raw?: boolean
  readonly delete?: boolean
  readonly allowEmpty?: boolean
  readonly allowPartialPrefix?: boolean
  readonly dryRun?: boolean
}

export function register(program: Command): void {
  const command = addSettleOption(program.command('import'))
    .argument('<file>', 'file to import, or - for stdin')
    .argument('[prefix]', 'prefix to add to each key', '')
    .description(
      prose(`Import keys from a JSON, YAML or .env file.

Values in JSON and YAML files are stored as JSON, which is what q.config reads. Values in .env files
are stored as they are, unless a schema asks for a string.

The import is one transaction. It writes nothing if the changes do not fit in one, or if another
client modifies a key that it is about to change. Keys with a lease, such as locks and service
registrations, are never overwritten or deleted.`),
    )
    .addOption(formatOption())
    .option('--raw', 'store strings without their quotes')
    .option('--delete', 'delete keys under the prefix that are not in the file')
    .option('--allow-empty', 'allow --delete if the file has no keys')
    .option(
      '--allow-partial-prefix',
      'allow --delete, or keys beside a schema, if the prefix does not end with /',
    )
    .option(
      '--batches',
      'use several transactions, which is not atomic; if interrupted, run it again',
    )
    .addOption(messageOption())
    .option('--dry-run', 'show the changes without applying them')
    .action(async (file: string, prefix: string, options: ImportOptions) => {
      if (options.delete && prefix === '') throw usageError('--delete requires a prefix')
      const read = await readItems(file, options.format)
      const client = await connect(command)
      const find = await schemaFinder(client, prefix)
      if (!options.allowPartialPrefix) await checkSlash(read, prefix, find)
      const items = await convert(read, prefix, find, isTyped(file, options.format), options)
      const isListed = options.dryRun && globalsOf(command).writeOut === 'simple'
      const plan = await planImport(client, Buffer.from(prefix), items, {
        ...options,
        onChange: isListed ? printChange : undefined,
      })
      await checkValues(plan, find)
      process.stderr.write(formatSkipped(plan.skipped))
      if (options.dryRun && !options.batches && plan.changes.length > MAX_TXN_OPS)
        warn(
          `A transaction is limited to ${MAX_TXN_OPS} changes, so this import needs --batches.\n`,
        )
      if (!options.dryRun) await write(client, plan, options)
      process.stderr.write(`${describe(plan.changes, options)}; ${plan.unchanged} unchanged.\n`)
      const row = ({ key, item }: ImportChange) => ({ type: item ? 'put' : 'deleted', key })
      show(command, { simple: () => '', json: () => ({ ...plan, changes: plan.changes.map(row) }) })
      // Settle even if nothing has changed, because an earlier import may have failed to settle.
      if (!options.dryRun && client.revision > 0n)
        await settleIfRequested(client, options, { header: client })
    })
  example(
    command,
    'quorate import flags.json flags/ --dry-run',
    'quorate import .env config/app/',
    'quorate import - staging/flags/ < flags.json',
  )
}

type FindSchema = Awaited<ReturnType<typeof schemaFinder>>

/** Throws if a missing `/` would put fields beside a configuration, where no reader sees them. */
async function checkSlash(items: readonly Item[], prefix: string, find: FindSchema): Promise<void> {
  const stray = items.find(({ key }) => !Buffer.from(key).toString().startsWith('/'))
  if (stray && /[^/]$/.test(prefix) && (await find(Buffer.from(`${prefix}/field`))))
    throw new ImportError(
      `${prefix}/ has a schema, but this import would write ${printable(prefix + Buffer.from(stray.key))}. Add the "/" to the prefix, or use --allow-partial-prefix.`,
    )
}

/** Returns the items as they will be stored. Warns if that may not be what the user expects. */
async function convert(
  items: readonly Item[],
  prefix: string,
  find: FindSchema,
  hasTypes: boolean,
  { raw }: ImportOptions,
): Promise<Item[]> {
  const converted: Item[] = []
  const doubtful: string[] = []
  for (const item of items) {
    const { key, value } = item
    const text = Buffer.from(value).toString()
    const field = await find(Buffer.concat([Buffer.from(prefix), key]))
    const string: string | null =
      hasTypes && /^"/.test(text) && isJson(text) ? JSON.parse(text) : null
    if (raw && string !== null) converted.push({ key, value: Buffer.from(string) })
    else if (!hasTypes && field?.schema.check(field.name, value))
      converted.push({ key, value: textToJson(field.schema, field.name, text) })
    else converted.push(item)
    if (!raw && !field && (hasTypes ? string !== null && isJson(string) : !isJson(text)))
      doubtful.push(printable(key))
  }
  const summary = hasTypes
    ? 'These strings contain JSON, and stay strings. To store them without their quotes, use --raw'
    : 'These values are not JSON, so q.config and OpenFeature cannot read them. If that is intended, use --raw'
  if (doubtful.length > 0) warn(`${formatProblems(summary, doubtful)}\n`)
  return converted
}

/** Checks all values first, because the cluster checks neither patterns nor later batches. */
async function checkValues({ changes }: ImportPlan, find: FindSchema): Promise<void> {
  const problems: string[] = []
  for (const { key, item } of changes) {
    const field = await find(key)
    if (field && item) problems.push(...problemsOf(field, field.name, item.value, 'entered'))
  }
  rejectInvalid(problems, EXIT.badInput)
}

async function write(client: Client, { changes }: ImportPlan, options: ImportOptions) {
  const written: ImportChange[] = []
  const apply = (part: readonly ImportChange[]) =>
    applyImport(client, part, {
      ...options,
      onWritten(batch) {
        for (const change of batch) written.push(change)
        progress(written.length, changes.length, `${changes.length} keys`)
      },
    }).finally(() => progress(0, 0))
  // Schemas go last, because they would reject the stored values of retired fields.
  const isLast = ({ key }: ImportChange) =>
    options.batches && Buffer.from(key).toString().startsWith(SCHEMA_KEY_PREFIX)
  try {
    const first = changes.filter((change) => !isLast(change))
    if ((await apply(first)) && (await apply(changes.filter(isLast)))) return
    const outcome = written.length === 0 ? 'Nothing was imported' : 'The import stopped'
    throw new CommandError(`${outcome}, because a key changed meanwhile. Try again.`)
  } catch (error) {
    if (written.length > 0) process.stderr.write(`${describe(written, options)}.\n`)
    if (options.batches || !isTooLarge(error)) throw error
    throw new CommandError(
      `Nothing was imported, because ${changes.length} changes do not fit in one transaction: ${(error as Error).message}`,
      EXIT.error,
      'Use --batches to import them in several transactions, which is not atomic.',
    )
  }
}

function describe(changes: readonly ImportChange[], { dryRun }: ImportOptions): string {
  const created = changes.filter(({ revision }) => revision === 0n).length
  const deleted = changes.filter(({ item }) => item === null).length
  const changed = changes.length - created - deleted
  const deletions = deleted > 0 ? `, ${dryRun ? 'delete' : 'deleted'} ${deleted}` : ''
  return `${dryRun ? 'Would import' : 'Imported'} ${created} new and ${changed} changed keys${deletions}`
}

function printChange({ key, item }: ImportChange, entry: Entry | null): Promise<void> {
  return print(formatEdit(key, entry?.value, item?.value, paintFor(process.stdout)))
}
