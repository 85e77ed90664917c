/** The history check of `quorate verify`, and its behavior against a broken server. */
// @module-tag slow
import { describe, expect, test, vi } from 'vitest'
import { type Call, findViolation } from '../src/verify/history.ts'
import { quorate, serve } from './run.ts'

// A pause moves the clock forward instead of waiting.
vi.mock('node:timers/promises', async (importOriginal) => {
  const timers = await importOriginal<typeof import('node:timers/promises')>()
  const now = performance.now.bind(performance)
  let skipped = 0
  performance.now = () => now() + skipped
  return {
    async setTimeout(ms: number, value: unknown, options?: { signal: AbortSignal }) {
      const end = performance.now() + ms
      await timers.setTimeout(0, value, options)
      skipped += Math.max(0, end - performance.now())
    },
  }
})

// So does the client's backoff between retries.
vi.mock('../../client/src/base/time.ts', async (importOriginal) => {
  const { setTimeout } = await import('node:timers/promises')
  return { ...(await importOriginal<object>()), sleep: (ms: number) => setTimeout(ms) }
})

describe('the history check', () => {
  const value = (version: number) => (version === 0 ? '' : `v${version}`)
  const get = (start: number, end: number, seenVersion: number): Call => {
    return { start, end, seenVersion, seenValue: value(seenVersion) }
  }
  const put = (start: number, end: number, version: number): Call => {
    return { ...get(start, end, version - 1), written: value(version) }
  }

  test('accepts either order of calls that overlap', () => {
    const calls = [put(0, 9, 2), put(1, 8, 1), get(2, 7, 0), get(3, 6, 2), get(10, 11, 2)]
    expect(findViolation(calls)).toBe(false)
  })

  test.each([
    ['a stale read', [put(0, 1, 1), get(2, 3, 0)]],
    ['a read that goes back in time', [put(0, 9, 1), get(1, 2, 1), get(3, 4, 0)]],
    ['a read of a put that has not started', [get(0, 1, 1), put(2, 3, 1)]],
    ['puts in the wrong order', [put(0, 1, 2), put(2, 3, 1)]],
    ['a lost put', [put(0, 9, 1), { ...put(1, 8, 1), written: 'other' }]],
    ['a put that was applied twice', [put(0, 1, 1), put(2, 3, 3)]],
    ['a last put that was applied twice', [put(0, 1, 1), { ...get(2, 3, 2), seenValue: 'v1' }]],
    ['a value that was never written', [put(0, 1, 1), { ...get(2, 3, 1), seenValue: 'x' }]],
  ])('rejects %s', (_, calls) => {
    expect(findViolation(calls)).toEqual(expect.any(String))
  })
})

const ATTACK = 'x\x1b]0;title\x07\x1b[31m\u009b2J\u202e\npassed'
const CLUSTER = { jurisdiction: 'eu', members: [{ name: 'a', region: 'weur' }] }
const TEMPORARY = /^\/clusters\/verify-\d{8}-[0-9a-f]{12}$/

type Reply = readonly [status: number, body: unknown] | undefined

/** Runs the command against a server that only creates and deletes clusters, unless overridden. */
async function run(args: string, reply: (method: string, path: string) => Reply = () => undefined) {
  const requests: { method: string; path: string; body: string }[] = []
  const url = await serve(async (request, response) => {
    const { method = '', url: path = '' } = request
    requests.push({ method, path, body: (await request.toArray()).join('') })
    const isAdmin = /^\/clusters\/[^/]+$/.test(path)
    const usual = isAdmin
      ? [200, { ...CLUSTER, state: 'deleted' }]
      : [400, { code: 3, message: ATTACK }]
    const [status, body] = reply(method, path) ?? usual
    response.writeHead(Number(status)).end(JSON.stringify(body))
  })
  const words = args.split(' ').filter(Boolean)
  const result = await quorate(['--cluster-name', 'prod', 'verify', `${url}/`, ...words])
  const deleted = requests.filter(({ method }) => method === 'DELETE').map(({ path }) => path)
  return { ...result, requests, deleted }
}

test('errors fail every check, cannot forge output, and do not prevent the cleanup', async () => {
  const { out, code, requests, deleted } = await run('')
  expect(out).toContain('title')
  expect(out.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u)
  expect(out.match(/^passed.*/gm)).toEqual([expect.stringContaining('cleanup')])
  expect([out.trim().split('\n').at(-1), code]).toEqual(['1 passed, 14 failed, 0 unknown', 5])
  expect(deleted).toEqual([expect.stringMatching(TEMPORARY)])
  const others = requests.filter(({ path }) => !path.startsWith(deleted[0] ?? ''))
  expect(others).toEqual([{ method: 'GET', path: '/clusters/default', body: '' }])
})

test('empty responses pass no check', async () => {
  const { out } = await run('--json', (_, path) =>
    /v3\/(?!watch)|members/.test(path) ? [200, {}] : undefined,
  )
  const { status, checks } = JSON.parse(out) as { status: string; checks: { status: string }[] }
  expect(status).toBe('failed')
  // Each check must reject the responses, not run out of time.
  expect(out).not.toMatch(/not run|timed out/)
  expect(checks.map(({ status }) => status)).toEqual([...Array(14).fill('failed'), 'passed'])
})

test.each([
  ['', { jurisdiction: 'eu', members: ['a'], regions: ['weur'] }],
  ['--regions eeur', { jurisdiction: 'eu', regions: ['eeur'] }],
  ['--jurisdiction none', { jurisdiction: 'none' }],
])('with "%s", the temporary cluster is created with %o', async (flags, placement) => {
  const { requests } = await run(`--only commit ${flags}`)
  expect(JSON.parse(requests[1]?.body ?? '')).toEqual(placement)
})

test('the learners of the default cluster do not become voters', async () => {
  const members = [...CLUSTER.members, { name: 'b', region: 'eeur', learner: true }]
  const { requests } = await run('--only commit', (method) =>
    method === 'GET' ? [200, { members }] : undefined,
  )
  expect(JSON.parse(requests[1]?.body ?? '')).toMatchObject({ members: ['a'], regions: ['weur'] })
})

test.each<Reply[]>([
  [[503, { message: 'timed out' }]],
  [[200, null]],
  [[200, { members: [{ name: '../../default/members/m1', region: 'weur' }] }]],
])('deletes the cluster if its creation ends with %j', async (reply) => {
  const { err, code, deleted } = await run('', (method) => (method === 'POST' ? reply : undefined))
  expect(err).toContain('cannot create a temporary cluster')
  expect([code, deleted]).toEqual([1, [expect.stringMatching(TEMPORARY)]])
})

test('creates nothing if the credentials are rejected', async () => {
  const { code, requests } = await run('', () => [401, { message: 'wrong password' }])
  expect([code, requests.length]).toEqual([1, 1])
})

test('retries a failed deletion, and then prints the command that finishes it', async () => {
  const { out, deleted } = await run('--only commit', (method) =>
    method === 'DELETE' ? [503, { message: 'no leader' }] : undefined,
  )
  expect(deleted).toHaveLength(3)
  expect(out).toMatch(/^failed +cleanup .*Run: quorate clusters delete verify-/m)
})

test('rejects an unknown check before it sends a request', async () => {
  const { err, requests } = await run('--only speed')
  expect([err, requests]).toEqual([expect.stringContaining('Valid checks: placement'), []])
})
