/** Sessions: the protocol and its errors. Members are scripted, except for locks. */

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { quorate } from '../../../packages/grpc/src/generated/session.js'
import { Assertions } from '../../../packages/grpc/src/upstream/assertions.ts'
import { ANONYMOUS_ACCOUNT } from '../../../src/base/accounts.ts'
import { Code } from '../../../src/errors/index.ts'
import * as convert from '../../../src/etcd/convert.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import {
  SESSION_BUFFER_BYTES,
  SESSION_BYTES,
  SESSION_CALLS,
  SESSION_DRAIN_MS,
  SESSION_LOGINS,
  SESSION_MESSAGE_BYTES,
  SESSION_MS,
  SESSION_STALL_MS,
  SESSION_WAITING_CALLS,
  SUBREQUEST_LIMIT,
} from '../../../src/limits.ts'
import { quorate as internal } from '../../../src/proto/generated/member.js'
import { requestFromJSON } from '../../../src/proto/json/protojson.ts'
import { encodeResponses, readClientMessage } from '../../../src/proto/session.ts'
import { leaseId } from '../../../src/types.ts'
import type { EdgePorts } from '../../../src/worker/context/context.ts'
import { DEFAULT_OPTIONS } from '../../../src/worker/context/context.ts'
import type { CallResponse, ClientCall } from '../../../src/worker/context/contract.ts'
import type { Subrequests } from '../../../src/worker/context/subrequests.ts'
import { Session } from '../../../src/worker/session/session.ts'
import fc from '../../harness/fast-check.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { Deployment } from '../deployment.ts'
import { type Env, Fake, FakeSocket, header, healthy } from '../fake.ts'
import { LockQueue } from '../lock-queue.ts'
import { testBudget, testContext } from '../scope.ts'

const { ClientMessage, ServerMessage } = quorate.session
const { Keepalives, Method: Member } = internal.member
type ClientMessage = quorate.session.ClientMessage.$Properties

/** The client's end of a session. Records what the server sends. */
class Client {
  readonly calls: readonly ClientCall[]
  /** The client address of each call. */
  readonly addresses: (string | null)[] = []
  readonly watch = new FakeSocket()
  /** The number of bytes that the client has not read yet. */
  bufferedAmount = 0
  closed: readonly [code: number, reason: string] | null = null
  texts: string[] = []
  readonly #sent: quorate.session.ServerMessage.$Properties[] = []
  readonly #session: Session
  /** The session's subrequest counter, set by its first call. */
  subrequests: Subrequests | undefined

  constructor(
    members: Deployment | ((call: ClientCall) => CallResponse | Promise<CallResponse>) = healthy,
    { authRequired = false, env = {} as Env, memory = testBudget() } = {},
  ) {
    const backend = members instanceof Deployment ? members : new Fake(members)
    if (backend instanceof Fake) backend.accept = () => this.watch
    this.calls = backend.calls
    const ports: EdgePorts<Env> = {
      ...backend.ports,
      client: (target, context) => {
        this.addresses.push(context.address)
        this.subrequests = context.subrequests
        return backend.ports.client(target, context)
      },
    }
    const scope = testContext(ports, { env, memory, authRequired })
    this.#session = new Session(this, scope, DEFAULT_OPTIONS)
    this.#session.start()
  }

  send(data: string | Uint8Array): void {
    if (typeof data === 'string') this.texts.push(data)
    else this.#sent.push(ServerMessage.decode(data))
  }

  close(code: number, reason: string): void {
    this.closed = [code, reason]
  }

  /** Sends a message from the client to the session. */
  sendMessage(message: ClientMessage): void {
    this.#session.onMessage(ClientMessage.encode(message).finish())
  }

  bytes(data: string | Uint8Array): void {
    this.#session.onMessage(data)
  }

  disconnect(): void {
    this.#session.close(1000, 'closed')
  }

  get sent(): readonly quorate.session.ServerMessage.$Properties[] {
    return this.#sent
  }

  get responses(): readonly quorate.session.CallResponse.$Properties[] {
    return this.#sent.flatMap(({ responses }) => responses ?? [])
  }

  rejections(): string[] {
    return this.responses.map(({ call, code, text }) => `${call}: ${code} ${text}`)
  }
}

