/**
 * The running rollouts. They are replicated state outside the store: one row each, modified by log
 * entries and included in snapshots. See docs/internals/rollouts.md.
 */
import { AuthResult, type Principal, ROOT } from '../../auth/index.ts'
import { compareBytes, concat, EMPTY, equalBytes } from '../../base/bytes.ts'
import { decode, encode } from '../../etcd/codec.ts'
import { MAX_ROLLOUT_FIELDS, MAX_ROLLOUTS, MAX_ROLLOUTS_PER_USER } from '../../limits.ts'
import {
  type FollowUp,
  leafOps,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  Result,
  type Store,
  spanOf,
  type TxnRequest,
  type WriteRequest,
} from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { FIRST_SETTING, type RolloutResult } from '../../rollout/index.ts'
import type { LogIndex, Revision } from '../../types.ts'
import { ROLLOUT_RULES_FORMAT } from '../../version.ts'
import { permitsRequest } from '../access/permissions.ts'
import { locate, prefixEnd, SCHEMA_KEYS } from '../access/schema-listing.ts'
import { putsOf } from '../access/schemas.ts'
import type { RolloutRequest } from '../storage/log-entry.ts'
import { loadRunningRollouts, saveRolloutRow } from '../storage/member-table.ts'
import type { Flags } from './flags.ts'
import {
  decodeRunning,
  hasHiddenWrite,
  keyOf,
  messageOf,
  promotionOf,
  type Running,
  resultOf,
  type Start,
} from './running-rollout.ts'

const { RolloutStep, RunningRollout } = quorate.member
const { Action } = RolloutStep

export const NO_WRITE: TxnRequest = { kind: 'txn', compare: [], success: [], failure: [] }

/** Looking up this many operations among the fields takes about as long as one row. */
const LOOKUPS_PER_ROW = 4

interface End {
  readonly rollout: Running
  readonly result: ReturnType<FollowUp>
}

/** A write, with its effect on the rollouts. It is computed once per entry. */
export interface PlannedWrite {
  readonly write: WriteRequest
  /** The user to record in the history. */
  readonly user: string
  /** The results of the rollouts that it ends. Unset if it cannot end any. */
  readonly results?: FollowUp
  /** Updates the rollouts, once the write has succeeded. */
  finish?(branches: readonly boolean[]): void
}

interface RolloutsHost {
  readonly store: Store
  readonly flags: Pick<Flags, 'checkAlarms' | 'format'>
}

/** The running rollouts as of this member's applied index. */
export class Rollouts {
  readonly #host: RolloutsHost
  readonly #ports: Pick<Ports, 'sql' | 'host'>
  /** In the order of their IDs. Each change replaces the array. */
  #all: readonly Running[] = []
  /** The keys of all their fields, in ascending order. */
  #keys: readonly Uint8Array[] = []
  #work = 0

  constructor(host: RolloutsHost, ports: Pick<Ports, 'sql' | 'host'>) {
    this.#host = host
    this.#ports = ports
    this.#setAll(loadRunningRollouts(ports.sql).map(decodeRunning))
  }

  get all(): readonly Running[] {
    return this.#all
  }

  /** The work that entries have caused here, in rows. It counts toward the applier's batch. */
  get work(): number {
    return this.#work
  }

  get heldBytes(): number {
    return this.#all.reduce((bytes, { row }) => bytes + row.length, 0)
  }

  /** Returns the rollout of a prefix, unless `id` is given and is not its ID. */
  find(prefix: Uint8Array, id?: number): Running | undefined {
    const rollout = this.#all.find(({ start }) => equalBytes(start.prefix, prefix))
    return id === undefined || rollout?.id === id ? rollout : undefined
  }

