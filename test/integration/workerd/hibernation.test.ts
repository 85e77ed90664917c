/**
 * workerd evicts an object that has been idle for ten seconds. Open watches, sessions, leases and
 * lock waiters must not prevent that, and must survive it. Each test has its own cluster, so that
 * all of them wait at the same time.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, type TestContext, test } from 'vitest'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { b64, bytes, text } from '../../harness/encoding.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { SessionClient } from '../../harness/session-client.ts'
import { createCluster } from '../../harness/shared-deployment.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { MEMBERS, type MemberState, readMemberStates, untilAsleep } from './metrics.ts'
import {
  keepAliveSocket,
  type RawWatch,
  socketWatch,
  type WatchMessage,
  watchRequest,
} from './raw-watch.ts'
import { type Server, startServer, useServer, WAIT_MS } from './server.ts'

/** workerd's idle timeout and a margin, in milliseconds. */
const IDLE_MS = 11_000
/** Lease TTLs in seconds. The first outlasts sleep and eviction unless the machine stalls. */
const TTLS = [15, 30, 60]
/** An app's put would keep the default cluster in memory. */
const PASSIVE_PUT = { key: b64('a'), value: b64('1'), quorate_passive: true }

const server = useServer('--verbose')

interface Body {
  readonly ID: string
  readonly key: string
  readonly count?: string
  readonly kvs?: readonly unknown[]
}

async function call(url: string, path: string, body: unknown): Promise<Body> {
  const response = await post(`${url}/v3/${path}`, body, 2 * WAIT_MS)
  expect(response?.status, `${path}: ${JSON.stringify(response?.body)}`).toBe(200)
  return response?.body as Body
}

/** Opens one WebSocket at each member, with a watch of `key`. */
function watchAtEachMember(
  url: string,
  key: string,
  { onTestFinished }: TestContext,
): Promise<RawWatch[]> {
  return Promise.all(
    MEMBERS.map(async (member) => {
      const watch = await socketWatch(`${url}/members/${member}`, watchRequest(key))
      onTestFinished(() => {
        watch.socket.resetAndDestroy()
      })
      expect(await waitFor(() => watch.received().length === 1, WAIT_MS), 'created').toBe(true)
      return watch
    }),
  )
}

function eventTypes(watch: RawWatch): string[] {
  const events = watch
    .received()
    .flatMap((text) => (JSON.parse(text) as WatchMessage).result?.events ?? [])
  return events.map((event) => event.type ?? 'PUT')
}

/** The members that have the same incarnation in both states. */
function stillInMemory(before: readonly MemberState[], after: readonly MemberState[]): string[] {
  return MEMBERS.filter((_, i) => before[i]?.boot === after[i]?.boot)
}

/**
 * Waits until workerd has evicted every member, and returns their new state. Reading the state
 * restarts workerd's idle timer, so this can poll only once per `IDLE_MS`.
 */
async function untilEvicted(url: string, before: readonly MemberState[]): Promise<MemberState[]> {
  let after: MemberState[] = []
  await waitFor(async () => {
    await sleep(IDLE_MS)
    after = await readMemberStates(url)
    return stillInMemory(before, after).length === 0
  }, WAIT_MS)
  expect(stillInMemory(before, after), 'not evicted').toEqual([])
  return after
}

async function expectLogged(
  { output }: Server,
  cluster: string,
  event: string,
  reason: string,
): Promise<void> {
  const line = new RegExp(`"event":"${event}","cluster":"${cluster}".*"reason":"${reason}"`)
  expect(await waitFor(() => line.test(output()), WAIT_MS), String(line)).toBe(true)
}

