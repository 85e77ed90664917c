/**
 * Checks sleep, watches and leases. They share one idle period, which starts with a watch open and
 * a lease granted. The members should be evicted during that period, and the lease should then
 * expire although no request wakes the cluster.
 */
import type { Watcher } from '@quorate/client'
import { LeaseGrant } from '@quorate/client/rpc'
import { CommandError } from '../errors.ts'
import { type Check, type CheckContext, type Outcome, outcome, pause } from './check.ts'
import { CALL_TIMEOUT_MS } from './temporary-clusters.ts'

const PREFIX = 'idle/'
const [LEASED_KEY, LAST_KEY] = [`${PREFIX}leased`, `${PREFIX}last`]
/** A cluster sleeps after about 2 seconds, and Cloudflare evicts its members 10 seconds later. */
const IDLE_SECONDS = 20
const TTL_SECONDS = IDLE_SECONDS + 5
/** Allows for a cold start and an election after the leader's alarm or the next member's. */
const MAX_LATE_MS = 10_000
/** A lease may end this much early if the leader's clock jumps. See docs/internals/leases.md. */
const CLOCK_TOLERANCE_MS = 1000
const POLL_MS = 50
const SLEEP_TIMEOUT_MS = 20_000
const SLEEP_POLL_MS = 500

/** Records a watcher's events and their arrival times. */
class EventLog {
  readonly events: { readonly text: string; readonly at: number }[] = []
  error: Error | undefined

  /** Stops after `limit` events, so that a broken server cannot fill the memory. */
  async record(watcher: Promise<Watcher>, limit: number): Promise<void> {
    try {
      for await (const { type, key } of await watcher)
        if (this.events.push({ text: `${type} ${key}`, at: performance.now() }) >= limit) return
    } catch (error) {
      this.error = error as Error
    }
  }

  /** Returns the time at which an event arrived, or undefined if it has not by `deadline`. */
  async waitFor(text: string, deadline: number, signal: AbortSignal): Promise<number | undefined> {
    for (;;) {
      const event = this.events.find((event) => event.text === text)
      if (event !== undefined || performance.now() >= deadline) return event?.at
      await pause(POLL_MS, signal)
    }
  }
}

/** Polls until every member is asleep. Returns their metrics and the number of polls. */
export async function untilAsleep({ cluster, signal }: CheckContext) {
  const deadline = performance.now() + SLEEP_TIMEOUT_MS
  for (let polls = 1; performance.now() < deadline; polls++) {
    await pause(SLEEP_POLL_MS, signal)
    const members = await cluster.vitals(signal)
    if (members.every(({ isAwake }) => !isAwake)) return { members, polls }
  }
  const problem = `the cluster did not sleep within ${SLEEP_TIMEOUT_MS / 1000} s`
  throw new CommandError(`${problem}, so it is billed while idle`)
}

/** Opens the watch, grants the lease, and sends nothing for the idle period. */
async function stayIdle({ cluster, signal }: CheckContext) {
  const client = await cluster.client()
  const log = new EventLog()
  // The watch outlives the check that opens it. The end of the run closes it.
  const watcher = client.watch({ prefix: PREFIX })
  void log.record(watcher, 10)
  // Only the watch check fails if the watch does, with the error in `log`.
  await watcher.catch(() => {})
  await cluster.leader(signal)
  const before = await cluster.vitals(signal)

  const start = performance.now()
  const { ID } = await client.call(LeaseGrant, { TTL: BigInt(TTL_SECONDS) }, { signal })
  const grantMs = performance.now() - start
  await client.put(LEASED_KEY, '', { lease: ID, signal })
  await pause(start + IDLE_SECONDS * 1000 - performance.now(), signal)

  const after = await cluster.vitals(signal)
  const awake = after.filter(({ isAwake }) => isAwake).map(({ name }) => name)
  const inMemory = after.filter(({ boot }, i) => boot === before[i]?.boot).map(({ name }) => name)
  // A new incarnation that has been awake was woken during the idle period.
  const woken = after.filter(({ usage }) => usage.awakeSeconds > 0).map(({ name }) => name)
  return { log, due: start + TTL_SECONDS * 1000, grantMs, awake, inMemory, woken }
}

