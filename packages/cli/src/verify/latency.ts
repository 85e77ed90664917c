/**
 * Checks round trips and latency. Each limit is compared with the fastest of several samples, so
 * that a slow moment on the caller's machine or network does not fail a check.
 */
import { type Check, type CheckContext, outcome } from './check.ts'

const KEY = 'latency'
const SAMPLES = 7
const CONCURRENT_CALLS = 10
/** The leader retries a quorum round after this time, and a cluster cannot sleep much beyond it. */
const MAX_QUORUM_MS = 500
/** The part of a limit that covers storage and batching, which do not depend on distance. */
const SLACK_MS = 200

interface Timing {
  readonly best: number
  readonly median: number
}

/** Returns the limit for a call that should cost at most one more round trip than `baseline`. */
function limitFor(baseline: Timing): number {
  return 2 * baseline.median + SLACK_MS
}

async function time(call: () => PromiseLike<unknown>): Promise<number> {
  const start = performance.now()
  await call()
  return Math.round(performance.now() - start)
}

function summarize(samples: readonly number[]): Timing {
  const sorted = samples.toSorted((a, b) => a - b)
  return { best: sorted[0] ?? 0, median: sorted[sorted.length >> 1] ?? 0 }
}

/** Samples the measurements in turns, so that they all run under the same conditions. */
async function sample<Name extends string>(
  measurements: Record<Name, () => Promise<number>>,
): Promise<Record<Name, Timing>> {
  const all = Object.entries<() => Promise<number>>(measurements).map(([name, measure]) => {
    return { name, measure, samples: [] as number[] }
  })
  for (let i = 0; i < SAMPLES; i++)
    for (const { measure, samples } of all) samples.push(await measure())
  const timings = all.map(({ name, samples }) => [name, summarize(samples)])
  return Object.fromEntries(timings)
}

async function measureCalls({ cluster, signal }: CheckContext) {
  const leader = await cluster.leader(signal)
  const [atLeader, nearest] = [await cluster.client(leader), await cluster.client()]
  const timings = await sample({
    leaderLocalGet: () => time(() => atLeader.get(KEY, { consistency: 'serializable', signal })),
    leaderGet: () => time(() => atLeader.get(KEY, { signal })),
    leaderPut: () => time(() => atLeader.put(KEY, '', { signal })),
    get: () => time(() => nearest.get(KEY, { signal })),
    put: () => time(() => nearest.put(KEY, '', { signal })),
  })
  return { leader, ...timings }
}

export const checkRoundTrips: Check = async ({ cluster, signal, shared }) => {
  const { leader, leaderLocalGet, leaderGet } = await shared(measureCalls)
  const members: { name: string; ms: number }[] = []
  for (const name of cluster.members) {
    const client = await cluster.client(name)
    const get = () => time(() => client.get(KEY, { consistency: 'serializable', signal }))
    members.push({ name, ms: (await sample({ get })).get.best })
  }
  const quorumMs = Math.max(0, leaderGet.best - leaderLocalGet.best)
  const fromHere = members.map(({ name, ms }) => `${name} ${ms} ms`).join(', ')
  return outcome(
    `from here: ${fromHere}; from the leader (${leader}) to a quorum: ${quorumMs} ms`,
    { members, leader, quorum_ms: quorumMs, limit_ms: MAX_QUORUM_MS },
    quorumMs > MAX_QUORUM_MS && `the limit is ${MAX_QUORUM_MS} ms`,
  )
}

export const checkCommit: Check = async ({ shared }) => {
  const { leaderGet, leaderPut } = await shared(measureCalls)
  const storageMs = Math.max(0, leaderPut.best - leaderGet.best)
  const limit = limitFor(leaderGet)
  return outcome(
    `a put at the leader takes ${leaderPut.best} ms, of which ${storageMs} ms is storage`,
    { put_ms: leaderPut.best, storage_ms: storageMs, limit_ms: limit },
    leaderPut.best > limit && `the limit is ${limit} ms`,
  )
}

export const checkLatency: Check = async ({ shared }) => {
  const { get, put, leaderGet, leaderPut } = await shared(measureCalls)
  const [getLimit, putLimit] = [limitFor(leaderGet), limitFor(leaderPut)]
  return outcome(
    `get ${get.best} ms (median ${get.median} ms), put ${put.best} ms (median ${put.median} ms)`,
    { get_ms: { ...get, limit: getLimit }, put_ms: { ...put, limit: putLimit } },
    (get.best > getLimit || put.best > putLimit) &&
      `the limits are ${getLimit} ms for a get and ${putLimit} ms for a put`,
  )
}

/** Uses reads, because a burst of writes could exceed the owner's write rate limit. */
export const checkConcurrency: Check = async ({ cluster, signal }) => {
  await cluster.leader(signal)
  const client = await cluster.client()
  const get = () => time(() => client.get(KEY, { signal }))
  const { alone, together } = await sample({
    alone: get,
    together: async () =>
      summarize(await Promise.all(Array.from({ length: CONCURRENT_CALLS }, get))).median,
  })
  const limit = limitFor(alone)
  return outcome(
    `a get takes ${alone.best} ms alone, and ${together.best} ms as one of ${CONCURRENT_CALLS}`,
    { alone_ms: alone.best, concurrent_ms: together.best, limit_ms: limit },
    together.best > limit && `the limit is ${limit} ms`,
  )
}
