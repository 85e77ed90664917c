/** `q.config` against the real edge and a real member, in process. */
import { type } from 'arktype'
import * as v from 'valibot'
import { afterEach, describe, expect, expectTypeOf, test, vi } from 'vitest'
import * as z from 'zod'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { discardCopies } from '../src/cache/reset.ts'
import {
  type Client,
  type ConfigField,
  type ConfigValue,
  defineConfig,
  RESET,
  SettleError,
} from '../src/index.ts'
import { LeaseGrant, SetCacheLifetime } from '../src/rpc.ts'
import { APP, DEFAULTS, FIELDS, rejectedPaths, setUp } from './config-fixture.ts'

afterEach(() => void vi.restoreAllMocks())

const closed = <Fields extends Record<string, ConfigField>>(fields: Fields) =>
  defineConfig('app/', { fields, failClosed: true })

const COUNTS = defineConfig('app/', { entries: z.number(), fallback: {} })
const VALIBOT = {
  checkout: v.optional(v.boolean(), true),
  rateLimit: v.optional(v.pipe(v.number(), v.minValue(1)), 100),
  hosts: v.optional(v.array(v.string()), []),
  extra: v.optional(v.unknown()),
}
const ARKTYPE = {
  checkout: type('boolean').default(true),
  rateLimit: type('number >= 1').default(100),
  hosts: type('string[]').default(() => []),
  extra: type('unknown').optional(),
}

describe.each<[string, Record<string, ConfigField>]>([
  ['zod', FIELDS],
  ['valibot', VALIBOT],
  ['arktype', ARKTYPE],
])('%s', (_, fields) => {
  const definition = defineConfig('app/', { fields, fallback: {} })

  test('applies defaults, and stores only the patched fields, as one JSON key each', async () => {
    const { config, other, stored } = setUp(definition)
    expect(await config.get()).toEqual(DEFAULTS)
    const { revision } = await config.set({ checkout: false, hosts: ['a'] })
    expect(await stored()).toEqual({ 'app/checkout': 'false', 'app/hosts': '["a"]' })
    const entries = await other.getAll({ prefix: 'app/' })
    expect(entries.map((entry) => entry.revision)).toEqual([revision, revision])
    await other.put('app/rateLimit', '5')
    expect(await config.get()).toEqual({ checkout: false, rateLimit: 5, hosts: ['a'] })
  })

  test('rejects an invalid patch with the path of each issue, and writes none of it', async () => {
    const { config, stored } = setUp(definition)
    const paths = await rejectedPaths(
      config.set({ checkout: false, rateLimit: 0, hosts: ['a', 1 as never] }),
    )
    expect(paths.sort()).toStrictEqual([['hosts', 1], ['rateLimit']])
    expect(await stored()).toEqual({})
  })

  test('rejects a misspelled field, but accepts a declared field of any type', async () => {
    const { config, stored } = setUp(definition)
    for (const name of ['chekout', 'constructor', 'toString'])
      for (const value of [false, RESET])
        expect(await rejectedPaths(config.set({ [name]: value }))).toEqual([[name]])
    await config.set({ extra: { any: ['thing'] } })
    expect(await stored()).toEqual({ 'app/extra': '{"any":["thing"]}' })
  })

  test('RESET restores the default', async () => {
    const { config, stored } = setUp(definition)
    await config.set({ checkout: false })
    await config.set({ checkout: RESET, rateLimit: RESET })
    expect(await config.get()).toEqual(DEFAULTS)
    expect(await stored()).toEqual({})
  })

  test('keys that are not fields affect neither reads nor writes', async () => {
    const { config, other, reported } = setUp(definition)
    const invalidKey = new Uint8Array([...new TextEncoder().encode('app/'), 0xff])
    for (const key of ['app/', 'app/db/checkout', 'app/__proto__', invalidKey])
      await other.put(key, '{"checkout":false}')
    await other.put('app/notes', 'not JSON')
    expect(await config.get()).toStrictEqual(DEFAULTS)
    await config.set((current) => ({ ...current, rateLimit: 7 }))
    expect(await config.get()).toStrictEqual({ ...DEFAULTS, rateLimit: 7 })
    expect(reported).toEqual([])
  })
})

