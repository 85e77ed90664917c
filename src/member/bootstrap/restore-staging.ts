/**
 * Stages the data for a restore. The uninitialized object that will create the cluster stores the
 * uploaded file in blocks, and its store is filled from those blocks. If the restore is
 * interrupted, the object remains uninitialized. The data becomes visible only in the turn that
 * creates the cluster. An abandoned restore is deleted so that an uninitialized object costs
 * nothing.
 */

import { EMPTY } from '../../base/bytes.ts'
import { hexOf } from '../../base/hex.ts'
import { blob, firstRow, hasTable } from '../../base/sql.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import {
  APPLY_SLICE_ROWS,
  RESTORE_ABANDONED_MS,
  RESTORE_BLOCKS_REMOVED,
  RESTORE_SILENCE_MS,
} from '../../limits.ts'
import {
  decodeSnapshotHeader,
  dropTables,
  openStore,
  type SnapshotHeader,
  type Store,
} from '../../mvcc/index.ts'
import type { Ports, Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { logIndex } from '../../types.ts'
import { type CallResponse, errorResponse } from '../turn/reply.ts'

/** The number of superseded restore IDs to remember. */
const MAX_SUPERSEDED_IDS = 8

/** The index of the single log entry that represents a restored cluster's initial state. */
export const RESTORED_INDEX = logIndex(1)

/** Reports whether the object holds data from an unfinished restore. */
export function isStaged(sql: Sql): boolean {
  return hasTable(sql, 'restore')
}

/** Deletes one slice of the uploaded file. Returns true if more remains. */
export function dropBlocks(sql: Sql): boolean {
  const last = 'SELECT at FROM restore_block ORDER BY at LIMIT 1 OFFSET +?'
  const row = firstRow(sql.query(last, RESTORE_BLOCKS_REMOVED))
  if (row === null) sql.run('DELETE FROM restore_block')
  else sql.run('DELETE FROM restore_block WHERE at < +?', row[0] ?? null)
  return row !== null
}

/** The staged restore of an uninitialized object. */
export class RestoreStaging {
  readonly #ports: Ports
  readonly #turn: (fn: () => void) => void
  #store: Store | null = null
  /** When the last step arrived, on the member's clock. */
  #lastStepAt = Number.NEGATIVE_INFINITY
  #removing: (() => void)[] | null = null
  #stopped = false

  constructor(ports: Ports, turn: (fn: () => void) => void) {
    this.#ports = ports
    this.#turn = turn
  }

  get store(): Store {
    this.#store ??= openStore(this.#ports.sql)
    return this.#store
  }

  /** Whether a restore is in progress, which prevents creating another cluster here. */
  get busy(): boolean {
    return (
      this.#ports.clock.now() - this.#lastStepAt < RESTORE_SILENCE_MS && isStaged(this.#ports.sql)
    )
  }

  /** Executes one restore step. Must be called in a turn. */
  step(body: Uint8Array): CallResponse {
    this.#lastStepAt = this.#ports.clock.now()
    try {
      const step = decodeMessage(quorate.member.RestoreStep, body)
      if (step.start) return progress(this.#start(step.id))
      this.check(step.id)
      if (step.drop) return progress(dropBlocks(this.#ports.sql))
      const { sql } = this.#ports
      if (step.write !== undefined && step.write !== null) {
        sql.run(
          'INSERT OR REPLACE INTO restore_block(at, data) VALUES (?, ?)',
          toNumber(step.write),
          step.data,
        )
      } else if (step.read !== undefined && step.read !== null) {
        const row = firstRow(
          sql.query('SELECT data FROM restore_block WHERE at = +?', toNumber(step.read)),
        )
        return { body: row === null ? EMPTY : blob(row[0]) }
      } else if (step.header.length > 0)
        return progress(this.#importHeader(step.id, decodeSnapshotHeader(step.header)))
      else this.importChunk(step.chunk)
      return {}
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return errorResponse(e)
    }
  }

  /** @throws EtcdError unless the restore `id` is the one in progress */
  check(id: Uint8Array): void {
    if (this.#removing !== null || !isStaged(this.#ports.sql) || !this.#isCurrent(id)) {
      throw abandonedError()
    }
  }

  /**
   * Imports the next chunk and returns true if it was the last. Repeating the previous chunk has no
   * effect.
   */
  importChunk(chunk: Uint8Array): boolean {
    const { store } = this
    const { next, cursor } = store.chunkCursors(chunk)
    const at = store.importing?.cursor
    if (at !== undefined && next !== '' && hexOf(at) === next) return false
    if (at === undefined || hexOf(at) !== cursor)
      throw new EtcdError(Code.Aborted, 'quorate: restore chunk is out of order')
    return store.importChunk(chunk)
  }

  /**
   * Cleans up any earlier restore and records this one. Returns true if more cleanup remains.
   *
   * If this restore has already started, it continues, because the step may be a delayed duplicate.
   * A superseded restore cannot start again, because its client would assume that the blocks it
   * uploaded are still there.
   */
  #start(id: Uint8Array): boolean {
    const { sql, alarm, clock } = this.#ports
    if (this.#removing !== null) return true
    let otherIds: Uint8Array[] = []
    if (isStaged(sql)) {
      if (this.#isCurrent(id)) return false
      otherIds = [...sql.query('SELECT id FROM restore')].map(([otherId]) => blob(otherId))
      if (otherIds.some((otherId) => hexOf(otherId) === hexOf(id))) throw abandonedError()
      if (this.#removeSlice()) return true
    }
    sql.run('CREATE TABLE restore(id BLOB NOT NULL)')
    sql.run('CREATE TABLE restore_block(at INTEGER PRIMARY KEY, data BLOB NOT NULL)')
    for (const restoreId of [
      id,
      ...otherIds.filter((otherId) => otherId.length > 0).slice(-MAX_SUPERSEDED_IDS),
    ])
      sql.run('INSERT INTO restore(id) VALUES (?)', restoreId)
    alarm.set(clock.now() + RESTORE_ABANDONED_MS)
    return false
  }

  /** The ID of the staged restore. Empty while the staged data is being deleted. */
  get #id(): Uint8Array {
    const row = firstRow(this.#ports.sql.query('SELECT id FROM restore ORDER BY rowid'))
    return row === null ? EMPTY : blob(row[0])
  }

  #isCurrent(id: Uint8Array): boolean {
    return id.length > 0 && hexOf(this.#id) === hexOf(id)
  }

  #importHeader(id: Uint8Array, header: SnapshotHeader): boolean {
    const { store } = this
    if (store.importing === null || hexOf(store.importing.id) !== hexOf(id)) {
      // There is no existing data to preserve during the import.
      store.awaitSnapshot()
      store.beginImport(id, header)
    }
    return store.importing?.clearing === true && !store.importSlice(APPLY_SLICE_ROWS)
  }

  /**
   * Deletes one slice of the staged data. Returns true if more remains, and false once no trace of
   * the restore is left.
   */
  #removeSlice(): boolean {
    // Invalidate the ID before deleting anything, so that a client that is still uploading gets an
    // error.
    const id = this.#id
    if (id.length > 0) {
      this.#ports.sql.run('UPDATE restore SET id = ? WHERE id = +?', EMPTY, id)
      this.#ports.sql.run('INSERT INTO restore(id) VALUES (?)', id)
    }
    if (dropBlocks(this.#ports.sql)) return true
    if (!this.store.wipeSlice(APPLY_SLICE_ROWS)) return true
    dropTables(this.#ports.sql)
    this.#dropStaging()
    return false
  }

  #dropStaging(): void {
    this.#store = null
    for (const table of ['restore', 'restore_block'])
      this.#ports.sql.run(`DROP TABLE IF EXISTS ${table}`)
    this.#ports.alarm.clear()
  }

  /**
   * Deletes the staged data of an abandoned restore, one slice per turn, then calls `done` in a
   * turn.
   */
  remove(done: () => void): void {
    if (this.#removing !== null) {
      this.#removing.push(done)
      return
    }
    this.#removing = [done]
    const next = (): void => {
      if (!this.#stopped && isStaged(this.#ports.sql) && this.#removeSlice()) {
        this.#ports.clock.setTimer(0, () => this.#turn(next))
        return
      }
      const waiting = this.#removing ?? []
      this.#removing = null
      for (const callback of waiting) callback()
    }
    next()
  }

  /** Stops the cleanup. The object is becoming a removed member, which deletes whatever remains. */
  stop(): void {
    this.#stopped = true
  }

  /**
   * Handles the alarm of an uninitialized object. Deletes the restore if its client has
   * disappeared, and otherwise rearms the alarm.
   */
  alarm(): void {
    const { sql, alarm, clock } = this.#ports
    if (!isStaged(sql)) return
    if (clock.now() - this.#lastStepAt < RESTORE_ABANDONED_MS)
      alarm.set(clock.now() + RESTORE_ABANDONED_MS)
    else this.remove(() => {})
  }

  /**
   * Hands the store over to the cluster and drops the staging tables, in the caller's turn. Throws
   * an EtcdError if the data is incomplete.
   */
  finish(restored: quorate.member.IRestored): void {
    this.check(restored.id ?? EMPTY)
    if (
      firstRow(this.#ports.sql.query('SELECT 1 FROM restore_block LIMIT 1')) !== null ||
      !this.importChunk(restored.chunk ?? EMPTY)
    ) {
      throw new EtcdError(
        Code.FailedPrecondition,
        'quorate: cannot finish the restore: the snapshot data is incomplete',
      )
    }
    this.#dropStaging()
  }
}

function abandonedError(): EtcdError {
  const text = 'quorate: this restore was abandoned or superseded by another restore'
  return new EtcdError(Code.Aborted, text)
}

function progress(more: boolean): CallResponse {
  return { body: quorate.member.RestoreProgress.encode({ more }).finish() }
}
