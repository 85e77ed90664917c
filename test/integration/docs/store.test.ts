/** Runs the code of the pages about the store, in Workers with a binding to a protected cluster. */
import { runInNewContext, runInThisContext } from 'node:vm'
import { type Client, connect } from '@quorate/client'
import { transformSync } from 'esbuild'
import type { Miniflare } from 'miniflare'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { blocksOf, PASSWORD, POLL, sectionOf, startApps } from './examples.ts'

const KEYS = 'docs/guides/key-value.md'
const WATCHES = 'docs/guides/watches.md'
const codeOf = (page: string, heading: string, language = 'ts') =>
  blocksOf(sectionOf(page, heading), language).join('')

let miniflare: Miniflare
let url: string

beforeAll(async () => {
  const apps = {
    greeting: codeOf('docs/getting-started/workers.md', 'Use the store'),
    sale: codeOf(KEYS, 'Use it from a Worker'),
    live: codeOf(WATCHES, 'Send changes to a browser'),
    tenants: `${codeOf('docs/guides/production.md', 'Spread tenants over clusters')}
      export default {
        async fetch(request) {
          const [tenant, key] = await request.json()
          try {
            await storeOf(tenant).put(key, tenant)
            return Response.json(await storeOf(tenant).count({ prefix: '' }))
          } catch (error) {
            return new Response(error.message)
          }
        },
      }`,
  }
  const service = { binding: 'QUORATE', service: 'quorate', entrypoint: 'QuorateBinding' }
  miniflare = startApps(apps, {
    compatibility_date: '2026-09-30',
    services: [
      { ...service, props: { user: 'root' } },
      { ...service, binding: 'CLUSTER_A', props: { user: 'root', cluster: 'a' } },
      { ...service, binding: 'CLUSTER_B', props: { user: 'root', cluster: 'b' } },
    ],
  })
  url = (await miniflare.ready).origin
  const headers = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  for (const name of ['default', 'a', 'b'])
    expect((await fetch(`${url}/clusters/${name}`, { method: 'POST', headers })).ok).toBe(true)
}, 120_000)
afterAll(() => miniflare.dispose())

function client(prefix: string, cluster = 'default'): Client {
  const q = connect({ url, cluster, username: 'root', password: PASSWORD, prefix, timeout: 60_000 })
  onTestFinished(() => q.close())
  return q
}

async function visit(app: string, path: string, init: RequestInit = {}): Promise<string> {
  return (await fetch(new URL(path, await miniflare.unsafeGetDirectURL(app)), init)).text()
}

/** Runs statements that use `q`, and collects what they log. */
function run(statements: string, q: Client) {
  const lines: string[] = []
  const { code } = transformSync(`async (q, console) => {${statements}}`, { loader: 'ts' })
  const log = (...words: unknown[]) => lines.push(words.join(' '))
  const done: Promise<unknown> = runInThisContext(code)(q, { log })
  return { lines, done }
}

test('a Worker reads its own write', async () => {
  expect(await visit('greeting', '/')).toBe('hello')
})

test('a tenant reaches only its own keys, in its own cluster', async () => {
  const put = (...args: string[]) =>
    visit('tenants', '/', { method: 'POST', body: JSON.stringify(args) })
  for (const tenant of ['acme', 'globex', 'initech']) expect(await put(tenant, '../k')).toBe('1')
  for (const tenant of ['', 'acme/', '__proto__'])
    expect(await put(tenant, 'k')).toBe('Unknown tenant')
  const keysIn = async (cluster: string) =>
    (await client('tenants/', cluster).getAll({ prefix: '' })).map(({ key }) => key)
  expect(await keysIn('a')).toEqual(['acme/../k', 'globex/../k'])
  expect(await keysIn('b')).toEqual(['initech/../k'])
})

test('simultaneous updates and counts are not lost', async () => {
  const q = client('update/')
  const update = () => run(`${codeOf(KEYS, 'Update a value')}return visits`, q).done
  expect((await Promise.all([update(), update(), update()])).sort()).toEqual([1, 2, 3])
  expect(await q.get('admins').json()).toEqual(['ann', 'ann', 'ann'])
})

test('a change between the read and the watch is delivered', async () => {
  const [q, writer] = [client('gap/'), client('gap/')]
  await writer.put('seats/1', 'ann')
  const getAll = q.getAll.bind(q)
  vi.spyOn(q, 'getAll').mockImplementation((...args) =>
    getAll(...args).finally(() => writer.delete('seats/1')),
  )
  const { lines } = run(codeOf(WATCHES, 'Read, then watch'), q)
  await expect.poll(() => lines, POLL).toEqual(['seats/1 ann', 'seats/1 deleted'])
})

test('a restarted watch resumes after its saved position', async () => {
  const writer = client('resume/')
  for (const key of ['seats/1', 'seats/2']) {
    const { revision } = await writer.put(key, 'ann')
    const q = client('resume/')
    const { lines, done } = run(codeOf(WATCHES, 'Resume'), q)
    await expect.poll(() => writer.get('position').text(), POLL).toBe(String(revision))
    // Closing may cancel the put whose response is still on its way.
    await Promise.allSettled([done, q.close()])
    expect(lines).toEqual([key])
  }
})

test('one buyer gets a seat, and a page follows the sale across a reconnect', async () => {
  const buy = (seat: string, body: string) => visit('sale', seat, { method: 'POST', body })
  expect(await visit('sale', '/1')).toBe('Free')
  const buyers = ['ann', 'bob', 'eve']
  const results = await Promise.all(buyers.map((buyer) => buy('/1', buyer)))
  expect(results.toSorted()).toEqual(['Taken', 'Taken', 'Yours'])
  expect(await visit('sale', '/1')).toBe(buyers[results.indexOf('Yours')])
  expect(await Promise.all(buyers.map((buyer) => buy('/1', buyer)))).toEqual(results)

  const sockets: WebSocket[] = []
  const timer = Promise.withResolvers<() => void>()
  let shown = {}
  runInNewContext(`${codeOf(WATCHES, 'Send changes to a browser', 'js')}follow(render)`, {
    location: await miniflare.unsafeGetDirectURL('live'),
    render: (seats: object) => (shown = { ...seats }),
    setTimeout: (call: (arg: unknown) => void, _ms: number, arg: unknown) =>
      timer.resolve(() => call(arg)),
    WebSocket: class extends WebSocket {
      constructor(address: string) {
        super(address)
        sockets.push(this)
      }
    },
  })
  await expect.poll(() => shown, POLL).toEqual({ 'seats/1': true })
  await buy('/2', 'bob')
  await expect.poll(() => shown, POLL).toEqual({ 'seats/1': true, 'seats/2': true })

  sockets[0]?.close()
  const reconnect = await timer.promise
  const q = client('')
  await q.delete('seats/1')
  reconnect()
  await expect.poll(() => shown, POLL).toEqual({ 'seats/2': true })
  await q.delete('seats/2')
  await expect.poll(() => shown, POLL).toEqual({ 'seats/2': false })
})
