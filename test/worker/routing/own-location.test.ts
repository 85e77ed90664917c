/** Which member serves a call if the caller has no location. */
// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { Deployment, uniqueName } from '../deployment.ts'

const READ = { key: b64('k'), range_end: b64('l'), serializable: true }
const FILL = { ...READ, quorate_cache: {} }

/** Stops the clock, and returns a function that advances it. Timers still run. */
function stopClock(): (ms: number) => void {
  let time = Date.now()
  const now = vi.spyOn(Date, 'now').mockImplementation(() => time)
  onTestFinished(() => now.mockRestore())
  return (ms) => {
    time += ms
  }
}

/** Returns a deployment in which the lookup of the data center calls `trace`. */
async function deployment(trace: () => Promise<Response>) {
  const advance = stopClock()
  const lookup = vi.fn(trace)
  vi.stubGlobal('fetch', lookup)
  const env = { QUORATE_REGIONS: 'wnam,weur,apac', QUORATE_TRACE_URL: `http://${uniqueName()}/` }
  const d = new Deployment(env)
  d.cf = { continent: 'NA' }
  await d.ok('/v3/kv/put', { key: b64('k') })
  d.cf = undefined
  /** Returns the members that a range calls. */
  const membersFor = async (request: object): Promise<string[]> => {
    d.sent.length = 0
    await d.ok('/v3/kv/range', request)
    return d.sent.map(({ object }) => object.slice(-2))
  }
  return { d, lookup, membersFor, advance }
}

test.each([
  ['SJC', 'm1'],
  ['FRA', 'm2'],
  ['JNB', 'm2'],
  ['BOM', 'm3'],
  ['SYD', 'm3'],
  ['ZZZ', 'm1'],
])('an isolate in %s looks up its location once, and calls only %s', async (colo, member) => {
  const { lookup, membersFor } = await deployment(async () => new Response(`colo=${colo}\n`))
  expect([await membersFor(READ), await membersFor(FILL)]).toEqual([[member], [member]])
  expect(lookup).toHaveBeenCalledOnce()
})

test('a call that has a location or names a member makes no lookup', async () => {
  const { d, lookup } = await deployment(async () => new Response('colo=SIN\n'))
  await d.ok('/members/m2/v3/kv/range', READ)
  expect(lookup).not.toHaveBeenCalled()
})

test('concurrent first calls wait for one lookup', async () => {
  const { d, lookup } = await deployment(() => sleep(30, new Response('colo=SIN\n')))
  d.sent.length = 0
  await Promise.all(Array.from({ length: 60 }, () => d.ok('/v3/kv/range', FILL)))
  expect(new Set(d.sent.map(({ object }) => object.slice(-2)))).toEqual(new Set(['m3']))
  expect(lookup).toHaveBeenCalledOnce()
})

test('calls stop waiting for a stalled lookup, and use its result once it arrives', async () => {
  const trace = Promise.withResolvers<Response>()
  const { lookup, membersFor, advance } = await deployment(() => trace.promise)
  const first = membersFor(READ)
  await expect.poll(() => lookup).toHaveBeenCalled()
  advance(250)
  expect([await first, await membersFor(READ)]).toEqual([['m1'], ['m1']])
  trace.resolve(new Response('colo=SIN\n'))
  await expect.poll(() => membersFor(READ)).toEqual(['m3'])
  expect(lookup).toHaveBeenCalledOnce()
})

test('a failed lookup is retried after a minute, and no call waits for the retry', async () => {
  const { lookup, membersFor, advance } = await deployment(() => Promise.reject(new Error('down')))
  expect([await membersFor(READ), await membersFor(READ)]).toEqual([['m1'], ['m1']])
  expect(lookup).toHaveBeenCalledOnce()
  const trace = Promise.withResolvers<Response>()
  lookup.mockReturnValue(trace.promise)
  advance(60_000)
  expect(await membersFor(READ)).toEqual(['m1'])
  trace.resolve(new Response('colo=SIN\n'))
  await expect.poll(() => membersFor(READ)).toEqual(['m3'])
})

test('a large range that spans pages keeps the extension in its JSON', async () => {
  const { d } = await deployment(async () => new Response('colo=SIN\n'))
  for (const key of ['k1', 'k2', 'k3'])
    await d.ok('/v3/kv/put', { key: b64(key), value: b64('v'.repeat(900_000)) })
  d.cluster.run(1000)
  const { kvs, quorate_cache } = await d.ok('/v3/kv/range', FILL)
  expect(kvs).toHaveLength(4)
  expect(quorate_cache).toEqual({ lifetime_ms: '5000' })
})
