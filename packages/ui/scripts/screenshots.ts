/**
 * Starts clusters with sample data and writes the screenshots in docs/. Given a directory, it also
 * writes every page there in the light and dark themes and at a phone's width.
 */
import { join, resolve } from 'node:path'
import { type Client, connect, op } from '@quorate/client'
import * as rpc from '@quorate/client/rpc'
import type { Page } from 'playwright-core'
import * as z from 'zod'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { launchBrowser } from '../../../test/harness/browser.ts'
import { root, start, temporaryDir, waitForUrl } from '../../../test/harness/processes.ts'
import { exportSchema } from '../../cli/src/config/export.ts'
import { shop } from '../../cli/template/app/quorate.config.ts'
import values from '../../cli/template/app/shop.json' with { type: 'json' }
import { createApp } from '../../cli/template/app/src/app.ts'
import { killMember } from '../test/integration/faults.ts'

const PASSWORD = 'the password of all users'
const CLUSTER = ['--regions', 'weur,enam,apac', '--replicas', 'oc', '--rtt', 'world:weur']
const DESKTOP = { width: 1280, height: 800 }
const VARIANTS = [
  ['light', 'light', DESKTOP],
  ['dark', 'dark', DESKTOP],
  ['phone', 'light', { width: 390, height: 844 }],
] as const

/** Each page's name, its path, and a text that appears once it has loaded. */
const COLLEAGUE_PAGES = [
  ['config', '/ui#/config/shop/', 'Free shipping from'],
  ['records', '/ui#/config/tenants/', 'globex'],
  ['keys', '/ui#/keys/', 'new-checkout'],
  ['changes', '/ui#/changes/', 'Raise the limit'],
  ['key', '/ui#/key/config/rate-limits', 'burst'],
] as const
const ROOT_PAGES = [
  ['overview', '/ui#/overview', 'Raise the limit'],
  ['leases', '/ui#/leases', 'Granted TTL'],
  ['cluster', '/ui#/cluster', 'Leader changes'],
  ['access', '/ui#/access', 'deploy-bot'],
  ['operations', '/ui#/operations', 'user grant role'],
] as const
const IN_DOCS: readonly string[] = ['config', 'keys', 'changes', 'shop', 'typo', 'region-down']

const SCHEMAS = {
  'shop/': z.object({
    sale: z
      .boolean()
      .default(false)
      .meta({ title: 'Sale', description: 'Shows the banner and applies the discount.' }),
    discount: z
      .int()
      .min(0)
      .max(90)
      .default(10)
      .meta({ title: 'Discount', description: 'Percent off every order.' }),
    banner: z
      .string()
      .max(80)
      .default('')
      .meta({ title: 'Banner', description: 'Appears at the top of every page.' }),
    checkout: z
      .enum(['classic', 'express', 'one-click'])
      .default('classic')
      .meta({ title: 'Checkout', description: 'The flow that customers get.' }),
    countries: z
      .array(z.string())
      .default([])
      .meta({ title: 'Countries', description: 'Where orders can be shipped.' }),
    freeShipping: z.number().min(0).default(50).meta({ title: 'Free shipping from' }),
  }),
  'tenants/': z.record(
    z.string(),
    z.object({
      plan: z.enum(['free', 'pro']).meta({ title: 'Plan' }),
      seats: z.int().min(1).meta({ title: 'Seats' }),
      beta: z.boolean().default(false).meta({ title: 'Beta features' }),
    }),
  ),
}

const limits = (perMinute: number) => JSON.stringify({ perMinute, burst: 50 }, null, 2)
const WRITES = [
  ['deploy-bot', 'config/api-origin', 'https://api.example.com', 'Release 2.14.0'],
  ['deploy-bot', 'config/rate-limits', limits(600), 'Release 2.14.0'],
  ['deploy-bot', 'tenants/acme', '{"plan":"pro","seats":40,"beta":true}', 'Add Acme'],
  ['deploy-bot', 'tenants/globex', '{"plan":"free","seats":3}', 'Add Globex'],
  ['deploy-bot', 'shop/countries', '["Germany","Japan"]', 'Launch in Japan'],
  ['maria', 'shop/discount', '20', 'Plan the summer sale'],
  ['kenji', 'shop/banner', '"Summer sale: ends Sunday"', 'Write the banner'],
  ['maria', 'shop/sale', 'true', 'Start the summer sale'],
  ['maria', 'flags/dark-mode', 'true', 'Launch dark mode'],
  ['maria', 'flags/new-checkout', 'false', 'Prepare the new checkout'],
  ['kenji', 'flags/maintenance', 'false', 'Add a maintenance switch'],
  ['maria', 'flags/new-checkout', 'true', 'Turn on the new checkout for everyone'],
  ['kenji', 'config/rate-limits', limits(1200), 'Raise the limit for the sale'],
] as const

const bytes = (text: string) => new TextEncoder().encode(text)

async function clientOf(url: string, name: string): Promise<Client> {
  const anonymous = connect({ url })
  const { token } = await anonymous.call(rpc.Authenticate, { name, password: PASSWORD })
  return connect({ url, token })
}

