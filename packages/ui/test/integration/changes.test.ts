/** The timeline, rollback and settle progress in a browser. */
// @module-tag release
import type { Page, Route } from 'playwright-core'
import { expect, test, vi } from 'vitest'
import { connect, op } from '../../../client/src/index.ts'
import * as rpc from '../../../client/src/rpc.ts'
import { addUser, deploy, passwordOf } from './deployment.ts'
import { axeViolations, button, openPage, toastTexts, useBrowser, waitForToast } from './pages.ts'

const { url, q } = await deploy()

useBrowser()

async function undo(page: Page, revision: bigint): Promise<void> {
  await button(page, `Actions for revision ${revision}`).click()
  await page.getByRole('menuitem', { name: 'Undo' }).click()
}

async function waitUntilSettled(page: Page): Promise<void> {
  await expect
    .poll(() => toastTexts(page), { timeout: 90_000 })
    .toContain('Settled. Older values have expired in every region.')
}

/** Opens a page that uses HTTP, and passes the calls to one RPC to `handler`. */
function openIntercepted(hash: string, path: string, handler: (route: Route) => unknown) {
  const prepare = async (page: Page) => {
    await page.routeWebSocket(/session/, (socket) => socket.close())
    await page.route(`**/v3/**${path}`, handler)
  }
  return openPage(`${url}/ui#/${hash}`, { prepare })
}

test('lists changes live, with diffs, and shows hostile text as text', async () => {
  const html = '<img src=x onerror=alert(1)>'
  await q.put('live/limits', '{"rate":100,"id":12345678901234567890}')
  await q.put(`live/${html}\u202e${'k'.repeat(5000)}`, html, { message: html })
  await q.put('live/binary', Uint8Array.of(0, 255))
  await q.put('live/large', 'x'.repeat(200_000))
  const page = await openPage(`${url}/ui#/changes/live/`)
  await page.getByText('Too large to show: 200,000 bytes.').waitFor()
  await page.getByText('+ 00 ff').waitFor()
  await page.locator('.subject', { hasText: html }).waitFor()
  await q.put('live/limits', '{"rate":250,"id":12345678901234567890}')
  await page.locator('ins mark', { hasText: /^250$/ }).waitFor()
  await page.locator('ins', { hasText: '"id": 12345678901234567890' }).waitFor()
  expect(await page.locator('.timeline img').count()).toBe(0)
  expect(await axeViolations(page)).toEqual([])
})

test('a rollback undoes only what its preview showed, and then settles', async () => {
  const { revision } = await q.put('undo/a', 'old')
  await q.put('undo/a', 'new')
  const page = await openPage(`${url}/ui#/changes/undo/`, { errors: ['rollbackConflict'] })
  await button(page, `Actions for revision ${revision}`).click()
  await page.getByRole('menuitem', { name: 'Restore undo/ to this revision' }).click()
  await page.getByText('Preview: 1 to update', { exact: true }).waitFor()
  await q.put('undo/b', 'unseen')
  await button(page, 'Restore').click()
  await page.getByText('Nothing was restored').waitFor()
  await page.getByText('Preview: 1 to update, 1 to delete').waitFor()
  expect(await q.get('undo/b').text()).toBe('unseen')
  await button(page, 'Restore').click()
  await waitUntilSettled(page)
  expect((await q.getAll({ prefix: 'undo/' })).map((entry) => entry.text())).toEqual(['old'])
})

test('a rollback skips a leased key, and reports it in the preview and the result', async () => {
  const { ID: lease } = await q.call(rpc.LeaseGrant, { TTL: 3600n })
  const { revision } = await q
    .txn()
    .then(op.put('leased/a', 'new'), op.put('leased/lock', 'held', { lease }))
    .commit()
  const page = await openPage(`${url}/ui#/changes/leased/`)
  await undo(page, revision)
  await page.getByRole('dialog').getByText('This skips 1 key with a lease: leased/lock').waitFor()
  await button(page, 'Undo').click()
  await waitForToast(page, 'Skipped 1 key with a lease.')
  expect((await q.getAll({ prefix: 'leased/' })).map(({ key }) => key)).toEqual(['leased/lock'])
})

