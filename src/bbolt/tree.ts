/**
 * Builds a B+tree by bulk loading. Each leaf is emitted as soon as it is full, and each branch is
 * emitted right after its last child. The builder keeps only one open page per level in memory and
 * does not revisit pages.
 */
import { BBOLT_PAGE_BYTES, ELEMENT_BYTES, FormatError, PAGE_HEADER_BYTES } from './format.ts'

/** Anything with a length. Computing the layout needs only sizes, not the bytes. */
export interface Sized {
  readonly length: number
}

export interface Element<B extends Sized> {
  readonly key: B
  /** Leaves only. */
  readonly value: B
  /** Leaves only. See format.ts. */
  readonly flags: number
  /** Branches only: the child's page ID. */
  readonly child: number
}

export interface Node<B extends Sized> {
  readonly leaf: boolean
  readonly elements: readonly Element<B>[]
  /** Greater than 1 if a single element does not fit in one page. */
  readonly pages: number
}

/** Receives nodes in file order. `emit` returns the ID of the node's first page. */
export interface NodeSink<B extends Sized> {
  emit(node: Node<B>): number
}

/**
 * The number of bytes available for elements in a page. This is small enough that the 16-bit
 * element count cannot overflow.
 */
const PAGE_CAPACITY = BBOLT_PAGE_BYTES - PAGE_HEADER_BYTES

/** Builds one tree and holds its unfinished nodes. */
export class Tree<B extends Sized> {
  readonly #sink: NodeSink<B>
  readonly #empty: B
  #leaf: Element<B>[] = []
  #leafBytes = 0
  /** The open branch of each level, starting with the parents of the leaves. */
  readonly #branches: { elements: Element<B>[]; bytes: number; hasSibling: boolean }[] = []

  /** `empty` is the placeholder value for branch elements, which have no value. */
  constructor(sink: NodeSink<B>, empty: B) {
    this.#sink = sink
    this.#empty = empty
  }

  /** Adds an element. Keys must be unique and in ascending order. */
  add(key: B, value: B, flags = 0): void {
    const bytes = ELEMENT_BYTES + key.length + value.length
    if (bytes >= 2 ** 31) throw new FormatError('a value is too large')
    if (this.#leaf.length > 0 && this.#leafBytes + bytes > PAGE_CAPACITY) this.#closeLeaf()
    this.#leaf.push({ key, value, flags, child: 0 })
    this.#leafBytes += bytes
  }

  /** Finishes the tree and returns its root page. An empty tree is a single empty leaf. */
  finish(): number {
    if (this.#branches.length === 0) return this.#emit(true, this.#leaf, this.#leafBytes)
    if (this.#leaf.length > 0) this.#closeLeaf()
    for (let level = 0; ; level++) {
      const branch = this.#branches[level]
      if (branch === undefined) throw new Error('the tree has no root')
      const [first] = branch.elements
      // If the top branch has a single child, that child is the root.
      if (!branch.hasSibling && branch.elements.length === 1 && first !== undefined)
        return first.child
      if (!branch.hasSibling) return this.#emit(false, branch.elements, branch.bytes)
      this.#closeBranch(level)
    }
  }

  #emit(leaf: boolean, elements: readonly Element<B>[], bytes: number): number {
    return this.#sink.emit({
      leaf,
      elements,
      pages: Math.max(1, Math.ceil((PAGE_HEADER_BYTES + bytes) / BBOLT_PAGE_BYTES)),
    })
  }

  #closeLeaf(): void {
    const page = this.#emit(true, this.#leaf, this.#leafBytes)
    const [first] = this.#leaf
    this.#leaf = []
    this.#leafBytes = 0
    if (first !== undefined) this.#addChild(0, first.key, page)
  }

  #closeBranch(level: number): void {
    const branch = this.#branches[level]
    const [first] = branch?.elements ?? []
    if (branch === undefined || first === undefined) return
    const page = this.#emit(false, branch.elements, branch.bytes)
    this.#branches[level] = { elements: [], bytes: 0, hasSibling: true }
    this.#addChild(level + 1, first.key, page)
  }

  #addChild(level: number, key: B, child: number): void {
    const bytes = ELEMENT_BYTES + key.length
    const full = (this.#branches[level]?.bytes ?? 0) + bytes > PAGE_CAPACITY
    // A branch needs at least two children, however long their keys are.
    if (full && (this.#branches[level]?.elements.length ?? 0) > 1) this.#closeBranch(level)
    let branch = this.#branches[level]
    if (branch === undefined) {
      branch = { elements: [], bytes: 0, hasSibling: false }
      this.#branches[level] = branch
    }
    branch.elements.push({ key, value: this.#empty, flags: 0, child })
    branch.bytes += bytes
  }
}
