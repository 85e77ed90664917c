/**
 * The proxy in front of a remote cluster, which it reaches over HTTPS under a different host and
 * path.
 */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { createProxy, type Upstream } from '../src/index.ts'
import { alternativeNames, issue } from '../src/tls/certificates.ts'
import { Client } from './client.ts'
import { ECHO, fakeCluster } from './fake.ts'

// This address reaches the local machine, but the proxy does not treat it as local.
const NAME = '0.0.0.0'
const certificate = issue([['organization', 'x']], 1, [alternativeNames([NAME])])

async function startProxy(upstream: Upstream): Promise<string> {
  const { server, close } = createProxy(upstream)
  onTestFinished(close)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Starts the cluster and returns its host and port. */
async function startCluster(): Promise<string> {
  const { url } = await fakeCluster(
    ECHO,
    createServer({ cert: certificate.cert, key: certificate.key }),
  )
  return `${NAME}:${url.port}`
}

test('forwards gRPC, JSON and WebSockets to the remote cluster', async () => {
  const host = await startCluster()
  const url = await startProxy({
    url: new URL(`https://${host}/clusters/prod`),
    ca: certificate.cert,
  })
  const post = async (): Promise<string> =>
    (await fetch(`${url}/v3/kv/range?x`, { method: 'POST', body: 'body' })).text()
  const response = `POST /clusters/prod/v3/kv/range?x ${host} body`
  expect(await Promise.all([post(), post()])).toEqual([response, response])
  expect(await (await fetch(`${url}/health`)).text()).toBe(`GET /clusters/prod/health ${host} `)

  const socket = new WebSocket(new URL(`${url}/v3/watch`), {})
  await once(socket, 'open')
  socket.send('hello')
  expect(String((await once(socket, 'message'))[0])).toBe('hello')
  socket.terminate()

  const client = new Client(url)
  onTestFinished(() => client.close())
  const { messages } = await client.call('/etcdserverpb.KV/Put', Buffer.of(1), { token: 'mine' })
  expect(messages.map(String)).toEqual(['mine'])
})

test('tells the caller why the cluster is unreachable', async () => {
  const host = await startCluster()
  const url = await startProxy({ url: new URL(`https://${host}`) })
  const response = await fetch(`${url}/v3/kv/range`, { method: 'POST', body: 'x'.repeat(100_000) })
  const message = expect.stringContaining('cannot reach the cluster: self-signed certificate')
  expect([response.status, await response.json()]).toEqual([503, { code: 14, message }])
})
