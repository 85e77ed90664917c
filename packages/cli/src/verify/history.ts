/**
 * Records reads and writes of one key while the leader restarts, and checks that they are
 * linearizable. Every write has a unique value and returns the key's previous version, so only one
 * order of the calls is possible. The check is therefore exact and needs no search.
 */
import { type Check, outcome, pause } from './check.ts'

const KEY = 'history'
/** The number of calls to complete before the restart, and again after it. */
const CALLS_PER_PHASE = 30
/** Keeps two writers below a write rate limit of 10 per second. */
const WRITE_PAUSE_MS = 250
const READ_PAUSE_MS = 50

export interface Call {
  readonly start: number
  readonly end: number
  /** The key's version that a get returned, or that a put replaced. 0 if the key did not exist. */
  readonly seenVersion: number
  /** The value of that version. */
  readonly seenValue: string
  /** The value that a put wrote. Undefined for a get. */
  readonly written?: string | undefined
}

/** Describes why a history is not linearizable, or returns false if it is. */
export function findViolation(calls: readonly Call[]): string | false {
  const puts = calls
    .filter(({ written }) => written !== undefined)
    .sort((a, b) => a.seenVersion - b.seenVersion)
  const misplaced = puts.findIndex(({ seenVersion }, i) => seenVersion !== i)
  if (misplaced >= 0) return `a put was lost or applied twice near version ${misplaced + 1}`
  const values = ['', ...puts.map(({ written }) => written)]
  const wrong = calls.find(({ seenVersion, seenValue }) => values[seenVersion] !== seenValue)
  if (wrong !== undefined) return `version ${wrong.seenVersion} has a value that no put gave it`
  for (const earlier of calls) {
    const version = earlier.seenVersion + (earlier.written === undefined ? 0 : 1)
    const stale = calls.find(
      ({ start, seenVersion }) => start > earlier.end && seenVersion < version,
    )
    if (stale !== undefined)
      return `a call saw version ${stale.seenVersion} after another had completed at version ${version}`
  }
  return false
}

export const checkHistory: Check = async ({ cluster, signal: outer }) => {
  // Stops the other callers if one of them fails.
  const stop = new AbortController()
  const signal = AbortSignal.any([outer, stop.signal])
  const client = await cluster.client()
  const calls: Call[] = []
  let [nextValue, lastCall] = [0, Number.POSITIVE_INFINITY]

  const call = async (written?: string): Promise<void> => {
    const start = performance.now()
    const seen =
      written === undefined
        ? await client.get(KEY, { signal })
        : (await client.put(KEY, written, { previous: true, signal })).previous
    const [seenVersion, seenValue] = [seen?.version ?? 0, seen?.text() ?? '']
    calls.push({ start, end: performance.now(), seenVersion, seenValue, written })
  }
  const keepCalling = async (isWriter: boolean): Promise<void> => {
    while (calls.length < lastCall) {
      await call(isWriter ? `value ${++nextValue}` : undefined)
      await pause(isWriter ? WRITE_PAUSE_MS : READ_PAUSE_MS, signal)
    }
  }
  const restartLeader = async () => {
    while (calls.length < CALLS_PER_PHASE) await pause(READ_PAUSE_MS, signal)
    const leader = await cluster.leader(signal)
    const boot = async () => (await cluster.vitals(signal)).find((m) => m.name === leader)?.boot
    const before = await boot()
    await cluster.restart(leader, signal)
    const hasRestarted = (await boot()) !== before
    lastCall = calls.length + CALLS_PER_PHASE
    return { leader, hasRestarted }
  }
  const record = async () => {
    const callers = [true, true, false, false].map(keepCalling)
    const [restart] = await Promise.all([restartLeader(), ...callers])
    // A final read reveals the loss of the last write.
    await call()
    return restart
  }

  const { leader, hasRestarted } = await record().finally(() => stop.abort())
  const slowestMs = Math.round(Math.max(...calls.map(({ start, end }) => end - start)))
  return outcome(
    `${calls.length} calls across a restart of the leader (${leader}), the slowest in ${slowestMs} ms`,
    { calls: calls.length, leader, slowest_ms: slowestMs },
    findViolation(calls) || (!hasRestarted && 'the leader did not restart'),
  )
}
