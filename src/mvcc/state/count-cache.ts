import { equalBytes } from '../../base/bytes.ts'
import type { Revision } from '../../types.ts'
import { byteString, inSpan, type Span } from '../model/keys.ts'
import { COUNTS_LIVE, COUNTS_PINNED } from '../model/limits.ts'

interface LiveCount {
  readonly span: Span
  /**
   * The count at the revision where counting started, or null while counting is in progress.
   * `delta` tracks the change since that revision.
   */
  count: number | null
  delta: number
}

/** A count in progress. It counts the keys at the revision that was current when it started. */
export type CountInProgress = LiveCount

/**
 * Caches the key counts of ranges, so that paginating a large range counts it only once. Counts for
 * the current revision are updated whenever a key is created or deleted. Counts for past revisions
 * are cached too. The cache is bounded and is lost on restart.
 */
export class CountCache {
  #live: LiveCount[] = [] // most recently used last
  readonly #pinned = new Map<string, number>()

  /** Returns the cached count of a span at the current revision, or null. */
  current(span: Span): number | null {
    const i = this.#live.findIndex((c) => c.count !== null && sameSpan(c.span, span))
    if (i < 0) return null
    const [found] = this.#live.splice(i, 1)
    if (found === undefined || found.count === null) return null
    this.#live.push(found)
    return found.count + found.delta
  }

  at(span: Span, revision: Revision): number | null {
    const name = countCacheKey(span, revision)
    const count = this.#pinned.get(name)
    if (count === undefined) return null
    this.#pinned.delete(name)
    this.#pinned.set(name, count)
    return count
  }

  setCurrent(span: Span, count: number): void {
    this.#live = this.#live.filter((c) => c.count === null || !sameSpan(c.span, span))
    this.#pushLive({ span: copySpan(span), count, delta: 0 })
  }

  setAt(span: Span, revision: Revision, count: number): void {
    this.#pinned.set(countCacheKey(span, revision), count)
    if (this.#pinned.size <= COUNTS_PINNED) return
    for (const oldest of this.#pinned.keys()) {
      this.#pinned.delete(oldest)
      break
    }
  }

  /** Starts a count at the current revision. Later changes are tracked separately in `delta`. */
  begin(span: Span): CountInProgress {
    const counting: LiveCount = { span: copySpan(span), count: null, delta: 0 }
    this.#pushLive(counting)
    return counting
  }

  /** Finishes a count. `count` is the number of keys at the revision where counting started. */
  end(counting: CountInProgress, count: number): void {
    counting.count = count
    this.#live = this.#live.filter(
      (c) => c === counting || c.count === null || !sameSpan(c.span, counting.span),
    )
  }

  /** Records that a key was created (+1) or deleted (-1) at the current revision. */
  adjust(key: Uint8Array, delta: 1 | -1): void {
    for (const c of this.#live) if (inSpan(key, c.span)) c.delta += delta
  }

  /**
   * Drops the counts for the current revision. Call this after a change that was too large to track
   * key by key.
   */
  clearCurrent(): void {
    this.#live = []
  }

  clear(): void {
    this.#live = []
    this.#pinned.clear()
  }

  #pushLive(c: LiveCount): void {
    this.#live.push(c)
    if (this.#live.length > COUNTS_LIVE) this.#live.shift()
  }
}

/** Copies a span, because its keys are views that would keep a large request buffer alive. */
function copySpan({ start, end, single }: Span): Span {
  return { start: start.slice(), end: end?.slice() ?? null, single }
}

function sameSpan(a: Span, b: Span): boolean {
  if (!equalBytes(a.start, b.start)) return false
  if (a.end === null || b.end === null) return a.end === b.end
  return equalBytes(a.end, b.end)
}

/** Returns the cache key for the count of a span at a revision. */
export function countCacheKey(span: Span, revision: Revision): string {
  const end = span.end === null ? '' : `e${byteString(span.end)}`
  return `${revision}:${span.start.length}:${byteString(span.start)}${end}`
}
