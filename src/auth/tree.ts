/**
 * A red-black tree (Cormen et al., chapter 13) that has the same shape as etcd's interval tree
 * (pkg/adt). Intervals are ordered by begin, then by end. The shape matters because etcd's search
 * for an inverted range can skip subtrees that contain a match.
 */
import { compareBytes } from '../base/bytes.ts'

/** The keys in [begin, end). A null `end` means unbounded. */
export interface Interval {
  readonly begin: Uint8Array
  readonly end: Uint8Array | null
}

interface Node {
  readonly interval: Interval
  /** The largest end in the subtree. */
  max: Uint8Array | null
  left: Node | null
  right: Node | null
  parent: Node | null
  red: boolean
}

/** Compares interval ends. Null (unbounded) sorts last. */
function compareEnds(a: Uint8Array | null, b: Uint8Array | null): number {
  if (a === null || b === null) return a === b ? 0 : a === null ? 1 : -1
  return compareBytes(a, b)
}

/** An interval tree of one user's read or write permissions. */
export class IntervalTree {
  #root: Node | null = null

  constructor(intervals: readonly Interval[]) {
    for (const interval of intervals) this.#insert(interval)
    updateMax(this.#root)
  }

  #insert(interval: Interval): void {
    const node: Node = { interval, max: null, left: null, right: null, parent: null, red: true }
    let current = this.#root
    let left = false
    while (current !== null) {
      node.parent = current
      const { begin, end } = current.interval
      left = (compareBytes(interval.begin, begin) || compareEnds(interval.end, end)) < 0
      current = left ? current.left : current.right
    }
    if (node.parent === null) this.#root = node
    else if (left) node.parent.left = node
    else node.parent.right = node
    this.#balance(node)
  }

  #balance(inserted: Node): void {
    let node = inserted
    for (;;) {
      let parent = node.parent
      const grandparent = parent?.parent ?? null
      if (parent === null || grandparent === null || !parent.red) break
      const onLeft = parent === grandparent.left
      const uncle = onLeft ? grandparent.right : grandparent.left
      if (uncle?.red) {
        uncle.red = false
        parent.red = false
        grandparent.red = true
        node = grandparent
        continue
      }
      if (node === (onLeft ? parent.right : parent.left)) {
        this.#rotate(parent, onLeft)
        const lower = parent
        parent = node
        node = lower
      }
      parent.red = false
      grandparent.red = true
      this.#rotate(grandparent, !onLeft)
    }
    if (this.#root !== null) this.#root.red = false
  }

  /** Rotates the subtree at `x` to the left or to the right. */
  #rotate(x: Node, leftward: boolean): void {
    const y = leftward ? x.right : x.left
    if (y === null) return
    const inner = leftward ? y.left : y.right
    if (leftward) x.right = inner
    else x.left = inner
    if (inner !== null) inner.parent = x
    y.parent = x.parent
    if (x.parent === null) this.#root = y
    else if (x === x.parent.left) x.parent.left = y
    else x.parent.right = y
    if (leftward) y.left = x
    else y.right = x
    x.parent = y
  }

  /**
   * Mimics etcd's search for the inverted range from `begin` to `end`. Returns true if the search
   * finds an interval that contains `begin`.
   */
  matchesInverted(begin: Uint8Array, end: Uint8Array): boolean {
    const search = (node: Node | null): boolean => {
      if (node === null) return false
      const { interval } = node
      if (compareBytes(begin, interval.begin) < 0) return search(node.left)
      if (interval.end === null || compareBytes(begin, interval.end) < 0) return true
      const descend =
        compareBytes(interval.begin, end) < 0 &&
        (node.max === null || compareBytes(node.max, begin) > 0)
      return descend && (search(node.left) || search(node.right))
    }
    return search(this.#root)
  }
}

function updateMax(node: Node | null): Uint8Array | null {
  if (node === null) return new Uint8Array(0)
  node.max = node.interval.end
  for (const child of [node.left, node.right]) {
    if (child === null) continue
    const max = updateMax(child)
    if (compareEnds(max, node.max) > 0) node.max = max
  }
  return node.max
}
