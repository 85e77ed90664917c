/** Fuzzes the client API. Every input must get a response, and none may crash a member. */
// @module-tag slow

import { afterEach, beforeEach, expect, vi } from 'vitest'
import { httpStatus } from '../../src/base/status.ts'
import { RPCS } from '../../src/etcd/generated/rpcs.ts'
import { SocketStream } from '../../src/worker/gateway/sockets.ts'
import { Cluster } from '../harness/cluster.ts'
import { testContext } from '../worker/scope.ts'
import '../harness/digest.ts'
import { useCheapHashing } from '../harness/hashing.ts'
import { useJumpingClock } from '../harness/timers.ts'
import { authDeployment, Deployment, withToken } from '../worker/deployment.ts'
import { fuzz } from './fuzz.ts'
import { formatRequest } from './mutate.ts'

useCheapHashing()
useJumpingClock()

/**
 * The number of requests after which the deployment is replaced. Random requests eventually enable
 * auth or raise the NOSPACE alarm, and little can be tested after that.
 */
const REQUESTS_PER_DEPLOYMENT = 400
/** The error messages for which etcd also returns HTTP 500. */
const HTTP_500_MESSAGES = [
  /^etcdserver: (too many requests|unknown method|request timed out, leader transfer took too long)$/,
  /^auth: /,
  /^bcrypt: password length exceeds 72 bytes$/,
  /^election: (no leader|not leader)$/,
  /^"leader" field must be provided$/,
  /^crypto\/bcrypt: /,
  /^illegal base64 data/,
  // etcd's lock and election services drop the status codes of the errors that they forward.
  /^etcdserver: /,
]

const loggedErrors: unknown[] = []
beforeEach(() => {
  vi.spyOn(console, 'info').mockImplementation(() => {})
  vi.spyOn(console, 'error').mockImplementation((...args) => loggedErrors.push(args))
})
afterEach(() => {
  vi.restoreAllMocks()
  loggedErrors.length = 0
})

async function expectResponse(response: Response, label: string): Promise<void> {
  const text = await response.text()
  if (response.status === 200) {
    // A streamed response has one JSON document per line.
    for (const line of text.split('\n'))
      if (line !== '') expect(() => JSON.parse(line), label).not.toThrow()
    return
  }
  if (response.status === 404 && text === '404 page not found\n') return
  const { code, message, error } = JSON.parse(text) as {
    code?: number
    message?: string
    error?: { code: number; message: string }
  }
  const [errorCode, errorMessage] =
    code === undefined ? [error?.code ?? -1, error?.message ?? ''] : [code, message ?? '']
  expect(response.status, label).toBe(httpStatus(errorCode as never))
  expect([errorCode, loggedErrors], label).not.toEqual([13, expect.anything()])
  if (response.status === 500)
    expect(
      HTTP_500_MESSAGES.some((known) => known.test(errorMessage)),
      `${label} -> ${errorMessage}`,
    ).toBe(true)
}

/** If a member crashes, `Deployment.fetch` rejects. */
fuzz(
  'every JSON API request gets a response that etcd could send, and crashes no member',
  1200,
  150_000,
  async (mutator, times, seed) => {
    let target: { d: Deployment; root?: string } = { d: Deployment.single() }
    for (let i = 0; i < times; i++) {
      if (i > 0 && i % REQUESTS_PER_DEPLOYMENT === 0)
        target =
          i % (2 * REQUESTS_PER_DEPLOYMENT) === 0
            ? { d: Deployment.single() }
            : await authDeployment()
      const request = mutator.next()
      if (request.path === '/v3/watch') continue
      const label = `seed ${seed}, request ${i}: ${formatRequest(request)}`
      const token =
        target.root !== undefined && mutator.random.chance(80) ? withToken(target.root) : {}
      const timeoutHeader =
        request.path.startsWith('/v3/lock') || request.path.startsWith('/v3/election')
          ? { 'grpc-timeout': '5m' }
          : {}
      const headers = { ...token, ...timeoutHeader }
      const response = await target.d.fetch(request.path, {
        method: 'POST',
        headers,
        body: request.body,
      })
      if (request.path !== '/v3/election/observe') await expectResponse(response, label)
      else await response.body?.cancel()
      expect(loggedErrors, label).toEqual([])
    }
  },
)

fuzz(
  'every watch stream message gets a response or ends the stream, and crashes no member',
  3000,
  300_000,
  (mutator, times, seed) => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    let socket = m1.watch()
    let responses = 0
    for (let i = 0; i < times; i++) {
      const { path, body } = mutator.next()
      if (path !== '/v3/watch' && mutator.random.chance(80)) continue
      const label = `seed ${seed}, message ${i}: ${formatRequest({ path, body })}`
      const acks = mutator.random.chance(10)
      if (socket.closed !== null || mutator.random.chance(2)) {
        m1.instance.onSocketClose(socket)
        m1.sockets.all.delete(socket)
        socket = m1.watchWith({ acks })
      }
      m1.instance.onSocketMessage(
        socket,
        mutator.random.chance(50) ? Buffer.from(body).toString() : body,
      )
      if (mutator.random.chance(3)) cluster.run(20)
      if (mutator.random.chance(1)) m1.restart()
      for (const text of socket.received.splice(0)) {
        responses++
        const { result, error } = JSON.parse(text) as { result?: object; error?: { code: number } }
        expect(result ?? error, label).toBeDefined()
        if (error !== undefined) expect([3, 2, 8], label).toContain(error.code)
      }
      expect(m1.aborts, label).toEqual([])
    }
    expect(responses).toBeGreaterThan(times / 50)
  },
)

fuzz(
  'every keepalive stream message gets a response or ends the stream',
  1000,
  100_000,
  async (mutator, times, seed) => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const memberClient = {
      call: (call: object) =>
        new Promise<object>((resolve) => {
          m1.instance.calls([call], (_, response) => resolve(response))
          cluster.run(50)
        }),
    }
    for (let i = 0; i < times; i++) {
      const request = mutator.next()
      const label = `seed ${seed}, message ${i}: ${formatRequest(request)}`
      const sent: string[] = []
      const socket = {
        send: (text: string | Uint8Array) => sent.push(String(text)),
        close: () => sent.push('{"closed":true}'),
      }
      const stream = new SocketStream(
        RPCS.LeaseKeepAlive,
        testContext({ client: () => memberClient } as never),
      )
      const sending = stream.sendResponses(socket)
      stream.onMessage(
        mutator.random.chance(50) ? Buffer.from(request.body).toString() : request.body.buffer,
      )
      await new Promise(setImmediate)
      stream.cancel()
      await sending
      for (const text of sent) expect(() => JSON.parse(text), label).not.toThrow()
      expect(m1.aborts, label).toEqual([])
    }
  },
)
