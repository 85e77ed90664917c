/**
 * The cluster's flags: the replicated state other than keys, leases and membership. They consist of
 * the active alarms, the downgrade in progress, the format version of log entries and peer
 * messages, and the state in settlement.ts. They are stored in one row, modified by log entries and
 * included in snapshots.
 */

import { contactInfo, type MemberInfo } from '../../cluster/membership.ts'
import {
  AlarmAction,
  type AlarmRequest,
  AlarmType,
  alarmTypeName,
  type ClusterAlarm,
  DowngradeAction,
  type DowngradeRequest,
} from '../../etcd/maintenance.ts'
import { Result, type WriteRequest } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { fromU64, toU64 } from '../../proto/int64.ts'
import { memberId } from '../../types.ts'
import { OLDEST_FORMAT } from '../../version.ts'
import type { FlagsRequest, SettlementRequest } from '../storage/log-entry.ts'
import { loadFlags, NewerDataError, STORAGE_FORMAT, saveFlags } from '../storage/member-table.ts'
import { estimateCost } from './cost.ts'
import {
  applySettlement,
  type Settlement,
  settlementFromWire,
  settlementToWire,
} from './settlement.ts'

/** The results of a flag change. They are stored under request IDs, so never reuse a number. */
export const FlagsResult = {
  /** The request matched no flag, so the response lists none. */
  Nothing: Result.CallerDefined + 100,
  /** The flag has the requested state, whether or not this request changed it. */
  Done: Result.CallerDefined + 101,
} as const

type AlarmResult = typeof Result.Corrupt | typeof Result.NoSpace

/**
 * The requests that each alarm blocks, as in etcd's server/etcdserver/apply/corrupt.go and
 * capped.go. `larger` blocks a request only if it may grow the database. Auth requests are always
 * allowed, because an operator has to log in to repair the cluster.
 */
const BLOCKED_BY_ALARM: Readonly<
  Record<WriteRequest['kind'], { readonly corrupt: boolean; readonly noSpace: boolean | 'larger' }>
> = {
  put: { corrupt: true, noSpace: true },
  deleteRange: { corrupt: true, noSpace: false },
  txn: { corrupt: true, noSpace: 'larger' },
  rollback: { corrupt: true, noSpace: true },
  compaction: { corrupt: true, noSpace: false },
  leaseGrant: { corrupt: true, noSpace: true },
  leaseRevoke: { corrupt: true, noSpace: false },
  auth: { corrupt: false, noSpace: false },
}

/** The cluster's flags as of this member's applied index. */
export class Flags {
  readonly #sql: Ports['sql']
  readonly #logLine: Ports['host']['log']
  #alarms: readonly ClusterAlarm[] = []
  #downgrade = ''
  #format = OLDEST_FORMAT
  #settlement = settlementFromWire({})
  /** The highest format that this version supports. */
  readonly maxFormat: number

