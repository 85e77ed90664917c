/** The dashboard's shell, on a cluster whose members run in processes that a test can kill. */
import { once } from 'node:events'
import { request } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parseVitals } from '../../../../src/base/vitals.ts'
import { SAFE_MODE } from '../../../../src/errors.ts'
import { start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { type Client, connect } from '../../../client/src/index.ts'
import * as rpc from '../../../client/src/rpc.ts'
import { axeViolations, button, openPage, useBrowser } from './pages.ts'

const MEMBERS = ['m1', 'm2', 'm3']
const dir = temporaryDir(afterAll)
let url: string
let q: Client

useBrowser()
beforeAll(async () => {
  const options = ['--port', '0', '--data-dir', dir, '--separate']
  url = await waitForUrl(start(options, { direct: true }))
  q = connect({ url, session: false })
  await q.put('flags/dark', 'true', { message: 'Launch dark mode' })
})

async function killMember(name: string): Promise<void> {
  const call = request({ socketPath: join(dir, 'run/faults.sock'), method: 'POST' })
  const [response] = await once(call.end(`k ${name}`), 'response')
  expect(response.resume().statusCode).toBe(200)
}

test('lets the cluster fall asleep, and does not wake it', async () => {
  const readVitals = () =>
    Promise.all(
      MEMBERS.map(async (name) =>
        parseVitals(await (await fetch(`${url}/members/${name}/metrics`)).text(), name),
      ),
    )
  const isAsleep = async () => (await readVitals()).every(({ isAwake }) => !isAwake)
  const overview = await openPage(`${url}/ui`)
  await overview.getByText('Launch dark mode').waitFor()
  await expect.poll(isAsleep, { timeout: 90_000, interval: 500 }).toBe(true)
  // A second page repeats the requests that the shell makes only once.
  const page = await openPage(`${url}/ui#/cluster`)
  await page.getByText('leader, asleep').waitFor()
  await page.waitForResponse('**/m3/v3/maintenance/status')
  expect(await isAsleep()).toBe(true)
})

test('has menus and a phone navigation that work with the keyboard', async () => {
  const page = await openPage(`${url}/ui#/latency`)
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
  await page.goto(`${url}/docs`)
  await page.locator('html[data-theme=dark]').waitFor()
})

test('offers a reload if a deploy has removed the code of a page', async () => {
  const page = await openPage(`${url}/ui#/latency`)
  await button(page, 'Measure').waitFor()
  await page.route('**/chunk-*.js', (route) => route.fulfill({ status: 404 }))
  await page.getByRole('link', { name: 'Access' }).click()
  await button(page, 'Reload').waitFor()
  await page.unrouteAll()
  await button(page, 'Reload').click()
  await page.getByText('No users yet.').waitFor()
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
  for (const name of ['root', 'ann']) await q.call(rpc.UserAdd, { name, password: 'password' })
  await q.call(rpc.UserGrantRole, { user: 'root', role: 'root' })
  await q.call(rpc.AuthEnable, {})
  const page = await openPage(`${url}/ui`)
  await page.getByLabel('Username').fill('ann')
  await page.getByLabel('Password').fill('password')
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Log in').click()
  await page.getByText('Healthy').waitFor()
  expect(await page.getByRole('link', { name: 'Operations' }).count()).toBe(0)
  await killMember('m1')
  await page.getByText('m1 (wnam) is unreachable').waitFor()
  await killMember('m2')
  await page.getByText('No quorum: m1 (wnam), m2 (weur) are unreachable').waitFor()
  await page.reload()
  await page.getByText('No quorum: m1 (wnam), m2 (weur) are unreachable').waitFor()
  await killMember('m3')
  await page.getByText("Cannot read the cluster's status").waitFor()
})
