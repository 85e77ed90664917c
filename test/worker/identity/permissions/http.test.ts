/** Runs the permission matrix through the JSON API. */
// @module-tag slow
import '../../../harness/digest.ts'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { LOCK_CALLS_CHECK_MS, MAX_LOCK_CALLS_PER_LEASE } from '../../../../src/limits.ts'
import { Api } from '../../../harness/api.ts'
import { b64 } from '../../../harness/encoding.ts'
import { useCheapHashing } from '../../../harness/hashing.ts'
import { enableAuth, logIn, PASSWORDS } from '../../../harness/users.ts'
import { Deployment } from '../../deployment.ts'
import { CALLS } from './calls.ts'
import { byCaller, expectedOutcomes, RECORDED } from './expected.ts'
import { permissionTable } from './table.ts'

useCheapHashing()
const deployment = new Deployment()
const api = new Api((path, init) => deployment.fetch(path, init))
let root = ''

beforeAll(async () => {
  await api.ok('/clusters/other')
  await enableAuth(api)
  root = await logIn(api, 'root')
})

// test/integration/workerd/permissions.test.ts runs the same table over sessions.
describe('every caller gets the same outcome as from etcd', () => {
  const outcomes = new Map<string, string[]>()
  beforeAll(async () => {
    for await (const [call, ...row] of permissionTable(api.cluster('other'), CALLS))
      outcomes.set(call, row)
  })

  test('the recording has a row for each call', () => {
    expect([...RECORDED.keys()]).toEqual(CALLS.map(([name]) => name))
  })

  test.each(CALLS.map(([name]) => name))('%s', (name) => {
    expect(byCaller(outcomes.get(name))).toEqual(byCaller(expectedOutcomes(name)))
  })
})

describe('a leading byte order mark (U+FEFF) is part of a name', () => {
  test('a user with a BOM does not share the password of the user without it', async () => {
    const login = async (name: string, password: string) =>
      (await api.post('/v3/auth/authenticate', { name, password })).status
    await api.ok('/v3/auth/user/add', { name: '\ufeffalice', password: 'other' }, root)
    expect(await login('\ufeffalice', 'other')).toBe(200)
    expect(await login('\ufeffalice', PASSWORDS.alice)).toBe(400)
    expect(await login('alice', PASSWORDS.alice)).toBe(200)
  })

  test('a role named root with a BOM does not become root in a restore', async () => {
    const mallory = { name: 'mallory', password: 'm' }
    await api.ok('/v3/auth/role/add', { name: '\ufeffroot' }, root)
    await api.ok('/v3/auth/user/add', mallory, root)
    await api.ok('/v3/auth/user/grant', { user: 'mallory', role: '\ufeffroot' }, root)
    const headers = { authorization: root }
    const body = await (await api.fetch('/snapshot', { headers })).arrayBuffer()
    const restored = api.cluster('restored')
    const response = await restored.fetch('/restore', { method: 'POST', headers, body })
    expect(response.status, await response.text()).toBe(200)
    const token = (await restored.ok('/v3/auth/authenticate', mallory)).token as string
    expect((await restored.post('/v3/auth/user/list', {}, token)).status).toBe(403)
    expect((await restored.post('/v3/kv/range', { key: b64('secret') }, token)).status).toBe(403)
  })
})

test("rejected lock calls with a waiter's lease do not evict that waiter", async () => {
  const [alice, bob] = [await logIn(api, 'alice'), await logIn(api, 'bob')]
  await api.ok('/v3/lease/grant', { ID: 1, TTL: 600 }, alice)
  await api.ok('/v3/lease/grant', { ID: 2, TTL: 600 }, bob)
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
  })
  vi.setTimerTickMode('nextTimerAsync')
  onTestFinished(() => void vi.useRealTimers())

  const lock = (lease: number, token?: string) =>
    api.post('/v3/lock/lock', { name: b64('a/lock'), lease }, token)
  const held = await lock(2, bob)
  expect(held.status).toBe(200)
  const waiting = lock(1, alice)
  const queue = { key: b64('a/lock/'), range_end: b64('a/lock0') }
  await vi.advanceTimersByTimeAsync(100)
  expect((await api.ok('/v3/kv/range', queue, bob)).count).toBe('2')

  const rejected = await Promise.all(
    Array.from({ length: MAX_LOCK_CALLS_PER_LEASE + 50 }, () => lock(1)),
  )
  for (const { body } of rejected) expect(body.message).toBe('etcdserver: user name is empty')
  // A waiter checks on a timer whether later calls have replaced it.
  await vi.advanceTimersByTimeAsync(LOCK_CALLS_CHECK_MS + 500)
  await api.ok('/v3/lock/unlock', { key: held.body.key }, bob)
  expect((await waiting).status).toBe(200)
})
