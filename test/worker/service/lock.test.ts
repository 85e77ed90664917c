import { afterEach, describe, expect, test, vi } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import {
  LOCK_CALLS_CHECK_MS,
  MAX_LOCK_CALLS_PER_LEASE,
  RETRY_AFTER_MS,
  WATCH_RETRY_MS,
} from '../../../src/limits.ts'
import { type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { trackedKeyCount } from '../../../src/worker/service/concurrency/queue-positions.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { b64, unb64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { LOCAL_ORIGIN, REMOTE_ORIGIN } from '../deployment.ts'
import { edge } from '../fake.ts'
import { LockQueue } from '../lock-queue.ts'
import type { WatchSocket } from '../watch-socket.ts'

useJumpingClock()

/** Waits long enough for several consecutive calls, but less than WATCH_RETRY_MS. */
const settled = () => pause(30)

// The edge tracks waiters by key across requests, so every test must end its own.
const callers: AbortController[] = []
afterEach(async () => {
  for (const caller of callers.splice(0)) caller.abort()
  await settled()
  expect(trackedKeyCount()).toBe(0)
})

/** Returns the key and start revision of a socket's watch. */
function watchParams({ sent }: WatchSocket) {
  const { key, start_revision } = JSON.parse(sent[0] ?? '').create_request
  return { key: unb64(key), from: Number(start_revision) }
}

function lockClient({ d }: LockQueue) {
  /**
   * Starts a call that may block. The client is remote by default. With `loopback`, it is local,
   * and the edge probes whether it is still connected.
   */
  const start = (
    path: string,
    body: object,
    { loopback = false, headers = {} as Record<string, string> } = {},
  ) => {
    const caller = new AbortController()
    callers.push(caller)
    const init = { method: 'POST', body: JSON.stringify(body), headers, signal: caller.signal }
    const call = {
      caller,
      response: null as Response | null,
      done: Promise.resolve(),
      text: async () => {
        await call.done
        return (await call.response?.text()) ?? ''
      },
    }
    call.done = d.fetch((loopback ? LOCAL_ORIGIN : REMOTE_ORIGIN) + path, init).then((response) => {
      call.response = response
    })
    return call
  }
  const send = async (path: string, body: object) => {
    const call = start(path, body)
    await call.done
    return {
      status: call.response?.status,
      body: (await call.response?.json()) as Record<string, unknown>,
    }
  }
  return { memberCalls: d.calls, start, send }
}

const lockRequest = (lease: number, name = 'l') => ({ name: b64(name), lease: String(lease) })

describe('lock', () => {
  test('acquires a free or already owned lock with one transaction', async () => {
    const queue = new LockQueue()
    const { send, memberCalls } = lockClient(queue)
    const expected = {
      status: 200,
      body: { header: expect.objectContaining({ revision: '2' }), key: b64('l/1') },
    }
    expect(await send('/v3/lock/lock', lockRequest(1))).toEqual(expected)
    expect(await send('/v3/lock/lock', lockRequest(1))).toEqual(expected)
    expect(memberCalls.map((call) => call.method)).toEqual([Method.TXN, Method.TXN])
    expect(queue.order).toEqual(['l/1'])
  })

  test('grants a 60-second lease if the request has none', async () => {
    const queue = new LockQueue()
    const { send, memberCalls } = lockClient(queue)
    const { body } = await send('/v3/lock/lock', { name: b64('l') })
    const { kvs } = await queue.d.ok('/v3/kv/range', { key: body.key })
    const [{ lease }] = kvs as [{ lease: string }]
    expect(body.key).toBe(b64(`l/${BigInt(lease).toString(16)}`))
    expect(memberCalls[0]).toMatchObject({
      method: Method.LEASE_GRANT,
      body: new Uint8Array([8, 60]),
    })
  })

  test("each waiter watches only its predecessor's key, and waiters acquire in order", async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const [b, c] = [start('/v3/lock/lock', lockRequest(2)), start('/v3/lock/lock', lockRequest(3))]
    await settled()
    expect(queue.d.sockets.map((s) => watchParams(s).key)).toEqual(['l/1', 'l/2'])
    expect(await send('/v3/lock/unlock', { key: b64('l/1') })).toMatchObject({
      status: 200,
      body: { header: { revision: '5' } },
    })
    await settled()
    expect([b.response?.status, c.response]).toEqual([200, null])
    expect(queue.d.sockets.map((s) => s.closed)).toEqual([true, false])
    queue.delete('l/2')
    await settled()
    expect(await c.response?.json()).toMatchObject({ header: { revision: '6' }, key: b64('l/3') })
    expect(queue.d.sockets.every((s) => s.closed)).toBe(true)
  })

  test('a waiter that leaves the middle of the queue does not let the next one skip ahead', async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const [b, c] = [start('/v3/lock/lock', lockRequest(2)), start('/v3/lock/lock', lockRequest(3))]
    await settled()
    b.caller.abort()
    await settled()
    expect(queue.order).toEqual(['l/1', 'l/3'])
    expect(queue.d.sockets.filter((s) => !s.closed).map((s) => watchParams(s).key)).toEqual(['l/1'])
    expect(c.response).toBe(null)
    queue.delete('l/1')
    await settled()
    expect(c.response?.status).toBe(200)
  })

  test('reopens a broken watch at the same revision and misses no event', async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const b = start('/v3/lock/lock', lockRequest(2))
    await settled()
    const [first] = queue.d.sockets
    first?.disconnect()
    queue.delete('l/1')
    await pause(WATCH_RETRY_MS + 50)
    expect(b.response?.status).toBe(200)
    expect(queue.d.sockets.map((s) => watchParams(s).from)).toEqual([3, 3])
  })

  test('watches only at members that have a leader, and retries until one does', async () => {
    const queue = new LockQueue()
    const watch = vi.spyOn(queue.d.ports, 'watch')
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const b = start('/v3/lock/lock', lockRequest(2))
    await settled()
    watch.mockRejectedValueOnce(Errors.noLeader()).mockRejectedValueOnce(Errors.noLeader())
    const [first] = queue.d.sockets
    first?.sendLine('{"error":{"code":14,"message":"etcdserver: no leader"}}')
    queue.delete('l/1')
    await pause(8 * WATCH_RETRY_MS)
    expect(b.response?.status).toBe(200)
    const requireLeader = watch.mock.calls.map(([, , call]) => call.requireLeader)
    expect(requireLeader).toEqual([true, true, true, true])
  })

  test('reads the queue again if its watch was compacted', async () => {
    const queue = new LockQueue()
    queue.put('l/1')
    queue.put('l/2')
    const { start } = lockClient(queue)
    const { watch } = queue.d.ports
    queue.d.ports.watch = (...request) => {
      queue.m1.put('0')
      queue.m1.compact(queue.m1.put('0'))
      return watch(...request)
    }
    const b = start('/v3/lock/lock', lockRequest(3))
    await settled()
    queue.delete('l/2')
    await settled()
    queue.delete('l/1')
    await pause(3 * WATCH_RETRY_MS)
    expect(b.response?.status).toBe(200)
    expect(queue.d.sockets[0]?.received.at(-1)).toContain('compact_revision')
  })

  test('a waiter that times out leaves no key or watch behind', async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const b = start('/v3/lock/lock', lockRequest(2), { headers: { 'grpc-timeout': '50m' } })
    await b.done
    expect([b.response?.status, await b.response?.json()]).toMatchObject([
      504,
      { code: 4, message: 'context deadline exceeded' },
    ])
    await settled()
    expect(queue.order).toEqual(['l/1'])
    expect(queue.d.sockets[0]?.closed).toBe(true)
  })

  test("fails if the waiter's key was deleted before its turn", async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    await send('/v3/lock/lock', lockRequest(1))
    const b = start('/v3/lock/lock', lockRequest(2))
    await settled()
    queue.delete('l/2')
    queue.delete('l/1')
    await b.done
    expect([b.response?.status, await b.response?.json()]).toMatchObject([
      500,
      { code: 2, message: 'mutex: session is expired' },
    ])
  })

  test.each([
    ['/v3/lock/lock', lockRequest(9), 2, 'etcdserver: requested lease not found'],
    ['/v3/lock/unlock', {}, 2, 'etcdserver: key is not provided'],
    ['/v3/election/campaign', lockRequest(9), 2, 'etcdserver: requested lease not found'],
    ['/v3/election/leader', { name: b64('e') }, 2, 'election: no leader'],
    ['/v3/election/proclaim', {}, 2, '"leader" field must be provided'],
    ['/v3/election/resign', {}, 2, '"leader" field must be provided'],
    [
      '/v3/election/proclaim',
      { leader: { key: b64('e/1'), rev: '3', lease: '1' } },
      2,
      'election: not leader',
    ],
    [
      '/v3/election/proclaim',
      { leader: { rev: '3', lease: '1' } },
      2,
      'etcdserver: key is not provided',
    ],
  ])('rejects %s %j with code %i: %s', async (path, body, code, message) => {
    expect(await lockClient(new LockQueue()).send(path, body)).toMatchObject({
      status: 500,
      body: { code, message },
    })
  })

  test('keeps the status code of an error that etcd does not have', async () => {
    const { post } = edge(() => Errors.uninitialized('it belongs to no cluster').fields)
    expect((await post('/v3/lock/lock', lockRequest(1))).status).toBe(503)
    const late = edge(() => Errors.timeout().fields)
    expect((await late.post('/v3/lock/lock', lockRequest(1))).status).toBe(500)
  })
})

