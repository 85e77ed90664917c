import { check, STRING } from '../base/check.ts'
import { isRejection, QuorateError, toError } from '../base/errors.ts'
import type { Bytes, KeySpace } from '../base/keys.ts'
import { after, backoff, sleep, stopwatch } from '../base/time.ts'
import type { Entry } from '../kv/entry.ts'
import { KeyIterator } from '../kv/list.ts'
import { type ChangeBatch, startWatch } from '../kv/watch.ts'
import { type Caller, isWorker } from '../transport/caller.ts'

/** In a Worker, a mirror has ended if its timer has not run for this many milliseconds. */
const TIMER_SILENCE_MS = 10_000

/** Options for `q.mirror`. */
export interface MirrorOptions {
  /** Closes the mirror when aborted. */
  readonly signal?: AbortSignal | undefined
  /** Called after the initial load and after each update, with the keys that changed. */
  readonly onChange?: ((keys: readonly string[]) => void) | undefined
}

/**
 * An in-memory copy of the keys under a prefix, returned by `q.mirror`. A watch keeps it up to
 * date. Iterate over it to get all entries, in no particular order.
 *
 * In an outage, it keeps the state at `revision`. Once it has ended, reads throw a `QuorateError`.
 * In a Worker, it ends with the request that created it, and reads throw within 10 seconds.
 */
export class Mirror implements Iterable<Entry> {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #range: { readonly prefix: Bytes }
  readonly #onChange: (keys: readonly string[]) => void
  readonly #ended = new AbortController()
  #entries = new Map<string, Entry>()
  #revision = 0n
  #sinceTimer = () => 0

  constructor(caller: Caller, space: KeySpace, prefix: Bytes, options: MirrorOptions) {
    this.#caller = caller
    this.#space = space
    this.#range = { prefix }
    this.#onChange = options.onChange ?? (() => {})
    const { signal } = options
    if (signal?.aborted) this.close()
    else signal?.addEventListener('abort', () => this.close(), { once: true, signal: this.ended })
    this.ended.addEventListener(
      'abort',
      caller.onClose(() => this.close()),
    )
  }

  /** The revision that the mirror's contents reflect. */
  get revision(): bigint {
    return this.#revision
  }

  /**
   * Aborted when the mirror stops updating, because it was closed or the cluster rejected it, for
   * example after a revoked permission. Its `reason` is the error that reads throw.
   */
  get ended(): AbortSignal {
    return this.#ended.signal
  }

  /** The number of keys. */
  get size(): number {
    return this.#liveEntries.size
  }

  /**
   * Returns the entry for `key` synchronously, or null if the key does not exist. Pass the full
   * key, including the mirrored prefix.
   *
   * ```ts
   * const flags = await q.mirror('flags/')
   * const dark = flags.get('flags/dark')?.text() === 'true'
   * ```
   */
  get(key: string): Entry | null {
    check('get', arguments, { key: STRING })
    return this.#liveEntries.get(key) ?? null
  }

  /** Iterates over all entries, in no particular order. */
  [Symbol.iterator](): Iterator<Entry> {
    return this.#liveEntries.values()
  }

  /**
   * Stops updating the mirror. `using` calls this at the end of the block.
   *
   * ```ts
   * using flags = await q.mirror('flags/')
   * ```
   */
  close(): void {
    this.#ended.abort(new QuorateError('CANCELLED', 'the mirror was closed'))
  }

  [Symbol.dispose](): void {
    this.close()
  }

  /** Loads all keys, and then follows their changes in the background. */
  async start(): Promise<void> {
    const keys = await this.#load().catch((error: unknown) => {
      this.close()
      throw error
    })
    // Let `q.mirror` resolve first, because `onChange` usually reads the mirror.
    after(0, () => this.#notify(keys))
    void this.#follow()
    if (isWorker) void this.#runTimer()
  }

  get #liveEntries(): Map<string, Entry> {
    this.ended.throwIfAborted()
    if (this.#sinceTimer() < TIMER_SILENCE_MS) return this.#entries
    const message = 'the mirror ended with its request. To read across requests, use q.cached'
    throw new QuorateError('CANCELLED', message)
  }

  /** When a Worker's request ends, the runtime stops its sockets and timers without any event. */
  async #runTimer(): Promise<void> {
    while (!this.ended.aborted) {
      this.#sinceTimer = stopwatch()
      await sleep(TIMER_SILENCE_MS / 5, this.ended)
    }
  }

  /** Replaces the entries, and returns the keys that changed. */
  async #load(): Promise<string[]> {
    const previous = this.#entries
    const entries = new Map<string, Entry>()
    const list = new KeyIterator(this.#caller, this.#space, this.#range, { signal: this.ended })
    let revision = 0n
    for await (const page of list.pages()) {
      for (const entry of page) entries.set(entry.key, entry)
      revision = page.revision
    }
    this.#entries = entries
    this.#revision = revision
    const keys = [...new Set([...previous.keys(), ...entries.keys()])]
    return keys.filter((key) => previous.get(key)?.revision !== entries.get(key)?.revision)
  }

  /** Applies the changes after the loaded revision until the mirror ends. */
  async #follow(): Promise<void> {
    let needsReload = false
    for (let failures = 0; !this.ended.aborted; failures++) {
      try {
        const changed = needsReload ? await this.#load() : []
        if (changed.length > 0) this.#notify(changed)
        const options = { signal: this.ended, startRevision: this.#revision + 1n }
        const watcher = await startWatch(this.#caller, this.#space, this.#range, options)
        for await (const batch of watcher.batches()) {
          this.#apply(batch)
          failures = 0
        }
      } catch (thrown) {
        const error = toError(thrown)
        if (isRejection(error)) {
          // An app that uses only `onChange` would not notice otherwise.
          console.error(`quorate: a mirror has stopped updating: ${error.message}`)
          this.#ended.abort(error)
        }
        // The history may have been compacted, or the cluster replaced.
        needsReload = true
        await sleep(backoff(failures, error), this.ended)
      }
    }
  }

  #apply({ revision, changes }: ChangeBatch): void {
    for (const { key, entry } of changes)
      if (entry === null) this.#entries.delete(key)
      else this.#entries.set(key, entry)
    this.#revision = revision
    if (changes.length > 0) this.#notify(changes.map(({ key }) => key))
  }

  /** Calls `onChange` in a microtask, so that an exception in it cannot break the mirror. */
  #notify(keys: readonly string[]): void {
    // The request is still running, even if a stall has delayed the timer.
    if (isWorker) this.#sinceTimer = stopwatch()
    queueMicrotask(() => this.ended.aborted || this.#onChange(keys))
  }
}
