import { describe, expect, test } from 'vitest'
import { MAX_JSON_BYTES, MEMORY_BUDGET_BYTES, STREAM_BATCH_BYTES } from '../../../src/limits.ts'
import { JsonSplitter } from '../../../src/proto/json/documents.ts'
import { jsonTooLarge } from '../../../src/worker/http/body.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { edge, FakeSocket } from '../fake.ts'

useJumpingClock()

const encoder = new TextEncoder()
const CREATE = '{"create_request":{"key":"Zm9v"}}'
const CREATED = '{"result":{"created":true}}'

/** Returns a request body that the test writes to incrementally. */
function openBody() {
  let control: ReadableStreamDefaultController<Uint8Array> | undefined
  let cancelled = false
  const body = new ReadableStream<Uint8Array>({
    start: (controller) => {
      control = controller
    },
    cancel: () => {
      cancelled = true
    },
  })
  return {
    body,
    write: (text: string) => control?.enqueue(encoder.encode(text)),
    end: () => control?.close(),
    cut: () => control?.error(new Error('cut')),
    cancelled: () => cancelled,
  }
}

/** Returns a reader that yields the response body one chunk at a time. */
function chunkReader(response: Response) {
  const reader = response.body?.getReader() as ReadableStreamDefaultReader<Uint8Array>
  return {
    cancel: () => reader.cancel(),
    async next(): Promise<string | null> {
      const { done, value } = await reader.read()
      return done ? null : new TextDecoder().decode(value)
    },
  }
}

const settled = () => pause(5)

describe('requests', () => {
  test('sends each JSON document as one message, however the body is chunked', async () => {
    const text = `${CREATE}  {"create_request":{"key":"Zm9v","range_end":"\\u0041A=="}}\n${'{"cancel_request":{"watch_id":"0"}}'}{}`
    for (const size of [1, 2, 7, 1000]) {
      const { post, socket } = edge()
      const body = new ReadableStream<Uint8Array>({
        start(controller) {
          const bytes = encoder.encode(text)
          for (let at = 0; at < bytes.length; at += size)
            controller.enqueue(bytes.slice(at, at + size))
          controller.close()
        },
      })
      const response = await post('/v3/watch', body)
      await settled()
      expect(response.status).toBe(200)
      expect(response.headers.get('content-type')).toBe('application/json')
      expect(response.headers.get('grpc-metadata-content-type')).toBe('application/grpc')
      const second = '{"create_request":{"key":"Zm9v","range_end":"AA=="}}'
      expect(socket.sent).toEqual([CREATE, second, '{"cancel_request":{}}', '{}'])
      expect(socket.closed).toBe(false)
    }
  })

  test('starts the response after the first request, and forwards later requests as they arrive', async () => {
    const { post, socket } = edge()
    const { body, write, end, cancelled } = openBody()
    write(CREATE.slice(0, 9))
    let started = false
    const pending = post('/v3/watch', body).then((response) => {
      started = true
      return response
    })
    await settled()
    expect(started).toBe(false)
    write(CREATE.slice(9))
    const response = await pending
    expect(socket.sent).toEqual([CREATE])
    write('{"cancel_request":{"watch_id":"0"}}')
    await settled()
    expect(socket.sent).toHaveLength(2)
    end()
    await settled()
    expect(socket.closed, 'the end of the body must not close the watches').toBe(false)
    const chunks = chunkReader(response)
    socket.sendLine(CREATED)
    expect(await chunks.next()).toBe(`${CREATED}\n`)
    expect(cancelled()).toBe(false)
  })

  test("stops reading the body while the member's socket is backed up", async () => {
    const { post, socket } = edge()
    const { body, write } = openBody()
    write(CREATE)
    await post('/v3/watch', body)
    socket.bufferedAmount = 1e9
    write(CREATE)
    await settled()
    write(CREATE)
    await settled()
    expect(socket.sent).toHaveLength(2)
    socket.bufferedAmount = 0
    await pause(30)
    expect(socket.sent).toHaveLength(3)
  })

  test.each([
    ['xx', "invalid character 'x' looking for beginning of value"],
    ['[]', 'unexpected token ['],
    ['null', 'unexpected token null'],
    ['{"create_request":{"key":5}}', 'invalid value for bytes field key: 5'],
    ['{"create_request":', 'unexpected EOF'],
  ])('rejects a malformed first request: %s', async (body, message) => {
    const { post, watches } = edge()
    const response = await post('/v3/watch', body)
    expect(response.status).toBe(400)
    const { error } = (await response.json()) as { error: { code: number; message: string } }
    expect(error.code).toBe(3)
    expect(error.message).toContain(message)
    expect(watches).toEqual([])
  })

  test('responds to an empty body with an empty stream', async () => {
    const { post, watches } = edge()
    const response = await post('/v3/watch', '')
    expect([response.status, await response.text(), watches.length]).toEqual([200, '', 0])
  })

  test.each(['xx', '{"create_request":{"key":5}}', '{"create_request":'])(
    'ignores all input from a later malformed request on, but keeps the watches open: %s',
    async (later) => {
      const { post, socket } = edge()
      const chunks = chunkReader(await post('/v3/watch', `${CREATE} ${later} ${CREATE}`))
      await settled()
      expect([socket.sent, socket.closed]).toEqual([[CREATE], false])
      socket.sendLine(CREATED)
      expect(await chunks.next()).toBe(`${CREATED}\n`)
      await chunks.cancel()
      expect(socket.closed).toBe(true)
    },
  )

  test('still detects a client disconnect after a malformed request', async () => {
    const { post, socket } = edge()
    const { body, write, cut: abort } = openBody()
    write(`${CREATE} xx`)
    await post('/v3/watch', body)
    await settled()
    write('more data')
    await settled()
    expect(socket.closed).toBe(false)
    abort()
    await settled()
    expect(socket.closed).toBe(true)
  })

  test('ends the stream with an error if a later request is too large', async () => {
    const { post, socket } = edge()
    const { body, write } = openBody()
    write(CREATE)
    const chunks = chunkReader(await post('/v3/watch', body))
    write(`{"create_request":{"key":"${'A'.repeat(MAX_JSON_BYTES)}`)
    expect(JSON.parse((await chunks.next()) ?? '')).toMatchObject({
      error: { code: 8, grpc_code: 8 },
    })
    expect(await chunks.next()).toBe(null)
    expect(socket.closed).toBe(true)
  })

  test('closes the watches if the body is aborted', async () => {
    const { post, socket } = edge()
    const { body, write, cut: abort } = openBody()
    write(CREATE)
    await post('/v3/watch', body)
    abort()
    await settled()
    expect(socket.closed).toBe(true)
  })

  test('forwards the target, the leader requirement and the token', async () => {
    const { post, watches } = edge()
    await post('/clusters/c/members/m2/v3/watch', CREATE, {
      'grpc-metadata-hasleader': 'true',
      authorization: 'Bearer t',
    })
    expect(watches).toEqual([
      {
        target: { cluster: 'c', member: 'm2' },
        requireLeader: true,
        encoding: 'protobuf',
        acks: true,
        token: 't',
        verified: null,
        authRequired: false,
      },
    ])
  })

  test('rejects a GET without an upgrade, as etcd does', async () => {
    const response = await edge().fetch('/v3/watch')
    expect([response.status, await response.json()]).toEqual([
      501,
      { error: 'Method Not Allowed', code: 12, message: 'Method Not Allowed' },
    ])
  })
})

