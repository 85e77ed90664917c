/**
 * Reads a database page by page from any source. Only pages reachable from the root are read,
 * because free pages can contain anything (usually stale data). The file is treated as untrusted
 * input, and an inconsistent page causes an error.
 */
import { compareBytes, textOf } from '../base/bytes.ts'
import { RESTORE_BUCKETS, RESTORE_PAGE_BYTES } from '../limits.ts'
import {
  BUCKET_BYTES,
  ELEMENT_BYTES,
  FormatError,
  IS_BUCKET,
  type Meta,
  PAGE_HEADER_BYTES,
  PageFlag,
  readHeader,
  readMeta,
} from './format.ts'

/** Reads `length` bytes at `offset`, or fewer at the end of the file. */
export type ReadAt = (offset: number, length: number) => Promise<Uint8Array>

/** The maximum tree depth. Valid files stay well below it. */
const MAX_DEPTH = 64

export interface BucketEntry {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

interface Item extends BucketEntry {
  readonly flags: number
  readonly child: number
}

/** Reads the buckets of one bbolt file. */
export class Reader {
  readonly #read: ReadAt
  readonly #meta: Meta
  /** Maps each bucket name to its root page, or to its leaf if the bucket is inline. */
  readonly #buckets = new Map<string, number | Uint8Array>()

  private constructor(read: ReadAt, meta: Meta) {
    this.#read = read
    this.#meta = meta
  }

