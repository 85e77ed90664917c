import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { waitFor } from '../../harness/processes.ts'
import { useServer, WAIT_MS } from './server.ts'

// These tests mostly wait, and each uses its own locks. All of them run at the same time.
vi.setConfig({ maxConcurrency: 20 })

const server = useServer()

interface JsonResponse {
  readonly status: number
  readonly body: {
    readonly key: string
    readonly ID: string
    readonly count?: string
    readonly leader?: unknown
  }
}

async function call(path: string, body: unknown): Promise<JsonResponse> {
  const response = await fetch(server.url + path, { method: 'POST', body: JSON.stringify(body) })
  return { status: response.status, body: (await response.json()) as JsonResponse['body'] }
}

async function grantLease(): Promise<string> {
  return (await call('/v3/lease/grant', { TTL: '600' })).body.ID
}

async function queueLength(name: string): Promise<number> {
  const { body } = await call('/v3/kv/range', {
    key: b64(`${name}/`),
    range_end: b64(`${name}0`),
    count_only: true,
  })
  return Number(body.count ?? 0)
}

const WAITS = [
  ['lock', '/v3/lock/lock'],
  ['campaign', '/v3/election/campaign'],
] as const

const newRequest = async (name: string) => ({
  name: b64(name),
  lease: await grantLease(),
  value: b64('v'),
})

async function release(body: JsonResponse['body']): Promise<void> {
  if (body.leader !== undefined) await call('/v3/election/resign', { leader: body.leader })
  else await call('/v3/lock/unlock', { key: body.key })
}

/** Sends a call on its own connection and returns the socket, so that the test can disconnect. */
async function callOnSocket(path: string, body: unknown, version = '1.1'): Promise<Socket> {
  const { hostname, port, host } = new URL(server.url)
  const json = JSON.stringify(body)
  const socket = connect(Number(port), hostname)
  socket.on('error', () => {})
  await once(socket, 'connect')
  socket.write(
    `POST ${path} HTTP/${version}\r\nHost: ${host}\r\nContent-Length: ${json.length}\r\n\r\n${json}`,
  )
  return socket
}

const VERSIONS = ['1.0', '1.1']

/**
 * Sends a call that has to wait, runs `end` after 2.6 s, and returns the raw response. Checks that
 * the server sent nothing while the call waited: an early status line could not report an error.
 */
async function afterLongWait(
  path: string,
  version: string,
  body: unknown,
  headers: string,
  end = async (): Promise<void> => {},
): Promise<string> {
  const { hostname, port, host } = new URL(server.url)
  const json = JSON.stringify(body)
  const socket = connect(Number(port), hostname)
  const head = `POST ${path} HTTP/${version}\r\nHost: ${host}\r\nConnection: close\r\n${headers}`
  const closed = once(socket, 'close')
  const sentAt = performance.now()
  socket.write(`${head}Content-Length: ${json.length}\r\n\r\n${json}`)
  let text = ''
  let silentMs = 0
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    if (text === '') silentMs = performance.now() - sentAt
    text += chunk
  })
  await Promise.all([closed, pause(2600).then(end)])
  // Checked afterwards, because a late timer may fire after the call's deadline.
  expect(silentMs).toBeGreaterThan(2500)
  return text
}

describe.concurrent.each(WAITS)('%s', (kind, path) => {
  test('skips a caller that closed its connection, however long it had waited', async () => {
    await Promise.all(
      [100, 700, 1900, 2100, 3300].map(async (waitedMs) => {
        const name = `${kind}-${waitedMs}`
        const first = await call(path, await newRequest(name))
        const sockets = [
          await callOnSocket(path, await newRequest(name)),
          await callOnSocket(path, await newRequest(name), '1.0'),
        ]
        expect(await waitFor(async () => (await queueLength(name)) === 3, WAIT_MS)).toBe(true)
        const next = call(path, await newRequest(name))
        expect(await waitFor(async () => (await queueLength(name)) === 4, WAIT_MS)).toBe(true)
        await pause(waitedMs)
        for (const socket of sockets) socket.destroy()
        expect(await waitFor(async () => (await queueLength(name)) === 2, WAIT_MS)).toBe(true)
        await release(first.body)
        const { status, body } = await next
        expect(status).toBe(200)
        expect(await queueLength(name), 'no other waiter is queued').toBe(1)
        await release(body)
        expect(await queueLength(name)).toBe(0)
      }),
    )
    expect(server.output()).not.toMatch(/uncaught|"internal error"/i)
  })

  test('a caller whose connection is reset leaves the queue before its turn', async () => {
    const first = await call(path, await newRequest(kind))
    const socket = await callOnSocket(path, await newRequest(kind))
    expect(await waitFor(async () => (await queueLength(kind)) === 2, WAIT_MS)).toBe(true)
    socket.resetAndDestroy()
    const hasLeft = async () => (await queueLength(kind)) === 1
    expect(await waitFor(hasLeft, WAIT_MS)).toBe(true)
    await release(first.body)
  })

  test.each(VERSIONS)('HTTP/%s: a wait that times out ends with status 504', async (version) => {
    const name = `${kind} ${version}`
    await call(path, await newRequest(name))
    const response = await afterLongWait(
      path,
      version,
      await newRequest(name),
      'Grpc-Timeout: 4S\r\n',
    )
    expect(response).toMatch(/^HTTP\/1\.\d 504 [\s\S]*"code":4/)
    expect(server.output()).not.toMatch(/uncaught|"internal error"/i)
  })
})

test.concurrent.each(VERSIONS)(
  'HTTP/%s: a wait for a lock whose lease is revoked ends with status 500',
  async (version) => {
    const name = `revoked ${version}`
    await call('/v3/lock/lock', await newRequest(name))
    const request = await newRequest(name)
    const response = await afterLongWait('/v3/lock/lock', version, request, '', async () => {
      expect(await waitFor(async () => (await queueLength(name)) === 2, WAIT_MS)).toBe(true)
      await call('/v3/lease/revoke', { ID: request.lease })
      await call('/v3/kv/deleterange', { key: b64(`${name}/`), range_end: b64(`${name}0`) })
    })
    expect(response).toMatch(/^HTTP\/1\.\d 500 [\s\S]*mutex: session is expired/)
    expect(server.output()).not.toMatch(/uncaught|"internal error"/i)
  },
)
