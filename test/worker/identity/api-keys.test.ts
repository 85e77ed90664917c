/** API keys, from the edge to the members. permissions/matrix.test.ts covers who may do what. */
// @module-tag slow
import '../../harness/digest.ts'
import { createHash } from 'node:crypto'
import { afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { UNVERIFIED_POOL } from '../../../src/base/accounts.ts'
import {
  ADMISSION_RESPONSE_BYTES,
  FRESH_MS,
  HEDGE_AFTER_MS,
  INVALID_API_KEY_MS,
  NETWORK_TOKEN_BURST,
  RESERVATION_TOUCH_MS,
} from '../../../src/limits.ts'
import { OLDEST_FORMAT } from '../../../src/version.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { setStorageFormat } from '../../harness/stored-formats.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'
import { stubRuntime } from './permissions/matrix-transports.ts'

useCheapHashing()
useJumpingClock()
beforeAll(stubRuntime)
afterEach(() => forgetLocation('default', null))

const PASSWORD = 'the root password'
const OWNER = withToken(`Basic ${b64(`root:${PASSWORD}`)}`)
const KEY = { key: b64('k') }
const REFRESH = { ...KEY, serializable: true, quorate_cache: {} }
const REFRESH_LENGTH = { 'content-length': String(JSON.stringify(REFRESH).length) }
const FORGED = `qk_1000000_${'0'.repeat(64)}`
const hashed = (key: string) =>
  key.replace(/[^_]+$/, (secret) => createHash('sha256').update(secret).digest('hex'))

async function setUp(options: ClusterOptions = {}) {
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN, new Cluster(options))
  onTestFinished(() => d.cluster.dispose())
  await d.ok('/clusters/default', {}, OWNER)
  const root = withToken(await d.login('root', PASSWORD))
  await d.ok('/v3/auth/user/add', { name: 'app', options: { no_password: true } }, root)
  await d.ok('/v3/auth/user/grant', { user: 'app', role: 'root' }, root)
  d.cluster.run(1000)
  const create = async (name: string, user = 'app', base = '') =>
    String((await d.ok(`${base}/v3/auth/apikey/create`, { name, user }, root)).api_key)
  const revoke = (name: string, base = '') => d.ok(`${base}/v3/auth/apikey/revoke`, { name }, root)
  /** Refreshes a cache. Returns `fresh`, `stale`, or the error's reason. */
  const refresh = async (key: string, base = '') => {
    const headers = { ...withToken(`Bearer ${key}`), ...REFRESH_LENGTH }
    const response = await d.post(`${base}/v3/kv/range`, REFRESH, headers)
    if (!response.ok) return response.headers.get('quorate-reason')
    return (await response.text()).includes('"stale":true') ? 'stale' : 'fresh'
  }
  return { d, root, create, revoke, refresh }
}

test('a key is listed without its secret, which no member ever receives', async () => {
  const { d, root, create, refresh } = await setUp()
  const key = await create('ci')
  expect(await refresh(key)).toBe('fresh')
  expect((await d.ok('/v3/auth/apikey/list', {}, root)).api_keys).toEqual([
    { name: 'ci', user: 'app', created_ms: expect.any(String) },
  ])
  const secret = key.slice(-64)
  const sent = d.calls.map(({ token, body, change }) => `${token} ${change} ${Buffer.from(body)}`)
  expect(sent.filter((text) => text.includes(secret))).toEqual([])
  expect(d.calls.map(({ token }) => token)).toContain(hashed(key))
  expect(await refresh(hashed(key))).toBe('invalidAuthToken')
})

test.each(['', 'a b', 'x'.repeat(65)])('the name %j is rejected', async (name) => {
  const { d, root } = await setUp()
  const response = await d.post('/v3/auth/apikey/create', { name, user: 'app' }, root)
  expect(response.headers.get('quorate-reason')).toBe('invalidApiKeyName')
})

test('a key that is pasted in place of a name is not logged or sent to a member', async () => {
  const { d, root, create } = await setUp()
  const key = await create('ci')
  const logged = vi.spyOn(console, 'info').mockImplementation(() => {})
  onTestFinished(() => logged.mockRestore())
  const response = await d.post('/v3/auth/apikey/revoke', { name: key }, root)
  expect(response.headers.get('quorate-reason')).toBe('invalidApiKeyName')
  expect(d.calls.filter(({ method }) => method === Method.API_KEY_REVOKE)).toEqual([])
  await d.post('/v3/auth/authenticate', { name: key, password: 'x' })
  const names = logged.mock.calls.map(([line]) => JSON.parse(String(line)).name)
  expect(names).toEqual(['(an API key)'])
})

test('a creation whose first response is lost returns a key that works', async () => {
  const { d, create, refresh } = await setUp()
  let lost = 0
  d.fault = ({ methods }) =>
    methods.includes(Method.API_KEY_CREATE) && lost++ === 0 ? 'after' : null
  const key = await create('ci')
  expect([lost, await refresh(key)]).toEqual([2, 'fresh'])
})

