/**
 * An index for finding the watchers of a key. Single-key watchers are stored in a map, and range
 * watchers in an AVL interval tree. Each tree node stores the maximum end in its subtree, which
 * lets lookups skip whole subtrees. Keys are strings produced by `byteString`.
 */

/** A single key, or the keys in [start, end). A null `end` means unbounded. */
export interface WatchSpan {
  readonly start: string
  readonly end: string | null
  readonly single: boolean
}

/** All watchers of one interval. */
interface Node<T> {
  readonly start: string
  readonly end: string | null
  items: Set<T>
  left: Node<T> | null
  right: Node<T> | null
  height: number
  /** The maximum end in this subtree, or null if any interval is unbounded. */
  maxEnd: string | null
}

/** A group of watchers, indexed by the keys that they watch. */
export class WatchIndex<T extends { readonly span: WatchSpan }> {
  readonly #members = new Set<T>()
  readonly #exact = new Map<string, Set<T>>()
  #root: Node<T> | null = null

  get members(): ReadonlySet<T> {
    return this.#members
  }

  /** The height of the tree, which determines the cost of a lookup. */
  get height(): number {
    return heightOf(this.#root)
  }

  add(item: T): void {
    if (this.#members.has(item)) return
    this.#members.add(item)
    const { span } = item
    if (!span.single) {
      this.#root = insert(this.#root, span.start, span.end, item)
      return
    }
    const items = this.#exact.get(span.start)
    if (items === undefined) this.#exact.set(span.start, new Set([item]))
    else items.add(item)
  }

  delete(item: T): boolean {
    if (!this.#members.delete(item)) return false
    const { span } = item
    if (!span.single) {
      this.#root = remove(this.#root, span.start, span.end, item)
      return true
    }
    const items = this.#exact.get(span.start)
    items?.delete(item)
    if (items?.size === 0) this.#exact.delete(span.start)
    return true
  }

  /** Calls `callback` for each member that watches the key. */
  visit(key: string, callback: (item: T) => void): void {
    const items = this.#exact.get(key)
    if (items !== undefined) for (const item of items) callback(item)
    if (this.#root !== null) stab(this.#root, key, callback)
  }
}

function stab<T>(node: Node<T>, key: string, callback: (item: T) => void): void {
  if (!endsAfter(node.maxEnd, key)) return
  if (node.left !== null) stab(node.left, key, callback)
  if (node.start > key) return
  if (endsAfter(node.end, key)) for (const item of node.items) callback(item)
  if (node.right !== null) stab(node.right, key, callback)
}

/** Reports whether `end` is after the key. */
function endsAfter(end: string | null, key: string): boolean {
  return end === null || key < end
}

function laterEnd(a: string | null, b: string | null): string | null {
  if (a === null || b === null) return null
  return a < b ? b : a
}

/** Compares intervals by start, then by end. */
function compareIntervals(
  start: string,
  end: string | null,
  node: { readonly start: string; readonly end: string | null },
): number {
  if (start !== node.start) return start < node.start ? -1 : 1
  if (end === node.end) return 0
  return end !== null && (node.end === null || end < node.end) ? -1 : 1
}

function heightOf(node: { readonly height: number } | null): number {
  return node === null ? 0 : node.height
}

/** Recomputes a node's height and maximum end from its children. */
function updateNode<T>(node: Node<T>): void {
  node.height = 1 + Math.max(heightOf(node.left), heightOf(node.right))
  let { end } = node
  if (node.left !== null) end = laterEnd(end, node.left.maxEnd)
  if (node.right !== null) end = laterEnd(end, node.right.maxEnd)
  node.maxEnd = end
}

function rotateRight<T>(node: Node<T>, left: Node<T>): Node<T> {
  node.left = left.right
  left.right = node
  updateNode(node)
  updateNode(left)
  return left
}

function rotateLeft<T>(node: Node<T>, right: Node<T>): Node<T> {
  node.right = right.left
  right.left = node
  updateNode(node)
  updateNode(right)
  return right
}

/** Rebalances a subtree after one child's height changed by one. Returns the new root. */
function balance<T>(node: Node<T>): Node<T> {
  const { left, right } = node
  const balanceFactor = heightOf(left) - heightOf(right)
  if (balanceFactor > 1 && left !== null) {
    if (left.right !== null && heightOf(left.right) > heightOf(left.left))
      node.left = rotateLeft(left, left.right)
    return rotateRight(node, node.left as Node<T>)
  }
  if (balanceFactor < -1 && right !== null) {
    if (right.left !== null && heightOf(right.left) > heightOf(right.right))
      node.right = rotateRight(right, right.left)
    return rotateLeft(node, node.right as Node<T>)
  }
  updateNode(node)
  return node
}

function insert<T>(node: Node<T> | null, start: string, end: string | null, item: T): Node<T> {
  if (node === null)
    return { start, end, items: new Set([item]), left: null, right: null, height: 1, maxEnd: end }
  const side = compareIntervals(start, end, node)
  if (side === 0) {
    node.items.add(item)
    return node
  }
  if (side < 0) node.left = insert(node.left, start, end, item)
  else node.right = insert(node.right, start, end, item)
  return balance(node)
}

function remove<T>(
  node: Node<T> | null,
  start: string,
  end: string | null,
  item: T,
): Node<T> | null {
  if (node === null) return null
  const side = compareIntervals(start, end, node)
  if (side < 0) node.left = remove(node.left, start, end, item)
  else if (side > 0) node.right = remove(node.right, start, end, item)
  else {
    node.items.delete(item)
    if (node.items.size > 0) return node
    return join(node.left, node.right)
  }
  return balance(node)
}

/** Joins the subtrees of a removed node, using its in-order successor as the new root. */
function join<T>(left: Node<T> | null, right: Node<T> | null): Node<T> | null {
  if (right === null) return left
  const { first, rest } = takeFirst(right)
  first.left = left
  first.right = rest
  return balance(first)
}

function takeFirst<T>(node: Node<T>): { readonly first: Node<T>; readonly rest: Node<T> | null } {
  if (node.left === null) return { first: node, rest: node.right }
  const { first, rest } = takeFirst(node.left)
  node.left = rest
  return { first, rest: balance(node) }
}
