/** A module-level cache in a real workerd, where work ends with its request. */
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'

const entry = fileURLToPath(new URL('cached.worker.ts', import.meta.url))
const vars = { QUORATE_MEMBERS: 'm1', QUORATE_TRACE_URL: 'data:,colo=SIN' }
const QUORATE = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding' }

function start(): Miniflare {
  const workers = [
    workerConfig('app', entry, { QUORATE }),
    workerWithMembers('quorate', './src/worker/index.ts', vars),
  ]
  const options = { telemetry: { enabled: false }, workers }
  return new Miniflare(options as ConstructorParameters<typeof Miniflare>[0])
}

test('refreshes outlive their request', async () => {
  const miniflare = start()
  onTestFinished(() => miniflare.dispose())
  const { origin } = await miniflare.ready
  const app = async (path: string) => (await fetch(`${origin}/${path}`)).json()
  const calls = async () => (await app('calls')) as { started: number; returned: number }

  await app('put/old')
  expect(await Promise.all([app('read'), app('read'), app('read')])).toEqual(['old', 'old', 'old'])
  await app('put/new')
  const before = await calls()
  // This is past the latest time for a refresh. On a slow machine, the copy may also have expired.
  await app('advance/3750')
  await app('read')
  await expect
    .poll(calls)
    .toSatisfy(({ started, returned }) => started > before.started && returned === started)
  expect(await app('read')).toBe('new')

  // A refresh that never finishes does not block the reads of other requests.
  await app('put/newer')
  await app('advance/5000')
  await app('hang')
  const { started } = await calls()
  const controller = new AbortController()
  const stuck = fetch(`${origin}/read`, { signal: controller.signal }).catch(() => {})
  await expect.poll(async () => (await calls()).started).toBeGreaterThan(started)
  controller.abort()
  await stuck
  await expect.poll(() => app('read')).toBe('newer')
})

describe('concurrent requests', () => {
  let miniflare: Miniflare
  let origin: string
  const app = async (path: string, init?: RequestInit) =>
    (await fetch(`${origin}/${path}`, init)).json()

  beforeAll(async () => {
    miniflare = start()
    origin = (await miniflare.ready).origin
  })
  afterAll(() => miniflare.dispose())

  test('do not starve if a refresh takes longer than the lifetime', async () => {
    const { calls: before } = (await app('latency/150')) as { calls: number }
    const results = await Promise.all(Array.from({ length: 40 }, () => app('short/40')))
    expect(new Set(results)).toEqual(new Set([false]))
    // If only the request that starts a refresh gets its result, each one needs its own.
    const { calls } = (await app('latency/0')) as { calls: number }
    expect(calls - before).toBeLessThan(20)
  })

  test('share the lookup of an earlier version', async () => {
    const results = await Promise.all(Array.from({ length: 10 }, () => app('typo/10')))
    expect(results).toEqual(Array(10).fill([{ n: 7 }, 1, 1]))
  })

  test('do not need timers', async () => {
    expect(await app('timers')).toBe(2)
  })

  test('share a copy through the Cache API, also in an outage', async () => {
    // On a slow machine, a copy can expire or fail to be saved in time.
    let count: unknown
    await expect
      .poll(async () => {
        const previous = count
        count = await app('shared')
        return count === previous
      })
      .toBe(true)
    await app('down')
    await app('advance/3600000')
    expect(await app('shared')).toMatch(/^stale \d+$/)
  })
})
