/**
 * Loads a full snapshot into empty tables. Most keys appear only once in a snapshot and can be
 * written without looking up an older version. The sender's history rows are stored unchanged.
 */

import { compareBytes } from '../../base/bytes.ts'
import { attach, detach } from '../../lease/index.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import type { KeyFilter } from '../model/key-filter.ts'
import { byteString } from '../model/keys.ts'
import { linksOf, NO_OLDER, pushVersion } from '../model/older-versions.ts'
import type { StoreState } from '../state/store-state.ts'
import type { RowContent } from '../tables/history-table.ts'
import { type NewestVersion, readKeys, writeNewest } from '../tables/key-table.ts'
import {
  decodeRecords,
  RecordWriter,
  recordToVersion,
  type StoredVersion,
} from '../tables/record.ts'

/** A row of the sender's history. `sub` is set only if the snapshot includes keys. */
export interface SentRow extends RowContent {
  readonly rev: Revision
  readonly entries: Uint8Array | null
}

function hashKey(key: Uint8Array): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ (key[i] as number), 0x01000193)
  // Without this mixing step, a key's last bytes would barely affect the high bits.
  hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b)
  return hash ^ (hash >>> 13)
}

interface ReceivedVersion {
  readonly record: StoredVersion
  readonly newest: NewestVersion
  readonly hash: number
}

/**
 * Writes received history rows and their keys. `seenKeys` tracks the keys that appeared in earlier
 * rows. If it is null, every key is treated as a possible repeat.
 */
export function fillTables(
  store: StoreState,
  rows: readonly SentRow[],
  seenKeys: KeyFilter | null,
): void {
  const { sql } = store
  /** Hashes of keys that may occur more than once, in these rows or earlier ones. */
  const repeated = new Set<number>()
  const sent = rows.map(({ versions }) =>
    decodeRecords(versions ?? new Uint8Array(0)).map((record): ReceivedVersion => {
      const version = recordToVersion(record)
      const hash = hashKey(version.key)
      if (seenKeys?.add(hash) !== false) repeated.add(hash)
      return { record, newest: { ...version, size: version.value.length, older: NO_OLDER }, hash }
    }),
  )
  const first: NewestVersion[] = []
  const repeatedKeys =
    repeated.size === 0
      ? new Map<string, NewestVersion>()
      : readRepeatedKeys(store, sent.flat(), repeated)
  for (const [i, row] of rows.entries()) {
    let unlinked = false
    const rowVersions = (sent[i] ?? []).map(({ record, newest, hash }) => {
      if (!repeated.has(hash)) {
        first.push(newest)
        updateLease(store, newest, null)
        return newest
      }
      const name = byteString(newest.key)
      const before = repeatedKeys.get(name) ?? null
      const next = before === null ? newest : { ...newest, older: olderAfter(store, before) }
      // Versions restored from an etcd file have no links.
      unlinked ||= before !== null && record.prev === null
      repeatedKeys.set(name, next)
      updateLease(store, newest, before)
      return next
    })
    const last = rowVersions.at(-1)
    if (last === undefined && row.entries === null) continue
    store.history.add(row.rev, {
      // Use 0 if the last version belongs to an earlier revision. Otherwise, the row would appear
      // to contain versions of its own revision.
      sub: last?.rev === row.rev ? last.sub : 0,
      idx: row.idx,
      entries: row.entries,
      versions: last === undefined ? null : unlinked ? encodeLinked(rowVersions) : row.versions,
    })
  }
  writeNewest(
    sql,
    [...first, ...repeatedKeys.values()].sort((a, b) => compareBytes(a.key, b.key)),
  )
}

/** Reads the current rows for keys that may have appeared earlier in the snapshot. */
function readRepeatedKeys(
  { sql }: StoreState,
  sent: readonly ReceivedVersion[],
  repeated: ReadonlySet<number>,
): Map<string, NewestVersion> {
  const keys = new Map<string, Uint8Array>()
  for (const { newest, hash } of sent)
    if (repeated.has(hash)) keys.set(byteString(newest.key), newest.key)
  return new Map(readKeys(sql, [...keys.values()]).map((found) => [byteString(found.key), found]))
}

function olderAfter(
  { floor }: StoreState,
  { rev, sub, version, older }: NewestVersion,
): NewestVersion['older'] {
  return pushVersion({ rev, sub, deleted: version === 0 }, older, floor)
}

/** Moves the key from its previous lease to its new one. */
function updateLease(
  { sql }: StoreState,
  { key, lease }: NewestVersion,
  before: NewestVersion | null,
): void {
  const oldLease = before?.lease ?? NO_LEASE
  if (oldLease === lease) return
  if (oldLease !== NO_LEASE) detach(sql, oldLease, key)
  if (lease !== NO_LEASE) attach(sql, lease, key)
}

/** Re-encodes a row with links to the older versions. */
function encodeLinked(versions: readonly NewestVersion[]): Uint8Array {
  const writer = new RecordWriter()
  for (const version of versions) writer.add(version, linksOf(version.older))
  return writer.take()
}
