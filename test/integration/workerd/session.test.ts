/** Tests the session protocol (src/proto/session.proto) against a real cluster in workerd. */
import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { bytes, text } from '../../harness/encoding.ts'
import { post, start, temporaryDir, waitFor, waitForUrl } from '../../harness/processes.ts'
import {
  type SessionCallResult,
  SessionClient,
  type SessionOptions,
} from '../../harness/session-client.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { useServer, WAIT_MS } from './server.ts'

const server = useServer('--entry', 'test/integration/workerd/socket-count.worker.ts')
let port = 0

beforeAll(async () => {
  port = Number(new URL(server.url).port)
  // The first call creates the cluster.
  const first = new SessionClient(port)
  await ok(first.call(RPCS.Put.id, put('first')))
  first.cut()
})

function session(options: SessionOptions = {}): SessionClient {
  const client = new SessionClient(port, options)
  onTestFinished(() => client.cut())
  return client
}

const number = (value: unknown) => Number(String(value ?? 0))
const put = (key: string, value: string | Uint8Array = 'v', lease = 0) =>
  etcd.PutRequest.encode({
    key: bytes(key),
    value: typeof value === 'string' ? bytes(value) : value,
    lease,
  }).finish()
const range = (key: string, end = '') =>
  etcd.RangeRequest.encode({ key: bytes(key), rangeEnd: bytes(end) }).finish()
const watchFrom = (key: string, fields: etcd.WatchCreateRequest.$Properties = {}) =>
  etcd.WatchRequest.encode({ createRequest: { key: bytes(key), ...fields } }).finish()
const grant = (ttl = 600) => etcd.LeaseGrantRequest.encode({ TTL: ttl }).finish()
const lock = (name: string, lease: unknown) =>
  etcd.LockRequest.encode({ name: bytes(name), lease: lease as number }).finish()

async function ok(call: Promise<SessionCallResult>): Promise<Uint8Array> {
  const { code, text: error, messages } = await call
  expect({ code, error }).toEqual({ code: 0, error: '' })
  return new Uint8Array(Buffer.concat(messages))
}

async function read(client: SessionClient, key: string, end = '') {
  return etcd.RangeResponse.decode(await ok(client.call(RPCS.Range.id, range(key, end))))
}

describe('calls', () => {
  test('that are sent together get their responses together', async () => {
    const client = session()
    await client.opened
    await ok(client.call(RPCS.Put.id, put('together')))
    const before = client.messages
    const calls = Array.from({ length: 64 }, () => client.call(RPCS.Range.id, range('together')))
    for (const call of calls) await ok(call)
    expect(client.messages - before).toBeLessThanOrEqual(2)
  })

  test('return a multi-megabyte range in chunks that form one response', async () => {
    const client = session()
    const value = randomBytes(700_000)
    for (let i = 0; i < 8; i++) await ok(client.call(RPCS.Put.id, put(`large/${i}`, value)))
    const { kvs, count } = await read(client, 'large/', 'large0')
    expect([kvs.length, number(count)]).toEqual([8, 8])
    for (const kv of kvs) expect(Buffer.compare(kv.value ?? Buffer.of(), value)).toBe(0)
  })

  test('end at their deadline, or immediately if they are canceled', async () => {
    const client = session()
    const future = { minRevision: 1_000_000 }
    const late = client.call(RPCS.Range.id, range('a'), { ...future, timeoutMs: 100 })
    const pending = client.call(RPCS.Range.id, range('a'), future)
    expect(await late).toMatchObject({ code: 4, text: 'context deadline exceeded' })
    // Both calls were sent together, so the second is waiting by now.
    client.send({ cancels: [pending.id] })
    expect(await pending).toMatchObject({ code: 1 })
  })

  test('to a specific member are served by that member', async () => {
    const ids = new Set<string>()
    for (const member of ['m1', 'm2', 'm3']) {
      const client = session({ path: `/members/${member}/v3/session` })
      for (let i = 0; i < 2; i++) {
        const response = await ok(client.call(RPCS.Status.id))
        ids.add(String(etcd.StatusResponse.decode(response).header?.memberId))
      }
    }
    expect(ids.size).toBe(3)
  })
})

