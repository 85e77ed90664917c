/** The keys that are on the screen, or were: read as far as somebody has looked. */
import type { Change } from '@quorate/client'
import type { Session, Span } from '../session.ts'
import { endOf, type Raw, toRaw } from './raw.ts'
import { countKeys, follow, readKeys } from './reading.ts'

export interface Leaf {
  readonly kind: 'key'
  readonly raw: Raw
}

export interface Folder {
  readonly kind: 'folder'
  /** All keys in it begin so. */
  readonly raw: Raw
  readonly parent: Folder | null
  /** Where the names of its children begin. */
  readonly cut: number
  /** In the order of their keys. */
  readonly children: Node[]
  /** The first key that has not been read; null: all have been. */
  next: Raw | null
  isOpen: boolean
  loading: Promise<void> | null
  /** A key in it was deleted, and nobody has read whether there are others. */
  isDoubtful: boolean
}

export type Node = Leaf | Folder
export type Row = Shown | More
export interface Shown {
  readonly node: Node
  readonly depth: number
  /** Where its own name begins: what is before it stands in the rows above. */
  readonly begin: number
}
/** Stands for what has not been read yet. */
export interface More {
  readonly more: Folder
  readonly depth: number
}

/** Keys of one call: of a list all are shown, of a tree perhaps one. */
const PAGE = { list: 1000, tree: 200 }
/** So many new children are enough for one look. */
const ENOUGH = 100
/** Changes that are kept, since a page that is on its way may be older than they are. */
const KEPT_CHANGES = 1000

function folder(raw: Raw, cut: number, parent: Folder | null): Folder {
  const state = { next: raw, isOpen: parent === null, loading: null, isDoubtful: false }
  return { kind: 'folder', raw, parent, cut, children: [], ...state }
}

/** Guards which keys have been read, and holds them to what the cluster tells of changes. */
export class KeyTree {
  readonly root: Folder
  /** Keys in all; null: nobody knows yet. */
  count: number | null = null
  readonly #session: Session
  readonly #range: Span
  readonly #separator: string
  readonly #onChange: () => void
  readonly #controller = new AbortController()
  #recent: Change[] = []
  /** Pages wait for this: the watch tells of what came after the count, so none may be older. */
  #counting: Promise<unknown> = Promise.resolve()
  #rows: readonly Row[] | null = null

  /** `separator` ends the names of folders; empty: there are none. */
  constructor(session: Session, prefix: Raw, separator: string, onChange: () => void) {
    this.#session = session
    this.#range = { from: prefix, to: endOf(prefix) }
    this.#separator = separator
    this.#onChange = onChange
    const cut = separator === '' ? 0 : prefix.lastIndexOf(separator) + 1
    this.root = folder(prefix, cut, null)
  }

  /** Reads the beginning and follows the cluster until `close`. Throws what ends that. */
  async run(): Promise<void> {
    const { signal } = this.#controller
    const counting = countKeys(this.#session, this.#range)
    this.#counting = counting.catch(() => {})
    // Where it can't be read, the row that stands for the rest says why, and tries again.
    this.load(this.root).catch(() => {})
    try {
      const { count, revision } = await counting
      this.count = count
      this.#changed()
      const options = { signal, startRevision: revision + 1n }
      await follow(this.#session, this.#range, options, (changes) => this.#apply(changes))
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  close(): void {
    this.#controller.abort()
  }

  get rows(): readonly Row[] {
    if (this.#rows === null) {
      const rows: Row[] = []
      addRows(rows, this.root, 0)
      this.#rows = rows
    }
    return this.#rows
  }

  toggle(node: Folder): Promise<void> {
    node.isOpen = !node.isOpen
    this.#changed()
    return node.isOpen && node.children.length === 0 ? this.load(node) : Promise.resolve()
  }

  /** Reads on in a folder. */
  load(node: Folder): Promise<void> {
    node.loading ??= this.#load(node).finally(() => {
      node.loading = null
      this.#changed()
    })
    return node.loading
  }

  async #load(node: Folder): Promise<void> {
    await this.#counting
    const enough = node.children.length + ENOUGH
    const limit = this.#separator === '' ? PAGE.list : PAGE.tree
    const to = endOf(node.raw)
    while (node.next !== null && node.children.length < enough) {
      const page = await readKeys(this.#session, { from: node.next, to }, limit)
      for (const key of page.keys) this.#insert(node, key)
      const last = node.children.at(-1)
      // What else is in a folder is read when somebody opens it.
      const isInside = last?.kind === 'folder' && page.next?.startsWith(last.raw)
      node.next = isInside ? endOf(last.raw) : page.next
      if (to !== null && node.next !== null && node.next >= to) node.next = null
      for (const change of this.#recent) if (change.revision > page.revision) this.#applyOne(change)
      this.#changed()
    }
    const [only] = node.children
    if (node.children.length === 0) this.#prune(node)
    else if (node.children.length === 1 && only?.kind === 'folder' && !only.isOpen)
      await this.toggle(only)
  }

  #changed(): void {
    this.#rows = null
    this.#onChange()
  }

  #apply(changes: readonly Change[]): void {
    for (const change of changes) {
      this.#applyOne(change)
      if (this.count !== null) this.count += keysAddedBy(change)
    }
    this.#recent = [...this.#recent, ...changes].slice(-KEPT_CHANGES)
    if (changes.length > 0) this.#changed()
  }

  #applyOne({ keyBytes, type }: Change): void {
    const key = toRaw(keyBytes)
    if (type === 'delete') {
      this.#remove(key)
      return
    }
    let node: Node = this.root
    while (node.kind === 'folder' && (node.next === null || key < node.next))
      node = this.#insert(node, key)
  }

