/** `quorate config` and `quorate doctor` in a project that has a definition. */
import { execFile } from 'node:child_process'
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@quorate/client'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { quorate } from '../run.ts'

const cluster = await sharedCluster()
const q = connect({ url: cluster.url, timeout: 60_000 })
afterAll(() => q.close())

const BIN = join(root, 'packages/cli/bin/quorate.js')
const SCHEMA_KEY = '_quorate/schemas/shop/'
const RECORD_KEY = '_quorate/pushes/shop/'
const TARGET = ['--endpoints', cluster.url, '--command-timeout', '60s']
const DEFINITION = `import { defineConfig } from '${join(root, 'packages/client/src/config/definition.ts')}'
import * as z from 'zod'
export const shop = defineConfig('shop/', {
  fields: {
    checkout: z.boolean(),
    banner: z.string().refine((text) => !text.includes('<'), 'no HTML').default('Hi'),
    slug: z.string().regex(/^([a-z0-9]+-?)+$/).optional(),
    flags: z.unknown().optional(),
  },
  fallback: { checkout: false },
})`
const RECORD = DEFINITION.replace(/fields:.*/s, 'entries: z.unknown(), fallback: {} })')
const PUBLISHED = {
  checkout: { type: 'boolean' },
  banner: { type: 'string' },
  slug: { type: 'string', pattern: '^([a-z0-9]+-?)+$' },
  flags: {},
  newer: { type: 'number' },
}

const run = (line: string, ...args: string[]) => quorate([...TARGET, ...line.split(' '), ...args])
/** Runs a command in a process of its own, and rejects if it fails. */
const runProcess = (cwd: string, line: string) =>
  promisify(execFile)(process.execPath, [BIN, ...TARGET, ...line.split(' ')], { cwd })
const failure = (text: string) => ({ code: 1, err: expect.stringContaining(text) })

async function stored() {
  const entries = await q.getAll({ prefix: 'shop/' })
  return Object.fromEntries(entries.map((entry) => [entry.key.slice(5), entry.json()]))
}

/** Replaces the cluster's keys, and enters a new project. */
async function setUp(fields: object = {}, definition = DEFINITION) {
  await q.delete({ prefix: '' }, { all: true })
  for (const [name, value] of Object.entries(fields))
    await q.put(`shop/${name}`, JSON.stringify(value))
  const { revision } = await q.put(SCHEMA_KEY, JSON.stringify({ properties: PUBLISHED }))
  const dir = temporaryDir(onTestFinished)
  symlinkSync(join(root, 'node_modules'), join(dir, 'node_modules'))
  writeFileSync(join(dir, 'quorate.config.ts'), definition)
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(dir)
  onTestFinished(() => cwd.mockRestore())
  const file = join(dir, 'shop.json')
  const push = (values: object, ...flags: string[]) => {
    writeFileSync(file, JSON.stringify(values))
    return run('config push shop/ --yes', ...flags)
  }
  return { dir, file, push, revision }
}

test('only the first publish applies the values file', async () => {
  const { file } = await setUp()
  await q.delete(SCHEMA_KEY)
  writeFileSync(file, '{"checkout":true}')
  await run('config publish')
  expect(await stored()).toEqual({ checkout: true })
  await q.delete('shop/checkout')
  await run('config publish')
  expect(await stored()).toEqual({})
})

