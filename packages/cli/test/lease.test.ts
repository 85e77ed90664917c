import { json } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

test.each([
  ['put k v --ttl 60', true],
  ['lease grant 60 --fixed', true],
  ['lease grant 60', false],
])('%s asks for a fixed lease: %s', async (args, isFixed) => {
  const marks: boolean[] = []
  const url = await serve(async (request, response) => {
    if (request.url === '/v3/lease/grant')
      marks.push(Object(await json(request)).quorate_fixed ?? false)
    response.end('{"header":{"revision":"1"}}')
  })
  const { code } = await quorate(['--endpoints', url, ...args.split(' ')])
  expect([code, marks]).toEqual([0, [isFixed]])
})
