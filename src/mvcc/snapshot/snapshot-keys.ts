/**
 * Transfers the keys in a full snapshot. They are sent in key order so that the receiver can write
 * its `key` table sequentially. If they were sent in history order, each key would touch a
 * different page.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob, readKeyRows, rowLimitAfter, SHORT_KEY } from '../../base/sql.ts'
import { attach } from '../../lease/index.ts'
import type { Sql } from '../../ports.ts'
import type { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { NO_LEASE } from '../../types.ts'
import { flattenOlder, NO_LINKS, NO_OLDER, unflattenOlder } from '../model/older-versions.ts'
import type { StoreState } from '../state/store-state.ts'
import { storedVersion } from '../tables/history-table.ts'
import { MAX_FULL_PAGE_ROWS, readFullPage } from '../tables/key-pages.ts'
import { decodeKeyRow, isInline, type NewestVersion, writeNewest } from '../tables/key-table.ts'
import { decodeRecords, RecordWriter, recordToVersion } from '../tables/record.ts'
import { afterRevision, isVisibleAt, type ReadPoint } from '../tables/versions.ts'
import type { SnapshotHeader } from './format.ts'

type SentKeys = quorate.storage.SnapshotKeys.$Properties

const KEYS_AFTER = `SELECT ${SHORT_KEY}, rev, sub, create_rev, version, lease, size, value, older FROM key
  WHERE key > +? ORDER BY key LIMIT +?`
/** This many keys cost as much as one history row. */
const KEYS_PER_ROW = 4

export interface KeysPage {
  readonly keys: SentKeys
  readonly bytes: number
  /** The last key visited, or null at the end. */
  readonly last: Uint8Array | null
}

/**
 * Reads a page of keys after `from`, as they were at the snapshot's revision. The page size is
 * limited by `budget`.
 */
export function readKeysPage(
  store: StoreState,
  { revision, compactRevision }: SnapshotHeader,
  from: Uint8Array,
  budget: { readonly rows: number; readonly bytes: number },
): KeysPage {
  const limit = rowLimitAfter(
    from,
    Math.min(MAX_FULL_PAGE_ROWS, Math.ceil(budget.rows * KEYS_PER_ROW)),
  )
  const { page, ended } = readKeysAfter(store.sql, from, limit)
  const resolve = asOf(store, page, afterRevision(revision))
  const writer = new RecordWriter()
  const sizes: number[] = []
  const older: quorate.storage.OlderVersions.$Properties[] = []
  let visited = 0
  let read = 0
  for (const current of page) {
    if (Math.max(writer.length, read) >= budget.bytes) break
    visited++
    const newest = resolve(current)
    read += current.key.length + (newest?.value.length ?? 0)
    // Compaction removes tombstones and their keys, except at the compaction revision itself.
    const isCompacted = newest?.version === 0 && newest.rev < compactRevision
    if (newest === null || isCompacted) continue
    writer.add(isInline(newest) ? newest : { ...newest, value: EMPTY }, NO_LINKS)
    sizes.push(newest.size)
    older.push({ positions: flattenOlder(newest.older) })
  }
  const isEnd = visited === page.length && ended
  const bytes = writer.length
  return {
    keys: { versions: writer.take(), sizes, older },
    bytes,
    last: isEnd ? null : (page[visited - 1]?.key ?? from),
  }
}

function readKeysAfter(
  sql: Sql,
  from: Uint8Array,
  limit: number,
): { readonly page: readonly NewestVersion[]; readonly ended: boolean } {
  const page = readFullPage(sql, from, limit)
  if (page !== null) return { page, ended: page.length < limit }
  const { rows, ended } = readKeyRows(sql, limit, KEYS_AFTER, from)
  return { page: rows.map((row) => decodeKeyRow(blob(row[0]), row, 1)), ended }
}

/**
 * Returns a function that maps each key to its version at `at`, or to null if it had none. Versions
 * are loaded one at a time, because an overwritten value may be large.
 */
function asOf(
  store: StoreState,
  page: readonly NewestVersion[],
  at: ReadPoint,
): (newest: NewestVersion) => NewestVersion | null {
  const changed = page.filter(({ rev, sub }) => !isVisibleAt(rev, sub, at))
  if (changed.length === 0) return (newest) => newest
  const refs = store.versions.refsAt(changed, at)
  const before = new Map(changed.map((newest, i) => [newest, refs[i] ?? null]))
  return (newest) => {
    const ref = before.get(newest)
    if (ref === undefined) return newest
    const record = ref === null ? null : storedVersion(store.sql, ref.rev, ref.sub)
    if (record === null) return null
    const version = recordToVersion(record)
    // Earlier versions are reachable through the links in the history.
    const older = record.prev === null ? NO_OLDER : [{ ...record.prev, weight: 1 }]
    return { ...version, size: version.value.length, older }
  }
}

/** Writes a page of received keys, which are in key order. */
export function importKeys(sql: Sql, { versions, sizes, older }: SentKeys): void {
  const keys = decodeRecords(versions ?? EMPTY).map((record, i): NewestVersion => {
    const refs = older?.[i]?.positions ?? []
    return {
      ...recordToVersion(record),
      size: sizes?.[i] ?? 0,
      older: refs.length === 0 ? NO_OLDER : unflattenOlder(refs.map(toNumber)),
    }
  })
  writeNewest(sql, keys)
  for (const { key, lease } of keys) if (lease !== NO_LEASE) attach(sql, lease, key)
}
