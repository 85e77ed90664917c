/** Increments, from the HTTP API to the store. test/mvcc/model.test.ts combines them. */
import { expect, test } from 'vitest'
import { concat } from '../../../src/base/bytes.ts'
import { encode } from '../../../src/etcd/codec.ts'
import { decodeTxn } from '../../../src/etcd/requests.ts'
import { MAX_LEASE_TTL, MAX_TXN_OPS } from '../../../src/limits.ts'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { b64 } from '../../harness/encoding.ts'
import { times } from '../../harness/expensive-calls.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json } from '../deployment.ts'

useJumpingClock()

const key = b64('n')
const [MIN, MAX] = [`${-(2n ** 63n)}`, `${2n ** 63n - 1n}`]
const op = (fields: object = {}) => ({ quorate_increment: { key, by: 1, ...fields } })
const OTHER = { request_put: { key: b64('other') } }
const ID = { 'quorate-request-id': '1'.repeat(32) }

/** Returns the result, or the reason of the error. */
async function increment(d: Deployment, fields: object = {}, headers = {}): Promise<unknown> {
  const response = await d.post('/v3/kv/increment', op(fields).quorate_increment, headers)
  return response.headers.get('quorate-reason') ?? ((await response.json()) as Json).value ?? '0'
}

async function txn(d: Deployment, success: object[], failure: object[] = []): Promise<string> {
  return (await d.post('/v3/kv/txn', { success, failure })).headers.get('quorate-reason') ?? 'ok'
}

test('stores and returns the sum, also if it only moves toward the bounds', async () => {
  const d = Deployment.single()
  for (const [fields, sum] of [
    [{ by: 5, max: 5 }, '5'],
    [{ by: -1, max: 2 }, '4'],
    [{ by: 0, min: 1, max: 2 }, '4'],
    [{ by: 1, min: 10 }, '5'],
    [{ by: -5, min: 0 }, '0'],
    [{ by: MIN }, MIN],
    [{ by: MAX }, '-1'],
    [{ by: undefined }, '0'],
  ] as const)
    expect([await increment(d, fields), d.cluster.m1.get('n')]).toEqual([sum, sum])
})

test('a rejected increment leaves its whole transaction without effect', async () => {
  const d = Deployment.single()
  const texts = ['', ' 1', '1\n', '+1', '01', '-0', '1.0', '0x1', `${2n ** 63n}`, '1'.repeat(1e5)]
  for (const [value, fields, reason] of [
    ['0', { max: 0 }, 'counterOutOfBounds'],
    ['0', { by: -1, min: 0 }, 'counterOutOfBounds'],
    [MAX, {}, 'counterOverflow'],
    [MIN, { by: -1 }, 'counterOverflow'],
    ...texts.map((text) => [text, {}, 'notAnInteger'] as const),
    ['0', { min: 2, max: 1 }, 'invalidArgument'],
    ['0', { ttl: -1 }, 'invalidArgument'],
    ['0', { ttl: MAX_LEASE_TTL + 1 }, 'leaseTTLTooLarge'],
    ['0', { key: '' }, 'emptyKey'],
    ['0', OTHER.request_put, 'duplicateKey'],
  ] as const) {
    const revision = d.cluster.m1.put('n', value)
    expect(await txn(d, [OTHER, op({ key: b64('new'), ttl: 9 }), op(fields)])).toBe(reason)
    const { store } = d.cluster.m1.liveEngine
    expect([store.revision, store.leases(null, 1)]).toEqual([revision, []])
  }
})

test('starts from 0 after an unbounded delete in the same transaction', async () => {
  const d = Deployment.single()
  d.cluster.m1.put('n', 'text')
  expect(await txn(d, [{ request_delete_range: { key, range_end: b64('\0') } }, op()])).toBe('ok')
  expect(d.cluster.m1.get('n')).toBe('1')
})

test('each key expires one TTL after its creation, even if the cluster sleeps', async () => {
  const d = Deployment.single()
  const { cluster } = d
  cluster.disableLateAlarms()
  await increment(d, { key: b64('kept') })
  await txn(d, [op({ ttl: 60 }), op({ key: b64('later'), ttl: 600 })])
  cluster.run(50_000)
  await txn(d, [op({ ttl: 60 }), op({ key: b64('kept'), ttl: 1 })])
  expect(cluster.m1.get('n')).toBe('2')
  cluster.run(15_000)
  expect(cluster.m1.keys('a', 'z')).toEqual(['kept', 'later'])
})

test('a transaction can grant a limited number of leases', async () => {
  const d = Deployment.single()
  const ops = times(MAX_TXN_OPS, (i) => op({ key: b64(`n${i}`), ttl: 60 }))
  expect(await txn(d, ops, [op({ ttl: 60 })])).toBe('tooManyOps')
  expect(await txn(d, ops, [op()])).toBe('ok')
})

test('a retry returns the first result, and never counts twice', async () => {
  const d = Deployment.single()
  const [first, rejected] = [{ ttl: 3600 }, { max: 1 }]
  for (const stored of ['1', '-5']) {
    expect(await increment(d, first, ID)).toBe('1')
    expect(await increment(d, rejected, ID)).toBe('counterOutOfBounds')
    expect(d.cluster.m1.get('n')).toBe(stored)
    d.cluster.m1.put('n', '-5')
    d.cluster.evict()
  }
  d.cluster.m1.compact(d.cluster.m1.put('other'), { physical: true })
  expect([await increment(d, first, ID), d.cluster.m1.get('n')]).toEqual(['timeout', '-5'])
})

test('is rejected under a schema, and on the key of one, without a log entry', async () => {
  const d = Deployment.single()
  d.cluster.m1.put(`${SCHEMA_KEY_PREFIX}shop/`, '{"properties":{"n":{"type":"integer"}}}')
  const { log } = d.cluster.m1.liveEngine
  const last = log.lastIndex()
  expect(await txn(d, [OTHER], [op({ key: b64('shop/n') })])).toBe('invalidValue')
  expect(await increment(d, { key: b64(`${SCHEMA_KEY_PREFIX}new/`) })).toBe('invalidSchema')
  expect(log.lastIndex()).toBe(last)
})

test('is rejected while the NOSPACE alarm is active', async () => {
  const d = Deployment.single()
  await d.ok('/v3/maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: 1 })
  expect(await increment(d)).toBe('noSpace')
})

test("an operation that is both an increment and one of etcd's decodes as etcd's", () => {
  const range = encode('RequestOp', { requestRange: {} })
  const both = concat([range, encode('RequestOp', { quorateIncrement: { by: 1 } })])
  const { success } = decodeTxn(concat([Uint8Array.of(0x12, both.length), both]))
  expect(success).toMatchObject([{ kind: 'range' }])
})
