import type { Client, Entry } from '@quorate/client'
import { displayValue, encodeKey } from '@quorate/client/internal'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, print, printable } from '../output/terminal.ts'
import { formatSize } from '../output/units.ts'
import { isText, showValue } from '../output/values.ts'
import { parseKeyAtRevision } from '../versions.ts'

interface ShowOptions {
  readonly prefix?: boolean
  readonly raw?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('show')
    .argument('<key>', 'KEY, KEY@REVISION, or a prefix that ends in /')
    .description(
      `Show values in a readable format.

JSON is formatted, and binary data is shown as a hex dump. Long values are cut off, unless you use
--raw. With -w json, text is not base64-encoded.`,
    )
    .option('--prefix', 'show all keys with this prefix')
    .option('--raw', 'print only the exact bytes of the value')
    .action(
      async (key: string, { raw = false, prefix = !raw && key.endsWith('/') }: ShowOptions) => {
        const entries = readEntries(await connect(command), key, prefix)
        if (raw) return writeRaw(key, entries)
        const { writeOut } = globalsOf(command)
        const paint = paintFor(process.stdout)
        const rows: object[] = []
        let count = 0
        for await (const entry of entries) {
          if (writeOut !== 'simple') rows.push(rowOf(entry))
          else await print(`${count > 0 ? '\n' : ''}${formatEntry(entry, paint)}`)
          count++
        }
        if (count === 0) throw keyNotFound(key)
        if (writeOut !== 'simple') show(command, { simple: () => '', json: () => rows })
      },
    )
  example(
    command,
    'quorate show flags/beta',
    'quorate show flags/beta@17 --raw > beta.json',
    'quorate show flags/ -w json | jq .',
  )
}

function keyNotFound(key: string): CommandError {
  return new CommandError(`key not found: ${printable(key)}`, 1, 'Run "quorate ls" to list keys.')
}

async function writeRaw(key: string, entries: AsyncIterable<Entry>): Promise<void> {
  for await (const { value } of entries) {
    const isPrintable = printable(value, true) === Buffer.from(value).toString()
    if (process.stdout.isTTY && !isPrintable)
      throw new CommandError(
        'the value contains binary data or control characters',
        1,
        'Redirect the output to a file: > FILE',
      )
    process.stdout.write(value)
    return
  }
  throw keyNotFound(key)
}

async function* readEntries(client: Client, text: string, prefix: boolean): AsyncGenerator<Entry> {
  if (prefix) return yield* client.list({ prefix: text }, { pageSize: 250 })
  const { key, revision } = parseKeyAtRevision(text)
  const entry = await client.get(key, { revision })
  if (entry !== null) yield entry
}

function rowOf({ keyBytes, value, revision, version, lease }: Entry): object {
  const more = lease !== 0n && { lease: lease.toString(16) }
  return { key: encodeKey(keyBytes), value: displayValue(value), revision, version, ...more }
}

/** The maximum number of bytes shown for a binary value. */
const MAX_DUMP_BYTES = 512

function formatEntry({ keyBytes, value, revision, version, lease }: Entry, paint: Paint): string {
  const details = [
    `revision ${revision}`,
    `version ${version}`,
    formatSize(value.length),
    ...(lease !== 0n ? [`lease ${lease.toString(16)}`] : []),
  ]
  const isTruncated = value.length > MAX_DUMP_BYTES && !isText(value)
  const text = showValue(isTruncated ? value.subarray(0, MAX_DUMP_BYTES) : value, paint)
  const head = `${paint('bold', printable(keyBytes))}  ${paint('dim', details.join(', '))}`
  const rest = isTruncated
    ? paint('dim', `… ${formatSize(value.length - MAX_DUMP_BYTES)} more\n`)
    : ''
  return `${head}\n${text}${text === '' || text.endsWith('\n') ? '' : '\n'}${rest}`
}
