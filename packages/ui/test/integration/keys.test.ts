/** The dashboard's Keys view, in a browser. */
// @module-tag release
import type { Page, WebSocketRoute } from 'playwright-core'
import { expect, test } from 'vitest'
import { op } from '../../../client/src/index.ts'
import { Compact, LeaseGrant, LeaseRevoke } from '../../../client/src/rpc.ts'
import { deploy } from './deployment.ts'
import {
  axeViolations,
  button,
  fastForwardUntil,
  key,
  openPage,
  type PageOptions,
  useBrowser,
  value,
  waitForToast,
} from './pages.ts'

const { url, q } = await deploy()

useBrowser()

const open = (route = 'keys/', options?: PageOptions) => openPage(`${url}/ui#/${route}`, options)

test('shows keys and values as plain text, with live updates and history', async () => {
  const evil = '<img src=x onerror=alert(1)>'
  await q.put(`app/${evil}`, evil)
  await q.put('app/limits', '{"cpu":1}')
  const page = await open()
  await key(page, 'app/').waitFor()
  await key(page, evil).click()
  await page.locator('pre.value', { hasText: evil }).waitFor()
  await page.goBack()
  await q.put('app/new', '')
  await key(page, 'new').waitFor()
  await q.delete('app/new')
  await key(page, 'new').waitFor({ state: 'detached' })
  await key(page, 'limits').click()
  await value(page, '"cpu": 1').waitFor()
  await q.put('app/limits', '{"cpu":2}')
  await value(page, '"cpu": 2').waitFor()
  await page.locator('del', { hasText: '"cpu": 1' }).first().waitFor()
})

test('does not overwrite or delete a value that the user has not seen', async () => {
  await q.put('greeting', 'Hello')
  const page = await open()
  await key(page, 'greeting').click()
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').fill('Mine')
  await q.put('greeting', 'Theirs')
  await button(page, 'Save').click()
  await page.getByText('Not saved: the key changed while you were editing').waitFor()
  await page.locator('.conflict del', { hasText: 'Theirs' }).waitFor()
  expect(await q.get('greeting').text()).toBe('Theirs')
  await button(page, 'Overwrite').click()
  await value(page, 'Mine').waitFor()
  expect(await q.get('greeting').text()).toBe('Mine')
  const dialog = page.getByRole('dialog')
  await button(page, 'Key actions').click()
  await page.getByRole('menuitem', { name: 'Delete' }).click()
  await q.put('greeting', 'Unseen')
  await page.locator('pre.value', { hasText: 'Unseen' }).waitFor()
  await dialog.getByRole('button', { name: 'Delete' }).click()
  await dialog.getByText('Not deleted: another client changed the key.').waitFor()
  expect(await q.get('greeting').text()).toBe('Unseen')
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await button(page, 'Key actions').click()
  await page.getByRole('menuitem', { name: 'Delete' }).click()
  await dialog.getByRole('button', { name: 'Delete' }).click()
  await page.getByText('This key does not exist.').waitFor()
  expect(await q.get('greeting')).toBeNull()
})

test('keeps a draft if the key is changed or deleted during the edit', async () => {
  await q.put('switch', 'off')
  const page = await open()
  await key(page, 'switch').click()
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').fill('cafe')
  // The draft stays in text format, although the new value defaults to JSON.
  await q.put('switch', '{"a":1}')
  await page.getByText('7 bytes', { exact: true }).first().waitFor()
  await button(page, 'Save').click()
  await button(page, 'Overwrite').click()
  await value(page, 'cafe').waitFor()
  expect(await q.get('switch').text()).toBe('cafe')
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').fill('on')
  await q.put('switch2', '')
  await page.goBack()
  await key(page, 'switch2').click()
  await page.getByRole('region', { name: 'Value' }).getByText('The value is empty.').waitFor()
  await page.getByRole('link', { name: 'Cluster' }).click()
  await page.getByRole('link', { name: 'Keys', exact: true }).click()
  await key(page, 'switch').click()
  await button(page, 'Save').waitFor()
  await q.delete({ prefix: 'switch' })
  await button(page, 'Save').click()
  await page.getByText('Another client deleted it.').waitFor()
  await button(page, 'Recreate key').click()
  await page.locator('pre.value', { hasText: 'on' }).waitFor()
  expect(await q.get('switch').text()).toBe('on')
})

