/** `@quorate/client/testing` in tests that run in workerd alongside the app's Worker. */
import { env, exports } from 'cloudflare:workers'
import { expect, test } from 'vitest'
import type { Binding } from '../../src/index.ts'
import { resetCaches, testCluster } from '../../src/testing/index.ts'

const { QUORATE: binding } = env as unknown as { readonly QUORATE: Binding }
const { default: app } = exports as unknown as { readonly default: Fetcher }

const visit = async () => (await app.fetch('http://app/')).text()

test.each(['one', 'another'])('the app gets an empty cluster in each test: %s', async () => {
  await using cluster = await testCluster({ binding })
  expect(await visit()).toBe('1')
  expect(await visit()).toBe('2')
  expect(await cluster.connect().get('visits').text()).toBe('2')
})

test.each(['one', 'another'])('the app gets an empty cache in each test: %s', async (value) => {
  const dark = async () => (await app.fetch('http://app/dark')).json()
  await using cluster = await testCluster({ binding })
  expect(await dark()).toBe(null)
  await cluster.connect().put('flags/dark', value)
  resetCaches()
  expect(await dark()).toBe(value)
})

test('the app keeps working when the leader is killed', async () => {
  await using cluster = await testCluster({ binding })
  expect(await visit()).toBe('1')
  await cluster.killLeader()
  expect(await visit()).toBe('2')
})

test('advance() expires leases', async () => {
  await using cluster = await testCluster({ binding })
  const q = cluster.connect()
  await q.put('session', 'ann', { lease: await q.lease(60) })
  await cluster.advance(61_000)
  expect(await q.get('session')).toBe(null)
})

test('testCluster explains that it needs a binding', async () => {
  await expect(testCluster()).rejects.toThrow('testCluster({ binding: env.QUORATE })')
})
