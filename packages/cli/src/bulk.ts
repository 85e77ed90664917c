/** Paginated reads and batched writes for many keys with values of any size. */
import type { Client, Entries } from '@quorate/client'
import { endOfPrefix } from '@quorate/client/rpc'

/**
 * The target size of the values in one page, in bytes. Larger pages use more memory, and smaller
 * pages need more round trips.
 */
const PAGE_BYTES = 4_000_000

/** Yields all keys with a prefix at a single revision. The page size adapts to the value sizes. */
export async function* readPages(
  client: Client,
  prefix: Uint8Array,
  revision?: bigint,
): AsyncGenerator<Entries> {
  const to = endOfPrefix(prefix)
  for (let from = prefix.length === 0 ? Buffer.alloc(1) : prefix, limit = 100; ; ) {
    const page = await client.getAll({ from, to }, { limit, revision })
    revision ??= page.revision
    yield page
    const last = page.at(-1)
    if (last === undefined || page.count <= page.length) return
    from = Buffer.concat([last.keyBytes, Buffer.alloc(1)])
    const bytes = page.reduce((sum, { value }) => sum + value.length + 100, 0)
    limit = Math.max(10, Math.min(limit * 4, Math.floor((PAGE_BYTES * page.length) / bytes)))
  }
}

/**
 * MAX_TXN_OPS is etcd's default limit on operations per transaction. MAX_TXN_BYTES is below etcd's
 * request size limit.
 */
export const MAX_TXN_OPS = 128
const MAX_TXN_BYTES = 1_000_000

/**
 * Splits items into batches that each fit in one transaction. An oversized item gets its own batch.
 */
export function* splitIntoBatches<T>(
  items: readonly T[],
  bytesOf: (item: T) => number,
): Generator<readonly T[]> {
  let batch: T[] = []
  let bytes = 0
  for (const item of items) {
    const size = bytesOf(item)
    if (batch.length === MAX_TXN_OPS || (batch.length > 0 && bytes + size > MAX_TXN_BYTES)) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(item)
    bytes += size
  }
  if (batch.length > 0) yield batch
}
