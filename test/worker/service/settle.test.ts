// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { settleWaitMs } from '../../../src/etcd/settle.ts'
import {
  CLOCK_LAG_MS,
  CLOCK_STEP_MS,
  FRESH_MS,
  MAX_CACHE_LIFETIME_MS,
} from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { CLUSTER_FORMAT } from '../../../src/version.ts'
import { callViaBinding } from '../../../src/worker/binding/binding.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { setCacheLifetime } from '../../../src/worker/service/settle.ts'
import { Cluster } from '../../harness/cluster.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { call, del, manyPuts } from '../../harness/requests.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { etcd } from '../../proto/generated/etcd.js'
import {
  authDeployment,
  Deployment,
  type Json,
  LOCAL_ORIGIN,
  REMOTE_ORIGIN,
  withToken,
} from '../deployment.ts'

useJumpingClock()
useCheapHashing()

const SETTLE = '/v3/settle'
const [GET, SET] = ['/v3/settle/lifetime/get', '/v3/settle/lifetime/set']

/** Returns the names of the members that have not reached the revision. */
async function missing(d: Deployment, revision: number): Promise<string[]> {
  const response = await d.ok(SETTLE, { revision, timeout_ms: 300 })
  const names = (response.members as Json[]).flatMap((m) => (m.reached ? [] : [String(m.name)]))
  expect(response.complete ?? false).toBe(names.length === 0)
  expect(response.wait_ms).toBe(names.length === 0 ? 7288 : 33_311)
  return names
}

async function failure(d: Deployment, path: string, body: object, headers = {}) {
  const response = await d.post(path, body, headers)
  const { message } = (await response.json()) as Json
  return { status: response.status, reason: response.headers.get('quorate-reason'), message }
}

function polled(d: Deployment): string[] {
  return d.sent.flatMap((b) => (b.methods.includes(Method.SETTLE_POLL) ? [b.object] : []))
}

/** Adds a learner and waits until it has joined. The edge does not learn about it. */
function addLearner({ cluster }: Deployment) {
  const id = cluster.add('r1', { learner: true })
  cluster.run(5000)
  return { id, learner: cluster.member('r1') }
}

