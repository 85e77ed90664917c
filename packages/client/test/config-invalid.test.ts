/** What readers serve if a value is invalid, or if the cluster or a validator fails. */
// @module-tag slow
import * as v from 'valibot'
import { describe, expect, test } from 'vitest'
import * as z from 'zod'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { Deployment } from '../../../test/worker/deployment.ts'
import { sleep } from '../src/base/time.ts'
import { type ConfigSchema, defineConfig } from '../src/index.ts'
import { rejectedPaths, setUp } from './config-fixture.ts'

useJumpingClock()

const fields = { on: z.boolean(), n: z.int().default(0) }
const SHOP = defineConfig('app/', { fields, fallback: { on: false, n: 99 } })
const COUNTS = defineConfig('app/', { entries: z.int(), fallback: { a: 99 } })
const hang = () => new Promise<never>(() => {})
const shed = () => Response.json({ code: 14, reason: 'tooManyRequests' }, { status: 503 })

/** Reads `n`, and measures the wait on the fake clock. */
async function timed(config: { get(): Promise<{ readonly n: number }> }): Promise<string> {
  const start = Date.now()
  const result = await config.get().then(
    ({ n }) => n,
    ({ name }) => name,
  )
  return `${result} after ${Math.round((Date.now() - start) / 100) * 100} ms`
}

test.each([
  ['1 x x x', 1, 1],
  ['1 read x read x read x read x', 99, 99],
  ['1 read 2 x', 2, 2],
  ['1 read delete', 0, 0],
  ['1 read delete x x', 99, 99],
  ['1 read x compact', 1, 99],
  ['1 read 2 x compact', 99, 99],
  ['1 read x compact x', 1, 99],
  ['1 x read x compact', 1, 99],
])('after "%s", a running isolate serves %i and a new one %i', async (steps, ...expected) => {
  const { config, other, write, newIsolate } = setUp(SHOP)
  for (const step of steps.split(' ')) {
    if (step === 'read') await config.get()
    else if (step === 'compact') await other.compact(other.revision)
    else await write({ n: step === 'delete' ? null : step })
  }
  expect([(await config.get()).n, (await newIsolate().get()).n]).toEqual(expected)
})

describe('a kill switch stays off', () => {
  const limits = z.object({ min: z.int(), max: z.int() }).refine(({ min, max }) => min <= max)
  const fallback = { on: true, theme: 'plain', contact: 'a@a.test', limits: { min: 1, max: 2 } }
  const definition = defineConfig('app/', {
    fields: { on: z.boolean(), theme: z.enum(['plain']), contact: z.email(), limits },
    fallback,
  })

  test.each<[string, Record<string, string>[], string, object]>([
    [
      'if its write breaks a refinement',
      [{ on: 'false', limits: '{"min":2,"max":1}' }],
      'limits',
      {},
    ],
    ['if its write has a value for a newer app', [{ on: 'false', theme: '"winter"' }], 'theme', {}],
    [
      'if a later write breaks a refinement',
      [{ on: 'false', limits: '{"min":20,"max":50}' }, { limits: '{"min":20,"max":5}' }],
      'limits',
      { limits: { min: 20, max: 50 } },
    ],
    [
      'after 30 invalid writes',
      [{ on: 'false' }, ...Array(30).fill({ contact: '"a"' })],
      'contact',
      {},
    ],
  ])('%s', async (_, writes, field, rest) => {
    const { config, write, newIsolate } = setUp(definition)
    await config.get()
    for (const texts of writes) await write(texts)
    const value = { ...fallback, on: false, ...rest }
    for (const reader of [config, newIsolate()])
      expect(await reader.snapshot()).toMatchObject({ value, stale: false, invalid: [{ field }] })
  })
})

test('a record has its fallback only in an outage', async () => {
  const { config, write, network, newIsolate } = setUp(COUNTS)
  expect(await config.get()).toEqual({})
  await write({ b: '1' })
  await write({ a: 'x', b: 'x', c: '3' })
  expect(await config.get()).toEqual({ b: 1, c: 3 })
  network.isDown = true
  expect([await config.get(), await newIsolate().get()]).toEqual([{ b: 1, c: 3 }, { a: 99 }])
})

test('the fallback beats a default only until there is a copy', async () => {
  const { config, network } = setUp(SHOP)
  network.isDown = true
  expect(await config.snapshot()).toMatchObject({ value: { on: false, n: 99 }, stale: true })
  network.isDown = false
  await sleep(1000)
  await config.get()
  await sleep(1000)
  expect(await config.snapshot()).toMatchObject({
    value: { on: false, n: 0 },
    stale: false,
    invalid: [],
  })
})

test('failing closed rejects a missing field, an invalid one and a stale copy', async () => {
  const { config, write, network } = setUp(defineConfig('app/', { fields, failClosed: true }))
  expect(await rejectedPaths(config.get(), 'FAILED_PRECONDITION')).toEqual([['on']])
  await write({ on: 'true', n: '1' })
  expect(await config.get()).toEqual({ on: true, n: 1 })
  await write({ n: 'x' })
  expect(await rejectedPaths(config.get(), 'FAILED_PRECONDITION')).toEqual([['n']])
  await write({ n: null })
  expect([await config.get(), network.lookups]).toEqual([{ on: true, n: 0 }, 0])
  network.isDown = true
  await expect(config.get()).rejects.toThrow('cannot read "app/"')
})

