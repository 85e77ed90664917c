/** The HTTP API over bindings in real workerd, for an app that forwards its visitors' requests. */
import { on } from 'node:events'
import { readFileSync } from 'node:fs'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { frame, unframe } from '../../../src/proto/frames.ts'
import { requestFromJSON, writeJSON } from '../../../src/proto/json/protojson.ts'
import { b64, bytes, text } from '../../harness/encoding.ts'
import { workerConfig, workerWithMembers } from '../../harness/miniflare.ts'

const ENTRY = './test/integration/workerd/binding-http.worker.ts'
const ORIGIN = 'https://app.example'
const PASSWORD = 'a long root password'
const OUTSIDE = 'quorate: this binding can only access keys with the prefix "shop/"'
/** By URL, each of these headers would change the outcome of a call. */
const IGNORED = {
  authorization: 'x'.repeat(9000),
  'quorate-cluster': 'other',
  'sec-websocket-protocol': 'Bearer, invalid',
}

let miniflare: Miniflare

beforeAll(async () => {
  const service = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding' }
  const whole = { ...service, props: { user: 'root' } }
  const prefixed = { ...service, props: { user: 'root', prefix: 'shop/' } }
  const guide = readFileSync('docs/getting-started/workers.md', 'utf8')
  const example = workerConfig('example', ENTRY, { QUORATE: prefixed })
  example.config.manifest.modules['worker.mjs'].contents =
    /# Call the HTTP API.*?```js\n(.*?)```/s.exec(guide)?.[1] ?? ''
  const vars = { QUORATE_MEMBERS: 'm1', QUORATE_ROOT_PASSWORD: PASSWORD }
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [workerWithMembers('quorate', ENTRY, vars, { whole, prefixed }), example],
  } as ConstructorParameters<typeof Miniflare>[0])
  const init = { method: 'POST', headers: { authorization: `Basic ${b64(`root:${PASSWORD}`)}` } }
  expect((await miniflare.dispatchFetch(`${ORIGIN}/clusters/default`, init)).status).toBe(200)
})
afterAll(() => miniflare.dispose())

async function post(via: string, path: string, body: object, headers = {}) {
  const response = await miniflare.dispatchFetch(ORIGIN + path, {
    method: 'POST',
    headers: { ...IGNORED, ...headers, via },
    body: JSON.stringify(body),
  })
  return { status: response.status, ...((await response.json()) as object) }
}

async function openWatch(via: string, encoding: string) {
  const { webSocket } = await miniflare.dispatchFetch(`${ORIGIN}/v3/watch?encoding=${encoding}`, {
    headers: { ...IGNORED, via, upgrade: 'websocket' },
  })
  if (webSocket === null) throw new Error('the upgrade failed')
  const messages = on(webSocket, 'message', { close: ['close'] })
  webSocket.accept()
  return {
    webSocket,
    create(create_request: object) {
      const json = JSON.stringify({ create_request })
      webSocket.send(
        encoding === 'json' ? json : frame(requestFromJSON('WatchRequest', bytes(json))).slice(),
      )
    },
    async next(): Promise<unknown> {
      const data = (await messages.next()).value?.[0].data
      if (data === undefined) return 'closed'
      if (typeof data === 'string') return data === 'pong' ? data : JSON.parse(data)
      const [message = bytes('')] = unframe(new Uint8Array(data))
      return { result: JSON.parse(text(writeJSON('WatchResponse', message))) }
    },
  }
}

test("the guide's example writes a key and watches it", async () => {
  const response = await (await miniflare.getWorker('example')).fetch(ORIGIN)
  expect(await response.text()).toBe('hello')
})

describe.each(['whole', 'prefixed'])('the %s binding', (via) => {
  test.each(['json', 'protobuf'])('watches a large value in %s', async (encoding) => {
    const kv = { key: b64(`shop/${via}/${encoding}`), value: b64('v'.repeat(300_000)) }
    const watch = await openWatch(via, encoding)
    watch.create({ key: kv.key })
    expect(await watch.next()).toMatchObject({ result: { created: true } })
    watch.webSocket.send('ping')
    expect(await watch.next()).toBe('pong')
    expect(await post(via, '/v3/kv/put', kv)).toMatchObject({ status: 200 })
    expect(await watch.next()).toMatchObject({ result: { events: [{ kv }] } })
    watch.create({ key: kv.key, range_end: b64('z') })
    if (via === 'whole') {
      expect(await watch.next()).toMatchObject({ result: { created: true, watch_id: '1' } })
      return watch.webSocket.close()
    }
    expect(await watch.next()).toMatchObject({ error: { message: OUTSIDE } })
    expect(await watch.next()).toBe('closed')
  })

  test('applies a repeated write once', async () => {
    const key = b64(`shop/${via}/once`)
    const id = { 'quorate-request-id': crypto.randomUUID().replaceAll('-', '') }
    for (let i = 0; i < 2; i++) await post(via, '/v3/kv/put', { key }, id)
    expect(await post(via, '/v3/kv/range', { key })).toMatchObject({ kvs: [{ version: '1' }] })
  })
})

test.each([
  ['in two messages', ['{"create_request":', '{"key":"YQ=="}}']],
  ['in a binary message', [bytes('{"createRequest":{"key":"YQ=="}}')]],
  ['after another request', ['{}{"create_request":{"key":"YQ=="}}']],
])('a create request %s is checked too', async (_, messages) => {
  const watch = await openWatch('prefixed', 'json')
  for (const message of messages) watch.webSocket.send(message.slice())
  expect(await watch.next()).toMatchObject({ error: { message: OUTSIDE } })
})

test.each([
  ['/clusters/default/v3/kv/range', 403],
  ['/members/m1/v3/kv/range', 403],
  ['/v3/%2e%2e/backup', 403],
  ['/v3%2fkv/range', 403],
  ['/session', 403],
  ['/v3/..%2fbackup', 404],
  ['/v3/%zz', 400],
  ['/v3/kv%2frange', 200],
])('POST %s has the status %i', async (path, status) => {
  expect(await post('whole', path, { key: b64('a') })).toMatchObject({ status })
})
