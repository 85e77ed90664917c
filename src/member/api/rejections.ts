/**
 * The stored values that apps have rejected. They are in a local row, and not replicated: if the
 * member is lost, so are they, until another isolate reads the value.
 */
import { textOf } from '../../base/bytes.ts'
import { bytesOfHex, hexOf } from '../../base/hex.ts'
import type { Messages } from '../../etcd/codec.ts'
import { MAX_REJECTIONS } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import { keyOf } from '../apply/running-rollout.ts'
import type { Engine } from '../engine/engine.ts'
import { loadRolloutRow, saveRolloutRow } from '../storage/member-table.ts'

type Rejection = Messages['Rejection']

interface Stored {
  /** In hex. */
  readonly prefix: string
  readonly field: string
  readonly modRevision: number
  readonly reason: string
  readonly account: string
}

/** In UTF-16 code units. */
export const MAX_FIELD_LENGTH = 128
export const MAX_REASON_LENGTH = 200

export class Rejections {
  readonly #engine: Engine
  readonly #sql: Sql
  /** Oldest first. Null until it is needed. */
  #loaded: readonly Stored[] | null = null

  constructor(engine: Engine, sql: Sql) {
    this.#engine = engine
    this.#sql = sql
  }

  /** Returns the rejections of the values that a prefix holds now. */
  list(prefix: Uint8Array): Rejection[] {
    const hex = hexOf(prefix)
    return this.#all
      .filter((stored) => stored.prefix === hex && this.#isCurrent(stored))
      .map(({ field, modRevision, reason }) => ({
        field,
        modRevision: BigInt(modRevision),
        reason,
      }))
  }

  /** Keeps the first report for a field's current value, and ignores any other. */
  add(prefix: Uint8Array, { field, modRevision, reason }: Rejection, account: string): void {
    if (field.length > MAX_FIELD_LENGTH || field.includes('/') || this.#engine.quota.isFull) return
    const added = {
      ...{ prefix: hexOf(prefix), field, modRevision: Number(modRevision), account },
      reason: reason.slice(0, MAX_REASON_LENGTH),
    }
    const isKnown = (other: Stored): boolean =>
      other.prefix === added.prefix && other.field === field && this.#isCurrent(other)
    if (!this.#isCurrent(added) || this.#all.some(isKnown)) return
    const all = [...this.#all.filter((stored) => this.#isCurrent(stored)), added]
    if (all.length > MAX_REJECTIONS) {
      const counts = all.map((a) => all.filter((b) => a.account === b.account).length)
      all.splice(counts.indexOf(Math.max(...counts)), 1)
    }
    this.#loaded = all
    saveRolloutRow(this.#sql, 'rejections', 0, new TextEncoder().encode(JSON.stringify(all)))
  }

  get #all(): readonly Stored[] {
    if (this.#loaded !== null) return this.#loaded
    const row = loadRolloutRow(this.#sql, 'rejections')
    this.#loaded = row === null ? [] : (JSON.parse(textOf(row)) as Stored[])
    return this.#loaded
  }

  /** An absent field has no value to reject, and no write would ever clear a made-up name. */
  #isCurrent({ prefix, field, modRevision }: Stored): boolean {
    if (modRevision === 0) return false
    return this.#engine.store.modRevision(keyOf(bytesOfHex(prefix), field)) === modRevision
  }
}
