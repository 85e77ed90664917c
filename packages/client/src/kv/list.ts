import type { KeySpace, Range } from '../base/keys.ts'
import { Range as RangeCall } from '../generated/rpcs.ts'
import type { Caller, ReadOptions } from '../transport/caller.ts'
import type { Entry } from './entry.ts'
import { type Entries, entriesOf, revisionOf } from './operations.ts'

/** Options for `q.list`. */
export interface ListOptions extends ReadOptions {
  /** The maximum number of keys to fetch per call. Default: 1,000. */
  readonly pageSize?: number | undefined
  /** Reads the keys as of this revision. Default: the current revision. */
  readonly revision?: bigint | undefined
  /** Returns entries with empty values. */
  readonly keysOnly?: boolean | undefined
}

/**
 * An async iterable over the entries in a range, returned by `q.list`. It fetches one page at a
 * time, in key order, and reads all pages at the same revision.
 */
export class KeyIterator implements AsyncIterable<Entry> {
  readonly #pages: () => AsyncGenerator<Entries>

  constructor(caller: Caller, space: KeySpace, keys: Range, options: ListOptions) {
    this.#pages = () => pages(caller, space, keys, options)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Entry> {
    for await (const page of this.#pages()) yield* page
  }

  /**
   * Iterates over pages instead of single entries. Every page has the same `revision`.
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
    // A different member may serve this page, so make it wait until it has applied the revision.
    const context = serializable && revision > 0n ? { ...options, minRevision: revision } : options
    const response = await caller.call(RangeCall, { ...request, quorate_no_count: true }, context)
    // Read all later pages at the same revision as the first page.
    revision ||= revisionOf(response)
    yield Object.assign(entriesOf(space, response), { revision })
    const last = response.kvs.at(-1)
    if (!response.more || last === undefined) return
    // Continue at the smallest key after the last one, by appending a zero byte.
    key = new Uint8Array(last.key.length + 1)
    key.set(last.key)
  }
}
