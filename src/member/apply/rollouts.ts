/**
 * The running rollouts. They are replicated state outside the store: one row each, modified by log
 * entries and included in snapshots. See docs/internals/rollouts.md.
 */
import { AuthResult, type Principal, ROOT } from '../../auth/index.ts'
import { concat, EMPTY, equalBytes } from '../../base/bytes.ts'
import { decode, encode } from '../../etcd/codec.ts'
import { MAX_ROLLOUTS, MAX_ROLLOUTS_PER_USER } from '../../limits.ts'
import {
  type FollowUp,
  inSpan,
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
import { FIRST_SETTING } from '../../rollout/index.ts'
import type { LogIndex, Revision } from '../../types.ts'
import { permitsRequest } from '../access/permissions.ts'
import { prefixEnd, SCHEMA_KEYS } from '../access/schema-listing.ts'
import { putsOf } from '../access/schemas.ts'
import type { RolloutRequest } from '../storage/log-entry.ts'
import { loadRunningRollouts, saveRolloutRow } from '../storage/member-table.ts'
import type { Flags } from './flags.ts'
import {
  decodeRunning,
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

/** The end of a rollout by an entry of its own. */
export interface End {
  readonly rollout: Running
  readonly write: TxnRequest
  readonly result: PutRequest
  /** The user to record in the history. */
  readonly user: string
}

/** The rollouts that a write ends, which depend on the branches that it takes. */
interface Ends {
  readonly results: FollowUp
  /** Removes the rollouts, once the write has been applied. */
  finish(branches: readonly boolean[]): void
}

interface RolloutsHost {
  readonly store: Store
  readonly flags: Pick<Flags, 'checkAlarms'>
}

/** The running rollouts as of this member's applied index. */
export class Rollouts {
  readonly #host: RolloutsHost
  readonly #ports: Pick<Ports, 'sql' | 'host'>
  /** In the order of their IDs. Each change replaces the array. */
  #all: readonly Running[] = []

  constructor(host: RolloutsHost, ports: Pick<Ports, 'sql' | 'host'>) {
    this.#host = host
    this.#ports = ports
    this.#setAll(loadRunningRollouts(ports.sql).map(decodeRunning))
  }

  get all(): readonly Running[] {
    return this.#all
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

  /** Reports whether the starter could still make the change, with the same credentials. */
  mayPromote({ id, user, start }: Running): boolean {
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

  /** Returns the result that applying a request now would have. */
  check(request: RolloutRequest, principal: Principal): Result | AuthResult {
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
    if (!this.mayPromote(rollout)) return AuthResult.PermissionDenied
    if (toNumber(step.schemaRevision) !== this.schemaRevision(step.prefix))
      return Result.RolloutConflict
    return flags.checkAlarms(promotionOf(rollout.start)) ?? Result.Ok
  }

  /**
   * Applies one entry in the applier's transaction, and returns its result. An entry that ends a
   * rollout changes nothing yet: the applier passes its write to the store, and to `endsOf`.
   */
  apply(
    request: RolloutRequest,
    { index, principal, time }: { index: LogIndex; principal: Principal; time: number },
  ): Result | AuthResult | End {
    const result = this.check(request, principal)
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
    return {
      rollout,
      write: { ...write, message: messageOf(rollout.start, state, reason) },
      result: resultOf(rollout, state, reason, decode('Rollout', figures)),
      user: principal.user || rollout.user,
    }
  }

  /** Returns null if the write cannot end any rollout. `own` is the end that it belongs to. */
  endsOf(request: WriteRequest, user: string, own: End | null): Ends | null {
    if (this.#all.length === 0) return null
    const endsAfter = (branches: readonly boolean[]): Pick<End, 'rollout' | 'result'>[] => {
      const covered = coveredBy(request.kind === 'txn' ? leafOps(request, branches) : [request])
      return this.#all.flatMap((rollout) => {
        if (rollout === own?.rollout) return [own]
        const field = rollout.plan.fields[rollout.keys.findIndex(covered)]
        if (field === undefined) return []
        const reason = `${user || 'Someone'} changed ${field} directly.`
        return [{ rollout, result: resultOf(rollout, 'aborted', reason) }]
      })
    }
    const mayCover = coveredBy([request])
    if (own === null && !this.#all.some(({ keys }) => keys.some(mayCover))) return null
    return {
      results: (branches) => endsAfter(branches).map(({ result }) => result),
      finish: (branches) => {
        for (const { rollout } of endsAfter(branches)) this.#remove(rollout)
      },
    }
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
  }
}

/** Returns a test for whether any branch of these writes puts, deletes or restores a key. */
function coveredBy(writes: readonly (WriteRequest | RequestOp)[]): (key: Uint8Array) => boolean {
  const tests = writes.flatMap((op): ((key: Uint8Array) => boolean)[] => {
    if (op.kind === 'txn') return [coveredBy([...op.success, ...op.failure])]
    if (op.kind === 'put') return [(key) => equalBytes(key, op.key)]
    if (op.kind !== 'deleteRange' && op.kind !== 'rollback') return []
    const span = spanOf(op.key, op.rangeEnd)
    return [(key) => inSpan(key, span)]
  })
  return (key) => tests.some((covers) => covers(key))
}
