/** How stale a cached read may be and how many calls it makes, on virtual time. */
import { describe, expect, test, vi } from 'vitest'
import { b64, unb64 } from '../../../test/harness/encoding.ts'
import { type ConnectOptions, connect } from '../src/index.ts'
import { advanceTo, connectionRefused, now, useVirtualTime } from './scripted.ts'

useVirtualTime()

/** Stubs the global `fetch` with a fake etcd that has one key, `flags/dark`. */
function etcd(initial: string) {
  let [value, revision] = [initial, 2]
  const server = {
    calls: [] as string[],
    isDown: false,
    /** Runs after a call has read the store and before its response arrives. */
    inTransit: () => {},
    put(next: string): void {
      value = next
      revision++
    },
  }
  vi.stubGlobal('fetch', async (url: string, { body }: RequestInit): Promise<Response> => {
    if (server.isDown) return connectionRefused()
    if (url.endsWith('/authenticate')) return Response.json({ token: 'token' })
    server.calls.push(`${url.replace(/.*\//, '')} at ${now()}`)
    const { key, compare } = JSON.parse(String(body))
    const header = { cluster_id: '7', revision }
    const kv = { key: b64('flags/dark'), value: b64(value), mod_revision: revision }
    const response = url.endsWith('/range')
      ? { header, kvs: 'flags/dark'.startsWith(unb64(key)) ? [kv] : [] }
      : {
          header,
          succeeded: revision < Number(compare[0].mod_revision),
          responses: [{ response_range: { count: 1 } }],
        }
    server.inTransit()
    return Response.json(response)
  })
  return server
}

const url = 'http://etcd.test'

/** Returns a function that reads `flags/dark` through a cache with a `maxStale` of 10 s. */
function reader(): () => Promise<string | null> {
  const flags = connect({ url, session: false, timeout: 10 }).cached('flags/', { maxStale: 10_000 })
  return () => flags.get('flags/dark').text()
}

test('a hundred thousand reads make one call', async () => {
  const { calls } = etcd('on')
  const flags = connect({ url, session: false }).cached('flags/', { maxStale: 60_000 })
  for (let i = 0; i < 100_000; i++)
    if ((await flags.get('flags/dark').text()) !== 'on') throw new Error(`read ${i} is wrong`)
  expect(await flags.get('flags/light')).toBeNull()
  expect((await flags.getAll()).map(({ key }) => key)).toEqual(['flags/dark'])
  expect(calls).toEqual(['range at 0'])
})

test('revalidates after half of maxStale, and reads values only if they changed', async () => {
  const server = etcd('old')
  const read = reader()
  for (const ms of [0, 4999, 5000, 9999, 10_000]) {
    await advanceTo(ms)
    expect(await read()).toBe('old')
  }
  server.put('new')
  await advanceTo(14_999)
  expect(await read()).toBe('old')
  await advanceTo(15_000)
  expect(await read()).toBe('new')
  expect(server.calls).toEqual([
    'range at 0',
    'txn at 5000',
    'txn at 10000',
    'txn at 15000',
    'range at 15000',
  ])
})

test('only the read that revalidates waits for the cluster', async () => {
  const server = etcd('old')
  const read = reader()
  await read()
  server.put('new')
  await advanceTo(9999)
  expect(await Promise.all([read(), read()])).toEqual(['new', 'old'])
})

test('the age of a value counts from the request, not from the response', async () => {
  const server = etcd('old')
  const flags = connect({ url, session: false }).cached('flags/', { maxStale: 10_000 })
  server.inTransit = () => {
    server.inTransit = () => {}
    server.put('new')
    vi.advanceTimersByTime(4000)
  }
  expect(await flags.get('flags/dark').text()).toBe('old')
  await advanceTo(5000)
  expect(await flags.get('flags/dark').text()).toBe('new')
})

test('while the cluster is unreachable, reads succeed until maxStale and then fail', async () => {
  const server = etcd('on')
  const read = reader()
  await read()
  server.isDown = true
  for (const ms of [5000, 9999]) {
    await advanceTo(ms)
    expect(await read()).toBe('on')
  }
  await advanceTo(10_000)
  await expect(read()).rejects.toMatchObject({ code: 'UNAVAILABLE' })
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

  const maxStale = 600_000
  const shared = (prefix: string, options: ConnectOptions = {}) =>
    connect({ url, session: false, ...options }).cached(prefix, { maxStale, shared: 'name' })

  test('only clients with the same endpoint, credentials and prefix share values', async () => {
    sharedCache()
    const server = etcd('cached')
    await shared('flags/').getAll()
    server.put('fresh')
    const read = (prefix: string, options?: ConnectOptions) =>
      shared(prefix, options).get('flags/dark').text()
    expect(await read('flags/')).toBe('cached')
    expect(await read('other/')).toBeNull()
    expect(await read('', { prefix: 'flags/' })).toBeNull()
    expect(await read('flags/', { prefix: 'tenant/' })).toBeNull()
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

  test('a wrong value is gone after half of maxStale', async () => {
    const entries = sharedCache()
    etcd('right')
    await shared('flags/').getAll()
    const [[key, stored]] = [...entries] as [[string, string]]
    const planted = stored.replace(b64('right'), b64('wrong'))
    entries.set(key, planted)
    const flags = shared('flags/')
    for (const ms of [0, maxStale / 2 - 1]) {
      await advanceTo(ms)
      expect(await flags.get('flags/dark').text()).toBe('wrong')
    }
    await advanceTo(maxStale / 2)
    expect(await flags.get('flags/dark').text()).toBe('right')
    const future = JSON.stringify({ ...JSON.parse(planted), at: Date.now() + 1 })
    for (const invalid of [future, 'not JSON']) {
      entries.set(key, invalid)
      expect(await shared('flags/').get('flags/dark').text()).toBe('right')
    }
  })
})
