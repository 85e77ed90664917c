/** The model of the key browser. It holds only the keys that have been loaded for display. */
import type { Change } from '@quorate/client'
import type { Session, Span } from '../session.ts'
import { prefixEnd, type Raw, toRaw } from './raw.ts'
import { countKeys, follow, readKeys } from './read.ts'

export interface Leaf {
  readonly kind: 'key'
  readonly raw: Raw
}

export interface Folder {
  readonly kind: 'folder'
  /** The prefix of all keys in the folder. */
  readonly raw: Raw
  readonly parent: Folder | null
  /** The offset in a key at which the names of the children start. */
  readonly childOffset: number
  /** Sorted by key. */
  readonly children: Node[]
  /** The first key that has not been loaded, or null if all have been. */
  next: Raw | null
  isOpen: boolean
  loading: Promise<void> | null
  /** Whether a check is scheduled to find out if a deletion has left this folder empty. */
  isCheckPending: boolean
}

export type Node = Leaf | Folder
export type Row = NodeRow | PlaceholderRow
export interface NodeRow {
  readonly node: Node
  readonly depth: number
  /** The offset at which the node's own name starts. The parent rows show the part before it. */
  readonly nameOffset: number
}
/** A placeholder for keys that have not been loaded yet. */
export interface PlaceholderRow {
  readonly more: Folder
  readonly depth: number
}

/**
 * The number of keys per request. Tree pages are smaller because a whole page may collapse into one
 * folder, whereas a list shows every key.
 */
const PAGE_SIZE = { list: 1000, tree: 200 }
/** Loading a folder stops after it has added this many children. */
const CHILDREN_PER_LOAD = 100
/**
 * How many recent changes to keep. If a page was read before some of these changes happened, they
 * are replayed onto it.
 */
const MAX_RECENT_CHANGES = 1000

function folder(raw: Raw, childOffset: number, parent: Folder | null): Folder {
  const state = { next: raw, isOpen: parent === null, loading: null, isCheckPending: false }
  return { kind: 'folder', raw, parent, childOffset, children: [], ...state }
}

/** The loaded part of the key tree, kept up to date by a watch. */
export class KeyTree {
  readonly root: Folder
  /** The total number of keys, or null until it is counted. */
  count: number | null = null
  readonly #session: Session
  readonly #range: Span
  readonly #separator: string
  readonly #onChange: () => void
  readonly #controller = new AbortController()
  #recent: Change[] = []
  /**
   * Pages are not loaded until the keys have been counted. The watch starts at the revision of the
   * count, so a page from an older revision could miss changes.
   */
  #counting: Promise<unknown> = Promise.resolve()
  #rows: readonly Row[] | null = null

  /** `separator` ends a folder name. If it is empty, the keys form a flat list. */
  constructor(session: Session, prefix: Raw, separator: string, onChange: () => void) {
    this.#session = session
    this.#range = { from: prefix, to: prefixEnd(prefix) }
    this.#separator = separator
    this.#onChange = onChange
    const childOffset = separator === '' ? 0 : prefix.lastIndexOf(separator) + 1
    this.root = folder(prefix, childOffset, null)
  }

  /** Loads the first page and watches for changes until `close`. Throws if the watch fails. */
  async run(): Promise<void> {
    const { signal } = this.#controller
    const counting = countKeys(this.#session, this.#range)
    this.#counting = counting.catch(() => {})
    // If loading fails, the placeholder row shows the error and retries.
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

  /** Loads more children of a folder. */
  load(node: Folder): Promise<void> {
    node.loading ??= this.#load(node).finally(() => {
      node.loading = null
      this.#changed()
    })
    return node.loading
  }

  async #load(node: Folder): Promise<void> {
    await this.#counting
    const enough = node.children.length + CHILDREN_PER_LOAD
    const limit = this.#separator === '' ? PAGE_SIZE.list : PAGE_SIZE.tree
    const to = prefixEnd(node.raw)
    while (node.next !== null && node.children.length < enough) {
      const page = await readKeys(this.#session, { from: node.next, to }, limit)
      for (const key of page.keys) this.#insert(node, key)
      const last = node.children.at(-1)
      // Skip the rest of a subfolder. It is loaded when the user opens it.
      const isInside = last?.kind === 'folder' && page.next?.startsWith(last.raw)
      node.next = isInside ? prefixEnd(last.raw) : page.next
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
    this.#recent = [...this.#recent, ...changes].slice(-MAX_RECENT_CHANGES)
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

  /** Returns the prefix and index of the child that is or contains this key. */
  #locate({ children, childOffset }: Folder, key: Raw) {
    const end = this.#separator === '' ? -1 : key.indexOf(this.#separator, childOffset)
    const raw = end < 0 ? key : key.slice(0, end + this.#separator.length)
    return { raw, isLeaf: end < 0, at: indexOf(children, raw) }
  }

  #insert(parent: Folder, key: Raw): Node {
    const { raw, isLeaf, at } = this.#locate(parent, key)
    const found = parent.children[at]
    if (found?.raw === raw) return found
    const node: Node = isLeaf ? { kind: 'key', raw } : folder(raw, raw.length, parent)
    parent.children.splice(at, 0, node)
    return node
  }

  #remove(key: Raw): void {
    let parent = this.root
    for (;;) {
      const { raw, at } = this.#locate(parent, key)
      const child = parent.children[at]
      if (child?.raw !== raw) return
      if (child.kind === 'key') {
        parent.children.splice(at, 1)
        this.#prune(parent)
        return
      }
      parent = child
      if (child.next !== null && key >= child.next) {
        if (child.children.length === 0) void this.#pruneIfEmpty(child)
        return
      }
    }
  }

  /** Removes an unopened folder if it no longer has any keys. */
  async #pruneIfEmpty(node: Folder): Promise<void> {
    if (node.isCheckPending) return
    node.isCheckPending = true
    // Wait briefly, because neighboring keys are often deleted together.
    await new Promise((resolve) => setTimeout(resolve, 200))
    node.isCheckPending = false
    const range = { from: node.raw, to: prefixEnd(node.raw) }
    const { keys } = await readKeys(this.#session, range, 1).catch(() => ({ keys: [''] }))
    if (keys.length > 0 || node.children.length > 0) return
    node.next = null
    this.#prune(node)
    this.#changed()
  }

  /** Removes a folder if it is empty, along with any ancestors that become empty. */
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

/** Returns the index of a child, or the index at which to insert it. */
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
    rows.push({ node, depth, nameOffset: parent.parent === null ? 0 : parent.childOffset })
    if (node.kind === 'folder' && node.isOpen) addRows(rows, node, depth + 1)
  }
  if (parent.next !== null) rows.push({ more: parent, depth })
}
