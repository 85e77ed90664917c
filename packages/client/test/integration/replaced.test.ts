/** A long-lived client whose cluster is replaced by a different one at the same address. */
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { type SharedCluster, sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { type Client, connect } from '../../src/index.ts'

let original: SharedCluster
let replacement: SharedCluster
beforeAll(async () => {
  ;[original, replacement] = await Promise.all([sharedCluster(), sharedCluster()])
  const q = connect({ url: original.url })
  for (let i = 0; i < 10; i++) await q.put('flags/dark', `old ${i}`)
  await connect({ url: replacement.url }).put('flags/dark', 'new')
})

/**
 * Returns a client and a function that points its address at the replacement, which has fewer
 * revisions.
 */
function client(): { readonly q: Client; readonly replace: () => void } {
  let isReplaced = false
  const sockets = new Set<WebSocket>()
  const route = (url: string) => (isReplaced ? url.replace(original.name, replacement.name) : url)
  class Socket extends WebSocket {
    constructor(url: string, protocols: string[]) {
      super(route(url), protocols)
      sockets.add(this)
    }
  }
  const q = connect({
    url: original.origin,
    cluster: original.name,
    timeout: 6000,
    fetch: (url, init) => fetch(route(url), init),
    WebSocket: Socket,
  })
  onTestFinished(() => q.close())
  const replace = (): void => {
    isReplaced = true
    for (const socket of sockets) socket.close()
  }
  return { q, replace }
}

test('a cache drops the values of the original cluster', async () => {
  const { q, replace } = client()
  const flags = q.cached('flags/', { maxStale: 100 })
  const dark = () => flags.get('flags/dark').text()
  expect(await dark()).toBe('old 9')
  replace()
  await expect.poll(dark).toBe('new')
})

test.each([
  ['an older version', ['a=0', 'b=0', 'b=1'], ['a=0', 'b=0']],
  ['another value at the same revision', ['a=0', 'b=0'], ['a=0', 'b=1']],
  ['another older value', ['a=0', 'b=0'], ['a=1', 'b=0']],
])('a cache notices an etcd restore that keeps the cluster ID: %s', async (_, before, after) => {
  const names = await Promise.all(
    [before, after].map(async (writes) => {
      const { name, url } = await sharedCluster()
      for (const write of writes) await connect({ url }).put(write.slice(0, 1), write.slice(2))
      return name
    }),
  )
  const q = connect({
    url: original.origin,
    async fetch(url, init) {
      // Like etcd, ignore the extension.
      const body = JSON.stringify({ ...JSON.parse(String(init.body)), quorate_cache: undefined })
      const path = `/clusters/${names[0]}/v3/`
      const response = await fetch(url.replace('/v3/', path), { ...init, body })
      return new Response((await response.text()).replace(/"cluster_id":"\d+"/, '"cluster_id":"1"'))
    },
  })
  const cached = q.cached('')
  await cached.getAll()
  names.shift()
  onTestFinished(() => void vi.useRealTimers())
  vi.setSystemTime(Date.now() + 600_000)
  expect((await cached.getAll()).map((entry) => `${entry.key}=${entry.text()}`)).toEqual(after)
})

test('a mirror reloads from the replacement', async () => {
  const { q, replace } = client()
  const flags = await q.mirror('flags/')
  expect(flags.get('flags/dark')?.text()).toBe('old 9')
  replace()
  await expect.poll(() => flags.get('flags/dark')?.text()).toBe('new')
})

test('an existing watch fails instead of resuming, and a new watch receives changes', async () => {
  const { q, replace } = client()
  const watcher = await q.watch('flags/light')
  replace()
  await expect(watcher[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    code: 'OUT_OF_RANGE',
  })
  const fresh = await q.watch('flags/light')
  await q.put('flags/light', 'on')
  for await (const { entry } of fresh) {
    expect(entry?.text()).toBe('on')
    break
  }
})

test('a new watch receives changes before the replacement reaches the original’s revision', async () => {
  const { q, replace } = client()
  await q.get('flags/dark')
  replace()
  const watcher = await q.watch('flags/loud')
  await q.put('flags/loud', 'on')
  for await (const { entry } of watcher) {
    expect(entry?.text()).toBe('on')
    break
  }
})

test('a sequential read does not wait forever for a revision of the original', async () => {
  const { q, replace } = client()
  await q.get('flags/dark')
  replace()
  const read = () => q.get('flags/dark', { consistency: 'sequential' }).text()
  expect(await read()).toBe('new')
  expect(await read()).toBe('new')
})

test('stm does not wait forever for a revision of the original', async () => {
  const { q, replace } = client()
  await q.get('flags/dark')
  replace()
  expect(await q.stm(async (tx) => (await tx.get('flags/dark'))?.text())).toBe('new')
})