describe('a dropped session', () => {
  test('applies each write once, however often it is retried under its request ID', async () => {
    const writes = Array.from({ length: 300 }, (_, i) => ({
      key: `cut/${i % 30}`,
      requestId: randomBytes(16) as Uint8Array,
      acknowledged: false,
    }))
    let drops = 0
    for (let ms = 2; writes.some((write) => !write.acknowledged); ms = Math.min(ms * 1.5, 2000)) {
      const client = new SessionClient(port)
      await client.opened
      // The first session must receive no responses, even if they all arrive before it is dropped.
      if (drops === 0) client.pause()
      const calls = writes
        .filter((write) => !write.acknowledged)
        .map(async (write) => {
          const { requestId } = write
          const result = await client.call(RPCS.Put.id, put(write.key), { requestId })
          if (result.code === 0) write.acknowledged = true
          else expect([-1, 14]).toContain(result.code)
        })
      const settled = Promise.all(calls)
      await Promise.race([settled, pause(ms)])
      client.cut()
      drops++
      await settled
    }
    expect(drops).toBeGreaterThan(1)
    const { kvs } = await read(session(), 'cut/', 'cut0')
    expect(kvs.map(({ version }) => number(version))).toEqual(kvs.map(() => 10))
    expect(kvs).toHaveLength(30)
  })

  test('treats the same ID with different content as a different request', async () => {
    const requestId = randomBytes(16)
    const client = session()
    for (const value of ['1', '2', '1', '2'])
      await ok(client.call(RPCS.Put.id, put('named', value), { requestId }))
    expect(number((await read(client, 'named')).kvs[0]?.version)).toBe(2)
  })
})

interface OpenWatch {
  readonly responses: etcd.WatchResponse.$Properties[]
  readonly call: ReturnType<SessionClient['call']>
  readonly events: () => string[]
}

function openWatch(client: SessionClient, request: Uint8Array): OpenWatch {
  const responses: etcd.WatchResponse.$Properties[] = []
  const call = client.call(RPCS.Watch.id, request, {}, (message) =>
    responses.push(etcd.WatchResponse.decode(message)),
  )
  const events = () =>
    responses.flatMap(({ watchId, events }) =>
      (events ?? []).map(({ kv }) => `${number(watchId)} ${text(kv?.key)}=${text(kv?.value)}`),
    )
  return { responses, call, events }
}

describe('streams', () => {
  test('watches share a stream and are canceled individually, and a canceled stream leaves no socket open', async () => {
    const client = session()
    const watch = openWatch(client, watchFrom('w/1'))
    const request = watchFrom('w/', { rangeEnd: bytes('w0'), prevKv: true })
    client.send({ requests: [{ call: watch.call.id, request }] })
    await waitFor(() => watch.responses.length === 2, WAIT_MS)
    await ok(client.call(RPCS.Put.id, put('w/1', 'a')))
    await ok(client.call(RPCS.Put.id, put('w/2', 'b')))
    await waitFor(() => watch.events().length === 3, WAIT_MS)
    expect(watch.events().sort()).toEqual(['0 w/1=a', '1 w/1=a', '1 w/2=b'])
    const cancel = etcd.WatchRequest.encode({ cancelRequest: { watchId: 1 } }).finish()
    client.send({ requests: [{ call: watch.call.id, request: cancel }] })
    await waitFor(() => watch.responses.some(({ canceled }) => canceled), WAIT_MS)
    await ok(client.call(RPCS.Put.id, put('w/1', 'c')))
    await waitFor(() => watch.events().length === 4, WAIT_MS)
    expect(watch.events()[3]).toBe('0 w/1=c')
    client.send({ cancels: [watch.call.id] })
    expect(await watch.call).toMatchObject({ code: 1 })
    expect(await waitFor(async () => (await sockets()) === 0, WAIT_MS)).toBe(true)
  })

  test('a watch that is never acknowledged stops at its window, while other watches receive every event', async () => {
    const window = 300_000
    const client = session({ window })
    let slowBytes = 0
    const slow = client.call(RPCS.Watch.id, watchFrom('flow'), {}, (message) => {
      slowBytes += message.length
    })
    const quick = openWatch(client, watchFrom('flow'))
    const ack = (id: number, n: number) => client.send({ acks: [{ call: id, bytes: n }] })
    await waitFor(() => quick.responses.length === 1 && slowBytes > 0, WAIT_MS)
    const value = 'x'.repeat(100_000)
    for (let i = 0; i < 20; i++) {
      await ok(client.call(RPCS.Put.id, put('flow', value)))
      ack(quick.call.id, 100_100)
    }
    await waitFor(() => quick.events().length === 20, WAIT_MS)
    expect(quick.events()).toHaveLength(20)
    expect(slowBytes).toBeGreaterThan(window - 100_100)
    expect(slowBytes).toBeLessThan(window + 256 * 1024)
    for (let acked = 0; acked < 2_000_000; acked += 100_000) ack(slow.id, 100_100)
    await waitFor(() => slowBytes > 2_000_000, WAIT_MS)
    expect(slowBytes).toBeGreaterThan(2_000_000)
  })

  test('one keepalive stream renews 1,000 leases and then ends', async () => {
    const client = session()
    const leases = await Promise.all(
      Array.from({ length: 1000 }, async () =>
        etcd.LeaseGrantResponse.decode(await ok(client.call(RPCS.LeaseGrant.id, grant()))),
      ),
    )
    const requests = leases.map(({ ID }) => etcd.LeaseKeepAliveRequest.encode({ ID }).finish())
    const call = client.call(RPCS.LeaseKeepAlive.id, requests[0])
    client.send({
      requests: requests
        .slice(1)
        .map((request, i) => ({ call: call.id, request, last: i === requests.length - 2 })),
    })
    const { code, messages } = await call
    const responses = messages.map((message) => etcd.LeaseKeepAliveResponse.decode(message))
    expect(code).toBe(0)
    expect(new Set(responses.map(({ ID }) => String(ID)))).toEqual(
      new Set(leases.map(({ ID }) => String(ID))),
    )
    expect(responses.every(({ TTL }) => number(TTL) === 600)).toBe(true)
  })

  test('a snapshot matches the file that is served over HTTP', async () => {
    const messages = (await session().call(RPCS.Snapshot.id)).messages.map((message) =>
      etcd.SnapshotResponse.decode(message),
    )
    const file = Buffer.concat(messages.map(({ blob }) => blob))
    const overHttp = Buffer.from(await (await fetch(`${server.url}/snapshot`)).arrayBuffer())
    expect(file.length).toBe(overHttp.length)
    expect(file.subarray(-32).toString('hex')).toBe(overHttp.subarray(-32).toString('hex'))
    expect(number(messages.at(-1)?.remainingBytes)).toBe(0)
  })
})