/** Waits for the lease to expire. Any request before that could wake the cluster. */
async function awaitExpiry({ cluster, signal, shared }: CheckContext) {
  const { log, due, grantMs } = await shared(stayIdle)
  const client = await cluster.client()
  const isPresent = async (consistency: 'serializable' | 'linearizable') =>
    (await client.get(LEASED_KEY, { consistency, signal })) !== null
  const wasLost = !(await isPresent('serializable')) && performance.now() < due - CLOCK_TOLERANCE_MS
  const deletedAt = await log.waitFor(`delete ${LEASED_KEY}`, due + grantMs + MAX_LATE_MS, signal)
  // A linearizable read wakes the cluster, which could expire the lease before it responds.
  const remains = await isPresent(deletedAt === undefined ? 'serializable' : 'linearizable')
  const lateMs = deletedAt === undefined ? null : Math.round(deletedAt - due)
  return { isEarly: wasLost || (lateMs ?? 0) < -CLOCK_TOLERANCE_MS, remains, lateMs }
}

/** A check that found no problem has proved nothing about hibernation unless that happened. */
export function acrossHibernation(result: Outcome, inMemory: readonly string[]): Outcome {
  if (result.status === 'failed' || inMemory.length === 0) return result
  const summary = `${result.summary}, but ${inMemory.join(', ')} did not hibernate`
  return { ...result, status: 'unknown', summary }
}

export const checkSleep: Check = async ({ cluster, shared }) => {
  const { awake, inMemory, woken } = await shared(stayIdle)
  const { members } = cluster
  const problems = [
    [awake, 'still awake'],
    [inMemory, 'still in memory, which may be billed'],
    [woken, 'woken without a request'],
  ] as const
  const count = members.filter((name) => !problems.some(([list]) => list.includes(name))).length
  const problem = problems.find(([list]) => list.length > 0)
  return outcome(
    `${count} of ${members.length} members asleep and evicted after ${IDLE_SECONDS} s without requests`,
    { hibernated: count, members: members.length, idle_seconds: IDLE_SECONDS },
    problem !== undefined && `${problem[1]}: ${problem[0].join(', ')}`,
  )
}

export const checkLease: Check = async ({ shared }) => {
  const { inMemory } = await shared(stayIdle)
  const { isEarly, remains, lateMs } = await shared(awaitExpiry)
  const limit = `${MAX_LATE_MS / 1000} s`
  const when = lateMs === null ? `within ${limit} of its TTL` : `${lateMs} ms after its TTL`
  const fate = isEarly ? 'ended early' : remains ? 'did not expire' : `expired ${when}`
  const problem = isEarly
    ? 'its key was deleted before the TTL had passed'
    : remains && `its key must be deleted within ${limit} of the TTL`
  const figures = { ttl_seconds: TTL_SECONDS, late_ms: lateMs, limit_ms: MAX_LATE_MS }
  const result = outcome(`a lease of ${TTL_SECONDS} s ${fate}`, figures, problem)
  return acrossHibernation(result, inMemory)
}

export const checkWatch: Check = async ({ cluster, signal, shared }) => {
  const { log, inMemory } = await shared(stayIdle)
  await shared(awaitExpiry)
  const client = await cluster.client()
  // If the lease has not expired, this causes the event that its expiry would have caused.
  await client.delete(LEASED_KEY, { signal })
  const start = performance.now()
  await client.put(LAST_KEY, '', { signal })
  const last = `put ${LAST_KEY}`
  const arrivedAt = await log.waitFor(last, start + CALL_TIMEOUT_MS / 2, signal)
  if (log.error !== undefined) throw log.error
  const expected = [`put ${LEASED_KEY}`, `delete ${LEASED_KEY}`, last].join(', ')
  const received = log.events.map(({ text }) => text)
  const ms = arrivedAt === undefined ? null : Math.round(arrivedAt - start)
  const result = outcome(
    `received ${received.length} of 3 events${ms === null ? '' : `, the last ${ms} ms after its put was sent`}`,
    { events: received.length, delivery_ms: ms },
    received.join(', ') !== expected &&
      `expected ${expected}, but got ${received.join(', ') || 'none'}`,
  )
  return acrossHibernation(result, inMemory)
}
