/** Messages, History and Rollback through the edge, with real members. */
// @module-tag slow
import '../../harness/digest.ts'
import { beforeAll, describe, expect, test } from 'vitest'
import { checkPut } from '../../../src/etcd/rpcs.ts'
import { MAX_REVISION_MESSAGE_BYTES, MAX_ROLLBACK_BYTES } from '../../../src/limits.ts'
import { boundPorts } from '../../../src/worker/binding/bound-ports.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { Api, type Json, newKey } from '../../harness/api.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { call, putOp, txn } from '../../harness/requests.ts'
import { enableAuth, logIn } from '../../harness/users.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { Deployment, LOCAL_ORIGIN } from '../deployment.ts'
import { testContext } from '../scope.ts'

useCheapHashing()

const [PUT, HISTORY, ROLLBACK] = ['/v3/kv/put', '/v3/history', '/v3/rollback']
const span = (key: string, end: string) => ({ key: b64(key), range_end: b64(end) })
const K = span('k', 'l')

function deploy(config: () => Config = () => ({})) {
  const d = new Deployment({}, LOCAL_ORIGIN, new Cluster({ config }))
  const api = new Api((path, init) => d.fetch(path, init))
  const put = (key: string, value = 'v', more = {}) =>
    api.ok(PUT, { key: b64(key), value: b64(value), ...more })
  const history = async (at = api) => ((await at.ok(HISTORY, K)).revisions ?? []) as Json[]
  const reason = async (path: string, body: object, token?: string) =>
    (await d.post(path, body, token ? { authorization: token } : {})).headers.get('quorate-reason')
  return { d, api, put, history, reason }
}

test('every member reports the same time, message and cause, also after a restart', async () => {
  const { d, api, put, history } = deploy()
  const start = d.cluster.leader.incarnation?.ports.clock.now() ?? 0
  await put('k1', 'v', { quorate_message: 'f\u00fcr alle' })
  for (const ID of ['1', '2']) {
    await api.ok('/v3/lease/grant', { ID, TTL: '5' })
    await put(`k-lease${ID}`, 'v', { lease: ID })
  }
  await api.ok('/v3/lease/revoke', { ID: '1' })
  d.cluster.run(20_000)
  await api.ok('/v3/kv/deleterange', { ...K, quorate_message: 'clean up' })
  await api.ok(ROLLBACK, { ...K, revision: '2', message: 'undo' })
  const revisions = await history()
  expect(revisions.map((r) => [r.cause, r.message, r.restored_revision])).toEqual([
    ['ROLLBACK', 'undo', '2'],
    [undefined, 'clean up', undefined],
    ['LEASE_EXPIRED', undefined, undefined],
    ['LEASE_REVOKED', undefined, undefined],
    [undefined, undefined, undefined],
    [undefined, undefined, undefined],
    [undefined, 'f\u00fcr alle', undefined],
  ])
  const phases = revisions.map(({ time }) => Math.floor((Number(time) - start) / 5000))
  expect(phases).toEqual([4, 4, 1, 0, 0, 0, 0])
  for (const member of d.cluster.members) member.restart()
  for (const n of [1, 2, 3]) expect(await history(api.member(n))).toEqual(revisions)
})

test('a lease expiry has the current time, also after the cluster has slept', async () => {
  const { d, api, put, history } = deploy()
  await put('k')
  d.cluster.run(8000)
  await api.ok('/v3/lease/grant', { ID: '1', TTL: '2' })
  await put('k', 'v', { lease: '1' })
  d.cluster.run(5000)
  const [expiry, write] = await history()
  expect(expiry?.cause).toBe('LEASE_EXPIRED')
  expect(Math.round((Number(expiry?.time) - Number(write?.time)) / 1000)).toBe(2)
})

test('a retried rollback is applied once, even after a later write and a compaction', async () => {
  const { d, api, put } = deploy()
  await put('k1')
  await put('k2')
  const key = newKey()
  const send = async () => (await api.post(ROLLBACK, { ...K, revision: '2' }, undefined, key)).body
  const first = await send()
  expect(first).toMatchObject({ header: { revision: '4' }, changed: true })
  await put('k3')
  await api.ok('/v3/kv/compaction', { revision: '5', physical: true })
  expect(await send()).toMatchObject({ header: { revision: '4' }, changed: true })
  expect(await d.keys('')).toEqual(['k1', 'k3'])
})

