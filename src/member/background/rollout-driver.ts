/**
 * Counts the reports that reach this member, and proposes what the verdict decides. Every voter
 * runs one. See docs/internals/rollouts.md.
 */
import { ANONYMOUS_PRINCIPAL } from '../../auth/index.ts'
import { userAccount } from '../../base/accounts.ts'
import { concat } from '../../base/bytes.ts'
import type { Membership } from '../../cluster/membership.ts'
import { encode } from '../../etcd/codec.ts'
import { FRESHNESS_CHECK_MS, MAX_TALLY_BYTES, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { Result, type Store } from '../../mvcc/index.ts'
import type { Ports, Reservation } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { ConfState } from '../../raft/index.ts'
import { type Decision, decide, type Figures, type Report, Tally } from '../../rollout/index.ts'
import type { MemberId } from '../../types.ts'
import { putsOf, type Schemas } from '../access/schemas.ts'
import type { Flags } from '../apply/flags.ts'
import type { Rollouts } from '../apply/rollouts.ts'
import { promotionOf, type Running } from '../apply/running-rollout.ts'
import type { Freshness } from '../peer/freshness.ts'
import { internalWrite, type PendingWrites } from '../proposal/pending-writes.ts'
import { loadRolloutRow, saveRolloutRow } from '../storage/member-table.ts'
import type { Deadlines } from '../turn/deadlines.ts'

const { Method, RolloutStep } = quorate.member
const { Action } = RolloutStep

/** The shortest interval between two verdicts on new reports, in milliseconds. */
const JUDGE_MS = 250
/** How long new counts stay only in memory. It is below the idle time before hibernation. */
const SAVE_MS = 5000
/** How much later a voter acts for each voter before it, unless reports keep arriving. */
const STAGGER_MS = 30_000
/** The first delay after a proposal has failed. It doubles each time. */
const FIRST_RETRY_MS = 1000
/** The longest delay until the next alarm, which still fires if the rollout ends before it. */
const MAX_DELAY_MS = 3_600_000
const NEVER = Number.POSITIVE_INFINITY

export interface RolloutDriverHost {
  readonly identity: { readonly id: MemberId; readonly clusterName: string }
  readonly store: Store
  readonly flags: Pick<Flags, 'checkAlarms'>
  readonly freshness: Pick<Freshness, 'ping'>
  readonly rollouts: Rollouts
  readonly schemas: Schemas
  readonly writes: PendingWrites
  readonly deadlines: Deadlines
  readonly quota: { readonly isFull: boolean }
  readonly membership: Membership
  readonly conf: ConfState
  runTurnSoon(): void
}

type Status = Figures & { readonly reason: string }

/** This member's work on one step of a rollout. Times are in milliseconds since the epoch. */
interface Step {
  readonly rollout: Running
  readonly memory: Reservation
  /** Null until there are counts, and memory for them. */
  tally: Tally | null
  judgedAt: number
  /** When the verdict is due without further reports. */
  dueAt: number
  /** When the counts are due to be saved. */
  saveAt: number
  isProposing: boolean
  retryMs: number
  status?: { readonly at: number; readonly value: Status }
}

export class RolloutDriver {
  readonly #host: RolloutDriverHost
  readonly #ports: Pick<Ports, 'sql' | 'clock' | 'random' | 'memory'>
  readonly #steps = new Map<Running, Step>()
  /** The state that the due times are based on. */
  #seen: readonly unknown[] = []
  /** When this member last pinged the voters before it, and whether one has responded. */
  #ping = { at: Number.NEGATIVE_INFINITY, isAnyUp: false }

  constructor(host: RolloutDriverHost, ports: Pick<Ports, 'sql' | 'clock' | 'random' | 'memory'>) {
    this.#host = host
    this.#ports = ports
  }

  /** Counts a report. Returns false if there is no memory for the counts. */
  add(rollout: Running, report: Report): boolean {
    const step = this.#stepOf(rollout)
    if (!step.memory.tryResize(MAX_TALLY_BYTES)) return false
    const now = this.#ports.clock.now()
    step.tally = this.#tallyOf(step)
    step.tally.add(report, now)
    delete step.status
    step.saveAt = Math.min(step.saveAt, now + SAVE_MS)
    if (Math.abs(now - step.judgedAt) >= JUDGE_MS) step.dueAt = now
    return true
  }

  hasReports(rollout: Running): boolean {
    return !this.#tallyOf(this.#stepOf(rollout)).isEmpty
  }

  /** Returns the current figures, and what the rollout is waiting for. */
  status(rollout: Running): Status {
    const step = this.#stepOf(rollout)
    const now = this.#ports.clock.now()
    // Any reader may poll, so a poll must not cost a verdict.
    if (step.status && Math.abs(now - step.status.at) < JUDGE_MS) return step.status.value
    const tally = this.#tallyOf(step)
    const decision = decide(rollout.plan, rollout.position, tally, now)
    const reason = decision.kind === 'wait' ? decision.reason : 'The next step is being recorded.'
    step.status = { at: now, value: { ...tally.figures, reason } }
    return step.status.value
  }

  /** Encodes an entry for a rollout, with this member's figures. */
  encodeStep(rollout: Running, step: quorate.member.IRolloutStep): Uint8Array {
    const { id, start } = rollout
    const tally = this.#tallyOf(this.#stepOf(rollout))
    const figures = tally.isEmpty ? null : encode('Rollout', tally.figures)
    const schemaRevision = this.#host.rollouts.schemaRevision(start.prefix)
    return RolloutStep.encode({
      prefix: start.prefix,
      id,
      figures,
      schemaRevision,
      ...step,
    }).finish()
  }

  /** Runs at the end of each turn, including an alarm's. */
  endTurn(now: number): void {
    const { rollouts, store, conf, deadlines } = this.#host
    if ((rollouts.all.length === 0 && this.#steps.size === 0) || store.restoring) return
    const state = [rollouts.all, store.auth.revision, conf]
    const hasChanged = state.some((part, i) => part !== this.#seen[i])
    this.#seen = state
    for (const [rollout, { memory }] of this.#steps) {
      if (rollouts.all.includes(rollout)) continue
      memory.release()
      this.#steps.delete(rollout)
    }
    let next = NEVER
    for (const rollout of rollouts.all) {
      const step = this.#stepOf(rollout)
      const isSaveDue = now >= step.saveAt
      if (isSaveDue) this.#save(step)
      if (hasChanged || isSaveDue || now >= step.dueAt) this.#judge(step, now)
      next = Math.min(next, step.dueAt, step.saveAt)
    }
    deadlines.set('rollouts', next === NEVER ? null : next)
  }

  stop(): void {
    for (const { memory } of this.#steps.values()) memory.release()
  }

  #stepOf(rollout: Running): Step {
    const step = this.#steps.get(rollout) ?? {
      rollout,
      memory: this.#ports.memory.open(userAccount(this.#host.identity.clusterName, rollout.user)),
      ...{ tally: null, judgedAt: 0, dueAt: 0, saveAt: NEVER, isProposing: false, retryMs: 0 },
    }
    this.#steps.set(rollout, step)
    return step
  }

  /** Returns the counts. The row starts with the number of the step that they belong to. */
  #tallyOf(step: Step): Tally {
    if (step.tally !== null) return step.tally
    const { id, keys, step: number } = step.rollout
    const row = loadRolloutRow(this.#ports.sql, 'tally', id)
    if (row === null || new DataView(row.buffer, row.byteOffset).getUint32(0) !== number)
      return new Tally(keys.length)
    const tally = new Tally(keys.length, row.subarray(4))
    if (step.memory.tryResize(MAX_TALLY_BYTES)) step.tally = tally
    return tally
  }

  #save(step: Step): void {
    step.saveAt = NEVER
    if (step.tally === null || this.#host.quota.isFull) return
    const row = concat([new Uint8Array(4), step.tally.encode()])
    new DataView(row.buffer).setUint32(0, step.rollout.step)
    saveRolloutRow(this.#ports.sql, 'tally', step.rollout.id, row)
  }

  #judge(step: Step, now: number): void {
    const { identity, membership, conf } = this.#host
    const voters = membership.members.filter(({ id }) => conf.voters.includes(id))
    const own = voters.find(({ id }) => id === identity.id)
    step.judgedAt = now
    // A restart loses the proposal, so the alarm must stay set.
    step.dueAt = own === undefined ? NEVER : now + PROPOSAL_TIMEOUT_MS
    if (own === undefined || step.isProposing) return
    const tally = this.#tallyOf(step)
    const earlier = voters.filter(({ name }) => name < own.name).map(({ id }) => id)
    const lagMs = STAGGER_MS * earlier.length
    const time = Math.max(now - lagMs, Math.min(now, tally.controlAt))
    const decision = this.#decide(step.rollout, tally, time)
    if (decision.kind === 'wait') {
      step.dueAt = now + Math.min(Math.max(decision.until + lagMs - now, JUDGE_MS), MAX_DELAY_MS)
      return
    }
    const proposeAt = decision.kind === 'abort' ? now : this.#mayAdvanceAt(earlier, now)
    if (proposeAt > now) step.dueAt = proposeAt
    else this.#propose(step, decision, now)
  }

  /**
   * Returns the earliest time at which this member could move a rollout on. While an earlier voter
   * is up, this one gets only stray reports, which may not show what that voter has found.
   */
  #mayAdvanceAt(earlier: readonly MemberId[], now: number): number {
    if (earlier.length === 0) return now
    if (now < this.#ping.at || now >= this.#ping.at + STAGGER_MS) {
      const ping = { at: now, isAnyUp: false }
      this.#ping = ping
      for (const id of earlier)
        this.#host.freshness.ping(id, () => {
          ping.isAnyUp = true
        })
    }
    return this.#ping.at + (this.#ping.isAnyUp ? STAGGER_MS : FRESHNESS_CHECK_MS)
  }

  /** Returns the verdict, unless the change could no longer be made directly. */
  #decide(rollout: Running, tally: Tally, now: number): Decision {
    const { rollouts, schemas, flags } = this.#host
    const objection = rollouts.objectionTo(rollout)
    if (objection !== null) return { kind: 'abort', reason: objection }
    const decision = decide(rollout.plan, rollout.position, tally, now)
    if (decision.kind !== 'promote') return decision
    const promotion = promotionOf(rollout.start)
    if (flags.checkAlarms(promotion) === Result.NoSpace)
      return { kind: 'abort', reason: 'The cluster has no space for the change.' }
    const error = schemas.checkPuts(putsOf(promotion), 'rollouts')
    if (error === null) return decision
    if (error.reason === 'tooManyRequests')
      return { kind: 'wait', until: now + SAVE_MS, reason: '' }
    const problem = error.message.replace('quorate: ', '')
    return { kind: 'abort', reason: `The schema no longer accepts the change: ${problem}` }
  }

  #propose(step: Step, decision: Exclude<Decision, { kind: 'wait' }>, now: number): void {
    const { rollout } = step
    const action =
      decision.kind === 'step'
        ? decision.setting
        : {
            action: decision.kind === 'promote' ? Action.PROMOTE : Action.ABORT,
            reason: decision.reason,
          }
    const method = Method.STEP_ROLLOUT
    const body = this.encodeStep(rollout, { step: rollout.step, ...action })
    // After a success, the step no longer exists.
    const reply = (): void => {
      step.isProposing = false
      step.retryMs = Math.min(Math.max(2 * step.retryMs, FIRST_RETRY_MS), MAX_DELAY_MS)
      step.dueAt = this.#ports.clock.now() + step.retryMs
    }
    const request = { kind: 'stepRollout', step: RolloutStep.decode(body) } as const
    // An entry that an alarm would reject must not use up the remaining space.
    if (this.#host.rollouts.check(request, ANONYMOUS_PRINCIPAL) !== Result.Ok) {
      reply()
      return
    }
    const write = { method, body, request, reply, deadline: now + PROPOSAL_TIMEOUT_MS }
    step.isProposing = true
    this.#host.writes.addInternal({ ...internalWrite(this.#ports.random, write), time: now })
    this.#host.runTurnSoon()
  }
}
