/** A member's part in settled writes. See docs/internals/settle.md. */

import { assertNever } from '../../base/invariant.ts'
import type { MemberInfo } from '../../cluster/membership.ts'
import { Errors } from '../../errors/index.ts'
import { encode } from '../../etcd/codec.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { settleWaitMs } from '../../etcd/settle.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { revision } from '../../types.ts'
import { departingMembers } from '../apply/settlement.ts'
import type { Engine } from '../engine/engine.ts'
import type { CallResponse, Reply } from '../turn/reply.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'

const { Method, SettleGoal, SettleStatus } = quorate.member
type SettleGoal = quorate.member.SettleGoal

export class SettleCalls {
  readonly #engine: Engine
  readonly #context: HandlerContext

  constructor(engine: Engine, context: HandlerContext) {
    this.#engine = engine
    this.#context = context
  }

  /** Handles one call within a turn. Errors are either thrown or passed to `reply`. */
  handle(call: IncomingCall, method: MethodOf<'settle'>, body: Uint8Array, reply: Reply): void {
    const { identity } = this.#engine
    switch (method) {
      case Method.SETTLE:
        reply(this.#status(decodeMessage(SettleGoal, body)))
        return
      case Method.SETTLE_POLL:
        this.#poll(call, decodeMessage(SettleGoal, body), reply)
        return
      case Method.GET_CACHE_LIFETIME:
        this.#context.read(call, true, reply, () => reply(this.lifetime()))
        return
      case Method.SET_CACHE_LIFETIME:
        this.#context.write(call, method, body, reply)
        return
      case Method.SHORTEN_SETTLE_WAIT:
        if (toU64(decodeMessage(SettleGoal, body).cluster) !== identity.cluster)
          throw Errors.clusterChanged()
        this.#context.write(call, method, body, reply)
        return
      default:
        assertNever(method)
    }
  }

  /** Replies once the goal's revision is visible or the call times out, whichever comes first. */
  #poll(call: IncomingCall, goal: SettleGoal, reply: Reply): void {
    const { store, reads, safeMode } = this.#engine
    const respond = (): void => reply(this.#status(goal))
    const wanted = revision(toNumber(goal.revision))
    if (store.revision >= wanted || safeMode.isActive) respond()
    else
      reads.addAtRevision(wanted, {
        serve: respond,
        fail: respond,
        deadline: this.#context.deadline(call),
      })
  }

  #status(goal: SettleGoal): CallResponse {
    const { store, flags, membership, identity, term } = this.#engine
    const { settlement } = flags
    // `store.revision` is the revision that reads see. It excludes a delete that is still running.
    const reached =
      !store.restoring &&
      store.revision >= toNumber(goal.revision) &&
      settlement.lifetimeVersion >= toNumber(goal.lifetimeVersion)
    // Without a flush, a later incarnation could enter safe mode while it reapplies the entries,
    // and would then serve an earlier revision.
    if (reached) store.flush()
    const status = {
      cluster: fromU64(identity.cluster),
      member: fromU64(identity.id),
      reached,
      members: membership.members.map(toAddress),
      departing: departingMembers(settlement).map(toAddress),
      waitMs: settleWaitMs(settlement.settleLifetimeMs),
      generation: membership.generation,
      index: store.appliedIndex,
      term,
      revision: store.revision,
    }
    return { body: SettleStatus.encode(status).finish() }
  }

  /** Builds the response to a call that gets or changes the lifetime. */
  lifetime(): CallResponse {
    const { cacheLifetimeMs, settleLifetimeMs, lifetimeVersion } = this.#engine.flags.settlement
    return {
      body: encode('CacheLifetimeResponse', {
        header: this.#context.header(),
        lifetimeMs: cacheLifetimeMs,
        waitMs: settleWaitMs(settleLifetimeMs),
        version: lifetimeVersion,
      }),
    }
  }
}

/** Omits the member's URLs, which may be large. */
function toAddress({ id, name, label, object, region }: MemberInfo): quorate.member.IMember {
  return { id: fromU64(id), name: label || name, object, region }
}