const put = (key: string) => requestFromJSON('PutRequest', json({ key: btoa(key) }))
const range = (key: string) => requestFromJSON('RangeRequest', json({ key: btoa(key) }))
const json = (value: unknown) => new TextEncoder().encode(JSON.stringify(value))

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})
const tick = () => vi.advanceTimersByTimeAsync(1)

describe('the protocol', () => {
  it('decodes any message that the generated code encodes', () => {
    const u32 = fc.nat(2 ** 32 - 1)
    const bytes = fc.uint8Array({ maxLength: 300 })
    const call = fc.record({
      id: u32,
      method: fc.nat(99),
      request: bytes,
      requestId: bytes,
      timeoutMs: u32,
      minRevision: fc.nat(2 ** 53 - 1),
      requireLeader: fc.boolean(),
      login: u32,
      resumeAfter: bytes,
      json: fc.boolean(),
      ageMs: u32,
    })
    const message = fc.record({
      hello: fc.record({ version: u32, window: u32 }),
      logins: fc.array(fc.record({ login: u32, token: fc.string({ unit: 'grapheme' }) })),
      calls: fc.array(call),
      requests: fc.array(fc.record({ call: u32, request: bytes, last: fc.boolean() })),
      acks: fc.array(fc.record({ call: u32, bytes: u32 })),
      cancels: fc.array(u32),
    })
    fc.assert(
      fc.property(message, (sent) => {
        const read = { hello: {}, logins: [], calls: [], requests: [], acks: [], cancels: [] } as {
          [K in keyof typeof sent]: unknown[] | object
        }
        const list = (name: 'logins' | 'calls' | 'requests' | 'acks' | 'cancels'): unknown[] =>
          read[name] as unknown[]
        readClientMessage(ClientMessage.encode(sent).finish(), {
          hello: (version, window) => {
            read.hello = { version, window }
          },
          login: (login, token) => list('logins').push({ login, token }),
          call: (item) => list('calls').push({ ...item }),
          request: (callId, request, last) =>
            list('requests').push({ call: callId, request, last }),
          acks: (callId, n) => list('acks').push({ call: callId, bytes: n }),
          cancel: (item) => list('cancels').push(item),
          isClosed: false,
        })
        const plain = (value: unknown): unknown =>
          JSON.parse(JSON.stringify(value, (_, v) => (v instanceof Uint8Array ? [...v] : v)))
        expect(plain(read)).toEqual(plain(sent))
      }),
    )
  })

  it('encodes responses that the generated code decodes', () => {
    const response = fc.record({
      call: fc.nat(2 ** 32 - 1),
      message: fc.uint8Array({ maxLength: 300 }),
      partial: fc.boolean(),
      more: fc.boolean(),
      code: fc.integer({ min: 1, max: 16 }),
      text: fc.string({ unit: 'grapheme' }),
      unknown: fc.boolean(),
      timing: fc.string({ unit: 'grapheme' }),
    })
    fc.assert(
      fc.property(fc.array(response), (sent) => {
        const { responses } = ServerMessage.decode(encodeResponses(sent, 0))
        expect(
          responses.map(({ call, message, partial, more, code, text, unknown, timing }) => {
            const flags = { partial, more, unknown }
            return { call, message: [...(message ?? [])], ...flags, code, text, timing }
          }),
        ).toEqual(sent.map((a) => ({ ...a, message: [...a.message] })))
      }),
    )
  })

  it('closes the session on a truncated message instead of running a partial call', async () => {
    const encode = (message: ClientMessage) => ClientMessage.encode(message).finish()
    const login = encode({ logins: [{ login: 1, token: 'abc' }] })
    const request = encode({ requests: [{ call: 9, request: put('a') }] })
    const call = encode({
      calls: [{ id: 1, method: RPCS.Put.id, request: put('a'), requestId: new Uint8Array(16) }],
    })
    const whole = Uint8Array.of(...login, ...request, ...call)
    // A message that is cut between two fields is a valid shorter message.
    const validLengths = [login.length, login.length + request.length, whole.length]
    for (let length = 1; length <= whole.length; length++) {
      const session = new Client()
      session.bytes(whole.slice(0, length))
      await tick()
      expect({ closed: session.closed, calls: session.calls.length }, `${length} bytes`).toEqual({
        closed: validLengths.includes(length) ? null : [1002, 'quorate: malformed ClientMessage'],
        calls: length === whole.length ? 1 : 0,
      })
      session.disconnect()
    }
  })
})

