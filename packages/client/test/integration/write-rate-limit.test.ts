/** `QUORATE_MAX_WRITES_PER_SECOND` in a real deployment. */
import { expect, onTestFinished, test } from 'vitest'
import { connect } from '../../src/index.ts'
import { startQuorate } from './servers.ts'

test('writes above the limit fail without effect, and deletes still work', async () => {
  const server = await startQuorate({ QUORATE_MAX_WRITES_PER_SECOND: '1' })
  onTestFinished(() => server.stop())
  const q = connect({ url: server.url })
  await q.put('first', 'v')
  const results = await Promise.allSettled(
    Array.from({ length: 100 }, async (_, i) => {
      const body = JSON.stringify({ key: btoa(`k/${i}`) })
      const response = await fetch(`${server.url}/v3/kv/put`, { method: 'POST', body })
      await response.text()
      if (!response.ok) throw Object.fromEntries(response.headers)
    }),
  )
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
  expect(errors.length).toBeGreaterThan(0)
  for (const headers of errors) {
    expect(headers).toMatchObject({ 'quorate-reason': 'writeRateLimited', 'retry-after': '1' })
    expect(headers).not.toHaveProperty('quorate-outcome')
  }
  await q.delete('first')
  expect(await q.count({ prefix: '' })).toBe(100 - errors.length)
  // The client waits and retries.
  await q.put('last', 'v')
})
