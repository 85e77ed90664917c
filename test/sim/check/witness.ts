/**
 * Extracts the order of requests from the log. Only the first entry with a given request ID takes
 * effect. An entry does not count if it was rejected for a stale auth revision, or if it is a retry
 * that arrived too late to be deduplicated.
 */
import { REQUEST_WINDOW_ENTRIES } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { violated } from '../../harness/faults.ts'
import { ENABLE_AUTH } from '../auth.ts'
import { decodeRequest, num } from '../codec.ts'
import type { ModelOp } from '../model.ts'
import { AlarmModel } from './alarm-model.ts'
import { type AuthChange, AuthModel, type LoggedCaller, OLD_REVISION } from './auth-model.ts'
import type { WitnessedWrite } from './linear.ts'
import type { Committed } from './steps.ts'

const { Method } = quorate.member
const EMPTY = new Uint8Array(0)
/**
 * The changes that enable auth. Two attempts at the same change may be logged with different
 * callers. The entry names root if the member already had auth enabled, and no user otherwise.
 */
const ENABLE_AUTH_TEXTS = new Set(
  ENABLE_AUTH.map(({ method, body }) =>
    JSON.stringify({ kind: 'auth', method, body: Buffer.from(body ?? EMPTY).toString('hex') }),
  ),
)

/** A log entry that contains a request. */
export interface LoggedRequest {
  readonly index: number
  readonly requestId: string
  readonly caller: LoggedCaller
  readonly request: ModelOp | AuthChange
  /** Whether the member proposed the entry itself, to expire a lease. */
  readonly internal: boolean
  /** Whether this is the entry that takes effect for its request ID. */
  readonly first: boolean
  /** The error message if auth or an alarm blocked the request at this index, or null. */
  readonly error: string | null
  readonly firstLease: WitnessedWrite['firstLease']
}

export interface Replayed {
  readonly logged: readonly LoggedRequest[]
  /** The final auth state. */
  readonly auth: AuthModel
  /** The auth state after each change, in order, along with the change's log index. */
  readonly authStates: readonly { readonly index: number; readonly auth: AuthModel }[]
}

/** Replays the log up to index `upTo`. */
export function replay(committed: readonly Committed[], upTo: number): Replayed {
  const logged: LoggedRequest[] = []
  const auth = new AuthModel()
  const authStates = [{ index: 0, auth: auth.copy() }]
  const alarms = new AlarmModel()
  const seen = new Map<string, string>()
  /** The index of the entry that took effect, by request ID. */
  const counted = new Map<string, number>()
  for (let index = 1; index <= upTo; index++) {
    const entry = committed[index]
    if (entry === undefined || entry.type !== 0 || entry.data.length === 0) continue
    if (entry.data[0] === 0) continue // A long entry's finish marker.
    const wire = quorate.member.LogEntry.decode(entry.data)
    const requestId = Buffer.from(wire.requestId).toString('hex')
    // A retry is not applied if an earlier attempt could be too old for the deduplication window.
    const windowStart = index - 1 - REQUEST_WINDOW_ENTRIES
    const isRemembered = (counted.get(requestId) ?? windowStart) > windowStart
    const since = num(wire.since)
    const late = since > 0 && since < windowStart && !isRemembered
    if (wire.request === 'alarm') {
      if (late || counted.has(requestId)) continue
      alarms.apply(wire.alarm ?? EMPTY)
      counted.set(requestId, index)
      continue
    }
    const request = requestOf(wire)
    if (request === null) continue
    const caller = { user: wire.user, revision: wire.user === '' ? 0 : num(wire.authRevision) }
    const text = JSON.stringify(request)
    const fingerprint = JSON.stringify([ENABLE_AUTH_TEXTS.has(text) ? '' : wire.user, request])
    const before = seen.get(requestId)
    // Each login attempt carries a different random token.
    const isLogin = request.kind === 'auth' && request.method === Method.AUTHENTICATE
    if (before !== undefined && before !== fingerprint && !isLogin)
      violated(
        `the log has two different requests with ID ${requestId}\n  ${before.slice(0, 300)}\n  ${fingerprint.slice(0, 300)}`,
      )
    seen.set(requestId, before ?? fingerprint)
    if (late) continue
    const isNew = !counted.has(requestId)
    const internal = num(wire.granted) !== 0
    let error = isNew ? alarms.errorFor(request) : null
    if (!internal && error === null)
      error =
        request.kind === 'auth' && isNew
          ? auth.apply(caller, request)
          : auth.errorFor(caller, request)
    if (auth.revision !== authStates.at(-1)?.auth.revision)
      authStates.push({ index, auth: auth.copy() })
    const first = isNew && error !== OLD_REVISION
    if (first) counted.set(requestId, index)
    const firstLease = BigInt(String(wire.firstLease))
    logged.push({ index, requestId, caller, request, internal, first, error, firstLease })
  }
  return { logged, auth, authStates }
}

function requestOf(wire: quorate.member.LogEntry): ModelOp | AuthChange | null {
  const field = wire.request
  // Skip entries that do not affect keys, leases or auth.
  if (field === undefined || field === 'raiseFormat' || field === 'clusters') return null
  if (field === 'settlement') return null
  if (field === 'auth') {
    const { method = Method.METHOD_UNSPECIFIED, body } = wire.auth ?? {}
    return {
      kind: 'auth',
      method: method ?? Method.METHOD_UNSPECIFIED,
      body: Buffer.from(body ?? EMPTY).toString('hex'),
    }
  }
  const body = wire[field]
  return body === undefined || body === null ? null : decodeRequest(field, body)
}

/** Returns the key and lease writes in log order. */
export function witnessOf({ logged }: Replayed): WitnessedWrite[] {
  const out: WitnessedWrite[] = []
  for (const { requestId, request, internal, index, first, error, firstLease } of logged)
    if (first && request.kind !== 'auth')
      out.push({ requestId, request, internal, index, error, firstLease })
  return out
}