  /** The child of a folder in which a key is, or which it is: its name, and its place. */
  #place({ children, cut }: Folder, key: Raw) {
    const end = this.#separator === '' ? -1 : key.indexOf(this.#separator, cut)
    const raw = end < 0 ? key : key.slice(0, end + this.#separator.length)
    return { raw, isLeaf: end < 0, at: indexOf(children, raw) }
  }

  #insert(parent: Folder, key: Raw): Node {
    const { raw, isLeaf, at } = this.#place(parent, key)
    const found = parent.children[at]
    if (found?.raw === raw) return found
    const node: Node = isLeaf ? { kind: 'key', raw } : folder(raw, raw.length, parent)
    parent.children.splice(at, 0, node)
    return node
  }

  #remove(key: Raw): void {
    let parent = this.root
    for (;;) {
      const { raw, at } = this.#place(parent, key)
      const child = parent.children[at]
      if (child?.raw !== raw) return
      if (child.kind === 'key') {
        parent.children.splice(at, 1)
        this.#prune(parent)
        return
      }
      parent = child
      if (child.next !== null && key >= child.next) {
        if (child.children.length === 0) void this.#doubt(child)
        return
      }
    }
  }

  /** Finds out whether a folder that nobody has opened still has keys. */
  async #doubt(node: Folder): Promise<void> {
    if (node.isDoubtful) return
    node.isDoubtful = true
    // A moment later, since who deletes one key often deletes its neighbours too.
    await new Promise((resolve) => setTimeout(resolve, 200))
    node.isDoubtful = false
    const range = { from: node.raw, to: endOf(node.raw) }
    const { keys } = await readKeys(this.#session, range, 1).catch(() => ({ keys: [''] }))
    if (keys.length > 0 || node.children.length > 0) return
    node.next = null
    this.#prune(node)
    this.#changed()
  }

  /** Takes a folder away if there is nothing in it, and those that had nothing else. */
  #prune(node: Folder): void {
    const { parent, raw } = node
    if (parent === null || node.children.length > 0 || node.next !== null) return
    parent.children.splice(indexOf(parent.children, raw), 1)
    this.#prune(parent)
  }
}

function keysAddedBy({ entry }: Change): number {
  return entry === null ? -1 : entry.version === 1 ? 1 : 0
}

/** Where a child is among its siblings, or belongs. */
function indexOf(children: readonly Node[], raw: Raw): number {
  let low = 0
  let high = children.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((children[middle]?.raw ?? '') < raw) low = middle + 1
    else high = middle
  }
  return low
}

function addRows(rows: Row[], parent: Folder, depth: number): void {
  for (const node of parent.children) {
    rows.push({ node, depth, begin: parent.parent === null ? 0 : parent.cut })
    if (node.kind === 'folder' && node.isOpen) addRows(rows, node, depth + 1)
  }
  if (parent.next !== null) rows.push({ more: parent, depth })
}
