/** The provider behind the real OpenFeature SDK, against the real edge and a real member. */
import { createRequire } from 'node:module'
import { FlagdCore } from '@openfeature/flagd-core'
import { OpenFeature, ProviderEvents } from '@openfeature/server-sdk'
import { connect, defineConfig } from '@quorate/client'
import { afterEach, expect, test, vi } from 'vitest'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { flagSchema, QuorateProvider } from '../src/index.ts'

afterEach(async () => {
  vi.restoreAllMocks()
  OpenFeature.clearHandlers()
  await OpenFeature.clearProviders()
})

const FLAGS = defineConfig('flags/', { entries: flagSchema, fallback: {} })

/** Stores `flags` under `flags/`. Strings are stored as they are, and other values as JSON. */
async function setUp(flags: Record<string, unknown>, definition = FLAGS) {
  const deployment = Deployment.single()
  const network = { calls: 0, isDown: false }
  const q = connect({
    url: LOCAL_ORIGIN,
    fetch: async (url, init) => {
      network.calls++
      // The client does not retry this error, which keeps the tests short.
      if (network.isDown) return Response.json({ code: 13, message: 'down' }, { status: 500 })
      return deployment.fetch(String(url), init)
    },
  })
  for (const [name, flag] of Object.entries(flags))
    await q.put(`flags/${name}`, typeof flag === 'string' ? flag : JSON.stringify(flag))
  network.calls = 0
  const onError = vi.fn()
  await OpenFeature.setProviderAndWait(new QuorateProvider(q.config(definition, { onError })))
  return { q, network, onError, client: OpenFeature.getClient() }
}

/** Stops the clocks that the cache reads. Returns a function that advances them. */
function stopClock(): (ms: number) => void {
  const [wall, monotonic] = [Date.now(), performance.now()]
  let elapsed = 0
  vi.spyOn(Date, 'now').mockImplementation(() => wall + elapsed)
  vi.spyOn(performance, 'now').mockImplementation(() => monotonic + elapsed)
  return (ms) => {
    elapsed += ms
  }
}

const ON_OFF = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' }
const STAFF = {
  ...ON_OFF,
  targeting: { if: [{ ends_with: [{ var: 'email' }, '@example.com'] }, 'on', null] },
}

test('a plain JSON value is a static flag of its type', async () => {
  const { client } = await setUp({ a: false, b: '"dark"', c: 0, d: { sizes: [1] }, e: [1, 2] })
  expect(await client.getBooleanDetails('a', true)).toMatchObject({
    value: false,
    reason: 'STATIC',
  })
  expect(await client.getStringValue('b', 'light')).toBe('dark')
  expect(await client.getNumberValue('c', 7)).toBe(0)
  expect(await client.getObjectValue('d', {})).toEqual({ sizes: [1] })
  expect(await client.getObjectValue('e', [])).toEqual([1, 2])
})

test('evaluates targeting rules, and returns the default value for a disabled flag', async () => {
  const { client } = await setUp({ staff: STAFF, disabled: { ...ON_OFF, state: 'DISABLED' } })
  const details = (email: string) => client.getBooleanDetails('staff', false, { email })
  expect(await details('ann@example.com')).toMatchObject({
    value: true,
    variant: 'on',
    reason: 'TARGETING_MATCH',
  })
  expect(await details('ben@example.org')).toMatchObject({ value: false, reason: 'DEFAULT' })
  expect(await client.getBooleanDetails('disabled', true)).toMatchObject({
    value: true,
    reason: 'DISABLED',
  })
})

