/** Which member serves a Worker's calls over a binding, in a real workerd. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'

const SERVER = './src/worker/index.ts'
const PASSWORD = 'a long root password'
const VARS = { QUORATE_REGIONS: 'enam,weur,apac', QUORATE_ROOT_PASSWORD: PASSWORD }
const NEAREST = { FRA: 'm2', SIN: 'm3' }
const CALLS = ['put', 'get', 'serializable', 'fetch', 'keepalive', 'watch']

const lookups: string[] = []
const trace = createServer(({ url = '' }, response) => {
  lookups.push(url.slice(1))
  // The delay makes the first requests overlap with the lookup.
  setTimeout(() => response.end(`colo=${url.slice(1)}\n`), 50)
})
let miniflare: Miniflare

beforeAll(async () => {
  await once(trace.listen(0, '127.0.0.1'), 'listening')
  const { port } = trace.address() as AddressInfo
  const colos = Object.keys(NEAREST)
  const MEMBERS = { type: 'durable-object', worker: 'members', exportName: 'QuorateMember' }
  const edges = colos.map((colo) => {
    const vars = { ...VARS, QUORATE_TRACE_URL: `http://127.0.0.1:${port}/${colo}` }
    return workerWithMembers(colo.toLowerCase(), SERVER, vars, { MEMBERS })
  })
  const service = { type: 'worker', exportName: 'QuorateBinding', props: { user: 'root' } }
  const bindings = colos.map((colo) => [colo, { ...service, worker: colo.toLowerCase() }])
  const entry = fileURLToPath(new URL('nearest.worker.ts', import.meta.url))
  const app = workerConfig('app', entry, Object.fromEntries(bindings))
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [app, workerWithMembers('members', SERVER, VARS), ...edges],
  } as ConstructorParameters<typeof Miniflare>[0])
  const members = await miniflare.getWorker('members')
  const init = { method: 'POST', headers: { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` } }
  expect((await members.fetch('https://q.example/clusters/default', init)).status).toBe(200)
})
afterAll(async () => {
  await miniflare.dispose()
  trace.close()
})

test.each(Object.entries(NEAREST))('every call from %s goes to %s', async (colo, member) => {
  const { origin } = await miniflare.ready
  const served = async () => (await fetch(`${origin}/${colo}`)).json()
  await Promise.all([served(), served(), served()])
  // On a slow machine, a call can fail over or stop waiting for the lookup.
  await expect.poll(served).toEqual(Object.fromEntries(CALLS.map((call) => [call, member])))
  expect(lookups.filter((from) => from === colo)).toHaveLength(1)
})
