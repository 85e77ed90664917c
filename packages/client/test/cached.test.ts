/** When a cached read waits, how stale it may be and which calls it makes, on virtual time. */
import { describe, expect, test, vi } from 'vitest'
import { b64, bytes, unb64 } from '../../../test/harness/encoding.ts'
import { Prng } from '../../../test/harness/prng.ts'
import { MEMORY_MS } from '../src/cache/policy.ts'
import { RangeResponse } from '../src/generated/messages.ts'
import { type CachedOptions, type ConnectOptions, connect, op } from '../src/index.ts'
import { Range } from '../src/rpc.ts'
import { resetCaches } from '../src/testing/index.ts'
import { isWorker } from '../src/transport/caller.ts'
import { encode } from '../src/transport/protobuf.ts'
import { advanceTo, connectionRefused, delay, now, silence, useVirtualTime } from './scripted.ts'

useVirtualTime()

/**
 * Stubs the global `fetch` with a fake cluster that has one key, `flags/dark`. Every write through
 * the client sets that key to `written`.
 */
function cluster(initial: string) {
  const values = [initial]
  const server = {
    id: '7',
    /** The cache lifetime. If undefined, the server ignores the extension, as etcd does. */
    lifetime: 10_000 as number | undefined,
    /** The number of revisions that the nearest member is behind. */
    lag: 0,
    /** Whether serializable responses are marked as stale. */
    isStale: false,
    /** How long a response takes to arrive. */
    latency: 0,
    /** The ranges that were requested, as `local at 0` or `quorum at 0`. */
    calls: [] as string[],
    /** If it returns a promise, that replaces the response to a range. */
    fault: (_isLocal: boolean): Promise<Response> | undefined => undefined,
    losesWriteResponses: false,
    put: (value: string) => values.push(value),
    restore: (value: string) => values.splice(0, values.length, value),
  }
  vi.stubGlobal('fetch', async (url: string, { body }: RequestInit): Promise<Response> => {
    if (url.endsWith('/authenticate')) return Response.json({ token: 'token' })
    if (url.endsWith('/version')) return Response.json({ etcdserver: '3.7.3' })
    if (!url.endsWith('/range')) {
      const header = { cluster_id: server.id, revision: server.put('written') }
      if (server.losesWriteResponses) throw new TypeError('connection reset')
      return Response.json({ header, succeeded: true })
    }
    const { key, serializable, quorate_cache: copy } = JSON.parse(String(body))
    server.calls.push(`${serializable ? 'local' : 'quorum'} at ${now()}`)
    const fault = server.fault(serializable)
    if (fault) return fault
    const revision = values.length - (serializable ? server.lag : 0)
    const { id, lifetime, latency } = server
    const unchanged = lifetime && copy?.cluster_id === id && Number(copy.revision) === revision
    const value = b64(values[revision - 1] ?? '')
    const kv = { key: b64('flags/dark'), value, mod_revision: revision }
    const stale = serializable && server.isStale
    if (latency > 0) await delay(latency)
    return Response.json({
      header: { cluster_id: id, revision },
      kvs: !unchanged && 'flags/dark'.startsWith(unb64(key)) ? [kv] : [],
      quorate_cache:
        lifetime === undefined ? undefined : { lifetime_ms: lifetime, unchanged, stale },
    })
  })
  return server
}

type Fault = ReturnType<typeof cluster>['fault']

const url = 'http://etcd.test'
const denied = async () =>
  Response.json({ code: 7, message: 'etcdserver: permission denied' }, { status: 403 })
const shed =
  (reason: string, seconds = '1') =>
  async () => {
    const headers = { 'quorate-reason': reason, 'retry-after': seconds }
    return Response.json({ code: 14, message: '' }, { status: 503, headers })
  }
/** A waiting read notices at its next poll that the refresh has taken three seconds. */
const LATE = 'after 3005'
const fallback = { dark: { $text: 'bundled' } }

function reader(options?: CachedOptions, q = connect({ url })) {
  const flags = q.cached('flags/', options)
  /** Reads the flag, and describes the result and how long it took. It runs timers only if needed. */
  const read = async (): Promise<string> => {
    const start = now()
    let result: string | undefined
    void flags
      .snapshot()
      .then(
        ({ entries, stale }) => `${stale ? 'stale ' : ''}${entries.get('flags/dark')?.text()}`,
        ({ code }) => code,
      )
      .then((text) => (result = now() > start ? `${text} after ${now() - start}` : text))
    await vi.advanceTimersByTimeAsync(0)
    while (result === undefined) {
      await vi.advanceTimersToNextTimerAsync()
      await vi.advanceTimersByTimeAsync(0)
    }
    return result
  }
  const readAt = async (ms: number) => {
    await advanceTo(ms)
    return read()
  }
  return { q, flags, read, readAt }
}

