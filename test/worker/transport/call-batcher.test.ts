/** Pipelining between the edge and a member whose responses take a fixed time, on virtual time. */
// @module-tag slow
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Method } from '../../../src/worker/context/contract.ts'
import { SharedTimers } from '../../../src/worker/context/shared-timers.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { rememberLocation } from '../../../src/worker/routing/cluster-locations.ts'
import {
  MAX_BATCHES_IN_FLIGHT,
  MAX_SESSION_BATCHES_IN_FLIGHT,
} from '../../../src/worker/transport/call-batcher.ts'
import { Prng } from '../../harness/prng.ts'
import { uniqueName } from '../deployment.ts'
import { clusterRecord, fakeMembers, write } from '../fake.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

describe.each(['requests', 'a session'])('calls from %s', (source) => {
  const window = source === 'a session' ? MAX_SESSION_BATCHES_IN_FLIGHT : MAX_BATCHES_IN_FLIGHT

  async function setUp(memberMs: number) {
    const fake = fakeMembers(source === 'a session' ? { timers: new SharedTimers() } : {})
    const cluster = uniqueName()
    rememberLocation(clusterRecord(cluster))
    const batches = { inFlight: 0, peak: 0 }
    fake.members.set(`${cluster}/m1`, async (calls) => {
      batches.peak = Math.max(batches.peak, ++batches.inFlight)
      await new Promise((resolve) => setTimeout(resolve, memberMs))
      batches.inFlight--
      return calls.map(() => ({}))
    })
    const client = clusterClient({ cluster, member: 'm1' }, fake.caller)

    /** Sends a put after each pause. Returns the latencies in round trips, in ascending order. */
    async function send(pausesMs: readonly number[]): Promise<number[]> {
      const latencies: number[] = []
      for (const ms of pausesMs) {
        await vi.advanceTimersByTimeAsync(ms)
        const sentAt = Date.now()
        void client.call(write(Method.PUT, 1)).then(({ code }) => {
          if (!code) latencies.push((Date.now() - sentAt) / memberMs)
        })
      }
      await vi.runAllTimersAsync()
      expect(latencies).toHaveLength(pausesMs.length)
      return latencies.sort((a, b) => a - b)
    }

    await send([0])
    fake.sent.length = 0
    return { send, sent: fake.sent, batches }
  }

  test.each([30, 150])('that are issued together share a round trip of %i ms', async (ms) => {
    const { send } = await setUp(ms)
    expect((await send([0, 1])).at(-1)).toBeLessThan(1.1)
    expect((await send(Array(20).fill(0))).at(-1)).toBeLessThan(1.1)
  })

  test.each([20, 200])('wait a fraction of a round trip at %i per second', async (perSecond) => {
    const { send, batches } = await setUp(150)
    const prng = new Prng(1n, 'arrivals')
    const pausesMs = Array.from({ length: 500 }, () => prng.exponential(1000 / perSecond))
    expect((await send(pausesMs))[450]).toBeLessThan(1 + 1 / window)
    expect(batches.peak).toBeLessThanOrEqual(window)
  })

  test('stay in large batches if the member is nearby and busy', async () => {
    const { send, sent } = await setUp(10)
    await send(Array(1000).fill(0.2))
    expect(1000 / sent.length).toBeGreaterThan(30)
  })
})
