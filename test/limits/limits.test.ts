/**
 * Checks that docs/reference/limits.md matches the code, and that client-visible limits are exact:
 * a request at the limit succeeds, and a request one over it fails.
 */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { parseLimits, renderPage } from '../../scripts/limits.ts'
import { encode } from '../../src/etcd/codec.ts'
import * as limits from '../../src/limits.ts'
import { rangeRequest } from '../../src/mvcc/index.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { Cluster } from '../harness/cluster.ts'
import { b64 } from '../harness/encoding.ts'
import type { ClusterMember } from '../harness/member.ts'
import { Deployment } from '../worker/deployment.ts'
import { edge } from '../worker/fake.ts'

const KiB = 1024
const MiB = 1024 * KiB
const limitValues: Record<string, number> = { ...limits }
const doc = readFileSync('docs/reference/limits.md', 'utf8')
const testedLimits = globSync('src/limits/*.ts', { exclude: ['**/units.ts'] })
  .sort()
  .flatMap((file) => parseLimits(readFileSync(file, 'utf8')))
  .filter(({ test }) => test !== '')

describe('docs/reference/limits.md', () => {
  it('lists every limit that names a test, with its doc comment and value', () => {
    expect(doc, 'run npm run generate to regenerate it').toBe(renderPage(doc))
    const listed = [...doc.matchAll(/^\| `(\w+)` /gm)].map(([, name]) => name)
    expect(listed.sort()).toEqual(testedLimits.map(({ name }) => name).sort())
  })

  it('rejects a limit without a proper doc comment', () => {
    expect(() =>
      parseLimits('/** The maximum size of a request. */\nexport const A = 1\nexport const B = 2'),
    ).toThrow('B needs')
    expect(() => parseLimits('/** of a request */\nexport const A = 1')).toThrow('A needs')
  })

  it.each(testedLimits.map(({ name, test }) => [name, test.replaceAll('`', '')] as const))(
    '%s appears in the test that it references: %s',
    (name, cell) => {
      const [file = '', title = name] = cell.split(': ')
      expect(existsSync(file)).toBe(true)
      expect(readFileSync(file, 'utf8')).toContain(title)
    },
  )
})

/** Returns a base64-encoded value of `length` bytes. */
const filler = (length: number): string => b64(Buffer.alloc(length, 'x'))
/** The size of an encoded put of key `a`, excluding the value's bytes. */
const PUT_BYTES = 3 + 4
const ENVELOPE = 18

interface Boundary {
  readonly limit: keyof typeof limits
  /**
   * Sends a request whose length, depth or count is `n`. Returns the response's status and message.
   */
  readonly send: (n: number) => Promise<readonly [status: number, message: string]>
  readonly overLimit: readonly [status: number, message: string | RegExp]
  /** The expected status exactly at the limit. Defaults to 200. */
  readonly statusAtLimit?: number
}

async function post(
  path: string,
  body: string,
  headers: Record<string, string> = {},
): Promise<readonly [number, string]> {
  const response = await edge().fetch(path, { method: 'POST', body, headers })
  const json = (await response.json()) as { message?: string; result?: unknown }
  return [response.status, json.message ?? '']
}

async function postToMember(path: string, body: object): Promise<readonly [number, string]> {
  const response = await Deployment.single().post(path, body)
  return [
    response.status,
    ((await response.json()) as { message?: string; TTL?: string }).message ?? '',
  ]
}

