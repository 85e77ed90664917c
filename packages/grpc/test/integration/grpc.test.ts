/**
 * gRPC on the port of `npm start`. Each test also runs against a real etcd, which must respond the
 * same way.
 */
import { once } from 'node:events'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { bytes } from '../../../../test/harness/encoding.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { kinds, type Server } from '../../../client/test/integration/servers.ts'
import { type Call, Client, frame } from '../client.ts'

const KV = '/etcdserverpb.KV'
const encodePut = (key: string, value: string | Uint8Array) =>
  etcd.PutRequest.encode({
    key: bytes(key),
    value: typeof value === 'string' ? bytes(value) : value,
  }).finish()
const encodeRange = (request: etcd.RangeRequest.$Properties) =>
  etcd.RangeRequest.encode(request).finish()
const encodeWatch = (key: string) =>
  etcd.WatchRequest.encode({ createRequest: { key: bytes(key) } }).finish()

/** Returns the key versions in the events that a watch has received. */
function versions({ messages }: Call): number[] {
  const events = messages.flatMap((message) => etcd.WatchResponse.decode(message).events ?? [])
  return events.map(({ kv }) => Number(kv?.version))
}

function encodeKvs(kvs: readonly etcd.KeyValue.$Properties[]): Buffer {
  return Buffer.concat(kvs.map((kv) => etcd.KeyValue.encode(kv).finish()))
}

async function waitForEvents(call: Call, events: number): Promise<void> {
  while (versions(call).length < events) await call.waitForMessages(call.messages.length + 1)
}

