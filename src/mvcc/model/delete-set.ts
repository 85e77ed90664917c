import { byteString } from './keys.ts'

interface Run {
  readonly starts: string[]
  readonly ends: string[]
  /** The running maximum of `ends`. */
  readonly maxEnd: string[]
}

/**
 * A set of key intervals that supports interleaved inserts and lookups. Keys are byte strings. The
 * intervals are stored in sorted runs, and each run is at least twice as long as the next. As a
 * result, n operations take O(n log² n) time in the worst case.
 */
export class DeleteSet {
  #runs: Run[] = []

  /**
   * Adds the range [key, rangeEnd), or a single key if `rangeEnd` is empty. An inverted range
   * covers nothing.
   */
  add(key: Uint8Array, rangeEnd: Uint8Array): void {
    const start = byteString(key)
    const end = rangeEnd.length === 0 ? `${start}\0` : byteString(rangeEnd)
    if (start < end) this.#push({ starts: [start], ends: [end], maxEnd: [end] })
  }

  addAll(other: DeleteSet): void {
    for (const run of other.#runs) this.#push(run)
  }

  covers(key: string): boolean {
    return this.#runs.some((run) => {
      const i = upperBound(run.starts, key) - 1
      return i >= 0 && (run.maxEnd[i] as string) > key
    })
  }

  #push(run: Run): void {
    let added = run
    while (this.#runs.length > 0) {
      const last = this.#runs[this.#runs.length - 1] as Run
      if (last.starts.length >= 2 * added.starts.length) break
      this.#runs.pop()
      added = merge(last, added)
    }
    this.#runs.push(added)
  }
}

/** Returns the index of the first value greater than `key`. */
function upperBound(sorted: readonly string[], key: string): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as string) <= key) low = middle + 1
    else high = middle
  }
  return low
}

function merge(a: Run, b: Run): Run {
  const run: Run = { starts: [], ends: [], maxEnd: [] }
  let maxEnd = ''
  for (let i = 0, j = 0; i < a.starts.length || j < b.starts.length; ) {
    const first =
      j >= b.starts.length ||
      (i < a.starts.length && (a.starts[i] as string) <= (b.starts[j] as string))
    const from = first ? a : b
    const k = first ? i++ : j++
    const end = from.ends[k] as string
    if (end > maxEnd) maxEnd = end
    run.starts.push(from.starts[k] as string)
    run.ends.push(end)
    run.maxEnd.push(maxEnd)
  }
  return run
}