describe('calls', () => {
  it('in one message run together and get their responses in one message', async () => {
    const session = new Client()
    session.sendMessage({
      calls: Array.from({ length: 50 }, (_, i) => ({
        id: i + 1,
        method: i % 2 ? RPCS.Put.id : RPCS.Range.id,
        request: i % 2 ? put('a') : range('a'),
      })),
    })
    await tick()
    expect(session.calls).toHaveLength(50)
    expect(session.sent).toHaveLength(2)
    expect(session.sent[0]?.welcome).toMatchObject({
      version: 1,
      maxCalls: SESSION_CALLS,
      maxMessageBytes: SESSION_MESSAGE_BYTES,
    })
    expect(session.responses.map(({ call }) => call)).toEqual(
      Array.from({ length: 50 }, (_, i) => i + 1),
    )
  })

  it('carry the same options as HTTP headers', async () => {
    const session = new Client()
    const requestId = new Uint8Array(16).fill(7)
    session.sendMessage({
      logins: [{ login: 4, token: 'Bearer abcdefghijklmnop.3' }],
      calls: [
        {
          id: 1,
          method: RPCS.Put.id,
          request: put('a'),
          requestId,
          timeoutMs: 300,
          minRevision: 9,
          requireLeader: true,
          login: 4,
        },
        { id: 2, method: RPCS.Put.id, request: put('a') },
      ],
    })
    await tick()
    expect(session.calls[1]).toMatchObject({
      requestId,
      clientAssignedId: true,
      timeoutMs: 300,
      minRevision: 9,
      requireLeader: true,
      token: 'abcdefghijklmnop.3',
    })
    expect(session.calls[0]).not.toHaveProperty('clientAssignedId')
    expect(session.calls[0]).not.toHaveProperty('token')
  })

  it('are rejected individually if they are invalid', async () => {
    const session = new Client()
    session.sendMessage({
      calls: [
        { id: 1, method: 999 as number },
        { id: 2, method: RPCS.Put.id, request: put('') },
        { id: 3, method: RPCS.Put.id, request: put('a'), requestId: new Uint8Array(15) },
        { id: 4, method: RPCS.Put.id, request: put('a'), login: 8 },
        { id: 5, method: RPCS.Put.id, request: Uint8Array.of(10, 200) },
        { id: 6, method: RPCS.RoleAdd.id, request: Uint8Array.of(10, 1, 0xff) },
        { id: 7, method: RPCS.Put.id, request: put('a') },
      ],
    })
    await tick()
    expect(session.rejections().sort()).toEqual([
      '1: 12 quorate: unknown method 999',
      '2: 3 etcdserver: key is not provided',
      '3: 3 quorate: request_id must be 16 random bytes',
      '4: 16 etcdserver: invalid auth token',
      '5: 13 proto: cannot parse invalid wire-format data',
      '6: 13 proto: string field contains invalid UTF-8',
      '7: 0 ',
    ])
  })

  it('get exactly one response, with code 1 if they are canceled', async () => {
    const { promise, resolve } = Promise.withResolvers<CallResponse>()
    const session = new Client(() => promise)
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Put.id, request: put('a') }] })
    session.sendMessage({ cancels: [1, 1, 7] })
    await tick()
    resolve({ body: convert.encodePutResponse(header, { kind: 'put', prevKv: null }) })
    await tick()
    expect(session.rejections()).toEqual(['1: 1 context canceled'])
  })

  it('keep an acquired lock if they are canceled after the response was sent', async () => {
    const queue = new LockQueue()
    const session = new Client(queue.d)
    const request = requestFromJSON('LockRequest', json({ name: btoa('l'), lease: 1 }))
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Lock.id, request }] })
    await tick()
    session.sendMessage({ cancels: [1] })
    await tick()
    expect(session.rejections()).toEqual(['1: 0 '])
    expect(queue.order).toEqual(['l/1'])
  })

  it('in JSON get a JSON response with timings', async () => {
    const session = new Client()
    const sendJson = (id: number, json: string, method: number = RPCS.Put.id) =>
      session.sendMessage({ calls: [{ id, method, request: Buffer.from(json), json: true }] })
    sendJson(1, '{"key":"YQ=="}')
    sendJson(2, '{"key":')
    sendJson(3, '{}')
    sendJson(4, '{}', RPCS.Watch.id)
    await tick()
    const [done, ...rejected] = session.responses.toSorted((a, b) => (a.call ?? 0) - (b.call ?? 0))
    expect(JSON.parse(String(Buffer.from(done?.message ?? [])))).toHaveProperty('header')
    expect(done?.timing).toMatch(/^trace;desc=\w{32}/)
    expect(rejected.map(({ code, text }) => [code, text])).toEqual([
      [3, 'unexpected EOF'],
      [3, 'etcdserver: key is not provided'],
      [12, 'quorate: this method does not support JSON in a session. Use protobuf'],
    ])
    expect(rejected.map(({ timing }) => /^trace;desc=\w{32}$/.test(timing ?? ''))).toEqual([
      true,
      true,
      true,
    ])
  })

  it('report an unknown outcome', async () => {
    const session = new Client(() => ({
      code: Code.Unavailable,
      message: 'etcdserver: request timed out',
      unknown: true,
    }))
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Put.id, request: put('a') }] })
    await tick()
    expect(session.responses).toMatchObject([{ call: 1, code: 14, unknown: true }])
  })
})