test('infers the input type for writes and the read-only output type for reads', async () => {
  const zod = setUp(closed({ port: z.string().default('80').transform(Number) })).config
  expectTypeOf(await zod.get()).toEqualTypeOf<{ readonly port: number }>()
  // @ts-expect-error: writes take the input type.
  await rejectedPaths(zod.set({ port: 80 }))
  const [valibot, arktype] = [setUp(closed(VALIBOT)).config, setUp(closed(ARKTYPE)).config]
  expectTypeOf((await valibot.get()).hosts).toEqualTypeOf<readonly string[]>()
  expectTypeOf((await arktype.get()).rateLimit).toEqualTypeOf<number>()
  // @ts-expect-error: the field does not exist.
  await rejectedPaths(arktype.set({ chekout: false }))
})

test('a definition needs a valid fallback, or must fail closed', () => {
  const fields = { on: z.boolean(), plan: z.enum(['free']).default('free') }
  // @ts-expect-error: it has neither.
  expect(() => defineConfig('', { fields })).toThrow('pass either a fallback')
  const both = { fields, fallback: { on: true }, failClosed: true } as const
  // @ts-expect-error: it has both.
  expect(() => defineConfig('', both)).toThrow('pass either a fallback')
  // @ts-expect-error: a field without a default is missing.
  expect(() => defineConfig('', { fields, fallback: {} })).toThrow('on: the field is required')
  // @ts-expect-error: the value has the wrong type.
  expect(() => defineConfig('', { fields, fallback: { on: 1 } })).toThrow('is invalid: on')
  const misspelled = { on: true, no: false }
  expect(() => defineConfig('', { fields, fallback: misspelled })).toThrow('no such field')
  const imported = { plan: 'free' }
  const shop = defineConfig('', { fields, fallback: { ...imported, on: false } })
  expectTypeOf<ConfigValue<typeof shop>>().toEqualTypeOf<Readonly<{ on: boolean; plan: 'free' }>>()
})

test.each([[z.object({})], [v.object({})], [type({})]])(
  'a schema for the whole object gets an error that shows the new form (%#)',
  (schema) => {
    const { q } = setUp(APP)
    for (const call of [
      () => defineConfig('app/', schema as never),
      () => closed(schema as never),
      () => Reflect.apply(q.config, q, ['app/', schema]),
      () => Reflect.apply(q.config, q, ['app/', schema, { fallback: {} }]),
    ])
      expect(call).toThrow("defineConfig('app/', { fields: {")
  },
)

test('reads and changes values and a schema in their stored form', async () => {
  const { config, other, write } = setUp(APP)
  await write({ checkout: 'false', hosts: '["a"]', retired: '1' })
  const schema = z.toJSONSchema(z.object(FIELDS), { io: 'input' })
  await other.put('_quorate/schemas/app/', JSON.stringify(schema))
  await config.set({ rateLimit: 5 })
  expect(await config.get()).toEqual({ checkout: false, hosts: ['a'], rateLimit: 5 })
})

