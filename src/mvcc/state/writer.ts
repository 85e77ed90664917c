import { attach, detach } from '../../lease/index.ts'
import type { Sql } from '../../ports.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import type { PutRequest } from '../model/types.ts'
import type { Version } from '../model/version.ts'
import type { KeyState } from '../tables/key-pages.ts'
import { after, type Versions } from '../tables/versions.ts'

const NOTHING = new Uint8Array(0)

/** Is told each change. */
export interface ChangeSink {
  change(version: Version): void
  /** A key appeared (+1) or went (−1). */
  live(key: Uint8Array, by: 1 | -1): void
}

interface WriterHost {
  readonly sql: Sql
  readonly versions: Versions
  /** Rows of other tables belong to entries that are not in the tables yet. */
  wroteRows: boolean
}

/** Guards that keys and the leases that hold them change together. */
export class Writer {
  readonly #store: WriterHost

  constructor(store: WriterHost) {
    this.#store = store
  }

  /** Writes one put as change `sub` of revision `main`. Its checks have passed. */
  put(op: PutRequest, main: Revision, sub: number, sink: ChangeSink): Version {
    const before = this.#store.versions.newest(op.key)
    const exists = before !== null && before.version > 0
    const version: Version = {
      key: op.key,
      rev: main,
      sub,
      createRev: exists ? before.createRev : main,
      version: exists ? before.version + 1 : 1,
      lease: op.ignoreLease ? (before?.lease ?? NO_LEASE) : op.lease,
      value: op.ignoreValue
        ? (this.#store.versions.at(op.key, after(main), true)?.value ?? NOTHING)
        : op.value,
    }
    this.write(version, before)
    if (!exists) sink.live(op.key, 1)
    sink.change(version)
    return version
  }

  /** Deletes live keys, each once, as changes of revision `main` from number `sub` on. */
  removeAll(keys: readonly KeyState[], main: Revision, sub: number, sink: ChangeSink): void {
    const deleted = this.#store.versions.remove(keys, main, sub)
    for (let i = 0; i < deleted.length; i++) {
      const version = deleted[i] as Version
      this.#hold(version, keys[i] as KeyState)
      sink.live(version.key, -1)
      sink.change(version)
    }
  }

  /** Writes any version that follows `before`, and changes which lease holds the key. */
  write(version: Version, before: KeyState | null): void {
    this.#store.versions.write(version, before)
    this.#hold(version, before)
  }

  #hold({ key, lease }: Version, before: KeyState | null): void {
    const oldLease = before?.lease ?? NO_LEASE
    if (oldLease === lease) return
    this.#store.wroteRows = true
    if (oldLease !== NO_LEASE) detach(this.#store.sql, oldLease, key)
    if (lease !== NO_LEASE) attach(this.#store.sql, lease, key)
  }
}
