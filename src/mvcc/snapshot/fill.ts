/**
 * Writes what a full snapshot brings into tables that were empty. Most of its keys come once, and
 * nobody has to look for an older version of those; the sender's rows of history are taken as they
 * are.
 */

import { compareBytes } from '../../base/bytes.ts'
import { attach, detach } from '../../lease/index.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import type { KeyFilter } from '../model/key-filter.ts'
import { byteString } from '../model/keys.ts'
import { linksOf, NO_OLDER, pushVersion } from '../model/older-versions.ts'
import type { StoreState } from '../state/store-state.ts'
import type { RowContent } from '../tables/history-table.ts'
import { type Newest, readKeys, writeNewest } from '../tables/key-table.ts'
import { RecordWriter, recordsOf, type StoredVersion, versionOfRecord } from '../tables/record.ts'

/** A row of the sender's history. Who sends no keys does not say its `sub`. */
export interface SentRow extends RowContent {
  readonly rev: Revision
  readonly entries: Uint8Array | null
}

function hashOf(key: Uint8Array): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ (key[i] as number), 0x01000193)
  // Else the last bytes of a key would hardly move the upper bits.
  hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b)
  return hash ^ (hash >>> 13)
}

interface Sent {
  readonly record: StoredVersion
  readonly newest: Newest
  readonly hash: number
}

/** `came`: the keys of the rows before; null: any key may have come. */
export function fill(store: StoreState, rows: readonly SentRow[], came: KeyFilter | null): void {
  const { sql } = store
  /** Hashes of keys that may have come before, in these rows or in others. */
  const again = new Set<number>()
  const sent = rows.map(({ versions }) =>
    recordsOf(versions ?? new Uint8Array(0)).map((record): Sent => {
      const version = versionOfRecord(record)
      const hash = hashOf(version.key)
      if (came?.add(hash) !== false) again.add(hash)
      return { record, newest: { ...version, size: version.value.length, older: NO_OLDER }, hash }
    }),
  )
  const first: Newest[] = []
  const others = again.size === 0 ? new Map<string, Newest>() : lookUp(store, sent.flat(), again)
  for (const [i, row] of rows.entries()) {
    let unlinked = false
    const here = (sent[i] ?? []).map(({ record, newest, hash }) => {
      if (!again.has(hash)) {
        first.push(newest)
        hold(store, newest, null)
        return newest
      }
      const name = byteString(newest.key)
      const before = others.get(name) ?? null
      const next = before === null ? newest : { ...newest, older: olderOf(store, before) }
      // A restored file knows nothing of links.
      unlinked ||= before !== null && record.prev === null
      others.set(name, next)
      hold(store, newest, before)
      return next
    })
    const last = here.at(-1)
    if (last === undefined && row.entries === null) continue
    store.history.add(row.rev, {
      // The number of a version of another revision would say that the row has some of this one.
      sub: last?.rev === row.rev ? last.sub : 0,
      idx: row.idx,
      entries: row.entries,
      versions: last === undefined ? null : unlinked ? linked(here) : row.versions,
    })
  }
  writeNewest(
    sql,
    [...first, ...others.values()].sort((a, b) => compareBytes(a.key, b.key)),
  )
}

/** What the tables say of keys that may have come before. */
function lookUp(
  { sql }: StoreState,
  sent: readonly Sent[],
  again: ReadonlySet<number>,
): Map<string, Newest> {
  const keys = new Map<string, Uint8Array>()
  for (const { newest, hash } of sent)
    if (again.has(hash)) keys.set(byteString(newest.key), newest.key)
  return new Map(readKeys(sql, [...keys.values()]).map((found) => [byteString(found.key), found]))
}

function olderOf({ floor }: StoreState, { rev, sub, version, older }: Newest): Newest['older'] {
  return pushVersion({ rev, sub, deleted: version === 0 }, older, floor)
}

/** Changes which lease holds the key. */
function hold({ sql }: StoreState, { key, lease }: Newest, before: Newest | null): void {
  const held = before?.lease ?? NO_LEASE
  if (held === lease) return
  if (held !== NO_LEASE) detach(sql, held, key)
  if (lease !== NO_LEASE) attach(sql, lease, key)
}

/** The row anew, with the way to older versions. */
function linked(versions: readonly Newest[]): Uint8Array {
  const writer = new RecordWriter()
  for (const version of versions) writer.add(version, linksOf(version.older))
  return writer.take()
}