describe('keepalives', () => {
  const keepAliveRequest = (ID: number) => requestFromJSON('LeaseKeepAliveRequest', json({ ID }))
  const sendKeepalives = (session: Client, ids: readonly number[]) => {
    session.sendMessage({
      calls: [{ id: 1, method: RPCS.LeaseKeepAlive.id }],
      requests: ids.map((id) => ({ call: 1, request: keepAliveRequest(id) })),
    })
  }
  const renewed = (session: Client) =>
    session.responses.map(({ code, message }) => code || decodeKeepAlive(message))
  const decodeKeepAlive = (message?: Uint8Array | null) =>
    Number(etcd.LeaseKeepAliveResponse.decode(message ?? new Uint8Array(0)).ID)

  it('in one message share one member call and get their responses in one message', async () => {
    const session = new Client((call) => {
      if (call.method !== Member.LEASE_KEEP_ALIVES) return healthy(call)
      const { messages } = Keepalives.decode(call.body)
      const bodies = messages.map(
        (body) => healthy({ ...call, method: Member.LEASE_KEEP_ALIVE, body }).body,
      )
      return { body: Keepalives.encode({ messages: bodies as Uint8Array[] }).finish() }
    })
    sendKeepalives(session, [7, 8, 9])
    await tick()
    expect(session.calls).toHaveLength(1)
    expect(renewed(session)).toEqual([7, 8, 9])
    expect(session.sent.at(-1)?.responses).toHaveLength(3)
  })

  it('all get a response when many of them wait for the window', async () => {
    const session = new Client()
    const ids = Array.from({ length: 50 }, (_, i) => i + 1)
    session.sendMessage({ hello: { version: 1, window: 100 } })
    sendKeepalives(session, ids)
    for (const _ of ids) {
      await tick()
      session.sendMessage({ acks: [{ call: 1, bytes: 100 }] })
    }
    expect(renewed(session)).toEqual(ids)
  })

  it('use credit that the client has granted in advance', async () => {
    const session = new Client(({ body }) => ({ body }))
    const ids = Array.from({ length: 50 }, (_, i) => i + 1)
    session.sendMessage({ hello: { version: 1, window: 10 } })
    sendKeepalives(session, ids)
    await tick()
    expect(renewed(session).length).toBeLessThan(10)
    session.sendMessage({ acks: [{ call: 1, bytes: 1000 }] })
    await tick()
    expect(renewed(session)).toHaveLength(ids.length)
  })

  it('are all renewed when a client sends 25,000 at once', { tags: 'slow' }, async () => {
    const session = new Client(({ body }) => ({ body }))
    sendKeepalives(
      session,
      Array.from({ length: 25_000 }, (_, i) => i + 1),
    )
    await tick()
    expect(session.responses.filter(({ code }) => !code)).toHaveLength(25_000)
  })

  it('end their own stream when handling them throws', async () => {
    const truncated = Uint8Array.of(0x0a, 0x7f)
    const session = new Client((call) =>
      call.method === Member.LEASE_KEEP_ALIVES ? { body: truncated } : healthy(call),
    )
    sendKeepalives(session, [7, 8])
    await tick()
    expect(session.rejections()).toEqual(['1: 13 quorate: internal error'])
    expect(session.closed).toBeNull()
  })

  it('are renewed up to the first lease that the caller may not use', async () => {
    const denied = { code: Code.PermissionDenied, message: 'denied' }
    const session = new Client((call) => {
      const isBatch = call.method === Member.LEASE_KEEP_ALIVES
      const requests = isBatch ? Keepalives.decode(call.body).messages : [call.body]
      return requests.map(convert.decodeLeaseKeepAlive).includes(leaseId(14n))
        ? denied
        : healthy(call)
    })
    sendKeepalives(session, [10, 11, 12, 13, 14, 15])
    await tick()
    expect(renewed(session)).toEqual([10, 11, 12, 13, Code.PermissionDenied])
  })
})

