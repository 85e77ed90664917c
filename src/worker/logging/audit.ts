/**
 * The audit log. It has one line for each change to permissions, members, alarms or clusters: who
 * made it, from where, what it was, and its result. The edge writes the line when the response is
 * known, so failover does not produce duplicates. Lines contain names, but never passwords or
 * tokens.
 */

import { NetworkRateLimiter } from '../../base/rate-limiter.ts'
import { decodeListChange } from '../../cluster/list-wire.ts'
import { Code, EtcdError, UnknownOutcome } from '../../errors.ts'
import { decodeMemberAdd, decodeMemberChange } from '../../etcd/cluster.ts'
import { Fields } from '../../etcd/fields.ts'
import { AlarmAction, AlarmType, decodeAlarm } from '../../etcd/maintenance.ts'
import {
  AUDIT_REJECTION_BURST,
  AUDIT_REJECTIONS_PER_SECOND,
  MAX_AUDIT_CHARS,
} from '../../limits.ts'
import type { CallOptions, RequestScope } from '../context/context.ts'
import type { VerifiedBy } from '../context/contract.ts'
import { type CallResponse, type ClientCall, Method } from '../context/contract.ts'
import { log } from './log.ts'

type AuditFields = Readonly<Record<string, string>>

const LOOPBACK = 'loopback'

/**
 * A per-isolate rate limit on logging rejected calls. It keeps unauthenticated clients from
 * flooding the log.
 */
const rejectionLimiter = new NetworkRateLimiter(AUDIT_REJECTION_BURST, AUDIT_REJECTIONS_PER_SECOND)
/** The number of lines that this limit has suppressed since the last line was written. */
let suppressed = 0

/**
 * For each audited method, a function that extracts the log fields from a request, or returns null
 * if the request changes nothing. To audit a new method, add it here.
 */
const CHANGES: ReadonlyMap<Method, (message: Uint8Array) => AuditFields | null> = new Map<
  Method,
  (message: Uint8Array) => AuditFields | null
>([
  [Method.CREATE, noFields],
  [Method.COMPACT, (message) => ({ revision: String(new Fields(message).bigint(1)) })],
  [Method.AUTH_ENABLE, noFields],
  [Method.AUTH_DISABLE, noFields],
  [Method.AUTHENTICATE, stringFields('name')],
  [Method.USER_ADD, stringFields('name')],
  [Method.USER_DELETE, stringFields('name')],
  [Method.USER_CHANGE_PASSWORD, stringFields('name')],
  [Method.USER_GRANT_ROLE, stringFields('name', 'role')],
  [Method.USER_REVOKE_ROLE, stringFields('name', 'role')],
  [Method.ROLE_ADD, stringFields('role')],
  [Method.ROLE_DELETE, stringFields('role')],
  [Method.ROLE_GRANT_PERMISSION, permissionFields],
  [Method.ROLE_REVOKE_PERMISSION, stringFields('role', 'key', 'range_end')],
  [Method.ALARM, alarmFields],
  [Method.MOVE_LEADER, (message) => ({ target: new Fields(message).uint64(1).toString(16) })],
  [Method.DOWNGRADE, noFields],
  [Method.RAISE_FORMAT, (message) => ({ format: String(new Fields(message).uint64(1)) })],
  [Method.MEMBER_ADD, memberAddFields],
  [Method.MEMBER_PROMOTE, memberFields],
  [Method.MEMBER_UPDATE, memberFields],
  [Method.MEMBER_REMOVE, memberFields],
  [Method.MEMBER_FORGET, memberFields],
  [
    Method.SET_CACHE_LIFETIME,
    (message) => ({ lifetime_ms: String(new Fields(message).uint64(1)) }),
  ],
  [Method.RECOVER, noFields],
  [Method.RESTART, noFields],
  [Method.RESTORE, noFields],
  [Method.CLUSTER_CHANGE, listChangeFields],
])

function noFields(): AuditFields {
  return {}
}

/**
 * Returns an extractor that logs a message's first string fields under `names`, omitting empty
 * ones.
 */
function stringFields(...names: readonly string[]): (message: Uint8Array) => AuditFields {
  return (message) => {
    const fields = new Fields(message)
    return Object.fromEntries(
      names.map((name, i) => [name, fields.text(i + 1)]).filter(([, text]) => text !== ''),
    )
  }
}

