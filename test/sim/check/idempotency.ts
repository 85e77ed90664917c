/**
 * Checks idempotency keys. A request is applied once for each combination of caller, key and
 * content. Requests that reuse the key with another caller or other content are independent. A
 * caller therefore must not affect another caller's response, or receive data that it has no
 * permission to read.
 */
import { violated } from '../../harness/faults.ts'
import type { Op } from '../history.ts'
import { type IdempotentOp, type Login, tokenOwner } from '../idempotent.ts'
import { Model, type ModelResponse, STATE_ERRORS } from '../model.ts'
import { type AuthChange, DENIED, NO_NAME, NO_USER, OLD_REVISION } from './auth-model.ts'
import { deepEqual } from './deep-equal.ts'
import type { Committed } from './steps.ts'
import type { LoggedRequest, Replayed } from './witness.ts'

const AUTH_ERRORS = [DENIED, NO_NAME, NO_USER, OLD_REVISION]
const CHECKED_BEFORE_LOG: readonly string[] = ['grant', 'revoke', 'compact']

/** All calls with the same caller, key and content, and their log entries in order. */
interface Group {
  readonly ops: IdempotentOp[]
  readonly entries: LoggedRequest[]
  /** The result of the first entry. */
  result: { readonly response: ModelResponse; readonly revision: number } | null
}

/** Replays the log on the model and returns the expected response to each key-value write. */
function expectedResponses({ logged }: Replayed): {
  readonly responses: Map<LoggedRequest, Group['result']>
  readonly model: Model
} {
  const model = new Model()
  const responses = new Map<LoggedRequest, Group['result']>()
  for (const entry of logged) {
    const { first, error, request } = entry
    if (!first || error !== null || request.kind === 'auth') continue
    const response = model.apply(request, entry.firstLease)
    responses.set(entry, { response, revision: model.revision })
  }
  return { responses, model }
}

/** `others` holds the IDs of the requests that had no idempotency key. */
function groupCalls(
  ops: readonly IdempotentOp[],
  replayed: Replayed,
  authEnabled: boolean,
  others: ReadonlySet<string>,
): Map<string, Group> {
  // With auth off, all callers have the same identity.
  const keyOf = (user: string, request: unknown) =>
    JSON.stringify([authEnabled ? user : '', request])
  const groups = new Map<string, Group>()
  for (const op of ops) {
    const key = keyOf(op.user, op.request)
    const group = groups.get(key) ?? { ops: [], entries: [], result: null }
    group.ops.push(op)
    groups.set(key, group)
  }
  // Skip lease expiries. The leader logs the same request that a caller might send, but under its
  // own request ID.
  for (const entry of replayed.logged)
    if (!entry.internal && !others.has(entry.requestId))
      groups.get(keyOf(entry.caller.user, entry.request))?.entries.push(entry)
  return groups
}

/** Checks all calls, and returns their writes for the linearizability checker. */
export function checkIdempotency(
  ops: readonly IdempotentOp[],
  replayed: Replayed,
  authEnabled: boolean,
  others: ReadonlySet<string>,
): Op[] {
  const { responses, model } = expectedResponses(replayed)
  const written: Op[] = []
  for (const group of groupCalls(ops, replayed, authEnabled, others).values()) {
    const { entries } = group
    const first = entries.find((e) => e.first)
    const other = entries.find((e) => e.requestId !== entries[0]?.requestId)
    if (first !== undefined && other !== undefined)
      violated(
        `applied twice, at ${first.index} and ${other.index}\n  ${group.ops.map(show).join('\n  ')}`,
      )
    group.result = first === undefined ? null : (responses.get(first) ?? null)
    for (const op of group.ops) checkCall(op, group, model, replayed)
    if (first !== undefined && first.request.kind !== 'auth')
      written.push(toUnknownOp(first, first.request, group.ops))
  }
  return written
}

