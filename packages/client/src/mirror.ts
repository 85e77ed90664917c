import type { Caller } from './caller.ts'
import { check, STRING } from './check.ts'
import type { Entry } from './entry.ts'
import { toError } from './errors.ts'
import type { Bytes, KeySpace } from './keys.ts'
import { Listing } from './list.ts'
import { backoff, pause } from './time.ts'
import { type Changes, Watcher } from './watch.ts'

export interface MirrorOptions {
  /** Ends it. */
  readonly signal?: AbortSignal | undefined
  /** Called after each change with the keys that are not as before. */
  readonly onChange?: ((keys: readonly string[]) => void) | undefined
}

/** All keys of a prefix, in memory, kept as they are in the cluster. */
export class Mirror implements Iterable<Entry> {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #range: { readonly prefix: Bytes }
  readonly #onChange: (keys: readonly string[]) => void
  readonly #ended = new AbortController()
  #entries = new Map<string, Entry>()
  #revision = 0n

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

  /** The keys are as they were at this revision. */
  get revision(): bigint {
    return this.#revision
  }

  /** Aborted when it follows no more: it was closed, or its keys may not be read any longer. */
  get ended(): AbortSignal {
    return this.#ended.signal
  }

  get size(): number {
    return this.#entries.size
  }

  /**
   * Reads a key, at once; null: there is no such key.
   *
   * ```ts
   * const flags = await q.mirror('flags/')
   * const dark = flags.get('flags/dark')?.text() === 'on'
   * ```
   */
  get(key: string): Entry | null {
    check('get', arguments, { key: STRING })
    return this.#entries.get(key) ?? null
  }

  /** All entries, in no order. */
  [Symbol.iterator](): Iterator<Entry> {
    return this.#entries.values()
  }

  /**
   * Follows no more; so does the end of a block with `using`.
   *
   * ```ts
   * using flags = await q.mirror('flags/')
   * ```
   */
  close(): void {
    this.#ended.abort()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  /** Reads all keys anew. */
  async load(): Promise<void> {
    const before = this.#entries
    const entries = new Map<string, Entry>()
    const list = new Listing(this.#caller, this.#space, this.#range, { signal: this.ended })
    for await (const page of list.pages()) {
      for (const entry of page) entries.set(entry.key, entry)
      this.#revision = page.revision
    }
    this.#entries = entries
    const keys = [...new Set([...before.keys(), ...entries.keys()])]
    this.#tell(keys.filter((key) => before.get(key)?.revision !== entries.get(key)?.revision))
  }

  /** Follows the changes behind what was loaded, for as long as it is open. */
  async follow(): Promise<void> {
    let isBehind = false
    for (let failures = 0; !this.ended.aborted; failures++) {
      try {
        if (isBehind) await this.load()
        isBehind = false
        const options = { signal: this.ended, startRevision: this.#revision + 1n }
        const watcher = new Watcher(this.#caller, this.#space, this.#range, options)
        for await (const told of watcher.batches()) {
          this.#apply(told)
          failures = 0
        }
      } catch (thrown) {
        const error = toError(thrown)
        // History was compacted before it could be told.
        if (error.code === 'OUT_OF_RANGE') isBehind = true
        else if (!error.retryable) this.#ended.abort(error)
        await pause(backoff(failures), this.ended)
      }
    }
  }

  #apply({ revision, changes }: Changes): void {
    for (const { key, entry } of changes)
      if (entry === null) this.#entries.delete(key)
      else this.#entries.set(key, entry)
    this.#revision = revision
    this.#tell(changes.map(({ key }) => key))
  }

  /** What goes wrong in there is not the mirror's. */
  #tell(keys: readonly string[]): void {
    if (keys.length > 0) queueMicrotask(() => this.#onChange(keys))
  }
}
