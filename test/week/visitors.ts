/** The visitors of the app, and the probes that observe whether the members answer in time. */
import { Prng } from '../harness/prng.ts'
import { type Page, readPage } from './app.ts'
import { MEMBERS } from './deployment.ts'
import type { Span, Visitor } from './judge.ts'
import type { Week } from './week.ts'

interface Traffic {
  readonly isolates: number
  /** How many visitors each isolate has at a time. */
  readonly visitors: number
  /** The bounds of the pause after a response, in milliseconds. */
  readonly gap: readonly [number, number]
}

/** Visitors wait for their responses, so that a slow machine does not fall behind for good. */
const TRAFFIC: Record<Visitor, Traffic> = {
  busy: { isolates: 2, visitors: 4, gap: [50, 750] },
  // The copy of such an isolate has expired at every visit.
  quiet: { isolates: 4, visitors: 1, gap: [6000, 24_000] },
  // Each visit starts another isolate.
  new: { isolates: 1, visitors: 1, gap: [1000, 5000] },
}
const VISIT_TIMEOUT_MS = 60_000
const PROBE_INTERVAL_MS = 300
/**
 * The longest time from one answer of a member to its next. A reader allows a refresh 3 seconds,
 * which must also cover the edge's attempts at the other members.
 */
const IN_TIME_MS = 1500

/** Runs until the week ends, and then rejects. */
export function keepVisiting(week: Week, seed: bigint): Promise<unknown> {
  const loops = Object.entries(TRAFFIC).flatMap(([kind, { isolates, visitors, gap }]) =>
    Array.from({ length: isolates * visitors }, async (_, i) => {
      const prng = new Prng(seed, `${kind} ${i}`)
      for (let n = 0; ; n++) {
        const { version, deploys } = week.app
        const isolate = `${version}/${kind}-${kind === 'new' ? n : `${deploys}.${i % isolates}`}`
        await visit(week, kind as Visitor, isolate)
        await week.sleep(prng.between(...gap))
      }
    }),
  )
  return Promise.all([...loops, ...MEMBERS.map((member) => keepProbing(week, member))])
}

async function visit(week: Week, visitor: Visitor, isolate: string): Promise<void> {
  const start = week.now()
  const headers = { isolate }
  let result: Page | string
  try {
    const signal = AbortSignal.timeout(VISIT_TIMEOUT_MS)
    const response = await fetch(week.deployment.appUrl, { headers, signal })
    const text = await response.text()
    result = (response.ok && readPage(text)) || `HTTP ${response.status} ${text.slice(0, 80)}`
  } catch (error) {
    result = `${error} ${(error as Error).cause ?? ''}`
  }
  if (!week.signal.aborted)
    week.history.visits.push({ visitor, isolate, start, end: week.now(), result })
}

/** Any delay counts against the member, also one in this process or in the app's. */
async function keepProbing(week: Week, member: string): Promise<never> {
  const spans: Span[] = []
  week.history.answered.set(member, spans)
  let span: Span | undefined
  for (let last = week.now(); ; await week.sleep(PROBE_INTERVAL_MS)) {
    const start = week.now()
    const isInTime = (await isFresh(week, member)) && week.now() - last <= IN_TIME_MS
    last = week.now()
    if (isInTime !== (span !== undefined))
      week.log(`${member} ${isInTime ? 'answers' : 'does not answer'} in time`)
    if (!isInTime) span = undefined
    else if (span) span.end = start
    else {
      span = { start: last, end: last }
      spans.push(span)
    }
  }
}

/** Sends one refresh to one member, without retries. */
async function isFresh({ deployment }: Week, member: string): Promise<boolean> {
  try {
    const response = await fetch(`${deployment.probeUrl}/members/${member}/v3/kv/range`, {
      method: 'POST',
      headers: { authorization: `Bearer ${deployment.apiKeys.probe}` },
      body: JSON.stringify({ key: btoa('probe'), serializable: true, quorate_cache: {} }),
      signal: AbortSignal.timeout(IN_TIME_MS),
    })
    const { quorate_cache: status } = (await response.json()) as { quorate_cache?: object }
    return status !== undefined && !('stale' in status && status.stale)
  } catch {
    return false
  }
}