  /** Returns the encoded Trial for a read of exactly one prefix, or no bytes if it has none. */
  trialOf({ key, rangeEnd, revision }: RangeRequest): Uint8Array {
    if (this.#all.length === 0 || revision > 0) return EMPTY
    const rollout = this.find(key.length === 1 && key[0] === 0 ? EMPTY : key)
    if (rollout === undefined || !equalBytes(rangeEnd, prefixEnd(rollout.start.prefix)))
      return EMPTY
    const { id, step, percent, position, start } = rollout
    return encode('Trial', { id, step, percent, ...position, changes: start.changes })
  }

  schemaRevision(prefix: Uint8Array): Revision {
    return this.#host.store.modRevision(concat([SCHEMA_KEYS, prefix]))
  }

  /**
   * Returns why a rollout must be aborted, or null. Apply must not use this, because members of
   * release 0.3.0 know only the last reason.
   */
  objectionTo(rollout: Running): string | null {
    const starter = rollout.user || 'Its starter'
    if (rollout.revokedInFormat > 0) return `An API key of ${starter} was revoked.`
    if (hasHiddenWrite(rollout.start)) return 'It would also write a key that it does not show.'
    if (this.#mayPromote(rollout)) return null
    return `${starter} has lost the permission for this change, or has a new password.`
  }

  /** Reports whether the starter could still make the change, with the same credentials. */
  #mayPromote({ id, user, start, revokedInFormat }: Running): boolean {
    // In an earlier format, some members may not have recorded the revocation.
    if (revokedInFormat >= ROLLOUT_RULES_FORMAT) return false
    const { store } = this.#host
    const { enabled, revision } = store.auth
    if (enabled && (store.auth.user(user)?.since ?? id) >= id) return false
    return permitsRequest(store, { user, revision }, promotionOf(start)) === AuthResult.Ok
  }

  /** Returns the puts that a schema must accept before the request is proposed. */
  putsOf(request: RolloutRequest): PutRequest[] {
    if (request.kind === 'startRollout') return putsOf(promotionOf(request.start))
    const rollout = request.step.action === Action.PROMOTE && this.find(request.step.prefix)
    return rollout ? putsOf(promotionOf(rollout.start)) : []
  }

  /** Checks a request before it is proposed. This is stricter than apply, in every format. */
  check(request: RolloutRequest, principal: Principal): Result | AuthResult {
    const result = this.#checkEntry(request, principal)
    if (result !== Result.Ok) return result
    if (request.kind === 'startRollout') {
      // A guard on a future revision would let the promotion overwrite a later push's record.
      const { companion } = request.start
      const isEarly = companion && companion.modRevision > this.#host.store.revision
      return isEarly ? Result.RolloutConflict : result
    }
    const promoted = request.step.action === Action.PROMOTE && this.find(request.step.prefix)
    return promoted && this.objectionTo(promoted) ? AuthResult.PermissionDenied : result
  }

  #checkEntry(request: RolloutRequest, principal: Principal): Result | AuthResult {
    return request.kind === 'startRollout'
      ? this.#checkStart(request.start, principal)
      : this.#checkStep(request.step, principal)
  }

  #checkStart(start: Start, principal: Principal): Result | AuthResult {
    const { store } = this.#host
    const { prefix, changes, guarded } = start
    const promotion = promotionOf(start)
    const keys = changes.map(({ field }) => keyOf(prefix, field))
    // A guard needs read permission, because it reveals a key's revision.
    const denial = [
      permitsRequest(store, principal, promotion),
      ...(guarded ? keys : []).map((key) => store.auth.checkRange(principal, key, EMPTY, 'read')),
    ].find((result) => result !== AuthResult.Ok)
    if (denial !== undefined) return denial
    if (this.find(prefix) !== undefined) return Result.RolloutRunning
    const own = this.#all.filter(({ user }) => user === principal.user).length
    const isLimited = store.auth.enabled && !store.auth.hasRole(principal.user, ROOT)
    if (this.#all.length >= MAX_ROLLOUTS || (isLimited && own >= MAX_ROLLOUTS_PER_USER))
      return Result.TooManyRollouts
    const hasChanged = (key: Uint8Array, i: number): boolean =>
      BigInt(store.modRevision(key)) !== changes[i]?.modRevision
    if (guarded && keys.some(hasChanged)) return Result.RolloutConflict
    return this.#host.flags.checkAlarms(promotion) ?? Result.Ok
  }

  #checkStep(step: quorate.member.RolloutStep, principal: Principal): Result | AuthResult {
    const { store, flags } = this.#host
    const rollout = this.find(step.prefix, toNumber(step.id))
    if (rollout === undefined || (step.step > 0 && step.step !== rollout.step))
      return Result.RolloutNotRunning
    const isPromotion = step.action === Action.PROMOTE
    if (step.step === 0) {
      // An abort needs write permission for only one field, because writing it would abort too.
      const results = rollout.keys.map((key) =>
        store.auth.checkRange(principal, key, EMPTY, 'write'),
      )
      const denial = results.find((result) => result !== AuthResult.Ok)
      if (denial !== undefined && (isPromotion || !results.includes(AuthResult.Ok))) return denial
    }
    if (!isPromotion) return flags.checkAlarms(NO_WRITE) ?? Result.Ok
    if (!this.#mayPromote(rollout)) return AuthResult.PermissionDenied
    if (toNumber(step.schemaRevision) !== this.schemaRevision(step.prefix))
      return Result.RolloutConflict
    return flags.checkAlarms(promotionOf(rollout.start)) ?? Result.Ok
  }

