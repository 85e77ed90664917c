import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { isUnused, startArgs } from '../src/commands/dev.ts'
import { serve } from './run.ts'

test('a new cluster runs each member in its own process by default', () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const env = { DATA_DIR: dir }
  expect(startArgs(['--port', '0'], env)).toEqual(['--separate', '--port', '0'])
  expect(startArgs(['--together'], env)).toEqual([])
  expect(startArgs(['--separate'], env)).toEqual(['--separate'])
  writeFileSync(join(dir, 'quorate.json'), '{}')
  expect(startArgs([], env)).toEqual([])
  mkdirSync(join(dir, 'new'))
  expect(startArgs([`--data-dir=${join(dir, 'new')}`], env)).toHaveLength(2)
})

test('a seed waits for a leader, but not for a cluster that rejects it', async () => {
  const statuses = [503, 504, 200, 400]
  const url = await serve((_, response) => {
    response.writeHead(statuses.shift() ?? 200).end('{"header":{"revision":"1"}}')
  })
  expect(await isUnused(url)).toBe(true)
  await expect(isUnused(url)).rejects.toThrow('--seed cannot read the cluster')
})
