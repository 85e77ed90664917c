/** `wrangler dev` compresses JSON without flushing, unless the response opts out. */
import { expect, test } from 'vitest'
import { withProgress } from '../../../src/worker/admin/progress.ts'
import { edge } from '../fake.ts'

test.each([
  ['/v3/watch', '{"create_request":{"key":"YQ=="}}'],
  ['/v3/lease/keepalive', '{"ID":1}{"ID":2}'],
  ['/v3/election/observe', '{"name":"YQ=="}'],
])('%s opts out of compression', async (path, body) => {
  const response = await edge().fetch(`http://localhost:2379${path}`, { method: 'POST', body })
  expect(response.headers.get('content-encoding')).toBe('identity')
  await response.body?.cancel()
})

test('progress reports opt out of compression', async () => {
  const response = await withProgress(async (report) => {
    report({ restored: '1' })
    return new Response('{}')
  })
  expect(response.headers.get('content-encoding')).toBe('identity')
  await response.text()
})
