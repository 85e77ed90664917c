/** The forms of the Configuration page in a browser, for users other than root. */
// @module-tag release
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import * as z from 'zod'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import { bytes } from '../../../../test/harness/encoding.ts'
import { exportSchema } from '../../../cli/src/config/export.ts'
import { defineConfig, op } from '../../../client/src/index.ts'
import { RoleGrantPermission } from '../../../client/src/rpc.ts'
import { flagSchema } from '../../../openfeature/src/index.ts'
import { addUser, deploy, ENVIRONMENT_LABEL } from './deployment.ts'
import {
  axeViolations,
  button,
  checkLooks,
  openPage,
  useBrowser,
  value,
  waitForToast,
} from './pages.ts'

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
  await button(page, 'Apply now').click()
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
  await button(page, 'Actions for links').click()
  await page.getByRole('menuitem', { name: 'Edit as JSON' }).click()
  await field(page, 'links').locator('.cm-content').fill('{ "a": 1 }')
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
  await page.getByRole('dialog').getByText(ENVIRONMENT_LABEL).waitFor()
  expect(await page.title()).toBe(`🔴 ${ENVIRONMENT_LABEL}: Configuration – Quorate`)
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Apply now').click()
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
  await page.getByRole('link', { name: 'Edit it in its form' }).click()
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
  await button(page, 'Apply now').click()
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

test('lists only the pages that a user needs', async () => {
  await publish('menu/', { properties })
  await q.put('menu/plain/key', '')
  await addUser(q, 'olga', { menu: 'READWRITE' })
  await addUser(q, 'piet', { menu: 'READ', other: 'READ' })
  const links = (page: Page) =>
    page.getByRole('navigation', { name: 'Main' }).getByRole('link').allTextContents()
  const piet = await openPage(`${url}/ui`, { user: 'piet' })
  await piet.getByRole('link', { name: 'Keys', exact: true }).waitFor()
  expect(await links(piet)).toEqual(['Configuration', 'Changes', 'Keys'])
  const olga = await openPage(`${url}/ui`, { user: 'olga' })
  await olga.getByRole('link', { name: 'keys in subfolders' }).click()
  await olga.getByRole('link', { name: 'key', exact: true }).waitFor()
  expect(await links(olga)).toEqual(['Configuration', 'Changes'])
})

test('undoes a save, but never a later change', async () => {
  await publish('undo/', { properties })
  await q.put('undo/discount', '20')
  await q.put('undo/checkout', '"express"')
  const before = await valuesOf('undo/')
  const page = await openPage(`${url}/ui#/config/undo/`, { user: 'app' })
  const reset = () =>
    field(page, 'checkout').getByRole('button', { name: 'Reset to default' }).click()
  await input(page, 'discount').fill('30')
  await page.getByRole('switch', { name: 'Sale' }).click()
  await reset()
  await save(page)
  await q.put('undo/banner', '"unrelated"')
  await checkLooks(page, 'notification')
  await button(page, 'Undo this save').click()
  await page.locator('.toast', { hasText: /^Undid revision.*Settled\./ }).waitFor()
  expect(await valuesOf('undo/')).toEqual({ ...before, 'undo/banner': '"unrelated"' })

  const expectRefusal = async (later: () => Promise<unknown>, reason: string) => {
    await save(page)
    await later()
    const values = await valuesOf('undo/')
    await button(page, 'Undo this save').click()
    await page.getByText(`Nothing was undone, because ${reason}`).waitFor()
    expect(await valuesOf('undo/')).toEqual(values)
  }
  await input(page, 'discount').fill('40')
  await input(page, 'banner').fill('mine')
  await expectRefusal(() => q.put('undo/discount', '40'), 'a value has changed')
  await reset()
  await expectRefusal(async () => {
    await q.put('undo/checkout', '"classic"')
    await q.delete('undo/checkout')
  }, 'a value has changed')
})

