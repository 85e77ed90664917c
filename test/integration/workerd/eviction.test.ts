import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { bundle, compatibility } from '../../harness/cached-bundle.ts'
import { b64 } from '../../harness/encoding.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { LONG } from '../../harness/seed.ts'
import { create, eventsOf, type RawWatch, socketWatch } from './raw.ts'

const EVICTIONS = LONG ? 100 : 12
const WATCHES = 3

/** One member, and how to put it out of memory. Its sockets stay open. */
async function start(): Promise<{ readonly url: string; readonly evict: () => Promise<void> }> {
  const { date, flags } = compatibility()
  const script = bundle('./test/integration/workerd/forgetful.worker.ts', [])
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [
      {
        config: {
          name: 'quorate',
          compatibilityDate: date,
          compatibilityFlags: [...flags],
          manifest: {
            mainModule: 'worker.mjs',
            modulesRoot: '/',
            modules: { 'worker.mjs': { type: 'esm', contents: script } },
          },
          env: {
            QUORATE_MEMBERS: { type: 'text', value: 'm1' },
            MEMBERS: { type: 'durable-object', worker: 'quorate', exportName: 'QuorateMember' },
          },
          exports: { QuorateMember: { type: 'durable-object', storage: 'sqlite' } },
        },
      },
    ],
  })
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

test(`a member that loses its memory ${EVICTIONS} times while events flow: no watch misses one or sees one twice`, async () => {
  const { url, evict } = await start()
  const put = async (key: string): Promise<string | undefined> => {
    const answer = await post(`${url}/v3/kv/put`, { key: b64(key), value: b64('v') }, 10_000)
    return answer?.status === 200
      ? (answer.body as { header: { revision: string } }).header.revision
      : undefined
  }
  expect(await waitFor(async () => (await put('first')) !== undefined, 20_000)).toBe(true)

  const requests = Array.from({ length: WATCHES }, (_, i) =>
    create(`k${i}`, { range_end: b64('l') }),
  )
  const streams = await Promise.all([socketWatch(url, ...requests), socketWatch(url, ...requests)])
  onTestFinished(() => {
    for (const { socket } of streams) socket.destroy()
  })
  expect(
    await waitFor(() => streams.every((stream) => stream.received().length === WATCHES), 10_000),
    'created',
  ).toBe(true)

  const revisions: string[][] = Array.from({ length: WATCHES }, () => [])
  const write = async (n: number): Promise<void> => {
    const revision = await put(`k${n}`)
    if (revision === undefined) throw new Error('a put without an outcome')
    // Watch i sees keys from ki on.
    for (let i = 0; i <= n; i++) revisions[i]?.push(`${revision} k${n}`)
  }
  for (let evicted = 0; evicted < EVICTIONS; evicted++) {
    for (let n = 0; n < 10; n++) await Promise.all([write(n % WATCHES), write((n + 1) % WATCHES)])
    await evict()
    // Woken by a request of a client, by a put, or by both at once.
    const one = streams[evicted % streams.length]
    if (evicted % 3 !== 0) one?.send('{"progress_request":{}}')
    if (evicted % 3 === 1)
      await waitFor(() => one?.received().at(-1)?.includes('"-1"') ?? false, 1000)
  }
  const end = await waitFor(
    async () => (await put('l')) !== undefined && (await put('k2')) !== undefined,
    10_000,
  )
  expect(end).toBe(true)
  // Events come by other sockets than the answers to their puts. What stays out is named below.
  const hasLast = (stream: RawWatch): boolean => {
    const events = eventsOf(stream.received())
    return revisions.every((wanted, i) => events[i]?.includes(wanted.at(-1) ?? ''))
  }
  await waitFor(() => streams.every(hasLast), 10_000)
  console.log(`evictions: ${EVICTIONS}, events: ${revisions[0]?.length}`)
  expect(revisions[0]?.length).toBeGreaterThan(EVICTIONS)
  for (const stream of streams) {
    const events = eventsOf(stream.received())
    for (let i = 0; i < WATCHES; i++) {
      const seen = events[i] ?? []
      expect(new Set(seen).size, 'nothing twice').toBe(seen.length)
      expect(
        [...seen].sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)),
        'in order',
      ).toEqual(seen)
      const missed = revisions[i]?.filter((event) => !seen.includes(event))
      expect(missed, 'nothing missed').toEqual([])
    }
  }
})

test('a lease ends though its member has lost its memory, and then sets an alarm for something else', async () => {
  const { url, evict } = await start()
  const call = (path: string, body: object) => post(`${url}/v3/${path}`, body, 10_000)
  const lock = (lease: number) => call('kv/put', { key: b64('lock'), lease })
  expect(await waitFor(async () => (await lock(0))?.status === 200, 20_000)).toBe(true)
  await call('lease/grant', { ID: 7, TTL: 4 })
  expect((await lock(7))?.status).toBe(200)
  const watch = await socketWatch(url, create('lock'))
  onTestFinished(() => {
    watch.socket.destroy()
  })
  expect(await waitFor(() => watch.received().length === 1, 10_000), 'created').toBe(true)
  await evict()
  watch.send(create('other', { progress_notify: true }))
  const deleted = () => watch.received().some((text) => text.includes('DELETE'))
  expect(await waitFor(deleted, 15_000)).toBe(true)
})
