/** Closing a client ends the locks and observers whose calls are in flight. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { connect } from '../src/index.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A fake etcd with one lock queue that holds at most one entry. */
function etcd() {
  const queueEntry = { key: 'bC85', create_revision: 10 }
  const cluster = { isQueued: false, delayMs: 0 }
  const paths: string[] = []
  const fetch = async (url: string, { body }: RequestInit): Promise<Response> => {
    paths.push(url.split('/v3/')[1] ?? '')
    if (cluster.delayMs > 0) await new Promise((resolve) => setTimeout(resolve, cluster.delayMs))
    const succeeded = !cluster.isQueued
    if (String(body).includes('request_put')) cluster.isQueued = true
    if (String(body).includes('request_delete_range')) cluster.isQueued = false
    const found = { response_range: { kvs: [queueEntry] } }
    const responses = [succeeded ? { response_put: {} } : found, found]
    const header = { revision: cluster.isQueued ? 10 : 9 }
    return Response.json({ header, ID: 9, TTL: 30, succeeded, responses })
  }
  return { cluster, paths, q: connect({ url: 'http://etcd.test', fetch }) }
}

test('closing the client cancels a lock whose lease grant is in flight, and revokes the lease', async () => {
  const { cluster, paths, q } = etcd()
  cluster.delayMs = 100
  const result = q.lock('l').catch((error: unknown) => error)
  await vi.advanceTimersByTimeAsync(50)
  q.close()
  await vi.advanceTimersByTimeAsync(1000)
  expect(await result).toMatchObject({ code: 'CANCELLED' })
  expect(paths.at(-1)).toBe('lease/revoke')
})

test('closing the client ends an observer whose read of the leader is in flight', async () => {
  const { cluster, q } = etcd()
  cluster.delayMs = 100
  const leaders = q.election('l').observe()
  const results: unknown[] = []
  void leaders.next().then(async () => results.push(await leaders.next()))
  await vi.advanceTimersByTimeAsync(50)
  q.close()
  await vi.advanceTimersByTimeAsync(1000)
  expect(results).toEqual([{ done: true }])
})
