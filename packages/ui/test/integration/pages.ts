/** Helpers that open the dashboard in a browser and locate its elements. */
import axe, { type AxeResults } from 'axe-core'
import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, vi } from 'vitest'
import { launchBrowser } from '../../../../test/harness/browser.ts'

/** How long to wait for an element. Only a failing test waits this long. */
const TIMEOUT_MS = 90_000

/** Records the text of every toast, because a toast can be gone before a test looks for it. */
const RECORD_TOASTS = `
  window.toastTexts = new Set()
  new MutationObserver(() => {
    for (const toast of document.querySelectorAll('.toast')) toastTexts.add(toast.textContent)
  }).observe(document, { subtree: true, childList: true, characterData: true })`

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
}

/** Opens a page. The test fails if the page throws, violates its CSP, or contacts another host. */
export async function openPage(url: string, { clock, prepare }: PageOptions = {}): Promise<Page> {
  // A clock applies to a whole context.
  const page = await (clock ? browser : shared).newPage()
  page.setDefaultTimeout(TIMEOUT_MS)
  await page.addInitScript(RECORD_TOASTS)
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => {
    if (/Content.Security.Policy|TrustedHTML/i.test(message.text())) problems.push(message.text())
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
  await prepare?.(page)
  await page.goto(url)
  return page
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
export const key = (page: Page, name: string) =>
  page.getByRole('table').getByRole('link', { name, exact: true }).first()
export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
/**
 * Locates the saved value. A plain `pre` would also match the conflict diff, which shows the text
 * before it is saved.
 */
export const value = (page: Page, hasText: string) => page.locator('pre.value', { hasText })