  /** @throws NewerDataError */
  constructor({ sql, host }: Pick<Ports, 'sql' | 'host'>, maxFormat: number) {
    this.#sql = sql
    this.#logLine = (level, event, fields) => host.log(level, event, fields)
    this.maxFormat = maxFormat
    this.#load(loadFlags(sql))
    if (this.isUnsupported) throw new NewerDataError(this.#format, maxFormat)
  }

  /** The format version of log entries and peer messages. */
  get format(): number {
    return this.#format
  }

  /** Whether the cluster's format is newer than this version supports. If so, apply stops. */
  get isUnsupported(): boolean {
    return this.#format > this.maxFormat
  }

  /** How long a client may serve a cached copy of keys, in milliseconds. */
  get cacheLifetimeMs(): number {
    return this.#settlement.cacheLifetimeMs
  }

  get settlement(): Settlement {
    return this.#settlement
  }

  /** The active alarms, sorted by type and member. */
  get alarms(): readonly ClusterAlarm[] {
    return this.#alarms
  }

  /** The target version of the downgrade in progress, or null. */
  get downgrade(): string | null {
    return this.#downgrade === '' ? null : this.#downgrade
  }

  has(type: number): boolean {
    return this.#alarms.some((alarm) => alarm.type === type)
  }

  /** Returns the apply result for a request that an alarm blocks, or null if it is allowed. */
  checkAlarms(request: WriteRequest): AlarmResult | null {
    if (this.#alarms.length === 0) return null
    const { corrupt, noSpace } = BLOCKED_BY_ALARM[request.kind]
    if (corrupt && this.has(AlarmType.Corrupt)) return Result.Corrupt
    const full = noSpace === 'larger' ? estimateCost(request) > 0 : noSpace
    return full && this.has(AlarmType.NoSpace) ? Result.NoSpace : null
  }

  /** Applies one entry in the applier's transaction. */
  apply(request: FlagsRequest): number {
    switch (request.kind) {
      case 'alarm':
        return this.#applyAlarm(request)
      case 'downgrade':
        return this.#setDowngrade(request)
      case 'raiseFormat':
        return this.#raiseFormat(request.format)
      default:
        return this.#applySettlement(request)
    }
  }

  #applySettlement(request: SettlementRequest): number {
    const next = applySettlement(this.#settlement, request)
    if (next === this.#settlement) return FlagsResult.Nothing
    this.#setSettlement(next)
    return FlagsResult.Done
  }

  /** Called while the entry that removes a member is being applied. */
  addUnconfirmed(member: MemberInfo): void {
    const unconfirmed = [...this.#settlement.unconfirmed, contactInfo(member)]
    this.#setSettlement({ ...this.#settlement, unconfirmed })
  }

  /** Called by a recovery, after which the removed members belong to a former cluster. */
  clearUnconfirmed(): void {
    if (this.#settlement.unconfirmed.length > 0)
      this.#setSettlement({ ...this.#settlement, unconfirmed: [], expired: [] })
  }

  #setSettlement(settlement: Settlement): void {
    this.#settlement = settlement
    saveFlags(this.#sql, this.toWire())
  }

  #applyAlarm({ action, member, alarm: type }: AlarmRequest): number {
    if (type !== AlarmType.NoSpace && type !== AlarmType.Corrupt) return FlagsResult.Nothing
    const known = this.#alarms.some((a) => a.member === member && a.type === type)
    if (action === AlarmAction.Activate) {
      if (!known) {
        this.#alarms = [...this.#alarms, { member, type }].sort(
          (a, b) => a.type - b.type || (a.member < b.member ? -1 : 1),
        )
        this.#save('alarm raised', { member: String(member), alarm: alarmTypeName(type) })
      }
      return FlagsResult.Done
    }
    if (action !== AlarmAction.Deactivate || !known) return FlagsResult.Nothing
    this.#alarms = this.#alarms.filter((a) => a.member !== member || a.type !== type)
    this.#save('alarm disarmed', { member: String(member), alarm: alarmTypeName(type) })
    return FlagsResult.Done
  }

  #setDowngrade({ action, version }: DowngradeRequest): number {
    const target = action === DowngradeAction.Enable ? version : ''
    if (target !== this.#downgrade) {
      this.#downgrade = target
      this.#save('downgrade', { target })
    }
    return FlagsResult.Done
  }

  /** Ignores lower formats, because proposals can be duplicated or reordered. */
  #raiseFormat(format: number): number {
    if (format > this.#format) {
      this.#format = format
      this.#save('format', { format })
    }
    return FlagsResult.Done
  }

  #save(event: string, fields: Record<string, unknown>): void {
    saveFlags(this.#sql, this.toWire())
    this.#logLine('warn', event, fields)
  }

  toWire(): quorate.member.IFlags {
    const alarms = this.#alarms.map(({ member, type }) => ({ member: fromU64(member), type }))
    return {
      version: STORAGE_FORMAT,
      alarms,
      downgrade: this.#downgrade,
      format: this.#format,
      ...settlementToWire(this.#settlement),
    }
  }

  /**
   * Replaces the flags with the flags from a snapshot. Runs in the turn that receives the last
   * chunk.
   */
  restore(wire: quorate.member.IFlags): void {
    this.#load(wire)
    saveFlags(this.#sql, this.toWire())
  }

  #load(wire: quorate.member.IFlags): void {
    this.#alarms = (wire.alarms ?? []).map((a) => ({
      member: memberId(toU64(a.member)),
      type: a.type ?? 0,
    }))
    this.#downgrade = wire.downgrade ?? ''
    this.#format = wire.format || OLDEST_FORMAT
    this.#settlement = settlementFromWire(wire)
  }
}