describe('reads', () => {
  test('come from memory, are validated once per change, and see own writes', async () => {
    const validated = vi.fn(() => true)
    const { config, network } = setUp(
      closed({ ...FIELDS, hosts: FIELDS.hosts.refine(validated) }),
      { isCached: true },
    )
    // Keep the cached copy fresh, however slow the machine is.
    vi.spyOn(Date, 'now').mockReturnValue(Date.now())
    vi.spyOn(performance, 'now').mockReturnValue(performance.now())
    const [first] = await Promise.all([config.get(), config.get(), config.get()])
    const { calls } = network
    for (let i = 0; i < 1000; i++) expect(await config.get()).toBe(first)
    expect([network.calls, validated.mock.calls.length]).toEqual([calls, 1])
    await config.set({ checkout: false })
    expect((await config.get()).checkout).toBe(false)
    expect(validated).toHaveBeenCalledOnce()
  })

  test('return a deeply frozen value, but leave class instances alone', async () => {
    const { config } = setUp(
      closed({
        rules: z.array(z.object({ path: z.string() })).default([{ path: '/' }]),
        pattern: z
          .string()
          .default('a')
          .transform((source) => new RegExp(source, 'g')),
      }),
    )
    const value = await config.get()
    expect([value, value.rules, value.rules[0]].map(Object.isFrozen)).toEqual([true, true, true])
    expect(value.pattern.test('a')).toBe(true)
  })

  test("freeze a copy of the app's own objects, whatever their shape", async () => {
    const backend = { failures: 0, hosts: ['a'], peers: [] as unknown[] }
    backend.peers.push(backend)
    const tags = ['x']
    const { config } = setUp(
      closed({
        backend: v.pipe(
          v.optional(v.string(), 'eu'),
          v.transform(() => backend),
        ),
        tags: v.optional(v.unknown(), tags),
      }),
    )
    const copy = await config.get()
    expect(copy).toEqual({ backend, tags })
    expect([copy.backend, copy.backend.hosts, copy.tags].map(Object.isFrozen)).not.toContain(false)
    expect([backend, backend.hosts, tags].map(Object.isFrozen)).not.toContain(true)
  })

  test.each([
    ['has the wrong type', '"many"', ['rateLimit']],
    ['is not JSON', 'many', ['rateLimit']],
    ['is empty', '', ['rateLimit']],
    ['is not UTF-8', new Uint8Array([0x22, 0xff, 0x22]), ['extra']],
    ['overflows a number', '1e999', ['extra']],
    ['has a __proto__ property', '{"__proto__":{"admin":true}}', ['extra', '__proto__']],
    ['is nested too deeply', `${'['.repeat(50_000)}${']'.repeat(50_000)}`, ['extra']],
  ])('skip a value that %s', async (_, bytes, path) => {
    const { config, other, reported } = setUp(APP)
    await config.set({ checkout: false })
    const value = { ...DEFAULTS, checkout: false }
    const invalid = [{ field: path[0], issues: [{ path, message: expect.any(String) }] }]
    const { revision } = await other.put(`app/${path[0]}`, bytes)
    for (let i = 0; i < 3; i++) {
      const snapshot = await config.snapshot()
      expect({ ...snapshot }).toEqual({ value, revision, stale: false, invalid })
      expect(await config.get()).toBe(snapshot.value)
    }
    expect(reported).toMatchObject([{ code: 'FAILED_PRECONDITION', issues: [{ path }] }])
    await other.delete(`app/${path[0]}`)
    expect(await config.snapshot()).toMatchObject({ invalid: [] })
  })

  test('survive a transform and an onError callback that throw', async () => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {})
    const origin = z.string().transform((url) => new URL(url).origin)
    const onError = () => Promise.reject(new Error('cannot report'))
    const { config, other } = setUp(
      defineConfig('app/', { fields: { origin }, fallback: { origin: 'https://b.test' } }),
      { onError },
    )
    await config.set({ origin: 'https://a.test/path' })
    await config.get()
    await other.put('app/origin', '"not a URL"')
    expect(await config.snapshot()).toMatchObject({
      value: { origin: 'https://a.test' },
      invalid: [{ issues: [{ message: expect.stringContaining('or has thrown') }] }],
    })
    await expect.poll(() => logged.mock.calls).toEqual([[new Error('cannot report')]])
  })

  test('log an invalid configuration by default', async () => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {})
    const { config, other } = setUp(APP, { onError: undefined })
    await other.put('app/checkout', '1')
    await config.get()
    expect(logged.mock.calls).toEqual([
      [expect.stringMatching(/^quorate: invalid field .*: checkout/)],
    ])
  })

  test('resetting the caches also discards the last valid configuration', async () => {
    const { config, other } = setUp(APP)
    await config.set({ checkout: false })
    await config.get()
    await other.compact((await other.put('app/checkout', '1')).revision)
    discardCopies()
    expect(await config.get()).toEqual(DEFAULTS)
  })
})