describe('watches', () => {
  const open = async (...request: number[]) => {
    const session = new Client()
    const call = { id: 1, method: RPCS.Watch.id, request: Uint8Array.from(request) }
    session.sendMessage({ calls: [call] })
    await tick()
    return session
  }

  it.each([
    ['a repeated key', [0x0a, 6, 0x0a, 1, 0x62, 0x0a, 1, 0x61]],
    ['a cancel before the create', [0x12, 0, 0x0a, 3, 0x0a, 1, 0x61]],
    ['a known field of another wire type', [0x0a, 5, 0x08, 1, 0x0a, 1, 0x61]],
    ['split filters', [0x0a, 7, 0x28, 0, 0x0a, 1, 0x61, 0x28, 1]],
  ])('forward a request with %s unchanged', async (_, request) => {
    const session = await open(...request)
    expect(session.watch.requests).toEqual([Uint8Array.from(request)])
  })

  it.each(['{"error":', Uint8Array.of(0, 0, 0, 0, 9)])(
    'end without closing the session when the member sends %s',
    async (message) => {
      const session = await open(0x0a, 3, 0x0a, 1, 0x61)
      session.watch.receive(message)
      await tick()
      expect(session.responses.map(({ code }) => Boolean(code))).toEqual([true])
      expect([session.watch.closed, session.closed]).toEqual([true, null])
    },
  )
})

