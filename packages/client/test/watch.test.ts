/** Watch delivery, heartbeats and reconnects, without a cluster. */
import { expect, test, vi } from 'vitest'
import { b64, bytes } from '../../../test/harness/encoding.ts'
import { connect, type Watcher } from '../src/index.ts'
import {
  advanceTo,
  BlockedWebSocket,
  connectionRefused,
  now,
  quorateVersion,
  scriptedSockets,
  silence,
  useVirtualTime,
} from './scripted.ts'

useVirtualTime()

/** Options for a client that watches with POST requests. */
const VIA_POST = { url: 'http://etcd.test', WebSocket: BlockedWebSocket }

const CREATED = '{"result":{"header":{"revision":"1"},"created":true}}'

function putAt(revision: number): string {
  const events = [{ kv: { key: b64('a'), mod_revision: revision } }]
  return JSON.stringify({ result: { header: { revision }, events } })
}

/** Reads in the background. The returned array grows by the revision of each change. */
function collectRevisions(watcher: Promise<Watcher>): bigint[] {
  const revisions: bigint[] = []
  void (async () => {
    for await (const { revision } of await watcher) revisions.push(revision)
  })()
  return revisions
}

test('a new watch misses nothing on a lagging member', async () => {
  const header = (revision: number) => ({ cluster_id: '7', revision })
  const events = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, i) => ({
      kv: { key: 'aw==', mod_revision: from + i },
    }))
  // The member is catching up. Each message has the current revision of its store.
  const messages = [
    { header: header(90), created: true },
    { header: header(150), events: events(91, 99) },
    { header: header(150), events: events(100, 150) },
  ]
  const fetch = async (url: string): Promise<Response> =>
    url.endsWith('/watch')
      ? new Response(messages.map((result) => `${JSON.stringify({ result })}\n`).join(''))
      : Response.json({ header: header(100) })
  const q = connect({ ...VIA_POST, fetch })
  await q.put('k', '1')
  const watcher = await q.watch('k')
  const revisions: bigint[] = []
  for await (const { revision, changes } of watcher.batches()) {
    for (const change of changes) revisions.push(change.revision)
    if (revision >= 150n) break
  }
  expect(revisions).toEqual(Array.from({ length: 50 }, (_, i) => BigInt(101 + i)))
})

test('an election observer resumes if history was compacted while it was disconnected', async () => {
  const header = { cluster_id: '7', revision: 100 }
  const streams = [
    { header, created: true },
    { header, canceled: true, compact_revision: 500 },
  ]
  const kvs = [{ key: b64('job/9'), value: b64('ann'), lease: 9, mod_revision: 5 }]
  const fetch = async (url: string): Promise<Response> =>
    Response.json(url.endsWith('/watch') ? { result: streams.shift() } : { header, kvs })
  const q = connect({ ...VIA_POST, fetch })
  const leaders = q.election('job').observe()
  const seen = Promise.all([leaders.next(), leaders.next()])
  await advanceTo(1000)
  expect((await seen).map(({ value }) => value?.text())).toEqual(['ann', 'ann'])
  await leaders.return(null)
  expect(streams).toEqual([])
})

test('handles a revision with more events than a function call can take arguments', {
  tags: 'slow',
}, async () => {
  const keys = 150_000
  expect(() => Math.max(...Array<number>(keys))).toThrow(RangeError)
  const events = Array(keys).fill('{"type":"DELETE","kv":{"key":"YQ==","mod_revision":"2"}}')
  const deleted = `{"result":{"header":{"revision":"2"},"events":[${events.join()}]}}`
  const fetch = async () => new Response(`${CREATED}\n${deleted}\n`)
  using watcher = await connect({ ...VIA_POST, fetch }).watch({ prefix: '' })
  const { value } = await watcher.batches().next()
  expect(value.changes.length).toBe(keys)
})

test('backs off if the server ends every watch at once', async () => {
  const attempts: number[] = []
  const fetch = async () => {
    attempts.push(now())
    return new Response(`${CREATED}\n`)
  }
  collectRevisions(connect({ ...VIA_POST, fetch }).watch('a'))
  await advanceTo(4000)
  expect(attempts).toEqual([0, 25, 75, 175, 375, 775, 1575, 2575, 3575])
})

test('a watch that never connects fails at the first attempt after the timeout', async () => {
  const watcher = connect({ ...VIA_POST, timeout: 500, fetch: connectionRefused }).watch('a')
  const failure = watcher.catch((error: unknown) => [now(), error])
  await advanceTo(60_000)
  expect(await failure).toMatchObject([775, { code: 'UNAVAILABLE' }])
})

