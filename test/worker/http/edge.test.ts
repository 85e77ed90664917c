import { describe, expect, it } from 'vitest'
import { Code, Errors } from '../../../src/errors/index.ts'
import * as convert from '../../../src/etcd/convert.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import {
  KEEPALIVE_SOCKET_BYTES,
  MAX_BODY_BYTES,
  MAX_JSON_BYTES,
  MAX_REQUEST_BYTES,
  MEMORY_BUDGET_BYTES,
  PROPOSAL_TIMEOUT_MS,
} from '../../../src/limits.ts'
import { leaseId } from '../../../src/types.ts'
import { type CallResponse, type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { SocketStream } from '../../../src/worker/gateway/sockets.ts'
import { socketToken } from '../../../src/worker/http/headers.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { edge, Fake, HEADER_JSON, header, healthy } from '../fake.ts'
import { testBudget, testContext } from '../scope.ts'

useCheapHashing()
useJumpingClock()

const KEY = b64('k')

describe('calls', () => {
  it.each([
    ['/v3/kv/range', { key: KEY }, Method.RANGE, false],
    ['/v3/kv/put', { key: KEY, value: KEY }, Method.PUT, true],
    ['/v3/kv/deleterange', { key: KEY }, Method.DELETE_RANGE, true],
    ['/v3/kv/txn', {}, Method.TXN, true],
    ['/v3/kv/compaction', { revision: 3 }, Method.COMPACT, true],
    ['/v3/lease/grant', { TTL: 3 }, Method.LEASE_GRANT, true],
    ['/v3/lease/revoke', { ID: 3 }, Method.LEASE_REVOKE, true],
    ['/v3/kv/lease/revoke', { ID: 3 }, Method.LEASE_REVOKE, true],
    ['/v3/lease/timetolive', { ID: 3 }, Method.LEASE_TIME_TO_LIVE, false],
    ['/v3/kv/lease/timetolive', { ID: 3 }, Method.LEASE_TIME_TO_LIVE, false],
    ['/v3/lease/leases', {}, Method.LEASE_LEASES, false],
    ['/v3/kv/lease/leases', {}, Method.LEASE_LEASES, false],
    ['/v3/lease/keepalive', { ID: 3 }, Method.LEASE_KEEP_ALIVE, false],
    ['/v3/maintenance/status', {}, Method.STATUS, false],
    ['/v3/maintenance/hashkv', {}, Method.HASH_KV, false],
    ['/v3/cluster/member/list', {}, Method.MEMBER_LIST, false],
    ['/v3/auth/enable', {}, Method.AUTH_ENABLE, true],
    ['/v3/auth/disable', {}, Method.AUTH_DISABLE, true],
    ['/v3/auth/status', {}, Method.AUTH_STATUS, false],
    ['/v3/auth/user/add', { name: 'a', password: 'b' }, Method.USER_ADD, true],
    ['/v3/auth/user/get', { name: 'a' }, Method.USER_GET, false],
    ['/v3/auth/user/list', {}, Method.USER_LIST, false],
    ['/v3/auth/user/delete', { name: 'a' }, Method.USER_DELETE, true],
    ['/v3/auth/user/changepw', { name: 'a', password: 'b' }, Method.USER_CHANGE_PASSWORD, true],
    ['/v3/auth/user/grant', { user: 'a', role: 'r' }, Method.USER_GRANT_ROLE, true],
    ['/v3/auth/user/revoke', { name: 'a', role: 'r' }, Method.USER_REVOKE_ROLE, true],
    ['/v3/auth/role/add', { name: 'r' }, Method.ROLE_ADD, true],
    ['/v3/auth/role/get', { role: 'r' }, Method.ROLE_GET, false],
    ['/v3/auth/role/list', {}, Method.ROLE_LIST, false],
    ['/v3/auth/role/delete', { role: 'r' }, Method.ROLE_DELETE, true],
    [
      '/v3/auth/role/grant',
      { name: 'r', perm: { key: 'YQ==' } },
      Method.ROLE_GRANT_PERMISSION,
      true,
    ],
    ['/v3/auth/role/revoke', { role: 'r', key: 'YQ==' }, Method.ROLE_REVOKE_PERMISSION, true],
  ])('%s makes one call to a member', async (path, body, method, write) => {
    const { post, calls } = edge()
    const response = await post(path, body)
    expect(response.status).toBe(200)
    expect(response.headers.get('grpc-metadata-content-type')).toBe('application/grpc')
    const json = (await response.json()) as { header?: unknown; result?: { header: unknown } }
    expect(json.header ?? json.result?.header).toEqual(HEADER_JSON)
    // The edge checks permission before it hashes a password, which takes an extra call.
    const hashed = method === Method.USER_ADD || method === Method.USER_CHANGE_PASSWORD
    expect(calls.map((call) => call.method)).toEqual(
      hashed ? [Method.AUTH_ADMIT, method] : [method],
    )
    if (hashed) calls.shift()
    expect(calls).toHaveLength(1)
    expect(calls[0]).toMatchObject({ method, minRevision: 0, timeoutMs: PROPOSAL_TIMEOUT_MS })
    expect(calls[0]?.requestId?.length).toBe(write ? 16 : undefined)
    expect(calls[0]?.clientAssignedId).toBeUndefined()
    expect(calls[0]?.token).toBeUndefined()
  })

  it('gives every write a unique request ID', async () => {
    const { post, calls } = edge()
    for (let i = 0; i < 50; i++) await post('/v3/kv/put', { key: KEY })
    expect(new Set(calls.map((a) => Buffer.from(a.requestId ?? []).toString('hex'))).size).toBe(50)
  })

  it('forwards the fields of the request', async () => {
    const { post, calls } = edge()
    await post('/v3/kv/put', { key: KEY, value: b64('v'), lease: '-5', prevKv: true })
    const { body } = calls[0] as ClientCall
    expect(convert.decodePut(body)).toMatchObject({ lease: -5n, prevKv: true })
    expect(Buffer.from(convert.decodePut(body).value).toString()).toBe('v')
  })

  it('a snapshot takes a JSON request and reports errors in the stream format', async () => {
    const { post } = edge(() => ({ code: 7, message: 'etcdserver: permission denied' }))
    const malformed = await post('/v3/maintenance/snapshot', '{"x"')
    expect([malformed.status, ((await malformed.json()) as { code: number }).code]).toEqual([
      400, 3,
    ])
    const denied = await post('/v3/maintenance/snapshot')
    expect(denied.status).toBe(403)
    expect(await denied.json()).toMatchObject({
      error: { code: 7, message: 'etcdserver: permission denied' },
    })
  })

  it('a malformed request for a stream gets a unary error response', async () => {
    for (const path of ['/v3/election/observe', '/v3/maintenance/snapshot']) {
      const body = await edge().post(path, '{"name"')
      const header = await edge().post(path, {}, { 'grpc-timeout': '1x' })
      for (const response of [body, header])
        expect([response.status, await response.json()], path).toMatchObject([400, { code: 3 }])
    }
  })

  it('/version reports the Quorate version in a header', async () => {
    expect((await edge().fetch('/version')).headers.get('quorate-version')).toMatch(
      /^\d+\.\d+\.\d+$/,
    )
  })
})

describe('target selection', () => {
  it.each([
    ['/v3/kv/range', {}, 'default', null],
    ['/v3beta/kv/range', {}, 'default', null],
    ['/v3alpha/kv/range', {}, 'default', null],
    ['/clusters/prod/v3/kv/range', {}, 'prod', null],
    ['/clusters/prod/v3alpha/kv/range', {}, 'prod', null],
    ['/members/m2/v3/kv/range', {}, 'default', 'm2'],
    ['/clusters/prod/members/m2/v3/kv/range', {}, 'prod', 'm2'],
    ['/v3/kv/range', { 'quorate-cluster': 'prod' }, 'prod', null],
    ['/members/m2/v3beta/kv/range', { 'quorate-cluster': 'prod' }, 'prod', 'm2'],
    ['/clusters/prod/v3/kv/range', { 'quorate-cluster': 'prod' }, 'prod', null],
  ])('%s %j', async (path, headers, cluster, member) => {
    const { post, calls } = edge()
    expect((await post(path, { key: KEY }, headers)).status).toBe(200)
    expect(calls[0]?.target).toEqual({ cluster, member })
  })

  it.each(['/health', '/livez', '/readyz?verbose', '/livez/serializable_read'])(
    '%s checks the member named in the path',
    async (path) => {
      const { fetch, calls } = edge()
      expect((await fetch(`/clusters/c1/members/m3${path}`)).status).toBe(200)
      for (const { target } of calls) expect(target).toEqual({ cluster: 'c1', member: 'm3' })
    },
  )

  it.each([
    ['/clusters/UPPER/v3/kv/range', {}, 404],
    ['/clusters/a.b/v3/kv/range', {}, 404],
    [`/clusters/${'a'.repeat(64)}/v3/kv/range`, {}, 404],
    ['/clusters/a%2fb/v3/kv/range', {}, 404],
    ['/clusters/%61/v3/kv/range', {}, 404],
    ['/clusters//v3/kv/range', {}, 307],
    ['/members/M1/v3/kv/range', {}, 404],
    ['/members/m1/clusters/c/v3/kv/range', {}, 404],
    ['/members/m1/members/m2/v3/kv/range', {}, 404],
    ['/members/m1', {}, 404],
    ['/clusters/a/', {}, 404],
    ['/v3/kv/range', { 'quorate-cluster': 'A' }, 400],
    ['/v3/kv/range', { 'quorate-cluster': '' }, 400],
    ['/v3/kv/range', { 'quorate-cluster': '../x' }, 400],
    ['/clusters/a/v3/kv/range', { 'quorate-cluster': 'b' }, 400],
    ['/peer', {}, 404],
    ['/calls', {}, 404],
    ['//peer', {}, 307],
    ['/%70eer', {}, 404],
    ['/v3/../peer', {}, 404],
    ['/v3/%2e%2e/peer', {}, 404],
  ])('%s %j reaches no member', async (path, headers, status) => {
    const { post, calls } = edge()
    const response = await post(path, { key: KEY }, headers)
    expect(response.status).toBe(status)
    expect(calls).toEqual([])
  })
})

describe('headers', () => {
  it.each([
    [{ authorization: 'tok.1' }, { token: 'tok.1' }],
    [{ authorization: 'Bearer tok.1' }, { token: 'tok.1' }],
    [{ 'grpc-metadata-token': 'tok.2', authorization: 'x' }, { token: 'tok.2' }],
    [{ 'grpc-metadata-hasleader': 'true' }, { requireLeader: true }],
    [{ 'quorate-min-revision': '77' }, { minRevision: 77 }],
    [{ 'quorate-min-revision': '9007199254740991' }, { minRevision: 9007199254740991 }],
    [{ 'grpc-timeout': '3S' }, { timeoutMs: 3000 }],
    [{ 'grpc-timeout': '250m' }, { timeoutMs: 250 }],
    [{ 'grpc-timeout': '2500000u' }, { timeoutMs: 2500 }],
    [{ 'grpc-timeout': '9000000000n' }, { timeoutMs: 9000 }],
    [{ 'grpc-timeout': '1H' }, { timeoutMs: 3_600_000 }],
    [{ 'grpc-timeout': '0S' }, { timeoutMs: PROPOSAL_TIMEOUT_MS }],
    [{ 'grpc-timeout': '' }, { timeoutMs: PROPOSAL_TIMEOUT_MS }],
    [{ 'quorate-request-id': '00112233445566778899aabbccddeeFF' }, { clientAssignedId: true }],
  ])('%j', async (headers, call) => {
    const { post, calls } = edge()
    expect((await post('/v3/kv/put', { key: KEY }, headers)).status).toBe(200)
    expect(calls[0]).toMatchObject(call)
  })

  it('applies Quorate-Request-Age only to a client-assigned request ID', async () => {
    const { post, calls } = edge()
    const age = { 'quorate-request-age': '3600000', 'grpc-timeout': '5S' }
    await post('/v3/kv/put', { key: KEY }, { ...age, 'quorate-request-id': 'ab'.repeat(16) })
    await post('/v3/kv/put', { key: KEY }, age)
    const hours = calls.map(({ firstSentAt = 0 }) => (Date.now() - firstSentAt) / 3_600_000)
    expect(hours.map(Math.round)).toEqual([1, 0])
  })

  it("uses the client's idempotency key as the request ID", async () => {
    const { post, calls } = edge()
    await post(
      '/v3/kv/put',
      { key: KEY },
      { 'quorate-request-id': '00112233445566778899aabbccddeeff' },
    )
    expect(Buffer.from(calls[0]?.requestId ?? []).toString('hex')).toBe(
      '00112233445566778899aabbccddeeff',
    )
  })

  it.each([
    [
      { 'quorate-request-id': 'abc' },
      400,
      'quorate: Quorate-Request-Id must be 32 hexadecimal digits (16 random bytes)',
    ],
    [
      { 'quorate-request-id': 'g'.repeat(32) },
      400,
      'quorate: Quorate-Request-Id must be 32 hexadecimal digits (16 random bytes)',
    ],
    [
      { 'quorate-min-revision': '-1' },
      400,
      'quorate: Quorate-Min-Revision must be a non-negative decimal integer',
    ],
    [
      { 'quorate-min-revision': '1e3' },
      400,
      'quorate: Quorate-Min-Revision must be a non-negative decimal integer',
    ],
    [
      { 'quorate-min-revision': '9007199254740992' },
      400,
      'quorate: Quorate-Min-Revision must be a non-negative decimal integer',
    ],
    [{ 'grpc-timeout': '5x' }, 400, 'invalid grpc-timeout: 5x'],
    [{ 'grpc-timeout': 'abc' }, 400, 'invalid grpc-timeout: abc'],
    [{ 'grpc-timeout': '1n' }, 504, 'context deadline exceeded'],
    [{ 'grpc-timeout': '-1S' }, 504, 'context deadline exceeded'],
    [{ authorization: 'x'.repeat(9000) }, 401, 'etcdserver: invalid auth token'],
  ])('rejects %j without calling a member', async (headers, status, message) => {
    const { post, calls } = edge()
    const response = await post('/v3/kv/put', { key: KEY }, headers)
    expect([response.status, ((await response.json()) as { message: string }).message]).toEqual([
      status,
      message,
    ])
    expect(calls).toEqual([])
  })
})

describe('errors', () => {
  it.each([
    [Code.Canceled, 499],
    [Code.Unknown, 500],
    [Code.InvalidArgument, 400],
    [Code.DeadlineExceeded, 504],
    [Code.NotFound, 404],
    [Code.AlreadyExists, 409],
    [Code.PermissionDenied, 403],
    [Code.ResourceExhausted, 429],
    [Code.FailedPrecondition, 400],
    [Code.Aborted, 409],
    [Code.OutOfRange, 400],
    [Code.Unimplemented, 501],
    [Code.Internal, 500],
    [Code.Unavailable, 503],
    [Code.DataLoss, 500],
    [Code.Unauthenticated, 401],
    [77 as Code, 500],
  ])(
    'maps code %i to HTTP %i, with the error fields of every etcd version',
    async (code, status) => {
      const { post } = edge(() => ({ code, message: 'etcdserver: no' }))
      const response = await post('/v3/kv/put', { key: KEY })
      expect(response.status).toBe(status)
      expect(await response.json()).toEqual({
        error: 'etcdserver: no',
        code,
        message: 'etcdserver: no',
      })
      expect(response.headers.get('www-authenticate')).toBe(
        code === Code.Unauthenticated ? 'etcdserver: no' : null,
      )
      expect(response.headers.get('quorate-outcome')).toBeNull()
      const stream = await edge(() => ({ code, message: 'etcdserver: no' })).post(
        '/v3/lease/keepalive',
        { ID: 1 },
      )
      expect(stream.status).toBe(status)
      expect(await stream.json()).toMatchObject({
        error: { code, grpc_code: code, http_code: status, message: 'etcdserver: no' },
      })
    },
  )

  it.each<[string, () => CallResponse | Promise<CallResponse>, number, string]>([
    [
      'the member reports it with an error',
      () => ({ ...Errors.timeout().fields, unknown: true }),
      503,
      'etcdserver: request timed out',
    ],
    [
      'the member reports it without an error',
      () => ({ unknown: true }),
      503,
      'etcdserver: request timed out',
    ],
    [
      'the member client throws',
      () => Promise.reject(new Error('lost')),
      503,
      'etcdserver: request timed out, possibly due to connection lost',
    ],
  ])('marks the outcome as unknown if %s', async (_, respond, status, message) => {
    const response = await edge(respond).post('/v3/kv/put', { key: KEY })
    expect(response.status).toBe(status)
    expect(response.headers.get('quorate-outcome')).toBe('unknown')
    expect(await response.json()).toMatchObject({ code: 14, message })
  })

  it('marks a write as done if only its response is too large', async () => {
    const { code, message, reason } = Errors.writeResponseTooLarge()
    const response = await edge(() => ({ code, message, reason })).post('/v3/kv/deleterange', {
      key: KEY,
      prev_kv: true,
    })
    expect([response.status, response.headers.get('quorate-outcome')]).toEqual([429, 'done'])
    expect(response.headers.get('quorate-reason')).toBe('writeResponseTooLarge')
    expect(await response.json()).toMatchObject({ code, message })
  })

  it('forwards a definite error from the member client without an outcome header', async () => {
    const { post } = edge(() => Promise.reject(Errors.noLeader()))
    const response = await post('/v3/kv/put', { key: KEY })
    expect(response.headers.get('quorate-outcome')).toBeNull()
    expect(await response.json()).toMatchObject({ code: 14, message: 'etcdserver: no leader' })
  })

  it("returns etcd's deadline error when the client's timeout expires", async () => {
    const unresponsive = edge(() => new Promise<CallResponse>(() => {}))
    const response = await unresponsive.post('/v3/kv/put', { key: KEY }, { 'grpc-timeout': '30m' })
    expect(response.status).toBe(504)
    expect(response.headers.get('quorate-outcome')).toBe('unknown')
    expect(await response.json()).toMatchObject({ code: 4, message: 'context deadline exceeded' })
    const read = await unresponsive.post('/v3/kv/range', { key: KEY }, { 'grpc-timeout': '30m' })
    expect([read.status, read.headers.get('quorate-outcome')]).toEqual([504, null])
    const member = edge(() => Errors.timeout().fields)
    expect((await member.post('/v3/kv/range', { key: KEY }, { 'grpc-timeout': '3S' })).status).toBe(
      504,
    )
    expect((await member.post('/v3/kv/range', { key: KEY })).status).toBe(503)
  })

  it("returns an internal error if the member's response cannot be decoded", async () => {
    const { post } = edge(() => ({ body: new Uint8Array([0xff, 0xff]) }))
    const response = await post('/v3/kv/put', { key: KEY })
    expect(response.status).toBe(500)
    expect(await response.json()).toMatchObject({ code: 13 })
  })
})

describe('size', () => {
  const put = (bytes: number) => ({ key: KEY, value: b64(Buffer.alloc(bytes)) })
  /**
   * The largest value that fits, after etcd's envelope, the key, and the value's tag and length.
   */
  const largest = MAX_REQUEST_BYTES - 18 - 3 - 4

  it("matches etcd's limits to the byte", async () => {
    const { post, calls } = edge()
    expect(largest).toBe(1572839)
    expect((await post('/v3/kv/put', put(largest))).status).toBe(200)
    const over = await post('/v3/kv/put', put(largest + 1))
    expect([over.status, await over.json()]).toMatchObject([
      400,
      { code: 3, message: 'etcdserver: request is too large' },
    ])
    const beyond = await post('/v3/kv/put', put(2097146))
    const message = 'grpc: received message larger than max (2097153 vs. 2097152)'
    expect([beyond.status, await beyond.json()]).toMatchObject([429, { code: 8, message }])
    expect(calls).toHaveLength(1)
  })

  it('does not apply the proposal limit to a read-only transaction', async () => {
    const { post } = edge()
    const key = b64(Buffer.alloc(1_600_000, 1))
    expect((await post('/v3/kv/range', { key })).status).toBe(200)
    expect((await post('/v3/kv/txn', { success: [{ request_range: { key } }] })).status).toBe(200)
    expect((await post('/v3/kv/txn', { failure: [{ request_put: { key } }] })).status).toBe(400)
    expect((await post('/v3/kv/deleterange', { key })).status).toBe(400)
  })

  it('stops reading a body that exceeds the limit', async () => {
    const { post, calls } = edge()
    let sent = 0
    const endless = new ReadableStream<Uint8Array>({
      pull(controller) {
        sent += 65536
        controller.enqueue(new Uint8Array(65536).fill(0x20))
      },
    })
    const response = await post('/v3/kv/put', endless)
    expect(response.status).toBe(429)
    // The error reports the limit for JSON, not the limit for the encoded message.
    const { message } = (await response.json()) as { message: string }
    expect(message).toMatch(/^grpc: received message larger than max \(\d+ vs\. 2861739\)$/)
    expect(Number(/\d+/.exec(message)?.[0])).toBeGreaterThan(MAX_JSON_BYTES)
    expect(sent).toBeLessThan(MAX_JSON_BYTES + 4 * 65536)
    const declared = await post('/v3/kv/put', '{}', { 'content-length': '99999999' })
    const more = 'grpc: received message larger than max (99999999 vs. 2861739)'
    expect([declared.status, await declared.json()]).toMatchObject([429, { message: more }])
    expect(MAX_JSON_BYTES).toBeGreaterThan((MAX_BODY_BYTES * 4) / 3)
    expect(calls).toEqual([])
  })

  it('bounds the memory of incomplete bodies, and releases it when they end', async () => {
    const { post } = edge()
    const stalled: ReadableStreamDefaultController[] = []
    const bodyBytes = 2 * 1024 * 1024
    const stall = () =>
      post(
        '/v3/kv/put',
        new ReadableStream<Uint8Array>({
          start(controller) {
            controller.enqueue(new Uint8Array(bodyBytes))
            stalled.push(controller)
          },
        }),
      )
    const maxBodies = (0.7 * MEMORY_BUDGET_BYTES) / bodyBytes
    const waiting = Array.from({ length: maxBodies }, stall)
    await pause(50)
    const beyond = await stall()
    expect([beyond.status, await beyond.json()]).toMatchObject([
      503,
      { code: 14, message: 'quorate: too many requests: retry later' },
    ])
    // Small requests still succeed.
    expect((await post('/v3/kv/put', { key: KEY }, { 'content-length': '14' })).status).toBe(200)
    for (const controller of stalled.slice(0, maxBodies)) controller.error(new Error('gone'))
    expect((await Promise.all(waiting)).map((r) => r.status)).toEqual(waiting.map(() => 400))
    expect((await post('/v3/kv/put', put(1_000_000))).status).toBe(200)
  })

  it('reassembles a chunked body and rejects a truncated one', async () => {
    const { post, calls } = edge()
    const json = JSON.stringify(put(5000))
    const chunks = (end: (c: ReadableStreamDefaultController) => void) => {
      let at = 0
      return new ReadableStream<Uint8Array>({
        pull(controller) {
          if (at >= json.length) return end(controller)
          controller.enqueue(new TextEncoder().encode(json.slice(at, at + 100)))
          at += 100
        },
      })
    }
    expect(
      (
        await post(
          '/v3/kv/put',
          chunks((c) => c.close()),
        )
      ).status,
    ).toBe(200)
    expect(convert.decodePut((calls[0] as ClientCall).body).value).toHaveLength(5000)
    const truncated = await post(
      '/v3/kv/put',
      chunks((c) => c.error(new Error('gone'))),
    )
    expect([truncated.status, await truncated.json()]).toMatchObject([
      400,
      { code: 3, message: 'unexpected EOF' },
    ])
    expect(calls).toHaveLength(1)
  })
})

describe('pages', () => {
  const kv = (i: number) => ({
    key: Buffer.from(`k${i}`),
    value: Buffer.alloc(100, i),
    createRevision: header.revision,
    modRevision: header.revision,
    version: 1,
    lease: leaseId(0n),
  })
  const kvs = Array.from({ length: 2500 }, (_, i) => kv(i))
  const respond = (call: ClientCall): CallResponse => {
    if (call.method === Method.RANGE) {
      const first = { kind: 'range' as const, kvs: kvs.slice(0, 1000), more: true, count: 9000 }
      return { body: convert.encodeRangeResponse(header, first), next: Buffer.from('1000') }
    }
    const from = Number(Buffer.from(call.body).toString())
    const more = from + 1000 < kvs.length ? { next: Buffer.from(String(from + 1000)) } : {}
    return { body: convert.encodeRangePage(kvs.slice(from, from + 1000)), ...more }
  }

  it('streams consecutive pages as one response', async () => {
    const { post, calls } = edge(respond)
    const response = await post('/v3/kv/range', { key: KEY }, { authorization: 't' })
    const received = (await response.json()) as { kvs: { key: string; value: string }[] }
    expect(received).toMatchObject({ header: HEADER_JSON, more: true, count: '9000' })
    expect(Object.keys(received)).toEqual(['header', 'kvs', 'more', 'count'])
    expect(received.kvs.map((k) => k.key)).toEqual(kvs.map((k) => b64(k.key)))
    expect(calls.map((a) => [a.method, a.token])).toEqual([
      [Method.RANGE, 't'],
      [Method.NEXT, 't'],
      [Method.NEXT, 't'],
    ])
  })

  it('fetches pages only as the client reads, and stops when it disconnects', async () => {
    const { post, calls } = edge(respond)
    const response = await post('/v3/kv/range', { key: KEY })
    await pause(20)
    expect(calls).toHaveLength(1)
    const reader = response.body?.getReader()
    await reader?.read()
    await reader?.cancel()
    await pause(20)
    expect(calls.length).toBeLessThanOrEqual(2)
  })

  it.each([
    [
      'rejected',
      (): CallResponse => ({
        code: 11,
        message: 'etcdserver: mvcc: required revision has been compacted',
      }),
    ],
    ['lost', (): Promise<CallResponse> => Promise.reject(new Error('lost'))],
  ])('aborts the response if a page is %s', async (_, page) => {
    const { post } = edge((call) => (call.method === Method.NEXT ? page() : respond(call)))
    const response = await post('/v3/kv/range', { key: KEY })
    expect(response.status).toBe(200)
    await expect(response.text()).rejects.toThrow()
  })
})

describe('keepalive', () => {
  const lines = async (response: Response) =>
    (await response.text()).split('\n').filter((line) => line !== '')

  it('sends one line for each request in the body', async () => {
    const { post, calls } = edge()
    const response = await post('/v3/lease/keepalive', '{"ID":"7"}\n{"ID":8}{}')
    expect(response.status).toBe(200)
    expect((await lines(response)).map((line) => JSON.parse(line))).toEqual([
      { result: { header: HEADER_JSON, ID: '7', TTL: '60' } },
      { result: { header: HEADER_JSON, ID: '8', TTL: '60' } },
      { result: { header: HEADER_JSON, TTL: '60' } },
    ])
    expect(calls).toHaveLength(1)
  })

  it('responds to an empty body with an empty stream', async () => {
    const response = await edge().post('/v3/lease/keepalive', ' \n')
    expect([response.status, await response.text()]).toEqual([200, ''])
  })

  it('reports a malformed request after the responses that precede it', async () => {
    const { post } = edge()
    const first = await post('/v3/lease/keepalive', 'nonsense')
    expect([first.status, await first.json()]).toMatchObject([400, { error: { code: 3 } }])
    const [good, bad] = await lines(await post('/v3/lease/keepalive', '{"ID":5}{"ID":"x"}{"ID":6}'))
    expect(JSON.parse(good ?? '')).toHaveProperty('result')
    expect(JSON.parse(bad ?? '')).toMatchObject({
      error: { code: 3, grpc_code: 3, http_code: 400, http_status: 'Bad Request' },
    })
  })
})

describe('keepalive with a streaming body', () => {
  const CHUNKS = ['{"ID":1}', '{"I', 'D":2}{"ID":3', '}']

  it('renews each lease and responds as soon as its request arrives', async () => {
    const { post, calls } = edge()
    let control: ReadableStreamDefaultController<Uint8Array> | undefined
    const body = new ReadableStream<Uint8Array>({
      start: (controller) => {
        control = controller
      },
    })
    const write = (text: string): void => control?.enqueue(new TextEncoder().encode(text))
    write(CHUNKS[0] as string)
    const response = await post('/v3/lease/keepalive', body)
    const reader = response.body?.getReader() as ReadableStreamDefaultReader<Uint8Array>
    const line = async (): Promise<string> =>
      JSON.parse(new TextDecoder().decode((await reader.read()).value)).result.ID
    expect([await line(), calls.length]).toEqual(['1', 1])
    for (const chunk of CHUNKS.slice(1)) write(chunk)
    expect([await line(), await line(), calls.length]).toEqual(['2', '3', 3])
    control?.close()
    expect((await reader.read()).done).toBe(true)
  })

  it('returns HTTP 400 for a malformed first request, and an error line for a later one', async () => {
    const body = (text: string): ReadableStream<Uint8Array> =>
      new Blob([text]).stream() as ReadableStream<Uint8Array>
    const first = await edge().post('/v3/lease/keepalive', body('xx'))
    expect([first.status, await first.json()]).toMatchObject([400, { error: { code: 3 } }])
    const later = await edge().post('/v3/lease/keepalive', body('{"ID":1}{"ID":"x"}{"ID":2}'))
    const received = (await later.text()).trim().split('\n')
    expect(received.map((text) => JSON.parse(text))).toMatchObject([
      { result: { ID: '1' } },
      { error: { code: 3 } },
    ])
  })
})

describe('keepalive over WebSocket', () => {
  /** Opens a keepalive socket and collects its output in an array. */
  const open = (
    response: (call: ClientCall) => CallResponse | Promise<CallResponse> = healthy,
    memory = testBudget(),
  ) => {
    const { calls, ports } = new Fake(response)
    const received: unknown[] = []
    const stream = new SocketStream(RPCS.LeaseKeepAlive, testContext(ports, { memory }))
    void stream.sendResponses({
      send: (text) => received.push(JSON.parse(String(text))),
      close: (code, reason) => received.push([code, reason]),
    })
    const socket = {
      end: () => stream.cancel(),
      /** Resolves when the edge has had time to respond. */
      message(data: string | ArrayBuffer) {
        stream.onMessage(data)
        return pause(50)
      },
    }
    return { socket, received, calls }
  }
  const result = (ID: string) => ({ result: { header: HEADER_JSON, ID, TTL: '60' } })

  it('responds to each message in order', async () => {
    let running = 0
    const { socket, received } = open(async (call) => {
      expect(++running).toBe(1)
      await pause(2)
      running--
      return healthy(call)
    })
    socket.message('{"ID":1}')
    socket.message(new TextEncoder().encode('{"ID":2}{"ID":3}').buffer as ArrayBuffer)
    socket.message('')
    await socket.message('{"ID":4}')
    expect(received).toEqual(['1', '2', '3', '4'].map(result))
  })

  it('joins a request that spans several messages, with a newline between them', async () => {
    const { socket, received } = open()
    for (const chunk of ['{"ID"', ' ', ':1}{"ID":2}{', '"ID":3}']) await socket.message(chunk)
    expect(received).toEqual(['1', '2', '3'].map(result))
    await socket.message('{"I')
    expect(received.slice(3)).toMatchObject([
      { error: { code: 3, message: "invalid character '\\n' in string literal" } },
      [1008, expect.anything()],
    ])
  })

  it('closes the socket if an incomplete request grows too large', async () => {
    const { socket, received } = open()
    for (let i = 0; i < 64 && received.length === 0; i++)
      await socket.message('{'.padEnd(KEEPALIVE_SOCKET_BYTES / 32))
    expect(received).toMatchObject([
      { error: { code: 14, message: 'quorate: too many requests: retry later' } },
      [1013, expect.anything()],
    ])
  })

  it('sends an error, closes the socket and makes no more calls after a malformed request', async () => {
    const { socket, received, calls } = open()
    socket.message('{"ID":1}')
    socket.message('{"ID":"x"}')
    await socket.message('{"ID":2}')
    const message = 'proto: (line 1:7): invalid value for int64 field ID: "x"'
    expect(received).toEqual([
      result('1'),
      {
        error: {
          grpc_code: 3,
          http_code: 400,
          message,
          http_status: 'Bad Request',
          code: 3,
          reason: 'invalidArgument',
        },
      },
      [1008, message.slice(0, 40)],
    ])
    expect(calls).toHaveLength(1)
  })

  it('closes the socket if requests arrive faster than they complete', async () => {
    const { socket, received } = open(healthy, testBudget(100_000))
    await socket.message('{"ID":1}'.repeat(1000))
    expect(received.length).toBeLessThan(1000)
    expect(received.slice(-2)).toMatchObject([
      { error: { code: 14, message: 'quorate: too many requests: retry later' } },
      [1013, expect.anything()],
    ])
  })

  it('makes no more calls after the client disconnects', async () => {
    const { socket, received, calls } = open()
    socket.end()
    await socket.message('{"ID":1}')
    expect([received, calls]).toEqual([[[1008, 'context canceled']], []])
  })

  it.each([
    [{ 'sec-websocket-protocol': 'Bearer, tok.1' }, { token: 'tok.1', protocol: 'Bearer' }],
    [{ 'sec-websocket-protocol': 'Bearer' }, { token: null, protocol: 'Bearer' }],
    [{ 'sec-websocket-protocol': 'chat' }, { token: null, protocol: null }],
    [{ cookie: 'a=b; token=tok.2; c=d' }, { token: 'tok.2', protocol: null }],
    [{ cookie: 'mytoken=x' }, { token: null, protocol: null }],
    [{}, { token: null, protocol: null }],
  ])('finds the token in %j', (headers, found) => {
    const requestHeaders = new Headers(headers as Record<string, string>)
    expect(socketToken(requestHeaders, false)).toEqual(found)
    // Browsers attach cookies to cross-origin requests too, so those must be ignored.
    expect(socketToken(requestHeaders, true).token).toBe('cookie' in headers ? null : found.token)
  })
})

describe('health', () => {
  const failing =
    (...names: string[]) =>
    (call: ClientCall): CallResponse =>
      names.includes(Buffer.from(call.body).toString()) ? Errors.timeout().fields : healthy(call)

  it.each([
    [
      '/health',
      ['linearizable_read'],
      503,
      '{"health":"false","reason":"RANGE ERROR:etcdserver: request timed out"}\n',
    ],
    [
      '/health?serializable=true',
      ['linearizable_read', 'leader'],
      200,
      '{"health":"true","reason":""}',
    ],
    ['/livez', ['linearizable_read'], 200, 'ok\n'],
    [
      '/livez',
      ['serializable_read'],
      503,
      '[-]serializable_read failed: etcdserver: request timed out\n\n',
    ],
    [
      '/readyz/linearizable_read',
      ['linearizable_read'],
      503,
      '[-]linearizable_read failed: etcdserver: request timed out\n\n',
    ],
    ['/readyz?exclude=linearizable_read', ['linearizable_read'], 200, 'ok\n'],
    [
      '/readyz',
      ['linearizable_read'],
      503,
      '[+]data_corruption ok\n[+]serializable_read ok\n[-]linearizable_read failed: etcdserver: request timed out\n[+]non_learner ok\n\n',
    ],
  ])('%s while %j fails', async (path, names, status, text) => {
    const response = await edge(failing(...names)).fetch(path)
    expect([response.status, await response.text()]).toEqual([status, text])
    expect(response.headers.get('content-type')).toBe('text/plain; charset=utf-8')
  })

  it('detects a leaderless cluster and a learner', async () => {
    const leaderless = edge((call) =>
      Buffer.from(call.body).toString() === 'leader' ? Errors.noLeader().fields : healthy(call),
    )
    expect(await (await leaderless.fetch('/health')).text()).toBe(
      '{"health":"false","reason":"RAFT NO LEADER"}\n',
    )
    const learner = edge((call) =>
      Buffer.from(call.body).toString() === 'non_learner'
        ? { code: 9, message: 'etcdserver: rpc not supported for learner' }
        : healthy(call),
    )
    expect(await (await learner.fetch('/readyz/non_learner')).text()).toBe(
      '[-]non_learner failed: not supported for learner\n\n',
    )
  })

  it('an unreachable member fails its checks', async () => {
    const { fetch } = edge(() => Promise.reject(new Error('lost')))
    for (const path of ['/health', '/livez', '/readyz'])
      expect((await fetch(path)).status).toBe(503)
  })
})
