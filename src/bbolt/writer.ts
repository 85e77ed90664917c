/**
 * Writes a database sequentially. This takes two passes, because the meta pages at the start of the
 * file contain the root page ID and the file size. The first pass (`layout`) computes both from the
 * entry sizes alone, and the second pass (`Writer`) writes the data. The passes produce the same
 * pages as long as they see the same sizes in the same order.
 */
import { EMPTY } from '../base/bytes.ts'
import {
  BBOLT_PAGE_BYTES,
  BUCKET_BYTES,
  ELEMENT_BYTES,
  encodeMetaPages,
  IS_BUCKET,
  META_PAGES,
  PAGE_HEADER_BYTES,
  PageFlag,
  writePageHeader,
} from './format.ts'
import { type Node, type NodeSink, type Sized, Tree } from './tree.ts'

/** The result of the layout pass. It is needed to write the meta pages. */
export interface Plan {
  readonly root: number
  readonly pages: number
}

const encoder = new TextEncoder()

/** A database under construction. It tracks the open bucket and the roots of finished buckets. */
export class Database<B extends Sized> implements NodeSink<B> {
  readonly #fromBytes: (bytes: Uint8Array) => B
  readonly #write: (node: Node<B>, page: number) => void
  #next = META_PAGES
  readonly #roots = new Map<string, number>()
  #open: { readonly name: string; readonly tree: Tree<B> } | null = null

  /**
   * `fromBytes` converts bytes to this pass's representation. `write` is called for every node, in
   * file order.
   */
  constructor(fromBytes: (bytes: Uint8Array) => B, write: (node: Node<B>, page: number) => void) {
    this.#fromBytes = fromBytes
    this.#write = write
  }

  emit(node: Node<B>): number {
    const page = this.#next
    this.#next += node.pages
    this.#write(node, page)
    return page
  }

  /** Closes the current bucket and opens a new one. Names must be unique. */
  bucket(name: string): void {
    this.#close()
    if (this.#roots.has(name)) throw new Error(`duplicate bucket ${name}`)
    this.#open = { name, tree: this.#tree() }
  }

  /** Adds an entry to the open bucket. Keys must be in ascending order. */
  put(key: B, value: B): void {
    if (this.#open === null) throw new Error('no bucket is open')
    this.#open.tree.add(key, value)
  }

  /** Like `put`, but accepts raw bytes and converts them for the current pass. */
  putBytes(key: Uint8Array, value: Uint8Array): void {
    this.put(this.#fromBytes(key), this.#fromBytes(value))
  }

  /** Writes the root bucket and returns the plan. Call it after the last entry. */
  finish(): Plan {
    this.#close()
    const root = this.#tree()
    // Names are ASCII, so string order equals byte order.
    for (const [name, page] of [...this.#roots].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const value = new Uint8Array(BUCKET_BYTES)
      new DataView(value.buffer).setBigUint64(0, BigInt(page), true)
      root.add(this.#fromBytes(encoder.encode(name)), this.#fromBytes(value), IS_BUCKET)
    }
    return { root: root.finish(), pages: this.#next }
  }

  #tree(): Tree<B> {
    return new Tree<B>(this, this.#fromBytes(EMPTY))
  }

  #close(): void {
    if (this.#open !== null) this.#roots.set(this.#open.name, this.#open.tree.finish())
    this.#open = null
  }
}

/** Returns a database for the first pass, which only tracks sizes. */
export function layout(): Database<Sized> {
  return new Database<Sized>(
    (bytes) => bytes,
    () => {},
  )
}

/**
 * Runs the second pass. It encodes pages and buffers them in chunks until the caller drains them.
 */
export class Writer {
  readonly database: Database<Uint8Array>
  readonly #plan: Plan
  #ready: Uint8Array[] = []
  /** The chunk being filled. `#filled` is the number of bytes used. */
  #chunk: Uint8Array
  #filled = 0

  /** `size` is the length of each output chunk in bytes. The last chunk may be shorter. */
  constructor(plan: Plan, size: number) {
    this.#plan = plan
    this.#chunk = new Uint8Array(size)
    this.#add(encodeMetaPages(plan.root, plan.pages))
    this.database = new Database<Uint8Array>(
      (bytes) => bytes,
      (node, page) => this.#write(node, page),
    )
  }

  /** Returns the chunks completed since the last call, in file order. */
  drain(): Uint8Array[] {
    const ready = this.#ready
    this.#ready = []
    return ready
  }

  #write(node: Node<Uint8Array>, page: number): void {
    const bytes = node.pages * BBOLT_PAGE_BYTES
    const end = this.#filled + bytes
    if (end <= this.#chunk.length) {
      writePages(this.#chunk.subarray(this.#filled, end), node, page)
      this.#fillTo(end)
    } else {
      const pages = new Uint8Array(bytes)
      writePages(pages, node, page)
      this.#add(pages)
    }
  }

  #add(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; ) {
      const part = bytes.subarray(at, at + this.#chunk.length - this.#filled)
      this.#chunk.set(part, this.#filled)
      this.#fillTo(this.#filled + part.length)
      at += part.length
    }
  }

  #fillTo(end: number): void {
    this.#filled = end
    if (end < this.#chunk.length) return
    this.#ready.push(this.#chunk)
    this.#chunk = new Uint8Array(end)
    this.#filled = 0
  }

  /**
   * Finishes the file. Throws if the content does not match the plan, because the meta pages would
   * then be wrong.
   */
  finish(): void {
    const { root, pages } = this.database.finish()
    if (root !== this.#plan.root || pages !== this.#plan.pages)
      throw new Error('the second pass differs from the first')
    if (this.#filled > 0) this.#ready.push(this.#chunk.subarray(0, this.#filled))
    this.#filled = 0
  }
}

/** Encodes a node into `bytes`, which must be zeroed. */
function writePages(
  bytes: Uint8Array,
  { leaf, elements, pages }: Node<Uint8Array>,
  id: number,
): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const flags = leaf ? PageFlag.Leaf : PageFlag.Branch
  writePageHeader(view, 0, { id, flags, count: elements.length, overflow: pages - 1 })
  let at = PAGE_HEADER_BYTES
  let data = PAGE_HEADER_BYTES + elements.length * ELEMENT_BYTES
  for (const { key, value, flags, child } of elements) {
    if (leaf) {
      view.setUint32(at, flags, true)
      view.setUint32(at + 4, data - at, true)
      view.setUint32(at + 8, key.length, true)
      view.setUint32(at + 12, value.length, true)
    } else {
      view.setUint32(at, data - at, true)
      view.setUint32(at + 4, key.length, true)
      view.setBigUint64(at + 8, BigInt(child), true)
    }
    bytes.set(key, data)
    bytes.set(value, data + key.length)
    data += key.length + value.length
    at += ELEMENT_BYTES
  }
}