test('a watch that gets no response over a binding tries twice, and fails at the timeout', async () => {
  const fetch = vi.fn(silence)
  const binding = { call: silence, fetch }
  const failure = connect(binding)
    .watch('a')
    .catch((error: unknown) => [now(), error])
  await advanceTo(60_000)
  expect(await failure).toMatchObject([15_025, { code: 'DEADLINE_EXCEEDED' }])
  expect(fetch).toHaveBeenCalledTimes(2)
})

test.each([
  ['never opens', 1000, () => {}],
  ['cannot be created', 0, () => JSON.parse('')],
])('a watch uses one POST if its WebSocket %s', async (_, ms, onCreate) => {
  const WebSocket = class extends EventTarget {
    created = onCreate()
    close = vi.fn().mockImplementationOnce(() => this.dispatchEvent(new Event('close')))
  } as never
  const fetch = vi.fn(async () => new Response(CREATED))
  using q = connect({ ...VIA_POST, timeout: 3000, WebSocket, fetch })
  const startedAt = q.watch('a').then(now)
  await advanceTo(ms + 1)
  expect([await startedAt, fetch.mock.calls.length]).toEqual([ms, 1])
})

test('a watch does not take a second confirmation for progress', async () => {
  const streams = [[CREATED, CREATED.replace('1', '3')], [CREATED]]
  const fetch = async () => new Response(streams.shift()?.concat(putAt(2), putAt(3)).join('\n'))
  using q = connect({ ...VIA_POST, fetch })
  const revisions = collectRevisions(q.watch('a'))
  await advanceTo(1000)
  expect(revisions).toEqual([2n, 3n])
})

test('a watch outlasts a long outage, but throws if every new token is rejected', async () => {
  const rejection = { code: 16, message: 'etcdserver: invalid auth token' }
  const fetch = async () => {
    if (now() === 0) return new Response(CREATED)
    return now() < 60_000 ? connectionRefused() : Response.json(rejection, { status: 401 })
  }
  const watcher = await connect({ ...VIA_POST, fetch, token: () => 'revoked' }).watch('a')
  const failures: unknown[] = []
  watcher
    .batches()
    .next()
    .catch((error: unknown) => failures.push(now(), error))
  await advanceTo(120_000)
  expect(failures).toMatchObject([74_575, { reason: 'invalidAuthToken' }])
})

/** A watch over a WebSocket with a heartbeat of 9 s. The server responds to pings until `ms`. */
function watchWithPongsUntil(ms: number) {
  const pings: number[] = []
  const starts: unknown[] = []
  const { WebSocket, sockets } = scriptedSockets((data, socket) => {
    if (data === 'ping') {
      pings.push(now())
      if (now() <= ms) socket.send('pong')
    } else {
      starts.push(JSON.parse(String(data)).create_request.start_revision)
      socket.send(CREATED)
    }
  })
  const fetch = async () => quorateVersion()
  const options = { url: 'http://quorate.test', heartbeat: 9000, fetch, WebSocket }
  return { pings, starts, sockets, revisions: collectRevisions(connect(options).watch('a')) }
}

test('an idle watch stays on one WebSocket, and pings once per heartbeat', async () => {
  const { pings, sockets, revisions } = watchWithPongsUntil(Number.POSITIVE_INFINITY)
  await advanceTo(180_000)
  expect(pings).toEqual(Array.from({ length: 20 }, (_, i) => 9000 * (i + 1)))
  sockets[0]?.send(putAt(2))
  await advanceTo(180_000)
  expect(revisions).toEqual([2n])
  expect(sockets).toMatchObject([{ closedAt: undefined }])
})

test('a watch resumes on a new WebSocket if a pong is a third of the heartbeat late', async () => {
  const { pings, starts, sockets } = watchWithPongsUntil(0)
  await advanceTo(1000)
  sockets[0]?.send(putAt(5))
  await advanceTo(1000)
  await advanceTo(14_000)
  expect(pings).toEqual([10_000])
  expect(sockets).toMatchObject([{ closedAt: 13_000 }, { openedAt: 13_025, closedAt: undefined }])
  expect(starts[1]).toBe('6')
})

test('a watch over POST is renewed after each heartbeat of silence', async () => {
  const requests: { at: number; start: unknown }[] = []
  const fetch = async (_: string, { body }: RequestInit) => {
    requests.push({ at: now(), start: JSON.parse(String(body)).create_request.start_revision })
    const lines = requests.length === 3 ? `${CREATED}\n${putAt(2)}\n` : `${CREATED}\n`
    return new Response(new ReadableStream({ start: (stream) => stream.enqueue(bytes(lines)) }))
  }
  const revisions = collectRevisions(connect({ ...VIA_POST, heartbeat: 9000, fetch }).watch('a'))
  await advanceTo(30_000)
  expect(requests).toMatchObject([
    { at: 0 },
    { at: 9025, start: '2' },
    { at: 18_050, start: '2' },
    { at: 27_075, start: '3' },
  ])
  expect(revisions).toEqual([2n])
})
