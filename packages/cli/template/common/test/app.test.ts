import { testCluster } from '@quorate/client/testing'
import { expect, test } from 'vitest'
import { createApp } from '../src/app.ts'
import { schemaJson } from '../src/config.ts'

test('shows regular prices by default, and after a typo', { timeout: 60_000 }, async () => {
  await using cluster = await testCluster()
  const q = cluster.connect({ timeout: 30_000 })
  await q.put('_quorate/schemas/shop/', schemaJson())

  await expect(q.put('shop/sale', 'yes')).rejects.toThrow('expected true or false')
  const response = await createApp(q).request('/')

  expect(await response.text()).toContain('Regular prices')
})

test('starts a sale while a region is down', { timeout: 60_000 }, async () => {
  await using cluster = await testCluster()
  const q = cluster.connect({ timeout: 30_000 })

  await cluster.cutOff(await cluster.leader())
  await q.put('shop/sale', 'true')
  const response = await createApp(q).request('/')

  expect(await response.text()).toContain('Sale: 10% off')
})
