import type { Caller, ReadOptions } from './caller.ts'
import type { Entry } from './entry.ts'
import type { KeySpace, Range } from './keys.ts'
import { type Entries, entriesOf, revisionOf } from './operations.ts'
import { Range as RangeCall } from './rpc.ts'

export interface ListOptions extends ReadOptions {
  /** Keys of one page, which is one call: 1,000. */
  readonly pageSize?: number | undefined
  /** As it was at this revision. */
  readonly revision?: bigint | undefined
  /** Without values. */
  readonly keysOnly?: boolean | undefined
}

/** Many keys in their order, page by page, all as of one revision. */
export class Listing implements AsyncIterable<Entry> {
  readonly #pages: () => AsyncGenerator<Entries>

  constructor(caller: Caller, space: KeySpace, keys: Range, options: ListOptions) {
    this.#pages = () => pages(caller, space, keys, options)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Entry> {
    for await (const page of this.#pages()) yield* page
  }

  /**
   * The same by pages, each with the revision of all.
   *
   * ```ts
   * for await (const page of q.list({ prefix: 'users/' }).pages()) console.log(page.length)
   * ```
   */
  pages(): AsyncGenerator<Entries> {
    return this.#pages()
  }
}

async function* pages(
  caller: Caller,
  space: KeySpace,
  keys: Range,
  { pageSize = 1000, revision = 0n, keysOnly = false, consistency, ...options }: ListOptions,
): AsyncGenerator<Entries> {
  let { key, range_end } = space.range(keys)
  const serializable = consistency === 'serializable'
  for (;;) {
    const limit = BigInt(pageSize)
    const request = { key, range_end, revision, limit, keys_only: keysOnly, serializable }
    // Another member may answer now, which has to come as far.
    const context = serializable && revision > 0n ? { ...options, minRevision: revision } : options
    const response = await caller.call(RangeCall, request, context)
    // The later pages are of the revision of the first.
    revision ||= revisionOf(response)
    yield Object.assign(entriesOf(space, response), { revision })
    const last = response.kvs.at(-1)
    if (!response.more || last === undefined) return
    // The first key behind the last one.
    key = new Uint8Array(last.key.length + 1)
    key.set(last.key)
  }
}
