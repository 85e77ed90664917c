/** The metadata that travels with calls: trace IDs, timings and the edge's request counters. */
import { expect, test, vi } from 'vitest'
import { EDGE_COUNTS_MS } from '../../../src/limits.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { Trace } from '../../../src/worker/context/trace.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { countLimited, countRequest } from '../../../src/worker/transport/edge-counts.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { broken, fakeMembers, read, write } from '../fake.ts'

useJumpingClock()

let clusters = 0
const newCluster = () => ({ cluster: `metadata${++clusters}`, member: null })

test('a read carries its trace ID, and a write only if it differs from the request ID', async () => {
  const { caller, sent } = fakeMembers()
  const target = newCluster()
  const readTrace = new Trace(null)
  await clusterClient(target, { ...caller, trace: readTrace }).call(read(Method.RANGE))
  const writeTrace = new Trace(null)
  await clusterClient(target, { ...caller, trace: writeTrace }).call(write(Method.PUT, 7))
  const parentTrace = new Trace('00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01')
  await clusterClient(target, { ...caller, trace: parentTrace }).call(write(Method.PUT, 8))
  expect(sent.map(({ calls }) => calls[0]?.trace)).toEqual([readTrace.id, '', parentTrace.id])
  expect(writeTrace.id).toBe('07'.repeat(16))
})

test('a call that fails over keeps its trace ID and reports the time across both members', async () => {
  const { caller, sent, members } = fakeMembers()
  const target = newCluster()
  members.set(`${target.cluster}/m1`, broken)
  members.set(`${target.cluster}/m2`, async (calls) => {
    await new Promise((resolve) => setTimeout(resolve, 30))
    return calls.map(() => ({ commitMs: 20 }))
  })
  const trace = new Trace(null)
  await clusterClient(target, { ...caller, trace }).call(read(Method.RANGE))
  expect(sent.map(({ object, calls }) => [object.slice(-2), calls[0]?.trace])).toEqual([
    ['m1', trace.id],
    ['m2', trace.id],
  ])
  const [, member] = /member;dur=(\d+);desc=m2, commit;dur=20$/.exec(trace.timing) ?? []
  expect(Number(member)).toBe(30)
})

test('requests for arbitrary cluster names do not evict the counters of real clusters', async () => {
  const { caller, reportedCounts } = fakeMembers()
  const [target, other] = [newCluster(), newCluster()]
  const send = (cluster: typeof target) => clusterClient(cluster, caller).call(read(Method.METRICS))
  await send(target)
  countRequest(target.cluster, '/v3/kv/put', 200)
  for (let i = 0; i < 10_000; i++) countRequest(`unknown${i}`, 'other', 401)
  countRequest(other.cluster, '/v3/kv/put', 200)
  await send(target)
  await send(other)
  expect(reportedCounts).toEqual([
    { counts: [{ path: '/v3/kv/put', status: 200, count: 1 }], limited: 0 },
    { counts: [{ path: '/v3/kv/put', status: 200, count: 1 }], limited: 0 },
  ])
})

test('counters piggyback on a batch at most once per interval, and on every metrics call', async () => {
  const { caller, reportedCounts } = fakeMembers()
  const target = newCluster()
  const send = (method: Method) => clusterClient(target, caller).call(read(method))
  countRequest(target.cluster, '/v3/kv/put', 200)
  countRequest(target.cluster, '/v3/kv/put', 200)
  countRequest(`${target.cluster}x`, '/v3/kv/put', 200)
  await send(Method.RANGE)
  expect(reportedCounts).toEqual([
    { counts: [{ path: '/v3/kv/put', status: 200, count: 2 }], limited: 0 },
  ])
  countLimited(target.cluster)
  await send(Method.RANGE)
  expect(reportedCounts).toHaveLength(1)
  await send(Method.METRICS)
  expect(reportedCounts.slice(1)).toEqual([{ counts: [], limited: 1 }])
  countRequest(target.cluster, 'other', 404)
  vi.setSystemTime(Date.now() + EDGE_COUNTS_MS)
  await send(Method.RANGE)
  expect(reportedCounts.slice(2)).toEqual([
    { counts: [{ path: 'other', status: 404, count: 1 }], limited: 0 },
  ])
  vi.setSystemTime(Date.now() + EDGE_COUNTS_MS)
  await send(Method.RANGE)
  expect(reportedCounts).toHaveLength(3)
})
