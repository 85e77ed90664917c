/** `quorate config`, and the other commands under a schema. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect, op } from '@quorate/client'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { quorate, serve } from '../run.ts'

const cluster = await sharedCluster()
const q = connect({ url: cluster.url, session: false, timeout: 60_000 })
afterAll(() => q.close())
const SCHEMA_KEY = '_quorate/schemas/shop/'
const SHOP = z.object({
  sale: z.boolean().default(false),
  discount: z.number().max(100).default(10),
  banner: z.string().optional(),
  code: z
    .string()
    .regex(/^[A-Z]+$/)
    .nullable()
    .optional(),
})

/** Replaces the cluster's keys with these fields of `shop/`, and then publishes the schema. */
async function setUp(fields: Record<string, string> = {}, schema: z.ZodType | null = SHOP) {
  await q.delete({ prefix: '' }, { all: true })
  for (const [name, value] of Object.entries(fields)) await q.put(`shop/${name}`, value)
  if (schema) await q.put(SCHEMA_KEY, JSON.stringify(z.toJSONSchema(schema, { io: 'input' })))
  const hooks = { beforeWrite: async (): Promise<unknown> => undefined, schemaError: '' }
  const url = await serve(async (request, response) => {
    const body = await text(request)
    if (hooks.schemaError && request.url?.endsWith('/schema'))
      return void response.writeHead(404).end(hooks.schemaError)
    if (/request_(put|delete)/.test(body)) await hooks.beforeWrite()
    const result = await fetch(cluster.url + request.url, { method: 'POST', body })
    const reason = result.headers.get('quorate-reason')
    response
      .writeHead(result.status, reason ? { 'quorate-reason': reason } : {})
      .end(await result.text())
  })
  const run = (...args: string[]) =>
    quorate(['--endpoints', url, '--command-timeout', '60s', ...args])
  const dir = temporaryDir(onTestFinished)
  symlinkSync(join(root, 'node_modules'), join(dir, 'node_modules'))
  const file = (content: object | string, name = 'shop.json') => {
    writeFileSync(join(dir, name), typeof content === 'string' ? content : JSON.stringify(content))
    return join(dir, name)
  }
  let modules = 0
  const publish = (shape: string, ...flags: string[]) => {
    const code = `import { z } from 'zod'\nexport const schema: z.ZodType = z.object({ ${shape} })`
    return run('config', 'publish', 'shop/', file(code, `schema${++modules}.ts`), ...flags)
  }
  return { run, file, publish, hooks }
}

async function stored() {
  const entries = await q.getAll({ prefix: 'shop/' })
  return Object.fromEntries(entries.map((entry) => [entry.key.slice(5), entry.text()]))
}

const failure = (text: string) => ({
  code: expect.toSatisfy(Boolean),
  err: expect.stringContaining(text),
})

test('set takes its types from the schema, and get shows defaults', async () => {
  const { run } = await setUp({ discount: '5', retired: '1' })
  const set = await run(
    'config',
    'set',
    'shop/',
    'banner=123',
    'sale=true',
    'code=null',
    '--reset',
    'discount',
  )
  expect(set.code).toBe(0)
  expect((await run('config', 'get', 'shop/')).out).toBe(
    'sale = true\ndiscount = 10  (default)\nbanner = "123"\ncode = null\nretired = 1  (not in the schema)\n',
  )
  await run('config', 'set', 'shop/', 'banner=a "b"=c', 'code=AB', '--reset', 'retired')
  expect((await run('config', 'get', 'shop/', 'banner')).out).toBe('a "b"=c\n')
  const values = JSON.parse((await run('config', 'get', 'shop/', '-w', 'json')).out)
  expect(values).toEqual({ sale: true, discount: 10, banner: 'a "b"=c', code: 'AB' })
  expect(await stored()).not.toHaveProperty('retired')
})

test.each([
  ['discount=25%', 'shop/discount: expected a number of at most 100, received "25%"'],
  ['code=ab', 'shop/code: expected'],
  ['discont=5', 'Did you mean "discount"?'],
  ['--reset=discont', 'Did you mean "discount"?'],
  ['--reset=owner', 'required'],
  ['--reset=a/b', 'cannot be empty or contain "/"'],
  ['sale=false', 'duplicate'],
  ['discount', 'expected FIELD=VALUE'],
])('set writes nothing if one argument is %s', async (argument, message) => {
  const { run } = await setUp({ owner: '"ann"' }, SHOP.extend({ owner: z.string() }))
  expect(await run('config', 'set', 'shop/', 'sale=true', argument)).toMatchObject(failure(message))
  expect(await stored()).toEqual({ owner: '"ann"' })
})

