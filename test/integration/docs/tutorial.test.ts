/** Runs the tutorial's commands as they appear on the page, as far as they go without an account. */
// @module-tag release
import { existsSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { saveLogin } from '../../../packages/cli/src/logins.ts'
import { launchBrowser } from '../../harness/browser.ts'
import { kill, launch, root, temporaryDir } from '../../harness/processes.ts'
import { lockedRegistry } from '../../harness/registry.ts'
import { copyOfRepository } from '../../harness/repository.ts'

const SLOW = { timeout: 180_000 }
const clone = copyOfRepository()
const dir = temporaryDir(afterAll)
const app = join(dir, 'my-app')
const registry = await lockedRegistry()
afterAll(registry.close)

const env: Record<string, string> = {
  ...registry.env,
  NO_COLOR: '1',
  PORT: '0',
  QUORATE_COMMAND_TIMEOUT: '60s',
  XDG_CONFIG_HOME: join(dir, 'config'),
  WRANGLER_REGISTRY_PATH: join(dir, 'registry'),
  WRANGLER_SEND_METRICS: 'false',
  CLOUDFLARE_CF_FETCH_ENABLED: 'false',
}

function shell(cwd: string, code: string) {
  return launch('bash', ['-ec', `cd '${cwd}'\n${code}`], env)
}

async function run(cwd: string, code: string): Promise<string> {
  const { exited, output } = shell(cwd, code)
  expect(await exited, `${code}\n${output()}`).toBe(0)
  return output()
}

/** Runs a script that ends with `npm run dev`, on free ports, until the test ends. */
async function serve(cwd: string, code: string) {
  const dev = 'npm run dev -- --ip 127.0.0.1 --port 0 --inspector-port 0'
  // Job control gives npm and its descendants a process group of their own.
  const script = `set -m\n${code.replace('npm run dev', `${dev} &`)}\ntrap 'kill -- -$!' TERM\nwait`
  const { child, output } = shell(cwd, script)
  onTestFinished(() => kill(child.pid, 'SIGTERM'))
  await expect.poll(output, SLOW).toMatch(/Ready on http\S+\s/)
  const find = (pattern: RegExp) => pattern.exec(output())?.[1] ?? ''
  return { url: find(/Ready on (http\S+)/), cluster: find(/v3 API on (http\S+)/) }
}

async function turnOnSale(page: Page, url: string): Promise<void> {
  await page.goto(url)
  await page.getByRole('switch', { name: /sale/i }).click()
  await page.getByRole('button', { name: 'Review and save' }).click()
  await page.getByRole('button', { name: 'Apply now' }).click()
}

test('the tutorial works from start to finish', { timeout: 900_000 }, async () => {
  const text = readFileSync(join(root, 'docs/getting-started/tutorial.md'), 'utf8')
  const blocks = [...text.matchAll(/^```sh\n(.*?)^```/gms)].map(([, code = '']) => code)
  expect(blocks.shift()).toMatch(/^git clone/)
  const next = () => blocks.shift() ?? 'false'

  // Keep npx from linking the temporary clone into the user's cache.
  const npx = 'npx() { shift; node packages/cli/bin/quorate.js "$@"; }\n'
  await run(clone, npx + next().replace('../my-app', join(dir, 'first', 'my-app')))
  expect(registry.requested).toContain('hono')
  expect(registry.requested.filter((name) => name.includes('quorate'))).toEqual([])
  // The app does not depend on where it was created.
  renameSync(join(dir, 'first', 'my-app'), app)

  const { url, cluster } = await serve(join(dir, 'first'), next())
  env.QUORATE_ENDPOINTS = cluster
  const browser = await launchBrowser()
  onTestFinished(() => browser.close())
  const shop = await browser.newPage()
  const expectShop = (words: string) => shop.getByText(words).waitFor(SLOW)
  await expect.poll(async () => (await fetch(url)).status, SLOW).toBe(200)
  await shop.goto(url.replace('127.0.0.1', 'localhost'))
  await expectShop('Regular prices')
  await expectShop('Open for orders')
  // The dashboard would reject a link from another hostname.
  expect(await shop.getByRole('link').getAttribute('href')).toMatch(/^http:\/\/localhost:/)

  const dashboard = await browser.newPage()
  dashboard.setDefaultTimeout(SLOW.timeout)
  await turnOnSale(dashboard, `${cluster}/ui`)
  await expectShop('Sale: 20% off everything')

  const typo = shell(app, next())
  expect(await typo.exited).toBe(1)
  expect(typo.output()).toContain(/^```text\n(.*?)^```/ms.exec(text)?.[1])
  expect(await run(app, next())).toContain('discount = 20\n')

  await run(app, next())
  await expectShop('Summer sale: 90% off everything')
  // In a full outage, a new isolate serves the fallback, although shop.json has the checkout on.
  await run(app, next())
  await expectShop('Orders are paused')
  const outage = await fetch(url)
  expect(outage.status).toBe(200)
  expect(await outage.text()).toMatch(/Regular prices.*Orders are paused/s)
  await run(app, next())
  await expectShop('Open for orders')
  expect(await run(app, next())).toContain('Bigger sale')
  await expectShop('Sale: 20% off everything')

  expect(await run(app, next())).toContain('2 passed')
  const dryRun = next().replace('quorate deploy', '$& --dry-run')
  expect(await run(app, dryRun)).toContain('QUORATE_REGIONS=weur,enam,apac')
  // A new local cluster stands in for production. It has no password to log in with.
  const production = `${cluster}/clusters/production`
  expect((await fetch(production, { method: 'POST' })).ok).toBe(true)
  vi.stubEnv('XDG_CONFIG_HOME', env.XDG_CONFIG_HOME)
  saveLogin({ env: 'production', folder: realpathSync(app), app: basename(app), url: production })
  vi.unstubAllEnvs()
  const release = next().trim()
  expect(await run(app, `${release} -- --dry-run`)).toMatch(/a dry run.*quorate#QuorateBinding/s)
  // Only the upload is left out.
  const { scripts } = JSON.parse(readFileSync(join(app, 'package.json'), 'utf8'))
  const withoutUpload = `QUORATE_ENDPOINTS= npx ${scripts.deploy.replace('wrangler deploy', 'true')}`
  expect(await run(app, withoutUpload)).toContain('shop/ is now published')
  const read = 'npx quorate get shop/checkout --print-value-only --env production'
  expect(await run(app, read)).toBe('true\n')
  expect(await run(app, next())).toContain(`Target: production (${production})`)
  expect(await run(app, read)).toBe('false\n')
  expect(blocks).toEqual([])
})

// The remaining tests use the CLI that the tutorial installed from a tarball.

test('an installed CLI creates an app from its own template and packages', {
  timeout: 600_000,
}, async () => {
  delete env.QUORATE_ENDPOINTS
  await run(app, 'npx quorate create ../second')
  expect(registry.requested.filter((name) => name.includes('quorate'))).toEqual([])
  const second = join(dir, 'second')
  expect(existsSync(join(second, '.gitignore'))).toBe(true)
  await run(second, 'npx tsc')
})

test('a failed installation leaves nothing behind', async () => {
  const { exited, output } = shell(
    app,
    'npm_config_registry=http://127.0.0.1:1 npm_config_offline=true npx quorate create ../failed',
  )
  expect(await exited).toBe(1)
  expect(output()).toContain('npm install failed')
  expect(existsSync(join(dir, 'failed'))).toBe(false)
})

test('a published CLI depends on versions instead of tarballs', async () => {
  writeFileSync(join(app, 'node_modules/quorate/packages/cli/dist/published'), '')
  await run(app, 'npx quorate create ../published --no-install')
  const { dependencies } = JSON.parse(readFileSync(join(dir, 'published/package.json'), 'utf8'))
  expect(dependencies.quorate).toMatch(/^\d/)
  expect(existsSync(join(dir, 'published/vendor'))).toBe(false)
})
