/** The provider inside `config.run`, during a guarded rollout. */
import { OpenFeature } from '@openfeature/server-sdk'
import { expect, onTestFinished, test } from 'vitest'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { defineConfig } from '../../client/src/index.ts'
import { BOB, CY, setUp } from '../../client/test/trial-fixture.ts'
import { flagSchema, QuorateProvider } from '../src/index.ts'

useJumpingClock()

test.each([
  ['changed', 'discount', [30, 10]],
  ['added', 'added', [5, -1]],
  ['deleted', 'deleted', [-1, 3]],
  ['unchanged', 'other', [4, 4]],
])("it evaluates the request's %s flag", async (_, key, values) => {
  const { q, publish, ends } = await setUp()
  await q.put('shop/deleted', '3')
  await q.put('shop/other', '4')
  publish({ discount: 30, added: 5, deleted: undefined })
  const config = q.config(defineConfig('shop/', { entries: flagSchema, fallback: {} }))
  await OpenFeature.setProviderAndWait(new QuorateProvider(config))
  onTestFinished(() => OpenFeature.clearProviders())
  const evaluate = () => OpenFeature.getClient().getNumberValue(key, -1)
  expect(await evaluate()).toBe(values[1])
  expect([await config.run(CY, evaluate), await config.run(BOB, evaluate)]).toEqual(values)
  expect((await ends()).map(({ fields_read }) => fields_read)).toEqual([7, 7])
})
