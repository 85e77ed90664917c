import { type Client, type Entry, type Operation, op } from '@quorate/client'
import type { Command } from 'commander'
import { MAX_TXN_OPS, splitIntoBatches } from '../bulk.ts'
import { connect } from '../connect.ts'
import { formatOption, readItems } from '../files/index.ts'
import type { Item } from '../files/item.ts'
import { example, prose } from '../help.ts'
import { diffValues } from '../output/diff.ts'
import { type Paint, paintFor, print, printable, truncate } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { progress } from '../progress.ts'
import { usageError } from '../ranges.ts'
import { hasReason, type Reason } from '../reason.ts'

interface ImportOptions {
  readonly format?: 'json' | 'yaml' | 'env' | 'folder'
  readonly delete?: boolean
  readonly dryRun?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('import')
    .argument('<file>', 'file or directory to import, or - for stdin')
    .argument('[prefix]', 'prefix to add to each key', '')
    .description(
      prose(`Import keys from a JSON, YAML or .env file, or from a directory.

Keys that already have the same value are skipped. A large import is split into several
transactions, so it is not atomic. If it is interrupted, run it again.`),
    )
    .addOption(formatOption())
    .option('--delete', 'delete keys under the prefix that are not in the file and have no lease')
    .option('--dry-run', 'show the changes without applying them')
    .action(async (file: string, prefix: string, options: ImportOptions) => {
      if (options.delete && prefix === '') throw usageError('--delete requires a prefix')
      const items = await readItems(file, options.format)
      const importer = new Import(await connect(command), options.dryRun ?? false)
      const keyed = new Map(
        items.map((item) => {
          const key = Buffer.concat([Buffer.from(prefix), item.key])
          return [key.toString('latin1'), { key, item }]
        }),
      )
      try {
        await importer.put([...keyed.values()])
        if (options.delete) await importer.deleteMissing(prefix, (key) => keyed.has(key))
      } finally {
        progress(0, 0)
        if (importer.hasResults) process.stderr.write(`${importer.report}\n`)
      }
    })
  example(
    command,
    'quorate import flags.json flags/ --dry-run',
    'quorate import .env config/app/',
    'quorate import - staging/flags/ < flags.json',
  )
}

interface ImportEntry {
  readonly key: Uint8Array
  readonly item: Item
}

/**
 * How many transactions run concurrently. Running several hides the latency of a distant cluster.
 */
const CONCURRENCY = 4

/** Applies an import and counts its changes. */
class Import {
  readonly #client: Client
  readonly #isDryRun: boolean
  readonly #paint: Paint = paintFor(process.stdout)
  readonly #counts = { new: 0, changed: 0, same: 0, deleted: 0 }

  constructor(client: Client, isDryRun: boolean) {
    this.#client = client
    this.#isDryRun = isDryRun
  }

  get hasResults(): boolean {
    return Object.values(this.#counts).some((count) => count > 0)
  }

  get report(): string {
    const { new: created, changed, same, deleted } = this.#counts
    const verb = this.#isDryRun ? 'Would import' : 'Imported'
    const deletions = deleted > 0 ? `, ${this.#isDryRun ? 'delete' : 'deleted'} ${deleted}` : ''
    return `${verb} ${created} new and ${changed} changed keys${deletions}; ${same} unchanged.`
  }

  async put(entries: readonly ImportEntry[]): Promise<void> {
    let done = 0
    const batches = splitIntoBatches(entries, ({ key, item }) => key.length + item.value.length)
    const worker = async (): Promise<void> => {
      for (const batch of batches) {
        await this.#runSplitting(batch, (part) => this.#putPart(part))
        done += batch.length
        if (!this.#isDryRun) progress(done, entries.length, `${entries.length} keys`)
      }
    }
    // A dry run uses one worker to keep its output in order.
    const workers = Array.from({ length: this.#isDryRun ? 1 : CONCURRENCY }, worker)
    // If one worker fails, wait for the others so that their writes are counted.
    await Promise.allSettled(workers)
    await Promise.all(workers)
  }

  async #putPart(part: readonly ImportEntry[]): Promise<void> {
    const present = await this.#commit(part.map(({ key }) => op.get(key)))
    const changes = part.flatMap(({ key, item: { value } }, i) => {
      const entry = present[i] as Entry | null
      return entry !== null && Buffer.compare(entry.value, value) === 0
        ? []
        : [{ key, value, entry }]
    })
    if (!this.#isDryRun)
      // Keep the existing lease, so that the key still expires with it.
      await this.#commit(
        changes.map(({ key, value, entry }) => op.put(key, value, { lease: entry?.lease ?? 0n })),
      )
    this.#counts.same += part.length - changes.length
    for (const { key, value, entry } of changes) {
      this.#counts[entry === null ? 'new' : 'changed']++
      if (this.#isDryRun)
        await this.#printChange(entry === null ? '+' : '~', key, entry?.value, value)
    }
  }

  async deleteMissing(prefix: string, isImported: (key: string) => boolean): Promise<void> {
    for await (const page of this.#client.list({ prefix }, { keysOnly: true }).pages()) {
      // Keys with a lease, such as locks and service registrations, are not expected in the file.
      const missing = page
        .filter(({ lease }) => lease === 0n)
        .map(({ keyBytes }) => keyBytes)
        .filter((key) => !isImported(Buffer.from(key).toString('latin1')))
      for (let i = 0; i < missing.length; i += MAX_TXN_OPS)
        await this.#runSplitting(missing.slice(i, i + MAX_TXN_OPS), async (part) => {
          if (!this.#isDryRun) await this.#commit(part.map((key) => op.delete(key)))
          this.#counts.deleted += part.length
          for (const key of part) if (this.#isDryRun) await this.#printChange('-', key)
        })
    }
  }

  /**
   * Runs a batch. If the server rejects it as too large, splits it in half and retries each half.
   * This can happen if the server's limits are lower than etcd's defaults.
   */
  async #runSplitting<T>(
    entries: readonly T[],
    run: (part: readonly T[]) => Promise<void>,
  ): Promise<void> {
    try {
      await run(entries)
    } catch (error) {
      if (!hasReason(error, ...LIMIT_REASONS) || entries.length < 2) throw error
      const middle = Math.ceil(entries.length / 2)
      await this.#runSplitting(entries.slice(0, middle), run)
      await this.#runSplitting(entries.slice(middle), run)
    }
  }

  async #commit(operations: readonly Operation<unknown>[]): Promise<readonly unknown[]> {
    if (operations.length === 0) return []
    return (
      await this.#client
        .txn()
        .then(...operations)
        .commit()
    ).results
  }

  async #printChange(sign: string, key: Uint8Array, before?: Uint8Array, after?: Uint8Array) {
    const style = ({ '+': 'green', '-': 'red' } as const)[sign] ?? 'cyan'
    const name = `${sign} ${printable(key)}`
    const isNew = before === undefined && after !== undefined
    const value = isNew ? `  ${truncate(summarizeValue(after), name.length + 2)}` : ''
    await print(`${this.#paint(style, name)}${value}\n`)
    if (before !== undefined) await print(diffValues(before, after, this.#paint))
  }
}

const LIMIT_REASONS: readonly Reason[] = [
  'tooManyOps',
  'requestTooLarge',
  'messageTooLarge',
  'writeResponseTooLarge',
]
