import { APPLY_BACKLOG_BYTES } from '../../limits.ts'
import { type Entry, EntryType } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'
import type { LeaseChange } from '../storage/log-entry.ts'
import type { SqlLog } from '../storage/sql-log.ts'

/** A grant or revocation, and the index of its entry. */
export type LoggedLeaseChange = LeaseChange & { readonly index: LogIndex }

/** A placeholder for an entry whose data is read back from the log when it is needed. */
interface EntryStub extends Pick<Entry, 'index' | 'type'> {
  readonly data: null
  readonly leaseChange: LoggedLeaseChange | null
}

/**
 * The queue of committed entries that have not been applied yet. Its memory is bounded, because any
 * number of entries can pile up behind a slow one.
 */
export class Backlog {
  readonly #log: Pick<SqlLog, 'entry'>
  readonly #leaseChangeOf: (entry: Entry) => LoggedLeaseChange | null
  #entries: (Entry | EntryStub | undefined)[] = []
  /** The position of the first unapplied entry in `#entries`. */
  #head = 0
  /** The total size of the entry data in memory. */
  #bytes = 0

  constructor(
    log: Pick<SqlLog, 'entry'>,
    leaseChangeOf: (entry: Entry) => LoggedLeaseChange | null,
  ) {
    this.#leaseChangeOf = leaseChangeOf
    this.#log = log
  }

  get size(): number {
    return this.#entries.length - this.#head
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The index of the first queued entry, or undefined if the queue is empty. */
  get firstIndex(): LogIndex | undefined {
    return this.#entries[this.#head]?.index
  }

  /** The number of queued membership changes. */
  get confChanges(): number {
    let count = 0
    for (let i = this.#head; i < this.#entries.length; i++)
      if (this.#entries[i]?.type === EntryType.ConfChange) count++
    return count
  }

  push(entry: Entry): void {
    const { index, type, data } = entry
    const held = this.#bytes + data.length <= APPLY_BACKLOG_BYTES
    if (held) this.#bytes += data.length
    this.#entries.push(
      held ? entry : { index, type, data: null, leaseChange: this.#leaseChangeOf(entry) },
    )
  }

  /**
   * Returns the next entry to apply, or undefined if there is none. The log must still contain it.
   */
  first(): Entry | undefined {
    const first = this.#entries[this.#head]
    return first?.data === null ? this.#log.entry(first.index) : first
  }

  /** Yields the queued grants and revocations after the index `after`, without reading the log. */
  *leaseChanges(after: LogIndex): Generator<LoggedLeaseChange> {
    const skipped = Math.max(0, after + 1 - (this.firstIndex ?? 0))
    for (const entry of this.#entries.slice(this.#head + skipped)) {
      const change = entry && (entry.data === null ? entry.leaseChange : this.#leaseChangeOf(entry))
      if (change) yield change
    }
  }

  /** Removes the first entry after it has been applied. */
  shift(): void {
    this.#bytes -= this.#entries[this.#head]?.data?.length ?? 0
    this.#entries[this.#head++] = undefined
    if (this.#head === this.#entries.length) {
      this.#entries = []
      this.#head = 0
    } else if (this.#head > 4096) {
      this.#entries = this.#entries.slice(this.#head)
      this.#head = 0
    }
  }

  /** Removes the entries up to `index`. */
  skipTo(index: LogIndex): void {
    for (;;) {
      const first = this.#entries[this.#head]
      if (first === undefined || first.index > index) return
      this.shift()
    }
  }
}
