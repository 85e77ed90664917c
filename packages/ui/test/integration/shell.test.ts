/** The dashboard's shell, on a cluster whose members run in processes that a test can kill. */
// @module-tag release
import type { Page, Route } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { parseVitals } from '../../../../src/base/vitals.ts'
import { SAFE_MODE } from '../../../../src/errors/index.ts'
import * as rpc from '../../../client/src/rpc.ts'
import { addUser, deploy, ENVIRONMENT_LABEL, OWNER, passwordOf, REPLICA } from './deployment.ts'
import { killMember } from './faults.ts'
import { axeViolations, button, checkLooks, logIn, openPage, useBrowser } from './pages.ts'

const MEMBERS = ['m1', 'm2', 'm3', REPLICA]
const { url, q, runDir } = await deploy('--separate')
await q.put('flags/dark', 'true', { message: 'Launch dark mode' })

useBrowser()

test('lets the cluster fall asleep, and does not wake it', async () => {
  const readVitals = () =>
    Promise.all(
      MEMBERS.map(async (name) => {
        const response = await fetch(`${url}/members/${name}/metrics`, { headers: OWNER })
        return parseVitals(await response.text(), name)
      }),
    )
  const isAsleep = async () => (await readVitals()).every(({ isAwake }) => !isAwake)
  const page = await openPage(`${url}/ui`)
  await page.getByText('Launch dark mode').waitFor()
  // An open form must let the cluster sleep too, even if it has no schema.
  const form = await openPage(`${url}/ui#/config/flags/`)
  await form.getByText('This prefix has no valid schema.').waitFor()
  await expect.poll(isAsleep, { timeout: 90_000, interval: 500 }).toBe(true)
  await page.getByRole('link', { name: 'Cluster' }).click()
  // A reload repeats the requests that the shell makes only once.
  await page.reload()
  await page.getByText('leader, asleep').waitFor()
  await page.waitForResponse('**/m3/v3/maintenance/status')
  expect(await isAsleep()).toBe(true)
})

/** Counts the page's requests. A session's pings are text, and do not reach a member. */
const COUNT_REQUESTS = `{
  window.sent = 0
  const [{ fetch }, { send }] = [window, WebSocket.prototype]
  window.fetch = (...args) => (sent++, fetch(...args))
  WebSocket.prototype.send = function (data) {
    if (data !== 'ping') sent++
    send.call(this, data)
  }
}`

test.each(['keys/idle/', 'changes/idle/'])('pauses %s without input, and resumes', async (path) => {
  const name = path.split('/')[0]
  await q.put(`idle/${name}`, `${name} before`)
  const prepare = (page: Page) => page.addInitScript(COUNT_REQUESTS)
  const page = await openPage(`${url}/ui#/${path}`, { clock: true, prepare })
  await page.getByText(`${name} before`).first().waitFor()
  await page.clock.fastForward('05:00')
  const notice = page.getByText('Updates are paused')
  await notice.waitFor()
  // The page keeps its login for an hour, and calls in flight may still be retried.
  await page.clock.fastForward('01:01:00')
  const countRequests = async () => {
    await page.evaluate('sent = 0')
    for (let i = 0; i < 5; i++) {
      await q.put(`idle/${name}`, `${name} meanwhile`)
      await page.clock.fastForward('02:00')
    }
    return page.evaluate('sent')
  }
  await expect.poll(countRequests, { timeout: 90_000 }).toBe(0)
  await q.put(`idle/${name}`, `${name} after`)

  await Promise.all([page.waitForResponse('**/maintenance/status'), page.mouse.move(9, 9)])
  await notice.waitFor({ state: 'detached' })
  await page.getByText(`${name} after`).first().waitFor()
})

test('has menus and a phone navigation that work with the keyboard', async () => {
  const page = await openPage(`${url}/ui#/leases`)
  onTestFinished(async () => void (await page.evaluate('localStorage.clear()')))
  const focused = (name: string) => page.getByLabel(name).and(page.locator(':focus')).waitFor()
  await page.setViewportSize({ width: 390, height: 800 })
  await button(page, 'Menu').press('Enter')
  await button(page, 'Theme').press('Enter')
  await page.locator(':focus', { hasText: 'System' }).waitFor()
  await page.keyboard.press('ArrowUp')
  await page.keyboard.press('Enter')
  await page.locator('html[data-theme=dark]').waitFor()
  await focused('Theme')
  await page.keyboard.press('Escape')
  await focused('Menu')
  await page.getByRole('navigation').waitFor({ state: 'hidden' })
  await page.keyboard.press('Enter')
  await page.getByRole('link', { name: 'Cluster' }).press('Enter')
  await page.locator('main:focus', { hasText: 'Members' }).waitFor()
  await page.reload()
  await page.locator('html[data-theme=dark]').waitFor()
})

test('offers a reload if a deploy has removed the code of a page', async () => {
  const page = await openPage(`${url}/ui#/leases`)
  await page.getByRole('heading', { name: 'Leases', level: 1 }).waitFor()
  await page.route('**/chunk-*.js', (route) => route.fulfill({ status: 404 }))
  await page.getByRole('link', { name: 'Access' }).click()
  await button(page, 'Reload').waitFor()
  await page.unrouteAll()
  await button(page, 'Reload').click()
  await page.getByText('Authentication is enabled').waitFor()
})

