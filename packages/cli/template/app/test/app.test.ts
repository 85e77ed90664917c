import { testCluster } from '@quorate/client/testing'
import { expect, test } from 'vitest'
import { shop } from '../quorate.config.ts'
import values from '../shop.json' with { type: 'json' }
import { createApp } from '../src/app.ts'

test('starts a sale while a region is down', { timeout: 60_000 }, async () => {
  await using cluster = await testCluster()
  const q = cluster.connect({ timeout: 30_000 })

  await cluster.cutOff(await cluster.leader())
  await q.config(shop).set({ ...values, checkout: true, sale: true, discount: 30 })
  const app = createApp(q)
  const page = async () => (await app.request('/')).text()

  // If the first read is slow, the app serves its fallback until the cluster responds.
  await expect.poll(page, { timeout: 30_000 }).toMatch(/30% off.*Open for orders/s)
})

test('pauses orders if it starts while every region is down', { timeout: 60_000 }, async () => {
  await using cluster = await testCluster()
  const q = cluster.connect({ timeout: 30_000 })
  await q.config(shop).set({ ...values, checkout: true })

  await cluster.cutOff(...cluster.members)
  const response = await createApp(q).request('/')

  expect(response.status).toBe(200)
  expect(await response.text()).toContain('Orders are paused')
})