test('on a server without schemas, set keeps the type of a stored value', async () => {
  const { run, hooks } = await setUp({ on: 'true', version: '"1"' }, null)
  hooks.schemaError = '{"code":5,"message":"Not Found"}'
  expect(await run('config', 'set', 'shop/', 'on=off')).toMatchObject(failure('type boolean'))
  expect(await run('config', 'set', 'shop/', 'list=[1,')).toMatchObject(failure('not JSON'))
  await run('config', 'set', 'shop/', 'on=false', 'version=2', 'name=Ann', 'n=2')
  expect(await stored()).toEqual({ on: 'false', version: '"2"', name: '"Ann"', n: '2' })
})

/** Turns the sale off and removes the banner, in a write that readers skip. */
async function withSkippedWrite() {
  const context = await setUp({ sale: 'true', banner: '"Sale"' }, null)
  await q
    .txn()
    .then(op.put('shop/sale', 'false'), op.delete('shop/banner'), op.put('shop/discount', '25%'))
    .commit()
  const served = () =>
    connect({ url: cluster.url, session: false })
      .config('shop/', SHOP, { onError() {} })
      .get()
  return { ...context, served }
}

test('get reports the fields that readers skip, and set writes them again', async () => {
  const { run, served } = await withSkippedWrite()
  // The invalid value no longer has the revision of the skipped fields.
  await q.put('shop/discount', '30%')
  const skipped = async () => (await run('config', 'get', 'shop/')).err.match(/\w+(?= is not in)/g)
  expect(await skipped()).toEqual(['sale', 'banner'])
  expect(await run('config', 'set', 'shop/', 'sale=false')).toMatchObject({
    code: 0,
    out: '= shop/sale  false\n',
  })
  expect(await served()).toEqual({ sale: false, banner: 'Sale', discount: 10 })
  expect(await skipped()).toEqual(['banner'])
})

test('a key that the schema does not declare makes readers skip nothing', async () => {
  const { run } = await setUp({ discount: '25%' }, null)
  await q.txn().then(op.put('shop/sale', 'true'), op.put('shop/retired', 'raw')).commit()
  await q.put(SCHEMA_KEY, JSON.stringify(z.toJSONSchema(SHOP, { io: 'input' })))
  expect(await run('config', 'get', 'shop/')).toMatchObject({ code: 0, err: '' })
})

test('a reset or a push fails if readers would not see it', async () => {
  const { run, file, served } = await withSkippedWrite()
  const reset = (name: string) => run('config', 'set', 'shop/', '--reset', name)
  expect(await reset('banner')).toMatchObject(failure('shop/banner is not in effect'))
  const push = (discount: unknown) =>
    run('config', 'push', 'shop/', '-y', file({ sale: false, discount }))
  expect(await push({ $text: '25%' })).toMatchObject(failure('shop/discount'))
  expect((await reset('sale')).code).toBe(0)
  expect((await push(25)).code).toBe(0)
  expect(await served()).toEqual({ sale: false, discount: 25 })
})

test("a proxy's error page does not count as a missing schema", async () => {
  const { run, hooks } = await setUp()
  hooks.schemaError = '<h1>Not Found</h1>'
  expect(await run('config', 'get', 'shop/')).toMatchObject(failure('unexpected HTTP 404'))
})

test('a key that readers ignore is not a field', async () => {
  const { run } = await setUp({ ['__proto__']: '1', sale: 'true' }, null)
  expect((await run('config', 'get', 'shop/')).out).toBe('sale = true\n')
})

test('a pulled file has no drift, and is a fallback with the same values', async () => {
  const { run, file } = await setUp({ sale: ' true', banner: '"[\\u00e9]"', discount: '1.0' })
  const path = file('')
  await run('config', 'pull', 'shop/', path)
  const fallback = JSON.parse(readFileSync(path, 'utf8'))
  expect(fallback).toEqual({ sale: true, banner: '[é]', discount: 1 })
  expect(await run('config', 'diff', 'shop/', path)).toMatchObject({ code: 0, out: '' })
  const down = connect({
    url: await serve((_, response) => response.writeHead(503).end()),
    session: false,
    timeout: 100,
  })
  const config = down.config('shop/', SHOP, { fallback, onError() {} })
  expect(await config.get()).toEqual(fallback)
})

test('an export keeps the spelling of JSON only without a schema, and never rounds', async () => {
  const fields = { a: '"caf\\u00e9"', b: '{"x":1.0,"1":2e1}', c: '9007199254740993' }
  const plain = { a: 'café', b: { x: 1, 1: 20 }, c: { $text: fields.c } }
  const { run, file } = await setUp(fields, null)
  expect(JSON.parse((await run('config', 'pull', 'shop/')).out)).toEqual(plain)
  await run('import', file((await run('export', 'shop/')).out), 'shop/')
  expect(await stored()).toEqual(fields)
  await q.put(SCHEMA_KEY, '{"additionalProperties":true}')
  expect(JSON.parse((await run('export', 'shop/')).out)).toEqual(plain)
})

