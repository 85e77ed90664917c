/** Each transport writes, reads and watches a cluster of three members in real workerd. */
import { execFile } from 'node:child_process'
import { on, once } from 'node:events'
import { promisify } from 'node:util'
import { Miniflare } from 'miniflare'
import { expect, inject, onTestFinished, test } from 'vitest'
import { connectVia } from '../../packages/client/test/connect-via.ts'
import { Client } from '../../packages/grpc/test/client.ts'
import { b64, bytes, text } from '../harness/encoding.ts'
import { workerConfig, workerWithMembers } from '../harness/miniflare.ts'
import { sharedCluster } from '../harness/shared-deployment.ts'
import { etcd } from '../proto/generated/etcd.js'

async function post(url: string, body: object): Promise<unknown> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
  expect(response.status).toBe(200)
  return response.json()
}

test('HTTP: a put is read back, and a compare-and-swap succeeds only once', async () => {
  const { url } = await sharedCluster()
  const key = b64('flag')
  await post(`${url}/v3/kv/put`, { key, value: b64('on') })
  expect(await post(`${url}/v3/kv/range`, { key })).toMatchObject({
    kvs: [{ key, value: b64('on'), version: '1' }],
  })
  const swap = {
    compare: [{ key, target: 'VALUE', value: b64('on') }],
    success: [{ request_put: { key, value: b64('off') } }],
  }
  expect(await post(`${url}/v3/kv/txn`, swap)).toMatchObject({ succeeded: true })
  expect(await post(`${url}/v3/kv/txn`, swap)).not.toHaveProperty('succeeded')
})

test('HTTP: the hint for a mistake passes through the gRPC proxy', async () => {
  const hintFor = async (body: string) => {
    const response = await fetch(`${inject('deployment')}/v3/kv/range`, { method: 'POST', body })
    return [response.status, response.headers.get('quorate-hint')?.split('.')[0]]
  }
  expect(await hintFor('{"key":"Zm9v"}')).toEqual([200, undefined])
  expect(await hintFor('{"key":"Zm9v","x":1}')).toEqual([200, 'ignored the unknown field "x"'])
  expect(await hintFor('{"key":"hello"}')).toEqual([400, '"key" must be base64-encoded'])
})

test('WebSocket: a watch receives a put', async () => {
  const { url } = await sharedCluster()
  const key = b64('flag')
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`)
  onTestFinished(() => socket.close())
  const messages = on(socket, 'message', { close: ['close'] })
  const next = async () => JSON.parse((await messages.next()).value?.[0].data)
  await once(socket, 'open')
  socket.send(JSON.stringify({ create_request: { key } }))
  expect(await next()).toMatchObject({ result: { created: true } })
  await post(`${url}/v3/kv/put`, { key, value: b64('on') })
  expect(await next()).toMatchObject({ result: { events: [{ kv: { key, value: b64('on') } }] } })
})

test('WebSocket: the client writes and reads over a session', async () => {
  const { url } = await sharedCluster()
  let httpCalls = 0
  const q = connectVia({
    url,
    session: true,
    fetch: (to, init) => {
      httpCalls++
      return fetch(to, init)
    },
  })
  onTestFinished(() => q.close())
  // The client falls back to HTTP while its session is not open yet.
  const httpCallsOfOneRound = async () => {
    httpCalls = 0
    await q.put('flag', 'on')
    expect(await q.get('flag').text()).toBe('on')
    return httpCalls
  }
  await expect.poll(httpCallsOfOneRound).toBe(0)
})

test('gRPC: a put is read back and reaches a watch', async () => {
  const client = new Client(inject('deployment'))
  onTestFinished(() => client.close())
  const key = bytes('flag')
  const watch = client.open('/etcdserverpb.Watch/Watch')
  watch.send(etcd.WatchRequest.encode({ createRequest: { key } }).finish())
  await watch.waitForMessages(1)

  const put = etcd.PutRequest.encode({ key, value: bytes('on') }).finish()
  expect(await client.call('/etcdserverpb.KV/Put', put)).toMatchObject({ code: 0 })
  const range = etcd.RangeRequest.encode({ key }).finish()
  const { messages } = await client.call('/etcdserverpb.KV/Range', range)
  const read = messages.flatMap((message) => etcd.RangeResponse.decode(message).kvs)
  expect(read.map(({ value }) => text(value))).toEqual(['on'])

  await watch.waitForMessages(2)
  const events = watch.messages.flatMap((message) => etcd.WatchResponse.decode(message).events)
  expect(events.map(({ kv }) => text(kv?.value))).toEqual(['on'])
})

test('binding: an app writes, reads and watches', async () => {
  const QUORATE = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding', props: {} }
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [
      workerConfig('app', './test/smoke/app.worker.ts', { QUORATE }),
      workerWithMembers('quorate', './src/worker/index.ts', {
        QUORATE_MEMBERS: 'm1,m2,m3',
        QUORATE_REGIONS: 'wnam,weur,apac',
      }),
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  onTestFinished(() => miniflare.dispose())
  const response = await fetch(await miniflare.ready)
  expect(await response.json()).toEqual({ read: 'on', watched: 'on' })
})

test('CLI: a put is read back', async () => {
  const { url } = await sharedCluster()
  const quorate = async (...args: string[]) => {
    const command = ['packages/cli/bin/quorate.js', '--endpoints', url, ...args]
    // An empty environment keeps the developer's own ETCDCTL_* variables out.
    return (await promisify(execFile)(process.execPath, command, { env: {} })).stdout
  }
  expect(await quorate('put', 'flag', 'on')).toBe('OK\n')
  expect(await quorate('get', 'flag')).toBe('flag\non\n')
})
