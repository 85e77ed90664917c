/** The model of the key table: one page of a folder or a search, kept up to date by a watch. */
import type { Change, ReadOptions } from '@quorate/client'
import type { Session } from '../session.ts'
import { type Origin, readOrigins } from './origins.ts'
import { formatKey, prefixEnd, type Raw, type Span, toBytes, toRaw } from './raw.ts'
import { countKeys, follow, QUORUM_WAIT_MS, readKeys } from './read.ts'
import { type Summary, summarize } from './summary.ts'

export interface KeyRow {
  readonly kind: 'key'
  readonly raw: Raw
  readonly revision: bigint
  /** Undefined until it is loaded. */
  summary?: Summary
  /** Undefined until it is loaded, and null if it is not known. */
  origin?: Origin | null
}

export interface FolderRow {
  readonly kind: 'folder'
  readonly raw: Raw
  count: number
}

export type Row = KeyRow | FolderRow

export interface ListingOptions {
  readonly prefix: Raw
  /** The first key of the page. */
  readonly from: Raw
  /** A substring to search for, or ''. */
  readonly query: string
}

/** The rows per page. A folder with at most this many keys also shows its subfolders' keys. */
const PAGE_ROWS = 100
/** A page of large folders ends early, because each of them takes a read. */
const MAX_FOLDER_READS = 25
const KEYS_PER_READ = { browse: 500, search: 2000 }
/** The number of keys that a search examines before it asks whether to continue. */
const SEARCH_LIMIT = 10_000
/**
 * A value's size is not known until it has been read. Values are therefore read in small batches,
 * and reading pauses after this many bytes.
 */
const VALUE_BUDGET_BYTES = 2 * 1024 * 1024
const MAX_VALUE_BATCH = 16
/** The minimum time between lookups of origins, for keys that change all the time. */
const ORIGIN_INTERVAL_MS = 500

const sleep = (ms: number) => new Promise<undefined>((resolve) => setTimeout(resolve, ms))

export class Listing {
  /** Sorted by key. */
  readonly rows: Row[] = []
  /** The number of keys with the prefix. */
  total = 0
  /** The first key after this page, or null if there is none. */
  next: Raw | null
  /** The number of keys that the search has examined. */
  examined = 0
  /** Whether a search has stopped at its limit. */
  isAtLimit = false
  arePreviewsPaused = false
  /** Whether the rows come from one member, because no quorum has responded yet. */
  isStale = false
  readonly options: ListingOptions
  readonly #session: Session
  readonly #range: Span
  readonly #onChange: () => void
  readonly #controller = new AbortController()
  #hasFolders = false
  #isReadingOrigins = false
  /** The changes that arrive while a search continues. Null at other times. */
  #deferred: (readonly Change[])[] | null = null

  /** Calls `onChange` when the page has loaded and after each update, until `close`. */
  constructor(session: Session, options: ListingOptions, onChange: () => void) {
    this.#session = session
    this.options = options
    this.#range = { from: options.prefix, to: prefixEnd(options.prefix) }
    this.#onChange = () => this.#controller.signal.aborted || onChange()
    this.next = options.from
  }

  get isSearching(): boolean {
    return this.#deferred !== null
  }

