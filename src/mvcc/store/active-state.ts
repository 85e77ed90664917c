/**
 * Manages a member's active state, and replaces it when a snapshot arrives.
 *
 * A full snapshot is written to the spare tables. The active state keeps serving reads and applying
 * entries until the last chunk arrives, so it is still intact if the sender fails. The two sets of
 * tables then swap names in one transaction, and the old state is deleted in slices.
 *
 * If the database cannot hold both states, the tables are swapped early. The old state is deleted,
 * and the member has no state until the snapshot is complete (`StoreState.restoring`).
 */
import type { Sql } from '../../ports.ts'
import { logIndex, revision } from '../../types.ts'
import { headerToState, type SnapshotHeader } from '../snapshot/format.ts'
import {
  abortImport,
  beginImport,
  type ImportState,
  importChunk,
  importSlice,
  importState,
} from '../snapshot/import.ts'
import { StoreState } from '../state/store-state.ts'
import { readImport, writeImport } from '../tables/meta.ts'
import { hasSpare, SpareSql, swapTables } from './spare-tables.ts'

const NO_SNAPSHOT_ID = new Uint8Array(16)
const NO_STATE: SnapshotHeader = {
  index: logIndex(0),
  revision: revision(1),
  compactRevision: revision(-1),
  fromRevision: revision(0),
  fromIndex: logIndex(0),
  unpurged: false,
  withKeys: false,
}

/** Tracks the active set of tables and the contents of the spare set. */
export class StateManager {
  readonly #sql: Sql
  readonly #spareSql: SpareSql
  readonly #requestWindow: number
  readonly #twoStatesBytes: number
  /** The active state, which serves reads and applies entries. */
  state: StoreState
  /** The number of states that have been active since the last restart. */
  count = 1
  /** An incoming full snapshot or a state being deleted. Null if the spare tables are unused. */
  #spare: StoreState | null = null

  /**
   * `twoStatesBytes` limits the size of the database while it holds both the old and the new state.
   */
  constructor(sql: Sql, requestWindow: number, twoStatesBytes: number) {
    this.#sql = sql
    this.#spareSql = new SpareSql(sql)
    this.#requestWindow = requestWindow
    this.#twoStatesBytes = twoStatesBytes
    this.state = new StoreState(sql, requestWindow)
    if (hasSpare(sql) && readImport(this.#spareSql) !== null) this.#spare = this.#openSpare()
  }

  #openSpare(): StoreState {
    return new StoreState(this.#spareSql, this.#requestWindow)
  }

  /** Whether the spare tables are in use. */
  get hasTwo(): boolean {
    return this.#spare !== null
  }

  /** The state that chunks are imported into. */
  get #receiver(): StoreState {
    const spare = this.#spare
    return spare === null || spare.importing?.aborting === true ? this.state : spare
  }

  /** Whether there is no active state and the old state's rows still have to be deleted. */
  get #needsCleanup(): boolean {
    return this.state.restoring && this.#receiver === this.state && this.hasTwo
  }

  get importing(): ImportState | null {
    const importing = importState(this.#receiver)
    return importing !== null && this.#needsCleanup ? { ...importing, clearing: true } : importing
  }

  begin(id: Uint8Array, header: SnapshotHeader): void {
    if (header.fromRevision === 0 && !this.state.restoring) {
      this.#spare ??= this.#openSpare()
      beginImport(this.#spare, id, header)
    } else {
      this.#abortSpare()
      beginImport(this.state, id, header)
    }
  }

  /** Drops the current state. The store has no state until a full snapshot arrives. */
  drop(): void {
    this.#abortSpare()
    beginImport(this.state, NO_SNAPSHOT_ID, NO_STATE)
  }

  /** Deletes one slice of the data in both sets of tables. Returns true when no rows remain. */
  wipeSlice(rowBudget: number): boolean {
    if (!this.state.restoring || this.state.importing?.clearing !== true) this.drop()
    return this.clearSlice(rowBudget)
  }

  /** Runs one slice of the cleanup that precedes an import. Returns true when ready for chunks. */
  clearSlice(rowBudget: number): boolean {
    return (
      (!this.#needsCleanup || this.removeSlice(rowBudget)) && importSlice(this.#receiver, rowBudget)
    )
  }

  /** Imports the next chunk. Returns true if it was the last one and the snapshot is now active. */
  importChunk(chunk: Uint8Array): boolean {
    if (this.#needsCleanup) throw new Error('the store is not ready for chunks')
    const receiver = this.#receiver
    const isLast = importChunk(receiver, chunk)
    if (receiver !== this.state && (isLast || this.#sql.size > this.#twoStatesBytes)) this.#swap()
    return isLast
  }

  /** Aborts the import. Returns true when the previous state has been restored. */
  abort(rowBudget: number): boolean {
    if (this.#receiver !== this.state) {
      this.#abortSpare()
      return this.state.importing === null
    }
    if (this.state.restoring) throw new Error('there is no previous state to roll back to')
    return abortImport(this.state, rowBudget)
  }

  /**
   * Deletes one slice of a replaced state or an aborted snapshot. Returns true when nothing
   * remains.
   */
  removeSlice(rowBudget: number): boolean {
    // A full snapshot started while an incremental one was only partly received.
    const isPartial = this.state.importing !== null && this.#receiver !== this.state
    if (isPartial && !abortImport(this.state, rowBudget)) return false
    if (this.#spare?.importing?.aborting !== true) return true
    if (!abortImport(this.#spare, rowBudget)) return false
    this.#spare = null
    return true
  }

  #abortSpare(): void {
    const importing = this.#spare?.importing ?? null
    if (importing === null) return
    importing.aborting = true
    writeImport(this.#spareSql, importing)
  }

  #swap(): void {
    const previous = this.state
    previous.end()
    swapTables(this.#sql)
    this.state = new StoreState(this.#sql, this.#requestWindow)
    this.state.takeOverFrom(previous)
    this.count++
    writeImport(this.#spareSql, {
      id: NO_SNAPSHOT_ID,
      header: headerToState(NO_STATE),
      clearing: true,
      cursor: new Uint8Array(0),
      aborting: true,
    })
    this.#spare = this.#openSpare()
  }
}
