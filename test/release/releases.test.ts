import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDir } from '../harness/processes.ts'
import { extractCommit } from './releases.ts'

test('a release that is missing from the history fails with instructions', ({ onTestFinished }) => {
  const dir = join(temporaryDir(onTestFinished), 'source')
  expect(() => extractCommit('1'.repeat(40), dir)).toThrow('git fetch --unshallow')
  expect(existsSync(dir)).toBe(false)
})