describe('a lock', () => {
  test('passes to the next waiter on unlock, skipping canceled and disconnected waiters', async () => {
    const client = session()
    const leases = await Promise.all(
      Array.from({ length: 4 }, async () =>
        etcd.LeaseGrantResponse.decode(await ok(client.call(RPCS.LeaseGrant.id, grant()))),
      ),
    )
    const acquire = (caller: SessionClient, i: number) =>
      caller.call(RPCS.Lock.id, lock('l', leases[i]?.ID))
    const held = etcd.LockResponse.decode(await ok(acquire(client, 0)))
    const queue = async () => (await read(client, 'l/', 'l0')).kvs.length
    const other = session()
    const disconnected = acquire(other, 1)
    await waitFor(async () => (await queue()) === 2, WAIT_MS)
    const canceled = acquire(client, 2)
    await waitFor(async () => (await queue()) === 3, WAIT_MS)
    const next = acquire(client, 3)
    await waitFor(async () => (await queue()) === 4, WAIT_MS)
    client.send({ cancels: [canceled.id] })
    other.cut()
    expect(await canceled).toMatchObject({ code: 1 })
    expect(await disconnected).toMatchObject({ code: -1 })
    expect(await waitFor(async () => (await queue()) === 2, WAIT_MS)).toBe(true)
    const unlock = etcd.UnlockRequest.encode({ key: held.key }).finish()
    await ok(client.call(RPCS.Unlock.id, unlock))
    expect(text(etcd.LockResponse.decode(await ok(next)).key)).toMatch(/^l\//)
    expect(await queue()).toBe(1)
  })
})

async function sockets(): Promise<number> {
  return (await (await fetch(`${server.url}/sockets`)).json()) as number
}

describe('access control', () => {
  test('rejects a session from a cross-origin page', async () => {
    const { status, body } = await session({ headers: { Origin: 'http://evil.test' } }).opened
    expect([status, JSON.parse(body).code]).toEqual([403, 7])
  })

  test("if authentication is required, a session needs a token and has only that token's permissions", async () => {
    const dir = temporaryDir(onTestFinished)
    const env = { QUORATE_ROOT_PASSWORD: 'long enough' }
    const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true, env }))
    const serverPort = Number(new URL(url).port)
    const basic = `Basic ${btoa('root:long enough')}`
    await fetch(`${url}/clusters/default`, {
      method: 'POST',
      headers: { authorization: basic },
    })
    const open = async (headers: Record<string, string>) => {
      const client = new SessionClient(serverPort, { headers })
      onTestFinished(() => client.cut())
      return { client, ...(await client.opened) }
    }
    expect((await open({})).status).toBe(400)
    expect((await open({ Authorization: 'abcdefghijklmnop.3' })).status).toBe(401)
    const login = { name: 'root', password: 'long enough' }
    const response = await post(`${url}/v3/auth/authenticate`, login, WAIT_MS)
    const { token } = (response?.body ?? {}) as { token: string }
    const { status, client } = await open({ Authorization: token })
    expect(status).toBe(101)
    await ok(client.call(RPCS.Put.id, put('a')))
    client.send({ logins: [{ login: 1, token: '' }] })
    expect(await client.call(RPCS.Put.id, put('a'), { login: 1 })).toMatchObject({
      code: 3,
      text: 'etcdserver: user name is empty',
    })
    const request = etcd.AuthenticateRequest.encode(login).finish()
    const authenticated = await ok(client.call(RPCS.Authenticate.id, request))
    client.send({
      logins: [{ login: 1, token: etcd.AuthenticateResponse.decode(authenticated).token }],
    })
    await ok(client.call(RPCS.Put.id, put('a'), { login: 1 }))
  })
})
