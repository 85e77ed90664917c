import { env, SELF } from 'cloudflare:test'
import { testCluster } from '@quorate/client/testing'
import { expect, test } from 'vitest'
import { shop } from './quorate.config.ts'

test('the setup file gives the app its values', async () => {
  expect(await (await SELF.fetch('https://shop.example')).text()).toBe('Winter')
})

test('the app reads its configuration', async () => {
  await using cluster = await testCluster({ binding: env.QUORATE })
  await cluster.connect().config(shop).set({ banner: 'Spring' })
  expect(await (await SELF.fetch('https://shop.example')).text()).toBe('Spring')
})
