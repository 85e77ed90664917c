/** `config push` and `config pull`, against the real edge and members on virtual time. */
// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@quorate/client'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { useJumpingClock } from '../../../../test/harness/timers.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../../test/worker/deployment.ts'
import * as transport from '../../src/fetch.ts'

// A static import would check the whole CLI against the Workers types, which the deployment needs.
const { quorate } = await vi.importActual<{
  quorate(args: readonly string[]): Promise<{ code: number; out: string; err: string }>
}>('../run.ts')

useJumpingClock()

const SCHEMA = '{"additionalProperties":{"type":"integer"}}'
const result = (code: number, text: string) => ({ code, err: expect.stringContaining(text) })

/** Starts with a pushed file that has `a` and `b`, both 1. */
async function setUp() {
  const d = Deployment.single()
  const dir = temporaryDir(onTestFinished)
  const file = join(dir, 'shop.json')
  const fetch = (url: unknown, init?: RequestInit) => d.fetch(String(url), init)
  vi.stubEnv('XDG_CONFIG_HOME', dir)
  vi.spyOn(transport, 'fetchWith').mockReturnValue(fetch)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })
  const q = connect({ url: LOCAL_ORIGIN, fetch })
  await q.put('_quorate/schemas/shop/', SCHEMA)
  const run = (line: string) => quorate(['--endpoints', LOCAL_ORIGIN, ...line.split(' ')])
  const push = (values: object, flags = '') => {
    writeFileSync(file, JSON.stringify(values))
    return run(`config push shop/ ${file} --yes ${flags}`.trim())
  }
  /** Returns the stored fields, such as `a=1 b=1`. */
  const state = async () => {
    const entries = await q.namespace('shop/').getAll({ prefix: '' })
    return entries.map((entry) => `${entry.key}=${entry.text()}`).join(' ')
  }
  await push({ a: 1, b: 1 })
  return { q, file, run, push, state }
}

describe('an old job', () => {
  test.each([
    ['a=0', { a: 0, b: 1 }],
    ['a=0', { a: 0, b: 2 }],
    ['--reset a', { b: 1 }],
  ])('does not undo "set %s" after a push of %j', async (change, values) => {
    const { run, push } = await setUp()
    await run(`config set shop/ ${change}`)
    expect((await push(values)).code).toBe(0)
    expect(await push({ a: 1, b: 1 })).toMatchObject(result(1, 'add: --overwrite a\n'))
    await push(values, '--overwrite a')
    expect((await push({ a: 1, b: 1 })).code).toBe(0)
  })

  test.each([
    ['a=2', { a: 2, b: 1 }, 'a=1'],
    ['--reset a', { b: 1 }, 'a=1'],
    ['c=1', { a: 1, b: 1, c: 1 }, '--reset c'],
  ])('does not repeat "set %s" after it was taken back', async (change, values, back) => {
    const { run, push, state } = await setUp()
    await run(`config set shop/ ${change}`)
    await push(values)
    await run(`config set shop/ ${back}`)
    await push({ a: 1, b: 1 })
    expect([(await push(values)).code, await state()]).toEqual([1, 'a=1 b=1'])
  })
})

describe('a dry run', () => {
  const fields = (count: number) => Object.fromEntries(Array(count).fill(1).entries())

  test.each([
    ['the limit is 125', fields(126), ''],
    ['too large', { c: 'x'.repeat(1_600_000) }, ''],
    ['message', { a: 2 }, `-m ${'x'.repeat(5000)}`],
  ])('fails like the push: %s', async (text, values, flags) => {
    const { q, push, state } = await setUp()
    await q.put('_quorate/schemas/shop/', '{"additionalProperties":true}')
    const file = { a: 1, b: 1, ...values }
    expect(await push(file, `--dry-run ${flags}`)).toMatchObject(result(1, text))
    expect(await push(file, flags)).toMatchObject(result(1, text))
    expect(await state()).toBe('a=1 b=1')
  })

  test('of 125 changes passes, and writes nothing', async () => {
    const { q, push, state } = await setUp()
    const { revision } = await q.put('other', '')
    expect((await push({ a: 1, b: 1, ...fields(125) }, '--dry-run')).code).toBe(0)
    expect([(await q.put('other', '')).revision, await state()]).toEqual([revision + 1n, 'a=1 b=1'])
  })
})

test.each([
  ['a=0', { a: 1, b: 2, c: 3 }, 0, { a: 0, b: 2, c: 3 }],
  ['a=0', { a: 1 }, 0, { a: 0 }],
  ['--reset a', { a: 1, b: 2 }, 0, { b: 2 }],
  ['a=0 b=0', { a: 2, b: 1 }, 1, { a: 2, b: 0 }],
])('after "set %s", a pull keeps the edits in %j', async (change, edited, code, merged) => {
  const { run, file } = await setUp()
  await run(`config set shop/ ${change}`)
  writeFileSync(file, JSON.stringify(edited))
  expect((await run(`config pull shop/ ${file}`)).code).toBe(code)
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(merged)
})
