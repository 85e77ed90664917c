/** The life of a rollout on real members. test/rollout has the tests of the verdict. */
import { describe, expect, test } from 'vitest'
import { encode } from '../../../src/etcd/codec.ts'
import {
  MAX_REJECTIONS,
  MAX_REPORTS_PER_SECOND,
  MAX_ROLLOUT_BYTES,
  MAX_ROLLOUT_FIELDS,
  MAX_ROLLOUT_MS,
  MAX_ROLLOUT_STAGES,
  MAX_ROLLOUTS,
  MAX_ROLLOUTS_PER_USER,
} from '../../../src/limits.ts'
import { internalWrite, type PendingWrite } from '../../../src/member/proposal/pending-writes.ts'
import { decodeWrite } from '../../../src/member/storage/log-entry.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { fetchViaBinding } from '../../../src/worker/binding-http.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { del, Method } from '../../harness/requests.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, withToken } from '../deployment.ts'

useJumpingClock()

const prefix = b64('shop/')
const SHOP = { key: prefix, range_end: b64('shop0') }
const RESULT = '_quorate/rollouts/shop/'
const PUSHES = b64('_quorate/pushes/shop/')
const ALL = { key: 'AA==', range_end: 'AA==' }
const key = (field: string) => b64(`shop/${field}`)
const change = (field: string, value = 'true') => ({ field, value: b64(value) })
const SALE = { prefix, changes: [change('sale')], stages: [50], bake_seconds: 20, min_users: 5 }
const text = (base64: unknown) => Buffer.from(String(base64 ?? ''), 'base64').toString()
const revisionOf = (response: Json) => Number((response.header as Json).revision)

/** The calls of one user. `base` can name a member. */
function clientOf(d: Deployment, token?: string, base = '') {
  const headers = token === undefined ? {} : withToken(token)
  const ok = (path: string, body: object) => d.ok(`${base}/v3/${path}`, body, headers)
  const refresh = (range = SHOP) =>
    ok('kv/range', { ...range, serializable: true, quorate_cache: {} })
  const trial = async (range = SHOP) =>
    ((await refresh(range)).quorate_cache as Json).trial as Json | undefined
  return {
    ok,
    trial,
    /** Returns the reason of the call's error, or 'ok'. */
    async reason(path: string, body: object): Promise<string> {
      const response = await d.post(`${base}/v3/${path}`, body, headers)
      return response.ok ? 'ok' : String(response.headers.get('quorate-reason'))
    },
    start: async (more: object = {}) => (await ok('rollout/start', { ...SALE, ...more })).id,
    rollout: async () => ((await ok('rollout/get', { prefix })).rollout ?? {}) as Json,
    async values() {
      const kvs = ((await ok('kv/range', SHOP)).kvs ?? []) as Json[]
      const pairs = kvs.map((kv) => [text(kv.key).slice(5), text(kv.value)] as const)
      return Object.fromEntries(pairs)
    },
    history: async () => (await ok('history', SHOP)).revisions as Json[],
    /** Each second, two users of each group send a request, until `isDone` or the rollout's end. */
    async serve(outcome: string, isDone: (trial: Json) => boolean = () => false): Promise<void> {
      for (let second = 0; second < 300; second++) {
        const current = await trial()
        if (current === undefined || isDone(current)) return
        for (let n = 0; n < (current.percent ? 4 : 2); n++) {
          const user = 4 * Math.floor(d.cluster.now / 1000) + n
          const report = {
            prefix,
            id: current.id,
            step: current.step,
            user: user % 2 ** 32,
            trial: n >= 2,
          }
          await ok('rollout/observe', report)
          const end = { outcome: n >= 2 ? outcome : 'OK', fields_read: 0xffff, duration_ms: 20 }
          await ok('rollout/observe', { ...report, ...end })
        }
        d.cluster.run(1000)
      }
      throw new Error('the rollout has not ended')
    },
  }
}