test('get and set warn about a prefix without a schema or fields', async () => {
  const { run } = await setUp()
  const warning = 'Warning: no schema or field was found under "shp/"'
  expect((await run('config', 'get', 'shp/')).err).toContain(warning)
  expect((await run('config', 'set', 'shp/', 'sale=true')).err).toContain(warning)
  expect((await run('config', 'get', 'shp/')).err).toBe('')
  expect((await run('config', 'get', 'shop/')).err).toBe('')
})

async function reviewed() {
  const context = await setUp({ sale: 'true', discount: '5', banner: '"Old"' })
  const path = context.file({ sale: true, discount: 30 })
  const diff = await context.run('config', 'diff', 'shop/', path)
  const id = /--reviewed (\w+)/.exec(diff.err)?.[1] ?? ''
  const push = () => context.run('config', 'push', 'shop/', path, '--reviewed', id)
  return { ...context, path, diff, push }
}

test('push needs a review, and applies the diff as one revision', async () => {
  const { run, path, diff, push } = await reviewed()
  expect(diff).toMatchObject({
    code: 1,
    out: '- shop/banner\n~ shop/discount\n@@ -1,1 +1,1 @@\n-5\n+30\n',
  })
  const { revision } = await q.getAll({ prefix: 'shop/' })
  expect(await run('config', 'push', 'shop/', path)).toMatchObject(failure('--reviewed'))
  expect((await push()).err).toBe(`Saved as revision ${revision + 1n}.\n`)
  expect(await stored()).toEqual({ sale: 'true', discount: '30' })
})

test.each([
  ['a put', () => q.put('shop/code', '"A"')],
  ['a delete', () => q.delete('shop/sale')],
])('push fails after %s, since the diff or during the push', async (_, change) => {
  for (const isDuring of [false, true]) {
    const { push, hooks } = await reviewed()
    if (isDuring) hooks.beforeWrite = change
    else await change()
    expect(await push()).toMatchObject(failure('changed since the diff'))
    expect((await stored()).discount).toBe('5')
  }
})

test('push fails if the file has changed since the diff', async () => {
  const { push, file } = await reviewed()
  file({ sale: true, discount: 90 })
  expect(await push()).toMatchObject(failure('changed since the diff'))
})

test('push is limited by the number of changes, not of fields', async () => {
  const { run, file } = await setUp({}, z.record(z.string(), z.number()))
  const push = (length: number) =>
    run(
      'config',
      'push',
      'shop/',
      '-y',
      file(Object.fromEntries(Array.from({ length }, (_, i) => [i, i]))),
    )
  expect(await push(128)).toMatchObject(failure('do not fit in one transaction'))
  for (const length of [127, 200, 201]) expect((await push(length)).code).toBe(0)
  expect(await q.count({ prefix: 'shop/' })).toBe(201)
})

test('publish shows what changes, and warns about retired and missing fields', async () => {
  const { publish } = await setUp({ banner: '"Hi"' })
  const before = await q.get(SCHEMA_KEY).text()
  const shape = 'sale: z.boolean().default(false), discount: z.int().default(5), owner: z.string()'
  const preview = await publish(shape, '--dry-run')
  expect(preview.out.split('\n')).toEqual([
    '~ shop/discount  an integer, default 5 (was a number of at most 100, default 10)',
    '+ shop/owner  a string',
    '- shop/banner',
    '- shop/code',
    '',
  ])
  expect(preview.err).toMatch(/shop\/owner has no value.*--reset banner/s)
  expect(await q.get(SCHEMA_KEY).text()).toBe(before)
  expect((await publish(shape)).code).toBe(0)
  expect(await publish(shape)).toMatchObject({
    code: 0,
    out: '',
    err: 'The schema of shop/ is unchanged.\n',
  })
  expect((await q.get(SCHEMA_KEY))?.version).toBe(2)
})

test('publish fails if a stored value would be invalid, also one written meanwhile', async () => {
  const { run, file, publish, hooks } = await setUp({ discount: '21' }, null)
  const rejected = failure('shop/discount')
  const schema = { properties: { discount: { type: 'string' } } }
  expect(await run('config', 'publish', 'shop/', file(schema))).toMatchObject(rejected)
  expect(await publish('discount: z.number().refine((n) => n % 5 === 0)')).toMatchObject(rejected)
  hooks.beforeWrite = () => q.put('shop/discount', '90')
  expect(await publish('discount: z.number().max(50)')).toMatchObject(rejected)
  expect(await q.get(SCHEMA_KEY)).toBe(null)
})

