/**
 * Large responses from a real server to slow clients. Each response is either complete or truncated
 * in a way that the client can detect.
 */
import { createHash } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { STALLED_MS } from '../../../src/base/memory-budget.ts'
import { b64 } from '../../harness/encoding.ts'
import { post } from '../../harness/processes.ts'
import { rounds } from '../../harness/seed.ts'
import { createCluster } from '../../harness/shared-deployment.ts'
import { MEMBERS, readMemberStates, untilAsleep } from './metrics.ts'
import { CLOUDFLARE_BUDGET, useServer, WAIT_MS } from './server.ts'

const KEYS = 45
const SIZE = 300_000
const VALUE = Buffer.alloc(SIZE, 'x').toString('base64')

// The gRPC proxy serves ranges of the default cluster through a session, and relays those of named
// clusters. Concurrent tests that need the default cluster therefore need a server each.
const restartable = useServer('--entry', 'test/integration/workerd/restartable.worker.ts')
const regular = useServer()
const crowded = useServer('--members', '1', ...CLOUDFLARE_BUDGET)
const sockets: Socket[] = []

afterAll(() => {
  for (const socket of sockets) socket.destroy()
})

interface Header {
  readonly header: { readonly revision: string }
}

async function call(url: string, path: string, body: unknown): Promise<Header> {
  const response = await post(`${url}/v3/kv/${path}`, body, WAIT_MS)
  expect(response?.status, JSON.stringify(response?.body)).toBe(200)
  return response?.body as Header
}

const keyOf = (i: number): string => b64(`k/${String(i).padStart(3, '0')}`)
const ALL_KEYS = { key: b64('k/'), range_end: b64('k0') }

/** Writes more than the socket buffers between workerd and a client can hold. */
async function fill(url: string, keys = KEYS, value = VALUE): Promise<void> {
  for (let i = 0; i < keys; i++) await call(url, 'put', { key: keyOf(i), value })
}

/** Overwrites half of the keys, deletes those from k/020 onward, and compacts. */
async function overwriteAndCompact(url: string): Promise<void> {
  for (let i = 0; i < KEYS; i += 2) await call(url, 'put', { key: keyOf(i), value: '' })
  const { header } = await call(url, 'deleterange', { key: b64('k/02'), range_end: b64('k/z') })
  await call(url, 'compaction', { revision: header.revision })
}

interface PausedResponse {
  /** Reads the rest of the body, and reports whether its HTTP framing was complete. */
  readRest(): Promise<{
    readonly status: number
    readonly body: Buffer
    readonly complete: boolean
  }>
}

/**
 * Sends a request and reads the first bytes of the response. Reads no more until `readRest` is
 * called.
 */