test('a rollback, its dry run and its retry list the leased keys that it skips', async () => {
  const { d, api, put } = deploy()
  await api.ok('/v3/lease/grant', { ID: '1', TTL: '600' })
  await put('k1')
  await put('k2', 'v', { lease: '1' })
  const [request, key] = [{ ...K, revision: '1' }, newKey()]
  const send = async () => (await api.post(ROLLBACK, request, undefined, key)).body
  const expected = { changed: true, skipped: [b64('k2')] }
  expect(await api.ok(ROLLBACK, { ...request, dry_run: true })).toMatchObject(expected)
  expect(await send()).toMatchObject(expected)
  expect(await d.keys('')).toEqual(['k2'])
  await put('k3', 'v', { lease: '1' })
  expect(await send()).toMatchObject(expected)
})

test('a rollback covers the writes that are committed while it is in flight', () => {
  const { cluster } = deploy().d
  const { leader, follower } = cluster
  leader.put('k1', 'old')
  const revision = leader.put('k2', 'old')
  cluster.until(() => follower.revision === revision)
  follower.partition()
  const request = { key: bytes('k'), rangeEnd: bytes('l'), revision }
  const rollback = follower.send(call(Method.ROLLBACK, etcd.RollbackRequest, request))
  leader.del('k1')
  const last = leader.put('k3', 'new')
  follower.heal()
  cluster.until(() => rollback.response !== undefined)
  expect(follower.revision).toBe(last + 1)
  expect(follower.keys('k', 'l')).toEqual(['k1', 'k2'])
})

test('a rollback of thousands of keys is one revision on every member', async () => {
  const { d, api } = deploy()
  const { leader, members } = d.cluster
  for (let n = 0; n < 20; n++)
    leader.call(txn(Array.from({ length: 128 }, (_, i) => putOp(`k${n}/${i}`))))
  const { revision } = leader
  leader.del('k', { rangeEnd: 'l' })
  await api.ok(ROLLBACK, { ...K, revision })
  for (const member of members)
    expect([member.keys('k', 'l').length, member.revision]).toEqual([20 * 128, revision + 2])
})

test.each([
  ['revisionRequired', {}],
  ['revisionRequired', { revision: '-1' }],
  ['emptyKey', { key: '', revision: '4' }],
  ['compacted', { revision: '2' }],
  ['futureRevision', { revision: '6' }],
  ['rollbackConflict', { revision: '3', if_unchanged_since: '3' }],
])('a rollback and its dry run fail with %s for %j', async (expected, fields) => {
  const { d, api, put, reason } = deploy()
  for (const value of ['1', '2', '3', '4']) await put('k1', value)
  await api.ok('/v3/kv/compaction', { revision: '3' })
  for (const dry_run of [true, false])
    expect(await reason(ROLLBACK, { ...K, ...fields, dry_run })).toBe(expected)
  expect(d.cluster.leader.revision).toBe(5)
})

