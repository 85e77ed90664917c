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
const NOTHING = new Uint8Array(0)
/**
 * The changes that enable auth. Their attempts may be logged with different callers: a member that
 * has not yet applied the switch logs no user, while another member logs root.
 */
const SECURING_TEXTS = new Set(
  ENABLE_AUTH.map(({ method, body }) =>
    JSON.stringify({ kind: 'auth', method, body: Buffer.from(body ?? NOTHING).toString('hex') }),
  ),
)

/** A log entry that contains a request. */
export interface Logged {
  readonly index: number
  readonly requestId: string
  readonly who: LoggedCaller
  readonly request: ModelOp | AuthChange
  /** Whether the member proposed the entry itself, to expire a lease. */
  readonly own: boolean
  /** Whether this is the entry that takes effect for its request ID. */
  readonly first: boolean
  /** The error message if auth or an alarm blocked the request at this index, or null. */
  readonly refused: string | null
}

export interface Replayed {
  readonly logged: readonly Logged[]
  /** The final auth state. */
  readonly auth: AuthModel
  /** The auth state after each change, with the change's index, in order. */
  readonly authStates: readonly { readonly index: number; readonly auth: AuthModel }[]
}

/** Replays the log up to index `upTo`. */
export function replay(committed: readonly Committed[], upTo: number): Replayed {
  const logged: Logged[] = []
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
    // A retry is not applied if an earlier attempt may have left the deduplication window.
    const forgotten = index - 1 - REQUEST_WINDOW_ENTRIES
    const isRemembered = (counted.get(requestId) ?? forgotten) > forgotten
    const since = num(wire.since)
    const late = since > 0 && since < forgotten && !isRemembered
    if (wire.request === 'alarm') {
      if (late || counted.has(requestId)) continue
      alarms.apply(wire.alarm ?? NOTHING)
      counted.set(requestId, index)
      continue
    }
    const request = requestOf(wire)
    if (request === null) continue
    const who = { user: wire.user, revision: wire.user === '' ? 0 : num(wire.authRevision) }
    const text = JSON.stringify(request)
    const what = JSON.stringify([SECURING_TEXTS.has(text) ? '' : wire.user, request])
    const before = seen.get(requestId)
    // Each login attempt carries a different random token.
    const anew = request.kind === 'auth' && request.method === Method.AUTHENTICATE
    if (before !== undefined && before !== what && !anew)
      violated(
        `the log has two different requests with ID ${requestId}\n  ${before.slice(0, 300)}\n  ${what.slice(0, 300)}`,
      )
    seen.set(requestId, before ?? what)
    if (late) continue
    const next = !counted.has(requestId)
    const own = num(wire.granted) !== 0
    let refused = next ? alarms.errorFor(request) : null
    if (!own && refused === null)
      refused =
        request.kind === 'auth' && next ? auth.apply(who, request) : auth.errorFor(who, request)
    if (auth.revision !== authStates.at(-1)?.auth.revision)
      authStates.push({ index, auth: auth.copy() })
    const first = next && refused !== OLD_REVISION
    if (first) counted.set(requestId, index)
    logged.push({ index, requestId, who, request, own, first, refused })
  }
  return { logged, auth, authStates }
}

function requestOf(wire: quorate.member.LogEntry): ModelOp | AuthChange | null {
  const field = wire.request
  // Skip entries that do not affect keys, leases or auth.
  if (field === undefined || field === 'raiseFormat' || field === 'clusters') return null
  if (field === 'auth') {
    const { method = Method.METHOD_UNSPECIFIED, body } = wire.auth ?? {}
    return {
      kind: 'auth',
      method: method ?? Method.METHOD_UNSPECIFIED,
      body: Buffer.from(body ?? NOTHING).toString('hex'),
    }
  }
  const body = wire[field]
  return body === undefined || body === null ? null : decodeRequest(field, body)
}

/** Returns the key and lease writes in log order. */
export function witnessOf({ logged }: Replayed): WitnessedWrite[] {
  const out: WitnessedWrite[] = []
  for (const { requestId, request, own, index, first, refused } of logged)
    if (first && request.kind !== 'auth')
      out.push({ requestId, request, internal: own, index, error: refused })
  return out
}
