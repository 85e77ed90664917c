/**
 * The state of a member, and the one that takes its place. A full snapshot comes into the spare
 * tables. Until its last chunk is there, the state stays as it is: it is read, entries are applied
 * to it, and if the sender is lost for ever nothing else is. Then the two sets of tables exchange
 * their names in one transaction, and what was the state is removed, slice by slice.
 *
 * Where the database has no room for both, they exchange their names early: the old state goes, and
 * until the snapshot is whole there is none (`StoreState.restoring`).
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
import { exchangeTables, hasSpare, SpareSql } from './spare-tables.ts'

const NOBODY = new Uint8Array(16)
const NO_STATE: SnapshotHeader = {
  index: logIndex(0),
  revision: revision(1),
  compactRevision: revision(-1),
  fromRevision: revision(0),
  fromIndex: logIndex(0),
  unpurged: false,
  withKeys: false,
}

/** Guards which set of tables is the state, and what is in the other. */
export class States {
  readonly #sql: Sql
  readonly #spareSql: SpareSql
  readonly #requestWindow: number
  readonly #roomForBoth: number
  /** What is read, and what entries are applied to. */
  state: StoreState
  /** How many states there were in this life. */
  count = 1
  /** A snapshot that comes in beside the state, or what is being removed; null: nothing. */
  #spare: StoreState | null = null

  /** `roomForBoth`: how large the database may become, in bytes, while it holds two states. */
  constructor(sql: Sql, requestWindow: number, roomForBoth: number) {
    this.#sql = sql
    this.#spareSql = new SpareSql(sql)
    this.#requestWindow = requestWindow
    this.#roomForBoth = roomForBoth
    this.state = new StoreState(sql, requestWindow)
    if (hasSpare(sql) && readImport(this.#spareSql) !== null) this.#spare = this.#openSpare()
  }

  #openSpare(): StoreState {
    return new StoreState(this.#spareSql, this.#requestWindow)
  }

  /** The database holds more than one state. */
  get hasTwo(): boolean {
    return this.#spare !== null
  }

  /** The state that takes the chunks. */
  get #receiver(): StoreState {
    const spare = this.#spare
    return spare === null || spare.importing?.aborting === true ? this.state : spare
  }

  /** There is no state, and the rows of an older one are still in the way. */
  get #isFull(): boolean {
    return this.state.restoring && this.#receiver === this.state && this.hasTwo
  }

  get importing(): ImportState | null {
    const importing = importState(this.#receiver)
    return importing !== null && this.#isFull ? { ...importing, clearing: true } : importing
  }

  begin(id: Uint8Array, header: SnapshotHeader): void {
    if (header.fromRevision === 0 && !this.state.restoring) {
      this.#spare ??= this.#openSpare()
      beginImport(this.#spare, id, header)
    } else {
      this.#giveUpSpare()
      beginImport(this.state, id, header)
    }
  }

  /** Drops the state: there is none until a full snapshot has come. */
  drop(): void {
    this.#giveUpSpare()
    beginImport(this.state, NOBODY, NO_STATE)
  }

  /** Removes one slice of everything, in both sets of tables. True: no row is left. */
  wipeSlice(rowBudget: number): boolean {
    if (!this.state.restoring || this.state.importing?.clearing !== true) this.drop()
    return this.clearSlice(rowBudget)
  }

  /** Does one slice of what has to be removed before chunks can come. True: ready for them. */
  clearSlice(rowBudget: number): boolean {
    return (!this.#isFull || this.removeSlice(rowBudget)) && importSlice(this.#receiver, rowBudget)
  }

  /** Takes the next chunk. True: it was the last, and the state is the snapshot's. */
  take(chunk: Uint8Array): boolean {
    if (this.#isFull) throw new Error('the store is not ready for chunks')
    const receiver = this.#receiver
    const isLast = importChunk(receiver, chunk)
    if (receiver !== this.state && (isLast || this.#sql.size > this.#roomForBoth)) this.#exchange()
    return isLast
  }

  /** Gives the snapshot up. True: the state is as it was. */
  abort(rowBudget: number): boolean {
    if (this.#receiver !== this.state) {
      this.#giveUpSpare()
      return this.state.importing === null
    }
    if (this.state.restoring) throw new Error('there is no state to go back to')
    return abortImport(this.state, rowBudget)
  }

  /**
   * Removes one slice of what nobody needs: of a state that was replaced, or of a snapshot that was
   * given up. True: nothing is left.
   */
  removeSlice(rowBudget: number): boolean {
    // An incremental snapshot was half received when a full one began.
    const half = this.state.importing !== null && this.#receiver !== this.state
    if (half && !abortImport(this.state, rowBudget)) return false
    if (this.#spare?.importing?.aborting !== true) return true
    if (!abortImport(this.#spare, rowBudget)) return false
    this.#spare = null
    return true
  }

  #giveUpSpare(): void {
    const importing = this.#spare?.importing ?? null
    if (importing === null) return
    importing.aborting = true
    writeImport(this.#spareSql, importing)
  }

  #exchange(): void {
    const before = this.state
    before.end()
    exchangeTables(this.#sql)
    this.state = new StoreState(this.#sql, this.#requestWindow)
    this.state.follow(before)
    this.count++
    writeImport(this.#spareSql, {
      id: NOBODY,
      header: headerToState(NO_STATE),
      clearing: true,
      cursor: new Uint8Array(0),
      aborting: true,
    })
    this.#spare = this.#openSpare()
  }
}
