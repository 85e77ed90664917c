import type { Client, Entries } from '@quorate/client'
import { endOfPrefix } from '@quorate/client/rpc'

/** The target size of a page. Larger pages use more memory, and smaller ones more round trips. */
const PAGE_BYTES = 4_000_000

/** Yields all keys with a prefix at a single revision. The page size adapts to the value sizes. */
export async function* readPages(
  client: Client,
  prefix: Uint8Array,
  revision?: bigint,
): AsyncGenerator<Entries> {
  const to = endOfPrefix(prefix)
  for (let from = prefix, limit = 100; ; ) {
    const page = await client.getAll({ from, to }, { limit, revision })
    revision ??= page.revision
    yield page
    const last = page.at(-1)
    if (last === undefined || !page.more) return
    from = Uint8Array.from([...last.keyBytes, 0])
    const bytes = page.reduce((sum, { value }) => sum + value.length + 100, 0)
    limit = Math.max(10, Math.min(limit * 4, Math.floor((PAGE_BYTES * page.length) / bytes)))
  }
}
