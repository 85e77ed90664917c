import type { Client } from '@quorate/client'
import type { Item } from '@quorate/client/internal'
import type { Command } from 'commander'
import { normalizeJson, schemaFinder } from '../config/schemas.ts'
import { connect } from '../connect.ts'
import { type FormatName, formatOption, writeItems } from '../files/index.ts'
import { example, prose } from '../help.ts'
import { readPages } from '../pages.ts'
import { progress } from '../progress.ts'
import { parseInteger } from '../ranges.ts'

interface ExportOptions {
  readonly output?: string
  readonly format?: FormatName
  readonly rev?: bigint
  readonly leased?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('export')
    .argument('[prefix]', 'key prefix to export; it is stripped from the keys', '')
    .description(
      prose(`Export keys to a JSON, YAML or .env file.

All keys are read at the same revision. Keys with a lease, such as locks and service registrations,
are skipped by default because they would never expire after an import. Use "quorate import" to load
the result.

A .env file is safe to source in a shell. The export fails if a key would control the shell (PATH,
BASH_ENV), or if a value cannot be quoted for both shells and dotenv parsers.`),
    )
    .option('-o, --output <file>', 'output path ending in .json, .yaml or .env (default: stdout)')
    .addOption(formatOption())
    .option('--leased', 'include keys that have a lease')
    .option('--rev <revision>', 'export keys as of this revision', parseInteger)
    .action(async (prefix: string, options: ExportOptions) => {
      const { output: file, format } = options
      const counts = { keys: 0, leased: 0 }
      const items = readEntries(await connect(command), prefix, options, counts)
      await writeItems(items, file, format).finally(() => progress(0, 0))
      if (file !== undefined) process.stderr.write(`Exported ${counts.keys} keys to ${file}.\n`)
      if (counts.leased > 0)
        process.stderr.write(
          `Skipped ${counts.leased} keys with leases. Use --leased to include them.\n`,
        )
    })
  example(
    command,
    'quorate export flags/ > flags.json',
    'quorate export config/app/ -o .env',
    'quorate export -o keys.yaml',
  )
}

async function* readEntries(
  client: Client,
  prefix: string,
  { leased = false, rev, output }: ExportOptions,
  counts: { keys: number; leased: number },
): AsyncGenerator<Item> {
  const length = Buffer.byteLength(prefix)
  const find = await schemaFinder(client, prefix)
  let total = 0
  for await (const page of readPages(client, Buffer.from(prefix), rev)) {
    for (const { keyBytes, value, lease } of page) {
      if (lease !== 0n && !leased) counts.leased++
      else {
        counts.keys++
        const field = await find(keyBytes)
        const isField = field !== null && field.schema.check(field.name, value) === null
        yield { key: keyBytes.subarray(length), value: isField ? normalizeJson(value) : value }
      }
    }
    // Hide the progress line if the export is going to the terminal, where the two would be mixed.
    if (!process.stderr.isTTY || (output === undefined && process.stdout.isTTY)) continue
    total ||= page.more
      ? await client.count({ prefix }, { revision: rev ?? page.revision })
      : page.length
    progress(counts.keys + counts.leased, total, `${total} keys`)
  }
}