function single() {
  const d = Deployment.single()
  return { d, q: clientOf(d) }
}

/** Returns a deployment with auth, and a function that adds a user with some permissions. */
async function withUsers(d = Deployment.single()) {
  await d.ok('/v3/auth/user/add', { name: 'root', password: 'rootpw' })
  await d.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
  await d.ok('/v3/auth/enable')
  const root = clientOf(d, await d.login('root', 'rootpw'))
  const user = async (name: string, ...perms: object[]) => {
    await root.ok('auth/user/add', { name, password: 'password' })
    await root.ok('auth/role/add', { name })
    for (const perm of perms) await root.ok('auth/role/grant', { name, perm })
    await root.ok('auth/user/grant', { user: name, role: name })
    return clientOf(d, await d.login(name, 'password'))
  }
  return { d, root, user }
}

const EDIT_SHOP = { permType: 'READWRITE', ...SHOP }
const isInTrial = (trial: Json) => trial.percent === 50

describe('the cluster decides', () => {
  test('a harmless change is promoted as one revision, with its companion', async () => {
    const { q } = single()
    await q.ok('kv/put', { key: key('old'), value: b64('1') })
    const changes = [change('sale'), change('old', '')]
    await q.start({ changes, message: 'Winter', companion: { key: PUSHES, value: b64('1') } })
    await q.serve('OK')
    expect(await q.values()).toEqual({ sale: 'true' })
    const [last, ...earlier] = await q.history()
    expect(earlier).toHaveLength(1)
    expect(last?.message).toMatch(/^Rollout promoted: Winter\. /)
    expect(await q.rollout()).toMatchObject({
      state: 'PROMOTED',
      revision: last?.revision,
      summary: 'sale=true, old reset',
      trial: { latency_ms: expect.any(Number) },
    })
    const { kvs } = await q.ok('kv/range', { key: PUSHES })
    expect(kvs).toMatchObject([{ mod_revision: last?.revision }])
  })

  test('a harmful change is aborted, with its figures', async () => {
    const { q } = single()
    await q.start()
    await q.serve('ERROR')
    expect(await q.values()).toEqual({})
    expect(await q.rollout()).toMatchObject({ state: 'ABORTED', trial: { error_ppm: 1_000_000 } })
  })

  test('the layout of a result is fixed, because members of two releases must agree', async () => {
    const { d, q } = single()
    await q.start()
    await q.serve('ERROR')
    const group = '{"users":0,"errorPpm":0,"clientErrorPpm":0,"redirectPpm":0,"latencyMs":0}'
    const result = d.cluster.m1.get(RESULT)
    expect(result?.replace(/"reason":"[^"]*"/, '"reason":""').replace(/\b\d+/g, '0')).toBe(
      '{"id":0,"state":"aborted","fields":["sale"],"hashes":["b5bea41b6c623f7c"],' +
        '"summary":"sale=true","user":"","message":"",' +
        `"reason":"","percent":0,"stages":[0],"startedAt":0,"deadline":0,"trial":${group},"control":${group}}`,
    )
  })

  test('a rollout without traffic ends by itself, although every member is evicted', async () => {
    const d = new Deployment()
    const q = clientOf(d)
    await q.start({ deadline_seconds: 600 })
    d.cluster.sleep(120_000)
    d.cluster.evict()
    d.cluster.run(900_000)
    expect(d.cluster.members.map((m) => m.revision)).toEqual([2, 2, 2])
    expect(await q.rollout()).toMatchObject({ state: 'ABORTED' })
    d.cluster.run(3_600_000)
    const { alarmsSet, rowsWritten } = d.cluster
    d.cluster.run(86_400_000)
    expect(d.cluster).toMatchObject({ alarmsSet, rowsWritten, asleep: true })
  })

  test('counts survive an eviction, and reports do not wake Raft', { tags: 'slow' }, async () => {
    const d = new Deployment()
    const q = clientOf(d)
    await q.start({ bake_seconds: 3600 })
    await q.serve('OK', isInTrial)
    d.cluster.sleep()
    const { wakes } = d.cluster
    let seconds = 0
    await q.serve('OK', () => seconds++ === 10)
    d.cluster.run(10_000)
    d.cluster.evict()
    const { rollout } = await q.ok('rollout/get', { prefix, serializable: true })
    expect(rollout).toMatchObject({ trial: { users: 20 }, control: { users: 20 } })
    expect(d.cluster.wakes).toBe(wakes)
  })

  test('another member takes over from one that is cut off', { tags: 'slow' }, async () => {
    const d = new Deployment()
    const q = clientOf(d)
    await q.start({ bake_seconds: 3600 })
    await q.serve('OK', isInTrial)
    d.cluster.m1.partition()
    await q.serve('ERROR')
    expect(d.cluster.m2.get(RESULT)).toContain('"errorPpm":1000000')
  })

  test('a voter that gets stray reports cannot overrule the first', { tags: 'slow' }, async () => {
    const d = new Deployment()
    const q = clientOf(d)
    await q.start()
    await q.serve('OK', isInTrial)
    const { id, step } = (await q.trial()) as Json
    const rejections = [{ field: 'sale', reason: 'not a number' }]
    await q.ok('rollout/observe', { prefix, id, step, trial: true, outcome: 'ERROR', rejections })
    let seconds = 0
    await clientOf(d, undefined, '/members/m2').serve('OK', () => seconds++ === 60)
    expect((await q.rollout()).reason).toBe('The app rejected the change: sale: not a number')
    d.cluster.m1.kill()
    await q.serve('OK')
    expect(await q.values()).toEqual({ sale: 'true' })
  })

  test('a voter that gets stray reports leaves a timeout to the first', async () => {
    const d = new Deployment()
    const q = clientOf(d)
    const id = await q.start()
    d.cluster.run(60_000)
    const { step } = (await q.trial()) as Json
    await clientOf(d, undefined, '/members/m2').ok('rollout/observe', {
      prefix,
      id,
      step,
      outcome: 'ANONYMOUS',
    })
    // The step began after 20 s, and times out 30 minutes after its bake time.
    d.cluster.run(1_770_000)
    d.cluster.m1.kill(20_000)
    d.cluster.run(100_000)
    expect((await q.rollout()).reason).toMatch(/^The stage has timed out. Waiting for requests/)
  })

  test('a member that is reset while it proposes the end does so again', async () => {
    const { d, q } = single()
    await q.start({ deadline_seconds: 600 })
    const { m1 } = d.cluster
    d.cluster.run(590_000)
    m1.restart()
    d.cluster.until(() => m1.liveEngine.writes.size > 0)
    m1.crash()
    d.cluster.run(60_000)
    expect(m1.revision).toBe(2)
  })

  test('a promotion that does not fit is aborted, and says so', async () => {
    const { q } = single()
    await q.start()
    await q.ok('maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm: 'NOSPACE' })
    await q.serve('OK')
    expect(await q.rollout()).toMatchObject({
      state: 'ABORTED',
      reason: 'The cluster has no space for the change.',
    })
  })

  test('a member that catches up from a snapshot gets the rollouts', { tags: 'slow' }, async () => {
    const d = new Deployment()
    const q = clientOf(d)
    await q.start({ bake_seconds: 3600 })
    const replica = d.cluster.addReplica('oc')
    d.cluster.run(5000)
    replica.restart()
    expect(replica.liveEngine.rollouts.toWire()).toEqual(d.cluster.m1.liveEngine.rollouts.toWire())
    expect(replica.liveEngine.rollouts.all).toHaveLength(1)
  })

  test('a promotion is checked against the current schema', async () => {
    const { q } = single()
    const id = await q.start()
    const schema = { properties: { sale: { const: false } } }
    await q.ok('kv/put', { key: b64('_quorate/schemas/shop/'), value: b64(JSON.stringify(schema)) })
    expect(await q.reason('rollout/end', { prefix, id, promote: true })).toBe('invalidValue')
    await q.serve('OK')
    expect((await q.rollout()).reason).toMatch(/^The schema no longer accepts the change: /)
    expect(await q.reason('rollout/start', SALE)).toBe('invalidValue')
  })
})

describe('a direct change wins', () => {
  const put = { request_put: { key: key('sale') } }
  test.each([
    ['a put', 'kv/put', { key: key('sale'), value: b64('false') }],
    ['a delete of the absent field', 'kv/deleterange', { key: key('sale') }],
    ['a delete of all keys', 'kv/deleterange', { key: 'AA==', range_end: 'AA==' }],
    ['a nested put', 'kv/txn', { success: [{ request_txn: { success: [put] } }] }],
    ['a rollback that changes nothing', 'rollback', { ...SHOP, revision: 1 }],
  ])('%s ends the trial in one new revision', async (_, path, body) => {
    const { d, q } = single()
    await q.start()
    expect(revisionOf(await q.ok(path, body))).toBe(2)
    d.cluster.m1.restart()
    expect(await q.trial()).toBeUndefined()
    expect(await q.rollout()).toMatchObject({
      state: 'ABORTED',
      revision: '2',
      reason: 'Someone changed sale directly.',
    })
  })

  test.each([
    ['another field', 'kv/put', { key: key('sales') }],
    ['a branch that is not taken', 'kv/txn', { failure: [put] }],
    ['a put that fails', 'kv/put', { key: key('sale'), lease: 9 }],
    ['a dry run', 'rollback', { ...SHOP, revision: 1, dry_run: true }],
  ])('%s leaves it running', async (_, path, body) => {
    const { q } = single()
    const id = await q.start()
    await q.reason(path, body)
    expect(await q.trial()).toMatchObject({ id, changes: SALE.changes })
  })

  test('a delete that covers the earlier result changes that key once', async () => {
    const { q } = single()
    await q.ok('rollout/end', { prefix, id: await q.start() })
    await q.start()
    expect(await q.ok('kv/deleterange', ALL)).toMatchObject({ deleted: '1' })
    const { revisions } = await q.ok('history', { ...ALL, limit: 1 })
    expect(revisions).toMatchObject([{ events: [{ type: 'DELETE' }] }])
    expect(await q.trial()).toBeUndefined()
  })

  test('a long delete ends it once, even across restarts', { tags: 'slow' }, async () => {
    const { d, q } = single()
    for (let batch = 0; batch < 40; batch++) {
      const keys = Array.from({ length: 128 }, (_, i) => key(`${batch}/${i}`))
      await q.ok('kv/txn', { success: keys.map((name) => ({ request_put: { key: name } })) })
    }
    await q.start()
    const { m1 } = d.cluster
    m1.send({ ...del('shop/', { rangeEnd: 'shop0' }), requestId: d.cluster.nextRequestId() })
    d.cluster.until(() => m1.liveEngine.store.pendingJob !== null)
    let restarts = 0
    while (m1.liveEngine.store.pendingJob !== null && restarts++ < 100) m1.restart()
    d.cluster.run(5000)
    expect(restarts).toBeGreaterThan(0)
    expect((await q.ok('kv/range', ALL)).kvs).toMatchObject([{ version: '1', mod_revision: '42' }])
    expect(await q.trial()).toBeUndefined()
  })

  test('a rollback leaves the result of a rollout as it is', async () => {
    const { q } = single()
    await q.ok('rollout/end', { prefix, id: await q.start(), promote: true })
    await q.ok('rollback', { ...ALL, revision: 1 })
    expect(await q.values()).toEqual({})
    expect(await q.rollout()).toMatchObject({ state: 'PROMOTED', reason: 'Promoted by hand.' })
  })
})

describe('starting and ending', () => {
  test('only a refresh of exactly the prefix has the trial values', async () => {
    const { q } = single()
    const all = { key: 'AA==', range_end: 'AA==' }
    await q.start()
    expect(await q.trial(all)).toBeUndefined()
    expect(await q.trial({ key: prefix, range_end: key('a') })).toBeUndefined()
    const id = await q.start({ prefix: '' })
    expect(await q.trial(all)).toMatchObject({ id })
  })

  test('only root can put a result, or a key in a .rollout folder', { tags: 'slow' }, async () => {
    const { root, user } = await withUsers()
    await root.ok('kv/put', { key: key('.rollout/last') })
    const q = await user('ann', { permType: 'READWRITE', ...ALL })
    const keys = ['.rollout/last', 'a/.rollout/candidate', 'a.rollout/last', '.rollout/a/b']
    const reasons = []
    for (const name of [...keys, RESULT])
      reasons.push(await q.reason('kv/txn', { failure: [{ request_put: { key: b64(name) } }] }))
    expect(reasons).toEqual(['reservedKey', 'reservedKey', 'ok', 'ok', 'reservedKey'])
  })

  test.each(['"id":1e999', '"trial":{"users":1e999}', '"stages":"x"', '"fields":null'])(
    'a result with %s, which someone has stored by hand, is ignored',
    async (property) => {
      const { q } = single()
      const value =
        '{"id":1,"state":"aborted","fields":[],"hashes":[],"summary":"","user":"","message":"",' +
        `"reason":"","percent":0,"stages":[],"startedAt":0,"deadline":0,${property}}`
      await q.ok('kv/put', { key: b64(RESULT), value: b64(value) })
      expect(await q.rollout()).toEqual({})
    },
  )

  test('a prefix has one rollout, and an end names it', async () => {
    const { q } = single()
    const id = await q.start()
    expect(await q.reason('rollout/start', SALE)).toBe('rolloutRunning')
    await q.ok('rollout/end', { prefix, id, message: 'Complaints' })
    expect((await q.history())[0]?.message).toBe('Rollout aborted. Aborted by hand: Complaints.')
    await q.start()
    expect(await q.reason('rollout/end', { prefix, id, promote: true })).toBe('rolloutNotRunning')
  })

  test('a retry gets the first response', async () => {
    const { d, q } = single()
    const twice = async (path: string, body: object) => {
      const send = () => d.ok(`/v3/rollout/${path}`, body, { 'quorate-request-id': 'a'.repeat(32) })
      const first = await send()
      await q.ok('kv/put', { key: b64('other') })
      expect(await send()).toEqual(first)
      return first
    }
    await twice('end', { prefix, id: (await twice('start', SALE)).id })
  })

  test('a guarded start fails if a field has changed', async () => {
    const { q } = single()
    const mod_revision = revisionOf(await q.ok('kv/put', { key: key('sale') }))
    const guarded = { ...SALE, guarded: true }
    expect(await q.reason('rollout/start', guarded)).toBe('rolloutConflict')
    const changes = [{ ...change('sale'), mod_revision }]
    expect(await q.reason('rollout/start', { ...guarded, changes })).toBe('ok')
  })

  const fields = (length: number) => Array.from({ length }, (_, i) => change(`f${i}`))
  test.each([
    { prefix: b64('shop') },
    { changes: [] },
    { changes: fields(MAX_ROLLOUT_FIELDS + 1) },
    { changes: [change('a/b')] },
    { changes: [change('a'), change('a')] },
    { changes: [change('a', 'x'.repeat(MAX_ROLLOUT_BYTES))] },
    { companion: { key: key('payments') } },
    { companion: { key: b64('_quorate/pushes/blog/') } },
    { stages: [51] },
    { stages: [0] },
    { stages: [10, 10] },
    { stages: Array.from({ length: MAX_ROLLOUT_STAGES + 1 }, (_, i) => i + 1) },
    { deadline_seconds: MAX_ROLLOUT_MS / 1000 + 1 },
    { deadline_seconds: 20 },
    { min_users: 1 },
    { ignore: ['everything'] },
  ])('invalid options are rejected (%#)', async (options) => {
    expect(await single().q.reason('rollout/start', { ...SALE, ...options })).toBe('invalidRollout')
  })
})

describe('the rules of a write', { tags: 'slow' }, () => {
  const inFormat = (maxFormat: number) =>
    new Deployment({}, LOCAL_ORIGIN, new Cluster({ config: { maxFormat } }))

  /** Proposes an entry without the checks before a proposal, as an older or lagging member does. */
  function propose({ cluster }: Deployment, method: PendingWrite['method'], body: Uint8Array) {
    const engine = cluster.leader.liveEngine
    const write = { method, body, request: decodeWrite(method, body), deadline: Infinity }
    const random = { bytes: (n: number) => new Uint8Array(n).fill(7), int: () => 0 }
    engine.turn(() =>
      engine.writes.addInternal({ ...internalWrite(random, write), time: cluster.now }),
    )
    cluster.run(1000)
  }

  test('a transaction that takes many slices is compared with the fields once', async () => {
    const { d, q } = single()
    const success = Array.from({ length: 128 }, (_, i) => ({ request_put: { key: key(`${i}`) } }))
    await q.ok('kv/txn', { success })
    await q.start()
    const { rollouts } = d.cluster.m1.liveEngine
    const workOf = async (compares: number) => {
      const before = rollouts.work
      const compare = Array(compares).fill({ ...SHOP, result: 'GREATER' })
      await q.ok('kv/txn', { compare, failure: success.slice(1) })
      return rollouts.work - before
    }
    expect([await workOf(1), await workOf(128)]).toEqual([32, 32])
  })

  test.each([
    [6, { name: 'leaked' }],
    [7, { name: 'leaked' }],
    [7, { user: 'ann' }],
  ])("in format %i, revoking the key %j aborts only its user's rollouts", async (format, body) => {
    const { d, root, user } = await withUsers(inFormat(format))
    const ann = await user('ann', EDIT_SHOP)
    await root.ok('auth/apikey/create', { name: 'leaked', user: 'ann' })
    await ann.start()
    await root.start({ prefix: '' })
    await root.ok('auth/apikey/revoke', body)
    d.cluster.run(1000)
    const reason = 'An API key of ann was revoked.'
    expect(await root.rollout()).toMatchObject({ state: 'ABORTED', reason })
    await ann.start()
    d.cluster.run(1000)
    expect(d.cluster.m1.liveEngine.rollouts.all.map((each) => each.user)).toEqual(['root', 'ann'])
  })

  test.each([
    [6, { sale: 'true', '.rollout/last': expect.any(String) }],
    [7, {}],
  ])('in format %i, apply decides a promotion that races a revocation', async (format, values) => {
    const { d, root } = await withUsers(inFormat(format))
    await root.ok('auth/apikey/create', { name: 'leaked', user: 'root' })
    const id = Number(await root.start())
    for (const { liveEngine } of d.cluster.members) liveEngine.rolloutDriver.endTurn = () => {}
    await root.ok('auth/apikey/revoke', { name: 'leaked' })
    expect(await root.reason('rollout/end', { prefix, id, promote: true })).toBe('permissionDenied')
    const { RolloutStep } = quorate.member
    const step = { prefix: bytes('shop/'), id, step: 1, action: RolloutStep.Action.PROMOTE }
    propose(d, Method.STEP_ROLLOUT, RolloutStep.encode(step).finish())
    expect(await root.values()).toEqual(values)
  })

  test('a rollout with a hidden write, which an older member has accepted, is aborted', async () => {
    const d = inFormat(6)
    const q = clientOf(d)
    await q.values()
    const start = { prefix: bytes('shop/'), changes: [{ field: 'a' }], deadlineSeconds: 600 }
    const companion = { key: bytes('shop/payments') }
    propose(d, Method.START_ROLLOUT, encode('StartRolloutRequest', { ...start, companion }))
    expect((await q.rollout()).reason).toBe('It would also write a key that it does not show.')
  })

  test('a companion cannot wait for a future push', async () => {
    const companion = { key: PUSHES, mod_revision: 2 }
    expect(await single().q.reason('rollout/start', { ...SALE, companion })).toBe('rolloutConflict')
  })

  test('a history has the results of the prefixes that are wholly in its range', async () => {
    const { root, user } = await withUsers()
    for (const prefix of ['', 'shop/', 'shop/eu/', 'shops/'].map((name) => b64(name)))
      await root.ok('rollout/end', { prefix, id: await root.start({ prefix }) })
    const reader = await user('reader', { permType: 'READ', ...SHOP })
    const prefixes = async (range: object, q = reader) =>
      (((await q.ok('history', range)).revisions ?? []) as { rollouts: Json[] }[]).flatMap(
        ({ rollouts }) => rollouts.map((each) => text(each.prefix)),
      )
    expect(await reader.values()).toEqual({})
    expect((await reader.history()).map(({ events }) => events)).toEqual([undefined, undefined])
    expect(await prefixes(SHOP)).toEqual(['shop/eu/', 'shop/'])
    expect(await prefixes({ ...SHOP, rollouts_only: true })).toEqual(['shop/'])
    expect(await prefixes({ ...SHOP, range_end: key('s') })).toEqual(['shop/eu/'])
    expect(await prefixes({ ...SHOP, key: key('f') })).toEqual([])
    expect(await prefixes({ ...SHOP, range_end: key('s'), rollouts_only: true })).toEqual([])
    expect(await prefixes({ key: prefix, rollouts_only: true })).toEqual([])
    expect(await prefixes(ALL, root)).toEqual(['shops/', 'shop/eu/', 'shop/', ''])
  })

  test('a read-only binding with a prefix reads the results of that prefix', async () => {
    const { d, root, user } = await withUsers()
    await root.ok('rollout/end', { prefix, id: await root.start() })
    await user('reader', { permType: 'READ', ...SHOP })
    const props = { user: 'reader', prefix: 'shop/', readOnly: true }
    const binding = { ports: d.ports, env: d.env, props, ctx: { waitUntil: () => {} } }
    const call = async (path: string, body: object) => {
      const init = { method: 'POST', body: JSON.stringify(body) }
      return (await fetchViaBinding(binding, new Request(`https://q/v3/${path}`, init))).json()
    }
    const rollout = { state: 'ABORTED' }
    expect(await call('rollout/get', { prefix })).toMatchObject({ rollout })
    expect(await call('history', SHOP)).toMatchObject({ revisions: [{ rollouts: [rollout] }] })
  })
})

describe('with users', { tags: 'slow' }, () => {
  test('one user cannot take all rollouts', async () => {
    const { root, user } = await withUsers()
    const ann = await user('ann', EDIT_SHOP)
    let started = 0
    const startAll = async (q: typeof ann) => {
      const next = () => ({ ...SALE, prefix: key(`${started}/`) })
      while ((await q.reason('rollout/start', next())) === 'ok') started++
      expect(await q.reason('rollout/start', next())).toBe('tooManyRollouts')
      return started
    }
    expect([await startAll(ann), await startAll(root)]).toEqual([
      MAX_ROLLOUTS_PER_USER,
      MAX_ROLLOUTS,
    ])
  })

  test.each([
    ['is deleted', 'auth/user/delete', { name: 'ann' }],
    ['loses the role', 'auth/user/revoke', { name: 'ann', role: 'ann' }],
    ['gets a new password', 'auth/user/changepw', { name: 'ann', password: 'other' }],
  ])('a rollout is aborted if its starter %s', async (_, path, body) => {
    const { d, root, user } = await withUsers()
    await (await user('ann', EDIT_SHOP)).start()
    await root.ok(path, body)
    d.cluster.run(100)
    expect(await root.rollout()).toMatchObject({ state: 'ABORTED', user: 'ann' })
  })

  test('the writer of one field can abort, but not promote or see the other field', async () => {
    const { root, user } = await withUsers()
    const bob = await user('bob', { permType: 'READWRITE', key: key('sale') })
    const both = { changes: [change('sale'), change('secret')], message: 'hush' }
    expect(await bob.reason('rollout/start', { ...SALE, ...both })).toBe('permissionDenied')
    const companion = { key: PUSHES }
    expect(await bob.reason('rollout/start', { ...SALE, companion })).toBe('permissionDenied')
    const id = await root.start(both)
    expect(await bob.reason('rollout/end', { prefix, id, promote: true })).toBe('permissionDenied')
    expect(JSON.stringify(await bob.rollout())).not.toMatch(/secret|hush/)
    await bob.ok('rollout/end', { prefix, id })
    expect(JSON.stringify(await bob.rollout())).not.toMatch(/secret|hush/)
    expect((await root.history())[0]).toMatchObject({ user: 'bob' })
  })

  test('only reports for the current step count, and none from a reader', async () => {
    const { root, user } = await withUsers()
    const reader = await user('reader', { permType: 'READ', ...SHOP })
    const id = await root.start()
    const report = { prefix, id, step: 1, outcome: 'OK', fields_read: 1 }
    expect(await reader.reason('rollout/observe', { ...report, user: 1 })).toBe('permissionDenied')
    await root.ok('rollout/observe', { ...report, user: 2, step: 2 })
    expect(await root.ok('rollout/observe', { ...report, user: 3, id: 2 })).toEqual({})
    expect(await root.ok('rollout/observe', { ...report, user: 4, id: 999 })).toEqual({})
    await root.ok('rollout/observe', { ...report, user: 5 })
    expect((await root.rollout()).control).toMatchObject({ users: 1 })
  })

  test('a flood of reports is shed, but not those of another user', async () => {
    const { root, user } = await withUsers()
    const ann = await user('ann', EDIT_SHOP)
    let counted = 0
    while ((await ann.reason('rollout/observe', { prefix })) === 'ok') counted++
    expect(counted).toBe(MAX_REPORTS_PER_SECOND)
    expect(await root.reason('rollout/observe', { prefix })).toBe('ok')
  })

  test('a rejected value is shown until it changes, whatever another user reports', async () => {
    const { d, root, user } = await withUsers()
    const ann = await user('ann', EDIT_SHOP)
    const mod_revision = String(revisionOf(await root.ok('kv/put', { key: key('sale') })))
    const rejection = { field: 'sale', mod_revision, reason: 'not a boolean' }
    const outdated = { ...rejection, mod_revision: '1', reason: 'outdated' }
    await root.ok('rollout/observe', { prefix, rejections: [outdated, rejection] })
    await ann.ok('rollout/observe', { prefix, rejections: [{ field: 'absent' }] })
    expect((await root.ok('rollout/get', { prefix })).rejections).toEqual([rejection])
    for (let i = 0; i <= MAX_REJECTIONS; i++) {
      const stored = await ann.ok('kv/put', { key: key(`ann/f${i}`) })
      const rejections = [{ field: `f${i}`, mod_revision: revisionOf(stored) }]
      await ann.ok('rollout/observe', { prefix: key('ann/'), rejections })
    }
    d.cluster.m1.restart()
    const rejections = async (at = prefix) =>
      (await root.ok('rollout/get', { prefix: at })).rejections
    expect(await rejections()).toEqual([rejection])
    expect(await rejections(key('ann/'))).toHaveLength(MAX_REJECTIONS - 1)
    await root.ok('kv/put', { key: key('sale') })
    expect(await rejections()).toBeUndefined()
  })
})
