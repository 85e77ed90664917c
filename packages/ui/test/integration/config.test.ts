/** The forms of the Configuration page in a browser, for users other than root. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import { bytes } from '../../../../test/harness/encoding.ts'
import { op } from '../../../client/src/index.ts'
import { RoleGrantPermission } from '../../../client/src/rpc.ts'
import { addUser, deploy } from './deployment.ts'
import { axeViolations, button, checkLooks, openPage, useBrowser, waitForToast } from './pages.ts'

const { url, q } = await deploy()

useBrowser()

const properties = {
  sale: { type: 'boolean', default: false, title: 'Sale', description: 'Applies the discount.' },
  discount: { type: 'integer', minimum: 0, maximum: 90, default: 10 },
  banner: { type: 'string', pattern: '^[^!]*$' },
  checkout: { enum: ['classic', 'express'], default: 'classic' },
  sizes: { type: 'array', items: { type: 'number' }, default: [1] },
  links: { type: 'object', additionalProperties: { type: 'string' }, default: {} },
}
const tenant = { type: 'object', properties: { seats: { type: 'integer' } }, required: ['seats'] }

const publish = (prefix: string, schema: object) =>
  q.put(SCHEMA_KEY_PREFIX + prefix, JSON.stringify(schema))
const field = (page: Page, name: string) => page.getByRole('group', { name, exact: true })
const input = (page: Page, name: string) => field(page, name).getByRole('textbox').last()
const valuesOf = async (prefix: string) =>
  Object.fromEntries((await q.getAll({ prefix })).map((entry) => [entry.key, entry.text()]))

async function save(page: Page): Promise<void> {
  await button(page, 'Review and save').click()
  await button(page, 'Save').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
}

/** Adds a user who may read and write only the given keys. */
async function addUserOf(name: string, ...keys: string[]): Promise<void> {
  await addUser(q, name)
  for (const key of keys)
    await q.call(RoleGrantPermission, { name, perm: { permType: 'READWRITE', key: bytes(key) } })
}

test('validates as the user types, repairs stored values, and saves all edits at once', async () => {
  await q.put('shop/banner', 'Summer sale')
  await q.put('shop/checkout', '"express"')
  await q.put('shop/discont', '5')
  await publish('shop/', { properties })
  await addUser(q, 'maria', { shop: 'READWRITE' })
  const page = await openPage(`${url}/ui`, { user: 'maria', errors: ['invalidValue'] })
  await field(page, 'banner').getByText('The stored value is not a JSON string').waitFor()
  await input(page, 'discount').fill('25%')
  await page.getByText('Expected an integer from 0 to 90, received "25%"').waitFor()
  expect(await button(page, 'Review and save').isDisabled()).toBe(true)
  await input(page, 'links').fill('{ "a": 1 }')
  await field(page, 'links').getByText('expected a string, received 1').waitFor()
  await checkLooks(page, 'form')
  await input(page, 'links').fill('{ "a": "b" }')
  await input(page, 'discount').fill('25')
  await button(page, 'Convert to text').click()
  await page.getByRole('switch', { name: 'Sale' }).click()
  await field(page, 'checkout').getByRole('button', { name: 'Reset to default' }).click()
  await button(page, 'Add item to sizes').click()
  await page.getByLabel('sizes, item 2').fill('2.50')
  await field(page, 'discont').getByText('Did you mean "discount"?').waitFor()
  await button(page, 'Remove').click()
  await button(page, 'Review and save').click()
  await page.getByRole('dialog').locator('del', { hasText: '10 (default)' }).waitFor()
  await page.getByLabel('Reason').fill('Start the sale')
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Save').click()
  await waitForToast(page, 'Saved 7 changes')
  expect(await valuesOf('shop/')).toEqual({
    'shop/banner': '"Summer sale"',
    'shop/discount': '25',
    'shop/links': '{"a":"b"}',
    'shop/sale': 'true',
    'shop/sizes': '[1,2.50]',
  })
  const [last] = (await q.history({ prefix: 'shop/' })).revisions
  expect(last).toMatchObject({ user: 'maria', message: 'Start the sale', changes: { length: 7 } })

  // Only the form checks patterns.
  await input(page, 'banner').fill('Sale!')
  await page.getByText('Fix banner before you save.').waitFor()
  await page.goto(`${url}/ui#/revision/${last?.revision}`)
  await button(page, 'Undo the change to shop/banner').click()
  await page.getByText(/^Rejected: invalid value for "shop\/banner"/).waitFor()
  await page.goto(`${url}/ui#/key/shop/discount`)
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').fill('95')
  await button(page, 'Save').click()
  await page
    .getByText(/^Rejected: invalid value for "shop\/discount": expected an integer/)
    .waitFor()
  await page.getByRole('link', { name: 'Open its form' }).click()
  await page.getByText('Fix banner before you save.').waitFor()
})

