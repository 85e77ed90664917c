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
import { byteString } from '../model/keys.ts'
import {
  BULK_DELETE_KEYS,
  KEY_CACHE_BYTES,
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
import { RecordWriter, versionOfRecord } from './record.ts'

/**
 * A state: everything written before revision `main`, and the changes of `main` with sub revisions
 * below `sub`.
 */
export interface At {
  readonly main: Revision
  readonly sub: number
}

const ALL = Number.MAX_SAFE_INTEGER
const NOTHING = new Uint8Array(0)
const NO_REVISION = revision(0)

/** The state after the whole of revision `main`. */
export function after(main: Revision): At {
  return { main, sub: ALL }
}

/** The state in the middle of revision `main`, before its change number `sub`. */
export function within(main: Revision, sub: number): At {
  return sub === 0 ? after(preceding(main)) : { main, sub }
}

export function visible(rev: Revision, sub: number, at: At): boolean {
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
    value: NOTHING,
    size: 0,
    older,
  }
}

function byPlace(a: VersionRef, b: VersionRef): number {
  return a.rev - b.rev || a.sub - b.sub
}

function gone(): never {
  failInvariant('a version that may be read is gone')
}

/**
 * The version of a key that a state sees, if the key's row says where it is; else one that the
 * state does not see, from which the history leads there. Null: there is none.
 */
function seenOf(newest: KeyState, seen: (place: VersionRef) => boolean): VersionRef | null {
  const { rev, sub, version, older } = newest
  const place = { rev, sub, deleted: version === 0 }
  if (seen(place)) return place
  let unseen: Root | null = null
  for (const root of older) {
    if (!seen(root)) unseen = root
    else return unseen === null || unseen.weight === 1 ? root : unseen
  }
  return unseen
}

/** What `Versions` must know of the store. */
export interface VersionsHost {
  /** No read asks for a state before this revision. */
  readonly floor: Revision
  readonly appliedIndex: LogIndex
  readonly history: HistoryEnd
  /** The open batch has written rows of an entry that is not in the tables as a whole. */
  wroteRows: boolean
  /** Writes what only memory has. */
  flush(): void
}

/**
 * Guards the versions of all keys: the tables `key` and `history`, and the versions that are not in
 * them yet. Besides, it remembers keys that were written or read lately, so that the next put or
 * get of one asks nothing.
 */
export class Versions {
  readonly #sql: Sql
  readonly #host: VersionsHost
  /** Versions that are not in the tables yet, in their order, with what makes their links. */
  #unwritten: NewestVersion[] = []
  #unwrittenBytes = 0
  /** The newest of them by key. */
  #newest = new Map<string, NewestVersion>()
  /**
   * What is known of keys in the tables: the newest version, its value only where somebody has read
   * it; null: there is none. Two generations: the younger fills up, then it becomes the older.
   * Nothing is removed singly: a Map whose first entries are removed one by one is slow to find the
   * next.
   */
  #known = new Map<string, NewestVersion | null>()
  #older = new Map<string, NewestVersion | null>()
  #knownBytes = 0
  readonly #writer = new RecordWriter()

  constructor(sql: Sql, host: VersionsHost) {
    this.#sql = sql
    this.#host = host
  }

  /** Some versions are in memory alone. */
  get unwritten(): boolean {
    return this.#unwritten.length > 0
  }

  /** Bytes of their keys and values. */
  get unwrittenBytes(): number {
    return this.#unwrittenBytes
  }

  /** So many of them that it is time to write them. */
  get unwrittenMuch(): boolean {
    return this.#unwritten.length >= UNWRITTEN_VERSIONS || this.#unwrittenBytes >= UNWRITTEN_BYTES
  }

