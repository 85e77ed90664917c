/** The dashboard in a browser, as `quorate deploy` sets it up. keys.test.ts covers the Keys view. */
import { statSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { connect } from '../../../client/src/index.ts'
import {
  Alarm,
  LeaseGrant,
  RoleAdd,
  RoleGrantPermission,
  UserAdd,
  UserGrantRole,
  UserList,
} from '../../../client/src/rpc.ts'
import type { Route } from '../../src/route.ts'
import {
  addUser,
  createCluster,
  deploy,
  ENVIRONMENT_LABEL,
  OWNER,
  REPLICA,
  ROOT_PASSWORD,
} from './deployment.ts'
import {
  axeViolations,
  button,
  checkLooks,
  fastForwardUntil,
  key,
  logIn,
  openPage,
  type PageOptions,
  useBrowser,
  value,
  waitForToast,
} from './pages.ts'

const { url, q } = await deploy()
const staging = await createCluster(url, 'staging')

useBrowser()

const open = (path = '/ui#/keys/', options?: PageOptions) => openPage(url + path, options)

test('allows only its own scripts and styles, and cannot be framed', async () => {
  const { headers } = await fetch(`${url}/ui`)
  const policy = headers.get('content-security-policy') ?? ''
  expect(policy).toMatch(/^default-src 'none'; script-src 'self'; style-src 'self';/)
  expect(policy).toMatch(/frame-ancestors 'none'/)
  expect(policy).not.toMatch(/unsafe/)
  expect(headers.get('x-frame-options')).toBe('DENY')
  const foreign = await fetch(`${url}/ui`, { headers: { 'sec-fetch-site': 'cross-site' } })
  expect(foreign.status).toBe(403)
})

test('shows the members, transfers leadership, compacts and saves a snapshot', async () => {
  const page = await open('/ui#/cluster')
  const leader = page.getByRole('row', { name: /leader/ }).filter({ hasNotText: 'Make leader' })
  const before = (await leader.getByRole('rowheader').textContent()) ?? ''
  const next = page.getByRole('row').filter({ hasText: 'Make leader' }).first()
  const name = (await next.getByRole('rowheader').textContent()) ?? ''
  expect(name).not.toBe(before)
  await next.getByRole('button', { name: 'Make leader' }).click()
  await button(page, 'Transfer leadership').click()
  await page.getByRole('row', { name: new RegExp(`^${name} \\w+ leader`) }).waitFor()
  await page.getByText(`${before} transferred leadership on request.`).waitFor()

  await page.getByRole('link', { name: 'Operations' }).click()
  const { revision } = await q.put('limit', '1')
  await q.put('limit', '2')
  await button(page, 'Compact history').click()
  await page.getByLabel('Up to revision').fill(String(revision + 1n))
  await button(page, 'Compact').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await expect(q.get('limit', { revision })).rejects.toThrow('has been compacted')
  await page.getByRole('heading', { name: 'Recent admin changes' }).waitFor()
  await page.getByText(`move leader target ${name}`).waitFor()

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Download snapshot').click(),
  ])
  expect(download.suggestedFilename()).toMatch(/^default-.*\.db$/)
  expect(statSync(await download.path()).size % 512).toBe(32)
})

test('root switches clusters after a reload, and sees the first step in an empty one', async () => {
  const page = await open('/ui', { user: null, errors: ['userEmpty'] })
  await logIn(page, 'root')
  await button(page, 'Switch cluster: default').waitFor()
  await page.reload()
  await button(page, 'Switch cluster: default').click()
  await page.getByRole('menuitemradio', { name: 'staging' }).click()
  await page.getByText(`${ENVIRONMENT_LABEL} / staging`).waitFor()
  await logIn(page, 'root')
  await page.getByText('This cluster has no keys yet').waitFor()
  await page.getByRole('link', { name: 'Create a key' }).click()
  await page.locator('.editor').waitFor()
  await button(page, 'Switch cluster: staging').click()
  await page.getByRole('menuitemradio', { name: 'default' }).click()
  await button(page, 'Switch cluster: default').waitFor()
  const stored = await page.evaluate<string>('JSON.stringify([sessionStorage, localStorage])')
  expect(stored).not.toContain(ROOT_PASSWORD)
  expect(stored).not.toContain(OWNER.authorization.slice('Basic '.length))
  expect(await page.context().cookies()).toEqual([])
})