describe('set', () => {
  test.each([
    ['banner=Back in <1 hour', 'shop/banner: no HTML'],
    ['newer=x', 'the definition lacks "newer"'],
    ['--reset=banne', 'Did you mean "banner"?'],
  ])('rejects %s, and prints the command for the valid fields', async (argument, text) => {
    await setUp({ checkout: true })
    const result = await run('config set shop/ checkout=false --settle', argument, '-m', 'a b')
    expect(result).toMatchObject(failure(text))
    expect(result.err).toContain('Nothing was written')
    expect(result.err.split('\n').at(-2)).toBe(
      `  quorate ${TARGET.join(' ')} config set shop/ checkout=false --settle -m 'a b'`,
    )
    expect(await stored()).toEqual({ checkout: true })
  })

  test('does not name the published schema for a field that it lacks too', async () => {
    await setUp({ checkout: true })
    const result = await run('config set shop/ banne=a')
    expect(result).toMatchObject(failure('Did you mean "banner"?'))
    expect(result.err).not.toContain('Using the published schema')
  })

  test('says that the prefix is missing', async () => {
    expect((await run('config set shop/checkout=false')).err).toContain(
      'expected a prefix, and then',
    )
  })

  test('does not print a password', async () => {
    await setUp()
    const { err } = await run('config set shop/ checkout=false banner=< --password=secret')
    expect(err).toMatch(/config set shop\/ checkout=false\n$/)
  })

  test('--no-verify skips only the local checks', async () => {
    await setUp()
    expect(await run('config set shop/ banner=< checkout=flase --no-verify')).toMatchObject(
      failure("shop/ banner='<' --no-verify\n"),
    )
    await run('config set shop/ banner=< --no-verify')
    expect(await stored()).toEqual({ banner: '<' })
  })

  test.each([
    ['another field is invalid', DEFINITION, 'Saved'],
    ['the definition is malformed', '<<<<<<< HEAD', 'does not load'],
    ['the definition exits', 'process.exit(0)', 'it calls process.exit'],
    ['the definition hangs', 'await new Promise(() => {})', 'did not finish'],
  ])('works if %s', async (_, definition, text) => {
    await setUp({ banner: '<' }, definition)
    expect((await run('config set shop/ checkout=false')).err).toContain(text)
    expect(await stored()).toEqual({ banner: '<', checkout: false })
  })

  test("works if another field's validator cannot reach its service", async () => {
    const down = "async () => { throw new Error('down') }"
    const { dir } = await setUp({}, DEFINITION.replace(/slug:.*/, `slug: z.any().refine(${down}),`))
    const { stderr } = await runProcess(dir, 'config set shop/ checkout=false')
    expect(stderr).toContain('Warning: ignoring an error that was not handled: down\n')
    expect(await stored()).toEqual({ checkout: false })
  })

  test('does not report a misspelled record entry as reset', async () => {
    await setUp({ acme: 1 }, RECORD)
    await run('config publish')
    expect(await run('config set shop/ --reset acm')).toEqual({
      code: 0,
      out: '',
      err: `Target: ${cluster.url}\nshop/acm is not set.\nNothing to change.\n`,
    })
  })

  test('takes types from the definition alone, and refuses a prefix without a schema', async () => {
    await setUp({ checkout: 'flase' })
    await q.delete(SCHEMA_KEY)
    await run('config set shop/ checkout=false banner=12')
    for (const flags of [[], ['--no-verify']])
      expect(await run('config set shp/ checkout=false', ...flags)).toMatchObject(
        failure('Nothing was written'),
      )
    expect(await stored()).toEqual({ checkout: false, banner: '12' })
    expect((await run('config get')).out).toBe('shop/  (not published)\n')
  })
})

describe.each(['definition', 'published schema', 'both'])('set of a flag, with %s', (source) => {
  const FLAGS = `import { defineConfig } from '${join(root, 'packages/client/src/config/definition.ts')}'
import { flagSchema } from '${join(root, 'packages/openfeature/src/flag.ts')}'
export const shop = defineConfig('shop/', { entries: flagSchema, fallback: {} })`

  test('never stores a mistake as a string', async () => {
    const { dir } = await setUp({ on: true, color: 'red' }, FLAGS)
    await (source === 'definition' ? q.delete(SCHEMA_KEY) : run('config publish'))
    if (source === 'published schema') rmSync(join(dir, 'quorate.config.ts'))
    for (const [argument = '', text = ''] of [
      ['new={"state":"ENABLED","variants":{},"targeting":{"iff":[]}}', 'targeting.iff'],
      ['new={"state":"ENABLED"', 'JSON'],
      ['on=False', 'JSON'],
    ])
      expect(await run('config set shop/', argument)).toMatchObject(failure(text))
    await run('config set shop/ on="auto" color=blue size=big')
    expect(await stored()).toEqual({ on: 'auto', color: 'blue', size: 'big' })
  })
})

