/** How a cluster enforces and serves the schemas of prefixes. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { FairRateLimit } from '../../../src/base/fair-rate-limit.ts'
import {
  MAX_LISTED_SCHEMAS,
  MAX_SCHEMA_PREFIX_BYTES,
  SCHEMA_STEPS_PER_SECOND,
} from '../../../src/limits.ts'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { Cluster } from '../../harness/cluster.ts'
import '../../harness/digest.ts'
import { b64, unb64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { manyPuts, put } from '../../harness/requests.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { authDeployment, Deployment, type Json, uniqueName, withToken } from '../deployment.ts'

useJumpingClock()
useCheapHashing()

const discount = { type: 'integer', maximum: 100 }
const SCHEMA = JSON.stringify({ properties: { discount, sale: { type: 'boolean' } } })
const SHOP = `${SCHEMA_KEY_PREFIX}shop/`
const INVALID = { code: 3, reason: 'invalidValue' }
const kv = (key: string, value: string) => ({ key: b64(key), value: b64(value) })

async function withSchema(d = Deployment.single()): Promise<Deployment> {
  await d.ok('/v3/kv/put', kv(SHOP, SCHEMA))
  return d
}

test('an invalid put is rejected, and changes nothing', async () => {
  const d = await withSchema()
  const { log, store } = d.cluster.m1.liveEngine
  const before = [log.lastIndex(), store.revision]
  const response = await d.post('/v3/kv/put', kv('shop/discount', '150'))
  expect([response.status, await response.json()]).toMatchObject([
    400,
    {
      message:
        'quorate: invalid value for "shop/discount": expected an integer of at most 100, received 150',
    },
  ])
  expect([log.lastIndex(), store.revision]).toEqual(before)
  await d.ok('/v3/kv/put', kv('shop/discount', '15'))
  await d.ok('/v3/kv/put', { key: b64('shop/discount'), ignore_value: true })
  await d.ok('/v3/kv/deleterange', { key: b64('shop/discount') })
})

test('only the direct children of the prefix are checked, and others cost no read', async () => {
  const { m1 } = (await withSchema()).cluster
  m1.put('warm')
  const read = vi.spyOn(m1.liveEngine.store, 'read')
  for (const key of ['shop', 'shop/a/b', 'shoq/discount', 'a/shop/discount']) m1.put(key, 'x')
  expect(read).not.toHaveBeenCalled()
})

test.each(['success', 'failure'])(
  'a transaction is checked in its %s branch, at any depth',
  async (branch) => {
    const d = await withSchema()
    const nested = { request_txn: { [branch]: [{ request_put: kv('shop/sale', 'yes') }] } }
    const txn = { [branch]: [{ request_put: kv('other', '') }, nested] }
    expect(await d.errorMessage('/v3/kv/txn', txn)).toMatch(/invalid value for "shop\/sale"/)
    expect(d.cluster.m1.has('other')).toBe(false)
  },
)

test('a rollback and its dry run are checked by the values that they would restore', async () => {
  const d = Deployment.single()
  const { m1 } = d.cluster
  const [invalid, valid] = [m1.put('shop/discount', '150'), m1.put('shop/discount', '1')]
  m1.put('shop/discount', '2')
  await withSchema(d)
  const range = { key: b64('shop/'), range_end: b64('shop0') }
  for (const dry_run of [true, false])
    expect(await d.errorMessage('/v3/rollback', { ...range, revision: invalid, dry_run })).toMatch(
      /received 150$/,
    )
  await d.ok('/v3/rollback', { ...range, revision: valid })
  expect(m1.get('shop/discount')).toBe('1')
})

test.each([
  [undefined, ''],
  [false, expect.stringContaining('no such field')],
])('a rollback restores a retired field, unless others are %s', async (others, error) => {
  const d = Deployment.single()
  const revision = d.cluster.m1.put('shop/retired', '1')
  await d.ok('/v3/kv/deleterange', { key: b64('shop/retired') })
  d.cluster.m1.put(SHOP, JSON.stringify({ properties: { discount }, additionalProperties: others }))
  expect(await d.errorMessage('/v3/rollback', { key: b64('shop/retired'), revision })).toEqual(
    error,
  )
})

test('a schema takes effect however it is written, and ends when it is deleted', async () => {
  const d = Deployment.single()
  const { m1 } = d.cluster
  const isEnforced = () => m1.tryCall(put('shop/sale', 'x'))?.reason === 'invalidValue'
  expect(isEnforced()).toBe(false)
  await d.ok('/v3/kv/txn', { success: [{ request_put: kv(SHOP, SCHEMA) }] })
  const { revision } = m1
  expect(isEnforced()).toBe(true)
  m1.del(SHOP)
  expect(isEnforced()).toBe(false)
  await d.ok('/v3/rollback', { key: b64(SHOP), revision })
  expect(isEnforced()).toBe(true)
  m1.evict()
  expect(isEnforced()).toBe(true)
})

test.each([
  [SHOP, '{"type":', /it is not JSON$/],
  [`${SCHEMA_KEY_PREFIX}shop`, SCHEMA, /must be empty or end with/],
  [`${SCHEMA_KEY_PREFIX}${'a'.repeat(MAX_SCHEMA_PREFIX_BYTES)}/`, SCHEMA, /longer than/],
])('rejects a schema at %s', (key, value, message) => {
  expect(Cluster.single().m1.tryCall(put(key, value))).toMatchObject({
    reason: 'invalidSchema',
    message: expect.stringMatching(message),
  })
})

test('a schema has no lease', async () => {
  const d = Deployment.single()
  const { ID } = await d.ok('/v3/lease/grant', { TTL: 60 })
  expect(await d.errorMessage('/v3/kv/put', { ...kv(SHOP, SCHEMA), lease: ID })).toMatch(/lease$/)
})

test('schemas are still enforced if there are too many to list', { tags: 'slow' }, async () => {
  const d = Deployment.single()
  const { m1 } = d.cluster
  for (let n = 0; n <= MAX_LISTED_SCHEMAS / 100; n++)
    await d.ok('/v3/kv/txn', {
      success: Array.from({ length: 100 }, (_, i) => ({
        request_put: kv(`${SCHEMA_KEY_PREFIX}a${n}.${i}/`, SCHEMA),
      })),
    })
  await withSchema(d)
  expect(m1.tryCall(put('shop/sale', 'x'))).toMatchObject(INVALID)
  m1.put('other/sale', 'x')
  expect(await d.ok('/v3/schema', { prefix: b64('shop/') })).toMatchObject({
    more: true,
    schema: b64(SCHEMA),
  })
  for (let i = 0; i < 200; i++) m1.del(`${SCHEMA_KEY_PREFIX}a${i % 2}.${i >> 1}/`)
  d.cluster.run(1000)
  expect((await d.ok('/v3/schema', { prefix: b64('s') })).prefixes).toEqual([b64('shop/')])
})

test('a user whose writes are slow to check is limited, and others are not', () => {
  const { m1 } = Cluster.single()
  m1.put(SHOP, JSON.stringify({ additionalProperties: { items: { type: 'integer' } } }))
  const slow = {
    ...put('shop/a', JSON.stringify(Array(SCHEMA_STEPS_PER_SECOND / 24).fill(0))),
    accountName: 'slow',
  }
  const reasons = Array.from({ length: 5 }, () => m1.tryCall(slow)?.reason)
  expect(reasons).toEqual([undefined, undefined, undefined, undefined, 'tooManyRequests'])
  m1.call({ ...put('shop/a', '[]'), accountName: 'other' })
  m1.call({ ...put('elsewhere', '[]'), accountName: 'slow' })
})

test('a user who keeps fetching a large schema is limited', { tags: 'slow' }, async () => {
  const d = Deployment.single()
  d.cluster.m1.put(SHOP, JSON.stringify({ properties: {}, description: 'x'.repeat(100_000) }))
  const statuses = new Set<number>()
  for (let i = 0; i < 200; i++)
    statuses.add((await d.post('/v3/schema', { prefix: b64('shop/') })).status)
  expect([...statuses]).toEqual([200, 503])
})

test('changing a schema does not make the member list all schemas again', async () => {
  const { m1 } = (await withSchema()).cluster
  m1.put('warm')
  const read = vi.spyOn(m1.liveEngine.store, 'read')
  m1.put(`${SCHEMA_KEY_PREFIX}blog/`, SCHEMA)
  m1.del(SHOP)
  m1.put('shop/sale', 'x')
  expect(read).not.toHaveBeenCalled()
  expect(m1.tryCall(put('blog/sale', 'x'))).toMatchObject(INVALID)
})

test('a write that has no steps left to load a schema is rejected', async () => {
  const d = Deployment.single()
  const large = JSON.stringify({ properties: {}, examples: Array(50_000).fill(0) })
  d.cluster.m1.put(SHOP, large)
  d.cluster.m1.put(`${SCHEMA_KEY_PREFIX}blog/`, '{"additionalProperties":true}')
  const puts = [kv('blog/a', JSON.stringify(Array(90_000).fill(0))), kv('shop/sale', 'x')]
  const success = puts.map((request_put) => ({ request_put }))
  expect(await d.errorMessage('/v3/kv/txn', { success })).toMatch(/"shop\/sale": .* too large/)
})

test('a user without the permission spends no steps, even in a retry', async () => {
  const { d, root } = await authDeployment()
  const name = uniqueName()
  await d.ok('/v3/kv/put', kv(SHOP, SCHEMA), withToken(root))
  await d.ok('/v3/auth/user/add', { name, password: 'pw' }, withToken(root))
  const token = await d.login(name, 'pw')
  const take = vi.spyOn(FairRateLimit.prototype, 'take')
  onTestFinished(() => take.mockRestore())
  for (const prefix of ['', 'shop/'])
    await d.ok('/v3/schema', { prefix: b64(prefix) }, withToken(token))
  for (const retry of [false, true])
    expect(d.cluster.m1.tryCall({ ...put('shop/sale', 'x'), token, retry })?.reason).toBe(
      'permissionDenied',
    )
  expect(take).not.toHaveBeenCalled()
})

describe('on several members', () => {
  test('a member catches up before it rejects', () => {
    const cluster = new Cluster()
    const { m1, m3 } = cluster
    m1.put(SHOP, SCHEMA)
    cluster.sleep()
    m3.partition()
    m1.put(SHOP, JSON.stringify({ properties: { banner: true } }))
    cluster.sleep()
    m3.heal()
    m3.put('shop/banner', '""')
  })

  test.each(['put', 'rollback'])(
    'the retry of a %s that was applied is not rejected',
    async (kind) => {
      const d = new Deployment()
      const { m1 } = d.cluster
      const revision = m1.put('shop/discount', '150')
      m1.put('shop/discount', '1')
      const headers = { 'quorate-request-id': 'a'.repeat(32) }
      const send = () =>
        kind === 'put'
          ? d.ok('/v3/kv/put', kv('shop/discount', '150'), headers)
          : d.ok('/v3/rollback', { key: b64('shop/discount'), revision }, headers)
      const first = await send()
      m1.put('shop/discount', '2')
      await withSchema(d)
      expect((await send()).header).toMatchObject({ revision: (first.header as Json).revision })
    },
  )

  test('a member enforces a schema that it received in a snapshot', { tags: 'slow' }, () => {
    const cluster = new Cluster({
      config: { log: { tailRows: 2, tailBytes: 1000, rowBytes: 1000 } },
    })
    const { m1, m3 } = cluster
    m3.put('warm')
    m3.partition()
    m1.put(SHOP, SCHEMA)
    for (let n = 0; n < 60; n++) m1.call(manyPuts(100, (i) => `k${n}/${i}`))
    cluster.run(5000)
    const restored = vi.spyOn(m3.liveEngine.flags, 'restore')
    m3.heal()
    m3.get('warm')
    expect(restored).toHaveBeenCalled()
    expect(m3.tryCall(put('shop/sale', 'x'))).toMatchObject(INVALID)
  })

  test('a schema survives a backup and a restore', { tags: 'slow' }, async () => {
    const d = await withSchema(new Deployment())
    const body = await (await d.fetch('/snapshot')).arrayBuffer()
    const path = `/clusters/${uniqueName()}`
    await d.fetch(`${path}/restore`, { method: 'POST', body })
    expect(await d.errorMessage(`${path}/v3/kv/put`, kv('shop/sale', 'x'))).toMatch(/invalid value/)
  })
})

test('users see the schemas of the fields that they may read, and need a permission to change one', async () => {
  const { d, root } = await authDeployment()
  const asRoot = (path: string, body: object) => d.ok(`/v3/${path}`, body, withToken(root))
  for (const prefix of ['shop/', 'secret/'])
    await asRoot('kv/put', kv(SCHEMA_KEY_PREFIX + prefix, SCHEMA))
  const userWith = async (permType: string, key: string, rangeEnd = '') => {
    const name = uniqueName()
    await asRoot('auth/user/add', { name, password: 'pw' })
    await asRoot('auth/role/add', { name })
    await asRoot('auth/user/grant', { user: name, role: name })
    await asRoot('auth/role/grant', {
      name,
      perm: { permType, key: b64(key), range_end: b64(rangeEnd) },
    })
    return withToken(await d.login(name, 'pw'))
  }
  const visibleTo = async (headers: Record<string, string>) => {
    const { prefixes = [] } = await d.ok('/v3/schema', {}, headers)
    const { schema } = await d.ok('/v3/schema', { prefix: b64('shop/') }, headers)
    const fields = schema ? Object.keys(JSON.parse(unb64(String(schema))).properties) : []
    return [(prefixes as string[]).map(unb64), fields]
  }
  expect(await visibleTo(withToken(root))).toEqual([
    ['secret/', 'shop/'],
    ['discount', 'sale'],
  ])
  const editor = await userWith('READWRITE', 'shop/', 'shop0')
  expect(await visibleTo(editor)).toEqual([['shop/'], ['discount', 'sale']])
  expect((await d.post('/v3/kv/put', kv(SHOP, SCHEMA), editor)).status).toBe(403)
  expect((await d.post('/v3/kv/put', kv('secret/sale', 'x'), editor)).status).toBe(403)
  expect(await visibleTo(await userWith('READ', 'shop/sale'))).toEqual([['shop/'], ['sale']])
  const ci = await userWith('WRITE', SHOP)
  expect(await visibleTo(ci)).toEqual([[], []])
  await d.ok('/v3/kv/put', kv(SHOP, SCHEMA), ci)
})
