import { EMPTY } from '../../base/bytes.ts'
import { attach, detach } from '../../lease/index.ts'
import type { Sql } from '../../ports.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import type { PutRequest } from '../model/types.ts'
import type { Version } from '../model/version.ts'
import type { KeyState } from '../tables/key-pages.ts'
import { afterRevision, type Versions } from '../tables/versions.ts'

/** Receives each change. */
export interface ChangeSink {
  change(version: Version): void
  /** Called when a key is created (+1) or deleted (−1). */
  countChanged(key: Uint8Array, delta: 1 | -1): void
}

interface WriterHost {
  readonly sql: Sql
  readonly versions: Versions
  /** Set when other tables have rows for entries that have not been flushed. */
  wroteRows: boolean
}

/**
 * Writes key versions and keeps the lease-to-key index consistent with them. `origin` is always the
 * encoded origin of the versions' revision (tables/origin.ts).
 */
export class VersionWriter {
  readonly #store: WriterHost

  constructor(store: WriterHost) {
    this.#store = store
  }

  /** Writes a validated put at revision `main` and sub revision `sub`. */
  put(op: PutRequest, main: Revision, sub: number, origin: Uint8Array, sink: ChangeSink): Version {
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
        ? (this.#store.versions.at(op.key, afterRevision(main), true)?.value ?? EMPTY)
        : op.value,
    }
    this.write(version, before, origin)
    if (!exists) sink.countChanged(op.key, 1)
    sink.change(version)
    return version
  }

  /** Deletes distinct live keys at revision `main`, starting at sub revision `sub`. */
  removeAll(
    keys: readonly KeyState[],
    main: Revision,
    sub: number,
    origin: Uint8Array,
    sink: ChangeSink,
  ): void {
    const deleted = this.#store.versions.remove(keys, main, sub, origin)
    for (let i = 0; i < deleted.length; i++) {
      const version = deleted[i] as Version
      this.#updateLease(version, keys[i] as KeyState)
      sink.countChanged(version.key, -1)
      sink.change(version)
    }
  }

  /** Writes the version that follows `before` and updates the key's lease. */
  write(version: Version, before: KeyState | null, origin: Uint8Array): void {
    this.#store.versions.write(version, before, origin)
    this.#updateLease(version, before)
  }

  #updateLease({ key, lease }: Version, before: KeyState | null): void {
    const oldLease = before?.lease ?? NO_LEASE
    if (oldLease === lease) return
    this.#store.wroteRows = true
    if (oldLease !== NO_LEASE) detach(this.#store.sql, oldLease, key)
    if (lease !== NO_LEASE) attach(this.#store.sql, lease, key)
  }
}