async function seed(url: string): Promise<void> {
  const q = await clientOf(url, 'root')
  await q.call(rpc.RoleAdd, { name: 'editor' })
  for (const folder of ['config', 'flags', 'shop', 'tenants']) {
    const range = { key: bytes(`${folder}/`), range_end: bytes(`${folder}0`) }
    const perm = { permType: 'READWRITE', ...range } as const
    await q.call(rpc.RoleGrantPermission, { name: 'editor', perm })
  }
  for (const name of ['maria', 'kenji', 'deploy-bot']) {
    await q.call(rpc.UserAdd, { name, password: PASSWORD })
    await q.call(rpc.UserGrantRole, { user: name, role: 'editor' })
  }
  for (const [prefix, schema] of Object.entries(SCHEMAS))
    await q.put(SCHEMA_KEY_PREFIX + prefix, JSON.stringify(z.toJSONSchema(schema, { io: 'input' })))
  await q.put('services/api/fra-1', '10.0.4.17:8080', { ttl: 900 })
  await q.put('services/api/iad-1', '10.1.2.40:8080', { ttl: 900 })
  await q.lock('locks/nightly-report', { ttl: 600 })
  for (const [user, key, value, message] of WRITES)
    await (await clientOf(url, user)).put(key, value, { message })
}

/** Takes a change from its review until it has settled. */
async function captureSave(page: Page, url: string): Promise<void> {
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  await page.goto(`${url}/ui#/config/shop/`)
  await button('Discard').click()
  await page.getByRole('textbox', { name: 'Discount' }).fill('25')
  await button('Review and save').click()
  await capture(page, 'review')
  await button('Apply now').click()
  await page.getByText('Settled.').waitFor()
  await capture(page, 'saved')
}

async function capture(page: Page, name: string): Promise<void> {
  const [, , directory] = process.argv
  // Lets the requests that follow the first render finish.
  await page.waitForTimeout(1500)
  if (IN_DOCS.includes(name)) await page.screenshot({ path: join(root, `docs/ui-${name}.png`) })
  if (directory === undefined) return
  const original = page.viewportSize() ?? DESKTOP
  for (const [variant, colorScheme, viewport] of VARIANTS) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize(viewport)
    const path = resolve(process.env.INIT_CWD ?? '', directory, `${name}-${variant}.png`)
    await page.screenshot({ path, fullPage: true })
  }
  await page.setViewportSize(original)
}

async function capturePages(
  page: Page,
  url: string,
  pages: typeof ROOT_PAGES | typeof COLLEAGUE_PAGES,
) {
  for (const [name, path, text] of pages) {
    await page.goto(url + path)
    await page.getByText(text).filter({ visible: true }).first().waitFor()
    await capture(page, name)
  }
}

async function logIn(url: string, user: string): Promise<Page> {
  const page = await browser.newPage({ viewport: DESKTOP })
  await page.goto(`${url}/ui`)
  await page.getByLabel('Username').fill(user)
  await page.getByLabel('Password').fill(PASSWORD)
  await capture(page, 'login')
  await page.getByRole('button', { name: 'Log in' }).click()
  await page.getByRole('textbox', { name: 'Discount' }).waitFor()
  return page
}

async function captureProduction(): Promise<void> {
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_ENVIRONMENT: 'production' }
  const { url } = await startCluster(CLUSTER, env)
  await fetch(`${url}/clusters/default`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` },
  })
  await seed(url)
  const admin = await logIn(url, 'root')
  await capturePages(admin, url, ROOT_PAGES)
  await admin.close()
  const page = await logIn(url, 'maria')
  await page.getByRole('textbox', { name: 'Discount' }).fill('25')
  await capturePages(page, url, COLLEAGUE_PAGES)
  await captureSave(page, url)
  await page.close()
}

/** Follows the tutorial with the app that `quorate create` writes. */
async function captureTutorial(): Promise<void> {
  const { url, dir } = await startCluster(['--separate'], {})
  const q = connect({ url })
  const { json } = await exportSchema({ definition: shop, file: import.meta.filename })
  await q.put(`${SCHEMA_KEY_PREFIX}shop/`, json)
  const put = (field: string, value: unknown) => op.put(`shop/${field}`, JSON.stringify(value))
  await q
    .txn()
    .then(...Object.entries(values).map(([field, value]) => put(field, value)))
    .commit()
  await q.put('shop/sale', 'true')
  const app = createApp(q, `${url}/ui`)

  const page = await browser.newPage({ viewport: { width: 640, height: 600 } })
  await page.setContent(await (await app.request('/')).text())
  await capture(page, 'shop')

  await page.setViewportSize({ width: 1000, height: 670 })
  await page.goto(`${url}/ui`)
  await page.getByRole('textbox', { name: 'discount' }).fill('25%')
  await capture(page, 'typo')
  await page.getByRole('button', { name: 'Discard' }).click()

  await page.setViewportSize({ width: 1000, height: 615 })
  await page.getByRole('link', { name: 'Overview' }).click()
  await killMember(join(dir, 'run'), 'm2')
  await page.getByText('is unreachable').waitFor()
  await capture(page, 'region-down')
}

async function startCluster(args: readonly string[], env: Record<string, string>) {
  const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const server = start(['--port', '0', '--data-dir', dir, ...args], { direct: true, env })
  return { url: await waitForUrl(server), dir }
}

const cleanUps: (() => Promise<void>)[] = []
const browser = await launchBrowser()
try {
  await captureProduction()
  await captureTutorial()
} finally {
  await browser.close()
  for (const cleanUp of cleanUps) await cleanUp()
}
// The lock's client would keep renewing its lease.
process.exit()