test('a value from before a restore is not an earlier version', async () => {
  const { config, write, network } = setUp(SHOP)
  for (const n of ['1', '2']) await write({ n })
  await config.get()
  Object.assign(network, { deployment: Deployment.single(), clusterId: '2' })
  for (const n of ['1', '3', 'x']) await write({ n })
  expect((await config.get()).n).toBe(3)
})

describe('lookups', () => {
  async function withInvalid(deployment?: Deployment) {
    const fixture = setUp(SHOP, {}, deployment)
    for (const n of ['1', 'x']) await fixture.write({ n })
    return fixture
  }

  test('need no quorum', async () => {
    const deployment = new Deployment()
    const { config } = await withInvalid(deployment)
    deployment.cluster.run(1000)
    for (const member of deployment.cluster.members) member.partition()
    deployment.cluster.run(60_000)
    expect(await config.snapshot()).toMatchObject({ value: { n: 1 }, stale: true })
  })

  test('are made and reported once, whatever else changes', async () => {
    const { config, write, network, reported } = await withInvalid()
    for (const on of ['true', 'false']) {
      await write({ on })
      await Promise.all([config.get(), config.get()])
      await sleep(100_000)
    }
    expect([network.lookups, reported.length]).toEqual([1, 1])
  })

  test('that are slow delay reads once, and their late result counts', async () => {
    const { config, write, network } = await withInvalid()
    network.beforeLookup = () => sleep(1000)
    const overlapping = [timed(config), sleep(200).then(() => timed(config))]
    expect(await Promise.all(overlapping)).toEqual(['99 after 500 ms', '99 after 300 ms'])
    await write({ on: 'true' })
    expect(await timed(config)).toBe('99 after 0 ms')
    await sleep(600)
    expect([await timed(config), network.lookups]).toEqual(['1 after 0 ms', 1])
  })

  test.each([
    ['are shed', shed, 0, 1],
    ['fail', () => new Response('', { status: 502 }), 0, 2],
    ['hang', hang, 500, 2],
  ])('that %s are retried ever less often', async (_, fault, ms, callsPerAttempt) => {
    const { config, network } = await withInvalid()
    network.beforeLookup = fault
    expect(await timed(config)).toBe(`99 after ${ms} ms`)
    for (let i = 0; i < 40; i++) {
      await sleep(3000)
      expect(await timed(config)).toBe('99 after 0 ms')
    }
    expect(network.lookups).toBe(6 * callsPerAttempt)
    network.beforeLookup = () => {}
    await sleep(90_000)
    expect(await timed(config)).toBe('1 after 0 ms')
  })

  test.each([
    ['together share a call', true, [50, 50, 50, 50], 1],
    ['separately are spread over requests', false, [16, 32, 48, 50], 50],
  ])('of entries that were written %s', async (_, isTogether, expected, lookups) => {
    const { config, write, network } = setUp(COUNTS)
    const all = (text: string) => Object.fromEntries(Array(50).fill(text).entries())
    await write(all('1'))
    if (isTogether) await write(all('x'))
    else for (let i = 0; i < 50; i++) await write({ [i]: 'x' })
    for (const count of expected) {
      expect(Object.keys(await config.get())).toHaveLength(count)
      await sleep(3000)
      await config.get()
      await sleep(100)
    }
    expect(network.lookups).toBe(lookups)
  })
})

describe('a validator that returns a promise', () => {
  const message = 'n: the validator is asynchronous or has thrown'

  test.each([
    ['Zod', z.int().refine(async () => true)],
    ['Valibot', v.pipeAsync(v.number())],
  ])('for the fallback makes defineConfig throw, with %s', (_, n) => {
    expect(() => defineConfig('', { fields: { n }, fallback: { n: 1 } })).toThrow(message)
  })

  test.each([
    ['resolves', async () => ({ value: 2 })],
    ['rejects', () => Promise.reject(new Error('down'))],
    ['hangs', hang],
  ])('that %s makes only that value invalid, at once', async (_, promise) => {
    const validate = (value: unknown) => (value === 2 ? promise() : { value: Number(value) })
    const n: ConfigSchema<number> = { '~standard': { validate } }
    const { config, write, reported } = setUp(
      defineConfig('app/', { fields: { ...fields, n }, fallback: { on: false, n: 99 } }),
    )
    await write({ n: '1' })
    await write({ n: '2', on: 'true' })
    expect(await timed(config)).toBe('1 after 0 ms')
    await sleep(60_000)
    expect(await config.get()).toEqual({ n: 1, on: true })
    expect(reported).toMatchObject([{ message: expect.stringContaining(message) }])
    await expect(config.set({ n: 2 })).rejects.toThrow(message)
  })
})