test.each(['', '/clusters/staging'])(
  'shows root a banner for an unfinalized upgrade at %s/ui',
  async (base) => {
    // Only the format is made up. The server decides whether root may read it.
    const prepare = (page: Page) =>
      page.route('**/upgrade', async (route) => {
        const response = await route.fetch()
        const json = await response.json()
        await route.fulfill({ response, json: { ...json, target_format: json.format + 1 } })
      })
    const page = await open(`${base}/ui#/access`, { prepare })
    await page.getByText('The upgrade is not finalized').waitFor()
  },
)

test('reports each background request that fails', async () => {
  const json = { message: 'made up' }
  const prepare = (page: Page) =>
    page.route(/\/(?:clusters|upgrade|m2\/metrics|m2\/events)$/, (route) =>
      route.fulfill({ status: 500, json }),
    )
  const page = await open('/ui#/cluster', { prepare })
  await waitForToast(page, 'Cannot list the clusters. made up')
  await page.getByText('Cannot check for an unfinalized upgrade. made up').waitFor()
  await page.getByText('Cannot read the metrics of m2: made up').waitFor()
  await page.getByText('Cannot read the events of m2: made up').waitFor()
  await page.getByRole('link', { name: 'Operations' }).click()
  await page.getByRole('region', { name: 'Recent admin' }).getByText('events of m2').waitFor()
})

test('shows everyone the NOSPACE alarm, and lets root free space and disarm it', async () => {
  const alarm = { memberID: 1n, alarm: 'NOSPACE' } as const
  await q.call(Alarm, { action: 'ACTIVATE', ...alarm })
  onTestFinished(async () => void (await q.call(Alarm, { action: 'DEACTIVATE', ...alarm })))
  const app = await open('/ui#/cluster', { user: 'app' })
  await app.getByText('Saving may fail right now').waitFor()
  await app.getByText('The database is full').waitFor()
  expect(await button(app, 'Free space and disarm').count()).toBe(0)
  const root = await open('/ui#/cluster', { errors: ['compacted'] })
  await root.getByText('The NOSPACE alarm is raised').waitFor()
  await button(root, 'Free space and disarm').click()
  await button(root, 'Confirm').click()
  await root.getByRole('dialog').waitFor({ state: 'detached' })
  expect((await q.call(Alarm, { action: 'GET' })).alarms).toEqual([])
})

test('adds, promotes and removes a member, and explains the effect of each step', async () => {
  const page = await open('/ui#/cluster')
  await button(page, 'Add member').click()
  await page.getByLabel('Region').selectOption('oc')
  await page.getByLabel('Add as a non-voting learner').check()
  await page.getByText('does not count toward the quorum').waitFor()
  await button(page, 'Add').click()
  await page.getByRole('row', { name: /^m4 oc learner/ }).waitFor()
  await button(page, 'Promote: m4').click()
  await page
    .getByText('With 4 voters, the cluster tolerates 1 failure, the same as with 3.')
    .waitFor()
  await button(page, 'Promote').click()
  await page.getByRole('row', { name: /^m4 oc follower/ }).waitFor()
  await button(page, 'More actions (Remove: m4)').click()
  await page.getByRole('menuitem', { name: 'Remove' }).click()
  await page.getByText('m4 deletes its copy of the data').waitFor()
  await button(page, 'Remove').click()
  await page.getByRole('row', { name: /^m4/ }).waitFor({ state: 'detached' })
})

test('shows a lock’s holder and the leases of its waiters', async () => {
  const lock = await q.lock('nightly')
  const waiting = q.lock('nightly')
  await expect.poll(() => q.count({ prefix: 'nightly/' })).toBe(2)
  const page = await open('/ui#/leases', { clock: true })
  const row = page.getByRole('row', { name: `nightly ${lock.lease.id.toString(16)} 1` })
  await row.waitFor()
  await page
    .getByRole('cell', { name: /^nightly\/[\da-f]+$/ })
    .nth(1)
    .waitFor()
  await lock.release()
  const next = await waiting
  const name = `nightly ${next.lease.id.toString(16)} 0`
  await fastForwardUntil(page.getByRole('row', { name }), 5000)
  await next.release()
})

/** Each kind of user, with the cluster that it logs in to. */
const VISITORS = [
  { title: 'root', user: 'root', isRoot: true, cluster: { url, q } },
  { title: "a cluster's admin", user: 'admin', isRoot: true, cluster: staging },
  { title: 'the app user', user: 'app', isRoot: false, cluster: { url, q } },
  { title: 'a user who reads one folder', user: 'viewer', isRoot: false, cluster: { url, q } },
]

interface Visit {
  readonly page: Page
  readonly user: string
  readonly isRoot: boolean
}

