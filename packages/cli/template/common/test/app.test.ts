import { testCluster } from '@quorate/client/testing'
import { expect, test } from 'vitest'
import { createApp } from '../src/app.ts'

test('shows regular prices by default', { timeout: 60_000 }, async () => {
  await using cluster = await testCluster()
  const response = await createApp(cluster.connect()).request('/')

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
