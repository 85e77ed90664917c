import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

test.each(['get', 'del'])('%s suggests --prefix for a folder, only on a terminal', async (name) => {
  const url = await serve(async (request, response) => {
    const { range_end } = JSON.parse(Buffer.concat(await request.toArray()).toString())
    const kvs = range_end === btoa('flags0') ? [{ key: btoa('flags/a') }] : []
    response.end(JSON.stringify({ header: { revision: '1' }, kvs }))
  })
  const run = (key: string, isTTY: boolean) => quorate(['--endpoints', url, name, key], { isTTY })
  const plain = await run('flags/', false)
  expect(plain).toMatchObject({ code: 0, err: '' })
  expect(await run('flags/', true)).toEqual({ ...plain, err: expect.stringContaining('--prefix') })
  expect(await run('other/', true)).toEqual(plain)
})
