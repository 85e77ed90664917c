/**
 * The commands around rollouts, against the real edge and members on virtual time. No app reports
 * requests here, so a person or the deadline ends each rollout. See integration/rollout.test.ts.
 */
// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@quorate/client'
import {
  EndRollout,
  GetRollout,
  ReportRollout,
  SetCacheLifetime,
  StartRollout,
} from '@quorate/client/rpc'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import * as transport from '../src/fetch.ts'

// A static import would check the whole CLI against the Workers types, which the deployment needs.
const { quorate } = await vi.importActual<{
  quorate(args: readonly string[]): Promise<{ code: number; out: string; err: string }>
}>('./run.ts')

useJumpingClock()

const prefix = Buffer.from('shop/')
const SCHEMA = '{"additionalProperties":{"type":"integer"}}'
const result = (code: number, text: string) => ({ code, err: expect.stringContaining(text) })

/** Replaces a request of the CLI if it returns a response. */
type Hook = (path: string) => unknown

/** Starts with a pushed file that has `a` and `b`, both 1. */
async function setUp() {
  const d = Deployment.single()
  const dir = temporaryDir(onTestFinished)
  const file = join(dir, 'shop.json')
  const network = { hook: (() => {}) as Hook, paths: [] as string[] }
  const fetch = (url: unknown, init?: RequestInit) => d.fetch(String(url), init)
  vi.stubEnv('XDG_CONFIG_HOME', dir)
  vi.spyOn(transport, 'fetchWith').mockReturnValue(async (url, init) => {
    const path = new URL(url).pathname
    network.paths.push(path)
    const response = await network.hook(path)
    return response instanceof Response ? response : fetch(url, init)
  })
  const listeners = process.listeners('SIGINT')
  const interrupt = () => {
    for (const listener of process.listeners('SIGINT'))
      if (!listeners.includes(listener)) listener('SIGINT')
  }
  onTestFinished(() => {
    interrupt()
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })
  const q = connect({ url: LOCAL_ORIGIN, session: false, fetch })
  await q.call(SetCacheLifetime, { lifetime_ms: 1000 })
  await q.put('_quorate/schemas/shop/', SCHEMA)
  const run = (line: string) => quorate(['--endpoints', LOCAL_ORIGIN, ...line.split(' ')])
  const push = (values: object, flags = '') => {
    writeFileSync(file, JSON.stringify(values))
    return run(`config push shop/ ${file} --yes ${flags}`.trim())
  }
  const rollout = async () => (await q.call(GetRollout, { prefix })).rollout
  const start = (field = 'a', value = '2') =>
    q.call(StartRollout, { prefix, changes: [{ field, value: Buffer.from(value) }] })
  const end = async (promote: boolean) =>
    q.call(EndRollout, { prefix, id: (await rollout())?.id, promote })
  /** Returns the rollout's state and the stored fields, such as `RUNNING a=1 b=1`. */
  const state = async () => {
    const fields = await q.getAll({ from: 'shop/a', to: 'shop/z' })
    const texts = fields.map((entry) => `${entry.key.slice(5)}=${entry.text()}`)
    return [(await rollout())?.state ?? 'NONE', ...texts].join(' ')
  }
  /** Runs each step before one of the command's next requests for `path`. */
  const before = (path: string, ...steps: (() => unknown)[]) => {
    network.hook = (each) => each === `/v3/${path}` && steps.shift()?.()
  }
  await push({ a: 1, b: 1 })
  return { d, q, network, file, run, push, rollout, start, end, state, before, interrupt }
}

const skip = () => {}
const failure = (status: number, code: number) => () =>
  Response.json({ code, message: 'planted' }, { status })

