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
import type { CallOptions, RequestScope, VerifiedBy } from '../context/context.ts'
import { type CallResponse, type ClientCall, Method } from '../context/contract.ts'
import { log } from './log.ts'

type What = Readonly<Record<string, string>>

const LOOPBACK = 'loopback'

/**
 * Limits lines for rejected calls per isolate, so that unauthenticated clients cannot flood the
 * log.
 */
const rejections = new NetworkRateLimiter(AUDIT_REJECTION_BURST, AUDIT_REJECTIONS_PER_SECOND)
/** The number of lines that this limit has suppressed since the last line was written. */
let leftOut = 0

/**
 * For each audited method, a function that extracts the log fields from a request, or returns null
 * if the request changes nothing. To audit a new method, add it here.
 */
const CHANGES: ReadonlyMap<Method, (message: Uint8Array) => What | null> = new Map<
  Method,
  (message: Uint8Array) => What | null
>([
  [Method.CREATE, nothing],
  [Method.COMPACT, (message) => ({ revision: String(new Fields(message).bigint(1)) })],
  [Method.AUTH_ENABLE, nothing],
  [Method.AUTH_DISABLE, nothing],
  [Method.AUTHENTICATE, named('name')],
  [Method.USER_ADD, named('name')],
  [Method.USER_DELETE, named('name')],
  [Method.USER_CHANGE_PASSWORD, named('name')],
  [Method.USER_GRANT_ROLE, named('name', 'role')],
  [Method.USER_REVOKE_ROLE, named('name', 'role')],
  [Method.ROLE_ADD, named('role')],
  [Method.ROLE_DELETE, named('role')],
  [Method.ROLE_GRANT_PERMISSION, granted],
  [Method.ROLE_REVOKE_PERMISSION, named('role', 'key', 'range_end')],
  [Method.ALARM, alarm],
  [Method.MOVE_LEADER, (message) => ({ target: new Fields(message).uint64(1).toString(16) })],
  [Method.DOWNGRADE, nothing],
  [Method.MEMBER_ADD, added],
  [Method.MEMBER_PROMOTE, ofMember],
  [Method.MEMBER_UPDATE, ofMember],
  [Method.MEMBER_REMOVE, ofMember],
  [Method.RECOVER, nothing],
  [Method.RESTORE, nothing],
  [Method.CLUSTER_CHANGE, listed],
])

function nothing(): What {
  return {}
}

/**
 * Returns an extractor that logs a message's first string fields under `names`, omitting empty
 * ones.
 */
function named(...names: readonly string[]): (message: Uint8Array) => What {
  return (message) => {
    const fields = new Fields(message)
    return Object.fromEntries(
      names.map((name, i) => [name, fields.text(i + 1)]).filter(([, text]) => text !== ''),
    )
  }
}

function granted(message: Uint8Array): What {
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

function added(message: Uint8Array): What {
  const { peerURLs, learner } = decodeMemberAdd(message)
  return { peer_urls: peerURLs.join(' '), ...(learner ? { learner: 'true' } : {}) }
}

function ofMember(message: Uint8Array): What {
  const { id, peerURLs } = decodeMemberChange(message)
  return { of: id.toString(16), ...(peerURLs.length > 0 ? { peer_urls: peerURLs.join(' ') } : {}) }
}

/** Creating a cluster takes several list changes. It is audited once, as CREATE or RESTORE. */
function listed(message: Uint8Array): What | null {
  const change = decodeListChange(message)
  return change.kind === 'remove' ? { action: 'delete', name: change.name } : null
}

function alarm(message: Uint8Array): What | null {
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
function shown(text: string): string {
  return text.slice(0, MAX_AUDIT_CHARS).replace(/[\p{Cc}\ufffd]/gu, '?')
}

function cut(what: What): What {
  return Object.fromEntries(Object.entries(what).map(([name, text]) => [name, shown(text)]))
}

/** Returns the audit fields for a request as the caller sent it, or null if it is not audited. */
export function changeOf(method: Method, message: Uint8Array): What | null {
  const what = CHANGES.get(method)?.(message)
  return what == null ? null : { change: Method[method].toLowerCase(), ...what }
}

/** How a caller authenticated. */
export type Proof = VerifiedBy | 'token' | 'password' | 'root password' | 'open'

export function proofOf({ token, verified }: CallOptions): Proof {
  return verified !== null ? verified.by : token !== null ? 'token' : 'open'
}

/** The fields that an audited call sends to its member, which records the change. */
export type Told = Required<Pick<ClientCall, 'audited' | 'change'>>

/** Sends a call and logs its result, even if the caller has disconnected by then. */
export function audit(
  context: RequestScope,
  what: What,
  proof: Proof,
  asking: (told: Told) => Promise<CallResponse>,
): Promise<CallResponse> {
  return auditWork(context, what, proof, asking, (response) => response)
}

/** Like {@link audit}, for an operation of several calls that either succeeds or throws. */
export function auditedWork<T>(
  context: RequestScope,
  what: What,
  proof: Proof,
  work: (told: Told) => Promise<T>,
): Promise<T> {
  return auditWork(context, what, proof, work, () => ({}))
}

function auditWork<T>(
  context: RequestScope,
  what: What,
  proof: Proof,
  work: (told: Told) => Promise<T>,
  answerOf: (result: T) => CallResponse,
): Promise<T> {
  const { address, network, target, trace } = context
  const from = address ?? (context.isLoopback ? LOOPBACK : '')
  const tell = (response: CallResponse): void => {
    const code = response.code || (response.unknown ? Code.Unavailable : Code.OK)
    const refused = code !== Code.OK && !response.unknown
    if (refused && !rejections.take(network ?? LOOPBACK, Date.now())) {
      leftOut++
      return
    }
    const fields: What = {
      cluster: target.cluster,
      trace: trace.id,
      ...what,
      user: response.user ?? '',
      proof,
      from,
      code: Object.entries(Code).find(([, value]) => value === code)?.[0] ?? String(code),
      ...(response.message ? { error: response.message } : {}),
      ...(response.unknown ? { outcome: 'unknown' } : {}),
    }
    log('info', 'audit', { ...cut(fields), ...(leftOut > 0 ? { left_out: leftOut } : {}) })
    leftOut = 0
  }
  const change = JSON.stringify(cut({ ...what, proof, from, trace: trace.id }))
  const done = work({ audited: true, change }).then(
    (result) => {
      tell(answerOf(result))
      return result
    },
    (e: unknown) => {
      if (e instanceof EtcdError) tell({ ...e.fields, unknown: e instanceof UnknownOutcome })
      else tell({ code: Code.Internal, unknown: true })
      throw e
    },
  )
  context.waitUntil(done.catch(() => {}))
  return done
}