test('a rollback is subject to alarms and the write rate limit', async () => {
  const { api, reason } = deploy(() => ({ maxWritesPerSecond: 1 }))
  const rollback = () => reason(ROLLBACK, { ...K, revision: '1' })
  await api.ok('/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm: 'NOSPACE' })
  expect(await rollback()).toBe('noSpace')
  await api.ok('/v3/maintenance/alarm', { action: 'DEACTIVATE', memberID: '1', alarm: 'NOSPACE' })
  expect([await rollback(), await rollback()]).toContain('writeRateLimited')
})

describe('the quota', () => {
  const quotaBytes = 8 * MAX_ROLLBACK_BYTES
  /** Returns a function that builds rollbacks, each of which rewrites a large value. */
  function fill() {
    const { d, api } = deploy(() => ({ quotaBytes }))
    const { cluster } = d
    const revisions = ['a', 'b'].map((c) => cluster.leader.put('k', c.repeat(1_000_000)))
    const rollback = (i: number) =>
      call(Method.ROLLBACK, etcd.RollbackRequest, { key: bytes('k'), revision: revisions[i % 2] })
    const size = () => cluster.leader.incarnation?.ports.sql.size
    return { cluster, api, rollback, size }
  }

  test('rejects a rollback that may not fit', async () => {
    const { cluster, api, rollback } = fill()
    for (let i = 0; i < 20 && !cluster.leader.tryCall(rollback(i))?.code; i++) cluster.run(1000)
    expect(cluster.leader.tryCall(rollback(0))?.reason).toBe('noSpace')
    const { dbSizeInUse } = await api.ok('/v3/maintenance/status')
    expect(Number(dbSizeInUse)).toBeLessThan(quotaBytes)
  })

  test('is not exceeded much by concurrent rollbacks', () => {
    const { cluster, rollback, size } = fill()
    const calls = Array.from({ length: 60 }, (_, i) => cluster.leader.send(rollback(i)))
    cluster.until(() => calls.every(({ response }) => response !== undefined))
    expect(size()).toBeLessThan(3 * quotaBytes)
  })
})

test('the edge rejects invalid messages', async () => {
  const { put, reason } = deploy()
  const longest = '\u00fc'.repeat(MAX_REVISION_MESSAGE_BYTES / 2)
  await put('k', 'v', { quorate_message: longest })
  const [tooLong, nested] = [`${longest}x`, { request_put: { key: K.key, quorate_message: 'm' } }]
  const requests: [string, object][] = [
    [PUT, { key: K.key, quorate_message: tooLong }],
    ['/v3/kv/deleterange', { ...K, quorate_message: tooLong }],
    ['/v3/kv/txn', { quorate_message: tooLong }],
    ['/v3/kv/txn', { failure: [{ request_txn: { success: [nested] } }] }],
    [ROLLBACK, { ...K, revision: '1', message: tooLong }],
  ]
  for (const [path, body] of requests) expect(await reason(path, body)).toBe('invalidMessage')
  const { body } = call(Method.PUT, etcd.PutRequest, { key: bytes('k'), quorateMessage: 'm' })
  const notUtf8 = Uint8Array.from(body ?? []).with(-1, 0xff)
  expect(() => checkPut(notUtf8)).toThrow(expect.objectContaining({ reason: 'invalidMessage' }))
})

describe('with auth enabled', () => {
  const { d, api, reason } = deploy()
  let [root, alice] = ['', '']
  beforeAll(async () => {
    await enableAuth(api)
    root = await logIn(api, 'root')
    alice = await logIn(api, 'alice')
  })

  test('history needs read permission, and a rollback also needs write permission', async () => {
    const outcomes = []
    for (const range of [span('a', 'b'), span('c', 'd'), span('w', 'x'), span('a', 'd')])
      outcomes.push([
        await reason(HISTORY, range, alice),
        await reason(ROLLBACK, { ...range, revision: '1', dry_run: true }, alice),
        await reason(ROLLBACK, { ...range, revision: '1' }, alice),
      ])
    const denied = 'permissionDenied'
    expect(outcomes).toEqual([
      [null, null, null],
      [null, denied, denied],
      [denied, denied, denied],
      [denied, denied, denied],
    ])
    expect(await reason(HISTORY, span('a', 'b'))).toBe('userEmpty')
  })

  test('history names the user, and shows only what touched the range', async () => {
    const puts = ['a1', 'secret'].map((key) => ({ request_put: { key: b64(key) } }))
    await api.ok('/v3/kv/txn', { success: puts, quorate_message: 'both' }, root)
    await api.ok(PUT, { key: b64('secret'), quorate_message: 'hidden' }, root)
    await api.ok('/v3/lease/grant', { ID: '1', TTL: '2' }, alice)
    await api.ok(PUT, { key: b64('a2'), lease: '1' }, alice)
    d.cluster.run(10_000)
    const revisions = (await api.ok(HISTORY, span('a', 'b'), alice)).revisions as Json[]
    expect(revisions.map((r) => [r.user, r.message, (r.events as Json[]).length])).toEqual([
      [undefined, undefined, 1],
      ['alice', undefined, 1],
      ['root', 'both', 1],
    ])
  })
})

test.each([
  [Method.HISTORY, etcd.HistoryRequest],
  [Method.ROLLBACK, etcd.RollbackRequest],
])('a binding can call method %d only within its prefix', async (method, type) => {
  const { d } = deploy()
  const target = { cluster: 'default', member: null }
  const restrictions = {
    target,
    verified: null,
    authRequired: false,
    prefix: bytes('k'),
    readOnly: false,
  }
  const client = boundPorts(d.ports, restrictions).client(target, testContext(d.ports))
  const send = (key: string, end: string) => {
    const request = { key: bytes(key), rangeEnd: bytes(end), revision: 1, dryRun: true }
    return client.call({
      method,
      body: type.encode(request).finish(),
      timeoutMs: 5000,
      minRevision: 0,
    })
  }
  expect((await send('k', 'l')).code).toBeFalsy()
  for (const [key, end] of [
    ['j', ''],
    ['k', 'm'],
    ['k', '\0'],
  ] as const)
    await expect(send(key, end)).rejects.toMatchObject({ reason: 'forbidden' })
})