describe('refreshing', () => {
  test('a hundred thousand reads make one call', { tags: 'slow' }, async () => {
    const { calls } = cluster('on')
    const { flags } = reader()
    await Promise.all([flags.getAll(), flags.getAll(), advanceTo(10)])
    for (let i = 0; i < 100_000; i++)
      if ((await flags.get('flags/dark').text()) !== 'on') throw new Error(`read ${i} is wrong`)
    expect(await flags.get('flags/light')).toBeNull()
    expect((await flags.getAll()).map(({ key }) => key)).toEqual(['flags/dark'])
    await advanceTo(3_600_000)
    expect(calls).toEqual(['local at 0'])
  })

  test.each([
    [100, 0],
    [1000, 4],
    [3000, 27],
    [10_000, 63],
    [30_000, 85],
  ])(
    'at one read per %i ms on average, about %i in 100 wait',
    { tags: 'slow' },
    async (gap, percent) => {
      const READS = 4000
      const random = new Prng(1n, 'reads')
      vi.mocked(Math.random).mockImplementation(() => random.float())
      Object.assign(cluster('on'), { lifetime: 5000, latency: 20 })
      const { readAt } = reader()
      let waited = 0
      for (let i = 0; i < READS; i++)
        if ((await readAt(now() - gap * Math.log(1 - Math.random()))) !== 'on') waited++
      expect(Math.abs((100 * waited) / READS - percent)).toBeLessThan(2)
    },
  )

  test.each([
    [{}, 'local'],
    [{ maxStale: 10_000 }, 'quorum'],
  ])('with %o, a valid copy is refreshed in the background', async (options, kind) => {
    const server = cluster('old')
    server.latency = 100
    const { readAt } = reader(options)
    expect(await readAt(0)).toBe('old after 100')
    server.put('new')
    for (const ms of [4999, 5000, 5099]) expect(await readAt(ms)).toBe('old')
    expect(await readAt(5100)).toBe('new')
    expect(server.calls).toEqual([`${kind} at 0`, `${kind} at 5000`])
  })

  test('jitter delays the refresh to at most three quarters of the lifetime', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(1)
    const { calls } = cluster('on')
    const { readAt } = reader()
    for (const ms of [0, 7499, 7500]) await readAt(ms)
    expect(calls).toEqual(['local at 0', 'local at 7500'])
  })

  test.each([
    [{}, 10_000, 10_000],
    [{ maxStale: 60_000 }, 10_000, 10_000],
    [{ maxStale: 1000 }, 10_000, 1000],
    [{ maxStale: 60_000 }, undefined, 60_000],
    [{}, undefined, 5000],
  ])(
    'with %o and a lifetime of %s, a copy expires %i ms after its request',
    async (options, lifetime, ms) => {
      const server = Object.assign(cluster('old'), { lifetime, latency: 400 })
      const [early, late] = [reader(options), reader(options)]
      await Promise.all([early.flags.getAll(), late.read()])
      server.put('new')
      expect(await early.readAt(ms - 1)).toBe('old')
      expect(await late.readAt(ms)).toBe('new after 400')
    },
  )

  test('a lowered lifetime applies from the next refresh, and 0 disables caching', async () => {
    const server = cluster('old')
    const { read, readAt } = reader()
    await read()
    server.lifetime = 0
    await readAt(5000)
    server.put('new')
    expect(await read()).toBe('new')
  })

  test.each([10_000, undefined])(
    'entries keep their identity until they change (lifetime %s)',
    async (lifetime) => {
      const server = Object.assign(cluster('old'), { lifetime })
      const { flags } = reader()
      const { entries } = await flags.snapshot()
      await advanceTo(10_000)
      expect((await flags.snapshot()).entries).toBe(entries)
      server.put('new')
      await advanceTo(20_000)
      expect(await flags.snapshot()).toMatchObject({ revision: 2n, stale: false })
      expect(entries.get('flags/dark')?.text()).toBe('old')
    },
  )

  test('a read does not accept a response that was requested more than a lifetime before it', async () => {
    const server = Object.assign(cluster('old'), { lifetime: 500, latency: 900 })
    const { flags, readAt } = reader()
    const first = flags.get('flags/dark').text()
    await advanceTo(100)
    server.put('new')
    server.latency = 10
    expect(await readAt(600)).toMatch(/^new after 3\d\d$/)
    expect(await first).toBe('old')
  })

  test('a late response does not replace a newer copy or extend its life', async () => {
    const server = Object.assign(cluster('old'), { latency: 3000 })
    const { q, flags, read, readAt } = reader()
    const slow = flags.get('flags/dark').text()
    await advanceTo(100)
    Object.assign(server, { latency: 0, lifetime: 4000 })
    await q.put('flags/dark', 'written')
    expect(await read()).toBe('written')
    await advanceTo(3000)
    expect(await slow).toBe('written')
    server.put('new')
    expect(await readAt(4100)).toBe('new')
  })

  test('a lagging member renews the copy without moving it backward', async () => {
    const server = cluster('old')
    server.put('new')
    const { readAt } = reader()
    await readAt(0)
    server.lag = 1
    for (const ms of [10_000, 14_999]) expect(await readAt(ms)).toBe('new')
    expect(server.calls).toEqual(['local at 0', 'local at 10000'])
  })

  test.each([
    ['a new cluster ID', { id: '8' }, []],
    ['the same ID, on etcd', { lifetime: undefined }, ['quorum at 10000']],
  ])('a restore to an older revision is noticed with %s', async (_, change, extraCalls) => {
    const server = cluster('old')
    server.put('new')
    const { readAt } = reader()
    await readAt(0)
    Object.assign(server, change).restore('restored')
    expect(await readAt(10_000)).toBe('restored')
    expect(server.calls).toEqual(['local at 0', 'local at 10000', ...extraCalls])
  })

  test('resetCaches discards the copy', async () => {
    const server = cluster('old')
    const { read } = reader()
    await read()
    server.put('new')
    resetCaches()
    expect(await read()).toBe('new')
  })
})

