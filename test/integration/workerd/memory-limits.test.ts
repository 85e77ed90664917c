/**
 * Hostile clients push against several limits of src/limits.ts, while the tests measure workerd's
 * memory.
 */
import { connect, type Socket } from 'node:net'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { MAX_BODY_BYTES, MAX_TXN_OPS, MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { b64 } from '../../harness/encoding.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { CLOUDFLARE_BUDGET, memoryGrowth, useServer, WAIT_MS } from './server.ts'

const MB = 1_000_000
const server = useServer('--members', '1', ...CLOUDFLARE_BUDGET)

beforeAll(async () => {
  for (let i = 0; i < 50; i++) await put(`warm${i}`, 'x'.repeat(100_000))
})

async function put(key: string, value: string): Promise<number> {
  const body = { key: b64(key), value: b64(value) }
  return (await post(`${server.url}/v3/kv/put`, body, WAIT_MS))?.status ?? 0
}

interface Caller {
  readonly socket: Socket
  response: string
  closed: boolean
}

function dial(): Promise<Caller> {
  const { hostname, port } = new URL(server.url)
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), hostname, () => resolve(caller))
    const caller: Caller = { socket, response: '', closed: false }
    socket.setEncoding('latin1').on('data', (text: string) => {
      if (caller.response.length < WAIT_MS) caller.response += text
    })
    socket.on('error', reject)
    socket.on('close', () => {
      caller.closed = true
    })
    onTestFinished(() => {
      socket.resetAndDestroy()
    })
  })
}

async function dialMany(count: number): Promise<Caller[]> {
  const callers: Caller[] = []
  for (let i = 0; i < count; i += 50)
    callers.push(...(await Promise.all(Array.from({ length: Math.min(50, count - i) }, dial))))
  return callers
}

const head = (length: number, path = '/v3/kv/put'): string =>
  `POST ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${length}\r\n\r\n`

async function untilResponded(callers: readonly Caller[]): Promise<void> {
  const haveResponses = () => callers.every(({ response }) => response.includes('\r\n\r\n'))
  expect(await waitFor(haveResponses, WAIT_MS), 'every client has a response').toBe(true)
}

test('bodies that never end stay within the memory budget, and the rest are rejected', async () => {
  const bytes = 2 * MB
  const count = Math.ceil((3 * MEMORY_BUDGET_BYTES) / bytes)
  const callers = await dialMany(count)
  const growth = await memoryGrowth(server, async () => {
    const request = Buffer.from(`${head(bytes + 1000)}{"key":"${'A'.repeat(bytes)}`)
    for (const { socket } of callers) socket.write(request)
    await waitFor(
      () => callers.filter(({ response }) => response !== '').length > count / 2,
      WAIT_MS,
    )
  })
  const rejected = callers.filter(({ response }) =>
    response.includes('quorate: too many requests: retry later'),
  )
  expect(rejected.length).toBeGreaterThan(count / 2)
  expect(callers.filter(({ response }) => response === '').length).toBeGreaterThan(
    (0.4 * MEMORY_BUDGET_BYTES) / bytes,
  )
  expect(
    callers.filter(({ response }) => response !== '' && !response.includes('too many requests')),
  ).toEqual([])
  // The margin covers the parts of bodies that the kernel and workerd buffer before the Worker
  // reads them.
  expect(growth).toBeLessThan(MEMORY_BUDGET_BYTES + 184 * MB)
  // Small calls still succeed, and large ones succeed again once these clients disconnect.
  expect(await put('meanwhile', 'x')).toBe(200)
  for (const { socket } of callers) socket.resetAndDestroy()
  expect(
    await waitFor(async () => (await put('after', 'x'.repeat(1_000_000))) === 200, WAIT_MS),
  ).toBe(true)
})

