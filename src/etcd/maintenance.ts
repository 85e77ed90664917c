/** Decodes the state-changing calls of etcd's Maintenance service. */

import { type MemberId, memberId } from '../types.ts'
import { decode } from './codec.ts'

export const AlarmAction = { Get: 0, Activate: 1, Deactivate: 2 } as const
export const AlarmType = { None: 0, NoSpace: 1, Corrupt: 2 } as const
export const DowngradeAction = { Validate: 0, Enable: 1, Cancel: 2 } as const

export interface AlarmRequest {
  readonly kind: 'alarm'
  readonly action: number
  readonly member: MemberId
  /** An AlarmType. In a request, `None` means all types. */
  readonly alarm: number
}

export interface DowngradeRequest {
  readonly kind: 'downgrade'
  readonly action: number
  readonly version: string
}

/** An alarm raised by a member or on its behalf. */
export interface ClusterAlarm {
  readonly member: MemberId
  readonly type: number
}

/** Returns etcd's name for an alarm type. */
export function alarmTypeName(type: number): string {
  return type === AlarmType.NoSpace ? 'NOSPACE' : 'CORRUPT'
}

export function decodeAlarm(message: Uint8Array): AlarmRequest {
  const { action, memberID, alarm } = decode('AlarmRequest', message)
  return { kind: 'alarm', action, member: memberId(memberID), alarm }
}

export function decodeDowngrade(message: Uint8Array): DowngradeRequest {
  return { kind: 'downgrade', ...decode('DowngradeRequest', message) }
}