describe.each(kinds)('$name', (kind) => {
  let server: Server
  let client: Client
  beforeAll(async () => {
    server = await kind.start()
    client = new Client(server.url)
  })
  afterAll(async () => {
    client.close()
    await server.stop()
  })

  test('a gRPC put is readable over gRPC and JSON on the same port', async () => {
    expect(await client.call(`${KV}/Put`, encodePut('both', 'ways'))).toMatchObject({ code: 0 })
    const { messages } = await client.call(`${KV}/Range`, encodeRange({ key: bytes('both') }))
    const [response] = messages.map((message) => etcd.RangeResponse.decode(message))
    expect(response?.kvs?.map(({ value }) => Buffer.from(value ?? []).toString())).toEqual(['ways'])
    const json = await fetch(`${server.url}/v3/kv/range`, {
      method: 'POST',
      body: JSON.stringify({ key: btoa('both') }),
    })
    expect(await json.json()).toMatchObject({ kvs: [{ value: btoa('ways') }] })
  })

  test.each([
    ['kv/put', { key: 'YQ==', value: 'YQ==' }],
    ['kv/put', { key: 'YQ==', value: 'YQ==', lease: 77 }],
    ['kv/put', { key: '', value: 'YQ==' }],
    ['kv/put', { key: 'YQ==', unknown: 1 }],
    ['kv/range', { key: 'YQ==' }],
    ['kv/range', { key: 'YQ==', revision: 1_000_000 }],
    ['kv/range', 'no object'],
    ['kv/txn', { compare: [{ key: 'YQ==', target: 'VERSION', version: 0 }], failure: [{}] }],
    ['kv/txn', { success: Array(200).fill({ request_range: { key: 'YQ==' } }) }],
    ['kv/deleterange', { key: 'Yg==' }],
    ['lease/grant', { TTL: '9000000001' }],
    ['lease/timetolive', { ID: 5 }],
    ['lease/revoke', { ID: 5 }],
    ['lease/keepalive', { ID: '5' }],
    ['lease/keepalive', {}],
  ])(
    '%s, case %#: gets the same response through a session and when relayed',
    async (path, body) => {
      const send = async (headers: Record<string, string>) => {
        const response = await fetch(`${server.url}/v3/${path}`, {
          method: 'POST',
          headers,
          body: JSON.stringify(body),
        })
        const { header, ...rest } = (await response.json()) as Record<string, unknown>
        return {
          status: response.status,
          names: [...response.headers.keys()],
          hasHeader: !!header,
          rest,
        }
      }
      // An unknown header makes the proxy relay the request (http/json-call.ts).
      expect(await send({})).toEqual(await send({ 'x-other': '1' }))
    },
  )

  test.each([
    ['an unknown service', '/no.Such/Thing', {}, 12, 'unknown service no.Such'],
    [
      'an unknown method',
      `${KV}/Steal`,
      {},
      12,
      'unknown method Steal for service etcdserverpb.KV',
    ],
    ['a path without a method', '/KV', {}, 12, 'malformed method name: "/KV"'],
    [
      'a method name inherited from Object',
      `${KV}/toString`,
      {},
      12,
      'unknown method toString for service etcdserverpb.KV',
    ],
    [
      'a wrong content type',
      `${KV}/Range`,
      { 'content-type': 'text/plain' },
      3,
      'invalid gRPC request content-type "text/plain"',
    ],
    ['a missing key', `${KV}/Range`, {}, 3, 'etcdserver: key is not provided'],
    [
      'an expired deadline',
      `${KV}/Range`,
      { 'grpc-timeout': '0n' },
      4,
      'context deadline exceeded',
    ],
  ])('rejects %s', async (_, path, headers, code, message) => {
    expect(await client.call(path, new Uint8Array(0), headers)).toMatchObject({
      code,
      text: message,
    })
  })

  test.each([
    [`${KV}/Range`, 0, 2, 'EOF'],
    [`${KV}/Range`, 2, 0, ''],
    ['/etcdserverpb.Auth/Authenticate', 0, 2, 'EOF'],
    [`${KV}/RangeStream`, 0, 13, 'cardinality violation: received no request message'],
    [`${KV}/RangeStream`, 2, 13, 'cardinality violation: received multiple request messages'],
    ['/grpc.health.v1.Health/Watch', 2, 13, 'cardinality violation: received multiple request'],
  ])('%s with %i messages ends with code %i', async (path, count, code, message) => {
    const call = client.open(path)
    call.stream.end(Buffer.concat(Array(count).fill(frame(encodeRange({ key: bytes('x') })))))
    expect(await call.ended).toMatchObject({ code, text: expect.stringContaining(message) })
    expect(call.messages).toHaveLength(code === 0 ? 1 : 0)
  })

  test('rejects a message larger than 2 MiB', async () => {
    const put = encodePut('large', new Uint8Array(2 * 1024 * 1024))
    expect(await client.call(`${KV}/Put`, put)).toMatchObject({
      code: 8,
      text: `grpc: received message larger than max (${put.length} vs. 2097152)`,
    })
    // This error comes from etcd's own request validation.
    expect(await client.call(`${KV}/Put`, put.subarray(0, 0))).toMatchObject({ code: 3 })
  })

  test('accepts a gzip-compressed request', async () => {
    const call = client.open(`${KV}/Put`, { 'grpc-encoding': 'gzip' })
    call.stream.end(frame(gzipSync(encodePut('packed', 'x')), 1))
    expect(await call.ended).toMatchObject({ code: 0 })
  })

  test('RangeStream returns the same result as Range, in chunks', async () => {
    const keys = Array.from({ length: 60 }, (_, i) => `chunk/${String(i).padStart(3, '0')}`)
    await Promise.all(
      keys.map((key) => client.call(`${KV}/Put`, encodePut(key, new Uint8Array(20_000)))),
    )
    const request = { key: bytes('chunk/'), rangeEnd: bytes('chunk0') }
    const whole = await client.call(`${KV}/Range`, encodeRange(request))
    const chunks = await client.call(`${KV}/RangeStream`, encodeRange(request))
    expect(chunks).toMatchObject({ code: 0 })
    expect(chunks.messages.length).toBeGreaterThan(1)
    const parts = chunks.messages.map(
      (message) => etcd.RangeStreamResponse.decode(message).rangeResponse,
    )
    const [response] = whole.messages.map((message) => etcd.RangeResponse.decode(message))
    const kvs = parts.flatMap((part) => part?.kvs ?? [])
    expect(encodeKvs(kvs).equals(encodeKvs(response?.kvs ?? []))).toBe(true)
    const ends = parts.map((part) => [part?.header != null, Number(part?.count)])
    expect(ends).toEqual(parts.map((_, i) => (i < parts.length - 1 ? [false, 0] : [true, 60])))
    expect(parts.at(-1)?.header?.revision).toEqual(response?.header?.revision)
    // Clients read only one message for a single key, and assume that every message has keys.
    expect(parts.every((part) => part?.kvs?.length)).toBe(true)
    const single = await client.call(
      `${KV}/RangeStream`,
      encodeRange({ key: bytes(keys[0] ?? '') }),
    )
    expect(
      single.messages
        .map((message) => etcd.RangeStreamResponse.decode(message).rangeResponse)
        .map((part) => [part?.kvs?.length, Number(part?.count)]),
    ).toEqual([[1, 1]])
    expect(
      await client.call(`${KV}/RangeStream`, encodeRange({ ...request, sortOrder: 2 })),
    ).toMatchObject({ code: 12, text: 'RangeStream does not support custom sort orders' })
    expect(
      await client.call(`${KV}/RangeStream`, encodeRange({ ...request, maxModRevision: 9 })),
    ).toMatchObject({ code: 12, text: 'RangeStream does not support revision filters' })
  })

  test('a watcher that does not read does not delay other watchers', async () => {
    const [slow, quick] = [new Client(server.url), new Client(server.url)]
    const openWatch = async (connection: Client): Promise<Call> => {
      const call = connection.open('/etcdserverpb.Watch/Watch')
      call.send(encodeWatch('busy'))
      await call.waitForMessages(1)
      return call
    }
    const [paused, reader] = await Promise.all([openWatch(slow), openWatch(quick)])
    paused.stream.pause()
    const value = new Uint8Array(500_000)
    for (let i = 0; i < 12; i++) await client.call(`${KV}/Put`, encodePut('busy', value))
    const expected = Array.from({ length: 12 }, (_, i) => i + 1)
    await waitForEvents(reader, 12)
    expect(versions(paused).length).toBeLessThan(12)
    paused.stream.resume()
    await waitForEvents(paused, 12)
    expect([versions(reader), versions(paused)]).toEqual([expected, expected])
    slow.close()
    quick.close()
  })

  test('a half-close ends a keepalive stream but not a watch stream', async () => {
    const grant = await client.call(
      '/etcdserverpb.Lease/LeaseGrant',
      etcd.LeaseGrantRequest.encode({ ID: 77, TTL: 60 }).finish(),
    )
    expect(grant).toMatchObject({ code: 0 })
    const request = etcd.LeaseKeepAliveRequest.encode({ ID: 77 }).finish()
    const keepAlive = await client.call('/etcdserverpb.Lease/LeaseKeepAlive', request)
    expect(keepAlive).toMatchObject({ code: 0 })
    expect(
      keepAlive.messages.map((m) => Number(etcd.LeaseKeepAliveResponse.decode(m).TTL)),
    ).toEqual([60])
    const watch = client.open('/etcdserverpb.Watch/Watch')
    watch.stream.end(frame(encodeWatch('later')))
    await watch.waitForMessages(1)
    await client.call(`${KV}/Put`, encodePut('later', 'x'))
    await watch.waitForMessages(2)
    watch.stream.close()
  })

  test('a lock is not granted to a caller that timed out', async () => {
    const lock = (name: string) => etcd.LockRequest.encode({ name: bytes(name) }).finish()
    const path = '/v3lockpb.Lock/Lock'
    const held = await client.call(path, lock('door'))
    const [first] = held.messages.map((message) => etcd.LockResponse.decode(message))
    const second = client.open(path, { 'grpc-timeout': '300m' })
    second.stream.end(frame(lock('door')))
    await second.ended
    const unlock = etcd.UnlockRequest.encode({ key: first?.key ?? bytes('') }).finish()
    expect(await client.call('/v3lockpb.Lock/Unlock', unlock)).toMatchObject({ code: 0 })
    expect(await client.call(path, lock('door'), { 'grpc-timeout': '60S' })).toMatchObject({
      code: 0,
    })
  })

  if (kind.name === 'Quorate')
    test('rejects requests that a reverse proxy forwards from other machines', async () => {
      const send = (from: string) =>
        client.call(`${KV}/Range`, encodeRange({ key: bytes('x') }), { 'x-forwarded-for': from })
      expect(await send('127.0.0.1')).toMatchObject({ code: 0 })
      const rejected = await send('127.0.0.1, 203.0.113.9')
      expect(rejected).toMatchObject({ code: 7 })
      expect(rejected.text).toContain('does not accept requests forwarded from other machines')
    })

  if (kind.name === 'Quorate')
    test("serves Quorate's extensions over gRPC and JSON", async () => {
      const send = async (path: string, request: { finish(): Uint8Array }) => {
        const { messages, ...status } = await client.call(path, request.finish())
        expect(status, path).toEqual({ code: 0, text: '' })
        return messages[0] as Buffer
      }
      const post = async (path: string, body: object) => {
        const init = { method: 'POST', body: JSON.stringify(body) }
        return (await fetch(`${server.url}/v3/${path}`, init)).json()
      }
      const key = bytes('undo')
      // Large enough that the dry run's response is sent in several chunks.
      const value = new Uint8Array(700_000)
      const put = etcd.PutRequest.encode({ key, value, quorateMessage: 'gRPC' })
      const revision = Number(
        etcd.PutResponse.decode(await send(`${KV}/Put`, put)).header?.revision,
      )
      await post('kv/put', { key: btoa('undo'), quorate_message: 'JSON' })
      const rollBack = async (dryRun: boolean) => {
        const request = etcd.RollbackRequest.encode({ key, revision, dryRun, message: 'back' })
        return etcd.RollbackResponse.decode(await send('/quoratepb.Revisions/Rollback', request))
      }
      expect((await rollBack(true)).events.map(({ kv }) => kv?.value?.length)).toEqual([700_000])
      expect(Number((await rollBack(false)).header?.revision)).toBe(revision + 2)
      const history = etcd.HistoryRequest.encode({ key, keysOnly: true })
      const page = etcd.HistoryResponse.decode(await send('/quoratepb.Revisions/History', history))
      expect(page.revisions.map(({ message }) => message)).toEqual(['back', 'JSON', 'gRPC'])
      expect(await post('history', { key: btoa('undo'), limit: 1 })).toMatchObject({
        revisions: [{ cause: 'ROLLBACK', restored_revision: String(revision) }],
      })
      const increment = etcd.IncrementRequest.encode({ key: bytes('count'), by: -2 })
      const sum = await send('/quoratepb.Counters/Increment', increment)
      expect(Number(etcd.IncrementResponse.decode(sum).value)).toBe(-2)
      const settlement = '/quoratepb.Settlement'
      const settled = await send(`${settlement}/Settle`, etcd.SettleRequest.encode({ revision }))
      expect(etcd.SettleResponse.decode(settled).complete).toBe(true)
      const lifetime = etcd.SetCacheLifetimeRequest.encode({ lifetimeMs: 6000 })
      await send(`${settlement}/SetCacheLifetime`, lifetime)
      const fill = etcd.RangeRequest.encode({ key, serializable: true, quorateCache: {} })
      const { quorateCache } = etcd.RangeResponse.decode(await send(`${KV}/Range`, fill))
      expect(Number(quorateCache?.lifetimeMs)).toBe(6000)
      expect(await post('kv/range', { key: btoa('none'), quorate_cache: {} })).toMatchObject({
        quorate_cache: { lifetime_ms: '6000' },
      })
    })

  test('responds to health checks as etcd does', async () => {
    const check = '/grpc.health.v1.Health/Check'
    const { messages } = await client.call(check, new Uint8Array(0))
    expect(messages).toEqual([Buffer.of(8, 1)])
    expect(await client.call(check, Buffer.of(10, 1, 120))).toMatchObject({
      code: 5,
      text: 'unknown service',
    })
    const list = await client.call('/grpc.health.v1.Health/List', new Uint8Array(0))
    expect(list.messages).toEqual([Buffer.of(10, 6, 10, 0, 18, 2, 8, 1)])
  })

  test('sends GOAWAY to a client that pings too often', async () => {
    const connection = new Client(server.url)
    const goaway = new Promise((resolve) => {
      connection.session.once('goaway', (code, _, data) => resolve([code, String(data)]))
    })
    // Node drops pings while it is connecting. The first ping is free, and two more are tolerated.
    await once(connection.session, 'connect')
    for (let i = 0; i < 4; i++) await new Promise((resolve) => connection.session.ping(resolve))
    expect(await goaway).toEqual([11, 'too_many_pings'])
  })
})