describe('set', () => {
  test('is not held up by a field that is invalid and keeps changing', async () => {
    const { config, write, network, stored } = setUp(APP)
    network.beforeWrite = () => write({ hosts: 'x' })
    await config.set({ checkout: false })
    expect(network.calls).toBe(1)
    await config.set(({ rateLimit = 1 }) => ({ rateLimit: rateLimit + 1 }))
    expect(await stored()).toEqual({
      'app/checkout': 'false',
      'app/hosts': 'x',
      'app/rateLimit': '2',
    })
  })

  test('retries after a conflict, and a function sees the new value', async () => {
    const { config, other, interleave } = setUp(APP)
    interleave(() => other.put('app/hosts', '["first"]'))
    await config.set(({ hosts = [] }) => ({ hosts: [...hosts, 'second'] }))
    expect((await config.get()).hosts).toEqual(['first', 'second'])
  })

  test('gives up with ABORTED if conflicts continue until the timeout', async () => {
    const { config, other, network, stored } = setUp(APP)
    network.beforeWrite = async () => {
      await other.put('app/rateLimit', '5')
      vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 10_000)
    }
    await expect(config.set(() => ({ rateLimit: 1 }))).rejects.toMatchObject({ code: 'ABORTED' })
    expect(await stored()).toEqual({ 'app/rateLimit': '5' })
  })

  test.each<[string, (other: Client) => Promise<unknown>, RegExp | null]>([
    ['a put', (q) => q.put('app/rateLimit', '2'), /has changed since revision 2/],
    ['a delete', (q) => q.delete('app/rateLimit'), /has changed since revision 2/],
    ['a compaction', async (q) => q.compact((await q.put('x', '')).revision), /is compacted/],
    ['a put of another field', (q) => q.put('app/checkout', 'true'), null],
  ])('with ifRevision, after %s', async (_, change, message) => {
    const { config, other, interleave } = setUp(APP)
    const { revision: ifRevision } = await config.set({ rateLimit: 1 })
    if (String(message).includes('compacted')) await change(other)
    else interleave(() => change(other))
    const call = config.set({ rateLimit: 3 }, { ifRevision })
    await (message ? expect(call).rejects.toThrow(message) : call)
  })

  const circular: Record<string, unknown> = {}
  circular.self = circular
  test.each([
    ['undefined', undefined, []],
    ['a nested undefined', { a: undefined }, ['a']],
    ['NaN', [1, Number.NaN], [1]],
    ['Infinity', Number.POSITIVE_INFINITY, []],
    ['a bigint', 1n, []],
    ['a Date', { at: new Date(0) }, ['at']],
    ['a Map', new Map(), []],
    ['a toJSON method', { toJSON: () => 1 }, ['toJSON']],
    ['a sparse array', new Array(1), [0]],
    ['a nested RESET', { a: RESET }, ['a']],
    ['a circular value', circular, []],
    ['a __proto__ property', JSON.parse('{"__proto__":1}'), ['__proto__']],
  ])('rejects %s before any call', async (_, extra, path) => {
    const { config, network } = setUp(APP)
    expect(await rejectedPaths(config.set({ extra }))).toEqual([['extra', ...path]])
    expect(network.calls).toBe(0)
  })

  test('accepts any valid name for a record, and more fields than one transaction has conditions', async () => {
    const { config, other, stored, interleave } = setUp(COUNTS)
    for (const name of ['', 'a/b', '__proto__', '\ud800'])
      expect(await rejectedPaths(config.set({ [name]: 1 }))).toEqual([[name]])
    const fields = Object.fromEntries(Array.from({ length: 125 }, (_, i) => [`é${i}`, i]))
    await config.set(fields)
    await config.set({ é0: 1 })
    for (const name of ['x', 'y', 'z']) await config.set({ [name]: 1 })
    interleave(() => other.delete('app/z'))
    await config.set(({ z = 10 }) => ({ z: z + 1 }))
    expect(Object.keys(await stored())).toHaveLength(128)
    expect((await config.get()).z).toBe(11)
  })

  test('works in a namespace, with an empty prefix', async () => {
    const { q, stored } = setUp(APP)
    const config = q
      .namespace('tenants/a/')
      .config(defineConfig('', { fields: FIELDS, fallback: {} }))
    await config.set({ checkout: false })
    expect(await stored()).toEqual({ 'tenants/a/checkout': 'false' })
    expect((await config.get()).checkout).toBe(false)
  })
})