describe('responses', () => {
  test('sends each message from the member as one newline-terminated chunk', async () => {
    const { post, socket } = edge()
    const chunks = chunkReader(await post('/v3/watch', CREATE))
    for (let i = 0; i < 5; i++) socket.sendLine(`{"result":{"watch_id":"${i + 1}"}}`)
    for (let i = 0; i < 5; i++)
      expect(await chunks.next()).toBe(`{"result":{"watch_id":"${i + 1}"}}\n`)
  })

  test('acknowledges to the member after each batch that the client reads', {
    tags: 'slow',
  }, async () => {
    const { post, socket } = edge()
    const chunks = chunkReader(await post('/v3/watch', CREATE))
    const message = `{"result":{"cancel_reason":"${'x'.repeat(100_000)}"}}`
    let bytes = 0
    for (let i = 0; i < 20; i++) bytes += socket.sendLine(message)
    await chunks.next()
    await settled()
    expect(socket.acks, 'a chunk counts as read only once the client requests the next').toEqual([])
    for (let i = 1; i < 20; i++) await chunks.next()
    expect(socket.acks.length).toBeGreaterThan(1)
    expect(socket.acks[0]).toBeLessThanOrEqual(STREAM_BATCH_BYTES)
    const last = chunks.next()
    await settled()
    expect(socket.acks.at(-1)).toBe(bytes)
    socket.sendLine(CREATED)
    await last
  })

  test("forwards the member's error and then ends the response", async () => {
    const { post, socket } = edge()
    const chunks = chunkReader(await post('/v3/watch', CREATE))
    socket.sendLine(CREATED)
    socket.sendLine('{"error":{"code":14,"message":"etcdserver: no leader"}}')
    socket.disconnect()
    expect(await chunks.next()).toBe(`${CREATED}\n`)
    expect(await chunks.next()).toContain('no leader')
    expect(await chunks.next()).toBe(null)
  })

  test('sends the remaining messages and then an error if the member disconnects', async () => {
    const { post, socket } = edge()
    const chunks = chunkReader(await post('/v3/watch', CREATE))
    socket.sendLine(CREATED)
    socket.disconnect()
    expect(await chunks.next()).toBe(`${CREATED}\n`)
    expect(JSON.parse((await chunks.next()) ?? '')).toEqual({
      error: {
        grpc_code: 14,
        http_code: 503,
        message: 'etcdserver: server stopped',
        http_status: 'Service Unavailable',
        reason: 'stopped',
        code: 14,
      },
    })
    expect(await chunks.next()).toBe(null)
  })

  test('Grpc-Timeout ends the stream as etcd does', async () => {
    const { post, socket } = edge()
    const chunks = chunkReader(await post('/v3/watch', CREATE, { 'grpc-timeout': '20m' }))
    expect(JSON.parse((await chunks.next()) ?? '').error).toMatchObject({
      code: 4,
      message: 'context deadline exceeded',
    })
    expect(await chunks.next()).toBe(null)
    expect(socket.closed).toBe(true)
  })

  test('closes the socket if the member keeps sending to a client that is not reading', async () => {
    const { post, socket } = edge()
    const response = await post('/v3/watch', CREATE)
    const message = new Uint8Array(1 << 20)
    for (let sent = 0; sent < MEMORY_BUDGET_BYTES; sent += message.length) socket.receive(message)
    expect(socket.closed).toBe(true)
    await response.body?.cancel()
  })

  test.each(['cancel', 'abort'] as const)(
    'cleans up after a client disconnects: %s',
    async (how) => {
      const socket = new FakeSocket()
      const { app } = edge(undefined, socket)
      const { body, write, cancelled } = openBody()
      write(CREATE)
      const abortController = new AbortController()
      const init = {
        method: 'POST',
        body,
        duplex: 'half',
        signal: abortController.signal,
      } as RequestInit
      const response = await app.fetch(new Request('http://localhost:2379/v3/watch', init), {})
      const chunks = chunkReader(response)
      const reading = chunks.next()
      await settled()
      if (how === 'cancel') await chunks.cancel()
      else abortController.abort()
      await settled()
      expect(socket.closed).toBe(true)
      expect(cancelled() || how === 'abort').toBe(true)
      await reading
    },
  )
})