describe('own writes', () => {
  type Client = ReturnType<typeof connect>
  const writes: [string, boolean, (q: Client) => Promise<unknown>][] = [
    ['a put', true, (q) => q.put('flags/a', 'v')],
    ['a put of the prefix itself', true, (q) => q.put('flags/', 'v')],
    ['a delete', true, (q) => q.delete('flags/a')],
    ['a delete around the prefix', true, (q) => q.delete({ from: 'a', to: 'g' })],
    ['a delete without an end', true, (q) => q.delete({ from: 'flags/z' })],
    ['a put in a namespace', true, (q) => q.namespace('fla').put('gs/a', 'v')],
    ['stm', true, (q) => q.stm((tx) => tx.put('flags/a', 'v'))],
    [
      'a nested transaction',
      true,
      (q) =>
        q
          .txn()
          .else(q.txn().then(op.put('flags/a', 'v')))
          .commit(),
    ],
    ['a put before the prefix', false, (q) => q.put('flags', 'v')],
    ['a put after the prefix', false, (q) => q.put('flags0', 'v')],
    ['a delete up to the prefix', false, (q) => q.delete({ from: 'a', to: 'flags/' })],
    ['a put in another namespace', false, (q) => q.namespace('x/').put('flags/a', 'v')],
    ['a transaction that reads', false, (q) => q.txn().else(op.get('flags/a')).commit()],
  ]
  test.each(writes)('%s invalidates the copy: %s', async (_, invalidates, write) => {
    cluster('old')
    const { q, read } = reader()
    await read()
    await write(q)
    expect(await read()).toBe(invalidates ? 'written' : 'old')
  })

  test('a quorum is read if the nearest member lacks the write, also by a new cache', async () => {
    const server = cluster('old')
    const { q, read } = reader()
    await q.put('flags/dark', 'written')
    server.lag = 1
    expect([await read(), await read()]).toEqual(['written', 'written'])
    expect(server.calls).toEqual(['local at 0', 'quorum at 0'])
  })

  test.each([
    ['is read through a quorum', undefined, 'written after 10'],
    ['does not block reads without a quorum', silence(), `stale old ${LATE}`],
  ])('a write with an unknown outcome %s', async (_, quorumFault, expected) => {
    const server = cluster('old')
    const { q, read } = reader()
    await read()
    server.losesWriteResponses = true
    const write = q.put('flags/dark', 'written').catch(({ outcome }) => outcome)
    await advanceTo(1000)
    expect(await write).toBe('unknown')
    Object.assign(server, { lag: 1, latency: 10 })
    server.fault = (isLocal) => (isLocal ? undefined : quorumFault)
    expect(await read()).toBe(expected)
  })

  test('a write whose response is too large invalidates the copy, also over a binding', async () => {
    let value = 'old'
    const call = async (method: number) => {
      if (method === Range.method) {
        const kvs = [{ key: bytes('flags/dark'), value: bytes(value) }]
        return encode(RangeResponse, { header: { revision: 1n }, kvs })
      }
      value = 'written'
      return { code: 8, text: 'too large', reason: 'writeResponseTooLarge', unknown: false }
    }
    const binding = { call, fetch: silence }
    const q = connect(binding)
    const flags = q.cached('flags/')
    expect(await flags.get('flags/dark').text()).toBe('old')
    await expect(q.put('flags/dark', 'written', { previous: true })).rejects.toThrow('too large')
    expect(await flags.get('flags/dark').text()).toBe('written')
  })

  test('a cache still sees them after the client has cached many other prefixes', async () => {
    cluster('old')
    const { q, read } = reader()
    await read()
    for (let i = 0; i < 300; i++) await q.cached(`other/${i}`).getAll()
    await q.put('flags/dark', 'written')
    expect(await read()).toBe('written')
  })
})