describe('following', () => {
  const SET = 'config set shop/ a=2 b=1 --rollout'

  test.each([
    [true, 0, 'promoted', 'PROMOTED a=2 b=1'],
    [false, 6, 'aborted', 'ABORTED a=1 b=1'],
  ])('prints each state once (promoted: %s)', async (promote, code, last, stored) => {
    const { run, before, end, state, network } = await setUp()
    before('rollout/get', skip, skip, skip, skip, () => end(promote))
    const { out, ...rest } = await run(`${SET} --json`)
    const lines = out.trim().split('\n')
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { state: 'running', fields: ['a'] },
      { state: last, settled: true },
    ])
    expect([rest.code, await state()]).toEqual([code, stored])
    expect(network.paths.at(-1)).toContain('settle')
  })

  test('passes on the options', async () => {
    const { run, rollout } = await setUp()
    const { code } = await run(`${SET} --stages 5,20% --deadline 2h -m why --detach`)
    const { stages, message, deadline = 0n, started_at = 0n } = (await rollout()) ?? {}
    expect([code, stages, message, deadline - started_at]).toEqual([0, [5, 20], 'why', 7_200_000n])
  })

  test('finds its result after another rollout has been promoted', async () => {
    const { run, before, end, start } = await setUp()
    before('rollout/get', skip, skip, async () => {
      await end(false)
      await start('b')
      await end(true)
    })
    expect(await run(SET)).toMatchObject(result(6, 'Aborted'))
  })

  test('survives an outage', async () => {
    const { run, network, end } = await setUp()
    let outageEnd: number | undefined
    network.hook = (path) => {
      if (!network.paths.includes('/v3/rollout/start') || path === '/v3/rollout/start') return
      outageEnd ??= Date.now() + 120_000
      if (Date.now() < outageEnd) return failure(503, 14)()
      network.hook = skip
      return end(true)
    }
    expect(await run(SET)).toMatchObject(result(0, 'Retrying.\nThe cluster responds again.\n'))
  })

  test('does not succeed if the promotion has not settled', async () => {
    const { run, network, end, rollout } = await setUp()
    network.hook = async (path) => {
      if (path.includes('settle')) return failure(403, 7)()
      return (await rollout())?.state === 'RUNNING' && end(true)
    }
    const out = expect.stringMatching(/"promoted".*"settled":false/)
    expect(await run(`${SET} --json`)).toMatchObject({ code: 8, out })
  })

  test('stops at Ctrl+C, and the rollout continues', async () => {
    const { run, before, interrupt, state, end } = await setUp()
    before('rollout/get', skip, skip, interrupt)
    expect(await run(SET)).toMatchObject(result(9, 'quorate config abort shop/'))
    expect(await state()).toBe('RUNNING a=1 b=1')
    before('rollout/get', skip, skip, () => end(true))
    expect(await run('config rollout shop/ --follow')).toMatchObject(result(0, 'Promoted'))
  })

  test.each([
    ['config set shop/ a=x --rollout', 1, 'invalid values'],
    ['config set shop/ a=1 --rollout', 0, 'Nothing to change'],
    ['config set shop/ a=2 --stages 10', 128, '--stages requires --rollout'],
    ['config set shop/ a=2 --rollout --bake 0s', 1, 'at least 1s'],
    ['config set shop/ a=2 --rollout --ignore nonsense', 1, 'the signals to ignore'],
    ['config rollout shop/ a=2', 128, "too many arguments for 'rollout'"],
    ['config rollout shop/ --file=f.json', 1, "unknown option '--file=f.json'"],
  ])('%s starts and writes nothing', async (line, code, text) => {
    const { run, state } = await setUp()
    expect(await run(line)).toMatchObject(result(code, text))
    expect(await state()).toBe('NONE a=1 b=1')
  })
})

