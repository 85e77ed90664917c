/** What `quorate create` rejects. The tutorial's integration test covers the apps that it creates. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { quorate } from './run.ts'

test.each(['My App', '-app', 'app-', 'a"b', 'quorate', 'a'.repeat(64)])(
  'rejects the name %s and writes nothing',
  async (name) => {
    const dir = temporaryDir(onTestFinished)
    expect((await quorate(['create', join(dir, name)])).err).toContain('invalid app name')
    expect(readdirSync(dir)).toEqual([])
  },
)

test('leaves an existing file or a non-empty directory alone', async () => {
  const dir = temporaryDir(onTestFinished)
  writeFileSync(join(dir, 'file'), '')
  expect((await quorate(['create', join(dir, 'file')])).err).toContain('already exists')
  mkdirSync(join(dir, 'app/.git'), { recursive: true })
  expect((await quorate(['create', join(dir, 'app')])).err).toContain('not empty')
  expect(readdirSync(dir, { recursive: true }).sort()).toEqual(['app', 'app/.git', 'file'])
})
