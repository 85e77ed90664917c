/** A named or default import of Zod cannot be tree-shaken, and doubles the upload of a small app. */
import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { root } from '../harness/processes.ts'

test('every page and source file imports Zod as a namespace', () => {
  const grep = ['grep', '-InE', '--untracked', `from ['"]zod(/[a-z0-9/]+)?['"]`]
  const lines = spawnSync('git', grep, { cwd: root, encoding: 'utf8' }).stdout.trim().split('\n')
  expect(lines.length).toBeGreaterThan(20)
  expect(lines.filter((line) => !/import (type |\* as \w+ from)/.test(line))).toEqual([])
})