test('a percentage flag is stable for each user, and is evaluated from memory', async () => {
  stopClock()
  const targeting = {
    fractional: [
      ['on', 25],
      ['off', 75],
    ],
  }
  const { client, network } = await setUp({ beta: { ...ON_OFF, targeting } })
  expect(network.calls).toBe(0)
  await client.getBooleanValue('beta', false)
  const { calls } = network
  const evaluate = () =>
    Promise.all(
      Array.from({ length: 1000 }, (_, i) =>
        client.getBooleanValue('beta', false, { targetingKey: `user-${i}` }),
      ),
    )
  const values = await evaluate()
  expect(values.filter(Boolean).length / 1000).toBeCloseTo(0.25, 1)
  expect(await evaluate()).toEqual(values)
  expect(network.calls).toBe(calls)
})

// If an upgrade of flagd-core fails this test, it would move users within every percentage flag.
// Do not record new buckets without a major release that says so.
test.each([
  ['user-', '6951323932989419191310953578262785506109'],
  ['café-', '0451548726629465944303023439269002298134'],
  ['用户-', '3078757747643354712787316046866006035334'],
  ['🙂-', '4187557534148215286185542506109140307159'],
])('the users %s0 to 39 stay in their recorded buckets', async (stem, buckets) => {
  const digits = [...'0123456789']
  const variants = Object.fromEntries(digits.map((digit) => [digit, digit]))
  const targeting = { fractional: digits.map((digit) => [digit, 10]) }
  const split = { state: 'ENABLED', variants, defaultVariant: '0', targeting }
  const { client } = await setUp({ split })
  const evaluations = Array.from({ length: 40 }, (_, i) =>
    client.getStringValue('split', '?', { targetingKey: `${stem}${i}` }),
  )
  expect((await Promise.all(evaluations)).join('')).toBe(buckets)
})

test('flagd-core is pinned, so that an install cannot move users either', () => {
  const { dependencies } = createRequire(import.meta.url)('../package.json')
  expect(dependencies['@openfeature/flagd-core']).toMatch(/^\d+\.\d+\.\d+$/)
})

test.each([
  ['is not JSON', 'on'],
  ['has no state', { variants: { on: true }, defaultVariant: 'on' }],
  ['has null variants', { ...ON_OFF, variants: null }],
  ['has an unknown default variant', { ...ON_OFF, defaultVariant: 'maybe' }],
  ['has an unknown operator', { ...ON_OFF, targeting: { nonsense: [] } }],
  ['is nested too deeply', `${'['.repeat(50_000)}${']'.repeat(50_000)}`],
])('a flag that %s fails alone, until it is fixed', async (_, bad) => {
  const { q, client } = await setUp({ bad, good: true })
  expect(await client.getBooleanDetails('bad', true)).toMatchObject({
    value: true,
    reason: 'ERROR',
    errorCode: 'PARSE_ERROR',
  })
  expect(await client.getBooleanValue('good', false)).toBe(true)
  await q.put('flags/bad', 'false')
  expect(await client.getBooleanValue('bad', true)).toBe(false)
})

test('reports a malformed flag once, even if other flags change', async () => {
  const { q, client, onError } = await setUp({ bad: 'on' })
  for (let i = 0; i < 3; i++) {
    await q.put('flags/other', String(i))
    expect(await client.getNumberValue('other', -1)).toBe(i)
    await client.getBooleanValue('bad', false)
  }
  expect(onError.mock.calls).toMatchObject([[{ issues: [{ path: ['bad'] }] }]])
})

test('parses only the flag that has changed', async () => {
  const { q, client } = await setUp({ targeted: STAFF, plain: true, changed: true })
  const evaluate = () =>
    Promise.all(['targeted', 'plain', 'changed'].map((key) => client.getBooleanValue(key, true)))
  await evaluate()
  const parse = vi.spyOn(FlagdCore.prototype, 'setConfigurations')
  await q.put('flags/changed', 'false')
  expect(await evaluate()).toEqual([false, true, false])
  expect(parse.mock.calls.flatMap(([json]) => Object.keys(JSON.parse(json).flags))).toEqual([
    'changed',
  ])
})

