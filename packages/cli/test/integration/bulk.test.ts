/** Import, export and rollback with leased keys, bad input and hostile values. */
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from '@quorate/client'
import { LeaseGrant } from '@quorate/client/rpc'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { quorate, serve } from '../run.ts'

const cluster = await sharedCluster()
const q = connect({ url: cluster.url, timeout: 60_000 })
afterAll(() => q.close())
// Lease IDs are signed, and a caller may choose them.
const { ID: lease } = await q.call(LeaseGrant, { ID: -7n, TTL: 3600n })
const base64 = (key: string) => btoa(key)

/** Replaces the cluster's keys. `empty` is a revision at which there were none. */
async function setUp(keys: Readonly<Record<string, string>> = {}) {
  const empty = String((await q.delete({ prefix: '' }, { all: true })).revision)
  for (const [key, value] of Object.entries(keys)) await q.put(key, value)
  const hooks = { beforeWrite: async (): Promise<unknown> => undefined }
  const url = await serve(async (request, response) => {
    const body = await text(request)
    if (/request_(put|delete)/.test(body)) await hooks.beforeWrite()
    const result = await fetch(cluster.url + request.url, { method: 'POST', body })
    response.writeHead(result.status).end(await result.text())
  })
  const run = (...args: string[]) =>
    quorate(['--endpoints', url, '--command-timeout', '60s', ...args])
  const dir = temporaryDir(onTestFinished)
  const importing = (content: object, ...args: string[]) => {
    writeFileSync(join(dir, 'keys.json'), JSON.stringify(content))
    return run('import', join(dir, 'keys.json'), '--raw', ...args)
  }
  const stored = async () =>
    Object.fromEntries((await q.getAll({ prefix: '' })).map((e) => [e.key, e.text()]))
  return { empty, run, dir, importing, stored, hooks }
}

test('a large import writes nothing without --batches', async () => {
  const { importing, stored } = await setUp()
  const keys = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`k${i}`, '1']))
  const rejected = await importing(keys)
  expect(rejected).toMatchObject({ code: 1, err: expect.stringContaining('--batches') })
  expect(rejected.err).not.toContain('Imported')
  expect((await importing(keys, '--dry-run')).err).toContain('needs --batches')
  expect(await stored()).toEqual({})
  await importing(keys, '--batches')
  expect(await stored()).toEqual(keys)
})

test('an import skips leased keys, and lists them', async () => {
  const { importing, stored } = await setUp({ 'a/old': 'x' })
  for (const key of ['a/listed', 'a/lock']) await q.put(key, 'held', { lease })
  const args = [{ listed: 'new', new: 'new' }, 'a/', '--delete'] as const
  expect(JSON.parse((await importing(...args, '--dry-run', '-w', 'json')).out)).toEqual({
    changes: [
      { type: 'put', key: base64('a/new') },
      { type: 'deleted', key: base64('a/old') },
    ],
    unchanged: 0,
    skipped: ['a/listed', 'a/lock'].map(base64),
  })
  expect((await importing(...args)).err).toMatch(
    /^Target: .*\nSkipped 2 keys with a lease:\n {2}a\/listed\n {2}a\/lock\nImported 1 new and 0 changed keys, deleted 1; 0 unchanged.\n$/,
  )
  expect(await stored()).toEqual({ 'a/listed': 'held', 'a/lock': 'held', 'a/new': 'new' })
})

test.each([
  ['a/new', []],
  ['a/new', ['--batches']],
  ['a/old', ['--batches']],
])('an import fails if %s gets a lease after the plan, with %j', async (key, flags) => {
  const { importing, stored, hooks } = await setUp({ 'a/old': 'x' })
  hooks.beforeWrite = () => q.put(key, 'held', { lease })
  const { code, err } = await importing({ new: 'new' }, 'a/', '--delete', ...flags)
  expect([code, err]).toEqual([
    1,
    expect.stringMatching(/^Target: .*\nError: Nothing was imported/),
  ])
  expect(await stored()).toEqual({ 'a/old': 'x', [key]: 'held' })
})

