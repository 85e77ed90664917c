/**
 * Keeps the prefixes that have a schema in memory. It follows the store's events, so that a small
 * write cannot make the member read the whole list again.
 */
import { compareBytes, concat, equalBytes } from '../../base/bytes.ts'
import { MAX_LISTED_SCHEMAS, SLICE_BYTES } from '../../limits.ts'
import { type AppliedBatch, rangeRequest, type Store } from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import { SCHEMA_KEY_PREFIX } from '../../schema/index.ts'

export const SLASH = 0x2f
export const SCHEMA_KEYS = new TextEncoder().encode(SCHEMA_KEY_PREFIX)

/** The shortest interval between two reads of an incomplete list, in milliseconds. */
const REREAD_MS = 1000

interface List {
  /** In ascending order. */
  readonly prefixes: Uint8Array[]
  /** False if there are too many to list. */
  isComplete: boolean
  hasChanged: boolean
  readonly readAt: number
}

export class SchemaListing {
  readonly #store: Store
  readonly #clock: Clock
  #list: List | null = null

  constructor(store: Store, clock: Clock) {
    this.#store = store
    this.#clock = clock
    store.subscribe((batch) => this.#follow(batch))
  }

  get current(): { readonly prefixes: readonly Uint8Array[]; readonly isComplete: boolean } {
    const list = this.#list
    const mayFitNow = list?.hasChanged && !list.isComplete
    if (mayFitNow && Math.abs(this.#clock.now() - list.readAt) >= REREAD_MS) this.invalidate()
    this.#list ??= this.#read()
    return this.#list
  }

  /** Called when the schemas may have changed without events, as after a snapshot. */
  invalidate(): void {
    this.#list = null
  }

  /** Reports whether the first `length` bytes of a key are a listed prefix. */
  has(key: Uint8Array, length: number): boolean {
    const { prefixes } = this.current
    return prefixes.length > 0 && locate(prefixes, key.subarray(0, length)).isListed
  }

  #read(): List {
    const range = { key: SCHEMA_KEYS, rangeEnd: prefixEnd(SCHEMA_KEYS) }
    const request = rangeRequest({
      ...range,
      keysOnly: true,
      limit: MAX_LISTED_SCHEMAS,
      noCount: true,
    })
    const page = this.#store.read(request).step(10 * MAX_LISTED_SCHEMAS, SLICE_BYTES)
    return {
      prefixes: (page?.kvs ?? []).map(({ key }) => key.slice(SCHEMA_KEYS.length)),
      isComplete: page !== null && !page.more,
      hasChanged: false,
      readAt: this.#clock.now(),
    }
  }

  #follow({ events }: AppliedBatch): void {
    if (events === null) this.invalidate()
    const list = this.#list
    if (list === null) return
    for (const { kv, deleted } of events ?? []) {
      if (!startsWith(kv.key, SCHEMA_KEYS)) continue
      const prefix = kv.key.slice(SCHEMA_KEYS.length)
      const { index, isListed } = locate(list.prefixes, prefix)
      if (deleted && isListed) list.prefixes.splice(index, 1)
      if (!deleted && !isListed) list.prefixes.splice(index, 0, prefix)
      list.hasChanged = true
      if (list.prefixes.length > MAX_LISTED_SCHEMAS) {
        list.prefixes.pop()
        list.isComplete = false
      }
    }
  }
}

/** Returns the position that a prefix has, or would have, in a sorted list. */
function locate(prefixes: readonly Uint8Array[], prefix: Uint8Array) {
  let low = 0
  let high = prefixes.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compareBytes(prefixes[middle] as Uint8Array, prefix) < 0) low = middle + 1
    else high = middle
  }
  const found = prefixes[low]
  return { index: low, isListed: found !== undefined && equalBytes(found, prefix) }
}

export function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  if (key.length < prefix.length) return false
  for (let i = 0; i < prefix.length; i++) if (key[i] !== prefix[i]) return false
  return true
}

/** Returns the end of the range of a prefix that is empty or ends with a slash. */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  return concat([prefix.subarray(0, -1), Uint8Array.of(prefix.length === 0 ? 0 : SLASH + 1)])
}