describe('get', () => {
  test('shows what the app serves, and doctor names the invalid field', async () => {
    await setUp({ banner: 'Sale' })
    await q.put('shop/banner', '"<"')
    expect((await run('config get shop/')).out.split('\n').slice(0, 2)).toEqual([
      'checkout = false  (not set, so the fallback applies)',
      'banner = "Sale"  (the stored "<" is invalid: shop/banner: no HTML)',
    ])
    for (let i = 0; i < 3; i++) await q.put('shop/banner', '"<"')
    expect((await run('config get shop/ banner')).out).toBe('Hi\n')
    expect((await run('doctor')).out).toContain('Invalid value in shop/banner: no HTML')
  })

  test('doctor advises a deploy, which applies the values file, for a new prefix', async () => {
    await setUp()
    await q.delete(SCHEMA_KEY)
    expect((await run('doctor')).out).toContain(
      "shop/ has no published schema\n  Run the app's deploy script,",
    )
  })

  test('keeps what the definition prints out of its own output', async () => {
    const { dir } = await setUp({ checkout: true }, `${DEFINITION}\nconsole.log('Loaded .env')`)
    const output = await runProcess(dir, 'config get shop/ checkout')
    expect([output.stdout, output.stderr]).toEqual(['true\n', 'Loaded .env\n'])
  })

  test('says that a definition that fails closed throws', async () => {
    await setUp({}, DEFINITION.replace(/fallback:.*/, 'failClosed: true'))
    expect(await run('config get shop/ checkout')).toMatchObject(failure("the app's reads throw"))
  })

  test.each([
    ['with', DEFINITION, 'did not finish in time'],
    ['without', '', 'a!"\n'],
  ])('survives a value that makes a pattern backtrack, %s a definition', async (_, code, text) => {
    await setUp({ slug: `${'a'.repeat(40)}!` }, code)
    expect((await run('config get shop/')).out).toContain(text)
  })
})

describe('push', () => {
  const VALUES = { checkout: true, banner: 'Sale' }

  test.each([
    ['config set shop/ checkout=false', 'checkout', 'set to false'],
    ['config set shop/ slug=a', 'slug', 'set to "a"'],
    ['config set shop/ --reset banner', 'banner', 'reset'],
    ['config rollback shop/ --to REV', 'banner', 'reset'],
    ['rollback shop/ --prefix --to REV', 'banner', 'reset'],
    ['rollback _ --from-key --to REV', 'banner', 'reset'],
  ])('does not undo "%s" until told to', async (line, field, change) => {
    const { push, revision } = await setUp()
    await push({ checkout: true })
    await push(VALUES)
    await run(line.replace('REV', `${revision + 1n}`), '-m', 'Outage')
    const before = await stored()
    const err = expect.stringMatching(
      `shop/${field} was ${change} at \\S+: "Outage"\n.* ${field}\n`,
    )
    expect(await push(VALUES, '--overwrite', 'flags')).toMatchObject({ code: 1, err })
    expect(await run('config diff shop/')).toMatchObject({ code: 1, err })
    expect(await stored()).toEqual(before)
    await push(VALUES, '--overwrite', field)
    expect(await stored()).toEqual(VALUES)
  })

  test('without a record, a push must first take over the stored fields', async () => {
    const { push } = await setUp({ checkout: false, flags: { a: 1, b: 2 } })
    expect(await push(VALUES)).toMatchObject(failure('--overwrite checkout --overwrite flags\n'))
    expect(
      (
        await push(
          { checkout: false, flags: { b: 2, a: 1 } },
          '--overwrite=checkout',
          '--overwrite=flags',
        )
      ).err,
    ).toBe(`Target: ${cluster.url}\nNothing to change.\n`)
    expect((await push(VALUES, '--dry-run')).code).toBe(0)
    expect(await run('config push shop/')).toMatchObject(failure('not confirmed'))
    await push(VALUES)
    await push(VALUES)
    expect(await stored()).toEqual(VALUES)
    expect((await q.get(RECORD_KEY))?.revision).toBe((await q.get('shop/banner'))?.revision)
  })

  test.each(['', 'null', '{"version":1,"hashes":7}'])('distrusts the record %j', async (record) => {
    const { push } = await setUp({ checkout: false })
    await q.put(RECORD_KEY, record)
    expect(await push(VALUES)).toMatchObject(failure('--overwrite checkout --overwrite banner\n'))
  })

  test.each([
    [{ $schema: 'a' }, 'has no fields', DEFINITION],
    [{ banner: 'a' }, 'shop/checkout: the field is required', DEFINITION],
    [{ checkout: true, banner: '<' }, 'no HTML', DEFINITION],
    [VALUES, 'does not load', '{'],
  ])('rejects %j: %s', async (values, text, definition) => {
    const { push } = await setUp({}, definition)
    expect(await push(values)).toMatchObject(failure(text))
    expect(await run('config diff shop/')).toMatchObject(failure(text))
    expect(await stored()).toEqual({})
  })
})

