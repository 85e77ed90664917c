/** The log entries that the rows of `history` cover: what a second try of a request must know. */
import { bytesOfHex } from '../../base/hex.ts'
import { blob, type SqlValue } from '../../ports.ts'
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

/** A log entry as a row of `history` remembers it. */
export interface EntryRecord {
  readonly index: LogIndex
  readonly requestId: Uint8Array
  readonly result: number
  readonly wrote: boolean
  /** Current revision after it. */
  readonly revision: Revision
}

/** The current revision before an entry. */
export function revisionBefore({ wrote, revision }: EntryRecord): Revision {
  return wrote ? preceding(revision) : revision
}

/**
 * `base`: the current revision before the first of them. `keys`: how many keys there are after the
 * last; null: not known.
 */
export function encodeEntries(
  base: Revision,
  entries: readonly Omit<EntryRecord, 'revision'>[],
  keys: number | null = null,
): Uint8Array {
  const count = keys === null ? {} : { keys }
  return wire.BatchEntries.encode({ format: 1, base, entries: [...entries], ...count }).finish()
}

/** How many keys there are after the entries of a row; null: not known. */
export function keysAfter(column: SqlValue | undefined): number | null {
  if (column === null || column === undefined) return null
  const { keys } = wire.BatchEntries.decode(blob(column))
  return keys === null || keys === undefined ? null : toNumber(keys)
}

/** Empty for a row without entries (NULL). */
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

/** Guards the entries that were applied and are not in a row yet. */
export class AppliedEntries {
  #base = revision(0)
  #entries: Omit<EntryRecord, 'revision'>[] = []

  /** `before`: the current revision before the entry. */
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

  get none(): boolean {
    return this.#entries.length === 0
  }

  /** All of them, encoded for a row; null: there are none. `keys` as in encodeEntries. */
  take(keys: number | null): Uint8Array | null {
    if (this.none) return null
    const encoded = encodeEntries(this.#base, this.#entries, keys)
    this.#entries = []
    return encoded
  }
}
