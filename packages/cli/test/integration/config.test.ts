/** `quorate config`, and the other commands under a schema. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from '@quorate/client'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import * as z from 'zod'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { quorate, serve } from '../run.ts'

const cluster = await sharedCluster()
const q = connect({ url: cluster.url, timeout: 60_000 })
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
  let projects = 0
  /** Publishes from a subfolder of a new project, because Node.js caches modules. */
  const publishModule = async (code: string, ...args: string[]) => {
    const folder = join(dir, `${++projects}/src`)
    mkdirSync(folder, { recursive: true })
    const imports = `import * as z from 'zod'
      import { defineConfig } from '${join(root, 'packages/client/src/config/definition.ts')}'`
    file(`${imports}\n${code}`, `${projects}/quorate.config.ts`)
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
    return run('config', 'publish', ...args).finally(() => cwd.mockRestore())
  }
  const publish = (shape: string, ...flags: string[]) =>
    publishModule(defined('shop', shape), 'shop/', ...flags)
  return { run, file, publish, publishModule, hooks }
}

const defined = (name: string, shape: string) =>
  `export const ${name} = defineConfig('${name}/', { fields: { ${shape} }, failClosed: true })\n`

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

test('a list that is invalid or malformed does not become a string', async () => {
  const origins = z.array(z.string()).or(z.string())
  const { run, file } = await setUp({}, z.object({ origins, note: z.string().nullable() }))
  for (const line of ['origins=[1]', 'origins=["a"']) {
    expect(await run('config', 'set', 'shop/', line)).toMatchObject(failure('shop/origins'))
    expect(await run('import', file(line, '.env'), 'shop/')).toMatchObject(failure('shop/origins'))
  }
  await run('config', 'set', 'shop/', 'note=[Sale]')
  expect(await stored()).toEqual({ note: '"[Sale]"' })
})

test("a proxy's error page does not count as a missing schema", async () => {
  const { run, hooks } = await setUp()
  hooks.schemaError = '<h1>Not Found</h1>'
  const result = await run('config', 'get', 'shop/', '--command-timeout', '10s')
  expect(result).toMatchObject(failure('unexpected HTTP 404'))
})

test('a key that readers ignore is not a field', async () => {
  const { run } = await setUp({ ['__proto__']: '1', sale: 'true' }, null)
  expect((await run('config', 'get', 'shop/')).out).toBe('sale = true\n')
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

test.each([
  ['a put', () => q.put('shop/code', '"A"')],
  ['a delete', () => q.delete('shop/sale')],
  ['another push', () => q.put('_quorate/pushes/shop/', '{}')],
])('push fails after %s between its read and its write', async (_, change) => {
  const { run, file, hooks } = await setUp({ sale: 'true' })
  hooks.beforeWrite = change
  const push = await run('config', 'push', 'shop/', '-y', file({ sale: true, discount: 30 }))
  expect(push).toMatchObject(failure('changed meanwhile'))
  expect(await q.get('shop/discount')).toBeNull()
})

test('set succeeds although another field changes before its write', async () => {
  const { run, hooks } = await setUp()
  hooks.beforeWrite = () => q.put('shop/discount', '1')
  expect((await run('config', 'set', 'shop/', 'sale=false')).code).toBe(0)
  expect(await stored()).toEqual({ discount: '1', sale: 'false' })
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
  expect(await push(126)).toMatchObject(failure('the limit is 125'))
  for (const length of [125, 200, 201]) expect((await push(length)).code).toBe(0)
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
    err: expect.stringContaining('The schema of shop/ is unchanged.\n'),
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

test('publish succeeds although a field that keeps its schema keeps changing', async () => {
  const { publish, hooks } = await setUp({}, null)
  await publish('count: z.int(), discount: z.int()')
  hooks.beforeWrite = () => q.put('shop/count', '1')
  expect((await publish('count: z.int(), discount: z.int().max(99)')).code).toBe(0)
  hooks.beforeWrite = () => q.put('shop/discount', '90')
  expect(await publish('discount: z.int().max(50)')).toMatchObject(failure('shop/discount'))
})

test('double quotes choose the string in a union', async () => {
  const { run, publish, file } = await setUp({ ttl: '5' }, null)
  await publish('ttl: z.int().or(z.string())')
  using _ = vi.spyOn(process, 'cwd').mockReturnValue(dirname(file({}, '1/shop.json')))
  await run('config', 'set', 'shop/', 'ttl="5"')
  expect(await stored()).toEqual({ ttl: '"5"' })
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

test('publish without a prefix checks all definitions, and then publishes them', async () => {
  const { publishModule } = await setUp({ api: '"c.example"' }, null)
  const code = defined('blog', 'n: z.int().refine(Boolean)') + defined('shop', 'api: z.url()')
  expect(await publishModule(code)).toMatchObject(failure('shop/api'))
  expect(await q.get('_quorate/schemas/blog/')).toBe(null)
  await q.delete('shop/api')
  expect(await publishModule(code)).toEqual({
    code: 0,
    out: '+ blog/n  an integer\n+ shop/api  a URL such as https://example.com\n',
    err: expect.stringContaining('blog/n: the cluster and the dashboard cannot check a refinement'),
  })
  await q.put('shop/api', '"https://c.example"')
  await expect(q.put('shop/api', '"c.example"')).rejects.toThrow('expected a URL')
})

test('publish checks a new refinement, although the JSON Schema is unchanged', async () => {
  const { publish } = await setUp({ n: '0' }, null)
  expect((await publish('n: z.int()')).code).toBe(0)
  expect(await publish('n: z.int().refine(Boolean)')).toMatchObject(failure('shop/n'))
})

test("publish gives an order in which a field's type can change", async () => {
  const { run, publish } = await setUp({ origins: '"a"' }, z.object({ origins: z.string() }))
  const list = 'origins: z.array(z.string())'
  expect(await publish(list)).toMatchObject(failure('a union of both types'))
  expect((await publish(`${list}.or(z.string())`)).code).toBe(0)
  expect((await run('config', 'set', 'shop/', 'origins=["a"]')).code).toBe(0)
  expect((await publish(list)).code).toBe(0)
})

test.each([
  ["import 'cloudflare:workers'", 'It runs in Node.js'],
  ['export const shop = z.object({})', 'no named export such as'],
  [defined('blog', ''), 'does not define "shop/"'],
  [`${defined('shop', '')}export const copy = shop`, 'both define "shop/"'],
])('publish explains what is wrong with %s', async (code, message) => {
  const { publishModule } = await setUp({}, null)
  expect(await publishModule(code, 'shop/')).toMatchObject(failure(message))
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
