import { expect, onTestFinished, test } from 'vitest'
import { startServer } from './server.ts'

test('an uninitialized object rejects a peer stream without throwing', async () => {
  const { url } = await startServer(
    onTestFinished,
    '--entry',
    'test/integration/workerd/uninitialized-member.worker.ts',
  )
  const response = await fetch(url)
  expect(await response.json()).toBe(503)
})
