/** Tests examples/tickets with a root password. examples.test.ts runs its page in a browser. */

import { type Client, connect } from '@quorate/client'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { workerWithMembers } from '../../../../test/harness/miniflare.ts'
import {
  APP,
  buildTickets,
  followHall,
  type Hall,
  WRANGLER,
} from '../../../../test/harness/tickets.ts'
import { setUpAppUser } from '../../../cli/src/deploy/app-user.ts'

const password = 'a good password'
const VARS = { SEATS: 3, TICKETS: 2, HOLD_SECONDS: 3600 }
const EMPTY = { left: 2, seats: ['free', 'free', 'free'] }
/** Stalls the job between its read and its write, until the test deletes a key. */
const STALL = {
  file: APP,
  from: "await q.put('door-list'",
  to: "await q.put('stalled', ''); while (await q.get('stalled')) await scheduler.wait(100); $&",
}

let miniflare: Miniflare
let clusterUrl: string
let url: string
let admin: Client

beforeAll(async () => {
  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: password }
  const [app, stalling] = [await buildTickets(VARS), await buildTickets(VARS, STALL)]
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/testing/index.ts', vars),
      { ...app('app', 'quorate'), dev: { unsafeDirectSockets: [{ port: 0 }] } },
      stalling('stalling', 'quorate'),
    ],
  } as never)
  clusterUrl = (await miniflare.ready).origin
  url = (await miniflare.unsafeGetDirectURL('app')).origin
  const headers = { authorization: `Basic ${btoa(`root:${password}`)}` }
  const created = await fetch(`${clusterUrl}/clusters/default`, { method: 'POST', headers })
  expect(created.status).toBe(200)
  admin = connect({ url: clusterUrl, username: 'root', password, timeout: 60_000 })
  await setUpAppUser(admin, WRANGLER.services[0].props.user)
})
beforeEach(async () => void (await admin.delete({ prefix: 'tickets/' })))
afterAll(async () => {
  admin.close()
  await miniflare.dispose()
})

/** Repeats the request after a 503, as the page does. */
async function send(buyer: string, path: string, method = 'POST'): Promise<string> {
  const response = await fetch(url + path, { method, headers: { cookie: `buyer=${buyer}` } })
  const text = (await response.text()).trim()
  return response.status === 503 ? send(buyer, path, method) : text
}

const hallOf = async (buyer: string): Promise<Hall> => JSON.parse(await send(buyer, '/hall', 'GET'))

async function purchase(buyer: string, seat: number): Promise<string> {
  await send(buyer, `/reserve/${seat}`)
  return send(buyer, `/buy/${seat}`)
}

async function advance(seconds: number): Promise<void> {
  const init = { method: 'POST', body: JSON.stringify({ do: 'advance', ms: seconds * 1000 }) }
  expect(await (await fetch(`${clusterUrl}/testing?cluster=default`, init)).json()).toEqual({})
}

test('sells a seat to one of many simultaneous buyers', async () => {
  const replies = await Promise.all(Array.from({ length: 10 }, (_, i) => purchase(`b${i}`, 1)))
  expect(replies.sort()).toEqual(['Bought', ...Array(9).fill('Not reserved')])
  expect(await hallOf('ann')).toEqual({ left: 1, seats: ['sold', 'free', 'free'] })
})

test('counts a repeated purchase once, and sells no more than the stock', async () => {
  expect(await Promise.all([purchase('ann', 1), purchase('ann', 1)])).toEqual(['Bought', 'Bought'])
  expect(await purchase('ben', 2)).toBe('Bought')
  expect(await purchase('ann', 3)).toBe('Sold out')
  expect(await purchase('ann', 1)).toBe('Bought')
  expect(await hallOf('ann')).toEqual({ left: 0, seats: ['bought', 'sold', 'reserved'] })
})

test('rejects other spellings of a seat, and invalid buyers', async () => {
  for (const seat of ['0', '4', '01', '1.0', '1e0', '-1', '%31', '1/', 'sold', '9'.repeat(400)])
    expect(await send('ann', `/reserve/${seat}`)).toBe('Not found')
  expect(await send('ann', '/reserve/1', 'GET')).toBe('Not found')
  for (const buyer of ['', 'a'.repeat(65), 'ann<b>'])
    expect(await send(buyer, '/reserve/1')).toBe('No buyer')
  expect(await hallOf('ann')).toEqual(EMPTY)
})

test('skips an overlapping job, and rejects the door list of one that lost its lock', async () => {
  const run = async (name: string) => (await (await miniflare.getWorker(name)).scheduled()).outcome
  const doorList = () => send('', '/door-list', 'GET')
  await purchase('ann', 1)
  const stalled = run('stalling')
  await expect.poll(() => admin.get('tickets/stalled').text()).toBe('')
  await purchase('ben', 2)
  expect([await run('app'), await doorList()]).toEqual(['ok', '[]'])
  await admin.delete({ prefix: 'tickets/locks/' })
  expect([await run('app'), await doorList()]).toEqual(['ok', '[1,2]'])
  await admin.delete('tickets/stalled')
  expect([await stalled, await doorList()]).toEqual(['exception', '[1,2]'])
})

test('a page sees a reservation expire, even a repeated one, but not a purchase', async () => {
  let page: Hall | undefined
  const socket = followHall(url, 'ben', (hall) => {
    page = hall
  })
  onTestFinished(() => socket.close())
  await expect.poll(() => page).toEqual(EMPTY)
  await purchase('ann', 1)
  await send('ann', '/reserve/2')
  await advance(2000)
  expect(await send('ann', '/reserve/2')).toBe('Reserved')
  expect(await send('ben', '/reserve/2')).toBe('Taken')
  await expect.poll(() => page).toEqual({ left: 1, seats: ['sold', 'held', 'free'] })
  await advance(2000)
  await expect.poll(() => page).toEqual({ left: 1, seats: ['sold', 'free', 'free'] })
  expect(await send('ann', '/buy/2')).toBe('Not reserved')
  expect(await purchase('ben', 2)).toBe('Bought')
})