test('shows when a key expires, and follows a change of its lease', async () => {
  await q.put('seat', 'held', { ttl: 50.9 * 3600 })
  const page = await open('key/seat')
  const expiry = page.locator('dt:text-is("Expires") + dd')
  await expiry.getByText('In 2 d 2 h').waitFor()
  await q.put('seat', 'sold')
  await expiry.getByText('Never').waitFor()
})

test('warns that a recreated key will not have its lease', async () => {
  const { ID: lease } = await q.call(LeaseGrant, { TTL: 3600n })
  await q.put('holder', 'a', { lease })
  const page = await open('key/holder')
  await button(page, 'Edit').click()
  await q.call(LeaseRevoke, { ID: lease })
  await button(page, 'Save').click()
  await page.getByText('it will have no lease and will not expire').waitFor()
  expect(await q.get('holder')).toBeNull()
})

/** Opens a page whose calls the test can hold back before they reach the server. */
async function openWithGate(route: string) {
  const held: (() => void)[] = []
  const gate = {
    isHolding: false,
    release(): void {
      for (const send of held.splice(0)) send()
    },
  }
  const prepare = (page: Page) =>
    page.routeWebSocket(/session/, (socket) => {
      const server = socket.connectToServer()
      socket.onMessage((message) => {
        if (gate.isHolding) held.push(() => server.send(message))
        else server.send(message)
      })
    })
  return { page: await open(route, { prepare }), gate }
}

const UNREACHABLE = 'The cluster is unavailable'
const CALL_TIMEOUT_MS = 15_000
const RETRY_MS = 3000

/** Opens a page, and returns functions that cut and restore its connection to the cluster. */
async function openCuttable() {
  let isDown = false
  const sockets: WebSocketRoute[] = []
  const prepare = async (page: Page) => {
    await page.routeWebSocket(/session/, (socket) => {
      if (isDown) return socket.close()
      socket.connectToServer()
      sockets.push(socket)
    })
    await page.route('**/v3/**', (route) => (isDown ? route.abort() : route.continue()))
  }
  const page = await open('keys/', { clock: true, prepare })
  const cut = async () => {
    isDown = true
    for (const socket of sockets) await socket.close()
  }
  const heal = () => {
    isDown = false
  }
  return { page, cut, heal }
}

test('recovers automatically after the cluster was unreachable', async () => {
  await q.put('reached', 'before')
  const { page, cut, heal } = await openCuttable()
  await key(page, 'reached').waitFor()
  await cut()
  await key(page, 'reached').click()
  await fastForwardUntil(page.getByText(UNREACHABLE).first(), CALL_TIMEOUT_MS)
  heal()
  await q.put('reached', 'after')
  await fastForwardUntil(page.locator('pre.value', { hasText: 'after' }), RETRY_MS)
  await fastForwardUntil(page.getByText(UNREACHABLE).first(), RETRY_MS, 'detached')
})

test('catches up if the changes that it missed have been compacted', async () => {
  await q.put('behind/gone', '')
  const { page, cut, heal } = await openCuttable()
  await fastForwardUntil(key(page, 'gone'), RETRY_MS)
  await cut()
  await q.delete('behind/gone')
  const { revision } = await q.put('behind/added', '')
  await q.call(Compact, { revision })
  heal()
  await fastForwardUntil(key(page, 'added'), RETRY_MS)
  expect(await key(page, 'gone').count()).toBe(0)
})