test('each of 200 concurrent large puts succeeds or is rejected, with bounded memory', async () => {
  const value = b64('x'.repeat(1_000_000))
  const requests = [0, 1, 2, 3].map((i) => {
    const body = JSON.stringify({ key: b64(`large${i}`), value })
    return Buffer.from(head(body.length) + body)
  })
  const callers = await dialMany(200)
  const growth = await memoryGrowth(server, async () => {
    for (const [i, { socket }] of callers.entries()) socket.write(requests[i % 4] as Buffer)
    await untilResponded(callers)
  })
  const statuses = callers.map(({ response }) => Number(response.split(' ')[1]))
  expect(statuses.filter((status) => ![200, 500, 503].includes(status))).toEqual([])
  expect(statuses.filter((status) => status === 200).length).toBeGreaterThan(10)
  expect(growth).toBeLessThan(600 * MB)
  expect(await put('after', 'x')).toBe(200)
})

test('2,000 idle connections and 500 idle watches use little memory and block no other client', async () => {
  const growth = await memoryGrowth(server, async () => {
    await dialMany(2000)
    const watchers = await dialMany(500)
    const request = `{"create_request":{"key":"${b64('idle')}"}}`
    for (const { socket } of watchers) socket.write(head(request.length, '/v3/watch') + request)
    expect(
      await waitFor(
        () => watchers.every(({ response }) => response.includes('"created":true')),
        WAIT_MS,
      ),
    ).toBe(true)
    expect(await put('idle', 'x')).toBe(200)
    expect(
      await waitFor(() => watchers.every(({ response }) => response.includes('"events"')), WAIT_MS),
    ).toBe(true)
  })
  expect(growth).toBeLessThan(250 * MB)
})

const list = (item: string, bytes: number): string =>
  `[${`${item},`.repeat(Math.floor(bytes / (item.length + 1)))}${item}]`
const NEAR_LIMIT_BYTES = MAX_BODY_BYTES - 1000
test.each<[string, string, string]>([
  ['brackets', '['.repeat(NEAR_LIMIT_BYTES), 'exceeded max depth'],
  ['nested objects', '{"a":'.repeat(NEAR_LIMIT_BYTES / 5), 'exceeded max depth'],
  [
    'operations',
    `{"success":${list('{"request_range":{"key":"YQ=="}}', NEAR_LIMIT_BYTES)}}`,
    'too many operations in txn request',
  ],
  [
    'empty operations',
    `{"success":${list('{}', NEAR_LIMIT_BYTES)}}`,
    'too many operations in txn request',
  ],
  [
    'comparisons',
    `{"compare":${list('{}', NEAR_LIMIT_BYTES)}}`,
    'too many operations in txn request',
  ],
  ['unknown fields', `{${'"x":[1,2,3],'.repeat(NEAR_LIMIT_BYTES / 12)}"key":"YQ=="}`, ''],
  ['an unknown field full of escapes', `{"x":"${'\\u00e4'.repeat(NEAR_LIMIT_BYTES / 6)}"}`, ''],
  ['whitespace', ' '.repeat(NEAR_LIMIT_BYTES), ''],
  [
    'digits',
    `{"compare":[{"version":${'9'.repeat(NEAR_LIMIT_BYTES)}}]}`,
    'invalid value for int64',
  ],
  ['a number with many zeros', `{"compare":[{"version":1${'0'.repeat(1000)}e-1000}]}`, ''],
])('rejects megabytes of %s on 30 connections, with bounded memory', async (_, body, rejection) => {
  const callers = await dialMany(30)
  const request = Buffer.from(head(Buffer.byteLength(body), '/v3/kv/txn') + body)
  const growth = await memoryGrowth(server, async () => {
    for (const { socket } of callers) socket.write(request)
    await untilResponded(callers)
  })
  for (const { response } of callers) {
    const isExpected = rejection !== '' && response.includes(rejection)
    // Under this load, some requests are rejected with "too many requests" instead.
    expect(
      isExpected || rejection === '' || response.includes('too many requests'),
      response.slice(0, 300),
    ).toBe(true)
    expect(response).not.toContain('internal error')
  }
  expect(callers.some(({ response }) => rejection === '' || response.includes(rejection))).toBe(
    true,
  )
  expect(growth).toBeLessThan(500 * MB)
  expect(await put('after', 'x')).toBe(200)
  expect(MAX_TXN_OPS).toBe(128)
})