describe('an outage', () => {
  async function outage(options: CachedOptions, fault: () => Promise<Response> = silence) {
    const server = cluster('on')
    const cache = reader(options)
    await cache.read()
    server.fault = fault
    return { server, ...cache }
  }

  test.each([
    [{}, 'stale on', 'stale on'],
    [{ maxStale: 10_000 }, 'DEADLINE_EXCEEDED after 10005', 'DEADLINE_EXCEEDED'],
  ])('with %o, a busy reader gets its copy until that expires', async (options, first, later) => {
    const { readAt } = await outage(options)
    for (let ms = 0; ms < 10_000; ms += 10) expect(await readAt(ms)).toBe('on')
    expect([await readAt(10_000), await readAt(now() + 1000)]).toEqual([first, later])
  })

  test.each([50, 500, 3000])(
    'with a read every %i ms, only the first waits and logs, until a refresh succeeds',
    { tags: 'slow' },
    async (interval) => {
      const log = vi.spyOn(console, 'error').mockImplementation(() => {})
      const server = cluster('v0')
      const { read, readAt } = reader()
      await read()
      for (const outages of [1, 2]) {
        server.fault = silence
        expect(await readAt(now() + 20_000)).toBe(`stale v${outages - 1} ${LATE}`)
        for (let ms = 0; ms < 60_000; ms += interval)
          expect(await readAt(now() + interval)).toBe(`stale v${outages - 1}`)
        expect(log).toHaveBeenCalledTimes(outages)
        server.fault = () => undefined
        server.put(`v${outages}`)
        expect(await readAt(now() + 10_000)).toBe(`v${outages}`)
      }
      expect(log).toHaveBeenCalledWith(
        'quorate: serving stale values of "flags/": the call timed out',
      )
    },
  )

  test('one cache’s failures do not make another stale', async () => {
    const server = Object.assign(cluster('on'), { fault: silence as Fault, latency: 10 })
    const { q, read } = reader({ fallback })
    expect(await read()).toBe(`stale bundled ${LATE}`)
    server.fault = () => undefined
    expect(await reader({ fallback }, q).read()).toBe('on after 10')
  })

  test('a reader without a copy waits for recovery', async () => {
    const server = Object.assign(cluster('on'), { fault: connectionRefused as Fault })
    const [early, late] = [reader(), reader()]
    expect(await late.read()).toBe('UNAVAILABLE after 15000')
    expect(await late.readAt(16_000)).toBe('UNAVAILABLE')
    setTimeout(() => Object.assign(server, { fault: () => undefined, latency: 10 }), 3000)
    expect(await early.read()).toMatch(/^on after [34]\d{3}$/)
    expect(await late.readAt(200_000)).toBe('on after 10')
  })

  test('a busy reader that fails closed waits once, and then throws at once', async () => {
    const { server, readAt } = await outage({ maxStale: 10_000 })
    expect(await readAt(10_000)).toBe('DEADLINE_EXCEEDED after 15000')
    for (let ms = 26_000; ms < 200_000; ms += 1000)
      expect(await readAt(ms)).toBe('DEADLINE_EXCEEDED')
    Object.assign(server, { fault: () => undefined, latency: 10 })
    expect(await readAt(210_000)).toBe('on after 10')
  })

  test('a failure that no read has noticed does not make a much later read stale', async () => {
    const { server, readAt } = await outage({}, connectionRefused)
    expect(await readAt(5000)).toBe('on')
    Object.assign(server, { fault: () => undefined, latency: 10 })
    expect(await readAt(20_000)).toBe('on after 10')
  })

  test('a slow cold start does not make the next read stale', async () => {
    const server = Object.assign(cluster('on'), { latency: 2500, lifetime: 5000 })
    const { readAt } = reader()
    expect(await readAt(0)).toMatch(/^on after 25\d\d$/)
    server.latency = 10
    expect(await readAt(7000)).toBe('on after 10')
  })

  test('errors that are slow to arrive delay a reader again only once it has forgotten them', async () => {
    const { readAt } = await outage({}, () => delay(500).then(connectionRefused))
    expect(await readAt(20_000)).toBe('stale on after 1000')
    expect(await readAt(20_000 + MEMORY_MS - 1)).toBe('stale on')
    expect(await readAt(20_000 + 2 * MEMORY_MS - 1)).toBe('stale on after 1000')
  })

  test('the fallback applies only until there is a copy', async () => {
    const server = cluster('on')
    server.fault = silence
    const { flags, read, readAt } = reader({
      fallback: { z: { a: 1 }, 'flags/dark': fallback.dark },
    })
    expect([await read(), await read()]).toEqual([`stale bundled ${LATE}`, 'stale bundled'])
    const entries = (await flags.getAll()).map((entry) => `${entry.key}=${entry.text()}`)
    expect(entries).toEqual(['flags/dark=bundled', 'flags/z={"a":1}'])
    server.fault = () => undefined
    await readAt(10_000)
    server.fault = connectionRefused
    expect(await readAt(60_000)).toBe('stale on')
  })

  test('a cluster that is always slow delays a busy reader once, and still updates the copy', async () => {
    const { server, readAt } = await outage({})
    Object.assign(server, { fault: () => undefined, latency: 7000, lifetime: 1000 }).put('new')
    expect(await readAt(20_000)).toBe(`stale on ${LATE}`)
    for (let ms = 24_000; ms < 32_000; ms += 1000) expect(await readAt(ms)).toBe('stale on')
    for (let ms = 32_000; ms < 200_000; ms += 1000) expect(await readAt(ms)).toBe('stale new')
  })

  test('late responses do not shorten the backoff', async () => {
    const { server, readAt } = await outage({})
    Object.assign(server, { fault: () => undefined, latency: 4500, lifetime: 5000 })
    for (let ms = 10_000; ms < 70_000; ms = now() + 50) await readAt(ms)
    expect(server.calls.length - 1).toBe(isWorker ? 17 : 15)
  })

  test.runIf(isWorker)('a dead refresh delays a read by two seconds', async () => {
    const server = Object.assign(cluster('old'), { lifetime: 60_000 })
    const { readAt } = reader()
    await readAt(0)
    server.fault = silence
    for (const ms of [40_000, 45_000, 50_000, 59_999]) {
      await readAt(ms)
      vi.clearAllTimers()
    }
    Object.assign(server, { fault: () => undefined }).put('new')
    expect(await readAt(60_000)).toBe('new after 2005')
  })

  test('a successful write ends stale reads at once', async () => {
    const { q, server, read, readAt } = await outage({})
    await readAt(20_000)
    server.fault = () => undefined
    await q.put('flags/dark', 'written')
    expect(await read()).toBe('written')
  })

  test.each([
    [200, '<html>'],
    [200, '{}'],
    [200, 'null'],
    [200, '{"header":{"title":"Sign in"},"kvs":[]}'],
    [401, '{"code":16,"message":"Unauthenticated"}'],
    [403, '{"error":{"code":403,"message":"Forbidden"}}'],
    [404, '{"code":5,"message":"Not Found"}'],
    [404, '<html>'],
  ])('a proxy’s response with status %i and body %s is an outage', async (status, body) => {
    const { readAt } = await outage({}, async () => new Response(body, { status }))
    expect(await readAt(10_000)).toBe('stale on')
    expect(await reader({ fallback }).read()).toBe('stale bundled')
  })

  test('a lockout is an outage, because other callers or an outage can cause it', async () => {
    const body = { code: 8, message: 'quorate: too many authentication attempts: retry later' }
    const init = { status: 429, headers: { 'quorate-reason': 'tooManyAttempts' } }
    const { readAt } = await outage({}, async () => Response.json(body, init))
    expect(await readAt(10_000)).toBe('stale on')
  })

  test('a denied permission is an error until a fresh response, whatever follows', async () => {
    const { server, readAt } = await outage({ fallback }, denied)
    expect(await readAt(5000)).toBe('on')
    expect(await readAt(10_000)).toBe('PERMISSION_DENIED')
    expect(await reader({ fallback }).read()).toBe('PERMISSION_DENIED')
    server.fault = silence
    expect(await readAt(15_000)).toBe(`PERMISSION_DENIED ${LATE}`)
    Object.assign(server, { fault: () => undefined, isStale: true })
    for (const ms of [40_000, 50_000]) expect(await readAt(ms)).toBe('PERMISSION_DENIED')
    server.isStale = false
    await readAt(60_000)
    expect(await readAt(60_001)).toBe('on')
  })

  test('a proxy’s response to a login is not kept as the token', async () => {
    const server = cluster('on')
    const send = globalThis.fetch
    const tokens: unknown[] = []
    const fetch = async (url: string, init: RequestInit) => {
      if (now() === 0) return Response.json({})
      tokens.push(Object(init.headers).authorization)
      return send(url, init)
    }
    const { read, readAt } = reader({ fallback }, connect({ url, username: 'ann', fetch }))
    expect(await read()).toBe('stale bundled')
    await readAt(1000)
    expect([tokens, server.calls]).toEqual([[undefined, 'token'], ['local at 1000']])
  })

  test('a token that expires after a lost connection is renewed, and is no rejection', async () => {
    const server = cluster('on')
    const expired = async () =>
      Response.json({ code: 16, message: 'etcdserver: invalid auth token' }, { status: 401 })
    const faults = [connectionRefused, expired]
    server.fault = () => faults.shift()?.()
    const q = connect({ url, username: 'ann', password: 'secret' })
    expect(await reader({}, q).read()).toBe('on after 100')
  })

  test.each([
    ['tooManyRequests', shed('tooManyRequests'), 17],
    ['overloaded', shed('overloaded'), 17],
    ['a delay of 25 s', shed('tooManyRequests', '25'), 3],
    ['no connection', connectionRefused, 38],
    ['no response', silence, isWorker ? 32 : 29],
  ])('a busy reader backs off after %s', async (_, fault, calls) => {
    const { server, readAt } = await outage({}, fault)
    for (let ms = 0; ms < 65_000; ms += 50) await readAt(ms)
    expect(server.calls.length - 1).toBe(calls)
  })

  const FAULTS = {
    'no response': silence,
    'no connection': connectionRefused,
    'slow errors': () => delay(2900).then(connectionRefused),
    overload: shed('overloaded'),
    shedding: shed('tooManyRequests', '5'),
  }
  describe.each(Object.entries(FAULTS))('of %s', (_, fault) => {
    test.each([
      [{ fallback }, 200],
      [{ fallback }, 9000],
      [{ fallback }, 60_000],
      [{ maxStale: 5000 }, 2000],
    ])(
      'is forgotten within ten seconds (%o, a read every %i ms)',
      { tags: 'slow' },
      async (options, gap) => {
        const { server, readAt } = await outage(options, fault)
        Object.assign(server, { latency: 10, lifetime: 5000 })
        for (const pause of [0, 1, 2000, 5000]) {
          server.fault = fault
          for (const end = now() + 70_000; now() < end; ) await readAt(now() + gap)
          await advanceTo(now() + pause)
          server.fault = () => undefined
          server.put(`after${pause}`)
          // The reader's last attempt may have started at the very end of the outage.
          expect(await readAt(now() + 10_000)).toMatch(new RegExp(`^after${pause}( after 10)?$`))
        }
      },
    )
  })

  test.each([
    ['a member', shed('tooManyRequests', '60'), 60_000],
    ['a member, up to five minutes', shed('tooManyRequests', '86400'), 300_000],
  ])('a reader makes no call during a delay from %s', async (_, fault, ms) => {
    const { server, readAt } = await outage({}, fault)
    expect(await readAt(20_000)).toBe('stale on')
    Object.assign(server, { fault: () => undefined, latency: 10 }).put('new')
    for (let at = 21_000; at < 20_000 + ms; at += 1000) expect(await readAt(at)).toBe('stale on')
    expect(await readAt(20_000 + ms)).toBe('new after 10')
    expect(server.calls).toEqual(['local at 0', 'local at 20000', `local at ${20_000 + ms}`])
  })

  test('a read with nothing to serve waits for a short delay, but not for a long one', async () => {
    const server = Object.assign(cluster('on'), { fault: shed('tooManyRequests', '60') as Fault })
    expect(await reader().read()).toBe('UNAVAILABLE')
    const faults = [shed('tooManyRequests', '2')]
    server.fault = () => faults.shift()?.()
    expect(await reader().read()).toMatch(/^on after 20\d\d$/)
  })

  test('reads do not wait during the delay of a rejection', async () => {
    const { readAt } = await outage({}, async () => {
      const response = await denied()
      response.headers.set('retry-after', '60')
      response.headers.set('quorate-reason', 'permissionDenied')
      return response
    })
    for (const ms of [20_000, 30_000]) expect(await readAt(ms)).toBe('PERMISSION_DENIED')
  })

  test('a proxy’s Retry-After is ignored', async () => {
    const init = { status: 429, headers: { 'retry-after': '3600' } }
    const { server, readAt } = await outage({}, async () => Response.json({ code: 14 }, init))
    expect(await readAt(20_000)).toBe('stale on')
    server.fault = () => undefined
    expect(await readAt(30_000)).toBe('on')
  })

  test('the client’s own write ends a member’s delay', async () => {
    const { q, server, read, readAt } = await outage({}, shed('tooManyRequests', '60'))
    await readAt(20_000)
    server.fault = () => undefined
    await q.put('flags/dark', 'written')
    expect(await read()).toBe('written')
  })

  test('a canceled read fails', async () => {
    const { flags } = await outage({})
    await advanceTo(10_000)
    const signal = AbortSignal.abort()
    await expect(flags.getAll({ signal })).rejects.toMatchObject({ code: 'CANCELLED' })
  })
})

