/** Handles the status, member list, metrics, events and health check calls. */
import { textOf } from '../../base/bytes.ts'
import { assertNever } from '../../base/invariant.ts'
import { memberAddresses } from '../../cluster/membership.ts'
import { Code, Errors } from '../../errors/index.ts'
import { encode } from '../../etcd/codec.ts'
import * as convert from '../../etcd/convert.ts'
import { AlarmType, alarmTypeName } from '../../etcd/maintenance.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import type { Clock, Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { NO_MEMBER, revision } from '../../types.ts'
import { ETCD_STORAGE_VERSION, ETCD_VERSION, QUORATE_VERSION } from '../../version.ts'
import type { Engine } from '../engine/engine.ts'
import { renderMemberMetrics } from '../metrics/metrics.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'
import { toEtcdMember } from './members.ts'

const Method = quorate.member.Method

/** The reason that a member aborts with when the owner restarts it. */
export const RESTART_REASON = 'restarted through the admin API'

/** Reports whether a call in the batch asks the incarnation with this boot ID to restart. */
export function requestsRestart(batch: readonly quorate.member.ICall[], boot: bigint): boolean {
  return batch.some(
    ({ method, body }) => method === Method.RESTART && body && textOf(body) === String(boot),
  )
}

export class StatusCalls {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #sql: Pick<Sql, 'rows'>
  readonly #context: Pick<HandlerContext, 'header' | 'read'>

  constructor(
    engine: Engine,
    ports: { readonly clock: Clock; readonly sql: Pick<Sql, 'rows'> },
    context: Pick<HandlerContext, 'header' | 'read'>,
  ) {
    this.#engine = engine
    this.#clock = ports.clock
    this.#sql = ports.sql
    this.#context = context
  }

  /** Handles one call within a turn. Errors are either thrown or passed to `reply`. */
  handle(call: IncomingCall, method: MethodOf<'status'>, body: Uint8Array, reply: Reply): void {
    const { access, isLearner, membership } = this.#engine
    switch (method) {
      case Method.STATUS:
        reply({ body: this.#status() })
        return
      case Method.MEMBER_ADDRESSES:
        reply({ body: quorate.member.MemberAddresses.encode(memberAddresses(membership)).finish() })
        return
      case Method.FORMAT_STATUS:
        reply({ body: this.#formatStatus() })
        return
      case Method.RESTART:
        // `Member.calls` has already handled a request to restart this incarnation.
        reply({ body: new TextEncoder().encode(String(this.#engine.boot)) })
        return
      case Method.MEMBER_LIST:
        if (isLearner) throw Errors.learnerNotSupported()
        this.#context.read(call, convert.decodeMemberList(body), reply, () => {
          access.requireUser(call)
          reply({ body: this.#memberList() })
        })
        return
      case Method.METRICS:
        reply({ body: this.#metrics() })
        return
      case Method.EVENTS:
        reply({ body: quorate.member.Events.encode(this.#engine.events.all).finish() })
        return
      case Method.CHECK:
        this.#check(textOf(body), call, reply)
        return
      default:
        assertNever(method)
    }
  }

  #status(): Uint8Array {
    const { store, likelyLeader, term, commit, isLearner, flags, quota, safeMode } = this.#engine
    const size = quota.dataBytes
    const errors = flags.alarms.map(
      ({ member, type }) => `memberID:${member} alarm:${alarmTypeName(type)}`,
    )
    if (safeMode.isActive) errors.push(safeMode.error(true).message)
    return encode('StatusResponse', {
      header: this.#context.header(),
      version: ETCD_VERSION,
      dbSize: size,
      leader: likelyLeader,
      raftIndex: commit,
      raftTerm: term,
      raftAppliedIndex: store.appliedIndex,
      errors: likelyLeader === NO_MEMBER ? [Errors.noLeader().message, ...errors] : errors,
      // The size already excludes free pages, which SQLite reuses before the database grows.
      dbSizeInUse: size,
      isLearner,
      storageVersion: ETCD_STORAGE_VERSION,
      dbSizeQuota: quota.bytes,
      downgradeInfo: { enabled: flags.downgrade !== null, targetVersion: flags.downgrade },
    })
  }

  #formatStatus(): Uint8Array {
    const { flags, membership, safeMode } = this.#engine
    return quorate.member.FormatStatus.encode({
      format: flags.format,
      maxFormat: flags.maxFormat,
      release: QUORATE_VERSION,
      addresses: memberAddresses(membership),
      safeMode: safeMode.isActive,
    }).finish()
  }

  #metrics(): Uint8Array {
    const { rows } = this.#sql
    const size = this.#engine.quota.dataBytes
    return new TextEncoder().encode(
      renderMemberMetrics(this.#engine, { now: this.#clock.now(), size, rows }),
    )
  }

  #memberList(): Uint8Array {
    const members = this.#engine.membership.members.map(toEtcdMember)
    // etcd omits the revision from this response.
    return encode('MemberListResponse', { header: this.#context.header(revision(0)), members })
  }

  /** Runs one of the checks behind /health, /livez and /readyz. The names are etcd's. */
  #check(name: string, call: IncomingCall, reply: Reply): void {
    const engine = this.#engine
    switch (name) {
      case 'data_corruption':
        if (engine.flags.has(AlarmType.Corrupt))
          reply({ code: Code.DataLoss, message: 'alarm activated: CORRUPT' })
        else reply({})
        return
      case 'alarms': {
        const { alarms } = engine.flags
        if (alarms.length === 0) reply({})
        else {
          const message = alarms.map(({ type }) => alarmTypeName(type)).join(' ')
          const body = quorate.member.Flags.encode(engine.flags.toWire()).finish()
          reply({ code: Code.FailedPrecondition, message, body })
        }
        return
      }
      case 'non_learner':
        if (engine.isLearner) reply(errorResponse(Errors.learnerNotSupported()))
        else reply({})
        return
      case 'leader':
        if (!engine.mayHaveLeader) reply(errorResponse(Errors.noLeader()))
        else reply({})
        return
      case 'serializable_read':
      case 'linearizable_read':
        this.#context.read(call, name === 'linearizable_read', reply, () => reply({}))
        return
      default:
        reply({ code: Code.NotFound, message: `quorate: unknown health check "${name}"` })
    }
  }
}