/** Returns a client whose responses to the calls that match `slow` are held until `release`. */
function slowLockClient(queue: LockQueue, slow: (call: ClientCall) => boolean) {
  const held: (() => void)[] = []
  queue.d.intercept = async (call, route) => {
    const done = await route()
    if (slow(call)) await new Promise<void>((resolve) => held.push(resolve))
    return done
  }
  const server = lockClient(queue)
  return { ...server, held, release: () => held.splice(0).map((resume) => resume()) }
}

const BLOCKING_CALLS = [
  ['/v3/lock/lock', (lease: number) => lockRequest(lease)],
  ['/v3/election/campaign', (lease: number) => ({ ...lockRequest(lease), value: b64('v') })],
] as const

async function readFirstChunk({ response }: { response: Response | null }) {
  const reader = response?.body?.getReader() as ReadableStreamDefaultReader<Uint8Array>
  const first = await reader.read()
  return { reader, first: new TextDecoder().decode(first.value) }
}

describe.each(BLOCKING_CALLS)('a disconnecting client: %s', (path, requestFor) => {
  const isTxn = ({ method }: ClientCall): boolean => method === Method.TXN
  const isRange = ({ method }: ClientCall): boolean => method === Method.RANGE

  test.each([{ loopback: false }, { loopback: true }])(
    'leaves no key if it disconnects while its enqueue is in flight: %j',
    async (options) => {
      const queue = new LockQueue()
      const { start, held, release } = slowLockClient(queue, isTxn)
      const b = start(path, requestFor(2), options)
      await settled()
      expect([queue.order, held.length]).toEqual([['l/2'], 1])
      b.caller.abort()
      await settled()
      release()
      await settled()
      release()
      await settled()
      expect(queue.order).toEqual([])
    },
  )

  test('leaves no key if it disconnects while waiting', async () => {
    const queue = new LockQueue()
    queue.put('l/1')
    const { start } = lockClient(queue)
    const b = start(path, requestFor(2))
    await settled()
    b.caller.abort()
    await settled()
    expect(queue.order).toEqual(['l/1'])
  })

  test('leaves no key if it disconnects while the edge checks the queue', async () => {
    const queue = new LockQueue()
    queue.put('l/1')
    let hold = false
    const { start, release } = slowLockClient(queue, (call) => hold && isRange(call))
    const b = start(path, requestFor(2))
    await settled()
    hold = true
    queue.delete('l/1')
    await settled()
    b.caller.abort()
    release()
    await settled()
    expect(queue.order).toEqual([])
  })

  test.each(['abort', 'cancel'] as const)(
    'leaves no key if it disconnects after winning but before the response: %s',
    async (how) => {
      const queue = new LockQueue()
      queue.put('l/1')
      const { start } = lockClient(queue)
      const b = start(path, requestFor(2), { loopback: true })
      await settled()
      queue.delete('l/1')
      await b.done
      const { reader, first } = await readFirstChunk(b)
      expect(() => JSON.parse(first), 'the first chunk must not parse as a response').toThrow()
      if (how === 'abort') b.caller.abort()
      else await reader.cancel()
      await settled()
      expect(queue.order).toEqual([])
    },
  )

  test('leaves no key if it disconnects before the response to an uncontended call', async () => {
    const queue = new LockQueue()
    const { start } = lockClient(queue)
    const b = start(path, requestFor(2), { loopback: true })
    await b.done
    await (await readFirstChunk(b)).reader.cancel()
    await settled()
    expect(queue.order).toEqual([])
  })

  test('keeps its key if it disconnects after the response', async () => {
    const queue = new LockQueue()
    const { start } = lockClient(queue)
    const b = start(path, requestFor(2), { loopback: true })
    await b.done
    const { reader, first } = await readFirstChunk(b)
    const last = await reader.read()
    expect(JSON.parse(first + new TextDecoder().decode(last.value))).toMatchObject({
      header: { revision: '2' },
    })
    b.caller.abort()
    await reader.cancel()
    await settled()
    expect(queue.order).toEqual(['l/2'])
  })

  test('keeps a key that it already held if it aborts a repeated call', async () => {
    const queue = new LockQueue()
    const { start } = lockClient(queue)
    await start(path, requestFor(1)).text()
    const again = start(path, requestFor(1))
    again.caller.abort()
    await settled()
    expect(queue.order).toEqual(['l/1'])
  })

  test('wins on a retry with the same lease, however late the first disconnect is noticed', async () => {
    const before = trackedKeyCount()
    for (const late of [false, true]) {
      const queue = new LockQueue()
      queue.put('l/1')
      const { start } = lockClient(queue)
      const [first, second] = [
        start(path, requestFor(2), { loopback: true }),
        start(path, requestFor(2), { loopback: true }),
      ]
      await settled()
      if (!late) first.caller.abort()
      await settled()
      queue.delete('l/1')
      if (late) await (await first.done.then(() => readFirstChunk(first))).reader.cancel()
      expect(JSON.parse(await second.text()), `${late}`).toMatchObject({ header: {} })
      await settled()
      expect(queue.order, `${late}`).toEqual(['l/2'])
      expect(trackedKeyCount()).toBe(before)
    }
  })

  test('leaves no state that blocks a later call for the same key', async () => {
    const before = trackedKeyCount()
    const queue = new LockQueue()
    queue.put('l/1')
    const { start, send } = lockClient(queue)
    const abandoned = start(path, requestFor(2))
    await settled()
    queue.delete('l/2')
    const remaining = start(path, requestFor(2))
    await settled()
    abandoned.caller.abort()
    await settled()
    queue.delete('l/1')
    expect(JSON.parse(await remaining.text())).toMatchObject({ header: {} })
    await settled()
    expect(trackedKeyCount()).toBe(before)
    const again = await Promise.race([send(path, requestFor(2)), pause(2 * WATCH_RETRY_MS)])
    expect(again).toMatchObject({ status: 200 })
    expect(queue.order).toEqual(['l/2'])
  })

  test('has its oldest calls evicted if too many wait with the same lease', {
    tags: 'slow',
  }, async () => {
    const queue = new LockQueue()
    queue.put('l/1')
    const { start } = lockClient(queue)
    const calls = Array.from({ length: MAX_LOCK_CALLS_PER_LEASE + 3 }, () =>
      start(path, requestFor(2), { loopback: true }),
    )
    await pause(LOCK_CALLS_CHECK_MS + 500)
    const evicted = [500, 500, 500]
    expect(calls.map((call) => call.response?.status ?? 0)).toEqual([
      ...evicted,
      ...calls.slice(3).map(() => 0),
    ])
    expect(await calls[0]?.response?.json()).toMatchObject({
      code: 2,
      message: 'etcdserver: too many requests',
    })
    expect(queue.d.sockets.filter((socket) => !socket.closed)).toHaveLength(
      MAX_LOCK_CALLS_PER_LEASE,
    )
    expect(queue.order, 'the remaining calls keep their position').toEqual(['l/1', 'l/2'])
    for (const call of calls) call.caller.abort()
    await settled()
    expect(queue.order).toEqual(['l/1'])
  })

  test('makes a new call wait until its key has been deleted', async () => {
    const queue = new LockQueue()
    queue.put('l/1')
    let hold = false
    const { start, memberCalls, release } = slowLockClient(queue, (call) => hold && isTxn(call))
    const first = start(path, requestFor(2))
    await settled()
    hold = true
    first.caller.abort()
    await settled()
    const callCount = memberCalls.length
    const second = start(path, requestFor(2))
    await settled()
    expect(memberCalls, 'the second call must wait').toHaveLength(callCount)
    hold = false
    release()
    await pause(2 * WATCH_RETRY_MS)
    queue.delete('l/1')
    expect(JSON.parse(await second.text())).toMatchObject({ header: {} })
    expect(queue.order).toEqual(['l/2'])
  })

  test('gets a timely error and leaves no key if the deadline passes during its enqueue', async () => {
    const queue = new LockQueue()
    const { start, release } = slowLockClient(queue, isTxn)
    const b = start(path, requestFor(2), { headers: { 'grpc-timeout': '50m' } })
    await b.done
    expect([b.response?.status, await b.response?.json()]).toMatchObject([
      504,
      { code: 4, message: 'context deadline exceeded' },
    ])
    release()
    await settled()
    release()
    await settled()
    expect(queue.order).toEqual([])
  })

  test('leaves no key if the outcome of its enqueue is unknown', async () => {
    const queue = new LockQueue()
    const { start, memberCalls } = lockClient(queue)
    queue.d.intercept = async (call, route) => {
      const done = await route()
      return call === memberCalls[0] ? { ...Errors.timeout().fields, unknown: true } : done
    }
    const b = start(path, requestFor(2))
    await b.done
    expect([b.response?.status, await b.response?.json()]).toMatchObject([
      500,
      { message: 'etcdserver: request timed out' },
    ])
    await settled()
    expect(memberCalls.map(({ retry }) => retry ?? false)).toEqual([false, true, false])
    expect(queue.order).toEqual([])
  })

  test('leaves no key after overload, and waits before each attempt to remove it', async () => {
    const queue = new LockQueue()
    const { start, memberCalls } = lockClient(queue)
    const overloaded = { ...Errors.overloaded().fields, unknown: true }
    // The enqueue is applied but reported as overloaded. The first delete is not applied.
    queue.d.intercept = async (call, route) => {
      if (call === memberCalls[2]) return overloaded
      const done = await route()
      return call === memberCalls[0] ? overloaded : done
    }
    await start(path, requestFor(2)).done
    await settled()
    expect([memberCalls.length, queue.order]).toEqual([1, ['l/2']])
    await pause(3 * RETRY_AFTER_MS)
    expect([memberCalls.length, queue.order]).toEqual([4, []])
  })

  test.each([{ loopback: false }, { loopback: true }])(
    'gets an error as the HTTP status, however long it has waited: %j',
    async (options) => {
      const queue = new LockQueue()
      queue.put('l/1')
      const { start } = lockClient(queue)
      const b = start(path, requestFor(2), { ...options, headers: { 'grpc-timeout': '3S' } })
      await pause(2500)
      expect(b.response, 'no headers are sent before the result is known').toBe(null)
      await b.done
      expect([b.response?.status, await b.response?.json()]).toMatchObject([504, { code: 4 }])
      expect(queue.order).toEqual(['l/1'])
    },
  )
})

