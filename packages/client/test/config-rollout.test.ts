/** Starting and ending a rollout with the client, against the real edge and a real member. */
import { beforeEach, expect, test } from 'vitest'
import * as z from 'zod'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { sleep } from '../src/base/time.ts'
import { defineConfig, RESET } from '../src/index.ts'
import { GetRollout } from '../src/rpc.ts'
import { resetCaches } from '../src/testing/index.ts'
import { APP, DEFAULTS, rejectedPaths, setUp } from './config-fixture.ts'

useJumpingClock()
// Every test's cluster has the same ID.
beforeEach(() => resetCaches())

test('a promotion stores the change, and the client sees it at once', async () => {
  const { config, network } = setUp(APP, { isCached: true })
  await config.set({ checkout: false })
  expect(await config.getRollout()).toBeNull()
  const { id } = await config.rollout({ rateLimit: 5, checkout: RESET })
  const running = await config.getRollout()
  expect(running).toMatchObject({ id, state: 'running', percent: 0, revision: null })
  expect(running?.fields.toSorted()).toEqual(['checkout', 'rateLimit'])
  expect(await config.get()).toEqual({ ...DEFAULTS, checkout: false })
  const { revision } = await config.promoteRollout(id)
  expect(await config.get()).toEqual({ ...DEFAULTS, rateLimit: 5 })
  expect(await config.getRollout()).toMatchObject({ id, state: 'promoted', revision })
  expect(network.settleCalls).toBe(0)
})

test.each([
  ['promoted', 200, 'overall and on 2 routes'],
  ['aborted', 500, 'Of the requests to `/pay`, 100% failed'],
])(
  'a switch and its parameter are %s if their route responds with %d',
  { tags: 'slow' },
  async (state, status, text) => {
    const { config, network } = setUp(APP, { isCached: true })
    await config.set({ checkout: false })
    await config.rollout(
      { checkout: true, rateLimit: 5 },
      { stages: [50], bakeSeconds: 20, minUsers: 5 },
    )
    for (let user = 0; user < 200 && !(await config.getRollout())?.revision; user++) {
      for (const route of user % 2 ? ['/', '/'] : ['/', '/pay'])
        await config.run(
          user,
          (c) =>
            new Response(null, route === '/pay' && c.checkout && c.rateLimit ? { status } : {}),
          { route },
        )
      await sleep(1000)
      network.deployment.cluster.run(1000)
    }
    expect(await config.getRollout()).toMatchObject({
      state,
      reason: expect.stringContaining(text),
    })
  },
)

test('an abort keeps the stored values, and can be settled', async () => {
  const { config } = setUp(APP)
  const { id } = await config.rollout({ rateLimit: 5 })
  await expect(config.rollout({ hosts: [] })).rejects.toMatchObject({ reason: 'rolloutRunning' })
  const result = await config.abortRollout(id, { settle: true, message: 'Too low' })
  expect(result).toEqual({ revision: expect.any(BigInt), unconfirmed: [] })
  expect(await config.get()).toEqual(DEFAULTS)
  const reason = expect.stringContaining('Too low')
  expect(await config.getRollout()).toMatchObject({ state: 'aborted', reason })
  await expect(config.promoteRollout(id)).rejects.toMatchObject({ reason: 'rolloutNotRunning' })
})

test('a field that an update function returns unchanged ends its rollout', async () => {
  const { config } = setUp(APP)
  await config.set({ checkout: false })
  await config.rollout({ checkout: true })
  const { revision } = await config.set(() => ({ checkout: false }))
  expect(await config.getRollout()).toMatchObject({ state: 'aborted', revision })
})

test('the cluster receives the options', async () => {
  const { q, config } = setUp(APP)
  const options = { message: 'Lower', stages: [5, 20], deadlineSeconds: 7200 }
  await config.rollout({ rateLimit: 5 }, { ...options, bakeSeconds: 9, ignore: ['4xx'] })
  const { rollout } = await q.call(GetRollout, { prefix: Buffer.from('app/') })
  expect(rollout).toMatchObject({ message: 'Lower', stages: [5, 20] })
  expect(rollout && rollout.deadline - rollout.started_at).toBe(7_200_000n)
})

test('the result is in the history, and affects neither a rollback nor a record', async () => {
  const plans = defineConfig('app/', { entries: z.int(), fallback: {} })
  const { config, reported } = setUp(plans)
  const { revision } = await config.set({ a: 1 })
  await config.promoteRollout((await config.rollout({ b: 2 })).id)
  const [last] = (await config.history()).revisions
  expect(last?.changes.map(({ key }) => key)).toEqual(['b'])
  expect(last?.rollouts).toMatchObject([{ state: 'PROMOTED', summary: 'b=2' }])
  expect(await config.snapshot()).toMatchObject({ value: { a: 1, b: 2 }, invalid: [] })
  await config.rollback(revision)
  expect([await config.get(), reported]).toEqual([{ a: 1 }, []])
})

test('the cluster learns of a stored value that the app rejects', async () => {
  const { q, config, write } = setUp(APP)
  const { revision } = await write({ rateLimit: '0' })
  await config.get()
  await sleep(1000)
  const { rejections } = await q.call(GetRollout, { prefix: Buffer.from('app/') })
  const reason = 'Too small: expected number to be >=1'
  expect(rejections).toEqual([{ field: 'rateLimit', mod_revision: revision, reason }])
})

test('an invalid patch or argument sends nothing', async () => {
  const { config, network } = setUp(APP)
  const patch = { rateLimit: 0, unknown: 1 }
  expect(await rejectedPaths(config.rollout(patch))).toEqual([['rateLimit'], ['unknown']])
  const options = [{ settle: true }, { stages: [0] }, { bakeSeconds: 0.5 }, { ignore: ['5xx'] }]
  for (const call of [
    ...options.map((bad) => () => config.rollout({ rateLimit: 5 }, bad as never)),
    () => config.rollout({ rateLimit: 5 }, { deadlineSeconds: 2 ** 32 }),
    () => config.rollout((() => ({})) as never),
    () => config.getRollout(1n as never),
    () => config.abortRollout(1 as never),
    () => config.promoteRollout(0n),
    () => config.promoteRollout(1n, { force: true } as never),
  ])
    await expect(call()).rejects.toThrow(TypeError)
  expect(network.calls).toBe(0)
})
