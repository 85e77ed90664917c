/** What `quorate dev` applies to its cluster from quorate.config.ts and the values files. */
// @module-tag slow
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ConfigDefinition, connect, defineConfig } from '@quorate/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import * as z from 'zod'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { syncProject } from '../src/config/sync.ts'

const NUMBERS = defineConfig('shop/', { entries: z.int(), fallback: {} })

function setUp(beforeTxn: () => unknown = () => {}) {
  const deployment = Deployment.single()
  const fetch = async (url: unknown, init?: RequestInit) => {
    if (String(url).endsWith('/txn')) await beforeTxn()
    return deployment.fetch(String(url), init)
  }
  const q = connect({ url: LOCAL_ORIGIN, fetch })
  const valuesFile = join(temporaryDir(onTestFinished), 'shop.json')
  /** Returns what was printed. Without `values`, there is no values file. */
  const sync = async (values?: object | string, definition: ConfigDefinition = NUMBERS) => {
    if (values === undefined) rmSync(valuesFile)
    else writeFileSync(valuesFile, typeof values === 'string' ? values : JSON.stringify(values))
    using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const file = import.meta.filename
    await syncProject(q, { configs: [{ name: 'shop', definition, file, valuesFile }] })
    process.exitCode = undefined
    return write.mock.calls.map(([text]) => text).join('')
  }
  const stored = async () => {
    const entries = await q.getAll({ prefix: 'shop/' })
    return Object.fromEntries(entries.map((entry) => [entry.key.slice(5), entry.json()]))
  }
  return { q, sync, stored }
}

test('a field follows the values file until it is edited in the cluster', async () => {
  const { q, sync, stored } = setUp()
  await q.put('shop/earlier', '9')
  await sync({ $schema: 'x', earlier: 1, edited: 1, deleted: 1, follows: 1, removed: 1 })
  await q.put('shop/edited', '9')
  await q.delete('shop/deleted')
  const values = { edited: 2, deleted: 2, follows: 2, added: 2 }
  const kept = ['earlier', 'edited', 'deleted'].map(
    (name) => `shop/${name} keeps your local edit, which differs from shop.json.\n`,
  )
  expect(await sync(values)).toBe(`Applied shop.json: follows, removed, added\n${kept.join('')}`)
  expect([await sync(values), await sync()]).toEqual(['', ''])
  expect(await stored()).toEqual({ earlier: 9, edited: 9, follows: 2, added: 2 })

  // As after `config pull`, the file has the edit, so the field follows the file again.
  await sync({ edited: 9 })
  await sync({ edited: 3 })
  expect(await stored()).toEqual({ earlier: 9, edited: 3 })
})

test('an edit that races with the file wins, also if the file needs several writes', async () => {
  const edit = vi.fn()
  const { q, sync, stored } = setUp(edit)
  edit.mockImplementationOnce(() => q.put('shop/0', '9'))
  const values = Object.fromEntries(Array(300).fill(1).entries())
  await sync(values)
  expect(await stored()).toEqual({ ...values, 0: 9 })
})

test('a field can change its type in the definition and the file at once', async () => {
  const { q, sync, stored } = setUp()
  await sync({ a: 1 })
  await sync({ a: 'one' }, defineConfig('shop/', { fields: { a: z.string() }, failClosed: true }))
  expect(await stored()).toEqual({ a: 'one' })
  await expect(q.put('shop/a', '1')).rejects.toMatchObject({ reason: 'invalidValue' })
})

test.each(['', '{', '[]', 'null', '{"a":2,"b":"x"}', '{"shop/a":2}', '{"a":1e999}'])(
  'the values file %j is reported, and changes nothing',
  async (text) => {
    const { sync, stored } = setUp()
    await sync({ a: 1 })
    expect(await sync(text)).toMatch(/^Error: .*shop\.json/s)
    expect(await stored()).toEqual({ a: 1 })
  },
)