test('does not guess the state of authentication if the cluster was unreachable', async () => {
  const { page, cut, heal } = await openCuttable()
  await page.getByText(/in this folder$/).waitFor()
  await cut()
  await page.getByRole('link', { name: 'Access' }).click()
  await fastForwardUntil(page.getByText(UNREACHABLE), CALL_TIMEOUT_MS)
  expect(await page.getByText(/^Authentication is/).count()).toBe(0)
  heal()
  await fastForwardUntil(page.getByText(/^Authentication is enabled/), RETRY_MS)
})

test('accepts no input while a save is in progress', async () => {
  await q.put('slow', 'old')
  const { page, gate } = await openWithGate('key/slow')
  await button(page, 'Edit').click()
  const editor = page.getByLabel('Value as text')
  await editor.fill('new')
  gate.isHolding = true
  await button(page, 'Save').click()
  await page.locator('.editor .primary:disabled').waitFor()
  await editor.focus()
  await page.keyboard.type('lost')
  expect(await editor.textContent()).toBe('new')
  gate.isHolding = false
  gate.release()
  await value(page, 'new').waitFor()
})

test('cuts off a huge value, and lays out its long line in separate boxes', async () => {
  await q.put('huge', 'a\u05d0'.repeat(101_000))
  const page = await open('key/huge')
  await page.getByText('… (2,000 more characters)').waitFor()
  expect(await page.locator('pre.value > span').count()).toBe(200)
})

test('marks invalid JSON, and saves a message without changing line endings', async () => {
  await q.put('crlf', 'a\r\nb')
  await q.put('json', '{"a":1}')
  const page = await open('key/json')
  await button(page, 'Edit').click()
  await page.getByLabel('Value as json').press('x')
  await page.locator('.cm-lintPoint-error, .cm-lintRange-error').waitFor({ state: 'attached' })
  expect(await axeViolations(page)).toEqual([])
  await page.goto(`${url}/ui#/key/crlf`)
  await button(page, 'Edit').click()
  await page.getByLabel('Value as text').press('Enter')
  await page.keyboard.press('Tab')
  await page.keyboard.type('why')
  await button(page, 'Save').click()
  await button(page, 'Edit').waitFor()
  expect(await q.get('crlf').text()).toBe('\r\na\r\nb')
  expect((await q.history('crlf')).revisions[0]?.message).toBe('why')
})

test('types and pastes over highlighted text without violating the CSP', async () => {
  await q.put('typed', 'a: 1\nb: 2')
  const page = await open('key/typed')
  await button(page, 'YAML').click()
  await button(page, 'Edit').click()
  const editor = page.getByLabel('Value as yaml')
  await editor.locator('.cm-line span').first().waitFor()
  await editor.press('ControlOrMeta+a')
  await page.keyboard.type('c: 3')
  await expect.poll(() => editor.textContent()).toBe('c: 3')
  for (const shortcut of 'acv') await page.keyboard.press(`ControlOrMeta+${shortcut}`)
  await page.keyboard.press('Enter')
  await page.keyboard.press('ControlOrMeta+v')
  await page.keyboard.press('Shift+Home')
  await page.keyboard.type('d: 4')
  await button(page, 'Save').click()
  await value(page, 'd: 4').waitFor()
  expect(await q.get('typed').text()).toBe('c: 3\nd: 4')
})

test('toggles a flag in place and keeps its lease', async () => {
  const { ID: lease } = await q.call(LeaseGrant, { TTL: 3600n })
  await q.put('flags/dark', 'false', { lease })
  await q.put('flags/color', 'teal')
  const page = await open('keys/flags/')
  await page
    .getByRole('row', { name: /^color teal/ })
    .locator('time')
    .waitFor()
  await page.getByRole('switch', { name: 'flags/dark', checked: false }).click()
  await page.getByRole('switch', { checked: true }).waitFor()
  const entry = await q.get('flags/dark')
  expect([entry?.text(), entry?.lease]).toEqual(['true', lease])
  expect(await axeViolations(page)).toEqual([])
  await button(page, 'Undo this save').click()
  await page.getByRole('switch', { checked: false }).waitFor()
  expect((await q.get('flags/dark'))?.lease).toBe(lease)
})

