/** Handles the calls of guarded rollouts. See docs/internals/rollouts.md. */
import { ANONYMOUS_PRINCIPAL, AuthResult, type Principal } from '../../auth/index.ts'
import { EMPTY } from '../../base/bytes.ts'
import { FairRateLimit } from '../../base/fair-rate-limit.ts'
import { assertNever } from '../../base/invariant.ts'
import { Errors } from '../../errors/index.ts'
import { accountOf } from '../../etcd/call-account.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { MAX_REPORTS_PER_SECOND, MAX_ROLLOUT_BYTES, MAX_ROLLOUT_FIELDS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { Outcome } from '../../rollout/index.ts'
import { throwIfDenied } from '../access/access.ts'
import { prefixEnd, startsWith } from '../access/schema-listing.ts'
import { keyOf, type Running, summaryOf } from '../apply/running-rollout.ts'
import type { Engine } from '../engine/engine.ts'
import { type Reply, replyOnError } from '../turn/reply.ts'
import type { IncomingCall as Call } from './call-meter.ts'
import type { HandlerContext } from './context.ts'
import { MAX_REASON_LENGTH, Rejections } from './rejections.ts'
import { prepareStart, requireMessage, requirePrefix } from './rollout-options.ts'
import { lastResult } from './rollout-results.ts'

const { Method, RolloutStep } = quorate.member
const { Action } = RolloutStep

/** Indexed by ReportRolloutRequest.Outcome. */
const OUTCOMES: readonly Outcome[] = [
  'started',
  'ok',
  'error',
  'clientError',
  'redirect',
  'anonymous',
]
/** A rejected stored value takes as much work as this many reports. */
const REJECTION_COST = 4

type Rollout = Messages['Rollout']

export class RolloutCalls {
  readonly #engine: Engine
  readonly #context: HandlerContext
  readonly #rateLimit: FairRateLimit
  readonly #rejections: Rejections

  constructor(engine: Engine, ports: Pick<Ports, 'clock' | 'sql'>, context: HandlerContext) {
    this.#engine = engine
    this.#context = context
    this.#rateLimit = new FairRateLimit(ports.clock, MAX_REPORTS_PER_SECOND)
    this.#rejections = new Rejections(engine, ports.sql)
  }

  handle(call: Call, method: MethodOf<'rollout'>, body: Uint8Array, reply: Reply): void {
    if (method === Method.START_ROLLOUT)
      this.#context.write(call, method, prepareStart(body), reply)
    else if (method === Method.END_ROLLOUT) this.#end(call, body, reply)
    else if (method === Method.GET_ROLLOUT) this.#get(call, body, reply)
    else if (method === Method.REPORT_ROLLOUT)
      this.#whenFresh(reply, () => reply({ body: this.#report(call, body) }))
    else assertNever(method)
  }

