/** The client, the CLI and the dashboard write a configuration in the same way. */
// @module-tag slow
import { defineConfig } from '@quorate/client'
import { LeaseGrant } from '@quorate/client/rpc'
import { describe, expect, test } from 'vitest'
import * as z from 'zod'
import { MESSAGE, setUp } from './tools.ts'

const counts = defineConfig('counts/', {
  entries: z
    .int()
    .refine((n) => n !== 13)
    .nullable(),
  fallback: {},
})

describe.each(['config.set', 'quorate config set', 'dashboard'] as const)('%s', (tool) => {
  async function start() {
    const fixture = setUp(counts)
    await fixture.publish()
    await fixture.keys.put('a', '1')
    const texts = async () => [...(await fixture.stored())].map(([key, e]) => `${key}=${e.text()}`)
    return { ...fixture, write: fixture.tools[tool], texts }
  }

  test('sets and deletes fields in one revision, with a message', async () => {
    const { write, keys, texts } = await start()
    await write({ a: undefined, b: null, é: 2 })
    expect(await texts()).toEqual(['b=null', 'é=2'])
    const [latest] = (await keys.history({ prefix: '' })).revisions
    expect([latest?.message, latest?.changes.length]).toEqual([MESSAGE, 3])
  })

  test('writes nothing if one field is invalid', async () => {
    const { write, texts } = await start()
    expect([await write({ a: 2, b: 1.5 }), await texts()]).toEqual([false, ['a=1']])
  })

  test('is not held up by a field that is invalid and keeps changing', async () => {
    const { write, keys, network, texts } = await start()
    network.beforeTxn = () => keys.put('b', '13')
    await network.beforeTxn()
    expect([await write({ a: 2 }), await texts()]).toEqual([true, ['a=2', 'b=13']])
  })

  test('makes a leased value permanent, even if it is unchanged', async () => {
    const { write, keys } = await start()
    const { ID: lease } = await keys.call(LeaseGrant, { TTL: 3600n })
    await keys.put('a', '1', { lease })
    await write({ a: 1 })
    expect(await keys.get('a')).toMatchObject({ lease: 0n, version: 3 })
  })

  test.each([
    [125, true, 126],
    [126, false, 1],
  ])('accepts %i fields at once: %s', async (count, ...expected) => {
    const { write, stored } = await start()
    const isAccepted = await write(Object.fromEntries(Array(count).fill(1).entries()))
    expect([isAccepted, (await stored()).size]).toEqual(expected)
  })
})