describe('pull', () => {
  test('keeps $schema and the order, leaves out retired fields, and has no drift', async () => {
    const flags = { a: { variants: {} } }
    const { file } = await setUp({ checkout: false, banner: 'a', flags, retired: 1 })
    writeFileSync(file, '{"$schema":"s","checkout":true,"slug":"a"}')
    await run('config pull shop/ --overwrite checkout --overwrite slug')
    const expected = { $schema: 's', checkout: false, banner: 'a', flags }
    expect(readFileSync(file, 'utf8')).toBe(`${JSON.stringify(expected, null, 2)}\n`)
    expect(await run('config diff shop/')).toMatchObject({ code: 0, out: '' })
  })

  test.each([
    [
      '# Switch\ncheckout: true # Ask Ann\n',
      '# Switch\ncheckout: false # Ask Ann\nbanner: "off"\nslug: a\n',
    ],
    ['banner: &x a\nslug: *x\n', 'banner: "off"\nslug: a\ncheckout: false\n'],
  ])('edits the YAML %j', async (before, after) => {
    const { dir } = await setUp({ checkout: false, banner: 'off', slug: 'a' })
    const file = join(dir, 'shop.yaml')
    writeFileSync(file, before)
    await run('config pull shop/', file, '--overwrite=checkout', '--overwrite=banner')
    expect(readFileSync(file, 'utf8')).toBe(after)
  })

  test('keeps a new required field, and leaves a malformed file alone', async () => {
    const { file } = await setUp({ banner: 'a' })
    writeFileSync(file, '{"checkout":')
    await run('config pull shop/')
    expect(readFileSync(file, 'utf8')).toBe('{"checkout":')
    writeFileSync(file, '{"checkout":true}')
    expect((await run('config pull shop/')).code).toBe(0)
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ checkout: true, banner: 'a' })
  })

  test('fails if it cannot tell which file to write', async () => {
    await setUp({ checkout: false }, '<<<<<<< HEAD')
    expect(await run('config pull shop/')).toMatchObject({ ...failure('Name the file'), out: '' })
  })

  test.each([[1e20], [{ $text: 'a' }]])(
    'writes no file in which the app would misread %j',
    async (flags) => {
      const { file } = await setUp({ checkout: true, flags })
      writeFileSync(file, '{}')
      expect(await run('config pull shop/')).toMatchObject(failure('shop/flags'))
      expect(readFileSync(file, 'utf8')).toBe('{}')
    },
  )

  test.each(['shp/', 'shop/'])('writes no empty or invalid file for %s', async (prefix) => {
    const { file } = await setUp({ checkout: true, banner: '<' })
    writeFileSync(file, '{}')
    expect(await run('config pull', prefix, file)).toMatchObject(failure('Nothing was written'))
    expect(readFileSync(file, 'utf8')).toBe('{}')
  })
})

test.each([
  ['throws', 'transform((text) => new URL(text))'],
  ['is asynchronous', 'refine(async () => true)'],
])('publish and doctor reject a fallback whose validator %s', async (_, rule) => {
  const message = 'is invalid: slug: the validator is asynchronous or has thrown'
  const definition = DEFINITION.replace(/slug:.*/, `slug: z.string().${rule}.optional(),`)
  const { dir } = await setUp({}, definition.replace('checkout: false', "$&, slug: 'a'"))
  await expect(runProcess(dir, 'config publish')).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining(message),
  })
  await expect(runProcess(dir, 'doctor')).rejects.toMatchObject({
    stdout: expect.stringContaining(message),
  })
})

test('config rollback validates, and leaves other nested keys alone', async () => {
  const { revision } = await setUp({ checkout: true, banner: '<' })
  await run('config set shop/ banner=a newer=1')
  await q.put('shop/eu/tax', '1')
  const line = `config rollback shop/ --to ${revision}`
  expect(await run(line)).toMatchObject(failure('no HTML'))
  expect((await run(line, '--no-verify')).code).toBe(0)
  expect(await stored()).toEqual({ checkout: true, banner: '<', 'eu/tax': 1 })
  expect((await run('config history shop/')).out).toContain(`Roll back to revision ${revision}`)
})

test('history and rollback fail if they match nothing without --prefix', async () => {
  const { revision } = await setUp({ checkout: true })
  const failed = { ...failure('--prefix'), out: '' }
  expect(await run('history shop/ -w json')).toMatchObject(failed)
  expect(await run(`rollback shop/ --to ${revision} --settle`)).toMatchObject(failed)
  expect(await run(`rollback sho --to ${revision}`)).toMatchObject(failure('nothing matched'))
  await q.delete({ prefix: 'shop/' })
  expect(await run(`rollback shop --to ${revision}`)).toMatchObject(failed)
})