describe('ending', () => {
  test.each([
    ['config abort shop/', 'the abort is in effect', 'ABORTED a=1 b=1'],
    ['config promote shop/', 'the promotion is in effect', 'PROMOTED a=1 b=1 c=2'],
    ['config set shop/ --reset c', 'Ended the rollout of c=2', 'ABORTED a=1 b=1'],
    ['config set shop/ b=2', 'the rollout of c=2 is running', 'RUNNING a=1 b=2'],
    ['config rollback shop/ --to 3', 'Ended the rollout of c=2', 'ABORTED a=1 b=1'],
    ['rollback shop/ --prefix --to 3 --dry-run', 'c=2 is running', 'RUNNING a=1 b=1'],
    ['config get shop/', 'the rollout of c=2 is running', 'RUNNING a=1 b=1'],
  ])('%s says "%s"', async (line, text, stored) => {
    const { run, start, state } = await setUp()
    await start('c')
    expect(await run(line)).toMatchObject(result(0, text))
    expect(await state()).toBe(stored)
  })

  test('an unchanged value ends a rollout, once, and is not rolled out beside it', async () => {
    const { run, start } = await setUp()
    await start()
    expect(await run('config set shop/ a=1 --rollout')).toMatchObject(result(1, 'still running'))
    expect(await run('config set shop/ a=1')).toMatchObject(result(0, 'Ended the rollout of a=2'))
    expect((await run('config set shop/ --reset c')).err).not.toContain('Ended')
  })

  test('an abort settles even if nothing is running', async () => {
    const { run, network, start, end } = await setUp()
    for (const text of ['There has been no rollout', 'None is running']) {
      expect(await run('config abort shop/')).toMatchObject(result(0, text))
      expect(network.paths.at(-1)).toContain('settle')
      await start()
      await end(false)
    }
  })

  test.each([
    ['abort', true, 7, 'already been promoted'],
    ['promote', false, 6, 'already been aborted'],
  ])('config %s fails if it comes too late', async (name, promote, code, text) => {
    const { run, start, end, before } = await setUp()
    await start()
    before('rollout/end', () => end(promote))
    for (const _ of ['while it runs', 'before it runs'])
      expect(await run(`config ${name} shop/`)).toMatchObject(result(code, text))
  })

  test('a rollback undoes a promotion that overtakes it', async () => {
    const { run, start, end, before, state } = await setUp()
    await start()
    before('kv/txn', () => end(true))
    expect((await run('config rollback shop/ --to 3')).code).toBe(0)
    expect(await state()).toBe('PROMOTED a=1 b=1')
  })
})

describe('a push during the rollout of a=2', () => {
  async function setUpPush() {
    const fixture = await setUp()
    await fixture.push({ a: 2, b: 1 }, '--rollout --detach')
    return fixture
  }

  test.each([
    [{ a: 1, b: 1 }, '', 1, 'RUNNING a=1 b=1'],
    [{ a: 1, b: 1 }, '--rollout', 1, 'RUNNING a=1 b=1'],
    [{ a: 3, b: 1 }, '--dry-run --abort-rollout', 0, 'RUNNING a=1 b=1'],
    [{ a: 1, b: 1 }, '--abort-rollout', 0, 'ABORTED a=1 b=1'],
    [{ b: 2 }, '', 1, 'RUNNING a=1 b=1'],
    [{ a: 3, b: 2 }, '--keep-rollout', 0, 'RUNNING a=1 b=2'],
    [{ a: 3, b: 2 }, '--abort-rollout', 0, 'ABORTED a=3 b=2'],
    [{ a: 2, b: 1 }, '', 0, 'RUNNING a=1 b=1'],
    [{ a: 2, b: 2 }, '--abort-rollout', 0, 'RUNNING a=1 b=2'],
    [{ a: 2, b: 2 }, '--rollout', 1, 'RUNNING a=1 b=1'],
    [{ a: 2, b: 2 }, '--rollout --abort-rollout --detach', 0, 'RUNNING a=1 b=1'],
  ])('of %j with "%s" exits with %i and leaves %s', async (values, flags, code, stored) => {
    const { push, state } = await setUpPush()
    expect(await push(values, flags)).toMatchObject(result(code, 'the rollout of a=2'))
    expect(await state()).toBe(stored)
  })

  test('of the same file with --rollout follows it', async () => {
    const { push, before, end } = await setUpPush()
    before('rollout/get', skip, skip, () => end(false))
    expect(await push({ a: 2, b: 1 }, '--rollout')).toMatchObject(result(6, 'Aborted'))
  })

  test.each([1, 2])('with b=%i lets the promotion count as a push', async (b) => {
    const { push, end, run, state } = await setUpPush()
    await push({ a: 2, b })
    await end(true)
    await run('config set shop/ a=1')
    expect(await push({ a: 2, b })).toMatchObject(result(1, 'shop/a was set to 1'))
    await run('config set shop/ a=2')
    await push({ a: 3, b })
    expect(await state()).toBe(`PROMOTED a=3 b=${b}`)
  })

  test('does not store the value after an abort, unless told to', async () => {
    const { push, end, start, state } = await setUpPush()
    await end(false)
    await start('b')
    await end(false)
    expect(await push({ a: 2, b: 1 })).toMatchObject(result(1, 'whose rollout was aborted'))
    expect(await state()).toBe('ABORTED a=1 b=1')
    await push({ a: 2, b: 1 }, '--overwrite a')
    expect(await state()).toBe('ABORTED a=2 b=1')
  })

  test('stores another value after an abort', async () => {
    const { push, end, state } = await setUpPush()
    await push({ a: 2, b: 1 })
    await end(false)
    await push({ a: 22, b: 1 })
    expect(await state()).toBe('ABORTED a=22 b=1')
  })
})