test('undoes a revision in its folder only, and warns about later changes', async () => {
  await q.put('shop/eu/a', '1')
  const { revision } = await q
    .txn()
    .then(op.put('shop/eu/a', '2'), op.put('shop/eu/b', '2'))
    .commit()
  await q.put('shop/eu/c', 'later')
  await q.put('shop/us/a', 'unrelated')
  const page = await openPage(`${url}/ui#/revision/${revision}`)
  await button(page, 'Undo…').click()
  await page.getByText(`shop/eu/ to the state just before revision ${revision}`).waitFor()
  await page
    .getByText(`later changes to all of these keys, up to revision ${revision + 1n}`)
    .waitFor()
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Undo').click()
  await waitForToast(page, `Undid revision ${revision}`)
  const values = (await q.getAll({ prefix: 'shop/' })).map((entry) => entry.text())
  expect(values).toEqual(['1', 'unrelated'])
})

test('offers to undo only single keys if a revision has no common folder', async () => {
  const { revision } = await q.txn().then(op.put('left', '1'), op.put('right', '1')).commit()
  const page = await openPage(`${url}/ui#/revision/${revision}`)
  await button(page, 'Undo the change to left').waitFor()
  expect(await page.getByRole('button', { name: /Undo…|Actions for/ }).count()).toBe(0)
})

test('filters by prefix, appends older changes, and then announces new ones', async () => {
  await Promise.all(Array.from({ length: 27 }, (_, i) => q.put(`many/${i}`, 'x')))
  await q.put('other', 'x')
  const page = await openPage(`${url}/ui#/changes/`)
  const other = page.getByRole('link', { name: 'other', exact: true })
  await other.waitFor()
  await page.getByLabel('Filter by key prefix').fill('many/')
  await other.waitFor({ state: 'detached' })
  await button(page, 'Show older changes').click()
  await page.getByRole('article').nth(26).waitFor()
  await q.put('many/new', 'x')
  await button(page, 'Show the latest changes').click()
  await page.getByRole('link', { name: 'many/new' }).waitFor()
  expect(await page.getByRole('article').count()).toBe(25)
})

test('hides keys with a lease unless asked, and filters by author', async () => {
  const app = connect({ url, username: 'app', password: passwordOf('app') })
  await app.put('noisy/a', '1', { message: 'By the app' })
  await q.put('noisy/b', '1', { message: 'By root' })
  const { ID: lease } = await q.call(rpc.LeaseGrant, { TTL: 3600n })
  await Promise.all(Array.from({ length: 30 }, (_, i) => q.put(`noisy/lock${i}`, '', { lease })))
  const page = await openPage(`${url}/ui#/changes/noisy/`)
  const subjects = () =>
    expect.poll(() => page.locator('.subject').allTextContents(), { timeout: 90_000 })
  await subjects().toEqual(['By root', 'By the app'])
  await q.call(rpc.LeaseRevoke, { ID: lease })
  await q.delete('noisy/b')
  await subjects().toEqual(['Deleted 1 key', 'By root', 'By the app'])
  await page.getByLabel('Show keys with a lease').check()
  await subjects().toContain('Lease revoked')
  await page.getByLabel('Filter by author').fill('APP')
  await subjects().toEqual(['By the app'])
})