test.each([
  ['--allow-empty', {}, 'shop/', { 'shopify/a': '1' }],
  ['--allow-partial-prefix', { '/a': '1' }, 'shop', { 'shop/a': '1' }],
])('--delete is rejected without %s', async (flag, content, prefix, left) => {
  const before = { 'shop/a': '1', 'shopify/a': '1' }
  const { importing, stored } = await setUp(before)
  const { code, err } = await importing(content, prefix, '--delete')
  expect([code, err, await stored()]).toEqual([3, expect.stringContaining(flag), before])
  await importing(content, prefix, '--delete', flag)
  expect(await stored()).toEqual(left)
})

test('an import and an export reject a directory', async () => {
  const { run, dir } = await setUp({ a: '1' })
  for (const args of [
    ['import', dir],
    ['import', '--format', 'json', dir],
    ['export', '-o', dir],
    ['export', '--format', 'json', '-o', `${dir}/new/`],
  ])
    expect(await run(...args)).toMatchObject({
      code: 128,
      err: expect.stringContaining(
        `Error: expected a file, but ${args.at(-1)} names a directory\nUse a JSON, YAML or .env file, such as keys.json.\n`,
      ),
    })
  expect(readdirSync(dir)).toEqual([])
})

test('an import that changes nothing settles what it has read', async () => {
  const { run, importing } = await setUp({ a: '1' })
  await run('cache-lifetime', '0s')
  // A failed settle is why an import is repeated, so the repetition must settle too.
  const { code, err } = await importing({ a: '1' }, '--settle', '--explain')
  expect([code, err]).toEqual([0, expect.stringMatching(/^settle /m)])
  expect((await importing({}, '--settle')).code).toBe(0)
})

test('rejects two spellings of one key', async () => {
  const { importing } = await setUp()
  expect((await importing({ a: '1', '$base64:YQ==': '2' })).err).toContain('duplicate key: a')
})

test('an export and a rollback skip leased keys, and report it', async () => {
  const { empty, run, stored } = await setUp({ 'a/flag': 'on' })
  await q.put('a/lock', 'held', { lease })
  const { out, err } = await run('export', 'a/')
  expect([JSON.parse(out), err]).toEqual([
    { flag: { $text: 'on' } },
    expect.stringContaining('Skipped 1'),
  ])
  const rollback = ['rollback', 'a/', '--prefix', '--to', empty]
  const skipped = 'Skipped 1 key with a lease:\n  a/lock\n'
  // The changes are indented too, so they must not follow the list of skipped keys.
  expect((await run(...rollback, '--dry-run')).out).toContain(`on → (none)\n${skipped}Dry run`)
  expect(JSON.parse((await run(...rollback, '-y', '-w', 'json')).out)).toMatchObject({
    changed: true,
    skipped: [base64('a/lock')],
  })
  expect((await run(...rollback, '-y')).out).toContain(`${skipped}All other keys already match`)
  expect(await stored()).toEqual({ 'a/lock': 'held' })
})

test.each([
  ['deep JSON', `${'['.repeat(20_000)}${']'.repeat(20_000)}`],
  ['deep and wide JSON', `${'['.repeat(2500)}${Array(20_000).fill(0)}${']'.repeat(2500)}`],
  ['wide JSON', `${'['.repeat(60)}${Array(50_000).fill(0)}${']'.repeat(60)}`],
  ['many lines', '\x1b\n'.repeat(150_000)],
])('the commands that inspect a value print a bounded amount for %s', async (_, value) => {
  const { empty, run } = await setUp({ k: value })
  for (const command of ['history k --diff --limit 1', `rollback k --to ${empty} --dry-run`]) {
    const { code, out } = await run(...command.split(' '))
    expect(code, command).toBe(0)
    expect(out.length, command).toBeLessThan(750_000)
  }
})