test('shows banners for safe mode and the CORRUPT alarm', async () => {
  const alarm = { memberID: 1n, alarm: 'CORRUPT' } as const
  await q.call(rpc.Alarm, { action: 'ACTIVATE', ...alarm })
  onTestFinished(async () => void (await q.call(rpc.Alarm, { action: 'DEACTIVATE', ...alarm })))
  // Only a bug puts a member in safe mode.
  const json = { header: {}, errors: [SAFE_MODE] }
  const page = await openPage(`${url}/ui#/cluster`, {
    prepare: (page) =>
      page.route('**/m2/v3/maintenance/status', (route) => route.fulfill({ json })),
  })
  await page.getByText('The CORRUPT alarm is raised').waitFor()
  await page.getByText('m2 (enam) is in safe mode').waitFor()
  await button(page, 'Disarm').waitFor()
  expect(await axeViolations(page)).toEqual([])
})

test('does not mistake a slow connection for lost members', async () => {
  /** The requests that the connection has not delivered yet. */
  const slow: Route[] = []
  const page = await openPage(`${url}/ui#/cluster`, {
    clock: true,
    prepare: (page) =>
      page.route('**/members/*/v3/maintenance/status', (route) => slow.push(route)),
  })
  // Each status takes 10 s on the page's clock, which is longer than any timeout for a member.
  for (let poll = 0; poll < 3; poll++) {
    await expect.poll(() => slow.length, { timeout: 90_000 }).toBe(MEMBERS.length)
    await page.clock.fastForward(10_000)
    await Promise.all(slow.splice(0).map((route) => route.continue()))
  }
  await page.getByText('3 of 3').waitFor()
  expect(await page.getByRole('alert').allTextContents()).toEqual([])

  await page.route('**/members/*/v3/maintenance/status', (route) => route.abort())
  await Promise.all(slow.splice(0).map((route) => route.abort()))
  await page.getByText('Cannot reach Quorate').waitFor()
  expect(await page.getByText(/No quorum|unreachable/).count()).toBe(0)
})

test('asks for a quorum before it reports that there is none', async () => {
  const json = { message: 'made up' }
  const page = await openPage(`${url}/ui#/cluster`, {
    prepare: (page) =>
      page.route(/m[12]\/v3\/maintenance\/status/, (route) => route.fulfill({ status: 503, json })),
  })
  await page.getByText('are unreachable. The cluster still has a quorum.').waitFor()
  expect(await page.getByText('No quorum').count()).toBe(0)
})

test('lets a user change their own password', async () => {
  await addUser(q, 'bob')
  const errors = ['authFailed', 'invalidAuthToken'] as const
  const page = await openPage(`${url}/ui`, { user: 'bob', errors })
  await button(page, 'Change password').click()
  await page.getByLabel('Current password').fill('wrong')
  await page.getByLabel('New password').fill('a new one')
  await button(page, 'Change').click()
  await page.getByText('The two new passwords are different.').waitFor()
  await page.getByLabel('Repeat it').fill('a new one')
  await button(page, 'Change').click()
  await page.getByText('The current password is incorrect.').waitFor()
  await checkLooks(page, 'password')
  await page.getByLabel('Current password').fill(passwordOf('bob'))
  // The change ends the session, and here a poll notices that before the response arrives.
  await page.route('**/v3/auth/user/changepw', async (route) => {
    const response = await route.fetch()
    await button(page, 'Log in').waitFor()
    await route.fulfill({ response })
  })
  await button(page, 'Change').click()
  await page.getByText('Your password has changed.').waitFor()
  await logIn(page, 'bob', 'a new one')
  await page.getByText('Logged in as bob').waitFor()
})

test('advises only root to recover a lost quorum, and reloads without one', async () => {
  await addUser(q, 'ann')
  const errors = ['userEmpty', 'noLeader'] as const
  const root = await openPage(`${url}/ui#/cluster`, { errors })
  const ann = await openPage(`${url}/ui`, { user: null, errors })
  await button(ann, 'Log in').waitFor()
  expect(await axeViolations(ann)).toEqual([])
  await logIn(ann, 'ann')
  await ann.getByText('Logged in as ann').waitFor()
  await killMember(runDir, 'm1')
  await root.getByText('m1 (weur) is unreachable').waitFor()
  expect(await ann.locator('.banner').count()).toBe(0)
  await killMember(runDir, 'm2')
  await root.getByText('No quorum: m1 (weur), m2 (enam) are unreachable').waitFor()
  await root.getByText('Recover from quorum loss').waitFor()
  await ann.reload()
  await ann.getByText('Saving may fail right now').waitFor()
  expect(await ann.locator('.banner').textContent()).not.toMatch(/recover|quorum/i)
  await killMember(runDir, 'm3')
  await ann.reload()
  await button(ann, 'Try again').waitFor()
  await ann.getByText(ENVIRONMENT_LABEL).waitFor()
  await expect.poll(() => ann.title()).toBe(`🔴 ${ENVIRONMENT_LABEL}: Unavailable – Quorate`)
  await root.getByText('Cannot reach Quorate').waitFor()
})
