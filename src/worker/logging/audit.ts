/**
 * The audit log. It has one line for each change to permissions, members, alarms or clusters: who
 * made it, from where, what it was, and its result. The edge writes the line when the response is
 * known, so failover does not produce duplicates. Lines contain names, but never passwords or
 * tokens.
 */

import { isApiKey } from '../../base/api-key.ts'
import { NetworkRateLimiter } from '../../base/rate-limiter.ts'
import { Code, EtcdError, UnknownOutcome } from '../../errors/index.ts'
import type { AuditFields } from '../../etcd/audit-fields.ts'
import { methodSpec } from '../../etcd/methods.ts'
import {
  AUDIT_REJECTION_BURST,
  AUDIT_REJECTIONS_PER_SECOND,
  MAX_AUDIT_CHARS,
} from '../../limits.ts'
import type { CallOptions, RequestScope } from '../context/context.ts'
import type { VerifiedBy } from '../context/contract.ts'
import { type CallResponse, type ClientCall, Method } from '../context/contract.ts'
import { log } from './log.ts'

const LOOPBACK = 'loopback'

/**
 * A per-isolate rate limit on logging rejected calls. It keeps unauthenticated clients from
 * flooding the log.
 */
const rejectionLimiter = new NetworkRateLimiter(AUDIT_REJECTION_BURST, AUDIT_REJECTIONS_PER_SECOND)
/** The number of lines that this limit has suppressed since the last line was written. */
let suppressed = 0

/** Truncates text to MAX_AUDIT_CHARS and replaces unprintable characters with `?`. */
function sanitize(text: string): string {
  // A caller may try its key as a username.
  if (isApiKey(text)) return '(an API key)'
  return text.slice(0, MAX_AUDIT_CHARS).replace(/[\p{Cc}\ufffd]/gu, '?')
}

function sanitizeFields(details: AuditFields): AuditFields {
  return Object.fromEntries(Object.entries(details).map(([name, text]) => [name, sanitize(text)]))
}

/** Returns the audit fields for a request as the caller sent it, or null if it is not audited. */
export function describeChange(method: Method, message: Uint8Array): AuditFields | null {
  const details = methodSpec(method).audit?.(message)
  return details == null ? null : { change: Method[method].toLowerCase(), ...details }
}

/** How a caller authenticated. */
export type AuthMethod = VerifiedBy | 'token' | 'api key' | 'password' | 'root password' | 'open'

export function authMethodOf({ token, verified }: CallOptions): AuthMethod {
  if (verified !== null) return verified.by
  return isApiKey(token) ? 'api key' : token !== null ? 'token' : 'open'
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
