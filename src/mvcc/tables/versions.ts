import { EMPTY } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import type { Sql } from '../../ports.ts'
import {
  following,
  type LogIndex,
  MAX_REVISION,
  NO_LEASE,
  preceding,
  type Revision,
  revision,
} from '../../types.ts'
import { byteString, type Span, spanTest } from '../model/keys.ts'
import {
  BULK_DELETE_KEYS,
  KEY_CACHE_BYTES,
  LINK_ROWS,
  MAX_CACHED_KEY_BYTES,
  UNWRITTEN_BYTES,
  UNWRITTEN_VERSIONS,
} from '../model/limits.ts'
import {
  linksOf,
  NO_OLDER,
  type OlderVersions,
  pushVersion,
  type Root,
  type VersionRef,
} from '../model/older-versions.ts'
import type { Version } from '../model/version.ts'
import type { HistoryEnd } from './history-end.ts'
import { HistoryReader } from './history-table.ts'
import { type KeyState, writeDeleted } from './key-pages.ts'
import {
  decodeKeyRow,
  isInline,
  type NewestVersion,
  readKey,
  readKeys,
  writeNewest,
} from './key-table.ts'
import { NO_ORIGIN, RecordWriter, recordToVersion } from './record.ts'

/**
 * A point in the history. It includes all revisions before `main`, and the changes of `main` with a
 * sub revision below `sub`.
 */
export interface ReadPoint {
  readonly main: Revision
  readonly sub: number
}

/** The part of a slice's budget that pays for following links. */
interface RowBudget {
  rows: number
}

const ALL = Number.MAX_SAFE_INTEGER
const NO_REVISION = revision(0)

/** Returns the read point after all changes of revision `main`. */
export function afterRevision(main: Revision): ReadPoint {
  return { main, sub: ALL }
}

/** Returns the read point just before change `sub` of revision `main`. */
export function beforeChange(main: Revision, sub: number): ReadPoint {
  return sub === 0 ? afterRevision(preceding(main)) : { main, sub }
}

export function isVisibleAt(rev: Revision, sub: number, at: ReadPoint): boolean {
  return rev < at.main || (rev === at.main && sub < at.sub)
}

function tombstone(
  key: Uint8Array,
  rev: Revision,
  sub: number,
  older: OlderVersions = NO_OLDER,
): NewestVersion {
  return {
    key,
    rev,
    sub,
    createRev: NO_REVISION,
    version: 0,
    lease: NO_LEASE,
    value: EMPTY,
    size: 0,
    older,
  }
}

export function compareRefs(a: VersionRef, b: VersionRef): number {
  return a.rev - b.rev || a.sub - b.sub
}

export function missingVersion(): never {
  failInvariant('a readable version is missing')
}

/**
 * Returns the key's visible version if the key's row references it directly. Otherwise, it returns
 * a newer version, and the caller follows the history links from there. Returns null if the key has
 * no visible version.
 */
function nearestRef(newest: KeyState, isVisible: (ref: VersionRef) => boolean): VersionRef | null {
  const { rev, sub, version, older } = newest
  const ref = { rev, sub, deleted: version === 0 }
  if (isVisible(ref)) return ref
  let tooNew: Root | null = null
  for (const root of older) {
    if (!isVisible(root)) tooNew = root
    else return tooNew === null || tooNew.weight === 1 ? root : tooNew
  }
  return tooNew
}

/** The parts of the store that `Versions` needs. */
export interface VersionsHost {
  /** No read uses a revision below this one. */
  readonly floor: Revision
  readonly appliedIndex: LogIndex
  readonly history: HistoryEnd
  readonly live: { onDeleted(tombstone: Version): void }
  /** Whether the open batch has written rows for an entry that is not fully flushed. */
  wroteRows: boolean
  /** Writes buffered changes to the tables. */
  flush(): void
}

/**
 * Provides access to all key versions, whether they are stored in the `key` and `history` tables or
 * still buffered in memory. It also caches recently used keys so that repeated puts and gets can
 * skip the query.
 */