  /** A member that is cut off must not keep reports from one that can act on them. */
  #whenFresh(reply: Reply, serve: () => void): void {
    this.#engine.freshness.whenKnown((isFresh) =>
      replyOnError(reply, () => {
        if (!isFresh) throw Errors.catchingUp()
        this.#context.requireState()
        serve()
      }),
    )
  }

  #end(call: Call, body: Uint8Array, reply: Reply): void {
    const { rollouts, rolloutDriver, access } = this.#engine
    const { prefix, id, promote, message } = decode('EndRolloutRequest', body)
    requirePrefix(prefix)
    requireMessage(message)
    const write = (): void => {
      this.#requireReader(call, prefix)
      const rollout = rollouts.find(prefix, Number(id))
      const user = access.userName(call)
      const showsStatus = promote && rollout && rolloutDriver.hasReports(rollout)
      const reason = [
        `${promote ? 'Promoted' : 'Aborted'} by ${user || 'hand'}`,
        message ? `: ${message.replace(/\.$/, '')}.` : '.',
        showsStatus ? ` Its state was: ${rolloutDriver.status(rollout).reason}` : '',
      ].join('')
      const step = { action: promote ? Action.PROMOTE : Action.ABORT, reason }
      const entry = rollout
        ? rolloutDriver.encodeStep(rollout, step)
        : RolloutStep.encode({ prefix, id: Math.max(0, Number(id)), ...step }).finish()
      this.#context.write(call, Method.STEP_ROLLOUT, entry, reply)
    }
    // The entry has the current figures, and names the current schema.
    this.#context.read(call, true, reply, write)
  }

  #get(call: Call, body: Uint8Array, reply: Reply): void {
    const { prefix, serializable } = decode('GetRolloutRequest', body)
    requirePrefix(prefix)
    const serve = (): void => {
      const { rollouts } = this.#engine
      const principal = this.#requireReader(call, prefix)
      const mayRead = ({ field }: { readonly field: string }): boolean =>
        this.#mayRead(principal, keyOf(prefix, field), EMPTY)
      const running = rollouts.find(prefix)
      const rollout = running ? this.#describe(running) : lastResult(this.#engine.store, prefix)
      const hidden = { changes: [], hashes: [], summary: '', message: '', reason: '' }
      const response = {
        header: this.#context.header(),
        rollout: rollout && (rollout.changes.every(mayRead) ? rollout : { ...rollout, ...hidden }),
        rejections: this.#rejections.list(prefix).filter(mayRead),
      }
      reply({ body: encode('GetRolloutResponse', response) })
    }
    if (serializable) this.#whenFresh(reply, serve)
    else this.#context.read(call, true, reply, serve)
  }

  #describe(rollout: Running): Rollout {
    const { id, start, user, startedAt, plan, percent } = rollout
    const { changes, message, stages } = start
    return {
      ...{ id: BigInt(id), state: 0, changes, summary: summaryOf(start), user, message },
      ...{ startedAt: BigInt(startedAt), deadline: BigInt(plan.deadline), stages, percent },
      ...this.#engine.rolloutDriver.status(rollout),
      ...{ prefix: start.prefix, revision: 0n, hashes: [], overridden: false },
    }
  }

  #report(call: Call, body: Uint8Array): Uint8Array {
    const { access, store, rollouts, rolloutDriver } = this.#engine
    if (body.length > MAX_ROLLOUT_BYTES) throw Errors.requestTooLarge()
    const request = decode('ReportRolloutRequest', body)
    const { prefix, route, trial: isTrial } = request
    requirePrefix(prefix)
    const id = Number(request.id)
    const rollout = rollouts.find(prefix, id)
    const report = {
      ...{ user: request.user % 2 ** 32, isTrial, route, fields: request.fieldsRead % 2 ** 32 },
      durationMs: Math.min(request.durationMs, 2 ** 31),
    }
    const principal = access.identify(call) ?? ANONYMOUS_PRINCIPAL
    const permission = store.auth.checkRange(
      principal,
      keyOf(prefix, '.rollout/report'),
      EMPTY,
      'write',
    )
    // One denied reader is enough to explain why a rollout has no reports.
    if (permission !== AuthResult.Ok && rollout && !rolloutDriver.hasReports(rollout)) {
      const first = prefix.length > 0 ? prefix : Uint8Array.of(0)
      if (this.#mayRead(principal, first, prefixEnd(prefix)))
        rolloutDriver.add(rollout, { ...report, outcome: 'denied' })
    }
    throwIfDenied(permission)
    const accountName = accountOf(call).name
    if (!this.#rateLimit.tryTake(accountName)) throw Errors.tooManyRequests()
    const rejections = request.rejections.slice(0, MAX_ROLLOUT_FIELDS)
    if (id === 0) {
      this.#rateLimit.take(accountName, REJECTION_COST * rejections.length)
      for (const rejection of rejections) this.#rejections.add(prefix, rejection, accountName)
    }
    const outcome = OUTCOMES[request.outcome]
    if (rollout?.step === request.step && outcome !== undefined) {
      const [first] = rejections
      const rejection = first && `${first.field}: ${first.reason}`.slice(0, MAX_REASON_LENGTH)
      if (!rolloutDriver.add(rollout, { ...report, outcome, rejection }))
        throw Errors.tooManyRequests()
    }
    return encode('ReportRolloutResponse', {})
  }

  /** Returns the caller. Throws unless it may read some key under the prefix. */
  #requireReader(call: Call, prefix: Uint8Array): Principal {
    const { access, store } = this.#engine
    const principal = access.identify(call) ?? ANONYMOUS_PRINCIPAL
    const first = store.auth.firstReadable(principal.user, prefix)
    if (first === null || !startsWith(first, prefix)) throw Errors.permissionDenied()
    return principal
  }

  #mayRead(principal: Principal, key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return this.#engine.store.auth.checkRange(principal, key, rangeEnd, 'read') === AuthResult.Ok
  }
}