const op = '{"request_range":{"key":"YQ=="}}'
const BOUNDARIES: readonly Boundary[] = [
  {
    limit: 'MAX_REQUEST_BYTES',
    send: (n) => post('/v3/kv/put', `{"key":"YQ==","value":"${filler(n - ENVELOPE - PUT_BYTES)}"}`),
    overLimit: [400, 'etcdserver: request is too large'],
  },
  {
    limit: 'MAX_BODY_BYTES',
    send: (n) => post('/v3/kv/range', `{"key":"${filler(n - 4)}"}`),
    overLimit: [
      429,
      `grpc: received message larger than max (${limits.MAX_BODY_BYTES + 1} vs. ${limits.MAX_BODY_BYTES})`,
    ],
  },
  {
    limit: 'MAX_JSON_DEPTH',
    send: (n) =>
      post('/v3/kv/range', `{"key":"YQ==","x":${'['.repeat(n - 1)}${']'.repeat(n - 1)}}`),
    overLimit: [400, /exceeded max depth/],
  },
  {
    limit: 'MAX_TXN_OPS',
    send: (n) => post('/v3/kv/txn', `{"success":[${new Array(n).fill(op).join(',')}]}`),
    overLimit: [400, 'etcdserver: too many operations in txn request'],
  },
  {
    limit: 'MAX_TXN_OPS',
    send: (n) =>
      post('/v3/kv/txn', `{"compare":[${new Array(n).fill('{"key":"YQ=="}').join(',')}]}`),
    overLimit: [400, 'etcdserver: too many operations in txn request'],
  },
  {
    limit: 'MAX_TOKEN_CHARS',
    send: (n) => post('/v3/kv/range', '{"key":"YQ=="}', { authorization: 'x'.repeat(n) }),
    overLimit: [401, 'etcdserver: invalid auth token'],
  },
  {
    limit: 'MAX_PASSWORD_BYTES',
    send: (n) => postToMember('/v3/auth/user/add', { name: 'u', password: 'x'.repeat(n) }),
    overLimit: [500, 'bcrypt: password length exceeds 72 bytes'],
  },
  {
    limit: 'MAX_LEASE_TTL',
    send: (n) => postToMember('/v3/lease/grant', { ID: '7', TTL: String(n) }),
    overLimit: [400, 'etcdserver: too large lease TTL'],
  },
]

