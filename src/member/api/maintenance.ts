/**
 * Handles the Maintenance calls for alarms, upgrades, downgrades, leader transfer, hashing and
 * defragmentation.
 */

import { EMPTY } from '../../base/bytes.ts'
import { assertNever, invariant } from '../../base/invariant.ts'
import { Errors } from '../../errors/index.ts'
import { decode, encode } from '../../etcd/codec.ts'
import {
  AlarmAction,
  AlarmType,
  type ClusterAlarm,
  DowngradeAction,
  decodeAlarm,
  decodeDowngrade,
} from '../../etcd/maintenance.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { MAX_ALARMS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { decodeMessage } from '../../proto/wire.ts'
import { memberId, revision } from '../../types.ts'
import { ETCD_CLUSTER_VERSION } from '../../version.ts'
import { FlagsResult } from '../apply/flags.ts'
import type { Engine } from '../engine/engine.ts'
import type { EntryRequest } from '../storage/log-entry.ts'
import { type CallResponse, errorResponse, type Reply } from '../turn/reply.ts'
import type { HandlerContext } from './context.ts'

const Method = quorate.member.Method
type Call = quorate.member.ICall

export class Maintenance {
  readonly #engine: Engine
  readonly #context: HandlerContext

  constructor(engine: Engine, context: HandlerContext) {
    this.#engine = engine
    this.#context = context
  }

  /** Handles one call within a turn. */
  handle(call: Call, method: MethodOf<'maintenance'>, reply: Reply): void {
    const body = call.body ?? EMPTY
    switch (method) {
      case Method.ALARM:
        this.#alarm(call, body, reply)
        return
      case Method.DOWNGRADE:
        this.#downgrade(call, body, reply)
        return
      case Method.RAISE_FORMAT: {
        const { format } = decodeMessage(quorate.member.FormatChange, body)
        this.#engine.format.raise(format, this.#context.deadline(call), reply)
        return
      }
      case Method.DEFRAGMENT:
        this.#defragment(reply)
        return
      case Method.HASH:
        this.#hash(reply)
        return
      case Method.MOVE_LEADER:
        this.#engine.transfers.add({
          to: memberId(decode('MoveLeaderRequest', body).targetID),
          done: () => reply({}),
          fail: (e) => reply(errorResponse(e)),
          deadline: this.#context.deadline(call),
        })
        return
      default:
        assertNever(method)
    }
  }

  /** Builds the response to an applied change of the flags. */
  buildResponse(request: EntryRequest, result: number): CallResponse {
    if (request.kind === 'raiseFormat') return {}
    if (request.kind === 'downgrade') return this.#downgradeResponse()
    invariant(request.kind === 'alarm', 'expected an alarm or downgrade request')
    const alarms: ClusterAlarm[] =
      result === FlagsResult.Done ? [{ member: request.member, type: request.alarm }] : []
    return this.#alarmResponse(alarms)
  }

  #alarmResponse(list: readonly ClusterAlarm[]): CallResponse {
    const alarms = list.map(({ member, type }) => ({ memberID: member, alarm: type }))
    return { body: encode('AlarmResponse', { header: this.#context.header(), alarms }) }
  }

  #downgradeResponse(): CallResponse {
    const header = this.#context.header()
    return { body: encode('DowngradeResponse', { header, version: CLUSTER_VERSION }) }
  }

  #alarm(call: Call, body: Uint8Array, reply: Reply): void {
    const { action, alarm } = decodeAlarm(body)
    const { access } = this.#engine
    if (action === AlarmAction.Get) access.requireUser(call)
    else access.requireRoot(call)
    if (action === AlarmAction.Activate && this.#engine.flags.alarms.length >= MAX_ALARMS)
      throw Errors.etcdTooManyRequests()
    if (action === AlarmAction.Activate || action === AlarmAction.Deactivate) {
      this.#context.write(call, Method.ALARM, body, reply)
      return
    }
    this.#context.read(call, true, reply, () => {
      const { alarms } = this.#engine.flags
      const matching =
        action !== AlarmAction.Get
          ? []
          : alarms.filter((a) => alarm === AlarmType.None || a.type === alarm)
      reply(this.#alarmResponse(matching))
    })
  }

  /**
   * Quorate implements only one etcd version, so it rejects a request to start a downgrade. A
   * snapshot from etcd may contain a downgrade in progress, which can be canceled.
   */
  #downgrade(call: Call, body: Uint8Array, reply: Reply): void {
    const { action, version } = decodeDowngrade(body)
    if (
      action !== DowngradeAction.Validate &&
      action !== DowngradeAction.Enable &&
      action !== DowngradeAction.Cancel
    )
      throw Errors.unknownMethod()
    const target = action === DowngradeAction.Cancel ? '' : parseTargetVersion(version)
    this.#context.read(call, true, reply, () => {
      const isDowngrading = this.#engine.flags.downgrade !== null
      const response = this.#downgradeResponse()
      if (action === DowngradeAction.Cancel) {
        if (isDowngrading) this.#context.write(call, Method.DOWNGRADE, body, reply)
        else reply(response)
        return
      }
      if (target !== LOWER_VERSION) throw Errors.invalidDowngradeTarget()
      if (isDowngrading) throw Errors.downgradeInProcess()
      if (action === DowngradeAction.Enable) throw Errors.downgradeUnsupported()
      reply(response)
    })
  }

  /**
   * SQLite in a Durable Object reuses free pages, excludes them from its size, and cannot be
   * vacuumed. Defragmenting therefore only waits for physical compaction to finish.
   */
  #defragment(reply: Reply): void {
    this.#context.requireState()
    const { store, physical } = this.#engine
    physical.wait({
      revision: store.compactRevision,
      done: () => reply({}),
      working: reply.working,
    })
  }

  /**
   * etcd hashes its database file, which differs between members. We hash all data at the current
   * revision instead.
   */
  #hash(reply: Reply): void {
    this.#context.requireState()
    this.#engine.hashes.enqueue(revision(0), {
      done: ({ hash, headerRevision }) => {
        const header = { ...this.#context.header(), revision: headerRevision }
        reply({ body: encode('HashResponse', { header, hash: hash >>> 0 }) })
      },
      fail: (error) => reply(errorResponse(error)),
      working: reply.working,
    })
  }
}

/** The major and minor version, as Downgrade reports it. */
const CLUSTER_VERSION = ETCD_CLUSTER_VERSION.split('.').slice(0, 2).join('.')
const LOWER_VERSION = `${CLUSTER_VERSION.split('.')[0]}.${Number(CLUSTER_VERSION.split('.')[1]) - 1}.0`

/** Normalizes a version to `major.minor.0`. Throws if it is malformed. */
function parseTargetVersion(version: string): string {
  const [, major, minor] =
    /^(\d+)\.(\d+)(?:\.\d+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?)?$/.exec(version) ?? []
  if (major === undefined || minor === undefined) throw Errors.wrongDowngradeFormat()
  return `${Number(major)}.${Number(minor)}.0`
}