  get #read(): ReadOptions {
    return { consistency: this.isStale ? 'serializable' : 'linearizable' }
  }

  /**
   * Loads the page at one revision, and applies later changes until `close`. It reuses the values
   * and origins of the `previous` listing.
   */
  async run(previous?: Listing): Promise<void> {
    const { signal } = this.#controller
    try {
      const linearizable = countKeys(this.#session, this.#range)
      const timely = await Promise.race([linearizable, sleep(QUORUM_WAIT_MS)])
      this.isStale = timely === undefined
      const { count, revision } =
        timely ?? (await countKeys(this.#session, this.#range, 0n, this.#read))
      this.total = count
      this.#hasFolders = this.options.query === '' && count > PAGE_ROWS
      await this.#load(revision, SEARCH_LIMIT)
      for (const row of previous?.rows ?? []) this.#reuse(row)
      this.#onChange()
      const watch = async () => {
        await linearizable
        this.isStale = false
        this.#onChange()
        void this.#readOrigins()
        const options = { signal, startRevision: revision + 1n }
        await follow(this.#session, this.#range, options, (changes) => this.#apply(changes))
      }
      await Promise.all([watch(), this.readValues()])
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  close(): void {
    this.#controller.abort()
  }

  /** Resumes a search where it stopped, with a limit that is ten times as high. */
  async searchMore(): Promise<void> {
    if (this.#deferred !== null) return
    // These reads see the latest revision. Replaying a change that they include is harmless.
    const deferred: (readonly Change[])[] = []
    this.#deferred = deferred
    this.#onChange()
    try {
      await this.#load(0n, 10 * this.examined)
    } catch (error) {
      if (!this.#controller.signal.aborted) throw error
    } finally {
      this.#deferred = null
      for (const changes of deferred) this.#apply(changes)
      this.#onChange()
    }
    void this.#readOrigins()
    await this.readValues()
  }

  #reuse(old: Row): void {
    const { at, row } = this.#locate(old.raw)
    if (row?.kind === 'key' && old.kind === 'key' && row.revision === old.revision)
      this.rows[at] = old
  }

  async #load(revision: bigint, searchLimit: number): Promise<void> {
    const { query } = this.options
    const { to } = this.#range
    for (let reads = 0; this.next !== null && this.rows.length < PAGE_ROWS; reads++) {
      this.#controller.signal.throwIfAborted()
      if (query === '' ? reads >= MAX_FOLDER_READS : this.examined >= searchLimit) break
      const limit = Math.min(
        KEYS_PER_READ[query ? 'search' : 'browse'],
        searchLimit - this.examined,
      )
      const range = { from: this.next, to }
      const page = await readKeys(this.#session, range, limit, revision, this.#read)
      if (query !== '') this.examined += page.entries.length
      for (const entry of page.entries)
        this.#put({ kind: 'key', raw: toRaw(entry.keyBytes), revision: entry.revision }, true)
      this.next = page.next
      const last = this.rows.at(-1)
      if (last?.kind === 'folder' && page.next?.startsWith(last.raw)) {
        const rest = { from: page.next, to: prefixEnd(last.raw) }
        last.count += (await countKeys(this.#session, rest, revision, this.#read)).count
        this.next = rest.to === to ? null : rest.to
      }
    }
    this.isAtLimit = query !== '' && this.next !== null && this.rows.length < PAGE_ROWS
    this.#truncate(PAGE_ROWS)
  }

  #truncate(length: number): void {
    const [first] = this.rows.splice(length)
    if (first !== undefined) this.next = first.raw
  }

  /** Returns the position of the row for a key, and the key's folder if it is shown as one. */
  #locate(key: Raw) {
    const { length } = this.options.prefix
    const end = this.#hasFolders ? key.indexOf('/', length) : -1
    const folder = end < 0 ? null : key.slice(0, end + 1)
    const at = this.rows.findLastIndex(({ raw }) => raw < (folder ?? key)) + 1
    const row = this.rows[at]
    return { folder, at, row: row?.raw === (folder ?? key) ? row : undefined }
  }

  #put(key: KeyRow, isNew: boolean): void {
    const { prefix, query } = this.options
    const name = query === '' ? '' : formatKey(key.raw.slice(prefix.length))
    if (!name.toLowerCase().includes(query.toLowerCase())) return
    const { folder, at, row } = this.#locate(key.raw)
    if (folder === null) this.rows.splice(at, row === undefined ? 0 : 1, key)
    else if (row?.kind === 'folder') row.count += Number(isNew)
    else this.rows.splice(at, 0, { kind: 'folder', raw: folder, count: 1 })
  }

  #remove(key: Raw): void {
    const { at, row } = this.#locate(key)
    if (row?.kind === 'folder' && row.count > 1) row.count--
    else if (row !== undefined) this.rows.splice(at, 1)
  }

  #apply(changes: readonly Change[]): void {
    if (this.#deferred !== null) {
      this.#deferred.push(changes)
      return
    }
    for (const { keyBytes, entry, revision } of changes) {
      const raw = toRaw(keyBytes)
      const isNew = entry?.version === 1
      this.total += entry === null ? -1 : Number(isNew)
      if (raw < this.options.from || (this.next !== null && raw >= this.next)) continue
      if (entry === null) this.#remove(raw)
      else this.#put({ kind: 'key', raw, revision, summary: summarize(entry) }, isNew)
      this.#truncate(2 * PAGE_ROWS)
    }
    if (changes.length === 0) return
    this.#onChange()
    void this.#readOrigins()
  }

  #lacking(field: 'summary' | 'origin'): KeyRow[] {
    if (this.#controller.signal.aborted) return []
    return this.rows.filter((row): row is KeyRow => row.kind === 'key' && row[field] === undefined)
  }

  /** Reads missing values until the budget is spent. */
  async readValues(): Promise<void> {
    const rows = this.#lacking('summary')
    let budget = VALUE_BUDGET_BYTES
    this.arePreviewsPaused = false
    for (let size = 2; rows.length > 0 && budget > 0 && !this.#controller.signal.aborted; ) {
      const before = budget
      const read = async (row: KeyRow) => {
        const entry = await this.#session.client.get(toBytes(row.raw), this.#read)
        budget -= entry?.value.length ?? 0
        // If the key has changed since, the watch replaces its row.
        if (entry?.revision === row.revision) row.summary = summarize(entry)
      }
      await Promise.all(rows.splice(0, size).map(read))
      size = before - budget > VALUE_BUDGET_BYTES / 8 ? 1 : Math.min(size * 4, MAX_VALUE_BATCH)
      this.arePreviewsPaused = budget <= 0 && rows.length > 0
      this.#onChange()
    }
  }

  async #readOrigins(): Promise<void> {
    if (this.#isReadingOrigins) return
    this.#isReadingOrigins = true
    for (let rows = this.#lacking('origin'); rows.length > 0; rows = this.#lacking('origin')) {
      // Without an origin, the table shows only the revision.
      const origins = await readOrigins(this.#session.client, rows).catch(() => [])
      for (const [i, row] of rows.entries()) row.origin = origins[i] ?? null
      this.#onChange()
      await sleep(ORIGIN_INTERVAL_MS)
    }
    this.#isReadingOrigins = false
  }
}