test('valid and forged keys neither wake nor write to evicted members', async () => {
  const { d, create, refresh } = await setUp()
  const key = await create('ci')
  d.cluster.sleep()
  d.cluster.evict()
  const { wakes, rowsWritten } = d.cluster
  const keys = [key, FORGED, key.replace(/_\d+_/, '_99_'), key.replace(/_\d+_/, '_1_')]
  const results = []
  for (const text of keys) results.push(await refresh(text), await refresh(text, '/members/m2'))
  expect(results).toEqual(['fresh', 'fresh', ...Array(6).fill('invalidAuthToken')])
  expect([d.cluster.wakes, d.cluster.rowsWritten]).toEqual([wakes, rowsWritten])
})

test('one member checks a key that the edge has never seen, without a quorum', async () => {
  const { d, create, refresh } = await setUp()
  const key = await create('ci')
  d.cluster.sleep()
  for (const member of [d.cluster.m2, d.cluster.m3]) {
    member.kill()
    d.unreachable.add(member.object)
  }
  expect(await refresh(key)).toBe('stale')
})

test.each([
  ['a small copy', 100, REFRESH_LENGTH, ['RANGE']],
  ['a large copy', ADMISSION_RESPONSE_BYTES, REFRESH_LENGTH, ['RANGE', 'RANGE']],
  ['a body of unknown length', 100, {}, ['AUTH_ADMIT', 'RANGE']],
])('the first refresh with a key, for %s', async (_, size, length, methods) => {
  const { d, root, create } = await setUp()
  const value = b64('v'.repeat(size))
  await d.ok('/v3/kv/put', { ...KEY, value }, root)
  const headers = { ...withToken(await create('ci')), ...length }
  d.cluster.run(1000)
  d.calls.length = 0
  expect(await d.ok('/v3/kv/range', REFRESH, headers)).toMatchObject({ kvs: [{ value }] })
  expect(d.calls.map(({ method }) => Method[method])).toEqual(methods)
})

test.each([REFRESH_LENGTH, {}])(
  'the first refresh with %j avoids a member that hangs',
  async (length) => {
    const { d, create } = await setUp()
    const headers = { ...withToken(await create('ci')), ...length }
    d.cluster.run(1000)
    const hedged: string[] = []
    d.deliver = async (member, calls) => {
      const [call] = calls
      if (!call?.hedge && call?.accountPool === UNVERIFIED_POOL) await pause(2 * HEDGE_AFTER_MS)
      else if (call?.hedge) hedged.push(String(Method[call.method ?? 0]))
      return calls.map((each) => member.relay(each))
    }
    await d.ok('/v3/kv/range', REFRESH, headers)
    expect(hedged).toEqual([length === REFRESH_LENGTH ? 'RANGE' : 'AUTH_ADMIT'])
  },
)

describe('a member that lags', () => {
  async function withLaggingMember() {
    const world = await setUp({ alwaysAwake: true, config: () => ({ oneRound: false }) })
    const { cluster } = world.d
    const [lagging, other] = cluster.bothFollowers
    const { leader } = cluster
    lagging.partition()
    const key = await world.create('ci', 'app', `/members/${leader.name}`)
    return { ...world, key, lagging, other, leader }
  }

  test('does not make a new key invalid, even if no other member is reachable', async () => {
    const { d, key, refresh, other, leader } = await withLaggingMember()
    for (const { object } of [other, leader]) d.unreachable.add(object)
    expect(await refresh(key)).toBe('catchingUp')
    d.unreachable.clear()
    expect(await refresh(key)).toBe('fresh')
  })

  test('does not outvote a member that has the key in its log, but has not applied it', async () => {
    const { d, key, refresh, other, leader } = await withLaggingMember()
    other.partition()
    d.unreachable.add(leader.object)
    expect(other.liveEngine.store.auth.apiKeys()).toEqual([])
    expect(await refresh(key)).toBe('catchingUp')
  })

  test('catches up for a call that is addressed to it', async () => {
    const { key, refresh, lagging } = await withLaggingMember()
    lagging.heal()
    expect(await refresh(key, `/members/${lagging.name}`)).toBe('fresh')
  })

  test('does not keep a majority from rejecting a forged key', async () => {
    const { d, refresh, leader } = await withLaggingMember()
    d.unreachable.add(leader.object)
    expect(await refresh(FORGED)).toBe('invalidAuthToken')
  })

  test('serves a revoked key as fresh only until its freshness ends', async () => {
    const { d, create, revoke, refresh } = await setUp({ alwaysAwake: true })
    const key = await create('ci')
    const { follower, leader } = d.cluster
    const base = `/members/${follower.name}`
    expect(await refresh(key, base)).toBe('fresh')
    follower.partition()
    await revoke('ci', `/members/${leader.name}`)
    d.cluster.run(FRESH_MS)
    expect([await refresh(key, base), await refresh(key)]).toEqual(['stale', 'invalidAuthToken'])
  })
})

test('a member that joins gets the keys with its snapshot', async () => {
  const { d, root, create, refresh } = await setUp()
  const key = await create('ci')
  const peerURLs = ['http://replica-oc.oc:2380']
  await d.ok('/v3/cluster/member/add', { peerURLs, isLearner: true }, root)
  d.cluster.run(5000)
  expect(await refresh(key, '/members/replica-oc')).toBe('fresh')
})

