/**
 * Records of applied log entries. They are stored in `history` rows and used to deduplicate
 * retries.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob } from '../../base/sql.ts'
import type { SqlValue } from '../../ports.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import {
  following,
  type LogIndex,
  logIndex,
  preceding,
  type Revision,
  revision,
} from '../../types.ts'
import { checkFormat } from './meta.ts'

const wire = quorate.storage

/** The record of a log entry in a `history` row. */
export interface EntryRecord {
  readonly index: LogIndex
  readonly requestId: Uint8Array
  readonly result: number
  readonly wrote: boolean
  /** The store's revision after the entry. */
  readonly revision: Revision
}

/** Returns the store's revision before an entry. */
export function revisionBefore({ wrote, revision }: EntryRecord): Revision {
  return wrote ? preceding(revision) : revision
}

/** The totals after a row's last entry, which spare a restart from counting. Null if unknown. */
interface Totals {
  readonly keys: number | null
  readonly tokens: number | null
}

/** Encodes entry records. `base` is the revision before the first entry. */
export function encodeEntries(
  base: Revision,
  entries: readonly Omit<EntryRecord, 'revision'>[],
  totals: Partial<Totals> = {},
): Uint8Array {
  return wire.BatchEntries.encode({ format: 1, base, entries: [...entries], ...totals }).finish()
}

export function totalsAfter(column: SqlValue): Totals {
  const { keys = null, tokens = null } = wire.BatchEntries.decode(blob(column ?? EMPTY))
  return {
    keys: keys === null ? null : toNumber(keys),
    tokens: tokens === null ? null : toNumber(tokens),
  }
}

/** Decodes an `entries` column. NULL yields an empty list. */
export function decodeEntries(column: SqlValue | undefined): EntryRecord[] {
  if (column === null || column === undefined) return []
  const message = wire.BatchEntries.decode(blob(column))
  checkFormat('a row of entries', message.format)
  let current = revision(toNumber(message.base))
  return message.entries.map((e) => {
    if (e.wrote) current = following(current)
    return {
      index: logIndex(toNumber(e.index)),
      requestId: e.requestId ?? EMPTY,
      result: e.result ?? 0,
      wrote: e.wrote ?? false,
      revision: current,
    }
  })
}

/** Buffers the records of applied entries until they are flushed. */
export class AppliedEntries {
  #base = revision(0)
  #entries: Omit<EntryRecord, 'revision'>[] = []

  /** `before` is the store's revision before the entry. */
  add(
    index: LogIndex,
    requestId: Uint8Array,
    result: number,
    wrote: boolean,
    before: Revision,
  ): void {
    if (this.#entries.length === 0) this.#base = before
    this.#entries.push({ index, requestId, result, wrote })
  }

  get count(): number {
    return this.#entries.length
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0
  }

  /** Removes and encodes all buffered records. Returns null if there are none. */
  take(totals?: Totals): Uint8Array | null {
    if (this.isEmpty) return null
    const encoded = encodeEntries(this.#base, this.#entries, totals)
    this.#entries = []
    return encoded
  }
}