describe('a stale response', () => {
  test('does not renew the copy or lower its revision, but can raise it', async () => {
    const server = cluster('old')
    server.put('on')
    const { readAt } = reader()
    await readAt(0)
    Object.assign(server, { isStale: true, lag: 1 })
    expect([await readAt(9000), await readAt(10_000)]).toEqual(['on', 'stale on'])
    server.lag = 0
    server.put('new')
    await readAt(20_000)
    expect(await readAt(20_001)).toBe('stale new')
    expect(server.calls.filter((call) => call.startsWith('quorum'))).toEqual([])
  })

  test('gives a new reader its first copy, even if it lacks the client’s own write', async () => {
    const server = Object.assign(cluster('old'), { isStale: true, lag: 1, latency: 3000 })
    const { q, read, readAt } = reader()
    await q.put('flags/dark', 'written')
    expect(await read()).toMatch(/^stale old after 30\d\d$/)
    expect(await readAt(5000)).toBe('stale old')
    expect(server.calls.filter((call) => call.startsWith('quorum'))).toEqual([])
  })
})

describe('the shared cache', () => {
  /** Installs an in-memory Cache API for this test, and returns its entries. */
  function sharedCache(): Map<string, string> {
    const entries = new Map<string, string>()
    const match = async (url: string) =>
      entries.has(url) ? new Response(entries.get(url)) : undefined
    const put = async (url: string, body: Response) => void entries.set(url, await body.text())
    vi.stubGlobal('caches', { default: { match, put } })
    return entries
  }

  const copyIn = (entries: Map<string, string>) =>
    [...entries].find(([key]) => !key.endsWith('/claim')) as [string, string]

  const shared = (prefix: string, options: ConnectOptions = {}, mode: CachedOptions = {}) =>
    connect({ url, ...options }).cached(prefix, { shared: 'name', ...mode })

  test('only clients with the same endpoint, credentials, prefix and mode share values', async () => {
    sharedCache()
    const server = cluster('cached')
    await shared('flags/').getAll()
    await advanceTo(0)
    server.put('fresh')
    const read = (prefix: string, options?: ConnectOptions, mode?: CachedOptions) =>
      shared(prefix, options, mode).get('flags/dark').text()
    expect(await read('flags/')).toBe('cached')
    expect(await read('other/')).toBeNull()
    expect(await read('', { prefix: 'flags/' })).toBeNull()
    expect(await read('flags/', { prefix: 'tenant/' })).toBeNull()
    expect(await read('flags/', {}, { maxStale: 10_000 })).toBe('fresh')
    for (const options of [
      { url: `${url}/` },
      { cluster: 'other' },
      { username: 'ann', password: 'secret' },
      { token: 'token' },
      { token: () => 'token' },
      { fetch },
    ])
      expect(await read('flags/', options), Object.keys(options).join()).toBe('fresh')
  })

  const sharing = (options?: CachedOptions) => reader({ shared: 'name', ...options })

  test('a shared copy expires 250 ms early, for the difference between clocks', async () => {
    const entries = sharedCache()
    const server = cluster('old')
    await sharing().flags.getAll()
    await advanceTo(4000)
    const [early, late] = [sharing(), sharing()]
    for (const { flags } of [early, late]) await flags.getAll()
    expect(server.calls).toHaveLength(1)
    server.fault = connectionRefused
    expect(await early.readAt(9749)).toBe('old')
    entries.clear()
    expect(await late.readAt(9750)).toBe('stale old')
  })

  test('a new isolate serves the last copy in an outage, but not after a rejection', async () => {
    sharedCache()
    const server = cluster('on')
    const running = sharing()
    await running.flags.getAll()
    await advanceTo(0)
    const readAt = async (ms: number, { flags } = sharing({ fallback })) => {
      await advanceTo(ms)
      return flags.snapshot().then(
        ({ entries, stale }) => `${stale} ${entries.get('flags/dark')?.text()}`,
        ({ code }) => code,
      )
    }
    server.fault = connectionRefused
    expect(await readAt(3_600_000)).toBe('true on')
    server.fault = denied
    expect(await readAt(3_700_000)).toBe('PERMISSION_DENIED')
    server.fault = connectionRefused
    expect(await readAt(3_800_000)).toBe('PERMISSION_DENIED')
    expect(await readAt(3_900_000, running)).toBe('PERMISSION_DENIED')
    server.fault = () => undefined
    expect(await readAt(4_000_000)).toBe('false on')
  })

  test('in an outage, a new cache prefers the shared copy to its fallback', async () => {
    sharedCache()
    const server = cluster('on')
    await sharing().flags.getAll()
    await advanceTo(60_000)
    server.fault = connectionRefused
    const { q, read } = reader({ fallback })
    expect(await read()).toBe('stale bundled')
    const { flags } = reader({ fallback, shared: 'name' }, q)
    expect(await flags.get('flags/dark').text()).toBe('on')
  })

  test('a Cache API that hangs is skipped', async () => {
    vi.stubGlobal('caches', { default: { match: silence, put: silence } })
    // The real digest takes real time, in which the test would advance the clock.
    vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(1))
    cluster('on')
    expect(await sharing({ fallback }).read()).toBe('on after 1000')
  })

  test('a Cache API that is slow does not make a read wait for another isolate', async () => {
    sharedCache()
    vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(1))
    const { match, put } = Object(globalThis).caches.default
    const slowMatch = (url: string) => delay(900).then(() => match(url))
    vi.stubGlobal('caches', { default: { match: slowMatch, put } })
    Object.assign(cluster('on'), { latency: 1200 })
    void sharing().flags.getAll()
    expect(await sharing({ fallback }).readAt(100)).toBe(`on after ${isWorker ? 2105 : 2100}`)
  })

  test.each([
    ['does nothing', async () => undefined],
    ['fails', connectionRefused],
  ])('with a Cache API that %s, a shed reader calls as often as without', async (_, method) => {
    vi.stubGlobal('caches', { default: { match: method, put: method } })
    vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(1))
    const server = Object.assign(cluster('on'), { fault: shed('tooManyRequests', '20') })
    const { readAt } = sharing({ fallback })
    for (let ms = 0; ms < 65_000; ms += 100) expect(await readAt(ms)).toBe('stale bundled')
    expect(server.calls).toEqual([0, 20_000, 40_000, 60_000].map((ms) => `local at ${ms}`))
  })

  test('during a member’s delay, a reader still finds the copy of another isolate', async () => {
    sharedCache()
    vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(1))
    const server = Object.assign(cluster('on'), { fault: shed('tooManyRequests', '60') as Fault })
    const { read, readAt } = sharing({ fallback })
    expect(await read()).toBe('stale bundled')
    server.fault = () => undefined
    expect(await readAt(5000)).toBe('stale bundled')
    expect(await sharing().readAt(5001)).toBe('on')
    await readAt(9000)
    expect([await readAt(9001), server.calls]).toEqual(['on', ['local at 0', 'local at 5001']])
  })

  test('a read that waits for another isolate’s slow call gets its result in time', async () => {
    sharedCache()
    vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(1))
    vi.spyOn(Math, 'random').mockReturnValue(0.5)
    const server = Object.assign(cluster('on'), { latency: 1100 })
    void sharing().flags.getAll()
    expect(await sharing({ fallback }).readAt(10)).toMatch(/^on after 1\d{3}$/)
    expect(server.calls).toHaveLength(1)
  })

  test('a stale response is shared, but not as fresh', async () => {
    sharedCache()
    const server = Object.assign(cluster('on'), { isStale: true })
    await sharing().flags.getAll()
    await advanceTo(2000)
    server.fault = connectionRefused
    expect(await sharing().flags.snapshot()).toMatchObject({ revision: 1n, stale: true })
  })

  test('a shared copy does not hide the client’s own write', async () => {
    const entries = sharedCache()
    const server = cluster('old')
    const { q, flags } = reader({ shared: 'name' })
    await flags.getAll()
    await advanceTo(0)
    const [key, old] = copyIn(entries)
    await q.put('flags/dark', 'written')
    expect(await flags.get('flags/dark').text()).toBe('written')
    await advanceTo(10_000)
    entries.set(key, JSON.stringify({ ...JSON.parse(old), at: Date.now() }))
    server.put('new')
    expect(await flags.get('flags/dark').text()).toBe('new')
  })

  test('after a shared copy, a refresh sends the revision of the isolate’s last call', async () => {
    const entries = sharedCache()
    const server = cluster('on')
    const fetches = vi.spyOn(globalThis, 'fetch')
    const flags = shared('flags/')
    await flags.getAll()
    for (const revision of [1, 2]) {
      await advanceTo(revision * 30_000)
      const [key, stored] = copyIn(entries)
      // This entry claims that the old value is still current after the put.
      const header = { cluster_id: server.id, revision: server.put(`after ${revision}`) }
      entries.set(key, JSON.stringify({ ...JSON.parse(stored), header }))
      expect(await flags.get('flags/dark').text()).toBe(`after ${revision}`)
      const { quorate_cache } = JSON.parse(String(fetches.mock.lastCall?.[1]?.body))
      expect(quorate_cache.revision).toBe(String(revision))
    }
  })

  test.each([1, 99])(
    'a wrong value at revision %i is gone after one lifetime',
    async (revision) => {
      const entries = sharedCache()
      cluster('right')
      await shared('flags/').getAll()
      await advanceTo(0)
      const [key, stored] = copyIn(entries)
      const planted = stored
        .replace(b64('right'), b64('wrong'))
        .replace('"revision":"1"', `"revision":"${revision}"`)
      entries.set(key, planted)
      const flags = shared('flags/')
      expect(await flags.get('flags/dark').text()).toBe('wrong')
      await advanceTo(10_000)
      expect(await flags.get('flags/dark').text()).toBe('right')
      const future = JSON.stringify({ ...JSON.parse(planted), at: Date.now() + 251 })
      for (const invalid of [future, 'not JSON']) {
        entries.set(key, invalid).delete(`${key}/claim`)
        expect(await shared('flags/').get('flags/dark').text()).toBe('right')
      }
    },
  )
})