const shows = (page: Page, text: string | RegExp) =>
  page.getByRole('main').getByText(text).first().waitFor()

/** The address and the check of every page. A page without a row is a type error. */
const PAGES: Record<
  Route['page'],
  readonly [hash: string, check: (visit: Visit) => Promise<void>]
> = {
  start: ['', ({ page, isRoot }) => page.waitForURL(isRoot ? '**/ui#/overview' : '**/ui#/keys/')],
  // config.test.ts covers the forms.
  config: ['config/', ({ page }) => shows(page, 'No configuration yet')],
  overview: [
    'overview',
    async ({ page }) => {
      for (const text of ['Healthy', 'Read replica', 'A first key']) await shows(page, text)
      await page.getByRole('list', { name: 'Members on the map' }).getByText(REPLICA).waitFor()
    },
  ],
  keys: ['keys/looks/', ({ page }) => page.getByRole('row', { name: /^limits .* root/ }).waitFor()],
  key: ['key/looks/limits', ({ page }) => value(page, '"memory": 512').waitFor()],
  changes: ['changes/looks/', ({ page }) => shows(page, 'A first key')],
  revision: ['revision/$revision', ({ page }) => shows(page, '"memory": 512')],
  cluster: [
    'cluster',
    async ({ page, isRoot }) => {
      await page.getByRole('row', { name: new RegExp(`^${REPLICA} oc replica`) }).waitFor()
      await shows(page, '3 of 3')
      if (isRoot)
        for (const text of ['RTT from leader', 'Leader changes', 'quorate verify'])
          await shows(page, text)
      expect(await button(page, 'Add member').count()).toBe(isRoot ? 1 : 0)
    },
  ],
  leases: ['leases', ({ page }) => page.getByRole('cell', { name: 'looks/leased' }).waitFor()],
  access: [
    'access',
    async ({ page, user, isRoot }) => {
      await page.getByRole('rowheader', { name: user }).first().waitFor()
      expect(await button(page, 'Add user').count()).toBe(isRoot ? 1 : 0)
      // With a root password, that would lock everyone out.
      expect(await button(page, 'Disable authentication').count()).toBe(0)
    },
  ],
  operations: [
    'operations',
    async ({ page, user, isRoot }) => {
      if (!isRoot) return shows(page, 'This page requires the root role.')
      await shows(page, `quorate backup --cluster-name ${user === 'root' ? 'default' : 'staging'}`)
      await shows(page, user === 'root' ? 'viewer' : 'user grant role')
    },
  ],
  unknown: ['missing', ({ page }) => shows(page, 'Page not found')],
}

test.each(VISITORS)(
  'every page works for $title',
  async ({ user, isRoot, cluster: { url, q } }) => {
    if (!(await q.call(UserList, {})).users.includes('viewer')) {
      await addUser(q, 'viewer', { looks: 'READ' })
      await addUser(q, 'admin')
      await q.call(UserGrantRole, { user: 'admin', role: 'root' })
      await q.put('looks/leased', '', { lease: (await q.call(LeaseGrant, { TTL: 3600n })).ID })
    }
    await q.delete('looks/limits')
    const message = 'A first key'
    const { revision } = await q.put('looks/limits', '{"cpu":2,"memory":512}', { message })
    const page = await openPage(`${url}/ui`, { user })
    for (const [name, [hash, check]] of Object.entries(PAGES)) {
      await page.goto(`${url}/ui#/${hash.replace('$revision', String(revision))}`)
      await check({ page, user, isRoot })
      await page.getByRole('banner').getByText(ENVIRONMENT_LABEL).waitFor()
      await expect
        .poll(() => page.getByRole('alert').allTextContents(), { message: name })
        .toEqual([])
      if (user === 'root') await checkLooks(page, name)
    }
  },
)

test('has an accessible editor, and dialogs that return the focus', async () => {
  await q.put('a', '{}')
  const page = await open('/ui#/key/a')
  await button(page, 'Edit').click()
  await page.locator('.cm-editor').waitFor()
  expect(await axeViolations(page)).toEqual([])
  await page.getByRole('link', { name: 'Access' }).click()
  await button(page, 'Add role').press('Enter')
  await page.getByRole('dialog').waitFor()
  expect(await axeViolations(page)).toEqual([])
  await page.keyboard.press('Escape')
  await page.locator(':focus', { hasText: 'Add role' }).waitFor()
})

