/**
 * What the log asks for, in its order: the first entry of each request id counts, as the members
 * promise to apply it. One that was refused only since auth had changed meanwhile counts as none, and
 * so does one that came too late.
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
 * The changes that switch auth on. Nobody names these requests. A member that does not know yet that
 * auth is on takes them for nobody's, another member takes the next try for root's.
 */
const SECURING_TEXTS = new Set(
  ENABLE_AUTH.map(({ method, body }) =>
    JSON.stringify({ kind: 'auth', method, body: Buffer.from(body ?? NOTHING).toString('hex') }),
  ),
)

/** One entry that asks for something. */
export interface Logged {
  readonly index: number
  readonly requestId: string
  readonly who: LoggedCaller
  readonly request: ModelOp | AuthChange
  /** The member's own: the end of a lease. */
  readonly own: boolean
  /** It is the one of its id that counts. */
  readonly first: boolean
  /** Why who asks may not do it, by what was in force at its place; null: he may. */
  readonly refused: string | null
}

export interface Replayed {
  readonly logged: readonly Logged[]
  /** Who may do what in the end. */
  readonly auth: AuthModel
  /** Each state of auth after a change, with the index of that change, in order. */
  readonly authStates: readonly { readonly index: number; readonly auth: AuthModel }[]
}

/** Replays the log up to an entry. */
export function replay(committed: readonly Committed[], upTo: number): Replayed {
  const logged: Logged[] = []
  const auth = new AuthModel()
  const authStates = [{ index: 0, auth: auth.copy() }]
  const alarms = new AlarmModel()
  const seen = new Map<string, string>()
  /** The index of the entry that counts, by request id. */
  const counted = new Map<string, number>()
  for (let index = 1; index <= upTo; index++) {
    const entry = committed[index]
    if (entry === undefined || entry.type !== 0 || entry.data.length === 0) continue
    if (entry.data[0] === 0) continue // the finish of a long entry: it asks for nothing
    const wire = quorate.member.LogEntry.decode(entry.data)
    const requestId = Buffer.from(wire.requestId).toString('hex')
    // Unless an earlier try is remembered, one may be forgotten: then this one is not applied.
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
    // A token's letters differ on each try.
    const anew = request.kind === 'auth' && request.method === Method.AUTHENTICATE
    if (before !== undefined && before !== what && !anew)
      violated(
        `the log holds two requests under one id, ${requestId}\n  ${before.slice(0, 300)}\n  ${what.slice(0, 300)}`,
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
  // The list of clusters is no key.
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

/** The order of the writes of keys and leases. */
export function witnessOf({ logged }: Replayed): WitnessedWrite[] {
  const out: WitnessedWrite[] = []
  for (const { requestId, request, own, index, first, refused } of logged)
    if (first && request.kind !== 'auth')
      out.push({ requestId, request, internal: own, index, error: refused })
  return out
}