test.each([
  ['a long value', { a: 1, b: 1, text: 'long '.repeat(20) }],
  ['a reset', { a: 1 }],
])('a push does not store %s whose rollout was aborted', async (_, values) => {
  const { q, push, end } = await setUp()
  await q.put('_quorate/schemas/shop/', '{"additionalProperties":true}')
  await push(values, '--rollout --detach')
  await end(false)
  expect(await push(values)).toMatchObject(result(1, 'whose rollout was aborted'))
})

describe('an old job', () => {
  test.each([
    ['a=0', { a: 0, b: 1 }, ''],
    ['a=0', { a: 0, b: 2 }, ''],
    ['--reset a', { b: 1 }, ''],
    ['a=0', { a: 0, b: 2 }, '--rollout --detach'],
  ])('does not undo "set %s" after a push of %j %s', async (change, values, flags) => {
    const { run, push, end } = await setUp()
    await run(`config set shop/ ${change}`)
    expect((await push(values, flags)).code).toBe(0)
    if (flags) await end(true)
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
    expect([(await push(values)).code, await state()]).toEqual([1, 'NONE a=1 b=1'])
  })

  test('does not restart a rollout that a kill switch has ended', async () => {
    const { run, push } = await setUp()
    const job = () => push({ a: 2, b: 1 }, '--rollout --detach')
    await job()
    await run('config set shop/ a=1')
    expect(await job()).toMatchObject(result(1, 'shop/a was set to 1'))
  })

  test('does not restart a rollout that was aborted, unless told to', async () => {
    const { push, end, state } = await setUp()
    const job = (flags = '') => push({ a: 2, b: 1 }, `--rollout --detach${flags}`)
    await job()
    await end(false)
    expect(await job()).toMatchObject(result(1, 'whose rollout was aborted'))
    expect(await state()).toBe('ABORTED a=1 b=1')
    await job(' --overwrite a')
    expect(await state()).toBe('RUNNING a=1 b=1')
  })

  test('does not store an aborted value after a compaction', async () => {
    const { q, run, push, start, end } = await setUp()
    await push({ a: 2, b: 1 }, '--rollout --detach')
    await end(false)
    await start('b')
    await end(false)
    expect((await run(`compaction ${(await q.put('other', '')).revision}`)).code).toBe(0)
    expect(await push({ a: 2, b: 2 })).toMatchObject(result(1, '--overwrite a --overwrite b\n'))
  })
})

