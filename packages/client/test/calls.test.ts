/** Timeouts, retries and cancellation of calls, without a cluster. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { RangeResponse } from '../src/generated/messages.ts'
import { ServerMessage } from '../src/generated/session.ts'
import { connect } from '../src/index.ts'
import { Lock, Range, SetCacheLifetime, Snapshot } from '../src/rpc.ts'
import { encode } from '../src/transport/protobuf.ts'
import { Session } from '../src/transport/session.ts'
import { connectVia } from './connect-via.ts'
import {
  advanceTo,
  connectionRefused,
  delay,
  now,
  quorateVersion,
  silence,
  useVirtualTime,
} from './scripted.ts'

useVirtualTime()

const header = { revision: '1' }

test('does not retry after a third of the timeout if the response has started to arrive', async () => {
  let requestCount = 0
  const fetch = async (): Promise<Response> => {
    requestCount++
    const body = new ReadableStream({
      async pull(controller) {
        await delay(600)
        controller.enqueue(Buffer.from(JSON.stringify({ header, count: 7 })))
        controller.close()
      },
    })
    return new Response(body)
  }
  const q = connect({ url: 'http://far.test', timeout: 1500, fetch })
  const count = q.count({ prefix: '' })
  await advanceTo(1500)
  expect(await count).toBe(7)
  expect(requestCount).toBe(1)
})

test('does not retry a blocking call after a third of the timeout', async () => {
  let requestCount = 0
  const fetch = async (url: string): Promise<Response> => {
    if (url.endsWith('/version')) return quorateVersion()
    requestCount++
    await delay(5207)
    return Response.json({ version: '1' })
  }
  const q = connect({ url: 'http://quorate.test', fetch })
  const response = q.call(SetCacheLifetime, { lifetime_ms: 0 }).catch((error: unknown) => error)
  await advanceTo(15_000)
  expect(await response).toMatchObject({ version: 1n })
  expect(requestCount).toBe(1)
})

test("reads a large response whose class is not the global Response, as getPlatformProxy's", async () => {
  const arrayBuffer = async () => encode(RangeResponse, { count: 7n }).slice().buffer
  const binding = { call: async () => ({ arrayBuffer }), fetch: vi.fn() }
  expect(await connect(binding).count({ prefix: '' })).toBe(7)
})

test('gets the binding from a function on each call, and does not retry if that fails', async () => {
  const binding = { call: async () => encode(RangeResponse, { count: 7n }), fetch: vi.fn() }
  const source = vi.fn(() => binding)
  const q = connect(source)
  q.cached('app/')
  expect(source).not.toHaveBeenCalled()
  const failure = (text: RegExp) => ({
    code: 'FAILED_PRECONDITION',
    outcome: 'not done',
    message: expect.stringMatching(text),
  })
  source.mockImplementationOnce(() => {
    throw new Error('no request')
  })
  await expect(q.put('a', '1')).rejects.toMatchObject(failure(/connect failed: no request/))
  source.mockReturnValueOnce(undefined as never)
  await expect(q.put('a', '1')).rejects.toMatchObject(failure(/must be a binding .*got undefined/))
  expect(await q.count({ prefix: '' })).toBe(7)
})

test('names the compatibility date if a service binding has no RPC', () => {
  class Fetcher {
    fetch = vi.fn()
  }
  expect(() => connect(new Fetcher())).toThrow('2024-04-03')
})

test('does not retry a response that has started to arrive over a binding', async () => {
  let requestCount = 0
  const call = async () => {
    requestCount++
    const body = new ReadableStream({
      async pull(controller) {
        await delay(600)
        controller.enqueue(encode(RangeResponse, { count: 7n }))
        controller.close()
      },
    })
    return new Response(body)
  }
  const binding = { call, fetch: () => Promise.reject(new Error('no session is needed')) }
  const q = connect(binding, { timeout: 1500 })
  const count = q.count({ prefix: '' })
  await advanceTo(1500)
  expect(await count).toBe(7)
  expect(requestCount).toBe(1)
})

test.each(['fetch', 'send'])(
  'a blocking call over a binding closes its session when aborted during %s',
  async (at) => {
    const controller = new AbortController()
    const reached = (step: string) => step === at && controller.abort()
    const close = vi.fn()
    const socket = { readyState: 1, accept() {}, send: () => reached('send'), close }
    const fetch = async (): Promise<Response> => {
      reached('fetch')
      return { webSocket: Object.assign(new EventTarget(), socket) } as unknown as Response
    }
    const binding = { call: () => {}, fetch }
    const lock = connect(binding).call(Lock, {}, { signal: controller.signal })
    await expect(lock).rejects.toMatchObject({ code: 'CANCELLED' })
    await advanceTo(0)
    expect(close).toHaveBeenCalledOnce()
  },
)

test('closing the client during a login closes the stream that waited for it', async () => {
  const fetch = vi.fn((_url: string, _init: RequestInit) => new Promise<Response>(() => {}))
  const q = connect({ url: 'http://quorate.test', token: async () => 'token', fetch })
  const opening = q.open(Snapshot, {}, new AbortController().signal, { onMessage() {}, onEnd() {} })
  q.close()
  await opening
  expect(fetch.mock.calls.map(([, { signal }]) => signal?.aborted)).toEqual([true])
})

test('a session reports the start of a response before the response is complete', async () => {
  const socket = Object.assign(new EventTarget(), { readyState: 1, send() {}, close() {} })
  const session = new Session(socket as unknown as WebSocket, undefined, 60_000)
  onTestFinished(() => session.close())
  const deliverPart = (partial: boolean): void => {
    const message = encode(RangeResponse, partial ? { count: 7n } : { more: true })
    const data = encode(ServerMessage, { responses: [{ call: 1, message, partial }] })
    socket.dispatchEvent(new MessageEvent('message', { data: data.slice().buffer }))
  }
  const onBegin = vi.fn()
  const context = { token: undefined, signal: new AbortController().signal, onBegin }
  const response = session.call(Range, {}, context)
  deliverPart(true)
  expect(onBegin).toHaveBeenCalledOnce()
  deliverPart(false)
  expect(await response).toMatchObject({ count: 7n, more: true })
})

test.each([
  ['message', Uint8Array.of(0x12, 9)],
  ['response', encode(ServerMessage, { responses: [{ call: 1, message: Uint8Array.of(10, 9) }] })],
])('a truncated %s fails the calls of a session', async (_, data) => {
  const socket = Object.assign(new EventTarget(), { readyState: 1, send() {}, close() {} })
  const session = new Session(socket as unknown as WebSocket, undefined, 60_000)
  const response = session.call(Range, {}, { token: undefined, signal: AbortSignal.any([]) })
  socket.dispatchEvent(new MessageEvent('message', { data: data.slice().buffer }))
  await expect(response).rejects.toThrow('truncated')
})

test('a write has an unknown outcome if its response is truncated', async () => {
  const binding = { call: async () => Uint8Array.of(10, 9), fetch: async () => new Response() }
  const error = { code: 'INTERNAL', outcome: 'unknown' }
  await expect(connect(binding).put('a', '1')).rejects.toMatchObject(error)
})

test('a write has an unknown outcome if a proxy responds instead of Quorate', async () => {
  const fetch = async (url: string): Promise<Response> =>
    url.endsWith('/version')
      ? new Response('{}', { headers: { 'quorate-version': '1' } })
      : new Response('<h1>Bad gateway</h1>', { status: 502 })
  const q = connect({ url: 'http://proxy.test', timeout: 200, fetch })
  for (const value of ['1', '2']) {
    const error = q.put('a', value).catch((thrown: unknown) => thrown)
    await vi.advanceTimersByTimeAsync(200)
    expect(await error).toMatchObject({ outcome: 'unknown' })
  }
})

test('falls back to HTTP if a WebSocket neither opens nor fails', async () => {
  const init = { headers: { 'quorate-version': '1' } }
  const fetch = async () => Response.json({ header, count: 7 }, init)
  const Silent = class extends EventTarget {
    close() {}
  } as unknown as typeof WebSocket
  const q = connectVia({ url: 'http://half.test', session: true, fetch, WebSocket: Silent })
  onTestFinished(() => q.close())
  const first = q.count({ prefix: '' })
  await vi.advanceTimersByTimeAsync(1000)
  expect(await first).toBe(7)
  expect(await q.count({ prefix: '' })).toBe(7)
})

test('the first call waits for the session', async () => {
  const fetch = vi.fn(async () => Response.json({}, { headers: { 'quorate-version': '1' } }))
  const send = vi.fn()
  const Slow = class extends EventTarget {
    readonly send = send
    constructor() {
      super()
      setTimeout(() => this.dispatchEvent(new Event('open')), 500)
    }
    close() {}
  } as unknown as typeof WebSocket
  const q = connectVia({ url: 'http://slow.test', session: true, fetch, WebSocket: Slow })
  const controller = new AbortController()
  const call = q.count({ prefix: '' }, { signal: controller.signal })
  await vi.advanceTimersByTimeAsync(0)
  await vi.advanceTimersByTimeAsync(500)
  expect(send).toHaveBeenCalledOnce()
  expect(fetch.mock.calls).toEqual([['http://slow.test/version', expect.anything()]])
  controller.abort()
  await expect(call).rejects.toMatchObject({ code: 'CANCELLED' })
  q.close()
})

test('setting the clock back does not extend a call’s timeout', async () => {
  const fetch = () => Promise.reject(new TypeError('connect ECONNREFUSED'))
  const q = connect({ url: 'http://away.test', timeout: 3000, fetch })
  const onEnd = vi.fn()
  q.count({ prefix: '' }).catch(onEnd)
  await vi.advanceTimersByTimeAsync(1000)
  vi.setSystemTime(Date.now() - 3_600_000)
  await vi.advanceTimersByTimeAsync(2000)
  expect(onEnd).toHaveBeenCalledOnce()
})

test('aborting one cached read does not abort the others', async () => {
  let release = (): void => {}
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  const fetch = () => released.then(() => Response.json({ header: { revision: 1 } }))
  const flags = connect({ url: 'http://etcd.test', fetch }).cached('flags/', {
    maxStale: 1000,
  })
  const controller = new AbortController()
  const aborted = flags.getAll({ signal: controller.signal })
  const waiting = flags.getAll()
  controller.abort()
  await expect(aborted).rejects.toMatchObject({ code: 'CANCELLED' })
  release()
  expect(await waiting).toEqual([])
})

test('a cached read can have a longer timeout than the client’s default', async () => {
  const fetch = (_: string, { signal }: RequestInit) =>
    new Promise<Response>((resolve, reject) => {
      setTimeout(() => resolve(Response.json({ header: { revision: 1 } })), 600)
      signal?.addEventListener('abort', () => reject(signal.reason))
    })
  const q = connect({ url: 'http://etcd.test', timeout: 300, fetch })
  const read = q.cached('flags/', { maxStale: 1000 }).getAll({ timeout: 6000 })
  await vi.advanceTimersByTimeAsync(2000)
  expect(await read).toEqual([])
})

test.each(['{}', 'null', '{"header":{"title":"Sign in"}}'])(
  'a proxy’s %s with status 200 is neither data nor a successful write',
  async (body) => {
    const q = connect({
      url: 'http://etcd.test',
      timeout: 1,
      fetch: async () => new Response(body),
    })
    await expect(q.get('a')).rejects.toMatchObject({ code: 'UNAVAILABLE', outcome: 'not done' })
    for (const write of [() => q.put('a', '1'), () => q.lease(9)])
      await expect(write()).rejects.toMatchObject({ code: 'UNAVAILABLE', outcome: 'unknown' })
  },
)

test('reports an error page even if the deadline ends the last retry', async () => {
  const pages = [new Response('Not here', { status: 404 })]
  // The first response arrives so late that the retry cannot finish.
  const fetch = async () => {
    await delay(25)
    return pages.shift() ?? silence()
  }
  const error = connect({ url: 'http://etcd.test', timeout: 90, fetch }).get('a').catch(String)
  await vi.advanceTimersByTimeAsync(100)
  expect(await error).toBe('QuorateError: unexpected HTTP 404 response: Not here')
})

test("an error page does not hide the cluster's own timeout", async () => {
  const headers = { 'quorate-reason': 'writeTooOld' }
  const responses = [
    new Response('Not here', { status: 404 }),
    Response.json({ code: 4, message: 'quorate: too old' }, { status: 504, headers }),
  ]
  const fetch = async () => responses.shift() as Response
  const error = connect({ url: 'http://etcd.test', fetch }).get('a').catch(String)
  await vi.advanceTimersByTimeAsync(100)
  expect(await error).toBe('QuorateError: quorate: too old')
})

test('the next call retries a token provider that threw', async () => {
  const token = vi
    .fn(() => 'good')
    .mockImplementationOnce(() => {
      throw new TypeError('no such file')
    })
  const fetch = async () => Response.json({ header, count: 7 })
  const q = connect({ url: 'http://etcd.test', timeout: 0, fetch, token })
  await expect(q.count({ prefix: '' })).rejects.toThrow('no such file')
  expect(await q.count({ prefix: '' })).toBe(7)
})

test('the next call retries a token provider that hung', async () => {
  const token = vi.fn(async () => 'good').mockReturnValueOnce(new Promise(() => {}))
  const fetch = async () => Response.json({ header, count: 7 })
  const q = connect({ url: 'http://etcd.test', fetch, token })
  const onEnd = vi.fn()
  q.count({ prefix: '' }).catch(onEnd)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(onEnd).toHaveBeenCalledOnce()
  expect(await q.count({ prefix: '' })).toBe(7)
})

test('authentication fails over from a silent endpoint to the next', async () => {
  const fetch = async (url: string): Promise<Response> =>
    url.startsWith('http://silent')
      ? new Promise(() => {})
      : Response.json({ header, token: 'good', count: 7 })
  const urls = ['http://silent.test', 'http://etcd.test']
  const q = connect({ urls, username: 'ann', password: 'secret', fetch })
  const count = q.count({ prefix: '' })
  await vi.advanceTimersByTimeAsync(6000)
  expect(await count).toBe(7)
})

test.each(['read', 'write'])(
  'a %s moves from a silent endpoint to the next after a third of the timeout',
  async (kind) => {
    const sent: string[] = []
    const fetch = async (url: string): Promise<Response> => {
      if (url === 'http://next.test/version') return quorateVersion()
      sent.push(`${new URL(url).host} at ${now()}`)
      return url.startsWith('http://silent') ? silence() : Response.json({ header })
    }
    const urls = ['http://silent.test', 'http://next.test']
    const q = connect({ urls, timeout: 9000, fetch })
    const call = kind === 'read' ? q.get('a') : q.put('a', '1')
    await advanceTo(9000)
    await call
    expect(sent).toEqual(['silent.test at 0', 'next.test at 3000'])
  },
)

test.each([
  ['the least', 0, [0, 50, 150, 350, 750, 1550, 2550, 3550, 4550, 5550]],
  ['the most', 1, [0, 100, 300, 700, 1500, 3100, 5100]],
])('retries back off exponentially up to 2 s, with %s jitter', async (_, random, expected) => {
  vi.mocked(Math.random).mockReturnValue(random)
  const attempts: number[] = []
  const fetch = () => {
    attempts.push(now())
    return connectionRefused()
  }
  const q = connect({ url: 'http://down.test', timeout: 6000, fetch })
  const failedAt = q.get('a').catch(now)
  await advanceTo(60_000)
  expect(attempts).toEqual(expected)
  expect(await failedAt).toBe(expected.at(-1))
})

test('a write that times out has an unknown outcome', async () => {
  const q = connect({ url: 'http://silent.test', fetch: silence })
  const failure = q.put('a', '1', { timeout: 200 }).catch((error: unknown) => [now(), error])
  await advanceTo(60_000)
  expect(await failure).toMatchObject([200, { code: 'DEADLINE_EXCEEDED', outcome: 'unknown' }])
})

test('a write that was never sent has the outcome "not done" and is retryable', async () => {
  const q = connect({ url: 'http://down.test', fetch: connectionRefused })
  const error = q.put('a', '1', { timeout: 200 }).catch((thrown: unknown) => thrown)
  await advanceTo(200)
  expect(await error).toMatchObject({ code: 'UNAVAILABLE', outcome: 'not done', retryable: true })
})
