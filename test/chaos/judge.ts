/** Holds a cluster to what its clients saw. */
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import {
  type Call,
  type CallResponse,
  type Change,
  type Event,
  type Request,
  type State,
  type Step,
  stateAfter,
} from './history.ts'
import type { Hold, Lease } from './holders.ts'

export interface Observed {
  readonly start: State
  readonly calls: readonly Call[]
  /** All that happened after `start`, as members tell it when all is well again. */
  readonly changes: readonly Change[]
  /** What each watch was told, from `start` on. */
  readonly watches: readonly { readonly name: string; readonly changes: readonly Change[] }[]
  /** What members had, each asked for itself alone. */
  readonly states: readonly State[]
  readonly leases: readonly Lease[]
  readonly holds: readonly Hold[]
  /** When a member's clock was put forward. */
  readonly jumps: readonly number[]
}

/** Each time that a clock jumps, leases may end so much earlier (docs/internals/leases.md). */
const JUMP_MS = 1000
/** No lease of ours has a longer TTL. */
const TTL_MS = 3000

function allowance(jumps: readonly number[], until: number): number {
  return JUMP_MS * jumps.filter((at) => at > until - TTL_MS && at < until).length
}

/** Keys that the cluster writes and deletes by itself: those of locks, and with leases. */
const OWN = /^(?:lock|lease)\//

/** How long porcupine may think. */
const THINK_S = 60

/** What is wrong, a sentence each; empty: nothing. */
export async function judge(checker: string, observed: Observed): Promise<readonly string[]> {
  const wrong = observed.watches.flatMap(({ name, changes }) =>
    watched(name, changes, observed.changes),
  )
  wrong.push(...neverThere(observed), ...endedEarly(observed), ...heldByTwo(observed))
  const { placed, strange } = place(observed)
  return [...wrong, ...strange, ...(await linearizable(checker, observed.start, placed))]
}

/** A watch hears every change, once, in order. It may not have heard the latest yet. */
function watched(name: string, heard: readonly Change[], all: readonly Change[]): string[] {
  const last = all.at(-1)?.revision ?? 0
  for (const [i, change] of heard.entries()) {
    // Leases still end while all of it is read.
    if (change.revision > last && i >= all.length) break
    const expected = all[i]
    if (JSON.stringify(change) !== JSON.stringify(expected))
      return [`${name} heard ${show(change)} where ${show(expected)} was next`]
  }
  return []
}

/** A member may be behind, but has what there was at its revision. */
function neverThere({ start, changes, states }: Observed): string[] {
  const wrong: string[] = []
  let state = start
  let next = 0
  for (const seen of states.toSorted((a, b) => a.revision - b.revision)) {
    if (seen.revision < start.revision) continue
    const from = next
    while ((changes[next]?.revision ?? Infinity) <= seen.revision) next++
    state = stateAfter(state, changes.slice(from, next))
    if (seen.revision === state.revision && JSON.stringify(seen) !== JSON.stringify(state))
      wrong.push(`a member had ${show(seen)} where there was ${show(state)}`)
  }
  return wrong
}

/** A lease lives as long as was promised, whoever leads: nobody sees its key gone before. */
function endedEarly({ leases, calls, changes, jumps }: Observed): string[] {
  const byKey = new Map(leases.map((lease) => [lease.key, lease]))
  return changes.flatMap(({ revision, events }) =>
    events.flatMap(({ kind, kv }) => {
      const lease = byKey.get(kv.key)
      if (lease === undefined || kind === 'put') return []
      const seen = calls.flatMap(({ response, end }) =>
        response !== null && response.revision >= revision ? [end] : [],
      )
      const early = lease.until - Math.min(...seen) - allowance(jumps, lease.until)
      return early > 0 ? [`${kv.key} was gone ${early.toFixed()} ms before its lease ends`] : []
    }),
  )
}

function heldByTwo({ holds, jumps }: Observed): string[] {
  const wrong: string[] = []
  const holders = new Map<string, Hold>()
  for (const hold of holds.toSorted((a, b) => a.from - b.from)) {
    const before = holders.get(hold.lock)
    const until = before && before.until - allowance(jumps, before.until)
    if (until !== undefined && until > hold.from && hold.until > hold.from)
      wrong.push(`a lock was held by two: ${show(before)} and ${show(hold)}`)
    if (hold.until > (before?.until ?? 0)) holders.set(hold.lock, hold)
  }
  return wrong
}

