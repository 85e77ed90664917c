/** The dashboard's shell, on a cluster whose members run in processes that a test can kill. */
import { once } from 'node:events'
import { request } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseVitals } from '../../../../src/base/vitals.ts'
import { SAFE_MODE } from '../../../../src/errors.ts'
import * as rpc from '../../../client/src/rpc.ts'
import { addUser, deploy, OWNER, REPLICA } from './deployment.ts'
import { axeViolations, button, fastForwardUntil, logIn, openPage, useBrowser } from './pages.ts'

const MEMBERS = ['m1', 'm2', 'm3', REPLICA]
const { url, q, runDir } = await deploy('--separate')
await q.put('flags/dark', 'true', { message: 'Launch dark mode' })

useBrowser()

async function killMember(name: string): Promise<void> {
  const call = request({ socketPath: join(runDir, 'faults.sock'), method: 'POST' })
  const [response] = await once(call.end(`k ${name}`), 'response')
  expect(response.resume().statusCode).toBe(200)
}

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
  // A form polls for rollouts, with or without a schema.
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
  await page.getByText('m2 (weur) is in safe mode').waitFor()
  await button(page, 'Disarm').waitFor()
  expect(await axeViolations(page)).toEqual([])
})

test('reports lost members to a user without roles, and reloads without a quorum', async () => {
  await addUser(q, 'ann')
  const page = await openPage(`${url}/ui`, {
    clock: true,
    user: null,
    errors: ['userEmpty', 'noLeader'],
  })
  await button(page, 'Log in').waitFor()
  expect(await axeViolations(page)).toEqual([])
  await logIn(page, 'ann')
  await page.getByText('Healthy').waitFor()
  expect(await page.getByRole('link', { name: 'Operations' }).count()).toBe(0)
  const showsBanner = (text: string) => fastForwardUntil(page.getByText(text), 5000)
  await killMember('m1')
  await showsBanner('m1 (wnam) is unreachable')
  await killMember('m2')
  await showsBanner('No quorum: m1 (wnam), m2 (weur) are unreachable')
  await page.reload()
  await page.getByRole('navigation').waitFor()
  await showsBanner('No quorum: m1 (wnam), m2 (weur) are unreachable')
  await killMember('m3')
  await showsBanner("Cannot read the cluster's status")
})