describe('settling', () => {
  test('asks each member once, without a quorum round, and returns the wait', async () => {
    const d = new Deployment()
    const revision = d.cluster.m1.put('a')
    d.cluster.sleep()
    const { messages } = d.cluster
    expect(await d.ok(SETTLE, { revision })).toMatchObject({
      header: { revision: String(revision) },
      complete: true,
      wait_ms: 7288,
      members: ['m1', 'm2', 'm3'].map((name) => ({ name, region: 'wnam', reached: true })),
    })
    expect(polled(d).sort()).toEqual(['default/m1', 'default/m2', 'default/m3'])
    expect(d.cluster.messages).toBe(messages)
  })

  test('names a member that lags until it has caught up', async () => {
    const d = new Deployment()
    const { m1, m3 } = d.cluster
    m3.partition()
    const revision = m1.put('a')
    expect(await missing(d, revision)).toEqual(['m3'])
    m3.heal()
    expect(await d.ok(SETTLE, { revision })).toMatchObject({ complete: true })
    expect(m3.has('a')).toBe(true)
  })

  test('does not count an unreachable member, even if it has the revision', async () => {
    const d = new Deployment()
    const revision = d.cluster.m1.put('a')
    d.cluster.sleep()
    d.unreachable.add('default/m1')
    expect(await missing(d, revision)).toEqual(['m1'])
  })

  test('keeps retrying a member that is restarting', async () => {
    const d = new Deployment()
    const revision = d.cluster.m1.put('a')
    d.unreachable.add('default/m3')
    setTimeout(() => d.unreachable.clear(), 5000)
    expect(await d.ok(SETTLE, { revision })).toMatchObject({ complete: true })
    expect(polled(d).length).toBeLessThan(20)
  })

  test('does not accumulate connections to a member that hangs', async () => {
    // Fake timers do not affect `AbortSignal.timeout`.
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
      const controller = new AbortController()
      setTimeout(() => controller.abort(), ms)
      return controller.signal
    })
    onTestFinished(() => timeout.mockRestore())
    const d = new Deployment()
    const revision = d.cluster.m1.put('a')
    d.cluster.sleep()
    d.hanging.add('default/m3')
    for (let round = 0; round < 6; round++) {
      const { members } = await d.ok(SETTLE, { revision, timeout_ms: 3000 })
      expect((members as Json[]).map(({ reached }) => reached)).toEqual([true, true, undefined])
      expect(d.hungRequests).toBeLessThanOrEqual(1)
    }
  })

  test('waits for a learner that the edge did not know', async () => {
    const d = new Deployment()
    const { learner } = addLearner(d)
    learner.partition()
    const revision = d.cluster.m1.put('a')
    expect(await missing(d, revision)).toEqual(['r1'])
    learner.heal()
    expect(await d.ok(SETTLE, { revision })).toMatchObject({ complete: true })
    expect(learner.has('a')).toBe(true)
  })

  test('waits for a member that was added before the write but has not joined', async () => {
    const d = new Deployment()
    const { cluster } = d
    cluster.add('r1', { learner: true })
    const [object = ''] = cluster.m1.liveEngine.membership.members.flatMap((m) =>
      m.name === 'r1' ? [m.object] : [],
    )
    cluster.object(object).partition()
    expect(await missing(d, cluster.m1.put('a'))).toEqual(['r1'])
  })

  test('waits until a large delete is visible', async () => {
    const d = new Deployment()
    const { m1, m3 } = d.cluster
    for (let n = 0; n < 20; n++) m1.call(manyPuts(128, (i) => `k${n}/${i}`))
    const pending = m1.send(del('k', { rangeEnd: 'l' }))
    d.cluster.until(() => m3.liveEngine.store.pendingJob !== null)
    m3.partition()
    d.cluster.until(() => pending.response !== undefined)
    expect(await missing(d, m1.revision)).toEqual(['m3'])
    expect(m3.has('k0/0')).toBe(true)
  })

  test('a member that has confirmed a revision has it on disk', async () => {
    const d = new Deployment()
    await d.ok(SETTLE, { revision: d.cluster.m1.put('a') })
    for (const { liveEngine } of d.cluster.members)
      expect(liveEngine.store.writtenIndex).toBe(liveEngine.store.appliedIndex)
  })

  test('rejects invalid revisions, and fails for one that does not exist', async () => {
    const d = new Deployment()
    for (const revision of [undefined, '-1', '9223372036854775807'])
      expect(await failure(d, SETTLE, { revision })).toMatchObject({ status: 400 })
    expect(d.sent).toEqual([])
    expect(await failure(d, SETTLE, { revision: 1e15 })).toMatchObject({
      reason: 'notSettled',
      message: expect.stringMatching(/not reached any member. The latest known revision is 1$/),
    })
    d.cluster.sleep()
  })

  test('fails if the cluster is not the one that accepted the write', async () => {
    const d = new Deployment()
    const { header } = await d.ok('/v3/kv/put', { key: 'YQ==' })
    const { revision, cluster_id } = header as Json
    await d.ok(SETTLE, { revision, cluster_id })
    await d.ok('/members/m1/recover', { force: true })
    expect(await failure(d, SETTLE, { revision, cluster_id })).toMatchObject({
      reason: 'clusterChanged',
    })
    expect(await missing(d, d.cluster.m1.put('b'))).toEqual([])
  })
})

