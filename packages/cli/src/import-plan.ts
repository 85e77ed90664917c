/**
 * Plans and applies an import. As in a rollback, a key with a lease belongs to the lease's holder,
 * so an import never overwrites or deletes it. The client must not have a prefix of its own.
 */
import { type Client, type Entry, op } from '@quorate/client'
import { ImportError, type Item, MAX_TXN_OPS } from '@quorate/client/internal'
import { Txn } from '@quorate/client/rpc'
import { addName, encodeKey } from './files/items.ts'
import { readPages } from './pages.ts'
import { hasReason } from './reason.ts'

/** Less than etcd's default limit on the size of a request. */
const MAX_TXN_BYTES = 1_000_000
/** The number of concurrent transactions. Several hide the latency of a distant cluster. */
const CONCURRENCY = 4

type Write = Pick<ImportChange, 'key' | 'item'>

export interface PlanOptions {
  /** Deletes the keys under the prefix that are not among the items. */
  readonly delete?: boolean
  /** Allows `delete` without any items. */
  readonly allowEmpty?: boolean
  /** Allows `delete` with a prefix that does not end with a slash. */
  readonly allowPartialPrefix?: boolean
  /** Receives each change in order, with the key's current entry, which the plan does not keep. */
  readonly onChange?: ((change: ImportChange, entry: Entry | null) => Promise<void>) | undefined
}

export interface ImportChange {
  readonly key: Uint8Array
  /** Null for a delete. */
  readonly item: Item | null
  /** The key's revision when the import was planned, or 0n if the key is new. */
  readonly revision: bigint
}

export interface ImportPlan {
  readonly changes: readonly ImportChange[]
  /** The number of keys that already have their item's value. */
  readonly unchanged: number
  /** The keys that would be overwritten or deleted if they had no lease. */
  readonly skipped: readonly Uint8Array[]
}

/** Compares the items with the stored keys. Throws an ImportError if the import is unsafe. */
export async function planImport(
  client: Client,
  prefix: Uint8Array,
  items: readonly Item[],
  options: PlanOptions,
): Promise<ImportPlan> {
  if (options.delete) checkDelete(Buffer.from(prefix).toString(), items, options)
  const puts = items.map((item) => ({ key: Buffer.concat([prefix, item.key]), item }))
  const names = new Set<string>()
  for (const { key } of puts) addName(names, encodeKey(key))
  const plan = { changes: [] as ImportChange[], unchanged: 0, skipped: [] as Uint8Array[] }
  const add = async (key: Uint8Array, item: Item | null, entry: Entry | null) => {
    const change = { key, item, revision: entry?.revision ?? 0n }
    if (item && entry && Buffer.compare(item.value, entry.value) === 0) plan.unchanged++
    else if (entry && entry.lease !== 0n) plan.skipped.push(key)
    else {
      plan.changes.push(change)
      await options.onChange?.(change, entry)
    }
  }
  await runBatches(puts, options.onChange ? 1 : CONCURRENCY, async (batch) => {
    const reads = client.txn().then(...batch.map(({ key }) => op.get(key)))
    const { results } = await reads.commit()
    for (const [i, { key, item }] of batch.entries()) await add(key, item, results[i] ?? null)
  })
  // A keys-only read would omit the leases.
  for await (const page of options.delete ? readPages(client, prefix) : [])
    for (const entry of page)
      if (!names.has(encodeKey(entry.keyBytes))) await add(entry.keyBytes.slice(), null, entry)
  return plan
}

function checkDelete(prefix: string, items: readonly Item[], options: PlanOptions): void {
  if (items.length === 0 && !options.allowEmpty)
    throw new ImportError(
      `the input has no keys, so all keys under "${prefix}" would be deleted. If you want that, use --allow-empty.`,
    )
  if (!prefix.endsWith('/') && !options.allowPartialPrefix)
    throw new ImportError(
      `the prefix "${prefix}" does not end with "/", so keys such as "${prefix}-old/a" would be deleted too. Add the "/", or use --allow-partial-prefix.`,
    )
}

export interface ApplyOptions {
  /** Uses as many transactions as needed. By default, all changes must fit in one. */
  readonly batches?: boolean
  readonly message?: string
  /** Receives the changes of each transaction after it has committed. */
  readonly onWritten: (changes: readonly ImportChange[]) => void
}

/**
 * Writes a plan's changes. Returns false if it stopped because a key has changed since the plan,
 * which includes getting a lease. Earlier batches are not undone.
 */
export async function applyImport(
  client: Client,
  changes: readonly ImportChange[],
  options: ApplyOptions,
): Promise<boolean> {
  const conflict = new Error('a key has changed')
  const write = async (batch: readonly ImportChange[]) => {
    const { succeeded } = await client.call(Txn, {
      compare: batch.map(({ key, revision }) => ({
        key,
        target: 'MOD',
        result: 'EQUAL',
        mod_revision: revision,
      })),
      success: batch.map(({ key, item }) =>
        item ? { request_put: { key, value: item.value } } : { request_delete_range: { key } },
      ),
      quorate_message: options.message,
    })
    if (!succeeded) throw conflict
    options.onWritten(batch)
  }
  try {
    if (options.batches) await runBatches(changes, CONCURRENCY, write)
    else if (changes.length > 0) await write(changes)
    return true
  } catch (error) {
    if (error === conflict) return false
    throw error
  }
}

/** Reports whether a transaction exceeded one of the server's limits. */
export function isTooLarge(error: unknown): boolean {
  return hasReason(error, 'tooManyOps', 'requestTooLarge', 'messageTooLarge', 'responseTooLarge')
}

/**
 * Runs batches until one fails, and waits for those that have started. A batch is halved if the
 * server's limits are lower than etcd's defaults.
 */
async function runBatches<T extends Write>(
  all: readonly T[],
  concurrency: number,
  run: (batch: readonly T[]) => Promise<void>,
): Promise<void> {
  const runOrSplit = (batch: readonly T[]): Promise<void> =>
    run(batch).catch(async (error: unknown) => {
      if (!isTooLarge(error) || batch.length < 2) throw error
      await runOrSplit(batch.slice(0, batch.length >> 1))
      await runOrSplit(batch.slice(batch.length >> 1))
    })
  const batches = splitIntoBatches(all)
  // A worker that leaves its loop closes the generator, which stops the other workers.
  const workers = Array.from({ length: concurrency }, async () => {
    for (const batch of batches) await runOrSplit(batch)
  })
  await Promise.allSettled(workers)
  await Promise.all(workers)
}

/** Splits items into batches that each fit in a transaction. An oversized item gets its own. */
function* splitIntoBatches<T extends Write>(writes: readonly T[]): Generator<readonly T[]> {
  let batch: T[] = []
  let bytes = 0
  for (const write of writes) {
    const size = 2 * write.key.length + (write.item?.value.length ?? 0)
    if (batch.length === MAX_TXN_OPS || (batch.length > 0 && bytes + size > MAX_TXN_BYTES)) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(write)
    bytes += size
  }
  if (batch.length > 0) yield batch
}