test('shows a user only the permitted fields, and never overwrites another change', async () => {
  await publish('team/', { properties })
  await addUserOf('kenji', 'team/discount', 'team/checkout')
  await addUser(q, 'auditor', { team: 'READ' })
  const page = await openPage(`${url}/ui`, { user: 'kenji' })
  await input(page, 'discount').fill('30')
  await page.getByRole('combobox', { name: 'checkout' }).selectOption('express')
  expect(await page.locator('.field').count()).toBe(2)
  await button(page, 'Review and save').click()
  await page.getByRole('dialog').waitFor()
  await q.put('team/discount', '15')
  await page.getByText('someone set this to 15').waitFor()
  await button(page, 'Save').click()
  await page.getByText('Nothing was saved').waitFor()
  expect(await valuesOf('team/')).toEqual({ 'team/discount': '15' })
  await button(page, 'Cancel').click()
  expect(await button(page, 'Review and save').isDisabled()).toBe(true)
  await button(page, 'Keep mine').click()

  const auditor = await openPage(`${url}/ui`, { user: 'auditor' })
  await auditor.getByText('You can view this configuration, but not change it.').waitFor()
  expect(await auditor.locator('.field fieldset :enabled, .cm-editor').count()).toBe(0)
  await save(page)
  expect(await valuesOf('team/')).toEqual({ 'team/checkout': '"express"', 'team/discount': '30' })
  await expect.poll(() => input(auditor, 'discount').inputValue(), { timeout: 60_000 }).toBe('30')
  // This user cannot watch the schema itself.
  await publish('team/', { properties: { added: { type: 'boolean', title: 'A new field' } } })
  await q.put('team/added', 'true')
  await field(auditor, 'A new field').getByRole('switch', { checked: true }).waitFor()
})

test('marks a value that readers skip, and saves it again', async () => {
  await q.txn().then(op.put('skip/sale', 'false'), op.put('skip/discount', '25%')).commit()
  await publish('skip/', { properties })
  const page = await openPage(`${url}/ui#/config/skip/`, { user: 'app' })
  const note = page.getByText(
    'Not in effect, because it was saved together with the invalid discount',
  )
  await note.waitFor()
  await checkLooks(page, 'skipped value')
  await field(page, 'Sale').getByRole('button', { name: 'Save again' }).click()
  // The form cannot know whether the skipped write has deleted this field.
  await button(page, 'Actions for checkout').click()
  await page.getByRole('menuitem', { name: 'Save again' }).click()
  await save(page)
  expect(await q.get('skip/sale')).toMatchObject({ version: 2 })
  expect(await q.get('skip/checkout').text()).toBe('"classic"')
  expect(await note.count()).toBe(0)
})

test('searches, adds, edits and removes records', async () => {
  await publish('tenants/', { additionalProperties: tenant })
  // The first read ends within a subfolder.
  const names = Array.from({ length: 600 }, (_, i) => (i < 490 ? `a${i}` : `b/${i}`))
  const puts = [...names, 'b0', 'zürich'].map((name) => op.put(`tenants/${name}`, '{"seats":1}'))
  while (puts.length > 0)
    await q
      .txn()
      .then(...puts.splice(0, 128))
      .commit()
  const page = await openPage(`${url}/ui#/config/tenants/`, { user: 'app' })
  await page.getByPlaceholder('Search 492 entries').fill('ZÜR')
  await input(page, 'zürich').fill('7')
  await page.getByLabel('Search entries').fill('b0')
  await button(page, 'Actions for b0').click()
  await page.getByRole('menuitem', { name: 'Remove' }).click()
  await button(page, 'Add entry').click()
  await page.getByLabel('Name').fill('a400')
  await button(page, 'Add').click()
  await page.getByText('An entry with this name already exists.').waitFor()
  await page.getByLabel('Name').fill('new')
  await button(page, 'Add').click()
  await input(page, 'new').fill('3')
  await save(page)
  const [last] = (await q.history({ prefix: 'tenants/' }, { limit: 1 })).revisions
  expect(
    Object.fromEntries(last?.changes.map(({ key, entry }) => [key, entry?.json()]) ?? []),
  ).toStrictEqual({
    'tenants/b0': undefined,
    'tenants/new': { seats: 3 },
    'tenants/zürich': { seats: 7 },
  })
})
