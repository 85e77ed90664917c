import type { Client } from '@quorate/client'
import type { Command } from 'commander'
import { readPages } from '../bulk.ts'
import { connect } from '../connect.ts'
import { formatOption, writeItems } from '../files/index.ts'
import type { Item } from '../files/item.ts'
import { example, prose } from '../help.ts'
import { progress } from '../progress.ts'
import { wholeNumber } from '../ranges.ts'

interface ExportOptions {
  readonly output?: string
  readonly format?: 'json' | 'yaml' | 'env' | 'folder'
  readonly rev?: bigint
  readonly leased?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('export')
    .argument('[prefix]', 'what the keys begin with; the file has them without it', '')
    .description(
      prose(`Write keys and values to a file of JSON, YAML or .env, or to a folder with a file for each.

All are as of one revision, however many there are. Keys with leases are left out: a lock or a
server's address would stay for ever where it is imported. quorate import reads what this writes.

A .env file is safe to source in a shell. The export fails if a key would control the shell (PATH,
BASH_ENV), or if a value cannot be quoted for both shells and dotenv parsers.`),
    )
    .option('-o, --output <file>', 'a name that ends with .json, .yaml, .env or /; else to stdout')
    .addOption(formatOption())
    .option('--leased', 'keys with leases too')
    .option('--rev <revision>', 'as it was then', wholeNumber)
    .action(async (prefix: string, options: ExportOptions) => {
      const { output: file, format } = options
      const told = { keys: 0, leased: 0 }
      const items = itemsOf(await connect(command), prefix, options, told)
      await writeItems(items, file, format).finally(() => progress(0, 0))
      if (file !== undefined) process.stderr.write(`Wrote ${told.keys} keys to ${file}.\n`)
      if (told.leased > 0)
        process.stderr.write(
          `${told.leased} keys with leases are left out (--leased: with them).\n`,
        )
    })
  example(
    command,
    'quorate export flags/ > flags.json',
    'quorate export config/app/ -o .env',
    'quorate export -o backup/',
  )
}

async function* itemsOf(
  client: Client,
  prefix: string,
  { leased = false, rev, output }: ExportOptions,
  told: { keys: number; leased: number },
): AsyncGenerator<Item> {
  const length = Buffer.byteLength(prefix)
  let all = 0
  for await (const page of readPages(client, Buffer.from(prefix), rev)) {
    all ||= page.count
    for (const { keyBytes, value, lease } of page) {
      if (lease > 0n && !leased) told.leased++
      else {
        told.keys++
        yield { key: keyBytes.subarray(length), value }
      }
    }
    // On a terminal it would be written into the text.
    if (output !== undefined || !process.stdout.isTTY)
      progress(told.keys + told.leased, all, `${all} keys`)
  }
}