export class Versions {
  readonly #sql: Sql
  readonly #host: VersionsHost
  /** Unflushed versions in revision order, with the older versions needed to build their links. */
  #unwritten: NewestVersion[] = []
  /** The encoded origin of each unflushed revision. */
  readonly #origins = new Map<Revision, Uint8Array>()
  #unwrittenBytes = 0
  /** The newest unflushed version of each key. */
  #newest = new Map<string, NewestVersion>()
  /** The keys that were created or deleted since the last flush. */
  readonly #replaced = new Set<string>()
  /**
   * Caches each key's newest stored version, or null if the key has no row. The value is cached
   * only if it has been read. The cache has two generations, and the current generation replaces
   * the older one when it is full. We avoid evicting entries individually, because finding a Map's
   * first entry gets slow after many deletions from the front.
   */
  #cache = new Map<string, NewestVersion | null>()
  #older = new Map<string, NewestVersion | null>()
  #cacheBytes = 0
  readonly #writer = new RecordWriter()

  constructor(sql: Sql, host: VersionsHost) {
    this.#sql = sql
    this.#host = host
  }

  /** Whether any versions are unflushed. */
  get unwritten(): boolean {
    return this.#unwritten.length > 0
  }

  /** Reports whether any key in a span has an unflushed version. */
  hasUnwrittenIn(span: Span): boolean {
    return this.#newest.size > 0 && [...this.#newest.keys()].some(spanTest(span))
  }

  /** The total size of the unflushed keys, values and origins. */
  get unwrittenBytes(): number {
    return this.#unwrittenBytes
  }

  /** Whether the unflushed versions have reached a flush threshold. */
  get shouldFlush(): boolean {
    return this.#unwritten.length >= UNWRITTEN_VERSIONS || this.#unwrittenBytes >= UNWRITTEN_BYTES
  }

