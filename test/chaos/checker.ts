/** Checks the history that clients observed for consistency violations. */
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import {
  type Call,
  type CallResponse,
  type Change,
  type Event,
  type Kv,
  type Request,
  type State,
  type Step,
  stateAfter,
} from './history.ts'
import type { Hold, Lease } from './holders.ts'

export interface Observed {
  readonly start: State
  readonly calls: readonly Call[]
  /** Every change after `start`, as the members report it after the cluster has healed. */
  readonly changes: readonly Change[]
  /** The changes that each watch received after `start`. */
  readonly watches: readonly { readonly name: string; readonly changes: readonly Change[] }[]
  /** The results of serializable reads, each from a single member. */
  readonly states: readonly State[]
  readonly leases: readonly Lease[]
  readonly holds: readonly Hold[]
  /** When each forward clock jump happened. */
  readonly jumps: readonly number[]
}

/** How much earlier a lease may expire for each clock jump (docs/internals/leases.md). */
const JUMP_MS = 1000
/** The longest TTL that the clients request. */
const TTL_MS = 3000

function allowance(jumps: readonly number[], until: number): number {
  return JUMP_MS * jumps.filter((at) => at > until - TTL_MS && at < until).length
}

/** Lock keys and leased keys, which the cluster itself may write or delete. */
const CLUSTER_KEYS = /^(?:lock|lease)\//

/** The time limit for Porcupine, in seconds. */
const CHECK_TIMEOUT_S = 60

/** Returns one message per violation, or an empty array if the history is valid. */
export async function checkHistory(
  checker: string,
  observed: Observed,
): Promise<readonly string[]> {
  const violations = observed.watches.flatMap(({ name, changes }) =>
    checkWatch(name, changes, observed.changes),
  )
  violations.push(...checkStates(observed), ...checkLeases(observed), ...checkLocks(observed))
  const { matched, anomalies } = matchChanges(observed)
  return [
    ...violations,
    ...anomalies,
    ...(await checkLinearizability(checker, observed.start, matched)),
  ]
}

/** A watch must receive every change exactly once and in order. It may lag behind. */
function checkWatch(
  name: string,
  received: readonly Change[],
  history: readonly Change[],
): string[] {
  const last = history.at(-1)?.revision ?? 0
  for (const [i, change] of received.entries()) {
    // Leases keep expiring while the final history is being read.
    if (change.revision > last && i >= history.length) break
    const expected = history[i]
    if (JSON.stringify(change) !== JSON.stringify(expected))
      return [`${name} received ${show(change)}, expected ${show(expected)}`]
  }
  return []
}

/** A member may lag, but its state must match the history at its revision. */
function checkStates({ start, changes, states }: Observed): string[] {
  const violations: string[] = []
  let state = start
  let next = 0
  for (const seen of states.toSorted((a, b) => a.revision - b.revision)) {
    if (seen.revision < start.revision) continue
    const from = next
    while ((changes[next]?.revision ?? Infinity) <= seen.revision) next++
    state = stateAfter(state, changes.slice(from, next))
    if (seen.revision === state.revision && JSON.stringify(seen) !== JSON.stringify(state))
      violations.push(`a member returned ${show(seen)}, expected ${show(state)}`)
  }
  return violations
}

/** No client may see a leased key deleted before the lease expires, even across leader changes. */
function checkLeases({ leases, calls, changes, jumps }: Observed): string[] {
  const byKey = new Map(leases.map((lease) => [lease.key, lease]))
  return changes.flatMap(({ revision, events }) =>
    events.flatMap(({ kind, kv }) => {
      const lease = byKey.get(kv.key)
      if (lease === undefined || kind === 'put') return []
      const seen = calls.flatMap(({ response, end }) =>
        response !== null && response.revision >= revision ? [end] : [],
      )
      const early = lease.until - Math.min(...seen) - allowance(jumps, lease.until)
      return early > 0
        ? [`${kv.key} was deleted ${early.toFixed()} ms before its lease expired`]
        : []
    }),
  )
}

function checkLocks({ holds, jumps }: Observed): string[] {
  const violations: string[] = []
  const holders = new Map<string, Hold>()
  for (const hold of holds.toSorted((a, b) => a.from - b.from)) {
    const before = holders.get(hold.lock)
    const until = before && before.until - allowance(jumps, before.until)
    if (until !== undefined && until > hold.from && hold.until > hold.from)
      violations.push(`two clients held the same lock: ${show(before)} and ${show(hold)}`)
    if (hold.until > (before?.until ?? 0)) holders.set(hold.lock, hold)
  }
  return violations
}

const show = (change: unknown): string => JSON.stringify(change ?? 'nothing').slice(0, 300)

interface MatchedCall extends Call {
  /** The revision that the call wrote, or 0 if unknown. */
  readonly at: number
}