test('ignores a second click on a switch, and reports only real conflicts', async () => {
  await q.put('race/flag', 'false')
  const { page, gate } = await openWithGate('keys/race/')
  const release = () => {
    gate.isHolding = false
    gate.release()
  }
  await page.locator('tbody time').waitFor()
  await page.getByRole('switch', { disabled: false }).waitFor()
  gate.isHolding = true
  await page.getByRole('switch').dblclick()
  release()
  await page.getByRole('switch', { checked: true }).waitFor()
  // The switch ignores clicks until the response arrives, which can be after the watch event.
  await waitForToast(page, 'Set to true')
  expect((await q.get('race/flag'))?.version).toBe(2)
  expect(await page.getByText('Not saved').count()).toBe(0)
  gate.isHolding = true
  await page.getByRole('switch').click()
  await q.put('race/flag', 'theirs')
  release()
  await page.getByText('Not saved: another client changed race/flag.').waitFor()
  expect(await q.get('race/flag').text()).toBe('theirs')
})

test('keeps the URL of a hostile key and of its revisions across a reload', async () => {
  const name = Buffer.from('odd/..//a#b?revision=1%41\xff', 'latin1')
  const { revision } = await q.put(name, 'older')
  await q.put(name, 'newer')
  const page = await open('keys/odd/')
  await key(page, 'a#b?revision=1%41\\xff').click()
  await page.reload()
  await value(page, 'newer').waitFor()
  await page.goto(`${page.url()}?revision=${revision}`)
  await value(page, 'older').waitFor()
})

test('pages through a large folder, and continues a search beyond its limit', async () => {
  const names = Array.from({ length: 10_100 }, (_, i) => `many/${String(i).padStart(5, '0')}`)
  for (let from = 0; from < names.length; from += 100)
    await q
      .txn()
      .then(...names.slice(from, from + 100).map((name) => op.put(name, '')))
      .commit()
  const page = await open('keys/')
  await page.getByRole('row', { name: 'many/ 10,100 keys' }).waitFor()
  await key(page, 'many/').click()
  await key(page, '00099').waitFor()
  expect(await page.getByRole('row').count()).toBe(101)
  await button(page, 'Next page').click()
  await key(page, '00100').waitFor()
  await page.getByLabel('Search keys').fill('0099')
  await page.waitForURL(/q=0099$/)
  await page.reload()
  await page.getByText('Searched 10,000 of 10,100 keys').waitFor()
  await button(page, 'Continue search').click()
  await key(page, '10099').waitFor()
  await q.put('many/Z0099', '')
  await page.getByText('13 matches, ignoring case').waitFor()
  await page.getByLabel('Search keys').fill('z0')
  await page.getByText('No matches so far').waitFor()
  await button(page, 'Continue search').click()
  await key(page, 'Z0099').waitFor()
})

test('shows and counts a key that is put before the watch has started', async () => {
  await q.put('between/early', '')
  const held = Promise.withResolvers<void>()
  // Without a session, each watch has its own socket, which the test can delay separately.
  const prepare = (page: Page) =>
    page.routeWebSocket(/./, (socket) => {
      if (!socket.url().includes('/watch')) return socket.close()
      const server = socket.connectToServer()
      socket.onMessage((message) => void held.promise.then(() => server.send(message)))
    })
  const page = await open('keys/between/', { prepare })
  await page.getByText('1 key in this folder').waitFor()
  await key(page, 'early').waitFor()
  await q.put('between/late', '')
  held.resolve()
  await key(page, 'late').waitFor()
  await page.getByText('2 keys in this folder').waitFor()
})
