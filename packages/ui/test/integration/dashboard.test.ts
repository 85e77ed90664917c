/** The dashboard in a browser, as `npm start` serves it. */
import { readFileSync, statSync } from 'node:fs'
import { create, toBinary } from '@bufbuild/protobuf'
import { FieldDescriptorProto_Type, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import axe, { type AxeResults } from 'axe-core'
import { type BrowserContext, chromium, type Page, type WebSocketRoute } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { browser } from '../../../../test/harness/browser.ts'
import { type Client, connect, op } from '../../../client/src/index.ts'
import { UserAdd, UserGrantRole } from '../../../client/src/rpc.ts'
import { startQuorate } from '../../../client/test/integration/servers.ts'
import { difference } from './pictures.ts'

describe.skipIf(browser === undefined)('the dashboard', () => {
  let url: string
  let q: Client
  let chrome: BrowserContext
  const ends: (() => unknown)[] = []

  beforeAll(async () => {
    const server = await startQuorate()
    ends.push(server.stop)
    url = server.url
    q = connect({ url, session: false })
    const launched = await chromium.launch({ executablePath: browser ?? '' })
    ends.push(() => launched.close())
    chrome = await launched.newContext()
  })
  afterAll(async () => {
    for (const end of ends.reverse()) await end()
  })

  /** A page that must do nothing that its policy forbids, nor ask another host for anything. */
  async function open(path = '/ui'): Promise<Page> {
    const page = await chrome.newPage()
    const wrong: string[] = []
    page.on('pageerror', (error) => wrong.push(error.message))
    page.on('console', (message) => {
      if (/Content.Security.Policy|TrustedHTML/i.test(message.text())) wrong.push(message.text())
    })
    const { host } = new URL(url)
    page.on('request', (request) => {
      const asked = new URL(request.url())
      if (asked.protocol !== 'data:' && asked.host !== host) wrong.push(request.url())
    })
    onTestFinished(async () => {
      await page.close()
      expect(wrong).toEqual([])
    })
    await page.goto(url + path)
    return page
  }
  /** What keeps somebody from using the page who does not see it. */
  async function faults(page: Page): Promise<string[]> {
    await page.evaluate(axe.source)
    const { violations } = (await page.evaluate('axe.run()')) as AxeResults
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)
  }
  const key = (page: Page, name: string) => page.getByRole('treeitem', { name, exact: true })
  const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
  /** Not any `pre`: the comparison of a conflict has the text too, before it is saved. */
  const value = (page: Page, hasText: string) => page.locator('pre.value', { hasText })

  test('runs nothing but its own files, and nobody may frame it', async () => {
    const { headers } = await fetch(`${url}/ui`)
    const policy = headers.get('content-security-policy') ?? ''
    expect(policy).toMatch(/^default-src 'none'; script-src 'self'; style-src 'self';/)
    expect(policy).toMatch(/frame-ancestors 'none'/)
    expect(policy).not.toMatch(/unsafe/)
    expect(headers.get('x-frame-options')).toBe('DENY')
    const foreign = await fetch(`${url}/ui`, { headers: { 'sec-fetch-site': 'cross-site' } })
    expect(foreign.status).toBe(403)
  })

  test('has the HTTP API beside it, to be read and tried', async () => {
    await q.put('flags/dark', 'on')
    // A folder that is alone is open, and the next test counts on that.
    onTestFinished(async () => {
      await q.delete('flags/dark')
    })
    const page = await open('/docs')
    await page.getByRole('searchbox').fill('get keys')
    await page.getByRole('link', { name: 'Get keys' }).click()
    await button(page, 'Send').click()
    await page.getByRole('heading', { name: 'Answer 200' }).waitFor()
    // Its example asks for what begins with flags/; what comes as base64 is told as text.
    await page.getByText('kvs[0].value on').waitFor()
    expect(await faults(page)).toEqual([])
  })

  test('shows keys and values as they are, and what becomes of them', async () => {
    const evil = '<img src=x onerror=alert(1)>'
    await q.put(`app/${evil}`, evil)
    const { revision: created } = await q.put('app/limits', '{"cpu":1}')
    const page = await open()
    await key(page, 'app/').waitFor()
    await key(page, evil).click()
    await page.locator('pre', { hasText: evil }).waitFor()
    await key(page, 'limits').click()
    await page.getByText('"cpu": 1').waitFor()
    await q.put('app/limits', '{"cpu":2}')
    await page.getByText('"cpu": 2').waitFor()
    await q.put('app/new', '')
    await key(page, 'new').waitFor()
    await q.delete('app/new')
    await key(page, 'new').waitFor({ state: 'detached' })
    await button(page, 'History').click()
    await page.locator('del', { hasText: '"cpu": 1' }).first().waitFor()
    const first = await q.put('app/limits', '{"cpu":3}')
    await q.put('app/limits', '{"cpu":4}')
    await page.getByText(`Revision ${first.revision + 1n}`, { exact: true }).waitFor()
    await page.getByLabel('Compare each version with').selectOption(`revision ${created}`)
    await page.getByText(`From revision ${created} to ${first.revision + 1n}`).waitFor()
    expect(await page.locator('del:visible').textContent()).toContain('"cpu": 1')
    expect(await page.locator('ins:visible').textContent()).toContain('"cpu": 4')
  })

  test('compares long lists that have little in common, and goes on', async () => {
    for (const step of [3, 7])
      await q.put('steps', JSON.stringify(Array.from({ length: 8000 }, (_, i) => i * step)))
    const page = await open()
    await key(page, 'steps').click()
    await button(page, 'History').click()
    await page.locator('ins:visible', { hasText: '55993' }).waitFor()
    expect(await page.locator('.difference:visible > *').count()).toBe(2)
  })

  test('shows protobuf by a descriptor set, which does not leave the browser', async () => {
    const field = [
      { name: 'items', jsonName: 'items', number: 1, type: FieldDescriptorProto_Type.INT32 },
    ]
    const messageType = [{ name: 'Cart', field }]
    const file = [{ name: 'shop.proto', package: 'shop', syntax: 'proto3', messageType }]
    const set = toBinary(FileDescriptorSetSchema, create(FileDescriptorSetSchema, { file }))
    await q.put('cart1', new Uint8Array([8, 5]))
    await q.put('cart2', new Uint8Array([255]))
    onTestFinished(async () => {
      await q.delete({ prefix: 'cart' })
    })
    const page = await open()
    await key(page, 'cart1').click()
    await button(page, 'Protobuf').click()
    const choose = (buffer: Uint8Array) =>
      page
        .getByLabel(/descriptor set/)
        .setInputFiles({ name: 'types.pb', mimeType: '', buffer: Buffer.from(buffer) })
    await choose(Buffer.from('no descriptors'))
    await page.getByText('This is no descriptor set').waitFor()
    const sent: string[] = []
    page.on('request', (request) => request.method() === 'POST' && sent.push(request.url()))
    await choose(set)
    await page.getByLabel('Message').selectOption('shop.Cart')
    await page.getByText('"items": 5').waitFor()
    expect(sent).toEqual([])
    expect(await faults(page)).toEqual([])
    await key(page, 'cart2').click()
    await button(page, 'Protobuf').click()
    await page.getByText('cart2 is no shop.Cart').waitFor()
    await page.reload()
    await key(page, 'cart1').click()
    await button(page, 'Protobuf').click()
    await page.getByLabel('Message').selectOption('shop.Cart')
    await page.getByText('"items": 5').waitFor()
  })

  test('overwrites nothing that it has not shown', async () => {
    await q.put('greeting', 'Hello')
    const page = await open()
    await key(page, 'greeting').click()
    await button(page, 'Edit').click()
    await page.getByLabel('Value as text').fill('Mine')
    await q.put('greeting', 'Theirs')
    await button(page, 'Save').click()
    await page.getByText('Not saved: the key has changed meanwhile').waitFor()
    await page.locator('del', { hasText: 'Theirs' }).waitFor()
    expect(await q.get('greeting').text()).toBe('Theirs')
    await button(page, 'Save mine in its place').click()
    await value(page, 'Mine').waitFor()
    expect(await q.get('greeting').text()).toBe('Mine')
    const dialog = page.getByRole('dialog')
    await button(page, 'Delete').click()
    await q.put('greeting', 'Unseen')
    await page.locator('pre', { hasText: 'Unseen' }).waitFor()
    await dialog.getByRole('button', { name: 'Delete' }).click()
    await dialog.getByText('Not deleted: the key has changed meanwhile.').waitFor()
    expect(await q.get('greeting').text()).toBe('Unseen')
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    await button(page, 'Delete').click()
    await dialog.getByRole('button', { name: 'Delete' }).click()
    await page.getByText('This key is not there any more.').waitFor()
    expect(await q.get('greeting')).toBeNull()
  })

  test('loses nothing of what somebody writes, whatever becomes of the key meanwhile', async () => {
    await q.put('switch', 'off')
    const page = await open()
    await key(page, 'switch').click()
    await button(page, 'Edit').click()
    await page.getByLabel('Value as text').fill('cafe')
    await button(page, 'History').click()
    await page.getByText(/^Created at revision/).waitFor()
    // Text as before, though what is there now is read as JSON first.
    await q.put('switch', '{"a":1}')
    await page.locator('ins', { hasText: '{"a":1}' }).waitFor()
    await button(page, 'Value').click()
    await button(page, 'Save').click()
    await button(page, 'Save mine in its place').click()
    await value(page, 'cafe').waitFor()
    expect(await q.get('switch').text()).toBe('cafe')
    await button(page, 'Edit').click()
    await page.getByLabel('Value as text').fill('on')
    await q.put('switch2', '')
    await key(page, 'switch2').click()
    await page.getByText('The value is empty.').waitFor()
    await page.getByRole('link', { name: 'Cluster' }).click()
    await page.getByRole('link', { name: 'Keys' }).click()
    await key(page, 'switch').click()
    await q.delete({ prefix: 'switch' })
    await key(page, 'switch').waitFor({ state: 'detached' })
    await button(page, 'Save').click()
    await page.getByText('Somebody has deleted it.').waitFor()
    await button(page, 'Create it anew').click()
    await page.locator('pre', { hasText: 'on' }).waitFor()
    expect(await q.get('switch').text()).toBe('on')
  })

  test('follows changes, and takes keys out and in by a file', async () => {
    await q.put('moved/a', '{"n":1}')
    await q.put('moved/b', 'b')
    const page = await open()
    await key(page, 'moved/').click()
    await button(page, 'Follow changes').click()
    await page.getByText('Waiting for changes').waitFor()
    const changes = page.getByRole('list', { name: 'Changes' }).getByRole('listitem')
    // Somebody writes until the watch has begun.
    for (let i = 0; (await changes.count()) === 0; i++) await q.put('moved/c', String(i))
    await button(page, 'Pause').click()
    await q.delete('moved/c')
    await page.getByText(/^Paused. [1-9]\d* more since.$/).waitFor()
    await button(page, 'Go on').click()
    await changes.first().getByText('delete').waitFor()

    const [download] = await Promise.all([
      page.waitForEvent('download'),
      button(page, 'Export').click(),
    ])
    const file = JSON.parse(readFileSync(await download.path(), 'utf8'))
    expect(file).toEqual({ a: { n: 1 }, b: 'b' })
    const buffer = Buffer.from(JSON.stringify({ ...file, b: 'other', d: 'd' }))
    await page.getByLabel('Import').setInputFiles({ name: 'x.json', mimeType: '', buffer })
    await page.getByText('1 new, 1 with another value than now, 1 as they are already.').waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Import' }).click()
    await page.getByText('2 keys imported.').waitFor()
    expect(await q.get('moved/b').text()).toBe('other')
    expect(await q.get('moved/d').text()).toBe('d')
  })

  /** A page whose calls take so many milliseconds. */
  async function openSlow(msNow: () => number): Promise<Page> {
    const page = await chrome.newPage()
    onTestFinished(() => page.close())
    await page.routeWebSocket(/session/, (socket) => {
      const server = socket.connectToServer()
      socket.onMessage((message) => void setTimeout(() => server.send(message), msNow()))
    })
    await page.goto(`${url}/ui`)
    return page
  }

  test('tells of the folder that is chosen, though another one answers later', async () => {
    await q.put('first/a', 'a')
    await q.put('first/b', 'b')
    await q.put('second/c', 'c')
    let ms = 0
    const page = await openSlow(() => ms)
    await key(page, 'second/').waitFor()
    ms = 1000
    await Promise.all([page.waitForTimeout(300), key(page, 'first/').click()])
    ms = 0
    await key(page, 'second/').click()
    await page.waitForTimeout(1500)
    await button(page, 'Delete all of them').click()
    await page.getByRole('heading', { name: 'Delete 1 key?' }).waitFor()
  })

  /** A page, and a way to put the cluster out of its reach, and back. */
  async function openCuttable(path: string) {
    const page = await chrome.newPage()
    onTestFinished(() => page.close())
    let isAway = false
    const sockets: WebSocketRoute[] = []
    await page.routeWebSocket(/session/, (socket) => {
      if (isAway) return socket.close()
      socket.connectToServer()
      sockets.push(socket)
    })
    await page.route('**/v3/**', (route) => (isAway ? route.abort() : route.continue()))
    await page.goto(url + path)
    const cut = async () => {
      isAway = true
      for (const socket of sockets) await socket.close()
    }
    const heal = () => {
      isAway = false
    }
    return { page, cut, heal }
  }

  test('goes on by itself when the cluster has been out of reach', async () => {
    await q.put('reached', 'before')
    const { page, cut, heal } = await openCuttable('/ui')
    await key(page, 'reached').waitFor()
    await cut()
    await key(page, 'reached').click()
    await page.getByLabel('Keys that begin with').fill('reached')
    await page.getByText('The cluster does not answer').nth(1).waitFor()
    heal()
    await page.getByText('1 key that begin with reached').waitFor()
    await q.put('reached', 'after')
    await page.locator('pre', { hasText: 'after' }).waitFor()
    // Each part of the page tries again at a time of its own.
    await page.getByText('The cluster does not answer').first().waitFor({ state: 'detached' })
  })

  test('does not say that auth is on when nobody could be asked', async () => {
    const { page, cut, heal } = await openCuttable('/ui')
    await page
      .getByText(/keys?$/)
      .first()
      .waitFor()
    await cut()
    await page.getByRole('link', { name: 'Access' }).click()
    await page.getByText('The cluster does not answer').waitFor()
    heal()
    await page.getByText(/^Auth is/).waitFor()
    expect(await page.getByText(/^Auth is off/).count()).toBe(1)
  })

  test('stops an import when somebody cancels it', async () => {
    await q.put('halved/a', 'a')
    const page = await openSlow(() => 300)
    await key(page, 'halved/').click()
    const names = Array.from({ length: 2000 }, (_, i) => [`n${i}`, 'v'])
    const buffer = Buffer.from(JSON.stringify(Object.fromEntries(names)))
    await page.getByLabel('Import').setInputFiles({ name: 'x.json', mimeType: '', buffer })
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('button', { name: 'Import' }).click()
    await dialog.getByText('keys put…').waitFor()
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    const told = await page.getByText(/^[\d,]+ keys imported.$/).textContent()
    const put = Number(told?.replace(/\D/g, ''))
    expect(put).toBeLessThan(2000)
    expect(await q.getAll({ prefix: 'halved/n' })).toHaveLength(put)
  })

  test('reads of very many keys what is looked at', async () => {
    const names = Array.from({ length: 3000 }, (_, i) => `many/${String(i).padStart(4, '0')}`)
    for (let from = 0; from < names.length; from += 100)
      await q
        .txn()
        .then(...names.slice(from, from + 100).map((name) => op.put(name, '')))
        .commit()
    const page = await open()
    await page.getByLabel('Keys that begin with').fill('many/')
    await page.getByLabel('Arrange').selectOption('Flat list')
    await page.getByText('3,000 keys that begin with many/').waitFor()
    await key(page, 'many/0000').click()
    expect(await page.getByRole('treeitem').count()).toBeLessThan(100)
    // The end of what has been read is where more is read.
    while (!(await key(page, 'many/2999').isVisible())) await page.keyboard.press('End')
  })

  test('stays at a key when others come above it', async () => {
    for (const name of ['walk/b', 'walk/c']) await q.put(name, name)
    const page = await open()
    await page.getByLabel('Keys that begin with').fill('absent/')
    await page.getByText('No keys start with "absent/"').waitFor()
    await page.getByLabel('Keys that begin with').fill('walk/')
    await page.getByText('2 keys that begin with walk/').waitFor()
    // Keys are counted by one call, and read by another.
    await key(page, 'walk/c').waitFor()
    await page.getByRole('tree').focus()
    await page.keyboard.press('End')
    await q.put('walk/a', '')
    await page.getByText('3 keys that begin with walk/').waitFor()
    await page.keyboard.press('Enter')
    await page.locator('pre', { hasText: 'walk/c' }).waitFor()
  })

  test('shows and counts a key that is put before its watch has begun', async () => {
    await q.put('between/early', '')
    const page = await chrome.newPage()
    onTestFinished(() => page.close())
    const held = Promise.withResolvers<void>()
    // Without a session each watch has a socket of its own, which can be held up alone.
    await page.routeWebSocket(/./, (socket) => {
      if (!socket.url().includes('/watch')) return socket.close()
      const server = socket.connectToServer()
      socket.onMessage((message) => void held.promise.then(() => server.send(message)))
    })
    await page.goto(`${url}/ui`)
    await page.getByLabel('Keys that begin with').fill('between/')
    await page.getByText('1 key that begin').waitFor()
    await key(page, 'between/early').waitFor()
    await q.put('between/late', '')
    held.resolve()
    await key(page, 'between/late').waitFor()
    await page.getByText('2 keys that begin with between/').waitFor()
  })

  test('shows the members, moves the leader, compacts and saves a snapshot', async () => {
    const page = await open('/ui#/cluster')
    const leader = page.getByRole('row', { name: /leader/ }).filter({ hasNotText: 'Make leader' })
    const before = (await leader.getByRole('rowheader').textContent()) ?? ''
    const next = page.getByRole('row').filter({ hasText: 'Make leader' }).first()
    const name = (await next.getByRole('rowheader').textContent()) ?? ''
    expect(name).not.toBe(before)
    await next.getByRole('button', { name: 'Make leader' }).click()
    await button(page, 'Move the leader').click()
    await page.getByRole('row', { name: new RegExp(`^${name} \\w+ leader`) }).waitFor()
    await page.getByText(`${before} handed over, as somebody had asked.`).waitFor()

    await page.getByRole('link', { name: 'Operations' }).click()
    const { revision } = await q.put('limit', '1')
    await q.put('limit', '2')
    await button(page, 'Compact history').click()
    await page.getByLabel('Up to revision').fill(String(revision + 1n))
    await button(page, 'Compact').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await expect(q.get('limit', { revision })).rejects.toThrow('has been compacted')
    await page.getByRole('heading', { name: 'Recent admin changes' }).waitFor()
    await page.getByText(`move leader target ${name}`).waitFor()

    const [download] = await Promise.all([
      page.waitForEvent('download'),
      button(page, 'Download snapshot').click(),
    ])
    expect(download.suggestedFilename()).toMatch(/^default-.*\.db$/)
    expect(statSync(await download.path()).size % 512).toBe(32)
  })

  test('backs the cluster up, and makes new ones of a backup and of a file', async () => {
    await q.put('kept', 'as it was')
    const page = await open('/ui#/operations')
    await page.getByText('There is no backup of default yet.').waitFor()
    await button(page, 'Back up').click()
    await page.getByText('The backup is made.').waitFor()
    await q.delete('kept')
    const restoreAs = async (name: string) => {
      await page.getByText('default stays as it is').waitFor()
      await page.getByLabel('Name of the new cluster').fill('default')
      await page.getByText('There is a cluster of this name already.').waitFor()
      await page.getByLabel('Name of the new cluster').fill(name)
      await page.getByRole('dialog').getByRole('button', { name: 'Restore' }).click()
      await page.getByText(`The cluster ${name} is there`).waitFor()
      const restored = connect({ url: `${url}/clusters/${name}`, session: false })
      expect(await restored.get('kept').text()).toBe('as it was')
    }
    await page.getByRole('button', { name: /^Restore the backup of revision/ }).click()
    await restoreAs('again')
    const file = await fetch(`${url}/clusters/again/snapshot`)
    const buffer = Buffer.from(await file.arrayBuffer())
    await page
      .getByLabel('Restore a file')
      .setInputFiles({ name: 'backup.db', mimeType: '', buffer })
    await restoreAs('once-more')
    expect(await faults(page)).toEqual([])
  })

  test('says how to get a bucket where there is none', async () => {
    const page = await open('/ui#/cluster')
    const message = 'quorate: there is no bucket for backups: bind one as BACKUPS in wrangler.toml'
    await page.route('**/backups', (route) => route.fulfill({ status: 400, json: { message } }))
    await page.getByRole('link', { name: 'Operations' }).click()
    await page.getByText('wrangler r2 bucket create').waitFor()
    expect(await button(page, 'Back up').count()).toBe(0)
  })

  test('adds a member, gives it a vote and removes it, each with what that will do', async () => {
    const page = await open('/ui#/cluster')
    await button(page, 'Add member').click()
    await page.getByLabel('Region').selectOption('oc')
    await page.getByLabel('As a learner').check()
    await page.getByText('counts in no majority').waitFor()
    await button(page, 'Add').click()
    await page.getByRole('row', { name: /^m4 oc learner/ }).waitFor()
    await button(page, 'Promote: m4').click()
    await page.getByText('With 4 voters the cluster goes on when 1 is lost, as with 3.').waitFor()
    await button(page, 'Promote').click()
    await page.getByRole('row', { name: /^m4 oc follower/ }).waitFor()
    await button(page, 'Remove: m4').click()
    await page.getByText('m4 forgets all its data').waitFor()
    await button(page, 'Remove').click()
    await page.getByRole('row', { name: /^m4/ }).waitFor({ state: 'detached' })
  })

  test('measures how far each member is, and leaves no key behind', async () => {
    const page = await open('/ui#/latency')
    await button(page, 'Measure').click()
    await page.getByText('The middle of all tries').waitFor()
    for (const by of ['nearest', 'm1', 'm2', 'm3']) {
      const row = page.getByRole('row', {
        name: new RegExp(`^${by}( [\\d.]+ [\\d.]+–[\\d.]+ ms){4}$`),
      })
      expect(await row.count(), by).toBe(1)
    }
    expect(await q.getAll({ prefix: 'latency/' })).toHaveLength(0)
  })

  test('shows who holds a lock, and the leases of all who stand in its queue', async () => {
    const lock = await q.lock('nightly')
    const waiting = q.lock('nightly')
    const page = await open('/ui#/leases')
    const row = page.getByRole('row', { name: `nightly ${lock.lease.id.toString(16)} 1` })
    await row.waitFor()
    await page
      .getByRole('cell', { name: /^nightly\/[\da-f]+$/ })
      .nth(1)
      .waitFor()
    await lock.release()
    const next = await waiting
    await page.getByRole('row', { name: `nightly ${next.lease.id.toString(16)} 0` }).waitFor()
    await next.release()
  })

  test.each([
    ['light', 'light', 1000],
    ['dark', 'dark', 1000],
    ['phone', 'light', 390],
  ] as const)('looks as it did: %s', async (name, colorScheme, width) => {
    await q.put('looks/limits', '{"cpu":2,"memory":512,"regions":["weur","enam"]}')
    for (const other of ['flags/dark', 'flags/new-cart', 'limits.old', 'names'])
      await q.put(`looks/${other}`, 'on')
    const page = await open()
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 600 })
    await page.getByLabel('Keys that begin with').fill('looks/')
    await page.getByText('5 keys that begin with looks/').waitFor()
    expect(await difference(chrome, page, `${name}-list`)).toBeLessThan(0.12)
    await key(page, 'looks/limits').click()
    await page.getByText('"memory": 512').waitFor()
    expect(await difference(chrome, page, `${name}-key`)).toBeLessThan(0.12)
  })

  test('can be used by who does not see it, as far as axe can tell', async () => {
    await q.put('a', '{}')
    const page = await open()
    await key(page, 'a').click()
    await button(page, 'Edit').click()
    expect(await faults(page)).toEqual([])
    for (const [view, text] of [
      ['Cluster', 'Where the members are'],
      ['Operations', 'Back up now'],
      ['Leases', 'There are no leases.'],
      ['Access', 'There are no users.'],
      ['Latency', 'From this browser'],
    ] as const) {
      await page.getByRole('link', { name: view }).click()
      await page.getByText(text).waitFor()
      expect(await faults(page)).toEqual([])
    }
    await page.getByRole('link', { name: 'Access' }).click()
    await button(page, 'Add role').press('Enter')
    await page.getByRole('dialog').waitFor()
    expect(await faults(page)).toEqual([])
    await page.keyboard.press('Escape')
    await page.locator(':focus', { hasText: 'Add role' }).waitFor()
  })

  test('lets in who has a password, and shows what that user may read', async () => {
    await q.put('secret/a', 'a')
    await q.put('public/b', 'b')
    await q.call(UserAdd, { name: 'root', password: 'root-password' })
    await q.call(UserGrantRole, { user: 'root', role: 'root' })
    await q.call(UserAdd, { name: 'bob', password: 'bob-password' })
    const page = await open('/ui#/access')
    const dialog = page.getByRole('dialog')
    await button(page, 'Add role').click()
    await dialog.getByLabel('Name').fill('reader')
    await dialog.getByLabel('Keys that begin with').fill('public/')
    await button(page, 'Add').click()
    await button(page, 'Edit role reader').waitFor()
    await button(page, 'Add user').click()
    await dialog.getByLabel('Name').fill('ann')
    await dialog.getByLabel(/^Password/).fill('ann-password')
    await dialog.getByLabel('reader').check()
    await dialog.getByText('public/… read').waitFor()
    await button(page, 'Add').click()
    await dialog.waitFor({ state: 'detached' })
    await page.getByLabel('Who may touch the key').fill('public/b')
    await page.getByRole('row', { name: /^ann reader read / }).waitFor()
    await button(page, 'Switch auth on').click()
    await button(page, 'Switch on').click()
    const asked: string[] = []
    page.on('request', (request) => asked.push(request.url()))
    page.on('websocket', (socket) => asked.push(socket.url()))
    await page.getByLabel('User', { exact: true }).fill('ann')
    await page.getByLabel('Password').fill('wrong')
    await button(page, 'Log in').click()
    await page.getByText('Name or password are wrong.').waitFor()
    await page.getByLabel('Password').fill('ann-password')
    await button(page, 'Log in').click()
    await page.getByRole('link', { name: 'Keys' }).click()
    await key(page, 'public/').waitFor()
    expect(await key(page, 'secret/').count()).toBe(0)
    await page.reload()
    await key(page, 'b').click()
    await page.locator('pre', { hasText: 'b' }).waitFor()
    // In the background the login is used for as long as somebody writes.
    let sent = 0
    page.on('websocket', (socket) => socket.on('framesent', () => sent++))
    await page.addInitScript(`
      Object.defineProperty(document, 'hidden', { value: true })
      const { setInterval } = window
      window.setInterval = (work, ms) => setInterval(work, ms === 100_000 ? 100 : ms)`)
    await page.reload()
    await key(page, 'b').click()
    await button(page, 'Edit').waitFor()
    await page.waitForTimeout(500)
    sent = 0
    await page.waitForTimeout(500)
    expect(sent).toBe(0)
    await button(page, 'Edit').click()
    await expect.poll(() => sent, { timeout: 10_000 }).toBeGreaterThan(2)
    await page.getByRole('link', { name: 'Access' }).click()
    await page.getByRole('row', { name: 'reader public/… read ann' }).waitFor()
    expect(await page.getByText('root').count()).toBe(0)
    expect(await page.getByRole('button', { name: /^(?:Add|Edit|Delete)/ }).count()).toBe(0)
    const token = await page.evaluate('JSON.parse(Object.values(sessionStorage)[0]).token')
    expect(asked.length).toBeGreaterThan(3)
    expect(asked.filter((one) => one.includes(String(token)))).toEqual([])
    await button(page, 'Log out').click()
    await page.getByLabel('Password').waitFor()
    expect(await page.evaluate('sessionStorage.length')).toBe(0)
    await page.getByLabel('User', { exact: true }).fill('bob')
    await page.getByLabel('Password').fill('bob-password')
    await button(page, 'Log in').click()
    await page.getByRole('link', { name: 'Keys' }).click()
    await page.getByText('Your user may read no keys.').waitFor()
  })
})
