/**
 * Checks idempotency keys. A request is applied once per combination of caller, key and content,
 * and any other request with the same key is independent. One caller must therefore never affect
 * the response to another, or receive data that it may not read.
 */
import { violated } from '../../harness/faults.ts'
import type { Op } from '../history.ts'
import { COMPACTED, FUTURE, LEASE_EXISTS, Model, type ModelResponse, NO_LEASE } from '../model.ts'
import { type Login, type NamedOp, ownerOf } from '../named.ts'
import { type AuthChange, DENIED, NO_NAME, NO_USER, OLD_REVISION } from './auth-model.ts'
import { same } from './same.ts'
import type { Committed } from './steps.ts'
import type { Logged, Replayed } from './witness.ts'

const PERMISSIONS = [DENIED, NO_NAME, NO_USER, OLD_REVISION]
const TELLING = [COMPACTED, FUTURE, NO_LEASE, LEASE_EXISTS]
const BEFORE_THE_LOG: readonly string[] = ['grant', 'revoke', 'compact']

/** All calls with the same caller, key and content, and their log entries in order. */
interface Group {
  readonly ops: NamedOp[]
  readonly entries: Logged[]
  /** The result of the first entry. */
  made: { readonly response: ModelResponse; readonly revision: number } | null
}

/** Replays the log on the model and returns the expected response to each key-value write. */
function responsesOf({ logged }: Replayed): {
  readonly responses: Map<Logged, Group['made']>
  readonly model: Model
} {
  const model = new Model()
  const responses = new Map<Logged, Group['made']>()
  for (const entry of logged) {
    const { first, refused, request } = entry
    if (!first || refused !== null || request.kind === 'auth') continue
    const response = model.apply(request)
    responses.set(entry, { response, revision: model.revision })
  }
  return { responses, model }
}

/** `others` holds the IDs of the requests that had no idempotency key. */
function groupsOf(
  ops: readonly NamedOp[],
  replayed: Replayed,
  secured: boolean,
  others: ReadonlySet<string>,
): Map<string, Group> {
  // With auth off, all callers have the same identity.
  const keyOf = (user: string, request: unknown) => JSON.stringify([secured ? user : '', request])
  const groups = new Map<string, Group>()
  for (const op of ops) {
    const key = keyOf(op.user, op.request)
    const group = groups.get(key) ?? { ops: [], entries: [], made: null }
    group.ops.push(op)
    groups.set(key, group)
  }
  // A leader expires a lease with the same request that a caller might send, but with its own ID.
  for (const entry of replayed.logged)
    if (!entry.own && !others.has(entry.requestId))
      groups.get(keyOf(entry.who.user, entry.request))?.entries.push(entry)
  return groups
}

/** Checks all calls, and returns their writes for the linearizability checker. */
export function checkNamed(
  ops: readonly NamedOp[],
  replayed: Replayed,
  secured: boolean,
  others: ReadonlySet<string>,
): Op[] {
  const { responses, model } = responsesOf(replayed)
  const written: Op[] = []
  for (const group of groupsOf(ops, replayed, secured, others).values()) {
    const { entries } = group
    const first = entries.find((e) => e.first)
    const other = entries.find((e) => e.requestId !== entries[0]?.requestId)
    if (first !== undefined && other !== undefined)
      violated(
        `applied twice, at ${first.index} and ${other.index}\n  ${group.ops.map(show).join('\n  ')}`,
      )
    group.made = first === undefined ? null : (responses.get(first) ?? null)
    for (const op of group.ops) judge(op, group, model, replayed)
    if (first !== undefined && first.request.kind !== 'auth')
      written.push(unheard(first, first.request, group.ops))
  }
  return written
}

function judge(op: NamedOp, { entries, made }: Group, model: Model, replayed: Replayed): void {
  const first = entries.find((e) => e.first)
  const { outcome, heard, why } = op
  // The response must come from an entry that the member applied during the call.
  const mine = entries.filter((e) => e.index > op.floor && e.index <= op.committed)
  if (outcome === 'ok') {
    if (first === undefined) violated(`acknowledged write is not in the log\n  ${show(op)}`)
    if (first.refused !== null)
      violated(`acknowledged write was rejected with "${first.refused}"\n  ${show(op)}`)
    if (!mine.some((e) => e.refused === null))
      violated(`acknowledged a write by an unauthorized caller: ${told(entries)}\n  ${show(op)}`)
    if (made === null || heard === null) return
    if (heard.revision !== made.revision)
      violated(`wrong revision in the response, expected ${made.revision}\n  ${show(op)}`)
    const bare = heard.bare && model.compacted >= made.revision
    if (!bare && !same(heard.response, made.response))
      violated(
        `wrong response\n  ${show(op)}\n    expected ${JSON.stringify(made.response).slice(0, 600)}`,
      )
  } else if (outcome === 'refused' && TELLING.includes(why)) {
    if (made === null || !same(made.response, { kind: 'refused', why }))
      violated(`rejected a write that the model does not reject with this error\n  ${show(op)}`)
  } else if (outcome === 'refused' && PERMISSIONS.includes(why)) {
    // The receiving member authorizes these requests itself, before they reach the log.
    if (BEFORE_THE_LOG.includes(op.request.kind)) return
    if (first?.refused !== why && !mine.some((e) => e.refused === why) && !wasDenied(op, replayed))
      violated(`denied an authorized caller: ${told(entries)}\n  ${show(op)}`)
  }
}

/**
 * Reports whether auth denied the request at any time during the call. If so, it needs no entry.
 */
function wasDenied(op: NamedOp, { authStates }: Replayed): boolean {
  const from = authStates.findLastIndex(({ index }) => index <= op.appliedAnywhere)
  return authStates.slice(from).some(({ index, auth }) => {
    const who = { user: op.user, revision: op.user === '' ? 0 : auth.revision }
    return index <= op.committed && auth.errorFor(who, op.request) === op.why
  })
}

/**
 * Converts a logged write for check/linear.ts. Its outcome is marked as unknown, because this
 * module checks the response.
 */
function unheard(
  { requestId }: Logged,
  request: Exclude<NamedOp['request'], AuthChange>,
  ops: readonly NamedOp[],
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
    bare: false,
    tries: 1,
    member: '',
  }
}

/** Checks that each login returned a token for the user who logged in. */
export function checkLogins(logins: readonly Login[], committed: readonly Committed[]): void {
  for (const { user, token } of logins) {
    const owner = ownerOf(token, (index) => committed[index]?.data)
    if (owner !== user) violated(`${user} received a token for ${owner ?? 'no user'}: ${token}`)
  }
}

function show({
  user,
  name,
  request,
  member,
  outcome,
  why,
  heard,
  floor,
  committed,
}: NamedOp): string {
  const asked = JSON.stringify(request)
  return `${user || 'anonymous'} with key ${name} at ${member} (applied ${floor}, then ${committed}): ${outcome} ${why}\n    request ${asked}\n    response ${JSON.stringify(heard)?.slice(0, 600)}`
}

function told(entries: readonly Logged[]): string {
  return entries
    .map(
      ({ index, who, refused }) => `${index} by ${who.user} at ${who.revision}: ${refused ?? 'ok'}`,
    )
    .join(', ')
}
