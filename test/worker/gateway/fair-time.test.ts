/** The edge's conversion of streams to JSON. Work is counted in bytes of JSON, not in time. */
// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import { JSON_SLICE_BYTES } from '../../../src/limits.ts'
import { Scratch } from '../../../src/proto/scratch.ts'
import { type Conversion, convertFairly } from '../../../src/worker/gateway/fair-time.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { b64, text } from '../../harness/encoding.ts'
import { times } from '../../harness/expensive-calls.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { edge } from '../fake.ts'

useJumpingClock()
afterEach(() => vi.restoreAllMocks())

const ATTACKER = '198.51.100.1'
const VICTIM = '198.51.100.2'
/** The JSON of these events is about 2.4 times as large as their protobuf. */
const MAX_JSON_PER_TASK = 2.4 * 2 * JSON_SLICE_BYTES

function lineOf(events: number): string {
  const event = (i: number) => ({
    type: 'DELETE',
    kv: { key: b64(`some/deleted/key/${i}`), mod_revision: '7' },
  })
  const result = { header: { revision: '7' }, watch_id: '3', fragment: true }
  return `${JSON.stringify({ result: { ...result, events: times(events, event) } })}\n`
}

/** Opens a watch stream from an address, and starts to read its first chunk. */
async function watchFrom(address: string) {
  const { fetch, socket } = edge()
  const headers = { 'cf-connecting-ip': address }
  const init = { method: 'POST', headers, body: '{"create_request":{}}' }
  const response = await fetch('https://example.com/v3/watch', init, { QUORATE_OPEN: 'true' })
  expect(response.status).toBe(200)
  const reader = response.body?.getReader() as ReadableStreamDefaultReader<Uint8Array>
  const chunk = reader.read().then(({ value }) => value && text(value))
  return { socket, chunk, cancel: () => reader.cancel() }
}

/** Returns the most JSON that the edge writes between two timers, until `work` is done. */
async function mostJsonPerTask(work: Promise<unknown>): Promise<number> {
  const take = vi.spyOn(Scratch.prototype, 'take')
  let most = 0
  for (let isDone = false; !isDone; take.mockClear()) {
    isDone = await Promise.race([work.then(() => true), pause(0).then(() => false)])
    const bytes = take.mock.results.reduce((sum, { value }) => sum + value.length, 0)
    most = Math.max(most, bytes)
  }
  return most
}

test.each([
  { streams: 1, events: 40_000 },
  { streams: 5, events: 10_000 },
  { streams: 100, events: 500 },
])('converts $streams × $events events in bounded steps', async ({ streams, events }) => {
  const line = lineOf(events)
  const watches = await Promise.all(times(streams, () => watchFrom(ATTACKER)))
  for (const { socket } of watches) socket.sendLine(line)
  const chunks = Promise.all(watches.map(({ chunk }) => chunk))
  const most = await mostJsonPerTask(chunks)
  expect(most).toBeGreaterThan(JSON_SLICE_BYTES)
  expect(most).toBeLessThan(MAX_JSON_PER_TASK)
  expect((await chunks).filter((chunk) => chunk === line).length).toBe(streams)
  for (const { cancel } of watches) await cancel()
})

test("an account's responses do not wait for those of another account", async () => {
  const order: string[] = []
  const [large, victim] = [await watchFrom(ATTACKER), await watchFrom(VICTIM)]
  large.socket.sendLine(lineOf(20_000))
  victim.socket.sendLine(lineOf(1))
  for (const [name, { chunk }] of Object.entries({ large, victim }))
    void chunk.then(() => order.push(name))
  await Promise.all([large.chunk, victim.chunk])
  expect(order).toEqual(['victim', 'large'])
  for (const { cancel } of [large, victim]) await cancel()
})

const ACCOUNT = { pool: 'default', name: 'user a' }

/** Adds `name` to `log` for each slice that it converts. */
function* slices(name: string, count: number, log: string[]): Conversion<string> {
  for (let i = 0; i < count; i++) {
    yield JSON_SLICE_BYTES
    log.push(name)
  }
  return name
}

test("a keepalive does not wait for its own account's watches", async () => {
  const log: string[] = []
  const { signal } = new AbortController()
  await Promise.all([
    convertFairly(slices('watch', 3, log), { ...ACCOUNT, pool: 'keepalives' }, signal),
    convertFairly(
      slices('keepalive', 1, log),
      { ...ACCOUNT, pool: 'keepalives', priority: 'keepalive' },
      signal,
    ),
  ])
  expect(log).toEqual(['watch', 'keepalive', 'watch', 'watch'])
})

test('aborted conversions stop, whether they are running or waiting', async () => {
  const log: string[] = []
  const account = { ...ACCOUNT, pool: 'aborted' }
  const [gone, live] = [new AbortController(), new AbortController()]
  const results = Promise.allSettled([
    convertFairly(slices('running', 5, log), account, gone.signal),
    convertFairly(slices('waiting', 5, log), account, gone.signal),
    convertFairly(slices('live', 2, log), account, live.signal),
  ])
  gone.abort('canceled')
  const aborted = { status: 'rejected', reason: 'canceled' }
  expect(await results).toEqual([aborted, aborted, { status: 'fulfilled', value: 'live' }])
  expect(log).toEqual(['running', 'live', 'live'])
})

test('a request that the platform has canceled does not block its account', async () => {
  const log: string[] = []
  const account = { ...ACCOUNT, pool: 'canceled' }
  const { signal } = new AbortController()
  void convertFairly(slices('canceled', 5, log), account, signal)
  // The timers of a canceled request never fire.
  vi.clearAllTimers()
  await convertFairly(slices('live', 2, log), account, signal)
  expect(log).toEqual(['canceled', 'live', 'live'])
})
