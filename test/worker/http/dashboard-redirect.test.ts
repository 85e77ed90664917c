/** `GET /` redirects browsers to the dashboard. Every other client gets etcd's 404. */
import { expect, test } from 'vitest'
import { App } from '../../../src/worker/app.ts'
import type { EdgePorts } from '../../../src/worker/context/context.ts'
import type { Pages } from '../../../src/worker/http/pages.ts'
import type { EdgeEnv } from '../../../src/worker/routes.ts'

const ORIGIN = 'https://quorate.example.com'
const DASHBOARD: Pages = { '/ui': { type: 'text/html', body: 'dashboard' } }
const BROWSER = { accept: 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8' }

/** Sends a request to a deployment that requires authentication. It must not reach a member. */
function send(path: string, init: RequestInit, pages = DASHBOARD): Promise<Response> {
  const app = new App({} as EdgePorts<EdgeEnv>, pages)
  const env = { QUORATE_ROOT_PASSWORD: 'a long enough password' } as EdgeEnv
  return app.fetch(new Request(ORIGIN + path, init), env)
}

test.each(['/', '/clusters/shop/'])('a browser is redirected from %s', async (path) => {
  const response = await send(path, { headers: BROWSER })
  expect(response.status).toBe(307)
  const target = new URL(response.headers.get('location') ?? '', ORIGIN + path)
  expect(target.href).toBe(`${ORIGIN}${path}ui`)
  expect(await (await send(target.pathname, { headers: BROWSER })).text()).toBe('dashboard')
})

test.each<[string, string, RequestInit, Pages?]>([
  ['curl', '/', { headers: { accept: '*/*' } }],
  ['a client that sends no Accept header', '/', {}],
  ['a POST', '/', { method: 'POST', headers: BROWSER }],
  ['another path', '/other/', { headers: BROWSER }],
  ['a member prefix without a slash', '/members/m1', { headers: BROWSER }],
  ['a Worker without the dashboard', '/', { headers: BROWSER }, {}],
])("the response is etcd's 404 for %s", async (_, path, init, pages) => {
  const response = await send(path, init, pages)
  expect([response.status, await response.text()]).toEqual([404, '404 page not found\n'])
})