test("proclaim, resign and unlock use the client's idempotency key", async () => {
  const queue = new LockQueue()
  const { memberCalls, start, send } = lockClient(queue)
  const { body } = await send('/v3/election/campaign', {
    ...lockRequest(1, 'e'),
    value: b64('one'),
  })
  await send('/v3/lock/lock', lockRequest(1))
  const name = 'ab'.repeat(16)
  for (const [path, request] of [
    ['/v3/election/proclaim', { leader: body.leader, value: b64('uno') }],
    ['/v3/election/resign', { leader: body.leader }],
    ['/v3/lock/unlock', { key: b64('l/1') }],
  ] as const) {
    await start(path, request, { headers: { 'quorate-request-id': name } }).done
    const { clientAssignedId, requestId = '' } = memberCalls.at(-1) ?? {}
    expect([clientAssignedId, Buffer.from(requestId).toString('hex')], path).toEqual([true, name])
  }
  // The lease grant for a lock is a separate write, so neither write uses the key.
  await start('/v3/lock/lock', { name: b64('l') }, { headers: { 'quorate-request-id': name } }).done
  expect(memberCalls.slice(-2).map(({ clientAssignedId }) => clientAssignedId)).toEqual([
    undefined,
    undefined,
  ])
})

describe('election', () => {
  test('a candidate leads once its predecessors are gone, with the header of its enqueue', async () => {
    const queue = new LockQueue()
    const { start, send } = lockClient(queue)
    const first = await send('/v3/election/campaign', { ...lockRequest(1, 'e'), value: b64('one') })
    const leader = { name: b64('e'), key: b64('e/1'), rev: '2', lease: '1' }
    expect(first.body).toMatchObject({ header: { revision: '2' }, leader })
    const second = start('/v3/election/campaign', { ...lockRequest(2, 'e'), value: b64('two') })
    await settled()
    expect((await send('/v3/election/proclaim', { leader, value: b64('uno') })).body).toMatchObject(
      {
        header: { revision: '4' },
      },
    )
    expect((await send('/v3/election/leader', { name: b64('e') })).body).toMatchObject({
      kv: { value: b64('uno'), lease: '1' },
    })
    expect((await send('/v3/election/resign', { leader })).status).toBe(200)
    await second.done
    expect(await second.response?.json()).toMatchObject({
      header: { revision: '3' },
      leader: { rev: '3', lease: '2' },
    })
    expect(
      (await send('/v3/election/resign', { leader })).status,
      'resigning twice is not an error',
    ).toBe(200)
    expect(queue.order).toEqual(['e/2'])
  })

  test('a repeated campaign updates the value only if it differs', async () => {
    const queue = new LockQueue()
    const { send } = lockClient(queue)
    await send('/v3/election/campaign', { ...lockRequest(1, 'e'), value: b64('one') })
    await send('/v3/election/campaign', { ...lockRequest(1, 'e'), value: b64('one') })
    expect(queue.m1.inspection?.revision).toBe(2)
    await send('/v3/election/campaign', { ...lockRequest(1, 'e'), value: b64('other') })
    expect((await send('/v3/election/leader', { name: b64('e') })).body).toMatchObject({
      kv: { value: b64('other') },
    })
  })

  test('observe reports each leader and value once, across broken sockets and vacancies', async () => {
    const queue = new LockQueue()
    const { start } = lockClient(queue)
    const observer = start('/v3/election/observe', { name: b64('e') })
    await observer.done
    const lines: string[] = []
    const reader = observer.response?.body?.getReader() as ReadableStreamDefaultReader<Uint8Array>
    const reading = (async () => {
      for (;;) {
        const { done, value } = await reader.read()
        if (done) return
        const { result } = JSON.parse(new TextDecoder().decode(value))
        lines.push(`${result.header.revision} ${unb64(result.kv.key)} ${unb64(result.kv.value)}`)
      }
    })()
    await settled()
    queue.put('e/1', 'a')
    await settled()
    queue.put('e/2', 'b')
    queue.put('e/1', 'c')
    await settled()
    const last = queue.d.sockets.at(-1)
    last?.disconnect()
    queue.put('e/1', 'd')
    await pause(WATCH_RETRY_MS + 50)
    queue.delete('e/1')
    await settled()
    queue.delete('e/2')
    await settled()
    queue.put('e/3', 'f')
    await settled()
    expect(lines).toEqual(['2 e/1 a', '4 e/1 c', '5 e/1 d', '6 e/2 b', '8 e/3 f'])
    expect(queue.d.sockets.filter((s) => !s.closed)).toHaveLength(1)
    await reader.cancel()
    await reading
    await settled()
    expect(queue.d.sockets.filter((s) => !s.closed)).toHaveLength(0)
  })
})