  /** Returns a key's newest version, possibly without its value, or null if there is none. */
  newest(key: Uint8Array): NewestVersion | null {
    const cached = this.#lookUpCached(byteString(key))
    if (cached !== undefined) return cached
    const row = readKey(this.#sql, key, false)
    return row === null ? null : decodeKeyRow(key, row)
  }

  /**
   * Loads these keys into the cache ahead of calls to `newest`. A bulk query costs only slightly
   * more than a single lookup.
   */
  prefetch(keys: readonly Uint8Array[]): void {
    const missing = new Map<string, Uint8Array>()
    for (const key of keys) {
      const name = byteString(key)
      if (this.#lookUpCached(name) === undefined) missing.set(name, key)
    }
    if (missing.size < 2) return
    for (const newest of readKeys(this.#sql, [...missing.values()])) {
      const name = byteString(newest.key)
      this.#addToCache(name, newest)
      missing.delete(name)
    }
    for (const name of missing.keys()) this.#addToCache(name, null)
  }

  /** Returns undefined on a cache miss. */
  #lookUpCached(name: string): NewestVersion | null | undefined {
    const newest = this.#newest.get(name)
    if (newest !== undefined) return newest
    const cached = this.#cache.get(name)
    return cached === undefined ? this.#older.get(name) : cached
  }

  /**
   * Returns a key's version at a read point, which may be a tombstone, or null if there is none.
   */
  at(key: Uint8Array, at: ReadPoint, withValue: boolean, budget?: RowBudget): Version | null {
    const name = byteString(key)
    const unwritten = this.#newest.get(name)
    if (unwritten !== undefined) {
      if (isVisibleAt(unwritten.rev, unwritten.sub, at)) return unwritten
      this.#host.flush()
    }
    const newest = this.#readRow(key, name, withValue)
    if (newest === null) return null
    if (isVisibleAt(newest.rev, newest.sub, at)) return withValue ? this.withValue(newest) : newest
    const [ref] = this.refsAt([newest], at, budget)
    if (ref === null || ref === undefined) return null
    return ref.deleted ? tombstone(key, ref.rev, ref.sub) : this.get(ref.rev, ref.sub)
  }

  /** Returns the key's row from the cache, or reads and caches it. */
  #readRow(key: Uint8Array, name: string, withValue: boolean): NewestVersion | null {
    const cached = this.#lookUpCached(name)
    if (cached === null) return null
    if (
      cached !== undefined &&
      (!withValue || !isInline(cached) || cached.value.length === cached.size)
    )
      return { ...cached, key }
    const row = readKey(this.#sql, key, withValue)
    const newest = row === null ? null : decodeKeyRow(key, row)
    this.#addToCache(name, newest, newest?.value)
    return newest
  }

  /** Returns the version with its value, reading the history if the value is not inline. */
  withValue(version: Version & { readonly size: number }): Version {
    if (version.version === 0 || isInline(version)) return version
    return (
      this.get(version.rev, version.sub) ??
      failInvariant('the newest version is not in the history')
    )
  }

  /** Returns the version at (rev, sub), or null if it has been purged. */
  get(rev: Revision, sub: number): Version | null {
    if (rev >= (this.#unwritten[0]?.rev ?? MAX_REVISION)) this.#host.flush()
    const record = new HistoryReader(this.#sql).find(rev, sub)
    return record === null ? null : recordToVersion(record)
  }

  /** Reads the referenced versions, stopping after `bytes` bytes. Each history row is read once. */
  readMany(refs: readonly VersionRef[], bytes: number): Map<VersionRef, Version> {
    const found = new Map<VersionRef, Version>()
    const reader = new HistoryReader(this.#sql)
    let left = bytes
    for (const ref of [...refs].sort(compareRefs)) {
      if (left <= 0) break
      const record = reader.find(ref.rev, ref.sub) ?? missingVersion()
      left -= record.message.length
      // A view keeps its whole row in memory, so copy the message unless it is most of the row.
      const { message } = record
      const isMostOfRow = message.length > 0.9 * message.buffer.byteLength
      found.set(
        ref,
        recordToVersion(isMostOfRow ? record : { ...record, message: message.slice() }),
      )
    }
    return found
  }

  /**
   * Returns a reference to each key's version at a read point. The reference is null if the key had
   * no version there or the version has been compacted. Links are followed for all keys in lockstep
   * so that nearby versions can share a row read.
   */
  refsAt(keys: readonly KeyState[], at: ReadPoint, budget?: RowBudget): (VersionRef | null)[] {
    const isVisible = (ref: VersionRef) => isVisibleAt(ref.rev, ref.sub, at)
    const refs: (VersionRef | null)[] = []
    /** The unresolved keys, each with a version that is still too new. */
    let tooNew: { readonly key: number; from: VersionRef }[] = []
    keys.forEach((newest, key) => {
      const ref = nearestRef(newest, isVisible)
      if (ref !== null && !isVisible(ref)) tooNew.push({ key, from: ref })
      refs.push(ref)
    })
    while (tooNew.length > 0) {
      if (budget !== undefined) budget.rows -= LINK_ROWS * tooNew.length
      const reader = new HistoryReader(this.#sql, true)
      tooNew = tooNew
        .sort((a, b) => compareRefs(a.from, b.from))
        .filter((item) => {
          const { prev, jump } = reader.find(item.from.rev, item.from.sub) ?? missingVersion()
          refs[item.key] = prev
          if (prev === null || isVisible(prev)) return false
          item.from = jump === null || isVisible(jump) ? prev : jump
          return true
        })
    }
    return refs
  }

  /**
   * Buffers a key's next version. `before` is the result of `newest` for the key. The version is
   * readable immediately, and is stored by the next flush.
   */
  write(version: Version, before: KeyState | null, origin: Uint8Array): void {
    const older = this.#olderAfter(before)
    this.#buffer({ ...version, size: version.value.length, older }, origin)
  }

  #buffer(newest: NewestVersion, origin: Uint8Array): void {
    if (this.#unwritten.at(-1)?.rev !== newest.rev) {
      this.#origins.set(newest.rev, origin)
      this.#unwrittenBytes += origin.length
    }
    this.#unwritten.push(newest)
    this.#unwrittenBytes += newest.key.length + newest.value.length
    const name = byteString(newest.key)
    this.#newest.set(name, newest)
    if (newest.version <= 1) this.#replaced.add(name)
    if (newest.version === 0) this.#host.live.onDeleted(newest)
  }

  /** Builds the list of older versions for the version that replaces `before`. */
  #olderAfter(before: KeyState | null): OlderVersions {
    if (before === null) return NO_OLDER
    const { rev, sub, version, older } = before
    return pushVersion({ rev, sub, deleted: version === 0 }, older, this.#host.floor)
  }

  /**
   * Deletes live keys in order, at revision `rev` and starting at sub revision `sub`. Large deletes
   * are written to the tables immediately.
   */
  remove(
    keys: readonly KeyState[],
    rev: Revision,
    sub: number,
    origin: Uint8Array,
  ): readonly Version[] {
    const deleted = keys.map((before, i) =>
      tombstone(before.key, rev, sub + i, this.#olderAfter(before)),
    )
    if (deleted.length < BULK_DELETE_KEYS)
      for (const newest of deleted) this.#buffer(newest, origin)
    else this.#writeDeleted(deleted, rev, origin)
    return deleted
  }

  #writeDeleted(deleted: NewestVersion[], rev: Revision, origin: Uint8Array): void {
    this.#host.flush()
    for (const newest of deleted) this.#host.live.onDeleted(newest)
    this.#unwritten = deleted
    this.#origins.set(rev, origin)
    this.flushHistory(MAX_REVISION, following(this.#host.appliedIndex), null)
    writeDeleted(this.#sql, deleted)
    // The rest of the entry's state must be written in the same transaction.
    this.#host.wroteRows = true
    // Invalidating each key would take longer than refilling the cache.
    this.clearCache()
  }

  /**
   * Writes the buffered versions up to revision `upTo` to the history, and stores `entries` in the
   * last row. Each row is tagged with log index `index`. The last row normally takes the revision
   * of its last version. Pass `end` to override that.
   */
  flushHistory(
    upTo: Revision,
    index: LogIndex,
    entries: Uint8Array | null,
    end: Revision | null = null,
  ): void {
    const writer = this.#writer
    const { history } = this.#host
    let count = 0
    for (const version of this.#unwritten) {
      if (version.rev > upTo) break
      const isFirst = writer.length === 0 || this.#unwritten[count - 1]?.rev !== version.rev
      count++
      const origin = isFirst ? this.#origins.get(version.rev) : NO_ORIGIN
      writer.add(version, linksOf(version.older), origin)
      const next = this.#unwritten[count]
      const last = next === undefined || next.rev > upTo
      if (!last && writer.length < history.remainingBytes(version.rev, index)) continue
      const rev = last && end !== null ? end : version.rev
      history.add(rev, {
        // Use 0 if the last version belongs to an earlier revision. Otherwise, the row would appear
        // to contain versions of its own revision.
        sub: rev === version.rev ? version.sub : 0,
        idx: index,
        entries: last ? entries : null,
        versions: writer.take(),
      })
    }
    if (count === 0 && entries !== null)
      history.add(end ?? upTo, { sub: 0, idx: index, entries, versions: null })
    if (count > 0) this.#unwritten = this.#unwritten.slice(count)
    if (this.unwritten) return
    this.#unwrittenBytes = 0
    this.#origins.clear()
  }

  /** Writes the key rows of all unflushed versions. */
  flushKeys(): void {
    const replaced: NewestVersion[] = []
    const overwritten: NewestVersion[] = []
    for (const name of [...this.#newest.keys()].sort()) {
      const rows = this.#replaced.has(name) ? replaced : overwritten
      rows.push(this.#newest.get(name) as NewestVersion)
    }
    writeNewest(this.#sql, replaced)
    writeNewest(this.#sql, overwritten, 'overwrite')
    this.#replaced.clear()
    for (const [name, newest] of this.#newest) this.#addToCache(name, newest)
    this.#newest = new Map()
  }

  #addToCache(name: string, newest: NewestVersion | null, value: Uint8Array = EMPTY): void {
    if (name.length > MAX_CACHED_KEY_BYTES) return
    this.#cache.set(name, newest === null ? null : { ...newest, key: EMPTY, value })
    this.#cacheBytes += 200 + name.length + 50 * (newest?.older.length ?? 0)
    if (value.length > 0) this.#cacheBytes += 300 + value.length
    if (this.#cacheBytes < KEY_CACHE_BYTES / 2) return
    this.#older = this.#cache
    this.#cache = new Map()
    this.#cacheBytes = 0
  }

  /** The approximate memory use of the key cache. */
  get cacheBytes(): number {
    return this.#cacheBytes + (this.#older.size > 0 ? KEY_CACHE_BYTES / 2 : 0)
  }

  clearCache(): void {
    this.#cache = new Map()
    this.#older = new Map()
    this.#cacheBytes = 0
  }

  /** Invalidates a key after its row was deleted or rolled back. */
  invalidateKey(key: Uint8Array): void {
    const name = byteString(key)
    this.#cache.delete(name)
    this.#older.delete(name)
  }

  /** Drops all buffered and cached data after other code has written the tables. */
  reset(): void {
    this.#unwritten = []
    this.#origins.clear()
    this.#unwrittenBytes = 0
    this.#newest = new Map()
    this.#replaced.clear()
    this.clearCache()
  }
}