test('the Keys page does not change a field that has a form', async () => {
  await q.put('guard/a/sale', 'false')
  await q.put('guard/plain', 'false')
  const page = await openPage(`${url}/ui#/keys/guard/`, { user: 'app' })
  await page.getByRole('switch', { name: 'guard/a/sale', disabled: false }).waitFor()
  // The page does not know this schema yet.
  await publish('guard/a/', { properties })
  const refusal = 'Nothing was changed, because guard/a/ has a form.'
  await page.getByRole('switch', { name: 'guard/a/sale' }).click()
  await waitForToast(page, refusal)
  await button(page, 'Folder actions').click()
  await page.getByRole('menuitem', { name: 'Delete folder' }).click()
  await page.getByLabel('Type the prefix').fill('guard/')
  await button(page, 'Delete all').click()
  await page.getByRole('dialog').getByText(refusal).waitFor()
  await page.reload()
  await page.getByRole('switch', { name: 'guard/plain', disabled: false }).waitFor()
  expect(await page.getByRole('switch').count()).toBe(1)
  expect(await button(page, 'Folder actions').count()).toBe(0)
  await button(page, 'New key').click()
  await page.getByPlaceholder('name').fill('a/discount')
  await page.getByLabel('Value as text').fill('5')
  await button(page, 'Create').click()
  await page.getByText(refusal).waitFor()
  await button(page, 'Cancel').click()
  await page.goto(`${url}/ui#/key/guard/a/sale`)
  await value(page, 'false').waitFor()
  await page.getByRole('link', { name: 'Edit it in its form' }).waitFor()
  expect(await page.getByRole('button', { name: /^Edit|Key actions/ }).count()).toBe(0)
  expect(await valuesOf('guard/')).toEqual({ 'guard/a/sale': 'false', 'guard/plain': 'false' })
})

/** Publishes the fields, and opens their form. */
async function openForm(prefix: string, fields: z.ZodRawShape): Promise<Page> {
  await publish(prefix, z.toJSONSchema(z.object(fields), { io: 'input' }))
  return openPage(`${url}/ui#/config/${prefix}`, { user: 'app' })
}

const control = (page: Page, label: string) =>
  page.getByLabel(label, { exact: true }).and(page.locator('input, select, textarea'))

test('asks for every value that it does not know', async () => {
  // Because of the transform, Zod does not export the default.
  const timeout = z.number().transform((seconds) => seconds * 1000)
  const page = await openForm('ask/', {
    upstream: z
      .object({ enabled: z.boolean(), retries: z.int(), timeout })
      .default({ enabled: true, retries: 3, timeout: 5000 }),
    payments: z.boolean(),
    ports: z.array(z.int()).readonly().optional(),
    regions: z.record(z.string(), z.boolean()).optional(),
  })
  await control(page, 'upstream, retries').fill('4')
  expect(await button(page, 'Review and save').isDisabled()).toBe(true)
  expect(await page.getByRole('switch').count()).toBe(0)
  await field(page, 'payments').getByText('Apps use their fallback.').waitFor()
  await control(page, 'upstream, enabled').selectOption('On')
  await control(page, 'upstream, timeout').pressSequentially('.5')
  await control(page, 'payments').selectOption('Off')
  await button(page, 'Add item to ports').click()
  await page.getByText('Fix ports before you save.').waitFor()
  await control(page, 'ports, item 1').fill('443')
  await control(page, 'New name in regions').fill('eu')
  await page.keyboard.press('Enter')
  await page.getByText('Fix regions before you save.').waitFor()
  await checkLooks(page, 'values that are not set')
  await control(page, 'regions, eu').selectOption('On')
  await save(page)
  expect(await valuesOf('ask/')).toEqual({
    'ask/upstream': '{"retries":4,"enabled":true,"timeout":0.5}',
    'ask/payments': 'false',
    'ask/ports': '[443]',
    'ask/regions': '{"eu":true}',
  })
})

