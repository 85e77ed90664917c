/** Checks that a read that starts after a settled write sees that write or a later one. */
import type { Entry } from '../../../packages/client/src/index.ts'
import { violated } from '../../harness/faults.ts'

export const PREFIX = 'config/'
/** The keys below this prefix are deleted together. No other key is ever deleted. */
export const BULK = `${PREFIX}bulk/`

/** The writes that had been settled at some point in time. */
export interface Settled {
  /** The revision of the last settled put of each key. */
  readonly puts: ReadonlyMap<string, bigint>
  /** The revision of the last settled delete of the keys below BULK, or 0. */
  readonly bulkDelete: bigint
}

export class SettledWrites {
  /** Pass this value to `check`, as it was when the read started. */
  current: Settled = { puts: new Map(), bulkDelete: 0n }
  /** The number of reads that started after at least one settled write. */
  checked = 0

  onPut(key: string, revision: bigint): void {
    this.current = { ...this.current, puts: new Map(this.current.puts).set(key, revision) }
  }

  onBulkDelete(revision: bigint): void {
    this.current = { ...this.current, bulkDelete: revision }
  }

  /** Checks the entries that a read of PREFIX returned. */
  check(
    reader: string,
    { puts, bulkDelete }: Settled,
    entries: ReadonlyMap<string, Pick<Entry, 'revision'>>,
  ): void {
    if (puts.size === 0 && bulkDelete === 0n) return
    this.checked++
    for (const [key, revision] of puts) {
      const found = entries.get(key)?.revision ?? 0n
      if (found < revision)
        violated(
          `${reader} read ${key} at revision ${found} after revision ${revision} had settled`,
        )
    }
    for (const [key, { revision }] of entries)
      if (revision <= bulkDelete && key.startsWith(BULK))
        violated(`${reader} read ${key} after its delete at revision ${bulkDelete} had settled`)
  }
}