describe('limit boundaries', () => {
  it.each(BOUNDARIES.map((e) => [e.limit, limitValues[e.limit] ?? 0, e] as const))(
    '%s: accepts %i and rejects one more',
    async (_, limit, e) => {
      expect(await e.send(limit)).toEqual([e.statusAtLimit ?? 200, ''])
      const [status, message] = await e.send(limit + 1)
      expect(status).toBe(e.overLimit[0])
      if (typeof e.overLimit[1] === 'string') expect(message).toBe(e.overLimit[1])
      else expect(message).toMatch(e.overLimit[1])
    },
  )

  it('MIN_LEASE_TTL: a shorter TTL is raised to the minimum', async () => {
    for (const [requested, granted] of [
      [limits.MIN_LEASE_TTL - 1, limits.MIN_LEASE_TTL],
      [limits.MIN_LEASE_TTL, limits.MIN_LEASE_TTL],
      [limits.MIN_LEASE_TTL + 1, limits.MIN_LEASE_TTL + 1],
    ]) {
      expect(
        (await Deployment.single().ok('/v3/lease/grant', { ID: '7', TTL: String(requested) })).TTL,
      ).toBe(String(granted))
    }
  })

  it('BODY_TIMEOUT_MS: a stalled body times out exactly at the limit', async () => {
    vi.useFakeTimers()
    try {
      const body = new ReadableStream({
        start: (controller) => controller.enqueue(new TextEncoder().encode('{'.padEnd(5000))),
      })
      const response = edge().post('/v3/kv/put', body)
      let status = 0
      response.then((a) => {
        status = a.status
      })
      await vi.advanceTimersByTimeAsync(limits.BODY_TIMEOUT_MS - 1)
      expect(status).toBe(0)
      await vi.advanceTimersByTimeAsync(1)
      expect(status).toBe(504)
      expect(await (await response).json()).toMatchObject({
        code: 4,
        message: 'context deadline exceeded',
      })
    } finally {
      vi.useRealTimers()
    }
  })

  it("MEMORY_BUDGET_BYTES: one network's bodies get 70%, and free them when they end", {
    tags: 'slow',
  }, async () => {
    const env = { QUORATE_OPEN: 'true' }
    const { app } = edge()
    const chunk = 64 * KiB
    const controllers: AbortController[] = []
    const open = (address: string) => {
      const abortController = new AbortController()
      controllers.push(abortController)
      const body = new ReadableStream<Uint8Array>({
        start(controller) {
          for (let n = 0; n < MiB / chunk; n++) controller.enqueue(new Uint8Array(chunk).fill(0x20))
        },
      })
      const init = {
        method: 'POST',
        body,
        duplex: 'half',
        headers: { 'cf-connecting-ip': address },
        signal: abortController.signal,
      }
      const state = { status: 0 }
      app
        .fetch(new Request('https://quorate.example/v3/kv/put', init as RequestInit), env)
        .then((response) => {
          state.status = response.status
        })
      return state
    }
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const settled = () => vi.advanceTimersByTimeAsync(100)
    const pending = Array.from({ length: (0.7 * limits.MEMORY_BUDGET_BYTES) / MiB }, (_, i) =>
      open(`2001:db8::${i}`),
    )
    await settled()
    expect(pending.map((upload) => upload.status)).toEqual(pending.map(() => 0))
    const [sameNetwork, otherNetwork] = [open('2001:db8::ffff'), open('2001:db8:1::1')]
    await settled()
    expect([sameNetwork.status, otherNetwork.status]).toEqual([503, 0])
    // A client's reservation is released as soon as it disconnects.
    for (const abortController of controllers) abortController.abort()
    await settled()
    const again = open('2001:db8::1')
    await settled()
    expect(again.status).toBe(0)
    controllers.at(-1)?.abort()
  })

  it('MIN_REVISION_WAIT_MS: a read waits this long for its minimum revision', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const readAhead = (): { code?: number | null; message?: string | null } | null => {
      let result: { code?: number | null; message?: string | null } | null = null
      const body = encode(
        'RangeRequest',
        rangeRequest({ key: new Uint8Array([97]), serializable: true }),
      )
      m1.instance.calls(
        [{ method: quorate.member.Method.RANGE, body, minRevision: 2 }],
        (_, response) => {
          result = response
        },
      )
      cluster.run(limits.MIN_REVISION_WAIT_MS - 2 * limits.TICK_MS)
      expect(result).toBeNull()
      cluster.run(4 * limits.TICK_MS)
      return result
    }
    expect(readAhead()).toMatchObject({
      code: 14,
      message: expect.stringContaining('applied index took too long'),
    })
    m1.put('a', '1')
    let at = -1
    const body = encode(
      'RangeRequest',
      rangeRequest({ key: new Uint8Array([97]), serializable: true }),
    )
    m1.instance.calls(
      [{ method: quorate.member.Method.RANGE, body, minRevision: 2 }],
      (_, response) => {
        at = response.code ?? 0
      },
    )
    expect(at).toBe(0)
  })

  const create = (bytes: number): string =>
    JSON.stringify({ create_request: { key: filler(bytes) } })
  const lastResponse = (
    m1: ClusterMember,
    text: string,
    socket = m1.watch(),
  ): { cancel_reason?: string; error?: string } => {
    m1.instance.onSocketMessage(socket, text)
    const { result, error } = JSON.parse(socket.received.at(-1) ?? '{}') as {
      result?: object
      error?: { message: string }
    }
    return { ...result, ...(error === undefined ? {} : { error: error.message }) }
  }
  const TOO_MANY_REQUESTS = 'etcdserver: too many requests'

  it('MAX_WATCH_KEY_BYTES: a stream can watch exactly this many key bytes', {
    tags: 'slow',
  }, () => {
    const { m1 } = Cluster.single()
    const socket = m1.watch()
    for (let n = 0; n < 7; n++)
      expect(lastResponse(m1, create(1 * MiB), socket).cancel_reason).toBeUndefined()
    expect(7 * MiB).toBe(limits.MAX_WATCH_KEY_BYTES - 1 * MiB)
    expect(lastResponse(m1, create(1 * MiB + 1), socket).cancel_reason).toBe(TOO_MANY_REQUESTS)
    expect(lastResponse(m1, create(1 * MiB), socket).cancel_reason).toBeUndefined()
    expect(lastResponse(m1, create(1), socket).cancel_reason).toBe(TOO_MANY_REQUESTS)
  })
})

it("limits shared with etcd have etcd's values", () => {
  expect([
    limits.MAX_REQUEST_BYTES,
    limits.MAX_BODY_BYTES,
    limits.MAX_TXN_OPS,
    limits.MAX_APPLY_LAG,
  ]).toEqual([1_572_864, 2_097_152, 128, 5000])
  expect([limits.WATCH_PROGRESS_MS, limits.WATCH_BATCH_REVISIONS, limits.TOKEN_TTL_MS]).toEqual([
    600_000, 1000, 300_000,
  ])
})
