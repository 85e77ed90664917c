import { expect, test } from 'vitest'
import { isUnused } from '../src/commands/dev.ts'
import { serve } from './run.ts'

test('a seed waits for a leader, but not for a cluster that rejects it', async () => {
  const statuses = [503, 504, 200, 400]
  const url = await serve((_, response) => {
    response.writeHead(statuses.shift() ?? 200).end('{"header":{"revision":"1"}}')
  })
  expect(await isUnused(url)).toBe(true)
  await expect(isUnused(url)).rejects.toThrow('--seed cannot read the cluster')
})
