/** Decides when a reader looks up earlier versions of invalid fields, and which reads wait. */
import { waitUntil } from '#wait-until'
import { cancellationError, toError } from '../base/errors.ts'
import { pause, stopwatch } from '../base/time.ts'
import { MEMORY_MS } from '../cache/policy.ts'
import { Range } from '../generated/rpcs.ts'
import { type Entry, toEntry } from '../kv/entry.ts'
import type { CallOptions } from '../transport/caller.ts'
import type { Field, LookUp } from './field.ts'
import type { ConfigTarget } from './writer.ts'

/** How long reads wait for a field's earlier versions, in milliseconds. */
const WAIT_MS = 500
/** The bounds of the delay between retries, in milliseconds. It doubles until a field resolves. */
const FIRST_RETRY_MS = 2000
const LAST_RETRY_MS = 60_000
/** The most calls that one attempt makes. They count toward the subrequests of one request. */
const MAX_LOOKUPS = 16
const POLL_MS = 10

/**
 * The state of the search for a field's earlier version, until the field is resolved:
 *
 * - `new`: it has not started.
 * - `awaited`: it has just started, and reads wait for it.
 * - `background`: it has failed or is slow. Reads serve the fallback, and retry it without waiting.
 */
type SearchState = 'new' | 'awaited' | 'background'

export class Lookups {
  readonly #target: ConfigTarget
  readonly #jitter = 1 + Math.random() / 2
  /** For each search that has started, reports whether reads still wait for it. */
  #searches = new WeakMap<Field, () => boolean>()
  #sinceRead = stopwatch()
  #sinceRetry = stopwatch()
  #retryMs = FIRST_RETRY_MS

  constructor(target: ConfigTarget) {
    this.#target = target
  }

  /** Starts the searches that are due for these unresolved fields, and waits for `awaited` ones. */
  async advance(fields: readonly Field[], options: CallOptions): Promise<void> {
    const { signal, timeout = this.#target.caller.timeout } = options
    const waited = stopwatch()
    // What failed before a long pause may work now, so every search is new again.
    if (this.#sinceRead() >= MEMORY_MS) this.#searches = new WeakMap()
    this.#sinceRead = waited
    let own = this.#startDue(fields)
    // In a Worker, a request must not await a promise of another request, so it polls.
    while (waited() < timeout && fields.some((field) => this.#stateOf(field) === 'awaited')) {
      if (signal?.aborted) throw cancellationError(signal.reason)
      await pause(POLL_MS, signal, own)
      own = undefined
    }
  }

  #stateOf(field: Field): SearchState {
    const isAwaited = this.#searches.get(field)
    if (isAwaited === undefined) return 'new'
    return isAwaited() ? 'awaited' : 'background'
  }

  /** Starts the new searches, and retries the others if the backoff has passed. */
  #startDue(fields: readonly Field[]): Promise<unknown> | undefined {
    const added = fields.filter((field) => this.#stateOf(field) === 'new')
    const isRetry = this.#sinceRetry() >= this.#retryMs * this.#jitter
    const due = new Set(isRetry ? [...added, ...fields] : added)
    if (due.size === 0) return undefined
    // A field that keeps changing must not postpone the retries of another.
    if (due.size === fields.length) this.#sinceRetry = stopwatch()
    this.#retryMs = added.length > 0 ? FIRST_RETRY_MS : Math.min(LAST_RETRY_MS, 2 * this.#retryMs)
    const lookUp = createLookUp(this.#target)
    const searching = Promise.all(Array.from(due, (field) => this.#search(field, lookUp)))
    waitUntil(searching)
    return searching
  }

  async #search(field: Field, lookUp: LookUp): Promise<void> {
    const age = stopwatch()
    let isRunning = true
    if (this.#stateOf(field) === 'new')
      this.#searches.set(field, () => isRunning && age() < WAIT_MS)
    await field.resolve(lookUp).catch(() => {})
    isRunning = false
    if (field.isResolved) this.#retryMs = FIRST_RETRY_MS
  }
}

/**
 * Returns the lookups of one attempt. Keys that were written together share a call. Every isolate
 * makes these calls at once, so they count as refreshes, which need no quorum and may be shed.
 */
function createLookUp({ caller, space }: ConfigTarget): LookUp {
  const batches = new Map<bigint, { keys: Uint8Array[]; found: Promise<Map<string, Entry>> }>()
  let calls = 0
  const read = async (revision: bigint, keys: readonly Uint8Array[]) => {
    // Let the other fields join the batch.
    await undefined
    batches.delete(revision)
    if (++calls > MAX_LOOKUPS) throw new Error('left for the next attempt')
    const range = space.range((keys.length === 1 && keys[0]) || { prefix: '' })
    const request = { ...range, revision: revision - 1n, serializable: true, quorate_cache: {} }
    const { kvs } = await caller
      .call(Range, request, { isRefresh: true })
      .catch((error: unknown) => {
        if (toError(error).reason !== 'compacted') throw error
        return { kvs: [] }
      })
    return new Map(kvs.map((kv) => toEntry(space, kv)).map((entry) => [entry.key, entry]))
  }
  return async ({ key, keyBytes, revision }) => {
    const keys = batches.get(revision)?.keys ?? []
    const found = batches.get(revision)?.found ?? read(revision, keys)
    batches.set(revision, { keys, found })
    keys.push(keyBytes)
    return (await found).get(key)
  }
}