test("a revocation ends that key's watches and sessions, and no others of its user", async () => {
  const { d, create, revoke } = await setUp()
  const closed: string[] = []
  for (const name of ['revoked', 'kept']) {
    const headers = { ...withToken(await create(name)), upgrade: 'websocket' }
    const { webSocket } = await d.fetch('/v3/session', { headers })
    webSocket?.addEventListener('close', () => closed.push(name))
    onTestFinished(() => webSocket?.close())
    const watch = (await d.fetch('/v3/watch', { headers })).webSocket
    watch?.accept()
    watch?.send(JSON.stringify({ create_request: KEY }))
  }
  await revoke('revoked')
  await vi.advanceTimersByTimeAsync(2 * RESERVATION_TOUCH_MS)
  expect(d.sockets.map((socket) => socket.closed)).toEqual([true, false])
  expect(closed).toEqual(['revoked'])
})

describe('a revoked key that is still in use', () => {
  const count = 2 * NETWORK_TOKEN_BURST

  test('does not lock out its successor on the same network', async () => {
    const { d, create, revoke, refresh } = await setUp()
    const [old, next] = [await create('old'), await create('next')]
    await revoke('old')
    d.cluster.run(1000)
    const results = new Set()
    for (let i = 0; i < count; i++) results.add(await refresh(old))
    expect([[...results], await refresh(next)]).toEqual([['invalidAuthToken'], 'fresh'])
  })

  test('is checked again by one call at a time', async () => {
    const { d, create, revoke, refresh } = await setUp()
    const key = await create('ci')
    await revoke('ci')
    d.cluster.run(1000)
    await refresh(key)
    await pause(INVALID_API_KEY_MS)
    let received = 0
    d.deliver = async (member, calls) => {
      received += calls.length
      return calls.map((call) => member.relay(call))
    }
    await Promise.all(Array.from({ length: 20 }, () => refresh(key)))
    expect(received).toBe(1)
  })

  test('loses all of its sessions within a minute, however many it has', async () => {
    const { d, create, revoke } = await setUp()
    const headers = { ...withToken(await create('ci')), upgrade: 'websocket' }
    let open = 0
    for (; open < 2 * count; open++) {
      const { webSocket } = await d.fetch('/v3/session', { headers })
      webSocket?.addEventListener('close', () => open--)
      onTestFinished(() => webSocket?.close())
      await pause(20)
    }
    await revoke('ci')
    await vi.advanceTimersByTimeAsync(2 * RESERVATION_TOUCH_MS)
    expect(open).toBe(0)
  })
})

test("resetting root revokes root's keys, and keeps the others", async () => {
  const { d, create, refresh } = await setUp()
  const keys = [await create('a', 'root'), await create('b', 'root'), await create('c')]
  await d.ok('/reset-root', {}, OWNER)
  d.cluster.run(5000)
  const results = []
  for (const key of keys) results.push(await refresh(key))
  expect(results).toEqual(['invalidAuthToken', 'invalidAuthToken', 'fresh'])
})

describe('a restore', () => {
  async function withBackup() {
    const world = await setUp()
    const { d, create, revoke } = world
    const earlier = await create('earlier')
    const body = await (await d.fetch('/snapshot', { headers: OWNER })).arrayBuffer()
    await revoke('earlier')
    const later = await create('later')
    return { ...world, earlier, later, restore: (path: string) => restoreTo(d, path, body) }
  }

  async function restoreTo(d: Deployment, path: string, body: BodyInit) {
    const response = await d.fetch(path, { method: 'POST', headers: OWNER, body })
    d.cluster.run(1000)
    return (await response.json()) as Json
  }

  test('lists and brings back the keys of the backup, and no later ones', async () => {
    const { earlier, later, restore, refresh } = await withBackup()
    const base = `/clusters/${uniqueName()}`
    expect((await restore(`${base}/restore`)).api_keys).toEqual([{ name: 'earlier', user: 'app' }])
    expect(await refresh(earlier, base)).toBe('fresh')
    expect(await refresh(later, base)).toBe('invalidAuthToken')
  })

  test('brings back a key that this edge has rejected', async () => {
    const { earlier, restore, refresh } = await withBackup()
    expect(await refresh(earlier)).toBe('invalidAuthToken')
    await restore('/restore?replace=true')
    await pause(INVALID_API_KEY_MS)
    expect([await refresh(earlier), await refresh(earlier)]).toEqual(['fresh', 'fresh'])
  })

  test('over a cluster whose data is unreadable brings back the keys, in the oldest format', async () => {
    const { d, earlier, restore, refresh } = await withBackup()
    for (const member of d.cluster.members) setStorageFormat(member, 99)
    expect(await restore('/restore?replace=true&force=true')).toMatchObject({
      api_keys: [{ name: 'earlier', user: 'app' }],
    })
    expect(await refresh(earlier)).toBe('fresh')
    expect(d.cluster.object('default.1/m1').liveEngine.flags.format).toBe(OLDEST_FORMAT)
  })
})
