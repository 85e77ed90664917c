import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import {
  findPid,
  kill,
  processesIn,
  start,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../harness/processes.ts'
import { untilAsleep } from './metrics.ts'
import { eventsOf, postWatch, type RawWatch, socketWatch, watchRequest } from './raw-watch.ts'
import { WAIT_MS } from './server.ts'

const NAMES = ['a', 'b', 'c'] as const
const PUTS = 30

interface Header {
  readonly cluster_id: string
  readonly revision: string
}
interface JsonResponse {
  readonly status: number
  readonly body: Record<string, unknown> & { readonly header?: Header; readonly message?: string }
}

async function fetchJson(url: string, method = 'GET', body?: object): Promise<JsonResponse> {
  const response = await fetch(url, { method, ...(body ? { body: JSON.stringify(body) } : {}) })
  return { status: response.status, body: (await response.json()) as JsonResponse['body'] }
}

async function put(url: string, key: string): Promise<Header> {
  const { status, body } = await fetchJson(`${url}/v3/kv/put`, 'POST', {
    key: b64(key),
    value: b64('v'),
  })
  if (status !== 200 || body.header === undefined)
    throw new Error(`${status} ${JSON.stringify(body)}`)
  return body.header
}

async function count(url: string): Promise<number> {
  const range = { key: b64('k'), range_end: b64('l'), count_only: true }
  return Number((await fetchJson(`${url}/v3/kv/range`, 'POST', range)).body.count ?? 0)
}

async function states(url: string): Promise<string[]> {
  const { clusters } = (await fetchJson(`${url}/clusters`)).body as unknown as {
    clusters: { name: string; state: string }[]
  }
  return clusters.map(({ name, state }) => `${name} ${state}`)
}

async function untilCreated(opening: Promise<RawWatch>): Promise<RawWatch> {
  const watch = await opening
  onTestFinished(() => {
    watch.socket.resetAndDestroy()
  })
  expect(await waitFor(() => watch.received().length > 0, WAIT_MS), 'created').toBe(true)
  return watch
}

const receivedEvents = (watch: RawWatch): string[] =>
  Object.values(eventsOf(watch.received())).flat()

test('three clusters keep separate keys, watches, leases and locks, can be deleted and recreated under load, survive a crash, and then sleep', async () => {
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const clusterUrl = (name: string): string => `${url}/clusters/${name}`
  const created = await Promise.all(
    NAMES.map((name) => fetchJson(clusterUrl(name), 'POST', { regions: ['weur', 'eeur', 'apac'] })),
  )
  for (const { status, body } of created) expect([status, body.state]).toEqual([200, 'ready'])
  expect(await states(url)).toEqual(['default ready', 'a ready', 'b ready', 'c ready'])

  const request = watchRequest('k', { range_end: b64('l') })
  const watches = await Promise.all(
    NAMES.map((name) => untilCreated(socketWatch(clusterUrl(name), request))),
  )
  const postWatches = await Promise.all(
    NAMES.map((name) => untilCreated(postWatch(`${clusterUrl(name)}/members/m2`, request))),
  )
  const write = async (name: string): Promise<Header[]> => {
    const headers: Header[] = []
    for (let i = 0; i < PUTS; i++) headers.push(await put(clusterUrl(name), `k-${name}-${i}`))
    return headers
  }
  const headers = await Promise.all(NAMES.map(write))
  expect(new Set(headers.flat().map((h) => h.cluster_id)).size).toBe(3)
  for (const [i, name] of NAMES.entries()) {
    expect(headers[i]?.at(-1)?.revision).toBe(String(PUTS + 1))
    const expected = Array.from({ length: PUTS }, (_, n) => `${n + 2} k-${name}-${n}`)
    for (const watch of [watches[i], postWatches[i]] as RawWatch[]) {
      expect(await waitFor(() => receivedEvents(watch).length >= PUTS, WAIT_MS)).toBe(true)
      expect(receivedEvents(watch)).toEqual(expected)
    }
  }

  // Every cluster uses the same lock name and lease ID. The locks must not block each other.
  for (const name of NAMES) {
    await fetchJson(`${clusterUrl(name)}/v3/lease/grant`, 'POST', { ID: 7, TTL: 600 })
    const keepAlive = (await fetchJson(`${clusterUrl(name)}/v3/lease/keepalive`, 'POST', { ID: 7 }))
      .body as {
      result?: { TTL?: string }
    }
    expect(keepAlive.result?.TTL).toBe('600')
    expect(
      (await fetchJson(`${clusterUrl(name)}/v3/lock/lock`, 'POST', { name: b64('lock'), lease: 7 }))
        .status,
    ).toBe(200)
  }

  // Delete and recreate b while a and c receive writes.
  const otherWrites = Promise.all(['a', 'c'].map(write))
  expect((await fetchJson(clusterUrl('b'), 'DELETE')).body).toEqual({ name: 'b', state: 'deleted' })
  for (const watch of [watches[1], postWatches[1]] as RawWatch[]) {
    expect(
      await waitFor(
        () => watch.received().some((text) => text.includes('\\"b\\" was deleted')),
        WAIT_MS,
      ),
      'the watch reports the deletion',
    ).toBe(true)
  }
  expect(
    (await fetchJson(`${clusterUrl('b')}/v3/kv/range`, 'POST', { key: b64('k') })).status,
  ).toBe(404)
  const recreated = await fetchJson(clusterUrl('b'), 'POST')
  expect([
    recreated.status,
    recreated.body.generation,
    recreated.body.id === created[1]?.body.id,
  ]).toEqual([200, 4, false])
  expect(await count(clusterUrl('b'))).toBe(0)
  const second = await untilCreated(socketWatch(clusterUrl('b'), request))
  expect((await put(clusterUrl('b'), 'k')).revision).toBe('2')
  expect(await waitFor(() => receivedEvents(second).length > 0, WAIT_MS)).toBe(true)
  await otherWrites
  for (const name of ['a', 'c']) expect(await count(clusterUrl(name))).toBe(PUTS)

  // Kill workerd, so that all clusters lose their in-memory state at once.
  const victim = findPid(dir, 'workerd')
  kill(victim, 'SIGKILL')
  const pids = () => processesIn(dir).map(({ pid }) => pid)
  expect(await waitFor(() => !pids().includes(victim), WAIT_MS)).toBe(true)
  await waitFor(
    async () => (await fetch(`${url}/health`).catch(() => null))?.status === 200,
    WAIT_MS,
  )
  expect(await states(url)).toEqual(['default ready', 'a ready', 'b ready', 'c ready'])
  expect(await Promise.all(NAMES.map((name) => count(clusterUrl(name))))).toEqual([PUTS, 1, PUTS])

  await Promise.all([url, ...NAMES.map(clusterUrl)].map(untilAsleep))
})