describe('set with a function', () => {
  const SECONDS = z.number().transform((seconds) => seconds * 1000)
  const UPSTREAM = z.object({ timeout: SECONDS.prefault(5), retries: z.number().default(1) })
  const PROXY = closed({
    upstream: UPSTREAM.prefault({}),
    backups: z.array(UPSTREAM).default([]),
    limit: z.number().default(10),
  })

  test('receives what is stored, without defaults or transforms', async () => {
    const { config, write, stored } = setUp(PROXY)
    await write({ upstream: '{"timeout":7,"newer":1}' })
    await config.set(({ upstream, limit }) => {
      expectTypeOf(limit).toEqualTypeOf<number | undefined>()
      return { upstream: { ...upstream, retries: limit ?? 2 } }
    })
    expect(await stored()).toEqual({ 'app/upstream': '{"timeout":7,"newer":1,"retries":2}' })
  })

  test('runs again if an entry that it found absent is created', async () => {
    const { config, write, interleave } = setUp(COUNTS)
    interleave(() => write({ a: '5' }))
    await config.set(({ a = 0 }) => ({ b: a + 1 }))
    expect(await config.get()).toEqual({ a: 5, b: 6 })
  })

  test('fails if it reads an invalid field', async () => {
    const { config, write } = setUp(COUNTS)
    await write({ a: '"5"' })
    const update = config.set(({ a = 0 }) => ({ a: a + 1 }))
    expect(await rejectedPaths(update, 'FAILED_PRECONDITION')).toEqual([['a']])
  })

  test('stores a chosen value that equals the default', async () => {
    const { config, stored } = setUp(PROXY)
    await config.set(() => ({ limit: 10 }))
    expect(await stored()).toEqual({ 'app/limit': '10' })
  })

  test('writes the fields that it passes on as they were, but not those of a newer app', async () => {
    const { config, other } = setUp(APP)
    await other.put('app/rateLimit', '5.0')
    await other.put('app/newer', '1')
    await config.set((current) => ({ ...(current as object), checkout: false }))
    const [latest] = (await config.history()).revisions
    expect(latest?.changes.map(({ key, entry }) => `${key}=${entry?.text()}`)).toEqual([
      'rateLimit=5.0',
      'checkout=false',
    ])
  })

  test('makes an expiring field permanent, even if its value is unchanged', async () => {
    const { config, other } = setUp(APP)
    await other.put('app/checkout', 'false', { ttl: 60 })
    await config.set(() => ({ checkout: false }))
    expect((await other.get('app/checkout'))?.lease).toBe(0n)
  })

  test('fails instead of rounding an integer that it passes on', async () => {
    const { config, other, stored } = setUp(PROXY)
    const json = '{"account":9007199254740993}'
    await other.put('app/upstream', json)
    const update = config.set(({ upstream }) => ({ upstream: { ...upstream, retries: 2 } }))
    expect(await rejectedPaths(update, 'FAILED_PRECONDITION')).toEqual([['upstream']])
    await config.set(({ upstream = {} }) => ({ upstream, limit: 1 }))
    expect(await stored()).toEqual({ 'app/upstream': json, 'app/limit': '1' })
  })

  test('fails if it changes its argument', async () => {
    const { config, stored } = setUp(PROXY)
    await config.set({ backups: [{}] })
    const changes: ((current: { limit: number; backups: object[] }) => unknown)[] = [
      (current) => current.limit++,
      (current) => current.backups.pop(),
    ]
    for (const change of changes) {
      const update = (current: object) => (change(current as never) ? current : {})
      await expect(config.set(update)).rejects.toThrow(TypeError)
    }
    expect(await stored()).toEqual({ 'app/backups': '[{}]' })
  })
})

test('results work with JSON.stringify', async () => {
  const { config } = setUp(closed({ at: z.string().transform((at) => new Date(at)) }))
  const results = [await config.set({ at: '2030-01-01' }), await config.snapshot()]
  expect(JSON.parse(JSON.stringify(results))).toEqual([
    { revision: '2' },
    { value: { at: '2030-01-01T00:00:00.000Z' }, revision: '2', stale: false, invalid: [] },
  ])
})

