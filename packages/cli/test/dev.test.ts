import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startArgs } from '../src/commands/dev.ts'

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