test('clears optional values and sets nullable ones, but does not delete a required one', async () => {
  await q.put('clear/mail', '{"cap":5,"tls":true,"copy":"a","until":"May"}')
  await q.put('clear/seats', '1')
  const page = await openForm('clear/', {
    mail: z.object({
      cap: z.int().optional(),
      tls: z.boolean().optional(),
      copy: z.string().optional(),
      until: z.string().nullable(),
      proxy: z.object({ port: z.int() }).optional(),
    }),
    seats: z.int(),
    retries: z.int().default(3),
    tagline: z.string().nullable().default(null),
    theme: z.enum(['light', 'dark']).nullable().default('dark'),
  })
  await page.locator('.field').first().waitFor()
  expect(await control(page, 'tagline').count()).toBe(1)
  await control(page, 'mail, proxy, port').fill('1')
  for (const label of ['mail, cap', 'mail, copy', 'mail, proxy, port', 'seats', 'retries'])
    await control(page, label).fill('')
  await page.keyboard.type('7')
  await field(page, 'seats').getByText('Enter a value').waitFor()
  await control(page, 'seats').fill('2')
  await button(page, 'Clear mail, tls').click()
  await button(page, 'Set to none: mail, until').click()
  await control(page, 'tagline').fill('null')
  await control(page, 'theme').selectOption('None (null)')
  await save(page)
  expect(await valuesOf('clear/')).toEqual({
    'clear/mail': '{"until":null}',
    'clear/seats': '2',
    'clear/retries': '7',
    'clear/tagline': '"null"',
    'clear/theme': 'null',
  })
})

test('keeps a line on one line, and follows the formats and annotations of the schema', async () => {
  const page = await openForm('text/', {
    host: z.string().default('a.example'),
    footer: z.string().default('a\nb'),
    contact: z.email().optional(),
    id: z.string().default('x').meta({ readOnly: true }),
    token: z.string().optional().meta({ writeOnly: true }),
    level: z.union([z.literal(1).meta({ title: 'Low' }), z.literal(2).meta({ title: 'High' })]),
  })
  await control(page, 'host').fill('b.example')
  await page.keyboard.press('Enter')
  expect(await control(page, 'host').inputValue()).toBe('b.example')
  await control(page, 'footer').fill('a\nc')
  await control(page, 'level').selectOption('High')
  expect(await field(page, 'contact').locator('.field-notes').textContent()).toMatch(
    /^An email address/,
  )
  expect(await control(page, 'id').isDisabled()).toBe(true)
  expect(await control(page, 'token').getAttribute('type')).toBe('password')
  await save(page)
  expect(await valuesOf('text/')).toEqual({
    'text/host': '"b.example"',
    'text/footer': '"a\\nc"',
    'text/level': '2',
  })
})

test('runs a pattern only on what the user enters, and says what apps do with an invalid field', async () => {
  const hostile = `${'a'.repeat(60)}!`
  await q.put('blog/post', JSON.stringify({ slug: hostile, next: 'a' }))
  await q.put('blog/size', 'ten')
  const slug = z.string().regex(/^([a-z0-9]+-?)+$/)
  const page = await openForm('blog/', { post: z.object({ slug, next: slug }), size: z.int() })
  await field(page, 'size')
    .getByText('Apps use a recent valid value, or else their fallback.')
    .waitFor()
  await control(page, 'post, next').fill('B')
  await page.getByText('Fix post before you save.').waitFor()
  await control(page, 'post, next').fill('b')
  await save(page)
  expect(await q.get('blog/post').json()).toEqual({ slug: hostile, next: 'b' })
})

test('lists flags, and rejects a misspelled operator', async () => {
  const definition = defineConfig('flags/', { entries: flagSchema, fallback: {} })
  await q.put(
    `${SCHEMA_KEY_PREFIX}flags/`,
    (await exportSchema({ definition, file: import.meta.filename })).json,
  )
  const page = await openPage(`${url}/ui#/config/flags/`, { user: 'app' })
  await button(page, 'Add entry').click()
  await page.getByLabel('Name').fill('beta')
  await button(page, 'Add').click()
  await field(page, 'beta').getByText('Enter a value').waitFor()
  const flag =
    '{"state":"ENABLED","variants":{"on":true},"targeting":{"if":[true,{"fractional":[["on"]]}]}}'
  await input(page, 'beta').fill(flag.replace('fractional', 'fractionl'))
  await page.getByText('Targeting, if, item 2, fractionl:').waitFor()
  await input(page, 'beta').fill(flag)
  await save(page)
  expect(await valuesOf('flags/')).toEqual({ 'flags/beta': flag })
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
