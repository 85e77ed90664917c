import { APPLY_BACKLOG_BYTES } from '../../limits.ts'
import { type Entry, EntryType } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'
import type { SqlLog } from '../storage/sql-log.ts'

/** An entry whose data is read from the log again when its turn comes. */
interface Left extends Pick<Entry, 'index' | 'type'> {
  readonly data: null
}

/**
 * Guards the committed entries that wait to be applied, in their order. While one takes long, more
 * may come behind it than the memory has room for.
 */
export class Backlog {
  readonly #log: Pick<SqlLog, 'entry'>
  #entries: (Entry | Left | undefined)[] = []
  /** Those before are applied, and forgotten. */
  #head = 0
  /** Of the data that is held. */
  #bytes = 0

  constructor(log: Pick<SqlLog, 'entry'>) {
    this.#log = log
  }

  get size(): number {
    return this.#entries.length - this.#head
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Index of the first of them; undefined: there is none. */
  get from(): LogIndex | undefined {
    return this.#entries[this.#head]?.index
  }

  /** How many of them change the membership. */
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
    this.#entries.push(held ? entry : { index, type, data: null })
  }

  /** The next entry to apply; undefined: none waits. The log must have it still. */
  first(): Entry | undefined {
    const first = this.#entries[this.#head]
    return first && this.#withData(first)
  }

  /** All that wait, in their order. */
  *entries(): Generator<Entry> {
    for (const entry of this.#entries) if (entry !== undefined) yield this.#withData(entry)
  }

  #withData(entry: Entry | Left): Entry {
    return entry.data === null ? this.#log.entry(entry.index) : entry
  }

  /** The first entry is applied. */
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

  /** Forgets the entries up to `index`. */
  skipTo(index: LogIndex): void {
    for (;;) {
      const first = this.#entries[this.#head]
      if (first === undefined || first.index > index) return
      this.shift()
    }
  }
}