describe('a dry run', () => {
  const fields = (count: number) => Object.fromEntries(Array(count).fill(1).entries())

  test.each([
    ['the limit is 125', fields(126), ''],
    ['too large', { c: 'x'.repeat(1_600_000) }, ''],
    ['message', { a: 2 }, `-m ${'x'.repeat(5000)}`],
    ['1 to 16 fields', fields(17), '--rollout'],
    ['ascending percentages', { a: 2 }, '--rollout --stages 90'],
  ])('fails like the push, which then aborts nothing: %s', async (text, values, flags) => {
    const { q, push, start, state } = await setUp()
    await q.put('_quorate/schemas/shop/', '{"additionalProperties":true}')
    const file = { a: 1, b: 1, ...values }
    expect(await push(file, `--dry-run ${flags}`)).toMatchObject(result(1, text))
    await start('b')
    expect(await push(file, `--abort-rollout ${flags}`)).toMatchObject(result(1, text))
    expect(await state()).toBe('RUNNING a=1 b=1')
  })

  test.each([
    [125, ''],
    [16, '--rollout'],
  ])('of %i changes passes, and writes nothing %s', async (count, flags) => {
    const { q, push, state } = await setUp()
    const { revision } = await q.put('other', '')
    expect((await push({ a: 1, b: 1, ...fields(count) }, `--dry-run ${flags}`)).code).toBe(0)
    expect([(await q.put('other', '')).revision, await state()]).toEqual([
      revision + 1n,
      'NONE a=1 b=1',
    ])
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

test('a push stores a long value whose end was fixed after an abort', async () => {
  const { q, push, end } = await setUp()
  await q.put('_quorate/schemas/shop/', '{"additionalProperties":true}')
  const text = 'long '.repeat(20)
  await push({ a: 1, b: 1, text: `${text}tpyo` }, '--rollout --detach')
  await end(false)
  await push({ a: 1, b: 1, text: `${text}typo` })
  expect((await q.get('shop/text'))?.json()).toBe(`${text}typo`)
})

test('a push does not roll out over a change that overtakes it', async () => {
  const { q, push, before, state } = await setUp()
  before('rollout/start', () => q.put('shop/a', '0'))
  expect(await push({ a: 2, b: 1 }, '--rollout')).toMatchObject(result(1, 'changed meanwhile'))
  expect(await state()).toBe('NONE a=0 b=1')
})

test.each([
  ['server', failure(404, 5)],
  ['member', failure(501, 12)],
])('an old %s takes other commands, and rejects a rollout', async (_, respond) => {
  const { run, push, network, state } = await setUp()
  network.hook = (path) => path.includes('/rollout/') && respond()
  expect((await push({ a: 2, b: 1 })).code).toBe(0)
  expect((await run('config get shop/')).err).not.toContain('rollout')
  expect(await push({ a: 3, b: 1 }, '--rollout')).toMatchObject(result(1, 'cannot run rollouts'))
  expect(await run('config abort shop/')).toMatchObject(result(1, 'cannot run rollouts'))
  expect(await state()).toBe('NONE a=2 b=1')
})

test('a value that an app has rejected is shown, as one line of text', async () => {
  const { q, run, file } = await setUp()
  const rejection = { field: 'a', mod_revision: (await q.get('shop/a'))?.revision, reason: 'o\ndd' }
  await q.call(ReportRollout, { prefix, rejections: [rejection] })
  const line = 'An app has rejected shop/a: o\\ndd\n'
  expect((await run('config rollout shop/')).out).toContain(line)
  for (const args of ['get shop/', `diff shop/ ${file}`, 'set shop/ b=2'])
    expect((await run(`config ${args}`)).err).toContain(line)
})

test('the history shows a finished rollout as one entry, in words', async () => {
  const { run } = await setUp()
  await run('config set shop/ a=2 --rollout --detach -m why')
  await run('config promote shop/ -m fine')
  const { out } = await run('config history shop/ --limit 1')
  expect(out.split('\n').slice(1, 4)).toEqual([
    '  shop/a  2',
    '  Result of the rollout of a=2 ("why"):',
    expect.stringMatching(/^ {4}Promoted as revision 4\. .*fine/),
  ])
})

test('export and import leave the keys of rollouts alone', async () => {
  const { run, start, end, file, state } = await setUp()
  await start()
  await end(false)
  await run(`export shop/ -o ${file}`)
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ a: 1, b: 1 })
  writeFileSync(file, '{"a":3,".rollout/candidate":{}}')
  expect((await run(`import ${file} shop/ --delete`)).code).toBe(0)
  expect(await state()).toBe('ABORTED a=3')
})