describe('documents', () => {
  test('rejects a document that exceeds the request size limit', () => {
    const documents = new JsonSplitter(MAX_JSON_BYTES, jsonTooLarge)
    expect(() => {
      for (let i = 0; i < 10; i++)
        documents.push(encoder.encode(i === 0 ? '{"a":"' : 'x'.repeat(1 << 20)))
    }).toThrow('grpc: received message larger than max')
  })

  test('ignores braces inside strings', () => {
    const documents = new JsonSplitter(MAX_JSON_BYTES, jsonTooLarge)
    expect(documents.push(encoder.encode('{"a":"}\\"}"} '))).toHaveLength(1)
    expect(documents.waiting).toBe(0)
  })
})

describe('the end of the request body', () => {
  const CANCELED = '{"result":{"canceled":true}}'

  test('ends the stream once its last watch has ended', async () => {
    const { post, socket } = edge()
    const reader = chunkReader(await post('/v3/watch', CREATE.repeat(3)))
    for (const line of [
      '{"result":{"watch_id":"-1","created":true,"canceled":true}}',
      CREATED,
      '{"result":{"canceled":true,"compact_revision":"5"}}',
      '{"result":{"watch_id":"1","created":true}}',
      // A compacted watch can be canceled again.
      CANCELED,
      '{"result":{"watch_id":"1","canceled":true}}',
    ]) {
      await settled()
      expect(socket.closed).toBe(false)
      socket.sendLine(line)
      expect(await reader.next()).toBe(`${line}\n`)
    }
    expect(socket.closed).toBe(true)
    expect(await reader.next()).toBeNull()
  })

  test('ends a stream whose watches have already ended', async () => {
    const { post, socket } = edge()
    const { body, write, end } = openBody()
    write(CREATE)
    const text = (await post('/v3/watch', body)).text()
    socket.sendLine(CREATED)
    socket.sendLine(CANCELED)
    await settled()
    expect(socket.closed).toBe(false)
    end()
    await settled()
    expect(socket.closed).toBe(true)
    expect(await text).toBe(`${CREATED}\n${CANCELED}\n`)
  })
})
