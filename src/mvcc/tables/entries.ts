/**
 * Records of applied log entries. They are stored in `history` rows and used to deduplicate
 * retries.
 */
import { bytesOfHex } from '../../base/hex.ts'
import { blob } from '../../base/sql.ts'
import type { SqlValue } from '../../ports.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import {
  following,
  type LogIndex,
  logIndex,
  preceding,
  type RequestId,
  type Revision,
  revision,
} from '../../types.ts'
import { checkFormat } from './meta.ts'

const wire = quorate.storage
const NO_ID = new Uint8Array(0)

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

/**
 * Encodes entry records. `base` is the revision before the first entry. `keys` is the key count
 * after the last entry, or null if unknown.
 */
export function encodeEntries(
  base: Revision,
  entries: readonly Omit<EntryRecord, 'revision'>[],
  keys: number | null = null,
): Uint8Array {
  const count = keys === null ? {} : { keys }
  return wire.BatchEntries.encode({ format: 1, base, entries: [...entries], ...count }).finish()
}

/** Returns the key count after a row's entries, or null if unknown. */
export function keysAfter(column: SqlValue | undefined): number | null {
  if (column === null || column === undefined) return null
  const { keys } = wire.BatchEntries.decode(blob(column))
  return keys === null || keys === undefined ? null : toNumber(keys)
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
      requestId: e.requestId ?? NO_ID,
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
    requestId: RequestId | null,
    result: number,
    wrote: boolean,
    before: Revision,
  ): void {
    if (this.#entries.length === 0) this.#base = before
    this.#entries.push({
      index,
      requestId: requestId === null ? NO_ID : bytesOfHex(requestId),
      result,
      wrote,
    })
  }

  get count(): number {
    return this.#entries.length
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0
  }

  /**
   * Removes and encodes all buffered records. Returns null if there are none. See `encodeEntries`
   * for `keys`.
   */
  take(keys: number | null): Uint8Array | null {
    if (this.isEmpty) return null
    const encoded = encodeEntries(this.#base, this.#entries, keys)
    this.#entries = []
    return encoded
  }
}
