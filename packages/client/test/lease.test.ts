/** When a lease is renewed and when it is reported lost, on virtual time. */
import { expect, test } from 'vitest'
import { startRenewalGap } from '../src/coordination/lease.ts'
import { connect } from '../src/index.ts'
import { advanceTo, connectionRefused, delay, now, silence, useVirtualTime } from './scripted.ts'

useVirtualTime()

const header = { revision: '1' }
const granted = async () => Response.json({ header, ID: 7, TTL: 9 })
const renewed = async () => Response.json({ result: { header, ID: 7, TTL: 9 } })

/** Requests a lease of 9 s at time 0. Records when keepalives are sent and when it is lost. */
function scriptedLease(keepalive: () => Promise<Response> = renewed, grant = granted) {
  const seen = { keepalives: [] as number[], lostAt: undefined as number | undefined }
  let isRevoked = false
  const fetch = async (url: string): Promise<Response> => {
    if (url.endsWith('/grant')) return grant()
    if (url.endsWith('/keepalive')) {
      seen.keepalives.push(now())
      return keepalive()
    }
    const message = 'etcdserver: requested lease not found'
    if (isRevoked) return Response.json({ code: 5, message }, { status: 404 })
    isRevoked = true
    return Response.json({ header })
  }
  const q = connect({ url: 'http://etcd.test', fetch })
  const lease = q.lease(9)
  void lease.then(({ lost }) => lost.addEventListener('abort', () => (seen.lostAt = now())))
  return { q, lease, seen }
}

test('sends a keepalive after every third of the TTL', async () => {
  const { seen } = scriptedLease()
  await advanceTo(300_000)
  const keepalives = Array.from({ length: 100 }, (_, i) => 3000 * (i + 1))
  expect(seen).toEqual({ keepalives, lostAt: undefined })
})

test.each([
  [100, []],
  [2000, [2000]],
])('sends no keepalive during a renewal gap that starts at %i ms', async (start, keepalives) => {
  const { lease, seen } = scriptedLease()
  await advanceTo(start)
  await advanceTo(start + startRenewalGap(await lease))
  expect([now() - start, seen.keepalives]).toEqual([2700, keepalives])
})

test('slow responses do not delay the next keepalive', async () => {
  const { seen } = scriptedLease(
    () => delay(1500).then(renewed),
    () => delay(1500).then(granted),
  )
  await advanceTo(12_000)
  expect(seen).toEqual({ keepalives: [3000, 6000, 9000, 12_000], lostAt: undefined })
})

test('is lost one TTL after the grant was requested if no keepalive gets a response', async () => {
  const { lease, seen } = scriptedLease(silence, () => delay(1500).then(granted))
  await advanceTo(60_000)
  expect(seen).toEqual({ keepalives: [3000, 5050, 7150], lostAt: 9000 })
  expect((await lease).lost.reason).toMatchObject({ code: 'DEADLINE_EXCEEDED' })
})

test('is lost one TTL after the last successful keepalive was sent', async () => {
  const { seen } = scriptedLease(() => (now() <= 6000 ? delay(1500).then(renewed) : silence()))
  await advanceTo(60_000)
  expect(seen.lostAt).toBe(6000 + 9000)
})

const RETRIES = [3000, 3050, 3150, 3350, 3750, 4550, 5550, 6550, 7550, 8550]

test('is lost when the next retry of a keepalive would come too late', async () => {
  const { lease, seen } = scriptedLease(connectionRefused)
  await advanceTo(60_000)
  expect(seen).toEqual({ keepalives: RETRIES, lostAt: 8550 })
  expect((await lease).lost.reason).toMatchObject({ code: 'UNAVAILABLE' })
})

test('survives an outage that ends before the last retry', async () => {
  const { seen } = scriptedLease(() => (now() < 8550 ? connectionRefused() : renewed()))
  await advanceTo(12_000)
  // The next keepalive is overdue by then, so it follows at once.
  expect(seen).toEqual({ keepalives: [...RETRIES, 8551, 11_551], lostAt: undefined })
})

test('is lost at the first keepalive after another client revoked it', async () => {
  const { lease, seen } = scriptedLease(async () => Response.json({ result: { header, ID: 7 } }))
  await advanceTo(60_000)
  expect(seen).toEqual({ keepalives: [3000], lostAt: 3000 })
  expect((await lease).lost.reason).toMatchObject({ code: 'NOT_FOUND' })
})

test('is neither renewed nor lost after it was revoked, even twice', async () => {
  const { lease, seen } = scriptedLease()
  await advanceTo(4000)
  await (await lease).revoke()
  await advanceTo(60_000)
  await (await lease).revoke()
  expect(seen).toEqual({ keepalives: [3000], lostAt: undefined })
})

test('is lost at once, and no longer renewed, when the client is closed', async () => {
  const { q, seen } = scriptedLease()
  await advanceTo(4000)
  q.close()
  await advanceTo(60_000)
  expect(seen).toEqual({ keepalives: [3000], lostAt: 4000 })
})

/** A cluster with a free lock, which responds to each request after the given delay. */
function slowCluster(delays: { readonly grant: number; readonly txn: number }) {
  const fetch = async (url: string): Promise<Response> => {
    if (url.endsWith('/grant')) return delay(delays.grant).then(granted)
    if (!url.endsWith('/txn')) return silence()
    await delay(delays.txn)
    const key = { key: btoa('l/7'), lease: 7, create_revision: 2 }
    const responses = [{ response_put: {} }, { response_range: { kvs: [key] } }]
    return Response.json({ header: { revision: 2 }, succeeded: true, responses })
  }
  return connect({ url: 'http://etcd.test', fetch })
}

test('a lock takes one round trip, and is lost one TTL after it was requested', async () => {
  const times: number[] = []
  void slowCluster({ grant: 1500, txn: 1500 })
    .lock('l', { ttl: 9 })
    .then(({ lost }) => {
      times.push(now())
      lost.addEventListener('abort', () => times.push(now()))
    })
  await advanceTo(60_000)
  expect(times).toEqual([1500, 9000])
})

test('a lock is not returned if its lease was lost before the response arrived', async () => {
  const lock = slowCluster({ grant: 100, txn: 10_000 }).lock('l', { ttl: 9 })
  const rejected = expect(lock).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' })
  await advanceTo(60_000)
  await rejected
})
