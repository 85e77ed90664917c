/** Data that is no longer charged to the memory budget must be collectable. */
// @module-tag slow
import { expect, test } from 'vitest'
import { CallServer } from '../../src/durable/call-server.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { Trace } from '../../src/worker/context/trace.ts'
import { Cluster } from '../harness/cluster.ts'
import { liveBufferMiB } from '../harness/memory.ts'

const { CallBatch, Method } = quorate.member

test('a pending call does not keep the rest of its batch in memory', async () => {
  const cluster = Cluster.alwaysAwake(1)
  const server = new CallServer(cluster.leader.instance)
  // The read waits for a quorum, and the other calls are rejected at once as malformed.
  const read = { method: Method.RANGE, body: Uint8Array.of(0x0a, 1, 97) }
  const post = () => {
    const malformed = () => ({ method: Method.RANGE, body: new Uint8Array(2 ** 20).fill(0xff) })
    const calls = [read, malformed(), malformed(), malformed()]
    return server.handleBatch(CallBatch.encode({ calls }).finish())
  }

  const before = liveBufferMiB()
  const responses = Array.from({ length: 6 }, post)
  expect(liveBufferMiB() - before).toBeLessThan(1)
  cluster.run(1000)
  await Promise.all(responses)
})

test("a request's trace does not keep a response in memory", () => {
  const trace = new Trace(null)
  const record = () => trace.recordCall('m1', 1, 2, { body: new Uint8Array(2 ** 22), applyMs: 3 })
  const before = liveBufferMiB()
  record()
  expect(liveBufferMiB() - before).toBeLessThan(1)
  expect(trace.timing).toContain('apply;dur=3')
})