  /** Opens a database of `size` bytes, excluding any trailing checksum. Throws FormatError. */
  static async open(read: ReadAt, size: number): Promise<Reader> {
    const meta = await readNewestMeta(read)
    if (meta.highWater * meta.pageSize > size)
      throw new FormatError('the file is shorter than its meta page declares')
    const reader = new Reader(read, meta)
    for await (const items of reader.#walk(meta.root))
      for (const item of items) if ((item.flags & IS_BUCKET) !== 0) reader.#addBucket(item)
    return reader
  }

  #addBucket({ key, value }: Item): void {
    if (value.length < BUCKET_BYTES) throw new FormatError('a bucket header is truncated')
    if (this.#buckets.size >= RESTORE_BUCKETS)
      throw new FormatError(`it has more than ${RESTORE_BUCKETS} buckets`)
    const page = Number(new DataView(value.buffer, value.byteOffset, 8).getBigUint64(0, true))
    this.#buckets.set(textOf(key), page === 0 ? value.subarray(BUCKET_BYTES) : page)
  }

  get buckets(): string[] {
    return [...this.#buckets.keys()]
  }

  /** Returns the last entry of a bucket, or null if it is empty. */
  async last(bucket: string): Promise<BucketEntry | null> {
    let at = this.#buckets.get(bucket)
    if (at === undefined) return null
    for (let depth = 0; depth < MAX_DEPTH; depth++) {
      const page: Uint8Array = typeof at === 'number' ? await this.#page(at) : at
      if (readHeader(viewOf(page)).flags !== PageFlag.Branch)
        return [...readItems(page, PageFlag.Leaf)].at(-1) ?? null
      const child: number | undefined = [...readItems(page, PageFlag.Branch)].at(-1)?.child
      if (child === undefined) return null
      at = child
    }
    throw new FormatError('its pages form a cycle')
  }

  /**
   * Yields a bucket's entries in order, skipping nested buckets. Yields nothing if the bucket does
   * not exist.
   */
  async *entries(bucket: string): AsyncGenerator<BucketEntry> {
    for await (const page of this.pages(bucket)) yield* page
  }

  /** Like `entries`, but yields a page at a time, which avoids an await for each entry. */
  async *pages(bucket: string): AsyncGenerator<readonly BucketEntry[]> {
    const at = this.#buckets.get(bucket)
    if (at === undefined) return
    const isEntry = ({ flags }: Item) => (flags & IS_BUCKET) === 0
    if (typeof at !== 'number') yield [...readItems(at, PageFlag.Leaf)].filter(isEntry)
    else for await (const items of this.#walk(at)) yield items.filter(isEntry)
  }

  async *#walk(root: number): AsyncGenerator<Item[]> {
    const { highWater } = this.#meta
    const stack: number[][] = [[root]]
    let visited = 0
    let last: Uint8Array | null = null
    for (let level = stack[0]; level !== undefined; level = stack[stack.length - 1]) {
      const id = level.pop()
      if (id === undefined) {
        stack.pop()
        continue
      }
      if (++visited > highWater || stack.length > MAX_DEPTH)
        throw new FormatError('its pages form a cycle')
      const page = await this.#page(id)
      const { flags } = readHeader(viewOf(page))
      if (flags === PageFlag.Branch) {
        stack.push([...readItems(page, PageFlag.Branch)].map(({ child }) => child).reverse())
        continue
      }
      const items = [...readItems(page, PageFlag.Leaf)]
      for (const { key } of items) {
        if (last !== null && compareBytes(last, key) >= 0)
          throw new FormatError('keys are out of order')
        last = key
      }
      yield items
    }
  }

  /** Reads a page together with its overflow pages. */
  async #page(id: number): Promise<Uint8Array> {
    const { pageSize, highWater } = this.#meta
    if (id < 2 || id >= highWater) throw new FormatError(`page ${id} is out of bounds`)
    const page = await this.#readExactly(id * pageSize, pageSize)
    const header = readHeader(viewOf(page))
    if (header.id !== id) throw new FormatError(`page ${id} has ID ${header.id} in its header`)
    if (header.overflow === 0) return page
    // Limit the size, because the whole page is read into memory.
    const bytes = (header.overflow + 1) * pageSize
    if (bytes > RESTORE_PAGE_BYTES)
      throw new FormatError(`page ${id} is ${bytes} bytes, the limit is ${RESTORE_PAGE_BYTES}`)
    if (id + header.overflow >= highWater) throw new FormatError(`page ${id} is out of bounds`)
    return this.#readExactly(id * pageSize, bytes)
  }

  async #readExactly(offset: number, length: number): Promise<Uint8Array> {
    const bytes = await this.#read(offset, length)
    if (bytes.length < length) throw new FormatError('the file is truncated')
    return bytes
  }
}

/** Returns the newest valid meta page. */
async function readNewestMeta(read: ReadAt): Promise<Meta> {
  const first = readMeta(await read(0, 512))
  // The second meta page starts one page into the file. If the first meta page is invalid, the page
  // size is unknown and we have to try the common sizes.
  const sizes =
    first !== null ? [first.pageSize] : [512, 1024, 2048, 4096, 8192, 16_384, 32_768, 65_536]
  let best = first
  for (const size of sizes) {
    const second = readMeta(await read(size, 512))
    if (second !== null && second.pageSize === size && (best === null || second.txid > best.txid))
      best = second
  }
  if (best === null) throw new FormatError('no valid meta page')
  return best
}

function viewOf(bytes: Uint8Array): DataView {
  if (bytes.length < PAGE_HEADER_BYTES) throw new FormatError('a page is truncated')
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

function* readItems(page: Uint8Array, kind: number): Generator<Item> {
  const view = viewOf(page)
  const { flags, count } = readHeader(view)
  if (flags !== kind) throw new FormatError(`expected a page of type ${kind}, found type ${flags}`)
  if (PAGE_HEADER_BYTES + count * ELEMENT_BYTES > page.length)
    throw new FormatError('a page has too many elements')
  const leaf = kind === PageFlag.Leaf
  let end = PAGE_HEADER_BYTES + count * ELEMENT_BYTES
  for (let i = 0, at = PAGE_HEADER_BYTES; i < count; i++, at += ELEMENT_BYTES) {
    const start = at + view.getUint32(leaf ? at + 4 : at, true)
    // Elements must be sequential, as bbolt writes them. If they could overlap, a small file could
    // expand to more data than fits on any disk.
    if (start < end) throw new FormatError('two elements overlap')
    const middle = start + view.getUint32(leaf ? at + 8 : at + 4, true)
    end = middle + (leaf ? view.getUint32(at + 12, true) : 0)
    if (end > page.length) throw new FormatError('an element lies outside its page')
    yield {
      flags: leaf ? view.getUint32(at, true) : 0,
      child: leaf ? 0 : Number(view.getBigUint64(at + 8, true)),
      key: page.subarray(start, middle),
      value: page.subarray(middle, end),
    }
  }
}