/**
 * Hides the page and intercepts the 100 s interval that keeps the login alive.
 * `messagesOfKeepalive()` runs its callback once and returns the number of WebSocket messages sent.
 */
const BACKGROUND_TAB = `
  Object.defineProperty(document, 'hidden', { value: true })
  const { setInterval } = window
  const { send } = WebSocket.prototype
  let keepalive
  let sent = 0
  window.setInterval = (work, ms) => {
    if (ms !== 100_000) return setInterval(work, ms)
    keepalive = work
  }
  WebSocket.prototype.send = function (data) {
    sent++
    send.call(this, data)
  }
  window.messagesOfKeepalive = async () => {
    sent = 0
    keepalive()
    // Waits for microtasks only, so that no other event of the page can send a message.
    for (let i = 0; i < 100; i++) await null
    return sent
  }`

test('enables authentication in an open cluster, and shows a user only the readable keys', async () => {
  const { url } = await sharedCluster()
  const q = connect({ url })
  await q.put('secret/a', 'a')
  await q.put('public/b', 'b')
  await q.call(UserAdd, { name: 'root', password: 'root-password' })
  await q.call(UserGrantRole, { user: 'root', role: 'root' })
  await q.call(UserAdd, { name: 'bob', password: 'bob-password' })
  const page = await openPage(`${url}/ui#/access`, { errors: ['userEmpty', 'authFailed'] })
  const dialog = page.getByRole('dialog')
  await button(page, 'Add role').click()
  expect(await dialog.locator('.environment').textContent()).toMatch(/: local \/ test-/)
  await dialog.getByLabel('Name').fill('reader')
  await dialog.getByLabel('Key prefix').fill('public/')
  await button(page, 'Add').click()
  await button(page, 'Edit role reader').waitFor()
  await button(page, 'Add user').click()
  await dialog.getByLabel('Name').fill('ann')
  await dialog.getByLabel(/^Password/).fill('ann-password')
  await dialog.getByLabel('reader').check()
  await dialog.getByText('public/… read').waitFor()
  await button(page, 'Add').click()
  await dialog.waitFor({ state: 'detached' })
  await page.getByLabel('Check access to a key').fill('public/b')
  await page.getByRole('row', { name: /^ann reader read / }).waitFor()
  // The editor opens only for a key that the user may write.
  const perm = { permType: 'WRITE', key: new TextEncoder().encode('public/b') } as const
  await q.call(RoleAdd, { name: 'writer' })
  await q.call(RoleGrantPermission, { name: 'writer', perm })
  await q.call(UserGrantRole, { user: 'ann', role: 'writer' })
  await button(page, 'Enable authentication').click()
  await button(page, 'Enable').click()
  const urls: string[] = []
  page.on('request', (request) => urls.push(request.url()))
  page.on('websocket', (socket) => urls.push(socket.url()))
  await logIn(page, 'ann', 'wrong')
  await page.getByText('Incorrect username or password.').waitFor()
  await logIn(page, 'ann', 'ann-password')
  await page.getByRole('link', { name: 'Keys' }).click()
  await key(page, 'public/').waitFor()
  expect(await key(page, 'secret/').count()).toBe(0)
  await page.reload()
  await key(page, 'b').click()
  await page.locator('pre', { hasText: 'b' }).waitFor()
  // A background tab keeps the login alive only while a value is being edited.
  await page.addInitScript(BACKGROUND_TAB)
  await page.reload()
  await button(page, 'Edit').waitFor()
  expect(await page.evaluate('messagesOfKeepalive()')).toBe(0)
  await button(page, 'Edit').click()
  for (let i = 0; i < 3; i++)
    await expect.poll(() => page.evaluate('messagesOfKeepalive()')).toBe(1)
  await page.goto(`${url}/ui#/access`)
  await page.getByRole('row', { name: 'reader public/… read ann' }).waitFor()
  expect(await page.getByText('root').count()).toBe(0)
  expect(await page.getByRole('button', { name: /^(?:Add|Edit|Delete)/ }).count()).toBe(0)
  const token = await page.evaluate('JSON.parse(Object.values(sessionStorage)[0]).token')
  expect(urls.length).toBeGreaterThan(3)
  expect(urls.filter((requested) => requested.includes(String(token)))).toEqual([])
  await button(page, 'Log out').click()
  await page.getByLabel('Password').waitFor()
  expect(await page.evaluate('sessionStorage.length')).toBe(0)
  await logIn(page, 'bob', 'bob-password')
  await page.goto(`${url}/ui#/keys/`)
  await page.getByText('You do not have permission to read any keys.').waitFor()
})
