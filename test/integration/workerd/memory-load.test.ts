/**
 * Confirms the memory total of test/limits/memory.test.ts in real workerd. The edge and the members
 * of three clusters share one isolate, and hostile clients load them all at once. The test measures
 * the live heap, including array buffers, after garbage collection.
 */
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { workerdConfig } from '../../../packages/server/src/runtime/config.ts'
import { MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { Api } from '../../harness/api.ts'
import { bundle, compatibility } from '../../harness/cached-bundle.ts'
import { b64 } from '../../harness/encoding.ts'
import { freePorts } from '../../harness/ports.ts'
import { launch, temporaryDir } from '../../harness/processes.ts'
import { rounds } from '../../harness/seed.ts'
import { BASELINE_BYTES, ISOLATE_BYTES } from '../../limits/isolate.ts'
import { WAIT_MS } from './server.ts'

const MiB = 2 ** 20
const VALUE = b64('x'.repeat(1_000_000))
const ALL = { key: b64('k'), range_end: b64('l') }
/**
 * Together, these keys are just below the size limits for a response and for a watched revision.
 */
const KEYS = 15

const dir = temporaryDir(afterAll)
const sockets: Socket[] = []
let port = 0
let api: Api
let liveBytes: () => Promise<number>

beforeAll(async () => {
  const [first, inspectorPort] = await freePorts(2)
  port = first
  const config = workerdConfig({
    compatibility: compatibility(),
    sockets: [{ name: 'http', address: `127.0.0.1:${port}` }],
    vars: { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_REGIONS: 'wnam,weur,apac', QUORATE_TRACE_URL: '' },
    secrets: [],
    others: [],
  }).replace('  services = [', '  v8Flags = ["--expose-gc"],\n  services = [')
  writeFileSync(join(dir, 'config.capnp'), config)
  writeFileSync(join(dir, 'worker.js'), bundle('./src/worker/index.ts', []))
  launch(createRequire(import.meta.url)('workerd').default, [
    ...['serve', join(dir, 'config.capnp'), `--inspector-addr=127.0.0.1:${inspectorPort}`],
    ...[`--directory-path=data=${dir}`, `--directory-path=backups=${dir}`],
  ])
  api = Api.at(`http://127.0.0.1:${port}`)
  await vi.waitFor(() => api.ok('/v3/kv/put', { key: b64('a') }), { timeout: WAIT_MS })
  liveBytes = await inspect(`ws://127.0.0.1:${inspectorPort}/quorate`)
})

afterAll(() => {
  for (const socket of sockets) socket.destroy()
})

/** Returns a function that collects garbage in the isolate and measures what is left. */
async function inspect(url: string): Promise<() => Promise<number>> {
  const socket = new WebSocket(url)
  await new Promise((resolve) => socket.addEventListener('open', resolve))
  const pending = new Map<number, (result: Record<string, number>) => void>()
  let contextId = 0
  socket.addEventListener('message', ({ data }) => {
    const { id, method, params, result } = JSON.parse(String(data))
    if (method === 'Runtime.executionContextCreated') contextId = params.context.id
    pending.get(id)?.(result)
  })
  const send = (method: string, params = {}): Promise<Record<string, number>> =>
    new Promise((resolve) => {
      pending.set(pending.size + 1, resolve)
      socket.send(JSON.stringify({ id: pending.size, method, params }))
    })
  await send('Runtime.enable')
  return async () => {
    const [collected, usage] = await Promise.all([
      send('Runtime.evaluate', { expression: 'gc(), gc()', contextId }),
      send('Runtime.getHeapUsage'),
    ])
    expect(collected).not.toHaveProperty('exceptionDetails')
    return Number(usage.usedSize) + Number(usage.backingStorageSize)
  }
}

/** Sends a request on a connection that never reads. `missing` bytes of its body never come. */
function sendAndStall(path: string, body: string, token = '', missing = 0): void {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  sockets.push(socket.pause())
  const head = `Host: 127.0.0.1\r\nAuthorization: ${token}\r\nContent-Length: ${body.length + missing}`
  socket.write(`POST ${path} HTTP/1.1\r\n${head}\r\n\r\n${body}`)
}

async function fill(cluster: Api): Promise<void> {
  for (let i = 0; i < KEYS; i++) await cluster.ok('/v3/kv/put', { key: b64(`k${i}`), value: VALUE })
}

/** Enables auth in the default cluster and returns a token for each user. */
async function logIn(...names: string[]): Promise<string[]> {
  for (const name of ['root', ...names]) {
    await api.ok('/v3/auth/user/add', { name, password: 'password' })
    await api.ok('/v3/auth/user/grant', { user: name, role: 'root' })
  }
  await api.ok('/v3/auth/enable')
  const tokens: string[] = []
  for (const name of names) {
    const token = String(
      (await api.ok('/v3/auth/authenticate', { name, password: 'password' })).token,
    )
    await api.ok('/v3/kv/range', { key: b64('a') }, token)
    tokens.push(token)
  }
  return tokens
}

test('mixed hostile loads stay below 128 MB, and a modest user is still served', {
  timeout: 600_000,
}, async () => {
  const idle = await liveBytes()
  expect(idle).toBeLessThan(BASELINE_BYTES)

  for (const name of ['read', 'watched']) await api.ok(`/clusters/${name}`, { members: ['m1'] })
  const watched = api.cluster('watched')
  for (const cluster of [api, api.cluster('read'), watched]) await fill(cluster)
  const [ann = '', bob = '', modest = ''] = await logIn('ann', 'bob', 'modest')

  let peak = 0
  let isLoaded = true
  const measuring = (async () => {
    for (; isLoaded; await sleep(100)) peak = Math.max(peak, await liveBytes())
  })()
  const modestReasons: unknown[] = []
  const serving = (async () => {
    for (; isLoaded; await sleep(100))
      for (const path of ['/v3/kv/put', '/v3/kv/range'])
        modestReasons.push((await api.post(path, { key: b64('a') }, modest)).body.message)
  })()

  const sorted = JSON.stringify({ ...ALL, sort_order: 'DESCEND', sort_target: 'MOD' })
  const watch = JSON.stringify({ create_request: { ...ALL, prev_kv: true, fragment: true } })
  const put = JSON.stringify({ key: b64('large'), value: VALUE })
  const statuses: number[] = []
  const largePuts = (token: string, count: number) =>
    Array.from({ length: count }, async () => {
      // A rejected upload may be reset before the client has read the response.
      statuses.push((await api.post('/v3/kv/put', put, token).catch(() => null))?.status ?? 503)
    })
  // Each round has a different load first, which then takes most of the budget.
  const loads: (() => Promise<unknown>)[] = [
    () => Promise.all([...largePuts(ann, 60), ...largePuts(bob, 20)]),
    async () => {
      for (let i = 0; i < 4; i++) sendAndStall('/clusters/watched/v3/watch', watch)
      await sleep(1000)
      await watched.post('/v3/kv/deleterange', ALL)
    },
    async () => {
      for (let i = 0; i < 4; i++) sendAndStall('/clusters/read/v3/kv/range', sorted)
      for (let i = 0; i < 40; i++) sendAndStall('/v3/kv/range', JSON.stringify(ALL), bob)
      await sleep(2000)
    },
    async () => {
      for (let i = 0; i < 60; i++) sendAndStall('/clusters/read/v3/kv/put', put, '', 1)
      await sleep(1000)
    },
  ]
  for (const [round, load] of loads.slice(0, rounds(2, loads.length)).entries()) {
    await load()
    await Promise.all(loads.filter((_, i) => i !== round).map((other) => other()))
    for (const socket of sockets.splice(0)) socket.resetAndDestroy()
    await vi.waitFor(() => fill(watched), { timeout: WAIT_MS, interval: 1000 })
  }
  isLoaded = false
  await Promise.all([measuring, serving])

  const served = modestReasons.filter((message) => message === undefined).length
  const applied = statuses.filter((status) => status === 200).length
  console.log(
    `idle ${(idle / MiB).toFixed(1)} MiB, peak ${(peak / MiB).toFixed(1)} MiB; ` +
      `${applied} of ${statuses.length} large puts, ${served} of ${modestReasons.length} modest calls`,
  )
  expect(peak).toBeLessThan(ISOLATE_BYTES)
  expect(peak, 'the loads filled the budget').toBeGreaterThan(MEMORY_BUDGET_BYTES / 2)
  expect(new Set(statuses)).toEqual(new Set([200, 503]))
  // On a busy machine a call may time out, but none is rejected for lack of memory.
  expect(modestReasons.filter((message) => /too many/.test(String(message)))).toEqual([])
  expect(served).toBeGreaterThan(modestReasons.length / 2)

  // Nothing has leaked: the largest response, which needs most of the budget, succeeds.
  await vi.waitFor(() => api.cluster('read').ok('/v3/kv/range', JSON.parse(sorted)), {
    timeout: WAIT_MS,
    interval: 1000,
  })
})