test('a flag keeps its previous rule after a write with a misspelled operator', async () => {
  const { q, client } = await setUp({ staff: STAFF })
  await q.put('flags/staff', JSON.stringify(STAFF).replace('ends_with', 'end_with'))
  expect(await client.getBooleanValue('staff', false, { email: 'ann@example.com' })).toBe(true)
})

test('shows the new form to a caller that passes a client', async () => {
  const { q } = await setUp({})
  expect(() => new QuorateProvider(q as never)).toThrow('entries: flagSchema')
})

test('reports a missing flag, a type mismatch and a nested key', async () => {
  const { client } = await setUp({ count: 1, 'team/dark': true })
  const errorCode = async (key: string) => (await client.getBooleanDetails(key, false)).errorCode
  expect(await errorCode('constructor')).toBe('FLAG_NOT_FOUND')
  expect(await errorCode('count')).toBe('TYPE_MISMATCH')
  expect((await client.getBooleanDetails('team/dark', false)).errorMessage).toBe(
    'flag "team/dark" has a slash in its name. Rename it',
  )
})

test("one caller's changes to an object value do not reach the next", async () => {
  const { client } = await setUp({ list: [1] })
  ;((await client.getObjectValue('list', [])) as number[]).push(2)
  expect(await client.getObjectValue('list', [])).toEqual([1])
})

test('reads the flags under the given prefix only', async () => {
  const { client } = await setUp(
    { 'a/dark': true, dark: false },
    defineConfig('flags/a/', { entries: flagSchema, fallback: {} }),
  )
  expect(await client.getBooleanValue('dark', false)).toBe(true)
})

/** Returns the provider's events from now on. */
function recordEvents(): string[] {
  const events: string[] = []
  const client = OpenFeature.getClient()
  for (const event of [ProviderEvents.Ready, ProviderEvents.Stale, ProviderEvents.Error])
    client.addHandler(event, () => void events.push(event))
  // The SDK calls a new handler at once for the current status.
  events.length = 0
  return events
}

test('in an outage, serves the last value as STALE, and reports its status', async () => {
  const advance = stopClock()
  const { client, network, onError } = await setUp({ dark: true, count: 1 })
  const events = recordEvents()
  const details = (key = 'dark') => client.getBooleanDetails(key, false)
  expect(await details()).toMatchObject({ value: true, reason: 'STATIC' })
  network.isDown = true
  advance(10_000)
  expect(await details()).toMatchObject({ value: true, reason: 'STALE' })
  expect(await details('count')).toMatchObject({ reason: 'ERROR', errorCode: 'TYPE_MISMATCH' })
  expect(client.providerStatus).toBe('STALE')
  network.isDown = false
  advance(10_000)
  await expect.poll(details).toMatchObject({ value: true, reason: 'STATIC' })
  expect(client.providerStatus).toBe('READY')
  expect(events).toEqual([ProviderEvents.Stale, ProviderEvents.Ready])
  expect(onError).toHaveBeenCalledOnce()
})

test('a new provider in an outage evaluates its fallback, or reports ERROR', async () => {
  const fallback = {
    staff: STAFF,
    a: 'x',
    b: '2',
  }
  const { client, network } = await setUp(
    {},
    defineConfig('flags/', { entries: flagSchema, fallback }),
  )
  network.isDown = true
  const staff = await client.getBooleanDetails('staff', false, { email: 'ann@example.com' })
  expect(staff).toMatchObject({ value: true, reason: 'STALE' })
  expect(await client.getBooleanDetails('other', true)).toMatchObject({ errorCode: 'GENERAL' })
  expect([await client.getStringValue('a', ''), await client.getStringValue('b', '')]).toEqual([
    'x',
    '2',
  ])
  const bare = await setUp({}, defineConfig('flags/', { entries: flagSchema, failClosed: true }))
  bare.network.isDown = true
  expect(await bare.client.getBooleanDetails('a', true)).toMatchObject({ errorCode: 'GENERAL' })
  expect(bare.client.providerStatus).toBe('ERROR')
})
