/** Helpers that open the dashboard in a browser and locate its elements. */
import axe, { type AxeResults } from 'axe-core'
import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, vi } from 'vitest'
import type { Reason } from '../../../../src/errors/index.ts'
import { launchBrowser } from '../../../../test/harness/browser.ts'
import { connect } from '../../../client/src/index.ts'
import { Authenticate } from '../../../client/src/rpc.ts'
import { quorate } from '../../../grpc/src/generated/session.js'
import { isProtected, passwordOf } from './deployment.ts'

/** How long to wait for an element. Only a failing test waits this long. */
const TIMEOUT_MS = 90_000

/** Records the text of every toast, because a toast can be gone before a test looks for it. */
const RECORD_TOASTS = `
  window.toastTexts = new Set()
  new MutationObserver(() => {
    for (const toast of document.querySelectorAll('.toast')) toastTexts.add(toast.textContent)
  }).observe(document, { subtree: true, childList: true, characterData: true })`

/** A busy machine causes these errors. The page retries, and the test still checks the result. */
const TRANSIENT_ERRORS = ['canceled', 'timeout', 'deadlineExceeded', 'catchingUp', 'leaderChanged']

let browser: Browser
let shared: BrowserContext

/** Runs one browser for the tests of a file. */
export function useBrowser(): void {
  vi.setConfig({ testTimeout: 300_000 })
  beforeAll(async () => {
    browser = await launchBrowser()
    shared = await browser.newContext()
  })
  afterAll(() => browser?.close())
}

export interface PageOptions {
  /** Gives the page a clock for `fastForwardUntil`. */
  readonly clock?: boolean
  /** Runs before the page loads, for example to intercept its requests. */
  readonly prepare?: (page: Page) => Promise<unknown>
  /** The user who is logged in, or null for none. Defaults to root if there is a root password. */
  readonly user?: string | null
  /** The reasons of the error responses that the test expects (docs/reference/errors.md). */
  readonly errors?: readonly Reason[]
}

/**
 * Opens a page. The test fails if the page throws, logs an error, contacts another host, or
 * receives an error response that the test neither expects nor made up.
 */
export async function openPage(url: string, options: PageOptions = {}): Promise<Page> {
  const { clock, prepare, user = isProtected(url) ? 'root' : null, errors = [] } = options
  // A clock applies to a whole context.
  const page = await (clock ? browser : shared).newPage()
  page.setDefaultTimeout(TIMEOUT_MS)
  await page.addInitScript(RECORD_TOASTS)
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => {
    // The browser also logs each failed request, but without the reason.
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
      problems.push(message.text())
  })
  onErrorResponse(page, (reason, details) => {
    if (![...TRANSIENT_ERRORS, ...errors].includes(reason)) problems.push(`${reason}: ${details}`)
  })
  const { host } = new URL(url)
  page.on('request', (request) => {
    const target = new URL(request.url())
    if (target.protocol !== 'data:' && target.host !== host) problems.push(request.url())
  })
  onTestFinished(async () => {
    await page.close()
    expect(problems).toEqual([])
  })
  if (clock) await page.clock.install()
  if (user !== null) await storeLogin(page, url, user)
  await prepare?.(page)
  await page.goto(url)
  return page
}

/** Reports the server's error responses, both over HTTP and within a session. */
function onErrorResponse(page: Page, report: (reason: string, details: string) => void): void {
  page.on('response', (response) => {
    const headers = response.headers()
    // A response without a trace ID comes from the test's own route.
    if (response.status() >= 400 && 'quorate-trace-id' in headers)
      report(headers['quorate-reason'] ?? '', `${response.status()} ${response.url()}`)
  })
  page.on('websocket', (socket) => {
    if (!socket.url().includes('/v3/session')) return
    socket.on('framereceived', ({ payload }) => {
      if (typeof payload === 'string') return
      for (const { code, reason, text } of quorate.session.ServerMessage.decode(payload).responses)
        if (code) report(reason ?? '', `${text} in a session`)
    })
  })
}

/** Gives the page the state that the login form leaves behind, which is faster than the form. */
async function storeLogin(page: Page, url: string, user: string): Promise<void> {
  const cluster = url.replace(/\/ui(?:#.*)?$/, '')
  const client = connect({ url: cluster })
  const { token } = await client.call(Authenticate, { name: user, password: passwordOf(user) })
  const item = JSON.stringify([`quorate ${cluster}`, JSON.stringify({ user, token })])
  // The window's name survives a reload, so the script does not undo a logout.
  await page.addInitScript(`if (name === '') sessionStorage.setItem(...${item}); name = 'used'`)
}

/** Fills in the login form. A page that shows it has received the error `userEmpty`. */
export async function logIn(page: Page, user: string, password = passwordOf(user)): Promise<void> {
  await page.getByLabel('Username', { exact: true }).fill(user)
  await page.getByLabel('Password', { exact: true }).fill(password)
  await button(page, 'Log in').click()
}

/**
 * Advances the page's clock in steps of `ms` until an element reaches `state`. A step can time out
 * a call that is in flight, so the real time between steps doubles.
 */
export async function fastForwardUntil(
  element: Locator,
  ms: number,
  state: 'visible' | 'detached' = 'visible',
): Promise<void> {
  for (let timeout = 250; timeout < 30_000; timeout *= 2) {
    const isReached = await element.waitFor({ state, timeout }).then(
      () => true,
      () => false,
    )
    if (isReached) return
    // Without input, the page would pause its updates.
    await element.page().keyboard.press('Shift')
    await element.page().clock.fastForward(ms)
  }
  await element.waitFor({ state })
}

/** Returns all the text that the page's toasts have shown so far. */
export const toastTexts = (page: Page) => page.evaluate<string>('[...toastTexts].join()')

export async function waitForToast(page: Page, text: string): Promise<void> {
  await expect.poll(() => toastTexts(page), { timeout: TIMEOUT_MS }).toContain(text)
}

/** Returns the accessibility violations that axe finds on the page. */
export async function axeViolations(page: Page): Promise<string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source)
  const { violations } = (await page.evaluate('axe.run()')) as AxeResults
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)
}

/** Lists the elements that extend past the window's right edge, or that scroll sideways. */
const OVERFLOWING = `[...document.querySelectorAll('html, .card, .wide, .pin, button, h1')]
  .filter((element) => element.checkVisibility() && !element.matches('.skip'))
  .filter((element) => element.getBoundingClientRect().right > innerWidth + 1 ||
    (element.matches('html, .wide:has(.records)') && element.scrollWidth > element.clientWidth + 1))
  .map((element) => element.outerHTML.slice(0, 100))`

/** Checks that a page passes axe in both themes, and fits on a phone. */
export async function checkLooks(page: Page, name: string): Promise<void> {
  const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor')
  const light = await background()
  expect(await axeViolations(page), name).toEqual([])
  await page.emulateMedia({ colorScheme: 'dark' })
  await page.setViewportSize({ width: 390, height: 800 })
  expect(await background()).not.toBe(light)
  expect(await axeViolations(page), name).toEqual([])
  await expect.poll(() => page.evaluate(OVERFLOWING), { message: name }).toEqual([])
  await page.emulateMedia({ colorScheme: 'light' })
  await page.setViewportSize({ width: 1280, height: 720 })
}

export const key = (page: Page, name: string) =>
  page.getByRole('table').getByRole('link', { name, exact: true }).first()
export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
/**
 * Locates the saved value. A plain `pre` would also match the conflict diff, which shows the text
 * before it is saved.
 */
export const value = (page: Page, hasText: string) => page.locator('pre.value', { hasText })