describe('a removed member', () => {
  function removeWhilePartitioned() {
    const d = new Deployment()
    const { id, learner } = addLearner(d)
    learner.partition()
    d.cluster.remove(id, [d.cluster.m1])
    return { d, id, learner, revision: d.cluster.m1.put('a') }
  }

  test('is missing until the leader has recorded its confirmation', async () => {
    const { d, learner, revision } = removeWhilePartitioned()
    const startedAt = Date.now()
    const { members } = await d.ok(SETTLE, { revision, timeout_ms: 300 })
    expect(Date.now() - startedAt).toBe(300)
    expect((members as Json[]).filter(({ removed }) => removed)).toEqual([
      { ID: expect.any(String), name: 'r1', region: 'weur', removed: true },
    ])
    expect(learner.has('a')).toBe(false)
    learner.heal()
    d.unreachable.add(learner.object)
    d.cluster.sleep(15_000)
    d.cluster.evict()
    expect(await missing(d, revision)).toEqual([])
    expect(learner.engine).toBeNull()
  })

  test('does not stop counting when another removed member confirms', async () => {
    const { d } = removeWhilePartitioned()
    const { m1, m3 } = d.cluster
    d.cluster.remove(m3.id, [m1])
    d.cluster.run(12_000)
    expect(m1.liveEngine.flags.settlement.unconfirmed).toMatchObject([{ name: 'r1' }])
    expect(await missing(d, m1.put('b'))).toEqual(['r1'])
  })

  test('is known to a member that joins afterward', async () => {
    const { d } = removeWhilePartitioned()
    d.cluster.add('m4', { at: [d.cluster.m1] })
    d.cluster.run(5000)
    const { unconfirmed } = d.cluster.m4.liveEngine.flags.settlement
    expect(unconfirmed.map(({ name }) => name)).toEqual(['r1'])
  })

  test('stops counting by itself once its data is stale, but is still notified if it returns', async () => {
    const { d, learner, revision } = removeWhilePartitioned()
    // The wait is counted in ticks, so a clock that jumps ahead does not shorten it.
    d.cluster.m1.node.jump(60_000)
    d.cluster.run(FRESH_MS + CLOCK_STEP_MS)
    expect(await missing(d, revision)).toEqual(['r1'])
    d.cluster.run(2000)
    expect(await missing(d, revision)).toEqual([])
    const { m1 } = d.cluster
    learner.kill()
    d.cluster.sleep(20_000)
    learner.start()
    learner.heal()
    m1.put('b')
    d.cluster.sleep(20_000)
    expect(m1.liveEngine.flags.settlement).toMatchObject({ unconfirmed: [], expired: [] })
  })

  test('does not confirm while it is waiting for newer code', async () => {
    let maxFormat = CLUSTER_FORMAT
    const config = (name: string) => (name === 'm3' ? { maxFormat } : {})
    const d = new Deployment({}, LOCAL_ORIGIN, new Cluster({ config }))
    const { m1, m3 } = d.cluster
    const id = m1.idOf('m3')
    maxFormat--
    m3.evict()
    d.cluster.remove(id, [m1])
    d.cluster.run(5000)
    expect(await missing(d, m1.put('a'))).toEqual(['m3'])
  })
})

describe('the cache lifetime', () => {
  const lifetime = async (d: Deployment) => {
    const { lifetime_ms = 0, wait_ms = 0 } = await d.ok(GET)
    return [lifetime_ms, wait_ms]
  }

  test('the wait covers 2% of drift on both clocks and the lag, and adds at most 5%', () => {
    for (const lifetimeMs of [1, 400, 1000, 5000, MAX_CACHE_LIFETIME_MS]) {
      const [waitMs, ms] = [settleWaitMs(lifetimeMs), lifetimeMs + CLOCK_LAG_MS]
      expect((waitMs - 1) / 1.02).toBeGreaterThanOrEqual((ms + 1) / 0.98 - 0.1)
      expect(waitMs).toBeLessThanOrEqual(1.05 * ms)
    }
  })

  test('is raised at once for readers and writers, and survives a restart', async () => {
    const d = new Deployment()
    const startedAt = Date.now()
    await d.ok(SET, { lifetime_ms: 60_000 })
    expect(Date.now()).toBe(startedAt)
    d.cluster.evict()
    expect(await lifetime(d)).toEqual([60_000, settleWaitMs(60_000)])
    expect(await d.ok(SETTLE, { revision: 1 })).toMatchObject({ wait_ms: settleWaitMs(60_000) })
  })

  test('is lowered for writers only after the old lifetime has passed', async () => {
    const d = new Deployment()
    const lowered = d.ok(SET, { lifetime_ms: 0 })
    await new Promise((resolve) => setTimeout(resolve, 7280))
    expect(await lifetime(d)).toEqual([0, settleWaitMs(5000)])
    await lowered
    expect(await lifetime(d)).toEqual([0, 0])
  })

  test('is not lowered for writers while a member may still hand out the old one', async () => {
    const d = new Deployment()
    d.cluster.m3.partition()
    const lowered = d.ok(SET, { lifetime_ms: 1000 })
    await new Promise((resolve) => setTimeout(resolve, FRESH_MS + CLOCK_STEP_MS + 5000))
    expect(await lifetime(d)).toEqual([1000, settleWaitMs(5000)])
    await lowered
    expect(await lifetime(d)).toEqual([1000, settleWaitMs(1000)])
  })

  test('is not lowered for writers by a call that a newer change has overtaken', async () => {
    const d = new Deployment()
    const first = d.ok(SET, { lifetime_ms: 1000 })
    await new Promise((resolve) => setTimeout(resolve, 4000))
    await d.ok(SET, { lifetime_ms: 9000 })
    const second = d.ok(SET, { lifetime_ms: 1000 })
    await first
    expect(await lifetime(d)).toEqual([1000, settleWaitMs(9000)])
    await second
    expect(await lifetime(d)).toEqual([1000, settleWaitMs(1000)])
  })

  test('is read through a quorum', async () => {
    const d = new Deployment()
    await d.ok(SET, { lifetime_ms: 9000 })
    d.cluster.m3.partition()
    expect(d.cluster.m3.tryCall({ method: Method.GET_CACHE_LIFETIME })?.code).toBe(Code.Unavailable)
  })

  test('is not lowered for writers of a cluster that has replaced the one that was settled', () => {
    const goal = { cluster: 1, lifetimeVersion: 0 }
    const shorten = call(Method.SHORTEN_SETTLE_WAIT, quorate.member.SettleGoal, goal)
    expect(Cluster.single().m1.tryCall(shorten)).toMatchObject({ reason: 'clusterChanged' })
  })

  test('must be given, and is limited', async () => {
    const d = Deployment.single()
    for (const body of [{}, { lifetime: 1 }, { lifetime_ms: MAX_CACHE_LIFETIME_MS + 1 }])
      expect(await failure(d, SET, body)).toMatchObject({ status: 400 })
    expect(d.sent).toEqual([])
    await expect(setCacheLifetime(new Uint8Array(2 ** 21), {} as never)).rejects.toThrow(
      'too large',
    )
    await d.ok(SET, { lifetime_ms: MAX_CACHE_LIFETIME_MS })
  })
})

