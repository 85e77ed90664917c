/** A client's retries do not multiply the load on a cluster that is in trouble. */
import { expect, test } from 'vitest'
import { connect } from '../src/index.ts'
import { LeaseKeepAlive } from '../src/rpc.ts'
import { advanceTo, now, quorateVersion, useVirtualTime } from './scripted.ts'

useVirtualTime()

function unavailable(reason: string): Response {
  const headers = { 'quorate-reason': reason }
  return Response.json({ code: 14, message: reason }, { status: 503, headers })
}

/** Returns a client of a cluster that fails with `reason` until `untilMs`, and its requests. */
function failing(reason: string, untilMs = Number.POSITIVE_INFINITY, urls = ['http://a.test']) {
  const requests: { url: string; at: number; headers: Headers }[] = []
  const fetch = async (url: unknown, init?: RequestInit): Promise<Response> => {
    if (String(url).endsWith('/version')) return quorateVersion()
    requests.push({ url: String(url), at: now(), headers: new Headers(init?.headers) })
    return now() < untilMs ? unavailable(reason) : Response.json({ header: { revision: '2' } })
  }
  return { q: connect({ urls, fetch }), requests }
}

/** Runs the calls to their end, and returns their errors. */
async function errorsOf(calls: readonly Promise<unknown>[]): Promise<unknown[]> {
  const results = Promise.allSettled(calls)
  await advanceTo(20_000)
  return (await results).flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
}

const times = <T>(length: number, call: () => T): T[] => Array.from({ length }, call)

test('waits a second after overload, and does not move to another URL', async () => {
  const { q, requests } = failing('overloaded', 1500, ['http://a.test', 'http://b.test'])
  expect(await errorsOf([q.put('k', 'v')])).toEqual([])
  expect(requests.map(({ url, at }) => [new URL(url).host, at])).toEqual([
    ['a.test', 0],
    ['a.test', 1000],
    ['a.test', 2000],
  ])
})

test('100 puts to an overloaded cluster cause few retries', async () => {
  const { q, requests } = failing('overloaded')
  const errors = await errorsOf(times(100, () => q.put('k', 'v')))
  expect(errors).toHaveLength(100)
  for (const error of errors) expect(error).toMatchObject({ reason: 'overloaded', retryable: true })
  expect(requests.length).toBeLessThanOrEqual(100 + 10 + 15)
})

test('any number of concurrent calls outlast a failover', { tags: 'slow' }, async () => {
  const { q } = failing('noLeader', 2500)
  expect(await errorsOf(times(300, () => q.put('k', 'v')))).toEqual([])
})

test('a long outage limits the retries of many calls, but not those of a few', {
  tags: 'slow',
}, async () => {
  const many = failing('noLeader')
  const few = failing('noLeader', 14_000)
  const calls = [...times(100, () => many.q.put('k', 'v')), ...times(5, () => few.q.put('k', 'v'))]
  expect(await errorsOf(calls)).toHaveLength(100)
  expect(many.requests.length).toBeLessThanOrEqual(100 * 7 + 100 + 150)
})

test('keepalives are retried after other calls have spent the budget', async () => {
  const { q } = failing('overloaded', 3000)
  const puts = times(100, () => q.put('k', 'v').catch(() => {}))
  expect(await errorsOf([...puts, ...times(20, () => q.call(LeaseKeepAlive, { ID: 1n }))])).toEqual(
    [],
  )
})

test('a write that was rate limited is resent as a first attempt', async () => {
  const { q, requests } = failing('writeRateLimited', 500)
  expect(await errorsOf([q.put('k', 'v')])).toEqual([])
  expect(requests.map(({ headers }) => headers.get('quorate-request-age'))).toEqual([null, null])
})