const show = (change: unknown): string => JSON.stringify(change ?? 'nothing').slice(0, 300)

interface Placed extends Call {
  /** The revision that it made; 0: unknown. */
  readonly at: number
}

/**
 * Finds for each change who asked for it. So the search for an order knows where calls belong whose
 * fate their clients never learned, and what is there twice, or by nobody, is found by itself.
 */
function place({ start, calls, changes }: Observed): {
  readonly placed: readonly Placed[]
  readonly strange: readonly string[]
} {
  const strange: string[] = []
  const byValue = new Map<string, Call>()
  const byRevision = new Map<number, Call>()
  for (const call of calls) {
    for (const step of [...call.request.success, ...call.request.failure])
      if ('put' in step) byValue.set(step.value, call)
    if (call.response !== null && writes(call.request, call.response))
      byRevision.set(call.response.revision, call)
  }
  const deletions = calls
    .filter(({ response, request }) => response === null && !puts(request))
    .sort((a, b) => a.begin - b.begin)
  /** Of two deletions whose fate nobody knows, the first that was asked can be the first done. */
  const deletes = (key: string | undefined): Call | undefined => {
    const i = deletions.findIndex(({ request }) =>
      request.success.some((step) => 'delete' in step && step.delete === key),
    )
    return i < 0 ? undefined : deletions.splice(i, 1)[0]
  }
  const at = new Map<Call, number>()
  const own: Placed[] = []
  let last = start.revision
  for (const change of changes) {
    const { revision, events } = change
    if (revision !== last + 1) strange.push(`after revision ${last} comes ${revision}`)
    last = revision
    const written = events.find(({ kind }) => kind === 'put')?.kv.value
    const call =
      byRevision.get(revision) ??
      (written === undefined ? deletes(events[0]?.kv.key) : byValue.get(written))
    if (call !== undefined) {
      const before = at.get(call)
      if (before !== undefined)
        strange.push(`done twice, at ${before} and ${revision}: ${show(call)}`)
      at.set(call, revision)
    } else if (events.every(({ kv }) => OWN.test(kv.key))) own.push(ofCluster(change))
    else strange.push(`nobody asked for ${show(change)}`)
  }
  for (const [revision, call] of byRevision)
    if (at.get(call) !== revision) strange.push(`acknowledged, and not there: ${show(call)}`)
  const placed = calls
    .map((call) => ({ ...call, at: at.get(call) ?? 0 }))
    // All that was done is in the history: what is not there had no effect.
    .filter(({ response, at }) => response !== null || at > 0)
  return { placed: [...placed, ...own], strange }
}

const puts = ({ success }: Request): boolean => success.some((step) => 'put' in step)

function writes(request: Request, { succeeded, results }: CallResponse): boolean {
  return (succeeded ? request.success : request.failure).some(
    (step, i) => 'put' in step || ('delete' in step && results[i]?.length !== 0),
  )
}

/** What the cluster did by itself, as a call that nobody had an answer to. */
function ofCluster({ revision, events }: Change): Placed {
  const stepOf = ({ kind, kv }: Event): Step =>
    kind === 'put' ? { put: kv.key, value: kv.value } : { delete: kv.key }
  const request = { compare: [], success: events.map(stepOf), failure: [] }
  return { client: 'cluster', request, begin: 0, end: 0, response: null, at: revision }
}

interface Verdict {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown'
  readonly near: readonly Call[]
}

async function linearizable(
  checker: string,
  start: State,
  calls: readonly Placed[],
): Promise<readonly string[]> {
  const child = spawn(checker, { stdio: ['pipe', 'pipe', 'inherit'] })
  child.stdin.on('error', () => {})
  child.stdin.end(JSON.stringify({ start, calls, seconds: THINK_S }))
  const { verdict, near } = JSON.parse(await text(child.stdout)) as Verdict
  if (verdict === 'Ok') return []
  if (verdict === 'Unknown') return [`porcupine found no verdict within ${THINK_S} s`]
  return [`not linearizable, near ${near.map(show).join('\n    ')}`]
}