describe('limits', () => {
  it('SESSION_CALLS: rejects one call more, and closes the session if one message exceeds it', async () => {
    const session = new Client(() => new Promise(() => {}))
    const calls = (from: number, n: number) =>
      Array.from({ length: n }, (_, i) => ({
        id: from + i,
        method: RPCS.Range.id,
        request: range('a'),
      }))
    session.sendMessage({ calls: calls(1, SESSION_CALLS) })
    await tick()
    expect(session.rejections()).toEqual([])
    session.sendMessage({ calls: calls(SESSION_CALLS + 1, 1) })
    await tick()
    expect(session.rejections()).toEqual([
      `${SESSION_CALLS + 1}: 14 quorate: too many requests: retry later`,
    ])
    session.sendMessage({ cancels: [5], calls: [] })
    session.sendMessage({ calls: calls(SESSION_CALLS + 2, 1) })
    await tick()
    expect(session.rejections().slice(1)).toEqual(['5: 1 context canceled'])
    const other = new Client()
    other.sendMessage({ calls: calls(1, SESSION_CALLS + 1) })
    expect(other.closed?.[0]).toBe(1002)
  })

  it('SESSION_MESSAGE_BYTES: accepts a message of this size and rejects a longer one', async () => {
    const large = (bytes: number) => {
      // Field 15 is unknown and is skipped.
      const message = new Uint8Array(bytes)
      const length = bytes - 5
      message.set([122, (length & 127) | 128, ((length >> 7) & 127) | 128])
      message.set([((length >> 14) & 127) | 128, length >> 21], 3)
      return message
    }
    const session = new Client()
    session.bytes(large(SESSION_MESSAGE_BYTES))
    expect(session.closed).toBeNull()
    session.bytes(large(SESSION_MESSAGE_BYTES + 1))
    expect(session.closed?.[0]).toBe(1009)
  })

  it('SESSION_LOGINS: one login more closes the session', () => {
    const session = new Client()
    const logins = Array.from({ length: SESSION_LOGINS }, (_, login) => ({ login, token: '' }))
    session.sendMessage({ logins })
    session.sendMessage({ logins })
    expect(session.closed).toBeNull()
    session.sendMessage({ logins: [{ login: SESSION_LOGINS, token: '' }] })
    expect(session.closed?.[0]).toBe(1002)
  })

  it('a duplicate ID, a zero ID or a text message other than ping closes the session', () => {
    for (const calls of [
      [{ id: 0 }],
      [
        { id: 1, method: 1 },
        { id: 1, method: 1 },
      ],
    ]) {
      const session = new Client(() => new Promise(() => {}))
      session.sendMessage({ calls })
      expect(session.closed?.[0]).toBe(1002)
    }
    const session = new Client()
    session.bytes('ping')
    expect([session.texts, session.closed]).toEqual([['pong'], null])
    session.bytes('{}')
    expect(session.closed?.[0]).toBe(1002)
  })

  it('a large range waits for a slow client, and small calls do not wait for it', {
    tags: 'slow',
  }, async () => {
    const deployment = Deployment.single()
    const value = btoa('x'.repeat(900_000))
    for (let i = 0; i < 5; i++) await deployment.ok('/v3/kv/put', { key: btoa(`l${i}`), value })
    const session = new Client(deployment)
    const request = requestFromJSON('RangeRequest', json({ key: btoa('l'), range_end: btoa('m') }))
    session.bufferedAmount = SESSION_BUFFER_BYTES + 1
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Range.id, request }] })
    await vi.advanceTimersByTimeAsync(1000)
    session.sendMessage({ calls: [{ id: 2, method: RPCS.Range.id, request: range('a') }] })
    await vi.advanceTimersByTimeAsync(1000)
    expect(session.rejections()).toEqual(['2: 0 '])

    session.bufferedAmount = 0
    await vi.advanceTimersByTimeAsync(1000)
    const chunks = session.responses.flatMap(({ call, message }) => (call === 1 && message) || [])
    const { kvs } = etcd.RangeResponse.decode(Buffer.concat(chunks))
    expect(kvs.map((kv) => kv.value?.length)).toEqual(Array(5).fill(900_000))
    expect(session.responses.at(-1)).toMatchObject({ call: 1, code: 0, partial: false })
  })

  it('SESSION_STALL_MS: waits this long for a client that is not reading, then closes', async () => {
    const session = new Client()
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Watch.id, request: watchRequest('a') }] })
    await tick()
    session.bufferedAmount = SESSION_BUFFER_BYTES + 1
    session.watch.sendLine('{"result":{"watch_id":"1","created":true}}')
    await tick()
    expect(session.responses).toEqual([])
    session.bufferedAmount = 0
    await vi.advanceTimersByTimeAsync(100)
    expect(session.responses).toHaveLength(1)
    session.bufferedAmount = SESSION_BUFFER_BYTES + 1
    session.watch.sendLine('{"result":{"watch_id":"1"}}')
    await vi.advanceTimersByTimeAsync(SESSION_STALL_MS - 100)
    expect(session.closed).toBeNull()
    await vi.advanceTimersByTimeAsync(200)
    expect(session.closed?.[0]).toBe(1001)
    expect(session.watch.closed).toBe(true)
  })
})

const watchRequest = (key: string) =>
  requestFromJSON('WatchRequest', json({ create_request: { key: btoa(key) } }))

