/** The timeline, rollback and settle progress in a browser. */
import { afterAll, expect, test } from 'vitest'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { connect } from '../../../client/src/index.ts'
import { axeViolations, button, openPage, useBrowser } from './pages.ts'

const { url } = await sharedCluster()
const q = connect({ url, session: false })

useBrowser()
afterAll(() => q.close())

test('lists changes live, with diffs, and shows hostile text as text', async () => {
  const html = '<img src=x onerror=alert(1)>'
  await q.put('live/limits', '{"rate":100,"id":12345678901234567890}')
  await q.put(`live/${html}\u202e${'k'.repeat(5000)}`, html, { message: html })
  await q.put('live/binary', Uint8Array.of(0, 255))
  await q.put('live/large', 'x'.repeat(200_000))
  const page = await openPage(`${url}/ui#/changes/live/`)
  await page.getByText('Too large to compare: 200,000 bytes.').waitFor()
  await page.getByText('+ 00 ff').waitFor()
  await page.getByText(html, { exact: true }).waitFor()
  await q.put('live/limits', '{"rate":250,"id":12345678901234567890}')
  await page.locator('ins mark', { hasText: /^250$/ }).waitFor()
  await page.locator('ins', { hasText: '"id": 12345678901234567890' }).waitFor()
  expect(await page.locator('.timeline img').count()).toBe(0)
  expect(await axeViolations(page)).toEqual([])
})

test('a rollback undoes only what its preview showed, and then settles', async () => {
  const { revision } = await q.put('undo/a', 'old')
  await q.put('undo/a', 'new')
  const page = await openPage(`${url}/ui#/changes/undo/`)
  await button(page, `Actions for revision ${revision}`).click()
  await page
    .getByRole('menuitem', { name: 'Restore all keys under undo/ to this revision' })
    .click()
  await page.getByText('0 to create, 1 to update, 0 to delete.').waitFor()
  await q.put('undo/b', 'unseen')
  await button(page, 'Restore').click()
  await page.getByText('Nothing was restored').waitFor()
  await page.getByText('0 to create, 1 to update, 1 to delete.').waitFor()
  expect(await q.get('undo/b').text()).toBe('unseen')
  await button(page, 'Restore').click()
  await page.getByText('Settled. Every reader sees this change.').waitFor()
  expect((await q.getAll({ prefix: 'undo/' })).map((entry) => entry.text())).toEqual(['old'])
})