test('names the member that a change waits for, and settles without it', async () => {
  const { revision } = await q.put('down/a', '1')
  const members = [
    { ID: '1', name: 'm1', region: 'weur', reached: true },
    { ID: '2', name: 'm2', region: 'apac' },
  ]
  const calls: Route[] = []
  const page = await openIntercepted('changes/down/', 'settle', (route) => calls.push(route))
  const nextCall = () => vi.waitUntil(() => calls.shift(), { timeout: 60_000 })
  await undo(page, revision)
  await button(page, 'Undo').click()
  await (await nextCall()).fulfill({ status: 403, json: { code: 7, message: 'denied' } })
  await page.getByText('The change is committed, but not settled.').waitFor()
  await button(page, 'Check again').click()
  await (await nextCall()).fulfill({ json: { header: {}, members, wait_ms: 300_000 } })
  await page.getByText('Waiting for m2. Older data expires there within 300 s').waitFor()
  expect(await axeViolations(page)).toEqual([])
  await (await nextCall()).fulfill({ json: { header: {}, members, wait_ms: 0 } })
  await page.getByText('Settled without m2.').waitFor()
  expect(await toastTexts(page)).toContain('m2: not reached')
})

test('does not report a change as settled when only an earlier one has settled', async () => {
  const [a, b] = [await q.put('rapid/a', '1'), await q.put('rapid/b', '1')]
  const calls: Route[] = []
  const page = await openIntercepted('changes/rapid/', 'settle', (route) => calls.push(route))
  const callFor = (revision: bigint) =>
    vi.waitUntil(
      () => calls.findLast((call) => call.request().postDataJSON().revision === `${revision}`),
      { timeout: 60_000 },
    )
  await undo(page, a.revision)
  await button(page, 'Undo').click()
  const earlier = await callFor(b.revision + 1n)
  // The rows move when the timeline adds the rollback.
  await button(page, `Actions for revision ${b.revision + 1n}`).waitFor()
  await undo(page, b.revision)
  await button(page, 'Undo').click()
  const later = await callFor(b.revision + 2n)
  const json = { header: {}, members: [{ ID: '1', name: 'm1', reached: true }], complete: true }
  await earlier.fulfill({ json })
  await later.fulfill({ json: { ...json, wait_ms: 300_000 } })
  await page.getByText('Cached copies expire within 300 s').waitFor()
  expect(await toastTexts(page)).not.toContain('Settled.')
})

test('explains compacted and future revisions', async () => {
  const first = await q.put('old/a', '1')
  await q.put('old/a', '2')
  const { revision } = await q.put('old/b', '1')
  await q.call(rpc.Compact, { revision })
  const page = await openPage(`${url}/ui#/changes/old/`)
  await page.getByText(`The history up to revision ${revision} was compacted.`).waitFor()
  await page.getByText('The previous value was compacted.').waitFor()
  await button(page, `Actions for revision ${revision}`).click()
  await page.getByRole('menuitem', { name: 'Restore old/ to this revision' }).waitFor()
  expect(await page.getByRole('menuitem').count()).toBe(1)
  await page.goto(`${url}/ui#/revision/${first.revision}`)
  await page.getByText('This revision was compacted', { exact: true }).waitFor()
  await page.goto(`${url}/ui#/revision/999999`)
  await page.getByText('This revision does not exist yet').waitFor()
})

test('shows a user only the readable changes, and only the permitted rollbacks', async () => {
  const user = `<b>root</b>\u202e${'x'.repeat(100)}`
  await addUser(q, user, { mine: 'READWRITE', shared: 'READ' })
  const mine = await q.put('mine/a', '1')
  const mixed = await q.txn().then(op.put('shared/a', '1'), op.put('secret/a', '1')).commit()
  const secret = await q.put('secret/b', '1')
  const page = await openPage(`${url}/ui#/changes/`, { user })
  await page.getByRole('link', { name: 'shared/a' }).waitFor()
  expect(await page.getByText('secret/').count()).toBe(0)
  expect(await button(page, `Actions for revision ${mixed.revision}`).count()).toBe(0)
  await undo(page, mine.revision)
  await button(page, 'Undo').click()
  await waitUntilSettled(page)
  await page.getByRole('article').getByText('<b>root</b>\\u{202e}xxx').waitFor()
  await page.goto(`${url}/ui#/revision/${secret.revision}`)
  await page.getByText('You do not have permission to see this revision').waitFor()
  await page.goto(`${url}/ui#/changes/secret/`)
  await page.getByText('You do not have permission to see these changes').waitFor()
})