describe('the memory budget', () => {
  const MiB = 1 << 20

  it("rejects sessions beyond their account's share, and frees the memory of closed ones", () => {
    const memory = testBudget(10 * SESSION_BYTES)
    const sessions: Client[] = []
    expect(() => {
      for (let i = 0; i < 10; i++) sessions.push(new Client(healthy, { memory }))
    }).toThrow('too many requests')
    for (const session of sessions) session.disconnect()
    expect(memory.used).toBe(0)
  })

  it('renews the leases of a client whose other calls have used up its share', async () => {
    const memory = testBudget(MiB)
    const session = new Client(healthy, { memory })
    while (memory.open(ANONYMOUS_ACCOUNT).tryResize(1024));
    const request = requestFromJSON('LeaseKeepAliveRequest', json({ ID: 7 }))
    session.sendMessage({
      calls: [
        { id: 1, method: RPCS.Watch.id, request: watchRequest('a') },
        { id: 2, method: RPCS.LeaseKeepAlive.id, request },
      ],
    })
    await tick()
    expect(session.responses.map(({ call, code }) => [call, code])).toEqual([
      [1, Code.Unavailable],
      [2, Code.OK],
    ])
  })

  it('charges an observer for the name and the position that it keeps', async () => {
    const memory = testBudget()
    const session = new Client(() => new Promise(() => {}), { memory })
    const large = requestFromJSON('LeaderRequest', json({ name: btoa('x'.repeat(MiB)) }))
    session.sendMessage({
      calls: [{ id: 1, method: RPCS.Observe.id, request: large, resumeAfter: large }],
    })
    await tick()
    expect(memory.used).toBeGreaterThan(2 * MiB)
  })

  it('drops responses for a client that does not read, and then closes its session', {
    tags: 'slow',
  }, async () => {
    const memory = testBudget(8 * MiB)
    const session = new Client(() => ({ body: new Uint8Array(10_000) }), { memory })
    const send = session.send.bind(session)
    session.send = (data) => {
      session.bufferedAmount += data.length
      send(data)
    }
    const calls = Array.from({ length: SESSION_CALLS }, (_, i) => ({
      id: i + 1,
      method: RPCS.Range.id,
      request: range('a'),
    }))
    session.sendMessage({ calls })
    await vi.advanceTimersByTimeAsync(100)
    expect(session.responses.at(-1)).toMatchObject({ code: 14, reason: 'tooManyRequests' })
    for (let i = 0; i < 2; i++) session.sendMessage({ calls })
    expect(session.closed?.[0]).toBe(1001)
    expect(session.bufferedAmount).toBeLessThan(8 * MiB)
  })
})

