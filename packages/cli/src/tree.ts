/** Walks keys as a tree of folders. Keys that are not shown are counted but not fetched. */
import type { Client, Entry } from '@quorate/client'
import { endOfPrefix } from '@quorate/client/rpc'

export interface TreeOptions {
  readonly separator: string
  /** The number of levels to show. */
  readonly depth: number
  /** The maximum number of entries per subfolder. */
  readonly limit: number
  readonly revision: bigint | undefined
}

/** A key, or a folder of all keys that share a prefix. */
export interface Branch {
  /** The full key, or the folder's prefix. */
  readonly key: Uint8Array
  /** The part of `key` after the parent folder. */
  readonly name: Uint8Array
  /** The number of keys in the folder. Undefined for a key. */
  readonly count?: number
  /**
   * One flag per tree level, down to this entry. Each is true if the entry at that level is the
   * last in its folder.
   */
  readonly lasts: readonly boolean[]
}

/** The number of keys in a folder that are not shown because of the limit. */
export interface Rest {
  readonly rest: number
  readonly lasts: readonly boolean[]
}

const PAGE_SIZE = 1000

/** A position in a range of keys. Holds one page at a time. */
class Cursor {
  /** The number of remaining keys. */
  remaining = 0
  readonly #client: Client
  readonly #end: Uint8Array
  #revision: bigint | undefined
  #page: readonly Entry[] = []
  #at = 0

  constructor(client: Client, end: Uint8Array, revision: bigint | undefined) {
    this.#client = client
    this.#end = end
    this.#revision = revision
  }

  /** Moves to the first key at or after `from`. Pass `count` to initialize `remaining`. */
  async seek(from: Uint8Array, count = false): Promise<void> {
    const options = { limit: PAGE_SIZE, keysOnly: true, count, revision: this.#revision }
    const page = await this.#client.getAll({ from, to: this.#end }, options)
    // Read all later pages at the same revision.
    this.#revision ??= page.revision
    this.#page = page
    this.#at = 0
    this.remaining = page.count ?? this.remaining
  }

  get key(): Uint8Array {
    return this.#page[this.#at]?.keyBytes ?? new Uint8Array()
  }

  async next(): Promise<void> {
    const { key } = this
    this.#at++
    this.remaining--
    if (this.#at === this.#page.length && this.remaining > 0)
      await this.seek(Buffer.concat([key, Buffer.alloc(1)]))
  }

  /** Counts the remaining keys with this prefix. The current key must have the prefix. */
  async count(prefix: Uint8Array): Promise<number> {
    const end = this.#page.findIndex((entry, i) => i > this.#at && !hasPrefix(entry, prefix))
    if (end >= 0) return end - this.#at
    if (this.#page.length - this.#at === this.remaining) return this.remaining
    return this.#client.count({ prefix }, { revision: this.#revision })
  }

  /** Skips the `count` keys with this prefix. */
  async skip(prefix: Uint8Array, count: number): Promise<void> {
    this.#at += count
    this.remaining -= count
    if (this.#at >= this.#page.length && this.remaining > 0) await this.seek(endOfPrefix(prefix))
  }
}

function hasPrefix({ keyBytes }: Entry, prefix: Uint8Array): boolean {
  return Buffer.compare(keyBytes.subarray(0, prefix.length), prefix) === 0
}

/**
 * Returns the keys under `prefix` as a tree, along with their count. The tree's root is at the last
 * separator in the prefix.
 */
export async function readTree(
  client: Client,
  prefix: Uint8Array,
  options: TreeOptions,
): Promise<{ readonly count: number; readonly branches: AsyncIterable<Branch | Rest> }> {
  const cursor = new Cursor(client, endOfPrefix(prefix), options.revision)
  await cursor.seek(prefix.length === 0 ? new Uint8Array(1) : prefix, true)
  const folder = prefix.subarray(0, Buffer.from(prefix).lastIndexOf(options.separator) + 1)
  return {
    count: cursor.remaining,
    branches: walkFolder(cursor, folder, cursor.remaining, options, []),
  }
}

async function* walkFolder(
  cursor: Cursor,
  folder: Uint8Array,
  count: number,
  options: TreeOptions,
  above: readonly boolean[],
): AsyncGenerator<Branch | Rest> {
  for (let remaining = count, shown = 0; remaining > 0; shown++) {
    if (shown === options.limit && above.length > 0) {
      yield { rest: remaining, lasts: [...above, true] }
      return cursor.skip(folder, remaining)
    }
    const { key } = cursor
    const { end, isFolder } = nextSegment(key, folder.length, options.separator)
    const [path, name] = [key.subarray(0, end), key.subarray(folder.length, end)]
    const size = isFolder ? await cursor.count(path) : 1
    remaining -= size
    const lasts = [...above, remaining === 0]
    yield { key: path, name, lasts, ...(isFolder && { count: size }) }
    if (!isFolder) await cursor.next()
    else if (lasts.length < options.depth) yield* walkFolder(cursor, path, size, options, lasts)
    else await cursor.skip(path, size)
  }
}

/**
 * Finds the end of the next path segment. Leading separators belong to the segment, so the first
 * segment of /registry/pods is /registry/.
 */
function nextSegment(key: Uint8Array, from: number, separator: string) {
  const text = Buffer.from(key).toString('latin1')
  const mark = Buffer.from(separator).toString('latin1')
  let start = from
  while (text.startsWith(mark, start)) start += mark.length
  const at = text.indexOf(mark, start)
  return at < 0 ? { end: key.length, isFolder: false } : { end: at + mark.length, isFolder: true }
}