function checkCall(
  op: IdempotentOp,
  { entries, result }: Group,
  model: Model,
  replayed: Replayed,
): void {
  const first = entries.find((e) => e.first)
  const { outcome, decoded, message } = op
  // The response must come from an entry that the member applied during the call.
  const duringCall = entries.filter((e) => e.index > op.minApplied && e.index <= op.committed)
  if (outcome === 'ok') {
    if (first === undefined) violated(`acknowledged write is not in the log\n  ${show(op)}`)
    if (first.error !== null)
      violated(`acknowledged write was rejected with "${first.error}"\n  ${show(op)}`)
    if (!duringCall.some((e) => e.error === null))
      violated(
        `acknowledged a write by an unauthorized caller: ${formatEntries(entries)}\n  ${show(op)}`,
      )
    if (result === null || decoded === null) return
    if (decoded.revision !== result.revision)
      violated(`wrong revision in the response, expected ${result.revision}\n  ${show(op)}`)
    const bare = decoded.headerOnly && model.compacted >= result.revision
    if (!bare && !deepEqual(decoded.response, result.response))
      violated(
        `wrong response\n  ${show(op)}\n    expected ${JSON.stringify(result.response).slice(0, 600)}`,
      )
  } else if (outcome === 'rejected' && STATE_ERRORS.includes(message)) {
    if (result === null || !deepEqual(result.response, { kind: 'rejected', message }))
      violated(`rejected a write that the model does not reject with this error\n  ${show(op)}`)
  } else if (outcome === 'rejected' && AUTH_ERRORS.includes(message)) {
    // The receiving member authorizes these requests itself, before they reach the log.
    if (CHECKED_BEFORE_LOG.includes(op.request.kind)) return
    if (
      first?.error !== message &&
      !duringCall.some((e) => e.error === message) &&
      !wasDenied(op, replayed)
    )
      violated(`denied an authorized caller: ${formatEntries(entries)}\n  ${show(op)}`)
  }
}

/**
 * Reports whether auth would have denied the request at any time during the call. If so, the member
 * may have rejected it without a log entry.
 */
function wasDenied(op: IdempotentOp, { authStates }: Replayed): boolean {
  const from = authStates.findLastIndex(({ index }) => index <= op.appliedAnywhere)
  return authStates.slice(from).some(({ index, auth }) => {
    const caller = { user: op.user, revision: op.user === '' ? 0 : auth.revision }
    return index <= op.committed && auth.errorFor(caller, op.request) === op.message
  })
}

/**
 * Converts a logged write for check/linear.ts. Its outcome is marked as unknown, because this
 * module checks the response.
 */
function toUnknownOp(
  { requestId }: LoggedRequest,
  request: Exclude<IdempotentOp['request'], AuthChange>,
  ops: readonly IdempotentOp[],
): Op {
  return {
    client: -2,
    request,
    requestId,
    serializable: false,
    minRevision: 0,
    invoked: Math.min(...ops.map((op) => op.invoked)),
    returned: Number.POSITIVE_INFINITY,
    outcome: 'unknown',
    response: null,
    revision: 0,
    headerOnly: false,
    attempts: 1,
    member: '',
  }
}

/** Checks that each login returned a token for the user who logged in. */
export function checkLogins(logins: readonly Login[], committed: readonly Committed[]): void {
  for (const { user, token } of logins) {
    const owner = tokenOwner(token, (index) => committed[index]?.data)
    if (owner !== user) violated(`${user} received a token for ${owner ?? 'no user'}: ${token}`)
  }
}

function show({
  user,
  keyIndex,
  request,
  member,
  outcome,
  message,
  decoded,
  minApplied,
  committed,
}: IdempotentOp): string {
  const requestText = JSON.stringify(request)
  return `${user || 'anonymous'} with key ${keyIndex} at ${member} (applied ${minApplied}, then ${committed}): ${outcome} ${message}\n    request ${requestText}\n    response ${JSON.stringify(decoded)?.slice(0, 600)}`
}

function formatEntries(entries: readonly LoggedRequest[]): string {
  return entries
    .map(
      ({ index, caller, error }) =>
        `${index} by ${caller.user} at ${caller.revision}: ${error ?? 'ok'}`,
    )
    .join(', ')
}
