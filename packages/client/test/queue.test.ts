/** Who stands in a queue, and for how long, where the cluster is away. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { connect } from '../src/index.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** An etcd with one queue, where one lease may have a place. */
function etcd() {
  const own = { key: 'bC85', create_revision: 10 }
  const cluster = { isTaken: false, isAway: false, losesResponses: false }
  const fetch = async (url: string, { body }: RequestInit): Promise<Response> => {
    if (cluster.isAway) throw new TypeError('connect ECONNREFUSED')
    const succeeded = !cluster.isTaken
    if (String(body).includes('request_put')) cluster.isTaken = true
    if (String(body).includes('request_delete_range')) cluster.isTaken = false
    if (cluster.losesResponses && url.endsWith('/txn')) throw new TypeError('read ECONNRESET')
    const found = { response_range: { kvs: [own] } }
    const responses = [succeeded ? { response_put: {} } : found, found]
    const header = { revision: cluster.isTaken ? 10 : 9 }
    return Response.json({ header, ID: 9, TTL: 30, succeeded, responses })
  }
  return { cluster, q: connect({ url: 'http://etcd.test', session: false, fetch }) }
}

test('a lock with a lease that goes on is released when the cluster is back', async () => {
  const { cluster, q } = etcd()
  const lease = await q.lease(30)
  const lock = await q.lock('l', { lease })
  cluster.isAway = true
  const left = lock[Symbol.asyncDispose]()
  await vi.advanceTimersByTimeAsync(8000)
  cluster.isAway = false
  await vi.advanceTimersByTimeAsync(3000)
  await left
  expect([cluster.isTaken, lease.lost.aborted]).toEqual([false, false])
  await lease.revoke()
})

test('a place that was taken without an answer is left by who has given it up', async () => {
  const { cluster, q } = etcd()
  const lease = await q.lease(30)
  cluster.losesResponses = true
  const given = expect(q.lock('l', { lease, timeout: 2000 })).rejects.toMatchObject({
    code: 'DEADLINE_EXCEEDED',
  })
  await vi.advanceTimersByTimeAsync(1500)
  expect(cluster.isTaken).toBe(true)
  await vi.advanceTimersByTimeAsync(1000)
  cluster.losesResponses = false
  await vi.advanceTimersByTimeAsync(3000)
  await given
  expect([cluster.isTaken, lease.lost.aborted]).toEqual([false, false])
  await lease.revoke()
})
