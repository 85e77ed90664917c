/** Extracts the fields of an audit log line from a request. methods.ts assigns the extractors. */
import { decodeListChange } from '../cluster/list-wire.ts'
import { decodeMemberAdd, decodeMemberChange } from './cluster.ts'
import { Fields } from './fields.ts'
import { AlarmAction, AlarmType, decodeAlarm } from './maintenance.ts'

export type AuditFields = Readonly<Record<string, string>>

/** Returns the log fields of a request, or null if the request changes nothing. */
export type AuditExtractor = (message: Uint8Array) => AuditFields | null

export function noFields(): AuditFields {
  return {}
}

/**
 * Returns an extractor that logs a message's first string fields under `names`, omitting empty
 * ones.
 */
function stringFields(...names: readonly string[]): AuditExtractor {
  return (message) => {
    const fields = new Fields(message)
    return Object.fromEntries(
      names.map((name, i) => [name, fields.text(i + 1)]).filter(([, text]) => text !== ''),
    )
  }
}

export const nameField = stringFields('name')
export const roleField = stringFields('role')
export const userRoleFields = stringFields('name', 'role')
export const revocationFields = stringFields('role', 'key', 'range_end')

/** Returns an extractor that logs a message's first field, an unsigned integer, under `name`. */
export function numberField(name: string, radix = 10): AuditExtractor {
  return (message) => ({ [name]: new Fields(message).uint64(1).toString(radix) })
}

export function compactionFields(message: Uint8Array): AuditFields {
  return { revision: String(new Fields(message).bigint(1)) }
}

export function permissionFields(message: Uint8Array): AuditFields {
  const fields = new Fields(message)
  const permission = new Fields(fields.bytes(2))
  const type = ['READ', 'WRITE', 'READWRITE'][permission.int32(1)] ?? String(permission.int32(1))
  const rangeEnd = permission.text(3)
  return {
    role: fields.text(1),
    type,
    key: permission.text(2),
    ...(rangeEnd ? { range_end: rangeEnd } : {}),
  }
}

export function memberAddFields(message: Uint8Array): AuditFields {
  const { peerURLs, learner } = decodeMemberAdd(message)
  return { peer_urls: peerURLs.join(' '), ...(learner ? { learner: 'true' } : {}) }
}

export function memberFields(message: Uint8Array): AuditFields {
  const { id, peerURLs } = decodeMemberChange(message)
  return { of: id.toString(16), ...(peerURLs.length > 0 ? { peer_urls: peerURLs.join(' ') } : {}) }
}

/**
 * Audits deletions only. Creating a cluster takes several list changes, and is audited once as
 * CREATE or RESTORE.
 */
export function listChangeFields(message: Uint8Array): AuditFields | null {
  const change = decodeListChange(message)
  return change.kind === 'remove' ? { action: 'delete', name: change.name } : null
}

export function alarmFields(message: Uint8Array): AuditFields | null {
  const { action, member, alarm: type } = decodeAlarm(message)
  if (action === AlarmAction.Get) return null
  const name = Object.entries(AlarmType).find(([, value]) => value === type)?.[0] ?? String(type)
  return {
    action: action === AlarmAction.Activate ? 'activate' : 'deactivate',
    alarm: name.toUpperCase(),
    of: member.toString(16),
  }
}