describe('permissions', () => {
  test('any user may settle, but only root may change the settings', async () => {
    const { d, root } = await authDeployment()
    await d.ok('/v3/auth/user/add', { name: 'ann', password: 'pw' }, withToken(root))
    const ann = withToken(await d.login('ann', 'pw'))
    await d.ok(SETTLE, { revision: 1 }, ann)
    expect(await failure(d, SETTLE, { revision: 1 })).toMatchObject({ reason: 'userEmpty' })
    for (const path of [GET, SET])
      expect(await failure(d, path, { lifetime_ms: 9000 }, ann)).toMatchObject({
        reason: 'permissionDenied',
      })
    await d.ok(SET, { lifetime_ms: 0 }, withToken(root))
  })

  test('a forged token polls no member and does not reveal which clusters exist', async () => {
    const d = Deployment.single({ QUORATE_ROOT_PASSWORD: 'a-long-password' }, REMOTE_ORIGIN)
    const admin = { authorization: `Basic ${btoa('root:a-long-password')}` }
    for (const name of ['default', 'settling']) await d.ok(`/clusters/${name}`, {}, admin)
    const attempt = (name: string) =>
      failure(d, `/clusters/${name}${SETTLE}`, { revision: 9 }, withToken('abcdefghijklmnop.1'))
    expect(await attempt('settling')).toMatchObject({ reason: 'invalidAuthToken' })
    expect(await attempt('missing')).toEqual(await attempt('settling'))
    expect(polled(d)).toEqual([])
    const token = await d.login('root', 'a-long-password')
    await d.ok(SETTLE, { revision: 1 }, withToken(token))
    await d.ok(SET, { lifetime_ms: 0 }, withToken(token))
  })

  test('a binding that is confined to a prefix may settle, but not change the settings', async () => {
    const d = Deployment.single()
    const binding = { ports: d.ports, env: {}, ctx: { waitUntil() {} }, props: { prefix: 'a/' } }
    const request = etcd.SettleRequest.encode({ revision: 1 }).finish()
    const response = await callViaBinding(binding as never, RPCS.Settle.id, request)
    expect(etcd.SettleResponse.decode(response as Uint8Array).complete).toBe(true)
    const denied = callViaBinding(binding as never, RPCS.GetCacheLifetime.id, new Uint8Array(0))
    expect(await denied).toMatchObject({ code: Code.PermissionDenied })
  })
})