  /** A key's newest version, maybe without its value; null: there is none. */
  newest(key: Uint8Array): NewestVersion | null {
    const known = this.#lately(byteString(key))
    if (known !== undefined) return known
    const row = readKey(this.#sql, key, false)
    return row === null ? null : decodeKeyRow(key, row)
  }

  /** Learns what `newest` will say of these keys: many cost little more than one. */
  learn(keys: readonly Uint8Array[]): void {
    const unknown = new Map<string, Uint8Array>()
    for (const key of keys) {
      const name = byteString(key)
      if (this.#lately(name) === undefined) unknown.set(name, key)
    }
    if (unknown.size < 2) return
    for (const newest of readKeys(this.#sql, [...unknown.values()])) {
      const name = byteString(newest.key)
      this.#know(name, newest)
      unknown.delete(name)
    }
    for (const name of unknown.keys()) this.#know(name, null)
  }

  /** Undefined: it is not known without asking. */
  #lately(name: string): NewestVersion | null | undefined {
    const newest = this.#newest.get(name)
    if (newest !== undefined) return newest
    const known = this.#known.get(name)
    return known === undefined ? this.#older.get(name) : known
  }

  /** The newest version of a key in a state, even if it is a tombstone; null: there is none. */
  at(key: Uint8Array, at: At, withValue: boolean): Version | null {
    const name = byteString(key)
    const unwritten = this.#newest.get(name)
    if (unwritten !== undefined) {
      if (visible(unwritten.rev, unwritten.sub, at)) return unwritten
      this.#host.flush()
    }
    const newest = this.#written(key, name, withValue)
    if (newest === null) return null
    if (visible(newest.rev, newest.sub, at)) return withValue ? this.withValue(newest) : newest
    const [place] = this.placesSeen([newest], at)
    if (place === null || place === undefined) return null
    return place.deleted ? tombstone(key, place.rev, place.sub) : this.of(place.rev, place.sub)
  }

  /** What the key's row says, and remembers it. */
  #written(key: Uint8Array, name: string, withValue: boolean): NewestVersion | null {
    const known = this.#lately(name)
    if (known === null) return null
    if (
      known !== undefined &&
      (!withValue || !isInline(known) || known.value.length === known.size)
    )
      return { ...known, key }
    const row = readKey(this.#sql, key, withValue)
    const newest = row === null ? null : decodeKeyRow(key, row)
    this.#know(name, newest, newest?.value)
    return newest
  }

  /** The same version with its value, if the key's row does not have it. */
  withValue(version: Version & { readonly size: number }): Version {
    if (version.version === 0 || isInline(version)) return version
    return (
      this.of(version.rev, version.sub) ?? failInvariant('the newest version is not in the history')
    )
  }

  /** The version that one change made; null: compaction has removed it. */
  of(rev: Revision, sub: number): Version | null {
    if (this.unwritten) this.#host.flush()
    const record = new HistoryReader(this.#sql).find(rev, sub)
    return record === null ? null : versionOfRecord(record)
  }

  /**
   * The versions at these places, by place; it stops once it has `bytes` bytes of them. Each row of
   * the history is read once.
   */
  some(places: readonly VersionRef[], bytes: number): Map<VersionRef, Version> {
    const found = new Map<VersionRef, Version>()
    const reader = new HistoryReader(this.#sql)
    let left = bytes
    for (const place of [...places].sort(byPlace)) {
      if (left <= 0) break
      const record = reader.find(place.rev, place.sub) ?? gone()
      left -= record.message.length
      // Else each version that somebody keeps would keep the whole row with it.
      found.set(place, versionOfRecord({ ...record, message: record.message.slice() }))
    }
    return found
  }

  /**
   * Where the versions are that a state sees of some keys; null: it sees none, or it is compacted.
   * The keys are gone back together, so that what lies together in the history is read once.
   */
  placesSeen(keys: readonly KeyState[], at: At): (VersionRef | null)[] {
    const seen = (place: VersionRef) => visible(place.rev, place.sub, at)
    const places: (VersionRef | null)[] = []
    /** Of these keys, versions that the state does not see. */
    let unseen: { readonly key: number; from: VersionRef }[] = []
    keys.forEach((newest, key) => {
      const place = seenOf(newest, seen)
      if (place !== null && !seen(place)) unseen.push({ key, from: place })
      places.push(place)
    })
    while (unseen.length > 0) {
      const reader = new HistoryReader(this.#sql, true)
      unseen = unseen
        .sort((a, b) => byPlace(a.from, b.from))
        .filter((one) => {
          const { prev, jump } = reader.find(one.from.rev, one.from.sub) ?? gone()
          places[one.key] = prev
          if (prev === null || seen(prev)) return false
          one.from = jump === null || seen(jump) ? prev : jump
          return true
        })
    }
    return places
  }

  /**
   * Takes a key's next version. `before` is what `newest` says of the key. The version is read from
   * here on, and is in the tables after the next flush.
   */
  write(version: Version, before: KeyState | null): void {
    this.#take({ ...version, size: version.value.length, older: this.#olderAfter(before) })
  }

  #take(newest: NewestVersion): void {
    this.#unwritten.push(newest)
    this.#unwrittenBytes += newest.key.length + newest.value.length
    this.#newest.set(byteString(newest.key), newest)
  }

  /** The older versions of what follows `before`. */
  #olderAfter(before: KeyState | null): OlderVersions {
    if (before === null) return NO_OLDER
    const { rev, sub, version, older } = before
    return pushVersion({ rev, sub, deleted: version === 0 }, older, this.#host.floor)
  }

  /**
   * Takes the deletion of live keys, in their order, as changes of revision `rev` from number `sub`
   * on. Of many at once the tables hear at once.
   */
  remove(keys: readonly KeyState[], rev: Revision, sub: number): readonly Version[] {
    const deleted = keys.map((before, i) =>
      tombstone(before.key, rev, sub + i, this.#olderAfter(before)),
    )
    if (deleted.length < BULK_DELETE_KEYS) for (const newest of deleted) this.#take(newest)
    else this.#writeDeleted(deleted)
    return deleted
  }

  #writeDeleted(deleted: NewestVersion[]): void {
    this.#host.flush()
    this.#unwritten = deleted
    this.flushHistory(MAX_REVISION, following(this.#host.appliedIndex), null)
    writeDeleted(this.#sql, deleted)
    // The rest of the entry belongs to the same transaction.
    this.#host.wroteRows = true
    // To look for each of them among the known keys would take longer than to ask for those again.
    this.clearCache()
  }

  /**
   * Writes the versions up to revision `upTo` that are in memory alone; the last row gets the log
   * entries, too. `index`: the log index of the rows. `end`: the revision of the last row, where
   * that is not its last version's.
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
      count++
      writer.add(version, linksOf(version.older))
      const next = this.#unwritten[count]
      const last = next === undefined || next.rev > upTo
      if (!last && writer.length < history.remainingBytes(version.rev, index)) continue
      const rev = last && end !== null ? end : version.rev
      history.add(rev, {
        // The number of a version of another revision would say that the row has some of this one.
        sub: rev === version.rev ? version.sub : 0,
        idx: index,
        entries: last ? entries : null,
        versions: writer.take(),
      })
    }
    if (count === 0 && entries !== null)
      history.add(end ?? upTo, { sub: 0, idx: index, entries, versions: null })
    if (count > 0) this.#unwritten = this.#unwritten.slice(count)
    if (!this.unwritten) this.#unwrittenBytes = 0
  }

  /** Writes the rows of the keys whose newest version is in memory alone. */
  flushKeys(): void {
    const names = [...this.#newest.keys()].sort()
    writeNewest(
      this.#sql,
      names.map((name) => this.#newest.get(name) as NewestVersion),
    )
    for (const [name, newest] of this.#newest) this.#know(name, newest)
    this.#newest = new Map()
  }

  #know(name: string, newest: NewestVersion | null, value: Uint8Array = NOTHING): void {
    if (name.length > MAX_CACHED_KEY_BYTES) return
    this.#known.set(name, newest === null ? null : { ...newest, key: NOTHING, value })
    this.#knownBytes += 200 + name.length + 50 * (newest?.older.length ?? 0)
    if (value.length > 0) this.#knownBytes += 300 + value.length
    if (this.#knownBytes < KEY_CACHE_BYTES / 2) return
    this.#older = this.#known
    this.#known = new Map()
    this.#knownBytes = 0
  }

  /** The approximate memory of the known keys. */
  get cacheBytes(): number {
    return this.#knownBytes + (this.#older.size > 0 ? KEY_CACHE_BYTES / 2 : 0)
  }

  clearCache(): void {
    this.#known = new Map()
    this.#older = new Map()
    this.#knownBytes = 0
  }

  /** The row of a key is gone, or another version is the newest again. */
  forgetKey(key: Uint8Array): void {
    const name = byteString(key)
    this.#known.delete(name)
    this.#older.delete(name)
  }

  /** Other code has written the tables: forgets all. */
  forget(): void {
    this.#unwritten = []
    this.#unwrittenBytes = 0
    this.#newest = new Map()
    this.clearCache()
  }
}