  /**
   * Applies one entry in the applier's transaction, and returns its result. An entry that ends a
   * rollout changes nothing yet: the applier passes its write to the store.
   */
  apply(
    request: RolloutRequest,
    { index, principal, time }: { index: LogIndex; principal: Principal; time: number },
  ): Result | AuthResult | PlannedWrite {
    this.#work += MAX_ROLLOUT_FIELDS
    const result = this.#checkEntry(request, principal)
    if (result !== Result.Ok) return result
    if (request.kind === 'startRollout') {
      const started = { id: index, start: request.body, user: principal.user, startedAt: time }
      this.#save({ ...started, step: 1, ...FIRST_SETTING, stepStartedAt: time })
      return result
    }
    const { prefix, action, stage, trialOneIn, controlOneIn, reason, figures } = request.step
    const rollout = this.find(prefix) as Running
    if (action === Action.CONTINUE) {
      this.#save({
        ...RunningRollout.decode(rollout.row),
        ...{ step: rollout.step + 1, stage, trialOneIn, controlOneIn, stepStartedAt: time },
      })
      return result
    }
    const state = action === Action.PROMOTE ? 'promoted' : 'aborted'
    const write = action === Action.PROMOTE ? promotionOf(rollout.start) : NO_WRITE
    return this.plan(
      { ...write, message: messageOf(rollout.start, state, reason) },
      principal.user || rollout.user,
      this.#end(rollout, state, reason, decode('Rollout', figures)),
    )
  }

  /** Plans a write before it is applied. `own` is the end that it belongs to. */
  plan(write: WriteRequest, user: string, own?: End): PlannedWrite {
    if (this.#all.length === 0) return { write, user }
    if (write.kind === 'auth' && write.op.kind === 'apiKeyRevoke') {
      const { name, user: owner } = write.op
      const key = this.#host.store.auth.apiKeys().find((each) => each.name === name)
      return { write, user, finish: () => this.#markRevoked(key?.user ?? owner) }
    }
    if (own === undefined && this.#coveredBy([write]).size === 0) return { write, user }
    let ends: readonly End[] | undefined
    const endsAfter = (branches: readonly boolean[]): readonly End[] => {
      ends ??= this.#endsOf(write.kind === 'txn' ? leafOps(write, branches) : [write], user, own)
      return ends
    }
    return {
      write,
      user,
      results: (branches) => endsAfter(branches).flatMap(({ result }) => result),
      finish: (branches) => {
        for (const { rollout } of endsAfter(branches)) this.#remove(rollout)
      },
    }
  }

  #endsOf(executed: readonly (WriteRequest | RequestOp)[], user: string, own?: End): End[] {
    const covered = this.#coveredBy(executed)
    return this.#all.flatMap((rollout) => {
      if (rollout === own?.rollout) return own
      const field = rollout.plan.fields[rollout.keys.findIndex((key) => covered.has(key))]
      if (field === undefined) return []
      return this.#end(rollout, 'aborted', `${user || 'Someone'} changed ${field} directly.`)
    })
  }

  #end(rollout: Running, state: RolloutResult['state'], reason: string, figures = {}): End {
    this.#work += MAX_ROLLOUT_FIELDS
    return { rollout, result: resultOf(this.#host.flags.format, rollout, state, reason, figures) }
  }

  /** Returns the keys of the fields that any branch of these writes puts, deletes or restores. */
  #coveredBy(writes: readonly (WriteRequest | RequestOp)[]): Set<Uint8Array> {
    const keys = this.#keys
    const isCovered = new Uint8Array(keys.length)
    const visit = (op: WriteRequest | RequestOp): void => {
      this.#work += 1 / LOOKUPS_PER_ROW
      if (op.kind === 'txn') for (const nested of [...op.success, ...op.failure]) visit(nested)
      if (op.kind === 'range' || !('key' in op)) return
      const { start, end } = spanOf(op.key, 'rangeEnd' in op ? op.rangeEnd : EMPTY)
      isCovered.fill(1, locate(keys, start).index, end ? locate(keys, end).index : keys.length)
    }
    for (const op of writes) visit(op)
    return new Set(keys.filter((_, i) => isCovered[i]))
  }

  /** Any of the user's keys may have started a rollout, so the drivers then abort them all. */
  #markRevoked(user: string): void {
    for (const { row } of this.#all.filter((rollout) => rollout.user === user))
      this.#save({ ...RunningRollout.decode(row), revokedInFormat: this.#host.flags.format })
  }

  toWire(): Uint8Array[] {
    return this.#all.map(({ row }) => row)
  }

  /** Replaces the rollouts with a snapshot's. Runs in the turn that receives the last chunk. */
  restore(rows: readonly Uint8Array[]): void {
    for (const rollout of this.#all) this.#remove(rollout)
    for (const row of rows) this.#save(RunningRollout.decode(row))
  }

  #save(wire: quorate.member.IRunningRollout): void {
    // The copy keeps nothing else in memory, unlike a view of the encoder's buffer.
    const rollout = decodeRunning(new Uint8Array(RunningRollout.encode(wire).finish()))
    const { id, row, percent } = rollout
    saveRolloutRow(this.#ports.sql, 'rollout', id, row)
    this.#setAll([...this.#all.filter((other) => other.id !== id), rollout])
    this.#ports.host.log('info', 'rollout', { id, percent })
  }

  #remove({ id }: Running): void {
    saveRolloutRow(this.#ports.sql, 'rollout', id, null)
    saveRolloutRow(this.#ports.sql, 'tally', id, null)
    this.#setAll(this.#all.filter((other) => other.id !== id))
    this.#ports.host.log('info', 'rollout ended', { id })
  }

  #setAll(all: Running[]): void {
    this.#all = all.sort((a, b) => a.id - b.id)
    this.#keys = all.flatMap(({ keys }) => keys).sort(compareBytes)
  }
}