describe('ending a session', () => {
  it('drains if many calls are waiting, so that they spread over several sessions', async () => {
    const session = new Client()
    const call = { method: RPCS.Watch.id, request: watchRequest('a') }
    session.sendMessage({
      calls: Array.from({ length: SUBREQUEST_LIMIT }, (_, i) => ({ ...call, id: i + 1 })),
    })
    await tick()
    expect(session.sent.some(({ drain }) => drain)).toBe(true)
    const moved = session.responses.filter(({ reason }) => reason === 'streamExpired')
    expect([moved.length, session.closed]).toEqual([SUBREQUEST_LIMIT - SESSION_WAITING_CALLS, null])
  })

  it.each([
    ['for too long', (_: Client) => vi.advanceTimersByTimeAsync(SESSION_MS + 100)],
    [
      'for too many subrequests',
      async (session: Client) => {
        for (let i = 0; i < 0.9 * SUBREQUEST_LIMIT; i++) session.subrequests?.add()
      },
    ],
  ])('drains and then closes a session that has been open %s', async (_, age) => {
    let respond: (response: CallResponse) => void = () => {}
    const session = new Client(
      () =>
        new Promise((resolve) => {
          respond = resolve
        }),
    )
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Put.id, request: put('a') }] })
    await tick()
    await age(session)
    expect(session.sent.at(-1)?.drain).toMatchObject({ ms: SESSION_DRAIN_MS })
    session.sendMessage({ calls: [{ id: 2, method: RPCS.Put.id, request: put('a') }] })
    await tick()
    expect(session.rejections()).toEqual([
      '2: 14 quorate: the stream has expired: open a new one to continue',
    ])
    respond({ body: Uint8Array.of(10, 0) })
    await tick()
    expect(session.responses[1]).toMatchObject({ call: 1, code: 0 })
    expect(session.closed).toBeNull()
    await vi.advanceTimersByTimeAsync(SESSION_DRAIN_MS + 100)
    expect(session.closed?.[0]).toBe(1001)
    expect(vi.getTimerCount()).toBe(0)
  })

  it('sends no response to a watch, which the client resumes in the next session', async () => {
    const session = new Client()
    session.sendMessage({ calls: [{ id: 1, method: RPCS.Watch.id, request: watchRequest('a') }] })
    await vi.advanceTimersByTimeAsync(SESSION_MS + SESSION_DRAIN_MS + 200)
    expect(session.closed?.[0]).toBe(1001)
    expect(session.watch.closed).toBe(true)
    expect(session.responses).toEqual([])
  })

  describe.each([
    ['LockRequest', RPCS.Lock.id],
    ['CampaignRequest', RPCS.Campaign.id],
  ] as const)('while a %s waits', (request, method) => {
    const waiting = (queue: LockQueue, lease: number) => {
      const session = new Client(queue.d)
      const message = requestFromJSON(request, json({ name: btoa('l'), lease }))
      session.sendMessage({ calls: [{ id: 1, method, request: message }] })
      return session
    }

    it('keeps the queue position after a drain, for a retry in another session', async () => {
      const queue = new LockQueue()
      queue.put('l/1')
      const old = waiting(queue, 2)
      await vi.advanceTimersByTimeAsync(SESSION_MS + SESSION_DRAIN_MS + 200)
      expect(old.closed?.[0]).toBe(1001)
      queue.put('l/3')
      expect(queue.order).toEqual(['l/1', 'l/2', 'l/3'])
      const next = waiting(queue, 2)
      await tick()
      queue.delete('l/1')
      await tick()
      expect(next.responses).toMatchObject([{ call: 1, code: 0 }])
    })

    it('removes the key after a drain if the edge granted its lease', async () => {
      const queue = new LockQueue()
      queue.put('l/1')
      waiting(queue, 0)
      await vi.advanceTimersByTimeAsync(SESSION_MS + SESSION_DRAIN_MS + 200)
      expect(queue.order).toEqual(['l/1'])
    })

    it.each([
      ['cancels', (session: Client) => session.sendMessage({ cancels: [1] })],
      ['disconnects', (session: Client) => session.disconnect()],
    ])('removes the key at once if the client %s during the drain', async (_, leave) => {
      const queue = new LockQueue()
      queue.put('l/1')
      const session = waiting(queue, 2)
      await vi.advanceTimersByTimeAsync(SESSION_MS + 100)
      expect(queue.order).toEqual(['l/1', 'l/2'])
      leave(session)
      await tick()
      expect(queue.order).toEqual(['l/1'])
    })
  })

  it('closes the watches of a disconnected client and leaves no timer', async () => {
    const session = new Client()
    session.sendMessage({
      calls: [{ id: 1, method: RPCS.Watch.id, request: watchRequest('a'), timeoutMs: 9000 }],
    })
    await tick()
    expect(session.watch.sent).toEqual(['{"create_request":{"key":"YQ=="}}'])
    session.disconnect()
    expect(session.watch.closed).toBe(true)
    expect(vi.getTimerCount()).toBe(0)
  })
})

describe('assertions from the gRPC proxy', () => {
  const SECRET = 's'.repeat(32)
  const env = { QUORATE_GRPC_SECRET: SECRET }
  const call = (id: number, login: number) => ({
    id,
    login,
    method: RPCS.Range.id,
    request: range('a'),
  })
  /** Waits for `count` responses. Signature verification does not follow the fake clock. */
  async function waitForResponses(session: Client, count: number): Promise<void> {
    while (session.responses.length < count) await vi.advanceTimersByTimeAsync(0)
  }

  it('give each call the address of its login, unless they are forged', async () => {
    const session = new Client(healthy, { env })
    for (const [i, secret] of [SECRET, 't'.repeat(32)].entries()) {
      const client = new Assertions(secret).address('192.0.2.1')
      session.sendMessage({ logins: [{ login: 1, client }], calls: [call(i + 1, 1)] })
      await waitForResponses(session, i + 1)
    }
    expect(session.addresses).toEqual(['192.0.2.1', null])
  })

  it('are checked for expiry when a call starts, but not while it runs', async () => {
    const session = new Client(healthy, { env })
    session.sendMessage({
      logins: [{ login: 1, token: new Assertions(SECRET).token('ann') }],
      calls: [call(1, 1)],
    })
    await waitForResponses(session, 1)
    expect(session.calls[0]?.verified).toMatchObject({ user: 'ann' })
    expect(session.calls[0]?.verified?.expires).toBeUndefined()
    await vi.advanceTimersByTimeAsync(601_000)
    session.sendMessage({ calls: [call(2, 1)] })
    await waitForResponses(session, 2)
    expect(session.rejections()[1]).toBe('2: 16 etcdserver: invalid auth token')
  })
})