function permissionFields(message: Uint8Array): AuditFields {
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

function memberAddFields(message: Uint8Array): AuditFields {
  const { peerURLs, learner } = decodeMemberAdd(message)
  return { peer_urls: peerURLs.join(' '), ...(learner ? { learner: 'true' } : {}) }
}

function memberFields(message: Uint8Array): AuditFields {
  const { id, peerURLs } = decodeMemberChange(message)
  return { of: id.toString(16), ...(peerURLs.length > 0 ? { peer_urls: peerURLs.join(' ') } : {}) }
}

/**
 * Audits deletions only. Creating a cluster takes several list changes, and is audited once as
 * CREATE or RESTORE.
 */
function listChangeFields(message: Uint8Array): AuditFields | null {
  const change = decodeListChange(message)
  return change.kind === 'remove' ? { action: 'delete', name: change.name } : null
}

function alarmFields(message: Uint8Array): AuditFields | null {
  const { action, member, alarm: type } = decodeAlarm(message)
  if (action === AlarmAction.Get) return null
  const name = Object.entries(AlarmType).find(([, value]) => value === type)?.[0] ?? String(type)
  return {
    action: action === AlarmAction.Activate ? 'activate' : 'deactivate',
    alarm: name.toUpperCase(),
    of: member.toString(16),
  }
}

/** Truncates text to MAX_AUDIT_CHARS and replaces unprintable characters with `?`. */
function sanitize(text: string): string {
  return text.slice(0, MAX_AUDIT_CHARS).replace(/[\p{Cc}\ufffd]/gu, '?')
}

function sanitizeFields(details: AuditFields): AuditFields {
  return Object.fromEntries(Object.entries(details).map(([name, text]) => [name, sanitize(text)]))
}

/** Returns the audit fields for a request as the caller sent it, or null if it is not audited. */
export function describeChange(method: Method, message: Uint8Array): AuditFields | null {
  const details = CHANGES.get(method)?.(message)
  return details == null ? null : { change: Method[method].toLowerCase(), ...details }
}

/** How a caller authenticated. */
export type AuthMethod = VerifiedBy | 'token' | 'password' | 'root password' | 'open'

export function authMethodOf({ token, verified }: CallOptions): AuthMethod {
  return verified !== null ? verified.by : token !== null ? 'token' : 'open'
}

/** The fields that an audited call sends to its member, which records the change. */
export type AuditCallFields = Required<Pick<ClientCall, 'audited' | 'change'>>

/** Sends a call and logs its result, even if the caller has disconnected by then. */
export function audit(
  context: RequestScope,
  details: AuditFields,
  proof: AuthMethod,
  send: (auditFields: AuditCallFields) => Promise<CallResponse>,
): Promise<CallResponse> {
  return runAudited(context, details, proof, send, (response) => response)
}

/** Like {@link audit}, for an operation of several calls that either succeeds or throws. */
export function auditOperation<T>(
  context: RequestScope,
  details: AuditFields,
  proof: AuthMethod,
  work: (auditFields: AuditCallFields) => Promise<T>,
): Promise<T> {
  return runAudited(context, details, proof, work, () => ({}))
}

function runAudited<T>(
  context: RequestScope,
  details: AuditFields,
  proof: AuthMethod,
  work: (auditFields: AuditCallFields) => Promise<T>,
  toResponse: (result: T) => CallResponse,
): Promise<T> {
  const { address, network, target, trace } = context
  const from = address ?? (context.isLoopback ? LOOPBACK : '')
  const writeLine = (response: CallResponse): void => {
    const code = response.code || (response.unknown ? Code.Unavailable : Code.OK)
    const isRejected = code !== Code.OK && !response.unknown
    if (isRejected && !rejectionLimiter.take(network ?? LOOPBACK, Date.now())) {
      suppressed++
      return
    }
    const fields: AuditFields = {
      cluster: target.cluster,
      trace: trace.id,
      ...details,
      user: response.user ?? '',
      proof,
      from,
      code: Object.entries(Code).find(([, value]) => value === code)?.[0] ?? String(code),
      ...(response.message ? { error: response.message } : {}),
      ...(response.unknown ? { outcome: 'unknown' } : {}),
    }
    log('info', 'audit', {
      ...sanitizeFields(fields),
      ...(suppressed > 0 ? { suppressed } : {}),
    })
    suppressed = 0
  }
  const change = JSON.stringify(sanitizeFields({ ...details, proof, from, trace: trace.id }))
  const done = work({ audited: true, change }).then(
    (result) => {
      writeLine(toResponse(result))
      return result
    },
    (e: unknown) => {
      if (e instanceof EtcdError) writeLine({ ...e.fields, unknown: e instanceof UnknownOutcome })
      else writeLine({ code: Code.Internal, unknown: true })
      throw e
    },
  )
  context.waitUntil(done.catch(() => {}))
  return done
}
