/** What `cached` promises: how old it may be, and how little it asks. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Client, type ConnectOptions, connect } from '../../src/index.ts'
import { kinds, type Server } from './servers.ts'
import { Wire } from './wire.ts'

describe.each(kinds)('$name', ({ start }) => {
  let server: Server
  let writer: Client
  beforeAll(async () => {
    server = await start()
    writer = connect({ url: server.url, session: false })
  })
  afterAll(() => server.stop())

  /** A client, and the calls it has made. */
  function counted(): { q: Client; calls: string[] } {
    const calls: string[] = []
    const count = (at: string, init?: RequestInit) => {
      calls.push(at.replace(/.*\/v3\//, ''))
      return fetch(at, init)
    }
    return { q: connect({ url: server.url, session: false, fetch: count }), calls }
  }

  test('a hundred thousand reads are one call', async () => {
    await writer.put('many/dark', 'on')
    const { q, calls } = counted()
    const flags = q.cached('many/', { maxStale: 60_000 })
    for (let i = 0; i < 100_000; i++)
      if ((await flags.get('many/dark').text()) !== 'on') throw new Error('it is on')
    expect(await flags.get('many/light')).toBeNull()
    expect((await flags.getAll()).map(({ key }) => key)).toEqual(['many/dark'])
    expect(calls).toEqual(['kv/range'])
  })

  test('nothing is older than it may be, and values travel only where they have changed', async () => {
    const maxStale = 400
    const { q, calls } = counted()
    const numbers = q.cached('old/', { maxStale })
    /** When each value had been written. */
    const written: number[] = []
    const end = Date.now() + 5000
    const write = async (): Promise<void> => {
      for (let i = 0; Date.now() < end; i++) {
        await writer.put('old/n', String(i))
        written.push(Date.now())
        // Long enough that most looks find nothing new.
        await sleep(i % 4 === 0 ? 900 : 20)
      }
    }
    const writing = write()
    let reads = 0
    while (Date.now() < end) {
      const began = Date.now()
      const text = await numbers.get('old/n').text()
      const done = written.findLastIndex((at) => at < began - maxStale)
      expect(Number(text ?? -1)).toBeGreaterThanOrEqual(done)
      if (reads++ % 50 === 0) await sleep(1)
    }
    await writing
    // One look in half of the time, at most, and a range where it found something.
    const looks = calls.filter((path) => path === 'kv/txn').length
    const ranges = calls.filter((path) => path === 'kv/range').length
    expect(looks).toBeLessThan(5000 / (maxStale / 2) + 2)
    expect(looks).toBeGreaterThan(5)
    expect(ranges).toBeLessThan(looks)
    expect(reads).toBeGreaterThan(1000)
  })

  test('a key that was deleted, or made anew, is noticed', async () => {
    const { q } = counted()
    const flags = q.cached('gone/', { maxStale: 100 })
    await writer.put('gone/a', '1')
    await writer.put('gone/b', '1')
    expect((await flags.getAll()).length).toBe(2)
    await writer.delete('gone/a')
    await sleep(101)
    expect((await flags.getAll()).map(({ key }) => key)).toEqual(['gone/b'])
    await writer.delete('gone/b')
    await writer.put('gone/a', '2')
    await sleep(101)
    expect((await flags.getAll()).map((one) => one.text())).toEqual(['2'])
    await writer.delete({ prefix: 'gone/' })
    await sleep(101)
    expect(await flags.getAll()).toEqual([])
  })

  /** Installs an in-memory Cache API for this test, and returns its entries. */
  function sharedCache(): Map<string, string> {
    const entries = new Map<string, string>()
    const match = async (url: string) =>
      entries.has(url) ? new Response(entries.get(url)) : undefined
    const put = async (url: string, body: Response) => void entries.set(url, await body.text())
    vi.stubGlobal('caches', { default: { match, put } })
    onTestFinished(() => void vi.unstubAllGlobals().useRealTimers())
    return entries
  }

  const maxStale = 600_000
  const shared = (prefix: string, options: ConnectOptions = {}) =>
    connect({ url: server.url, session: false, ...options }).cached(prefix, {
      maxStale,
      shared: 'name',
    })

  test('only clients with the same endpoint, credentials and prefix share values', async () => {
    sharedCache()
    await writer.put('same/a', 'cached')
    await shared('same/').getAll()
    await writer.put('same/a', 'fresh')
    const read = (prefix: string, options?: ConnectOptions) =>
      shared(prefix, options).get('same/a').text().catch(String)
    expect(await read('same/')).toBe('cached')
    expect(await read('other/')).toBeNull()
    expect(await read('', { prefix: 'same/' })).toBeNull()
    for (const options of [
      { prefix: 'tenant/' },
      { url: `${server.url}/` },
      { cluster: 'other' },
      { username: 'ann', password: 'secret' },
      { token: 'token' },
      { token: () => 'token', timeout: 1000 },
      { fetch },
    ])
      expect(await read('same/', options), Object.keys(options).join()).not.toBe('cached')
  })

  test('a wrong value in the shared cache is gone after maxStale', async () => {
    const entries = sharedCache()
    await writer.put('planted/a', 'right')
    await shared('planted/').getAll()
    const [[url, stored]] = [...entries] as [[string, string]]
    const planted = stored.replace(btoa('right'), btoa('wrong'))
    entries.set(url, planted)
    const flags = shared('planted/')
    expect(await flags.get('planted/a').text()).toBe('wrong')
    vi.setSystemTime(Date.now() + maxStale * 0.6)
    expect(await flags.get('planted/a').text()).toBe('right')
    const future = JSON.stringify({ ...JSON.parse(planted), at: Date.now() + maxStale })
    for (const invalid of [future, 'not JSON']) {
      entries.set(url, invalid)
      expect(await shared('planted/').get('planted/a').text()).toBe('right')
    }
  })

  test('while the cluster is away it answers for as long as it may, and then says so', async () => {
    const wire = await Wire.to(server.url)
    const q = connect({ url: wire.url, session: false, timeout: 1000 })
    const flags = q.cached('away/', { maxStale: 600_000 })
    await writer.put('away/a', '1')
    expect(await flags.get('away/a', { timeout: 15_000 }).text()).toBe('1')
    const read = Date.now()
    wire.close()
    // The clock is set, and timers stay real: a sleep ends when it will on a busy machine.
    onTestFinished(() => void vi.useRealTimers())
    vi.setSystemTime(read + 320_000)
    expect(await flags.get('away/a').text()).toBe('1')
    vi.setSystemTime(read + 600_001)
    await expect(flags.get('away/a')).rejects.toMatchObject({ code: 'UNAVAILABLE' })
  })
})
