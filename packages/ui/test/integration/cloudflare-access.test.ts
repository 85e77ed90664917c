/** Sign-in with Cloudflare Access, as `wrangler dev` simulates it, in a browser. */
// @module-tag release
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { bundle, compatibility } from '../../../../test/harness/cached-bundle.ts'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { connect } from '../../../client/src/index.ts'
import { UserGrantRole } from '../../../client/src/rpc.ts'
import { wranglerDev } from '../../../client/test/integration/wrangler.ts'
import { addUser, OWNER, ROOT_PASSWORD } from './deployment.ts'
import { button, checkLooks, logIn, openPage, useBrowser } from './pages.ts'

const ANN = 'ann@example.com'

useBrowser()

function startBehindAccess(): Promise<string> {
  const dir = temporaryDir((cleanUp) => onTestFinished(cleanUp))
  const { date, flags } = compatibility()
  const config = {
    name: 'behind-access',
    main: 'worker.js',
    no_bundle: true,
    compatibility_date: date,
    compatibility_flags: flags,
    durable_objects: { bindings: [{ name: 'MEMBERS', class_name: 'QuorateMember' }] },
    migrations: [{ tag: 'v1', new_sqlite_classes: ['QuorateMember'] }],
    vars: {
      QUORATE_ROOT_PASSWORD: ROOT_PASSWORD,
      QUORATE_ACCESS_AUD: 'tag',
      QUORATE_TRACE_URL: '',
    },
    access: { dev: { aud: 'tag', identity: { email: 'Ann@Example.com' } } },
  }
  writeFileSync(join(dir, 'worker.js'), bundle(join(root, 'src/worker/main.ts'), []))
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify(config))
  return wranglerDev(join(dir, 'wrangler.json'))
}

/** Tries to write a key and to open each WebSocket, and returns the number of open sockets. */
const attack = (url: string) => `(async () => {
  const body = JSON.stringify({ key: btoa('shop/forged') })
  await fetch('${url}/v3/kv/put', { method: 'POST', mode: 'no-cors', credentials: 'include', body })
  const opened = ['session', 'watch', 'lease/keepalive'].map((path) => new Promise((resolve) => {
    const socket = new WebSocket('${url.replace('http', 'ws')}/v3/' + path)
    socket.onopen = () => resolve(1)
    socket.onerror = () => resolve(0)
  }))
  return (await Promise.all(opened)).reduce((a, b) => a + b)
})()`

test('a person signs in without a password, and other pages cannot act as that person', async () => {
  const url = await startBehindAccess()
  const { host } = new URL(url)
  await fetch(`${url}/clusters/default`, { method: 'POST', headers: OWNER })
  const q = connect({ url, username: 'root', password: ROOT_PASSWORD, timeout: 60_000 })
  await q.put('shop/sale', 'false')

  // Access blocks every request that lacks its cookie.
  const withoutCookie: string[] = []
  const page = await openPage(`${url}/ui#/keys`, {
    errors: ['userEmpty'],
    async prepare(page) {
      await page.context().addCookies([{ name: 'CF_Authorization', value: 'signed-in', url }])
      page.on('requestfinished', async (request) => {
        // A file from the cache has no cookie.
        if (request.resourceType() !== 'fetch') return
        const { cookie = '' } = await request.allHeaders().catch(() => ({ cookie: 'signed-in' }))
        if (!cookie.includes('signed-in')) withoutCookie.push(request.url())
      })
    },
  })
  await button(page, `Continue as ${ANN}`).click()
  await page.getByText(`${ANN} has no access to this cluster`).waitFor()
  await checkLooks(page, 'login')

  await addUser(q, ANN, { shop: 'READWRITE' })
  await page.reload()
  await page.getByText(`Logged in as ${ANN}`).waitFor()
  expect(await page.title()).toContain(host)
  expect(await button(page, 'Change password').count()).toBe(0)
  await page.getByRole('switch').click()
  await expect.poll(() => q.get('shop/sale').text()).toBe('true')
  await page.getByRole('link', { name: 'Changes' }).click()
  await page.getByRole('main').getByText(ANN).first().waitFor()
  await page.setViewportSize({ width: 390, height: 800 })
  expect(await page.getByRole('banner').getByText(host).isVisible()).toBe(true)
  await page.setViewportSize({ width: 1280, height: 720 })
  await checkLooks(page, 'signed in')

  await button(page, 'Switch user').click()
  await logIn(page, 'root')
  await page.getByText('Logged in as root').waitFor()
  await button(page, 'Log out').click()
  await button(page, `Continue as ${ANN}`).click()
  await page.getByText(`Logged in as ${ANN}`).waitFor()
  expect(withoutCookie).toEqual([])

  // A page on another port passes the local cluster's own check for remote pages.
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  const other = await page.context().newPage()
  const sibling = `http://${new URL(url).hostname}:${(server.address() as AddressInfo).port}`
  await other.goto(sibling)
  expect([await other.evaluate(attack(url)), await q.get('shop/forged').text()]).toEqual([0, null])
  await other.goto(`${url}/version`)
  expect([await other.evaluate(attack(url)), await q.get('shop/forged').text()]).toEqual([3, ''])

  // Pages of one site share the browser's cache, and CORS lets any of them read a response.
  await q.call(UserGrantRole, { user: ANN, role: 'root' })
  const readsEvents = (options: string) =>
    other.evaluate(`fetch('${url}/events', ${options}).then((r) => r.blob().then(() => r.ok))`)
  expect(await readsEvents('{}')).toBe(true)
  await other.goto(sibling)
  expect(await readsEvents("{ cache: 'force-cache' }")).toBe(false)
  await other.close()
})
