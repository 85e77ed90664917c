import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

test.each([
  ['get', ''],
  ['del', '0\n'],
])("%s of a folder fails, with etcdctl's output", async (name, out) => {
  const url = await serve(async (request, response) => {
    const { range_end } = JSON.parse(Buffer.concat(await request.toArray()).toString())
    const kvs = range_end === btoa('flags0') ? [{ key: btoa('flags/a') }] : []
    response.end(JSON.stringify({ header: { revision: '1' }, kvs }))
  })
  const run = (key: string) => quorate(['--endpoints', url, name, key])
  expect(await run('flags/')).toEqual({ code: 1, out, err: expect.stringContaining('--prefix') })
  expect(await run('other/')).toEqual({
    code: 0,
    out,
    err: name === 'del' ? `Target: ${url}\n` : '',
  })
})