describe.concurrent('an idle cluster', { timeout: 3 * WAIT_MS }, () => {
  test('sleeps and is evicted with watches open; then any member responds', async (context) => {
    // The gRPC proxy keeps sessions open only for the default cluster. This test needs its own
    // server, because the other tests would wake that cluster.
    const ownServer = await startServer(context.onTestFinished, '--verbose')
    const { url } = ownServer
    await call(url, 'kv/put', PASSIVE_PUT)
    const watches = await watchAtEachMember(url, 'b', context)
    // A write keeps the members awake for only a second, which may be over before they are polled.
    let busy: MemberState[] = []
    const areAwake = async (): Promise<boolean> => {
      await call(url, 'kv/put', PASSIVE_PUT)
      busy = await readMemberStates(url)
      return busy.every(({ awake }) => awake)
    }
    expect(await waitFor(areAwake, WAIT_MS), 'awake').toBe(true)

    const asleep = await untilAsleep(url)
    expect(stillInMemory(busy, asleep)).toEqual(MEMBERS)
    await expectLogged(ownServer, 'default', 'sleep', 'the cluster is idle')

    // Reading the metrics restarts each member, but does not wake it.
    for (const { awake, value } of await untilEvicted(url, asleep))
      expect([awake, value('quorate_peer_requests_total')]).toEqual([false, 0])

    await call(`${url}/members/m3`, 'kv/put', { key: b64('b'), value: b64('2') })
    await expectLogged(ownServer, 'default', 'wake', 'write')
    for (const member of MEMBERS) {
      const range = { key: b64('a'), range_end: b64('c') }
      expect((await call(`${url}/members/${member}`, 'kv/range', range)).kvs).toHaveLength(2)
    }
    // A duplicate of the put would arrive before this delete.
    await call(url, 'kv/deleterange', { key: b64('b') })
    for (const watch of watches) {
      await waitFor(() => eventTypes(watch).includes('DELETE'), WAIT_MS)
      expect(eventTypes(watch)).toEqual(['PUT', 'DELETE'])
    }
  })

  test('keeps only a default member with a reader in memory, asleep', async (context) => {
    const { url } = await startServer(context.onTestFinished)
    const readAndWait = async (cluster: string) => {
      await call(cluster, 'kv/put', PASSIVE_PUT)
      const before = await untilAsleep(cluster)
      const refresh = { key: b64('a'), serializable: true, quorate_cache: {} }
      await call(`${cluster}/members/m2`, 'kv/range', refresh)
      await sleep(2 * IDLE_MS)
      const after = await readMemberStates(cluster)
      return { inMemory: stillInMemory(before, after), awake: after.some(({ awake }) => awake) }
    }
    const clusters = [url, await createCluster(url, 'named')]
    const expected = [['m2'], []].map((inMemory) => ({ inMemory, awake: false }))
    // A busy machine can delay an alarm beyond the eviction, so there are several attempts.
    await context.expect
      .poll(() => Promise.all(clusters.map(readAndWait)), { timeout: 2 * WAIT_MS })
      .toEqual(expected)
  })

  test('keeps all default voters in memory after a put', async (context) => {
    const { url } = await startServer(context.onTestFinished)
    const putAndWait = async () => {
      await call(`${url}/members/m2`, 'kv/put', { key: b64('a') })
      const before = await untilAsleep(url)
      await sleep(2 * IDLE_MS)
      return stillInMemory(before, await readMemberStates(url))
    }
    await context.expect.poll(putAndWait, { timeout: 2 * WAIT_MS }).toEqual(MEMBERS)
  })

  test('expires a lease by an alarm after all members were evicted', async (context) => {
    const url = await createCluster(server.url, 'expiry')
    const watches = await watchAtEachMember(url, 'leased', context)
    const expected: string[] = []
    let notEvicted: string[] = []
    for (const ttl of TTLS) {
      const requestedAt = Date.now()
      const { ID } = await call(url, 'lease/grant', { TTL: ttl })
      await call(url, 'kv/put', { key: b64('leased'), value: b64('3'), lease: ID })
      const before = await untilAsleep(url)
      // Only the watches are polled from here on: a request would delay the eviction.
      expected.push('PUT', 'DELETE')
      const hasExpired = () => watches.every((watch) => eventTypes(watch).length >= expected.length)
      expect(await waitFor(hasExpired, ttl * 1000 + WAIT_MS), 'the lease expires').toBe(true)
      expect(Date.now() - requestedAt).toBeGreaterThan(ttl * 1000 - 200)
      notEvicted = stillInMemory(before, await readMemberStates(url))
      if (notEvicted.length === 0) break
    }
    expect(notEvicted).toEqual([])
    await expectLogged(server, 'expiry', 'wake', 'leases')
    await untilAsleep(url)
    for (const watch of watches) expect(eventTypes(watch)).toEqual(expected)
  })

  test('wakes for a keepalive on a socket that stayed open', async ({ onTestFinished }) => {
    const url = await createCluster(server.url, 'keepalive')
    await call(url, 'lease/grant', { ID: '8', TTL: '600' })
    const stream = await keepAliveSocket(url)
    onTestFinished(() => {
      stream.socket.resetAndDestroy()
    })
    await untilAsleep(url)
    stream.send('{"ID":"8"}')
    expect(await waitFor(() => stream.received().length === 1, WAIT_MS), 'response').toBe(true)
    expect(JSON.parse(stream.received()[0] ?? '')).toMatchObject({
      result: { ID: '8', TTL: '600' },
    })
  })

  test('is evicted while clients wait for a lock, and still grants it in order', async () => {
    const url = await createCluster(server.url, 'locks')
    const lock = async (): Promise<Body> => {
      const { ID } = await call(url, 'lease/grant', { TTL: '600' })
      return call(url, 'lock/lock', { name: b64('l'), lease: ID })
    }
    const queueLength = async (): Promise<number> => {
      const range = { key: b64('l/'), range_end: b64('l0'), count_only: true }
      return Number((await call(url, 'kv/range', range)).count ?? 0)
    }
    const first = await lock()
    const order: number[] = []
    const waiters: Promise<Body>[] = []
    for (let i = 0; i < 3; i++) {
      waiters.push(lock().finally(() => order.push(i)))
      expect(await waitFor(async () => (await queueLength()) === i + 2, WAIT_MS)).toBe(true)
    }
    const evicted = await untilEvicted(url, await untilAsleep(url))
    expect(evicted.filter(({ awake }) => awake)).toEqual([])
    expect(order).toEqual([])
    await call(url, 'lock/unlock', { key: first.key })
    for (const waiter of waiters) await call(url, 'lock/unlock', { key: (await waiter).key })
    expect(order).toEqual([0, 1, 2])
    expect(await queueLength()).toBe(0)
  })

  test('is evicted while a session is open, and the session continues', async ({
    onTestFinished,
  }) => {
    const url = await createCluster(server.url, 'sessions')
    const { port, pathname } = new URL(url)
    const session = new SessionClient(Number(port), { path: `${pathname}/v3/session` })
    onTestFinished(() => session.cut())
    const put = async (key: string): Promise<void> => {
      const request = etcd.PutRequest.encode({ key: bytes(key), value: bytes('a') }).finish()
      expect(await session.call(RPCS.Put.id, request)).toMatchObject({ code: 0, text: '' })
    }
    await put('other')
    const responses: etcd.WatchResponse[] = []
    const watch = etcd.WatchRequest.encode({ createRequest: { key: bytes('quiet') } }).finish()
    void session.call(RPCS.Watch.id, watch, {}, (message) =>
      responses.push(etcd.WatchResponse.decode(message)),
    )
    expect(await waitFor(() => responses.length === 1, WAIT_MS), 'created').toBe(true)

    await untilEvicted(url, await untilAsleep(url))

    await put('quiet')
    const events = () =>
      responses.flatMap(({ watchId, events }) =>
        events.map(({ kv }) => `${watchId} ${text(kv?.key)}=${text(kv?.value)}`),
      )
    await waitFor(() => events().length > 0, WAIT_MS)
    expect(events()).toEqual(['0 quiet=a'])
  })
})
