/** The key table with slow reads, large values and restricted users, and the form for new keys. */
// @module-tag release
import type { Page, Request } from 'playwright-core'
import { expect, test } from 'vitest'
import * as rpc from '../../../client/src/rpc.ts'
import { addUser, deploy } from './deployment.ts'
import { axeViolations, button, key, logIn, openPage, useBrowser, value } from './pages.ts'

const { url, q } = await deploy()

useBrowser()

test('marks keys as stale until a linearizable read succeeds', async () => {
  await q.put('stale/flag', 'true')
  const quorum = Promise.withResolvers<void>()
  const prepare = async (page: Page) => {
    // Without a session, each read is an HTTP request that the test can inspect.
    await page.routeWebSocket(/session/, (socket) => socket.close())
    await page.route('**/v3/kv/range', async (route) => {
      if (!route.request().postDataJSON().serializable) await quorum.promise
      await route.continue()
    })
  }
  const page = await openPage(`${url}/ui#/keys/stale/`, { prepare })
  await page.getByText('These keys may be out of date.').waitFor()
  await page.getByRole('switch', { checked: true, disabled: true }).waitFor()
  await key(page, 'flag').click()
  await page.getByText('This value may be out of date.').waitFor()
  await value(page, 'true').waitFor()
  await page.goBack()
  await page.getByText('These keys may be out of date.').waitFor()
  await q.put('stale/flag', 'false')
  quorum.resolve()
  await page.getByRole('switch', { checked: false, disabled: false }).waitFor()
  expect(await page.getByText('may be out of date').count()).toBe(0)
})

test('ignores a late response for a folder that the user has left', async () => {
  await q.put('left/old', 'x')
  await q.put('right/first', 'x')
  const release = Promise.withResolvers<void>()
  const reads: Request[] = []
  const prepare = async (page: Page) => {
    await page.routeWebSocket(/session/, (socket) => socket.close())
    await page.route('**/v3/kv/range', async (route) => {
      if (atob(route.request().postDataJSON().key).startsWith('left/')) {
        reads.push(route.request())
        await release.promise
      }
      await route.continue()
    })
  }
  const page = await openPage(`${url}/ui#/keys/left/`, { prepare })
  await expect.poll(() => reads.length, { timeout: 60_000 }).toBeGreaterThan(0)
  await page.goto(`${url}/ui#/keys/right/`)
  await key(page, 'first').waitFor()
  release.resolve()
  await Promise.all(reads.map(async (read) => (await read.response())?.finished()))
  await q.put('right/second', 'x')
  await key(page, 'second').waitFor()
  expect(await page.getByRole('rowheader').allTextContents()).toEqual(['first', 'second'])
  // Only the count was requested. The page did not go on to list the folder.
  for (const read of reads) expect(Number(read.postDataJSON().limit)).toBe(1)
})

test('pauses previews of large values, and deletes a folder', async () => {
  for (const name of 'abc') await q.put(`large/${name}`, name.repeat(1024 * 1024))
  await q.put('large0', 'kept')
  const page = await openPage(`${url}/ui#/keys/large/`)
  await page.getByRole('row', { name: /^c not loaded/ }).waitFor()
  await button(page, 'Load more values').click()
  await page.getByRole('row', { name: /^c c+… Text 1.0 MiB/ }).waitFor()
  await page.setViewportSize({ width: 390, height: 600 })
  const width = "document.querySelector('table').scrollWidth"
  expect(await page.evaluate(width)).toBeLessThan(390)
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Folder actions').click()
  await page.getByRole('menuitem', { name: 'Delete folder' }).click()
  await page.getByRole('heading', { name: 'Delete 3 keys?' }).waitFor()
  expect(await button(page, 'Delete all').isDisabled()).toBe(true)
  await page.getByLabel('Type the prefix').fill('large/')
  await button(page, 'Delete all').click()
  await page.getByText('This folder is empty').waitFor()
  expect((await q.getAll({ prefix: 'large' })).map((entry) => entry.text())).toEqual(['kept'])
})

test('keeps the draft of a new key, validates YAML, and detects an existing key', async () => {
  await q.put('new/taken', 'theirs')
  const page = await openPage(`${url}/ui#/keys/new/?new`)
  await page.getByPlaceholder('name').fill('taken')
  await button(page, 'YAML').click()
  await page.getByLabel('Value as yaml').fill('a: [')
  await page.getByRole('link', { name: 'new/' }).click()
  await button(page, 'New key').click()
  await page.locator('.cm-lintPoint-error, .cm-lintRange-error').waitFor({ state: 'attached' })
  await button(page, 'Create').click()
  await page.getByText('Invalid YAML').waitFor()
  expect(await axeViolations(page)).toEqual([])
  await page.getByLabel('Value as yaml').press('End')
  await page.keyboard.insertText('1.10] # kept')
  await button(page, 'Create').click()
  await page.getByText('Not saved: this key already exists.').waitFor()
  await button(page, 'Back to editing').click()
  await page.getByPlaceholder('name').fill('free')
  await button(page, 'Create').click()
  await value(page, 'a: [1.10] # kept').waitFor()
  expect(await q.get('new/free').text()).toBe('a: [1.10] # kept')
  expect(await q.get('new/taken').text()).toBe('theirs')
})

test('offers only permitted actions, and keeps a draft when the login expires', async () => {
  for (const name of ['a/flag', 'b/hidden', 'c/flag']) await q.put(name, 'true')
  await addUser(q, 'ann', { a: 'READ', c: 'READWRITE' })
  const page = await openPage(`${url}/ui#/keys/`, { user: 'ann', errors: ['invalidAuthToken'] })
  await page.getByRole('switch', { name: 'a/flag', disabled: true }).waitFor()
  await page.getByRole('switch', { name: 'c/flag', disabled: false }).click()
  await page.getByRole('row', { name: /^c\/ ?flag .* ann$/ }).waitFor()
  await page.getByText('2 keys in this folder').waitFor()
  await key(page, 'a/').click()
  await page.getByText('1 key in this folder').waitFor()
  expect(await page.getByRole('button', { name: /New key|Folder actions/ }).count()).toBe(0)
  await key(page, 'flag').click()
  await value(page, 'true').waitFor()
  expect(await page.getByRole('button', { name: /Edit|Key actions/ }).count()).toBe(0)
  await page.goto(`${url}/ui#/keys/b/`)
  await page.getByText('You do not have permission to read any keys in this folder.').waitFor()
  await page.goto(`${url}/ui#/key/c/flag`)
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').fill('draft')
  // A new password revokes the user's tokens, which ends the page's session.
  await q.call(rpc.UserChangePassword, { name: 'ann', password: 'new' })
  await page.goto(`${url}/ui#/keys/c/`)
  await logIn(page, 'ann', 'new')
  await key(page, 'flag').click()
  await button(page, 'Save').click()
  await value(page, 'draft').waitFor()
})
