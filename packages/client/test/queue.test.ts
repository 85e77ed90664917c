/** A lock's queue entry is cleaned up even if the cluster is temporarily unreachable. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { connect } from '../src/index.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A fake etcd with one lock queue that holds at most one entry. */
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

test('a lock on the caller’s lease is released when the cluster is reachable again', async () => {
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

test('a waiter that times out deletes its queue entry even if the response to its put was lost', async () => {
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