/**
 * Matches each change to the call that caused it. This detects writes that were applied twice or
 * that no client requested. It also helps the linearizability search, by fixing the position of
 * calls with unknown outcomes.
 */
function matchChanges({ start, calls, changes }: Observed): {
  readonly matched: readonly MatchedCall[]
  readonly anomalies: readonly string[]
} {
  const anomalies: string[] = []
  const byValue = new Map<string, Call>()
  const byAmount = new Map<number, Call>()
  const byRevision = new Map<number, Call>()
  for (const call of calls) {
    for (const step of [...call.request.success, ...call.request.failure])
      if ('put' in step) byValue.set(step.value, call)
      else if ('increment' in step) byAmount.set(step.by, call)
    if (call.response !== null && didWrite(call.request, call.response))
      byRevision.set(call.response.revision, call)
  }
  const deletions = calls
    .filter(({ response, request }) => response === null && !hasPut(request))
    .sort((a, b) => a.begin - b.begin)
  /**
   * Finds the unmatched deletes of `key` that have an unknown outcome, and takes the earliest. This
   * choice is safe because the delete that was invoked first can always be ordered first.
   */
  const takeDeletion = (key: string | undefined): Call | undefined => {
    const i = deletions.findIndex(({ request }) =>
      request.success.some((step) => 'delete' in step && step.delete === key),
    )
    return i < 0 ? undefined : deletions.splice(i, 1)[0]
  }
  const values = new Map(start.kvs.map(({ key, value }) => [key, value]))
  /** Finds a put by its value, or an increment by its amount. No client deletes a counter. */
  const findWriter = ({ key, value }: Kv): Call | undefined =>
    byValue.get(value) ??
    (CLUSTER_KEYS.test(key)
      ? undefined
      : byAmount.get(Number(value) - Number(values.get(key) ?? 0)))
  const at = new Map<Call, number>()
  const internal: MatchedCall[] = []
  let last = start.revision
  for (const change of changes) {
    const { revision, events } = change
    if (revision !== last + 1) anomalies.push(`revision ${last} is followed by ${revision}`)
    last = revision
    const written = events.find(({ kind }) => kind === 'put')?.kv
    const call =
      byRevision.get(revision) ??
      (written === undefined ? takeDeletion(events[0]?.kv.key) : findWriter(written))
    for (const { kv } of events) values.set(kv.key, kv.value)
    if (call !== undefined) {
      const before = at.get(call)
      if (before !== undefined)
        anomalies.push(`applied twice, at revisions ${before} and ${revision}: ${show(call)}`)
      at.set(call, revision)
    } else if (events.every(({ kv }) => CLUSTER_KEYS.test(kv.key)))
      internal.push(toInternalCall(change))
    else anomalies.push(`no client requested ${show(change)}`)
  }
  for (const [revision, call] of byRevision)
    if (at.get(call) !== revision) anomalies.push(`acknowledged write was lost: ${show(call)}`)
  const matched = calls
    .map((call) => ({ ...call, at: at.get(call) ?? 0 }))
    // The list of changes is complete, so an unmatched call without a response had no effect.
    .filter(({ response, at }) => response !== null || at > 0)
  return { matched: [...matched, ...internal], anomalies }
}

const hasPut = ({ success }: Request): boolean => success.some((step) => 'put' in step)

function didWrite(request: Request, { succeeded, results }: CallResponse): boolean {
  return (succeeded ? request.success : request.failure).some(
    (step, i) =>
      'put' in step || 'increment' in step || ('delete' in step && results[i]?.length !== 0),
  )
}

/** Represents a change that the cluster made itself as a call with an unknown outcome. */
function toInternalCall({ revision, events }: Change): MatchedCall {
  const stepOf = ({ kind, kv }: Event): Step =>
    kind === 'put' ? { put: kv.key, value: kv.value } : { delete: kv.key }
  const request = { compare: [], success: events.map(stepOf), failure: [] }
  return { client: 'cluster', request, begin: 0, end: 0, response: null, at: revision }
}

interface Verdict {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown'
  readonly near: readonly Call[]
}

async function checkLinearizability(
  checker: string,
  start: State,
  calls: readonly MatchedCall[],
): Promise<readonly string[]> {
  const child = spawn(checker, { stdio: ['pipe', 'pipe', 'inherit'] })
  child.stdin.on('error', () => {})
  child.stdin.end(JSON.stringify({ start, calls, seconds: CHECK_TIMEOUT_S }))
  const { verdict, near } = JSON.parse(await text(child.stdout)) as Verdict
  if (verdict === 'Ok') return []
  if (verdict === 'Unknown') return [`Porcupine reached no verdict within ${CHECK_TIMEOUT_S} s`]
  return [`not linearizable, near ${near.map(show).join('\n    ')}`]
}
