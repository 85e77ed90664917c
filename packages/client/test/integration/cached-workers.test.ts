/** A module-level cache in a real workerd, where work ends with its request. */
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'

const entry = fileURLToPath(new URL('cached.worker.ts', import.meta.url))
const vars = { QUORATE_MEMBERS: 'm1', QUORATE_TRACE_URL: 'data:,colo=SIN' }
const QUORATE = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding' }
const WORKERS = {
  'a binding': () => [
    workerConfig('app', entry, { QUORATE }),
    workerWithMembers('quorate', './src/worker/index.ts', vars),
  ],
  'an embedded cluster': () => [workerWithMembers('app', entry, vars)],
}

test.each(Object.entries(WORKERS))(
  'refreshes outlive their request with %s',
  async (_, workers) => {
    const options = { telemetry: { enabled: false }, workers: workers() }
    const miniflare = new Miniflare(options as ConstructorParameters<typeof Miniflare>[0])
    onTestFinished(() => miniflare.dispose())
    const { origin } = await miniflare.ready
    const app = async (path: string) => (await fetch(`${origin}/${path}`)).json()
    const calls = async () => (await app('calls')) as { started: number; returned: number }

    await app('put/old')
    expect(await Promise.all([app('read'), app('read'), app('read')])).toEqual([
      'old',
      'old',
      'old',
    ])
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
    expect(await app('read')).toBe('newer')
  },
)