describe('history and rollback', () => {
  test('history lists each change with its message and its fields', async () => {
    const { config, other } = setUp(APP)
    await config.set({ checkout: false, rateLimit: 5 }, { message: 'incident' })
    await other.put('elsewhere', '1')
    await config.set({ checkout: RESET })
    const { revisions } = await config.history()
    expect(revisions.map(({ message, changes }) => [message, changes.map((c) => c.key)])).toEqual([
      [null, ['checkout']],
      ['incident', ['checkout', 'rateLimit']],
    ])
    expect((await config.history({ limit: 1 })).revisions).toHaveLength(1)
  })

  test('rollback restores every field in one new revision, even if invalid now', async () => {
    const { config, other, stored } = setUp(APP, { isCached: true })
    await other.put('app/users/ann', 'data')
    const before = await config.set({ checkout: false, rateLimit: 5 })
    await config.set({ checkout: RESET, hosts: ['a'] })
    await config.get()
    const last = await other.put('app/rateLimit', 'broken')
    const { revision } = await config.rollback(before.revision, { message: 'undo' })
    expect(revision).toBe(last.revision + 1n)
    expect(await config.get()).toEqual({ ...DEFAULTS, checkout: false, rateLimit: 5 })
    expect(await stored()).toEqual({
      'app/checkout': 'false',
      'app/rateLimit': '5',
      'app/users/ann': 'data',
    })
    expect((await config.history()).revisions[0]).toMatchObject({
      message: 'undo',
      restoredRevision: before.revision,
    })
  })

  test('rollback changes nothing if the revision is invalid, compacted or in the future', async () => {
    const { config, other, stored } = setUp(APP)
    const { revision: invalid } = await other.put('app/rateLimit', '0')
    const { revision } = await config.set({ rateLimit: 5 })
    expect(await rejectedPaths(config.rollback(invalid))).toEqual([['rateLimit']])
    await other.compact(revision)
    for (const target of [invalid, revision + 1n])
      await expect(config.rollback(target)).rejects.toMatchObject({ code: 'OUT_OF_RANGE' })
    expect(await stored()).toEqual({ 'app/rateLimit': '5' })
  })

  test('rollback skips a lock and a leased field, and returns what it leaves', async () => {
    const { config, other } = setUp(APP)
    const { ID: lease } = await other.call(LeaseGrant, { TTL: 3600n })
    await other.put('app/locks/released', '', { lease })
    const { revision } = await config.set({ rateLimit: 5 })
    await config.set({ rateLimit: 6 })
    await other.delete('app/locks/released')
    await other.put('app/locks/held', '', { lease })
    await other.put('app/checkout', 'false', { lease })
    const { skipped } = await config.rollback(revision)
    expect(skipped).toEqual(['checkout', 'locks/held', 'locks/released'])
    expect(await config.get()).toEqual({ ...DEFAULTS, checkout: false, rateLimit: 5 })
  })

  test('rollback does not undo a change to a nested key', async () => {
    const { config, other, stored } = setUp(APP)
    const { revision } = await config.set({ rateLimit: 5 })
    await other.put('app/users/ann', 'data')
    expect(await rejectedPaths(config.rollback(revision))).toEqual([['users/ann']])
    expect(await stored()).toHaveProperty(['app/users/ann'])
  })
})

describe('settle', () => {
  useJumpingClock()

  test('another client sees a settled set and rollback, and a conflict is not settled', async () => {
    const { config, other, network, interleave } = setUp(APP)
    await other.call(SetCacheLifetime, { lifetime_ms: 200 }, { timeout: 60_000 })
    const reader = other.config(APP)
    const { revision } = await reader.snapshot()
    interleave(() => other.put('app/rateLimit', '5'))
    await config.set(() => ({ checkout: false, rateLimit: 1 }), { settle: true })
    expect([(await reader.get()).checkout, network.settleCalls]).toEqual([false, 1])
    await config.rollback(revision, { settle: true })
    expect([await reader.get(), network.settleCalls]).toEqual([DEFAULTS, 2])
  })

  test('a failure to settle reports the committed revision', async () => {
    const { config, other, network } = setUp(APP)
    network.canSettle = false
    const error = await config.set({ checkout: false }, { settle: true }).catch((e: unknown) => e)
    expect(error).toBeInstanceOf(SettleError)
    const { revision } = (await other.get('app/checkout')) ?? {}
    expect(error).toMatchObject({ revision, result: { revision } })
  })
})

test('rejects invalid arguments with a TypeError', async () => {
  const { q, config, network } = setUp(APP)
  expect(() => defineConfig('app', { fields: FIELDS, fallback: {} })).toThrow(
    'must be a string that is empty or ends with "/"',
  )
  expect(() => closed({ a: {} as never })).toThrow('must be a Standard Schema')
  expect(() => q.config(APP, { maxage: 1 } as never)).toThrow('unknown field "maxage"')
  for (const call of [
    () => config.get({ settle: true } as never),
    () => config.set(null as never),
    () => config.set([] as never),
    () => config.set({}, { setle: true } as never),
    () => config.rollback(0n),
    () => config.rollback(2 as never),
  ])
    await expect(call()).rejects.toThrow(TypeError)
  expect(network.calls).toBe(0)
  await expect(config.set((() => {}) as never)).rejects.toThrow(TypeError)
})
