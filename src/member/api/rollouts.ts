/**
 * Counts the outcomes of requests during guarded rollouts. The counts are only in memory: losing
 * them delays a rollout, but cannot make it pass. See docs/internals/rollouts.md.
 */
import { EMPTY } from '../../base/bytes.ts'
import { FairRateLimit } from '../../base/fair-rate-limit.ts'
import { hexOf } from '../../base/hex.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import { accountOf } from '../../etcd/call-owner.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import {
  MAX_CANDIDATE_KEY_BYTES,
  MAX_COUNTED_ROLLOUTS,
  MAX_REPORTS_PER_SECOND,
  MAX_ROLLOUT_STAGES,
} from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { Replica } from '../replica/replica.ts'
import type { Reply } from '../turn/reply.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'

type Counts = Record<keyof Messages['StageOutcomes'], number>

export class RolloutCalls {
  readonly #replica: Replica
  readonly #context: HandlerContext
  readonly #rateLimit: FairRateLimit
  /** The counts of each stage, by rollout. The most recently used comes last. */
  readonly #rollouts = new Map<string, Counts[]>()

  constructor(replica: Replica, clock: Clock, context: HandlerContext) {
    this.#replica = replica
    this.#context = context
    this.#rateLimit = new FairRateLimit(clock, MAX_REPORTS_PER_SECOND)
  }

  handle(call: IncomingCall, method: MethodOf<'rollout'>, body: Uint8Array, reply: Reply): void {
    // Both requests start with the same fields.
    const { key, createRevision, stage, trial, failed } = decode('ReportOutcomeRequest', body)
    this.#replica.access.requireRange(call, key, EMPTY)
    if (key.length > MAX_CANDIDATE_KEY_BYTES || stage >= MAX_ROLLOUT_STAGES)
      throw new EtcdError(
        Code.InvalidArgument,
        `quorate: a rollout can have up to ${MAX_ROLLOUT_STAGES} stages, and its key up to ${MAX_CANDIDATE_KEY_BYTES} bytes`,
      )
    const id = `${hexOf(key)} ${createRevision}`
    const stages = this.#rollouts.get(id) ?? []
    if (method === quorate.member.Method.GET_OUTCOMES)
      reply({ body: encode('GetOutcomesResponse', { header: this.#context.header(), stages }) })
    else {
      if (!this.#rateLimit.tryTake(accountOf(call).principal)) throw Errors.tooManyRequests()
      while (stages.length <= stage)
        stages.push({
          trialSuccesses: 0,
          trialFailures: 0,
          controlSuccesses: 0,
          controlFailures: 0,
        })
      const counts = stages[stage] as Counts
      counts[`${trial ? 'trial' : 'control'}${failed ? 'Failures' : 'Successes'}`]++
      reply({})
    }
    this.#rollouts.delete(id)
    if (stages.length > 0) this.#rollouts.set(id, stages)
    const [oldest = ''] = this.#rollouts.keys()
    if (this.#rollouts.size > MAX_COUNTED_ROLLOUTS) this.#rollouts.delete(oldest)
  }
}
