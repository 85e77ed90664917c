import { Miniflare } from 'miniflare'
import { expect, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { rounds } from '../../harness/seed.ts'
import { eventsOf, type RawWatch, socketWatch, watchRequest } from './raw-watch.ts'
import { type OnFinished, WAIT_MS } from './server.ts'

const EVICTIONS = rounds(12, 100)
const WATCHES = 3

/** Starts one member and returns a function that evicts it. Its WebSockets stay open. */
async function start(
  onTestFinished: OnFinished,
): Promise<{ readonly url: string; readonly evict: () => Promise<void> }> {
  const entry = './test/integration/workerd/evictable.worker.ts'
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [workerWithMembers('quorate', entry, { QUORATE_MEMBERS: 'm1' })],
  } as never)
  onTestFinished(() => miniflare.dispose())
  const url = (await miniflare.ready).origin
  const evict = async (): Promise<void> => {
    await fetch(`${url}/quiet`, { method: 'POST' })
    await miniflare.unsafeEvictDurableObject('quorate', 'QuorateMember', {
      name: 'default/m1',
      webSockets: 'hibernate',
    })
  }
  return { url, evict }
}

test.concurrent(`no watch misses or repeats an event when its member is evicted ${EVICTIONS} times`, {
  timeout: rounds(120_000, 1_200_000),
}, async ({ onTestFinished }) => {
  const { url, evict } = await start(onTestFinished)
  const put = async (key: string): Promise<string | undefined> => {
    const response = await post(`${url}/v3/kv/put`, { key: b64(key), value: b64('v') }, WAIT_MS)
    return response?.status === 200
      ? (response.body as { header: { revision: string } }).header.revision
      : undefined
  }
  expect(await waitFor(async () => (await put('first')) !== undefined, WAIT_MS)).toBe(true)

  const requests = Array.from({ length: WATCHES }, (_, i) =>
    watchRequest(`k${i}`, { range_end: b64('l') }),
  )
  const streams = await Promise.all([socketWatch(url, ...requests), socketWatch(url, ...requests)])
  onTestFinished(() => {
    for (const { socket } of streams) socket.destroy()
  })
  expect(
    await waitFor(() => streams.every((stream) => stream.received().length === WATCHES), WAIT_MS),
    'created',
  ).toBe(true)

  const revisions: string[][] = Array.from({ length: WATCHES }, () => [])
  const write = async (n: number): Promise<void> => {
    const revision = await put(`k${n}`)
    if (revision === undefined) throw new Error('the put was not acknowledged')
    // Watch i covers the keys from k<i> onward.
    for (let i = 0; i <= n; i++) revisions[i]?.push(`${revision} k${n}`)
  }
  for (let evicted = 0; evicted < EVICTIONS; evicted++) {
    for (let n = 0; n < 10; n++) await Promise.all([write(n % WATCHES), write((n + 1) % WATCHES)])
    await evict()
    // Wake the member with a watch request, a put, or both at once.
    const stream = streams[evicted % streams.length]
    const progress = () => stream?.received().filter((text) => text.includes('"-1"')).length ?? 0
    const before = progress()
    if (evicted % 3 !== 0) stream?.send('{"progress_request":{}}')
    if (evicted % 3 === 1)
      expect(await waitFor(() => progress() > before, WAIT_MS), 'progress').toBe(true)
  }
  const end = await waitFor(
    async () => (await put('l')) !== undefined && (await put('k2')) !== undefined,
    WAIT_MS,
  )
  expect(end).toBe(true)
  // Events and put responses arrive on different sockets, so wait for the last event. The
  // assertions below list any missing events.
  const hasLast = (stream: RawWatch): boolean => {
    const events = eventsOf(stream.received())
    return revisions.every((expected, i) => events[i]?.includes(expected.at(-1) ?? ''))
  }
  await waitFor(() => streams.every(hasLast), WAIT_MS)
  console.log(`evictions: ${EVICTIONS}, events: ${revisions[0]?.length}`)
  expect(revisions[0]?.length).toBeGreaterThan(EVICTIONS)
  for (const stream of streams) {
    const events = eventsOf(stream.received())
    for (let i = 0; i < WATCHES; i++) {
      const seen = events[i] ?? []
      expect(new Set(seen).size, 'no duplicate events').toBe(seen.length)
      expect(
        [...seen].sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)),
        'events in order',
      ).toEqual(seen)
      const missed = revisions[i]?.filter((event) => !seen.includes(event))
      expect(missed, 'no missing events').toEqual([])
    }
  }
})

test.concurrent('a lease expires even if its member is evicted and then sets an alarm for another purpose', async ({
  onTestFinished,
}) => {
  const { url, evict } = await start(onTestFinished)
  const call = (path: string, body: object) => post(`${url}/v3/${path}`, body, WAIT_MS)
  const lock = (lease: number) => call('kv/put', { key: b64('lock'), lease })
  expect(await waitFor(async () => (await lock(0))?.status === 200, WAIT_MS)).toBe(true)
  const watch = await socketWatch(url, watchRequest('lock'))
  onTestFinished(() => {
    watch.socket.destroy()
  })
  expect(await waitFor(() => watch.received().length === 1, WAIT_MS), 'created').toBe(true)
  await call('lease/grant', { ID: 7, TTL: 4 })
  expect((await lock(7))?.status).toBe(200)
  await evict()
  watch.send(watchRequest('other', { progress_notify: true }))
  const deleted = () => watch.received().some((text) => text.includes('DELETE'))
  expect(await waitFor(deleted, WAIT_MS)).toBe(true)
})
