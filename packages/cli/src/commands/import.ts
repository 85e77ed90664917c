import { type Client, type Entry, type Operation, op } from '@quorate/client'
import { Txn } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { MAX_TXN_OPS, readPages, splitIntoBatches } from '../bulk.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { formatOption, readItems } from '../files/index.ts'
import type { Item } from '../files/item.ts'
import { example, prose } from '../help.ts'
import { messageOption } from '../message-option.ts'
import { diffValues } from '../output/diff.ts'
import { type Paint, paintFor, print, printable, truncate, warn } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { progress } from '../progress.ts'
import { usageError } from '../ranges.ts'
import { hasReason, type Reason } from '../reason.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface ImportOptions extends SettleOption {
  readonly batches?: boolean
  readonly message?: string
  readonly format?: 'json' | 'yaml' | 'env' | 'folder'
  readonly delete?: boolean
  readonly dryRun?: boolean
}

export function register(program: Command): void {
  const command = addSettleOption(program.command('import'))
    .argument('<file>', 'file or directory to import, or - for stdin')
    .argument('[prefix]', 'prefix to add to each key', '')
    .description(
      prose(`Import keys from a JSON, YAML or .env file, or from a directory.

Keys that already have the same value are skipped. The import is one transaction. It writes nothing
if the changes do not fit in one, or if another client modifies a key that it is about to change.`),
    )
    .addOption(formatOption())
    .option('--delete', 'delete keys under the prefix that are not in the file and have no lease')
    .option(
      '--batches',
      'use several transactions, which is not atomic; if interrupted, run it again',
    )
    .addOption(messageOption())
    .option('--dry-run', 'show the changes without applying them')
    .action(async (file: string, prefix: string, options: ImportOptions) => {
      if (options.delete && prefix === '') throw usageError('--delete requires a prefix')
      const items = await readItems(file, options.format)
      const client = await connect(command)
      const importer = new Import(client, options)
      const keyed = new Map(
        items.map((item) => {
          const key = Buffer.concat([Buffer.from(prefix), item.key])
          return [key.toString('latin1'), { key, item }]
        }),
      )
      try {
        await importer.put([...keyed.values()])
        if (options.delete) await importer.deleteMissing(prefix, (key) => keyed.has(key))
        await importer.finish()
      } finally {
        progress(0, 0)
        if (importer.hasResults) process.stderr.write(`${importer.report}\n`)
      }
      if (!options.dryRun) await settleIfRequested(client, options, { header: importer })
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

/** A put, or a delete if there is no value. `entry` is the key as the import read it. */
interface Write {
  readonly key: Uint8Array
  readonly value?: Uint8Array
  readonly entry: Pick<Entry, 'revision' | 'lease'> | null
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

  readonly #options: ImportOptions
  /** The writes of an atomic import, until `finish` commits them. */
  #pending: Write[] = []
  /** The revision of the last write, or 0 if there was none. */
  revision = 0n

  constructor(client: Client, options: ImportOptions) {
    this.#client = client
    this.#options = options
    this.#isDryRun = options.dryRun ?? false
  }

  /** Commits an atomic import. */
  async finish(): Promise<void> {
    const { new: created, changed, deleted } = this.#counts
    if (this.#isDryRun && !this.#options.batches && created + changed + deleted > MAX_TXN_OPS)
      warn(`A transaction is limited to ${MAX_TXN_OPS} changes, so this import needs --batches.\n`)
    try {
      await this.#write(this.#pending)
    } catch (error) {
      if (!hasReason(error, ...LIMIT_REASONS)) throw error
      throw new CommandError(
        `Nothing was imported, because ${this.#pending.length} changes do not fit in one transaction: ${(error as Error).message}`,
        EXIT.error,
        'Use --batches to import them in several transactions, which is not atomic.',
      )
    }
    this.#pending = []
  }

  async #apply(writes: readonly Write[]): Promise<void> {
    if (this.#isDryRun) return
    if (this.#options.batches) await this.#write(writes)
    else this.#pending.push(...writes)
  }

  async #write(writes: readonly Write[]): Promise<void> {
    if (writes.length === 0) return
    const { succeeded, header } = await this.#client.call(Txn, {
      compare: (this.#options.batches ? [] : writes).map(({ key, entry }) => ({
        key,
        target: 'MOD',
        result: 'EQUAL',
        mod_revision: entry?.revision ?? 0n,
      })),
      success: writes.map(({ key, value, entry }) =>
        value === undefined
          ? { request_delete_range: { key } }
          : // Keep the existing lease, so that the key still expires with it.
            { request_put: { key, value, lease: entry?.lease ?? 0n } },
      ),
      quorate_message: this.#options.message,
    })
    if (!succeeded)
      throw new CommandError('Nothing was imported, because a key changed meanwhile. Try again.')
    if (header !== undefined && header.revision > this.revision) this.revision = header.revision
  }

  get hasResults(): boolean {
    return this.#pending.length === 0 && Object.values(this.#counts).some((count) => count > 0)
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
    await this.#apply(changes)
    this.#counts.same += part.length - changes.length
    for (const { key, value, entry } of changes) {
      this.#counts[entry === null ? 'new' : 'changed']++
      if (this.#isDryRun)
        await this.#printChange(entry === null ? '+' : '~', key, entry?.value, value)
    }
  }

  async deleteMissing(prefix: string, isImported: (key: string) => boolean): Promise<void> {
    // A keys-only read would omit the leases.
    for await (const page of readPages(this.#client, Buffer.from(prefix))) {
      // Keys with a lease, such as locks and service registrations, are not expected in the file.
      const missing = page
        .filter(({ lease }) => lease === 0n)
        .map(({ keyBytes, revision, lease }) => ({ key: keyBytes, entry: { revision, lease } }))
        .filter(({ key }) => !isImported(Buffer.from(key).toString('latin1')))
      for (let i = 0; i < missing.length; i += MAX_TXN_OPS)
        await this.#runSplitting(missing.slice(i, i + MAX_TXN_OPS), async (part) => {
          await this.#apply(part)
          this.#counts.deleted += part.length
          for (const { key } of part) if (this.#isDryRun) await this.#printChange('-', key)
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
