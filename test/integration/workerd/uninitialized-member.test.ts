import { expect, onTestFinished, test } from 'vitest'
import { address, start, temporaryDir } from '../../harness/processes.ts'

test('an object that is no member refuses a stream, and throws nothing', async () => {
  const dir = temporaryDir(onTestFinished)
  const args = [
    '--port',
    '0',
    '--data-dir',
    dir,
    '--entry',
    'test/integration/workerd/uninitialized-member.worker.ts',
  ]
  const response = await fetch(await address(start(args, { direct: true })))
  expect(await response.json()).toBe(503)
})
