import { expect, test, vi } from 'vitest'
import { connect, op, QuorateError, SettleError } from '../src/index.ts'
import { advanceTo, delay, now, silence, useVirtualTime } from './scripted.ts'

useVirtualTime()

type Body = Record<string, unknown>

const header = { cluster_id: '77', revision: '9' }
const complete = (wait_ms: number) =>
  Response.json({ header, complete: true, wait_ms, members: [{ name: 'm1', reached: true }] })

/** Responds after the requested time, with m3 missing. */
async function partial({ timeout_ms }: Body): Promise<Response> {
  await delay(Number(timeout_ms))
  const members = [{ name: 'm1', reached: true }, { name: 'm3' }]
  return Response.json({ header, members, wait_ms: 31_000 })
}

async function notReached({ timeout_ms }: Body): Promise<Response> {
  await delay(Number(timeout_ms))
  return failure('notSettled', 14, 'quorate: revision 9 has not reached any member')
}

function failure(reason: string, code: number, message: string): Response {
  return Response.json({ code, message }, { status: 503, headers: { 'quorate-reason': reason } })
}

/** Returns a client whose writes succeed at revision 9, and whose comparisons are false. */
function client(onSettle: (request: Body) => Response | Promise<Response>) {
  const calls: { readonly path: string; readonly body: Body }[] = []
  const fetch = async (url: string, init: RequestInit) => {
    const call = { path: url.replace(/.*\/v3\//, ''), body: JSON.parse(String(init.body)) }
    calls.push(call)
    return call.path === 'settle' ? onSettle(call.body) : Response.json({ header })
  }
  return { q: connect({ url: 'http://quorate', fetch }), calls }
}

/** Runs the timers, and returns the result or error of `call` with the time at which it ended. */
async function outcomeOf(call: Promise<unknown>) {
  const ended = call.catch((error: unknown) => error).then((value) => ({ value, at: now() }))
  await advanceTo(now() + 400_000)
  return ended
}

test('a put, a delete and a failed transaction settle their revision, and then wait', async () => {
  const { q, calls } = client(() => complete(5207))
  const failed = q
    .txn()
    .if(op.compare('a', 'version', '>', 0))
    .then(op.put('a', 'b'))
  for (const write of [
    () => q.put('a', 'b', { settle: true }),
    () => q.delete('a', { settle: true }),
    () => failed.commit({ settle: true }),
  ]) {
    const startedAt = now()
    const { value, at } = await outcomeOf(write())
    expect([value, at - startedAt]).toMatchObject([{ revision: 9n }, 5207])
    expect(calls.splice(0)).toMatchObject([{}, { path: 'settle', body: header }])
  }
})

test('a write whose condition is false rejects without settling', async () => {
  const { q, calls } = client(() => complete(5207))
  const options = { if: op.compare('a', 'version', '>', 0), settle: true }
  const { value } = await outcomeOf(q.put('a', 'b', options))
  expect(value).toMatchObject({ code: 'FAILED_PRECONDITION', outcome: 'not done' })
  expect(calls).toHaveLength(1)
})

test('the timeout does not limit the wait for a long lifetime', async () => {
  const { q } = client(() => complete(300_000))
  expect(await outcomeOf(q.settle(9n, { timeout: 1000 }))).toEqual({
    value: { unconfirmed: [] },
    at: 300_000,
  })
})

test('a put with a TTL settles after its lease is granted, however long that takes', async () => {
  const { q, calls } = client(() => complete(300_000))
  const { value, at } = await outcomeOf(q.put('a', 'b', { ttl: 600, settle: true }))
  expect([value, at]).toMatchObject([{ revision: 9n }, 300_000])
  expect(calls.map(({ path }) => path)).toEqual(['lease/grant', 'kv/put', 'settle'])
})

test('a rollback settles, unless it is a dry run', async () => {
  const { q, calls } = client(() => complete(5207))
  await outcomeOf(q.rollback('a', 2n, { settle: true, dryRun: true }))
  await outcomeOf(q.rollback('a', 2n, { settle: true }))
  expect(calls.map(({ path }) => path)).toEqual(['rollback', 'rollback', 'settle'])
})

test('a dry run does not invalidate a cache, but a rollback does', async () => {
  const { q, calls } = client(() => complete(0))
  const cache = q.cached('a')
  await cache.snapshot()
  for (const dryRun of [true, false]) {
    await q.rollback('a', 2n, { dryRun })
    await cache.snapshot()
  }
  expect(calls.map(({ path }) => path)).toEqual(['kv/range', 'rollback', 'rollback', 'kv/range'])
})

test('neither an early timer nor a wall clock that jumps ahead shortens the wait', async () => {
  const { q } = client(() => complete(5000))
  const { setTimeout } = globalThis
  vi.stubGlobal('setTimeout', (fn: () => void, ms: number) => setTimeout(fn, Math.ceil(ms / 2)))
  setTimeout(() => vi.setSystemTime(Date.now() + 60_000), 100)
  expect((await outcomeOf(q.settle(9n))).at).toBe(5000)
  vi.unstubAllGlobals()
})

test('a missing member is waited out from the first response, whatever the timeout', async () => {
  const { q } = client(partial)
  expect(await outcomeOf(q.put('a', 'b', { settle: true, timeout: 3000 }))).toMatchObject({
    value: { revision: 9n, unconfirmed: ['m3'] },
    at: 32_000,
  })
})

test.each([
  ['hang', silence],
  ['are rejected', () => failure('permissionDenied', 7, 'etcdserver: permission denied')],
])('a missing member is waited out if the later polls %s', async (_, respond) => {
  const { q } = client((request) => (now() < 5000 ? partial(request) : respond()))
  expect(await outcomeOf(q.settle(9n))).toEqual({ value: { unconfirmed: ['m3'] }, at: 32_000 })
})

test('a server that never completes, and responds at once, cannot keep the client polling', async () => {
  const { q } = client(() => Response.json({ header, members: [{ name: 'm3' }], wait_ms: 0 }))
  expect(await outcomeOf(q.settle(9n))).toEqual({ value: { unconfirmed: ['m3'] }, at: 0 })
})

test('a response that lists no members is not taken for a confirmation', async () => {
  const { q } = client(() => Response.json({ header }))
  expect((await outcomeOf(q.settle(9n))).value).toBeInstanceOf(SettleError)
})

test('a short timeout leaves time for the first response', async () => {
  const { q } = client(partial)
  expect(await outcomeOf(q.settle(9n, { timeout: 400 }))).toMatchObject({ at: 31_200 })
})

test('the timeout counts across polls', async () => {
  const { q } = client((request) => (now() < 2000 ? notReached(request) : silence()))
  expect(await outcomeOf(q.settle(9n, { timeout: 5000 }))).toMatchObject({ at: 5000 })
})

test('settling fails if the cluster is replaced while it waits', async () => {
  const replaced = () => failure('clusterChanged', 9, 'quorate: the cluster has changed')
  const { q } = client((request) => (now() < 5000 ? partial(request) : replaced()))
  expect((await outcomeOf(q.settle(9n))).value).toMatchObject({ reason: 'clusterChanged' })
})

test('a member that returns shortens the wait, but never lengthens it', async () => {
  for (const [returnsAt, expected] of [
    [5000, 10_000],
    [29_000, 32_000],
  ] as const) {
    const start = now()
    const { q } = client((request) =>
      now() - start < returnsAt ? partial(request) : complete(5000),
    )
    expect(await outcomeOf(q.settle(9n))).toEqual({
      value: { unconfirmed: [] },
      at: start + expected,
    })
  }
})

test('progress names the members and the remaining time', async () => {
  const { q } = client((request) => (now() < 5000 ? partial(request) : complete(700)))
  const onProgress = vi.fn()
  await outcomeOf(q.settle(9n, { onProgress }))
  const members = [
    { name: 'm1', region: '', confirmed: true },
    { name: 'm3', region: '', confirmed: false },
  ]
  expect(onProgress.mock.calls.flat()).toEqual([
    { members, remainingMs: 31_000 },
    { members, remainingMs: 27_000 },
    { members: members.slice(0, 1), remainingMs: 700 },
  ])
})

test('if no member has the revision, the call fails in time and does not repeat the write', async () => {
  const { q, calls } = client(notReached)
  const { value, at } = await outcomeOf(q.put('a', 'b', { settle: true }))
  expect(value).toBeInstanceOf(SettleError)
  expect(value).toBeInstanceOf(QuorateError)
  expect(value).toMatchObject({
    message: 'revision 9 is committed, but not settled: it has not reached any member',
    reason: 'notSettled',
    outcome: 'done',
    retryable: false,
    revision: 9n,
    result: { revision: 9n },
  })
  expect(at).toBe(14_000)
  expect(calls.filter(({ path }) => path !== 'settle')).toHaveLength(1)
})

test.each([
  ['the members', silence],
  ['the caches', () => complete(5000)],
])('an abort while waiting for %s reports the committed write', async (_, respond) => {
  const controller = new AbortController()
  setTimeout(() => controller.abort(), 100)
  const { signal } = controller
  expect(await outcomeOf(client(respond).q.put('a', 'b', { settle: true, signal }))).toMatchObject({
    value: { name: 'SettleError', code: 'CANCELLED', outcome: 'done', revision: 9n },
    at: 100,
  })
})

test('a silent server times out, and the error reports the committed write', async () => {
  const { q } = client(silence)
  expect(await outcomeOf(q.put('a', 'b', { settle: true, timeout: 2000 }))).toMatchObject({
    value: { name: 'SettleError', code: 'DEADLINE_EXCEEDED', outcome: 'done' },
    at: 2000,
  })
})

test.each([
  [404, { code: 5, message: 'Not Found' }, {}, /does not support settling/],
  [501, { code: 12, message: 'unknown service' }, {}, /does not support settling/],
  [404, { code: 5, message: 'quorate: no cluster' }, { 'quorate-reason': 'x' }, /: no cluster$/],
  [400, { code: 3, message: 'etcdserver: bad' }, {}, /: etcdserver: bad$/],
])(
  'after status %i, the error says that the write is committed',
  async (status, body, headers, why) => {
    const { q } = client(() => Response.json(body, { status, headers }))
    const { value } = await outcomeOf(q.put('a', 'b', { settle: true }))
    expect(String(value)).toMatch(/^SettleError: revision 9 is committed/)
    expect(String(value)).toMatch(why)
  },
)