async function sendAndPause(
  method: string,
  url: string,
  version: string,
  body = '',
): Promise<PausedResponse> {
  const { hostname, port, pathname } = new URL(url)
  const socket = connect(Number(port), hostname)
  sockets.push(socket)
  const chunks: Buffer[] = []
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  socket.on('error', () => {})
  socket.write(
    `${method} ${pathname} HTTP/${version}\r\nHost: ${hostname}\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  )
  await new Promise<void>((resolve) =>
    socket.once('data', (chunk) => {
      chunks.push(chunk)
      socket.pause()
      resolve()
    }),
  )
  return {
    async readRest() {
      socket.on('data', (chunk) => chunks.push(chunk))
      socket.resume()
      await closed
      return parseResponse(Buffer.concat(chunks))
    },
  }
}

function parseResponse(bytes: Buffer): { status: number; body: Buffer; complete: boolean } {
  const end = bytes.indexOf('\r\n\r\n')
  const head = bytes.subarray(0, end).toString()
  const status = Number(/^HTTP\/1\.\d (\d+)/.exec(head)?.[1])
  const raw = bytes.subarray(end + 4)
  const contentLength = /content-length: (\d+)/i.exec(head)?.[1]
  if (contentLength !== undefined)
    return { status, body: raw, complete: raw.length === Number(contentLength) }
  if (!/transfer-encoding: chunked/i.test(head)) return { status, body: raw, complete: true }
  const chunks: Buffer[] = []
  for (let offset = 0; ; ) {
    const line = raw.indexOf('\r\n', offset)
    if (line < 0) return { status, body: Buffer.concat(chunks), complete: false }
    const size = Number.parseInt(raw.subarray(offset, line).toString(), 16)
    if (size === 0) return { status, body: Buffer.concat(chunks), complete: true }
    chunks.push(raw.subarray(line + 2, line + 2 + size))
    offset = line + 2 + size + 2
  }
}

function range(url: string, version = '1.1'): Promise<PausedResponse> {
  return sendAndPause('POST', `${url}/v3/kv/range`, version, JSON.stringify(ALL_KEYS))
}

function snapshot(url: string): Promise<PausedResponse> {
  return sendAndPause('GET', `${url}/snapshot`, '1.0')
}

async function expectComplete(slow: PausedResponse, keys = KEYS, value = VALUE): Promise<void> {
  const { status, body, complete } = await slow.readRest()
  expect([status, complete]).toEqual([200, true])
  const { kvs, count } = JSON.parse(body.toString()) as { kvs: { value: string }[]; count: string }
  expect([kvs.length, count]).toEqual([keys, String(keys)])
  expect(kvs.every((kv) => kv.value === value)).toBe(true)
}

function uncaught(): string[] {
  return [restartable, regular, crowded].flatMap(
    (server) => server.output().match(/Uncaught exception.*/g) ?? [],
  )
}

/** Waits until every member has received a request from the edge to pin a range's revision. */
function untilPinned(url: string): Promise<void> {
  return vi.waitFor(
    async () => {
      for (const { value } of await readMemberStates(url))
        expect(value('quorate_calls_total{method="hold"}')).toBeGreaterThan(0)
    },
    { timeout: WAIT_MS, interval: 100 },
  )
}

describe.concurrent('after the client has read the first bytes', () => {
  test('a range is complete although every member restarts before and after a compaction', async () => {
    const { url } = restartable
    const restart = async (members: readonly string[]): Promise<void> => {
      for (const member of members) await fetch(`${url}/die/${member}`, { method: 'POST' })
    }
    await fill(url)
    const slow = await range(url)
    await untilPinned(url)
    await restart(MEMBERS)
    await overwriteAndCompact(url)
    await untilPinned(url)
    await restart(MEMBERS.toReversed())
    await expectComplete(slow)
  })

  describe('the keys are overwritten, deleted and compacted', () => {
    let slow: Record<'range' | 'txn', PausedResponse>

    beforeAll(async () => {
      const { url } = regular
      await fill(url)
      const txn = JSON.stringify({ success: [{ request_range: ALL_KEYS }] })
      slow = {
        range: await range(url),
        txn: await sendAndPause('POST', `${url}/v3/kv/txn`, '1.0', txn),
      }
      await overwriteAndCompact(url)
      // The members sleep only after they have removed all history that is not pinned.
      await untilAsleep(url)
    })

    test('a range is complete', () => expectComplete(slow.range))

    test('a large response that is not paged is complete, with its length', async () => {
      const { status, body, complete } = await slow.txn.readRest()
      expect([status, complete]).toEqual([200, true])
      expect(JSON.parse(body.toString()).responses[0].response_range.kvs).toHaveLength(KEYS)
    })
  })

  test('a snapshot is complete, with its length and checksum, although its keys are compacted', async () => {
    // It needs its own cluster: a range at the same revision would pin the history for it.
    const url = await createCluster(regular.url, 'snapshot')
    await fill(url)
    const slow = await snapshot(url)
    await overwriteAndCompact(url)
    await untilAsleep(url)
    const { status, body, complete } = await slow.readRest()
    expect([status, complete]).toEqual([200, true])
    const sum = createHash('sha256').update(body.subarray(0, -32)).digest()
    expect(body.subarray(-32).equals(sum)).toBe(true)
    expect(body.length).toBeGreaterThan(KEYS * SIZE)
  })

  describe('the cluster is deleted', () => {
    let slow: Record<'1.0' | '1.1' | 'snapshot', PausedResponse>

    beforeAll(async () => {
      const url = await createCluster(regular.url, 'deleted')
      await fill(url)
      slow = {
        '1.0': await range(url, '1.0'),
        '1.1': await range(url, '1.1'),
        snapshot: await snapshot(url),
      }
      const response = await fetch(url, { method: 'DELETE' })
      expect(await response.json()).toMatchObject({ state: 'deleted' })
    })

    test.each(['1.0', '1.1'] as const)('HTTP/%s: a range is visibly truncated', async (version) => {
      const { status, body, complete } = await slow[version].readRest()
      expect(status).toBe(200)
      // HTTP/1.0 cannot signal truncation, so the client has to detect it from the invalid JSON.
      if (version === '1.1') expect(complete).toBe(false)
      expect(() => JSON.parse(body.toString())).toThrow()
      expect(uncaught()).toEqual([])
    })

    test('a snapshot ends short of its length', async () => {
      expect((await slow.snapshot.readRest()).complete).toBe(false)
      expect(uncaught()).toEqual([])
    })
  })
})

/** With one page of 1.9 MB each, these clients exceed their share of the memory budget. */
const STALLED = rounds(40, 60)

test.concurrent(`${STALLED} clients that read nothing do not block one that reads, and can detect truncation`, {
  timeout: rounds(240_000, 600_000),
}, async () => {
  const { url } = crowded
  const [keys, value] = [7, b64('x'.repeat(1_400_000))]
  await fill(url, keys, value)
  const slow = await Promise.all(Array.from({ length: STALLED }, () => range(url)))
  const readAll = (): Promise<void> =>
    vi.waitFor(async () => expectComplete(await range(url), keys, value), {
      timeout: WAIT_MS,
      interval: 1000,
    })
  // Older responses are served first, so the others have stalled when this one is complete.
  await readAll()
  // The edge cuts off a stalled response only after this long.
  await sleep(STALLED_MS)
  await readAll()
  const results = await Promise.all(slow.map((paused) => paused.readRest()))
  const rejected = results.filter(({ status }) => status !== 200)
  const complete = results.filter((end) => end.status === 200 && end.complete)
  const truncated = results.filter((end) => end.status === 200 && !end.complete)
  console.log(
    `stalled: ${complete.length} complete, ${truncated.length} cut, ${rejected.length} rejected`,
  )
  expect(complete.length, 'the memory budget was exhausted').toBeLessThan(STALLED)
  for (const { body } of complete) expect(JSON.parse(body.toString()).kvs).toHaveLength(keys)
  // On a busy machine, some requests time out before they are processed.
  for (const { body } of rejected) expect(body.toString()).toMatch(/too many requests|timed out/)
  for (const { body } of truncated) expect(() => JSON.parse(body.toString())).toThrow()
  expect(uncaught()).toEqual([])
})