test("publish accepts what the app accepts, even if Zod's export is stricter", async () => {
  const { run, publish } = await setUp({ n: '"5"', on: '0' }, null)
  const { code, err } = await publish(
    'n: z.coerce.number(), on: z.boolean().catch(false), hex: z.string().regex(/^[a-f]+$/i).optional(), at: z.coerce.date().optional()',
  )
  expect([code, err.match(/The app accepts/g)?.length]).toEqual([0, 2])
  expect((await run('config', 'set', 'shop/', 'hex=AB', 'at=2026-01-01')).code).toBe(0)
  const doctor = await quorate(['doctor', '--endpoints', cluster.url, '--command-timeout', '60s'])
  expect(doctor.out + doctor.err).toContain('Invalid value in shop/n')
})

test('publish leaves out a Valibot pattern that has a flag', async () => {
  const { run, file } = await setUp({}, null)
  // It calls the hook and drops the flag, as @valibot/to-json-schema 1.8 does.
  const code = `import * as v from 'valibot'
    const input = ({ libraryOptions }) => {
      libraryOptions.overrideAction?.({ valibotAction: v.regex(/^[a-f]+$/i) })
      return { properties: { hex: { type: 'string', pattern: '^[a-f]+$' } } }
    }
    export default { '~standard': { vendor: 'valibot', jsonSchema: { input } } }`
  const { out } = await run('config', 'publish', 'shop/', file(code, 'valibot.ts'))
  expect(out).toBe('+ shop/hex  a string\n')
})

test.each([
  ["import * as v from 'valibot'; export default v.object({})", '@valibot/to-json-schema'],
  ["import { z } from 'zod'; export const a = z.object({}), b = z.object({})", 'Add #a'],
  ["import { z } from 'zod'; export default z.string()", 'must describe an object'],
  ["import 'cloudflare:workers'", 'a module of its own'],
  ['export const a = 1', 'exports no Standard Schema'],
])('publish explains what is wrong with %s', async (code, message) => {
  const { run, file } = await setUp({}, null)
  expect(await run('config', 'publish', 'shop/', file(code, 'a.ts'))).toMatchObject(
    failure(message),
  )
})

test.each([
  ['shop.json', '{"banner":"Summer sale","discount":30}'],
  ['shop.yaml', 'banner: Summer sale\ndiscount: 30'],
  ['shop.env', 'banner=Summer sale\ndiscount=30'],
])('%s imports and exports with plain types', async (name, content) => {
  const { run, file } = await setUp({ sale: 'true\n' })
  await run('import', file(content, name), 'shop/')
  expect(await stored()).toEqual({ banner: '"Summer sale"', discount: '30', sale: 'true\n' })
  const exported = JSON.parse((await run('export', 'shop/')).out)
  expect(exported).toEqual({ banner: 'Summer sale', discount: 30, sale: true })
})

test('an import checks patterns, and put points to config set', async () => {
  const { run, file } = await setUp()
  const path = file({ 'shop/sale': true, 'shop/code': 'ab' })
  expect(await run('import', path)).toMatchObject(failure('shop/code: expected'))
  expect((await run('put', 'shop/sale', 'on')).err).toMatch(/true or false.*config set/s)
  expect(await stored()).toEqual({})
})

test('an import rejects a prefix that lacks only the slash of a configuration', async () => {
  const { run, file } = await setUp()
  const path = file({ sale: true })
  expect(await run('import', path, 'shop')).toMatchObject(failure('would write shopsale'))
  expect(await q.get('shopsale')).toBeNull()
  expect((await run('import', file({ '/sale': true }, 'slash.json'), 'shop')).code).toBe(0)
  expect(await stored()).toEqual({ sale: 'true' })
  expect((await run('import', path, 'shop', '--allow-partial-prefix')).code).toBe(0)
  expect(await q.get('shopsale').text()).toBe('true')
})

test('without a schema, an import stores JSON or warns', async () => {
  const { run, file } = await setUp({}, null)
  expect((await run('import', file({ a: 'x', b: '30' }), 'shop/')).err).toMatch(/--raw:\n {2}b\n/)
  expect((await run('import', file('c=x\nd=1', '.env'), 'shop/')).err).toMatch(/--raw:\n {2}c\nI/)
  await run('import', file({ e: 'x', f: '"x"' }), 'shop/', '--raw')
  expect(await stored()).toEqual({ a: '"x"', b: '"30"', c: 'x', d: '1', e: 'x', f: '"x"' })
})

test('a full export imports into an empty cluster, with its schemas and retired fields', async () => {
  const { run, file } = await setUp({ banner: '"Hi"', retired: 'raw' })
  const filler = Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`a/${i}`, i]))
  await run('import', file(filler), '--batches')
  const { out } = await run('export')
  await q.delete({ prefix: '' }, { all: true })
  expect((await run('import', file(out), '--batches')).code).toBe(0)
  expect((await run('export')).out).toBe(out)
  await expect(q.put('shop/sale', '1')).rejects.toMatchObject({ reason: 'invalidValue' })
})
