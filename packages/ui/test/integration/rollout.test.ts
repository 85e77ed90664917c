/** Guarded rollouts in a browser, for users other than root. The tests report as the app. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import { bytes } from '../../../../test/harness/encoding.ts'
import * as rpc from '../../../client/src/rpc.ts'
import { addUser, deploy } from './deployment.ts'
import { button, checkLooks, openPage, useBrowser, waitForToast } from './pages.ts'
import { reachStage, report } from './traffic.ts'

const { url, q } = await deploy()

useBrowser()

const SCHEMA = JSON.stringify({
  properties: {
    discount: { type: 'integer', default: 10, title: 'Discount' },
    sale: { type: 'boolean', default: false, title: 'Sale' },
    banner: { type: 'string', default: '', title: 'Banner' },
  },
})
const HOSTILE = `<b>\u202e${'x'.repeat(150)}`

const card = (page: Page, state = 'in progress') =>
  page.getByRole('region', { name: `Rollout ${state}` })
const field = (page: Page, name: string) => page.getByRole('group', { name, exact: true })
const dialog = (page: Page) => page.getByRole('dialog')
const subjects = (page: Page) => page.locator('.subject').allTextContents()
const values = async (prefix: string) =>
  (await q.getAll({ prefix })).map((entry) => `${entry.key}=${entry.text()}`)
const rolloutOf = async (prefix: string) =>
  (await q.call(rpc.GetRollout, { prefix: bytes(prefix) })).rollout

function start(prefix: string, set: Record<string, unknown>, message = '') {
  const changes = Object.entries(set).map(([field, value]) => ({
    field,
    value: bytes(JSON.stringify(value)),
  }))
  return q.call(rpc.StartRollout, { prefix: bytes(prefix), changes, message })
}

test('rolls out a change, and keeps showing why the cluster aborted it', async () => {
  await q.put(`${SCHEMA_KEY_PREFIX}shop/`, SCHEMA)
  await q.put('shop/discount', '20', { message: 'Plan the sale' })
  await addUser(q, 'maria', { shop: 'READWRITE' })
  const page = await openPage(`${url}/ui`, { user: 'maria', errors: ['rolloutConflict'] })
  await page.getByRole('textbox', { name: 'Discount' }).fill('30')
  await page.getByRole('switch', { name: 'Sale' }).click()
  await button(page, 'Review and save').click()
  await q.put('shop/discount', '21', { message: 'Round up' })
  await button(page, 'Roll out').click()
  await dialog(page).getByText('someone else has changed').waitFor()
  await button(page, 'Cancel').click()
  await button(page, 'Keep mine').click()
  await button(page, 'Review and save').click()
  await page.getByLabel('Reason').fill('Sell more')
  await page.getByText('Rollout options').click()
  await page.getByLabel('More redirects').check()
  // This must not choose the default, "Apply now".
  await page.getByLabel('More redirects').press('Enter')
  await checkLooks(page, 'review')
  await button(page, 'Roll out').click()
  await card(page).getByText('by maria: Sell more').waitFor()
  expect(await card(page).locator('del').allTextContents()).toEqual(['21', 'Off (default)'])
  expect(await card(page).locator('ins').allTextContents()).toEqual(['30', 'On'])
  expect(await page.getByText('In a rollout').count()).toBe(2)
  await checkLooks(page, 'rollout')

  await reachStage(q, 'shop/', 1)
  await report(q, 'shop/', { trial: false, users: 30 })
  await report(q, 'shop/', { trial: true, users: 10, outcome: 'REDIRECT' })
  await card(page).getByRole('row', { name: 'Redirects 100% 0%' }).waitFor()
  expect(await card(page).locator('[aria-current=step]').textContent()).toBe('1%')
  await report(q, 'shop/', { trial: true, users: 30, outcome: 'ERROR' })
  await card(page, 'aborted').waitFor()
  const reason = (await rolloutOf('shop/'))?.reason.replaceAll('`', '') ?? ''
  expect(reason).toContain('fail')
  await page.getByRole('article').getByText(reason).waitFor()
  await page.reload()
  await card(page, 'aborted').getByText(reason).waitFor()
  await page.getByRole('article').getByText(reason).waitFor()
  await expect
    .poll(() => subjects(page))
    .toEqual(['Rollout aborted: Sell more', 'Round up', 'Plan the sale'])
  expect(await values('shop/')).toEqual(['shop/discount=21'])
  await card(page, 'aborted').getByRole('link', { name: 'View in the history' }).click()
  await page.getByRole('article').getByRole('row', { name: 'Failed requests' }).waitFor()
  expect(await page.locator('.key-line a').textContent()).toBe('shop/ discount=30, sale=true')
  expect(await page.locator('.value-diff').count()).toBe(0)
  await checkLooks(page, 'result')
})

test('lets a colleague with one field keep its value, abort, and see a rejection', async () => {
  await q.put(`${SCHEMA_KEY_PREFIX}desk/`, SCHEMA)
  await addUser(q, 'kenji')
  const perm = { permType: 'READWRITE', key: bytes('desk/sale') } as const
  await q.call(rpc.RoleGrantPermission, { name: 'kenji', perm })
  await start('desk/', { sale: true, banner: 'secret' }, 'secret')
  const page = await openPage(`${url}/ui`, { user: 'kenji' })
  await card(page).getByText('the details are hidden').waitFor()
  expect(await card(page).getByRole('button').count()).toBe(0)
  await button(page, 'Keep the stored value').click()
  await button(page, 'Review and save').click()
  await dialog(page).getByText('applying this ends it').waitFor()
  await dialog(page).getByText('Stays Off (default)').waitFor()
  expect(await button(page, 'Roll out').isDisabled()).toBe(true)
  await page.getByLabel('Reason').press('Enter')
  await card(page, 'aborted').waitFor()
  expect(await values('desk/')).toEqual([])

  await page.getByRole('switch', { name: 'Sale' }).click()
  await button(page, 'Review and save').click()
  await button(page, 'Roll out').click()
  await field(page, 'Sale').getByText('Users in the trial get On.').waitFor()
  await button(page, 'Abort…').click()
  await button(page, 'Abort').click()
  await card(page, 'aborted').getByText('Not confirmed yet').waitFor()

  await page.getByRole('switch', { name: 'Sale' }).click()
  await button(page, 'Review and save').click()
  await button(page, 'Apply now').click()
  await dialog(page).waitFor({ state: 'detached' })
  const rejection = { field: 'sale', mod_revision: (await q.get('desk/sale'))?.revision }
  const rejections = [{ ...rejection, reason: HOSTILE }]
  await q.call(rpc.ReportRollout, { prefix: bytes('desk/'), rejections })
  const alert = field(page, 'Sale').getByRole('alert')
  await alert.getByText(HOSTILE.replace('\u202e', '\\u{202e}')).waitFor()
  await checkLooks(page, 'rejection')
  await q.put('desk/sale', 'false')
  await alert.waitFor({ state: 'detached' })

  await card(page, 'aborted').getByText('Confirmed: ').waitFor()
  await card(page, 'aborted').getByRole('button', { name: 'Dismiss' }).click()
  await card(page, 'aborted').waitFor({ state: 'detached' })
})

test('promotes by hand, and warns only if a change or a rollback ends the rollout', async () => {
  await q.put(`${SCHEMA_KEY_PREFIX}team/a/`, SCHEMA)
  await start('team/a/', { discount: 30 }, 'First')
  const page = await openPage(`${url}/ui#/config/team/a/`, { user: 'app' })
  await button(page, 'Promote…').click()
  await dialog(page).getByText('not proven to be safe').waitFor()
  await button(page, 'Promote').click()
  await card(page, 'promoted').waitFor()
  const { revision: promoted } = (await rolloutOf('team/a/')) ?? {}

  await start('team/a/', { sale: true }, HOSTILE)
  await page.getByRole('textbox', { name: 'Banner' }).fill('Hello')
  await button(page, 'Review and save').click()
  await dialog(page).getByText('is not available until').waitFor()
  expect(await dialog(page).locator('.caution').count()).toBe(0)
  await button(page, 'Apply now').click()
  await dialog(page).waitFor({ state: 'detached' })
  expect(await page.locator('main').textContent()).not.toContain('\u202e')
  const saved = (await q.get('team/a/banner'))?.revision

  await page.goto(`${url}/ui#/changes/team/`)
  const choose = async (revision: bigint | undefined, name: string) => {
    await button(page, `Actions for revision ${revision}`).click()
    await page.getByRole('menuitem', { name }).click()
  }
  await choose(promoted, 'Undo this change…')
  await dialog(page).getByText('Preview: 1 to delete').waitFor()
  expect(await dialog(page).locator('.caution').count()).toBe(0)
  await button(page, 'Cancel').click()
  await choose(saved, 'Restore team/ to this revision…')
  await dialog(page).getByText('There is nothing to restore').waitFor()
  await dialog(page).getByText('This ends the rollout').waitFor()
  await button(page, 'Restore').click()
  await page.getByText('rollout aborted', { exact: true }).waitFor()
  await choose(promoted, 'Undo this change…')
  await button(page, 'Undo').click()
  await waitForToast(page, `Undid revision ${promoted}`)
  expect(await values('team/')).toEqual(['team/a/banner="Hello"'])
  expect(await page.locator('main').textContent()).not.toMatch(/\u202e|"state"/)

  await page.goto(`${url}/ui#/key/_quorate/rollouts/team/a/`)
  await page.getByText('Rollout promoted: First').waitFor()
  expect(await page.getByRole('button', { name: /^Edit|for revision/ }).count()).toBe(0)
})
